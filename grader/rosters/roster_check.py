"""Detects a roster that is of the wrong kind, or from another term or assignment."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import islice
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.paths import COMMAND
from grader.common.students import Platform, Student
from grader.intake.platforms import BLIND_NAME
from grader.results.reader import results_in
from grader.rosters import sections, stored_roster
from grader.rosters.columns import find_column, without_checkoffs
from grader.rosters.identity import name_key
from grader.rosters.matching import Groups, names_overlap
from grader.rosters.roster import Roster
from grader.rosters.roster_formats import is_moodle_gradebook
from grader.rosters.sections import SAMPLE, are_comparable, count_new
from labs.course.lab import Lab

MIN_STRANGERS = 3  # fewer unknown submitters may simply have enrolled late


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
    """Compares a worksheet with a lab's stored worksheets, or else with its results,
    which may have former participant numbers."""
    stored = [
        _agreement(worksheet, each.students.values())
        for each in stored_roster.own_sections(out)
    ]
    if max(stored, default=0) > 0:
        return max(stored)
    votes = _agreement(worksheet, _submitters(out))
    if votes < 0:  # the worksheet may list only one section
        votes = _agreement(worksheet, _submitters(out, None))
    return votes or next(iter(stored), 0)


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


def _known_section(given: Roster, lab: Lab, out: Path) -> Roster | None:
    """Returns the earlier roster of the same students, if the class has sections."""
    known = stored_roster.of_all_sections(lab, out)
    same = (each for each in known if not sections.differ(given, each))
    return next(same, None) if len(known) > 1 else None


def _is_ungraded_section(given: Roster, lab: Lab, out: Path) -> bool:
    """Returns whether a known section has no worksheet in this lab yet."""
    earlier = _known_section(given, lab, out)
    return bool(earlier and not any(s.participant for s in earlier.students.values()))


def _other_worksheet(
    given: Roster, lab: Lab, out: Path, submitters: Sequence[Student]
) -> str:
    if given.platform != Platform.MOODLE:
        return ""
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


def _assignment_numbers(roster: Roster, lab: Lab | None) -> set[str]:
    """Returns the number that Canvas or Blackboard gives to the lab's column, or the
    numbers of all columns if that column is unknown."""
    titles = roster.header
    with suppress(GraderError):
        if lab and (index := find_column(without_checkoffs(titles), lab)) is not None:
            titles = [titles[index]]
    return set(re.findall(r"(?m)[(|](\d+)\)?$", "\n".join(titles)))


def _other_assignment(given: Roster, stored: Roster | None, lab: Lab | None) -> str:
    if stored is None or not given.platform or stored.platform != given.platform:
        return ""
    old, new = _assignment_numbers(stored, lab), _assignment_numbers(given, None)
    if old and new and not old & new:
        return f"it lacks assignment {min(old)}, which the previous roster had"
    return ""


def _other_students(given: Roster, known: Collection[Student]) -> str:
    students = given.students.values()
    if not are_comparable(students, known):
        return ""
    new = count_new(students, known)
    staying = len(students) - new
    # A class may grow a lot, as long as most of its students stay.
    if new > staying and len(known) - staying >= max(staying, 2):
        return f"{new} of its {len(students)} students are new to this class"
    return ""


def _other_class(given: Roster, lab: Lab, out: Path) -> str:
    if earlier := _known_section(given, lab, out):
        rosters = stored_roster.of_all_sections(lab, out)
        known = [student for each in rosters for student in each.students.values()]
        return _other_assignment(given, earlier, lab) or _other_students(given, known)
    for folder in (out, *stored_roster.other_labs(lab, out)):
        if stored := stored_roster.own(folder):
            known = [student for student, _ in stored_roster.seen(folder)]
            problem = _other_assignment(given, stored, lab if folder == out else None)
            return problem or _other_students(given, known or stored.students.values())
    suspicious = _other_students(given, _submitters(out))
    return suspicious and _other_students(given, _submitters(out, None))


def check_kind(
    given: Roster, lab: Lab, out: Path, submitters: Sequence[Student]
) -> None:
    """Raises GraderError if a Moodle download is combined with the export of Moodle's
    gradebook. A course that has already used such an export may continue to do so."""
    if not is_moodle_gradebook(given.header):
        return
    folders = out, *stored_roster.other_labs(lab, out)
    earlier = filter(None, map(stored_roster.own, folders))
    if any(is_moodle_gradebook(each.header) for each in earlier):
        return
    if any(each.file.startswith("moodle-") for each in submitters) or any(
        each.receipt.platform == Platform.MOODLE for each in results_in(out)
    ):
        raise GraderError(
            "the roster is an export of Moodle's gradebook, which lacks the "
            f"participant numbers that identify the submissions to {lab.id}. Open the "
            "assignment, and choose Download grading worksheet instead. If that is "
            "missing, enable the feedback type Offline grading worksheet. A rubric "
            "also hides it, so set the grading method to Simple direct grading"
        )


def check_download(
    lab: Lab, out: Path, submitters: Sequence[Student], given: Roster | None
) -> None:
    """Raises GraderError for a download from another term, which would add strangers to
    the class and replace the grades of the students who repeat the course."""
    folders = out, *stored_roster.other_labs(lab, out)
    listed = {s for each in folders for s, _ in stored_roster.seen(each, groups=False)}
    if not listed:
        return
    listed |= set(given.students.values() if given else ())
    groups = Groups(given or stored_roster.own(out))
    # Moodle's and Brightspace's downloads have real names, unlike plain folders.
    authors = [
        replace(s, file="") if s.participant and not groups.members else s
        for s in submitters
    ]
    # Without IDs, a download with only unknown names may be from groups.
    has_ids = are_comparable(submitters, listed)

    def is_suspicious(new: int) -> bool:
        staying = len(authors) - new
        is_risky = staying > 0 or (has_ids and new >= MIN_STRANGERS)
        return is_risky and new > staying and 2 * staying <= len(listed)

    if not (
        are_comparable(authors, listed) and is_suspicious(count_new(authors, listed))
    ):
        return
    accepted = [s for folder in folders for s in _submitters(folder, None)]
    if is_suspicious(new := count_new(authors, [*listed, *accepted])):
        raise GraderError(
            f"the download seems to be from another term: {new} of its "
            f"{len(authors)} students are not on the roster of {lab.id}. For a new "
            f"term, run '{' '.join(COMMAND)} init FOLDER'. If it is the right "
            "download, add a current --roster, or --same-class"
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
                "this class or for another section of it, add --same-class"
            )
