"""Writes a page with all of a student's failure reports in one lab, for the staff.

Unlike the log, the page is generated from the stored result. It therefore shows the
graded failures, even after a second grading or a merge of results.
"""

import os
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from grader.common.working_folder import WorkingFolder
from grader.report import failure_folder
from grader.report.pages.page_commands import test_command
from grader.report.pages.templating import render
from grader.results import report_fields
from grader.results.result import Result, TestResult
from grader.results.statuses import Kind
from grader.run.staff_report import picture_note, rerun_command, staff_fields
from grader.scores.entries import LabResults, Row
from labs.course.lab import Test


@dataclass(frozen=True)
class Failure:
    test: Test
    student_facing_name: str
    report: str
    command: str  # empty if the stored files cannot be run
    picture: str  # describes the picture that the command draws, if any


def has_page(result: Result) -> bool:
    return not all(outcome.passed for outcome in result.outcomes)


class FailurePages:
    """The failures pages of one lab. `index` is the position of the lab in
    `Row.entries`, and `out` is the folder that contains the overview."""

    def __init__(
        self, lab_results: LabResults, rows: Sequence[Row], index: int, out: Path
    ) -> None:
        self.lab_results, self.out = lab_results, out
        self.folder = lab_results.folder / failure_folder.NAME
        self.authors = failure_folder.authors(rows, index)
        self.files = {
            result.student.file
            for row in rows
            if (result := row.entries[index].result) and has_page(result)
        }

    def path(self, result: Result) -> Path:
        return self.folder / f"{result.student.file}.html"

    def link(self, result: Result) -> str:
        """Returns the page's path relative to the overview, or "" if there is none."""
        if result.student.file not in self.files:
            return ""
        return os.path.relpath(self.path(result), self.out)

    def page(self, result: Result) -> str:
        lab, course = self.lab_results.lab, self.lab_results.course
        command = ""
        if lab.has_current_rules and result.stored:
            command = test_command(self.lab_results, result.student.file)
        return render(
            "failures.html",
            lab=lab,
            authors=self.authors[result.student.file],
            result=result,
            base=WorkingFolder.of(course).description,
            failures=[
                self._failure(test, stored, command)
                for test, stored in zip(lab.tests, result.tests_of(lab))
                if stored and not stored.passed and stored.kind != Kind.BUILD
            ],
        )

    def _failure(self, test: Test, stored: TestResult, test_command: str) -> Failure:
        fields = staff_fields(stored.fields, again="", picture="")
        return Failure(
            test,
            self.lab_results.lab.student_facing_name(test),
            report_fields.render(fields, stored.message).rstrip(),
            test_command and rerun_command(test_command, test),
            test_command and picture_note(test, stored),
        )
