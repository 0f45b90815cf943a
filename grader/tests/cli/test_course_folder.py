"""Tests init, course.toml, and the checks of a download, on the kit's real labs."""

import csv
import re
import subprocess
from pathlib import Path

import pytest

from grader import migrations
from grader.common.options import Options
from grader.results.version import lab_version
from grader.tests.support.course_folder import download, edit, work
from grader.tests.support.golden import unpack
from labs.course import course_file, frozen, questions, syllabus
from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.support import git, write_files


def test_the_default_is_the_core_track_of_all_labs(run):
    assert "the default course, ten-weeks" in run("init", "fall")
    labs = course_file.load(Path("fall/course.toml")).labs
    assert labs == {f"lab{n}": syllabus.Syllabus("core") for n in range(1, 6)}


def test_init_refuses_unsafe_folders(run, fall):
    assert "already holds a course" in run("init", fall, status=2)
    assert "already holds a course" in run("init", "spring", status=2)
    assert "inside the kit" in run("init", ROOT / "build/fall", status=2)
    assert "six-weeks" in run("init", "../spring", "--course=six", status=2)
    assert "has no results" in run("init", "../spring", "--adopt=.", status=2)
    assert not Path("../spring").exists()


def test_the_container_keeps_courses_in_its_workspace(run, monkeypatch):
    kit = write_files(Path("kit"), {".gitignore": (ROOT / ".gitignore").read_bytes()})
    git(kit, "init")
    monkeypatch.setattr("grader.cli.init.ROOT", kit.resolve())
    assert "inside the kit" in run("init", "kit/courses/fall", status=2)
    monkeypatch.setenv("DYNAMO_CONTAINER", "1")
    monkeypatch.setenv("DYNAMO_WORKSPACE", str(kit.resolve()))
    assert "kit/courses/fall" in run("init", "kit/fall", status=2)
    assert "Warning" not in run("init", "kit/courses/fall")
    subprocess.run(run("init", "my spring").split("run: ")[-1], shell=True, check=True)
    assert "courses" not in git(kit, "status", "--short")
    git(kit, "clean", "-xfd")
    assert len(list(kit.glob("courses/*/course.toml"))) == 2
    monkeypatch.chdir("kit/courses/fall")
    assert "Drag the file" in run("grade", "~/Downloads/none.zip", status=2)


@pytest.mark.parametrize(
    "old, new, words",
    [
        ('track = "core"', 'trak = "core"', "[lab1] has the unknown key 'trak'"),
        ('track = "core"', 'track = "short"', "use core or full"),
        ('= "tokens,metrics"', '= "A,Z"', "lab1 has no part 'Z'"),
        ('= "tokens,metrics"', "= A,C", "double quotes"),
        ("# checkoff = 40", 'checkoff = "40%"', "the points for the check-off"),
        ("[lab2]", "[lab9]", "unknown key 'lab9'"),
        ("# due = 2030-09-30 23:59:00", 'due = "Monday"', "without quotes"),
    ],
)
def test_mistakes_in_the_course_file_are_explained(run, fall, old, new, words):
    edit(fall / "course.toml", old, new)
    assert words in run("handout", "--lab=all", status=2)
    assert not list(fall.glob("grades/lab*"))


def test_the_next_term_keeps_the_checkoff_and_the_agents_file(run, fall):
    assert (fall / "course.toml").read_text().count("# checkoff = 40") == 3
    edit(fall / "course.toml", "# checkoff = 40", "checkoff = 25")
    (fall / course_file.AGENTS).touch()
    run("init", "../spring", f"--course={fall}")
    spring = course_file.load(Path("../spring/course.toml"))
    assert (spring.checkoff_points, spring.agents_file()) == ({"lab2": 25}, b"")


def test_the_selection_changes_only_on_request(run, fall):
    folder = download("first", work("lab1", parts="A,C"))
    assert "(core track, parts A, C): 2 submissions" in run("grade", folder)
    record = frozen.load(fall / "grades/lab1")
    run("report", "--track=core")
    assert "omit --track" in run("report", "--track=full", status=2)
    edit(fall / "course.toml", '= "tokens,metrics"', '= "all"')
    assert "regrade --lab lab1 --update points" in run("collect", status=2)
    assert frozen.load(fall / "grades/lab1") == record
    assert "is now 100" in run("regrade", "--lab=lab1", "--update=points")


def test_a_test_that_was_added_after_the_handout_is_named(run, fall, monkeypatch):
    def use_tests(*tests):
        lab = kit.with_tests(tests).with_divided_points()
        monkeypatch.setattr(migrations, "load_lab", lambda _: lab)

    kit, record = lab_of("lab1"), fall / "grades/lab1" / frozen.NAME
    added, *others = kit.tests
    use_tests(*others)
    assert "frozen without" not in run("handout", "--lab=lab1")

    use_tests(added, *others)
    notice = rf"(?m)^lab1: .* without {added.name}\. To count that test, run: .* "
    output = run("handout", "--lab=lab1")
    assert re.search(notice + "handout --lab lab1 --update points$", output)
    output = run("grade", "--lab=lab1", download("first", work("lab1", parts="A,C")))
    (command,) = re.findall(notice + "(regrade .*)", output)
    assert added.name not in record.read_text()
    assert "frozen without" not in run(*command.split())
    assert added.name in record.read_text()


