"""Tests that students who started with an earlier package lose nothing."""

import csv
import hashlib
import itertools
import json
import re
import shutil
import zipfile
from dataclasses import replace
from pathlib import Path

import pytest

from grader.cli import autograder
from grader.cli.parser import main
from grader.common.students import Source, person
from grader.intake.select_files import released_starters
from grader.intake.source_text import canonical_form
from grader.migrations import editions
from grader.migrations.old_submissions import read_submission
from grader.results.statuses import Kind
from grader.tests.support.course import Course, call
from grader.tests.support.fake_backend import FakeBackend
from labs.course import frozen, short_path, starter
from labs.course.errors import UserError
from labs.course.history import as_of
from labs.course.lab import EDITION, ROOT, TRACKS, Lab
from labs.course.lab_loader import all_labs, load_lab
from labs.course.merged_source import EDITION_COMMENT
from labs.course.syllabus import Syllabus, chosen
from tests.support import write_files

SOLUTION = "/* @solution {} */\nint f(void);\n/* @starter\n// yours\n@end */\n"
EVERY_TRACK = 'added = ["core", "full"]\nadded_files = ["extra.c"]\n'
CORE_ONLY = 'added = ["core"]\nadded_files = ["extra.c"]\n'
LENIENT = "--earlier-packages=yes"
# Part A is worth 40 points, and part B, which is in extra.c, is worth 30.
FAILS_IN_A, FAILS_IN_B = "Ring.Finds fail\n", "Lists.Walk fail\n"


def with_part_b(course: Course, keys: str) -> Course:
    """Returns the test lab in the layout of the real project, with part B in extra.c
    and with more `keys`."""
    text = (course.root / "lab.toml").read_text()
    text = text.replace('["ring.c"]', '["ring.c", "extra.c"]')
    files = {
        "labs/lab1-ring/lab.toml": text.replace('"part-b"\n', f'"part-b"\n{keys}'),
        "solution/ring.c": SOLUTION.format("A"),
        "solution/extra.c": SOLUTION.format("B"),
        "reference/extra.o": "",
    }
    write_files(course.root, {name: text.encode() for name, text in files.items()})
    return replace(course, lab=load_lab(course.root / "labs/lab1-ring/lab.toml"))


def run(course: Course, command: str, *words: str, status: int = 0) -> None:
    tools = course.flags()[: 2 if command in ("report", "collect") else 3]
    flags = [f"--lab={course.lab.path}", f"--reference={course.root / 'reference'}"]
    flags += [f"--out={course.out}"] * (command != "gradescope-run")
    words += (str(course.submissions),) * (command == "grade")
    assert main([command, *flags, *tools, *words], FakeBackend()) == status


def submit(course: Course, student: str, ring: str, extra: str | None = None) -> None:
    folder = course.add_submission(student, f"{ring}\n{student}")
    if extra is not None:
        (folder / "extra.c").write_text(extra)


def gradebook(course: Course) -> dict[str, str]:
    rows = list(csv.reader((course.out / "gradebook.csv").read_text().splitlines()))
    return {row[0].strip().removeprefix("Points "): row[5] for row in rows[1:]}


def test_added_parts_count_only_if_they_raise_the_percentage(course: Course) -> None:
    course = with_part_b(course, EVERY_TRACK)
    submit(course, "complete", "")
    submit(course, "partial", FAILS_IN_A)
    submit(course, "raised", FAILS_IN_A, "int extra;")
    submit(course, "tried", FAILS_IN_B, EDITION_COMMENT + "int extra;")
    submit(course, "harmful", "Lists.Walk harm lost write", "int extra;")
    submit(course, "current", EDITION_COMMENT + FAILS_IN_B, "int extra;")
    submit(course, "incomplete", EDITION_COMMENT)
    run(course, "grade", LENIENT)
    assert gradebook(course) == {
        "Possible": "70",
        "complete": "70",
        "partial": "52.50",
        "raised": "60",
        "tried": "70",
        "harmful": "70",
        "current": "60",
        "incomplete": "",
    }
    assert "extra.c is missing" in course.result("incomplete").note
    page = (course.out / "students/partial.html").read_text()
    assert "part B did not count" in page and "30 of 40 points" in page
    assert "from an earlier lab" not in page
    overview = (course.out / "overview.html").read_text()
    assert "Started from an earlier package (4)" in overview


def test_a_lab_with_its_own_programs_has_no_earlier_edition(course: Course) -> None:
    course = with_part_b(course, EVERY_TRACK)
    with course.lab.path.open("a") as file:
        file.write('\n[[program]]\nname = "chain"\n')
    submit(course, "uncommented", "", "int extra;")
    run(course, "grade")
    assert course.result("uncommented").edition == EDITION


