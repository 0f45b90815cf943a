"""The process that grades one submission. fork_server.py starts it, and passes it a
Job.

It runs the lab's tests by pytest. The plugin (pytest_plugin.py) stores the verdicts as
they come.
"""

from __future__ import annotations

import os
import sys

import pytest

from grader import pytest_plugin
from grader.grading.fork_server import end_job, next_job
from grader.grading.job import Job, unpacked
from labs.course.lab import ROOT

SPREAD = ("-n", "--numprocesses", "--dist", "--tx")  # arguments for several processes
# Plugins of pytest that only an instructor's own arguments can need. They would be
# loaded for each submission, and called for each test.
OPTIONAL = """capture debugging doctest faulthandler freeze_support junitxml legacypath
logging monkeypatch nose pastebin python_path recwarn setuponly setupplan skipping
threadexception tmpdir unittest unraisableexception""".split()


class Handover:
    """Gives the plugin its job."""

    def __init__(self, job: Job) -> None:
        self.job = job

    def pytest_configure(self, config: pytest.Config) -> None:
        pytest_plugin.JOB[config] = self.job


def main() -> int:
    job = unpacked(next_job(parent=int(sys.argv[1])))
    words = ["-c", os.devnull, f"--rootdir={ROOT}", "--noconftest", "-q"]
    words += ["--assert=plain", "-p", "no:cacheprovider"]
    plugins: list[object] = [Handover(job)]
    if job.pytest_args:
        words += ["-p", pytest_plugin.__name__]  # xdist's workers need the name
    else:
        plugins.append(pytest_plugin)
        words += [f"-pno:{name}" for name in OPTIONAL]
    if any(word.startswith(SPREAD) for word in job.pytest_args):
        words += ["-p", "xdist"]
    words += [str(job.lab.path), *job.pytest_args]
    return int(pytest.main(words, plugins))


if __name__ == "__main__":
    end_job(main())
