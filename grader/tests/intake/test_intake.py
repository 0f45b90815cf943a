"""Tests intake with malicious and malformed submissions."""

import gzip
import os
import stat
import tarfile
import time
import zipfile
from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from grader.common.errors import GraderError
from grader.common.students import Source, person, safe_name
from grader.common.submission import Submission
from grader.intake.find_submissions import find_submissions
from grader.intake.read_submission import read_submission
from grader.platforms.gradescope.download import METADATA
from grader.platforms.registry import PLATFORMS
from grader.tests.support.course import Course
from grader.tests.support.packing import packed, tarred, zipped
from labs.course.lab import ROOT, Limits
from tests.support import write_files

GOOD = b"int ring;\n"


def read(course: Course, path: Path) -> Submission:
    return read_submission(Source(person("ada"), path), course.lab)


def special(name: str, kind: bytes, target: str = "") -> tarfile.TarInfo:
    info = tarfile.TarInfo(name)
    info.type, info.linkname = kind, target
    return info


def refused(submission: Submission, *words: str) -> None:
    assert submission.refusal is not None and not submission.files
    for word in words:
        assert word in submission.refusal, submission.refusal
    assert submission.refusal.isprintable() and submission.refusal.rstrip().endswith(
        "."
    )


@pytest.mark.parametrize(
    "names",
    [
        ["ring.c"],
        ["lab1/ring.c"],
        ["./ring.c"],
        ["ring.c", "old/ring.c"],
        ["lab1/src/ring.c", "lab1/README", "__MACOSX/._ring.c"],
        ["lab1/ring.c", "lab1/old/ring.c"],
    ],
)
def test_the_files_of_the_lab_are_found(course: Course, names: list[str]) -> None:
    members = {name: GOOD if i == 0 else b"other" for i, name in enumerate(names)}
    a = read(course, write_files(course.root / "folder", members))
    b = read(course, zipped(course.root / "a.zip", members))
    c = read(course, tarred(course.root / "a.tar.gz", *members.items()))
    assert a.files == b.files == c.files == {"ring.c": GOOD}
    assert a.hash == b.hash == c.hash


@pytest.mark.parametrize(
    "name, word",
    [
        ("../ring.c", "'..'"),
        ("a/../../ring.c", "'..'"),
        ("/tmp/ring.c", "absolute"),
        ("C:/ring.c", "absolute"),
        ("d/" * 40 + "x", "folders deep"),
        ("n" * 2000, "too long"),
    ],
)
def test_unsafe_paths_are_refused(course: Course, name: str, word: str) -> None:
    data = {"ring.c": GOOD, name: b"x"}
    refused(read(course, zipped(course.root / "a.zip", data)), word)
    refused(read(course, tarred(course.root / "a.tar.gz", *data.items())), word)


def test_control_characters_in_names_are_replaced(course: Course) -> None:
    names = ["a\nb.c", "ring_\x1b[2J.h", "\u202ec.gnir"]
    members = dict.fromkeys(["ring.c", *names], GOOD)
    submission = read(course, zipped(course.root / "a.zip", members))
    assert submission.files.keys() == {"ring.c", "ring_\ufffd[2J.h"}


@pytest.mark.parametrize("top", ["dynamo-lab1", "project"])
def test_a_project_folder_wins_over_its_handin_archive(
    course: Course, top: str
) -> None:
    old = packed({"lab1/ring.c": b"int old;"}, "ustar", "gzip")
    members = {f"{top}/build/handin-lab1.tar.gz": old}
    path = course.root / "a.zip"
    assert read(course, zipped(path, members)).files == {"ring.c": b"int old;"}
    members[f"{top}/starter/ring.c"] = GOOD
    assert read(course, zipped(path, members)).files == {"ring.c": GOOD}


UUID = "-11111111-1111-1111-1111-111111111111"


@pytest.mark.parametrize(
    "members",
    [
        {"ring.c": b"#include<" * 28_000},
        {f"ring_a{UUID * 26}x.c": GOOD},
        {f"ring_{i}.c": b"%d" % i for i in range(Limits.entries - 1)},
        {"ring.c": b"int a(){}" * 28_000, **{f"ring_{i}.c": GOOD for i in range(400)}},
    ],
    ids=["includes", "name", "many helpers", "large file with helpers"],
)
def test_pathological_files_are_read_quickly(
    course: Course, members: dict[str, bytes]
) -> None:
    lab = replace(course.lab, limits=Limits(split_files=Limits.entries))
    path = zipped(course.root / "a.zip", {"ring.c": GOOD, **members})
    started = time.process_time()
    assert "ring.c" in read_submission(Source(person("ada"), path), lab).files
    assert time.process_time() - started < 4


