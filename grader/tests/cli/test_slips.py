"""Tests that an instructor's ordinary slips change no grade unnoticed."""

import html
import json
import os
import re
import shlex
import shutil
import subprocess
import zipfile
from pathlib import Path

import pytest

from grader.cli import handout
from grader.tests.support.course import call
from grader.tests.support.course_folder import (
    BROKEN,
    GOOD,
    MIA,
    OUT,
    ROSTER,
    cells,
    check_released_import,
    decide,
    download,
    edit,
    grade,
    roster,
    work,
)
from grader.tests.support.golden import unpack
from labs.course import course_file
from labs.course.lab import ROOT
from tests.support import write_files


def answered(upload, text):
    name = f"ardenmia_11_{upload}_answers.md"
    return {MIA: GOOD, name: f"## Question 1\n{text}".encode()}


@pytest.mark.parametrize(
    "old, new", [(MIA, MIA.replace("500", "1000")), ("marden/ring.c",) * 2]
)
def test_an_older_attempt_counts_only_on_request(run, fall, old, new):
    grade(run, {old: BROKEN}, roster())
    grade(run, {new: GOOD})
    assert "--again" in grade(run, {old: BROKEN})
    assert cells(run)[0] == "20"
    output = grade(run, {old: BROKEN}, "--again")
    assert "Arden, Mia, from 100/100 to 0/100 (another attempt" in output


def test_an_older_moodle_download_is_recognized_without_having_been_graded(run, fall):
    def moodle_zip(day, text):
        name = "Mia Arden_8_assignsubmission_file/lab1/ring.c"
        with zipfile.ZipFile(f"../{day}.zip", "w") as archive:
            archive.writestr(zipfile.ZipInfo(name, (2030, 10, day, 12, 0, 0)), text)
        return "grade", f"../{day}.zip", "--lab=lab1", "--no-report"

    run(*moodle_zip(8, GOOD))
    assert "later attempt is already stored" in run(*moodle_zip(1, BROKEN))
    # The student may instead have deleted a file, so collect repeats the warning.
    assert "Older files in the last download: Mia Arden" in run("collect")
    assert "later attempt" not in run(*moodle_zip(2, GOOD))
    assert "Older files" not in run("collect")
    assert "from 100/100 to 0/100" in run(*moodle_zip(9, BROKEN))


def test_a_results_folder_is_not_reused_for_another_lab(run):
    def grade_lab(lab, status):
        folder = download(lab, work(lab, "full"))
        words = "grade", folder, f"--lab={lab}", "--out=out", "--force", "--no-report"
        return run(*words, status=status)

    def contents():
        return {p: p.read_bytes() for p in Path("out").rglob("*") if p.is_file()}

    grade_lab("lab1", 0)
    before = contents()
    message = "contains the results of lab1, not lab2"
    assert message in grade_lab("lab2", 2)
    for command in ("regrade", "collect", "report"):
        assert message in run(command, "--lab=lab2", "--out=out", status=2)
    assert contents() == before


def test_an_older_attempt_is_retried_after_a_machine_fault(run, fall):
    grade(run, {MIA.replace("500", "600"): BROKEN})
    test = re.findall(r'(?m)^"(.*)" =', (OUT / "frozen.toml").read_text())[0]
    assert "retried" in grade(run, {MIA: f"{test} infra".encode()}, "--again", status=1)


def test_a_merge_keeps_the_later_attempt(run, fall):
    grade(run, {MIA.replace("500", "600"): GOOD})
    grade(run, {MIA: BROKEN}, "--out=../theirs")
    edit(Path("../theirs/results/canvas-11.json"), '"graded_at": "2', '"graded_at": "3')
    assert cells(run, ROSTER, "--add=../theirs")[0] == "20"


def test_a_download_from_another_term_is_refused(run, fall):
    grade(run, {MIA: GOOD}, roster())
    files = {f"x_{user}_9{user}_ring.c": BROKEN for user in (11, 21, 22)}
    assert "--same-class" in grade(run, files, status=2)


