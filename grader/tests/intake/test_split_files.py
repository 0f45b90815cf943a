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
from grader.intake.find_submissions import find_submissions
from grader.intake.read_submission import read_submission
from grader.intake.source_text import functions
from grader.platforms.registry import PLATFORMS
from grader.results.result import load
from grader.run import scheduler
from grader.run.plan import Plan
from grader.scores.class_results import row
from grader.scores.visibility import view
from grader.tests.intake.downloads import submit
from grader.tests.support.classes import EXPORT_WRITERS, FakeStudent
from grader.tests.support.course import Course
from grader.tests.support.packing import zip_of
from grader.tests.support.sample_results import graded
from labs.course.lab import ROOT, with_split
from labs.course.lab_loader import find_lab, load_lab

RING = b'#include "ring_walk.h"\nint ring_join(struct ring *r) { return walk(r); }\n'
SPLIT = {
    "ring.c": RING,
    "ring_walk.h": b"int walk(struct ring *r);\n",
    "ring_walk.c": b'#include "ring_walk.h"\nint walk(struct ring *r) { return 0; }\n',
}
OWN = {"notes.h": b"", "walk.c": b"int other;", "quorum_x.c": b"int other;"}


def test_helper_files_are_accepted(course: Course) -> None:
    for place in ("", "lab1/starter/"):
        files = {f"{place}{name}": data for name, data in (SPLIT | OWN).items()}
        submission = submit(course, files)
        assert (submission.files, submission.remarks) == (SPLIT, ())
        assert submit(course, {"lab1.zip": zip_of(files)}) == submission


@pytest.mark.parametrize("write", EXPORT_WRITERS.values(), ids=EXPORT_WRITERS)
def test_helper_files_are_accepted_from_every_platform(
    course: Course, write: Callable[[Path, list[FakeStudent]], Path]
) -> None:
    """Also covers resubmitted files, whose names get a numeric suffix from Canvas."""

    class Splitting(FakeStudent):
        @property
        def upload(self) -> list[tuple[str, bytes]]:
            if self.packaging == "again":
                return [(n.replace(".", "-1."), data) for n, data in SPLIT.items()]
            return [*SPLIT.items()]

    students: list[FakeStudent] = [
        Splitting(1, "Okafor", "Ben"),
        Splitting(2, "Wang", "Li"),
    ]
    students[1] = replace(students[1], packaging="again")
    sources = find_submissions(
        write(course.root / "download", students), PLATFORMS
    ).sources
    assert len(sources) == 2
    for source in sources:
        submission = read_submission(source, course.lab)
        assert submission.refusal is None
        # A header is also kept under its uploaded name.
        names = set(submission.files) - {"ring_walk-1.h"}
        assert names == set(SPLIT)
        assert all(submission.files[name] == data for name, data in SPLIT.items())


def test_a_renamed_lab_file_is_not_a_helper(course: Course) -> None:
    starter = (ROOT / "starter/ring.c").read_bytes()
    alone = RING.partition(b"\n")[2]
    assert submit(course, {"ring_quinn.c": alone}).files == {"ring.c": alone}
    limits = replace(course.lab.limits, source_kb=256)
    files = {"ring.c": starter, "ring_quinn.c": alone}
    assert submit(course, files, limits=limits).files == {"ring.c": alone}
    # A helper file next to the starter is not mistaken for a renamed ring.c.
    files = {"ring.c": starter, "ring_walk.c": SPLIT["ring_walk.c"]}
    assert submit(course, files, limits=limits).files == files


def test_a_missing_helper_header_causes_a_refusal(course: Course) -> None:
    """A submission that lacks a required helper header is refused instead of scoring
    zero."""
    refusal = submit(course, {"ring.c": RING}).refusal
    assert refusal is not None and refusal.startswith("'ring_walk.h', which ring.c ")
    for text in (
        b'#ifdef MINE\n#include "ring_debug.h"\n#endif\nint a;',
        b'#if __has_include("ring_debug.h")\n# include "ring_debug.h"\n#endif\n',
        b'/*\n#include "ring_debug.h"\n*/ // \\\n#include "ring_debug.h"\n',
        b'#include "helper.h"\n',  # not a helper name; the build reports it
    ):
        assert submit(course, {"ring.c": text}).files == {"ring.c": text}
    for text in (
        b'/* a */ # /* b */ include/**/"ring_debug.h"',
        b'#if A\n#if B\n#endif\n#else\n#endif\n#inc\\\nlude "ring_debug.h"\r\n',
    ):
        assert "ring_debug.h" in (submit(course, {"ring.c": text}).refusal or "")


def test_copies_of_the_reference_get_its_helper_files(course: Course) -> None:
    """Instructors submit a copy of solution/ring.c to check that grading works."""
    for lab_id in ("lab1", "lab3"):
        lab = load_lab(find_lab(lab_id))
        more = {"files": lab.files, "needs": lab.needs, "limits": lab.limits}
        paths = with_split(ROOT / "solution", lab.files)
        files = {name: path.read_bytes() for name, path in paths.items()}
        assert len(files) > len(lab.files)
        copied = {name: files[name] for name in lab.files}
        submission = submit(course, copied, **more)
        assert submission.files == files and "reference" in submission.remarks[0]
        sources = {n: data for n, data in files.items() if n.endswith(".c")}
        assert submit(course, sources, **more).files == files
        for own in ({lab.files[-1]: b"int mine;"}, {"ring_mine.c": b"int mine;"}):
            both = copied | own
            submission = submit(course, both, **more)
            assert not set(submission.files) - set(both)


