"""Runs two terms with two TAs, each of whom has a clone of the kit and of the course.

The judges are scripted, and make does nothing. Expected cells are computed from
lab.toml with fractions, without any of the grader's code.
"""

import os
import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from fractions import Fraction
from pathlib import Path

from grader.tests.support.course import FAKE_BACKEND
from grader.tests.support.imports import after_import
from grader.tests.support.scripted_tools import tool_flags, write_tools
from labs.course.lab import ROOT
from labs.course.lab_loader import load_lab
from labs.course.syllabus import Syllabus, chosen
from tests.support import git

IDS = {"abara": 5101, "brandt": 5102, "hale": 5103, "moss": 5104}
LAB_TOML = "labs/lab1-ring/lab.toml"
NEW_QUESTION = """
### Marmalade

Parts: any

Why hash?

**Model answer.** Balance.

**Rubric.**

- Says so.
"""


def commit(folder):
    git(folder, "add", "-A")
    git(folder, "commit", "-qm", "Save")


@dataclass
class Assistant:
    kit: Path
    course: Path
    tools: Path

    def run(self, *words):
        flags = tool_flags(self.tools, words[0])
        path = f"{self.tools}:{os.environ['PATH']}"
        done = subprocess.run(
            [sys.executable, "-m", FAKE_BACKEND, *words, *flags],
            cwd=self.course if self.course.exists() else self.kit,
            env=os.environ | {"PYTHONPATH": str(self.kit), "PATH": path},
            capture_output=True,
            text=True,
        )
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout + done.stderr

    def grade(self, **failures):
        """Grades a Canvas download in which each student fails the given tests."""
        folder = self.tools / "-".join(failures)
        folder.mkdir()
        for who, tests in failures.items():
            stem = f"{who}sam_{IDS[who]}_{IDS[who]}"
            script = "".join(f"{test} fail\n" for test in tests) + f"int {who};"
            (folder / f"{stem}1_ring.c").write_text(script)
            (folder / f"{stem}2_answers.md").write_text(
                "## Question 1\nTwo keys moved."
            )
        return self.run("grade", folder)

    def mark(self, text):
        path = self.course / f"grades/lab1/marks/{self.kit.name}.toml"
        path.parent.mkdir(exist_ok=True)
        path.write_text(f"[written.1]\npoints = 2\n{text}\n")
        self.run("report")
        commit(self.course)

    def cells(self, assignment, *students):
        """Returns the cells of the import file, for a column worth 20 points."""
        lines = [f"Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 ({assignment})"]
        lines += ["    Points Possible,,,,,20.00"]
        lines += [f'"{who.title()}, Sam",{IDS[who]},,{who},A,' for who in students]
        export, imported = self.tools / "export.csv", self.tools / "import.csv"
        export.write_text("\n".join(lines))
        assert "out of date" not in self.run(
            "collect", "--roster", export, "--to", imported
        )
        rows = after_import(export.read_text(), imported)[2:]
        return {row[3]: Fraction(row[5]) if row[5] else None for row in rows}


def six_week_points(kit):
    lab = chosen(load_lab(kit / LAB_TOML), Syllabus("core", ("A", "C")))
    return {test.name: Fraction(str(test.points)) for test in lab.tests}


def cell(points, failed, extra=0, extra_max=0):
    earned = sum(value for name, value in points.items() if name not in failed)
    exact = (earned + Fraction(extra)) * 20 / (sum(points.values()) + extra_max)
    return Fraction(int(exact * 100 + Fraction(1, 2)), 100)


def update_kit(kit, renamed, retired, reweighted):
    """Renames, deletes, reweights and adds a test, and adds a first question."""
    text = (kit / LAB_TOML).read_text().replace(renamed, "New.Name")
    text = re.sub(rf'.*"({retired}|{reweighted})".*\n', "", text)
    added = "".join(
        f'{{ name = "{name}", part = "A", suite = "public", weight = 17 }},\n'
        for name in (reweighted, "New.Test")
    )
    (kit / LAB_TOML).write_text(text.replace("\n]\n", f"\n{added}]\n"))
    history = (kit / LAB_TOML).with_name("history.toml")
    names = f'"{renamed}" = "New.Name"\n"{retired}" = false\n'
    history.write_text(names + history.read_text())
    pool = kit / "grader/answers/lab1.md"
    head, title, rest = pool.read_text().partition("## Written questions")
    pool.write_text(head + title + rest.replace("\n### ", NEW_QUESTION + "\n### ", 1))
    commit(kit)


