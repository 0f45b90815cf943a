"""Tests the students whom sync holds, and follows the remedy for each."""

import json
import re

import pytest

from grader.platforms.moodle.sync import rules
from grader.tests.sync.class_room import DAY, REPORT, WRITE, holds
from grader.tests.sync.fake_server import error

FOREIGN, FROZEN = "graded by somebody else", "overridden or locked in the gradebook"


def check_held(lab, title, name="Bo Lund"):
    """Checks that a student is reported once, is left unchanged, and stays on the
    overview. Returns the line that names them."""
    before, output = lab.state().get("bo"), lab.sync()
    (line,) = (each for each in output.splitlines() if f"sync: {title}: " in each)
    assert name in line
    if name == "Bo Lund":
        is_released = title in (FOREIGN, FROZEN) and before and before[1]
        assert lab.state().get("bo") == ((before[0], "full") if is_released else before)
    lab.check_quiet()
    lab.room.run("report", f"--lab={lab.id}")
    assert f"Held by sync: {title}" in lab.overview()
    return line


def release(lab, title, grade):
    """Accepts Bo's change with the command in the message."""
    lab.follow(check_held(lab, title), "bo")
    assert lab.state()["bo"] == (grade, "full")
    rows = re.findall(r"(?s)Held by sync: [^<]*</th>.*?</tr>", lab.overview())
    assert rows and not any("Bo Lund" in row for row in rows)
    lab.check_quiet()


def test_a_grade_from_somebody_else(graded):
    for _ in range(2):  # an acceptance applies only once
        graded.mark("bo", 70)
        release(graded, "graded by somebody else", graded.score(graded.hidden))


def test_a_grade_from_before_the_deadline_is_kept(lab):
    lab.mark("bo", 0)
    lab.hand_in("bo")
    lab.sync()
    lab.end()
    release(lab, "graded by somebody else", 100)


def test_an_earlier_grade_of_ours_that_a_ta_restores(graded):
    graded.decide('["bo"]\nscore = 100\n')
    graded.sync()
    graded.mark("bo", graded.score(graded.hidden))
    check_held(graded, "graded by somebody else")


def test_a_ta_s_grade_survives_a_new_enrolment(lab, site):
    lab.decide('["bo"]\nwithhold = true\n')
    lab.sync()
    lab.mark("bo", 70)
    site.unenrol("bo")
    site.enrol("bo")
    lab.end()
    check_held(lab, "graded by somebody else")
    assert lab.dump()["bo"]["grade"] == 70


def test_an_erased_grade_is_restored(graded):
    graded.mark("ada", "")
    assert "Ada Okoro: grade 100\n" in graded.sync()


@pytest.mark.parametrize("action", [("override_grade", "bo", 70), ("lock_grade", "bo")])
def test_a_correction_in_the_gradebook(graded, action):
    getattr(graded, action[0])(*action[1:])
    graded.decide('["bo"]\nbonus = 1\n')
    check_held(graded, "overridden or locked in the gradebook")
    before = graded.state()
    assert f"Your grade in Moodle is {before['bo'][0]:g} of" in graded.report("bo")
    assert "remove the override or lock" in graded.sync("--accept=bo")
    assert graded.state() == before


def test_a_draft(lab):
    lab.configure({"submissiondrafts": 1})
    lab.hand_in("bo")
    lab.end()
    release(lab, "only a draft", 100)
    lab.decide('["bo"]\ncomment = "The acceptance still applies."\n')
    assert "Bo Lund: full report" in lab.sync()


def test_a_removed_submission(lab):
    lab.remove("bo")
    lab.end()
    lab.sync("--preview")
    (page,) = (
        lab.out / "students" / path.name for path in lab.out.glob("withheld/*.html")
    )
    assert "tests passed" not in page.read_text()
    release(lab, "submission removed", lab.score(lab.hidden))
    assert "tests passed" in page.read_text()


def test_a_refused_resubmission(lab):
    lab.submit("bo", {"notes.txt": "no code"})
    lab.end()
    release(lab, "latest submission refused", lab.score(lab.hidden))


