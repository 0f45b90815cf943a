"""Plays random terms, and compares every exported cell with an independent model.

In the model, a cell depends only on the lab's own teams, the attempt that counts, and
the mark that was given to that attempt's answer. The latest upload in any graded
download counts, unless the instructor has since chosen another attempt. Every change of
a cell must be announced with its reason. Options are given only once, the kit is
updated, grading is interrupted, and a colleague works in a second copy of the folder.
TERMS=50 runs more terms. THOROUGH=1 also tests Blackboard and Moodle.
"""

import csv
import html
import json
import os
import random
import re
import shutil
import tomllib
from contextlib import chdir
from dataclasses import dataclass, field
from fractions import Fraction
from pathlib import Path
from typing import Any, NamedTuple

import pytest

from grader.tests.support.course_folder import edit, interrupted
from tests.support import write_files
from tests.thorough import sampled

FILES = {1: ["ring.c"], 2: ["quorum.c", "register.c"]}
NAMES = ["Arden", "Bello", "Cole", "Dunne"]
STUDENTS = range(len(NAMES))


class Attempt(NamedTuple):
    serial: int
    uploader: int
    failed: str  # a test's name
    answer: str


@dataclass
class Model:
    """One lab. An author is a team, which may have only one member."""

    authors: list[str]  # by student
    points: dict[str, Fraction]
    graded: dict[str, Attempt] = field(default_factory=dict)  # attempts that count
    latest: dict[str, int] = field(default_factory=dict)  # the last upload's serial
    cells: dict[int, str] = field(default_factory=dict)  # on the platform
    bases: dict[int, dict[str, object]] = field(default_factory=dict)  # cell inputs
    marks: dict[str, int] = field(default_factory=dict)  # by answer
    bonuses: dict[int, int] = field(default_factory=dict)
    is_scaled: bool = True
    race: str = ""  # the seed of the class's race, once it has been seen

    def grade(self, download):
        for author, attempt in download.items():
            if attempt.serial > self.latest.get(author, 0):
                self.graded[author], self.latest[author] = attempt, attempt.serial

    def basis(self, student):
        """Returns a cell's inputs. Each key is the word that the grader must print when
        that input changes."""
        attempt = self.graded[self.authors[student]]
        return {
            "another": attempt.serial,
            "points": sum(self.points.values()),
            "bonus": self.bonuses.get(student),
            "marks": self.marks.get(attempt.answer),
        }

    def code(self, student):
        attempt = self.graded.get(self.authors[student])
        total = sum(self.points.values()) + self.bonuses.get(student, 0)
        return attempt and total - self.points[attempt.failed]

    def cell(self, student):
        attempt = self.graded.get(self.authors[student])
        if attempt is None or self.marks and attempt.answer not in self.marks:
            return None
        earned = self.code(student) + self.marks.get(attempt.answer, 0)
        maximum = sum(self.points.values()) + (9 if self.marks else 0)
        maximum = maximum if self.is_scaled else 20
        return Fraction(int(earned * 2000 / maximum + Fraction(1, 2)), 100)


