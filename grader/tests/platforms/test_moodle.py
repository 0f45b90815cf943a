"""Tests collect on files from real Moodle sites."""

import re
import zipfile
from pathlib import Path

import pytest

from grader.tests.support.course_folder import BROKEN, GOOD, OUT, grade, roster
from grader.tests.support.moodle_site import FILES, HEADER
from grader.tests.support.stored_class import NAMES, PRIVATE, moodle, worksheet
from tests.support import write_files

# The folders of the downloads that belong to these worksheets.
RESUBMITTED = moodle(
    "Seán OBrien_10", "Alex Kim_1", "Ольга Ветрова_6", "Mary Jo St. Clair, Jr._2"
)
GROUPS = moodle("Default group", "Team 2 Ü_2", "Ramp;D_1")
DEFAULT_GROUP = ["Milo Arden", "Tina Tutorson", "Ольга Ветрова", "نور حداد"]


def real(name):
    return (FILES / f"{name}.csv").read_text()


def exported(class_):
    return {int(row["Identifier"].split()[1]) for row in class_.imported()}


def line_with(words, output):
    (line,) = (line for line in output.splitlines() if words in line)
    return line


def test_the_mock_has_the_columns_of_a_real_worksheet():
    titles = real("groups").splitlines()[0].lstrip("\ufeff").replace('"', "")
    assert titles.split(",") == HEADER


def test_reopened_removed_and_locked_rows_are_omitted_and_named(class_):
    class_.store(*RESUBMITTED)
    output = class_.run("collect", real("resubmitted"))
    assert exported(class_) == {1} and set(class_.reports()) == {1, 10}
    assert "Ольга Ветрова (score 70 of 70)" in line_with("1 reopened", output)
    assert "Ольга" not in line_with("Submitted late", output)
    assert "Clair, Jr. (score 70 of 70" in line_with("worksheet may be old", output)
    locked = line_with("1 locked", output)
    assert "O'Brien (graded 100)" in locked and "reapply any penalty" in locked


def test_version_4_2_has_the_same_statuses(class_):
    class_.store(*moodle("Seán OBrien_10"))
    output = class_.run("collect --overwrite=all", real("reopened-4.2"))
    assert "1 reopened in Moodle: Seán" in output and not exported(class_)


@pytest.mark.parametrize("line", ["score = 5", 'submission = "moodle-{}"'])
def test_the_instructors_decisions_are_exported(class_, line):
    class_.store(*RESUBMITTED)
    class_.adjust("".join(f"[{n}]\n{line.format(n)}\n" for n in (2, 6)))
    output = class_.run("collect --overwrite=2", real("resubmitted"))
    assert exported(class_) == {1, 2, 6}
    assert "Ольга" in line_with("Reopened in Moodle, but exported", output)


def test_work_from_elsewhere_needs_no_submission_on_moodle(class_):
    class_.store("pavel/ring.c")
    class_.run("collect", real("reopened-4.2"))
    assert exported(class_) == {4}


@pytest.mark.parametrize(
    "status, is_named", [("Draft (not submitted)", True), ("Stuck", True), ("", False)]
)
def test_other_statuses_are_exported(class_, status, is_named):
    class_.store(*moodle("Seán OBrien_51"))
    sheet = real("workflow").replace("Draft (not submitted)", status)
    assert (
        "unknown status in Moodle: Seán" in class_.run("collect", sheet)
    ) == is_named
    assert exported(class_) == {51}


def test_the_default_group_needs_a_submission_line(class_):
    class_.store(*GROUPS)
    output = class_.run("collect", real("groups"))
    assert exported(class_) == {24, 30, 31, 27} and "yourself" not in output
    line = line_with("default group", output)
    assert all(f"{name} (score 70" in line for name in DEFAULT_GROUP)
    class_.adjust("[tina]\n" + line.split("; ")[1].partition(")")[0])
    class_.run("collect", real("groups"))
    assert exported(class_) == {24, 30, 31, 27, 26}
    # Zoë has left her team since, and Moodle now requires a group.
    class_.run("collect --overwrite=all", real("regrouped"))
    assert exported(class_) == {24, 30, 31, 27, 26}


def test_a_sole_member_of_the_default_group_is_exported(class_):
    class_.store(*GROUPS)
    rows = real("groups").splitlines(keepends=True)
    class_.run("collect", "".join(rows[:7]))
    assert 26 in exported(class_)
    # A student who enrolls later can replace the group's files.
    assert "default group: Tina" in class_.run("collect", "".join(rows[:8]))


