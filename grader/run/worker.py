"""The process that grades one submission by running the lab's tests under pytest.

fork_server.py starts it and sends it a Job.
"""

import os
import sys

import pytest

from grader.common import toolchain
from grader.run import pytest_hooks
from grader.run.fork_server import JobProcess, serve
from grader.run.job import Job, unpacked
from labs.course.lab import ROOT

XDIST_OPTIONS = ("-n", "--numprocesses", "--dist", "--tx")


class JobPlugin:
    """Passes the job to the grader's pytest plugin."""

    def __init__(self, job: Job) -> None:
        self.job = job
        self.stash = pytest.Stash()

    def pytest_configure(self, config: pytest.Config) -> None:
        self.stash = config.stash
        self.stash[pytest_hooks.JOB] = self.job


def _pytest_arguments(job: Job) -> list[str]:
    arguments = ["-c", os.devnull, f"--rootdir={ROOT}", "--noconftest", "-q"]
    arguments += ["--assert=plain", "--capture=no", "-p", "no:cacheprovider"]
    arguments += ["-p", pytest_hooks.__name__]
    if any(argument.startswith(XDIST_OPTIONS) for argument in job.pytest_args):
        arguments += ["-p", "xdist"]
    return [*arguments, str(job.lab.path), *job.pytest_args]


def run(process: JobProcess) -> None:
    job = unpacked(process.job)
    plugin = JobPlugin(job)
    status = int(pytest.main(_pytest_arguments(job), [plugin]))
    recorder = plugin.stash.get(pytest_hooks.RECORDER, None)
    if recorder is not None:
        process.report(recorder.parked, recorder.store_error)
    process.exit(status)


if __name__ == "__main__":
    toolchain.search_path()  # query the compiler once, so that jobs inherit the result
    run(serve(parent=int(sys.argv[1])))
