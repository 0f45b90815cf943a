"""Keeps a copy of the roster with a lab's results, so that it is given only once.

A new roster replaces that of the same section, but may lack some of its columns, such
as GitHub logins or groups. A second file therefore lists every student seen so far.
The copy omits the grades, so it rarely changes, and git can union-merge all the files.

The second file also records the lab's teams. They are frozen once a team's submission
has been graded, because a later roster shows the teams of a later lab.
"""

from __future__ import annotations

from dataclasses import replace
from functools import lru_cache
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.report import identity, json_lines, sections
from grader.report import roster as rosters
from grader.report.matching import Groups
from grader.report.roster import GROUP, Roster
from grader.results.reader import results_in
from grader.results.result import read_json, write_shared
from labs.course.lab import Lab

NAME = ".roster.csv"  # hidden, so that nobody imports it by mistake
SEEN, LEGACY_SEEN = ".students.jsonl", ".students.json"
SERIAL = ".roster-serial"  # the lab with the highest number has the newest roster

Seen = list[tuple[Student, list[str]]]  # each student with their aliases


def _serial(out: Path) -> int:
    words = (out / SERIAL).read_bytes().split() if (out / SERIAL).is_file() else []
    return max((int(word) for word in words if word.isdigit()), default=0)


def _labs_with_rosters(grades: Path) -> list[Path]:
    folders = [path.parent for path in grades.glob(f"lab*/{NAME}")]
    return sorted(folders, key=lambda folder: (_serial(folder), folder), reverse=True)


def other_labs(lab: Lab, out: Path) -> list[Path]:
    """Returns the folders of the other labs that have a roster, newest first. They are
    known only if the results folders are named after their labs."""
    folders = _labs_with_rosters(out.parent) if out.name == lab.id else []
    return [folder for folder in folders if folder != out]


def seen(out: Path, groups: bool = True) -> Seen:
    path = out / (SEEN if (out / SEEN).is_file() else LEGACY_SEEN)
    try:
        if path.name == SEEN:
            rows = json_lines.read(path)
        else:
            rows = (read_json(path) or {}).get("students", [])
        cleared = {} if groups else {"group": ""}
        return [(Student(**student | cleared), list(each)) for student, each in rows]
    except (GraderError, TypeError, ValueError):
        raise GraderError(f"cannot read {path}; delete it") from None


@lru_cache(maxsize=1)  # usually all labs have the same roster
def _join(*lists: tuple[Student, ...]) -> identity.People:
    return identity.join(lists, rosters=1)


def _completed(roster: Roster, lab: Lab, out: Path) -> Roster:
    """Adds the aliases and former students of earlier rosters, and the lab's teams."""
    distinct: dict[object, Path] = {}  # usually all labs have the same students
    for folder in (out, *other_labs(lab, out)):
        path = folder / SEEN
        distinct.setdefault(path.read_bytes() if path.is_file() else path, folder)
    lists = [seen(folder, groups=folder == out) for folder in distinct.values()]
    if not any(lists):
        return roster
    lines = list(roster.students)
    current = [replace(s, participant="") for s in roster.students.values()]
    people = _join(tuple(current), *(tuple(s for s, _ in each) for each in lists))
    uncertain = {group for pair in people.uncertain for group in pair}
    students, aliases, former = dict(roster.students), dict(roster.aliases), []
    teams, new_teams = {student.group for student, _ in lists[0]} - {""}, {}
    for group in people.groups:
        team = next((m.student.group for m in group if m.list_index == 1), "")
        earlier = [lists[m.list_index - 1][m.index] for m in group if m.list_index]
        if group[0].list_index and group not in uncertain:
            former.append(earlier[0][0])
        for line in (lines[m.index] for m in group if not m.list_index):
            student = students[line]
            known = {alias for _, each in earlier for alias in each}
            known |= {v for s, _ in earlier for v in (s.login, s.id, s.email) if v}
            known |= {s.name for s, _ in earlier} - {student.name, ""}
            aliases[line] = sorted({*aliases[line], *known})
            joins = student.group in teams and (earlier or group not in uncertain)
            if student.group != team and (team or joins):
                students[line] = replace(student, group=team)
                if GROUP in roster.columns:
                    new_teams[line] = student.group
    return replace(
        roster, students=students, aliases=aliases, former=former, new_teams=new_teams
    )


def is_stored(roster: Roster, out: Path) -> bool:
    return (out / NAME).is_file() and (out / NAME).read_bytes() == roster.without_grades


