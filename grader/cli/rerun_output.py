"""Prints the failures that the test command finds, and renders a diagram of each."""

from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from grader.cli import installed
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.text import visible
from grader.report import failure_folder
from grader.results.report_fields import render
from grader.results.result import Result, TestResult, write_shared
from grader.results.statuses import BuildStatus
from grader.run.staff_report import rerun_command, staff_fields
from grader.scores import class_results
from grader.scores.entries import LabResults
from labs.course.file_url import page_link
from labs.course.lab import Test


@dataclass
class RerunPrinter:
    lab_results: LabResults
    graded: Result  # the student's stored result
    options: Options
    test_command: str  # reruns all of the student's tests

    def show(self, rerun: Result) -> None:
        """Prints the failures of the rerun. A failure on real processes may not recur,
        so this also prints any graded failure of these tests that has a stored
        trace."""
        lab = self.lab_results.lab
        outcomes = zip(lab.tests, rerun.tests_of(lab), self.graded.tests_of(lab))
        selected = [(test, new, old) for test, new, old in outcomes if new]
        if rerun.build is not None and rerun.build.status != BuildStatus.OK:
            print(f"\n{visible(rerun.build.log)}")
        else:
            for test, new, _ in selected:
                # Delete any old picture, because it shows a different run.
                self._path(test, is_graded=False).unlink(missing_ok=True)
                if not new.passed:
                    self._show_failure(test, new, is_graded=False)
        for test, _, old in selected:
            if old and old.trace:
                self._show_failure(test, old, is_graded=True)

    def _show_failure(self, test: Test, failure: TestResult, is_graded: bool) -> None:
        label = self.lab_results.lab.student_facing_name(test)
        names = ", ".join(dict.fromkeys((test.name, label)))
        picture = self._draw(test, failure.trace, is_graded) if failure.trace else ""
        again = rerun_command(self.test_command, test)
        report = render(staff_fields(failure.fields, again, picture), failure.message)
        verdict = "FAILED in grading:" if is_graded else "FAILED"
        print(f"\n{verdict} {names}\n{visible(report).rstrip()}", flush=True)

    def _draw(self, test: Test, trace: str, is_graded: bool) -> str:
        """Returns the link to the picture, or the reason why there is none."""
        run = "the graded run" if is_graded else "a rerun"
        owner = (
            f"{self._authors}: {run} of submission "
            f"{self.graded.submission[:12]}. For instructors only."
        )
        path = self._path(test, is_graded)
        try:
            page = failure_folder.picture(self._trace_tool, trace, visible(owner))
            failure_folder.create(self.lab_results.folder)
            write_shared(path, page)
        except (GraderError, OSError) as error:
            return f"could not be generated: {error}"
        return page_link(path)

    def _path(self, test: Test, is_graded: bool) -> Path:
        out = self.lab_results.folder
        return failure_folder.picture_path(out, self.graded, test, is_graded)

    @cached_property
    def _authors(self) -> str:
        student = self.graded.student
        found = failure_folder.authors(class_results.rows([self.lab_results]), 0)
        return found.get(student.file, student.name)

    @cached_property
    def _trace_tool(self) -> Path:
        return installed.trace_tool(self.options)
