"""Stores an assignment's participants as the lab's roster, and follows their teams.

The roster has the columns of a grading worksheet, but user IDs take the place of
participant numbers, which Moodle does not always assign.
"""

from collections.abc import Callable, Sequence
from dataclasses import replace

from grader.common.text import Reason, cell
from grader.platforms.moodle.rows import GRADE, MAXIMUM
from grader.platforms.moodle.sync.rules import team_change
from grader.platforms.moodle.sync.snapshot import Snapshot
from grader.rosters import roster as titles
from grader.rosters import stored_roster, teams
from grader.rosters.roster import Formats, GradebookFormat, Roster
from grader.scores.entries import Entry, LabResults

_COLUMNS = (
    *(titles.PARTICIPANT, titles.USER, titles.NAME, titles.SIS, titles.LOGIN),
    *(titles.EMAIL, titles.GROUP),
)


def roster_of(snapshot: Snapshot, worksheet: GradebookFormat) -> Roster:
    """Returns a roster whose rows are in the order of the snapshot's members."""
    students = dict(enumerate(member.student for member in snapshot.members))
    grade = ["", str(snapshot.assignment.maximum)]
    rows = [
        ["", *map(cell, (s.user, s.name, s.id, s.login, s.email, s.group)), *grade]
        for s in students.values()
    ]
    return Roster(
        [*_COLUMNS, GRADE, MAXIMUM],
        rows,
        students,
        points=None,
        format=worksheet,
        columns={title: index for index, title in enumerate(_COLUMNS)},
        aliases={line: [] for line in students},
    )


def follow_teams(
    current: Roster,
    lab_results: LabResults,
    entries: Sequence[Entry],
    formats: Formats,
    may_move: Callable[[Entry, Reason], bool],
) -> None:
    """Moves students to the teams on the `current` roster, if `may_move` allows it. The
    others keep the teams with which the lab was graded."""
    stored, lab, out = lab_results.roster, lab_results.lab, lab_results.folder
    assert stored is not None
    changed = {e.lines[0]: e for e in entries if e.lines[0] in stored.new_teams}
    kept = {
        line: stored.students[line]
        for line, entry in changed.items()
        if not may_move(entry, team_change(stored, line))
    }
    if len(kept) < len(changed):
        mixed = replace(current, students=current.students | kept)
        stored_roster.save(lab, out, mixed, formats, new_teams=True)
        teams.replace_recorded(stored_roster.load(lab, out, formats), out)
