"""Checks that packages with prebuilt judges need no C++ compiler unless the student
modifies the tests."""

import platform
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from handouts.tests.solved_package import CALLED, make, unpacked
from handouts.tools import package
from handouts.tools.directives import HandoutError
from labs.course.lab_loader import lab_of
from labs.course.syllabus import chosen, parse
from tests.support import ROOT, run

MACHINE = platform.machine()


def test_a_student_needs_no_cpp_compiler(tmp_path: Path) -> None:
    home = unpacked("lab1", tmp_path)
    status, output = make(home, "test")
    assert (status, CALLED in output) == (0, False), output
    assert f"{len(lab_of('lab1').of('public'))} passed, 0 failed" in output

    # An edited header gets a warning instead, with a command that restores it.
    with (home / "labs/include/dynamo/ring.h").open("a") as header:
        header.write("#define MINE 1\n")
    output = make(home, "-n", "test")[1]
    assert output.count("ring.h was edited") == 1 and "g++" not in output
    subprocess.run(re.findall(r": (cp .*)", output)[0].split(), cwd=home, check=True)
    assert "Warning" not in make(home, "help")[1]

    # Modifying a test must trigger a rebuild of the judge.
    model = next((home / "tests/lab1-ring").glob("*_model.h"))
    model.write_text(model.read_text() + "// mine\n")
    status, output = make(home, "test")
    assert status != 0
    assert "Compiling the tests first, because they were modified" in output
    assert CALLED in output


def test_the_core_course_has_a_package(tmp_path: Path) -> None:
    """The reference solution passes every test, and the starter code passes none."""
    lab = chosen(lab_of("lab3"), parse("core", None))
    home = unpacked("lab3", tmp_path, track="core")
    status, output = make(home, "test")
    assert status == 0, output
    assert f"{len(lab.of('public'))} passed, 0 failed" in output
    for path in (home / "starter").iterdir():
        path.unlink()
    status, output = make(home, "test")
    assert status != 0 and "\n0 passed, " in output


def test_the_explorer_links_without_a_cpp_compiler(tmp_path: Path) -> None:
    home = unpacked("lab2", tmp_path)
    test = next(t.name for t in lab_of("lab2").of("public") if t.part == "D")
    status, output = make(home, "test", f"T={test}")
    assert (status, CALLED in output) == (0, False), output
    assert (home / "build/hosts/starter/lab2-direct").exists()


def test_shared_libraries_replace_missing_static_ones(tmp_path: Path) -> None:
    home = unpacked("lab1", tmp_path)
    (tmp_path / "bin/gcc").write_text(
        '#!/bin/sh\ncase "$*" in -print-file-name=*.a) exec echo "${1#*=}" ;;\n'
        f'*-l:*.a* | *-static*) exit 1 ;; esac\nexec {shutil.which("gcc")} "$@"\n'
    )
    (tmp_path / "bin/gcc").chmod(0o755)
    status, output = make(home, "test", "PART=A")
    assert status == 0, output
    shutil.rmtree(home / "labs/judges")
    plan = make(home, "-n", "test")[1]
    assert "-lgtest" in plan and "-static" not in plan


def test_other_architectures_compile_the_judge(tmp_path: Path) -> None:
    home = unpacked("lab1", tmp_path)
    (home / "labs/judges" / MACHINE).rename(home / "labs/judges/sparc64")
    status, output = make(home, "test")
    assert status != 0
    assert CALLED in output


def test_a_missing_reference_object_leaves_the_archive_unchecked(
    tmp_path: Path,
) -> None:
    home = unpacked("lab2", tmp_path)
    shutil.rmtree(home / "labs/reference")
    output = make(home, "handin")[1]
    assert "no precompiled version" in output and "could not be checked" in output
    assert (home / "build/handin-lab2.tar.gz").exists()


def test_a_lab_without_a_judge_is_compiled(tmp_path: Path) -> None:
    home = unpacked("lab2", tmp_path)
    assert "g++" not in make(home, "-n", "test")[1]
    (home / f"labs/judges/{MACHINE}/lab2-public").unlink()
    status, plan = make(home, "-n", "test")
    assert status == 0 and "g++" in plan, plan


def test_dynamically_linked_judges_are_not_packaged(tmp_path: Path) -> None:
    lab, build = lab_of("lab2"), tmp_path / "build"
    (build / "judge").mkdir(parents=True)
    (build / "reference").symlink_to(ROOT / "build/reference")
    for path in (ROOT / "build/judge").iterdir():
        (build / "judge" / path.name).symlink_to(path)
    (build / "judge/lab2-public").unlink()
    shutil.copy(ROOT / "build/judge/harness-test", build / "judge/lab2-public")
    names = package.compiled(lab, build, MACHINE)
    kept = {Path(name).parent.name for name in names if name.startswith("labs/judges/")}
    assert kept == {"puzzles"} and f"labs/reference/{MACHINE}/ring.o" in names


@pytest.mark.parametrize("leak", [b"/home/ada/solution/ring.c", b"hidden_test.cc"])
def test_a_judge_with_source_paths_is_rejected(tmp_path: Path, leak: bytes) -> None:
    lab = lab_of("lab1")
    judge = {"labs/judges/x86_64/lab1-public": package.ELF + leak}
    with pytest.raises(HandoutError, match="lab1-public would be handed out"):
        package.write(lab, judge, tmp_path)


def test_other_operating_systems_are_pointed_to_the_container(tmp_path: Path) -> None:
    home = unpacked("lab1", tmp_path)
    (tmp_path / "bin/uname").write_text("#!/bin/sh\necho Darwin\n")
    (tmp_path / "bin/uname").chmod(0o755)
    status, output = make(home, "test")
    assert status != 0 and "This needs Linux. On a Mac" in output
    readme = (home / "README.md").read_text()
    assert "container" in readme and (home / ".devcontainer/Dockerfile").exists()


@pytest.mark.parametrize(
    ("offered", "reason"),
    [
        ("make", "apt has no g++-16-aarch64-linux-gnu, which needs Debian 14"),
        (".", "sudo apt-get install g++-16-aarch64-linux-gnu\n"),
    ],
)
def test_a_missing_cross_compiler_is_reported(
    tmp_path: Path, offered: str, reason: str
) -> None:
    """The user has neither root nor sudo, and apt offers the matching packages."""
    tools = {"dpkg-query": "exit 1", "id": "echo 1000", "sudo": "exit 1"}
    tools["apt-cache"] = f'echo "$2" | grep {offered}'
    for tool, text in tools.items():
        (tmp_path / tool).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / tool).chmod(0o755)
    command = "sh", ROOT / "handouts/tools/cross-compiler.sh", "aarch64", "cross"
    environment = {"PATH": f"{tmp_path}:/usr/bin:/bin"}
    output = run(*command, cwd=tmp_path, env=environment, status=1)
    assert reason in output and "Cannot cross-compile for aarch64" in output
    assert not (tmp_path / "cross/tools").exists()
