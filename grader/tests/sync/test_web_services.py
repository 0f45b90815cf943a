"""Checks the behaviour of Moodle's web services on which sync depends. Running these
tests on a real site compares the fake site with it."""

import pytest

from grader.platforms.moodle.sync import tokens
from grader.platforms.moodle.sync.assignment import Assignment, GradebookCell
from grader.platforms.moodle.sync.site import SiteError
from grader.tests.sync.class_room import DAY


def connect(lab):
    """Returns the lab's assignment, and its members by login."""
    assignment = Assignment(tokens.open_site(lab.site.url, "sync --login"), lab.module)
    return assignment, {m.student.email.split("@")[0]: m for m in assignment.members()}


def test_the_form_keeps_the_fields_that_it_omits(room):
    lab = room.lab(decimals=0)
    lab.mark("ada", 77.25, "Well done.", {"notes.txt": "Line 12"})
    assignment, members = connect(lab)
    assignment.write(members["ada"].id, None, assignment.site.upload({"/a.txt": b"A"}))
    stored = lab.dump()["ada"]
    assert (stored["grade"], stored["comment"]) == (77.25, "Well done.")
    assert stored["files"] == {"a.txt": "A"}  # the draft area replaces all files
    assignment.write(members["ada"].id, "", None)
    stored = lab.dump()["ada"]
    assert (stored["grade"], stored["gradebook"]) == (None, None)
    assert stored["files"] == {"a.txt": "A"}


def test_some_grades_are_ignored_without_an_error(room):
    lab = room.lab()
    lab.override_grade("ada", 10)
    lab.mark("bo", 20)
    lab.lock_grade("bo")
    assignment, members = connect(lab)
    for login, grade in dict(ada="50", bo="50", cy="101").items():
        assignment.write(members[login].id, grade, None)
    assert lab.state() == {"ada": (10, None), "bo": (20, None)}
    cells = [assignment.gradebook(members[each].id) for each in ("ada", "bo", "cy")]
    assert cells == [
        GradebookCell("10", True),
        GradebookCell("20", True),
        GradebookCell(),
    ]


def test_the_list_of_grades_omits_a_student_who_joined_a_team(room, site):
    lab = room.lab(teamsubmission=1)
    site.set_groups("ada", ["Red"])
    lab.hand_in("ada")
    site.set_groups("bo", ["Red"])
    site.set_groups("cy", ["Red", "Blue"])
    lab.mark("bo", 20)
    assignment, members = connect(lab)
    assert members["bo"].id not in assignment.grades()
    current, feedback = assignment.status(members["bo"])
    assert (current, feedback.grade) == (members["bo"], "20")
    assert members["bo"].work == members["ada"].work is not None
    assert members["cy"].group == members["di"].group == 0


def test_a_returning_student_has_a_grade_only_on_the_grading_page(room, site):
    lab = room.lab()
    lab.mark("ada", 20)
    site.unenrol("ada")
    assert "ada" not in connect(lab)[1]
    site.enrol("ada")
    assignment, members = connect(lab)
    assert assignment.gradebook(members["ada"].id).grade == ""
    assert assignment.status(members["ada"])[1].grade == "20"


def test_overrides_and_extensions_are_separate(room, site):
    lab, now = room.lab(), site.now()
    lab.override("ada", now + 2 * DAY)
    lab.extend("bo", now + 3 * DAY)
    assignment, members = connect(lab)
    assert assignment.due_date(members["ada"].id) == now + 2 * DAY
    assert assignment.due_date(members["bo"].id) == assignment.due
    assert (members["ada"].extension, members["bo"].extension) == (0, now + 3 * DAY)


def test_a_download_with_an_expired_token_is_not_a_file(room, site):
    lab = room.lab()
    lab.submit("ada", {"sub folder/a #%+?ü.c": "int a;"})
    assignment, members = connect(lab)
    (file,) = members["ada"].work.files
    assert file.path == "/sub folder/a #%+?ü.c"
    assert assignment.site.download(file.url, file.size) == b"int a;"
    site.expire_token()
    with pytest.raises(SiteError, match="to renew it, run: sync --login"):
        assignment.site.download(file.url, file.size)
