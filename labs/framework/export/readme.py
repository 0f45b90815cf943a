"""Generates the sections of an export's README that describe the student's work."""

from __future__ import annotations

import json
import os
import re
import subprocess
import textwrap
from collections import Counter
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import quote

from labs.framework.export.modules import Modules, module_of
from labs.framework.export.quorums import Quorums
from labs.framework.export.stores import (
    Choice,
    Store,
    Workspace,
    contents,
    same_contents,
)

CONFLICTS = """## Conflicts

Concurrent writes are kept as siblings. `DYN.GET` returns a context and all siblings,
and a `DYN.PUT` with that context replaces them:

    redis-cli -p 7001 DYN.PUT cart "" tea
    redis-cli -p 7002 DYN.PUT cart "" milk
    context=$(redis-cli -p 7003 DYN.GET cart | head -n 1)
    redis-cli -p 7003 DYN.PUT cart "$context" "milk, tea"

"""
FAILURES = """## Failures

Kill any node, and the others keep serving its keys. They hand over the writes that it
missed when it returns. If a node loses its folder, `make cluster` starts only the
others. Start that node with the next disk number, and anti-entropy refills it:

    ./dynamo-node --cluster cluster.conf --name a --disk=2

Wait until its `INFO` shows `safe_to_replace_disk:yes` before you replace another disk.
An anti-entropy protocol without flow control can delay clients during a large refill.
With the design in the course's handout and 100,000 keys, 6 of 103 requests through the
empty node timed out.

`DYN.JOIN NAME` and `DYN.LEAVE NAME` change the membership, but only if the cluster file
has had a line such as `first 3` since the first start. That line makes the first three
nodes the initial members, and any further nodes spares.

"""


@dataclass(frozen=True)
class Scorecard:
    section: str  # of the README
    picture: bytes
    quorums: Quorums
    meets_goal: bool


def _purpose(path: Path) -> str:
    """Returns the first sentence of the module's header."""
    module = module_of(path)
    header = Path(f"labs/include/dynamo/{module}.h")
    if path.stem != module or not header.is_file():
        return f"part of `{module}.c`"
    text = re.sub(r"\n \* ?", " ", header.read_text("utf-8", "replace"))
    found = re.match(r"/\* \w+\.h: (.*?)(\.\s| \(section)", text)
    return found[1] if found else ""


def _is_self_study(work: Workspace) -> bool:
    """A self-learner may copy any part of a checkpoint or of the reference solution,
    so the kit cannot know who wrote their files."""
    return work.solution.is_dir() and not work.is_repository


def _is_checkpoint(path: Path) -> bool:
    folders = Path("handouts/checkpoints").glob("*")
    return any(same_contents(path, folder / path.name) for folder in folders)


def _own_lines(work: Workspace, path: Path) -> int | None:
    """Counts the lines that the student added to the starter or changed. A starter
    includes the reference's code for any part that a course omits."""
    starter = work.starter(path.stem)
    if work.is_repository or _is_self_study(work) or not starter.is_file():
        return None
    own, given = (
        Counter(map(bytes.strip, contents(each).splitlines()))
        for each in (work.source / path.name, starter)
    )
    return sum((own - given).values())


def _table(
    work: Workspace, choice: Choice, files: dict[str, bytes], folder: str
) -> str:
    rows = []
    for name in files:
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
        elif _is_checkpoint(work.source / path.name):
            purpose += " (a copy of one of the course's checkpoints)"
        elif path.stem == module_of(path) and (own := _own_lines(work, path)):
            purpose += f" (I wrote or changed {own} of the lines)"
        lines = len(files[name].splitlines())
        rows.append(f"| [`{name}`]({quote(name)}) | {lines} | {purpose} |\n")
    return "| File | Lines | Purpose |\n|---|--:|---|\n" + "".join(rows) if rows else ""


def authors(
    work: Workspace, choice: Choice, modules: Modules, files: dict[str, bytes]
) -> str:
    """`files` has the final contents of the export."""
    text = ""
    opening = "I wrote these files, starting from the course's skeletons."
    if work.source == work.solution:
        opening = "These files are the course's reference solution."
    elif _is_self_study(work):
        opening = "These files are solutions to the course's exercises."
    if table := _table(work, choice, files, "src"):
        text += f"{opening} They run in every node:\n\n{table}\n"
        opening = "These files are solutions to other exercises."
    if table := _table(work, choice, files, "extras"):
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


def features(store: Store, quorums: Quorums) -> str:
    text = f"{textwrap.fill(quorums.warning, 100)}\n\n" if quorums.warning else ""
    text += CONFLICTS * store.shows_conflicts
    return text + FAILURES * (store.is_sloppy and quorums.n > 1)


def _play_sales_day(work: Workspace, choice: Choice) -> bool:
    """Runs make shop on exactly the exported modules, ignoring the caller's options."""
    print("Playing the full sales day, for the README's scorecard.", flush=True)
    own = [f"{m}.c" for m in choice.store.modules if m not in choice.problems]
    command = ["make", "-s", "shop", f"SRC={work.source}", f"B={work.build}"]
    command += [f"files_store={' '.join(own)}", "DAY=full", "SEED=1", "STORE=", "REAL="]
    if work.is_repository:
        # A student has only the files required for their track and assigned parts.
        absent = (m for m in work.assigned if not (work.source / f"{m}.c").exists())
        listed = work.source / ".reference-files"
        names = [f"{m}.c" for m in absent]
        names += listed.read_text("utf-8").split() if listed.exists() else []
        command += [f"from_reference={' '.join(names)}"]
    done = subprocess.run(
        command, env=os.environ | {"MAKEFLAGS": ""}, stdout=subprocess.DEVNULL
    )
    return done.returncode == 0


def scorecard(work: Workspace, choice: Choice) -> Scorecard | None:
    has_shop = Path("labs/lab5-tail/shop.mk").is_file() and work.is_started("shop")
    if not choice.store.serves_shop or not has_shop:
        return None
    if not _play_sales_day(work, choice):
        print("The README has no scorecard, because make shop failed.")
        return None
    summary, picture, data = (
        (work.build / f"shop/scorecard.{end}").read_bytes()
        for end in ("md", "svg", "json")
    )
    card = json.loads(data)
    quorums = Quorums(*(card["settings"][name] for name in "nrw"))
    section = f"## Scorecard\n\n{summary.decode()}\n"
    return Scorecard(section, picture, quorums, card["meets_goal"])
