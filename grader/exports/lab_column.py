"""Fills one lab's grades into its column of a platform's export.

Only the cells of students who have a score change, and only if they are empty or hold a
value that the grader wrote (see written_cells.py).
"""

import re
from collections.abc import Iterable, Sequence

from grader.common.text import Reason, number, parse_number
from grader.exports import cell_basis, holds
from grader.exports.accounting import without_score
from grader.exports.cell_basis import Basis, Inputs
from grader.exports.sheet import EVERYBODY, Sheet
from grader.exports.written_cells import WrittenCells
from grader.results.score import scaled
from grader.scores.entries import Entries, Entry, LabResults, Row


def _without_status(cell: str) -> str:
    """Returns the grade in a cell such as "Needs Grading(7.50)", which means that a
    graded student has a new attempt."""
    found = re.fullmatch(r"(?i)\s*(?:needs grading|in progress)\s*\((.*)\)\s*", cell)
    return found[1] if found else cell


def _canonical(cell: str) -> str:
    """Returns a form of a cell that does not depend on how numbers are formatted."""
    cell = _without_status(cell)
    parsed = parse_number(cell)
    return cell.strip().upper() if parsed is None else number(parsed)


def _kept_despite_change(cell: str, before: str, now: str) -> Reason:
    old, new = parse_number(before), parse_number(now)
    detail = f"kept {cell}, but the grade changed from {before} to {now}"
    if old is not None and new is not None:
        detail += f", by {'+' if new > old else '-'}{number(abs(new - old))}"
    return Reason(
        "kept, although the grade has since changed",
        "These cells lack that change. Edit them on your platform, or add --overwrite "
        "STUDENT and then reapply any late penalty.",
        detail,
    )


