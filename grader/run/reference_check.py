"""Detects randomly drawn cases that the reference solution fails too.

Such a case reveals a bug in the test, so it must not cost points.
"""

import subprocess
from collections.abc import Iterable
from functools import cached_property
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.paths import reference_object
from grader.results.statuses import Verdict
from grader.run.job import Job
from grader.run.judge_launcher import JudgeLauncher
from grader.run.judge_process import JudgeDied, JudgeTimeout
from labs.course.lab import Test


class ReferenceCheck:
    """Runs the reference solution in `folder`, which student code cannot read. The
    reference is trusted, so it needs no sandbox."""

    def __init__(self, job: Job, folder: Path) -> None:
        self.job, self.folder = job, folder

    @cached_property
    def _launcher(self) -> JudgeLauncher:
        lab, options = self.job.lab, self.job.options
        # build-host.sh cannot handle spaces, which the kit's path may contain.
        self.folder.mkdir(exist_ok=True)
        for name, target in (("kit", options.kit), ("objects", options.reference)):
            (self.folder / name).unlink(missing_ok=True)
            (self.folder / name).symlink_to(target.resolve())
        objects = [str(reference_object(Path("objects"), n)) for n in lab.sources]
        process = subprocess.run(
            ["sh", "kit/build-host.sh", "kit", "out", lab.id, *objects],
            cwd=self.folder,
            capture_output=True,
            text=True,
        )
        if process.returncode != 0:
            raise GraderError(
                "cannot link the reference solution; build it with 'make reference'\n"
                + process.stderr
            )
        return JudgeLauncher(self.job, self.folder, [f"--host={self.folder}/out/host"])

    def fails_any(self, test: Test, cases: Iterable[int]) -> bool:
        """Raises GraderError if the reference solution cannot be tested."""
        return any(self._fails(test, case) for case in cases)

    def _fails(self, test: Test, case: int) -> bool:
        problem = f"cannot run {test.name} on the reference solution"
        judge = self._launcher.start(test.suite, [test.name], case=case, shrink=False)
        try:
            outcome = judge.wait(test.name, None, self.job.lab.limits.total_s)
        except (JudgeDied, JudgeTimeout) as error:
            raise GraderError(f"{problem}: {str(error) or 'timed out'}") from None
        finally:
            judge.stop()
        if outcome.verdict == Verdict.INFRA_ERROR:
            raise GraderError(f"{problem}: {outcome.message}")
        return outcome.verdict == Verdict.FAILED
