"""Tests that a lab on Moodle is confirmed only by a fresh and complete download, and
that no report reaches a student whom the worksheet hides."""

import shlex
import shutil
import zipfile
from pathlib import Path

import pytest

from grader.platforms.moodle.file_names import selected_group
from grader.tests.support.course_folder import OUT, decide
from grader.tests.support.moodle_site import Moodle
from grader.tests.support.stored_class import PRIVATE, moodle, worksheet
from grader.tests.support.term import PEOPLE, Attempt

CONFIRMED, NEXT_STEP = "lab1 are confirmed", "download the submissions again now"
ADA, BO = PEOPLE[:2]


class Term:
    def __init__(self, run, folder):
        self.run, self.site = run, Moodle(folder)
        self.site.enrolled, self.site.groups = [ADA, BO], {}

    def submit(self, person, script="int good;"):
        time = self.site.tick()
        self.site.attempts[1].append(Attempt(person, 0, time, "ring.c", script))

    def grade(self, *words, name="DS301-Lab 1-7.zip"):
        path = self.site.download(1).rename(f"../{name}")
        return self.run("grade", path, "--lab=lab1", *words)

    def collect(self, name="Grades-DS301-Lab 1--7.csv"):
        path = self.site.export(1).rename(f"../{name}")
        return self.run("collect", "--lab=lab1", "--roster", path)

    def pass_on(self):
        self.collect()
        self.site.upload(1, OUT / "import.csv")
        self.site.upload_feedback(1, OUT / "feedback.zip")
        return self.collect()


@pytest.fixture
def term(run, fall):
    found = Term(run, fall.parent)
    found.submit(ADA)
    found.submit(BO, "no build")
    found.grade()
    return found


def overview():
    return (OUT / "overview.html").read_text()


def test_a_fresh_download_that_changes_nothing_confirms_the_lab(term):
    output = term.pass_on()
    assert "2 exported grades, computed from the download 'DS301-Lab 1-7.zip'" in output
    assert NEXT_STEP in output and NEXT_STEP in overview() and CONFIRMED not in output
    for output in (term.grade(), overview(), term.collect()):
        assert CONFIRMED in output and "To import" not in output
    decide(f'["{ADA.name}"]\nbonus = -1')
    assert CONFIRMED not in term.collect() + overview() and "To import" in overview()


def test_a_resubmission_that_the_import_hides_is_found(term):
    term.submit(BO)
    assert CONFIRMED not in term.pass_on() + term.grade()
    assert CONFIRMED not in term.pass_on() and CONFIRMED in term.grade()
    assert term.site.gradebook[1, BO.number] == "20.00"


def test_a_resubmission_with_the_same_score_is_named_until_it_is_graded(term):
    term.pass_on()
    term.grade()
    term.submit(ADA, "int tidied;")
    output = term.collect()
    assert f"Resubmitted in Moodle: {ADA.name}" in output and CONFIRMED not in output
    assert CONFIRMED not in term.grade()
    assert "Resubmitted" not in term.collect() and CONFIRMED in term.grade()
    term.submit(ADA, "int tidied_again;")
    assert "Resubmitted" in term.collect()


def test_no_old_or_incomplete_download_confirms_the_lab(term):
    old = shutil.move("../DS301-Lab 1-7.zip", "../old.zip")
    unused = term.site.download(1).rename("../unused.zip")
    term.pass_on()
    for path in (unused, Path(old).rename("../moved.zip")):
        assert CONFIRMED not in term.run("grade", path, "--lab=lab1")
    assert CONFIRMED not in term.grade("--only", ADA.name)
    output = term.grade(name="DS301-Lab 1-Tuesday-7.zip")
    assert "is partial" in output and CONFIRMED not in output
    term.site.hidden = {BO}
    assert CONFIRMED not in term.grade()


def test_a_partial_worksheet_confirms_nothing(term):
    term.pass_on()
    output = term.collect("Grades-DS301-Lab 1-Section A-7.csv")
    assert "selector was set to 'Section A'" in output
    assert CONFIRMED not in term.grade()


