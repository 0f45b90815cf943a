"""Tests that the shop does not change lab 5 for existing classes.

golden/lab5-4b852b8.tar.xz was written by that release. It has the reference's client.c
and hedge.c, and a folder TRACK-PARTS-EDITION for each of several classes. Each folder
has the class's frozen.toml, and a text file `files`, whose two lines list the lab's
files and its added files.
golden/lab5-toml-4b852b8.tar.xz has that release's TOML files for the lab.
golden/lab5-9ca8e84b.tar.xz has, for each track, that release's frozen.toml and the
starter files of its package.
"""

import itertools
import json
import tarfile
from dataclasses import replace
from pathlib import Path

import pytest

from grader.migrations import editions, old_starters
from grader.tests.support import real_commands
from grader.tests.support.course_folder import download
from grader.tests.support.golden import GOLDEN
from labs.course import frozen, history, syllabus
from labs.course.history import as_of
from labs.course.lab import EDITION
from labs.course.lab_loader import lab_of, load_lab
from labs.course.merged_source import whole
from labs.course.starter import starter_of
from tests.support import write_files

KIT = lab_of("lab5")
SELECTIONS = ["core-all", "full-all", "core-A,B,D,H", "full-A,B,D,H", "core-A,C,E"]
CLASSES = [f"{each}-{n}" for each, n in itertools.product(SELECTIONS, (1, 2, 3))]
COMMENT = "/* Package edition 3. Keep this line. */\n"
WORK = "static int mine(void) { return 1; }\n"


@pytest.fixture(scope="module")
def released(tmp_path_factory):
    folder = tmp_path_factory.mktemp("released")
    with tarfile.open(GOLDEN / "lab5-4b852b8.tar.xz") as tar:
        tar.extractall(folder)
    return folder


def old_work(selection, finished=None):
    """Returns the files of a student who started from a package of edition 3."""
    lab = syllabus.chosen(as_of(KIT, 3), syllabus.parse(*selection.split("-")))
    files = {}
    for name in lab.files:
        old = old_starters.third_core_starter(name) if lab.track == "core" else ""
        text = old or starter_of(lab, name)
        if finished:
            text = (finished / name).read_text() if old else whole(name)
        files[name] = text.replace(f"edition {EDITION}", "edition 3") + COMMENT + WORK
    return files


def flags(selection):
    track, parts = selection.split("-")
    return "--lab=lab5", f"--track={track}", f"--parts={parts}", "--no-report"


def stored(folder):
    record = frozen.load(Path(folder))
    assert record is not None
    return record


def points(record):
    return record.parts, record.tests, record.edition


@pytest.mark.parametrize("name", CLASSES)
def test_an_edition_has_the_points_and_files_that_it_had(name, released):
    track, parts, edition = name.split("-")
    record = stored(released / name)
    inferred = editions.freeze(KIT, syllabus.parse(track, parts), int(edition))
    assert points(inferred) == points(record)
    lab = frozen.apply(KIT, record)
    files, added = (released / name / "files").read_text().splitlines()
    assert (lab.files, lab.added_files) == (tuple(files.split()), tuple(added.split()))
    assert lab.points == record.points


@pytest.mark.parametrize("selection", SELECTIONS[:4])
def test_a_class_without_a_course_keeps_its_points(run, released, selection):
    command = "grade", download("in", old_work(selection)), "--out=out"
    for _ in range(2):  # the second run reads the stored points
        assert "missing" not in run(*command, *flags(selection))
        record = stored("out")
        assert points(record) == points(stored(released / f"{selection}-3"))


@pytest.mark.parametrize("track", ["core", "full"])
@pytest.mark.parametrize("in_course", [False, True])
def test_a_class_of_edition_4_keeps_its_points_and_days(run, track, in_course):
    with tarfile.open(GOLDEN / "lab5-9ca8e84b.tar.xz") as tar:
        tar.extractall()
    files = {path.name: path.read_text() + WORK for path in Path(track).glob("*.c")}
    out, where = Path("out"), "--out=out"
    if in_course:  # its packages have no edition comment
        files = {n: t.replace(COMMENT.replace("3", "4"), "") for n, t in files.items()}
        run("init", "fall")
        settings = Path("fall/course.toml")
        settings.write_text(settings.read_text().replace('"core"', f'"{track}"'))
        out, where = Path("fall/grades/lab5"), "--course=fall"
        write_files(out, {frozen.NAME: Path(track, frozen.NAME).read_bytes()})
    output = run("grade", download("in", files), where, *flags(f"{track}-all"))
    assert "2 graded" in output and "another edition" not in output
    assert points(stored(out)) == points(stored(track))
    assert "--edition=4" in editions.judge_flags(frozen.apply(KIT, stored(out)))


@pytest.mark.parametrize(
    "edition, title",
    [(5, "Calls that are slow together"), (6, "What the cost does not measure")],
)
def test_only_a_new_class_is_asked_about_the_cost(edition, title):
    record = editions.freeze(KIT, syllabus.parse("core", "all"), edition)
    assert record.questions and record.questions[-1].title == title


def test_a_download_does_not_choose_the_edition_of_a_course(run):
    run("init", "fall")
    files = download("in", old_work("core-all"))
    run("grade", files, "--course=fall", "--force", *flags("core-all"), status=1)
    assert stored("fall/grades/lab5").edition == EDITION


