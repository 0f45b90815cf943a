"""Takes a class of forty through two labs on each platform, as an instructor would.

The only file that is edited by hand is adjustments.toml. The expected cells are
computed here from the tests that each student's script fails.
"""

import html
import re
import shutil
import zipfile
from datetime import timedelta
from fractions import Fraction
from math import floor
from pathlib import Path
from typing import Any

import pytest

from grader.cli.parser import main
from grader.tests.support import term
from grader.tests.support.course import HIDDEN, PUBLIC, Course, change_the_tests
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.support.html_text import text_of
from grader.tests.support.moodle_site import Moodle, OldMoodle
from grader.tests.support.term import DUE, MAXIMUM, PAIR, PEOPLE, Attempt, Platform
from tests.thorough import sampled

POINTS = dict.fromkeys(PUBLIC, 10) | dict.fromkeys(HIDDEN, 20)
FILES = {1: "ring.c", 2: "quorum.c"}
NAMESAKES = (6, 7)
ABSENT, LATE, RESUBMITS, DROPS_OUT, COPIED, BONUS, EXCUSED, BY_HAND = range(10, 18)
UNFAIR = HIDDEN[0]


def failed(lab: int, number: int, second_try: bool = False) -> list[str]:
    """Returns the tests that a student fails, which differ between neighbors."""
    bits = (3 * number + lab + 5 * second_try) % 31
    return [name for i, name in enumerate(POINTS) if bits >> i & 1]


class Term:
    def __init__(self, course: Course, platform: Platform) -> None:
        self.course, self.platform = course, platform
        self.failures: dict[tuple[int, int], list[str]] = {}
        self.dropped: set[tuple[int, str]] = set()
        self.tomls = {1: course.lab.path, 2: self.second_lab()}

    def second_lab(self) -> Path:
        path = self.course.root / "lab2/lab.toml"
        path.parent.mkdir()
        text = self.course.lab.path.read_text()
        path.write_text(text.replace("lab1", "lab2").replace(FILES[1], FILES[2]))
        for judge in list((self.course.root / "judge").iterdir()):
            shutil.copy(judge, judge.with_name(judge.name.replace("lab1", "lab2")))
        return path

    def out(self, lab: int) -> Path:
        return self.course.out / f"lab{lab}"

    def run(self, command: str, lab: int, *words: object) -> None:
        flags = self.course.flags()[: 2 if command == "collect" else 3]
        flags += [f"--lab={self.tomls[lab]}", f"--out={self.out(lab)}"]
        assert main([command, *map(str, words), *flags], FakeBackend()) == 0

    def submit(self, lab: int, number: int, days: int = -1) -> None:
        self.failures[lab, number] = failed(lab, number, (lab, number) in self.failures)
        script = "".join(f"{name} fail\n" for name in self.failures[lab, number])
        serial = sum(map(len, self.platform.attempts.values()))
        time = DUE + timedelta(days=days, minutes=serial)
        self.platform.attempts[lab].append(
            Attempt(PEOPLE[number], serial, time, FILES[lab], f"{script}{number}\n")
        )

    def adjust(self, lab: int) -> None:
        def section(number: int, line: str) -> str:
            return f'["{PEOPLE[number].login}"]\n{line}\n'

        text = f"due = {DUE}\n" + section(COPIED, 'score = 0\ncomment = "Copied."')
        text += section(BONUS, "bonus = 3") + section(EXCUSED, "excused = true")
        if not self.platform.knows_groups:
            text += section(PAIR[1], f'submission = "{PEOPLE[PAIR[0]].login}"')
        if self.platform.title == "Brightspace":  # its downloads have no logins
            text += "".join(section(n, f"submission = {52100 + n}") for n in NAMESAKES)
        with open(self.out(lab) / "adjustments.toml", "a") as file:
            file.write(text)

    def pass_on(self, lab: int, *words: str) -> None:
        target = self.course.root / "import.csv"
        roster = self.platform.export(lab)
        self.run("collect", lab, f"--roster={roster}", f"--to={target}", *words)
        self.platform.upload(lab, target)

    def points(self, lab: int, number: int) -> tuple[int, int]:
        """Returns a student's points from the tests, and the lab's maximum."""
        failures = self.failures[lab, PAIR[0] if number in PAIR else number]
        counted = {n: p for n, p in POINTS.items() if (lab, n) not in self.dropped}
        earned = sum(points for n, points in counted.items() if n not in failures)
        return earned, sum(counted.values())

    def expected_cell(self, lab: int, number: int) -> str:
        if number == EXCUSED:
            return "EX" if self.platform.title == "Canvas" else ""
        if number not in PAIR and (lab, number) not in self.failures:
            return ""
        earned, maximum = self.points(lab, number)
        earned = {COPIED: 0, BONUS: earned + 3}.get(number, earned)
        cents = floor(Fraction(100 * earned * MAXIMUM, maximum) + Fraction(1, 2))
        return f"{cents / 100:.2f}"

    def check_cells(self, lab: int, by_hand: dict[int, str]) -> None:
        numbers = [person.number for person in self.platform.enrolled]
        expected = {n: self.expected_cell(lab, n) for n in numbers} | by_hand
        assert {n: self.platform.cells.get((lab, n), "") for n in numbers} == expected

    def check_feedback(self, lab: int) -> None:
        path = self.out(lab) / "feedback.zip"
        if self.platform.title == "Blackboard":  # it has no bulk upload of feedback
            assert not path.exists()
            return
        received = []
        with zipfile.ZipFile(path) as archive:
            for name in archive.namelist():
                page = archive.read(name).decode()
                page = html.unescape(text_of(page)) if name.endswith("html") else page
                for number in self.platform.recipients(lab, name):
                    received.append(number)
                    assert PEOPLE[number].last in page
                    assert ("Copied." in page) == (number == COPIED)
                    if number not in (COPIED, BONUS, EXCUSED):
                        assert " {} of {} points".format(
                            *self.points(lab, number)
                        ) in " ".join(page.split())
        # Brightspace knows only the member of the pair who uploaded the files.
        omitted = (
            {ABSENT, PAIR[1]} if self.platform.title == "Brightspace" else {ABSENT}
        )
        numbers = [person.number for person in self.platform.enrolled]
        assert sorted(received) == [n for n in numbers if n not in omitted]

    def finding(self, lab: int, title: str) -> str:
        page = (self.out(lab) / "overview.html").read_text()
        return text_of(re.findall(rf"(?s)>({title} \(\d+\)</th>.*?)</tr>", page)[0])


