"""Tests fault attribution. An external fault must never lower a grade, and student code
must not be able to avoid a grade by provoking one."""

from __future__ import annotations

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

from grader.grading import machine_faults, scheduler
from grader.grading.build import LARGE_MB, Built, build
from grader.grading.judge_process import judge_memory_mb
from grader.results.statuses import BuildStatus, Fault, Verdict
from grader.sandbox import command_prefix
from grader.sandbox.command_prefix import BUILD_LIMITS, host_limits
from grader.sandbox.process import Completed
from grader.sandbox.slot import Slot, detect
from grader.tests.conftest import Course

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


class Ends:
    """Wraps a slot. The first builds return scripted failures, and later builds run
    normally."""

    def __init__(self, slot: Slot, ends: list[Completed]) -> None:
        self.slot, self.ends, self.builds = slot, ends, 0

    def __getattr__(self, name: str) -> object:
        return getattr(self.slot, name)

    def run_build(self, *words: object, **more: object) -> Completed:
        self.builds += 1
        if self.ends:
            return self.ends.pop(0)
        return self.slot.run_build(*words, **more)  # type: ignore[arg-type]


def built_after(slot: Slot, folder: Path, *ends: Completed) -> tuple[Built, int]:
    kit = folder / "kit"
    kit.mkdir()
    (kit / "build-host.sh").write_text(KIT)
    files = {"ring.c": b"int main(void) { return 0; }\n"}
    there = Ends(slot, list(ends))
    out = folder / "out"
    done = build(cast(Slot, there), kit, "lab1", ["ring.c"], files, out)
    return done, there.builds


@pytest.mark.parametrize(
    "end",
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
    ids=lambda end: f"{end.returncode}-{end.output[:40]!r}",
)
def test_a_compiler_ended_from_outside(
    slot: Slot, tmp_path: Path, end: Completed
) -> None:
    """The build is retried once. A second failure is an infrastructure error and is
    never blamed on the student."""
    assert built_after(slot, tmp_path, end) == (Built(BuildStatus.OK, ""), 2)
    (tmp_path / "again").mkdir()
    built, builds = built_after(slot, tmp_path / "again", end, end)
    assert (built.status, builds) == ("infra-error", 2)
    assert built.fault == Fault.EXTERNAL


def test_a_compiler_that_takes_all_memory_is_the_codes_doing(
    slot: Slot, tmp_path: Path
) -> None:
    """The OOM killer picks the largest process, so a high peak implicates the code."""
    end = Completed(1, KILLED, None, 1.0, LARGE_MB)
    built, builds = built_after(slot, tmp_path, end, end)
    assert (built.status, builds) == ("compile-error", 2)
    assert f"stopped when it held {LARGE_MB} MB of memory" in built.log


@pytest.mark.parametrize(
    "said, status",
    [
        (b"ring.c:3:5: error: expected ';' before 'return'", "compile-error"),
        (b"ring.c:9: undefined reference to `f'", "compile-error"),
        (b"ring.c: it uses 'open', which is in none of the lab's files", "refused"),
        (b"ring.c:7: it has inline assembler; write that in C", "refused"),
    ],
)
def test_a_mistake_is_told_at_once(
    slot: Slot, tmp_path: Path, said: bytes, status: str
) -> None:
    code = 1 if status == "compile-error" else 2
    built, builds = built_after(slot, tmp_path, Completed(code, said))
    assert (built, builds) == (Built(BuildStatus(status), said.decode()), 1)