@pytest.mark.parametrize(
    "name, group",
    [
        ("DS301-Lab 1-Section A-1.zip", "Section A"),
        ("DS301-Lab 1-Section A-1 (2).zip", "Section A"),
        ("DS301-Lab 1-Section A-1", "Section A"),
        ("Grades-DS301-Lab 1-Section A-1.csv", "Section A"),
        ("Grades-CS-244-Fall-Lab-1 - The ring-Lab group 2-31.csv", "Lab group 2"),
        ("DS301-Quorums-Mon-Wed-5.zip", "Mon-Wed"),
        ("DS301-Lab 1-3-5.zip", "3"),
        ("DS301-Lab 1-1.zip", ""),
        ("Grades-DS301-Lab 1--1.csv", ""),
        ("Grades-DS301-Lab 1-1.csv", ""),
        ("Grades-DS-B-Ring-and-keys--1.csv", ""),
        ("CS-244-Fall-Lab-1 - The ring-31.zip", ""),
        ("CS-244-Quorums-31.zip", ""),
        ("lab1-2030-10-07.zip", ""),
        ("lab1-after-the-import-2.csv", ""),
        ("submissions.zip", ""),
    ],
)
def test_the_group_selector_is_read_from_a_name(name, group):
    assert selected_group(name) == group


def test_a_withheld_report_is_replaced_only_if_it_was_offered(term):
    def report():
        return term.site.reports[1, ADA.number]

    decide(f'["{BO.name}"]\nwithhold = true')
    term.pass_on()
    assert "100 of 100" in report() and (1, BO.number) not in term.site.reports
    decide(f'["{ADA.name}"]\nscore = 0\nwithhold = true')
    (OUT / ".generated.json").unlink()  # as in a colleague's clone
    assert "with a short notice" in term.pass_on()
    assert "not available" in report() and "100" not in report().partition("<main>")[2]
    decide("")
    term.pass_on()
    assert "100 of 100" in report()


# ---- Groups ----

TEAMS = worksheet(groups="AABB")
WITHOUT_DI = TEAMS.rpartition("Participant 4")[0]


def has_reports(class_, lab="lab1"):
    return (class_.out / lab / "feedback.zip").exists()


def test_group_reports_wait_for_a_missing_student(class_):
    class_.store(*moodle("A_1", "B_2"))
    class_.run("collect", TEAMS)
    output = class_.run("collect", WITHOUT_DI)
    assert "any group: Di Lund." in output and not has_reports(class_)
    assert len(class_.imported()) == 3
    option = shlex.split(output.partition("collect instead: ")[2].splitlines()[0])
    class_.run(f"collect {shlex.join(option)}", WITHOUT_DI)
    assert class_.reports().keys() == {1, 2}
    # The confirmation holds for later labs, but only until she returns.
    class_.store(*moodle("A_1"), lab="lab2")
    later = worksheet(10, "AABB").rpartition("Participant 14")[0]
    assert "Lund" not in class_.run("collect", later, "lab2")
    assert has_reports(class_, "lab2")
    class_.run("collect", TEAMS)
    assert "any group: Di Lund." in class_.run("collect", WITHOUT_DI)


def test_a_student_from_an_earlier_lab_counts_as_missing(class_):
    class_.store(*moodle("Ada Okoro_1"))
    class_.run("collect", worksheet())
    class_.store(*moodle("A_1"), lab="lab2")
    later = worksheet(10, "AABB").rpartition("Participant 14")[0]
    assert "any group: Di Lund." in class_.run("collect", later, "lab2")
    assert not has_reports(class_, "lab2")


def test_a_partial_worksheet_may_hide_a_teammate(class_):
    class_.store(*moodle("A_1"))
    class_.adjust(PRIVATE)
    path = class_.course.root / "Grades-DS301-Lab1-Monday-7.csv"
    path.write_text(TEAMS.rpartition("Participant 2")[0])
    class_.run(f"collect --roster={path}")
    assert b"Private" not in class_.reports()[1]


def test_changed_teams_are_asked_to_send_only_new_reports(class_):
    class_.store(*moodle("A_1", "B_2"))
    class_.run("collect", TEAMS)
    output = class_.run("collect", worksheet(groups="ABAB"))
    assert "had the same reports: A, B\n" in output and "yourself" not in output
    class_.adjust('["Cy Chen"]\nbonus = 1\n["Di Lund"]\nbonus = 1')
    assert "yourself: Cy Chen, Di Lund\n" in class_.run(
        "collect", worksheet(groups="ABAB")
    )


def test_the_reports_that_version_2_7_offered_are_known(class_):
    class_.store(*moodle("Ada Okoro_1"))
    path = "Ada Okoro_1_assignsubmission_file/feedback.html"
    old = f'{{"announced reports": ["123 {path}"]}}'
    (class_.out / "lab1/.generated.json").write_text(old)
    class_.adjust('["Ada Okoro"]\nwithhold = true')
    class_.run("collect", worksheet())
    with zipfile.ZipFile(class_.out / "lab1/feedback.zip") as archive:
        assert b"not available" in archive.read(path)
