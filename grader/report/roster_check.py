"""Detects a roster that belongs to another term or another assignment."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Sequence
from contextlib import suppress
from itertools import islice
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.paths import COMMAND
from grader.common.students import Platform, Student
from grader.report import stored_roster
from grader.report.identity import KINDS, first_last, normalize_id
from grader.report.matching import Groups, name_key, names_overlap
from grader.report.roster import Roster
from grader.report.roster_formats import find_column
from grader.intake.platforms import BLIND_NAME
from grader.results.reader import results_in
from labs.course.lab import Lab

SAMPLE = 100  # the number of stored results that suffice to recognize a class


def _submitters(out: Path, limit: int | None = SAMPLE) -> list[Student]:
    return [result.student for result in islice(results_in(out), limit)]


def _agreement(worksheet: Roster, known: Collection[Student]) -> int:
    """Returns the number of known students whose participant number is the same on the
    worksheet, minus the number of those for whom it differs."""
    listed = {s.participant: s.name for s in worksheet.students.values()}
    names, groups = set(map(name_key, listed.values())), Groups(worksheet)
    repeated = Counter(student.name for student in known)
    numbered = [s for s in known if s.participant and not groups.is_team(s)]
    votes = []
    for student in numbered:
        name, key = listed.get(student.participant, ""), name_key(student.name)
        # Blind marking gives all submissions the same name, which may be translated.
        blind = BLIND_NAME in name + student.name or repeated[student.name] > 1
        if key in names:
            votes.append(key == name_key(name))
        elif name:
            votes.append(blind or names_overlap(name, student.name))
    if not votes and not any(groups.named(student.name) for student in known):
        return -len(numbered)  # the worksheet has none of these students or groups
    return votes.count(True) - votes.count(False)


def _stored_agreement(worksheet: Roster, out: Path) -> int:
    """Compares a worksheet with a lab's results, or else with its last worksheet."""
    votes = _agreement(worksheet, _submitters(out))
    if votes < 0:  # the worksheet may list only one section
        votes = _agreement(worksheet, _submitters(out, None))
    if not votes and (stored := stored_roster.own(out)):
        return _agreement(worksheet, stored.students.values())
    return votes


def lab_of_worksheet(
    worksheet: Roster, targets: Sequence[tuple[Lab, Path]]
) -> tuple[Lab, Path]:
    """Returns the lab and folder that have the worksheet's participant numbers."""
    found = [each for each in targets if _stored_agreement(worksheet, each[1]) > 0]
    if len(found) != 1:
        raise GraderError(
            "a Moodle worksheet is for one assignment, and its participant numbers "
            f"match {'several labs' if found else 'no lab'}; select its lab with --lab"
        )
    return found[0]


def _other_worksheet(
    given: Roster, lab: Lab, out: Path, submitters: Sequence[Student]
) -> str:
    if given.platform != Platform.MOODLE:
        return ""
    votes = _agreement(given, submitters), _stored_agreement(given, out)
    if min(votes) < 0:
        return f"its participant numbers are not those of {lab.id}"
    # The submissions of groups have no participant numbers to compare.
    for other in () if any(votes) else stored_roster.other_labs(lab, out):
        if _stored_agreement(given, other) > 0:
            return f"its participant numbers are those of {other.name}"
    return ""


def _assignment_numbers(roster: Roster, lab: Lab | None) -> set[str]:
    """Returns the number that Canvas or Blackboard gives to the lab's column, or the
    numbers of all columns if that column is unknown."""
    titles = roster.header
    with suppress(GraderError):
        if lab and (index := find_column(titles, lab, None)) is not None:
            titles = [titles[index]]
    return set(re.findall(r"(?m)[(|](\d+)\)?$", "\n".join(titles)))


def _other_assignment(given: Roster, stored: Roster | None, lab: Lab | None) -> str:
    if stored is None or not given.platform or stored.platform != given.platform:
        return ""
    old, new = _assignment_numbers(stored, lab), _assignment_numbers(given, None)
    if old and new and not old & new:
        return f"it lacks assignment {min(old)}, which the previous roster had"
    return ""


def _identifiers(student: Student) -> set[str]:
    values = first_last(student.name), *(getattr(student, kind) for kind in KINDS)
    return {normalize_id(value).partition("@")[0] for value in values if value}


def _kinds(students: Iterable[Student]) -> set[str]:
    """Returns the kinds of identifier that the students have. Folder names, GitHub
    logins and pseudonyms do not count, because no other list would have them."""
    kinds = set()
    for s in islice(students, SAMPLE):
        kinds |= {kind for kind in KINDS if getattr(s, kind) not in ("", s.name)}
        if " " in s.name and not s.file and BLIND_NAME not in s.name:
            kinds.add("name")
    return kinds


def _other_students(given: Roster, known: Collection[Student]) -> str:
    students = given.students.values()
    if not _kinds(students) & _kinds(known):
        return ""
    identifiers = set().union(*map(_identifiers, known))
    new = sum(identifiers.isdisjoint(_identifiers(each)) for each in students)
    staying = len(students) - new
    # A class may grow a lot, as long as most of its students stay.
    if new > staying and len(known) - staying >= max(staying, 2):
        return f"{new} of its {len(students)} students are new to this class"
    return ""


def _other_class(given: Roster, lab: Lab, out: Path) -> str:
    for folder in (out, *stored_roster.other_labs(lab, out)):
        if stored := stored_roster.own(folder):
            known = [student for student, _ in stored_roster.seen(folder)]
            problem = _other_assignment(given, stored, lab if folder == out else None)
            return problem or _other_students(given, known or stored.students.values())
    suspicious = _other_students(given, _submitters(out))
    return suspicious and _other_students(given, _submitters(out, None))


def check_download(lab: Lab, out: Path, submitters: Sequence[Student]) -> None:
    """Raises GraderError for a download from another term, which would replace the
    grades of the students who repeat the course."""
    known = [student for student, _ in stored_roster.seen(out)]
    if not _kinds(submitters) & _kinds(known):
        return
    identifiers = set().union(*map(_identifiers, known))
    new = sum(identifiers.isdisjoint(_identifiers(each)) for each in submitters)
    if 0 < len(submitters) - new < min(new, len(known) / 2):
        raise GraderError(
            f"the download seems to be from another term: {new} of its "
            f"{len(submitters)} students are not on the roster of {lab.id}. If it is "
            "the right download, add a current --roster, or --same-class"
        )


def check(
    given: Roster,
    targets: Sequence[tuple[Lab, Path]],
    submitters: Sequence[Student] = (),
) -> None:
    """Raises GraderError if the roster does not fit the labs' folders, or the authors
    of the download that is about to be graded."""
    for lab, out in targets:
        problem = _other_worksheet(given, lab, out, submitters)
        if not problem and not stored_roster.is_stored(given, out):
            problem = _other_class(given, lab, out)
        if problem:
            raise GraderError(
                f"the roster seems to be from another term or assignment: {problem}. "
                "For a new term, create a new course folder with "
                f"'{' '.join(COMMAND)} init FOLDER'. If it is the right roster for "
                "this class, add --same-class"
            )