def test_a_refused_first_submission(graded):
    graded.submit("cy", {"notes.txt": "no code"})
    assert "add --zero-refused" in check_held(graded, "refused", "Cy O'Brien")
    assert graded.state()["cy"] == (None, "provisional")
    graded.sync("--zero-refused")
    assert graded.state()["cy"] == (0, "full")


def test_no_submission_and_an_exemption(lab):
    lab.end()
    assert "set a total" in check_held(lab, "no submission", "Cy O'Brien")
    assert "Resolve" not in lab.overview()
    lab.decide('["cy"]\nscore = 0\n["bo"]\nexcused = true\n')
    check_held(lab, "excused")
    assert lab.state()["cy"] == (0, "full")


def test_a_resubmission_after_the_full_report(graded):
    report = graded.report("bo")
    graded.hand_in("bo")
    graded.sync("--preview")
    assert graded.report("bo") == report
    release(graded, "resubmitted after the full report", 100)


def test_only_the_change_that_was_shown_is_accepted(graded):
    graded.hand_in("bo", graded.public)
    graded.sync()
    graded.hand_in("bo")
    graded.mark("bo", 70)
    output = graded.sync("--accept=bo")
    assert "resubmitted" in output and "somebody else" in output
    assert graded.state()["bo"][0] == 70
    graded.sync("--accept=bo")
    assert graded.state()["bo"][0] == 100


@pytest.fixture
def waived(graded):
    """Both students fail a test that was waived when they got their grades."""
    graded.hand_in("ada", graded.hidden)
    graded.backdate("ada", graded.site.now() - DAY)
    graded.sync(f"--pass-test={graded.hidden.name}")
    graded.sync("--accept=ada")
    assert graded.state() == dict.fromkeys(("ada", "bo"), (100, "full"))
    graded.room.run("report", "--lab=lab1", f"--restore-test={graded.hidden.name}")
    return graded


def test_marks_and_adjustments_lower_a_grade_at_once(graded):
    for decision, grade in (
        ('[written.1]\npoints = 2\n"ada" = 1\n"bo" = 2\n', 99.02),
        ('["ada"]\nbonus = -20\n', 80),
        ('["ada"]\nscore = 50\n', 50),
        ('["ada"]\ntotal = 0\n[written.1]\npoints = 2\n"ada" = 2\n"bo" = 2\n', 0),
    ):
        graded.decide(decision)
        assert not holds(graded.sync()) and graded.state()["ada"] == (grade, "full")


def test_a_fall_that_an_adjustment_explains_only_in_part(waived):
    waived.decide('["bo"]\nbonus = -1\n')
    assert "restored" in check_held(waived, "lower grade")
    waived.decide('["bo"]\nbonus = -2\n')
    waived.sync("--accept=bo")  # a fall can be accepted before it is shown
    assert waived.state() == {
        "ada": (100, "full"),
        "bo": (waived.score(waived.hidden) - 2, "full"),
    }


def test_an_emailed_fix_that_scores_less(graded, room, tmp_path):
    (tmp_path / "ring.c").write_text(
        graded.files(graded.public, graded.hidden)["ring.c"]
    )
    room.run("grade", tmp_path / "ring.c", "--only=bo", "--lab=lab1")
    release(graded, "lower grade", graded.score(graded.public, graded.hidden))


def test_accepting_everybody_only_lowers_grades(waived):
    waived.mark("ada", 70)
    waived.sync()
    waived.sync("--accept=all")
    assert [grade for _, (grade, _) in sorted(waived.state().items())] == [
        70,
        waived.score(waived.hidden),
    ]


@pytest.mark.parametrize(
    "request_name, is_shown", [(WRITE, False), ("get_grades", True)]
)
def test_a_killed_acceptance_is_resumed(waived, room, request_name, is_shown):
    if is_shown:
        waived.sync()
    assert room.kill_at(request_name, "--lab=lab1", "--accept=all")
    assert not holds(waived.sync())
    assert set(waived.state().values()) == {(waived.score(waived.hidden), "full")}


