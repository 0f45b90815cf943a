"""Tests the output and cost of cron runs, and which copy of a course may write to the
site."""

import re
import shutil
from collections import Counter
from contextlib import chdir
from pathlib import Path

import pytest

from grader.platforms.moodle.sync import snapshot
from grader.tests.sync.class_room import DAY, WRITE, holds
from tests.support import git


def test_cron_gets_the_whole_list_whenever_it_changes(graded):
    assert graded.mail() == "" and "no submission: Cy" in graded.at_terminal()
    graded.mark("bo", 70)
    mail = graded.mail()
    assert "somebody else: Bo" in mail and "no submission: Cy" in mail
    course = Path.cwd()
    with chdir("/"):  # the commands in the list now need --course
        assert graded.mail(f"--course={course}") == ""


def test_an_error_is_always_printed_and_stays_on_the_overview(lab, room, site):
    assert "Last successful sync: 20" in lab.overview()
    site.expire_token()
    for _ in range(2):
        assert "rejected your token" in lab.mail(status=2)
    assert re.search(r'class="bad"[^<]*latest error[^<]*rejected', lab.overview())
    room.log_in()
    assert lab.mail() == "lab1: nothing is open.\n"
    room.run("report", "--lab=lab1")
    assert re.search(r'class="soft small"[^<]*latest error', lab.overview())


@pytest.mark.parametrize("typed", ["2037-09-30 23:59:00", "9999-12-31", "0001-01-01"])
def test_two_due_dates_are_both_named(lab, typed):
    lab.set(f"due = {typed}\n")
    lab.end()
    pattern = rf"due date is .* {int(typed[:4])}, .* in course.toml, but .* in Moodle"
    assert re.search(pattern, lab.mail())
    assert lab.state()["ada"][0] == (100 if typed < "1" else None)


def test_one_student_s_extreme_date_stops_nobody_else(lab):
    lab.hand_in("cy")
    lab.hand_in("di")
    lab.decide('["bo"]\ndue = 9999-12-31\n["ada"]\ndue = 0001-01-01\n')
    lab.extend("cy", 10**15)
    lab.override("di", 10**15)
    lab.end()
    assert re.search(r"year away: Bo Lund \(in 9999\), Cy.*Di", lab.mail())
    assert [login for login, (grade, _) in lab.state().items() if grade] == ["ada"]


def clone(target):
    for words in (["init"], ["add", "-A"], ["commit", "-m", "Grade lab 1"]):
        git(Path(), *words)
    git(Path(), "clone", ".", target)


@pytest.mark.parametrize("copy", [clone, lambda target: shutil.copytree(".", target)])
def test_another_copy_only_previews_until_it_takes_over(lab, copy):
    copy("../copy")
    lab.end()
    with chdir("../copy"):
        output = lab.mail("--publish")
        assert "only previews" in output and lab.state()["ada"][0] is None
        lab.follow(output, "")
        assert lab.state()["ada"] == (100, "full")
    lab.decide('["ada"]\nbonus = -1\n')
    assert "only previews" in lab.mail() and lab.state()["ada"][0] == 100


def test_a_moved_folder_still_writes(lab, monkeypatch):
    shutil.copytree(".", "../moved")  # as in a move to another file system
    original = Path.cwd()
    monkeypatch.chdir("../moved")
    shutil.rmtree(original)
    lab.end()
    assert "previews" not in lab.sync() and lab.state()["ada"] == (100, "full")


def test_a_colleague_s_preview_merges_without_undoing_a_decision(lab):
    lab.remove("bo")
    lab.end()
    lab.sync()
    clone("../copy")
    lab.sync("--accept=bo")
    git(Path(), "commit", "-am", "Accept a removed submission")
    with chdir("../copy"):
        lab.sync()
        git(Path(), "commit", "-am", "Preview")
    git(Path(), "pull", "--no-rebase", "../copy")
    lab.decide('["bo"]\nbonus = 1\n')
    assert not holds(lab.sync()) and lab.state()["bo"][0] == lab.score(lab.hidden) + 1


def test_a_preview_in_an_older_clone_does_not_undo_the_start(room):
    lab = room.lab()
    lab.end()
    clone("../copy")
    lab.start()
    with chdir("../copy"):
        lab.sync()
        theirs = (lab.out / "deliveries.jsonl").read_text()
    with (lab.out / "deliveries.jsonl").open("a") as log:
        log.write(theirs)  # as git's union merge does
    lab.decide('["ada"]\ntotal = 1\n')
    lab.sync()
    assert lab.state() == {"ada": (1, "full")}


@pytest.mark.parametrize("publish", [False, True])
def test_an_idle_run_does_not_grow_with_the_class(
    fake_only, room, site, monkeypatch, publish
):
    def idle_requests():
        lab.sync()
        site.requests.clear()
        assert lab.sync() == ""
        return Counter(site.requests)

    monkeypatch.setattr(snapshot, "REREAD", 1)
    lab = room.lab()
    lab.hand_in("ada")
    lab.end()
    lab.start(publish)
    assert site.requests.count("mod_assign_get_grades") == 2
    small = idle_requests()
    for number in range(20):
        site.names[f"s{number}"], site.users[f"s{number}"] = (
            f"S {number}",
            next(site.ids),
        )
        site.enrol(f"s{number}")
    for login in ("bo", "s1"):
        lab.hand_in(login)
        lab.backdate(login, site.now() - DAY)
    assert idle_requests() == small and set(small.values()) == {1}
    assert WRITE not in small


def test_overrides_are_noticed_in_turn(graded, site, monkeypatch):
    monkeypatch.setattr(snapshot, "REREAD", 2)
    graded.override_grade("bo", 81)
    for _ in range(3):
        graded.sync()
    assert "Your grade in Moodle is 81 of 100" in graded.report("bo")
