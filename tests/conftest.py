"""Registers the kit's pytest plugins, and creates the folder that the tests share."""

import pytest

from tests.run_folder import run_folder


def pytest_configure(config: pytest.Config) -> None:
    config.pluginmanager.import_plugin("tests.prerequisites")
    config.pluginmanager.import_plugin("tests.thorough")
    run_folder()  # before xdist starts its workers, so that they share it
