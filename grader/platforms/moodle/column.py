"""Fills in the grades of a worksheet, and checks the previous import against it."""

import re
from collections.abc import Iterator
from decimal import ROUND_HALF_UP, Decimal
from functools import partial
from pathlib import Path

from grader.common.students import describe, is_participant_file
from grader.common.text import Reason, format_names, number, parse_number
from grader.exports import freshness
from grader.exports.cell_basis import Basis
from grader.exports.lab_column import LabColumn
from grader.platforms.moodle import file_names, progress, rescale, rows
from grader.platforms.moodle.import_check import ImportCheck
from grader.rosters import departures, participants, stored_roster
from grader.rosters.roster import SUBMITTED, Roster
from labs.course.file_url import upload_name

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


def _shown_decimals(worksheet: Roster) -> int:
    """Returns the number of decimals to which Moodle has rounded the grades."""
    titles = rows.GRADE, rows.MAXIMUM
    cells = (worksheet.cell(line, t) for line in worksheet.students for t in titles)
    return max(map(len, re.findall(r"[.,](\d+)", " ".join(cells))), default=0)


class GradeColumn(LabColumn):
    ungraded = "", "-"

    def prepare(self) -> None:
        """Adapts the records of exported cells to new participant numbers and to a new
        maximum, and counts the records that no worksheet covers."""
        self.decimals = _shown_decimals(self.roster)
        self.before = {line: self.shown(line) for line in self.roster.students}
        self.check = ImportCheck(is_rounded=self.decimals < 2)
        for old, new in participants.Numbers(self.stored).changed_keys().items():
            self.written.rename(old, new)
        listed = {student.key for student in self.stored.students.values()}
        unlisted = self.written.values.keys() - listed
        self.check.unlisted = len(participants.numbers_in(unlisted))
        if self.scale and self.maximum:
            for line, student in self.roster.students.items():
                shows = partial(self.shows, line)
                rescale.convert(self.written, student.key, self.maximum, shows)

    def shows(self, line: int, cell: str) -> bool:
        """Returns whether the worksheet shows that `cell` has been imported."""
        return self.as_exported(cell) == self.before[line]

    def accepted(self, score: float, name: str) -> float:
        if not self.maximum or score <= self.maximum:
            return score
        self.sheet.mention(
            "these grades were capped, because Moodle allows no extra points",
            f"{name} ({number(score)})",
        )
        return self.maximum

    def as_exported(self, cell: str) -> str:
        if self.decimals >= 2 or parse_number(cell) is None:
            return cell
        step = Decimal(10) ** -self.decimals
        return number(float(Decimal(cell).quantize(step, ROUND_HALF_UP)))

    def lock(self, line: int, history: list[str], new: str) -> Reason | None:
        if self.roster.cell(line, rows.UNLOCKED).lower() != "no":
            return None
        exported = f"exported {history[-1]}, " if history else ""
        return LOCKED._replace(detail=f"{exported}graded {new}")

    def on_empty(self, line: int, new: str, name: str) -> None:
        # Moodle shows an empty cell for each new attempt.
        if kept := self.written.kept.get(self.key(line)):
            self.written.kept[self.key(line)] = kept._replace(latest=new)
            self.sheet.mention(REPLACED_PENALTY, f"{name} (was {kept.value})")

    def on_done(
        self, line: int, name: str, history: list[str], new: Basis | None
    ) -> None:
        """Records whether the cell shows the last value that was exported for it."""
        check, export = self.check, self.sheet.export
        if rows.is_resubmitted(export, line):
            check.resubmitted[f"{self.key(line)} {export.cell(line, SUBMITTED)}"] = name
        if new is None:
            check.skipped += bool(history)
        elif not history:
            return
        elif line not in self.changed:
            check.matching += 1
            if is_participant_file(new.grade.author):
                check.files.append(new.grade.author)
            if rows.is_unreleased(export, line):
                check.unreleased.append(name)
        elif history[-1] != new.value and self.shows(line, history[-1]):
            check.replaced += 1
        else:
            check.rewritten.append(name)
            has_record = export.cell(line, rows.MODIFIED).strip("-")
            if new.value == "0" and has_record and self.is_empty(self.before[line]):
                check.zeros.append(name)

    def save(self) -> list[str]:
        """Records what the worksheet shows, and warns if it may be incomplete."""
        out, export = self.lab_results.folder, self.sheet.export
        path = Path(self.sheet.choices.export)
        grades = progress.fingerprint(self.lab_results, self.entries)
        old, has_rows = progress.load(out), bool(self.changed)
        self.progress = self.check.advanced(old, path, export, grades, has_rows)
        progress.save(out, self.progress)
        warnings = file_names.partial_warnings(path.name)
        # Moodle carries its group selector over to other assignments.
        missing = stored_roster.missing_since_previous_lab(self.lab, out, export)
        missing = departures.unconfirmed(self.lab, out, missing)
        names = format_names(sorted(map(describe, missing)), limit=None)
        if freshness.is_news(out, "missing students", names):
            warnings.append(
                "these students were on the previous lab's worksheet, but are missing "
                f"now: {names}. Unless they have left, set the group selector to All "
                "participants, and download the submissions and the worksheet again"
            )
        return warnings

    def review(self) -> Iterator[str]:
        return self.check.summary(self.progress)

    def follow_up(self, has_new_reports: bool) -> Iterator[str]:
        reports = self.lab_results.folder / freshness.FEEDBACK_ZIP
        if self.changed:
            yield "Afterwards, run collect with a fresh worksheet to check the import."
        elif not has_new_reports and reports.is_file():
            yield (
                "A worksheet does not show whether the reports were uploaded. They are "
                f"in {upload_name(reports)}."
            )
        if self.progress.match.count:
            yield progress.status(self.progress, self.lab.id)
