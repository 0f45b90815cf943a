"""Tests late uploads, with and without late_credit."""

import json
from datetime import UTC, datetime

import pytest

from grader.tests.sync.class_room import DAY, holds
from labs.course import course_file
from labs.course.errors import UserError
from tests.verdicts.workbench import SOLUTIONS

POLICY = "late_credit = [90, 75, 50]\n"
UNCOVERED = "late work that no late_credit covers"
UNCERTAIN = "late, and an earlier upload may be worth more"


@pytest.fixture
def late(unpublished):
    """An unpublished lab with a late policy, whose deadline was a day ago."""
    unpublished.set(POLICY)
    unpublished.end(days_ago=1)
    unpublished.sync()
    return unpublished


def grades(lab):
    return {login: grade for login, (grade, _) in lab.state().items()}


def test_each_started_day_counts(room, site):
    lab, due = room.lab(), site.now() - 9 * DAY
    lab.set(POLICY)
    lab.configure({"duedate": due})
    delays = dict(ada=0, bo=1, cy=DAY, di=DAY + 1, sam1=3 * DAY, sam2=3 * DAY + 1)
    for login, delay in delays.items():
        lab.hand_in(login)
        lab.backdate(login, due + delay)
    output = lab.start()
    assert grades(lab) == dict(ada=100, bo=90, cy=90, di=75, sam1=50, sam2=None)
    assert "Late upload: 2 days late, 75% credit." in lab.report("di")
    for login in ("ada", "sam2"):
        assert "90% on day 1, 75% on day 2, 50% on day 3" in lab.report(login)
    assert "(4 days late, 50% credit)" in output
    lab.follow(output, "sam2")
    assert grades(lab)["sam2"] == 50
    assert ",75," in (lab.out / "gradebook.csv").read_text()
    lab.check_quiet()


def test_without_a_policy_all_late_work_is_held(graded):
    graded.hand_in("cy")
    output = graded.mail()
    assert holds(output) == {UNCOVERED} and graded.state()["cy"] == (
        None,
        "provisional",
    )
    graded.follow(output, "cy")
    assert graded.state()["cy"] == (100, "full")
    graded.set(POLICY)  # the delivered grade stays
    assert "the late credit changed" in graded.sync() and grades(graded)["cy"] == 100


def test_only_the_points_for_the_upload_are_scaled(late):
    late.set("checkoff = 40\ncolumn_includes_checkoff = true\n")
    late.configure({"grade": 160})
    for login in ("cy", "di", "sam1"):
        late.hand_in(login)
    late.decide(
        '["cy"]\nbonus = 4\n["di"]\nscore = 80\n["sam1@example.com"]\ntotal = 150\n'
        "[written.1]\npoints = 20\neverybody_else = 20\n"
        "[checkoff]\npoints = 40\neverybody_else = 40\n"
    )
    late.sync("--publish")
    expected = dict(ada=160, cy=75 + 4 + 15 + 40, di=80 + 15 + 40, sam1=150)
    assert grades(late).items() >= expected.items()
    assert "26 in total" in late.report("cy") and "30 points" in late.report("cy")


def test_a_late_resubmission_never_lowers_the_grade(late):
    late.hand_in("ada", late.public)
    late.hand_in("bo")
    late.sync()
    late.hand_in("ada", note="a second late upload")
    assert not holds(late.sync("--publish"))
    assert grades(late) == {"ada": 100, "bo": late.score(late.hidden)}
    late.hand_in("bo", note="after the full report")
    assert holds(late.sync()) == {"resubmitted after the full report"}


def test_an_extension_that_lowers_the_grade_is_held(late, site):
    late.hand_in("ada", late.public)
    late.sync("--publish")
    late.extend("ada", site.now())
    site.tick()
    assert holds(late.sync()) == {"lower grade"} and grades(late)["ada"] == 100


