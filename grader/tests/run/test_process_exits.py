"""Tests that the real kit and judge diagnose crashes of student code correctly at every
sandbox level. Levels that this machine does not support are skipped."""

import importlib
import json
import subprocess
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from grader.common.errors import GraderError
from grader.common.paths import judge_path
from grader.run.build import build
from grader.results.statuses import Fault
from grader.sandbox.command_prefix import host_limits
from grader.sandbox.slot import LEVELS, Slot, detect
from labs.course.lab import ROOT, with_split
from labs.course.lab_loader import find_lab, load_lab
from tests.builds import KIT, kit_without_rules

bad_ring: Any = importlib.import_module("tests.kit.judge.bad_ring")

PRINTS = """
    printf("to stdout %d\\n", ZERO);
    fprintf(stderr, "to stderr %.1f\\n", 1.5 + ZERO);
    perror("an error");"""
FAULTS = {
    "aborts": "abort();",
    "fails_an_assertion": "assert(ZERO == 1);",
    "prints_and_aborts": PRINTS + "abort();",
    "traps": "__builtin_trap();",
    "prints_and_goes_on": PRINTS,
    "sorts_much": """
    size_t count = 100000;
    int *many = malloc(count * sizeof *many);
    for (size_t i = 0; many != NULL && i < count; i++)
        many[i] = (int)((count - i) * 7919 % count);
    if (many != NULL)
        qsort(many, count, sizeof *many, by_value);
    free(many);""",
}
ABORTED = (
    "the code was killed by signal 6 (Aborted): "
    "it called abort() or failed an assertion"
)
EXPECTED = {
    "aborts": (ABORTED,),
    "fails_an_assertion": (
        ABORTED,
        "ring.c:",
        "fails_an_assertion: Assertion `ZERO == 1' failed.",
    ),
    "prints_and_aborts": (ABORTED, "to stdout 0", "to stderr 1.5", "an error: "),
    "traps": (
        "the code was killed by signal 4 (Illegal instruction): "
        "it called __builtin_trap()",
    ),
    # In these cases, system calls made internally by the C library must not be reported
    # as violations. The test continues until it reaches a function that the faulty ring
    # does not implement.
    "prints_and_goes_on": ("-> DYN_ENOENT", "to stderr 1.5"),
    "sorts_much": ("-> DYN_ENOENT",),
}
BY_VALUE = """
static int by_value(const void *a, const void *b)
{
    return *(const int *)a - *(const int *)b;
}
"""

Diagnose = Callable[[str], str]


@pytest.fixture(scope="module", params=LEVELS)
def diagnose(request: pytest.FixtureRequest, folder: Path) -> Iterator[Diagnose]:
    """Yields a function that returns the judge's failure message for a faulty ring."""
    confine = ROOT / "build/confine"
    try:
        level = detect(confine, request.param)
    except GraderError as error:
        pytest.skip(str(error))
    root = folder / level.name
    source = root / "source"
    source.mkdir(parents=True)
    root.chmod(0o711)
    text = bad_ring.source(FAULTS)
    text = text.replace(bad_ring.HEAD, bad_ring.HEAD + BY_VALUE)
    with Slot(confine, level, 0, root) as slot:
        out = Path("host")
        kit = kit_without_rules()  # the faults need inline assembly
        built = build(slot, kit, "lab1", ["ring.c"], {"ring.c": text.encode()}, out)
        assert built.status == "ok", built.log
        host = slot.host_file(out)
        program = host.read_bytes()
        flags = slot.host_flags(out, host_limits(512))

        def run_judge(fault: str) -> str:
            bad_ring.committing(program, 1 + list(FAULTS).index(fault), host)
            judged = bad_ring.judge(
                flags[0].partition("=")[2],
                bad_ring.LEAVE,
                *flags[1:],
                results=root / f"{fault}.jsonl",
            )
            assert judged.result["verdict"] == "failed", judged.message
            return str(judged.message)

        yield run_judge


@pytest.mark.parametrize("fault", FAULTS)
def test_a_crash_is_diagnosed_correctly(diagnose: Diagnose, fault: str) -> None:
    message = diagnose(fault)
    for fragment in EXPECTED[fault]:
        assert fragment in message
    assert "system call" not in message


def test_a_killed_host_is_an_external_fault(tmp_path: Path) -> None:
    """machine_faults.py relies on the judge to report an external fault."""
    own_ids = "raw(SYS_getpid, 0, 0, 0, 0), raw(SYS_gettid, 0, 0, 0, 0)"
    kills = f"raw(SYS_tgkill, {own_ids}, 9, 0);"
    text = bad_ring.source({"is_killed": kills})
    built = bad_ring.compile_host(tmp_path, text, rules=False)
    assert built.returncode == 0, built.stderr
    program = (tmp_path / "out/host").read_bytes()
    host = bad_ring.committing(program, 1, tmp_path / "host")
    judged = bad_ring.judge(host, results=tmp_path / "results")
    assert judged.result["verdict"] == "infra-error"
    assert judged.result["fault"] == Fault.EXTERNAL
    assert "signal 9 (Killed)" in judged.message


@pytest.mark.thorough(only=True)
def test_a_large_cluster_runs_in_the_reduced_sandbox(folder: Path) -> None:
    """All nodes run as the same user, so they share one process limit."""
    confine = ROOT / "build/confine"
    lab = load_lab(find_lab("lab4"))
    test = "Views.ConvergeInLargeClusters"
    with Slot(confine, detect(confine, "reduced"), 1, folder) as slot:
        out, results = Path("host"), folder / "results"
        names = [*lab.files, *lab.needs]
        paths = with_split(ROOT / "solution", names)
        files = {name: path.read_bytes() for name, path in paths.items()}
        built = build(slot, KIT, lab.id, names, files, out)
        assert built.status == "ok", built.log
        judge = str(judge_path(ROOT / "build/judge", lab, "hidden"))
        flags = slot.host_flags(out, host_limits(lab.limits.heap_mb))
        arguments = [
            f"--lab={lab.path}",
            f"--results={results}",
            f"--gtest_filter={test}",
        ]
        subprocess.run([judge, *flags, *arguments, "--quiet"], check=False)
    (line,) = results.read_text().splitlines()
    assert json.loads(line)["verdict"] == "passed", json.loads(line)["message"]
