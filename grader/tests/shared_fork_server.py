"""Lets the gradings of many tests share the process that imports pytest.

That process runs no job itself (fork_server.py), so one test cannot affect the next.
Tests that run the grader as a command, and the attacks, start processes of their own.
"""

import os
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from grader.grading.fork_server import ForkServer, JobExit
from grader.grading.job import Job


class SharedForkServer:
    """Replaces ForkServer, but close() keeps the process for a later grading."""

    idle: list["SharedForkServer"] = []

    def __init__(self) -> None:
        self.server = ForkServer()
        self.environment = environment()
        self.thread = ThreadPoolExecutor(1)  # the process ends with its parent thread

    @classmethod
    def take(cls) -> "SharedForkServer":
        while cls.idle:
            kept = cls.idle.pop()
            if kept.environment == environment() and not kept.server.stopping:
                return kept
            kept.end()
        return cls()

    def run(self, job: Job, log: Path, limit: float) -> JobExit:
        return self.thread.submit(self.server.run, job, log, limit).result()

    def stop(self) -> None:
        self.server.stop()

    def close(self) -> None:
        self.idle.append(self)

    def end(self) -> None:
        self.server.close()
        self.thread.shutdown()


def environment() -> dict[str, str]:
    return {**os.environ, "PYTEST_CURRENT_TEST": ""}