def test_backslashes_are_path_separators(course: Course) -> None:
    """Windows uses backslashes as path separators in archives."""
    for name, answer in (("lab1\\ring.c", None), ("..\\ring.c", "'..'")):
        for path in (
            zipped(course.root / "a.zip", {name: GOOD}),
            tarred(course.root / "a.tar.gz", (name, GOOD)),
        ):
            submission = read(course, path)
            if answer is None:
                assert submission.files == {"ring.c": GOOD}
            else:
                refused(submission, answer)


def test_copies_are_accepted_only_if_identical(course: Course) -> None:
    members = {"new/ring.c": GOOD, "old/ring.c": GOOD, "old/quorum.c": b"x"}
    submission = read(course, zipped(course.root / "a.zip", members))
    assert submission.files == {"ring.c": GOOD}
    members["old/ring.c"] = b"other"
    refused(read(course, zipped(course.root / "a.zip", members)), "Several folders")


def test_headers_of_a_tar_cannot_keep_the_grader_busy(course: Course) -> None:
    def header(kind: bytes, size: int) -> bytes:
        info = tarfile.TarInfo("pax")
        info.type, info.size = kind, size
        return info.tobuf(tarfile.USTAR_FORMAT)

    records = b"8 abcd=\n" * 1_000_000
    end = header(tarfile.XHDTYPE, 0) * 300 + b"\0" * 1024
    path = course.root / "a.tar.gz"
    path.write_bytes(gzip.compress(header(b"g", len(records)) + records + end))
    refused(read(course, path))
    few = b"".join(b"%d k%03d=\n" % (8, i) for i in range(200))
    few += b"\0" * (-len(few) % 512)
    path.write_bytes(gzip.compress(header(b"g", 1600) + few + end))
    refused(read(course, path))


def test_an_archive_alone_in_a_students_folder(course: Course) -> None:
    folder = course.submissions / "ada"
    folder.mkdir(parents=True)
    zipped(folder / "lab1.zip", {"ring.c": GOOD})
    assert read(course, folder).files == {"ring.c": GOOD}
    (folder / "lab1.zip").rename(course.root / "away.zip")
    (folder / "lab1.zip").symlink_to(course.root / "away.zip")
    refused(read(course, folder), "link")


def test_unrelated_undecodable_names_are_ignored(course: Course) -> None:
    folder = course.add_submission("ada", "int ring;")
    (folder / os.fsdecode(b"b\xfe.c")).write_text("")
    assert read(course, folder).files == {"ring.c": b"int ring;"}


@pytest.mark.parametrize(
    "member",
    [
        special("ring.c", tarfile.SYMTYPE, "/etc/passwd"),
        special("ring.c", tarfile.LNKTYPE, "../bob/ring.c"),
        special("other", tarfile.SYMTYPE, ".."),
        special("dev", tarfile.CHRTYPE),
        special("disk", tarfile.BLKTYPE),
        special("pipe", tarfile.FIFOTYPE),
    ],
    ids=lambda info: info.name,
)
def test_links_and_devices_in_a_tar(course: Course, member: tarfile.TarInfo) -> None:
    """A link or device is never a lab file, and does not affect other files."""
    path = course.root / "a.tgz"
    refused(read(course, tarred(path, member)), "ring.c")
    work = ("lab1/ring.c", b"int ring;")
    assert read(course, tarred(path, member, work)).files == {"ring.c": work[1]}


def test_links_and_devices_in_a_zip(course: Course) -> None:
    def link(info: zipfile.ZipInfo) -> None:
        info.external_attr = (stat.S_IFLNK | 0o777) << 16

    refused(
        read(course, zipped(course.root / "a.zip", {"ring.c": b"/etc/passwd"}, link)),
        "link",
    )


def test_links_and_devices_in_a_folder(course: Course) -> None:
    secret = course.root / "secret.c"
    secret.write_text("secret")
    for name, make in {
        "soft": lambda p: p.symlink_to(secret),
        "hard": lambda p: p.hardlink_to(secret),
        "pipe": lambda p: os.mkfifo(p),
        "folder": lambda p: p.mkdir(),
        "far": lambda p: p.symlink_to("/dev/zero"),
    }.items():
        folder = course.submissions / name
        folder.mkdir(parents=True)
        make(folder / "ring.c")
        refused(read(course, folder), "ring.c")
    (course.submissions / "dir").symlink_to(course.submissions / "soft")
    found = {
        s.student.name: s
        for s in find_submissions(course.submissions, PLATFORMS).sources
    }
    refused(read_submission(found["dir"], course.lab), "link")
    linked = course.submissions / "sub"
    linked.mkdir()
    (linked / "inner").symlink_to(course.submissions)
    refused(read(course, linked), "missing")


