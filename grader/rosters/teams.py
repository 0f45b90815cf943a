"""Records in each result the team that submitted it.

The record travels with the result, for example into a colleague's folder, and overrides
the roster. The lab's stored teams (see stored_roster.py) apply to all other results.
"""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.students import Receipt, Source, Student
from grader.results.folders import out_folder
from grader.results.reader import grades_in, results_in
from grader.results.result import Attempt, Result, load, next_path
from grader.rosters.identity import name_key
from grader.rosters.matching import Groups
from grader.rosters.roster import GROUP, Roster


def applied(roster: Roster, results: Iterable[Result]) -> Roster:
    """Returns the roster, with team assignments taken from the results."""
    recorded = {r.receipt.team: r.receipt.members for r in results if r.receipt.team}
    if not recorded:
        return roster
    lines = {key: line for line, s in roster.students.items() for key in s.keys}
    teams = {lines[key]: t for t in recorded for key in recorded[t] if key in lines}
    # The roster may list a member under a different key than the result does.
    complete = {t for t in recorded if all(key in lines for key in recorded[t])}
    students, new_teams = dict(roster.students), dict(roster.new_teams)
    for line, student in roster.students.items():
        team = teams.get(line, "" if student.group in complete else student.group)
        if team != student.group:
            students[line] = replace(student, group=team)
            listed = new_teams.pop(line, student.group)
            if listed != team and GROUP in roster.columns:
                new_teams[line] = listed
    return replace(roster, students=students, new_teams=new_teams)


def _with_team(receipt: Receipt, submitter: Student, groups: Groups) -> Receipt:
    names = groups.named(submitter.group or submitter.name, submitter.user)
    if len(names) != 1:
        return replace(receipt, team="", members=())
    (team,) = names
    members = sorted(s.key for s in groups.members[name_key(team)] if s.group == team)
    return replace(receipt, team=team, members=tuple(members))


def with_teams(
    sources: Sequence[Source], roster: Roster | None, out: Path
) -> list[Source]:
    """Adds the teams to the receipts of the submissions that are about to be graded."""
    groups = Groups(roster and applied(roster, results_in(out)))
    return [
        replace(each, receipt=_with_team(each.receipt, each.student, groups))
        for each in sources
    ]


def replace_recorded(roster: Roster | None, out: Path) -> None:
    """Replaces the teams in the results with those of the lab's stored roster."""
    groups = Groups(roster)
    with out_folder(out):
        for grade in grades_in(out / "results"):
            for path in (grade, next_path(grade)):
                if (result := load(path)) and result.receipt.team:
                    result.receipt = _with_team(result.receipt, result.student, groups)
                    Attempt(path, result, keeps_grade=False).save()
