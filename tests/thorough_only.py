"""A pytest plugin that keeps `make test-more` from repeating `make test-all`.

It selects only the test files that contain the word THOROUGH. A file that depends on
that variable through a helper module must therefore mention it in its docstring.
"""

from functools import cache
from pathlib import Path

import pytest


@cache
def has_thorough_mode(path: Path) -> bool:
    return "THOROUGH" in path.read_text("utf-8")


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    items[:] = [item for item in items if has_thorough_mode(item.path)]
