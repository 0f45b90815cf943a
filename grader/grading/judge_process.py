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
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Sequence

from grader.grading import machine_faults
from grader.grading.time_budget import processor_s
from grader.results.result import Measure
from grader.results.statuses import Fault, Kind, Verdict
from grader.sandbox.process import NO_ENVIRONMENT
from labs.course.lab import Limits

_POLL_S = 0.004
# Signals that indicate that the judge was killed externally.
_SENT = (signal.SIGKILL, signal.SIGTERM, signal.SIGINT, signal.SIGHUP)
_ENVIRONMENT = {"PATH": "/usr/bin:/bin", "LANG": "C.UTF-8", "LC_ALL": "C.UTF-8"}


@dataclass(frozen=True)
class TestOutcome:
    """The outcome of one test, as reported by the judge or decided by the grader."""

    verdict: Verdict
    kind: Kind = Kind.NONE
    message: str = ""
    ms: int = 0
    measures: tuple[Measure, ...] = ()
    fault: Fault | None = None  # set only for an infrastructure error

    __test__ = False

    @classmethod
    def infra_error(cls, message: str, fault: Fault = Fault.KIT) -> TestOutcome:
        return cls(Verdict.INFRA_ERROR, Kind.INFRA, message, fault=fault)


def _parse_outcome(table: dict[str, Any]) -> TestOutcome:
    """Converts one line of the judge's results. Raises ValueError for a verdict that
    graded tests never have."""
    verdict, fault = Verdict(table["verdict"]), None
    if verdict == Verdict.INFRA_ERROR:
        fault = Fault.EXTERNAL if table.get("fault") == Fault.EXTERNAL else Fault.KIT
    return TestOutcome(
        verdict,
        Kind.lenient(str(table.get("kind") or "")),
        str(table.get("message") or ""),
        int(table.get("ms") or 0),
        tuple(Measure(**each) for each in table.get("measures", ())),
        fault,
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


class Slow(Exception):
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
        self.broken = ""
        self.last_line = time.monotonic()
        self.report = work / f"{name}.end"
        self.end: dict[str, str] = {}  # the supervisor's report, read by stop()
        self.temporary = tempfile.mkdtemp(prefix=f"{name}.tmp.", dir=work)
        environment = {**_ENVIRONMENT, "TMPDIR": self.temporary}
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
        self, test: str, until: float | None, patience: float | None
    ) -> TestOutcome:
        """Waits for a test and returns its outcome.

        Raises TestTimeout at the monotonic time `until`, or if no test has finished for
        `stall_s` seconds. Raises JudgeDied if the judge exits without a verdict.
        """
        while True:
            # Poll before reading, so that a verdict written just before exit is not
            # lost.
            ended = self.process.poll() is not None
            self._read()
            if test in self.outcomes:
                return self.outcomes[test]
            if ended or self.broken:
                self.stop()
                raise self._death()
            now = time.monotonic()
            if until is not None and now >= until:
                raise Slow
            if patience is not None and now >= self.last_line + patience:
                raise Slow
            time.sleep(_POLL_S)

    def stop(self) -> None:
        """Kills the judge and all of its descendants, and removes its TMPDIR."""
        self.process.terminate()
        self.process.wait()
        shutil.rmtree(self.temporary, ignore_errors=True)
        if not self.end:
            words = self.report.read_text("ascii").split()
            self.end = dict(word.split("=", 1) for word in words)

    def used_s(self) -> float:
        """Returns the CPU time of the judge and its descendants, plus the wall time of
        any tests that hung."""
        hung_s = sum(v.ms for v in self.outcomes.values() if v.kind == Kind.HANG) / 1000
        if self.process.returncode is None:
            return hung_s + processor_s(self.process.pid)
        return hung_s + int(self.end.get("cpu_ms", 0)) / 1000

    def _read(self) -> None:
        try:
            with open(self.file, "rb") as file:
                file.seek(self.position)
                data = file.read()
        except FileNotFoundError:
            return
        whole = data[: data.rfind(b"\n") + 1]
        self.position += len(whole)
        for line in whole.splitlines():
            self._take(line)
            self.last_line = time.monotonic()

    def _take(self, line: bytes) -> None:
        try:
            table = json.loads(line)
            if table["test"] not in self.tests:
                raise ValueError("this test was not requested")
            self.outcomes[table["test"]] = _parse_outcome(table)
        except (ValueError, KeyError, TypeError, AttributeError, RecursionError) as why:
            self.broken = f"it wrote a line that is no verdict ({why})"

    def _death(self) -> JudgeDied:
        code = self.process.returncode
        # The supervisor reports why it stopped the judge. If there is no report, the
        # supervisor was killed too.
        if not self.broken and self.end.get("stopped") == "memory":
            return JudgeDied(
                f"{machine_faults.JUDGE}: it and all nodes of a test together held "
                "more than this lab may",
                Fault.EXTERNAL,
            )
        if not self.broken and (not self.end or -code in _SENT):
            return JudgeDied(f"{machine_faults.JUDGE}: signal {-code}", Fault.EXTERNAL)
        how = self.broken or (
            f"it was ended by signal {-code}" if code < 0 else f"it exited with {code}"
        )
        tail = self.log.read_bytes()[-2_000:].decode("utf-8", "replace").strip()
        message = f"the judge broke: {how}" + (f"\n{tail}" if tail else "")
        return JudgeDied(message, Fault.KIT)
