"""Tests that adding a platform takes only one module and one registry entry."""

import re
import zipfile

import pytest

from grader.cli.autograder import files_of_package
from grader.platforms import registry
from grader.results import sources
from grader.tests.platforms.acme import Acme
from grader.tests.support.course import Course, call, grade
from labs.course.lab import ROOT
from labs.course.lab_loader import all_labs
from tests.support import write_files

GRADER = ROOT / "grader"
EXPORT = """\
Acme Row,Login,Name,Quiz,Lab 1
,,Points Possible,5,35
1,aberg,Anna Berg,4,
2,bo,Bo Lund,3,
3,cy,Cy Chen,5,12
4,di,Di Okoro,2,
"""
# Text that may contain a platform's name outside that platform's module.
ALLOWED = (
    # Stored data: the field Student.canvas, the names of files, and column titles.
    r'\.canvas\b|"canvas"|\bcanvas[:,=]',
    r"canvas-|moodle-|gradescope/\*|gradescope-lab",
    r'"canvas( user)? id"|"GitHub"|"github[ _]\w+"',
    # Messages that give an example.
    r"or on Moodle, download|or Moodle's grading worksheet",
    # The names of commands.
    r"package-gradescope|gradescope-run",
)
# These modules implement or register the commands for Gradescope's autograder.
GRADESCOPE_COMMANDS = tuple(
    f"cli/{name}"
    for name in "gradescope autograder commands.py output parser __init__".split()
)


@pytest.fixture
def acme(course: Course, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(registry, "PLATFORMS", (*registry.PLATFORMS, Acme()))
    uploads = {
        "aberg~1~ring.c": b"Ring.Opens fail",
        "aberg~2~ring.c": b"",
        "bo~3~ring.c": b"Ring.Finds fail",
        "cy~4~ring.c": b"",
    }
    write_files(course.submissions, uploads)


def collect(course: Course, export: str) -> int:
    (course.root / "export.csv").write_text(export)
    return call(course, "collect", f"--roster={course.root / 'export.csv'}")


def test_a_new_platform_is_graded_and_collected(course: Course, acme, capsys) -> None:
    grade(course)
    output = capsys.readouterr().out
    assert "Submissions: Acme download" in output
    assert "into Acme, save its score sheet as acme.csv" in output
    assert course.result("aberg").receipt.platform == "Acme"

    assert collect(course, EXPORT) == 0
    output = "".join(capsys.readouterr())
    assert re.search(r"In Acme, drop \S*import.csv on the score sheet", output)
    assert re.search(r"reports, drop \S*feedback.zip on the inbox", output)
    assert "Cy Chen (kept 12, graded 35)" in output
    assert (course.out / "import.csv").read_text().splitlines() == [
        "Login,Name,Lab 1",
        ",Points Possible,35",
        "aberg,Anna Berg,35",
        "bo,Bo Lund,30",
    ]
    with zipfile.ZipFile(course.out / "feedback.zip") as archive:
        assert archive.namelist() == [f"{n}/report.html" for n in ("aberg", "bo", "cy")]
        assert b"Bo Lund" in archive.read("bo/report.html")


def test_messages_list_the_platforms_that_import(course: Course, acme, capsys) -> None:
    grade(course)
    assert collect(course, "Login,Lab 1\naberg,\nbo,\ncy,\n") == 0
    assert (
        "not a gradebook from Canvas, Moodle, Brightspace, Blackboard or Acme with "
        "column titles in English, so they cannot import the result"
    ) in capsys.readouterr().err


def may_name(path: str, word: str) -> bool:
    """Returns whether a source file may mention a platform anywhere. The parsers may,
    because they hold the help texts."""
    if path.startswith(("tests/", "migrations/", "platforms/registry.py")):
        return True
    if word == "gradescope" and path.startswith(GRADESCOPE_COMMANDS):
        return True
    return path.startswith(f"platforms/{word}") or path.endswith("_parser.py")


@pytest.mark.parametrize("platform", registry.PLATFORMS, ids=lambda each: each.name)
def test_only_its_own_module_names_a_platform(platform) -> None:
    word, found = platform.name.split()[0].lower(), []
    for path in (*GRADER.rglob("*.py"), *GRADER.rglob("*.html")):
        name = path.relative_to(GRADER).as_posix()
        if not may_name(name, word):
            lines = re.sub("|".join(ALLOWED), "", path.read_text("utf-8")).splitlines()
            found += [(name, line) for line in lines if word in line.lower()]
    assert found == [], "add a method to the interface, and override it"


@pytest.mark.parametrize("platform", registry.PLATFORMS, ids=lambda each: each.name)
def test_the_code_that_reads_downloads_is_hashed(platform) -> None:
    hashed = {name for name, _ in sources.grading_code(GRADER)}
    download = next(c for c in type(platform).__mro__ if "name" in vars(c))
    module = download.__module__.removeprefix("grader.").replace(".", "/")
    word = platform.name.split()[0].lower()
    assert {n for n in hashed if n.startswith(f"platforms/{word}")} == {f"{module}.py"}


def test_the_autograder_contains_every_platform() -> None:
    assert set(GRADER.glob("platforms/**/*.py")) <= set(files_of_package(all_labs()))
