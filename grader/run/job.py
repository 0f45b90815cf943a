"""Describes one submission to grade, with everything that the worker process needs."""

from __future__ import annotations

import pickle
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common.options import Options
from grader.common.submission import Submission
from grader.results.result import Result
from grader.results.seeds import Seeds
from grader.run.backend import Backend
from grader.run.kit_watch import KitWatch
from grader.sandbox.slot import SlotConfig
from labs.course.lab import Lab

EXIT_STORE = 74  # the worker's exit status if the result could not be written
# The time limit for reruns that only improve the report, as a fraction of total_s.
ADVICE_SHARE = 0.25


@dataclass(frozen=True)
class Job:
    lab: Lab
    submission: Submission
    fresh: Result  # a result with the student, versions and seed, but no verdicts
    seeds: Seeds
    options: Options
    slot_config: SlotConfig  # the settings for creating the sandbox slot
    slots: int = 1  # the number of slots in use at the same time
    result: Path | None = None  # the file in which verdicts are stored as they arrive
    # Park the submission if a test takes longer than this. None disables parking.
    park_after_s: float | None = None
    pytest_args: tuple[str, ...] = ()
    backend: Backend = Backend()
    kit_watch: KitWatch = KitWatch()
    test_command: str = ""  # reruns the stored files; see staff_report.py
    command_folder: str = ""  # describes the folder in which to run that command
    # The stored result of the submission that the test command is rerunning, if any.
    # The job then builds the files that were graded, and keeps all failure traces.
    replayed: Result | None = None

    @property
    def total_s(self) -> float:
        return self.options.total_s or self.lab.limits.total_s

    @property
    def shrinks_every_failure(self) -> bool:
        """True if the user reads pytest's output, which shows every failure in full."""
        return self.result is None or bool(self.pytest_args)

    def for_worker(self, number: int) -> Job:
        """Returns a copy of the job for an xdist worker, with a separate slot."""
        slot = self.slot_config.slot + self.slots * (1 + number)
        return replace(
            self, slot_config=replace(self.slot_config, slot=slot), park_after_s=None
        )

    def packed(self) -> bytes:
        return pickle.dumps(self)


def unpacked(data: bytes) -> Job:
    """Deserializes a job from Job.packed(). Never pass untrusted bytes, because
    unpickling can execute arbitrary code."""
    job = pickle.loads(data)
    assert isinstance(job, Job)
    return job
