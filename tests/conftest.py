"""Registers the kit's pytest plugins, and creates the folder that the tests share. Also
lets pytest accept the old test paths that earlier releases documented."""

import pytest

from tests.run_folder import run_folder

# Maps former paths to current ones. The first match applies.
MOVED = {
    "grader/tests/test_attacks.py": "grader/tests/sandbox/test_attacks.py",
    "grader/tests/test_earlier_packages.py": (
        "grader/tests/migrations/test_earlier_packages.py"
    ),
    "tests/solutions/courses": "tests/kit/courses",
    "tests/solutions": "tests/verdicts",
}


def current_path(argument: str) -> str:
    for former, current in MOVED.items():
        if former in argument:
            return argument.replace(former, current, 1)
    return argument


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.import_plugin("tests.prerequisites")
    config.pluginmanager.import_plugin("tests.thorough")
    run_folder()  # before xdist starts its workers, so that they share it
    config.args[:] = map(current_path, config.args)
