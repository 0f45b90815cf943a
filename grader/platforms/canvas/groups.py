"""Finds the students whom Canvas treats as one group.

Canvas applies an imported grade to the whole group, unless the assignment grades
students individually. An export does not show that setting. Canvas also attaches a
re-uploaded report to the whole group, whatever the setting is.
"""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from grader.common.students import Student
from grader.common.text import Reason
from grader.exports.lab_column import LabColumn
from grader.platforms.canvas.download import NAME
from grader.results import attempt_log
from grader.results.result import Result
from grader.rosters.identity import flatten_name
from grader.rosters.roster import Roster
from grader.scores import class_results
from grader.scores.entries import Entries, Entry, LabResults, Row

SETTING = "Assign Grades to Each Student Individually"


class Cell(NamedTuple):
    now: str
    imported: str  # the value after the import


class Group(NamedTuple):
    members: Entries
    # Whether the only known member has a personal grade, which the import would give to
    # teammates whom the grader does not know.
    hides_personal_grade: bool = False


def is_upload(result: Result) -> bool:
    """Earlier releases recorded only the user ID, and not the platform."""
    platform = result.receipt.platform
    return platform == NAME or bool(result.student.canvas and not platform)


def looks_like_a_group(submitter: Student, listed: Student) -> bool:
    """Returns whether a Canvas submission is probably a group's. Canvas then combines
    the group's name with the ID of one member."""
    if not submitter.canvas or not submitter.name.isascii():
        return False
    words = [flatten_name(word) for word in re.findall(r"\w+", listed.name)]
    known = [word for word in words if word.isascii() and len(word) > 1]
    return bool(known) and not any(word in submitter.name for word in known)


def is_named_after(submitter: Student, student: Student, on_canvas: bool) -> bool:
    """Returns whether an upload is named after the student, and not after a group or a
    partner. `on_canvas` says that the student's name is from Canvas's gradebook."""
    if submitter.canvas != student.canvas or looks_like_a_group(submitter, student):
        return False
    # Canvas derives the file name from the name in its gradebook, so further letters
    # indicate a group that is named after a member. A zip program may have garbled
    # the letters outside ASCII.
    name = flatten_name(student.name)
    extra = Counter(flatten_name(submitter.name)) - Counter(name)
    is_comparable = name and (name.isascii() or submitter.name.isascii())
    return not (on_canvas and is_comparable and extra)


def _uploads(entry: Entry) -> list[Result]:
    """Returns all of a student's results from Canvas, whether or not they count."""
    results = (entry.newer, entry.result, *entry.others, *entry.overruled)
    return [
        each for each in results if each and each.student.canvas and is_upload(each)
    ]


def file_ids(result: Result) -> set[float]:
    """Returns Canvas's IDs of all attempts' files. If a group is graded individually, a
    download repeats its files under each member's name, with the same IDs."""
    return {entry.order for entry in attempt_log.of(result)} - {0}


def shared_file_ids(results: Sequence[Result]) -> set[float]:
    counts = Counter(i for r in results if r.student.canvas for i in file_ids(r))
    return {file_id for file_id, count in counts.items() if count > 1}


def _groups(
    lab_results: LabResults, roster: Roster, entries: Entries
) -> Iterator[Group]:
    """Yields each set of students who may share their grade in Canvas. A student can be
    in several, for example after a change of teams."""
    owners = {student.canvas: student for student in roster.students.values()}
    shared = shared_file_ids(lab_results.results)
    listed = [(row, entry) for row, entry in entries if entry.lines]

    def keys(result: Result) -> Iterator[object]:
        owner = owners.get(result.student.canvas)
        if not (owner and is_named_after(result.student, owner, on_canvas=True)):
            yield result.student.file
        yield from file_ids(result) & shared

    found: dict[object, Entries] = {}
    for row, entry in listed:
        for key in {key for result in _uploads(entry) for key in keys(result)}:
            found.setdefault(key, []).append((row, entry))
    teams: dict[str, Entries] = {}
    # The roster's groups are teams only if a submission is named after one of them.
    if any(result.receipt.team for result in lab_results.results):
        for row, entry in listed:
            if team := roster.current_team(entry.lines[0]):
                teams.setdefault(team, []).append((row, entry))
    yield from (Group(members) for members in teams.values())
    has_absent = any(not (e.result or row.is_test_student) for row, e in listed)
    for members in found.values():
        is_incomplete = len(members) == 1 and has_absent and not teams
        yield Group(members, is_incomplete and _has_personal_grade(members[0][1]))


def _has_personal_grade(entry: Entry) -> bool:
    """Returns whether a student's grade includes more than the group's own work."""
    own = entry.adjustment
    has_mark = any(not mark.shared and mark.typed is not None for mark in entry.marks)
    return own.is_scored or bool(own.bonus) or own.excused or has_mark


class GroupColumn(LabColumn):
    """Holds back a group's grades if its members should get different grades, because
    Canvas may apply one member's grade to the whole group. The instructor can override
    this with --individual-grades."""

    excused = "EX"

    def prepare(self) -> None:
        self.held: set[int] = set()  # rows of the stored roster
        is_confirmed = self.sheet.choices.of(self.lab).individual_grades
        if is_confirmed or self.roster.is_hand_made:
            return
        for group in _groups(self.lab_results, self.stored, self.entries):
            cells = [self.cell(*member) for member in group.members]
            if len({each.imported for each in cells}) > 1 or group.hides_personal_grade:
                for (_, entry), each in zip(group.members, cells):
                    self.held.update(entry.lines if each.imported != each.now else ())

    def cell(self, row: Row, entry: Entry) -> Cell:
        new = "" if super().hold(row, entry) else self.new_value(entry, row.name)
        if (line := self.exported.get(entry.lines[0])) is None:  # in another section
            return Cell(new, new)
        shown = self.shown(line)
        is_ours = self.previous(line) or line in self.sheet.forced
        may_change = not shown or (is_ours and not self.sheet.choices.keep_scores)
        return Cell(shown, new if new and may_change else shown)

    def hold(self, row: Row, entry: Entry) -> Reason | None:
        if self.held.isdisjoint(entry.lines):
            return super().hold(row, entry)
        course, out = self.lab_results.course, self.lab_results.folder
        options = "--roster", self.sheet.choices.export, "--individual-grades"
        return Reason(
            "held back, because Canvas would give one grade to their whole group",
            f"In the assignment's settings, select '{SETTING}'. Then run: "
            + class_results.command(course, self.lab, out, "collect", *options),
            self.new_value(entry, row.name),
        )
