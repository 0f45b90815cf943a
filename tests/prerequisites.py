"""A pytest plugin for running tests without make, for example from an editor.

A test is skipped if it needs an optional package that is not installed. If a test fails
and its prerequisites have not been built, the report names the make target to run.
"""

import os
import platform
import shutil
import sys
from collections.abc import Generator, Iterable
from pathlib import Path
from typing import Any

import pytest

from tests.support import ROOT, TRUSTED_CODE

# Maps each optional Python module and program to the Debian package that provides it.
# `make test` does not need any of them.
MODULES = {
    "clang": "python3-clang-22",
    "lmdb": "python3-lmdb",
    "matplotlib": "python3-matplotlib",
    "redis": "python3-redis",
    "selenium": "python3-selenium",
    "weasyprint": "weasyprint",
}
PROGRAMS = {
    name: name for name in ("clang-format-22", "cmark-gfm", "pandoc", "redis-server")
}

CAN_PACKAGE_FOR_GRADESCOPE = (
    shutil.which("micromamba") is not None
    and platform.machine() == "x86_64"
    and not os.path.isdir(f"{sys.prefix}/conda-meta")
)
packages_for_gradescope = pytest.mark.skipif(
    not CAN_PACKAGE_FOR_GRADESCOPE,
    reason="requires micromamba, on x86_64 and outside a conda environment",
)


def skip_reason(error: BaseException | None) -> str | None:
    """Returns a message that names the package to install if `error` was caused by a
    missing optional dependency. Otherwise returns None."""
    package = None
    if isinstance(error, ModuleNotFoundError):
        package = MODULES.get(error.name or "")
    elif isinstance(error, FileNotFoundError):
        package = PROGRAMS.get(error.filename)
    return package and f"needs the package {package}, which `make ready` installs"


def pending_target(test_file: Path) -> str | None:
    """Returns the make target that builds a test's prerequisites, or None if that
    target has already been built."""
    target = "ready-basic" if test_file.is_relative_to(ROOT / "grader") else "ready"
    return None if (ROOT / f"build/{target}.stamp").exists() else target


class Module(pytest.Module):
    """A test module that is skipped if it imports a missing optional package."""

    def collect(self) -> Iterable[pytest.Item | pytest.Collector]:
        try:
            return super().collect()
        except self.CollectError as error:
            if reason := skip_reason(error.__cause__):
                pytest.skip(f"{self.nodeid}: {reason}")
            raise


def pytest_configure() -> None:
    os.environ.update(TRUSTED_CODE)


def pytest_pycollect_makemodule(
    module_path: Path, parent: pytest.Collector
) -> pytest.Module | None:
    if module_path.name == "__init__.py":
        return None  # pytest 7 collects packages through this hook too
    module: Module = Module.from_parent(parent, path=module_path)
    return module


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, Any, None]:
    report = (yield).get_result()
    if not (report.failed and call.excinfo):
        return
    if reason := skip_reason(call.excinfo.value):
        report.outcome = "skipped"
        report.longrepr = str(item.path), (item.location[1] or 0) + 1, reason
    elif target := pending_target(item.path):
        advice = f"This test may need a program that `make {target}` builds."
        report.sections.append(("Missing prerequisites", advice))
