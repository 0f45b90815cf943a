"""Tests that the grader's version covers all code that can change a grade."""

import json
import re

import pytest

from grader import __version__
from grader.results import release_hashes, sources, version
from labs.course.lab import ROOT
from tests.support import PYTHON, run

HASHES = """import json
from grader.results.release_hashes import current
print(json.dumps(current()))"""


def test_a_file_in_a_new_folder_is_hashed(tmp_path):
    for name in ("new/deep/rule.py", "new/helper.c", "report/page.py", "new/notes.md"):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).touch()
    names = [name for name, _ in sources.grading_code(tmp_path)]
    assert names == ["new/deep/rule.py", "new/helper.c"]


def test_every_exemption_names_an_existing_path():
    missing = [n for n in sources._NOT_HASHED if not (ROOT / "grader" / n).exists()]
    assert missing == []


def test_course_modules_used_for_grading_are_hashed():
    used = {
        f"{name}.py"
        for _, path in sources.grading_code(ROOT / "grader")
        for name in re.findall(
            r"(?m)^ *from labs\.course\.(\w+)", path.read_text("utf-8")
        )
    }
    assert used - {"errors.py"} <= set(sources._HASHED_COURSE_MODULES)


def test_an_installed_kit_has_the_same_version_until_it_is_edited(tmp_path):
    run("sh", "grader/packaging/install.sh", tmp_path)
    kit = tmp_path / "share/dynamo-labs"

    def hashes():
        return json.loads(run(PYTHON, "-c", HASHES, cwd=kit))

    def printed():
        return run(PYTHON, "-m", "grader", "--version", cwd=kit)

    run(PYTHON, "-m", "grader.results.release_hashes", cwd=kit)
    for litter in ("ring_model.cc~", "ring_model.cc.orig", ".#ring_model.cc"):
        (kit / "tests/lab1-ring" / litter).touch()
    before = hashes()
    assert before == release_hashes.current()
    assert printed() == f"dynamo-labs {__version__}+{before['kit']}\n"
    with open(kit / "tests/lab1-ring/hidden/placement_test.cc", "a") as file:
        file.write("// corrected\n")
    after = hashes()
    assert printed() == f"dynamo-labs {__version__}+{after['kit']} (edited)\n"
    assert {name for name in after if after[name] != before[name]} == {"kit", "lab1"}
    assert after["lab1"]["support"] == before["lab1"]["support"]


def test_the_tests_of_a_lab_include_its_contract_and_the_judge():
    names = {path.name for path in sources.of_tests("lab1")}
    assert {"ring.h", "placement_test.cc", "failure_report.cc"} <= names
    assert "student_quorum.cc" not in names


@pytest.mark.thorough(only=True)
def test_the_hashes_of_the_release_are_recorded():
    recorded = json.loads(version.RELEASE_HASHES.read_bytes())
    fix = "run python3 -m grader.results.release_hashes"
    assert recorded == release_hashes.current(), fix