class LabColumn:
    """The column at `index`. In each method, `line` is a row of the export."""

    ungraded: Sequence[str] = ("",)  # cells that mean "no grade yet", in lower case
    excused = ""  # the cell value that excuses a student, if the platform has one

    def __init__(
        self,
        sheet: Sheet,
        index: int,
        lab_results: LabResults,
        entries: Entries,
        written: WrittenCells,
    ) -> None:
        assert lab_results.roster is not None
        self.sheet, self.roster, self.index = sheet, sheet.roster, index
        self.lab_results, self.lab, self.entries = lab_results, lab_results.lab, entries
        self.stored, self.written = lab_results.roster, written
        # Maps the stored roster's rows to the export's. The stored copy starts with the
        # same students, followed by other sections.
        self.exported = dict(zip(self.stored.students, self.roster.students))
        self.title, self.maximum = self.roster.header[index], self.roster.maximum(index)
        self.scale = not sheet.choices.of(self.lab).no_scale
        self.inputs = Inputs(lab_results, self.title, self.maximum, self.scale)
        self.changed: set[int] = set()  # the rows that the import changes
        self.current = 0  # the number of cells that are up to date

    # ---- Methods that a platform may override ----

    def prepare(self) -> None:
        """Runs before the first cell is filled in."""

    def hold(self, row: Row, entry: Entry) -> Reason | None:
        """Returns the reason to hold back a student's grade, if there is one."""
        return holds.reason(entry, self.lab_results)

    def accepted(self, score: float, name: str) -> float:
        """Returns the closest score that the platform accepts."""
        return score

    def as_exported(self, cell: str) -> str:
        """Returns the value that an export shows after `cell` has been imported."""
        return cell

    def lock(self, line: int, history: list[str], new: str) -> Reason | None:
        """Returns the reason why the platform would ignore the grade, if any."""
        return None

    def on_empty(self, line: int, new: str, name: str) -> None:
        """Updates the records of a cell that the export shows as empty."""
        self.written.kept.pop(self.key(line), None)

    def on_done(
        self, line: int, name: str, history: list[str], new: Basis | None
    ) -> None:
        """Runs after each row. `history` has the values that were exported before, and
        `new` is the cell's current grade, or None if the cell was skipped."""

    def save(self) -> list[str]:
        """Stores the platform's own records of this export, and returns warnings."""
        return []

    def review(self) -> Iterable[str]:
        """Returns the lines to print before the instructions for importing."""
        return ()

    def follow_up(self, has_new_reports: bool) -> Iterable[str]:
        """Returns the lines to print after those instructions."""
        return ()

    # ---- Filling in the cells ----

    def key(self, line: int) -> str:
        return self.roster.students[line].key

    def shown(self, line: int) -> str:
        return _canonical(self.roster.rows[line][self.index])

    def is_empty(self, cell: str) -> bool:
        return cell.lower() in self.ungraded

    def new_value(self, entry: Entry, name: str) -> str:
        """Returns the text for a student's cell, or "" to leave the cell unchanged."""
        if entry.adjustment.excused:
            return self.excused
        if entry.score is None:
            return ""
        target = self.maximum if self.maximum and self.scale else entry.max
        return number(self.accepted(scaled(entry.score, entry.max, target), name))

    def previous(self, line: int) -> str:
        """Returns the cell's value if the grader wrote it, or the last exported value
        if the cell is empty. Returns "" if there is no such value."""
        history, old = self.written.values.get(self.key(line), []), self.shown(line)
        if not self.is_empty(old):
            history = [each for each in history if self.as_exported(each) == old]
        return history[-1] if history else ""

    def forget_other_column(self, line: int, name: str) -> None:
        """Discards the record of values exported under a previous --column setting."""
        key, header = self.key(line), self.roster.header
        titles = {each.column for each in self.written.bases.get(key, {}).values()}
        for title in sorted(titles.intersection(header) - {self.title}):
            cell = _canonical(self.roster.rows[line][header.index(title)])
            if cell in self.written.values.pop(key, []):
                warning = f"clear the grades for {self.lab.id} from {title!r}"
                self.sheet.mention(warning, name)

    def check_inputs(self, line: int, row: Row, previous: str, new: Basis) -> None:
        """Notes any missing files that the cell's previous value came from."""
        bases = self.written.bases.setdefault(self.key(line), {})
        old = bases.get(previous) or self.inputs.recovered(row, previous)
        if old is None:
            return
        accepted = old.accepted or line in self.sheet.forced
        bases[previous] = old = old._replace(accepted=accepted)
        for path in () if accepted else self.inputs.missing(old, new):
            self.sheet.lacking.setdefault(row.name, []).append(path)

    def announce(self, line: int, basis: Basis, name: str) -> None:
        """Explains why a cell's value differs from its previous one."""
        old, new = self.previous(line), basis.value
        if old:
            why = cell_basis.explain(self.written.basis(self.key(line), old), basis)
        elif not self.is_empty(self.shown(line)):
            old, why = self.shown(line), "--overwrite"
        if old not in ("", new):
            warning = f"these grades were updated in {self.title!r} ({why})"
            self.sheet.mention(warning, f"{name} ({old} to {new})")

    def write(self, line: int, basis: Basis, name: str) -> Reason | None:
        """Fills in a cell, or returns the reason for leaving it unchanged."""
        key, cell = self.key(line), self.roster.rows[line][self.index]
        new, written, values = basis.value, self.written, self.written.values
        old, history = self.shown(line), values.get(key, [])
        empty, is_forced = self.is_empty(old), line in self.sheet.forced
        ours = [each for each in history if self.as_exported(each) == old]
        if ours:
            history = values[key] = history[history.index(ours[0]) :]
        current = set(ours or [old]) == {new}
        change = f"kept {cell.strip() or 'empty'}, graded {new}"
        before = new
        if empty:
            self.on_empty(line, new, name)
        elif ours or current:
            written.kept.pop(key, None)
        else:
            # This includes cells that --overwrite replaces, in case the instructor
            # never imports the file.
            before = written.keep(key, old, basis)
        if lock := self.lock(line, history, new):
            return lock
        if not (empty or ours or is_forced):
            values.pop(key, None)  # the instructor has taken over this cell
            if before != new:
                return _kept_despite_change(cell.strip(), before, new)
            advice = (
                "The grader did not write these values. To replace them, add "
                f"--overwrite STUDENT or --overwrite {EVERYBODY}, and then reapply any "
                "late penalties."
            )
            if any(basis.grade.mark_values):
                change += " including marks"
            return None if current else Reason("kept", advice, change)
        if self.sheet.choices.keep_scores and not (empty or current):
            return Reason("kept because of --keep-scores", detail=change)
        self.announce(line, basis, name)
        written.bases.setdefault(key, {})[new] = basis
        values[key] = [*(each for each in history if each != new), new]
        if not current or cell != _without_status(cell) or (is_forced and old != new):
            self.roster.rows[line][self.index] = self.roster.number(new)
            self.changed.add(line)
        return None

    def skip(self, line: int, row: Row, entry: Entry, history: list[str]) -> Reason:
        """Explains why there is nothing to write into a student's cell."""
        reason, old = without_score(row, entry, self.stored), self.shown(line)
        if entry.adjustment.excused:
            platform = self.stored.platform
            advice = f"{platform} cannot import exemptions, so excuse them there."
            reason = reason._replace(advice=advice)
        if old in map(self.as_exported, history) and not entry.unmarked:
            return reason._replace(detail=f"clear the {old} that you imported earlier")
        return reason

    def fill(self) -> None:
        self.prepare()
        for row, entry in self.entries:
            lines = [each for each in entry.lines if each in self.exported]
            hold = self.hold(row, entry)
            new = self.new_value(entry, row.name) if lines and not hold else ""
            for stored_line in lines:
                line, basis = self.exported[stored_line], self.inputs.basis(entry, new)
                self.forget_other_column(line, row.name)
                previous = self.previous(line)
                if previous not in ("", new) and not hold:
                    self.check_inputs(line, row, previous, basis)
                key = self.stored.students[stored_line].key
                history = self.written.values.get(key, [])
                if new:
                    reason = self.write(line, basis, row.name)
                else:
                    reason = hold or self.skip(line, row, entry, history)
                self.on_done(line, row.name, history, None if reason else basis)
                if reason is not None:
                    self.sheet.skipped[self.lab.id, stored_line] = reason
                else:
                    self.current += 1