class Term:
    def __init__(self, command, platform, seed):
        self.run, self.platform = command, platform
        self.random = random.Random(f"{platform} {seed}")
        self.logins = [name.lower() for name in NAMES]
        self.teams = ["red", "red", "blue", "blue"] if platform == "Canvas" else NAMES
        self.models, self.serial = {}, 0
        self.submitted: dict[int, dict[str, Attempt]] = {lab: {} for lab in FILES}
        self.downloads: dict[int, list[Any]] = {lab: [] for lab in FILES}
        self.unsent = []  # the marks that are still in the markers' clones
        self.marked, self.corrections = set(), 0
        self.once = []  # options for the next grade command only

    def export(self, lab):
        """Writes the platform's gradebook, whose last column is the lab's."""
        header, row = {
            "Canvas": (
                "Student,ID,SIS User ID,SIS Login ID,Section,Group,{title}"
                "\nPoints Possible,,,,,,20",
                "Sam {name},1{n},S{n},{login},A,{team},",
            ),
            "Blackboard": (
                "Last Name,First Name,Username,Student ID,{title} [Total Pts: 20]",
                "{name},Sam,{login},S{n},",
            ),
            "Moodle": (
                "Identifier,Full name,Email address,Maximum Grade,Grade",
                "Participant {lab}{n},Sam {name},{login}@example.edu,20,",
            ),
        }[self.platform]
        lines = [header.format(title=f"Homework {lab + 3}")]
        for n, (name, login, team) in enumerate(zip(NAMES, self.logins, self.teams)):
            lines.append(row.format(lab=lab, n=n, name=name, login=login, team=team))
            lines[-1] += self.models[lab].cells.get(n, "")
        Path("../export.csv").write_text("\n".join(lines))
        return f"--lab=lab{lab}", "--roster=../export.csv"

    def files(self, lab, author, attempt):
        n, serial = attempt.uploader, attempt.serial
        texts = dict.fromkeys(FILES[lab], f"{attempt.failed} race\nint v{serial};")
        texts.setdefault("ring.c", "int from_lab_1;")
        texts["answers.md"] = f"## Question 1\n{attempt.answer}"
        stem = f"Lab_{self.logins[n]}_attempt_{2030 + serial}-01-01-00-00-00"
        if self.platform == "Blackboard":
            yield f"{stem}.txt", f"Name: Sam {NAMES[n]} ({self.logins[n]})"
        for index, (name, text) in enumerate(texts.items()):
            prefix = {
                "Canvas": f"{author}_1{n}_{100 + serial}{index}_",
                "Blackboard": f"{stem}_",
                "Moodle": f"Sam {NAMES[n]}_{lab}{n}_assignsubmission_file/",
            }[self.platform]
            yield prefix + name, text

    def start(self, lab):
        self.run("handout", f"--lab=lab{lab}")
        parts = tomllib.loads(Path(f"grades/lab{lab}/frozen.toml").read_text())[
            "points"
        ]
        tables = [table for part in parts.values() for table in part.values()]
        points = {name: Fraction(str(t[name])) for t in tables for name in t}
        self.models[lab] = Model(list(self.teams), points)
        self.once = ["--with-reference=ring.c", "--seed=7"] if lab == 2 else []
        self.submit(lab)
        self.grade(lab)
        words = [f"--column=Homework {lab + 3}"]
        if lab == 2 and self.platform != "Moodle":  # Moodle would cap the scores
            words.append("--no-scale")
            self.models[lab].is_scaled = False
        words += ["--individual-grades"] * (self.platform == "Canvas")
        self.collect(lab, *words)

    def submit(self, lab):
        """Two students submit, and the instructor saves a download."""
        model, latest = self.models[lab], self.submitted[lab]
        for student in self.random.sample(STUDENTS, 2):
            self.serial += 1
            author, answer = model.authors[student], f"Reason{self.serial}"
            if author in latest and self.random.random() < 0.5:
                answer = latest[author].answer
            failed = self.random.choice(sorted(model.points))
            latest[author] = Attempt(self.serial, student, failed, answer)
        files = {
            n: t.encode() for a in latest for n, t in self.files(lab, a, latest[a])
        }
        folder = write_files(Path(f"../download{self.serial}"), files)
        for name in files:  # the downloads are a day apart
            os.utime(folder / name, (86400 * self.serial,) * 2)
        self.downloads[lab].append((folder, dict(latest)))
        if self.random.random() < 0.5:
            self.grade(lab, -1)

    def grade(self, lab, first=0, interrupt=False):
        model = self.models[lab]
        folder, attempts = self.random.choice(self.downloads[lab][first:])
        before = list(map(model.code, STUDENTS))
        command = "grade", folder, *self.export(lab), "--no-report", *self.once
        if interrupt:
            with interrupted(after=self.random.randrange(len(attempts))):
                self.run(*command, "--jobs=1", status=2)
            assert "did not finish" in self.run("collect", *self.export(lab), status=2)
        output = self.run(*command)
        self.once = []
        model.grade(attempts)
        for student in STUDENTS if not (model.marks or interrupt) else ():
            fell = bool(before[student] and model.code(student) < before[student])
            assert fell == bool(re.search(f"Lowered.*{NAMES[student]}", output)), output

    def interrupt(self, lab):
        self.grade(lab, -1, interrupt=True)

    def choose(self, lab):
        """The instructor picks an attempt from a random download to be graded."""
        model = self.models[lab]
        folder, attempts = self.random.choice(self.downloads[lab])
        author = self.random.choice(sorted(attempts))
        only = f"--only={self.logins[model.authors.index(author)]}"
        self.run("grade", folder, *self.export(lab), "--no-report", only, "--again")
        model.grade({author: attempts[author]})
        model.graded[author] = attempts[author]

    def correct(self, lab):
        """A correction arrives as a file, an archive or an edited extract folder."""
        model, self.serial = self.models[lab], self.serial + 1
        student = self.random.choice([n for n in STUDENTS if model.code(n)])
        author, login = model.authors[student], self.logins[student]
        folder, failed = (
            f"../fix{self.serial}",
            self.random.choice(sorted(model.points)),
        )
        self.run(
            "extract", f"Sam {NAMES[student]}", f"--lab=lab{lab}", f"--to={folder}"
        )
        file = Path(folder, FILES[lab][0])
        file.write_text(f"{failed} race\nint v{self.serial};")
        self.corrections += 1
        forms = file, folder, shutil.make_archive(folder, "zip", folder)
        path = forms[self.corrections % len(forms)]
        self.run("grade", path, f"--only={login}", *self.export(lab), "--no-report")
        old = model.graded[author]
        model.graded[author] = old._replace(serial=self.serial, failed=failed)

    def colleague(self, lab):
        """A colleague changes and exports grades in a copy of the folder, but initially
        shares only deliveries.jsonl."""
        self.collect(lab)
        model, local = self.models[lab], shutil.ignore_patterns(".local")
        before, copy = dict(model.cells), shutil.copytree(".", "../copy", ignore=local)
        with chdir(copy):
            actions: list[Any] = [self.correct, self.choose, self.deduct]
            self.random.choice(actions)(lab)
            self.collect(lab)
        shutil.copy(f"{copy}/grades/lab{lab}/deliveries.jsonl", f"grades/lab{lab}")
        if model.cells != before:
            assert "lacks" in self.run("collect", *self.export(lab), status=2)
        if self.random.random() < 0.5:
            self.collect(lab, f"--add={copy}")
        else:
            shutil.copytree(copy, ".", ignore=local, dirs_exist_ok=True)
            self.collect(lab)
        shutil.rmtree(copy)

    def mark(self, lab):
        """A marker fills in the block from answers.html, but does not send it yet."""
        self.run("report", f"--lab=lab{lab}")
        page = html.unescape(Path(f"grades/lab{lab}/answers.html").read_text())
        model, text, marks = self.models[lab], "[written.1]\npoints = 9\n", {}
        for line in re.findall(r"\[written\.1\][^<]*", page)[0].splitlines()[2:]:
            student = next(n for n in STUDENTS if NAMES[n] in line)
            answer = model.graded[model.authors[student]].answer
            assert answer in page and ('= ""' in line) == (answer not in model.marks)
            if answer not in self.marked:
                marks[answer] = self.random.randrange(10)
                text += line.replace('= ""', f"= {marks[answer]}") + "\n"
        self.marked.update(marks)
        self.unsent += [(lab, text, marks)] if marks else []

    def pull(self, _):
        if self.unsent:
            lab, text, marks = self.unsent.pop(self.random.randrange(len(self.unsent)))
            marker = self.random.choice(["ana", "ben"])
            with open(f"grades/lab{lab}/marks/{marker}.toml", "a") as file:
                file.write(text)
            self.models[lab].marks |= marks

    def change_teams(self, _):
        if self.platform == "Canvas":
            self.teams = self.random.sample(self.teams, len(self.teams))

    def deduct(self, lab, name=""):
        student, bonuses = self.random.choice(STUDENTS), self.models[lab].bonuses
        name = name or f"marks/{student}.toml"
        if student not in bonuses:
            with open(f"grades/lab{lab}/{name}", "a") as file:
                file.write(f"[{self.logins[student]}]\nbonus = -7\n")
            bonuses[student] = -7
        return student

    def rename(self, lab):
        """A student gets a bonus under one login, and then gets a new login."""
        student = self.deduct(lab, "adjustments.toml")
        self.logins[student] += "x"
        self.collect(lab)

    def regrade(self, lab):
        model = self.models[lab]
        test = self.random.choice(sorted(model.graded.values())).failed
        model.points[test] += 5
        line = f'"{test}" = '
        path = Path(f"grades/lab{lab}/frozen.toml")
        edit(path, line, f"{line}{float(model.points[test])} # ")
        assert "regrade" in self.run("collect", *self.export(lab), status=2)
        self.run("regrade", f"--lab=lab{lab}", "--no-report")

    def update_kit(self, lab):
        with open(f"../tools/judges/lab{lab}-hidden", "a") as judge:
            judge.write("# a reworded message\n")
        assert "up to date" not in self.run("regrade", f"--lab=lab{lab}", "--no-report")

    def check_inputs(self, lab):
        """Everybody runs the same race all term, and lab 2 uses the reference ring."""
        model = self.models[lab]
        for path in Path(f"grades/lab{lab}/results").glob("*.json"):
            result = json.loads(path.read_text())
            (race,) = {test["message"] for test in result["tests"]} - {""}
            model.race = model.race or race
            assert race == model.race
            assert all(need["whose"] == "reference" for need in result["needs"])

    def collect(self, lab, *words):
        self.check_inputs(lab)
        output = self.run("collect", *self.export(lab), "--to=../import.csv", *words)
        assert "one was added" not in output
        header, *rows = csv.reader(Path("../import.csv").read_text().splitlines())
        column = header.index("Grade") if self.platform == "Moodle" else -1
        for student, name in enumerate(NAMES):
            cell = next((row[column] for row in rows if name in str(row)), "")
            model = self.models[lab]
            old, expected = model.cells.get(student, ""), model.cell(student)
            cell = cell or old  # the file omits unchanged rows
            if expected is None:
                assert cell == old and name in output
                continue
            assert Fraction(cell) == expected, output
            found = re.findall(
                rf"updated in '.*' \((.*?)\): .*{name}[^(]*\((.*?)\)", output
            )
            assert bool(found) == (old not in ("", cell)), output
            basis = model.basis(student)
            for why, change in found:
                changed = {k for k in basis if basis[k] != model.bases[student][k]}
                assert change == f"{old} to {cell}"
                assert all(word in why for word in changed), output
                assert all(w in changed for w in ("bonus", "points") if w in why), (
                    output
                )
            model.cells[student], model.bases[student] = cell, basis


@pytest.mark.parametrize("seed", range(int(os.environ.get("TERMS", 1))))
@pytest.mark.parametrize(
    "platform", sampled(["Canvas", "Blackboard", "Moodle"], "Canvas")
)
def test_every_exported_cell_matches_the_model(run, fall, platform, seed):
    term = Term(run, platform, seed)
    common: list[Any] = [term.submit, term.grade, term.mark, term.pull, term.collect]
    actions = 3 * common + [term.change_teams, term.rename, term.regrade]
    actions += [term.update_kit, term.interrupt, term.colleague]
    actions += 2 * [term.choose, term.correct]
    for lab in FILES:
        term.start(lab)
        for action in term.random.sample(actions, len(actions)):
            action(term.random.randint(1, lab))
    for lab in FILES:
        term.collect(lab)
        term.mark(lab)
        while term.unsent:
            term.pull(lab)
        term.collect(lab)
