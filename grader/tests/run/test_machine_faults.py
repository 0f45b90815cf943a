"""Tests fault attribution. An external fault must never lower a grade, and student code
must not be able to avoid a grade by provoking one."""

import json
import os
import signal
import threading
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any, cast

import pytest

from grader.common.errors import GraderError
from grader.results.statuses import BuildStatus, Fault, Verdict
from grader.run import machine_faults, scheduler
from grader.run.build import LARGE_MB, Built, build
from grader.run.judge_process import judge_memory_mb
from grader.sandbox import command_prefix
from grader.sandbox.command_prefix import BUILD_LIMITS, host_limits
from grader.sandbox.process import Completed
from grader.sandbox.slot import LEVELS, Slot, detect
from grader.tests.support.course import Course
from labs.course.jobs import quota_cores
from tests.support import command_lines, write_files

KIT = """\
gcc -c "$4" -o "$2/part.o" || exit 1
gcc "$2/part.o" -o "$2/host" || exit 1
"""
KILLED = (
    b"gcc: fatal error: Killed signal terminated program cc1\ncompilation terminated."
)


@pytest.fixture(scope="module")
def slot(folder: Path, confine: Path) -> Iterator[Slot]:
    with Slot(confine, detect(confine), 0, folder) as slot:
        yield slot


# ---- Builds ----


class ScriptedSlot:
    """Wraps a slot. The first builds return scripted failures, and later builds run
    normally."""

    def __init__(self, slot: Slot, failures: list[Completed]) -> None:
        self.slot, self.failures, self.builds = slot, failures, 0

    def __getattr__(self, name: str) -> object:
        return getattr(self.slot, name)

    def run_build(self, *words: object, **more: object) -> Completed:
        self.builds += 1
        if self.failures:
            return self.failures.pop(0)
        return self.slot.run_build(*words, **more)  # type: ignore[arg-type]


def built_after(slot: Slot, folder: Path, *failures: Completed) -> tuple[Built, int]:
    kit = folder / "kit"
    kit.mkdir()
    (kit / "build-host.sh").write_text(KIT)
    files = {"ring.c": b"int main(void) { return 0; }\n"}
    scripted = ScriptedSlot(slot, list(failures))
    out = folder / "out"
    result = build(cast(Slot, scripted), kit, "lab1", ["ring.c"], files, out)
    return result, scripted.builds


@pytest.mark.parametrize(
    "failure",
    [
        Completed(1, KILLED),
        Completed(-9, b"", "signal 9"),
        Completed(-9, b"", "outside"),
        Completed(2, b"/kit/build-host.sh: 93: Cannot fork\n"),
        Completed(1, b"/kit/build-host.sh: 85: gcc: not found\n"),
        Completed(
            1, b"gcc: fatal error: cannot execute 'cc1': posix_spawnp: No memory\n"
        ),
        Completed(1, b"ring.c:1:10: fatal error: stdio.h: Input/output error\n"),
        Completed(1, b"/usr/bin/ld: final link failed: No space left on device\n"),
        Completed(125, b"confine: cannot fork: Resource temporarily unavailable\n"),
        Completed(1, b"cc1: out of memory allocating 65536 bytes\n"),
    ],
    ids=lambda failure: f"{failure.returncode}-{failure.output[:40]!r}",
)
def test_an_externally_killed_compiler_is_retried(
    slot: Slot, tmp_path: Path, failure: Completed
) -> None:
    """The build is retried once. A second failure is an infrastructure error and is
    never blamed on the student."""
    assert built_after(slot, tmp_path, failure) == (Built(BuildStatus.OK, ""), 2)
    (tmp_path / "again").mkdir()
    built, builds = built_after(slot, tmp_path / "again", failure, failure)
    assert (built.status, builds) == ("infra-error", 2)
    assert built.fault == Fault.EXTERNAL


def test_a_compiler_out_of_memory_is_the_students_fault(
    slot: Slot, tmp_path: Path
) -> None:
    """The OOM killer picks the largest process, so a high peak implicates the code."""
    failure = Completed(1, KILLED, None, 1.0, LARGE_MB)
    built, builds = built_after(slot, tmp_path, failure, failure)
    assert (built.status, builds) == ("compile-error", 2)
    assert f"stopped while using {LARGE_MB} MB of memory" in built.log


