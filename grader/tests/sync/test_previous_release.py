"""Tests a course folder that version 3.0.0 has synced.

golden/synced-62fb66c2.tar.xz has that folder, and the state of its fake site. Bo's
removed submission was accepted, Cy got full credit for late work, and Di is held for a
TA's grade. The first Sam Lee got 100 for files that fail a test when they are regraded.
"""

import json
from pathlib import Path

import pytest

from grader.tests.support.course_folder import edit
from grader.tests.support.golden import unpack
from grader.tests.sync.class_room import holds
from grader.tests.sync.fake_state import Submission


@pytest.fixture
def old(fake_only, room, site, monkeypatch):
    lab = room.lab()
    unpack("synced-62fb66c2", Path(".."))
    state = json.loads(Path("../site.json").read_text())
    monkeypatch.chdir("../synced")
    for path in (Path("course.toml"), lab.out / ".moodle-sync.json"):
        edit(path, state["url"], site.url)
    assignment = site.assignments[lab.module]
    for login, (status, modified, files) in state["submissions"].items():
        contents = {name: text.encode() for name, text in files.items()}
        assignment.submissions[site.users[login], 0] = Submission(
            status, modified, contents
        )
        stored = state["grades"][login]
        site.clock = stored["modified"] - 1
        lab.mark(login, stored["grade"], files=stored["files"])
    site.clock = state["clock"]
    lab.configure({"duedate": state["due"]})
    return lab


def scores(lab):
    rows = (lab.out / "gradebook.csv").read_text().splitlines()
    return [row for row in rows if "moodle-user-" in row]


def test_the_grades_and_decisions_survive_the_upgrade(old, room):
    before, exported = old.state(), scores(old)
    (old.out / "gradebook.csv").unlink()
    room.run("report", "--lab=lab1")
    assert scores(old) == exported and (old.out / ".moodle-sync.json").exists()
    assert "Held by sync: graded by somebody else" in old.overview()

    room.run("regrade", "--lab=lab1", "--update=rules")
    output = old.sync()
    assert "earlier release" in output and old.state() == before
    assert not [*old.out.glob(".moodle-*"), *old.out.glob("written.*")]
    output = old.sync("--start")
    assert holds(output) == {"graded by somebody else", "lower grade"}
    assert "lower grade: Sam Lee (sam1@example.com) (from 100 to" in output
    assert old.state() == before | {"di": (70, "full")}

    old.decide('["bo"]\nbonus = 1\n["cy"]\nbonus = -1\n')
    old.sync("--accept=di")
    flawed = old.score(old.hidden)
    grades = {login: grade for login, (grade, _) in old.state().items()}
    assert grades == dict(ada=100, bo=flawed + 1, cy=99, di=flawed, sam1=100)
