"""Checks what a newcomer's first commands install and print."""

import json
import os
import shutil
import subprocess

import pytest

from grader.cli.examples import assemble_class
from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from tests.support import PYTHON, make, run


@pytest.fixture
def clone(tmp_path):
    ignored = shutil.ignore_patterns("build", ".git", "solutions", "__pycache__")
    return shutil.copytree(ROOT, tmp_path / "clone", symlinks=True, ignore=ignored)


@pytest.mark.parametrize(
    ("goal", "needed"), [("grade", "bubblewrap"), ("bench-peers", "redis-server")]
)
def test_a_command_installs_only_its_own_packages_in_one_step(clone, goal, needed):
    script = "labs/framework/scripts/install-packages.sh"
    (clone / script).write_text(f'sh "{ROOT / script}" --list "$@"; exit 1')
    packages = set(make(clone, "JOBS=1", goal, status=2).split())
    assert {"gcc", "libuv1-dev", needed} <= packages
    assert not packages & {"pandoc", "weasyprint", "python3-matplotlib", "munge"}


def install_with(folder, tools):
    """Runs the installer with a PATH of a few utilities and the given scripts."""
    for name in ("awk", "dirname", "env", "grep", "mktemp", "rm", "sh"):
        (folder / name).symlink_to(shutil.which(name))
    for name, text in tools.items():
        (folder / name).write_text(f"#!/bin/sh\n{text}\n")
        (folder / name).chmod(0o755)
    script = ROOT / "labs/framework/scripts/install-packages.sh"
    command = ["sh", script, "judges"]
    path = {"PATH": str(folder)}
    done = subprocess.run(command, env=path, capture_output=True, text=True)
    assert done.returncode == 1
    (message,) = done.stderr.splitlines()
    return message


@pytest.mark.parametrize("user", [0, 1000])
def test_an_old_debian_gets_one_message(tmp_path, user):
    tools = {"dpkg-query": "", "id": f"echo {user}", "apt-get": '[ "$1" = update ]'}
    message = install_with(tmp_path, tools | {"apt-cache": 'echo "$2" | grep -v toml'})
    assert "Debian 14" in message and "find libtomlplusplus-dev." in message


def test_another_distribution_is_told_what_it_lacks(tmp_path):
    message = install_with(tmp_path, {"gcc": "grep -v lmdb", "g++": ""})
    assert "packages: liblmdb-dev." in message


def test_an_old_python_gets_one_message(tmp_path):
    (tmp_path / "sitecustomize.py").write_text("import sys; sys.version_info = (3, 10)")
    script = ROOT / "labs/framework/scripts/install-packages.sh"
    environment = {"PATH": os.environ["PATH"], "PYTHONPATH": str(tmp_path)}
    output = run("sh", script, "--check", "practice", env=environment, status=1)
    assert output.count("\n") == 1 and "needs Python 3.11 or later" in output


def stand_ins(folder, tools):
    """Returns an environment in which scripts replace some of the system's tools."""
    for name, text in ({"dpkg-query": "", "id": "echo 1000"} | tools).items():
        (folder / name).write_text(f"#!/bin/sh\n{text}\n")
        (folder / name).chmod(0o755)
    return {"PATH": f"{folder}:{os.environ['PATH']}"}


def test_working_tools_need_no_package_manager(clone, tmp_path):
    environment = stand_ins(tmp_path, {"sudo": "exit 1"})
    assert (
        run("make", "deps", "build/deps-instructor", "-s", cwd=clone, env=environment)
        == ""
    )


def test_a_refusing_sudo_is_asked_once(clone, tmp_path):
    sudo = '[ "$1" = -n ] || { echo refused && exit 1; }'
    tools = {"sudo": sudo, "gcc": "exit 1", "apt-cache": ""}
    environment = stand_ins(tmp_path, tools)
    for _ in range(2):
        output = run("make", "start", "JOBS=4", cwd=clone, env=environment, status=2)
        assert output.count("refused") == output.count("conda environment") == 1


def test_grading_lab_1_does_not_compile_the_simulator(clone):
    plan = make(clone, "-n", "grade")
    assert "units/processes.o" in plan
    assert "monitors.o" not in plan and "simulator.o" not in plan


def test_an_edited_starter_is_pointed_out(tmp_path):
    def announcement(folder):
        script = ROOT / "labs/framework/scripts/whose-files.sh"
        return run("sh", script, folder, "lab1:ring.c", "lab2:quorum.c", cwd=tmp_path)

    shutil.copytree(ROOT / "starter", tmp_path / "starter")
    commit = "git -c user.name=a -c user.email=a@example.org commit -m a"
    run("sh", "-c", f"git init && git add . && {commit}", cwd=tmp_path)
    assert "starter" not in announcement("solution")
    (tmp_path / "starter/quorum.c").write_text("edited")
    assert "make test-lab2 SRC=starter" in announcement("solution")
    assert announcement("starter") == "Testing the files in starter/.\n"


def test_the_example_class_has_a_range_of_scores_and_no_copies(tmp_path):
    assemble_class(lab_of("lab1"), tmp_path / "class")
    options = ["--lab=lab1", f"--out={tmp_path}/out", tmp_path / "class"]
    output = run(PYTHON, "-m", "grader", "grade", *options, status=None)
    assert output.count(" 100/100") == 1 and output.count(" 0/100") == 2, output
    assert "5 graded" in output
    (page,) = tmp_path.glob("out/**/similar.html")
    assert "No submissions need review" in page.read_text()


@pytest.mark.parametrize(
    "name", ["solution/ring.c", "runtime/main.c", "support/bytes.cc"]
)
def test_the_compilation_database_has_working_commands(clone, name):
    make(clone, "compile-commands")
    entries = json.loads((clone / "build/compile_commands.json").read_text())
    (entry,) = [each for each in entries if each["file"].endswith(name)]
    assert run(*entry["arguments"], "-fsyntax-only", cwd=entry["directory"]) == ""
