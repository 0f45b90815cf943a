"""Keeps a copy of the roster with a lab's results, so that it is given only once.

A new roster replaces that of the same section, but may lack some of its columns, such
as logins or groups. A second file therefore lists every student seen so far.
The copy omits the grades, so it rarely changes, and git can union-merge all the files.

The second file also records the lab's teams. They are frozen once a team's submission
has been graded, because a later roster shows the teams of a later lab.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import lru_cache
from pathlib import Path
from typing import NamedTuple

from grader import migrations
from grader.common.errors import GraderError
from grader.common.students import Student
from grader.results import json_lines
from grader.results.reader import results_in
from grader.results.result import write_shared
from grader.rosters import identity, participants, roster_file, sections
from grader.rosters.matching import Groups
from grader.rosters.participants import numbers_in
from grader.rosters.roster import GROUP, Formats, Roster
from labs.course.lab import Lab

NAME = ".roster.csv"  # hidden, so that nobody imports it by mistake
SEEN = ".students.jsonl"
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
    """Returns every student seen so far. If `groups` is false, omits the groups and the
    former participant numbers, which are valid only for the folder's own lab."""
    path = out / SEEN
    try:
        rows = (
            json_lines.read(path) if path.is_file() else migrations.seen_students(out)
        )
        found = [(Student.parse(student), set(aliases)) for student, aliases in rows]
        return [
            (student, sorted(aliases))
            if groups
            else (replace(student, group=""), sorted(aliases - numbers_in(aliases)))
            for student, aliases in found
        ]
    except (AttributeError, TypeError, ValueError):
        raise GraderError(f"cannot read {path}; delete it") from None


@lru_cache(maxsize=1)  # usually all labs have the same roster
def _join(*lists: tuple[Student, ...]) -> identity.People:
    return identity.join(lists, rosters=1)


def _seen_in_all_labs(lab: Lab, out: Path) -> list[Seen]:
    """Returns the distinct lists of students, starting with this lab's."""
    distinct: dict[object, Path] = {}  # usually all labs have the same students
    for folder in (out, *other_labs(lab, out)):
        path = folder / SEEN
        distinct.setdefault(path.read_bytes() if path.is_file() else path, folder)
    return [seen(folder, groups=folder == out) for folder in distinct.values()]


def _aliases(student: Student, earlier: Seen) -> set[str]:
    """Returns the identifiers and other names that a student had on earlier rosters."""
    found = {s.name for s, _ in earlier} - {student.name}
    for old, aliases in earlier:
        # If the address differs, this may be a former student with the same name.
        numbers = numbers_in(aliases) if old.email != student.email else set()
        found.update(set(aliases) - numbers, (old.login, old.id, old.email))
        if student.participant:  # a roster with participant numbers has no user IDs
            found.add(old.user)
    return found - {""}


def _apply_team(roster: Roster, line: int, team: str, may_join: bool) -> None:
    """Restores a student's stored team. A student who has none keeps the team on the
    roster only if `may_join` is set."""
    student = roster.students[line]
    if student.group == team or (not team and may_join):
        return
    roster.students[line] = replace(student, group=team)
    if GROUP in roster.columns:
        roster.new_teams[line] = student.group


class _History(NamedTuple):
    """The information about one student in the roster and the stored student lists."""

    lines: list[int]  # on the current roster
    team: str  # as stored for this lab
    earlier: Seen
    is_uncertain: bool  # whether they may be the same student as someone else


def _histories(roster: Roster, lists: list[Seen]) -> Iterator[_History]:
    """Matches a roster's students against `lists`, which comes from
    _seen_in_all_labs()."""
    lines = list(roster.students)
    current = tuple(replace(s, participant="") for s in roster.students.values())
    people = _join(current, *(tuple(s for s, _ in each) for each in lists))
    uncertain = {group for pair in people.uncertain for group in pair}
    for group in people.groups:
        # List 0 is the roster, and list 1 has the students that this lab has seen.
        yield _History(
            [lines[m.index] for m in group if m.list_index == 0],
            next((m.student.group for m in group if m.list_index == 1), ""),
            [lists[m.list_index - 1][m.index] for m in group if m.list_index],
            group in uncertain,
        )


def _completed(roster: Roster, lab: Lab, out: Path) -> Roster:
    """Adds the aliases and former students of earlier rosters, and the lab's teams."""
    lists = _seen_in_all_labs(lab, out)
    if not any(lists):
        return roster
    stored_teams = {student.group for student, _ in lists[0]} - {""}
    students, aliases = dict(roster.students), dict(roster.aliases)
    whole = replace(roster, students=students, aliases=aliases, former=[], new_teams={})
    for lines, team, earlier, is_uncertain in _histories(roster, lists):
        if not lines and not is_uncertain:
            whole.former.append(earlier[0][0])
        is_unidentified = not earlier and is_uncertain
        for line in lines:
            student = students[line]
            aliases[line] = sorted({*aliases[line], *_aliases(student, earlier)})
            may_join = is_unidentified or student.group not in stored_teams
            _apply_team(whole, line, team, may_join)
    return whole


def is_stored(roster: Roster, out: Path) -> bool:
    return (out / NAME).is_file() and (out / NAME).read_bytes() == roster.without_grades


def _has_team_results(roster: Roster, out: Path) -> bool:
    groups = Groups(roster)
    return bool(groups.members) and any(
        groups.participants or groups.named(each.student.group or each.student.name)
        for each in results_in(out)
    )


