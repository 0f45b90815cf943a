"""Runs each job in a new process, forked from a server that has imported pytest.

Importing pytest takes a quarter of a second, so the server (worker.py) imports it only
once. The server never runs a job in its own process, so no submission can affect the
next one.

The client writes pickled jobs to the server's stdin. Replies are JSON objects on the
server's stdout, one per line: first the job's report, unless the job crashed, and then
the job's exit status.

multiprocessing's "forkserver" start method is not used, for these reasons:
- Its jobs survive a SIGKILL of the grader despite PR_SET_PDEATHSIG, because they keep
  their parent, the server, alive.
- It fails if TMPDIR is long, because the path of its Unix socket exceeds the limit.
- It cannot start jobs under a different interpreter than the parent's, because it
  copies the parent's sys.path into each job. Jobs must run under Debian's Python even
  if the grader does not.
"""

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

from grader.common import toolchain
from grader.run.job import Job
from labs.course.lab import ROOT

PR_SET_PDEATHSIG = 1
AWAITED_SIGNALS = {signal.SIGTERM, signal.SIGCHLD}


# ---- Client ----


@dataclass(frozen=True)
class JobExit:
    status: int  # the exit status, or the negated number of the fatal signal
    parked: bool = False  # the job stopped early because the submission is slow
    store_error: str = ""  # why the job could not write its result


class ForkServer:
    """Runs jobs one at a time. Each scheduler thread has its own server."""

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
                self.process = self.process or _start_server(file.fileno())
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
            pass  # the server exited before it read the job
        finally:
            timer.cancel()
        self.close()
        return JobExit(process.returncode)

    def stop(self) -> None:
        """Terminates the running job and rejects any further jobs. May be called from
        another thread."""
        with self.lock:
            self.stopping = True
            if self.process is not None:
                self.process.send_signal(signal.SIGTERM)

    def close(self) -> None:
        with self.lock:
            process, self.process = self.process, None
        if process is not None:
            process.communicate()


def _start_server(log: int) -> subprocess.Popen[bytes]:
    environment = {
        **os.environ,
        "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
        "PYTEST_ADDOPTS": "",
        "PYTHONPATH": str(ROOT),
    }
    return subprocess.Popen(
        [toolchain.python(), "-m", "grader.run.worker", str(os.getpid())],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=log,
        cwd=ROOT,
        env=environment,
        start_new_session=True,
    )


def _kill(process: subprocess.Popen[bytes]) -> None:
    """Kills the process group of a server, unless the server has already exited."""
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
    old_mask = signal.pthread_sigmask(signal.SIG_BLOCK, AWAITED_SIGNALS)
    # Freeze existing objects. Otherwise garbage collection in each job would trigger
    # copy-on-write for the pages of all imported modules.
    gc.freeze()
    while True:
        try:
            log, job = pickle.load(sys.stdin.buffer)
        except EOFError:
            os._exit(0)
        server_pid = os.getpid()
        child = os.fork()
        if not child:
            signal.pthread_sigmask(signal.SIG_SETMASK, old_mask)
            _die_with(server_pid)
            reply_fd = os.dup(1)  # close-on-exec, so no judge or host inherits it
            _redirect_output(log)
            return JobProcess(job, reply_fd)
        while signal.sigwait(AWAITED_SIGNALS) == signal.SIGTERM:
            os.kill(child, signal.SIGTERM)
        _, status = os.waitpid(child, 0)
        _reply(1, status=os.waitstatus_to_exitcode(status))


def _reply(fd: int, **fields: object) -> None:
    os.write(fd, json.dumps(fields).encode("ascii") + b"\n")


def _die_with(parent: int) -> None:
    """Arranges for this process to be killed when its parent exits."""
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
    if os.getppid() != parent:  # the parent has already exited
        os._exit(1)


def _redirect_output(log: str) -> None:
    """Redirects stdout and stderr to the log, and stdin to /dev/null."""
    file = os.open(log, os.O_WRONLY | os.O_APPEND)
    null = os.open(os.devnull, os.O_RDONLY)
    for old, new in ((null, 0), (file, 1), (file, 2)):
        os.dup2(old, new)
    os.close(file)
    os.close(null)
