"""A small lab with a fake kit and fake judges, and helpers that grade it."""

import csv
import json
import os
import shutil
import subprocess
from dataclasses import dataclass, fields, replace
from pathlib import Path
from typing import Any

from grader.cli.parser import main
from grader.common.options import Options
from grader.common.paths import IMPLICIT_COURSE
from grader.intake.find_submissions import find_submissions
from grader.platforms.registry import PLATFORMS
from grader.results.result import Result, load
from grader.run import scheduler
from grader.run.plan import Plan
from grader.run.progress import Tally
from grader.scores.class_results import read_lab
from grader.scores.entries import LabResults
from grader.tests.support.fake_backend import FakeBackend
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import load_lab
from tests.support import PYTHON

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

    def plan(self, **more: Any) -> Plan:
        options = Options(
            kit=self.root / "kit",
            judges=self.root / "judge",
            confine=self.root / "confine",
        )
        given = {f.name: more.pop(f.name) for f in fields(options) if f.name in more}
        plan = Plan(
            lab=self.lab,
            submissions=self.submissions,
            out=self.out,
            options=replace(options, **given),
            backend=FakeBackend(),
        )
        return replace(plan, **more)

    def grade(self, *names: str, **more: Any) -> Tally:
        plan = self.plan(**more)
        sources = find_submissions(plan.submissions, PLATFORMS).sources
        chosen = [s for s in sources if not names or s.student.file in names]
        return scheduler.grade(plan, chosen)

    def result(self, student: str) -> Result:
        result = load(self.out / "results" / f"{student}.json")
        assert result is not None
        return result

    def stored(self, zero_refused: bool = False) -> LabResults:
        return read_lab(IMPLICIT_COURSE, self.lab, self.out, PLATFORMS, zero_refused)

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
        shutil.copy(Path(__file__).with_name("fake_judge.py"), judge)
        judge.with_name(judge.name + ".tests").write_text("\n".join(names))
    return load_lab(root / "lab.toml")


def grade(course: Course, *words: str, status: int = 0) -> None:
    assert call(course, "grade", str(course.submissions), *words) == status


def change_the_tests(course: Course) -> None:
    with open(course.root / "kit/allowed-symbols.txt", "a") as file:
        file.write("memcmp\n")


def as_earlier_release(course: Course) -> None:
    """Removes everything that earlier releases did not store."""
    shutil.rmtree(course.out / "files")
    (course.out / "settings.json").unlink()
    (course.out / "frozen.toml").unlink()
    for path in (course.out / "results").glob("*.json"):
        table = json.loads(path.read_text())
        table.pop("receipt", None)
        del table["stored"]
        path.write_text(json.dumps(table))


def page(course: Course, student: str) -> str:
    return " ".join((course.out / f"students/{student}.html").read_text().split())


def refuse(course: Course, student: str) -> None:
    """Replaces the student's submission with a damaged archive."""
    shutil.rmtree(course.submissions / student, ignore_errors=True)
    course.submissions.mkdir(exist_ok=True)
    (course.submissions / f"{student}.zip").write_bytes(b"PK but no zip")


def gradebook(course: Course) -> dict[str, str]:
    with open(course.out / "gradebook.csv", encoding="utf-8", newline="") as file:
        return {line[0]: line[5] for line in csv.reader(file)}
