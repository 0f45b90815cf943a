"""Tests the step that releases grades, and the list of decisions before it."""

import html
import re

from grader.tests.sync.class_room import DAY, WRITE, holds

PROVISIONAL = None, "provisional"


def test_nothing_is_released_until_the_lab_is_published(unpublished):
    lab = unpublished
    lab.end()
    (command,) = re.findall(r"run: python3 -m grader (.* --publish)", lab.mail())
    assert lab.state() == dict.fromkeys(("ada", "bo"), PROVISIONAL)
    assert "Grading is under way" in lab.report("ada")
    lab.check_quiet()
    assert "Ada Okoro: grade 100, full" in lab.sync("--publish", "--preview")
    lab.sync()
    assert lab.state() == dict.fromkeys(("ada", "bo"), PROVISIONAL)
    assert "not published" not in lab.room.run(*command.split())
    assert lab.state() == {"ada": (100, "full"), "bo": (lab.score(lab.hidden), "full")}


def test_extensions_and_holds_outlast_publishing(unpublished, site, monkeypatch):
    monkeypatch.setattr("grader.platforms.moodle.sync.snapshot.REREAD", 0)
    lab = unpublished
    lab.remove("ada")
    lab.end()
    lab.sync()
    lab.override("bo", site.now() + DAY)
    assert holds(lab.sync("--publish")) == {"submission removed"}
    assert lab.state() == dict.fromkeys(("ada", "bo"), PROVISIONAL)


def test_a_decision_before_publishing_survives_the_marking(unpublished):
    lab = unpublished
    lab.end()
    lab.hand_in("cy")
    lab.follow(lab.sync(), "cy")
    assert lab.state()["cy"] == PROVISIONAL
    lab.decide('[written.1]\npoints = 25\n"ada" = 25\n')
    lab.hand_in("di")
    output = lab.sync()
    assert re.search(r"not marked: Bo.*Cy.*Di", output) and "covers: Di" in output
    lab.decide("[written.1]\npoints = 25\neverybody_else = 25\n")
    lab.sync("--publish")
    assert (lab.state()["cy"], lab.state()["di"]) == ((100, "full"), PROVISIONAL)


def test_a_killed_publication_is_resumed(unpublished, room):
    unpublished.end()
    assert room.kill_at("get_grades", "--lab=lab1", "--publish")
    assert room.kill_at(WRITE, after=True)
    unpublished.sync()
    assert [kind for _, kind in unpublished.state().values()] == ["full"] * 2


def test_a_failed_command_publishes_nothing(unpublished, room):
    lab = unpublished
    lab.end()
    waiver = f"--pass-test={lab.hidden.name}"
    assert room.kill_at("list_participants", "--lab=lab1", "--publish", waiver)
    lab.sync("--publish", "--accept=nobody", status=2)
    assert "not published" in lab.sync() and lab.state()["bo"] == PROVISIONAL


def test_a_ta_s_grade_does_not_publish_the_lab(unpublished):
    lab = unpublished
    lab.mark("ada", 100)
    lab.override_grade("bo", 81)
    lab.end()
    lab.sync()
    assert lab.state() == {"ada": (100, "provisional"), "bo": (81, "provisional")}
    lab.sync("--publish")
    assert lab.state() == {"ada": (100, "full"), "bo": (81, "full")}
    assert "is 81 of 100. The course staff" in lab.report("bo")
    assert "The course staff" not in lab.report("ada")
    lab.hand_in("bo")
    assert "resubmitted after the full report" in holds(lab.sync())


def test_the_list_of_decisions_opens_the_overview(unpublished, site):
    lab = unpublished
    lab.set("late_credit = [90]\n")
    answers = {"answers.md": "## 1\nBecause."}
    lab.submit("ada", lab.files(lab.hidden, note="ada") | answers)
    lab.end()
    lab.configure({"cutoffdate": site.now() + DAY})
    lab.hand_in("cy")
    items = [line.removeprefix("lab1: ") for line in lab.mail().splitlines()]
    expected = (
        "Held by sync: no submission: Di Müller",
        "Submitted late: Cy O'Brien (1 day late, 90% credit). To count the late",
        "The written answers have no marks",
        f"Most of the class fails {lab.hidden.name} (2 of 3). If a test is unfair, run",
        "Moodle accepts late work until",
        "The grades are not published",
    )
    assert [item[: len(e)] for item, e in zip(items, expected, strict=True)] == [
        *expected
    ]
    first = re.findall(r"(?s)<h2.*?</ol>", lab.overview())[0]
    shown = [html.unescape(each) for each in re.findall("<li>(.*)", first)]
    assert [each[: len(e)] for each, e in zip(shown, expected, strict=True)] == [
        *expected
    ]
    lab.configure({"cutoffdate": site.now() - 1})
    output = lab.sync(f"--pass-test={lab.hidden.name}")
    assert "no longer accepts late work" in output and "Most of" not in output


def test_a_zero_that_marks_have_raised_is_reported(graded):
    marks = "[written.1]\npoints = 2\neverybody_else = 2\n"
    graded.decide(f'["ada"]\nscore = 0\n{marks}')
    assert "with points from marks: Ada Okoro (score 2)" in graded.mail()
    graded.decide(f'["ada"]\ntotal = 0\nbonus = 3\n{marks}')
    assert "Ada" not in graded.mail() and graded.state()["ada"] == (0, "full")
    assert "set the total to 0" in graded.report("ada")
    assert "102 in total" in graded.report("ada")
