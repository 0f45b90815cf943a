"""Runs the tests of one suite in a judge process and reads the verdicts as they arrive.

The judge appends one JSON line per test to a file that student code cannot write.
wait() returns as soon as the line for the requested test appears, while the judge
continues with the remaining tests.
"""

from __future__ import annotations

import json
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Sequence
from dataclasses import dataclass, fields
from pathlib import Path
from typing import TYPE_CHECKING, Any

from grader.common import disk, toolchain
from grader.results import traces
from grader.results.report_fields import Field, parse_fields
from grader.results.result import Measure, TestResult
from grader.results.statuses import Fault, Kind, Verdict
from grader.run import machine_faults
from grader.run.time_budget import cpu_time_s
from grader.sandbox.process import NO_ENVIRONMENT
from labs.course.lab import Limits, Test

if TYPE_CHECKING:
    from labs.framework.checkoff_questions.failure_summary import Report

# The judge does not wait for the grader, so polling more often would only slow it down.
_POLL_S = 0.02
# Signals that indicate that the judge was killed externally.
_EXTERNAL_SIGNALS = (signal.SIGKILL, signal.SIGTERM, signal.SIGINT, signal.SIGHUP)
_LOW_SPACE_BYTES = disk.WORK_BYTES // 8
_ENVIRONMENT = {"LANG": "C.UTF-8", "LC_ALL": "C.UTF-8"}


@dataclass(frozen=True)
class TestOutcome:
    """The outcome of one test, as reported by the judge or decided by the grader."""

    verdict: Verdict
    kind: Kind = Kind.NONE
    message: str = ""
    ms: int = 0
    measures: tuple[Measure, ...] = ()
    fault: Fault | None = None  # set only for an infrastructure error
    harm: str = ""  # set only for a failure; see results/score.py
    unimplemented: bool = False  # whether the test reached a function that is a stub
    cause: str = ""  # see score.Outcome
    rule: str = ""
    drawn_cases: tuple[int, ...] = ()  # the failed cases that depend on a secret seed
    minor: bool = False
    shrinkable: bool = False
    violated: str = ""  # see TestResult
    site: str = ""
    fields: tuple[Field, ...] = ()
    has_run: bool = False
    trace: str = ""
    report: Report | None = None  # the unformatted findings, for check-offs

    __test__ = False

    @classmethod
    def infra_error(cls, message: str, fault: Fault = Fault.KIT) -> TestOutcome:
        return cls(Verdict.INFRA_ERROR, Kind.INFRA, message, fault=fault)

    @classmethod
    def of(cls, stored: TestResult) -> TestOutcome:
        return cls(**{name: getattr(stored, name) for name in _STORED_FIELDS})

    @property
    def passed(self) -> bool:
        return self.verdict == Verdict.PASSED

    def result_for(self, test: Test) -> TestResult:
        points = test.points if self.passed else 0
        values = {name: getattr(self, name) for name in _STORED_FIELDS}
        return TestResult(
            test.name, test.part, test.suite, points, test.points, **values
        )


_STORED_FIELDS = [
    f.name for f in fields(TestOutcome) if f.name not in ("drawn_cases", "report")
]


def _parse_outcome(table: dict[str, Any]) -> TestOutcome:
    """Converts one line of the judge's results to a TestOutcome. Raises ValueError if
    the verdict is not valid for a graded test."""
    verdict, fault = Verdict(table["verdict"]), None
    if verdict == Verdict.INFRA_ERROR:
        fault = Fault.EXTERNAL if table.get("fault") == Fault.EXTERNAL else Fault.KIT
    # "message" repeats the fields, if there are any.
    message = "" if "fields" in table else str(table.get("message") or "")
    return TestOutcome(
        verdict,
        Kind.lenient(str(table.get("kind") or "")),
        message,
        int(table.get("ms") or 0),
        tuple(Measure(**each) for each in table.get("measures", ())),
        fault,
        str(table.get("harm") or "") if verdict == Verdict.FAILED else "",
        "unimplemented" in table,
        str(table.get("cause") or ""),
        str(table.get("rule") or ""),
        tuple(map(int, table.get("drawn_cases", ()))),
        bool(table.get("minor")),
        bool(table.get("shrinkable")),
        str(table.get("report", {}).get("rule") or ""),
        str(table.get("site") or ""),
        parse_fields(table.get("fields", ())),
        bool(table.get("has_run")),
        traces.packed(str(table.get("trace") or "")),
        table.get("report"),
    )


def judge_memory_mb(heap_mb: int) -> int:
    """Returns the memory limit for a judge and all of its hosts. The limit allows for
    nine nodes that each use the full heap_mb from lab.toml, plus the judge. It protects
    the machine from a runaway process."""
    return 9 * heap_mb + 1536


class JudgeDied(Exception):
    """Raised when the judge exits without a verdict for the awaited test."""

    def __init__(self, message: str, fault: Fault) -> None:
        super().__init__(message)
        self.fault = fault


class JudgeTimeout(Exception):
    """Raised when the awaited test does not finish in time."""


