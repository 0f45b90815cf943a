"""The options of a grading: the one list for the command line, for pytest, and for all
code between them.

A new option is a field of Options and a row of _FLAGS. The command line and the pytest
plugin declare it by `declare`, and read it by `chosen`.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any

from labs.course.lab import ROOT


@dataclass(frozen=True)
class Options:
    """How submissions are graded, and with what."""

    seed: str | None = None  # of everybody's random inputs; None: each has its own
    again: bool = False  # grade again what is graded
    sandbox: str = "auto"
    total_s: int | None = None  # of one submission; None: from lab.toml
    park_after: float | None = None  # seconds; None: the caller's default
    with_reference: tuple[str, ...] = ()  # files of earlier labs, as FILE or FILE=WHY
    kit: Path = ROOT / "build/kit"
    judges: Path = ROOT / "build/judge"
    confine: Path = ROOT / "build/confine"
    reference: Path = ROOT / "build/reference"


BUILT = ("kit", "judges", "reference")  # by make; grades depend on them
MACHINE = ("sandbox", "total_s", "with_reference", "confine", *BUILT)

_PATH: dict[str, Any] = {"type": Path, "metavar": "PATH"}
_FLAGS: dict[str, dict[str, Any]] = {
    "seed": {
        "metavar": "0xHEX",
        "help": "use this seed for the random inputs of all submissions (default: "
        "a different seed for each submission, which depends on its files)",
    },
    "again": {
        "action": "store_true",
        "help": "grade submissions again that have a grade; the old grade stays until "
        "the new one is complete",
    },
    "sandbox": {
        "choices": ("auto", "full", "reduced", "none"),
        "help": "isolate student code at this level (default: auto, the best level "
        "that works on this machine)",
    },
    "total_s": {
        "type": int,
        "metavar": "S",
        "help": "stop the tests of a submission after this time (default: total_s in "
        "lab.toml)",
    },
    "park_after": {
        "type": float,
        "metavar": "S",
        "help": "grade a submission last if one of its tests takes longer (default: "
        "from lab.toml)",
    },
    "with_reference": {
        "action": "append",
        "metavar": "FILE",
        "help": "replace this file of an earlier lab, such as ring.c, with the "
        "reference's, for all students; can be repeated",
    },
    "kit": _PATH | {"help": "the folder that 'make kit' built (default: build/kit)"},
    "judges": _PATH
    | {"help": "the folder that 'make judges' built (default: build/judge)"},
    "confine": _PATH
    | {"help": "the program that starts the sandbox (default: build/confine)"},
    "reference": _PATH
    | {"help": "the folder that 'make reference' built (default: build/reference)"},
}


def declare(add: Callable[..., Any], *names: str) -> None:
    """Declare these options, or all. `add` is a parser's add_argument, or pytest's
    addoption."""
    for name in names or _FLAGS:
        add(f"--{name.replace('_', '-')}", **_FLAGS[name])


def chosen(given: Mapping[str, Any]) -> Options:
    """The options that were given; the others have their defaults."""
    known = {
        field.name: given[field.name]
        for field in fields(Options)
        if given.get(field.name) is not None
    }
    for name in BUILT + ("confine",):
        if name in known:
            known[name] = known[name].resolve()
    for name, value in known.items():
        if isinstance(value, list):
            known[name] = tuple(value)
    return Options(**known)
