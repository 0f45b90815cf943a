"""Detects a worksheet for another assignment, and a gradebook in place of one."""

from collections import Counter
from collections.abc import Collection, Sequence
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import PSEUDONYM, Student, is_participant_file
from grader.platforms.moodle.download import NAME
from grader.results.reader import results_in
from grader.rosters import stored_roster
from grader.rosters.identity import name_key
from grader.rosters.matching import Groups, names_overlap
from grader.rosters.roster import Roster
from grader.rosters.roster_check import graded_students, known_section
from labs.course.lab import Lab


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
        blind = PSEUDONYM in name + student.name or repeated[student.name] > 1
        if key in names:
            votes.append(key == name_key(name))
        elif name:
            votes.append(blind or names_overlap(name, student.name))
    if not votes and not any(groups.named(student.name) for student in known):
        return -len(numbered)  # the worksheet has none of these students or groups
    return votes.count(True) - votes.count(False)


def _stored_agreement(worksheet: Roster, out: Path) -> int:
    """Compares a worksheet with a lab's stored worksheets, or else with its results,
    which may have former participant numbers."""
    stored = [
        _agreement(worksheet, each.students.values())
        for each in stored_roster.own_sections(out, [worksheet.format])
    ]
    if max(stored, default=0) > 0:
        return max(stored)
    votes = _agreement(worksheet, graded_students(out))
    if votes < 0:  # the worksheet may list only one section
        votes = _agreement(worksheet, graded_students(out, None))
    return votes or next(iter(stored), 0)


def lab_of(worksheet: Roster, targets: Sequence[tuple[Lab, Path]]) -> tuple[Lab, Path]:
    """Returns the lab and folder that have the worksheet's participant numbers."""
    found = [each for each in targets if _stored_agreement(worksheet, each[1]) > 0]
    if len(found) != 1:
        raise GraderError(
            "a Moodle worksheet is for one assignment, and its participant numbers "
            f"match {'several labs' if found else 'no lab'}; select its lab with --lab"
        )
    return found[0]


def _is_ungraded_section(given: Roster, lab: Lab, out: Path) -> bool:
    """Returns whether a known section has no worksheet in this lab yet."""
    known = stored_roster.of_all_sections(lab, out, [given.format])
    earlier = known_section(given, known)
    return bool(earlier and not any(s.participant for s in earlier.students.values()))


def mismatch(given: Roster, lab: Lab, out: Path, submitters: Sequence[Student]) -> str:
    if not any(student.participant for student in given.students.values()):
        return ""  # sync has generated this roster
    stored = _stored_agreement(given, out)
    if stored < 0 and _is_ungraded_section(given, lab, out):
        stored = 0
    votes = _agreement(given, submitters), stored
    if min(votes) < 0:
        return f"its participant numbers are not those of {lab.id}"
    # The submissions of groups have no participant numbers to compare.
    for other in () if any(votes) else stored_roster.other_labs(lab, out):
        if _stored_agreement(given, other) > 0:
            return f"its participant numbers are those of {other.name}"
    return ""


def is_gradebook(header: Sequence[str]) -> bool:
    """Recognizes the export of a course's grades, which is not a worksheet."""
    starts = "Last downloaded from this course", "Course total ("
    return any(title.startswith(starts) for title in header)


def check_kind(
    given: Roster, lab: Lab, out: Path, submitters: Sequence[Student]
) -> None:
    """Raises GraderError if a Moodle download is combined with the export of Moodle's
    gradebook. A course that has already used such an export may continue to do so."""
    if not is_gradebook(given.header):
        return
    folders = out, *stored_roster.other_labs(lab, out)
    earlier = filter(None, (stored_roster.own(each, ()) for each in folders))
    if any(is_gradebook(each.header) for each in earlier):
        return
    if any(is_participant_file(each.file) for each in submitters) or any(
        each.receipt.platform == NAME for each in results_in(out)
    ):
        raise GraderError(
            "the roster is an export of Moodle's gradebook, which lacks the "
            f"participant numbers that identify the submissions to {lab.id}. Open the "
            "assignment, and choose Download grading worksheet instead. If that is "
            "missing, enable the feedback type Offline grading worksheet. A rubric "
            "also hides it, so set the grading method to Simple direct grading"
        )