def test_an_emailed_file_counts_only_for_its_author(run, fall):
    grade(run, dict.fromkeys(GROUPS, BROKEN), roster(real("groups")))
    Path("../ring.c").write_bytes(GOOD)
    run("grade", "../ring.c", "--only=tina", "--lab=lab1", "--no-report")
    run("collect", roster(real("groups")), "--lab=lab1")
    rows = (OUT / "import.csv").read_text().splitlines()
    (row,) = (row for row in rows if "Default group" in row)
    assert "Tina" in row and ",100,100.00," in row


def test_the_gradebook_export_is_refused_for_a_moodle_download(class_):
    class_.store(*RESUBMITTED)
    before = class_.files()
    output = class_.run("collect", real("gradebook-export"), status=2)
    assert "Download grading worksheet" in output and "rubric" in output
    assert class_.files() == before


def test_a_course_that_uses_the_gradebook_export_may_continue(class_):
    class_.store("marden/ring.c")
    class_.run("collect", real("gradebook-export"))
    class_.store(*moodle("Milo Arden_11"), lab="lab2")
    assert "1 graded" in class_.run("collect", real("gradebook-export"), lab="lab2")


def test_grade_refuses_the_gradebook_export_too(run, fall):
    files = dict.fromkeys(RESUBMITTED, GOOD)
    output = grade(run, files, roster(real("gradebook-export")), status=2)
    assert "Download grading worksheet" in output and not OUT.exists()


def test_an_import_file_is_not_mistaken_for_a_fresh_worksheet(class_):
    class_.store(*RESUBMITTED)
    class_.run("collect", real("resubmitted"))
    ours = (class_.out / "lab1/import.csv").read_text()
    assert "written by the grader" in class_.run("collect", ours, status=2)


def test_a_later_lab_waits_for_its_own_worksheet(class_):
    class_.store(*RESUBMITTED)
    class_.run("collect", real("resubmitted"))
    others = "Alex Kim_62", "Participant_63", "Team 2_5"
    class_.store(*moodle("Seán OBrien_61", *others), lab="lab2")
    output = class_.run("collect", lab="lab2")
    assert "1 graded" in output and "left the course" not in output
    assert "Ambiguous" not in output
    line = line_with("this lab's worksheet", output)
    assert all(name in line for name in ("Alex Kim", "Participant 63", "Team 2"))


def test_a_wrongly_guessed_submission_line_is_reported(class_):
    class_.store(*RESUBMITTED)
    class_.adjust('[akim1]\nsubmission = "moodle-1"\n[tina]\nsubmission = "moodle-1"')
    line = line_with("namesake's", class_.run("collect", real("resubmitted")))
    assert "(akim1@example.edu) (moodle-1 belongs to" in line and "Tina" not in line


def test_the_first_import_file_is_not_left_behind(class_):
    class_.store(*RESUBMITTED)
    class_.run("collect", real("resubmitted"), lab="")
    assert (class_.out / "import.csv").exists()
    class_.store(*moodle("Seán OBrien_61"), lab="lab2")
    class_.adjust("[1]\nbonus = -3")
    assert "import.csv (collect" not in class_.run("collect", real("resubmitted"), "")
    assert class_.imported()[0]["Grade"] == "95.71"


def test_uploads_are_named_as_the_containers_host_sees_them(class_, monkeypatch):
    monkeypatch.setenv("DYNAMO_CONTAINER", "1")
    monkeypatch.setenv("DYNAMO_WORKSPACE", str(class_.course.root))
    class_.store(*RESUBMITTED)
    output = class_.run("collect", real("resubmitted"))
    assert 0 < output.find(" out/lab1/import.csv") < output.find(" out/lab1/feedback")


# ---- Changes during the term ----

NEXT_STEP = "download the submissions again now"
EVERYBODY = moodle(*(f"{name}_{n}" for n, name in NAMES.items()))


def sheet(offset=0, grade="", maximum="70", without="", status="", groups=()):
    """Returns a worksheet that omits the row containing `without`."""
    rows = worksheet(offset, groups, grade, maximum).splitlines(keepends=True)
    text = "".join(row for row in rows if not (without and without in row))
    return text.replace("Okoro,", f"Okoro,{status}")


@pytest.mark.parametrize(
    "groups, decision, delivered, named",
    [
        ("ABBB", "", {1}, "Bo Berg, Cy Chen, Di Lund"),
        ("ABAB", "", set(), "Ada Okoro, Bo Berg, Cy Chen, Di Lund"),
        ("ACBB", "", {1, 2}, "Bo Berg"),
        ("AABB", 'submission = "moodle-2"', {2}, "Ada Okoro, Bo Berg"),
        ("ABBB", 'submission = "moodle-2"', {1, 2}, ""),
        ("ABBB", "withhold = true", {1}, "Cy Chen, Di Lund"),
    ],
)
def test_a_folder_goes_only_to_its_authors(class_, groups, decision, delivered, named):
    class_.store(*moodle("A_1", "B_2"))
    class_.run("report", sheet(groups="AABB"))
    class_.adjust(f'["Bo Berg"]\n{decision}')
    output = class_.run("collect", sheet(groups=groups))
    assert "".join(re.findall("yourself: (.*)", output)) == named
    has_zip = (class_.out / "lab1/feedback.zip").exists()
    assert (set(class_.reports()) if has_zip else set()) == delivered


