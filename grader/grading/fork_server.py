"""Runs jobs one after another, each in a process of its own.

Importing pytest takes a quarter of a second. So one process, that of worker.py,
imports it once, and forks for each job. It never runs one itself: no submission changes
how the next is graded.
"""

from __future__ import annotations

import ctypes
import gc
import os
import pickle
import signal
import subprocess
import sys
import threading
from pathlib import Path
from typing import NoReturn

from grader.grading.job import Job
from labs.course.lab import ROOT

PYTHON = "/usr/bin/python3"  # Debian's packages belong to it
PR_SET_PDEATHSIG = 1
WAITED_FOR = {signal.SIGTERM, signal.SIGCHLD}


# ---- where submissions are graded ----


class Forks:
    """Runs the jobs of one thread."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.process: subprocess.Popen[bytes] | None = None
        self.stopping = False

    def run(self, job: Job, log: Path, limit: float) -> int:
        """The exit status of a job. After `limit` seconds it is killed."""
        with open(log, "wb") as file:
            with self.lock:
                if self.stopping:
                    return -signal.SIGTERM
                self.process = self.process or _started(file.fileno())
        process = self.process
        assert process.stdin is not None and process.stdout is not None
        timer = threading.Timer(limit, _kill, (process,))
        timer.start()
        try:
            process.stdin.write(pickle.dumps((str(log), job.packed())))
            process.stdin.flush()
            if status := process.stdout.readline():
                return int(status)
        except BrokenPipeError:
            pass  # it ended before the job began
        finally:
            timer.cancel()
        self.close()
        return process.returncode

    def stop(self) -> None:
        """Ends the job that runs, from another thread. None begins after it."""
        with self.lock:
            self.stopping = True
            if self.process is not None:
                self.process.send_signal(signal.SIGTERM)

    def close(self) -> None:
        with self.lock:
            process, self.process = self.process, None
        if process is not None:
            process.communicate()


def _started(log: int) -> subprocess.Popen[bytes]:
    environment = {
        **os.environ,
        "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
        "PYTEST_ADDOPTS": "",
        "PYTHONPATH": str(ROOT),
    }
    return subprocess.Popen(
        [PYTHON, "-m", "grader.grading.worker", str(os.getpid())],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=log,
        cwd=ROOT,
        env=environment,
        start_new_session=True,
    )


def _kill(process: subprocess.Popen[bytes]) -> None:
    """Kills a process that still runs, and those that it has started."""
    if process.poll() is None:
        os.killpg(process.pid, signal.SIGKILL)


# ---- the process that forks ----


def next_job(parent: int) -> bytes:
    """Returns each job in a new process, which writes to the job's log. This one passes
    SIGTERM on to it, and tells how it ended."""
    _die_with(parent)
    before = signal.pthread_sigmask(signal.SIG_BLOCK, WAITED_FOR)
    gc.freeze()  # otherwise each job's garbage collector copies all imported modules
    while True:
        try:
            log, job = pickle.load(sys.stdin.buffer)
        except EOFError:
            os._exit(0)
        this = os.getpid()
        child = os.fork()
        if not child:
            signal.pthread_sigmask(signal.SIG_SETMASK, before)
            _die_with(this)
            _write_to(log)
            assert isinstance(job, bytes)
            return job
        while signal.sigwait(WAITED_FOR) == signal.SIGTERM:
            os.kill(child, signal.SIGTERM)
        _, status = os.waitpid(child, 0)
        os.write(1, b"%d\n" % os.waitstatus_to_exitcode(status))


def end_job(status: int) -> NoReturn:
    """Ends a job's process without freeing its objects, which takes Python long."""
    sys.stdout.flush()
    sys.stderr.flush()
    os._exit(status)


def _die_with(parent: int) -> None:
    """This process is killed when the one that started it ends."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    if os.getppid() != parent:  # it has ended already
        os._exit(1)


def _write_to(log: str) -> None:
    """Standard output and errors go there, and nothing can be read."""
    file = os.open(log, os.O_WRONLY | os.O_APPEND)
    nothing = os.open(os.devnull, os.O_RDONLY)
    for old, new in ((nothing, 0), (file, 1), (file, 2)):
        os.dup2(old, new)
    os.close(file)
    os.close(nothing)
