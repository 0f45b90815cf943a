"""Combines the rosters of a class whose sections have separate gradebooks.

A new export replaces the earlier roster of the same students. Rosters of other students
belong to other sections, and are kept in the lab's results folder.
"""

from collections.abc import Iterable, Sequence
from copy import deepcopy
from dataclasses import replace
from hashlib import sha256
from itertools import islice
from pathlib import Path

from grader.common.students import PSEUDONYM, Student
from grader.results.result import write_shared
from grader.rosters import roster_file
from grader.rosters.identity import KINDS, first_last, normalize_id
from grader.rosters.roster import TEST_STUDENT, Formats, Roster

FOLDER = ".sections"
SAMPLE = 100  # the number of students that suffice to recognize a class


def identifiers(student: Student) -> set[str]:
    values = first_last(student.name), *(getattr(student, kind) for kind in KINDS)
    return {normalize_id(value).partition("@")[0] for value in values if value}


def _kinds(students: Iterable[Student]) -> set[str]:
    """Returns the kinds of identifier that the students have. Names of folders and
    repositories, and pseudonyms, do not count, because no other list would have them.
    """
    kinds = set()
    for s in islice(students, SAMPLE):
        kinds |= {kind for kind in KINDS if getattr(s, kind) not in ("", s.name)}
        if " " in s.name and not s.file and PSEUDONYM not in s.name:
            kinds.add("name")
    return kinds


def are_comparable(one: Iterable[Student], other: Iterable[Student]) -> bool:
    return bool(_kinds(one) & _kinds(other))


def count_new(students: Iterable[Student], known: Iterable[Student]) -> int:
    """Counts the students who share no identifier with any known student."""
    seen = set().union(*map(identifiers, known))
    return sum(seen.isdisjoint(identifiers(each)) for each in students)


def differ(one: Roster, other: Roster) -> bool:
    """Returns whether two rosters are for different sections. A few students may be on
    both, because they changed sections."""
    a, b = (
        [s for s in each.students.values() if s.name != TEST_STUDENT]
        for each in (one, other)
    )
    if a == b or one.platform != other.platform or not are_comparable(a, b):
        return False
    return 2 * (len(a) - count_new(a, b)) < min(len(a), len(b))


def others(roster: Roster, candidates: Iterable[Roster]) -> list[Roster]:
    """Returns the first candidate for each section other than that of `roster`."""
    found = [roster]
    for candidate in candidates:
        if all(differ(candidate, each) for each in found):
            found.append(candidate)
    return found[1:]


def load(out: Path, formats: Formats) -> list[Roster]:
    paths = sorted((out / FOLDER).glob("*.csv"))
    return [roster_file.parse(path.read_bytes(), path, formats) for path in paths]


def save(out: Path, kept: Sequence[Roster]) -> None:
    texts = (each.without_grades for each in kept)
    files = {f"{sha256(data).hexdigest()[:12]}.csv": data for data in texts}
    for name, data in files.items():
        write_shared(out / FOLDER / name, data)
    for path in (out / FOLDER).glob("*.csv"):
        if path.name not in files:
            path.unlink(missing_ok=True)


def _key(student: Student) -> str:
    """Returns a key without the participant number, which differs between sections."""
    return replace(student, participant="").key


def combined(roster: Roster, sections: Sequence[Roster]) -> Roster:
    """Returns a copy of the roster that also has the students of the other sections."""
    whole = deepcopy(roster) if sections else roster
    for section in sections:
        whole.sections.append(section)
        listed = set(map(_key, whole.students.values()))
        for line, student in section.students.items():
            if _key(student) in listed:
                continue
            row, cells = len(whole.rows), dict(zip(section.header, section.rows[line]))
            whole.rows.append([cells.get(title, "") for title in whole.header])
            whole.added.add(row)
            whole.students[row], whole.aliases[row] = student, section.aliases[line]
            if line in section.late:
                whole.late.add(row)
            if line in section.times:
                whole.times[row] = section.times[line]
    return whole