def test_a_course_with_all_parts_keeps_its_points(run, released):
    run("init", "fall")
    record = (released / "core-all-3/frozen.toml").read_bytes()
    out = write_files(Path("fall/grades/lab5"), {frozen.NAME: record})
    files = download("in", old_work("core-all"))
    assert "missing" not in run("grade", files, "--course=fall", *flags("core-all"))
    assert points(stored(out)) == points(stored(released / "core-all-3"))


def test_the_former_six_week_course_is_still_recognized(run):
    files = download("in", old_work("core-A,B,D,H"))
    output = run("grade", files, "--out=out", *flags("core-all"), status=2)
    assert "look more like the core track, parts A, B, D, H" in output


@pytest.mark.parametrize("is_split", [False, True])
def test_files_that_define_every_function_get_full_marks(released, tmp_path, is_split):
    """The provided files now define most of the same functions."""
    files = old_work("core-A,C,D", finished=released)
    if is_split:
        own = "int client_next(const struct client *client, uint64_t *at_us)"
        files["client.c"] = files["client.c"].replace("int client_next(", "int next(")
        files["client_poll.c"] = (
            '#include "dynamo/client.h"\n'
            "int next(const struct client *, uint64_t *);\n"
            f"{own} {{ return next(client, at_us); }}\n"
        )
    submitted = {f"ada/{name}": text for name, text in files.items()}
    real_commands.grade("lab5", tmp_path, submitted, "--track=core", "--parts=A,C,D")
    result = json.loads((tmp_path / "out/results/ada.json").read_text())
    assert (result["score"], result["edition"]) == (100, 3), result["build"]
    assert "client_polling" not in result["build"]["log"]
    assert "Client.PollsPeriodically" in {test["name"] for test in result["tests"]}


def new_work(selection):
    lab = syllabus.chosen(KIT, syllabus.parse(*selection.split("-")))
    return {name: starter_of(lab, name) + WORK for name in lab.files}


@pytest.mark.parametrize(
    "selection, parts",
    [("core-all", "ABCDGI"), ("full-all", "ABCDEFGI"), ("core-A,D,H", "ADH")],
)
def test_a_new_class_gets_the_race_only_on_request(run, selection, parts):
    files = download("in", new_work(selection))
    assert "missing" not in run("grade", files, "--out=out", *flags(selection))
    record = stored("out")
    assert (record.parts, record.edition) == (tuple(parts), EDITION)


@pytest.mark.parametrize("added, edition", [("", 3), (WORK, EDITION)])
def test_an_updated_folder_counts_as_new_once_it_has_a_shop(run, added, edition):
    files = old_work("core-all") | {"shop.c": starter_of(KIT, "shop.c") + added}
    run("grade", download("in", files), "--out=out", *flags("core-all"))
    assert stored("out").edition == edition


def test_a_student_cannot_choose_the_race(run):
    download("in", new_work("core-all"))
    old = {f"eve/{name}": text.encode() for name, text in old_work("core-all").items()}
    write_files(Path("in"), old)
    run("grade", "in", "--out=out", *flags("core-all"))
    result = json.loads(Path("out/results/eve.json").read_text())
    assert result["status"] == "refused" and "shop.c is missing" in result["note"]


def test_a_class_can_switch_to_the_shop(run):
    command = "--out=out", *flags("core-all")
    run("grade", download("old", old_work("core-all")), *command)
    run("grade", download("new", new_work("core-all")), *command, "--update=points")
    assert stored("out").parts == tuple("ABCDGI")


def unpack_released_toml_files(folder):
    path = GOLDEN / "lab5-toml-4b852b8.tar.xz"
    with tarfile.open(path) as archive:
        archive.extractall(folder)


@pytest.mark.parametrize("track", ["core", "full"])
def test_a_file_for_each_edition_is_equivalent_to_the_history_table(tmp_path, track):
    unpack_released_toml_files(tmp_path)
    (tmp_path / "lab.toml").rename(tmp_path / "edition3.toml")
    (tmp_path / "lab.toml").write_bytes(KIT.path.read_bytes())
    own, kit = (replace(x, track=track) for x in (load_lab(tmp_path / "lab.toml"), KIT))
    assert own.renamed.items() <= kit.renamed.items() and own.renamed
    for edition in (1, 2):
        tests = set(history.tests_of(own, edition))
        assert tests and tests == set(history.tests_of(kit, edition))
    old, saved = as_of(own, 3), as_of(kit, 3)
    assert (old.files, old.parts, old.tests) == (saved.files, saved.parts, saved.tests)
    assert "shop.c" not in old.files


@pytest.mark.parametrize("edition, part", [(3, "H"), (EDITION, "I")])
def test_an_instructors_copy_of_lab_toml_builds(tmp_path, edition, part):
    copy = tmp_path / "labs/own/lab.toml"
    unpack_released_toml_files(tmp_path / "released")
    source = KIT.path if edition == EDITION else tmp_path / "released/lab.toml"
    write_files(copy.parent, {copy.name: source.read_bytes()})
    lab = syllabus.chosen(as_of(KIT, edition), syllabus.Syllabus())
    files = {f"ada/{name}": whole(name) for name in lab.files}
    real_commands.grade(str(copy), tmp_path, files, "--", "-k", "Fanout")
    result = json.loads((tmp_path / "out/results/ada.json").read_text())
    assert {test["verdict"] for test in result["tests"]} == {"passed"}
    assert stored(tmp_path / "out").parts == (*"ABCDEFG", part)
