"""Tests that pytest works without make, and says what is missing."""

import os
import shutil

from tests.prerequisites import MODULES, PROGRAMS
from tests.support import PYTHON, ROOT, run, write_files

PYTEST = [PYTHON, "-m", "pytest", "-q", "-rs", "-p", "no:cacheprovider"]


def without_optional_modules(folder):
    """Returns an environment in which importing any optional module fails."""
    for name in MODULES:
        (folder / f"{name}.py").write_text(f"raise ModuleNotFoundError(name={name!r})")
    return os.environ | {"PYTHONPATH": str(folder)}


def run_sample(folder, source, status, path="tests/test_sample.py"):
    """Runs a test file in a clone that has only the plugin."""
    write_files(folder, {path: source.encode(), "tests/__init__.py": b""})
    for name in ("prerequisites.py", "run_folder.py", "support.py"):
        shutil.copy(ROOT / "tests" / name, folder / "tests")
    env = without_optional_modules(folder) | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"}
    command = [*PYTEST, "-p", "tests.prerequisites", path]
    return run(*command, cwd=folder, env=env, status=status)


def test_pytest_alone_collects_every_test_file(tmp_path):
    env = without_optional_modules(tmp_path)
    output = run(*PYTEST, "--collect-only", env=env)
    assert "needs the package python3-selenium" in output
    for folder in ("grader/tests", "handouts/tests", "tests"):
        for path in (ROOT / folder).rglob("test_*.py"):
            assert f"{path.relative_to(ROOT)}:" in output


def test_only_optional_packages_cause_a_skip(tmp_path):
    source = """import subprocess
def test_module(): import redis
def test_program(): subprocess.run("pandoc", env={"PATH": "/nowhere"})
def test_other_module(): import misspelled
def test_other_program(): subprocess.run("misspelled")
"""
    output = run_sample(tmp_path, source, status=1)
    assert "2 failed, 2 skipped" in output
    assert "package python3-redis" in output and "package pandoc" in output
    assert "1 error" in run_sample(tmp_path, "import misspelled", status=2)


def test_a_failure_names_the_make_target_until_it_has_run(tmp_path):
    source, graders = "def test_it(): assert False", "grader/tests/test_sample.py"
    assert "`make ready-basic`" in run_sample(tmp_path, source, 1, graders)
    write_files(tmp_path, {"build/ready-basic.stamp": b""})
    assert "`make ready" not in run_sample(tmp_path, source, 1, graders)
    assert "`make ready`" in run_sample(tmp_path, source, 1)


def test_the_makefile_installs_the_packages_that_skips_name():
    listed = (ROOT / "labs/packages.txt").read_text().splitlines()
    assert {*MODULES.values(), *PROGRAMS.values()} <= set(listed)