def test_two_terms_with_two_assistants_and_a_kit_update(tmp_path, confine):
    upstream, tools = tmp_path / "upstream", tmp_path / "tools"
    for name in ("grader", "labs", "solution", "starter"):
        shutil.copytree(ROOT / name, upstream / name)
    shutil.copy(ROOT / ".gitignore", upstream)
    git(upstream, "init", "-q")
    commit(upstream)
    write_tools(tools, confine, upstream)
    (tools / "make").symlink_to(shutil.which("true"))
    ana = Assistant(tmp_path / "ana", tmp_path / "fall", tools)
    ben = Assistant(tmp_path / "ben", tmp_path / "Ben's fall", tools)
    for each in (ana, ben):
        git(tmp_path, "clone", "-q", upstream, each.kit)
    fall = six_week_points(upstream)
    renamed, retired, reweighted, *_ = fall

    # Ana hands out the labs and grades. Both mark in their own clone of the course.
    ana.run("init", ana.course, "--course=six-weeks")
    ana.run("handout", "--lab=all", "--force")
    assert (ana.course / "grades/lab5/frozen.toml").is_file()
    ana.grade(abara=[renamed, "New.Name"], hale=[retired, reweighted, "New.Test"])
    git(ana.course, "init", "-q")
    commit(ana.course)
    git(tmp_path, "clone", "-q", ana.course, ben.course)
    ana.mark('"5101" = 1.5')
    ben.mark('"5103" = 0.5\n["5103"]\nbonus = 2')
    git(ben.course, "pull", "-q", "--no-rebase", "--no-edit")
    git(ana.course, "pull", "-q", "--ff-only", ben.course)
    expected = {
        "abara": cell(fall, [renamed], 1.5, 2),
        "brandt": None,
        "hale": cell(fall, [retired, reweighted], 2.5, 2),
    }
    assert ana.cells(901, *expected) == ben.cells(901, *expected) == expected

    # The kit changes in the middle of the term, and Ben moves his course folder.
    update_kit(upstream, renamed, retired, reweighted)
    write_tools(tools, confine, upstream)
    commit(ben.course)
    for each in (ana, ben):
        git(each.kit, "pull", "-q", "--ff-only")
        git(each.kit, "clean", "-qfdx")
    git(ben.course, "clean", "-qfdx")
    ben.course = ben.course.rename(tmp_path / "moved")
    ben.run("handout", "--lab=all")
    assert "2 of 3 grades" in ben.grade(brandt=["New.Name", "New.Test", reweighted])
    ben.run("regrade")
    ben.mark('"brandt" = 2\n"5103" = 0.5\n["5103"]\nbonus = 2')
    expected["brandt"] = cell(fall, [renamed, reweighted], 2, 2)
    expected["hale"] = cell(fall, [reweighted], 2.5, 2)
    assert ben.cells(901, *expected) == expected
    assert "Marmalade" not in (ben.course / "grades/lab1/answers.html").read_text()
    search = ["git", "grep", "-lF", tmp_path, "--", ":!*.log"]
    assert subprocess.run(search, cwd=ben.course).returncode == 1

    # The next term has the new points and questions. Hale repeats, but submits nothing.
    ana.course = tmp_path / "spring"
    ana.run("init", ana.course, "--course", ben.course)
    ana.run("handout", "--lab=lab1")
    ana.grade(moss=["New.Test"])
    moss = cell(six_week_points(upstream), ["New.Test"])
    assert ana.cells(2201, "hale", "moss") == {"hale": None, "moss": moss}
    assert "Marmalade" in (ana.course / "grades/lab1/answers.html").read_text()
    assert ben.cells(901, *expected) == expected
