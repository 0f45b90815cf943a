"""Tests what students receive before and after their deadlines."""

import re
from datetime import UTC, datetime

from grader.tests.sync.class_room import DAY, REPORT, holds

PROVISIONAL = None, "provisional"


def test_a_provisional_report_reveals_nothing_about_hidden_tests(lab):
    lab.decide('["bo"]\nbonus = 3\ncomment = "Only after the deadline."\n')
    lab.hand_in("cy", lab.public)
    lab.sync()
    assert lab.state() == dict.fromkeys(("ada", "bo", "cy"), PROVISIONAL)
    ada, bo, cy = (
        lab.report(each).partition("bytes")[2] for each in ("ada", "bo", "cy")
    )
    assert ada == bo != cy
    assert "Your code builds" in ada and "was 3, not 4" in cy
    assert "ring.c" in lab.report("ada") and "deadline." not in ada
    assert not any(each["is_notified"] for each in lab.dump().values())
    lab.check_quiet()


def test_the_instructor_can_reveal_the_hidden_tests(lab):
    lab.sync("--hidden-scores=visible")
    assert lab.state()["bo"] == PROVISIONAL
    assert f"The tests give {lab.score(lab.hidden):g}" in lab.report("bo")
    assert "Hint:" in lab.report("bo") and lab.hidden.name not in lab.report("bo")
    lab.check_quiet()
    lab.sync("--hidden-scores=after_due_date")
    assert "Hint:" not in lab.report("bo")


def test_a_provisional_report_describes_the_current_submission(lab):
    lab.submit("ada", {"my notes.txt": "no code"})
    lab.remove("bo")
    lab.submit("cy", {"ring.c": "no build <script>"})
    lab.configure({"submissiondrafts": 1})
    lab.hand_in("di")
    assert not holds(lab.sync())
    assert "Your submission was refused" in lab.report("ada")
    assert "my notes.txt" in lab.report("ada") and "passed" not in lab.report("ada")
    assert "You have no submission" in lab.report("bo") and "passed" not in lab.report(
        "bo"
    )
    assert "does not build" in lab.report("cy") and "<script>" not in lab.report("cy")
    assert "only a draft" in lab.report("di")
    lab.press_submit("di")
    lab.sync()
    assert "draft" not in lab.report("di")
    lab.check_quiet()


def test_the_full_report_is_the_course_folders(graded):
    assert graded.state() == {
        "ada": (100, "full"),
        "bo": (graded.score(graded.hidden), "full"),
    }
    pages = {path.read_text() for path in graded.out.glob("students/*.html")}
    grade = re.compile(r"<p>Your grade in Moodle is .*\n")
    assert pages == {grade.sub("", graded.report(each)) for each in ("ada", "bo")}
    assert graded.dump()["ada"]["is_notified"]
    assert not (graded.out / "feedback.zip").exists()
    graded.check_quiet()


def test_a_return_to_earlier_code_is_graded(lab):
    lab.hand_in("bo")
    lab.sync()
    lab.hand_in("bo", lab.hidden)
    lab.end()
    lab.sync()
    assert lab.state()["bo"] == (lab.score(lab.hidden), "full")


def test_every_kind_of_extension_delays_the_grade(lab, site):
    lab.hand_in("cy")
    lab.sync()
    lab.end()
    tomorrow = site.now() + DAY
    lab.extend("ada", tomorrow)
    lab.override("bo", tomorrow)
    lab.override("di", tomorrow)
    lab.decide(f'["cy"]\ndue = {datetime.fromtimestamp(tomorrow, UTC):%Y-%m-%d}\n')
    for login in ("ada", "bo", "cy"):
        lab.hand_in(login, note="later")
    assert "Di M" not in lab.sync()
    assert lab.state() == dict.fromkeys(("ada", "bo", "cy"), PROVISIONAL)
    assert "Submitted late" not in lab.overview()
    lab.extend("ada", site.now())
    lab.override("bo", site.now())
    site.tick()
    assert "submitted late" not in lab.sync()
    assert lab.state() == {"ada": (100, "full"), "bo": (100, "full"), "cy": PROVISIONAL}


def test_an_extension_withdraws_a_delivered_grade(graded, site):
    graded.extend("bo", site.now() + DAY)
    assert "Bo Lund: grade withdrawn, provisional report" in graded.sync()
    assert graded.state() == {"ada": (100, "full"), "bo": PROVISIONAL}


