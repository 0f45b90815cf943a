"""Plays random terms with a check-off on each mock platform, and compares the
platform's final cells with grades that the test computes by itself.

The check-off's column may be missing, renamed or published late, and TAs enter marks
between an export and its import. TERMS=50 runs more terms.
"""

import os
import random
import tomllib
from fractions import Fraction
from pathlib import Path
from typing import Any

import pytest

from grader.tests.support import term
from grader.tests.support.course_folder import OUT, decide, edit
from grader.tests.support.moodle_site import OldMoodle

LAB, CHECKOFF, IMPORT = 1, 2, Path("../import.csv")
PEOPLE = term.PEOPLE[:4]
TITLES = "Lab 1 check-off", "Check-off 1", "Oral exam", "Quiz on lab 1", "Lab 1 viva"
# How the instructor sets up the course: the maximum of the lab's column, the value of
# the key in course.toml, and whether that column includes the check-off.
SETUPS = {
    "two columns": (100, None, False),
    "two scaled columns": (10, None, False),
    "two columns, stated": (140, "false", False),
    "one column": (140, None, True),
    "one scaled column, stated": (100, "true", True),
}


class Term:
    def __init__(self, command, platform, setup, seed):
        self.run, self.platform = command, platform
        self.random = random.Random(f"{platform.title} {setup} {seed}")
        self.maximum, key, self.is_sum = SETUPS[setup]
        platform.enrolled, platform.maximums = PEOPLE, {LAB: self.maximum, CHECKOFF: 40}
        platform.published, platform.names[1] = [LAB], TITLES[0]
        lines = f"\ncolumn_includes_checkoff = {key}" if key else ""
        edit(Path("course.toml"), "[lab1]", f"[lab1]\ncheckoff = 40{lines}")
        command("handout", "--lab=lab1")
        parts = tomllib.loads((OUT / "frozen.toml").read_text())["points"].values()
        tables = [table for part in parts for table in part.values()]
        self.points = {name: Fraction(str(t[name])) for t in tables for name in t}
        self.code, self.marks, self.serial = {}, {}, 0
        self.submit(PEOPLE)

    def submit(self, people=()):
        for person in people or [self.random.choice(PEOPLE)]:
            failed, self.serial = (
                self.random.choice(sorted(self.points)),
                self.serial + 1,
            )
            time = term.DUE.replace(day=self.serial)
            script = f"{failed} fail\nint v{self.serial};"
            self.platform.attempts[LAB].append(
                term.Attempt(person, self.serial, time, "ring.c", script)
            )
            self.code[person] = 100 - self.points[failed]
        download = self.platform.download(LAB)
        roster = self.platform.export(LAB)
        self.run("grade", download, "--lab=lab1", f"--roster={roster}", "--no-report")

    def toggle_publication(self):
        if not self.is_sum:
            is_published = CHECKOFF in self.platform.published
            self.platform.published = [LAB] if is_published else [LAB, CHECKOFF]

    def rename(self):
        self.platform.names[1] = self.random.choice(TITLES)

    def mark(self, people=()):
        for person in people or [self.random.choice(PEOPLE)]:
            self.marks[person] = self.random.randrange(41)
        if self.is_sum:
            lines = (f"{p.login!r} = {mark}" for p, mark in self.marks.items())
            text = "\n".join(["[checkoff]", *lines])
            is_moodle = self.platform.title == "Moodle"
            decide(text.replace("' =", "@uni.example' =") if is_moodle else text)
        else:
            for person, mark in self.marks.items():
                self.platform.cells[CHECKOFF, person.number] = f"{mark}.00"

    def collect(self):
        self.run("collect", "--roster", self.platform.export(LAB), "--to", IMPORT)
        if not self.is_sum:
            self.mark()
        self.platform.upload(LAB, IMPORT)
        for person in PEOPLE:
            lab, checkoff = self.platform.grades(person)
            has_mark = person in self.marks
            assert checkoff == (
                f"{self.marks[person]}.00" if has_mark and not self.is_sum else ""
            )
            if has_mark or not (self.is_sum and self.marks):
                assert Fraction(lab) == self.expected(person)

    def expected(self, person):
        share = self.code[person] / 100
        if self.is_sum:
            share = (self.code[person] + self.marks.get(person, 0)) / 140
        return Fraction(int(100 * share * self.maximum + Fraction(1, 2)), 100)


def cases():
    """By default, each platform gets the recommended setup and one other."""
    kinds = term.Canvas, OldMoodle, term.Brightspace, term.Blackboard
    first, *others = SETUPS
    if terms := int(os.environ.get("TERMS", 0)):
        return [(k, s, seed) for k in kinds for s in SETUPS for seed in range(terms)]
    return [(k, s, 0) for k, other in zip(kinds, others) for s in (first, other)]


@pytest.mark.parametrize("kind, setup, seed", cases())
def test_the_platform_ends_with_the_right_cells(run, fall, kind, setup, seed):
    played = Term(run, kind(fall.parent), setup, seed)
    actions: list[Any] = [played.toggle_publication, played.rename]
    actions += [played.mark, played.collect]
    actions = [*2 * actions, played.toggle_publication, played.submit]
    for action in played.random.sample(actions, len(actions)):
        action()
    played.mark(PEOPLE)
    played.collect()
