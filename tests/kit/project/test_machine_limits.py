"""Tests how the kit adapts to a machine's limits and to an old compiler."""

import os

import pytest

from tests.support import ROOT, minimal_environment, run, write_files

SCRIPTS = ROOT / "labs/framework/scripts"
LIMIT = "Max processes             64                   {}                  processes"
CGROUP, GB = "sys/fs/cgroup", 1 << 30
THREADS = {f"proc/7/task/{number}/stat": "" for number in range(250)}


def v1_quota(quota_us: int) -> dict[str, int]:
    prefix = f"{CGROUP}/cpu,cpuacct/job/cpu.cfs"
    return {f"{prefix}_quota_us": quota_us, f"{prefix}_period_us": 100000}


MACHINES = {
    "nothing is known": (32, {}),
    "no limit": (
        32,
        {"proc/self/limits": LIMIT.format("unlimited"), f"{CGROUP}/a/pids.max": "max"},
    ),
    "little memory": (4, {"proc/meminfo": "MemAvailable:    4000000 kB"}),
    "few processes": (1, {"proc/self/limits": LIMIT.format(100)}),
    "processes in use": (3, {"proc/self/limits": LIMIT.format(1024), **THREADS}),
    "container": (2, {f"{CGROUP}/memory.max": 2 * GB}),
    "cgroup v1": (3, {f"{CGROUP}/memory/job/memory.limit_in_bytes": 3 * GB}),
    "memory.high": (2, {f"{CGROUP}/a/memory.high": 2 * GB}),
    "no CPU quota": (32, {f"{CGROUP}/cpu.max": "max 100000", **v1_quota(-1)}),
    "CPU quota": (2, {f"{CGROUP}/cpu.max": "250000 100000"}),
    "half a CPU": (1, {f"{CGROUP}/a/b/cpu.max": "50000 100000"}),
    "lower quota in a parent": (
        3,
        {f"{CGROUP}/a/cpu.max": "150000 50000", f"{CGROUP}/a/b/cpu.max": "800 100"},
    ),
    "CPU quota of cgroup v1": (4, v1_quota(400000)),
    "user slice": (2, {f"{CGROUP}/a/pids.max": 700, f"{CGROUP}/a/pids.current": 150}),
}


@pytest.mark.parametrize("machine", MACHINES)
def test_the_default_jobs_fit_a_machine_with_32_cores(tmp_path, machine):
    jobs, files = MACHINES[machine]
    if files:
        groups = "4:memory:/job\n2:cpu,cpuacct:/job\n0::/a/b"
        files = {"proc/self/cgroup": groups, **files}
    write_files(tmp_path, {name: f"{text}\n".encode() for name, text in files.items()})
    environment = os.environ | {"OMP_NUM_THREADS": "32"}  # nproc obeys this variable
    assert (
        run("sh", SCRIPTS / "default-jobs.sh", tmp_path, env=environment) == f"{jobs}\n"
    )


def test_a_judge_that_cannot_be_executed_gets_one_message(tmp_path):
    (tmp_path / "judge").touch()
    output = run(
        "sh", SCRIPTS / "run-judges.sh", "A.B", tmp_path / "judge", "--", status=3
    )
    assert output.startswith("Programs cannot run") and output.count("\n") == 1


@pytest.mark.parametrize("version", ["9", "12", "15.2.0"])
def test_an_old_compiler_gets_one_message(tmp_path, version):
    """The second build has a valid stamp from the first, and an up-to-date object."""
    command = ["make", "-s", f"B={tmp_path}", tmp_path / "kit/obj/base/err.o"]
    run(*command, env=minimal_environment())
    write_files(tmp_path, {"bin/gcc": f"#!/bin/sh\necho {version}\n".encode()})
    (tmp_path / "bin/gcc").chmod(0o755)
    environment = minimal_environment(PATH=f"{tmp_path}/bin:{os.environ['PATH']}")
    output = run(*command, env=environment, status=2)
    assert output.count("need GCC 16 or later") == 1 and "conda" in output
