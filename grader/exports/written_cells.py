"""Remembers which values the grader wrote into a platform's gradebook.

A cell may be overwritten only if the grader wrote its current value. An import file may
never be imported, so a value is remembered until an export shows a later one. It is
then forgotten, because the instructor may restore it by hand.

The log also stores the inputs that each value was computed from (see cell_basis.py),
and the cells that the instructor has changed on the platform.
"""

import json
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple

from grader.exports import cell_basis
from grader.exports.cell_basis import Basis
from grader.rosters import participants, stored_roster
from grader.rosters.roster import Formats, Roster
from grader.scores import delivery_log
from grader.scores.grade_changes import Grade


class KeptCell(NamedTuple):
    """A cell that the instructor has changed, for example to apply a late penalty."""

    value: str
    graded: str  # the computed grade at the time of that change
    latest: str  # the computed grade in the latest export


@dataclass
class WrittenCells:
    """The exported cells, keyed by Student.key. The inner dictionaries of `bases` are
    keyed by cell value."""

    values: dict[str, list[str]] = field(default_factory=dict)  # oldest first
    bases: dict[str, dict[str, Basis]] = field(default_factory=dict)
    kept: dict[str, KeptCell] = field(default_factory=dict)

    def rename(self, old: str, new: str) -> None:
        """Moves the records of a student whose key has changed."""
        if old in self.values:
            self.values[new] = self.values.pop(old) + self.values.get(new, [])
        if old in self.bases:
            self.bases[new] = self.bases.pop(old) | self.bases.get(new, {})
        if old in self.kept:
            self.kept.setdefault(new, self.kept.pop(old))

    def keep(self, key: str, value: str, basis: Basis) -> str:
        """Records that a cell keeps `value` instead of the computed grade in `basis`.
        Returns the computed grade at the time when the cell was set to `value`."""
        graded = basis.value
        self.bases.setdefault(key, {})[graded] = basis
        if old := self.kept.get(key):
            before = old.graded if old.value == value else old.latest
        else:
            before = (self.values.get(key) or [graded])[-1]
        self.kept[key] = KeptCell(value, before, graded)
        return before

    def basis(self, key: str, value: str) -> Basis | None:
        return self.bases.get(key, {}).get(value)

    @property
    def columns(self) -> set[str]:
        """The titles of the columns that the values were written to."""
        return {basis.column for each in self.bases.values() for basis in each.values()}


def _parse(records: delivery_log.Records) -> WrittenCells:
    written = WrittenCells()
    for key, values in records("cell"):  # after a merge, both copies' values count
        written.values.setdefault(key, []).extend(map(str, values))
    for key, values in records("basis"):
        bases = {each.value: each for each in map(cell_basis.parse, values)}
        written.bases.setdefault(key, {}).update(bases)
    written.kept = {key: KeptCell(*map(str, cell)) for key, cell in records("kept")}
    return written


def load(out: Path) -> WrittenCells:
    return delivery_log.load(out, _parse)


def last_grades(out: Path) -> list[Grade | None]:
    """Returns each student's last exported grade, or None for a student if the inputs
    to that grade were not recorded."""
    written = load(out)
    bases = (written.basis(key, own[-1]) for key, own in written.values.items() if own)
    return [basis.grade if basis else None for basis in bases]


def save(out: Path, written: WrittenCells) -> None:
    texts = {}
    for key in written.values.keys() | written.kept.keys():
        values = written.values.get(key, [])
        if kept := written.kept.get(key):
            values = list(dict.fromkeys([*values, kept.graded, kept.latest]))
        bases = filter(None, (written.basis(key, value) for value in values))
        texts[key] = [json.dumps(each) for each in bases]
    delivery_log.save(out, cell=written.values, basis=texts, kept=written.kept)


def follow_roster(out: Path, new: Roster, formats: Formats) -> None:
    """Moves the records to the keys of a roster that is about to be stored, if a lab
    changes between a platform's exports and its web services. One of them identifies
    students by participant number, and the other by user ID."""
    old = stored_roster.own(out, formats)
    if old is None or not new.platform or old.platform != new.platform:
        return
    before, after = list(old.students.values()), list(new.students.values())
    is_switch = any(s.participant for s in before) != any(s.participant for s in after)
    if is_switch and (written := load(out)) != WrittenCells():
        for index, student in participants.pairs(after, before):
            if index is not None:
                written.rename(student.key, after[index].key)
        save(out, written)
