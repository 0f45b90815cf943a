"""Tests that helper files split from the lab's files are accepted, and that unrelated
files are not."""

import shutil
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from grader.cli.autograder import files_of_package
from grader.common.options import Options
from grader.common.submission import Submission
from grader.grades.visibility import view
from grader.grading import scheduler
from grader.intake.find_submissions import find_submissions
from grader.intake.read_submission import read_submission
from grader.intake.source_text import functions
from grader.results.result import load
from grader.tests.classes import FORMS, Pupil, zipped
from grader.tests.conftest import Course
from grader.tests.test_outputs import graded
from labs.course.lab import ROOT, find_lab, load_lab, with_split

RING = b'#include "ring_walk.h"\nint ring_join(struct ring *r) { return walk(r); }\n'
SPLIT = {
    "ring.c": RING,
    "ring_walk.h": b"int walk(struct ring *r);\n",
    "ring_walk.c": b'#include "ring_walk.h"\nint walk(struct ring *r) { return 0; }\n',
}
OWN = {"notes.h": b"", "walk.c": b"int other;", "quorum_x.c": b"int other;"}


def handed_in(course: Course, works: dict[str, bytes], **more: Any) -> Submission:
    shutil.rmtree(course.submissions, ignore_errors=True)
    for name, data in works.items():
        path = course.submissions / "ada" / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
    (ada,) = find_submissions(course.submissions).sources
    return read_submission(ada, replace(course.lab, **more))


def test_they_come_along(course: Course) -> None:
    for place in ("", "lab1/starter/"):
        files = {f"{place}{name}": data for name, data in (SPLIT | OWN).items()}
        taken = handed_in(course, files)
        assert (taken.files, taken.remarks) == (SPLIT, ())
        assert handed_in(course, {"lab1.zip": zipped([*files.items()])}) == taken


@pytest.mark.parametrize("write", FORMS.values(), ids=FORMS)
def test_every_platform_delivers_them(
    course: Course, write: Callable[[Path, list[Pupil]], Path]
) -> None:
    """Covers resubmitted files as well, to which Canvas appends a number."""

    class Splitting(Pupil):
        @property
        def upload(self) -> list[tuple[str, bytes]]:
            if self.way == "again":
                return [(n.replace(".", "-1."), data) for n, data in SPLIT.items()]
            return [*SPLIT.items()]

    pupils: list[Pupil] = [Splitting(1, "Okafor", "Ben"), Splitting(2, "Wang", "Li")]
    pupils[1] = replace(pupils[1], way="again")
    sources = find_submissions(write(course.root / "download", pupils)).sources
    assert len(sources) == 2
    for source in sources:
        taken = read_submission(source, course.lab)
        assert taken.refusal is None
        # A header is also kept under its uploaded name.
        names = set(taken.files) - {"ring_walk-1.h"}
        assert names == set(SPLIT)
        assert all(taken.files[name] == data for name, data in SPLIT.items())


def test_a_renamed_file_is_no_split_one(course: Course) -> None:
    starter = (ROOT / "starter/ring.c").read_bytes()
    alone = RING.partition(b"\n")[2]
    assert handed_in(course, {"ring_quinn.c": alone}).files == {"ring.c": alone}
    limits = replace(course.lab.limits, source_kb=256)
    files = {"ring.c": starter, "ring_quinn.c": alone}
    assert handed_in(course, files, limits=limits).files == {"ring.c": alone}
    # A helper file next to the starter is not mistaken for a renamed ring.c.
    files = {"ring.c": starter, "ring_walk.c": SPLIT["ring_walk.c"]}
    assert handed_in(course, files, limits=limits).files == files


def test_a_forgotten_header_is_asked_for(course: Course) -> None:
    """A submission that lacks a required helper header is refused instead of scoring
    zero."""
    refusal = handed_in(course, {"ring.c": RING}).refusal
    assert refusal is not None and refusal.startswith("'ring_walk.h', which ring.c ")
    for text in (
        b'#ifdef MINE\n#include "ring_debug.h"\n#endif\nint a;',
        b'#if __has_include("ring_debug.h")\n# include "ring_debug.h"\n#endif\n',
        b'/*\n#include "ring_debug.h"\n*/ // \\\n#include "ring_debug.h"\n',
        b'#include "helper.h"\n',  # not a helper name; the build reports it
    ):
        assert handed_in(course, {"ring.c": text}).files == {"ring.c": text}
    for text in (
        b'/* a */ # /* b */ include/**/"ring_debug.h"',
        b'#if A\n#if B\n#endif\n#else\n#endif\n#inc\\\nlude "ring_debug.h"\r\n',
    ):
        assert "ring_debug.h" in (handed_in(course, {"ring.c": text}).refusal or "")


def test_the_reference_may_be_tried_by_its_own_names(course: Course) -> None:
    """Instructors submit a copy of solution/ring.c to check that grading works."""
    for lab_id in ("lab1", "lab3"):
        lab = load_lab(find_lab(lab_id))
        more = {"files": lab.files, "needs": lab.needs, "limits": lab.limits}
        names = with_split(ROOT / "solution", lab.files)
        files = {name: (ROOT / "solution" / name).read_bytes() for name in names}
        assert len(files) > len(lab.files)
        copied = {name: files[name] for name in lab.files}
        taken = handed_in(course, copied, **more)
        assert taken.files == files and "reference" in taken.remarks[0]
        sources = {n: data for n, data in files.items() if n.endswith(".c")}
        assert handed_in(course, sources, **more).files == files
        for own in ({lab.files[-1]: b"int mine;"}, {"ring_mine.c": b"int mine;"}):
            both = copied | own
            taken = handed_in(course, both, **more)
            assert not set(taken.files) - set(both)


