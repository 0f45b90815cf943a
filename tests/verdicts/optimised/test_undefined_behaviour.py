"""Checks that code which passes the tests also works when it is optimised."""

import os
import re
import shutil
from pathlib import Path

import pytest

from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.builds import build_host
from tests.support import ROOT, run
from tests.verdicts import workbench
from tests.verdicts.optimised.tolerated import TOLERATED

pytestmark = pytest.mark.thorough

LAB = lab_of("lab1")
TEST = "RingLeave.RejectsNonMembers"


HELPERS = """
#include <assert.h>
enum side { LEFT, RIGHT };
void die(void) { abort(); }
"""
SWITCH = "switch ((enum side)a) { case LEFT: return 0; case RIGHT: return 1; }"
# Bodies of `int f(int a)` that return 1 if `a` is 1.
ACCEPTED = [
    "if (a) return 1; assert(0);",
    'if (a) return 1; assert(!"unreachable");',
    "for (;;) if (a) return 1;",
    "while (true) { int b[2] = {a}; switch (b[0]) { default: return 1; } } a++;",
    SWITCH + " abort();",
    SWITCH + " unreachable();",
]
REJECTED = [
    SWITCH,
    "if (a) return 1; die();",
    "for (int i = 0; i < 5; i++) if (i == a) return i;",
    "if (!a) return; return 1;",
    '\n#pragma GCC diagnostic ignored "-Wreturn-type"\nif (a) return 1;',
    'if (a) return 1;\n# 1 "/usr/include/stdio.h" 3',
]
MAIN = """#include "dynamo/ring.h"
int main(void) { struct ring *r; ring_open(&r, &(struct ring_config){0}); }
"""


def functions(bodies: list[str]) -> str:
    text = "".join(f"int f{i}(int a) {{\n{b}\n}}\n" for i, b in enumerate(bodies))
    calls = " && ".join(f"f{i}(1) == 1" for i in range(len(bodies)))
    return f"{HELPERS}{text}static bool works(void) {{ return {calls}; }}\n"


def build(folder: Path, text: str, status: int = 0, **variables: str) -> str:
    """Builds the reference ring.c with `text` appended, and patches ring_open to abort
    unless works() returns true."""
    check = r"static bool works(void);\n\1    if (!works())\n        abort();\n"
    ring = re.sub(r"(?m)^(int ring_open\([^)]*\)\n\{\n)", check, whole("ring.c"))
    (folder / "ring.c").write_text(ring + text)
    built = build_host(LAB.id, [folder / "ring.c"], folder, **variables)
    assert built.returncode == status, built.stderr
    return built.stderr


def failure(folder: Path) -> str:
    result = workbench.judge(LAB, folder, [TEST])[TEST]
    return "" if result.verdict == "passed" else result.message


def run_optimised(folder: Path) -> None:
    """Compiles the host's sources with optimisation, and calls ring_open."""
    script = "labs/framework/scripts/compile-unsanitized.sh"
    texts = folder.glob("compiled/*.o.i")
    objects = run("sh", script, folder / "plain", "-O2", "-w", "--", *texts).split()
    (folder / "main.c").write_text(MAIN)
    inputs = [folder / "main.c", *objects, *ROOT.glob("labs/framework/base/*.c")]
    options = ["-w", "-Wl,--gc-sections", "-Ilabs/include", "-Ilabs/framework"]
    run("gcc", *options, "-o", folder / "main", *inputs, "-lcrypto", "-lm")
    run(folder / "main")


def test_functions_that_cannot_reach_their_end_are_accepted(tmp_path: Path) -> None:
    build(tmp_path, functions(ACCEPTED))
    assert failure(tmp_path) == ""


@pytest.mark.parametrize("body", REJECTED)
def test_a_missing_return_is_an_error(tmp_path: Path, body: str) -> None:
    output = build(tmp_path, functions([body]), status=1)
    assert re.search(r"error: .*return-(type|mismatch)\]", output), output


def test_warnings_precede_the_verdict_on_every_run(tmp_path: Path) -> None:
    unused = "".join(f"static int unused{i};\n" for i in range(9))
    text = unused + "static bool works(void) { return -1 < sizeof(int) || 1; }\n"
    for _ in range(2):
        build(tmp_path, text)
    command = [workbench.judge_of(LAB, "public"), f"--host={tmp_path}/host"]
    command += [f"--lab={LAB.path}", f"--gtest_filter={TEST}", f"--steps={tmp_path}/f"]
    title, first, _, _, verdict = run(*command).splitlines()[-5:]
    assert f"10 compiler warnings (full text in {tmp_path}/warnings)" in title
    assert re.match(r" +ring\.c:\d+:\d+: comparison of integer", first)
    assert verdict == "1 passed, 0 failed"


@pytest.mark.parametrize(
    ("body", "message"),
    [
        pytest.param("char *p; return *p;", "SEGV", id="uninitialised"),
        pytest.param(
            "int *p; { int a = 1; p = &a; } return *p;", "out of scope", id="expired"
        ),
    ],
)
def test_the_tests_catch_it(tmp_path: Path, body: str, message: str) -> None:
    build(tmp_path, f"static bool works(void) {{ {body} }}\n")
    assert message in failure(tmp_path)


def test_what_the_tests_tolerate_works_when_optimised(tmp_path: Path) -> None:
    build(tmp_path, TOLERATED)
    assert failure(tmp_path) == ""
    run_optimised(tmp_path)


@pytest.mark.parametrize("tool", ["awk", "readelf", "objcopy", "nm"])
def test_a_broken_tool_is_not_a_build_error(tmp_path: Path, tool: str) -> None:
    (tmp_path / tool).symlink_to(str(shutil.which("false")))
    text = "int rand(void); static bool works(void) { return rand(); }\n"
    output = build(tmp_path, text, status=3, PATH=f"{tmp_path}:{os.environ['PATH']}")
    assert re.search(rf"build-host\.sh: {tool}\b.* failed", output)
