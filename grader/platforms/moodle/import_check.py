"""Compares a worksheet with the grades that collect exported earlier, because Moodle
skips rows of an import without saying so."""

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path

from grader.common.text import counted, format_names
from grader.platforms.moodle import file_names, rows
from grader.platforms.moodle.progress import Match, Progress, Worksheet, digest
from grader.rosters.roster import SUBMITTED, Roster


@dataclass
class ImportCheck:
    """Counts or names the students whose grades were exported before."""

    matching: int = 0
    files: list[str] = field(default_factory=list)  # the Moodle uploads behind them
    replaced: int = 0  # imported, but this import file has a newer grade
    skipped: int = 0  # accounting.summary() names these students
    unlisted: int = 0  # on none of the lab's worksheets, so they cannot be checked
    rewritten: list[str] = field(default_factory=list)
    zeros: list[str] = field(default_factory=list)  # rewritten, but possibly in vain
    unreleased: list[str] = field(default_factory=list)
    # The students' names, keyed as in Worksheet.resubmissions, exported before or not.
    resubmitted: dict[str, str] = field(default_factory=dict)
    is_rounded: bool = False  # the worksheet shows fewer decimals than were exported
    is_repeated: bool = False  # the last import file was based on this same worksheet

    def advanced(
        self, old: Progress, path: Path, export: Roster, grades: str, has_rows: bool
    ) -> Progress:
        """Returns the lab's progress after collect has read the worksheet at `path`.
        `grades` is the lab's fingerprint, and `has_rows` says whether there are grades
        to import."""
        saved = path.stat().st_mtime
        self.is_repeated = saved == old.exported_from
        match = Match()
        if not (has_rows or self.unreleased or file_names.selected_group(path.name)):
            submissions = [
                (student.key, rows.status(export, line), export.cell(line, SUBMITTED))
                for line, student in export.students.items()
            ]
            files = set(self.files).intersection(old.download.files) or set(self.files)
            excluded = self.skipped + self.unlisted
            state = digest(sorted(submissions))
            match = Match(self.matching, excluded, grades, state, sorted(files))
        return replace(
            old,
            worksheet=Worksheet(path.name, saved, sorted(self.resubmitted)),
            match=match,
            is_verified=old.is_verified and match == old.match,
            exported_from=saved if has_rows else old.exported_from,
        )

    def summary(self, progress: Progress) -> Iterator[str]:
        if self.rewritten and self.is_repeated:
            yield (
                "This worksheet was saved before the last import file was written, so "
                "it cannot show that import. If you have imported that file, use a "
                "fresh worksheet instead."
            )
        elif self.rewritten:
            yield from self._skipped_rows()
        if names := [
            n for k, n in self.resubmitted.items() if k not in progress.settled
        ]:
            yield (
                f"Resubmitted in Moodle: {format_names(names, limit=None)}. Download "
                "the submissions again now, and grade them."
            )
        if self.unreleased:
            yield (
                "These grades reach the gradebook only when you release them or reveal "
                f"the students' identities: {format_names(self.unreleased)}."
            )
        if self.matching:
            yield self._comparison(progress)

    def _skipped_rows(self) -> Iterator[str]:
        if self.matching or self.replaced:
            yield (
                "The worksheet lacks these exported grades, so they were written "
                f"again: {format_names(self.rewritten, limit=None)}."
            )
        else:
            yield "The worksheet lacks all exported grades, so they were written again."
        yield (
            "If Moodle keeps skipping rows, set your profile to the server's time "
            "zone, and the group selector to All participants."
        )
        if self.is_rounded:
            yield "Small changes show only if Moodle displays two decimals."
        if self.zeros:
            yield (
                "Moodle ignores a 0 for a grade that was saved empty. If the upload "
                "skips these students, enter the 0 by hand on their grading pages: "
                f"{format_names(self.zeros, limit=None)}."
            )

    def _comparison(self, progress: Progress) -> str:
        text = (
            f"The worksheet matches {counted(self.matching, 'exported grade')}, "
            f"computed from {progress.download}."
        )
        others = ["the students listed above"] if self.skipped else []
        if self.unlisted:
            others.append(f"{counted(self.unlisted, 'student')} not on the worksheet")
        return text + (f" Not compared: {' and '.join(others)}." if others else "")