def test_which_one_is_the_labs_shows_in_its_functions(course: Course) -> None:
    files = {"ring_quinn.c": RING} | {n: d for n, d in SPLIT.items() if n != "ring.c"}
    assert handed_in(course, files).files == SPLIT
    twice = {"ring (1).c": RING, "ring_two.c": RING + b"int two;"}
    assert "differ" in (handed_in(course, twice).refusal or "")


def test_a_forgotten_copy_harms_nobody(course: Course) -> None:
    """The build ignores unused helper files, both locally and in the grader."""
    old = {"ring_old.c": b"int ring_join(", "ring_old (2).c": b"int x;"}
    taken = handed_in(course, SPLIT | old)
    assert taken.files == SPLIT | {"ring_old.c": old["ring_old.c"]}


def test_they_count_as_the_submission(course: Course) -> None:
    first = handed_in(course, SPLIT)
    other = SPLIT | {"ring_walk.c": SPLIT["ring_walk.c"].replace(b"0", b"1")}
    assert handed_in(course, other).hash != first.hash


def test_copies_in_other_folders(course: Course) -> None:
    """Helpers are found next to an identical ring.c, but conflicting helpers cause a
    refusal."""
    files = {f"src/{name}": data for name, data in SPLIT.items()}
    assert handed_in(course, files | {"ring.c": RING}).files == SPLIT
    other = {f"b/{name}": data + b"int b;" for name, data in SPLIT.items()}
    other["b/ring.c"] = RING
    files = {f"a/{name}": data for name, data in SPLIT.items()}
    assert "Several folders" in (handed_in(course, files | other).refusal or "")


def test_limits(course: Course) -> None:
    large = {"ring_table.c": b"int table;" + b" " * 9000}
    taken = handed_in(course, SPLIT | large)
    assert taken.files == SPLIT
    assert taken.remarks == (
        "'ring_table.c' was ignored: 'ring_table.c' is larger than 8 KB.",
    )
    many = {f"ring_{number}.c": b"int x;" for number in range(60)}
    refusal = handed_in(course, SPLIT | many).refusal
    assert refusal is not None and "More than 50 files" in refusal


def test_files_of_earlier_labs_have_them_too(course: Course) -> None:
    """Helpers are kept even if the reference ring.c is used, because other files may
    depend on them."""
    lab: dict[str, Any] = {"files": ("quorum.c",), "needs": ("ring.c",)}
    quorum = {"quorum.c": b"int q;", "quorum_count.c": b"int c;"}
    parts = {name: data for name, data in SPLIT.items() if name != "ring.c"}
    taken = handed_in(course, SPLIT | quorum, **lab)
    assert (taken.files, taken.earlier) == (quorum | parts, {"ring.c": RING})
    taken = handed_in(course, parts | quorum, **lab)
    assert (taken.files, taken.earlier) == (quorum | parts, {})


def test_definitions_are_seen() -> None:
    text = b"""
    /* int no(void) { } */ int declared(int a);
    static int own(int (*f)(int), char c) { if (called(c)) { return '{'; } }
    struct ring *
    ring_open(size_t n,
              const int *at)
    { while (n--) { } const char *s = "no(void) {"; }
    """
    assert functions(text) == {b"own", b"ring_open"}


def test_what_was_built_is_listed(course: Course) -> None:
    """Uses the real kit, which links only the helper files that are needed."""
    lab = load_lab(find_lab("lab1"))
    folder = course.submissions / "ada"
    folder.mkdir(parents=True)
    for name in with_split(ROOT / "solution", lab.files):
        shutil.copy(ROOT / "solution" / name, folder)
    (folder / "ring_old.c").write_text("this does not compile\n")
    plan = scheduler.Plan(lab, course.submissions, course.out, Options())
    plan = replace(plan, pytest_args=("-k", "LoadEfficiency or LoadImbalance"))
    scheduler.grade(plan, find_submissions(course.submissions).sources)
    ada = load(course.out / "results/ada.json")
    assert ada is not None and ada.tests and all(test.passed for test in ada.tests)
    assert "ring_measures.c" in ada.files and "ring_old.c" not in ada.files


def test_a_students_page_names_them(course: Course) -> None:
    result = graded(course.lab)
    result.files = ["ring.c"]
    assert view(result, course.lab).needs == []
    result.files.append("ring_walk.c")
    (said,) = view(result, course.lab).needs
    assert said.sentence == "Graded: ring.c, ring_walk.c."


def test_gradescope_gets_the_references(tmp_path: Path) -> None:
    """Only files from earlier labs are packaged, for students who lack their own."""
    for name in ("ring.c", "ring_walk.c", "ring_walk.h", "quorum_x.c", "quorum.c"):
        (tmp_path / "solution").mkdir(exist_ok=True)
        (tmp_path / "solution" / name).write_text("")
    lab = replace(load_lab(find_lab("lab2")), needs=("ring.c",))
    found = {path.name for path in files_of_package([lab], tmp_path)}
    assert found == {"ring.c", "ring_walk.c", "ring_walk.h"}