def test_size_limits(course: Course) -> None:
    big = b"\0" * 50_000_000
    started = time.process_time()
    refused(read(course, zipped(course.root / "a.zip", {"ring.c": big})), "8 KB")
    refused(read(course, tarred(course.root / "a.tar.gz", ("ring.c", big))), "8 KB")
    refused(
        read(
            course, tarred(course.root / "b.tar.gz", ("x", big), ("y", big), ("z", big))
        ),
        "unpacks to more",
    )
    (course.add_submission("ada") / "ring.c").write_bytes(b" " * 8193)
    refused(read(course, course.submissions / "ada"), "8 KB")
    many = {f"f{i}": b"" for i in range(Limits.entries + 1)}
    refused(
        read(course, zipped(course.root / "m.zip", many)), f"{Limits.entries} files"
    )
    with (course.root / "r.zip").open("wb") as file:
        file.truncate(Limits.archive_kb * 1024 + 1)
    refused(read(course, course.root / "r.zip"), f"{Limits.archive_kb // 1024} MB")
    assert time.process_time() - started < 60


def test_a_tar_header_with_a_huge_size(course: Course) -> None:
    started = time.process_time()
    info = tarfile.TarInfo("ring.c")
    info.size = 1 << 40
    path = course.root / "a.tar.gz"
    path.write_bytes(gzip.compress(info.tobuf(tarfile.PAX_FORMAT) + b"x" * 2000))
    refused(read(course, path))
    head = tarfile.TarInfo("x")
    head.type, head.size = tarfile.XHDTYPE, 1 << 33
    path.write_bytes(gzip.compress(head.tobuf(tarfile.GNU_FORMAT) + bytes(10_000_000)))
    refused(read(course, path))
    assert time.process_time() - started < 60


def test_a_long_chain_of_tar_headers(course: Course) -> None:
    info = tarfile.TarInfo("x")
    info.type, info.size = tarfile.XHDTYPE, 0
    path = course.root / "a.tar.gz"
    path.write_bytes(gzip.compress(info.tobuf(tarfile.GNU_FORMAT) * 5_000))
    refused(read(course, path))


@pytest.mark.parametrize(
    "members",
    [
        [("ring.c", GOOD), ("./ring.c", b"other")],
        [("a/ring.c", GOOD), ("a//ring.c", b"")],
        [("a/ring.c", GOOD), ("b/ring.c", b"other")],
        [("notes.txt", b"")],
        [],
    ],
)
def test_ambiguous_or_missing(course: Course, members: list[tuple[str, bytes]]) -> None:
    refused(read(course, tarred(course.root / "a.tar.gz", *members)), "ring.c")


def test_encrypted_and_damaged(course: Course) -> None:
    path = zipped(course.root / "a.zip", {"ring.c": GOOD * 50})
    data = bytearray(path.read_bytes())
    for mark, at in ((b"PK\x03\x04", 6), (b"PK\x01\x02", 8)):
        data[data.find(mark) + at] |= 1
    path.write_bytes(data)
    refused(read(course, path), "encrypted")
    for name in ("b.zip", "b.tar.gz"):
        (course.root / name).write_bytes(b"this is no archive")
        refused(read(course, course.root / name), "cannot be read")


# ---- Names and exports ----


@given(
    st.lists(
        st.text(max_size=80).filter(lambda t: "\0" not in t), max_size=6, unique=True
    )
)
@settings(max_examples=100)
def test_names_become_file_names_without_collisions(names: list[str]) -> None:
    names = [
        n
        for n in names
        if not any(0xD800 <= ord(c) < 0xDC80 or 0xDCFF < ord(c) < 0xE000 for c in n)
    ]
    safe = [safe_name(name) for name in names]
    assert len(set(safe)) == len(safe)
    for name in safe:
        assert name.isascii() and "/" not in name and not name.startswith((".", "-"))
        assert 0 < len(name) < 100 and not name.endswith(".next")
        assert safe_name(name) == name or "-" in name


def test_similar_names_do_not_collide() -> None:
    names = ["a b", "a_b", safe_name("a b"), "..", "", "a.next", "../x", "\udcff"]
    assert len({safe_name(name) for name in names}) == len(names)
    assert safe_name("ada.l") == "ada.l"


