"""Tests that lab 5's package omits the latency race, but can still run its tests."""

import re

import pytest

from handouts.tests.course_packages import unpack
from labs.course.lab_loader import lab_of
from labs.course.syllabus import Syllabus, chosen
from tests.support import ROOT, make

pytestmark = pytest.mark.xdist_group("optional-part")  # the tests share one package
RACE = (ROOT / "solution/race.c").read_text()


@pytest.fixture(scope="module")
def package(tmp_path_factory):
    lab = chosen(lab_of("lab5"), Syllabus("core"))
    package = unpack(lab, tmp_path_factory.mktemp("optional"))
    assert not (package.home / "starter/race.c").exists()
    package.install_solution()
    return package


@pytest.fixture
def race(package):
    path = package.home / "starter/race.c"
    path.unlink(missing_ok=True)
    return path


def test_the_documents_do_not_mention_the_race(package):
    for name in ("README.md", "handouts/lab5.html", "starter/answers.md"):
        text = package.read(name)
        assert "shop" in text, name
        assert not re.search(r"\brace\.[ch]|(latency|the) race", text), name


def test_the_race_tests_run_on_the_students_file(package, race):
    race.write_text(RACE)
    assert "4 passed, 0 failed" in make(package.home, "test-lab5", "PART=H")
    race.write_text((ROOT / "starter/race.c").read_text() + "/* edited */\n")
    test = "T=Race.HalvesP99Latency"
    assert "todo  race_open" in make(package.home, "test-lab5", test, status=2)


def test_the_reference_does_not_stand_in_for_the_students_file(package, race):
    assert "not assigned" in make(package.home, "test-lab5", "PART=H", status=2)


def test_other_tests_ignore_the_race(package, race):
    race.write_text("#error unfinished\n")
    output = make(package.home, "test-lab5", "T=*Latency*:-Real*:Shop*")
    assert "LoadLatency" in output and not re.search(r"\b[Rr]ace\.", output)
