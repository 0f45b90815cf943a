"""The thorough setting of `make test-more`, and the pytest plugin for its marker.

`make test-more` runs only the tests that are marked `thorough`. The thorough variant of
an unmarked test would never run, so such a test fails if it reads the setting, even
through a helper. If a module reads it on import, all of its tests need the marker.
"""

import inspect
import os
import traceback
from collections.abc import Iterable, Iterator
from pathlib import Path

import pytest

_running: list[pytest.Item] = []
_read_on_import: set[Path] = set()


def is_thorough() -> bool:
    """Returns whether to run the checks that are too slow for `make test-all`."""
    # Find the test module that is being imported, if any.
    for frame, _ in traceback.walk_stack(inspect.currentframe()):
        path = Path(frame.f_code.co_filename)
        if frame.f_code.co_name == "<module>" and path.match("test_*.py"):
            _read_on_import.add(path)
            break
    for item in _running:
        _require_marker(item)
    return os.environ.get("THOROUGH") == "1"


def sampled(values: Iterable[object], *quick: object) -> list[object]:
    """Returns `values` as test parameters. Those that are not in `quick` run only under
    `make test-more`."""
    slow = pytest.mark.thorough(only=True)
    return [v if v in quick else pytest.param(v, marks=slow) for v in values]


def _require_marker(item: pytest.Item) -> None:
    if not item.get_closest_marker("thorough"):
        pytest.fail("this test depends on is_thorough(); add pytest.mark.thorough")


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line(
        "markers",
        "thorough(only=False): make test-more runs this test. With only=True, other "
        "runs skip it.",
    )


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Iterator[None]:
    _running.append(item)
    yield
    _running.pop()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    if item.path in _read_on_import:
        _require_marker(item)
    marker = item.get_closest_marker("thorough")
    if marker and marker.kwargs.get("only") and not is_thorough():
        pytest.skip("slow; run by make test-more")
