"""Tests the Slurm array job on a single-node cluster that the test starts."""

import os
import shutil
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

import pytest

from grader.tests.support.course import FAKE_BACKEND, Course, call
from labs.course.lab import ROOT

NEEDED = ("munged", "slurmctld", "slurmd", "sbatch")
PATH = f"{os.environ.get('PATH', '')}:/usr/sbin:/sbin"
STUDENTS = [f"s{i}" for i in range(8)]
CONF = """
ClusterName=test
SlurmctldHost={host}(127.0.0.1)
SlurmctldPort={ports[0]}
SlurmdPort={ports[1]}
SlurmUser=root
SlurmdUser=root
AuthType=auth/munge
AuthInfo=socket={home}/munge.socket
CryptoType=crypto/munge
StateSaveLocation={home}/state
SlurmdSpoolDir={home}/spool
SlurmctldPidFile={home}/slurmctld.pid
SlurmdPidFile={home}/slurmd.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
JobAcctGatherType=jobacct_gather/none
AccountingStorageType=accounting_storage/none
MpiDefault=none
ReturnToService=2
SchedulerParameters=sched_interval=1,batch_sched_delay=0
KillWait=1
NodeName={host} NodeAddr=127.0.0.1 CPUs={cores} RealMemory={memory} State=UNKNOWN
PartitionName=all Nodes={host} Default=YES MaxTime=INFINITE State=UP
"""


def free_ports(number: int) -> list[int]:
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(number)]
    ports = [sock.getsockname()[1] for sock in sockets]
    for sock in sockets:
        sock.close()
    return ports


@contextmanager
def started(log: Path, *words: str) -> Iterator[subprocess.Popen[bytes]]:
    with open(log, "wb") as file:
        process = subprocess.Popen(words, stdout=file, stderr=file)
    try:
        yield process
    finally:
        process.terminate()
        process.wait()


@pytest.fixture(scope="module")
def slurm(tmp_path_factory: pytest.TempPathFactory) -> Iterator[dict[str, str]]:
    """Starts Slurm and yields the environment that its client commands need."""
    missing = [name for name in NEEDED if shutil.which(name, path=PATH) is None]
    if missing or os.geteuid() != 0:
        pytest.skip("requires root, slurmctld, slurmd and munge")
    home = tmp_path_factory.mktemp("slurm")
    for name in ("state", "spool"):
        (home / name).mkdir()
    (home / "key").write_bytes(os.urandom(1024))
    (home / "key").chmod(0o400)
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") >> 20
    conf = home / "slurm.conf"
    conf.write_text(
        CONF.format(
            home=home,
            host=socket.gethostname().partition(".")[0],
            ports=free_ports(2),
            cores=os.cpu_count(),
            memory=memory * 9 // 10,
        )
    )
    environment = {**os.environ, "PATH": PATH, "SLURM_CONF": str(conf)}
    # By default slurmd detects the cgroup version, and exits if no cgroup file system
    # is mounted, or if it finds version 2 without systemd. This configuration needs no
    # cgroups, but the cgroup plugin cannot be disabled before Slurm 24. Older releases
    # therefore use the cgroup/v1 plugin, which does not touch the file system until
    # another plugin requests a controller.
    version = int(output_of(environment, "sinfo", "--version").split()[1].split(".")[0])
    plugin = "disabled" if version >= 24 else "cgroup/v1"
    (home / "cgroup.conf").write_text(f"CgroupPlugin={plugin}\n")
    daemons = []
    with ExitStack() as stack:
        for name, *more in (
            [
                "munged",
                "--foreground",
                "--force",
                f"--key-file={home}/key",
                f"--socket={home}/munge.socket",
                f"--pid-file={home}/munged.pid",
                f"--seed-file={home}/munged.seed",
            ],
            ["slurmctld", "-D", "-f", str(conf)],
            ["slurmd", "-D", "-f", str(conf)],
        ):
            program = str(shutil.which(name, path=PATH))
            log = home / f"{name}.log"
            daemons.append(stack.enter_context(started(log, program, *more)))
        deadline = time.monotonic() + 120
        while "idle" not in output_of(environment, "sinfo", "-h", "-o", "%T"):
            exited = any(daemon.poll() is not None for daemon in daemons)
            if exited or time.monotonic() > deadline:
                logs = [path.read_text() for path in home.glob("*.log")]
                pytest.fail("Slurm failed to start:\n" + "\n".join(logs))
            time.sleep(0.1)
        yield environment


def output_of(environment: dict[str, str], *words: str) -> str:
    return subprocess.run(
        words, env=environment, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL
    ).stdout.decode()


def submit_job(slurm: dict[str, str], course: Course) -> subprocess.Popen[str]:
    """Submits the array job. Its output files are written to the course's folder."""
    script = course.root / "slurm.sh"
    text = (ROOT / "grader/slurm.sh").read_text()
    script.write_text(text.replace("-m grader grade", f"-m {FAKE_BACKEND} grade"))
    words = ["sbatch", "--wait", "--parsable", "--array=1-4", "--mem=100", "-c1"]
    words += [f"--output={course.root}/slurm-%a.out", str(script)]
    words += [f"--lab={course.lab.path}", f"--out={course.out}", *course.flags()]
    return subprocess.Popen(
        [*words, str(course.submissions)],
        cwd=ROOT,
        env=slurm,
        stdout=subprocess.PIPE,
        text=True,
    )


def test_a_cancelled_array_job_resumes_with_the_same_gradebook(
    course: Course, slurm: dict[str, str]
) -> None:
    for student in STUDENTS:
        course.add_submission(
            student, "Ring.Finds fail" if student in ("s3", "s6") else ""
        )
    assert call(course, "grade", str(course.submissions)) == 0
    expected = (course.out / "gradebook.csv").read_bytes()
    shutil.rmtree(course.out)
    results = course.out / "results"

    job = submit_job(slurm, course)
    assert job.stdout is not None
    number = job.stdout.readline().strip()
    while not list(results.glob("s?.json")) and job.poll() is None:
        time.sleep(0.05)
    subprocess.run(["scancel", number], env=slurm, check=True)
    job.wait()
    while output_of(slurm, "squeue", "-h"):
        time.sleep(0.05)

    job = submit_job(slurm, course)
    outputs = "".join(p.read_text() for p in sorted(course.root.glob("slurm-*.out")))
    assert job.wait() == 0, outputs
    assert call(course, "collect") == 0
    assert (course.out / "gradebook.csv").read_bytes() == expected
