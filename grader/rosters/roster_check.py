"""Detects a roster or a download that is from another term or assignment."""

import re
from collections.abc import Collection, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import islice
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.paths import COMMAND
from grader.common.students import Student
from grader.results.reader import results_in
from grader.rosters import sections, stored_roster
from grader.rosters.columns import find_column, without_checkoffs
from grader.rosters.matching import Groups
from grader.rosters.roster import Formats, Roster
from grader.rosters.sections import SAMPLE, are_comparable, count_new
from labs.course.lab import Lab

MIN_STRANGERS = 3  # fewer unknown submitters may simply have enrolled late


def graded_students(out: Path, limit: int | None = SAMPLE) -> list[Student]:
    return [result.student for result in islice(results_in(out), limit)]


def known_section(given: Roster, known: Sequence[Roster]) -> Roster | None:
    """Returns the earlier roster of the same students, if the class has sections."""
    same = (each for each in known if not sections.differ(given, each))
    return next(same, None) if len(known) > 1 else None


def _assignment_numbers(roster: Roster, lab: Lab | None) -> set[str]:
    """Returns the number that the platform gives to the lab's column, or the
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


def _other_class(given: Roster, lab: Lab, out: Path, formats: Formats) -> str:
    rosters = stored_roster.of_all_sections(lab, out, formats)
    if earlier := known_section(given, rosters):
        known = [student for each in rosters for student in each.students.values()]
        return _other_assignment(given, earlier, lab) or _other_students(given, known)
    for folder in (out, *stored_roster.other_labs(lab, out)):
        if stored := stored_roster.own(folder, formats):
            known = [student for student, _ in stored_roster.seen(folder)]
            problem = _other_assignment(given, stored, lab if folder == out else None)
            return problem or _other_students(given, known or stored.students.values())
    suspicious = _other_students(given, graded_students(out))
    return suspicious and _other_students(given, graded_students(out, None))


def check_download(
    lab: Lab,
    out: Path,
    submitters: Sequence[Student],
    given: Roster | None,
    formats: Formats,
) -> None:
    """Raises GraderError for a download from another term, which would add strangers to
    the class and replace the grades of the students who repeat the course."""
    folders = out, *stored_roster.other_labs(lab, out)
    listed = {s for each in folders for s, _ in stored_roster.seen(each, groups=False)}
    if not listed:
        return
    listed |= set(given.students.values() if given else ())
    groups = Groups(given or stored_roster.own(out, formats))
    # Downloads with participant numbers have real names, unlike plain folders.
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
    accepted = [s for folder in folders for s in graded_students(folder, None)]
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
    submitters: Sequence[Student],
    formats: Formats,
) -> None:
    """Raises GraderError if the roster does not fit the labs' folders, or the authors
    of the download that is about to be graded."""
    for lab, out in targets:
        problem = given.format.mismatch(given, lab, out, submitters)
        if not problem and not stored_roster.is_stored(given, out):
            problem = _other_class(given, lab, out, formats)
        if problem:
            raise GraderError(
                f"the roster seems to be from another term or assignment: {problem}. "
                "For a new term, create a new course folder with "
                f"'{' '.join(COMMAND)} init FOLDER'. If it is the right roster for "
                "this class or for another section of it, add --same-class"
            )
