"""Checks that the values of make variables reach the programs unchanged."""

import json
import os
import re
import shlex
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.support import ROOT

# Contains the characters that are special to make, the shell or an option parser.
SPECIAL = """-O'Neil's "1 2" $a$(b)${c} `d` #e %f *?[g]~ \\h; i & j | <k> \\"""
CLEAN = {name: os.environ[name] for name in ("PATH", "HOME") if name in os.environ}

OPTIONS = [
    ("cluster", "DATA", "--data={}"),
    ("cluster", "N", "--n={}"),
    ("grade LAB=lab1", "SUBMISSIONS", "--submissions={}"),
    ("grade LAB=lab1", "SEED", "--seed={}"),
    ("regrade", "LAB", "--lab={}"),
    ("handout", "LAB", "--lab={}"),
    ("new-lab", "NAME", "{}"),
    ("test-lab2", "SEED", "--seed={}"),
    ("test-lab2", "PEERS", "--peers={}"),
    ("test-lab2", "NEMESIS", "--nemesis={}"),
    ("search-lab3", "T", "--gtest_filter={}"),
    ("trace-lab2", "T", "{}"),
    ("debug-lab2", "CASE", "{}"),
    ("break-nodes", "PROGRAM", "--program={}"),
    ("fuzz", "FUZZ", "--only={}"),
    ("shop", "DAY", "--day={}"),
]


@pytest.mark.parametrize("by", ["command", "environment"])
@pytest.mark.parametrize(("target", "name", "option"), OPTIONS)
def test_a_variable(target: str, name: str, option: str, by: str) -> None:
    given = [f"{name}={SPECIAL}"] if by == "command" else []
    output = subprocess.run(
        ["make", "-n", *target.split(), *given],
        cwd=ROOT,
        env=CLEAN if given else CLEAN | {name: SPECIAL},
        capture_output=True,
        text=True,
        check=True,
    ).stdout
    assert option.format(SPECIAL) in shlex.split(output, comments=False)


def test_the_program_receives_the_value_unchanged(tmp_path: Path) -> None:
    """Checks the arguments that a program actually receives, because make runs simple
    commands without a shell."""
    program = tmp_path / "program"
    program.write_text(
        "#!/usr/bin/python3\nimport json, sys\nprint(json.dumps(sys.argv[1:]))\n"
    )
    program.chmod(0o755)
    command = ["make", "new-lab", f"PY={program}", f"NAME={SPECIAL}"]
    output = subprocess.run(
        command, cwd=ROOT, env=CLEAN, capture_output=True, text=True, check=True
    )
    assert json.loads(output.stdout) == ["-m", "labs.course.new_lab", SPECIAL]


def test_src_may_contain_special_characters(tmp_path: Path) -> None:
    folder = tmp_path / SPECIAL
    folder.mkdir()
    wrong = (ROOT / "starter/ring.c").read_text().replace("DYN_ETODO", "DYN_EINVAL")
    (folder / "ring.c").write_text(wrong)
    command = ["make", "test-lab1", f"SRC={folder}", "T=Placement.RingsShareNoState"]
    linked = set(ROOT.glob("build/linked/*"))
    try:
        result = subprocess.run(
            command, cwd=ROOT, env=CLEAN, capture_output=True, text=True, check=False
        )
    finally:
        for link in set(ROOT.glob("build/linked/*")) - linked:
            link.unlink()
            shutil.rmtree(ROOT / f"build/hosts/build_linked_{link.name}")
    assert "0 passed, 1 failed" in result.stdout, result.stdout + result.stderr
    # The printed command for rerunning the test must use the same source directory.
    again = re.search(r"Again +(make .*)", result.stdout)
    assert again and f"SRC={folder}" in shlex.split(again[1])