MOCKS = [term.Canvas, Moodle, OldMoodle, term.Brightspace, term.Blackboard]


# `make test-all` covers Canvas in test_random_terms.py and test_class_journey.py.
@pytest.mark.parametrize(
    "mock", sampled(MOCKS, Moodle, term.Brightspace, term.Blackboard)
)
def test_a_term(course: Course, mock: type[Platform], capsys: Any) -> None:
    platform = mock(course.root)
    class_ = Term(course, platform)

    # Lab 1 is graded and imported.
    for number in set(range(len(PEOPLE))) - {ABSENT, LATE, PAIR[1]}:
        class_.submit(1, number)
    class_.run("grade", 1, platform.download(1), f"--roster={platform.export(1)}")
    output = capsys.readouterr().out
    assert f"To import the grades into {platform.title}" in output
    assert ("Ambiguous submissions" in output) == (platform.title == "Brightspace")
    class_.adjust(1)
    class_.pass_on(1)
    class_.check_cells(1, {})

    # Late work arrives, a student leaves, and one grade is changed on the platform.
    class_.submit(1, LATE, days=2)
    class_.submit(1, RESUBMITS, days=2)
    class_.run("grade", 1, platform.download(1))
    platform.enrolled.remove(PEOPLE[DROPS_OUT])
    platform.cells[1, BY_HAND] = "1.25"
    capsys.readouterr()
    left = f"--left={PEOPLE[DROPS_OUT].login}"
    class_.pass_on(1, *[left] * (platform.title == "Moodle"))
    assert "(kept 1.25, graded" in capsys.readouterr().err
    class_.check_cells(1, {BY_HAND: "1.25"})
    for title, numbers in (
        ("Submitted late", (LATE, RESUBMITS)),
        ("No submission", (ABSENT,)),
    ):
        text = class_.finding(1, title)
        assert f"({len(numbers)})" in text
        assert all(PEOPLE[number].last in text for number in numbers)
    assert "Not on the roster (1)" in class_.finding(1, "Not on the roster")

    # Lab 2 uses the remembered roster, and one of its tests turns out to be unfair.
    for number in set(range(len(PEOPLE))) - {ABSENT, DROPS_OUT, PAIR[1]}:
        class_.submit(2, number)
    class_.run("grade", 2, platform.download(2))
    if platform.title == "Moodle":  # only the lab's own worksheet has its groups
        assert "left the course" not in capsys.readouterr().out
    else:
        assert PEOPLE[ABSENT].last in class_.finding(2, "No submission")
    class_.adjust(2)
    class_.pass_on(2)
    class_.check_cells(2, {})
    class_.dropped.add((2, UNFAIR))
    class_.pass_on(2, f"--drop-test={UNFAIR}")

    # Lab 1 is regraded, although lab 2's download has replaced its own.
    change_the_tests(course)
    class_.run("regrade", 1)
    class_.pass_on(1)
    for lab in term.LABS:
        class_.check_cells(lab, {BY_HAND: "1.25"} if lab == 1 else {})
        class_.check_feedback(lab)
        assert "same files" not in (class_.out(lab) / "overview.html").read_text()