def test_rewording_a_hold_keeps_its_acceptance(lab, monkeypatch):
    lab.remove("bo")
    lab.end()
    release(lab, "submission removed", lab.score(lab.hidden))
    monkeypatch.setattr(rules, "REMOVED", rules.REMOVED._replace(title="deleted"))
    lab.check_quiet()


def test_a_lost_penalty(lab):
    (path := lab.out / "marks/ta.toml").write_text('["bo"]\nscore = 0\n')
    lab.end()
    lab.sync()
    path.unlink()
    title = "graded with files that this copy of the course lacks"
    release(lab, title, lab.score(lab.hidden))


def test_a_lost_ledger_replaces_no_grade(graded):
    (graded.out / "deliveries.jsonl").unlink()
    graded.decide('["bo"]\nbonus = 1\n')
    before = graded.dump()
    assert "graded by somebody else: Bo Lund" in graded.sync()
    graded.sync("--start", "--publish")
    assert graded.dump()["bo"]["grade"] == before["bo"]["grade"]


def test_somebody_else_s_file_with_the_report_s_name(lab):
    lab.mark("bo", files={REPORT: "<p>By a TA</p>"})
    lab.decide('["bo"]\nwithhold = true\n')
    check_held(lab, f"somebody else uploaded a {REPORT}")
    assert lab.report("bo") == "<p>By a TA</p>"


def test_an_override_without_a_due_date(lab):
    lab.override("bo", 0)
    lab.end()
    check_held(lab, "override without a due date")


@pytest.fixture
def restricted(fake_only, site, monkeypatch):
    """Denies the token access to the functions for user preferences."""
    for verb in ("get", "set"):
        name = f"core_user_{verb}_user_preferences"
        monkeypatch.setattr(site, name, lambda **_: error("accessexception"))


def test_a_filter_is_cleared_and_restored(lab, room, site):
    site.set_filter("notsubmitted")
    lab.end()
    assert room.kill_at(WRITE) and site.get_filter() == ""
    assert not holds(lab.sync()) and lab.state()["bo"][1] == "full"
    assert site.get_filter() == "notsubmitted"
    lab.decide('["bo"]\nbonus = 1\n')
    assert "Bo Lund: grade" in lab.sync() and site.get_filter() == "notsubmitted"


def test_a_hold_can_be_accepted_after_an_interrupted_check(graded, room):
    graded.mark("bo", 70)
    graded.sync()
    graded.decide('["bo"]\ncomment = "A new report."\n')
    with room.during("upload.php", lambda: graded.mark("bo", comment="Seen.")):
        assert holds(graded.sync()) == {"changed in Moodle during the run"}
    assert not holds(graded.sync("--accept=bo"))


def test_a_filter_that_cannot_be_cleared(lab, site, restricted):
    site.set_filter("notsubmitted")
    lab.end()
    assert "Clear all filters" in check_held(lab, "hidden by your filter in Moodle")
    site.set_filter("")
    lab.sync()
    assert lab.state()["bo"][1] == "full"


def test_teams_may_change_before_the_deadline(teams, site):
    site.set_groups("bo", ["R&B"])
    site.set_groups("sam1", ["Red"])
    site.set_groups("cy", ["New"])
    assert not holds(teams.sync())
    assert "cy" not in teams.state()
    teams.end()
    teams.sync()
    flawed = teams.score(teams.hidden)
    grades = {login: grade for login, (grade, _) in teams.state().items()}
    assert grades == {"ada": 100, "sam1": 100, "bo": flawed, "di": flawed}


def test_a_change_of_teams_after_the_deadline(teams, site):
    teams.end()
    teams.sync()
    site.set_groups("bo", ["R&B"])
    site.set_groups("sam1", ["Red"])
    release(teams, "in another team", teams.score(teams.hidden))
    assert "sam1" not in teams.state()
    teams.sync("--accept=sam1")
    assert teams.state()["sam1"] == teams.state()["ada"] == (100, "full")


