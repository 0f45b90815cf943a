"""Fills the grades into a gradebook that was exported from a course platform.

Only the cells of students who have a score change, and only if they are empty or hold a
value that the grader wrote (see written_cells.py). Students who are not on the roster
get no row, because the platform could match such a row to the wrong student.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from decimal import ROUND_HALF_UP, Decimal
from functools import partial

from grader.common.errors import GraderError
from grader.common.students import Platform
from grader.common.text import format_names, number, parse_number
from grader.exports import (
    canvas_groups,
    cell_basis,
    checkoff_advice,
    checkoff_column,
    holds,
    import_format,
    moodle_rescale,
    moodle_rows,
)
from grader.exports.accounting import without_score
from grader.exports.cell_basis import Basis, Inputs
from grader.exports.import_format import ImportFile
from grader.exports.moodle_import_check import ImportCheck
from grader.exports.written_cells import WrittenCells
from grader.results.score import scaled
from grader.results.settings import StoredOptions
from grader.rosters import columns, participants, roster_formats
from grader.rosters.directory import Directory
from grader.rosters.roster import SUBMITTED, Roster
from grader.rosters.roster_formats import (
    MOODLE_GRADE,
    MOODLE_MAX,
    MOODLE_MODIFIED,
    MOODLE_UNLOCKED,
    without_status,
)
from grader.scores import class_results
from grader.scores.class_results import CourseResults
from grader.scores.entries import Entry, LabResults, Reason, Row
from labs.course.lab import Lab

EVERYBODY = "all"  # the value of --overwrite that selects every student
LOCKED = Reason(
    "locked",
    "Moodle's gradebook has a lock or an override, whose value the worksheet does not "
    "show, so check it there. To replace it, remove the lock or override, import "
    "again, and reapply any penalty on the assignment's grading page.",
)
REPLACED_PENALTY = (
    "these grades fill cells in which you had entered another value, so reapply any "
    "penalty after the import"
)


@dataclass(frozen=True)
class Choices:
    """The options of the collect command."""

    stored: Mapping[str, StoredOptions] = field(default_factory=dict)  # by lab ID
    has_typed_column: bool = False  # --column is on this command line
    keep_scores: bool = False  # fill in only empty cells
    overwrite: Sequence[str] = ()  # students whose cells may always be overwritten
    tabs: bool = False  # separate cells with tabs, for a file named .xls
    export: str = ""  # the path that was passed to --roster


@dataclass
class Filled:
    """A roster with the grades filled in."""

    files: list[ImportFile] = field(default_factory=list)
    # The rows that the import changes, by the index of the column.
    changed: dict[int, set[int]] = field(default_factory=dict)
    # The reason why each cell is not updated, by lab ID and stored roster row.
    skipped: dict[tuple[str, int], Reason] = field(default_factory=dict)
    check: ImportCheck = field(default_factory=ImportCheck)
    notes: list[str] = field(default_factory=list)
    warnings: list[str] = field(default_factory=list)


def _chosen_titles(roster: Roster, lab: Lab, choices: Choices) -> Sequence[str]:
    if roster.platform == Platform.MOODLE:  # Moodle imports no other column
        return [MOODLE_GRADE]
    return choices.stored.get(lab.id, StoredOptions()).column


def _find_column(
    roster: Roster, lab_results: LabResults, choices: Choices, written: WrittenCells
) -> int | None:
    return columns.of_lab(
        roster.header,
        lab_results.lab,
        _chosen_titles(roster, lab_results.lab, choices),
        choices.has_typed_column,
        written.columns if written.values else None,
        lab_results.course.labs,
    )


def with_checkoffs_decided(
    roster: Roster,
    course_results: Sequence[LabResults],
    choices: Choices,
    written: Mapping[str, WrittenCells],
) -> Sequence[LabResults]:
    """Returns the results with or without each check-off, as the export requires."""
    found = CourseResults(
        checkoff_column.decided(
            each,
            roster,
            _find_column(roster, each, choices, written[each.lab.id]),
            overwrites_all=EVERYBODY in choices.overwrite,
        )
        for each in course_results
    )
    is_same = all(new is old for new, old in zip(found, course_results))
    return course_results if is_same else found  # reuse the rows if possible


def _canonical(cell: str) -> str:
    """Returns a form of a cell that does not depend on how numbers are formatted."""
    cell = without_status(cell)
    parsed = parse_number(cell)
    return cell.strip().upper() if parsed is None else number(parsed)


def _shown_decimals(worksheet: Roster) -> int:
    """Returns the number of decimals to which Moodle has rounded the grades."""
    titles = MOODLE_GRADE, MOODLE_MAX
    cells = (worksheet.cell(line, t) for line in worksheet.students for t in titles)
    return max(map(len, re.findall(r"[.,](\d+)", " ".join(cells))), default=0)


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


class _Writer:
    def __init__(self, roster: Roster, choices: Choices) -> None:
        rows = [list(row) for row in roster.rows]
        self.roster = replace(roster, header=list(roster.header), rows=rows)
        self.export = roster  # without the new grades
        self.choices, self.moodle = choices, roster.platform == Platform.MOODLE
        self.decimals = _shown_decimals(roster) if self.moodle else 2
        self.format = roster_formats.format_of(roster.platform)
        self.filled = Filled(warnings=list(roster.warnings))
        self.filled.check.is_rounded = self.decimals < 2
        self.listed: dict[str, list[str]] = {}  # the students named in each warning
        self.lacking: dict[str, list[str]] = {}  # the missing files of each student
        self.forced = self.forced_lines()
        self.filled_columns: dict[int, Lab] = {}
        self.current = 0  # the number of cells that have their current grade

    def forced_lines(self) -> set[int]:
        students = self.roster.students
        if EVERYBODY in self.choices.overwrite:
            return set(students)
        lines, directory = list(students), Directory([[s] for s in students.values()])
        forced = set()
        for who in self.choices.overwrite:
            found = directory.find(who)
            if len(found) != 1:
                raise GraderError(
                    f"--overwrite {who}: "
                    + ("several students match" if found else "no student matches")
                    + "; use a login, ID or email address from the roster"
                )
            forced.add(lines[found[0]])
        return forced

    def options(self, lab: Lab) -> StoredOptions:
        return self.choices.stored.get(lab.id, StoredOptions())

    def column(self, lab_results: LabResults, written: WrittenCells) -> int:
        """Returns the index of the lab's column, which is added if it is missing."""
        lab, header = lab_results.lab, self.roster.header
        index = _find_column(self.roster, lab_results, self.choices, written)
        if index is None:
            title, *_ = _chosen_titles(self.roster, lab, self.choices) or [lab.label]
            index = self.add_column(title, number(lab_results.points))
        if (other := self.filled_columns.setdefault(index, lab)) is not lab:
            raise GraderError(
                f"{other.id} and {lab.id} would both fill the column "
                f"{header[index]!r}; correct one of them with --lab and --column"
            )
        if not self.moodle:  # a worksheet has only one column for grades
            self.filled.notes.append(f"{lab.id} fills the column {header[index]!r}.")
        return index

    def add_column(self, title: str, points: str) -> int:
        roster = self.roster
        if roster.platform == Platform.BLACKBOARD:
            raise GraderError(
                f"the export has no column {title!r}, and Blackboard would import a "
                "new one as text worth 0 points. Create the column there and export "
                "again, or pass its exact title to --column"
            )
        index = len(roster.header) - (roster.platform == Platform.BRIGHTSPACE)
        roster.header.insert(
            index, self.format.new_column.format(title=title, points=points)
        )
        for line, row in enumerate(roster.rows):
            row.insert(index, roster.number(points) if line == roster.points else "")
        self.filled.warnings.append(
            f"the roster has no column {title!r}, so one was added, and the "
            "import will create a new assignment; if the assignment already exists, "
            "pass its exact title to --column"
        )
        return index

    def cannot_scale(self, title: str) -> None:
        problem = (
            f"the roster has no maximum (points possible) for the column {title!r}, so "
            "the scores cannot be scaled"
        )
        if self.roster.platform or self.roster.points is not None:
            raise GraderError(
                f"{problem}; use an unmodified export, or add --no-scale to write the "
                "lab's own points"
            )
        self.filled.notes.append(f"Note: {problem}.")  # a hand-made list has none

    def mention(self, warning: str, name: str) -> None:
        self.listed.setdefault(warning, []).append(name)

    def new_value(self, entry: Entry, name: str, maximum: float | None) -> str:
        """Returns the text for a student's cell, or "" to leave the cell unchanged."""
        if entry.adjustment.excused:
            return self.format.excused
        if entry.score is None:
            return ""
        scale = not self.options(entry.lab).no_scale
        target = maximum if maximum and scale else entry.max
        score = scaled(entry.score, entry.max, target)
        if self.moodle and maximum and score > maximum:
            self.mention(
                "these grades were capped, because Moodle allows no extra points",
                f"{name} ({number(score)})",
            )
            score = maximum
        return number(score)

    def as_exported(self, cell: str) -> str:
        """Returns the value that an export shows after `cell` has been imported."""
        if self.decimals >= 2 or parse_number(cell) is None:
            return cell
        step = Decimal(10) ** -self.decimals
        return number(float(Decimal(cell).quantize(step, ROUND_HALF_UP)))

    def previous(self, line: int, index: int, written: WrittenCells) -> str:
        """Returns the cell's value if the grader wrote it, or the last exported value
        if the cell is empty. Returns "" if there is no such value."""
        history = written.values.get(self.roster.students[line].key, [])
        old = _canonical(self.roster.rows[line][index])
        if old.lower() not in self.format.ungraded:
            history = [each for each in history if self.as_exported(each) == old]
        return history[-1] if history else ""

    def forget_other_column(
        self, line: int, index: int, lab: Lab, name: str, written: WrittenCells
    ) -> None:
        """Discards the record of values exported under a previous --column setting."""
        key, header = self.roster.students[line].key, self.roster.header
        titles = {each.column for each in written.bases.get(key, {}).values()}
        for title in sorted(titles.intersection(header) - {header[index]}):
            cell = _canonical(self.roster.rows[line][header.index(title)])
            if cell in written.values.pop(key, []):
                self.mention(f"clear the grades for {lab.id} from {title!r}", name)

    def check_inputs(
        self,
        line: int,
        row: Row,
        previous: str,
        new: Basis,
        inputs: Inputs,
        written: WrittenCells,
    ) -> None:
        """Notes any missing files that the cell's previous value came from."""
        bases = written.bases.setdefault(self.roster.students[line].key, {})
        old = bases.get(previous) or inputs.recovered(row, previous)
        if old is None:
            return
        bases[previous] = old = old._replace(
            accepted=old.accepted or line in self.forced
        )
        for path in () if old.accepted else inputs.missing(old, new):
            self.lacking.setdefault(row.name, []).append(path)

    def announce(
        self, line: int, index: int, basis: Basis, name: str, written: WrittenCells
    ) -> None:
        """Explains why a cell's value differs from its previous one."""
        key, new = self.roster.students[line].key, basis.value
        old = self.previous(line, index, written)
        shown = _canonical(self.roster.rows[line][index])
        if old:
            why = cell_basis.explain(written.basis(key, old), basis)
        elif shown.lower() not in self.format.ungraded:
            old, why = shown, "--overwrite"
        if old not in ("", new):
            warning = f"these grades were updated in {basis.column!r} ({why})"
            self.mention(warning, f"{name} ({old} to {new})")

    def write(
        self, line: int, index: int, basis: Basis, name: str, written: WrittenCells
    ) -> Reason | None:
        """Fills in a cell, or returns the reason for leaving it unchanged."""
        key, cells = self.roster.students[line].key, self.roster.rows[line]
        new, values = basis.value, written.values
        old, history = _canonical(cells[index]), values.get(key, [])
        empty = old.lower() in self.format.ungraded
        ours = [each for each in history if self.as_exported(each) == old]
        if ours:
            history = values[key] = history[history.index(ours[0]) :]
        current = set(ours or [old]) == {new}
        change = f"kept {cells[index].strip() or 'empty'}, graded {new}"
        is_foreign = not (empty or ours or line in self.forced)
        before = new
        if not (empty or ours or current):
            # This includes cells that --overwrite replaces, in case the instructor
            # never imports the file.
            before = written.keep(key, old, basis)
        elif self.moodle and empty and (kept := written.kept.get(key)):
            # Moodle shows an empty cell for each new attempt.
            written.kept[key] = kept._replace(latest=new)
            self.mention(REPLACED_PENALTY, f"{name} (was {kept.value})")
        else:
            written.kept.pop(key, None)
        if self.moodle and self.roster.cell(line, MOODLE_UNLOCKED).lower() == "no":
            exported = f"exported {history[-1]}, " if history else ""
            return LOCKED._replace(detail=f"{exported}graded {new}")
        if is_foreign:
            values.pop(key, None)  # the instructor has taken over this cell
            if before != new:
                return _kept_despite_change(cells[index].strip(), before, new)
            advice = (
                "The grader did not write these values. To replace them, add "
                f"--overwrite STUDENT or --overwrite {EVERYBODY}, and then reapply any "
                "late penalties."
            )
            if any(basis.grade.mark_values):
                change += " including marks"
            return None if current else Reason("kept", advice, change)
        if self.choices.keep_scores and not (empty or current):
            return Reason("kept because of --keep-scores", detail=change)
        self.announce(line, index, basis, name, written)
        written.bases.setdefault(key, {})[new] = basis
        values[key] = [*(each for each in history if each != new), new]
        has_status = cells[index] != without_status(cells[index])
        if not current or has_status or (line in self.forced and old != new):
            cells[index] = self.roster.number(new)
            self.filled.changed.setdefault(index, set()).add(line)
        return None

    def skip(
        self, row: Row, entry: Entry, roster: Roster, cell: str, history: list[str]
    ) -> Reason:
        """Explains why there is nothing to write into a student's cell."""
        reason, old = without_score(row, entry, roster), _canonical(cell)
        if entry.adjustment.excused:
            advice = (
                f"{roster.platform} cannot import exemptions, so excuse them there."
            )
            reason = reason._replace(advice=advice)
        if old in map(self.as_exported, history) and not entry.unmarked:
            return reason._replace(detail=f"clear the {old} that you imported earlier")
        return reason

    def check_import(
        self, line: int, index: int, name: str, history: list[str], new: Basis | None
    ) -> None:
        """Records whether a cell shows the last value in `history`, which was exported
        for it. `new` is the cell's current grade, or None if the cell was skipped."""
        check, shown = self.filled.check, _canonical(self.export.rows[line][index])
        if moodle_rows.is_resubmitted(self.export, line):
            time = self.export.cell(line, SUBMITTED)
            check.resubmitted[f"{self.export.students[line].key} {time}"] = name
        if new is None:
            check.skipped += bool(history)
        elif not history:
            return
        elif line in self.filled.changed.get(index, ()) and (
            history[-1] == new.value or self.as_exported(history[-1]) != shown
        ):
            check.rewritten.append(name)
            has_record = self.export.cell(line, MOODLE_MODIFIED).strip("-")
            if new.value == "0" and has_record and shown in self.format.ungraded:
                check.zeros.append(name)
        elif line in self.filled.changed.get(index, ()):
            check.replaced += 1
        else:
            check.matching += 1
            if new.grade.author.startswith("moodle-"):
                check.files.append(new.grade.author)
            if moodle_rows.is_unreleased(self.export, line):
                check.unreleased.append(name)

    def held_in_groups(
        self,
        lab_results: LabResults,
        entries: list[tuple[Row, Entry]],
        exported: Mapping[int, int],
        index: int,
        written: WrittenCells,
    ) -> set[int]:
        """Returns the stored rows that must wait for --individual-grades. `exported`
        maps them to the rows of the export."""
        is_confirmed = self.options(lab_results.lab).individual_grades
        may_be_canvas = self.roster.platform in (Platform.CANVAS, Platform.UNKNOWN)
        if is_confirmed or self.roster.is_hand_made or not may_be_canvas:
            return set()
        maximum = self.roster.maximum(index)

        def cell(row: Row, entry: Entry) -> canvas_groups.Cell:
            is_held = holds.reason(entry, lab_results)
            new = "" if is_held else self.new_value(entry, row.name, maximum)
            if (line := exported.get(entry.lines[0])) is None:  # in another section
                return canvas_groups.Cell(new, new)
            shown = _canonical(self.roster.rows[line][index])
            is_ours = self.previous(line, index, written) or line in self.forced
            may_change = not shown or (is_ours and not self.choices.keep_scores)
            return canvas_groups.Cell(shown, new if new and may_change else shown)

        return canvas_groups.held_rows(lab_results, entries, cell)

    def follow_moodle(
        self, stored: Roster, index: int, scale: bool, written: WrittenCells
    ) -> None:
        """Adapts the records of exported cells to new participant numbers and to a new
        maximum, and counts the records that no worksheet covers."""
        for old, new in participants.Numbers(stored).changed_keys().items():
            written.rename(old, new)
        unlisted = written.values.keys() - {s.key for s in stored.students.values()}
        self.filled.check.unlisted = sum(
            key.startswith(participants.PREFIX) for key in unlisted
        )
        if scale and (maximum := self.export.maximum(index)):
            for line, student in self.export.students.items():
                shows = partial(self.shows, line, index)
                moodle_rescale.convert(written, student.key, maximum, shows)

    def shows(self, line: int, index: int, cell: str) -> bool:
        return self.as_exported(cell) == _canonical(self.export.rows[line][index])

    def fill_lab(
        self,
        lab_results: LabResults,
        entries: list[tuple[Row, Entry]],
        written: WrittenCells,
    ) -> None:
        lab, points = lab_results.lab, lab_results.points
        width = len(self.roster.header)
        index = self.column(lab_results, written)
        scale = not self.options(lab).no_scale
        maximum = self.roster.maximum(index)
        if not maximum and scale and len(self.roster.header) == width:
            self.cannot_scale(self.roster.header[index])
        notes = []  # these matter only if there are grades to import
        if maximum and number(maximum) != number(points):
            notes.append(
                f"{lab.label} is worth {number(points)} points, and its column is "
                f"worth {number(maximum)}. The scores were "
                + ("scaled." if scale else "not scaled.")
            )
        title = self.roster.header[index]
        notes += checkoff_advice.export_notes(lab_results, self.roster, index)
        self.filled.warnings += checkoff_advice.export_warnings(
            lab_results, self.roster, index
        )
        stored = lab_results.roster
        assert stored is not None
        # The stored copy starts with the same students, followed by other sections.
        exported = dict(zip(stored.students, self.roster.students))
        if self.moodle:
            self.follow_moodle(stored, index, scale, written)
        inputs = Inputs(lab_results, title, maximum, scale)
        held = self.held_in_groups(lab_results, entries, exported, index, written)
        for row, entry in entries:
            lines = [line for line in entry.lines if line in exported]
            omission = holds.reason(entry, lab_results)
            if not held.isdisjoint(lines):
                omission = canvas_groups.reason(lab_results, self.choices.export)
                detail = self.new_value(entry, row.name, maximum)
                omission = omission._replace(detail=detail)
            is_wanted = lines and not omission
            new = self.new_value(entry, row.name, maximum) if is_wanted else ""
            for line in lines:
                own, basis = exported[line], inputs.basis(entry, new)
                self.forget_other_column(own, index, lab, row.name, written)
                previous = self.previous(own, index, written)
                if previous not in ("", new) and not omission:
                    self.check_inputs(own, row, previous, basis, inputs, written)
                history = written.values.get(stored.students[line].key, [])
                reason = omission
                if new:
                    reason = self.write(own, index, basis, row.name, written)
                elif not omission:
                    cell = self.roster.rows[own][index]
                    reason = self.skip(row, entry, stored, cell, history)
                if self.moodle:
                    grade = None if reason else basis
                    self.check_import(own, index, row.name, history, grade)
                if reason is not None:
                    self.filled.skipped[lab.id, line] = reason
                else:
                    self.current += 1
        self.filled.notes += notes if index in self.filled.changed else []


