"""Compares Gradescope's autograder with local grading. fresh.sh runs both steps.

    python3 -m tests.kit.gradescope prepare LAB FOLDER
    python3 -m tests.kit.gradescope compare LAB FOLDER

`prepare` grades a partial solution in a new course, and fills FOLDER/autograder as
Gradescope would. `compare` checks the results that the autograder has written there.
"""

import json
import shutil
import sys
import zipfile
from pathlib import Path

from labs.course import course_file, starter
from tests.support import ROOT, run, write_files

COMMAND = ROOT / "grader/packaging/dynamo-labs"


def prepare(lab_id: str, folder: Path) -> None:
    course, box = folder / "course", folder / "autograder"
    run(COMMAND, "init", course, "--course", "six-weeks")
    labs = course_file.load(course / course_file.NAME).chosen_labs()
    lab = next(each for each in labs if each.id == lab_id)
    solved = [part.id for part in lab.parts if part is not lab.parts[1]]
    files = {n: starter.partly_solved(lab, n, solved).encode() for n in lab.files}
    shutil.copytree(write_files(course / "class/ada", files), box / "submission")
    run(COMMAND, "package-gradescope", "--lab", lab_id, "--to=bundle.zip", cwd=course)
    run(COMMAND, "grade", "class", "--lab", lab_id, cwd=course)
    with zipfile.ZipFile(course / "bundle.zip") as bundle:
        bundle.extractall(box / "source")


def compare(lab_id: str, folder: Path) -> None:
    local, remote, reported = (
        json.loads((folder / name).read_text())
        for name in (
            f"course/grades/{lab_id}/results/ada.json",
            "autograder/grading/results/submission.json",
            "autograder/results/results.json",
        )
    )
    print(f"{lab_id}: {local['score']} locally, {reported['score']} on Gradescope")
    assert 0 < local["score"] < local["max"]
    assert abs(reported["score"] - local["score"]) < 0.01
    assert remote["seed"] == local["seed"]
    for ours, theirs in zip(local["tests"], remote["tests"], strict=True):
        for key in ("name", "points", "measures"):
            assert ours[key] == theirs[key], (ours, theirs)


if __name__ == "__main__":
    {"prepare": prepare, "compare": compare}[sys.argv[1]](
        sys.argv[2], Path(sys.argv[3])
    )
