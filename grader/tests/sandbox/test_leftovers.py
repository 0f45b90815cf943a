"""Tests that the folders which one submission creates cannot affect another."""

import tempfile
from pathlib import Path

import pytest

from grader.common.options import Options
from grader.results.folders import work_folder
from grader.results.statuses import BuildStatus, Status
from grader.run.build import build
from grader.run.sharding import fingerprint
from grader.sandbox.slot import Slot, detect
from labs.course.merged_source import whole
from tests.support import run

DEEP = "a/" * 1100  # exceeds Python's recursion limit


def test_a_deep_include_is_refused_with_advice(folder, confine):
    def built(path):
        files = {"ring.c": f'#include "{path}ring.h"\n{whole("ring.c")}'.encode()}
        with Slot(confine, detect(confine), 0, folder) as slot:
            return build(slot, Options.kit, "lab1", [*files], files, Path("out"))

    refused = built(DEEP)
    assert refused.status == BuildStatus.REFUSED and '"dynamo/ring.h"' in refused.log
    assert built("a/" * 250).status == BuildStatus.OK


@pytest.mark.parametrize(
    "script",
    [f"mkdir -p {DEEP}", "mkdir -p a/b && chmod 0 a"],
    ids=["deep", "unreadable"],
)
def test_the_next_run_removes_a_stale_work_folder(tmp_path, monkeypatch, script):
    stale = tmp_path / "dynamo-grade-99999999-x"
    stale.mkdir()
    run("sh", "-c", script, cwd=stale)
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path))
    with work_folder():
        assert not stale.exists()


def test_a_deep_folder_in_the_download_affects_only_its_student(course):
    run("mkdir", "-p", DEEP, cwd=course.add_submission("ada"))
    course.add_submission("bob")
    try:
        assert fingerprint(course.submissions, "") != fingerprint(course.out, "")
        assert course.grade().results["bob"].status == Status.GRADED
    finally:
        run("rm", "-r", course.submissions)
