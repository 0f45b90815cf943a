"""Writes the stored submissions in the layout that JPlag, MOSS and Dolos accept.

submissions/STUDENT/FILE   one folder per student or team
joined/STUDENT.c           the same code in one file, because Dolos compares files
starter/FILE               the code that the students were given
starter.c                  the same code in one file, for Dolos
"""

import shutil
from collections.abc import Sequence
from pathlib import Path

from grader.common.errors import GraderError
from grader.similarity.documents import Document, starter
from labs.course.lab import Lab

MARKER = ".similarity-export"  # marks a folder that a later export may replace


def write(lab: Lab, documents: Sequence[Document], target: Path) -> None:
    if target.exists() and any(target.iterdir()) and not (target / MARKER).exists():
        raise GraderError(f"{target} is not empty; choose another folder with --to")
    for folder in ("submissions", "joined", "starter"):
        shutil.rmtree(target / folder, ignore_errors=True)
    given = starter(lab)
    folders = {f"submissions/{each.key}": each for each in documents}
    for folder, document in {**folders, "starter": given}.items():
        (target / folder).mkdir(parents=True, exist_ok=True)
        (target / MARKER).touch()
        for name, data in document.files.items():
            (target / folder / Path(name).name).write_bytes(data)
    (target / "joined").mkdir()
    joined = {f"joined/{each.key}.c": each for each in documents}
    for name, document in {**joined, "starter.c": given}.items():
        (target / name).write_bytes(b"\n".join(document.files.values()))
