"""Checks whether the grades that collect exported earlier have reached Moodle, which
skips rows of an import without saying so."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from grader.common.text import counted, format_names


@dataclass
class ImportCheck:
    """Counts or names the students whose grades were exported before."""

    arrived: int = 0
    skipped: int = 0  # accounting.summary() names these students
    unlisted: int = 0  # on none of the lab's worksheets, so they cannot be checked
    rewritten: list[str] = field(default_factory=list)
    zeros: list[str] = field(default_factory=list)  # rewritten, but possibly in vain
    unreleased: list[str] = field(default_factory=list)
    resubmitted: list[str] = field(default_factory=list)  # exported before or not
    is_rounded: bool = False  # the worksheet shows fewer decimals than were exported

    def summary(self, has_upload: bool) -> Iterator[str]:
        """`has_upload` says whether there are grades or reports to upload."""
        if self.rewritten and not self.arrived:
            yield "The worksheet lacks all exported grades, so they were written again."
        elif self.rewritten:
            yield (
                "The worksheet lacks these exported grades, so they were written "
                f"again: {format_names(self.rewritten, limit=None)}."
            )
        if self.rewritten and self.is_rounded:
            yield "Small changes show only if Moodle displays two decimals."
        if self.zeros:
            yield (
                "Moodle ignores a 0 for a grade that was saved empty. If the upload "
                "skips these students, enter the 0 by hand on their grading pages: "
                f"{format_names(self.zeros, limit=None)}."
            )
        if self.resubmitted:
            yield (
                f"Resubmitted in Moodle: {format_names(self.resubmitted, limit=None)}. "
                "Grade a current download, unless you just did. The status remains "
                "until you upload a new grade or report, or save their grading page."
            )
        if self.unreleased:
            yield (
                "These grades reach the gradebook only when you release them or reveal "
                f"the students' identities: {format_names(self.unreleased)}."
            )
        if self.arrived and not (has_upload or self.resubmitted or self.unreleased):
            yield self._confirmation()

    def _confirmation(self) -> str:
        others = ["those listed above"] if self.skipped else []
        if self.unlisted:
            others.append(f"{counted(self.unlisted, 'student')} not on the worksheet")
        start = f"Except for {' and '.join(others)}, every" if others else "Every"
        return f"{start} exported grade has arrived."
