"""Fixtures for grading a small lab with a fake kit and fake judges."""

import os
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from hypothesis import HealthCheck, settings

from grader.cli import arguments, installed
from grader.cli.parser import main
from grader.run import scheduler
from grader.run.fork_server import ForkServer
from grader.tests.support.course import Course, write_lab
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.support.fake_packages import fake_packages
from grader.tests.support.folders import is_traversable, traversable_folder
from grader.tests.support.in_process_server import InProcessServer
from grader.tests.support.scripted_tools import tool_flags, write_tools
from grader.tests.support.stored_class import Class
from labs.course.lab import ROOT
from tests.run_folder import run_folder

# Property tests use the same examples in every run, and ignore the machine's speed.
settings.register_profile(
    "repeatable",
    derandomize=True,
    database=None,
    deadline=None,
    suppress_health_check=[HealthCheck.too_slow, HealthCheck.function_scoped_fixture],
)
settings.load_profile("repeatable")

HERE = Path(__file__).parent


@pytest.fixture(scope="module")
def folder() -> Iterator[Path]:
    """A temporary folder for one test module that sandbox users can traverse."""
    with traversable_folder() as path:
        yield path


@pytest.fixture(scope="session")
def confine() -> Iterator[Path]:
    """Builds the sandbox launcher and yields its path."""
    sources = sorted(map(str, (HERE.parent / "sandbox/confine").glob("*.c")))
    flags = ["-std=c23", "-O1", "-Wall", "-Wextra", "-Wpedantic", "-Werror"]
    flags += [f"-I{ROOT}/labs/framework"]
    with traversable_folder() as path:
        program = path / "built-confine"
        subprocess.run(
            ["gcc", *flags, *sources, "-o", str(program), "-lseccomp"], check=True
        )
        yield program


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.import_plugin("tests.prerequisites")
    config.pluginmanager.import_plugin("tests.thorough")
    run_folder()  # before xdist starts its workers, so that they share it
    # When the tests run as root, sandboxes run as other users, who cannot access a
    # private TMPDIR such as the one that libpam-tmpdir sets.
    if os.geteuid() == 0 and not is_traversable(Path(tempfile.gettempdir())):
        os.environ["TMPDIR"] = tempfile.tempdir = "/tmp"


@pytest.fixture
def course(tmp_path: Path, confine: Path, monkeypatch: pytest.MonkeyPatch) -> Course:
    monkeypatch.setattr(scheduler, "ForkServer", InProcessServer)
    (tmp_path / "confine").symlink_to(confine)
    return Course(tmp_path, write_lab(tmp_path))


@pytest.fixture
def workers(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    """Makes `course` run its jobs in real worker processes, under pytest."""
    monkeypatch.setattr(scheduler, "ForkServer", ForkServer)


@pytest.fixture
def run(course, confine, capsys, monkeypatch):
    """Runs commands in a temporary folder, and returns their output."""
    write_tools(course.root / "tools", confine, ROOT)
    monkeypatch.chdir(course.root)
    monkeypatch.setattr(installed, "packages", fake_packages)

    def command(*words, status=0):
        flags = tool_flags(course.root / "tools", words[0])
        code = main([*map(str, words), *flags], FakeBackend())
        output = "".join(capsys.readouterr())
        assert code == status, output
        return output

    return command


@pytest.fixture
def fall(run, monkeypatch):
    """Creates a six-week course, and makes it the current folder."""
    run("init", "fall", "--course=six-weeks")
    monkeypatch.chdir("fall")
    return Path.cwd()


@pytest.fixture
def class_(course: Course, capsys: Any, monkeypatch: pytest.MonkeyPatch) -> Class:
    """A class with two labs, whose results are stored directly."""
    found = Class(course, capsys)

    def labs(args):
        return [lab for lab in found.labs if not args.lab or lab.id in args.lab]

    monkeypatch.setattr(arguments, "labs", labs)
    return found
