"""Helpers for tests that run commands in a course folder with the kit's real labs.
The fixtures `run` and `fall` in conftest.py set that folder up."""

import itertools
import json
import os
import shutil
from contextlib import contextmanager
from pathlib import Path
from unittest import mock

from grader.common.errors import GraderError
from grader.results import file_store
from grader.run.scheduler import Grading
from grader.tests.support.imports import after_import, table
from grader.tests.support.packing import zip_of
from labs.course import frozen, starter, syllabus
from labs.course.lab import EDITION
from labs.course.lab_loader import lab_of
from tests.support import write_files

OUT = Path("grades/lab1")
ROSTER = """Student,ID,SIS User ID,SIS Login ID,Section,Group,Lab 1 (701)
Points Possible,,,,,,20
"Arden, Mia",11,S11,marden,A,Red,
"Bello, Tom",12,S12,tbello,A,Red,
"Cole, Ivy",13,S13,icole,A,Blue,
"""
GOOD, BROKEN = b"int good;", b"no build"
MIA = "ardenmia_11_500_ring.c"
LAB2 = ("ring.c", "quorum.c", "register.c")
TOM = "bellotom_12_501_ring.c"


def work(lab_id, track="core", parts=""):
    """Returns the starter files of a package, each with a function added."""
    lab = syllabus.chosen(lab_of(lab_id), syllabus.parse(track, parts))
    own = "static int mine(void) { return 1; }\n"
    return {name: starter.starter_of(lab, name) + own for name in lab.files}


def download(name, files):
    """Writes a download with one folder and one archive."""
    data = {file: text.encode() for file, text in files.items()}
    loose = {f"ada/{file}": each for file, each in data.items()}
    return write_files(Path(name), loose | {"bob.zip": zip_of(data)})


def edit(path, old, new):
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new, 1))


def grade(run, files, *words, status=0):
    folder = write_files(Path(f"../in{len(os.listdir('..'))}"), files)
    return run("grade", folder, "--lab=lab1", "--no-report", *words, status=status)


def roster(text=ROSTER):
    Path("../export.csv").write_text(text)
    return "--roster=../export.csv"


def cells(run, text=ROSTER, *words):
    """Returns the last column of the gradebook after collect and the import."""
    run("collect", roster(text), "--to=../import.csv", *words)
    return [row[-1] for row in after_import(text, "../import.csv")][2:]


def check_released_import(*files):
    """Checks that the files give the grades that an earlier release exported."""
    expected = table(Path("../expected.csv").read_text())
    assert after_import(Path("../export.csv").read_text(), *files) == expected


def decide(text, name="adjustments.toml"):
    write_files(OUT, {name: text.encode()})


def archive(names, text=GOOD):
    return zip_of(dict.fromkeys(names, text))


def grade_lab(run, lab, files, *words, status=0):
    shutil.rmtree("../download", ignore_errors=True)
    folder = write_files(Path("../download"), files)
    return run("grade", folder, f"--lab={lab}", "--no-report", *words, status=status)


def result(name="canvas-11", out=OUT):
    return json.loads(Path(out, f"results/{name}.json").read_text())


def frozen_in(out=OUT):
    record = frozen.load(Path(out))
    assert record is not None
    return record


def set_edition(out, edition):
    edit(out / frozen.NAME, f"edition = {EDITION}", f"edition = {edition}")


def contents(folder):
    paths = folder.rglob("*")
    return {path: path.is_file() and path.read_bytes() for path in paths}


def replace_stored_file(data, name="canvas-11", out=OUT, file="ring.c"):
    """Changes a stored file without changing the outcome that its result records."""
    old = result(name, out)["stored"][file]
    edit(Path(out, f"results/{name}.json"), old, file_store.save_one(Path(out), data))


@contextmanager
def interrupted(after):
    """Aborts a run after the given number of submissions."""
    original, count = Grading._grade, itertools.count()

    def grade_or_stop(*arguments):
        if next(count) >= after:
            raise GraderError("stopped")
        original(*arguments)

    with mock.patch.object(Grading, "_grade", grade_or_stop):
        yield
