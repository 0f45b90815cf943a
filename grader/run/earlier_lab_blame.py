"""Finds the files from earlier labs that cause all of a submission's failures.

The failed tests are rerun with reference files in place of the student's. The result
appears in the reports, and never changes a score. Students get the same diagnosis from
labs/framework/scripts/blame-earlier-labs.sh.
"""

from __future__ import annotations

import time
from collections.abc import Collection, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.results.result import Need
from grader.results.statuses import BuildStatus, Verdict
from grader.run.job import Job
from grader.run.judge_launcher import JudgeLauncher
from grader.run.judge_process import JudgeDied, JudgeTimeout
from grader.run.reference_files import build_inputs
from grader.sandbox.command_prefix import host_limits
from grader.sandbox.slot import Slot
from labs.course.lab import Test

BLAMED = "the failed tests pass with the reference version of {files}"


def with_blame(
    job: Job, slot: Slot, folder: Path, needs: list[Need], failed: Sequence[Test]
) -> list[Need]:
    """Returns `needs`, with a reason added to each of the student's files that is at
    fault. No judge may be using the slot."""
    lab, out = job.lab, Path("blame")
    deadline = time.monotonic() + lab.limits.total_s
    replaced = {need.file for need in needs if need.whose == "reference"}

    def passes_without(suspects: Collection[str]) -> bool:
        names, files = build_inputs(
            lab, job.submission, job.options.reference, {*replaced, *suspects}
        )
        built = job.backend.build(slot, job.options.kit, lab.id, names, files, out)
        flags = slot.host_flags(out, host_limits(lab.limits.heap_mb))
        launcher = JudgeLauncher(job, folder, flags)
        return built.status == BuildStatus.OK and all(
            _passes(launcher, test, deadline) for test in failed
        )

    suspects = [name for name in lab.needs if name not in replaced]
    try:
        if not (failed and suspects and passes_without(suspects)):
            return needs
        for name in tuple(suspects):
            others = [each for each in suspects if each != name]
            if passes_without(others):
                suspects = others
    except (GraderError, OSError, JudgeDied, JudgeTimeout):
        return needs  # the grade does not depend on this diagnosis
    why = BLAMED.format(files=" and ".join(suspects))
    return [replace(n, why=why) if n.file in suspects else n for n in needs]


def _passes(launcher: JudgeLauncher, test: Test, deadline: float) -> bool:
    judge = launcher.start(test.suite, [test.name], shrink=False)
    try:
        return judge.wait(test.name, deadline, None).verdict == Verdict.PASSED
    finally:
        judge.stop()
