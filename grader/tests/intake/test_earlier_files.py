"""Tests the check of files from earlier labs, which runs outside the sandbox."""

import tempfile
from dataclasses import replace
from pathlib import Path

import pytest

from grader.intake import earlier_files
from grader.results.statuses import Status
from grader.tests.intake.downloads import submit
from grader.tests.support.course import Course
from grader.tests.support.packing import zip_of

OWN = {"quorum.c": b"int q;"}


@pytest.mark.parametrize("in_archive", [False, True])
@pytest.mark.parametrize(
    "name",
    [
        "quorum_x/../../../escaped.c".replace("/", "\N{FULLWIDTH SOLIDUS}"),
        "quorum_\N{CARE OF}.h",  # normalizes to c/o
        "quorum_" + "\ufdfa" * 10 + ".h",  # normalizes to more than 255 bytes
    ],
    ids=["parent", "subfolder", "long"],
)
def test_a_helper_whose_normalized_name_is_invalid_is_ignored(
    course: Course, monkeypatch: pytest.MonkeyPatch, name: str, in_archive: bool
) -> None:
    files = OWN | {"ring.c": b"int r;", name: b"int x;"}
    if in_archive:
        files = {"lab.zip": zip_of(files)}
    with tempfile.TemporaryDirectory() as scratch:
        Path(scratch).chmod(0o755)  # the unpacker may run as another user
        monkeypatch.setattr(tempfile, "tempdir", scratch)
        submission = submit(course, files, files=("quorum.c",), needs=("ring.c",))
        assert list(Path(scratch).iterdir()) == []
    assert submission.files == OWN


def test_a_timeout_affects_only_one_submission(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    script = course.root / "slow.sh"
    script.write_text("sleep 600 | cat\n")
    monkeypatch.setattr(earlier_files, "_RULES", script)
    monkeypatch.setattr(earlier_files, "_TIMEOUT_S", 0.1)
    (course.add_submission("ada") / "quorum.c").write_text("int q;")
    course.add_submission("bob")
    (course.root / "quorum.o").touch()
    course.grade(lab=replace(course.lab, needs=("quorum.c",)), reference=course.root)
    ada, bob = course.result("ada"), course.result("bob")
    assert (ada.status, bob.status) == (Status.INFRA_ERROR, Status.GRADED)
    assert "timed out" in ada.note and "--with-reference" in ada.note
