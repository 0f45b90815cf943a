"""Tests a student's folder that holds a class's packages of all labs."""

import json
import re
import shutil
import subprocess
import sys
import tarfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from handouts.tests.course_packages import CORE_LABS, Package, class_folder
from handouts.tests.links import dead_links
from labs.course import questions
from tests.support import ROOT, make

pytestmark = pytest.mark.xdist_group("class-folder")


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    path = tmp_path_factory.mktemp("class") / "my labs"
    yield class_folder(path, *reversed(CORE_LABS))
    shutil.rmtree(path)


@pytest.fixture
def home(folder: Path) -> Path:
    """Returns the working folder, with the starter files and test results reset."""
    shutil.rmtree(folder / "starter")
    for results in list(folder.glob("build/hosts/**/failures")):
        shutil.rmtree(results)
    make(folder, "help", "LAB=lab1")
    return folder


def test_the_folder_has_all_labs_and_no_dead_link(home: Path) -> None:
    files = {name for lab in CORE_LABS.values() for name in lab.files} | {"Makefile"}
    answers = {
        f"answers-{name}.md"
        for name in CORE_LABS
        if questions.assigned(CORE_LABS[name])
    }
    assert {path.name for path in home.glob("starter/*")} == files | answers
    assert not (home / "older-package").exists()
    assert "make test-labN" in (home / "README.md").read_text("utf-8")
    assert dead_links(home / "handouts") == []


def break_function(path: Path, function: str, code: str = "return DYN_EINVAL;") -> None:
    pattern = rf"(?m)^int {function}\([^{{]*{{"
    text, count = re.subn(pattern, rf"\g<0> {code}", path.read_text())
    assert count == 1
    path.write_text(text)


def last_screen(output: str) -> str:
    """Returns what remains visible in a terminal of 24 rows and 100 columns."""
    rows = [re.findall(".{1,100}", line) or [""] for line in output.splitlines()]
    return "\n".join(sum(rows, [])[-24:])


def test_a_run_ends_with_the_cause(home: Path) -> None:
    """The failure must stay on the screen despite compiler warnings, stubs, scenarios,
    other failures and the hint about earlier labs."""
    starter = home / "starter"
    for name in CORE_LABS["lab3"].sources:
        if name != "dvv.c":
            shutil.copy(ROOT / "solution" / name, starter)
    (starter / "scenarios").mkdir()
    for number in range(6):
        script = "cluster program vclock\nput x a\n"
        (starter / f"scenarios/{number}.scenario").write_text(script)
    misuse = "int a, b, c; char *volatile p = malloc(1); free(p); free(p);"
    break_function(starter / "ring.c", "ring_open", misuse)
    break_function(starter / "vclock.c", "vclock_lost_write")  # a later part
    quick = "SEED=1", "more_judge_flags=--shrink-s=0"

    output = make(home, "test-lab3", *quick, status=2)
    assert "  todo  " in output and "FAILED  starter/scenarios/5" in output
    assert "  ok  " not in output and re.search(r"FAIL  \S+: DYN_EINVAL", output)
    ending = (
        r"(?s)  FAIL  (\S+) \(and \d+ more[^\n]*\n.*Seen .*double free in ring_open at "
        r".*make test-lab3 T=\1.* compiler warnings.* passed, \d+ failed.*\nNext: \1, "
    )
    assert re.search(ending, last_screen(output)), output

    shutil.copy(ROOT / "solution/vclock.c", starter)
    output = make(home, "test-lab3", "PART=coordinator", *quick, status=2)
    assert re.search(ending + ".*Check your ring.c first", last_screen(output)), output


def test_a_failure_names_the_faulty_file_from_an_earlier_lab(home: Path) -> None:
    for name in CORE_LABS["lab3"].sources:
        shutil.copy(ROOT / "solution" / name, home / "starter")
    command = "test-lab3", "T=Store.GetReturnsLatestPut", "SEED=1"
    break_function(home / "starter/ring.c", "ring_open")
    assert "Check your ring.c first" in make(home, *command, status=2)
    break_function(home / "starter/siblings.c", "siblings_put")
    make(home, "help", "LAB=lab1")
    # Like make progress, this run must not change the current lab.
    assert "Check your" not in make(home, *command, "remember_lab=", status=2)
    assert "The current lab is lab1." in make(home, "help")


def test_commands_use_the_lab_that_was_last_named(home: Path) -> None:
    def hosts(*words: str) -> list[str]:
        return re.findall(r"--host=(lab\d)=", make(home, "-n", *words))

    make(home, "-n", "test-lab2")
    assert hosts("cluster") == ["lab2"]
    assert hosts("cluster", "LAB=lab4") == ["lab4"]
    assert hosts("scenario", "SCENARIO=tests/scenarios/lab3-x.scenario") == ["lab3"]
    assert "built from the reference" in make(home, "-n", "cluster", "LAB=lab5")
    assert "no lab 'lab0'" in make(home, "cluster", "LAB=lab0", status=2)


def test_progress_tests_the_labs_that_were_started(home: Path) -> None:
    Package(CORE_LABS["lab1"], home).install_solution()
    (home / "starter/quorum.c").write_text("oops")
    output = make(home, "progress")
    assert re.search(r"lab1: .*\.{9} all .* pass\n  Part tokens +(\d+) of \1 ", output)
    assert re.search(r"lab2: .* not finished.*\n.*do not build.\n.* 0 of 3", output)
    assert "lab3: not started" in output
    assert not list(home.glob("build/hosts/**/failures/last-run"))
    assert "current lab is lab1" in make(home, "help")

    (home / "starter/ring.c").unlink()
    assert "oops" in make(home, "progress", "CHECK=1", status=2)
    (home / "starter/quorum.c").unlink()
    make(home, "progress", "CHECK=1")


