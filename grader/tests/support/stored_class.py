"""A class of four students with stored results, and its Moodle worksheet."""

import csv
import json
import shlex
import shutil
import zipfile
from dataclasses import replace
from pathlib import Path
from typing import Any

from grader.cli.parser import main
from grader.intake.find_submissions import find_submissions
from grader.platforms.registry import PLATFORMS
from grader.tests.support.course import Course
from grader.tests.support.sample_results import graded
from tests.support import write_files

NAMES = {1: "Ada Okoro", 2: "Bo Berg", 3: "Cy Chen", 4: "Di Lund"}
PRIVATE = '["Ada Okoro"]\ncomment = "Private"\n'


def worksheet(offset: int = 0, groups=(), grade: str = "", maximum: str = "20") -> str:
    text = f"Identifier,Full name,Status,{'Group,' * bool(groups)}Grade,Maximum grade,"
    text += "Grade can be changed,Last modified (grade),Feedback comments\n"
    for n, name in NAMES.items():
        group = f"{groups[n - 1]}," if groups else ""
        text += (
            f'Participant {n + offset},{name},,{group}{grade},"{maximum}",Yes,-,Hi\n'
        )
    return text


def canvas(users=NAMES, assignment: int = 71, cell: str = "") -> str:
    text = f"Student,ID,Section,Lab 1 ({assignment}),Lab 2 ({assignment + 1})\n"
    text += "Points Possible,,,70,70\n"
    return text + "".join(f"{NAMES.get(n, f'User {n}')},{n},S,{cell},\n" for n in users)


def moodle(*owners: str) -> list[str]:
    return [f"{owner}_assignsubmission_file/ring.c" for owner in owners]


class Class:
    """Two labs whose results are stored directly, without running any tests."""

    def __init__(self, course: Course, capsys: Any) -> None:
        self.course, self.capsys, self.out = course, capsys, course.out
        self.labs = [course.lab, replace(course.lab, id="lab2")]

    def store(self, *files: str, lab: str = "lab1", **fields: Any) -> None:
        shutil.rmtree(self.course.submissions, ignore_errors=True)
        download = write_files(self.course.submissions, dict.fromkeys(files, b""))
        for source in find_submissions(download, PLATFORMS).sources:
            known = {"student": source.student, "receipt": source.receipt, "lab": lab}
            changes: dict[str, Any] = known | fields
            result = replace(graded(self.course.lab), **changes)
            path = f"{lab}/results/{source.student.file}.json"
            write_files(self.out, {path: json.dumps(result.json()).encode()})

    def adjust(self, text: str) -> None:
        (self.out / "lab1/adjustments.toml").write_text(text)

    def run(self, command: str, roster: str = "", lab: str = "lab1", status=0) -> str:
        words = [
            *shlex.split(command),
            f"--out={self.out / lab}",
            *self.course.flags()[:2],
        ]
        if roster:
            (self.course.root / "export.csv").write_text(roster)
            words.append(f"--roster={self.course.root / 'export.csv'}")
        assert main(words + [f"--lab={lab}"] * bool(lab)) == status
        return "".join(self.capsys.readouterr())

    def imported(self, lab: str = "lab1") -> list[dict[str, str]]:
        text = (self.out / lab / "import.csv").read_text("utf-8-sig")
        return list(csv.DictReader(text.splitlines()))

    def reports(self) -> dict[int, bytes]:
        """Returns the reports by the number that the platform delivers them to."""
        with zipfile.ZipFile(self.out / "lab1/feedback.zip") as archive:
            return {int(n.split("_")[1]): archive.read(n) for n in archive.namelist()}

    def files(self) -> dict[Path, bytes]:
        return {p: p.read_bytes() for p in self.out.rglob("*") if p.is_file()}
