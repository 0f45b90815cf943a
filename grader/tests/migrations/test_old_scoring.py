"""Tests that classes of earlier editions keep their parts, points and scores.

golden/lab5-4b852b8.tar.xz has a folder TRACK-PARTS-EDITION for each of several classes,
with its frozen.toml, and a text file `files`, whose first line lists the lab's files.
"""

import json
from pathlib import Path

import pytest

from grader import migrations
from grader.migrations import old_scoring
from grader.results.score import Outcome, Scheme, breakdown
from grader.tests.support.course_folder import frozen_in
from grader.tests.support.golden import GOLDEN, unpack
from labs.course import frozen, syllabus
from labs.course.lab import TRACKS
from labs.course.lab_loader import all_labs, lab_of
from tests.support import write_files


def test_lab_5_keeps_the_files_and_points_that_it_had(tmp_path):
    unpack("lab5-4b852b8", tmp_path)
    folders = [path.parent for path in tmp_path.glob(f"*/{frozen.NAME}")]
    assert len(folders) == 15
    for folder in folders:
        lab = migrations.stored_lab(lab_of("lab5"), folder)
        files = (folder / "files").read_text().splitlines()[0]
        assert lab.files == tuple(files.split()) and not lab.has_current_rules
        assert lab.points == frozen_in(folder).points


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_every_released_test_has_a_successor_or_is_marked_as_deleted(lab):
    history = "".join(path.read_text() for path in lab.home.glob("history.toml"))
    for track in TRACKS:
        for test in old_scoring.tests_of(lab, track, old_scoring.SECOND):
            name = lab.current_name(test.name)
            assert name in lab.by_name or f'"{name}" = false' in history


@pytest.mark.parametrize(
    "lab_id, track, parts, added",
    [
        ("lab3", "core", "", ("E", "F")),
        ("lab3", "full", "", ()),
        ("lab3", "core", "A,B,C,E", ()),
        ("lab4", "full", "A,H", ("H",)),
        ("lab4", "full", "H", ()),
    ],
)
def test_parts_that_the_first_edition_lacked_need_not_count(
    lab_id, track, parts, added
):
    selection = syllabus.parse(track, parts)
    lab = syllabus.chosen(lab_of(lab_id), selection)
    outcomes = [
        Outcome(t.name, t.part, t.points, t.part not in added) for t in lab.tests
    ]
    others = old_scoring.alternatives(lab, selection)
    assert others[-1].omitted == added
    assert breakdown(outcomes, Scheme(lab), alternatives=others).score == lab.points


def test_a_mixed_class_shows_who_gained_points(run):
    unpack("class-0de38cd")
    for _ in range(2):  # the first run stores what it has inferred
        run("report", "--out=grades")
        overview = Path("grades/overview.html").read_text()
        assert "26.75 points added" in overview
    # This archive lacks the submitted files, so the verdicts are kept.
    switch = "--lab=lab3", "--out=grades/lab3", "--update=rules"
    assert "bo: not checked" in run("regrade", *switch, status=2)
    assert "Lowered in lab3: bo" in run("regrade", *switch, "--confirm-rules", status=1)


def test_a_folder_without_frozen_points_keeps_its_selection(tmp_path):
    unpack("class-0de38cd", tmp_path)
    out = tmp_path / "grades/lab1"
    graded, _ = migrations.open_class(lab_of("lab1"), out)
    (out / "results").rename(out / "moved")
    ungraded, _ = migrations.open_class(lab_of("lab1"), out)
    assert graded and (graded.edition, graded.syllabus.track) == (2, "core")
    assert ungraded == graded


def test_the_starter_is_recognized_by_its_former_remark(tmp_path):
    table = json.loads((GOLDEN / "result.json").read_text())
    remark = (
        "This is the starter as it was handed out. If that was a mistake, hand in the "
        "file that you have worked on."
    )
    for remarks in ([], [remark]):
        data = json.dumps(table | {"remarks": remarks}).encode()
        write_files(tmp_path, {"results/ada.json": data})
        ((result, _),) = migrations.open_results(lab_of("lab1"), tmp_path)
        assert result.untouched == bool(remarks)