def test_the_archive_gets_the_same_grade(home: Path, tmp_path: Path) -> None:
    lab, starter = CORE_LABS["lab2"], home / "starter"
    Package(CORE_LABS["lab1"], home).install_solution()
    Package(lab, home).install_solution()
    (starter / "masking.c").unlink()  # make restores the starter
    (starter / "quorum.c").rename(starter / "quorum_votes.h")
    (starter / "quorum.c").write_text('#include "quorum_votes.h"\n')
    answers = questions.filled_file(lab, ["![plot](my%20plot.png)", "", "No."])
    (starter / "answers-lab2.md").write_text(answers, "utf-8", newline="\r\n")
    (starter / "my plot.png").write_bytes(b"\x89PNG")

    assert re.findall(
        r"Warning: (.*?) (?:is|has)", make(home, "handin", "LAB=lab2")
    ) == [
        "starter/masking.c",
        "the question about your hours",
        "question 2",
    ]
    archive = home / "build/handin-lab2.tar.gz"
    with tarfile.open(archive) as tar:
        names = {Path(entry.name).name for entry in tar if entry.isfile()}
    assert names == {*lab.sources, "quorum_votes.h", "answers.md", "my plot.png"}

    (tmp_path / "class/ada").mkdir(parents=True)
    shutil.copy(archive, tmp_path / "class/ada")
    shutil.copytree(starter, tmp_path / "class/bo")
    command = [sys.executable, "-m", "grader", "grade", str(tmp_path / "class")]
    command += ["--lab=lab2", "--track=core", "--seed=0x1", f"--out={tmp_path / 'out'}"]
    subprocess.run(command, cwd=ROOT, check=True)
    ada, bo = (json.loads(p.read_bytes()) for p in tmp_path.glob("out/results/*.json"))
    assert passed(ada) == passed(bo)
    assert ada["answers"] == bo["answers"] != ""
    output = make(home, "test-lab2", "T=*", "SEED=0x1", status=2)
    at_home = set(re.findall(r"(?m)^  ok +\w+ +(\S+)", output))
    public = {test.name for test in lab.of("public")}
    assert set() < passed(ada) & public == at_home < public


def passed(result: dict) -> set[str]:
    return {test["name"] for test in result["tests"] if test["verdict"] == "passed"}


def test_handin_fails_if_the_grader_could_not_build_the_files(home: Path) -> None:
    """ring.c includes a header that ships with a later lab. The header exists in the
    student's folder, but is not available when lab 1 is graded."""
    with (home / "starter/ring.c").open("a") as file:
        file.write('#include "histogram_fields.h"\n')
    output = make(home, "handin", status=2)
    assert "histogram_fields.h" in output and "do not build" in output


@pytest.mark.parametrize("text", ["oops", "typedef int no_functions;"])
def test_handin_says_what_a_broken_file_costs(home: Path, text: str) -> None:
    (home / "starter/vclock.c").write_text(text)
    output = make(home, "handin", "LAB=lab3", status=2)
    assert "in place of vclock.c" in output and "other parts that use it" in output


def test_a_summary_says_that_a_leak_can_hide_other_failures(home: Path) -> None:
    Package(CORE_LABS["lab1"], home).install_solution()
    ring = home / "starter/ring.c"
    ring.write_text(ring.read_text().replace("    free(ring);", ""))
    assert "can hide other failures" in make(home, "test-lab1", status=2)


def test_handin_loses_no_attachment(home: Path) -> None:
    for name in ("s (1).png", "ref.png", "a/p.png", "b/p.png"):
        (home / "starter" / name).parent.mkdir(exist_ok=True)
        (home / "starter" / name).write_text(name)
    with (home / "starter/answers-lab1.md").open("a", buffering=1) as file:
        file.write("![](<s (1).png>) ![](a/p.png)\n[r]: ref.png\n")
        make(home, "handin")
        with tarfile.open(home / "build/handin-lab1.tar.gz") as archive:
            assert sum(name.endswith(".png") for name in archive.getnames()) == 3
        file.write("![](b/p.png)\n")
        assert "Rename starter/b/p.png" in make(home, "handin", status=2)


def test_handin_warns_about_an_unfinished_earlier_file(home: Path) -> None:
    with (home / "starter/ring.c").open("a") as file:
        file.write("enum { STARTED };\n")
    assert "ring.c from an earlier lab still" in make(home, "handin", "LAB=lab2")


def test_the_editor_settings_match_the_compile_flags(home: Path) -> None:
    container = json.loads((home / ".devcontainer/devcontainer.json").read_bytes())
    settings = container["customizations"]["vscode"]["settings"]
    flags = [f"-std={settings['C_Cpp.default.cStandard']}"]
    flags += settings["C_Cpp.default.compilerArgs"]
    flags += [f"-D{name}" for name in settings["C_Cpp.default.defines"]]
    for path in settings["C_Cpp.default.includePath"]:
        flags.append(path.replace("${workspaceFolder}/", "-I"))
    assert sorted(flags) == sorted((home / "compile_flags.txt").read_text().split())
