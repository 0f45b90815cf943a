"""One submission to be graded, and all that the process that grades it must know."""

from __future__ import annotations

import pickle
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common.options import Options
from grader.common.submission import Submission
from grader.grading.backend import Backend
from grader.results.result import Result
from grader.sandbox.slot import Shelter
from labs.course.lab import Lab

EXIT_STORE = 74  # the process's status when the result could not be written


@dataclass(frozen=True)
class Job:
    lab: Lab
    submission: Submission
    fresh: Result  # without verdicts: student, versions, seed
    options: Options
    shelter: Shelter  # where the sandbox is
    slots: int = 1  # how many sandboxes are used at once
    result: Path | None = None  # where verdicts are stored as they come
    patience: float | None = None  # seconds of a test, after which others go first
    pytest_args: tuple[str, ...] = ()
    backend: Backend = Backend()

    def of_worker(self, number: int) -> "Job":
        """The job for one of several processes that share its tests."""
        slot = self.shelter.slot + self.slots * (1 + number)
        return replace(self, shelter=replace(self.shelter, slot=slot), patience=None)

    def packed(self) -> bytes:
        return pickle.dumps(self)


def unpacked(data: bytes) -> Job:
    """A job that this grader has packed. Never pass bytes from elsewhere: pickle runs
    code."""
    job = pickle.loads(data)
    assert isinstance(job, Job)
    return job
