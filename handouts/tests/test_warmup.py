"""Tests lab 2's warm-up in an unpacked package."""

from __future__ import annotations

import os
import re
import shutil
import subprocess

import pytest

from handouts.tests.course_packages import ROOT, recommended, unpack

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


def make(package, *words):
    return subprocess.run(
        ["make", *words],
        cwd=package.home,
        env={"PATH": os.environ["PATH"]},
        capture_output=True,
        text=True,
        timeout=600,
    )


@pytest.fixture(scope="module")
def package(tmp_path_factory):
    package = unpack(recommended()["lab2-core-AB"], tmp_path_factory.mktemp("warmup"))
    make(package, "help")  # a package's first make run clears build/
    objects = "build/kit/obj"
    shutil.copytree(ROOT / objects, package.home / objects)
    return package


def check(package, text):
    (package.home / OWN).parent.mkdir(exist_ok=True)
    (package.home / OWN).write_text(text, "utf-8")
    return make(package, "warmup-lab2")


def first_failure(done):
    before, found, _ = done.stdout.partition("FAILED")
    assert done.returncode != 0 and found, done.stdout + done.stderr
    return re.findall(r"> get (\S+)", before)[-1]


def test_the_starter_is_created_and_fails_once_a_ping_is_lost(package):
    (package.home / OWN).unlink(missing_ok=True)
    done = make(package, "warmup-lab2")
    assert OWN in done.stdout and "warning" not in done.stderr
    assert first_failure(done) == "lost-pings"


def test_the_solution_passes(package):
    done = check(package, SOLUTION)
    assert done.returncode == 0, done.stdout + done.stderr


def test_a_file_without_the_library_is_still_checked(package):
    text = (ROOT / "handouts/tests/ping_without_library.c").read_text("utf-8")
    done = check(package, text)
    assert done.returncode == 0, done.stdout + done.stderr
    broken = text.replace(" || arg != node->request", "")
    assert first_failure(check(package, broken)) == "old-timer"


@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_fails_its_check(package, name):
    assert first_failure(check(package, SOLUTION.replace(*MISTAKES[name]))) == name


def test_a_broken_warmup_does_not_affect_the_graded_tests(package):
    package.install_solution()
    assert check(package, "not C").returncode != 0
    done = make(package, "test-lab2", "T=Register.GetReturnsLatestPut")
    assert done.returncode == 0, done.stdout + done.stderr