def test_new_teams_for_the_next_lab_change_no_grade(teams, site, room):
    teams.end()
    teams.sync()
    before, gradebook = teams.state(), (teams.out / "gradebook.csv").read_text()
    site.set_groups("bo", ["R&B"])
    site.set_groups("cy", ["Red"])
    check_held(teams, "in another team")
    assert (teams.out / "gradebook.csv").read_text() == gradebook
    teams.decide('["cy"]\nsubmission = "R&B"\nbonus = 1\n')
    teams.sync()
    assert teams.state() == before | {"cy": (before["cy"][0] + 1, "full")}


def test_a_renamed_team_is_the_same_team(teams, site):
    teams.end()
    teams.sync()
    site.rename_group("Red", "Crimson")
    teams.decide('["bo"]\ncomment = "Still delivered."\n')
    assert not holds(teams.sync()) and "Still delivered." in teams.report("bo")
    teams.check_quiet()


def test_the_default_group(teams, site):
    site.set_groups("bo", ["Red", "R&B"])
    teams.hand_in("bo", teams.public)
    teams.sync()
    assert "in no group" in teams.report("sam1") and "ring.c" not in teams.report(
        "sam1"
    )
    teams.end()
    release(teams, "in the default group", teams.score(teams.public))
    assert teams.state()["sam1"] == (None, "provisional")


def test_a_resubmission_is_held_for_everybody_who_shares_it(teams):
    teams.decide('["bo"]\nwithhold = true\n["sam1"]\nsubmission = "Red"\n')
    teams.end()
    teams.sync()
    before = teams.state()
    teams.hand_in("ada", teams.public)
    line = check_held(teams, "resubmitted after the full report")
    assert "Ada" in line and "sam1" in line and teams.state() == before


def test_a_teammate_without_a_grade_is_held_for_a_resubmission(teams):
    teams.decide('[checkoff]\npoints = 25\n"ada" = 25\n')
    teams.end()
    teams.sync()
    teams.hand_in("ada", teams.public)
    teams.sync()
    teams.decide('[checkoff]\npoints = 25\n"ada" = 25\n"bo" = 25\n')
    check_held(teams, "resubmitted after the full report")


def test_a_refused_upload_after_an_emailed_fix(lab, room, tmp_path):
    (tmp_path / "ring.c").write_text("// fixed")
    room.run("grade", tmp_path / "ring.c", "--only=bo", "--lab=lab1")
    lab.submit("bo", {"notes.txt": "no code"})
    lab.sync()
    assert "Your submission was refused" in lab.report("bo")
    lab.end()
    release(lab, "latest submission refused", 100)


def test_an_override_after_the_full_report_can_be_shortened(graded, site):
    graded.override("bo", site.now() + DAY)
    graded.hand_in("bo")
    assert "Bo Lund: grade withdrawn" in graded.sync()
    graded.override("bo", site.now())
    site.tick()
    release(graded, "resubmitted after the full report", 100)


def test_another_version_holds_only_the_students_whom_it_graded(graded, room):
    for path in graded.out.glob("results/*.json"):
        result = json.loads(path.read_text())
        result["provenance"]["support"] = result["grader"] = "an earlier version"
        path.write_text(json.dumps(result))
    graded.hand_in("cy")
    graded.backdate("cy", room.site.now() - DAY)
    graded.decide('["bo"]\nscore = 99\n')
    line = check_held(graded, "graded with another version of the kit", "Cy")
    assert graded.state()["bo"][0] == 99 and graded.state()["cy"][0] is None
    room.run(*line.partition("-m grader ")[2].split())
    graded.sync()
    assert graded.state()["cy"] == (100, "full")


def test_withhold_applies_although_the_due_date_is_hidden(lab, site, restricted):
    site.set_filter("notsubmitted")
    lab.end()
    lab.decide('["bo"]\nwithhold = true\n')
    assert "hidden by your filter" in lab.sync() and "bo" not in lab.state()