def test_edited_frozen_points_survive_a_regrade_from_outside(run, fall, monkeypatch):
    run("grade", download("first", work("lab1", parts="A,C")))
    out = fall / "grades/lab1"
    before = course_file.load(fall / "course.toml").chosen_labs()[0].points
    edit(out / "frozen.toml", '" = ', '" = 1')
    assert "out of date" in run("collect", status=2)
    monkeypatch.chdir("..")
    output = run("regrade", "--lab=lab1", "--out", out)
    assert output.count(f"{before + 10:g}/{before + 10:g}") == 2


def test_a_download_for_another_lab_is_not_graded(run, fall):
    first, second = work("lab1", parts="A,C"), work("lab2", parts="A,B")
    answers = {"answers.md": questions.filled_file(lab_of("lab2"), ["Because."])}
    for name, files in (("alone", second), ("answered", first | second | answers)):
        output = run("grade", download(name, files), "--lab=lab1", status=2)
        assert "looks like lab2, not lab1" in output
    assert not (fall / "grades/lab1").exists()
    run("grade", download("first", first))
    mended = download("mended", second | {"ring.c": whole("ring.c")})
    assert "looks like lab2" in run("grade", mended, "--lab=lab1", status=2)
    assert "Lab 1" not in run("grade", mended)
    assert "Lab 1" in run("grade", mended, "--lab=lab1", "--force")
    essays = download("essays", {"essay.txt": "No code"})
    assert "cannot tell which lab" in run("grade", essays, status=2)


@pytest.mark.parametrize(
    "lab, track, parts, words",
    [
        ("lab1", "core", "A,C", []),
        ("lab1", "core", "A,C", ["--track=core"]),
        ("lab1", "full", "", ["--track=core"]),
        ("lab2", "core", "A,B", []),
        ("lab3", "full", "A,D", []),
        ("lab4", "core", "", []),
        ("lab5", "core", "A,B,D,I", ["--track=core"]),
    ],
)
def test_a_download_from_another_track_is_not_graded(run, lab, track, parts, words):
    command = [
        "grade",
        download("in", work(lab, track, parts)),
        "--lab",
        lab,
        "--out=out",
    ]
    assert f"look more like the {track} track" in run(*command, *words, status=2)
    assert not Path("out").exists()
    run(*command, f"--track={track}", f"--parts={parts}", "--no-report")


@pytest.mark.parametrize("is_rewritten", [False, True])
def test_a_class_may_do_without_a_provided_header(run, is_rewritten):
    files, name = work("lab4", "core"), "antientropy.c"
    if is_rewritten:  # only the other files show the track
        files[name] = work("lab4", "full")[name]
    else:
        files = {n: re.sub(r'#include "\w+\.h"', "", text) for n, text in files.items()}
    words = "--lab=lab4", "--track=core", "--out=out", "--no-report"
    run("grade", download("in", files), *words)


def test_files_that_a_shorter_course_lacks_show_the_track(run):
    """A course with only parts A and D has vclock.c, but none of the other files."""
    files = work("lab3", "core") | {"vclock.c": work("lab3", "full")["vclock.c"]}
    words = "--lab=lab3", "--track=core", "--out=out", "--no-report"
    assert "look more like" not in run("grade", download("in", files), *words)


@pytest.mark.parametrize("release", ["1344457", "c29d016", "0de38cd"])
def test_released_results_keep_their_grades(run, release):
    """Each archive has a class that the release graded, and its gradebook."""
    unpack(f"class-{release}")

    def scores(name):
        header, *rows = csv.reader(Path(name).read_text("utf-8-sig").splitlines())
        columns = [i for i, title in enumerate(header) if title.startswith("Lab ")]
        return {row[0].strip(): [row[i] for i in columns] for row in rows}

    zero = ["--zero-refused"] * (release == "1344457")  # which was its only behaviour
    run("init", "fall", "--adopt=grades")
    # The first command migrates the folder, and the second one reads the result.
    for where in ("--out=grades", "--out=grades", "--course=fall"):
        run("collect", where, "--to=actual.csv", *zero)
        assert scores("actual.csv") == scores("expected.csv")


def test_freezing_a_lab_does_not_change_its_version(run):
    lab = lab_of("lab1")
    options = Options(kit=Path("tools/kit"), judges=Path("tools/judges"))
    record = frozen.freeze(lab, syllabus.Syllabus())
    assert lab_version(frozen.apply(lab, record), options) == lab_version(lab, options)
