"""Keeps a copy of the roster with a lab's results, so that it is given only once.

A new roster replaces the old one, but may lack columns that the old one had, such as
GitHub logins or groups. A second file therefore lists every student seen so far.
"""

from __future__ import annotations

import json
from dataclasses import asdict, replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.grades import identity
from grader.grades import roster as rosters
from grader.grades.roster import GROUP, Roster
from grader.results.result import read_json, write_shared
from labs.course.lab import Lab

NAME = ".roster.csv"  # hidden, so that nobody imports it by mistake
SEEN = ".students.json"

Seen = list[tuple[Student, list[str]]]  # each student with their aliases


def _other_labs(lab: Lab, out: Path) -> list[Path]:
    """Returns the folders of the other labs that have a roster, newest first. They are
    known only if the results folders are named after their labs."""
    paths = out.parent.glob(f"lab*/{NAME}") if out.name == lab.id else ()
    by_age = sorted(paths, key=lambda path: (path.stat().st_mtime, path), reverse=True)
    return [path.parent for path in by_age if path.parent != out]


def _seen(out: Path, groups: bool) -> Seen:
    try:
        rows = (read_json(out / SEEN) or {}).get("students", [])
        cleared = {} if groups else {"group": ""}
        return [(Student(**student | cleared), list(each)) for student, each in rows]
    except (GraderError, TypeError, ValueError):
        raise GraderError(f"cannot read {out / SEEN}; delete it") from None


def _completed(roster: Roster, lab: Lab, out: Path) -> Roster:
    """Adds the aliases, groups and former students that earlier rosters had."""
    lists = [_seen(out, groups=True)]
    for other in _other_labs(lab, out):
        if (seen := _seen(other, groups=False)) not in lists:  # usually all are equal
            lists.append(seen)
    lines = list(roster.students)
    current = [replace(s, participant="") for s in roster.students.values()]
    people = identity.join([current, *([s for s, _ in seen] for seen in lists)], 1)
    uncertain = {group for pair in people.uncertain for group in pair}
    students, aliases, former = dict(roster.students), dict(roster.aliases), []
    for group in people.groups:
        earlier = [lists[m.list_index - 1][m.index] for m in group if m.list_index]
        if group[0].list_index and group not in uncertain:
            former.append(earlier[0][0])
        for line in (lines[m.index] for m in group if not m.list_index and earlier):
            known = {alias for _, each in earlier for alias in each}
            known |= {v for s, _ in earlier for v in (s.login, s.id, s.email) if v}
            aliases[line] = sorted({*aliases[line], *known})
            if GROUP not in roster.columns:
                students[line] = replace(students[line], group=earlier[0][0].group)
    return replace(roster, students=students, aliases=aliases, former=former)


def save(lab: Lab, out: Path, roster: Roster) -> None:
    whole = _completed(roster, lab, out)
    seen = [(student, whole.aliases[line]) for line, student in whole.students.items()]
    rows = [
        (asdict(replace(student, participant="")), aliases)
        for student, aliases in (*seen, *((each, []) for each in whole.former))
    ]
    write_shared(out / SEEN, json.dumps({"students": rows}).encode())
    write_shared(out / NAME, roster.data)


def load(lab: Lab, out: Path) -> Roster | None:
    """Returns the lab's roster or, if it has none, the newest roster of another lab."""
    if (out / NAME).is_file():
        return _completed(rosters.read(out / NAME), lab, out)
    others = _other_labs(lab, out)
    if not others:
        return None
    roster = rosters.read(others[0] / NAME)
    # Participant numbers, groups and late marks belong to the other assignment, and
    # students who have only a participant number cannot be identified.
    roster.students = {
        line: replace(student, participant="", group="")
        for line, student in roster.students.items()
        if not (student.participant and student.name.endswith(student.participant))
    }
    roster.late = set()
    return _completed(roster, lab, out) if roster.students else None
