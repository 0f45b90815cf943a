"""Runs a term with two labs, and compares the site's database with the gradebook that
the term should produce."""

import shutil
from contextlib import chdir

from grader.tests.sync.class_room import DAY, WRITE


def test_a_term(room, site):
    for login, team in dict(
        ada="Red", bo="Red", cy="Blue", di="Blue", sam1="Blue"
    ).items():
        site.set_groups(login, [team])
    site.set_groups("sam2", ["Solo"])
    one, two = room.lab("lab1"), room.lab("lab2", teamsubmission=1, grade=20)
    one.set("late_credit = [90, 75, 50]\n")
    flawed, blue = one.score(one.hidden), round(two.score(two.hidden) / 5, 2)

    def percent(points):  # lab 1 has 25 points for a written answer
        return round(points / 1.25, 2)

    expected = {
        one: {
            "ada": (percent(flawed + 25), "full"),  # resubmits late, to no advantage
            "bo": (percent(flawed + 1 + 20), "full"),  # appeals
            "cy": (100, "full"),  # has an extension
            "di": (55, "full"),  # is graded by a TA
            "sam1": (0, None),  # has copied
            "sam2": (75, "full"),  # is two days late, drops the course, and returns
        },
        two: {
            "ada": (20, "full"),
            "bo": (20, "full"),
            "cy": (blue, "full"),
            "di": (blue, "full"),
            "sam1": (20, "full"),  # changes teams after the deadline
            "sam2": (None, None),  # submits nothing
        },
    }

    # Lab 1 opens. Its first run is a preview.
    for login in ("ada", "bo", "cy", "di"):
        one.hand_in(login, one.hidden)
    one.hand_in("sam1", one.hidden, note="bo")
    preview = room.run("sync")
    assert 'lab1 is graded in "R&D lab1" in "Storage"' in preview
    assert one.state() == two.state() == {}
    room.run("sync", "--start")
    assert one.state() == dict.fromkeys(one.authors, (None, "provisional"))
    assert room.run("sync") == ""

    # The deadline passes, except for Cy. Ada's late fix arrives after the download.
    one.end(days_ago=1)
    one.extend("cy", site.now() + DAY)
    one.mark("di", 55, "See me.", {"notes.txt": "Line 12"})
    one.hand_in("sam2")
    with room.during("mod_assign_get_grades", lambda: one.hand_in("ada")):
        output = room.run("sync")
    assert "changed in Moodle during the run: Ada Okoro" in output
    assert "graded by somebody else: Di Müller (Moodle has 55" in output
    assert "Submitted late: Sam Lee (sam2@example.com) (2 days late" in output
    assert {kind for _, kind in one.state().values()} == {"provisional"}

    # The answers are marked, and a TA's copy of the course cannot publish them.
    decisions = '[written.1]\npoints = 25\n"bo" = 20\neverybody_else = 25\n'
    decisions += '["sam1@example.com"]\ntotal = 0\nwithhold = true\n'
    one.decide(decisions)
    with chdir(shutil.copytree(".", "../copy")):
        assert "only previews" in one.sync("--publish")
    assert one.state()["ada"] == (None, "provisional")

    # The token has expired, and the run that publishes the lab is killed halfway.
    site.expire_token()
    assert "rejected your token" in one.mail(status=2) and "rejected" in one.overview()
    room.log_in()
    assert room.kill_at(WRITE, "--lab=lab1", "--publish", after=True, skip=1)
    assert [kind for _, kind in one.state().values()].count("full") == 2
    room.run("sync")
    assert one.state()["cy"] == (None, "provisional")
    one.hand_in("cy")
    room.run("sync")
    one.extend("cy", site.now())
    site.tick()
    assert "Cy O'Brien: grade 100, full report\n" in room.run("sync")

    # Bo appeals, and a student is temporarily unenrolled.
    site.unenrol("sam2")
    one.decide(f'{decisions}["bo"]\nbonus = 1\n')
    room.run("sync")
    site.enrol("sam2")
    site.set_groups("sam2", ["Solo"])
    assert one.state()["sam2"] == (None, "full")

    # Lab 2 is done in teams, and is published before its deadline.
    two.hand_in("bo")
    two.hand_in("cy", two.hidden)
    two.sync("--publish")
    assert {grade for grade, _ in two.state().values()} == {None}
    two.end()
    assert "no submission: Sam Lee (sam2@example.com)" in room.run("sync")
    site.set_groups("sam1", ["Red"])
    output = two.sync()
    assert "in another team: Sam Lee (sam1@example.com) (Blue, now Red)" in output
    assert two.state()["sam1"] == (blue, "full")
    two.follow(output, "sam1")

    for lab, gradebook in expected.items():
        assert dict.fromkeys(gradebook, (None, None)) | lab.state() == gradebook
        lab.check_quiet()
    assert one.dump()["di"]["comment"] == "See me."
    assert one.dump()["di"]["files"]["notes.txt"] == "Line 12"
    assert "The instructor added 1 point" in one.report("bo")
    assert "Held by sync: graded by somebody else" in one.overview()
