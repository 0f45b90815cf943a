"""Finds the files from earlier labs that cause a submission's failures.

The failed tests are rerun with reference files in place of the student's, fastest test
first. The result is advice for the reports, and never changes a score. The search runs
after the grade is stored, and has a deadline.
Students get a similar diagnosis from labs/framework/scripts/blame-earlier-labs.sh.
"""

from __future__ import annotations

import time
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.results.result import Need, Result
from grader.results.statuses import BuildStatus, Kind, Verdict
from grader.run.build import Target
from grader.run.job import Job
from grader.run.judge_launcher import JudgeLauncher
from grader.run.judge_process import JudgeDied, JudgeTimeout
from grader.run.reference_files import build_inputs
from grader.sandbox.command_prefix import host_limits
from grader.sandbox.slot import Slot
from labs.course.lab import Lab, Test

BLAMED = "the failed tests pass with the reference version of {files}"
PARTLY_BLAMED = (
    "the reference version of {files} fixes at least {count} of the {total} failed "
    "tests; there was no time to rerun the others"
)
_STOP_S = 0.1  # the time that is reserved for stopping a judge or a build


class _Inconclusive(Exception):
    """Raised if the deadline passes or a rerun hits an infrastructure error."""


@dataclass
class _Reruns:
    """Reruns tests with some of the student's files replaced, until a deadline."""

    job: Job
    slot: Slot
    folder: Path  # for the judges' files
    out: Path  # the graded build, whose objects are reused
    given: frozenset[str]  # the reference files that the graded host already had
    deadline: float
    # Maps each set of replaced files to the judge's flags, or None if the build failed.
    hosts: dict[frozenset[str], list[str] | None] = field(default_factory=dict)
    verdicts: dict[tuple[str, frozenset[str]], bool] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.hosts[frozenset()] = self._set_aside()

    def passes(self, test: Test, replaced: frozenset[str]) -> bool:
        if (test.name, replaced) not in self.verdicts:
            self.verdicts[test.name, replaced] = self._run(test, replaced)
        return self.verdicts[test.name, replaced]

    def _run(self, test: Test, replaced: frozenset[str]) -> bool:
        if replaced not in self.hosts:
            self.hosts[replaced] = self._build(replaced)
        self._check_deadline()
        if (flags := self.hosts[replaced]) is None:
            return False
        launcher = JudgeLauncher(self.job, self.folder, flags)
        judge = launcher.start(test.suite, [test.name], shrink=False)
        try:
            verdict = judge.wait(test.name, self.deadline, None).verdict
        finally:
            judge.stop()
        if verdict == Verdict.INFRA_ERROR:
            raise _Inconclusive
        return verdict == Verdict.PASSED

    def _build(self, replaced: frozenset[str]) -> list[str] | None:
        self._check_deadline()
        job, lab, target = self.job, self.job.lab, Target.of(self.job.lab)
        names, files = build_inputs(
            lab, job.submission, job.options.reference, self.given | replaced
        )
        built = job.backend.build(
            self.slot, job.options.kit, target, names, files, self.out, self.deadline
        )
        if built.status == BuildStatus.INFRA_ERROR:
            raise _Inconclusive
        return self._set_aside() if built.status == BuildStatus.OK else None

    def _set_aside(self) -> list[str]:
        """Moves the host binary so that the next build does not overwrite it. Returns
        the judge flags for running it."""
        kept = Path(f"blame{len(self.hosts)}")
        self.slot.move_host(self.out, kept)
        return self.slot.host_flags(kept, host_limits(self.job.lab.limits.heap_mb))

    def _check_deadline(self) -> None:
        if time.monotonic() >= self.deadline:
            raise _Inconclusive


def with_blame(
    job: Job, slot: Slot, folder: Path, out: Path, grade: Result, time_s: float
) -> list[Need]:
    """Returns `grade.needs`, with `why` set for each earlier-lab file that caused a
    test failure. `out` is the graded build. The slot must be idle."""
    deadline = time.monotonic() + time_s - _STOP_S
    needs, failed = grade.needs, _failed_tests(job.lab, grade)
    given = frozenset(need.file for need in needs if need.whose == "reference")
    own = frozenset(job.lab.needs) - given
    if not (own and failed):
        return needs
    faulty: frozenset[str] = frozenset()
    explained = 0
    with suppress(GraderError, OSError, JudgeDied, JudgeTimeout, _Inconclusive):
        reruns = _Reruns(job, slot, folder, out, given, deadline)
        for test in failed:
            if not (faulty and reruns.passes(test, faulty)):
                if not reruns.passes(test, own):
                    return needs  # this lab's own files are at fault too
                if not faulty and reruns.passes(test, faulty):
                    return needs  # the failure is not reproducible
                faulty = _fewest_files(reruns, test, own, faulty)
            explained += 1
    why = (BLAMED if explained == len(failed) else PARTLY_BLAMED).format(
        files=" and ".join(sorted(faulty)), count=explained, total=len(failed)
    )
    return [replace(n, why=why) if n.file in faulty else n for n in needs]


def _failed_tests(lab: Lab, grade: Result) -> list[Test]:
    """Returns the tests to rerun. Tests that hit the overall time limit come last."""
    failed = (t for t in grade.tests if not t.passed and t.kind != Kind.UNWRITTEN)
    ordered = sorted(failed, key=lambda t: (t.kind == Kind.TIME, t.ms))
    tests = (lab.by_name[each.name] for each in ordered)
    return [test for test in tests if not (test.puzzle or test.retired)]


def _fewest_files(
    reruns: _Reruns, test: Test, own: frozenset[str], faulty: frozenset[str]
) -> frozenset[str]:
    """Returns a minimal superset of `faulty` whose replacement fixes the test. The test
    must pass with all `own` files replaced, and fail with only `faulty` replaced."""
    candidates = [name for name in reruns.job.lab.needs if name in own - faulty]
    for name in candidates:  # one file is usually enough
        if reruns.passes(test, faulty | {name}):
            return faulty | {name}
    needed = own
    for name in candidates:
        fewer = needed - {name}
        if reruns.passes(test, fewer):
            needed = fewer
    return needed