def test_a_late_joiner_gets_no_report_until_the_teams_are_corrected(class_):
    class_.store(*moodle("A_1", "B_2"))
    class_.run("report", sheet(groups="AABB", without="Lund"))
    output = class_.run("collect", sheet(groups="AABB"))
    assert "yourself: Cy Chen\n" in output
    assert "add --new-teams" in line_with("Di Lund", output)
    assert set(class_.reports()) == {1}
    class_.run("collect --new-teams", sheet(groups="AABB"))
    assert b"Cy Chen and Di Lund" in class_.reports()[2]


def test_a_hidden_teammate_sees_no_private_comment(class_):
    class_.store(*moodle("A_1", "B_2"))
    class_.adjust(PRIVATE)
    class_.run("collect", sheet(groups="AABB"))
    class_.run("collect --left=Berg", sheet(groups="AABB", without="Berg"), status=2)
    class_.run("collect --left='Bo Berg'", sheet(groups="AABB", without="Berg"))
    report = class_.reports()[1]
    assert b"The ring" in report and b"Private" not in report


def test_only_a_finished_import_leads_to_the_next_step(class_):
    class_.store(*EVERYBODY)
    class_.run("collect", sheet())
    output = class_.run("collect", sheet())
    assert "4 grades for" in output and "lacks all" in output
    assert "Okoro" not in output and NEXT_STEP not in output
    output = class_.run("collect", sheet(grade="70"))
    assert "matches 4 exported grades" in output and NEXT_STEP in output
    assert "with Upload" not in output and "time zone" not in output
    assert "feedback.zip" in line_with("whether the reports were uploaded", output)
    for decision, file in (("", "feedback.zip"), ("bonus = -1", "import.csv")):
        class_.adjust(PRIVATE + decision)
        output = class_.run("collect", sheet(grade="70"))
        assert f"{file} with Upload" in output
        assert (NEXT_STEP in output) == (not decision)


@pytest.mark.parametrize(
    "old, new, words",
    [
        ("Okoro,", "Okoro,Submitted for grading - Graded - resubmitted -  - ", "Resub"),
        ("Okoro,", "Okoro,Graded - follow up submission received", "Resubmitted"),
        ("Feedback comments", "Marking workflow state", "when you release them"),
    ],
)
def test_a_doubtful_grade_is_named_and_not_confirmed(class_, old, new, words):
    class_.store(*EVERYBODY)
    class_.run("collect", sheet())
    output = class_.run("collect", sheet(grade="70").replace(old, new))
    assert "Ada Okoro" in line_with(words, output) and "confirmed" not in output


def test_blind_marking_keeps_grades_out_of_the_gradebook(class_):
    class_.store(*moodle("Participant_1"))
    blind = "Identifier,Grade,Maximum grade\nParticipant 1,{},70\n"
    class_.run("collect", blind.format(""))
    output = class_.run("collect", blind.format("70"))
    assert "identities: Participant 1." in output and NEXT_STEP not in output


def test_a_skipped_zero_must_be_entered_by_hand(class_):
    class_.store(*EVERYBODY)
    class_.adjust('["Ada Okoro"]\nscore = 0\n["Bo Berg"]\nscore = 0')
    commented = sheet().replace("Yes,-", "Yes,today", 1)
    assert "by hand" not in class_.run("collect", commented)
    assert line_with("by hand", class_.run("collect", commented)).endswith(
        ": Ada Okoro."
    )


def test_students_whom_a_group_selector_hides_are_named(class_):
    class_.store(*EVERYBODY)
    class_.run("collect", sheet())
    output = class_.run("collect", sheet(grade="70", without="Berg"))
    assert "Not compared: 1 student not on the worksheet." in output
    class_.store(*moodle("Ada Okoro_11"), lab="lab2")
    for grade_ in ("", "70"):
        output = class_.run("collect", sheet(10, grade_, without="Lund"), "lab2")
        assert ("missing now: Di Lund. " in output) == (not grade_)
    assert NEXT_STEP in output
    assert "missing now" not in class_.run("collect", sheet(10), "lab2")
    assert "missing now" not in class_.run("collect", sheet(without="Chen"))