def test_teams_change_only_on_request(run, fall):
    files = {"red_11_500_ring.c": GOOD, "blue_13_501_ring.c": BROKEN}
    # The roster shows that the team Blue has only one member.
    assert "Possible group" not in grade(run, files, roster(ROSTER + "Al,15,,al,A,,"))
    later = ROSTER.replace("tbello,A,Red", "tbello,A,Blue") + "New,14,,new,A,Red,"
    # Canvas would give each grade to the team's current members.
    assert cells(run, later) == ["", "", "", ""]
    assert cells(run, later, "--individual-grades") == ["20", "20", "0", ""]
    assert "Bello, Tom (Red, now Blue)" in run("collect")
    output = run("report", roster(later), "--new-teams")
    assert "Bello, Tom, from 100/100 to 0/100 (another submission" in output
    assert cells(run, later) == ["20", "0", "0", "20"]


def test_a_merged_result_keeps_its_team(run, fall):
    files = {"red_11_500_ring.c": GOOD, "blue_13_501_ring.c": BROKEN}
    grade(run, files, roster(), "--out=../theirs")
    later = ROSTER.replace("tbello,A,Red", "tbello,A,Blue") + "New,14,,new,A,Red,"
    words = "--add=../theirs", "--individual-grades"
    assert cells(run, later, *words) == ["20", "20", "0", ""]
    output = grade(run, {"red_11_600_ring.c": GOOD + b"int more;"})
    assert "Bello, Tom (Red, now Blue)" in output
    receipt = json.loads((OUT / "results/canvas-11.json").read_text())["receipt"]
    assert (receipt["team"], receipt["members"]) == ("Red", ["canvas 11", "canvas 12"])


def test_a_reassigned_login_is_ambiguous(run, fall):
    grade(run, {MIA: GOOD}, roster())
    decide("[marden]\nbonus = -50")
    assert "to 50/100 (the score or bonus" in run("collect")
    later = ROSTER.replace("marden", "mvoss").replace("icole", "marden")
    assert "Arden, Mia (mvoss)" in run("collect", roster(later), status=2)


def test_a_brightspace_submission_follows_a_new_name(run, fall):
    grade(run, {"521-610 - Mia Arden - Sep 3, 2030 100 PM/ring.c": GOOD}, roster())
    assert cells(run, ROSTER.replace("Arden", "Voss"))[0] == "20"


def test_an_edited_brightspace_export_adds_no_students(run, fall):
    export = "OrgDefinedId,Name,Lab 1 Points Grade,End-of-Line Indicator\n#S1,Mia A,,#"
    upload = "521-610 - Mia A - Sep 3, 2030 100 PM/ring.c"
    grade(run, {upload: GOOD}, roster(export))
    for text in ("OrgDefinedId,Name\n#S1,Mia A", export):
        assert "1 grade for 1 student" in run("collect", roster(text), "--no-scale")


def test_a_mark_for_a_replaced_answer_needs_confirmation(run, fall):
    grade(run, answered(501, "No idea."), roster())
    run("report", "--lab=lab1")
    page = html.unescape((OUT / "answers.html").read_text())
    key = re.findall(r'"S11, answer \w+"', page)[0]
    grade(run, answered(601, "Two keys."))
    decide(f"[written.1]\npoints = 25\n{key} = 0", "marks/ana.toml")
    assert cells(run)[0] == ""
    assert cells(run, ROSTER, "--confirm-marks=marden")[0] == cells(run)[0] == "16"


