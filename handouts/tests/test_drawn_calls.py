"""Lab 4's diagrams are those that lab4_failures.py draws, and show the calls that the
sources make."""

import re
from pathlib import Path

import pytest

from handouts.diagrams import lab4_failures

HANDOUTS = Path(__file__).resolve().parents[1]
ROOT = HANDOUTS.parent
# How a call looks, if the functions do not begin with the file's name.
CALLS = {
    "coordinator.c": r"\bcoordinator_(?:next|merge|drop)\(|\bdvv_program\.",
    "replica_hooks.c": r"->around\.\w+\(",
}
# All files call these two, more or less, so they are drawn without arrows.
SHARED = {"detector.c", "ring.c"}
# This arrow would cross others. The handout names the call.
LEFT_OUT = {("dynamo_node.c", "view.c")}


def sources(name: str) -> str:
    """What a box stands for."""
    stem = name.removesuffix(".c")
    paths = [*(ROOT / "solution").glob(f"{stem}*.c")]
    kit = ROOT / "labs/lab4-failure"
    if name == "replica_hooks.c":
        paths = [kit / name]
    if name == "dynamo_node.c":
        others = ("calls", "replica_hooks")
        paths = [path for path in kit.glob("*.c") if not path.name.startswith(others)]
    assert paths, name
    text = "\n".join(path.read_text("utf-8") for path in paths)
    return re.sub(r"/\*.*?\*/", "", text, flags=re.DOTALL)


@pytest.mark.parametrize("name", lab4_failures.PICTURES)
def test_pictures_are_as_they_are_drawn(name: str) -> None:
    svg = (HANDOUTS / f"figures/{name}.svg").read_text("utf-8")
    drawn = lab4_failures.PICTURES[name]()
    assert drawn == svg, "run handouts/diagrams/lab4_failures.py"


def test_arrows_are_calls() -> None:
    names = [file.name for file in lab4_failures.FILES if file.name not in SHARED]
    found = set()
    for caller in names:
        text = sources(caller)
        for called in names:
            prefix = called.removesuffix(".c")
            pattern = CALLS.get(called, rf"\b{prefix}_\w+\(")
            if called not in (caller, "dynamo_node.c") and re.search(pattern, text):
                found.add((caller, called))
    drawn = {(caller.name, called.name) for caller, called, *_ in lab4_failures.CALLS}
    assert drawn | LEFT_OUT == found
