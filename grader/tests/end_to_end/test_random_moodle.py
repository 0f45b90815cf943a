"""Simulates random semesters on the mock Moodle site, and checks its final gradebook.

After the manual's steps, each student either has the right grade or was reported by
collect. Before those steps, students and TAs act at random, and the instructor makes
careless imports. Two guarantees are checked throughout, against the site's own state:
nobody receives another student's report, and a lab is confirmed only if the gradebook
has the grades of the current submissions. TERMS=50 runs more terms.
"""

import csv
import html
import os
import random
import re
import tomllib
from datetime import timedelta
from typing import Any

import pytest

from grader.tests.support.course_folder import OUT
from grader.tests.support.moodle_site import Moodle, OldMoodle
from grader.tests.support.term import PEOPLE, Attempt

LAB = 1
# One student has an apostrophe in his name, and two are namesakes.
CLASS = [PEOPLE[number] for number in (0, 1, 3, 6, 7)]
TEAM = dict.fromkeys(CLASS[:2], 1) | {CLASS[3]: 2}  # the other two have no group
COMPARISON, NEXT_STEP = "The worksheet matches", "download the submissions again now"
CONFIRMATION = "lab1 are confirmed"


def is_named(person, text, hidden=()):
    is_namesake = person.number in (6, 7) and not {6, 7} & {p.number for p in hidden}
    return (person.login if is_namesake else person.name) in text


def lines_with(pattern, output):
    return "\n".join(line for line in output.splitlines() if re.search(pattern, line))


