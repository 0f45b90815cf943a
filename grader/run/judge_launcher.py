"""Starts judges with the options and seeds of one submission."""

from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from grader.common.paths import judge_path
from grader.run.job import Job
from grader.run.judge_process import Judge, judge_memory_mb

STANDARD_SEED = "0x1"  # the kit's own tests run the reference solution with this seed


@dataclass(frozen=True)
class JudgeLauncher:
    job: Job
    folder: Path  # for the judges' files; the sandbox must not be able to read it
    host_flags: Sequence[str]
    seed: str | None = None  # overrides the seeds of the submission and the class

    def start(
        self,
        suite: str,
        tests: Sequence[str],
        *,
        case: int | None = None,
        shrink: bool = True,
    ) -> Judge:
        """Runs the tests' graded cases or, if `case` is given, only that case. Only
        one judge per suite and folder may run at a time."""
        job, lab = self.job, self.job.lab
        self.folder.mkdir(exist_ok=True)
        # Pass the seed in a private file, because other users can read arguments.
        race = self.folder / "race"
        race.touch(mode=0o600)
        race.write_text(self.seed or job.seeds.race(job.fresh))
        cases = ["--standard-cases", "--classify-minor-errors"]
        if case is not None:
            cases = [f"--case={case}"]
        command = [
            str(judge_path(job.options.judges, lab, suite)),
            *self.host_flags,
            f"--lab={lab.path}",
            f"--seed={self.seed or job.fresh.seed}",
            *cases,
            f"--shrink-s={lab.limits.shrink_s if shrink else 0}",
            f"--race={race}",
            *(["--all-traces"] if job.replayed else []),
        ]
        memory_mb = judge_memory_mb(lab.limits.heap_mb)
        return Judge(
            job.options.confine, command, tests, self.folder, suite, memory_mb=memory_mb
        )
