"""Tests how the lab's files are selected from a submission and decoded."""

import re
import shutil
import time
from dataclasses import replace
from pathlib import Path

import pytest

from grader.common.students import Source, person
from grader.common.submission import Submission
from grader.intake.file_names import lab_file_names, match_lab_file
from grader.intake.read_submission import read_submission
from grader.intake.source_text import canonical_form, decode_source
from grader.tests.support.course import Course
from grader.tests.support.golden import GOLDEN
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import all_labs, find_lab, load_lab
from labs.course.starter import starter_of
from labs.course.syllabus import chosen, parse
from tests.support import write_files

STARTER = ROOT / "starter"
WORK = b'#include "dynamo/ring.h"\nint work;\n'
RING, OTHER = "ring.c", frozenset({"siblings.c", "ring.c", "load.c", "client.c"})


@pytest.mark.parametrize(
    "name",
    [
        "ring (1).c",
        "ring(1).c",
        "ring-1.c",
        "ring-0b54ec91-3f5c-4d6e-8a52-2b1f6a3d9e10.c",
        "Ring.c",
        "RING.C",
        "ring.c.txt",
        "ring.c.c",
        "ring.c (2)",
        "ring - Copy.c",
        "ring - Copy (2).c",
        "ring – Kopie.c",
        "Copy of ring.c",
        "ring_quinn.c",
        "quinn_ring.c",
        "lab1-ring-final.c",
        " ring .c",
    ],
)
def test_renamed_files_are_recognized(course: Course, name: str) -> None:
    assert match_lab_file(name, OTHER) == RING
    submission = submit(course, {name: WORK})
    assert submission.files == {RING: WORK}
    (remark,) = submission.remarks
    assert "was used as ring.c" in remark


@pytest.mark.parametrize(
    "name",
    ["sibling.c", "string.c", "ring.h", "ring.o", "ring.txt", "ring_old.c"]
    + ["test_ring.c", "ring_load.c", "ring.c~", "quorum_ring.c", "ring.c.orig"],
)
def test_unrelated_names_do_not_match(name: str) -> None:
    assert match_lab_file(name, OTHER) is None


def submit(
    course: Course, files: dict[str, bytes], lab: Lab | None = None
) -> Submission:
    folder = course.submissions / "ada"
    shutil.rmtree(folder, ignore_errors=True)
    write_files(folder, files)
    return read_submission(Source(person("ada"), folder), lab or course.lab)


@pytest.fixture
def large_lab(course: Course) -> Lab:
    return replace(course.lab, limits=replace(course.lab.limits, source_kb=256))


def test_a_modified_file_is_preferred_to_the_starter(
    course: Course, large_lab: Lab
) -> None:
    starter = (STARTER / RING).read_bytes()
    saved = b"\xef\xbb\xbf// mine\r\n" + starter.replace(b"\n", b"\r\n\r\n")
    # Simulates the starter of an older release.
    older = re.sub(rb'#include "dynamo/.*\n', b"", starter, count=1)
    function = re.compile(rb"^int ring_\w+\([^)]*\)\n{.*?^}\n", re.M | re.S)
    fewer = function.sub(b"", starter, count=1)
    assert older != starter and fewer != starter
    for untouched in (starter, saved, older, fewer):
        for files in (
            {RING: untouched, "ring (1).c": WORK},
            {RING: untouched, "starter/ring.c": WORK},
            {f"starter/{RING}": untouched, "ring.c": WORK},
            {f"a/{RING}": untouched, "b/ring.c": WORK},
        ):
            assert submit(course, files, large_lab).files == {RING: WORK}
        submission = submit(course, {RING: untouched}, large_lab)
        assert submission.untouched and not submission.refusal


def test_a_core_starter_from_an_earlier_release_is_recognized(course: Course) -> None:
    """Private identifiers in that starter's provided code have since been renamed."""
    lab = load_lab(find_lab("lab3"))
    released = (GOLDEN / "released-vclock.c.txt").read_bytes()
    work = released.replace(b"return DYN_ETODO;", b"return DYN_OK;", 1)
    files = {name: (STARTER / name).read_bytes() for name in lab.files}
    assert submit(course, files | {"vclock.c": released}, lab).untouched
    assert not submit(course, files | {"vclock.c": work}, lab).untouched


