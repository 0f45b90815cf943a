"""Tests that a new lab can be added without changing any existing file.

The tests add a sixth lab to a copy of the project, and check that it can be built,
tested, graded and packaged, and that its mutants are caught.
"""

from __future__ import annotations

import hashlib
import json
import re
import shutil
from pathlib import Path

import pytest

from tests.builds import build_host, copy_objects
from tests.kit.journeys.clone import clean_clone
from tests.support import PYTHON, make, run, write_files

STEPS = "build/steps.txt"  # the output of make new-lab


def files_of(project: Path) -> dict[str, str]:
    """Returns the MD5 digest of every file outside build/."""
    return {
        path.relative_to(project).as_posix(): hashlib.md5(path.read_bytes()).hexdigest()
        for path in project.rglob("*")
        if path.is_file() and path.relative_to(project).parts[0] != "build"
    }


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns a copy of the project and its build outputs, with a sixth lab added."""
    copy = clean_clone(tmp_path_factory.mktemp("sixth") / "project")
    copy_objects(copy, judges=True)
    before = files_of(copy)
    (copy / STEPS).write_text(make(copy, "new-lab", "NAME=leases"))
    after = files_of(copy)
    assert {name: after[name] for name in before} == before, "an existing file changed"
    assert 15 <= len(after) - len(before) <= 20
    for name in after.keys() - before.keys():  # a real lab replaces the sample test
        text = (copy / name).read_text()
        (copy / name).write_text(text.replace("IsMoreThanHalf", "Overlaps"))
    make(copy, "-j2", "build/judge/lab6-public", "build/judge/lab6-hidden")
    return copy


def test_new_lab_can_be_tested(project: Path) -> None:
    assert "2 passed, 0 failed" in make(project, "test-lab6")
    starter = make(project, "test-lab6", "SRC=starter", status=2)
    assert "0 of  2 tests pass  (worth 100 points)" in starter
    run(PYTHON, "-m", "grader", "check", "--strict", "--lab", "lab6", cwd=project)


def test_former_include_paths_work(project: Path) -> None:
    former = """api/graded_test base/options cases/choices cluster/proxy contract
        host/session host_process interpreter/show launcher/console refusals
        report/verdict runner/runner scenario/real_test script/syntax soak/random_load
        trace/reader trial world/monitors/monitor world/world report/failure_timeline
        report/timeline_lines trace/terminal_text""".split()
    headers = [f"harness/{name}.h" for name in former]
    headers += ["check/causal.h", "check/regular.h", "simulator/world.h"]
    headers += ["lab2-quorum/worlds_model.h", "lab1-ring/twin_model.h"]
    source = project / "tests/former.cc"
    source.write_text("".join(f'#include "{name}"\n' for name in headers))
    make(project, "build/judge/former.o")


def test_new_lab_can_be_graded(project: Path) -> None:
    for student in ("starter", "solution"):
        (project / "class" / student).mkdir(parents=True)
        shutil.copy(project / student / "leases.c", project / "class" / student)
    make(project, "grade", "LAB=lab6", "SUBMISSIONS=class")
    grades = project / "build/grades/lab6"
    results = (json.loads(path.read_text()) for path in grades.glob("results/*.json"))
    scores = {result["student"]["name"]: result["score"] for result in results}
    assert scores == {"starter": 0, "solution": 100}


def test_a_missing_function_of_new_lab_is_blamed_on_its_file(project: Path) -> None:
    source, out = project / "build/empty/leases.c", project / "build/empty/out"
    write_files(source.parent, {source.name: b"typedef int unfinished;"})
    make(project, "kit")
    built = build_host("lab6", [source], out, project / "build/kit")
    assert "leases.c: 'leases_majority' is not defined; " in built.stderr
    assert (out / "culprits").read_text() == "leases.c\n"


def test_mutants_of_new_lab_are_caught(project: Path) -> None:
    mutants = "tests/verdicts/mutants"
    pytest_ = [PYTHON, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-k", "lab6"]
    output = run(*pytest_, f"{mutants}/test_mutants.py", cwd=project)
    assert "passed" in output


def test_the_printed_commands_work(project: Path) -> None:
    report, starter = re.findall(r".* -m pytest .*", (project / STEPS).read_text())
    example = project / "handouts/examples/lab6-failure.txt"
    make(project, "test-lab6")
    run("sh", "-c", report, cwd=project)
    text = example.read_text()
    assert text.startswith("  FAIL  majority  Majority.Overlaps\n")
    assert "Expected  2\n" in text
    example.write_text(text.replace("Overlaps", "FormerName"))
    run("sh", "-c", report, cwd=project)
    assert example.read_text() == text

    output = run("sh", "-c", starter, cwd=project, status=1)
    assert re.search(r"leases\.c [0-9a-f]{16}\n", output)


def test_new_lab_can_be_packaged(project: Path) -> None:
    build = ["handouts/build.py", "tarball", "--lab", "lab6", "--out", "build/handout"]
    run(PYTHON, *build, cwd=project)
    run("tar", "-xf", "build/handout/dynamo-lab6.tar.gz", cwd=project)
    package = project / "dynamo-lab6"
    assert "make test-lab6" in make(package, "help")
    assert (package / "starter/leases.c").is_file()