@pytest.mark.parametrize(
    "output, status",
    [
        (b"ring.c:3:5: error: expected ';' before 'return'", "compile-error"),
        (b"ring.c:9: undefined reference to `f'", "compile-error"),
        (b"ring.c: 'open' is not defined in the lab's files", "refused"),
        (
            b"ring.c:7: inline assembly is not allowed; use standard C instead",
            "refused",
        ),
    ],
)
def test_an_error_in_the_code_is_not_retried(
    slot: Slot, tmp_path: Path, output: bytes, status: str
) -> None:
    code = 1 if status == "compile-error" else 2
    built, builds = built_after(slot, tmp_path, Completed(code, output))
    assert (built, builds) == (Built(BuildStatus(status), output.decode()), 1)


def test_rebuilding_the_kit_during_a_build_costs_no_points(
    slot: Slot, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """While make rewrites one of the kit's objects, the linker cannot find the symbols
    that the object defines."""
    missing = Completed(1, b"ring.c:9: undefined reference to `env_send'")
    run = ScriptedSlot.run_build

    def while_make_runs(self: ScriptedSlot, *args: Any, **named: Any) -> Completed:
        (named["kit"] / "env.o").write_text("x" * self.builds)
        return run(self, *args, **named)

    monkeypatch.setattr(ScriptedSlot, "run_build", while_make_runs)
    assert built_after(slot, tmp_path, missing) == (Built(BuildStatus.OK, ""), 2)
    (tmp_path / "again").mkdir()
    built, builds = built_after(slot, tmp_path / "again", missing, missing)
    assert (built.status, builds) == ("infra-error", 2)
    assert "the kit was rebuilt" in built.log


def test_a_killed_tool_is_detected(slot: Slot, tmp_path: Path) -> None:
    """Sends a real SIGKILL from outside the sandbox."""
    mark = f"77{os.getpid()}"

    def kill_tool() -> None:
        for _ in range(3000):
            for pid, line in command_lines().items():
                if line == f"sleep\0{mark}\0".encode():
                    os.kill(pid, signal.SIGKILL)
                    return
            time.sleep(0.01)

    thread = threading.Thread(target=kill_tool)
    thread.start()
    result = slot.run_build(
        ["/bin/sh", "-c", f"exec sleep {mark}"],
        kit=tmp_path,
        files={},
        out=tmp_path / "out",
    )
    thread.join()
    assert (result.returncode, result.reason) == (-signal.SIGKILL, "signal 9")


# ---- The machine's health check ----


def test_a_healthy_machine_passes_the_check(slot: Slot, tmp_path: Path) -> None:
    assert machine_faults.check_memory(slot, tmp_path, 8) is None


def test_a_host_may_use_the_labs_heap_limit(
    slot: Slot, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The lab's heap limit applies even if it exceeds the sandbox's default limit. The
    test scales both limits down."""
    monkeypatch.setattr(
        command_prefix,
        "HOST_LIMITS",
        replace(command_prefix.HOST_LIMITS, memory_mb=100),
    )
    assert machine_faults.check_memory(slot, tmp_path, 250) is None
    # Lower the limit below the amount that the program allocates.
    monkeypatch.setattr(command_prefix, "HOST_HEADROOM_MB", -400)
    output = machine_faults.check_memory(slot, tmp_path, 250)
    assert output is not None and "cannot run with 250 MB of memory (memory)" in output


@pytest.mark.parametrize("level", LEVELS)
def test_the_memory_limit_applies_to_a_short_lived_host(
    folder: Path, confine: Path, tmp_path: Path, level: str
) -> None:
    """The program usually exits before the supervisor's first poll."""
    try:
        detected = detect(confine, level)
    except GraderError as error:
        pytest.skip(str(error))
    limits = replace(command_prefix.HOST_LIMITS, memory_mb=12)
    with Slot(confine, detected, 1, folder) as slot:
        assert machine_faults.check_memory(slot, tmp_path, 16) is None
        for _ in range(5):
            result = slot.run_host(Path("memory"), limits)
            assert (result.returncode, result.reason) == (-signal.SIGKILL, "memory")


def test_memory_limits_scale_with_the_heap_limit() -> None:
    assert host_limits(512) == command_prefix.HOST_LIMITS
    assert host_limits(4096).memory_mb == 2 * 4096 + 1024
    assert judge_memory_mb(4096) > 9 * 4096
    assert BUILD_LIMITS.memory_mb > LARGE_MB


# ---- Grades ----


def test_a_host_that_is_killed_once_costs_no_points(course: Course) -> None:
    course.add_submission("ada", f"Ring.Finds once {course.root / 'flag'}")
    assert course.grade().results["ada"].score == 70


@pytest.mark.parametrize("action", ["ended", "killed"])
def test_a_test_that_is_always_killed_gets_no_points(
    course: Course, action: str
) -> None:
    """Student code must not be able to avoid a bad grade by getting itself killed."""
    course.add_submission("ada", f"Ring.Finds {action}")
    ada = course.grade().results["ada"]
    assert (ada.complete, ada.score) == (True, 60)
    test = ada.test("Ring.Finds")
    assert test is not None and machine_faults.STUDENT_AT_FAULT in test.text


@pytest.mark.parametrize(
    "script", ["Ring.Finds ended", "Ring.Finds killed", "build ends"]
)
def test_a_faulty_machine_records_no_grade(course: Course, script: str) -> None:
    marker_file = course.root / "kit/sick-machine"
    marker_file.write_text("no memory")
    course.add_submission("ada", script)
    ada = course.grade().results["ada"]
    assert (ada.complete, ada.status) == (False, "infra-error")
    assert "This machine is at fault: no memory" in ada.note


def test_a_build_that_is_always_killed_is_the_students_fault(course: Course) -> None:
    course.add_submission("ada", "build ends")
    ada = course.grade().results["ada"]
    assert (ada.complete, ada.score) == (True, 0)
    assert ada.build is not None and ada.build.status == "compile-error"
    assert machine_faults.BUILD_AT_FAULT in ada.build.log


@pytest.mark.parametrize("script", ["Ring.Finds ended", "build ends"])
def test_a_stored_error_without_a_fault_costs_no_points(
    course: Course, script: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Earlier releases did not record faults, so their errors do not count as a first
    occurrence."""
    monkeypatch.setattr(scheduler, "INFRA_TRIES", 1)
    course.add_submission("ada", script)
    assert course.grade().results["ada"].status == "infra-error"
    path = course.out / "results/ada.json"
    table = json.loads(path.read_text())
    faults = [each.pop("fault", None) for each in (table["build"], *table["tests"])]
    assert faults.count("external") == 1
    path.write_text(json.dumps(table))
    assert course.grade().results["ada"].status == "infra-error"
    assert course.grade().results["ada"].status == "graded"


def test_a_repeated_kit_fault_is_never_blamed_on_the_student(course: Course) -> None:
    course.add_submission("ada", "Ring.Finds infra")
    for _ in range(2):
        test = course.grade().results["ada"].test("Ring.Finds")
        assert test is not None
        assert (test.verdict, test.fault) == (Verdict.INFRA_ERROR, Fault.KIT)


@pytest.mark.parametrize(
    "files, is_busy",
    [
        ({}, False),
        ({"cpu.max": b"max 100000"}, False),
        ({"cpu.max": b"50000 100000"}, True),
        ({"cpu.max": b"100000 100000"}, True),
        ({"cpu.max": b"200000 100000"}, False),
        ({"slice/cpu.max": b"50000 100000", "slice/job/cpu.max": b"max 1000"}, True),
        ({"other/cpu.max": b"50000 100000"}, False),
        ({"cpu/cpu.cfs_quota_us": b"-1", "cpu/cpu.cfs_period_us": b"100000"}, False),
        ({"cpu/cpu.cfs_quota_us": b"50000", "cpu/cpu.cfs_period_us": b"100000"}, True),
    ],
)
def test_a_cpu_quota_can_make_a_machine_busy(tmp_path, monkeypatch, files, is_busy):
    write_files(tmp_path, {"proc/self/cgroup": b"1:cpu:/docker/1\n0::/slice/job\n"})
    write_files(tmp_path / "sys/fs/cgroup", files)
    cores = quota_cores(str(tmp_path))
    monkeypatch.setattr(machine_faults, "quota_cores", lambda: cores)
    monkeypatch.setattr("os.sched_getaffinity", lambda _: range(8))
    monkeypatch.setattr("os.getloadavg", lambda: (3, 3, 3))
    assert machine_faults.is_busy() == is_busy