def _has_team_results(roster: Roster, out: Path) -> bool:
    groups = Groups(roster)
    return bool(groups.members) and any(
        groups.participants or groups.named(each.student.group or each.student.name)
        for each in results_in(out)
    )


def _with_renamed_participants(roster: Roster, out: Path) -> Roster:
    """Adds former names and addresses to a Moodle worksheet, whose only stable ID may
    be the participant number."""
    lines = {s.participant: i for i, s in roster.students.items() if s.participant}
    previous, aliases = own(out) if lines else None, dict(roster.aliases)
    taken = {value for s in roster.students.values() for value in (s.name, s.email)}
    for old in previous.students.values() if previous else ():
        if (line := lines.get(old.participant)) is not None:
            aliases[line] = [*aliases[line], *({old.name, old.email} - taken - {""})]
    return replace(roster, aliases=aliases)


def _save_students(lab: Lab, out: Path, roster: Roster, new_teams: bool) -> None:
    whole = _completed(_with_renamed_participants(roster, out), lab, out)
    if whole.new_teams and (new_teams or not _has_team_results(whole, out)):
        whole = replace(whole, students=roster.students)
    # IDs are already stored; adding them as aliases would needlessly change the file.
    rows = [
        (s, sorted(set(whole.aliases[line]) - {s.login, s.id, s.email}))
        for line, s in whole.students.items()
    ]
    rows += [(student, []) for student in whole.former]
    json_lines.write(out / SEEN, [(vars(s) | {"participant": ""}, a) for s, a in rows])
    (out / LEGACY_SEEN).unlink(missing_ok=True)


def save(lab: Lab, out: Path, roster: Roster, new_teams: bool = False) -> list[str]:
    """Stores a roster, and returns notices for the instructor. With `new_teams`, the
    roster's teams replace even the frozen ones."""
    notices = []
    if new_teams or not (is_stored(roster, out) and (out / SEEN).is_file()):
        known = of_all_sections(lab, out)
        if known and len(sections.others(roster, known)) == len(known):
            notices.append(
                "this roster was added as another section. If it replaces the earlier "
                f"rosters instead, delete {sections.FOLDER} in each lab's folder."
            )
        stored = filter(None, (own(out), *sections.load(out)))
        kept = sections.others(roster, stored)
        _save_students(lab, out, sections.combined(roster, kept), new_teams)
        sections.save(out, kept)
        write_shared(out / NAME, roster.without_grades)
    for newest in other_labs(lab, out)[:1]:
        serial = _serial(newest) + (not is_stored(roster, newest))
        write_shared(out / SERIAL, b"%d\n" % serial)
    return notices


def own(out: Path) -> Roster | None:
    """Returns the roster that is stored in this folder, if there is one."""
    path = out / NAME
    return rosters.parse(path.read_bytes(), path) if path.is_file() else None


def _borrowed(roster: Roster) -> Roster:
    """Adapts the roster of another lab."""
    # Participant numbers, groups and late marks belong to the other assignment, and
    # students who have only a participant number cannot be identified.
    roster.students = {
        line: replace(student, participant="", group="")
        for line, student in roster.students.items()
        if not (student.participant and student.name.endswith(student.participant))
    }
    roster.late, roster.times = set(), {}
    return roster


def of_all_sections(lab: Lab, out: Path) -> list[Roster]:
    """Returns a roster for each section, starting with the latest one. If this lab has
    no roster for a section, the newest one from another lab is used."""
    found: list[Roster] = []
    for folder in (out, *other_labs(lab, out)):
        # Usually all labs have the same roster, which need not be parsed again.
        latest = None if found and is_stored(found[0], folder) else own(folder)
        stored = filter(None, (latest, *sections.load(folder)))
        found += stored if folder == out else map(_borrowed, stored)
    found = [each for each in found if each.students]
    return [found[0], *sections.others(found[0], found[1:])] if found else []


def newest(grades: Path) -> list[Roster]:
    """Returns the most recent roster of each section, from any lab of a course."""
    found: list[Roster] = []
    for folder in _labs_with_rosters(grades):
        found += map(_borrowed, filter(None, (own(folder), *sections.load(folder))))
    found = [each for each in found if each.students]
    return [found[0], *sections.others(found[0], found[1:])] if found else []


def load(lab: Lab, out: Path) -> Roster | None:
    """Returns the roster of the whole class, if any lab has one."""
    if not (found := of_all_sections(lab, out)):
        return None
    return _completed(sections.combined(found[0], found[1:]), lab, out)
