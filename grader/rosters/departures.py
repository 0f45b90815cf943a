"""Finds the known students who are missing from a roster. Each has either left the
course, or was filtered out of the export and may be in any group."""

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import PSEUDONYM, Student, describe
from grader.common.text import format_names
from grader.decisions import confirmations
from grader.rosters import sections, stored_roster
from grader.rosters.directory import Directory
from grader.rosters.roster import Roster
from labs.course.lab import Lab


def unconfirmed(lab: Lab, out: Path, students: Sequence[Student]) -> list[Student]:
    """Omits the students whose departure was confirmed in any lab."""
    folders = out, *stored_roster.other_labs(lab, out)
    confirmed = frozenset().union(*map(confirmations.load, folders))
    return [s for s in students if confirmations.of_departure(s) not in confirmed]


def missing(lab: Lab, out: Path, roster: Roster) -> list[Student]:
    """Returns the students from earlier rosters who may still be in the course. Blind
    marking hides who is on a roster, so its pseudonyms are compared only with each
    other."""
    listed = roster.students.values()
    is_blind = not sections.are_comparable(listed, listed)
    former = [
        student
        for student in roster.former
        if (student.group if is_blind else not student.name.startswith(PSEUDONYM))
    ]
    return unconfirmed(lab, out, former)


def confirm(out: Path, roster: Roster | None, names: Sequence[str]) -> None:
    """Records that the named students have left. Raises GraderError if a name does not
    identify exactly one student who is missing from the roster."""
    former = roster.former if roster else []
    directory, found = Directory([[student] for student in former]), []
    for name in names:
        if len(matches := directory.find(name)) != 1:
            raise GraderError(
                f"--left {name}: that is not one of the students who are missing from "
                f"the roster: {format_names(map(describe, former)) or 'none are'}"
            )
        found.append(confirmations.of_departure(former[matches[0]]))
    confirmations.update(out, added=found)


def forget_returned(lab: Lab, out: Path, roster: Roster) -> None:
    """Withdraws the confirmations for students who are on the roster again."""
    listed = [replace(student, participant="") for student in roster.students.values()]
    for folder in (out, *stored_roster.other_labs(lab, out)):
        confirmations.update(folder, removed=map(confirmations.of_departure, listed))
