"""Tests the conversion of the records that earlier releases stored as JSON."""

import json
from pathlib import Path

import pytest

from grader.common.errors import GraderError
from grader.common.students import Student
from grader.exports import offered_reports, written_cells
from grader.migrations import convert_records
from grader.rosters import stored_roster
from grader.scores import delivery_log

ADA = Student("Ada Okoro", "", login="ada", group="Red")


def test_students_are_known_before_and_after_the_conversion(tmp_path: Path) -> None:
    old = tmp_path / ".students.json"
    old.write_text(json.dumps({"students": [[ADA.json(), ["ada-gh"]]]}))
    assert stored_roster.seen(tmp_path) == [(ADA, ["ada-gh"])]
    convert_records(tmp_path)
    assert stored_roster.seen(tmp_path) == [(ADA, ["ada-gh"])] and not old.exists()


def test_written_cells_are_combined_with_newer_ones(tmp_path: Path) -> None:
    old = {"login ada": {"written": ["9"]}, "login bo": {"written": ["7"]}}
    (tmp_path / "written.json").write_text(json.dumps(old))
    (tmp_path / "written.jsonl").write_text('["login ada", ["10"]]\n')
    for _ in range(2):
        values = written_cells.load(tmp_path).values
        assert values == {"login ada": ["9", "10"], "login bo": ["7"]}
        delivery_log.save(tmp_path)
        assert [path.name for path in tmp_path.iterdir()] == [delivery_log.NAME]


def test_offered_reports_do_not_replace_newer_ones(tmp_path: Path) -> None:
    for crc in (1, 2):
        old = {"announced reports": [f"{crc} Ada/feedback.html"]}
        (tmp_path / ".generated.json").write_text(json.dumps(old))
        delivery_log.save(tmp_path)
        assert offered_reports.load(tmp_path) == {"Ada/feedback.html": 1}


@pytest.mark.parametrize(
    "name", [".students.json", "written.json", ".moodle-sync.json"]
)
def test_a_damaged_file_is_named_and_kept(tmp_path: Path, name: str) -> None:
    (tmp_path / name).write_text('{"students": [1]}')
    with pytest.raises(GraderError, match=f"{name}; delete it"):
        convert_records(tmp_path)
        delivery_log.save(tmp_path)
    assert [path.name for path in tmp_path.iterdir()] == [name]