class Judge:
    """A running judge process.

    `command` is the absolute path of the suite's judge, followed by its arguments.
    `confine` is the launcher, which supervises the judge. When the grader exits or
    calls stop(), the launcher kills the judge, its hosts and their sandboxes,
    regardless of which user they run as.

    The judge's TMPDIR is inside `work`. stop() removes it, because a killed judge
    cannot delete the data of its real clusters.
    """

    def __init__(
        self,
        confine: Path,
        command: Sequence[str],
        tests: Sequence[str],
        work: Path,
        name: str,
        *,
        memory_mb: int = judge_memory_mb(Limits.heap_mb),
    ) -> None:
        self.tests = frozenset(tests)
        self.outcomes: dict[str, TestOutcome] = {}
        self.file = work / f"{name}.results"
        self.log = work / f"{name}.log"
        self.file.unlink(missing_ok=True)
        self.position = 0
        self.protocol_error = ""
        self.disk_was_full = False  # at any time since the judge started
        self.last_line = time.monotonic()
        self.report = work / f"{name}.end"
        self.exit_report: dict[str, str] = {}  # the supervisor's report, read by stop()
        self.temporary = tempfile.mkdtemp(prefix=f"{name}.tmp.", dir=work)
        environment = {
            **_ENVIRONMENT,
            "PATH": toolchain.search_path(),
            "TMPDIR": self.temporary,
        }
        with open(self.log, "wb") as log, open(self.report, "wb") as report:
            self.process = subprocess.Popen(
                [
                    str(confine),
                    "--supervise",
                    f"--memory-mb={memory_mb}",
                    f"--report={report.fileno()}",
                    *(f"--env={key}={value}" for key, value in environment.items()),
                    "--",
                    *command,
                    f"--results={self.file}",
                    "--quiet",
                    "--steps=",  # save no files; other submissions would overwrite them
                    "--gtest_filter=" + ":".join(tests),
                ],
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                env=NO_ENVIRONMENT,
                pass_fds=(report.fileno(),),
                start_new_session=True,
            )

    def wait(
        self, test: str, until: float | None, stall_s: float | None
    ) -> TestOutcome:
        """Waits for a test and returns its outcome.

        Raises JudgeTimeout at the monotonic time `until`, or if no test has finished
        for `stall_s` seconds. Raises JudgeDied if the judge exits without a verdict.
        """
        while True:
            # Poll before reading, so that a verdict written just before exit is not
            # lost.
            exited = self.process.poll() is not None
            self._read()
            if test in self.outcomes:
                return self.outcomes[test]
            if exited or self.protocol_error:
                self.stop()
                raise self._death()
            now = time.monotonic()
            if until is not None and now >= until:
                raise JudgeTimeout
            if stall_s is not None and now >= self.last_line + stall_s:
                raise JudgeTimeout
            time.sleep(_POLL_S)

    def stop(self) -> None:
        """Kills the judge and all of its descendants, and removes its TMPDIR."""
        self.process.terminate()
        self.process.wait()
        shutil.rmtree(self.temporary, ignore_errors=True)
        if not self.exit_report:
            words = self.report.read_text("ascii").split()
            self.exit_report = dict(word.split("=", 1) for word in words)

    def used_s(self) -> float:
        """Returns the CPU time of the judge and its descendants, plus the wall time of
        any tests that hung."""
        hung_s = sum(v.ms for v in self.outcomes.values() if v.kind == Kind.HANG) / 1000
        if self.process.returncode is None:
            return hung_s + cpu_time_s(self.process.pid)
        return hung_s + int(self.exit_report.get("cpu_ms", 0)) / 1000

    def _read(self) -> None:
        self.disk_was_full |= disk.is_almost_full(self.file.parent, _LOW_SPACE_BYTES)
        try:
            with open(self.file, "rb") as file:
                file.seek(self.position)
                data = file.read()
        except FileNotFoundError:
            return
        complete_lines = data[: data.rfind(b"\n") + 1]
        self.position += len(complete_lines)
        for line in complete_lines.splitlines():
            self._parse_line(line)
            self.last_line = time.monotonic()

    def _parse_line(self, line: bytes) -> None:
        try:
            table = json.loads(line)
            if table["test"] not in self.tests:
                raise ValueError("this test was not requested")
            outcome = _parse_outcome(table)
            if self.disk_was_full and not outcome.passed:
                # A node that cannot write its store fails like one that loses data.
                outcome = TestOutcome.infra_error(disk.no_work_space(self.file.parent))
            self.outcomes[table["test"]] = outcome
        except (ValueError, KeyError, TypeError, AttributeError, RecursionError) as why:
            self.protocol_error = f"it wrote a line that is not a valid verdict ({why})"

    def _death(self) -> JudgeDied:
        code = self.process.returncode
        if self.disk_was_full:
            return JudgeDied(disk.no_work_space(self.file.parent), Fault.KIT)
        # The supervisor reports why it stopped the judge. If there is no report, the
        # supervisor was killed too.
        if not self.protocol_error and self.exit_report.get("stopped") == "memory":
            return JudgeDied(
                f"{machine_faults.JUDGE}: the judge and the nodes of a test together "
                "exceeded the lab's memory limit",
                Fault.EXTERNAL,
            )
        if not self.protocol_error and (
            not self.exit_report or -code in _EXTERNAL_SIGNALS
        ):
            return JudgeDied(f"{machine_faults.JUDGE}: signal {-code}", Fault.EXTERNAL)
        how = self.protocol_error or (
            f"it was killed by signal {-code}"
            if code < 0
            else f"it exited with status {code}"
        )
        tail = self.log.read_bytes()[-2_000:].decode("utf-8", "replace").strip()
        message = f"the judge failed: {how}" + (f"\n{tail}" if tail else "")
        return JudgeDied(message, Fault.KIT)
