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


def listed(page, pattern):
    return re.findall(pattern, (ROOT / page).read_text("utf-8"), re.MULTILINE)


FRAMEWORK = [f"{F}/{n}" for n in listed(f"{F}/README.md", r"^\| `([\w-]+/)` \|")]
GRADER = [f"grader/{n}/" for n in listed("grader/__init__.py", r"^(\w+)  +\w")]
NODE_END = FRAMEWORK.index(f"{F}/runtime/")
# The layers, lowest first. A file belongs to the longest matching prefix of its path.
# It may use files of its own layer and of lower ones.
LAYERS = (
    "labs/include/",
    "solution/",
    "starter/",  # core starters include the provided headers in solution/provided/
    "labs/course/",
    f"{F}/svg.py",
    *FRAMEWORK[:NODE_END],
    "labs/lab",  # the labs' node programs, which the runtime links
    *FRAMEWORK[NODE_END:],
    "labs/experiments/",
    "grader/__init__.py",
    *GRADER,
    "grader/",
    "handouts/",
    "tests/lab",
    "tests/",
)
INCLUDE_PATH = ("labs/include", F, f"{F}/host", "labs", "tests", "solution/provided")

# A module is x.h together with x.c or x.cc. These files are private parts of a module
# that spans several files.
PART_OF = {
    f"{F}/load/run_state": f"{F}/load/run",
}


@cache
def home_of(file):
    """Returns the path that determines a file's module. The headers that the labs'
    tests include are directly in simulator/, and their sources in its subfolders."""
    path = Path(file)
    if path.parent != Path(SIM):
        return file
    sources = (ROOT / SIM).glob(f"*/{path.stem}.c*")
    return str(next(sources, ROOT / file).relative_to(ROOT))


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


def level_of(file):
    file = re.sub(r"^(grader|handouts)/tests/", "tests/", file)
    matches = [prefix for prefix in LAYERS if file.startswith(prefix)]
    assert matches, f"add the folder of {file} to the architecture page, or to LAYERS"
    return LAYERS.index(max(matches, key=len))


def upward(edges):
    return [edge for edge in edges if level_of(edge[1]) > level_of(edge[0])]


def folder_of(file):
    return os.path.dirname(home_of(file))


def module_of(file):
    module = os.path.splitext(home_of(file))[0]
    return PART_OF.get(module, module)


def cycle(edges, node_of):
    """Returns the modules or folders of a cycle, or an empty list if there is none."""
    graph = graphlib.TopologicalSorter()
    for source, target in edges:
        if node_of(source) != node_of(target):
            graph.add(node_of(source), node_of(target))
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
    for text in ("from . import test_help", "from tests.conftest import name"):
        assert imported_tests(uses("tests/kit/project/sample.py", text))
    advice = "move what these files share into a module, or into a fixture"
    assert imported_tests(all_uses()) == [], advice


def test_dependencies_point_to_lower_layers():
    assert (f"{F}/consistency/history.cc", f"{F}/consistency/history.h") in all_uses()
    assert upward(all_uses()) == []


def test_the_architecture_page_lists_every_folder():
    names = {path.relative_to(ROOT).as_posix() for path in tracked()}
    folders = {found[0] for name in names if (found := re.match(f"{F}/[^/]+/", name))}
    assert sorted(FRAMEWORK) == sorted(folders)


def test_the_package_builder_does_not_use_the_grader():
    edges = [edge for edge in all_uses() if edge[1].startswith("grader/")]
    assert [e for e in edges if LAYERS[level_of(e[0])] == "handouts/"] == []


def test_the_framework_has_no_cycles_among_its_subfolders():
    # A header of simulator/ that has no source file belongs to no subfolder.
    edges = [e for e in all_uses() if e[0].startswith(F) and folder_of(e[0]) != SIM]
    assert cycle(edges, folder_of) == []


def test_modules_have_no_cycles():
    assert cycle(all_uses(), module_of) == []
