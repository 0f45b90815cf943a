"""Generates the values for an export's README.md and OPERATIONS.md, and its diagram."""

import textwrap
from pathlib import Path

from labs.framework.export import authorship, diagram
from labs.framework.export.authorship import File
from labs.framework.export.build_rules import uses_library
from labs.framework.export.modules import Modules, module_of
from labs.framework.export.quorums import Quorums
from labs.framework.export.stores import Choice, Store, Workspace

DIAGRAM = "modules.svg"
COUNTING = """\
"Written by me" counts the lines that I added to the course's skeleton or changed,
including comments but not blank lines."""
CONFLICT_COMMANDS = """\
| `DYN.GET key` | returns a context, followed by all concurrent values |
| `DYN.PUT key context value` | replaces the values that the context covers |
"""
CONFLICTS = """
Concurrent writes are kept side by side, as *siblings*. `GET` fails with `CONFLICT`
until a client has merged them:

    redis-cli -p 7001 DYN.PUT cart "" tea
    redis-cli -p 7002 DYN.PUT cart "" milk
    context=$(redis-cli -p 7003 DYN.GET cart | head -n 1)
    redis-cli -p 7003 DYN.PUT cart "$context" "milk, tea"
"""
FAILURES = """## Replace a disk

Kill any node, and the others keep serving its keys. They hand over the writes that it
missed when it returns. If a node loses its folder, `make cluster` starts only the
others. Start that node with the next disk number, and anti-entropy refills it:

    ./dynamo-node --cluster cluster.conf --name a --disk=2

Wait until its `INFO` shows `safe_to_replace_disk:yes` before you replace another disk.
An anti-entropy protocol without flow control can delay clients during a large refill.

## Add or remove a node

`DYN.JOIN NAME` and `DYN.LEAVE NAME` change the membership, but only if the cluster file
has had a line such as `first 3` since the first start. That line makes the first three
nodes the initial members, and any further nodes spares.

"""
NODE_BACKUPS = """Copy each node's folder in `data/` while that node is stopped.
The other nodes can keep running. To restore a node, stop it and replace its folder. Its
peers then send it any later writes that they have.
"""
CLUSTER_BACKUPS = """To back up or restore a cluster, stop all nodes and copy every
node's folder in `data/`. Never restore a single node: it would reuse version numbers
and lose writes.
"""


def _opening(work: Workspace, files: list[File]) -> str:
    if work.source == work.solution:
        return "These files are the course's reference solution, and run in every node:"
    if not files:
        return "The node contains none of my files."
    if work.is_repository:
        return (
            "I completed these files from the course's skeletons. Every node runs them:"
        )
    written = sum(file.written or 0 for file in files)
    lines = "1 line" if written == 1 else f"{written:,} lines"
    text = f"I wrote {lines} of the following C files, which run in every node."
    if copies := [f"`{Path(file.name).name}`" for file in files if not file.is_own]:
        text += (
            f"\nI took most or all of {', '.join(copies)} from the course's solution."
        )
    return text


def _own_modules(files: list[File]) -> list[str]:
    return list(dict.fromkeys(module_of(Path(f.name)) for f in files if f.is_own))


def credits(
    work: Workspace, choice: Choice, modules: Modules, files: dict[str, bytes]
) -> tuple[str, str]:
    """Returns the README's section on who wrote what, and the diagram that it shows."""
    node, extras = (
        authorship.student_files(work, choice, files, name)
        for name in ("src", "extras")
    )
    is_reference, own = work.source == work.solution, _own_modules(node)
    title = "What students write" if is_reference else "What I wrote"
    label = "written by students" if is_reference else "my modules"
    blocks = [f"## {title}", _opening(work, node)]
    if node:
        blocks += [authorship.table(node), *[COUNTING] * (not work.is_repository)]
    blocks += [
        f"![The modules of a node, with {label} marked: {', '.join(own) or 'none'}]"
        f"({DIAGRAM})",
        "The course provided the rest:",
        authorship.provided(choice, modules, files),
    ]
    if extras:
        blocks.append(
            "These files solve other exercises, and the node does not use them:"
        )
        blocks.append(authorship.table(extras))
    return "\n\n".join(blocks), diagram.draw(choice.store.modules, own, label)


def demo(transcript: str) -> str:
    """Returns the section with the demo's output, or nothing if it could not run."""
    if not transcript:
        return ""
    title = "Surviving a crash" if "Killing node" in transcript else "A test run"
    return (
        f"## {title}\n\n`make demo` runs this store as real processes. It printed "
        "the following when the\nstore was exported. N is the number of copies of each "
        "key. A read waits for R of them, and\na write for W.\n\n"
        f"```text\n{transcript}```\n\n"
    )


def features(store: Store, quorums: Quorums, modules: Modules) -> dict[str, str]:
    """Returns the passages that apply only to some stores."""
    warning = f"\n{textwrap.fill(quorums.warning, 100)}\n" if quorums.warning else ""
    is_redundant = store.is_sloppy and quorums.n > 1
    restores_nodes = is_redundant and uses_library(modules)
    return {
        "BACKUPS": NODE_BACKUPS if restores_nodes else CLUSTER_BACKUPS,
        "WARNING": warning,
        "COMMANDS": CONFLICT_COMMANDS * store.shows_conflicts,
        "CONFLICTS": CONFLICTS * store.shows_conflicts,
        "FAILURES": FAILURES * is_redundant,
    }