def test_a_teams_full_report_waits_for_its_last_member(teams, site):
    teams.end()
    teams.extend("di", site.now() + DAY)
    teams.sync()
    flawed = teams.score(teams.hidden)
    assert teams.state() == {
        **dict.fromkeys(("ada", "bo"), (100, "full")),
        "cy": (flawed, "provisional"),
        "di": PROVISIONAL,
    }
    teams.hand_in("di")
    assert "team resubmitted during a member's extension: Cy" in teams.sync()
    assert teams.state()["cy"] == (flawed, "provisional")
    teams.extend("di", site.now())
    site.tick()
    teams.sync()
    assert teams.state()["cy"] == teams.state()["di"] == (100, "full")


def test_team_members_get_their_own_grades_and_reports(teams):
    teams.end()
    teams.decide('["cy"]\nbonus = 1\ncomment = "Private."\n')
    teams.sync()
    flawed = teams.score(teams.hidden)
    assert (teams.state()["cy"][0], teams.state()["di"][0]) == (flawed + 1, flawed)
    assert "Private." in teams.report("cy") and "Private." not in teams.report("di")
    teams.check_quiet()


def test_withhold_deletes_only_the_report(graded):
    files = {"notes.txt": "A", "scans/p 1 ü#.txt": "B"}
    graded.mark("ada", comment="See the notes.", files=files)
    graded.mark("bo", 7)
    graded.decide('["ada"]\nwithhold = true\n["bo"]\nwithhold = true\n')
    assert "Ada Okoro: report deleted" in graded.sync()
    assert graded.state() == {"ada": (100, None), "bo": (7, None)}
    graded.decide("")
    graded.sync()
    stored = graded.dump()["ada"]
    assert stored["files"].pop(REPORT) and stored["files"] == files
    assert stored["comment"] == "See the notes."


def test_grades_follow_the_maximum(graded):
    flawed = graded.score(graded.hidden)
    graded.decide('["ada"]\nbonus = 5\n')
    graded.configure({"grade": 20, "rescale": True})
    assert not holds(graded.sync())
    graded.configure({"grade": 200})
    assert not holds(graded.sync())
    assert graded.state() == {"ada": (200, "full"), "bo": (2 * flawed, "full")}
    assert f"Your grade in Moodle is {2 * flawed:.2f} of 200." in graded.report("bo")


def test_an_unfair_test_is_waived_in_one_command(graded):
    graded.sync(f"--pass-test={graded.hidden.name}")
    assert graded.state()["bo"] == (100, "full")
    graded.check_quiet()


def test_an_emailed_fix_counts_until_the_next_upload(graded, room, tmp_path):
    (tmp_path / "ring.c").write_text("// fixed")
    for login in ("bo", "cy@example.com"):
        room.run("grade", tmp_path / "ring.c", f"--only={login}", "--lab=lab1")
    assert not holds(graded.sync())
    assert graded.state()["bo"] == graded.state()["cy"] == (100, "full")
    graded.check_quiet()
    graded.hand_in("cy", graded.public)
    graded.follow(graded.sync(), "cy")
    assert graded.state()["cy"] == (graded.score(graded.public), "full")
    assert len(list(graded.out.glob("results/*"))) == 3


def test_marks_are_awaited_and_added(lab):
    lab.end()
    lab.decide('[written.1]\npoints = 25\n"ada" = 20\n')
    assert "not marked: Bo Lund" in lab.sync()
    assert lab.state() == {"ada": (96, "full"), "bo": PROVISIONAL}


def test_the_maximum_decides_whether_the_check_off_is_included(room):
    separate, combined = room.lab("lab2"), room.lab("lab3", grade=140)
    for lab in (separate, combined):
        lab.set("checkoff = 40\n")
        lab.hand_in("ada")
        lab.end()
        lab.start()
        assert lab.state() == {"ada": (100, "full")}
        lab.decide('[checkoff]\npoints = 40\n"ada" = 30\n')
    assert "do not count" in separate.sync()
    combined.sync()
    assert (separate.state()["ada"][0], combined.state()["ada"][0]) == (100, 130)
    separate.check_quiet()


def test_copies_are_listed(lab):
    lab.submit("cy", lab.files(note="ada"))
    lab.sync()
    assert "submitted the same files as Ada Okoro" in lab.overview().replace(
        "Submitted", "submitted"
    )


def test_cron_gets_no_mail_about_a_resubmission(lab, room):
    lab.hand_in("bo")
    assert room.main("sync") == 0
    output, errors = room.capsys.readouterr()
    assert "Bo Lund: provisional report" in output and errors == ""
