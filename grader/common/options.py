"""The grading options shared by the command line and the pytest plugin.

To add an option, add a field to Options and an entry to _FLAGS. Both front ends
register the options with declare() and read them with parse_options().
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any

from labs.course.lab import ROOT


@dataclass(frozen=True)
class Options:
    """Settings that control grading, and the paths of the tools that it needs."""

    # A seed shared by all submissions. If None, each submission gets its own seed.
    seed: str | None = None
    again: bool = False  # regrade submissions that already have a grade
    sandbox: str = "auto"
    total_s: int | None = None  # time limit per submission; None uses lab.toml
    park_after: float | None = None  # in seconds; None uses the caller's default
    # Files of earlier labs to take from the reference, each as FILE or FILE=REASON.
    with_reference: tuple[str, ...] = ()
    # The memory that must be available before a killed process counts against the
    # student. None uses heap_mb from lab.toml. Only the autograder sets it.
    required_mb: int | None = None
    kit: Path = ROOT / "build/kit"
    judges: Path = ROOT / "build/judge"
    confine: Path = ROOT / "build/confine"
    reference: Path = ROOT / "build/reference"


BUILT = ("kit", "judges", "reference")  # build outputs that affect grades
MACHINE = ("sandbox", "total_s", "with_reference", "confine", *BUILT)

_PATH: dict[str, Any] = {"type": Path, "metavar": "PATH"}
_FLAGS: dict[str, dict[str, Any]] = {
    "seed": {
        "metavar": "0xHEX",
        "help": "use this seed for the random inputs of all submissions (default: "
        "a separate seed for each submission, derived from its files)",
    },
    "again": {
        "action": "store_true",
        "help": "regrade submissions that already have a grade; the old grade is kept "
        "until the new one is complete. With --only, also makes this attempt count",
    },
    "sandbox": {
        "choices": ("auto", "full", "reduced", "none"),
        "help": "isolate student code at this level (default: auto, the strongest "
        "sandbox that works on this machine, but never none)",
    },
    "total_s": {
        "type": int,
        "metavar": "S",
        "help": "time limit in seconds for all tests of one submission (default: "
        "total_s in lab.toml)",
    },
    "park_after": {
        "type": float,
        "metavar": "S",
        "help": "move a submission to the end of the queue if a test takes longer than "
        "this many seconds (default: park_s in lab.toml)",
    },
    "with_reference": {
        "action": "append",
        "metavar": "FILE",
        "help": "use the reference version of this file from an earlier lab, such as "
        "ring.c, for all students; can be repeated",
    },
    "kit": _PATH | {"help": "the output of 'make kit' (default: build/kit)"},
    "judges": _PATH | {"help": "the output of 'make judges' (default: build/judge)"},
    "confine": _PATH | {"help": "the sandbox launcher (default: build/confine)"},
    "reference": _PATH
    | {"help": "the output of 'make reference' (default: build/reference)"},
}


def declare(add: Callable[..., Any], *names: str) -> None:
    """Registers the named options, or all options if no names are given. `add` is
    either argparse's add_argument or pytest's addoption."""
    for name in names or _FLAGS:
        add(f"--{name.replace('_', '-')}", **_FLAGS[name])


def parse_options(arguments: Mapping[str, Any]) -> Options:
    """Builds Options from parsed arguments, using defaults for missing values."""
    values = {
        field.name: arguments[field.name]
        for field in fields(Options)
        if arguments.get(field.name) is not None
    }
    for name in BUILT + ("confine",):
        if name in values:
            values[name] = values[name].resolve()
    for name, value in values.items():
        if isinstance(value, list):
            values[name] = tuple(value)
    return Options(**values)
