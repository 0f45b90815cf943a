"""Fixtures for the tests of sync. See __init__.py for running them on a real site."""

import os

import pytest

from grader.tests.sync.class_room import STUDENTS, ClassRoom
from grader.tests.sync.fake_server import FakeSite
from grader.tests.sync.real_site import RealSite


@pytest.fixture
def site(tmp_path, monkeypatch):
    """A site with a new course. The home folder has no token yet."""
    monkeypatch.setenv("HOME", str(tmp_path / "home"))
    if os.environ.get("MOODLE_DIR"):
        yield RealSite(STUDENTS)
    else:
        yield (fake := FakeSite(STUDENTS))
        fake.close()


@pytest.fixture
def fake_only():
    if os.environ.get("MOODLE_DIR"):
        pytest.skip("injects faults into the fake site")


@pytest.fixture
def room(site, fall, course, capsys):
    found = ClassRoom(site, course.root / "tools", capsys)
    found.log_in()
    return found


@pytest.fixture
def lab(room):
    """Lab 1, which is due tomorrow, and has been started and published. Ada passes all
    tests, and Bo fails a hidden test."""
    found = room.lab()
    found.hand_in("ada")
    found.hand_in("bo", found.hidden)
    found.start()
    return found


@pytest.fixture
def unpublished(room):
    """Like `lab`, but not published."""
    found = room.lab()
    found.hand_in("ada")
    found.hand_in("bo", found.hidden)
    found.start(publish=False)
    return found


@pytest.fixture
def graded(lab):
    """The same lab after its deadline, with the grades in Moodle."""
    lab.end()
    lab.sync()
    return lab


@pytest.fixture
def teams(room, site):
    """Lab 1 in teams, before its deadline. Ada and Bo pass all tests, and Cy and Di
    fail a hidden test."""
    for login, team in dict(ada="Red", bo="Red", cy="R&B", di="R&B").items():
        site.set_groups(login, [team])
    found = room.lab(teamsubmission=1)
    found.hand_in("ada")
    found.hand_in("di", found.hidden)
    found.start()
    return found
