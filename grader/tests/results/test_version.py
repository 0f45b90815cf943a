"""Tests that the grader's version covers all code that can change a grade."""

import re

from grader.results import version
from labs.course.lab import ROOT


def test_a_file_in_a_new_folder_is_hashed(tmp_path):
    for name in ("new/deep/rule.py", "new/helper.c", "report/page.py", "new/notes.md"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    names = [name for name, _ in version.grading_code(tmp_path)]
    assert names == ["new/deep/rule.py", "new/helper.c"]


def test_every_exemption_names_an_existing_path():
    missing = [n for n in version._NOT_HASHED if not (ROOT / "grader" / n).exists()]
    assert missing == []


def test_course_modules_used_for_grading_are_hashed():
    used = {
        f"{name}.py"
        for _, path in version.grading_code(ROOT / "grader")
        for name in re.findall(
            r"(?m)^ *from labs\.course\.(\w+)", path.read_text("utf-8")
        )
    }
    assert used - {"errors.py"} <= set(version._HASHED_COURSE_MODULES)