def reweight(course: Course, track: str) -> Course:
    """Makes Ring.Finds worth 10 more points than in the earlier edition."""
    table = frozen.to_toml(frozen.freeze(course.lab, Syllabus()))
    table = table[table.index("[points") :].replace("[points", f"[{track}")
    (course.lab.home / "edition1.toml").write_text(table)
    text = course.lab.path.read_text()
    start = text.index("points = 10", text.index('"Ring.Finds"'))
    course.lab.path.write_text(f"{text[:start]}points = 20{text[start + 11 :]}")
    return replace(course, lab=load_lab(course.lab.path))


@pytest.mark.parametrize("without_comment, maximum", [(1, 80), (2, 80), (3, 40)])
def test_the_majority_decides_the_edition_for_everybody(
    course: Course, without_comment: int, maximum: int
) -> None:
    course = reweight(with_part_b(course, EVERY_TRACK), "full")
    students = ["ada", "bo", "cy", "di"]
    for index, student in enumerate(students):
        comment = EDITION_COMMENT * (index >= without_comment)
        submit(course, student, comment + FAILS_IN_A + FAILS_IN_B, "int extra;")
    run(course, "grade", "--only=ada")
    run(course, "grade")
    score = "30" if maximum == 40 else "50"
    expected = {"Possible": str(maximum)} | dict.fromkeys(students, score)
    assert gradebook(course) == expected
    differing = min(without_comment, 4 - without_comment)
    overview = (course.out / "overview.html").read_text()
    assert f"Files from another edition of the package ({differing})" in overview
    # Once the class has grades, no majority changes its edition.
    for student in students:
        comment = EDITION_COMMENT * (maximum == 40)
        submit(course, student, comment + FAILS_IN_A + FAILS_IN_B, "int extra;")
    run(course, "grade")
    assert gradebook(course) == expected


@pytest.mark.parametrize("track", TRACKS)
def test_changed_points_count_only_if_they_raise_the_percentage(
    course: Course, track: str
) -> None:
    course, words = reweight(with_part_b(course, ""), track), [f"--track={track}"]
    submit(course, "lost", FAILS_IN_A, "int extra;")
    submit(course, "gained", FAILS_IN_B, "int extra;")
    submit(course, "current", EDITION_COMMENT + FAILS_IN_A, "int extra;")
    run(course, "grade", LENIENT, *words)
    # With the earlier points, either failure leaves 60 of 70.
    expected = {"Possible": "80", "lost": "68.57", "gained": "70", "current": "60"}
    assert gradebook(course) == expected
    assert "60 of 70 points" in (course.out / "students/lost.html").read_text()
    assert course.result("gained").allowance is None
    run(course, "report", "--drop-test=Ring.Finds")
    assert gradebook(course)["lost"] == "60"


def test_a_graded_class_keeps_its_tests_if_the_maximum_is_unchanged(
    course: Course,
) -> None:
    course = with_part_b(course, "")
    submit(course, "ada", FAILS_IN_A, "int extra;")
    run(course, "grade", "--pass-test=Ring.Finds")
    text = course.lab.path.read_text()
    course.lab.path.write_text(text.replace("Ring.Finds", "Ring.Locates"))
    run(course, "report")
    assert gradebook(course) == {"Possible": "70", "ada": "70"}
    assert "Not graded yet" not in (course.out / "students/ada.html").read_text()


def test_one_early_submission_does_not_decide_the_edition(
    course: Course, capsys: pytest.CaptureFixture[str]
) -> None:
    course = with_part_b(course, EVERY_TRACK)
    submit(course, "ada", FAILS_IN_B, "int extra;")
    run(course, "grade")
    for student in ("bo", "cy"):
        submit(course, student, EDITION_COMMENT + FAILS_IN_B, "int extra;")
    assert call(course, "grade", str(course.submissions)) == 2
    assert "add --earlier-packages=no" in capsys.readouterr().err
    run(course, "grade", "--earlier-packages=no")
    assert gradebook(course) == {"Possible": "70", "ada": "60", "bo": "60", "cy": "60"}


def test_the_reference_never_earns_points(course: Course) -> None:
    course = with_part_b(course, EVERY_TRACK)
    names = [test.name for test in course.lab.of(part="A")]
    submit(course, "ada", "".join(f"{name} fail\n" for name in names))
    run(course, "grade", LENIENT)
    result = course.result("ada")
    assert result.score == 0
    assert {test.kind for test in result.tests if test.part == "B"} == {Kind.UNWRITTEN}


