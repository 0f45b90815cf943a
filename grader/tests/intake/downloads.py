"""Writes downloads and submissions for the tests of intake."""

import shutil
from dataclasses import replace
from pathlib import Path
from typing import Any

from grader.common.submission import Submission
from grader.intake.find_submissions import find_submissions
from grader.intake.read_submission import read_submission
from grader.platforms.registry import PLATFORMS
from grader.tests.support.course import Course
from grader.tests.support.packing import zip_of
from tests.support import write_files

GOOD = b"int ring;\n"


def both_forms(course: Course, files: dict[str, bytes]) -> tuple[Path, Path]:
    """Writes a download as a folder and as a zip file."""
    (course.root / "download.zip").write_bytes(zip_of(files))
    return write_files(course.root / "download", files), course.root / "download.zip"


def submit(course: Course, works: dict[str, bytes], **more: Any) -> Submission:
    shutil.rmtree(course.submissions, ignore_errors=True)
    write_files(course.submissions / "ada", works)
    (ada,) = find_submissions(course.submissions, PLATFORMS).sources
    return read_submission(ada, replace(course.lab, **more))
