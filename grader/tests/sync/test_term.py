"""Runs a term with two labs, and compares the site's database with the gradebook that
the term should produce."""

from grader.tests.sync.class_room import DAY, WRITE


def test_a_term(room, site):
    for login, team in dict(
        ada="Red", bo="Red", cy="Blue", di="Blue", sam1="Blue"
    ).items():
        site.set_groups(login, [team])
    site.set_groups("sam2", ["Solo"])
    one, two = room.lab("lab1"), room.lab("lab2", teamsubmission=1, grade=20)
    flawed, blue = one.score(one.hidden), round(two.score(two.hidden) / 5, 2)
    expected = {
        one: {
            "ada": (100, "full"),  # resubmits during a run
            "bo": (flawed + 1, "full"),  # appeals
            "cy": (100, "full"),  # has an extension
            "di": (55, "provisional"),  # is graded by a TA
            "sam1": (flawed, None),  # is suspected of copying
            "sam2": (one.score(one.public), "full"),  # drops the course, and returns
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
    for login in ("ada", "bo", "cy", "di", "sam1"):
        one.hand_in(login, one.hidden)
    one.hand_in("sam2", one.public)
    preview = room.run("sync")
    assert 'lab1 is graded in "R&D lab1" in "Storage"' in preview
    assert one.state() == two.state() == {}
    room.run("sync", "--start")
    assert one.state() == dict.fromkeys(expected[one], (None, "provisional"))
    assert room.run("sync") == ""

    # The deadline passes, except for Cy. Ada's late fix arrives after the download.
    one.end()
    one.extend("cy", site.now() + DAY)
    one.mark("di", 55, "See me.", {"notes.txt": "Line 12"})
    with room.during("mod_assign_get_grades", lambda: one.hand_in("ada")):
        output = room.run("sync")
    assert "changed in Moodle during the run: Ada Okoro" in output
    assert "graded by somebody else: Di Müller (Moodle has 55" in output
    assert one.state()["ada"] == one.state()["cy"] == (None, "provisional")
    assert "Ada Okoro: grade 100, full report (submitted late)" in room.run("sync")
    one.hand_in("cy")
    room.run("sync")
    one.extend("cy", site.now())
    site.tick()
    assert "Cy O'Brien: grade 100, full report\n" in room.run("sync")

    # Bo appeals, one report is withheld, and a student is temporarily unenrolled.
    site.unenrol("sam2")
    one.decide('["bo"]\nbonus = 1\n["sam1@example.com"]\nwithhold = true\n')
    room.run("sync")
    site.enrol("sam2")
    site.set_groups("sam2", ["Solo"])
    assert one.state()["sam2"] == (None, "full")

    # Lab 2 is done in teams. The run after its deadline is killed halfway.
    two.hand_in("bo")
    two.hand_in("cy", two.hidden)
    room.run("sync")
    two.end()
    assert room.kill_at(WRITE, after=True, skip=2)
    assert sum(grade is not None for grade, _ in two.state().values()) == 3
    assert "no submission: Sam Lee (sam2@example.com)" in room.run("sync")
    site.set_groups("sam1", ["Red"])
    output = room.run("sync")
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