def test_the_deduction_is_a_share_of_the_parts_that_count(course: Course) -> None:
    course = with_part_b(course, EVERY_TRACK)
    course.lab.path.write_text("harm_share = 0.5\n" + course.lab.path.read_text())
    submit(course, "ada", "Ring.Finds harm lost write")
    run(course, "grade", LENIENT)
    assert course.result("ada").score == 35


def test_waivers_apply_before_the_scaling(course: Course) -> None:
    course = with_part_b(course, EVERY_TRACK)
    submit(course, "ada", FAILS_IN_A)
    run(course, "grade", LENIENT, "--drop-test=Ring.Finds")
    assert gradebook(course) == {"Possible": "60", "ada": "60"}


def test_the_allowance_can_be_turned_off(course: Course) -> None:
    course = with_part_b(course, EVERY_TRACK)
    submit(course, "ada", "")
    run(course, "grade", "--earlier-packages=no")
    run(course, "report")
    assert gradebook(course)["ada"] == "40"
    assert "extra.c is missing" in (course.out / "students/ada.html").read_text()
    run(course, "collect", "--earlier-packages=yes")
    assert gradebook(course)["ada"] == "70"


@pytest.mark.parametrize(
    "keys, words, score",
    [
        (CORE_ONLY, ["--track=core"], "70"),
        (CORE_ONLY, [], ""),
        (CORE_ONLY, ["--track=core", "--parts=A,B"], ""),
        (EVERY_TRACK, ["--track=core", "--parts=A,B"], "70"),
    ],
)
def test_which_parts_are_new_is_remembered(
    course: Course, keys: str, words: list[str], score: str
) -> None:
    course = with_part_b(course, keys)
    submit(course, "ada", "")
    run(course, "grade", LENIENT, *words, status=0 if score else 1)
    submit(course, "bo", "")
    run(course, "grade", status=0 if score else 1)
    assert gradebook(course) == {"Possible": "70", "ada": score, "bo": score}


@pytest.mark.parametrize("track", TRACKS)
def test_an_added_part_counts_only_after_a_regrade(course: Course, track: str) -> None:
    old = with_part_b(course, "core = false\n")
    if track == "full":
        text = old.lab.path.read_text().replace(', "extra.c"', "")
        tables = [each for each in text.split("[[") if '"B"' not in each]
        old.lab.path.write_text("[[".join(tables))
    submit(old, "ada", "")
    submit(old, "bo", FAILS_IN_A)
    submit(old, "cy", FAILS_IN_A)
    run(old, "grade", f"--track={track}")
    (old.out / "adjustments.toml").write_text("[cy]\nscore = 20\n")
    new = with_part_b(course, EVERY_TRACK if track == "full" else CORE_ONLY)
    run(new, "report")
    assert gradebook(new) == {"Possible": "40", "ada": "40", "bo": "30", "cy": "20"}
    run(new, "grade", "--only=ada", LENIENT)
    assert gradebook(new) == {"Possible": "40", "ada": "40", "bo": "30", "cy": "20"}
    shutil.rmtree(new.submissions)
    run(new, "regrade")
    assert gradebook(new) == {"Possible": "70", "ada": "70", "bo": "52.50", "cy": "20"}
    overview = (new.out / "overview.html").read_text()
    assert "the maximum was 40" in overview and "Grades that fell" not in overview


@pytest.mark.parametrize(
    "words, score", [([], 0), ([LENIENT], 52.5), (["--earlier-packages=no"], 30)]
)
def test_gradescope(course: Course, words: list[str], score: float) -> None:
    course = with_part_b(course, EVERY_TRACK)
    folder = write_files(course.root / "gs", {"submission/ring.c": FAILS_IN_A.encode()})
    run(course, "gradescope-run", f"--folder={folder}", *words)
    table = json.loads((folder / "results/results.json").read_text())
    assert table["score"] == sum(test["score"] for test in table["tests"]) == score


def test_invalid_keys_are_rejected(course: Course) -> None:
    with pytest.raises(UserError, match="added as a list of names from: core, full"):
        with_part_b(course, 'added = "core"\n')
    with pytest.raises(UserError, match="added_files as a list of names from: ring.c"):
        with_part_b(course, 'added_files = ["other.c"]\n')


# ---- The real labs ----


