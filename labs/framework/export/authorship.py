"""Works out who wrote the files of an export, and describes that for its README."""

import re
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

from labs.framework.export.modules import Modules, module_of
from labs.framework.export.stores import Choice, Workspace, contents

Lines = Counter[bytes]

# A file builds on one of the course's solutions if it contains most of that solution's
# long lines. Independent code has only short lines in common with it.
LONG_LINE, MIN_LONG_LINES, COPIED_SHARE = 25, 10, 0.8


@dataclass(frozen=True)
class File:
    name: str  # the path in the export
    lines: int
    purpose: str
    # The nonblank lines that are not in the skeleton, by origin. The repository cannot
    # count them, because it does not know which skeleton the student received.
    written: int | None = None
    copied: int = 0

    @property
    def is_own(self) -> bool:
        return self.written is None or self.written > self.copied


def _purpose(path: Path) -> str:
    """Returns the first sentence of the module's header."""
    module = module_of(path)
    header = Path(f"labs/include/dynamo/{module}.h")
    if path.stem != module or not header.is_file():
        return f"part of `{module}.c`"
    text = re.sub(r"\n \* ?", " ", header.read_text("utf-8", "replace"))
    found = re.match(r"/\* \w+\.h: (.*?)(\.\s| \(section)", text)
    return found[1].replace(" of your own design", "") if found else ""


def _lines(path: Path) -> Lines:
    data = contents(path) if path.is_file() else b""
    return Counter(filter(None, map(bytes.strip, data.splitlines())))


def _builds_on(added: Lines, solution: Lines) -> bool:
    long = {line for line in solution if len(line) >= LONG_LINE}
    shared = len(long & added.keys())
    return not added - solution or shared >= max(
        MIN_LONG_LINES, COPIED_SHARE * len(long)
    )


def _count(work: Workspace, name: str) -> tuple[int, int]:
    """Returns how many lines of a file the student wrote, and how many they copied from
    a checkpoint or from the reference solution, which self-learners may do."""
    module = module_of(Path(name))
    skeleton = _lines(work.starter(module))
    added = _lines(work.source / name) - skeleton
    copied: Lines = Counter()
    for folder in (work.solution, *Path("handouts/checkpoints").glob("*")):
        solution = _lines(folder / f"{module}.c") - skeleton
        if _builds_on(added, solution):
            copied |= added & solution
    return sum((added - copied).values()), sum(copied.values())


def student_files(
    work: Workspace, choice: Choice, files: dict[str, bytes], folder: str
) -> list[File]:
    """Describes the files in `folder` of the export."""
    found = []
    for name, data in files.items():
        path = Path(name)
        if path.parent.name == folder:
            purpose = _purpose(path) + " (unfinished)" * (path.stem in choice.problems)
            counts = () if work.is_repository else _count(work, path.name)
            found.append(File(name, len(data.splitlines()), purpose, *counts))
    return found


def table(files: list[File]) -> str:
    is_counted = any(file.written is not None for file in files)
    rows = [
        ["File", "Lines", *["Written by me"] * is_counted, "Purpose"],
        ["---", "--:", *["--:"] * is_counted, "---"],
    ]
    for file in files:
        note = f" ({file.copied} lines are from the course's solution)"
        rows.append(
            [
                f"[`{file.name}`]({quote(file.name)})",
                str(file.lines),
                *[str(file.written)] * is_counted,
                file.purpose + note * bool(file.copied),
            ]
        )
    return "\n".join(f"| {' | '.join(row)} |" for row in rows)


def provided(choice: Choice, modules: Modules, files: dict[str, bytes]) -> str:
    """Lists everything in the export that the student did not write."""

    def size(folder: str) -> str:
        names = (n for n in files if re.fullmatch(rf"{folder}/.*\.[ch]", n))
        return f"{sum(len(files[name].splitlines()) for name in names):,} lines"

    items = [
        "the design: a specification, a skeleton file and tests for each module",
        f"`kit/` ({size('kit')}): the interfaces, a support library, the code that "
        "dispatches requests and messages, networking, storage and the Redis protocol",
    ]
    if any(name.startswith("provided/") for name in modules.files):
        items.append(
            f"`provided/` ({size('provided')}): supporting code for the modules"
        )
    if choice.problems:
        names = ", ".join(f"`{module}`" for module in choice.problems)
        where = (
            "as object files in `reference/`"
            if modules.precompiled
            else "in `provided/`"
        )
        items.append(f"these whole modules, {where}: {names}")
    return "\n".join(f"- {item}" for item in items)
