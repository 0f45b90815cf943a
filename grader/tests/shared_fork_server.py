"""Reuses fork servers across tests, so that pytest is imported only once.

A fork server never runs a job in its own process (see fork_server.py), so one test
cannot affect the next. The attack tests and the tests that run the grader as a
subprocess start their own servers.
"""

import os
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from grader.run.fork_server import ForkServer, JobExit
from grader.run.job import Job


class SharedForkServer:
    """Replaces ForkServer. close() returns the running server to a pool."""

    idle: list["SharedForkServer"] = []

    def __init__(self) -> None:
        self.server = ForkServer()
        self.environment = environment()
        # The server is killed when the thread that started it exits, so start it from a
        # long-lived thread.
        self.thread = ThreadPoolExecutor(1)

    @classmethod
    def take(cls) -> "SharedForkServer":
        while cls.idle:
            pooled = cls.idle.pop()
            if pooled.environment == environment() and not pooled.server.stopping:
                return pooled
            pooled.end()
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