class Term:
    def __init__(self, command, site, seed):
        self.run, self.site, self.random = command, site, random.Random(seed)
        command("handout", "--lab=lab1")
        parts = tomllib.loads((OUT / "frozen.toml").read_text())["points"].values()
        self.points = {
            n: p for part in parts for t in part.values() for n, p in t.items()
        }
        self.teams = dict(site.groups)  # the lab keeps these, whoever moves later
        # All grades are percentages. The default group's files have no score.
        self.scores = {}  # of each student's current files
        self.typed = {}  # the grades that a TA gave, which no import may replace
        self.exported = {}  # the latest grade in any import file
        self.zeroed = set()
        self.options = []  # for the next collect only
        for person in CLASS[1:]:
            self.submit(person)
        # Each student has a private comment, so that any leak shows.
        self.grade()
        self.collect()
        self.adjust()

    def team(self, person):
        if not self.teams:
            return [person]
        return [p for p in CLASS if self.teams.get(p) == self.teams.get(person)]

    def has_moved(self, person):
        return self.site.groups.get(person) != self.teams.get(person)

    def percent(self, cell):
        return float(cell) * 100 / self.site.maximum_of(LAB)

    def cell(self, percent):
        return percent * self.site.maximum_of(LAB) / 100

    def has_grade(self, person, percent):
        cell = self.site.gradebook.get((LAB, person.number))
        # Grades are rounded to 0.01 points, and the lowest maximum is 20.
        return cell is not None and abs(self.percent(cell) - percent) < 0.051

    # ---- Students and TAs ----

    def submit(self, person):
        if self.has_moved(person):
            return
        site, failed = self.site, self.random.choice(sorted(self.points))
        script = f"{failed} fail\n// {site.tick()}"
        site.attempts[LAB].append(Attempt(person, 0, site.now, "ring.c", script))
        for member in self.team(person):
            key = LAB, member.number
            if key not in site.cells and key not in site.overridden:
                self.typed.pop(member, None)  # it was for an earlier attempt
            if site.author(person) is not None:
                self.scores[member] = round(100 - self.points[failed], 2)

    def withdraw(self, action):
        """Removes a graded submission's files, unless it is the only submission."""
        self.grade()
        person = self.random.choice(self.site.attempts[LAB]).person
        owners = set(map(self.site.owner, self.site.attempts[LAB]))
        if len(owners) > 1 and not any(map(self.has_moved, CLASS)):
            action(LAB, person)
            for member in self.team(person):
                self.scores.pop(member, None)
                key = LAB, member.number
                if key not in self.site.cells and key not in self.site.gradebook:
                    self.typed.pop(member, None)  # it was never released
                if key not in {*self.site.cells, *self.site.overridden}:
                    if member in self.zeroed:  # the score also fills a new attempt
                        self.typed.pop(member, None)

    def remove(self, _):
        if not self.site.groups:  # the worksheet would keep the group's date
            self.withdraw(self.site.remove_submission)

    def reopen(self, _):
        self.withdraw(self.site.reopen)

    def change_team(self, _):
        """The files of both teams have been graded, and neither attempt is reopened."""
        movers = [person for person in self.teams if person in self.scores]
        if len({self.teams[person] for person in movers}) > 1:
            self.grade()
            person = self.random.choice(movers)
            self.site.move(person, 3 - self.site.groups[person])

    def look(self, person):
        self.site.open_grading_page(LAB, person)

    def type_grade(self, person):
        if (LAB, person.number) not in self.site.overridden:
            self.typed[person] = self.random.randrange(1, 40)
            self.site.set_grade(LAB, person, self.cell(self.typed[person]))

    def override(self, person):
        self.typed[person] = self.random.randrange(1, 40)
        self.site.override(LAB, person, self.cell(self.typed[person]))

    # ---- The instructor ----

    def adjust(self):
        (OUT / "adjustments.toml").write_text(
            "".join(
                f'["{p.login}@uni.example"]\ncomment = "Only for {p.login}."\n'
                + "score = 0\n" * (p in self.zeroed)
                for p in CLASS
            )
        )

    def give_zero(self, person):
        key = LAB, person.number
        if key not in self.site.cells and key not in self.site.overridden:
            self.typed.pop(person, None)
        self.site.comment(LAB, person)
        self.zeroed.add(person)
        self.adjust()

    def rescale(self, _):
        self.site.rescale(LAB, self.random.choice([20, 50, 200]))

    def restore(self, _):
        self.site.restore()
        self.options = ["--same-class"]
        if self.random.random() < 0.5:
            self.grade()
        self.collect()

    def grade(self):
        download = self.site.download(LAB)
        return self.run("grade", download, "--lab=lab1", "--no-report")

    def collect(self):
        site, options, self.options = self.site, self.options, []
        output = self.run(
            "collect", "--lab=lab1", "--roster", site.export(LAB), *options
        )
        people = {f"Participant {site.participant(LAB, p)}": p for p in CLASS}
        text = (OUT / "import.csv").read_text("utf-8-sig")
        rows = list(csv.DictReader(text.splitlines()))
        self.exported |= {
            people[r["Identifier"]]: self.percent(r["Grade"]) for r in rows
        }
        assert f"import.csv: {len(rows)} grade" in output
        for person in site.visible:
            named = is_named(person, lines_with("^Resubmitted", output), site.hidden)
            assert site.is_resubmitted(LAB, person) or not named, output
        if NEXT_STEP in output or CONFIRMATION in output:
            assert not rows, output
            self.check_comparison(output)
        if CONFIRMATION in output:
            assert not lines_with("^Resubmitted", output), output
            for person in set(site.visible) - set(self.typed):
                right = self.right_grade(person)
                is_listed = is_named(
                    person, lines_with(r"^ +\d+ ", output), site.hidden
                )
                assert right is None or is_listed or self.has_grade(person, right)
        return output

    def check_comparison(self, output):
        confirmation = lines_with(COMPARISON, output)
        for person, grade in self.exported.items():
            if person in self.typed or self.has_grade(person, grade):
                continue
            if person in self.site.hidden:
                assert "not on the worksheet" in confirmation, output
            else:
                assert "listed above" in confirmation, output
                listed = lines_with(r"^ +\d+ ", output)
                assert is_named(person, listed, self.site.hidden), output

    def upload_grades(self):
        """No import may give a grade to a student who has no work on the site."""
        before = dict(self.site.modified)
        self.site.upload(LAB, OUT / "import.csv")
        for person in set(CLASS) - self.scores.keys() - self.zeroed:
            key = LAB, person.number
            assert self.site.modified.get(key) == before.get(key)

    def upload_reports(self, _=None):
        """Returns the students who received a report."""
        self.site.reports.clear()
        if (OUT / "feedback.zip").exists():
            self.site.upload_feedback(LAB, OUT / "feedback.zip")
        for (_, number), page in self.site.reports.items():
            person, text = PEOPLE[number], html.unescape(page)
            assert set(re.findall(r"Only for (\w+)", text)) <= {person.login}
            names = {other.name for other in CLASS if other.name in text}
            assert person.name in names
            assert names <= {member.name for member in self.team(person)}
        return {PEOPLE[number] for _, number in self.site.reports}

    def careless_import(self, person):
        """Imports grades after a grade record has changed, possibly with a profile
        whose time zone is behind the server's."""
        self.site.teacher_offset = timedelta(hours=self.random.choice([0, -2]))
        self.grade()
        self.collect()
        actions: list[Any] = [self.upload_reports, self.look, self.type_grade]
        self.random.choice(actions)(person)
        self.upload_grades()

    def resubmit_before_import(self, person):
        """The import then hides the resubmission from the worksheet."""
        self.grade()
        self.collect()
        self.submit(person)
        self.upload_grades()
        self.collect()
        self.grade()

    def import_with_selector(self, person):
        """Somebody selects a group between the export and the import."""
        self.grade()
        self.collect()
        self.site.hidden = {person}
        self.upload_grades()
        self.collect()
        if self.random.random() < 0.5:
            self.site.hidden = set()
        self.upload_reports()
        self.site.hidden = set()

    def follow_the_manual(self, person):
        # A release also publishes the grades that were imported earlier.
        site, before = self.site, (dict(self.site.gradebook), dict(self.site.cells))
        site.teacher_offset = timedelta(0)
        self.grade()
        output = self.collect()
        self.look(person)
        for _ in range(4):
            self.upload_grades()
            received = self.upload_reports()
            for each in self.scores.keys() - received:
                assert is_named(each, output), output
            output = self.collect()
            if not self.follow_advice(output):
                break
        assert "nothing to import" in output and "feedback.zip with" not in output
        if any(self.right_grade(p) is not None for p in set(CLASS) - set(self.typed)):
            assert NEXT_STEP in output or CONFIRMATION in output, output
            assert CONFIRMATION in self.grade() + self.collect()
        for each in CLASS:
            self.check(each, [b.get((LAB, each.number)) for b in before], output)

    def follow_advice(self, output):
        """Returns whether anything was left to do."""
        for person in CLASS:
            if is_named(person, lines_with("enter the 0 by hand", output)):
                self.site.set_grade(LAB, person, 0)
        if "when you release them" in output:
            self.site.release(LAB)
        pattern = "written again|enter the 0|when you release them"
        return bool(lines_with(pattern, output))

    def right_grade(self, person):
        graded = 0 if person in self.zeroed else self.scores.get(person)
        return self.typed.get(person, graded)

    def check(self, person, before, output):
        right, key = self.right_grade(person), (LAB, person.number)
        is_held = self.site.has_workflow and key not in self.site.released
        if right is None:
            assert self.site.gradebook.get(key) in before, output
        elif not (is_held and person in self.typed):
            assert self.has_grade(person, right), output
        if person in self.typed or right is None:
            assert is_named(person, output)
        assert not lines_with("Not on the roster: [^R]|Ambiguous|several names", output)


def cases():
    kinds = "individual", "groups", "groups before 4.1", "workflow"
    if terms := int(os.environ.get("TERMS", 0)):
        return [(kind, seed) for kind in kinds for seed in range(terms)]
    return [(kind, 0) for kind in kinds[:2]]


@pytest.mark.parametrize("kind, seed", cases())
def test_everybody_has_the_right_grade_or_is_named(run, fall, kind, seed):
    site = (OldMoodle if "4.1" in kind else Moodle)(fall.parent)
    site.enrolled, site.maximum, site.has_workflow = CLASS, 100, kind == "workflow"
    site.groups = dict(TEAM) if "groups" in kind else {}
    term = Term(run, site, seed)
    actions = 2 * [term.submit, term.type_grade, term.careless_import]
    actions += [term.reopen, term.remove, term.override, term.follow_the_manual]
    actions += [term.give_zero, term.rescale, term.import_with_selector]
    actions += [term.resubmit_before_import]
    if "4.1" not in kind:
        actions += [term.restore, term.change_team, term.change_team]
    for action in (*term.random.sample(actions, len(actions)), term.follow_the_manual):
        action(term.random.choice(CLASS))