@pytest.mark.parametrize("is_penalty_known", [True, False])
def test_rescaled_cells_are_recognized(class_, is_penalty_known):
    def with_penalty(grade, maximum, penalty):
        return sheet(0, grade, maximum).replace(f",{grade},", f",{penalty},", 1)

    class_.store(*EVERYBODY)
    decisions = "".join(f'["{name}"]\nscore = 44.5\n' for name in NAMES.values())
    class_.adjust(decisions)
    class_.run("collect", sheet(maximum="20.00"))
    if is_penalty_known:
        class_.run("collect", with_penalty("12.71", "20.00", "10"))
    for _ in range(2):
        output = class_.run("collect", with_penalty("63.55", "100.00", "50"))
        assert "1 kept: Ada Okoro (kept 50, graded 63.57)" in output
        assert [row["Grade"] for row in class_.imported()] == ["63.57"] * 3
    class_.adjust(decisions.replace("44.5", "70", 1))
    assert "by +36.43" in class_.run("collect", with_penalty("63.57", "100.00", "50"))


def test_cells_that_were_not_rescaled_are_updated(class_):
    class_.store(*EVERYBODY)
    class_.run("collect", sheet())
    assert "Ada Okoro (70 to 100)" in class_.run("collect", sheet(0, "70", "100"))


@pytest.mark.parametrize("has_first_worksheet", [True, False])
def test_a_restored_assignment_keeps_its_students(class_, has_first_worksheet):
    class_.store(*EVERYBODY)
    class_.run("collect", sheet() if has_first_worksheet else "")
    class_.adjust("[1]\nbonus = -7")
    cell = "70" if has_first_worksheet else ""
    for command in ("collect --same-class", "collect"):
        output = class_.run(command, sheet(10, cell))
        assert "4 graded" in output and "Not on the roster" not in output
        assert class_.imported()[0]["Grade"] == "63"
        assert set(class_.reports()) == {11, 12, 13, 14}
        class_.store(*moodle("Bo Berg_12"))
    class_.run("collect")
    assert (class_.out / "lab1/gradebook.csv").read_text().count("\nBo Berg") == 1


def test_a_reused_number_does_not_move_a_report(class_):
    class_.store(*EVERYBODY)
    class_.run("collect", sheet())
    class_.adjust('["Ada Okoro"]\nscore = 5')
    class_.run("collect --same-class", sheet(1))
    for number, name in NAMES.items():
        assert name.encode() in class_.reports()[number + 1]
    assert [row["Grade"] for row in class_.imported()] == ["5", "70", "70", "70"]


@pytest.mark.parametrize("command", ["collect", "collect --same-class"])
def test_a_namesake_does_not_inherit_a_submission(class_, command):
    class_.store(*RESUBMITTED)
    class_.run("collect", real("resubmitted"))
    other = real("resubmitted").replace("akim2", "akim3").replace('nt 1"', 'nt 12"')
    assert "Not on the roster: Alex Kim" in class_.run(command, other)
    assert not exported(class_)


def test_grade_does_not_trust_the_statuses_of_an_old_worksheet(run, fall):
    def reports():
        with zipfile.ZipFile(OUT / "feedback.zip") as archive:
            return {int(name.split("_")[1]) for name in archive.namelist()}

    files = dict.fromkeys(RESUBMITTED + moodle("Cleo Marsh_12"), GOOD)
    alarms = "Reopened", "without a submission", "Submitted late"
    output = grade(run, files, roster(real("resubmitted")))
    assert all(words in output for words in alarms)
    run("collect", roster(real("resubmitted")))
    files |= dict.fromkeys(moodle("Alex Kim_1"), BROKEN)
    output = run("grade", write_files(Path("../newer"), files))
    assert "Cleo Marsh (score 100). The last roster lacks them.\n" in output
    page = (OUT / "overview.html").read_text()
    for words in (*alarms, "left the course", "out of date", "return the reports"):
        assert words not in output and words not in page
    assert reports() == {1, 10}
    run("collect", roster(real("resubmitted")))
    assert "Reopened" in (OUT / "overview.html").read_text()


def test_a_resubmission_under_a_new_number_counts_even_if_it_is_worse(run, fall):
    for day, code in ((1, GOOD), (2, BROKEN)):
        with zipfile.ZipFile("../moodle.zip", "w") as archive:
            (name,) = moodle(f"Ada Okoro_{day}1")
            archive.writestr(zipfile.ZipInfo(name, (2030, 9, day, 0, 0, 0)), code)
        run("grade", "../moodle.zip", "--lab=lab1", "--no-report")
        output = run("collect", roster(sheet(10 * day)), "--same-class")
    assert "Ada Okoro (70 to 0)" in output and "several names" not in output


def test_a_cell_may_be_longer_than_the_csv_modules_limit(class_):
    class_.store(*EVERYBODY)
    text = "word " * 60_000
    (class_.out / "lab1/gradebook.csv").write_text(text)
    assert "4 graded" in class_.run("collect", sheet().replace("Hi", text, 1))
    assert "stray" in class_.run("collect", sheet() + f'"{text}', status=2)