def test_the_lab_file_is_identified_by_its_functions(course: Course) -> None:
    files = {"ring_quinn.c": RING} | {n: d for n, d in SPLIT.items() if n != "ring.c"}
    assert submit(course, files).files == SPLIT
    twice = {"ring (1).c": RING, "ring_two.c": RING + b"int two;"}
    assert "differ" in (submit(course, twice).refusal or "")


def test_a_leftover_copy_is_harmless(course: Course) -> None:
    """The build ignores unused helper files, both locally and in the grader."""
    old = {"ring_old.c": b"int ring_join(", "ring_old (2).c": b"int x;"}
    submission = submit(course, SPLIT | old)
    assert submission.files == SPLIT | {"ring_old.c": old["ring_old.c"]}


def test_helper_files_affect_the_submission_hash(course: Course) -> None:
    first = submit(course, SPLIT)
    other = SPLIT | {"ring_walk.c": SPLIT["ring_walk.c"].replace(b"0", b"1")}
    assert submit(course, other).hash != first.hash


def test_copies_in_other_folders(course: Course) -> None:
    """Helper files are also accepted from a folder with an identical copy of ring.c. If
    such folders have conflicting helpers, the submission is refused."""
    files = {f"src/{name}": data for name, data in SPLIT.items()}
    assert submit(course, files | {"ring.c": RING}).files == SPLIT
    other = {f"b/{name}": data + b"int b;" for name, data in SPLIT.items()}
    other["b/ring.c"] = RING
    files = {f"a/{name}": data for name, data in SPLIT.items()}
    assert "Several folders" in (submit(course, files | other).refusal or "")


def test_limits(course: Course) -> None:
    large = {"ring_table.c": b"int table;" + b" " * 9000}
    submission = submit(course, SPLIT | large)
    assert submission.files == SPLIT
    assert submission.remarks == (
        "'ring_table.c' was ignored: 'ring_table.c' is larger than 8 KB. Remove unused "
        "code and generated data from it.",
    )
    many = {f"ring_{number}.c": b"int x;" for number in range(60)}
    assert submit(course, SPLIT | many).files == SPLIT | many
    limits = replace(course.lab.limits, split_files=50)
    refusal = submit(course, SPLIT | many, limits=limits).refusal
    assert refusal is not None and "More than 50 files" in refusal


def test_an_oversized_lab_file_is_not_replaced_by_a_helper(course: Course) -> None:
    large = {"ring.c": RING + b" " * 9000}
    leave = {"ring_leave.c": b"int ring_leave(struct ring *r) { return 0; }"}
    for others in (leave, leave | {"ring_v1.c": RING}):
        refusal = submit(course, SPLIT | large | others).refusal
        assert (refusal or "").startswith("'ring.c' is larger than 8 KB. ")


def test_helper_files_from_earlier_labs_are_accepted(course: Course) -> None:
    """Helpers are kept even if the reference ring.c is used, because other files may
    depend on them."""
    lab: dict[str, Any] = {"files": ("quorum.c",), "needs": ("ring.c",)}
    quorum = {"quorum.c": b"int q;", "quorum_count.c": b"int c;"}
    parts = {name: data for name, data in SPLIT.items() if name != "ring.c"}
    submission = submit(course, SPLIT | quorum, **lab)
    assert (submission.files, submission.earlier) == (quorum | parts, {"ring.c": RING})
    submission = submit(course, parts | quorum, **lab)
    assert (submission.files, submission.earlier) == (quorum | parts, {})


def test_function_definitions_are_detected() -> None:
    text = b"""
    /* int no(void) { } */ int declared(int a);
    static int own(int (*f)(int), char c) { if (called(c)) { return '{'; } }
    struct ring *
    ring_open(size_t n,
              const int *at)
    { while (n--) { } const char *s = "no(void) {"; }
    """
    assert functions(text) == {b"own", b"ring_open"}


def test_the_result_lists_the_files_that_were_built(course: Course) -> None:
    """Uses the real kit, which links only the helper files that are needed."""
    lab = load_lab(find_lab("lab1"))
    folder = course.submissions / "ada"
    folder.mkdir(parents=True)
    for path in with_split(ROOT / "solution", lab.files).values():
        shutil.copy(path, folder)
    (folder / "ring_old.c").write_text("this does not compile\n")
    plan = Plan(lab, course.submissions, course.out, Options())
    plan = replace(plan, pytest_args=("-k", "LoadEfficiency or LoadImbalance"))
    scheduler.grade(plan, find_submissions(course.submissions, PLATFORMS).sources)
    ada = load(course.out / "results/ada.json")
    assert ada is not None and ada.tests and all(test.passed for test in ada.tests)
    assert "ring_support.c" in ada.files and "ring_old.c" not in ada.files


def test_student_page_lists_helper_files(course: Course) -> None:
    result = graded(course.lab)
    result.files = ["ring.c"]
    assert view(*row(course.lab, result).entries).needs == []
    result.files.append("ring_walk.c")
    (notice,) = view(*row(course.lab, result).entries).needs
    assert notice.message == "Graded: ring.c, ring_walk.c."


def test_gradescope_package_includes_reference_helpers(tmp_path: Path) -> None:
    """The files of later labs are not packaged."""
    (tmp_path / "solution/provided").mkdir(parents=True)
    ring = ("ring.c", "ring_walk.c", "provided/ring_walk.h")
    for name in (*ring, "vclock.c", "provided/vclock_x.c"):
        (tmp_path / "solution" / name).write_text("")
    lab = replace(load_lab(find_lab("lab2")), needs=("ring.c",))
    found = {path.name for path in files_of_package([lab], tmp_path)}
    assert found == {"ring.c", "ring_walk.c", "ring_walk.h"}
