"""Generates the sections of an export's README that describe the student's work."""

from __future__ import annotations

import re
from pathlib import Path
from urllib.parse import quote

from labs.framework.export.modules import Modules, module_of
from labs.framework.export.stores import Choice, Workspace, same_contents


def _purpose(path: Path) -> str:
    """Returns the first sentence of the module's header."""
    module = module_of(path)
    header = Path(f"labs/include/dynamo/{module}.h")
    if path.stem != module or not header.is_file():
        return f"part of `{module}.c`"
    text = re.sub(r"\n \* ?", " ", header.read_text("utf-8", "replace"))
    found = re.match(r"/\* \w+\.h: (.*?)(\.\s| \(section)", text)
    return found[1] if found else ""


def _table(work: Workspace, choice: Choice, modules: Modules, folder: str) -> str:
    rows = []
    for name, data in modules.files.items():
        path = Path(name)
        if path.parent.name != folder:
            continue
        purpose = _purpose(path)
        if path.stem in choice.problems:
            purpose += " (unfinished)"
        elif work.source != work.solution and same_contents(
            work.source / path.name, work.solution / path.name
        ):
            purpose += " (a copy of the reference solution)"
        lines = len(data.splitlines())
        rows.append(f"| [`{name}`]({quote(name)}) | {lines} | {purpose} |\n")
    return "| File | Lines | Purpose |\n|---|--:|---|\n" + "".join(rows) if rows else ""


def authors(work: Workspace, choice: Choice, modules: Modules) -> str:
    text = ""
    opening = "I wrote these files, starting from the course's skeletons."
    if work.source == work.solution:
        opening = "These files are the course's reference solution."
    if table := _table(work, choice, modules, "src"):
        text += f"{opening} They run in every node:\n\n{table}\n"
        opening = "These files are by the same author."
    if table := _table(work, choice, modules, "extras"):
        text += f"{opening} The node does not use them:\n\n{table}\n"
    text += (
        "The course provided the rest:\n\n"
        "- `kit/` has the interfaces, a support library, and the runtime: networking, "
        "storage and the Redis protocol."
    )
    if any(name.startswith("provided/") for name in modules.files):
        text += "\n- `provided/` has supporting code for the modules."
    if choice.problems:
        names = ", ".join(f"`{module}`" for module in choice.problems)
        where = (
            "`reference/`, as object files" if modules.precompiled else "`provided/`"
        )
        text += f"\n- These modules are the reference solution's, in {where}: {names}."
    return text


def scorecard(work: Workspace) -> tuple[str, dict[str, bytes]]:
    """Returns the section about the last run of make shop, and its picture."""
    summary, picture = (work.build / f"shop/scorecard.{end}" for end in ("md", "svg"))
    if not (summary.is_file() and picture.is_file()):
        if work.is_started("shop"):
            print("The README has no scorecard, because make shop has not been run.")
        return "", {}
    text = f"## Scorecard\n\n{summary.read_text('utf-8')}\n"
    sources = filter(Path.is_file, work.source.glob("*.[ch]"))
    if any(path.stat().st_mtime > summary.stat().st_mtime for path in sources):
        print("The scorecard is older than your code. make shop updates it.")
        text += "The code has changed since this run.\n\n"
    return text, {picture.name: picture.read_bytes()}
