"""Keeps a copy of the roster with a lab's results, so that it is given only once."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from grader.grades import roster as rosters
from grader.grades.roster import Roster
from grader.results.result import write_shared
from labs.course.lab import Lab

NAME = ".roster.csv"  # hidden, so that nobody imports it by mistake


def save(out: Path, roster: Roster) -> None:
    write_shared(out / NAME, roster.data)


def load(lab: Lab, out: Path) -> Roster | None:
    """Returns the lab's roster. If there is none and the folder is named after the lab,
    returns the newest roster from the other labs' folders next to it."""
    if (out / NAME).is_file():
        return rosters.read(out / NAME)
    others = list(out.parent.glob(f"lab*/{NAME}")) if out.name == lab.id else []
    if not others:
        return None
    roster = rosters.read(max(others, key=lambda path: (path.stat().st_mtime, path)))
    # Participant numbers, groups and late marks belong to the other assignment, and
    # students who have only a participant number cannot be identified.
    roster.students = {
        line: replace(student, participant="", group="")
        for line, student in roster.students.items()
        if not (student.participant and student.name.endswith(student.participant))
    }
    roster.late = set()
    return roster if roster.students else None