def test_no_output_counts_a_mark_for_a_replaced_answer(run, fall):
    def outputs():
        run("collect", "--lab=lab1")
        run("export", "gradescope", "--lab=lab1", "--to=../out")
        run("report", "--lab=lab1")
        return [
            (OUT / "gradebook.csv").read_text().splitlines()[2],
            run("export", "csv", "--to=-"),
            run("export", "junit", "--to=-"),
            "".join(path.read_text() for path in Path("../out").glob("*/*.json")),
            (OUT / "students/canvas-11.html").read_text(),
        ]

    total = re.compile(r'(,|"score" value="|"score": |>)117\b')
    grade(run, answered(501, "No idea."), roster())
    decide("[written.1]\npoints = 25\nmarden = 17")
    assert all(map(total.search, outputs()))
    grade(run, answered(601, "Two keys."))
    assert not any(map(total.search, outputs()))
    assert "--confirm-marks" in run("export", "csv")
    assert "mark again; was 17 of 25" in (OUT / "answers.html").read_text()
    decide("[written.1]\npoints = 25\nmarden = 5")
    assert "from 117/125 to 105/125" in run("collect")


def test_report_keeps_the_gradebook_until_edited_points_are_applied(run, fall):
    grade(run, {MIA: GOOD})
    run("report", "--lab=lab1")
    before = (OUT / "gradebook.csv").read_text()
    edit(OUT / "frozen.toml", '" = ', '" = 1')
    output = run("report", "--lab=lab1")
    assert "To regrade them" in output and "gradebook.csv (collect" in output
    assert (OUT / "gradebook.csv").read_text() == before


def test_a_partly_regraded_class_is_exported_only_on_request(run, fall):
    grade(run, {MIA: GOOD}, roster())
    Path("../tools/kit/update").touch()
    assert cells(run) == ["20", "", ""]
    grade(run, {"coleivy_13_501_ring.c": GOOD})
    for command in (["collect"], ["export", "csv"]):
        assert "--mixed-versions" in run(*command, status=2)
        assert "out of date" in run(*command, "--mixed-versions")
    for path in OUT.glob("results/*.json"):  # the term is over, and the kit is updated
        edit(path, '"grader": "', '"grader": "older ')
    assert cells(run) == ["20", "", "20"]


@pytest.mark.parametrize("command", [["collect"], ["regrade", "--no-report"]])
def test_the_first_command_in_a_new_clone_reports_lowered_grades(run, fall, command):
    grade(run, {MIA: GOOD}, roster())
    decide("[marden]\nbonus = -10")
    run("collect")
    shutil.rmtree(OUT / ".local")  # git ignores this folder
    decide("[marden]\nbonus = -30")
    assert "Arden, Mia, from 90/100 to 70/100 (the score or bonus" in run(*command)
    assert "Lowered" not in run(*command)


def test_a_mark_without_a_code_is_flagged_if_there_are_two_answers(run, fall):
    grade(run, answered(501, "No idea."), roster())
    grade(run, answered(601, "Two keys."))
    decide("[written.1]\npoints = 2\nmarden = 0")
    assert "does not say which answer" in run("collect")


def test_scores_are_not_exported_unscaled(run, fall):
    grade(run, {MIA: GOOD})
    for row in ("", *(f"Points Possible,,,,,,{x}\n" for x in ("", "0", "20 pts"))):
        text = re.sub("Points Possible.*\n", row, ROSTER)
        assert "--no-scale" in run("collect", roster(text), status=2)
    assert cells(run, text, "--no-scale")[0] == "100"


@pytest.mark.parametrize("zone, offset", [("America/Los_Angeles", ""), ("", "-07:00")])
def test_a_deadline_is_in_the_course_zone_and_includes_its_last_minute(
    run, fall, zone, offset
):
    edit(fall / "course.toml", 'timezone = ""', f'timezone = "{zone}"')
    edit(fall / "course.toml", "# due = ", f"due = 2030-09-30 23:59:00{offset} #")
    grade(run, {"Lab_marden_attempt_2030-09-01-00-00-00_ring.c": GOOD})
    path = OUT / "results/marden.json"
    result = path.read_text()
    for time, late in {
        "2030-09-30T23:59:59": False,
        "2030-10-01T00:00:00": True,
        "2030-10-01T06:59:59+00:00": False,
        "2030-10-01T07:00:00+00:00": True,
    }.items():
        path.write_text(result.replace("2030-09-01T00:00:00", time))
        assert ("Submitted late" in run("collect")) == late


