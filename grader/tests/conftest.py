"""Fixtures for grading a small lab with a fake kit and fake judges."""

import os
import shutil
import subprocess
import tempfile
from contextlib import contextmanager
from dataclasses import dataclass, fields, replace
from pathlib import Path
from typing import Any, Iterator

import pytest
from hypothesis import HealthCheck, settings

from grader.cli.parser import main
from grader.common.options import Options
from grader.intake.find_submissions import find_submissions
from grader.results.result import Result, load
from grader.run import scheduler
from grader.run.fork_server import ForkServer
from grader.run.progress import Tally
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.support.in_process_server import InProcessServer
from labs.course.lab import ROOT, Lab, load_lab
from tests.run_folder import run_folder
from tests.support import PYTHON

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
FAKE_BACKEND = "grader.tests.support.fake_backend"  # for python -m and pytest -p
PUBLIC = ("Ring.Opens", "Ring.Finds", "Lists.Walk")
HIDDEN = ("Ring.SecretlyMinimal", "Concealed.DependsOnMembers")
TOML = """
id = "lab1"
slug = "lab1-ring"
title = "The ring"
files = ["ring.c"]
handout = "handouts/lab1.md"
[limits]
source_kb = 8
total_s = 30
[[part]]
id = "A"
title = "Tokens"
anchor = "part-a"
[[part]]
id = "B"
title = "Strategies"
anchor = "part-b"
"""
TEST = """
[[test]]
name = "{0}"
part = "{1}"
suite = "{2}"
points = {3}
{4}
"""


@dataclass
class Course:
    """A temporary lab with its submissions and results."""

    root: Path
    lab: Lab

    @property
    def submissions(self) -> Path:
        return self.root / "submissions"

    @property
    def out(self) -> Path:
        return self.root / "out"

    def add_submission(self, student: str, script: str = "") -> Path:
        folder = self.submissions / student
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "ring.c").write_text(script)
        return folder

    def plan(self, **more: Any) -> scheduler.Plan:
        options = Options(
            kit=self.root / "kit",
            judges=self.root / "judge",
            confine=self.root / "confine",
        )
        given = {f.name: more.pop(f.name) for f in fields(options) if f.name in more}
        plan = scheduler.Plan(
            lab=self.lab,
            submissions=self.submissions,
            out=self.out,
            options=replace(options, **given),
            backend=FakeBackend(),
        )
        return replace(plan, **more)

    def grade(self, *names: str, **more: Any) -> Tally:
        plan = self.plan(**more)
        sources = find_submissions(plan.submissions).sources
        chosen = [s for s in sources if not names or s.student.file in names]
        return scheduler.grade(plan, chosen)

    def result(self, student: str) -> Result:
        result = load(self.out / "results" / f"{student}.json")
        assert result is not None
        return result

    def flags(self) -> list[str]:
        return [
            f"--kit={self.root / 'kit'}",
            f"--judges={self.root / 'judge'}",
            f"--confine={self.root / 'confine'}",
        ]

    def cli(self, *words: str) -> list[str]:
        return [
            PYTHON,
            "-m",
            FAKE_BACKEND,
            words[0],
            f"--lab={self.lab.path}",
            *words[1:],
        ]

    def pytest(self, *words: str, target: str = "") -> subprocess.CompletedProcess[str]:
        """Runs pytest with the grader's plugin in a subprocess, as a user would."""
        return subprocess.run(
            [
                PYTHON,
                "-m",
                "pytest",
                "-p",
                "grader.pytest_plugin",
                "-p",
                FAKE_BACKEND,
                "-c",
                os.devnull,
                f"--rootdir={ROOT}",
                "-p",
                "no:cacheprovider",
                "--noconftest",
                target or str(self.lab.path),
                *self.flags(),
                *words,
            ],
            cwd=ROOT,
            env={**os.environ, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
            capture_output=True,
            text=True,
            timeout=200,
            check=False,
        )


def call(course: Course, *words: str, tools: bool = True) -> int:
    """Runs a grader command in-process against `course` and returns the exit status."""
    count = {
        "grade": 3,
        "regrade": 3,
        "test": 3,
        "collect": 2,
        "report": 2,
        "similar": 2,
    }
    more = course.flags()[: count.get(words[0], 0)]
    out = [f"--out={course.out}", *(more if tools else [])]
    return main([words[0], f"--lab={course.lab.path}", *words[1:], *out], FakeBackend())


def write_lab(root: Path) -> Lab:
    text = TOML
    for i, name in enumerate(PUBLIC):
        text += TEST.format(name, "AAB"[i], "public", 10, "")
    for i, name in enumerate(HIDDEN):
        text += TEST.format(name, "AB"[i], "hidden", 20, 'hint = "Try other orders."')
    (root / "lab.toml").write_text(text)
    (root / "kit").mkdir()
    (root / "kit" / "allowed-symbols.txt").write_text("memcpy\n")
    (root / "judge").mkdir()
    for suite, names in (("public", PUBLIC), ("hidden", HIDDEN)):
        judge = root / "judge" / f"lab1-{suite}"
        shutil.copy(HERE / "support/fake_judge.py", judge)
        judge.with_name(judge.name + ".tests").write_text("\n".join(names))
    return load_lab(root / "lab.toml")


def is_traversable(path: Path) -> bool:
    """Returns whether other users can traverse a directory and all of its parents."""
    path = path.resolve()
    return all(each.stat().st_mode & 0o001 for each in (path, *path.parents))


@contextmanager
def traversable_folder() -> Iterator[Path]:
    """Yields a temporary folder that other users can traverse, unlike tmp_path."""
    path = Path(tempfile.mkdtemp(prefix="dynamo-test-"))
    path.chmod(0o711)
    yield path
    shutil.rmtree(path)


@pytest.fixture(scope="module")
def folder() -> Iterator[Path]:
    """A temporary folder for one test module that sandbox users can traverse."""
    with traversable_folder() as path:
        yield path


@pytest.fixture(scope="session")
def confine() -> Iterator[Path]:
    """Builds the sandbox launcher and yields its path."""
    sources = sorted(map(str, (HERE.parent / "sandbox/confine").glob("*.c")))
    flags = ["-std=c11", "-O1", "-Wall", "-Wextra", "-Wpedantic", "-Werror"]
    flags += [f"-I{ROOT}/labs/framework"]
    with traversable_folder() as path:
        program = path / "built-confine"
        subprocess.run(
            ["gcc", *flags, *sources, "-o", str(program), "-lseccomp"], check=True
        )
        yield program


def pytest_configure(config: pytest.Config) -> None:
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
