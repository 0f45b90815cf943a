"""Measures how long the grader's commands take for a large class.

    python3 -m tests.measure.large_class [--students 5000] [--out FOLDER]

The script times `collect` and `report` on synthetic results, in which every student has
a result for each lab and one test in five has failed. It then times `grade` on a
Gradescope export that contains unchanged lab 1 submissions from a fifth of the class.
Each command runs twice, so the second run sees the output of the first.
"""

from __future__ import annotations

import argparse
import csv
import io
import json
import os
import random
import subprocess
import sys
import tempfile
import zipfile
from functools import cache
from pathlib import Path

from grader.common.options import Options
from grader.common.students import Student, safe_name
from grader.common.submission import Submission
from grader.results.result import Build, Result, TestResult
from grader.results.statuses import BuildStatus, Kind, Verdict
from grader.results.version import (
    blank,
    default_seed,
    grader_version,
    lab_version,
    submission_seed,
)
from labs.course.lab import Lab, all_labs
from labs.course.merged_source import whole

ROOT = Path(__file__).resolve().parents[2]
MESSAGE = (
    "After a put with W=2, a get returned\n    (nothing)\ninstead of\n    'v1'\n" * 4
)


def students(number: int) -> list[Student]:
    found = []
    for i in range(number):
        login = f"s{i:05}"
        found.append(
            Student(
                f"Student {i:05}",
                safe_name(login),
                id=str(700000 + i),
                login=login,
                email=f"{login}@example.edu",
                canvas=str(i + 1),
            )
        )
    return found


@cache
def tested(lab: Lab) -> str:
    return lab_version(lab, Options())


def result(lab: Lab, student: Student, chance: random.Random) -> Result:
    made = Result(
        lab.id,
        student,
        submission=f"{chance.getrandbits(256):064x}",
        grader=grader_version(),
        lab_version=tested(lab),
        seed="",
        max=lab.points,
        level="full",
        build=Build(BuildStatus.OK, ms=800),
        spent_ms=chance.randrange(10000, 20000),
    )
    own = default_seed(lab, made.lab_version)
    made.seed = submission_seed(own, made.submission)
    for test in lab.tests:
        passed = chance.random() < 0.8
        about = (
            (Verdict.PASSED,) if passed else (Verdict.FAILED, Kind.EXPECTATION, MESSAGE)
        )
        made.tests.append(
            TestResult(
                test.name,
                test.part,
                test.suite,
                test.points if passed else 0,
                test.points,
                *about,
                ms=chance.randrange(200),
            )
        )
    made.settle(lab)
    return made


def roster(people: list[Student], labs: list[Lab]) -> str:
    """Returns a gradebook in Canvas's export format."""
    text = io.StringIO()
    table = csv.writer(text)
    titles = [f"{lab.label} ({1000 + i})" for i, lab in enumerate(labs)]
    table.writerow(["Student", "ID", "SIS User ID", "SIS Login ID", "Section", *titles])
    table.writerow(
        ["    Points Possible", "", "", "", "", *(lab.points for lab in labs)]
    )
    for one in people:
        cells = [one.name, one.canvas, one.id, one.login, "A", *("" for _ in labs)]
        table.writerow(cells)
    return text.getvalue()


def fill(out: Path, number: int, labs: list[Lab]) -> None:
    people, chance = students(number), random.Random(1)
    out.mkdir(parents=True, exist_ok=True)
    (out / "canvas.csv").write_text(roster(people, labs))
    for lab in labs:
        folder = out / lab.id / "results"
        folder.mkdir(parents=True)
        for one in people:
            data = json.dumps(result(lab, one, chance).json(), indent=1)
            (folder / f"{one.file}.json").write_text(data + "\n")


def _whole(lab: Lab, student: Student, data: dict[str, bytes]) -> Result:
    """Returns a full-score result for the submitted files in `data`."""
    taken = Submission(data)
    made = blank(lab, student, taken.hash, tested(lab), None)
    for test in lab.tests:
        about = (test.name, test.part, test.suite, test.points, test.points)
        made.tests.append(TestResult(*about, Verdict.PASSED))
    made.settle(lab)
    return made


def export(out: Path, number: int, lab: Lab) -> Path:
    """Writes a Gradescope export and a result for each submission in it.

    Returns the path of the zip file.
    """
    path = out / "assignment_1_export.zip"
    folder = out / "results"
    folder.mkdir(parents=True)
    metadata = []
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as file:
        for i, one in enumerate(students(number)):
            files = {name: f"{whole(name)}\n/* {i} */\n".encode() for name in lab.files}
            for name, text in files.items():
                file.writestr(f"assignment_1_export/submission_{i}/{name}", text)
            metadata += [
                f"submission_{i}:",
                "  :submitters:",
                f"  - :name: {one.name}",
                f"    :sid: '{one.id}'",
                f"    :email: {one.email}",
            ]
            known = Student(
                one.name, safe_name(one.email), one.id, one.email, one.email
            )
            graded = _whole(lab, known, files)
            graded.folder = str(path.resolve())
            data = json.dumps(graded.json(), indent=1)
            (folder / f"{known.file}.json").write_text(data + "\n")
        text = "\n".join(metadata) + "\n"
        file.writestr("assignment_1_export/submission_metadata.yml", text)
    return path


def timed(out: Path, *words: str) -> str:
    """Runs a grader command and returns its wall time and CPU time as text."""
    command = [sys.executable, "-m", "grader", *words, "--out", str(out)]
    os.sync()  # otherwise the command would wait for earlier writes to reach the disk
    start = os.times()
    subprocess.run(command, cwd=ROOT, check=True, stdout=subprocess.DEVNULL)
    end = os.times()
    cpu_s = end.children_user - start.children_user
    cpu_s += end.children_system - start.children_system
    return f"{end.elapsed - start.elapsed:.1f} s ({cpu_s:.1f} s of CPU time)"


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").partition("\n")[0])
    parser.add_argument("--students", type=int, default=5000)
    parser.add_argument("--out", type=Path, help="a folder for the results")
    options = parser.parse_args()
    labs = all_labs()
    with tempfile.TemporaryDirectory() as temporary:
        out = options.out or Path(temporary)
        if not (out / "canvas.csv").exists():
            fill(out, options.students, labs)
        print(f"{options.students} students, {len(labs)} labs, {os.cpu_count()} cores")
        for words in (["collect", "--roster", str(out / "canvas.csv")], ["report"]):
            print_times(words[0], out, *words)
        some, place = options.students // 5, out / "gradescope"
        zipped = place / "assignment_1_export.zip"
        if not zipped.exists():
            export(place, some, labs[0])
        grade = ["grade", str(zipped), "--lab", labs[0].id, "--no-report"]
        print_times(f"grade, {some} unchanged submissions", place, *grade)


def print_times(what: str, out: Path, *words: str) -> None:
    times = [timed(out, *words) for _ in range(2)]
    print(f"  {what}: {times[0]}, then {times[1]}", flush=True)


if __name__ == "__main__":
    main()
