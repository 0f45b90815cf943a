"""Runs each job in a new process, forked from a server that has imported pytest.

Importing pytest takes a quarter of a second, so the server (worker.py) imports it only
once. The server never runs a job itself, so no submission can affect the next one.

The client writes pickled jobs to the server's stdin. Replies are JSON objects on the
server's stdout, one per line: first the job's report, unless the job crashed, and then
the job's exit status.

multiprocessing's "forkserver" is not used, for these reasons:
- Its jobs keep the server alive, so PR_SET_PDEATHSIG does not end them when the grader
  is killed.
- It copies the grader's sys.path into each job, but jobs must run under Debian's Python
  even if the grader does not.
- It accepts pickles on a Unix socket. The socket cannot be created below a long TMPDIR,
  and early releases of Python 3.9 and 3.10 let any local user connect to it
  (CVE-2022-42919).
"""

from __future__ import annotations

import ctypes
import gc
import json
import os
import pickle
import signal
import subprocess
import sys
import threading
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NoReturn

from grader.grading.job import Job
from labs.course.lab import ROOT

PYTHON = "/usr/bin/python3"  # Debian's packages belong to it
PR_SET_PDEATHSIG = 1
WAITED_FOR = {signal.SIGTERM, signal.SIGCHLD}


# ---- Client ----


@dataclass(frozen=True)
class JobExit:
    status: int  # the exit status, or the negated number of the fatal signal
    parked: bool = False  # the job stopped early because the submission is slow
    store_error: str = ""  # why the job could not write its result


class ForkServer:
    """Runs the jobs of one thread."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.process: subprocess.Popen[bytes] | None = None
        self.stopping = False

    def run(self, job: Job, log: Path, limit: float) -> JobExit:
        """Runs a job and waits for it. The job is killed after `limit` seconds."""
        with open(log, "wb") as file:
            with self.lock:
                if self.stopping:
                    return JobExit(-signal.SIGTERM)
                self.process = self.process or _started(file.fileno())
        process = self.process
        assert process.stdin is not None and process.stdout is not None
        timer = threading.Timer(limit, _kill, (process,))
        timer.start()
        try:
            process.stdin.write(pickle.dumps((str(log), job.packed())))
            process.stdin.flush()
            reply: dict[str, Any] = {}
            while line := process.stdout.readline():
                reply |= json.loads(line)
                if "status" in reply:
                    return JobExit(**reply)
        except BrokenPipeError:
            pass  # it ended before the job began
        finally:
            timer.cancel()
        self.close()
        return JobExit(process.returncode)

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


# ---- Server ----


@dataclass(frozen=True)
class JobProcess:
    """The forked process that runs one job."""

    job: bytes  # a packed Job
    reply_fd: int

    def report(self, parked: bool, store_error: str) -> None:
        _reply(self.reply_fd, parked=parked, store_error=store_error)

    def exit(self, status: int) -> NoReturn:
        """Exits without Python's slow cleanup of all objects."""
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(status)


def serve(parent: int) -> JobProcess:
    """Forks once per job and returns only in the child, whose output goes to the job's
    log. The server forwards SIGTERM to the child and reports its exit status."""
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
            reply_fd = os.dup(1)  # close-on-exec, so no judge or host inherits it
            _write_to(log)
            return JobProcess(job, reply_fd)
        while signal.sigwait(WAITED_FOR) == signal.SIGTERM:
            os.kill(child, signal.SIGTERM)
        _, status = os.waitpid(child, 0)
        _reply(1, status=os.waitstatus_to_exitcode(status))


def _reply(fd: int, **fields: object) -> None:
    os.write(fd, json.dumps(fields).encode("ascii") + b"\n")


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