YML = """---
submission_11:
  :submitters:
  - :name: Ada Lovelace
    :sid: '17'
    :email: ada@example.edu
  :created_at: 2024-01-31 12:00:00 Z
submission_12:
  :submitters:
  - :name: Sam
    :email: s1@example.edu
  - :name: Sam
    :email: s2@example.edu
submission_13:
  :submitters: []
"""


def test_gradescope_export(course: Course) -> None:
    root = course.root / "export" / "assignment_9_export"
    for key in ("submission_11", "submission_12"):
        (root / key).mkdir(parents=True)
        (root / key / "ring.c").write_bytes(GOOD)
    (root / METADATA).write_text(YML)
    archive = course.root / "export.zip"
    with zipfile.ZipFile(archive, "w") as file:
        for path in root.rglob("*"):
            file.write(path, path.relative_to(root.parent))
    for place in (root, root.parent, archive):
        found = {
            s.student.login or s.student.name: s
            for s in find_submissions(place, PLATFORMS).sources
        }
        assert set(found) == {
            "ada@example.edu",
            "s1@example.edu",
            "s2@example.edu",
            "submission_13",
        }
        ada = found["ada@example.edu"]
        assert (ada.student.name, ada.student.id) == ("Ada Lovelace", "17")
        # File names are unique and stay the same in every lab's export.
        assert {s.student.file for s in found.values()} == set(found)
        assert read_submission(ada, course.lab).files == {"ring.c": GOOD}
        refused(read_submission(found["submission_13"], course.lab))


def test_a_student_cannot_submit_for_others(course: Course) -> None:
    """A single submission may contain files that imitate an export of the class."""
    folder = course.add_submission("mallory")
    (folder / METADATA).write_text(YML)
    (folder / "submission_11").mkdir()
    assert [
        s.student.name for s in find_submissions(course.submissions, PLATFORMS).sources
    ] == ["mallory"]
    # Such files must not corrupt an export that was zipped without its top folder.
    archive = zipped(
        course.root / "export.zip",
        {
            METADATA: YML.encode(),
            "submission_11/ring.c": GOOD,
            f"submission_11/{METADATA}": b"submission_12: {}",
        },
    )
    assert len(find_submissions(archive, PLATFORMS).sources) == 4
    # Such files must not make a plain zip of all submissions look like an export.
    zipped(archive, {"ada/ring.c": GOOD, f"mallory/{METADATA}": YML.encode()})
    with pytest.raises(GraderError, match="not a download"):
        find_submissions(archive, PLATFORMS).sources


@pytest.mark.parametrize("text", ["- 1", "{", "../x: {}", "a: &a [*a]"])
def test_a_broken_export_raises_grader_error(course: Course, text: str) -> None:
    course.submissions.mkdir()
    (course.submissions / METADATA).write_text(text)
    with pytest.raises(GraderError):
        find_submissions(course.submissions, PLATFORMS).sources


def test_files_from_earlier_labs_must_be_in_the_same_folder(course: Course) -> None:
    """Files in other folders are ignored, because `make test` does not use them."""
    lab = replace(course.lab, needs=("vclock.c",))
    folder = course.add_submission("ada")
    (folder / "old").mkdir()
    (folder / "old/vclock.c").write_bytes(GOOD)
    submission = read_submission(Source(person("ada"), folder), lab)
    assert submission.earlier == {} and set(submission.reference) == {"vclock.c"}
    (folder / "vclock.c").write_bytes(GOOD)
    submission = read_submission(Source(person("ada"), folder), lab)
    assert submission.earlier == {"vclock.c": GOOD} and submission.reference == {}
    (folder / "vclock.c").write_bytes((ROOT / "starter/vclock.c").read_bytes())
    lab = replace(lab, limits=replace(lab.limits, source_kb=256))
    submission = read_submission(Source(person("ada"), folder), lab)
    assert submission.earlier == {} and "starter" in submission.reference["vclock.c"]


def test_several_submissions_with_the_same_name(course: Course) -> None:
    course.add_submission("ada")
    zipped(course.submissions / "ada.zip", {"ring.c": GOOD})
    course.add_submission("bob")
    (course.submissions / "roster.csv").write_text("")
    found = {
        s.student.name: s
        for s in find_submissions(course.submissions, PLATFORMS).sources
    }
    assert set(found) == {"ada", "bob"}
    refused(read_submission(found["ada"], course.lab), "several")
    assert not read_submission(found["bob"], course.lab).refusal


def test_an_empty_or_missing_folder_raises_grader_error(course: Course) -> None:
    for place in (course.root / "nothing", course.root / "kit"):
        with pytest.raises(GraderError):
            find_submissions(place, PLATFORMS).sources