def test_extensions_on_moodle(run, fall):
    sheet = "Identifier,Full name,Status,Grade,Maximum Grade,Last modified (submission)"
    sheet += (
        '\nParticipant 8,Mia Arden,2 days late,,20,"Monday, 7 October 2030, 1:00 PM"'
    )
    grade(run, {"Mia Arden_8_assignsubmission_file/ring.c": GOOD}, roster(sheet))
    for time, late in (("12:59", True), ("13:00", False)):
        decide(f"[8]\ndue = 2030-10-07 {time}:00")
        output = run("collect")
        assert ("Submitted late" in output) == ("extension until" in output) == late


def test_extensions_on_canvas_and_before_submitting(run, fall):
    decide("[11]\ndue = 2030-10-07\n[tbello]\ndue = 2030-10-07")
    output = grade(run, {"ardenmia_LATE_11_500_ring.c": GOOD})
    assert "Used an extension: ardenmia" in output and "Submitted late" not in output
    assert "no roster: tbello." in output


def test_a_moved_due_date_rebuilds_the_released_handout(run, fall):
    edit(fall / "course.toml", "# due", "due")
    run("handout", "--lab=lab1")
    rebuilt = []
    for old, new in (("09-30", "09-30"), ("09-30", "10-07"), ("\ndue", "\n# due")):
        edit(fall / "course.toml", old, new)
        rebuilt.append("Rebuilding lab1" in run("handout", "--lab=lab2"))
    assert rebuilt == [False, True, True]


def test_a_changed_kit_rebuilds_the_released_labs(run, fall, monkeypatch):
    monkeypatch.setattr(handout, "sources", lambda _: [fall / "ring.h"])
    write_files(fall, {"ring.h": b""})
    run("handout", "--lab=lab1")
    for name in ("ring.h", "handout/dynamo-lab1.tar.gz"):
        write_files(fall, {name: b"changed"})
        assert "Rebuilding lab1" in run("handout", "--lab=lab2")
        assert "Rebuilding" not in run("handout", "--lab=lab2")


def test_misplaced_marks_are_named(run, fall):
    run("handout", "--lab=all")
    assert "were not read" not in grade(run, {MIA: GOOD})
    names = ["a.toml", "Marks/b.toml", "../marks/c.toml", "../../d.txt", "marks.csv"]
    names.append("check-offs.xlsx")
    for name in names:
        decide("[checkoff]\npoints = 4", name)
    for command in (["collect"], ["report"], ["export", "csv"]):
        output = run(*command)
        assert all(Path(name).name in output for name in names)


def test_misnamed_puzzle_answers_are_used_or_named(run, fall):
    files = work("lab2", parts="A,B")
    for name in ("volatile-counter - Copy", "no-writeback", "no-merge"):
        files[f"puzzles/{name}.scenario"] = "run"
    run("grade", download("../in", files), "--no-report")
    for path in Path("grades/lab2/results").iterdir():
        result = json.loads(path.read_text())
        assert "volatile-counter.scenario" in result["stored"]
        (remark,) = result["remarks"]
        assert "no-writeback.scenario" in remark and "no-write-back.scenario" in remark


def test_odd_files_and_students_without_any(run, fall):
    long = f"ring_{'0' * 245}.c"
    grade(run, {"icole/ring.c": GOOD, f"icole/{long}": b"int a;"}, roster())
    assert long in run("extract", "icole")
    assert "1 graded" in grade(run, {MIA: GOOD, f"{MIA}:Zone.Identifier": b"[Zone]"})
    decide("[tbello]\nscore = 0")
    run("export", "gradescope", "--to=../out")
    assert len(list(Path("../out").glob("*/results.json"))) == 3


def test_a_report_can_be_withheld(run, fall):
    grade(run, {MIA: GOOD, "coleivy_13_501_ring.c": GOOD}, roster())
    cells(run)
    decide("[marden]\nwithhold = true")
    cells(run)
    with zipfile.ZipFile(OUT / "feedback.zip") as archive:
        assert [name.split("_")[1] for name in archive.namelist()] == ["13"]


