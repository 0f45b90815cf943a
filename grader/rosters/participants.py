"""Follows students from one roster with participant numbers to the next.

A participant number is valid for one assignment, and changes if that assignment is
duplicated or restored from a backup. Each number is stored as one of the student's
aliases, in the form of Student.key, so that earlier results and exported cells still
belong to that student. These aliases are valid only in their own lab.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from grader.common.students import Student
from grader.rosters.identity import join, name_key
from grader.rosters.roster import Roster

PREFIX = "participant "


def numbers_in(aliases: Iterable[str]) -> set[str]:
    return {alias for alias in aliases if alias.startswith(PREFIX)}


def pairs(
    current: Sequence[Student], earlier: Sequence[Student], strict: bool = False
) -> Iterator[tuple[int | None, Student]]:
    """Yields each earlier student with their index in `current`, or with None if they
    are not in it. Ignores participant numbers, and skips uncertain matches. With
    `strict`, equal names do not match if the addresses differ."""
    lists = [[replace(s, participant="") for s in each] for each in (current, earlier)]
    people = join(lists, rosters=2 if strict else 1)
    uncertain = {group for pair in people.uncertain for group in pair}
    for group in (each for each in people.groups if each not in uncertain):
        index = None if group[0].list_index else group[0].index
        yield from ((index, earlier[m.index]) for m in group if m.list_index)


def missing(current: Sequence[Student], earlier: Sequence[Student]) -> list[Student]:
    return [student for index, student in pairs(current, earlier) if index is None]


def with_former_names(roster: Roster, previous: Roster | None) -> Roster:
    """Adds students' former names and email addresses to their aliases. Students are
    matched by participant number, which may be the roster's only stable ID."""
    lines = {s.participant: i for i, s in roster.students.items() if s.participant}
    aliases = dict(roster.aliases)
    taken = {value for s in roster.students.values() for value in (s.name, s.email)}
    for old in previous.students.values() if previous else ():
        if (line := lines.get(old.participant)) is not None:
            aliases[line] = [*aliases[line], *({old.name, old.email} - taken - {""})]
    return replace(roster, aliases=aliases)


def with_current_numbers(roster: Roster) -> Roster:
    """Adds each student's participant number to their aliases, if they have an email
    address that will identify them on later rosters."""
    added = {
        line: [*roster.aliases[line], PREFIX + student.participant]
        for line, student in roster.students.items()
        if student.participant and student.email
    }
    return replace(roster, aliases=roster.aliases | added)


def with_former_numbers(roster: Roster, earlier: Iterable[Student]) -> Roster:
    """Adds the numbers of `earlier` to the aliases, provided that most of them have
    changed. A platform changes all numbers at once, so isolated differences indicate
    different students with the same name."""
    lines = [line for line, s in roster.students.items() if s.participant]
    numbered = [student for student in earlier if student.participant]
    # Former students take part in the matching, so that a shared name is ambiguous.
    current = [*(roster.students[line] for line in lines), *roster.former]
    changed = {
        lines[index]: old.participant
        for index, old in (pairs(current, numbered, strict=True) if lines else ())
        if index is not None and index < len(lines)
        if old.participant != current[index].participant
    }
    if 2 * len(changed) <= min(len(lines), len(numbered)):
        return roster
    added = {i: [*roster.aliases[i], PREFIX + number] for i, number in changed.items()}
    return replace(roster, aliases=roster.aliases | added)


class Numbers:
    """Translates the former participant numbers of a lab's roster."""

    def __init__(self, roster: Roster | None) -> None:
        students = roster.students if roster else {}
        self.holders = {s.participant: s for s in students.values() if s.participant}
        self.owners = {
            alias.removeprefix(PREFIX): student
            for line, student in students.items()
            if roster and student.participant
            for alias in numbers_in(roster.aliases.get(line, ())) - {student.key}
        }

    def updated(self, submitter: Student) -> Student:
        owner = self.owners.get(submitter.participant)
        if owner is None:
            return submitter
        # After a move to another site, the number may belong to somebody else.
        holder = self.holders.get(submitter.participant)
        if holder and name_key(submitter.name) == name_key(holder.name):
            return submitter
        return replace(submitter, participant=owner.participant)

    def changed_keys(self) -> dict[str, str]:
        """Maps each former Student.key that is no longer in use to the current one."""
        unused = self.owners.keys() - self.holders.keys()
        return {PREFIX + number: self.owners[number].key for number in sorted(unused)}