def test_work_after_a_typed_zero_is_reported_and_held(graded):
    graded.decide('["cy"]\ntotal = 0\n')
    graded.sync()
    graded.hand_in("cy")
    assert "scored it: Cy O'Brien (total = 0; new code)" in graded.mail()
    graded.decide("")
    assert holds(graded.sync()) == {UNCOVERED} and grades(graded)["cy"] == 0


def test_a_late_upload_does_not_hide_the_copy_that_counts(unpublished):
    lab = unpublished
    lab.set(POLICY)
    code = (SOLUTIONS / "alternatives/lab1-tree/ring.c").read_text()
    for login in ("cy", "di"):
        lab.submit(login, {"ring.c": code})
    lab.end()
    assert "Similar submissions: " in lab.mail()
    lab.hand_in("di", lab.public)
    assert "Similar submissions: " in lab.mail()


def test_a_late_resubmission_counts_if_it_is_better(unpublished):
    lab = unpublished
    lab.set(POLICY)
    lab.hand_in("bo", *lab.lab.tests)
    lab.end()
    lab.sync()
    lab.hand_in("bo")
    lab.hand_in("ada", lab.public)
    lab.sync()
    lab.hand_in("ada")  # returns to the on-time files
    assert "late: Bo Lund (1 day" in lab.sync("--publish")
    assert grades(lab) == {"ada": 100, "bo": 90} and "1 day late" not in lab.report(
        "ada"
    )


def test_an_on_time_draft_is_not_an_on_time_submission(late, site):
    late.configure({"submissiondrafts": 1})
    late.hand_in("cy")
    late.backdate("cy", site.now() - 2 * DAY)
    late.sync()
    late.press_submit("cy")
    late.sync("--publish")
    assert grades(late)["cy"] == 75


def test_an_earlier_upload_whose_points_are_unknown(late):
    late.submit("ada", late.files(note="ada") | {"answers.md": "## 1\nRewritten."})
    late.hand_in("bo", late.public)
    assert not holds(late.sync())
    late.decide("[written.1]\npoints = 2\neverybody_else = 2\n")
    assert f"{UNCERTAIN}: Ada Okoro (2 days" in late.sync()
    late.decide("")
    for path in late.out.glob("results/*.json"):  # as after a correction of the tests
        result = json.loads(path.read_text())
        for summary in result["history"]:
            summary["lab_version"] = "an earlier version"
        path.write_text(json.dumps(result))
    assert f"{UNCERTAIN}: Bo Lund (2 days" in late.sync("--publish")
    assert grades(late) == {"ada": 100, "bo": None}


def test_the_latest_deadline_in_the_team_counts(teams, site):
    teams.set(POLICY)
    teams.end(days_ago=2)
    teams.extend("bo", site.now() - 60)
    tomorrow = datetime.fromtimestamp(site.now() + DAY, UTC)
    teams.decide(f'["cy"]\ndue = {tomorrow:%Y-%m-%d}\n')
    teams.hand_in("ada", *teams.lab.tests)
    teams.backdate("ada", site.now() - 3 * DAY)
    teams.hand_in("di")
    with teams.room.during("get_grades", lambda: teams.hand_in("ada")):
        teams.sync()
    teams.sync("--accept=bo")
    assert grades(teams) == {"ada": 90, "bo": 90, "cy": None, "di": 100}


@pytest.mark.parametrize(
    "value",
    ["90", '["90"]', "[0.9, 0.5]", "[50, 75]", "[101]", "[-1]", "[nan]", "[true]"],
)
def test_an_invalid_policy_is_refused(tmp_path, value):
    path = tmp_path / course_file.NAME
    path.write_text(f'[lab1]\nassignment = "a"\nlate_credit = {value}\n')
    with pytest.raises(UserError, match=r"such as \[90, 75, 50\]"):
        course_file.load(path)


def test_a_policy_needs_an_assignment(tmp_path):
    (path := tmp_path / course_file.NAME).write_text(f"[lab1]\n{POLICY}")
    with pytest.raises(UserError, match="only sync applies"):
        course_file.load(path)