@pytest.mark.parametrize("track, parts", [("core", ""), ("core", "A"), ("full", "A")])
def test_starters_for_other_tracks_are_recognized(
    course: Course, track: str, parts: str
) -> None:
    lab = chosen(load_lab(find_lab("lab1")), parse(track, parts))
    starter = starter_of(lab, RING)
    assert submit(course, {RING: starter.encode()}, lab).untouched
    started = starter.replace("return DYN_ETODO;", "return DYN_ENOMEM;", 1).encode()
    assert not submit(course, {RING: started}, lab).untouched


def test_ambiguous_files_are_refused_or_reported(course: Course) -> None:
    submission = submit(course, {"ring (1).c": b"int a;", "ring (2).c": b"int b;"})
    assert submission.refusal is not None and "named ring.c" in submission.refusal
    assert "'ring (1).c'" in submission.refusal and "'ring (2).c'" in submission.refusal
    submission = submit(course, {"ring (1).c": b"int a;", "ring (2).c": b"int a; // 2"})
    assert submission.files == {RING: b"int a;"}
    submission = submit(course, {"ring.c": b"int a;", "ring (2).c": b"int b;"})
    assert submission.files == {RING: b"int a;"}
    assert "'ring (2).c' differs and was ignored" in submission.remarks[0]
    submission = submit(course, {"ring_old.c": b"int a;", "readme.txt": b""})
    assert (
        submission.refusal is not None
        and "If you meant to submit 'ring_old.c'" in submission.refusal
    )


def test_a_repository_of_all_labs(course: Course) -> None:
    """The student improved ring.c for lab 2, so each lab must use its own copy."""
    files = {"lab1/ring.c": b"int a;", "lab2/ring.c": b"int b;", "lab2/quorum.c": b"q"}
    assert submit(course, files).files == {RING: b"int a;"}
    second = replace(course.lab, id="lab2", files=("quorum.c",), needs=(RING,))
    submission = submit(course, files, second)
    assert (submission.files, submission.earlier) == (
        {"quorum.c": b"q"},
        {RING: b"int b;"},
    )


def test_a_lab_with_several_files(course: Course, large_lab: Lab) -> None:
    names = ("quorum.c", "register.c")
    lab = replace(large_lab, files=names)
    starter = {name: (STARTER / name).read_bytes() for name in names}
    both = dict.fromkeys(names, b"int work;")
    for files in (
        {f"{name.removesuffix('.c')}/{name}": data for name, data in both.items()},
        {"quorum.c": b"int work;", "starter/register.c": b"int work;"},
        {"Quorum.c": b"int work;", "register-2.c": b"int work;"},
        {**{f"s/{n}": d for n, d in starter.items()}, **both},
    ):
        assert submit(course, files, lab).files == both
    # Only one file was modified, and it is outside the starter folder.
    files = {**{f"starter/{n}": d for n, d in starter.items()}, "quorum.c": b"int q;"}
    submission = submit(course, files, lab)
    assert submission.files == {**starter, "quorum.c": b"int q;"}
    # The submission also contains the same work inside an older kit, whose starter has
    # different #include lines.
    older = re.sub(rb"#include <.*\n", b"", starter["register.c"], count=1)
    assert older != starter["register.c"]
    kits = {"old/quorum.c": b"int q;", "old/register.c": older}
    kits |= {"new/quorum.c": b"int q;", "new/register.c": starter["register.c"]}
    submission = submit(course, kits, lab)
    assert submission.files["quorum.c"] == b"int q;" and not submission.refusal
    submission = submit(course, {"quorum.c": b"int q;"}, lab)
    assert submission.refusal is not None and submission.refusal.startswith(
        "register.c is missing"
    )
    assert not submission.absent
    submission = submit(course, {"essay.txt": b""}, lab)
    assert str(submission.refusal).startswith("quorum.c, register.c are missing. ")


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_submitting_the_whole_project_folder(course: Course, lab: Lab) -> None:
    """Kit files with similar names, such as ring_model.cc, must not be selected."""
    kit = [*ROOT.glob(f"labs/{lab.slug}/*.c"), *ROOT.glob(f"tests/{lab.slug}/*.cc")]
    kit += ROOT.glob("labs/framework/**/*.cc")
    files = {f"dynamo/{path.relative_to(ROOT)}": path.read_bytes() for path in kit}
    starter = {name: (STARTER / name).read_bytes() for name in lab.files}
    own = b'#include "dynamo/%s.h"\n' % Path(lab.files[0]).stem.encode()
    works: list[dict[str, bytes]] = [{}, {lab.files[0]: own}]
    for work in (*works, dict.fromkeys(lab.files, own)):
        mine = {f"dynamo/starter/{n}": d for n, d in {**starter, **work}.items()}
        submission = submit(course, {**files, **mine}, lab)
        assert submission.files == {**starter, **work} and not submission.remarks
    # A file renamed by a browser is still found among all the kit's files.
    mine[f"dynamo/starter/{Path(lab.files[0]).stem} (1).c"] = own
    del mine[f"dynamo/starter/{lab.files[0]}"]
    assert submit(course, {**files, **mine}, lab).files == submission.files