@pytest.mark.parametrize(
    "edition, totals",
    [(2, [100, 100, 100, 163, 129]), (3, [100] * 5), (4, [100] * 5)],
)
def test_a_new_class_gets_the_points_of_its_package(
    edition: int, totals: list[int], tmp_path: Path
) -> None:
    found = []
    for lab in all_labs()[: len(totals)]:
        text = f"/* Package edition {edition}. */ int work;".encode()
        files = as_of(lab, edition).files
        write_files(tmp_path / lab.id, dict.fromkeys(files, text))
        source = Source(person("ada"), tmp_path / lab.id)
        submission = read_submission(source, lab)
        record = editions.freeze(lab, Syllabus(), submission.edition)
        found.append(frozen.apply(lab, record).points)
    assert found == totals


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_edition_5_stays_5_even_if_the_tests_are_the_same(lab: Lab) -> None:
    """Edition 6 has stricter build rules in every lab."""
    assert editions.latest_like(lab, 5) == 5
    assert editions.freeze(lab, Syllabus(), 5).edition == 5


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_edition_6_keeps_its_points(lab: Lab) -> None:
    """The checksums were computed by version 2.3.0, for the core and full tracks."""
    checksums = {
        "lab1": ["524d3303", "ba4ffcb3"],
        "lab2": ["faf03855", "01a94d4c"],
        "lab3": ["afa278e6", "22daab59"],
        "lab4": ["1109b48f", "285d66f8"],
        "lab5": ["4690caf1", "83ef963f"],
    }
    found = [editions.freeze(lab, Syllabus(track), 6).checksum for track in TRACKS]
    assert found == checksums.get(lab.id, found)


def test_every_current_starter_is_listed() -> None:
    """A later lab recognizes an earlier lab's starter only by its hash. If the hash
    were missing, the later lab would be built with the starter's stubs instead of the
    reference solution. An instructor's own lab needs no hash, because the grader also
    compares files with starter/."""
    listed = list(released_starters())
    for lab in all_labs():
        for name in () if lab.id in short_path.PATH else lab.files:
            text = canonical_form((ROOT / "starter" / name).read_bytes())
            listed.append(f"{name} {hashlib.sha256(text).hexdigest()[:16]}")
    current = set()
    for lab, track in itertools.product(all_labs(), TRACKS):
        for name in lab.files:
            own = [part for part in lab.parts if part.id in starter.to_write(lab, name)]
            for size in range(1, len(own) + 1):
                for parts in itertools.combinations(own, size):
                    variant = replace(lab, track=track, parts=parts)
                    text = canonical_form(starter.starter_of(variant, name).encode())
                    if starter.to_write(variant, name):
                        current.add(f"{name} {hashlib.sha256(text).hexdigest()[:16]}")
    missing = "\n".join(sorted(current.difference(listed)))
    assert not missing, f"Add these lines as starter/README.md describes:\n{missing}"


CHANGED = [
    pytest.param(lab, id=f"{lab.id}-{track}")
    for track in TRACKS
    for lab in (chosen(each, Syllabus(track)) for each in all_labs())
    if lab.added_parts
]


@pytest.mark.parametrize("lab", CHANGED)
def test_added_files_are_those_that_only_added_parts_use(lab: Lab) -> None:
    added = {part.id for part in lab.added_parts}
    files = [name for name in lab.files if set(starter.to_write(lab, name)) <= added]
    assert files == list(lab.added_files)


@pytest.mark.parametrize("lab", CHANGED)
@pytest.mark.parametrize("folder", ["starter", "new/starter"])
def test_new_starters_next_to_earlier_work(
    lab: Lab, folder: str, tmp_path: Path
) -> None:
    starters = {name: starter.starter_of(lab, name) for name in lab.files}
    source, lab = Source(person("ada"), tmp_path), replace(lab, earlier_packages=True)
    write_files(tmp_path, {f"{folder}/{n}": t.encode() for n, t in starters.items()})
    assert read_submission(source, lab).edition == EDITION
    # The first edition had neither the comment nor provided headers.
    newer = rf'{re.escape(EDITION_COMMENT)}|#include "\w+_\w+\.h"\n'
    older = {n: re.sub(newer, "", starters[n]) for n in lab.for_earlier_package().files}
    older[lab.files[0]] += "static int work(void) { return 1; }\n"
    write_files(tmp_path, {f"starter/{n}": t.encode() for n, t in older.items()})
    submission = read_submission(source, lab)
    assert submission.edition == 1 and not submission.untouched
    assert submission.files == {name: text.encode() for name, text in older.items()}
    assert set(lab.added_files) <= set(submission.reference)


@pytest.mark.parametrize("lab", CHANGED)
def test_the_autograder_knows_the_added_parts(
    lab: Lab, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(autograder, "_programs", lambda *_: {})
    autograder.package([lab], tmp_path / "autograder.zip", ROOT)
    with zipfile.ZipFile(tmp_path / "autograder.zip") as archive:
        archive.extractall(tmp_path)
    packaged = load_lab(tmp_path / f"labs/{lab.slug}/lab.toml")
    assert packaged.added_parts == lab.added_parts
    assert all((tmp_path / "solution" / name).is_file() for name in lab.added_files)
    assert packaged.added_files == lab.added_files
