"""Tests that a new lab can be added without changing any existing file.

The tests add a lab of each kind to a copy of the project: lab 6 has a function, and
lab 7 a protocol. They check that the labs can be built, tested, graded and packaged,
and that their mutants are caught.
"""

import hashlib
import json
import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from labs.course import lab_files, new_lab
from labs.course.errors import UserError
from labs.course.lab_loader import all_labs
from tests.builds import build_host, copy_objects
from tests.kit.journeys.clone import clean_clone
from tests.support import PYTHON, ROOT, make, minimal_environment, run, write_files
from tests.terminal import run_at_terminal

pytestmark = pytest.mark.skipif(len(all_labs()) > 5, reason="lab 6 already exists")

PAGE = ROOT / "labs/authoring.md"


def files_of(project: Path) -> dict[str, str]:
    """Returns the MD5 digest of every file outside build/."""
    return {
        path.relative_to(project).as_posix(): hashlib.md5(path.read_bytes()).hexdigest()
        for path in project.rglob("*")
        if path.is_file() and path.relative_to(project).parts[0] != "build"
    }


@pytest.fixture(scope="module")
def project(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Returns a copy of the project and its build outputs, with two labs added."""
    copy = clean_clone(tmp_path_factory.mktemp("sixth") / "project")
    copy_objects(copy, judges=True)
    before = files_of(copy)
    make(copy, "new-lab", "NAME=leases")
    make(copy, "new-lab", "NAME=primary", "KIND=protocol")
    after = files_of(copy)
    assert {name: after[name] for name in before} == before, "an existing file changed"
    assert 30 <= len(after) - len(before) <= 40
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


def test_a_sample_report_can_be_generated(project: Path) -> None:
    (report,) = re.findall(r"ANEW=1 \S+ (.*)", PAGE.read_text())
    report = f"ANEW=1 {PYTHON} {report}"
    mutants = project / "tests/solutions/mutants/lab6/leases.c.toml"
    mutants.write_text(mutants.read_text() + 'handout = "always"\n')
    example = project / "handouts/examples/lab6-failure.txt"
    make(project, "test-lab6")
    run("sh", "-c", report, cwd=project)
    text = example.read_text()
    assert text.startswith("  FAIL  leases  Leases.Overlaps\n")
    assert "Expected  2\n" in text
    example.write_text(text.replace("Overlaps", "FormerName"))
    run("sh", "-c", report, cwd=project)
    assert example.read_text() == text


def test_new_starters_need_no_hash(project: Path) -> None:
    test = "grader/tests/intake/test_released_starters.py"
    run(PYTHON, "-m", "pytest", test, "-k", "is_listed", cwd=project)


def test_new_lab_can_be_packaged(project: Path) -> None:
    build = ["handouts/build.py", "tarball", "--lab", "lab6", "--out", "build/handout"]
    run(PYTHON, *build, cwd=project)
    run("tar", "-xf", "build/handout/dynamo-lab6.tar.gz", cwd=project)
    package = project / "dynamo-lab6"
    assert "make test-lab6" in make(package, "help")
    assert (package / "starter/leases.c").is_file()
    make(package, "build/kit/declared-symbols")  # this reads lab 7's contract too
    manifest = (package / "labs/lab6-leases/framework-version").read_text()
    assert "labs/lab7-primary/messages.h  unused" in manifest
    assert "lab6 has no experiments" in make(package, "figures-lab6", status=2)


def test_the_simulated_tests_of_a_protocol_lab(project: Path) -> None:
    assert "6 passed, 0 failed" in make(project, "test-lab7", "T=Primary.*", "SEED=1")
    starter = make(project, "test-lab7", "T=Primary.*", "SRC=starter", status=2)
    assert "0 passed, 0 failed, 6 not written yet" in starter
    assert "Next: on_open in primary.c" in starter


@contextmanager
def edited(path: Path, old: str, new: str) -> Iterator[None]:
    text = path.read_text()
    assert old in text
    path.write_text(text.replace(old, new))
    try:
        yield
    finally:
        path.write_text(text)


def test_a_saved_failure_breaks_the_invariant_again(project: Path) -> None:
    rule = "an origin gives each put a different sequence number"
    test = "T=Primary.IsLinearizableWhileNodesCrash"
    bug = ".last_sequence = last_sequence", ".last_sequence = 0"
    with edited(project / "solution/primary.c", *bug):
        report = " ".join(
            make(project, "test-lab7", test, "CASES=30", status=2).split()
        )
        assert rule in report and "wrong step" not in report
        assert re.search(r'with "\w+" and sequence=\d', report)
        assert re.search(r"number \d+ at #\d+, and again for another put", report)
        (saved,) = project.glob("build/hosts/solution/failures/Primary.*.scenario")
        replay = "scenario", f"SCENARIO={saved}"
        assert rule in " ".join(make(project, *replay, status=2).split())
        assert rule not in make(project, *replay, "MONITORS=0", status=None)
    assert "No expectation failed" in make(project, *replay)


def test_again_repeats_the_shrunk_run_without_shrinking(project: Path) -> None:
    def story(*words: str) -> str:
        report = make(project, "test-lab7", *words, status=2)
        return report[report.index("What happened") : report.index("Picture")]

    name = "Primary.IsLinearizableWhileNodesCrash"
    saved = project / f"build/hosts/solution/failures/{name}.shrunk"
    bug = ".last_sequence = last_sequence", ".last_sequence = 0"
    with edited(project / "solution/primary.c", *bug):
        first = story(f"T={name}", "SEED=1")
        again = re.findall(r"Again +make test-lab7 (.*)", first)[0].split()
        assert story(*again) == first
        heading, numbers = saved.read_text().splitlines()
        saved.write_text(f"{heading}\n9999 {numbers.partition(' ')[2]}\n")
        assert "shrunk 9999 times" in story(*again)
        saved.write_text(f"{heading}\n9999\n")  # a case without faults passes
        assert re.search(r"shrunk (once|\d{1,3} times)", story(*again))
    make(project, "test-lab7", *again)
    assert not saved.exists()


def test_a_run_at_a_terminal_stops_without_handout_steps(project: Path) -> None:
    with edited(project / "solution/primary.c", "config->members[0]", "config->self"):
        status, screen = run_at_terminal(
            "make", "test-lab7", cwd=project, env=minimal_environment()
        )
    assert status == 2 and screen.count("FAIL") == 1, screen
    assert "To run all tests: make test-lab7 'T=*'" in screen
    last_run = (project / "build/hosts/solution/failures/last-run").read_text()
    assert re.findall(r"(\S+) failed", last_run) == ["Primary.GetReturnsTheLatestPut"]


@pytest.mark.parametrize("real", [0, 1])
def test_a_scenario_selects_a_node_by_its_role(real: int, project: Path) -> None:
    def play(lines: str, status: int) -> str:
        path = project / "build/role.scenario"
        path.write_text(f"cluster program primary nodes 3\n{lines}")
        return make(
            project, "scenario", f"SCENARIO={path}", f"REAL={real}", status=status
        )

    output = play("show node 2\ncrash role=primary\nshow node 1\n", 0)
    assert "node 2 is up\nrole: forwarder\n" in output and "node 1 is down" in output
    assert "no node reports 'role=king'" in play("crash role=king\n", 2)
    assert "use role=VALUE" in play("crash rank=primary\n", 2)
    output = play("put x a at role=primary\nshow node role=primary\n", 0)
    assert "node 1 is up\nrole: primary\n" in output
    assert "several nodes report" in play("get x at role=forwarder\n", 2)
    assert "no node reports" in play("crash 1\nshow node role=primary\n", 2)
    assert "use role=VALUE" in play("get x at rank=primary\n", 2)


def test_a_scenario_selects_a_message_by_its_number(project: Path) -> None:
    path = project / "build/numbers.scenario"
    path.write_text(
        "cluster program primary nodes 3\nhold\nann put x a at 2\nbob put y b at 2\n"
        "drop do-put sequence=2 to role=primary\nmessages\n"
    )
    output = make(project, "scenario", f"SCENARIO={path}")
    assert "do-put from 2 to 1   # key x sequence=1\n\n" in output


@pytest.mark.parametrize(
    "name, old, new, message",
    [
        (
            "labs/lab7-primary/lab.toml",
            "[limits]",
            '[[program]]\nname = "main"\n[limits]',
            "program 'main'",
        ),
        ("labs/lab7-primary/lab.toml", '["role"]', '["a role"]', "identifiers"),
        ("solution/primary.c", '= "primary"', '= "main"', "defines 'main'"),
        ("labs/lab7-primary/messages.h", "HAS(key)", "HAS(keys)", "no field 'keys'"),
    ],
)
def test_the_compiled_code_is_checked(name, old, new, message, project: Path) -> None:
    with edited(project / name, old, new):
        check = [PYTHON, "-m", "grader", "check", "--lab", "lab7"]
        assert message in run(*check, cwd=project, status=2)


def test_a_package_needs_the_programs_in_its_starter(project: Path) -> None:
    assert "verify-lab7 >" in make(project, "-n", "packages", "LAB=lab7", status=None)
    make(project, "verify-lab7-starter")
    with edited(project / "starter/primary.c", '= "primary"', '= "main"'):
        output = make(project, "verify-lab7-starter", status=2)
    assert "the code in starter/ and programs.c defines 'main'" in output


@pytest.mark.parametrize(
    "name, kind, message",
    [
        ("chain", "protocl", "there is no KIND 'protocl'; use function or protocol"),
        ("Chain", "protocol", "one word of 2 to 20 lowercase letters"),
        ("ring", "protocol", "labs/include/dynamo/ring.h already exists"),
        ("counter", "function", "labs/include/lib/counter.h already exists"),
        ("dynamo", "protocol", "reserves the word 'dynamo'"),
        ("realtime", "function", "reserves the word 'real'"),
        ("failure", "protocol", "uses the symbol failure_program"),
        ("tokens", "function", "lab1 has a part named tokens"),
        ("churn", "function", "lab1 has a test suite named Churn"),
    ],
)
def test_a_bad_name_or_kind_is_refused(
    name: str, kind: str, message: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delattr(new_lab, "lab_texts")  # never write to the real project
    with pytest.raises(UserError, match=message):
        new_lab.create_lab(name, kind)


@contextmanager
def renamed(path: Path, name: str) -> Iterator[None]:
    moved = path.rename(path.with_name(name))
    try:
        yield
    finally:
        moved.rename(path)


@pytest.mark.parametrize(
    "name, command",
    [
        ("labs/lab6-leases/calls.c", "test-lab6"),
        ("labs/lab7-primary/programs.c", "test-lab7"),
        ("tests/lab7-primary/unit_public.cc", "test-lab7"),
        ("tests/lab7-primary/real_public_test.cc", "test-lab7"),
        ("tests/lab7-primary/hidden/unit_hidden.cc", "grade LAB=lab7 SUBMISSIONS=x"),
        ("solution/primary.c", "handout LAB=lab7"),
        ("starter/primary.c", "handout LAB=lab7"),
        ("handouts/lab7.md", "start"),
    ],
)
def test_a_missing_file_is_named(name: str, command: str, project: Path) -> None:
    with renamed(project / name, "misnamed"):
        assert f"{name} is missing" in make(project, "-n", *command.split(), status=2)


def test_an_invariant_of_an_unknown_program_is_refused(project: Path) -> None:
    with edited(project / "tests/lab7-primary/invariants.cc", '("primary"', '("main"'):
        assert "unknown program 'main'" in make(project, "-n", "test-lab7", status=2)


def test_a_file_that_is_not_compiled_is_named(project: Path) -> None:
    assert not [path for lab in all_labs() for path in lab_files.unused_sources(lab)]
    with renamed(project / "tests/lab7-primary/cluster_fixture.cc", "helpers.cc"):
        output = make(project, "-n", "test-lab7", status=None)
    assert "tests/lab7-primary/helpers.cc is not compiled" in output


def test_a_lab_builds_without_its_optional_files(project: Path) -> None:
    make(project, "new-lab", "NAME=bare", "KIND=protocol")
    tests, toml = project / "tests/lab8-bare", project / "labs/lab8-bare/lab.toml"
    shutil.rmtree(tests / "hidden")
    (tests / "real_public_test.cc").unlink()
    (tests / "cluster_fixture.cc").rename(tests / "cluster.cc")
    with open(tests / "unit_public.cc", "a") as unit:
        unit.write('#include "cluster.cc"\n')
    toml.write_text(re.sub(r'.*("Real|"hidden").*\n', "", toml.read_text()))
    assert "5 passed, 0 failed" in make(project, "test-lab8", "SEED=1")
