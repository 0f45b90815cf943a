"""Tests lab 2's warm-up in an unpacked package."""

import re

import pytest

from handouts.tests.course_packages import recommended, unpack
from tests.support import ROOT, make

pytestmark = pytest.mark.xdist_group("warmup")  # the tests share one package
SOLUTION = (ROOT / "solution/warmup/ping.c").read_text("utf-8")
OWN = "starter/warmup/ping.c"
# Maps each check to a bug, given as an edit of the solution. With that bug, the check
# must be the first one to fail.
MISTAKES = {
    "lost-pings": ("pending_set_retry(op, env, node->config.retry_ms);", ""),
    "timeout": ("pending_set_deadline(op, env, node->config.give_up_ms);", ""),
    "late-pong": ("_find(node->pending, message)", "_next(node->pending, NULL)"),
}


@pytest.fixture(scope="module")
def package(tmp_path_factory):
    return unpack(recommended()["lab2-core-AB"], tmp_path_factory.mktemp("warmup"))


def check(package, text, status=2):
    (package.home / OWN).parent.mkdir(exist_ok=True)
    (package.home / OWN).write_text(text, "utf-8")
    return make(package.home, "warmup-lab2", status=status)


def first_failure(output):
    before, found, _ = output.partition("FAILED")
    assert found, output
    return re.findall(r"> get (\S+)", before)[-1]


def test_the_starter_is_created_and_fails_once_a_ping_is_lost(package):
    (package.home / OWN).unlink(missing_ok=True)
    output = make(package.home, "warmup-lab2", status=2)
    assert OWN in output and "warning" not in output
    assert first_failure(output) == "lost-pings"
    assert "handouts/lab2.html#program" in output[output.rindex("Next:") :]


def test_the_solution_passes(package):
    check(package, SOLUTION, status=0)


def test_a_file_without_the_library_is_still_checked(package):
    text = (ROOT / "handouts/tests/ping_without_library.c").read_text("utf-8")
    check(package, text, status=0)
    broken = text.replace(" || arg != node->request", "")
    assert first_failure(check(package, broken)) == "old-timer"


@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_fails_its_check(package, name):
    assert first_failure(check(package, SOLUTION.replace(*MISTAKES[name]))) == name


def test_a_broken_warmup_does_not_affect_the_graded_tests(package):
    package.install_solution()
    check(package, "not C", status=2)
    make(package.home, "test-lab2", "T=Register.GetReturnsLatestPut")