def fill(
    roster: Roster,
    course_results: Sequence[LabResults],
    choices: Choices,
    written: Mapping[str, WrittenCells],
) -> Filled:
    """Writes the grades into an export, which must be the stored roster of all labs.
    Updates `written`, which has an item for each lab ID."""
    writer, rows = _Writer(roster, choices), class_results.everybody(course_results)
    for index, lab_results in enumerate(course_results):
        entries = [(row, row.entries[index]) for row in rows]
        writer.fill_lab(lab_results, entries, written[lab_results.lab.id])
    if writer.lacking:
        paths = sorted({path for own in writer.lacking.values() for path in own})
        raise GraderError(
            f"the exported grades of {format_names(writer.lacking)} came from files "
            f"that this copy of the folder lacks: {format_names(paths)}. Nothing was "
            "exported. Ask whoever ran collect to add and commit them. If you removed "
            f"them on purpose, add --overwrite STUDENT or --overwrite {EVERYBODY}"
        )
    filled = writer.filled
    labs = {index: lab.id for index, lab in writer.filled_columns.items()}
    filled.files = import_format.files(
        writer.roster, labs, filled.changed, writer.current, choices.tabs
    )
    filled.warnings += [
        f"{warning}: {format_names(names, limit=None)}"
        for warning, names in writer.listed.items()
    ]
    if roster.platform == Platform.UNKNOWN:
        filled.warnings.append(
            "this roster is not a gradebook from Canvas, Moodle, Brightspace or "
            "Blackboard with column titles in English, so they cannot import the result"
        )
    return filled