def _with_history(
    lab: Lab, out: Path, roster: Roster, stored: list[Roster], same_class: bool
) -> Roster:
    """Like _completed(), but also tracks participant numbers across the lab's `stored`
    rosters, which are ordered newest first."""
    if not any(student.participant for student in roster.students.values()):
        return _completed(roster, lab, out)
    latest = next(iter(stored), None)
    whole = _completed(participants.with_former_names(roster, latest), lab, out)
    numbers = {student.participant for student in whole.students.values()}
    for previous in stored:
        whole = participants.with_former_numbers(whole, previous.students.values())
        numbers |= {student.participant for student in previous.students.values()}
    if same_class and GROUP not in roster.columns:
        # The results may come from an assignment whose roster is not stored.
        submitters = [result.student for result in results_in(out)]
        unknown = [each for each in submitters if each.participant not in numbers]
        if 2 * len(unknown) > len({each.name for each in submitters}):
            whole = participants.with_former_numbers(whole, unknown)
    return participants.with_current_numbers(whole)


def _save_students(out: Path, whole: Roster, roster: Roster, new_teams: bool) -> None:
    """`whole` is `roster` together with its history."""
    if whole.new_teams and (new_teams or not _has_team_results(whole, out)):
        whole = replace(whole, students=roster.students)
    # IDs are already stored; adding them as aliases would needlessly change the file.
    rows = [
        (s, sorted(set(whole.aliases[line]) - {s.login, s.id, s.email}))
        for line, s in whole.students.items()
    ]
    earlier = dict(seen(out))
    rows += [(s, sorted(numbers_in(earlier.get(s, ())))) for s in whole.former]
    json_lines.write(out / SEEN, [(s.json() | {"participant": ""}, a) for s, a in rows])


def save(
    lab: Lab,
    out: Path,
    roster: Roster,
    formats: Formats,
    new_teams: bool = False,
    same_class: bool = False,
) -> list[str]:
    """Stores a roster, and returns notices for the instructor. With `new_teams`, the
    roster's teams replace even the frozen ones. With `same_class`, results under
    unknown participant numbers may be matched by name."""
    notices = []
    is_unchanged = is_stored(roster, out) and (out / SEEN).is_file()
    if new_teams or same_class or not is_unchanged:
        known = of_all_sections(lab, out, formats)
        if known and len(sections.others(roster, known)) == len(known):
            notices.append(
                "this roster was added as another section. If it replaces the earlier "
                f"rosters instead, delete {sections.FOLDER} in each lab's folder."
            )
        stored = own_sections(out, formats)
        kept = sections.others(roster, stored)
        combined = sections.combined(roster, kept)
        whole = _with_history(lab, out, combined, stored, same_class)
        _save_students(out, whole, combined, new_teams)
        sections.save(out, kept)
        write_shared(out / NAME, roster.without_grades)
    for newest in other_labs(lab, out)[:1]:
        serial = _serial(newest) + (not is_stored(roster, newest))
        write_shared(out / SERIAL, b"%d\n" % serial)
    return notices


def own(out: Path, formats: Formats) -> Roster | None:
    """Returns the roster that is stored in this folder, if there is one."""
    path = out / NAME
    if not path.is_file():
        return None
    return roster_file.parse(path.read_bytes(), path, formats)


def own_sections(out: Path, formats: Formats) -> list[Roster]:
    """Returns the rosters that are stored in this folder, starting with the latest."""
    return [each for each in (own(out, formats), *sections.load(out, formats)) if each]


def missing_since_previous_lab(lab: Lab, out: Path, roster: Roster) -> list[Student]:
    """Returns the students who were on this section's roster for the previous lab, and
    are on none of this lab's rosters. `roster` must have been saved."""

    def position(folder: Path) -> tuple[int, str]:
        return len(folder.name), folder.name  # lab9 comes before lab10

    earlier = [each for each in other_labs(lab, out) if position(each) < position(out)]
    if not earlier:
        return []
    formats = [roster.format]
    before = [
        student
        for each in own_sections(max(earlier, key=position), formats)
        if each.platform == roster.platform and not sections.differ(roster, each)
        for student in _borrowed(each).students.values()
    ]
    now = [s for each in own_sections(out, formats) for s in each.students.values()]
    if not sections.are_comparable(now, before):  # for example, with blind marking
        return []
    return participants.missing(now, before)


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


def of_all_sections(lab: Lab, out: Path, formats: Formats) -> list[Roster]:
    """Returns a roster for each section, starting with the latest one. If this lab has
    no roster for a section, the newest one from another lab is used."""
    found: list[Roster] = []
    for folder in (out, *other_labs(lab, out)):
        # Usually all labs have the same roster, which need not be parsed again.
        is_known = found and is_stored(found[0], folder)
        latest = None if is_known else own(folder, formats)
        stored = filter(None, (latest, *sections.load(folder, formats)))
        found += stored if folder == out else map(_borrowed, stored)
    found = [each for each in found if each.students]
    return [found[0], *sections.others(found[0], found[1:])] if found else []


def newest(grades: Path, formats: Formats) -> list[Roster]:
    """Returns the most recent roster of each section, from any lab of a course."""
    found: list[Roster] = []
    for folder in _labs_with_rosters(grades):
        found += map(_borrowed, own_sections(folder, formats))
    found = [each for each in found if each.students]
    return [found[0], *sections.others(found[0], found[1:])] if found else []


def load(lab: Lab, out: Path, formats: Formats) -> Roster | None:
    """Returns the roster of the whole class, if any lab has one."""
    if not (found := of_all_sections(lab, out, formats)):
        return None
    return _completed(sections.combined(found[0], found[1:]), lab, out)
