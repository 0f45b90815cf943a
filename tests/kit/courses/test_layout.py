"""Checks the size of the starters and the direction of calls between files."""

import re
import subprocess
from dataclasses import replace
from graphlib import TopologicalSorter

import pytest

from labs.course import marked
from labs.course.lab import ROOT
from labs.course.lab_loader import all_labs, lab_of
from labs.course.starter import provided_files, starter_of
from labs.course.syllabus import Syllabus, chosen

PROTOCOLS = ("register.c", "coordinator.c")
each_lab = pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)


@each_lab
def test_core_starters_are_short(lab):
    lab = chosen(lab, Syllabus("core"))
    for name in lab.files:
        limit = 100 if name in PROTOCOLS else 250
        assert starter_of(lab, name).count("\n") <= limit, name


@each_lab
def test_the_full_track_provides_no_file_of_the_solution(lab):
    assert provided_files(lab) == {}


def test_an_omitted_part_comes_after_all_stubs():
    text = starter_of(chosen(all_labs()[0], Syllabus("core", ("A", "C"))), "ring.c")
    assert text.rindex("DYN_ETODO") < text.index("---- The partitions part")


def test_an_omitted_part_is_filled_in():
    lab = chosen(lab_of("lab3"), Syllabus("full", ("D",)))
    before, after = starter_of(lab, "vclock.c").split("/* ---- The truncation part")
    assert "DYN_ETODO" not in before and "DYN_ETODO" in after
    assert {name.split("_")[0] for name in provided_files(lab)} == {"vclock"}


@each_lab
@pytest.mark.parametrize("track", ["core", "full"])
def test_no_design_comment_is_handed_out(lab, track):
    """The packages' leak check exempts starters and the library, so check them here."""
    comments = []
    for path in ROOT.glob("solution/*.c"):
        text = path.read_text()
        if "decision point" in text.lower():
            comments += text.partition("*/")[0].split("\n *\n")[1:]
            comments += re.findall(r"(?s)Decision point:.*?\*/", text)
    lines = [line.strip(" */") for line in "\n".join(comments).splitlines()]
    lines = [line for line in lines if len(line) >= 40]
    assert len(lines) > 80
    without_parts = replace(lab, track=track, parts=())  # gets every solution section
    given = [path.read_text() for path in ROOT.glob("labs/framework/lib/*.[ch]")]
    for each in (without_parts, chosen(lab, Syllabus(track))):
        given += [starter_of(each, name) for name in each.files]
        given += [data.decode() for data in provided_files(each).values()]
    assert not [line for line in lines if any(line in text for text in given)]


def test_a_solution_with_marks_still_yields_a_starter(tmp_path):
    path = tmp_path / "own.c"
    path.write_text("a\n/* @solution */\nb\n/* @starter\nc\n@end */\n")
    assert marked.starter_of(lab_of("lab1"), path) == "a\nc\n"


def test_no_files_call_each_other_in_a_cycle(tmp_path):
    defined, used = {}, {}
    folders = ("solution", "solution/provided", "labs/framework/lib")
    for path in (path for folder in folders for path in ROOT.glob(f"{folder}/*.c")):
        out = tmp_path / "file.o"
        command = [
            "gcc",
            "-Ilabs/include",
            "-Isolution/provided",
            "-c",
            path,
            "-o",
            out,
        ]
        subprocess.run(command, cwd=ROOT, check=True)
        listing = subprocess.check_output(["nm", "-gP", out], text=True)
        symbols = dict(line.split()[:2] for line in listing.splitlines())
        used[path.name] = [name for name in symbols if symbols[name] == "U"]
        defined |= {name: path.name for name in symbols if symbols[name] != "U"}
    calls = {file: {defined.get(name) for name in used[file]} for file in used}
    assert "quorum.c" in calls["coordinator.c"] & calls["register.c"]
    TopologicalSorter(calls).prepare()  # raises CycleError
