"""Tests how the lab's files are selected from a submission and decoded."""

import re
import shutil
import time
from dataclasses import replace
from pathlib import Path

import pytest

from grader.common.students import Source, person
from grader.common.submission import Submission
from grader.intake.file_names import known, meant
from grader.intake.read_submission import read_submission
from grader.intake.source_text import essence, plain
from grader.tests.conftest import Course
from labs.course.lab import ROOT, Lab, all_labs, find_lab, load_lab
from labs.course.syllabus import chosen, parse, starter_of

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
def test_renamed_files_are_known(course: Course, name: str) -> None:
    assert meant(name, OTHER) == RING
    taken = handed_in(course, {name: WORK})
    assert taken.files == {RING: WORK}
    (remark,) = taken.remarks
    assert "was used as ring.c" in remark


@pytest.mark.parametrize(
    "name",
    ["sibling.c", "string.c", "ring.h", "ring.o", "ring.txt", "ring_old.c"]
    + ["test_ring.c", "ring_load.c", "ring.c~", "quorum_ring.c", "ring.c.orig"],
)
def test_other_names_are_not_taken_for_it(name: str) -> None:
    assert meant(name, OTHER) is None


def handed_in(
    course: Course, files: dict[str, bytes], lab: Lab | None = None
) -> Submission:
    folder = course.submissions / "ada"
    shutil.rmtree(folder, ignore_errors=True)
    for name, data in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(data)
    return read_submission(Source(person("ada"), folder), lab or course.lab)


@pytest.fixture
def roomy(course: Course) -> Lab:
    return replace(course.lab, limits=replace(course.lab.limits, source_kb=256))


def test_work_is_preferred_to_the_starter(course: Course, roomy: Lab) -> None:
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
            assert handed_in(course, files, roomy).files == {RING: WORK}
        taken = handed_in(course, {RING: untouched}, roomy)
        assert taken.untouched and not taken.refusal


def test_a_core_starter_of_an_earlier_release_is_known(course: Course) -> None:
    """The provided code in that starter has private names that have since changed."""
    lab = load_lab(find_lab("lab3"))
    released = (Path(__file__).parent / "golden/released-vclock.c.txt").read_bytes()
    work = released.replace(b"return DYN_ETODO;", b"return DYN_OK;", 1)
    files = {name: (STARTER / name).read_bytes() for name in lab.files}
    assert handed_in(course, files | {"vclock.c": released}, lab).untouched
    assert not handed_in(course, files | {"vclock.c": work}, lab).untouched


@pytest.mark.parametrize("track, parts", [("core", ""), ("core", "A"), ("full", "A")])
def test_starters_of_other_courses_are_known(
    course: Course, track: str, parts: str
) -> None:
    lab = chosen(load_lab(find_lab("lab1")), parse(track, parts))
    starter = starter_of(lab, RING)
    assert handed_in(course, {RING: starter.encode()}, lab).untouched
    begun = starter.replace("return DYN_ETODO;", "return DYN_ENOMEM;", 1).encode()
    assert not handed_in(course, {RING: begun}, lab).untouched


def test_nobody_guesses(course: Course) -> None:
    taken = handed_in(course, {"ring (1).c": b"int a;", "ring (2).c": b"int b;"})
    assert taken.refusal is not None and "named ring.c" in taken.refusal
    assert "'ring (1).c'" in taken.refusal and "'ring (2).c'" in taken.refusal
    taken = handed_in(course, {"ring (1).c": b"int a;", "ring (2).c": b"int a; // 2"})
    assert taken.files == {RING: b"int a;"}
    taken = handed_in(course, {"ring.c": b"int a;", "ring (2).c": b"int b;"})
    assert taken.files == {RING: b"int a;"}
    assert "'ring (2).c' differs and was ignored" in taken.remarks[0]
    taken = handed_in(course, {"ring_old.c": b"int a;", "readme.txt": b""})
    assert (
        taken.refusal is not None
        and "If you meant to submit 'ring_old.c'" in taken.refusal
    )


def test_a_repository_of_all_labs(course: Course) -> None:
    """The student improved ring.c for lab 2, so each lab must use its own copy."""
    files = {"lab1/ring.c": b"int a;", "lab2/ring.c": b"int b;", "lab2/quorum.c": b"q"}
    assert handed_in(course, files).files == {RING: b"int a;"}
    second = replace(course.lab, id="lab2", files=("quorum.c",), needs=(RING,))
    taken = handed_in(course, files, second)
    assert (taken.files, taken.earlier) == ({"quorum.c": b"q"}, {RING: b"int b;"})


