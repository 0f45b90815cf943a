"""Stores the instructor's confirmations, each of which releases a grade, a report or a
package that the grader has held back."""

from collections.abc import Iterable
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.common.text import number
from grader.results import json_lines
from grader.results.result import Result

NAME = "confirmed.jsonl"


def of_score(result: Result) -> str:
    """Confirms a score that the time limit cut short. The confirmation expires when the
    files or the score change."""
    submission = result.submission[:12]
    return f"score {number(result.score)} of {result.student.file} {submission}"


def of_departure(student: Student) -> str:
    """Confirms that a student has left the course."""
    return f"departure of {student.key}"


def of_missing_binaries(machine: str, loss: str) -> str:
    """Confirms that a lab may be handed out without the binaries for an architecture.
    The confirmation expires when the description of the loss changes."""
    return f"no {machine} binaries, although the lab {loss}"


def load(out: Path) -> frozenset[str]:
    try:
        return frozenset(map(str, json_lines.read(out / NAME)))
    except ValueError:
        raise GraderError(f"cannot read {out / NAME}; delete it") from None


def update(out: Path, added: Iterable[str] = (), removed: Iterable[str] = ()) -> None:
    old = load(out)
    if (new := old.union(added).difference(removed)) != old:
        json_lines.write(out / NAME, new)
