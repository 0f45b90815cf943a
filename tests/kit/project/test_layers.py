"""Checks the direction of all includes and imports, and that they form no cycles."""

import ast
import graphlib
import os
import re
from functools import cache
from pathlib import Path

from tests.kit.project.tidy import tracked
from tests.support import ROOT

F = "labs/framework"
SIM = f"{F}/simulator"
# The layers, lowest first. A file belongs to the longest matching prefix
# of its path. It may use files of the same prefix, and those of lower layers.
LAYERS = (
    ("labs/include/",),
    ("solution/", f"{F}/base/"),
    ("starter/",),  # core starters include the provided headers in solution/provided/
    (f"{F}/wire/", f"{F}/store/"),
    (f"{F}/env/",),
    (f"{F}/lib/", f"{F}/host/"),
    ("labs/lab",),
    (f"{F}/runtime/",),
    (f"{F}/load/",),
    (f"{F}/judge/support/",),
    (f"{F}/scenario/", f"{F}/trace/"),
    (f"{F}/consistency/",),
    (f"{F}/judge/cases/", f"{F}/judge/calls/"),
    (f"{F}/judge/api/",),
    (f"{SIM}/", f"{SIM}/monitors/version_set"),
    (f"{SIM}/messages/",),
    (f"{SIM}/tracing/",),
    (f"{SIM}/node_hosts/",),
    (f"{SIM}/monitors/",),
    (f"{SIM}/replay/",),
    (f"{SIM}/engine/",),
    (f"{SIM}/test_support/",),
    (f"{SIM}/single_node/",),
    (f"{F}/runner/output/",),
    (f"{F}/runner/",),
    (f"{F}/cluster/",),
    (f"{F}/cluster/stage/",),
    (f"{F}/cluster/soak/", f"{F}/shop/"),
    (f"{F}/shop/program/", f"{F}/launcher/interpreter/"),
    (f"{F}/launcher/",),
    (f"{F}/runner/linking/",),
    ("labs/course/", f"{F}/svg.py", f"{F}/make/", f"{F}/scripts/"),
    (f"{F}/checkoff_questions/", f"{F}/step/", f"{F}/export/"),
    (f"{F}/puzzles/", "labs/experiments/"),
    ("grader/__init__.py",),
    ("grader/common/",),
    ("grader/sandbox/", "grader/results/"),
    ("grader/intake/",),
    ("grader/migrations/",),
    ("grader/run/", "grader/decisions/"),
    ("grader/rosters/",),
    ("grader/scores/",),
    ("grader/exports/", "grader/similarity/"),
    ("grader/report/",),
    ("grader/checkoffs/",),
    ("grader/cli/",),
    ("grader/", "handouts/"),
    ("tests/lab",),
    ("tests/",),
)
LEVEL = {prefix: level for level, layer in enumerate(LAYERS) for prefix in layer}
INCLUDE_PATH = ("labs/include", F, f"{F}/host", "labs", "tests", "solution/provided")

# A module is x.h together with x.c or x.cc. These files are private parts of a module
# that spans several files.
PART_OF = {
    f"{F}/load/run_state": f"{F}/load/run",
}
# The headers that the labs' tests include are directly in simulator/. Each one is
# treated as part of the subfolder that contains its source file. The headers listed
# here have no source file, so their subfolders are given explicitly.
HEADER_FOLDERS = {
    "key_text": "tracing",
    "step_control": "engine",
    **dict.fromkeys(
        "ageing any_cluster node_numbers power_failure retries_under_load "
        "test_clients".split(),
        "test_support",
    ),
}


@cache
def home_of(file):
    """Returns the path that determines a file's layer and module."""
    path = Path(file)
    if path.parent != Path(SIM):
        return file
    sources = (ROOT / SIM).glob(f"*/{path.stem}.c*")
    folder = next((s.parent.name for s in sources), HEADER_FOLDERS.get(path.stem, ""))
    return str(path.parent / folder / path.name)


def candidates(path, text):
    """Yields the possible paths of each file that a source file includes or imports."""
    if path.suffix != ".py":
        for name in re.findall(r'(?m)^#include "(.+)"', text):
            yield [Path(folder, name) for folder in (path.parent, *INCLUDE_PATH)]
        return
    for node in ast.walk(ast.parse(text)):  # also finds imports inside functions
        if isinstance(node, (ast.Import, ast.ImportFrom)):
            level = getattr(node, "level", 0)
            base = path.parents[level - 1] if level else Path()
            base /= (getattr(node, "module", "") or "").replace(".", "/")
            for alias in node.names:
                names = (base / alias.name.replace(".", "/"), base)
                yield [f"{n}{end}" for n in names for end in (".py", "/__init__.py")]


def uses(path, text):
    edges = []
    for paths in candidates(Path(path), text):
        found = [os.path.normpath(each) for each in paths if (ROOT / each).is_file()]
        edges += [(str(path), target) for target in found[:1]]
    return edges


@cache
def all_uses():
    return [
        edge
        for path in tracked()
        if path.suffix in (".c", ".cc", ".h", ".py") and "attacks" not in path.parts
        for edge in uses(path.relative_to(ROOT), path.read_text("utf-8"))
    ]


def group_of(file):
    file = re.sub(r"^(grader|handouts)/tests/", "tests/", home_of(file))
    matches = [prefix for prefix in LEVEL if file.startswith(prefix)]
    assert matches, f"add the folder of {file} to LAYERS"
    return max(matches, key=len)


def upward(edges):
    return [
        (source, target)
        for source, target in edges
        if group_of(source) != group_of(target)
        and LEVEL[group_of(target)] >= LEVEL[group_of(source)]
    ]


def module_of(file):
    module = os.path.splitext(home_of(file))[0]
    return PART_OF.get(module, module)


def cycle(edges):
    """Returns the modules of a cycle, or an empty list if there is none."""
    graph = graphlib.TopologicalSorter()
    for source, target in edges:
        if module_of(source) != module_of(target):
            graph.add(module_of(source), module_of(target))
    try:
        graph.prepare()
    except graphlib.CycleError as error:
        return error.args[1]
    return []


def imported_tests(edges):
    """Returns the edges that lead to a test module or to a conftest.py."""
    pattern = r"(.*/)?(test_\w+|conftest)\.py"
    return [edge for edge in edges if re.fullmatch(pattern, edge[1])]


def test_nothing_imports_a_test_module():
    for text in ("from . import test_help", "from tests.conftest import run_folder"):
        assert imported_tests(uses("tests/kit/project/sample.py", text))
    advice = "move what these files share into a module, or into a fixture"
    assert imported_tests(all_uses()) == [], advice


def test_dependencies_point_to_lower_layers():
    assert (f"{F}/consistency/history.cc", f"{F}/consistency/history.h") in all_uses()
    assert upward(all_uses()) == []


def test_modules_have_no_cycles():
    assert cycle(all_uses()) == []
