"""The pytest items of a lab: one for the build and one for each graded test."""

from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import pytest

from grader.common.text import visible
from grader.run.host_tests import Parked
from grader.run.judge_process import TestOutcome
from grader.run.recorder import PARKED, ItemRecord
from grader.run.staff_report import picture_note, rerun_command, staff_fields
from grader.run.submission_run import SubmissionRun
from grader.results.report_fields import Field, render
from grader.results.statuses import Verdict
from labs.course.lab import Test

RUN = pytest.StashKey[SubmissionRun]()  # a key of Config.stash


class LabFile(pytest.File):
    """Collects the items of a lab.toml."""

    def collect(self) -> Iterator[pytest.Item]:
        run = self.config.stash.get(RUN, None)
        if run is None or run.lab.path.resolve() != self.path.resolve():
            raise self.CollectError(
                "specify exactly one lab.toml, and a submission with --submission=PATH"
            )
        yield BuildItem.from_parent(self, name="build", run=run)
        for test in run.lab.tests:
            yield GradedItem.from_parent(self, name=test.name, run=run, test=test)


class LabItem(pytest.Item):
    """An item that does its work during setup, so that pytest reports an
    infrastructure error as an error rather than as a failure."""

    def __init__(self, *, run: SubmissionRun, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.run = run
        self.spent_ms = 0
        self.outcome: TestOutcome | None = None

    def evaluate(self) -> TestOutcome:
        raise NotImplementedError

    def setup(self) -> None:
        start = self.run.budget.clock_s()
        try:
            self.outcome = self.evaluate()
        except Parked:
            self.session.shouldstop = PARKED
            pytest.skip("postponed because it is slow; other submissions go first")
        finally:
            self.spent_ms = int((self.run.budget.clock_s() - start) * 1000)
        if self.outcome.verdict == Verdict.INFRA_ERROR:
            pytest.fail(visible(self.outcome.message), pytrace=False)

    def runtest(self) -> None:
        assert self.outcome is not None
        if self.outcome.verdict != Verdict.PASSED:
            report = render(self.fields(self.outcome), self.outcome.message)
            pytest.fail(visible(report), pytrace=False)

    def fields(self, failure: TestOutcome) -> Sequence[Field]:
        return failure.fields

    def reportinfo(self) -> tuple[Path, None, str]:
        return self.run.lab.path, None, self.name

    def record(self) -> ItemRecord:
        assert self.outcome is not None
        run = self.run
        return ItemRecord(
            self.name, self.outcome, self.spent_ms, run.last_build, run.needs, run.files
        )


class BuildItem(LabItem):
    def evaluate(self) -> TestOutcome:
        return self.run.build_outcome()


class GradedItem(LabItem):
    def __init__(self, *, test: Test, **kwargs: Any) -> None:
        super().__init__(**kwargs)
        self.test = test
        self.add_marker(test.suite)
        self.add_marker(pytest.mark.graded(part=test.part, points=test.points))
        self.extra_keyword_matches.add(f"part_{test.part}")

    def reportinfo(self) -> tuple[Path, None, str]:
        """Identifies the test by its real name and by the name that students see."""
        lab = self.run.lab
        names = dict.fromkeys((self.name, lab.student_facing_name(self.test)))
        return lab.path, None, ": ".join(names)

    def evaluate(self) -> TestOutcome:
        return self.run.outcome(self.test)

    def fields(self, failure: TestOutcome) -> Sequence[Field]:
        test, command = self.test, self.run.job.test_command
        if not command:
            return failure.fields
        picture = picture_note(test, failure.result_for(test))
        return staff_fields(failure.fields, rerun_command(command, test), picture)


def remaining_tests(session: pytest.Session) -> list[Test]:
    """Returns the selected tests that have no outcome yet in this session."""
    return [
        item.test
        for item in session.items
        if isinstance(item, GradedItem) and item.outcome is None
    ]
