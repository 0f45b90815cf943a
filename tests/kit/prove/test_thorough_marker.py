"""Checks how `make test-more` selects its tests."""

import os

import pytest

from tests.support import PYTHON, ROOT, run

IMPORTS = "import pytest\nfrom tests.thorough import is_thorough, sampled\n"
MARKED = """
def test_plain(): pass
@pytest.mark.thorough
def test_both(): is_thorough()
@pytest.mark.thorough(only=True)
def test_slow(): assert is_thorough()
"""


def run_pytest(folder, source, *flags, setting="", status=0):
    (folder / "test_sample.py").write_text(IMPORTS + source)
    env = os.environ | {"THOROUGH": setting, "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [PYTHON, "-m", "pytest", "-p", "tests.thorough", *flags, folder]
    return run(*command, env=env, status=status)


def test_the_marker_selects_the_slow_checks(tmp_path):
    assert "2 passed, 1 skipped" in run_pytest(tmp_path, MARKED)
    output = run_pytest(tmp_path, MARKED, "-m", "thorough", setting="1")
    assert "2 passed, 1 deselected" in output


def test_sampled_parameters_are_divided_between_the_two_runs(tmp_path):
    source = """
@pytest.mark.parametrize("n", sampled(range(3), 1))
def test_it(n): assert n == 1 or is_thorough()
"""
    assert "1 passed, 2 skipped" in run_pytest(tmp_path, source)
    output = run_pytest(tmp_path, source, "-m", "thorough", setting="1")
    assert "2 passed, 1 deselected" in output


@pytest.mark.parametrize(
    "source", ["def test_it(): is_thorough()", "N = is_thorough()\ndef test_it(): pass"]
)
def test_reading_the_setting_without_the_marker_fails(tmp_path, source):
    assert "add pytest.mark.thorough" in run_pytest(tmp_path, source, status=1)


def test_a_module_that_imports_a_reader_needs_no_marker(tmp_path):
    reader = "pytestmark = pytest.mark.thorough\nN = is_thorough()\ndef test_it(): pass"
    (tmp_path / "test_slow.py").write_text(IMPORTS + reader)
    assert "2 passed" in run_pytest(tmp_path, "import test_slow\ndef test_it(): pass")


def test_no_test_reads_the_variable_directly():
    readers = {
        path.name
        for folder in ("tests", "grader/tests", "handouts/tests")
        for path in (ROOT / folder).rglob("*.py")
        if '"THOROUGH"' in path.read_text("utf-8")
    }
    assert readers == {"thorough.py", "test_thorough_marker.py"}
