"""Measures how long the grader's commands take for a large class.

    python3 -m tests.measure.large_class [--students 5000] [--out FOLDER]

The script times `collect` and `report` on synthetic results, in which every student has
a result for each lab and one test in five has failed. It then times `grade` on a
Gradescope export that contains unchanged lab 1 submissions from a fifth of the class.
Each command runs three times, so later runs see the output of the first.
"""

import argparse
import csv
import io
import json
import os
import random
import sys
import tempfile
import zipfile
from functools import cache
from pathlib import Path
from statistics import median

from grader.common.options import Options
from grader.common.students import Student, safe_name
from grader.common.submission import Submission
from grader.results.result import Build, Result, TestResult
from grader.results.statuses import BuildStatus, Kind, Verdict
from grader.results.seeds import Seeds, blank_result, submission_seed
from grader.results.version import grader_version, lab_version
from labs.course import frozen
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs, lab_of
from labs.course.merged_source import whole
from labs.course.syllabus import Syllabus, chosen
from tests.measure.bench import summarize
from tests.support import run

RUNS = 3
SEEDS = Seeds("0x1", "benchmark")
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
def version_of(lab: Lab) -> str:
    return lab_version(lab, Options())


def result(lab: Lab, student: Student, rng: random.Random) -> Result:
    graded = Result(
        lab.id,
        student,
        submission=f"{rng.getrandbits(256):064x}",
        grader=grader_version(),
        lab_version=version_of(lab),
        seed="",
        max=lab.points,
        level="full",
        build=Build(BuildStatus.OK, ms=800),
        spent_ms=rng.randrange(10000, 20000),
    )
    graded.grading_seed = SEEDS.grading
    graded.seed = submission_seed(SEEDS.grading, graded.submission)
    for test in lab.tests:
        passed = rng.random() < 0.8
        fields = (
            (Verdict.PASSED,) if passed else (Verdict.FAILED, Kind.EXPECTATION, MESSAGE)
        )
        graded.tests.append(
            TestResult(
                test.name,
                test.part,
                test.suite,
                test.points if passed else 0,
                test.points,
                *fields,
                ms=rng.randrange(200),
            )
        )
    graded.settle(lab)
    return graded


def roster(people: list[Student], labs: list[Lab]) -> str:
    """Returns a gradebook in Canvas's export format."""
    text = io.StringIO()
    table = csv.writer(text)
    titles = [f"{lab.label} ({1000 + i})" for i, lab in enumerate(labs)]
    table.writerow(["Student", "ID", "SIS User ID", "SIS Login ID", "Section", *titles])
    table.writerow(
        ["    Points Possible", "", "", "", "", *(lab.points for lab in labs)]
    )
    for student in people:
        cells = [
            student.name,
            student.canvas,
            student.id,
            student.login,
            "A",
            *("" for _ in labs),
        ]
        table.writerow(cells)
    return text.getvalue()


def create_results_folder(out: Path, lab: Lab) -> Path:
    """Creates the results folder of a lab, and freezes its points."""
    (out / "results").mkdir(parents=True)
    record = frozen.freeze(lab_of(lab.id), Syllabus())
    (out / frozen.NAME).write_text(frozen.to_toml(record))
    return out / "results"


def write_results(out: Path, number: int, labs: list[Lab]) -> None:
    people, rng = students(number), random.Random(1)
    out.mkdir(parents=True, exist_ok=True)
    (out / "canvas.csv").write_text(roster(people, labs))
    for lab in labs:
        folder = create_results_folder(out / lab.id, lab)
        for student in people:
            data = json.dumps(result(lab, student, rng).json(), indent=1)
            (folder / f"{student.file}.json").write_text(data + "\n")


def full_score(lab: Lab, student: Student, data: dict[str, bytes]) -> Result:
    """Returns a full-score result for the submitted files in `data`."""
    submission = Submission(data)
    graded = blank_result(lab, student, submission.hash, version_of(lab), SEEDS)
    for test in lab.tests:
        fields = (test.name, test.part, test.suite, test.points, test.points)
        graded.tests.append(TestResult(*fields, Verdict.PASSED))
    graded.settle(lab)
    return graded


def export(out: Path, number: int, lab: Lab) -> Path:
    """Writes a Gradescope export and a result for each submission in it.

    Returns the path of the zip file.
    """
    path = out / "assignment_1_export.zip"
    folder = create_results_folder(out, lab)
    metadata = []
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as file:
        for i, student in enumerate(students(number)):
            files = {name: f"{whole(name)}\n/* {i} */\n".encode() for name in lab.files}
            for name, text in files.items():
                file.writestr(f"assignment_1_export/submission_{i}/{name}", text)
            metadata += [
                f"submission_{i}:",
                "  :submitters:",
                f"  - :name: {student.name}",
                f"    :sid: '{student.id}'",
                f"    :email: {student.email}",
            ]
            known = Student(
                student.name,
                safe_name(student.email),
                student.id,
                student.email,
                student.email,
            )
            graded = full_score(lab, known, files)
            graded.folder = str(path.resolve())
            data = json.dumps(graded.json(), indent=1)
            (folder / f"{known.file}.json").write_text(data + "\n")
        text = "\n".join(metadata) + "\n"
        file.writestr("assignment_1_export/submission_metadata.yml", text)
    return path


def timed(out: Path, *args: str) -> tuple[float, float]:
    """Runs a grader command and returns its wall time and CPU time in seconds."""
    command = [sys.executable, "-m", "grader", *args, "--out", str(out)]
    os.sync()  # otherwise the command would wait for earlier writes to reach the disk
    start = os.times()
    output = run(*command)
    end = os.times()
    # With outdated results, `grade` would regrade every submission.
    if "out of date" in output or "another version" in output:
        sys.exit(f"{output}Update the generated results to match the grader's format.")
    cpu_s = end.children_user - start.children_user
    cpu_s += end.children_system - start.children_system
    return end.elapsed - start.elapsed, cpu_s


def print_times(what: str, out: Path, *args: str) -> None:
    wall, cpu = zip(*(timed(out, *args) for _ in range(RUNS)))
    print(f"  {what}: {summarize(wall)}; {median(cpu):.1f} s of CPU time", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=(__doc__ or "").partition("\n")[0])
    parser.add_argument("--students", type=int, default=5000)
    parser.add_argument("--out", type=Path, help="output directory for the results")
    options = parser.parse_args()
    labs = [chosen(lab, Syllabus()) for lab in all_labs()]
    with tempfile.TemporaryDirectory() as temporary:
        out = options.out or Path(temporary)
        if not (out / "canvas.csv").exists():
            write_results(out, options.students, labs)
        print(f"{options.students} students, {len(labs)} labs, {os.cpu_count()} cores")
        for args in (["collect", "--roster", str(out / "canvas.csv")], ["report"]):
            print_times(args[0], out, *args)
        submitters, export_dir = options.students // 5, out / "gradescope"
        zipped = export_dir / "assignment_1_export.zip"
        if not zipped.exists():
            export(export_dir, submitters, labs[0])
        grade = ["grade", str(zipped), "--lab", labs[0].id, "--no-report"]
        print_times(f"grade, {submitters} unchanged submissions", export_dir, *grade)


if __name__ == "__main__":
    main()