def test_updating_the_points_lists_and_saves_the_edits(run, fall):
    run("handout", "--lab=lab1")
    edit(OUT / "frozen.toml", "harm_share = 0.1", "harm_share = 0.3")
    edit(OUT / "frozen.toml", '" = ', '" = 77 # ')
    edited = (OUT / "frozen.toml").read_text()
    output = run("handout", "--lab=lab1", "--update=points")
    assert re.findall(r"= (\S+) was replaced", output) == ["0.3", "77"]
    assert [path.read_text() for path in OUT.glob("*.bak")] == [edited]


@pytest.mark.parametrize(
    "words",
    [
        "collect --keep-scores",
        "grade --resume-shards",
        "export similarity --zero-refused",
    ],
)
def test_an_option_without_effect_is_refused(course, capsys, words):
    assert call(course, *words.split()) == 2
    assert "require" in capsys.readouterr().err


def test_an_unused_make_variable_is_refused():
    command, environment = ["make", "-n", "regrade", "SEED=1"], {"PATH": os.defpath}
    done = subprocess.run(command, cwd=ROOT, env=environment, capture_output=True)
    assert done.returncode and b"does not use SEED" in done.stderr


def test_a_codespace_keeps_courses_out_of_the_home_folder(run, monkeypatch):
    monkeypatch.setenv("CODESPACES", "true")
    monkeypatch.setenv("HOME", str(Path.cwd()))
    assert "/workspaces/fall" in run("init", "~/fall", status=2)


@pytest.mark.parametrize("name", course_file.recommended())
def test_the_first_example_works(run, monkeypatch, name):
    monkeypatch.setenv("HOME", str(Path.cwd()))
    monkeypatch.delenv("CODESPACES", raising=False)
    pages = (ROOT / "grader" / page for page in ("README.md", "docs/platforms.md"))
    setup, grading = (
        page.read_text().split("```sh")[1].split("```")[0] for page in pages
    )
    example = setup.partition("dynamo-labs sync")[0] + grading.lstrip()
    lab = re.findall(r"--lab (\w+)", example)[0]
    selection = course_file.recommended()[name].labs[lab]
    files = {
        f"x_{user}_{user}{n}_{file}": text.encode()
        for user in (11, 12)
        for n, (file, text) in enumerate(
            work(lab, selection.track, ",".join(selection.parts)).items()
        )
    }
    shutil.make_archive("Downloads/submissions", "zip", write_files(Path("in"), files))
    for line in example.replace("six-weeks", name).splitlines()[2:]:
        program, *words = [os.path.expanduser(w) for w in shlex.split(line, True)]
        if program == "cd":
            monkeypatch.chdir(words[0])
            Path("export.csv").write_text(ROSTER.replace("Lab 1", lab))
        else:
            run(*words)
    assert Path("grades/import.csv").read_text().count("A,20") == 2


@pytest.mark.parametrize("track, status", [("core", 0), ("full", 2)])
def test_a_course_recognizes_the_track(run, track, status):
    run("init", "fall")
    run("grade", download("in", work("lab1", track)), "--course=fall", status=status)


def test_a_released_course_folder_keeps_its_grades_and_can_be_adopted(run, monkeypatch):
    """Release 4b852b8 wrote this folder and expected.csv. It has teams, two markers, a
    waiver, puzzle points, and a check-off from before a resubmission."""
    unpack("course-4b852b8")
    run("init", "copy", "--adopt=fall/grades")
    subprocess.run(["diff", "-r", "fall", "copy"], check=True)
    monkeypatch.chdir("copy")
    for _ in range(2):
        output = run("collect", "--roster=../export.csv", "--individual-grades")
        check_released_import("grades/import.csv")
        assert "checkoff = 3; new code" in output and "Lowered" not in output
    run("regrade", "--lab=lab1", "--update=rules")
    assert "later attempt is already stored: red" in run("grade", "../first")


