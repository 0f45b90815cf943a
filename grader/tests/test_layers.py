"""Checks the layering of the grader's packages and the module lists in their
docstrings."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from labs.course.lab import ROOT

# Ordered from bottom to top. A package may import only its own modules and those in
# lower layers.
LAYERS = [
    {"labs", "grader"},  # "grader" is grader/__init__.py, which has only the version
    {"grader.common"},
    {"grader.sandbox", "grader.results"},
    {"grader.intake"},
    {"grader.grading", "grader.grades", "labs.framework.checkoffs"},
    {"grader.checkoffs"},
    {"grader.cli", "grader.pytest_plugin", "grader.packaging"},
    {"grader.__main__"},
    {"grader.tests", "tests", "handouts"},
]
LAYER_OF = {name: level for level, names in enumerate(LAYERS) for name in names}
SOURCES = sorted(
    path.relative_to(ROOT)
    for folder in ("grader", "labs")
    for path in (ROOT / folder).rglob("*.py")
    if ROOT / "grader/tests" not in path.parents
)
PACKAGES = [
    path.parent
    for path in SOURCES
    if path.name == "__init__.py" and path.parts[0] == "grader"
]


def package_of(module: str) -> str:
    parts = [
        part for part in module.split(".") if part not in ("__init__", "__version__")
    ]
    package = ".".join(parts[:2])
    return package if parts[0] == "grader" or package in LAYER_OF else parts[0]


def imports(module: str, source: str) -> Iterator[str]:
    """Yields every imported name, including imports inside functions."""
    for node in ast.walk(ast.parse(source)):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            base = module.split(".")[: -node.level] if node.level else []
            base += [node.module] if node.module else []
            yield from (".".join([*base, alias.name]) for alias in node.names)


def forbidden_imports(module: str, source: str) -> list[str]:
    own = package_of(module)
    assert own in LAYER_OF, f"add {own} to LAYERS"
    return [
        name
        for name in imports(module, source)
        if package_of(name) != own
        and LAYER_OF.get(package_of(name), -1) >= LAYER_OF[own]
    ]


def test_imports_point_only_to_lower_layers() -> None:
    violations = [
        f"{path} imports {name}"
        for path in SOURCES
        for name in forbidden_imports(
            ".".join(path.with_suffix("").parts), (ROOT / path).read_text("utf-8")
        )
    ]
    assert violations == []


@pytest.mark.parametrize(
    "source",
    [
        "import grader.cli.parser",
        "from grader import grades",
        "from grader.sandbox.slot import Slot",
        "from ..intake import archives",
        "from labs.framework.checkoffs import sheet",
        "from handouts import build",
        "def f():\n    from grader.grading import job",
    ],
)
def test_a_forbidden_import_is_detected(source: str) -> None:
    assert forbidden_imports("grader.results.reader", source)


@pytest.mark.parametrize("package", PACKAGES, ids=str)
def test_a_package_docstring_lists_its_modules(package: Path) -> None:
    folder = ROOT / package
    docstring = ast.get_docstring(
        ast.parse((folder / "__init__.py").read_text("utf-8"))
    )
    listed = re.findall(r"(?m)^(\w+)  +\S", docstring or "")
    modules = {path.stem for path in folder.glob("[!_]*.py")}
    modules |= {path.parent.name for path in folder.glob("*/__init__.py")}
    assert sorted(listed) == sorted(modules)