TEXT = "// Müller’s ring\nint ring;\n"


@pytest.mark.parametrize(
    "data",
    [
        TEXT.encode("utf-16"),
        b"\xfe\xff" + TEXT.encode("utf-16-be"),
        TEXT.encode("utf-8-sig"),
        TEXT.encode("cp1252"),
        TEXT.replace("\n", "\r").encode(),
        TEXT.replace("\n", "\r\n").encode("utf-16"),
        TEXT.replace("\n", "\r\n").encode("cp1252"),
    ],
)
def test_text_encodings_are_detected(course: Course, data: bytes) -> None:
    submission = submit(course, {RING: data})
    assert submission.files == {RING: TEXT.encode()}
    again = submit(course, submission.files)
    assert again.hash == submission.hash  # decoding is idempotent


def test_plain_files_are_unchanged() -> None:
    for data in (
        b"",
        TEXT.encode(),
        b"a\r\nb\r\n",
        b"\f\tint a;\x1a",
        b"/* \xc3\xa9 */",
    ):
        assert decode_source(RING, data) == data


@pytest.mark.parametrize(
    "data",
    [WORK + bytes(100), b"{\\rtf1 int}", TEXT.encode("utf-16-le")],
)
def test_binary_files_are_refused(course: Course, data: bytes) -> None:
    submission = submit(course, {RING: data})
    assert (
        submission.refusal is not None
        and "'ring.c' is not a text file" in submission.refusal
    )
    assert submission.refusal.count(". ") == 1 and not submission.absent


def test_canonical_form_ignores_comments_and_whitespace() -> None:
    same = [
        b'int a = \'"\'; char *b = "/* \\" */";',
        b'/* x */ int a\r\n\t= \'"\'; // y\nchar *b = "/* \\" */"; /* open',
        b'int a = \'"\'; char *b =\\\n "/* \\" */";',
    ]
    assert len({canonical_form(data) for data in same}) == 1
    assert (
        canonical_form(b'"a b"') != canonical_form(b'"ab"') != canonical_form(b"'ab'")
    )
    assert canonical_form(b"a / b") != canonical_form(b"a // b")


@pytest.mark.parametrize(
    "piece", [b"/*", b'"', b"'", b'\\"', b"//", b"\\\n", b"\r", b" "]
)
def test_canonical_form_takes_linear_time(piece: bytes) -> None:
    """The run time must be linear in the size of the text."""

    def spent(count: int) -> float:
        started = time.process_time()
        canonical_form(decode_source(RING, piece * count))
        return time.process_time() - started

    assert spent(200_000) < 1 + 100 * spent(20_000)


def test_lab_file_names_do_not_match_each_other() -> None:
    assert len(lab_file_names()) > 20
    for name in lab_file_names():
        assert match_lab_file(name, lab_file_names()) == name
        stem = name.removesuffix(".c")
        assert match_lab_file(f"{stem} (1).c", lab_file_names()) == name
        assert {
            match_lab_file(f"{stem}s.c", lab_file_names()),
            match_lab_file(f"{stem[:-1]}.c", lab_file_names()),
        } <= {
            None,
            f"{stem}s.c",
            f"{stem[:-1]}.c",
        }


def test_an_unreadable_folder_raises_oserror(course: Course, tmp_path: Path) -> None:
    """An I/O error is not the student's fault, so it must not become a refusal."""
    gone = Source(person("ada"), tmp_path / "gone")
    with pytest.raises(OSError):
        read_submission(gone, course.lab)


def test_a_provided_file_is_not_taken_for_a_renamed_lab_file(course: Course) -> None:
    name = "provided/ring_support.c"
    files = {name: (ROOT / "solution" / name).read_bytes()}
    assert submit(course, files).absent