@pytest.mark.parametrize(
    "titles",
    [
        "Lab 1: Sockets warm-up (11),Lab 2: The ring (12)",
        "Lab 1 (11),Homework 2: The ring (12)",
        "Quiz (11),Lab 2 - Consistent hashing (12)",
        "Lab 1: Vector clocks (11),Project (12)",
        "Lab 1: Sockets (11),Project (12)",
        "Quiz (11),Lab 10: Rings (771)",
        "Lab 1: Tokenizer (11),Project 2 - The ring (12)",
    ],
)
def test_collect_stops_if_a_title_and_a_number_disagree(run, fall, titles):
    grade(run, {MIA: GOOD})
    export = ROSTER.replace("Lab 1 (701)", titles).replace(",20", ",20,20")
    assert "--column" in run("collect", roster(export), status=2)
    assert cells(run, export, f"--column={titles.split(',')[1]}")[0] == "20"


def test_the_graders_own_files_are_not_exports(run, fall):
    grade(run, {MIA: GOOD})
    run("collect", roster())
    run("collect", "--to=../renamed.csv")
    run("collect", "--to=../titled.csv", "--column=Homework")
    for name in ("../renamed.csv", "../titled.csv", "grades/import.csv"):
        assert "written by the grader" in run("collect", "--roster", name, status=2)


@pytest.mark.parametrize("table", ["checkoff", "written.1"])
def test_a_blank_mark_gets_no_default(run, fall, table):
    grade(run, {MIA: GOOD, "bellotom_12_501_ring.c": GOOD})
    decide(f'[{table}]\npoints = 100\nmarden = ""\neverybody_else = 100')
    assert cells(run) == ["", "20", ""]
    decide(f"[{table}]\nS11 = 0", "marks/ana.toml")
    assert cells(run) == ["10", "20", ""]


def test_contradictory_decisions_name_both_files(run, fall):
    grade(run, {MIA: GOOD, "bellotom_12_501_ring.c": BROKEN}, roster())
    for first, second in (
        ("[marden]\nexcused = true", "[marden]\nscore = 0"),
        ("[marden]\nbonus = 5", "[marden]\nexcused = true"),
        ("[marden]\nscore = 5", "[S11]\nscore = 6"),
        ('[marden]\nsubmission = "tbello"', '[tbello]\nsubmission = "marden"'),
        ("[checkoff]\npoints = 4\nmarden = 3", '[checkoff]\n"Arden, Mia" = 4'),
    ):
        decide(first, "marks/ana.toml")
        decide(second, "marks/ben.toml")
        output = run("collect", status=2)
        assert "ana.toml" in output and "ben.toml" in output


def test_a_pairs_mark_names_the_author(run, fall):
    answers = {"bellotom_12_502_answers.md": b"## Question 1\nTwo keys moved."}
    grade(run, {"bellotom_12_501_ring.c": GOOD} | answers, roster())
    decide('[marden]\nsubmission = "tbello"')
    run("report", "--lab=lab1")
    assert set(re.findall(r"(S\d+), answer", (OUT / "answers.html").read_text())) == {
        "S12"
    }


@pytest.mark.parametrize("repeater", [{}, {MIA.replace("500", "900"): BROKEN}])
def test_next_terms_download_is_refused_even_in_a_small_class(run, fall, repeater):
    grade(run, {MIA: GOOD}, roster(ROSTER.partition('"Cole')[0]))
    files = {f"new{n}_2{n}_90{n}_ring.c": BROKEN for n in range(3)} | repeater
    assert "another term" in grade(run, files, status=2)
    assert len(list(OUT.glob("results/*"))) == 1
    grade(run, files, "--same-class")
    grade(run, files)


@pytest.mark.parametrize("zone, offset", [("EST", "-04:00"), ("US/Pacific", "-07:00")])
def test_legacy_time_zones_have_summer_time(fall, zone, offset):
    edit(fall / "course.toml", 'timezone = ""', f'timezone = "{zone}"')
    edit(fall / "course.toml", "# due", "due")
    assert str(course_file.load(fall / "course.toml").due["lab1"]).endswith(offset)