def test_files_of_a_lab_with_several(course: Course, roomy: Lab) -> None:
    names = ("quorum.c", "register.c")
    lab = replace(roomy, files=names)
    starter = {name: (STARTER / name).read_bytes() for name in names}
    both = dict.fromkeys(names, b"int work;")
    for files in (
        {f"{name.removesuffix('.c')}/{name}": data for name, data in both.items()},
        {"quorum.c": b"int work;", "starter/register.c": b"int work;"},
        {"Quorum.c": b"int work;", "register-2.c": b"int work;"},
        {**{f"s/{n}": d for n, d in starter.items()}, **both},
    ):
        assert handed_in(course, files, lab).files == both
    # Only one file was modified, and it is outside the starter folder.
    files = {**{f"starter/{n}": d for n, d in starter.items()}, "quorum.c": b"int q;"}
    taken = handed_in(course, files, lab)
    assert taken.files == {**starter, "quorum.c": b"int q;"}
    # The same work is also in an older kit, whose starter has different includes.
    older = re.sub(rb'#include "dynamo/.*\n', b"", starter["register.c"], count=1)
    assert older != starter["register.c"]
    kits = {"old/quorum.c": b"int q;", "old/register.c": older}
    kits |= {"new/quorum.c": b"int q;", "new/register.c": starter["register.c"]}
    taken = handed_in(course, kits, lab)
    assert taken.files["quorum.c"] == b"int q;" and not taken.refusal
    taken = handed_in(course, {"quorum.c": b"int q;"}, lab)
    assert taken.refusal is not None and taken.refusal.startswith(
        "register.c is missing"
    )
    assert not taken.absent
    taken = handed_in(course, {"essay.txt": b""}, lab)
    assert str(taken.refusal).startswith("quorum.c, register.c are missing. ")


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_the_whole_folder_of_a_lab(course: Course, lab: Lab) -> None:
    """Kit files with similar names, such as ring_model.cc, must not be selected."""
    kit = [*ROOT.glob(f"labs/{lab.slug}/*.c"), *ROOT.glob(f"tests/{lab.slug}/*.cc")]
    kit += [*ROOT.glob("tests/harness/**/*.cc"), *ROOT.glob("tests/check/*.cc")]
    files = {f"dynamo/{path.relative_to(ROOT)}": path.read_bytes() for path in kit}
    starter = {name: (STARTER / name).read_bytes() for name in lab.files}
    own = b'#include "dynamo/%s.h"\n' % Path(lab.files[0]).stem.encode()
    works: list[dict[str, bytes]] = [{}, {lab.files[0]: own}]
    for work in (*works, dict.fromkeys(lab.files, own)):
        mine = {f"dynamo/starter/{n}": d for n, d in {**starter, **work}.items()}
        taken = handed_in(course, {**files, **mine}, lab)
        assert taken.files == {**starter, **work} and not taken.remarks
    # A file renamed by a browser is still found among all the kit's files.
    mine[f"dynamo/starter/{Path(lab.files[0]).stem} (1).c"] = own
    del mine[f"dynamo/starter/{lab.files[0]}"]
    assert handed_in(course, {**files, **mine}, lab).files == taken.files


TEXT = "// Müller’s ring\nint ring;\n"


@pytest.mark.parametrize(
    "data",
    [
        TEXT.encode("utf-16"),
        TEXT.encode("utf-16-le"),
        TEXT.encode("utf-16-be"),
        b"\xfe\xff" + TEXT.encode("utf-16-be"),
        TEXT.encode("utf-32"),
        TEXT.encode("utf-8-sig"),
        TEXT.encode("cp1252"),
        TEXT.replace("\n", "\r").encode(),
        TEXT.replace("\n", "\r\n").encode("utf-16"),
        TEXT.replace("\n", "\r\n").encode("cp1252"),
    ],
)
def test_text_is_read_as_it_was_saved(course: Course, data: bytes) -> None:
    taken = handed_in(course, {RING: data})
    assert taken.files == {RING: TEXT.encode()}
    again = handed_in(course, taken.files)
    assert again.hash == taken.hash  # decoding is idempotent


def test_plain_files_stay_as_they_are() -> None:
    for data in (
        b"",
        TEXT.encode(),
        b"a\r\nb\r\n",
        b"\f\tint a;\x1a",
        b"/* \xc3\xa9 */",
    ):
        assert plain(RING, data) == data


@pytest.mark.parametrize(
    "data",
    [bytes(500), WORK + bytes(100), b"{\\rtf1 int}", b"%PDF-1.4", bytes(range(256))],
)
def test_what_is_no_text_is_one_sentence(course: Course, data: bytes) -> None:
    taken = handed_in(course, {RING: data})
    assert taken.refusal is not None and "'ring.c' is not a text file" in taken.refusal
    assert taken.refusal.count(". ") == 1 and not taken.absent


def test_comments_and_white_space_say_nothing() -> None:
    same = [
        b'int a = \'"\'; char *b = "/* \\" */";',
        b'/* x */ int a\r\n\t= \'"\'; // y\nchar *b = "/* \\" */"; /* open',
        b'int a = \'"\'; char *b =\\\n "/* \\" */";',
    ]
    assert len({essence(data) for data in same}) == 1
    assert essence(b'"a b"') != essence(b'"ab"') != essence(b"'ab'")
    assert essence(b"a / b") != essence(b"a // b")


@pytest.mark.parametrize(
    "piece", [b"/*", b'"', b"'", b'\\"', b"//", b"\\\n", b"\r", b" "]
)
def test_no_text_takes_long_to_compare(piece: bytes) -> None:
    """The run time must be linear in the size of the text."""

    def spent(count: int) -> float:
        begun = time.process_time()
        essence(plain(RING, piece * count))
        return time.process_time() - begun

    assert spent(200_000) < 1 + 100 * spent(20_000)


def test_every_file_of_the_labs_is_only_itself() -> None:
    assert len(known()) > 20
    for name in known():
        assert meant(name, known()) == name
        stem = name.removesuffix(".c")
        assert meant(f"{stem} (1).c", known()) == name
        assert {meant(f"{stem}s.c", known()), meant(f"{stem[:-1]}.c", known())} <= {
            None,
            f"{stem}s.c",
            f"{stem[:-1]}.c",
        }


def test_the_folder_is_ours_to_read(course: Course, tmp_path: Path) -> None:
    """An I/O error is not the student's fault, so it must not become a refusal."""
    gone = Source(person("ada"), tmp_path / "gone")
    with pytest.raises(OSError):
        read_submission(gone, course.lab)