def test_a_kit_that_is_built_meanwhile_costs_nothing(
    slot: Slot, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """While make rewrites one of the kit's objects, the linker cannot find the symbols
    that the object defines."""
    missing = Completed(1, b"ring.c:9: undefined reference to `env_send'")
    run = Ends.run_build

    def while_make_runs(self: Ends, *args: Any, **named: Any) -> Completed:
        (named["kit"] / "env.o").write_text("x" * self.builds)
        return run(self, *args, **named)

    monkeypatch.setattr(Ends, "run_build", while_make_runs)
    assert built_after(slot, tmp_path, missing) == (Built(BuildStatus.OK, ""), 2)
    (tmp_path / "again").mkdir()
    built, builds = built_after(slot, tmp_path / "again", missing, missing)
    assert (built.status, builds) == ("infra-error", 2)
    assert "the kit was built anew" in built.log


def test_a_killed_tool_is_seen(slot: Slot, tmp_path: Path) -> None:
    """Sends a real SIGKILL from outside the sandbox."""
    mark = f"77{os.getpid()}"

    def end_it() -> None:
        for _ in range(3000):
            for path in Path("/proc").glob("[0-9]*/cmdline"):
                try:
                    if path.read_bytes() == b"sleep\0" + mark.encode() + b"\0":
                        os.kill(int(path.parent.name), signal.SIGKILL)
                        return
                except OSError:
                    pass
            time.sleep(0.01)

    thread = threading.Thread(target=end_it)
    thread.start()
    done = slot.run_build(
        ["/bin/sh", "-c", f"exec sleep {mark}"],
        kit=tmp_path,
        files={},
        out=tmp_path / "out",
    )
    thread.join()
    assert (done.returncode, done.reason) == (-signal.SIGKILL, "signal 9")


# ---- The machine's health check ----


def test_a_machine_that_works_has_no_trouble(slot: Slot, tmp_path: Path) -> None:
    assert machine_faults.trouble(slot, tmp_path, 8) is None


def test_a_missing_tool_is_the_machines(
    slot: Slot, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(machine_faults, "SCRIPT", "no-such-compiler trial.c")
    said = machine_faults.trouble(slot, tmp_path, 8)
    assert said is not None and "no-such-compiler: not found" in said


def test_a_host_may_hold_what_the_lab_says(
    slot: Slot, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The lab's heap limit applies even if it exceeds the sandbox's default limit. The
    test scales both limits down."""
    monkeypatch.setattr(
        command_prefix,
        "HOST_LIMITS",
        replace(command_prefix.HOST_LIMITS, memory_mb=100),
    )
    assert machine_faults.trouble(slot, tmp_path, 250) is None
    # Lower the limit below the amount that the program allocates.
    monkeypatch.setattr(command_prefix, "HOST_SPARE_MB", -400)
    said = machine_faults.trouble(slot, tmp_path, 250)
    assert said is not None and "cannot run with 250 MB of memory (memory)" in said


def test_limits_follow_the_lab() -> None:
    assert host_limits(512) == command_prefix.HOST_LIMITS
    assert host_limits(4096).memory_mb == 2 * 4096 + 1024
    assert judge_memory_mb(4096) > 9 * 4096
    assert BUILD_LIMITS.memory_mb > LARGE_MB


# ---- Grades ----


def test_a_host_that_is_ended_once_costs_nothing(course: Course) -> None:
    course.hand_in("ada", f"Ring.Finds once {course.root / 'flag'}")
    assert course.grade().results["ada"].score == 70


@pytest.mark.parametrize("word", ["ended", "killed"])
def test_a_test_that_ends_each_time_gets_no_points(course: Course, word: str) -> None:
    """Otherwise code could avoid a bad grade by getting itself killed."""
    course.hand_in("ada", f"Ring.Finds {word}")
    ada = course.grade().results["ada"]
    assert (ada.complete, ada.score) == (True, 60)
    test = ada.test("Ring.Finds")
    assert test is not None and machine_faults.OWN in test.message


@pytest.mark.parametrize(
    "script", ["Ring.Finds ended", "Ring.Finds killed", "build ends"]
)
def test_a_machine_at_fault_gives_no_grade(course: Course, script: str) -> None:
    sick = course.root / "kit/sick-machine"
    sick.write_text("no memory")
    course.hand_in("ada", script)
    ada = course.grade().results["ada"]
    assert (ada.complete, ada.status) == (False, "infra-error")
    assert "This machine is at fault: no memory" in ada.note


def test_a_build_that_ends_each_time_is_the_codes(course: Course) -> None:
    course.hand_in("ada", "build ends")
    ada = course.grade().results["ada"]
    assert (ada.complete, ada.score) == (True, 0)
    assert ada.build is not None and ada.build.status == "compile-error"
    assert machine_faults.OWN in ada.build.log


@pytest.mark.parametrize("script", ["Ring.Finds ended", "build ends"])
def test_a_stored_error_without_a_fault_costs_no_points(
    course: Course, script: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Earlier releases did not record faults, so their errors do not count as a first
    occurrence."""
    monkeypatch.setattr(scheduler, "INFRA_TRIES", 1)
    course.hand_in("ada", script)
    assert course.grade().results["ada"].status == "infra-error"
    path = course.out / "results/ada.json"
    table = json.loads(path.read_text())
    faults = [each.pop("fault", None) for each in (table["build"], *table["tests"])]
    assert faults.count("external") == 1
    path.write_text(json.dumps(table))
    assert course.grade().results["ada"].status == "infra-error"
    assert course.grade().results["ada"].status == "graded"


def test_a_repeated_fault_of_the_kit_is_never_the_students(course: Course) -> None:
    course.hand_in("ada", "Ring.Finds infra")
    for _ in range(2):
        test = course.grade().results["ada"].test("Ring.Finds")
        assert test is not None
        assert (test.verdict, test.fault) == (Verdict.INFRA_ERROR, Fault.KIT)
