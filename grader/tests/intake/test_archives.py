"""Tests unpacking of all supported formats, and of nested, damaged and malicious
archives."""

import errno
import gzip
import io
import os
import random
import struct
import subprocess
import tarfile
import zipfile
import zlib
from pathlib import Path

import pytest

from grader.common.students import Source, person
from grader.common.submission import Submission
from grader.intake import archives, unpack_main
from grader.intake.archives import Packed, Unpacked
from grader.intake.folder_reader import Refusal
from grader.intake.read_submission import read_submission
from grader.sandbox.slot import Level, SlotConfig, detect
from grader.tests.support.course import Course
from grader.tests.support.packing import packed, rar, tarred, zip_of, zipped
from labs.course.lab import Limits

GOOD = b"int ring;\n"
LIMITS = Limits()


def read(
    course: Course, path: Path, slot_config: SlotConfig | None = None
) -> Submission:
    return read_submission(Source(person("ada"), path), course.lab, None, slot_config)


def unpack(*data: bytes, limits: Limits = LIMITS) -> list[Unpacked]:
    return archives.unpack_all([Packed("lab1", each) for each in data], limits, None)


def test_all_formats_are_read(course: Course) -> None:
    """The format is detected from the contents, regardless of the file name."""
    members = {"lab1/ring.c": GOOD}
    forms = ("zip", "7zip", "cpio", "xar", "ustar", "pax", "gnutar")
    filters = ("gzip", "bzip2", "xz", "lzma", "lzip", "compress", "zstd", "lz4")
    made = [packed(members, form) for form in forms]
    made += [packed(members, "ustar", name) for name in filters]
    for found in unpack(rar(members), *made):
        assert (found.refusal, found.inner) == (None, None)
        assert [(p.parts, p.data) for p in found.loaded_files] == [
            (("lab1", "ring.c"), GOOD)
        ]


@pytest.mark.parametrize("level", ["best", "none"])
def test_archives_are_unpacked_in_the_sandbox(
    course: Course, folder: Path, confine: Path, level: str
) -> None:
    chosen = detect(confine) if level == "best" else Level(level)
    path = zipped(course.root / "a.zip", {"ring.c": GOOD})
    slot_config = SlotConfig(confine, chosen, 0, folder)
    assert read(course, path, slot_config).files == {"ring.c": GOOD}
    assert not list(folder.glob("slot*")) and not list(folder.glob("archives-*"))


def test_nested_archives_and_archives_next_to_notes(course: Course) -> None:
    inner = zip_of({"ring.c": GOOD})
    path = zipped(course.root / "a.zip", {"lab1.zip": inner, "notes.txt": b"done"})
    assert read(course, path).files == {"ring.c": GOOD}
    own = course.submissions / "ada"
    own.mkdir(parents=True)
    (own / "notes.txt").write_text("I am done.")
    (own / "lab1").write_bytes(inner)  # the extension was lost
    assert read(course, own).files == {"ring.c": GOOD}
    deep = inner
    for _ in range(unpack_main.DEPTH_MAX):
        deep = zip_of({"lab1.zip": deep})
    (own / "lab1").write_bytes(deep)
    refused = read(course, own).refusal
    assert refused is not None and "nested too deeply" in refused


def test_unneeded_archives_are_ignored(course: Course) -> None:
    """Other archives, such as a broken backup, are ignored if the lab's files exist."""
    own = course.add_submission("ada", "int ring;")
    (own / "backup.zip").write_bytes(b"PK\3\4 no more")
    (own / "old.zip").write_bytes(zip_of({"ring.c": b"int old;"}))
    assert read(course, own).files == {"ring.c": b"int ring;"}
    path = zipped(course.root / "a.zip", {"ring.c": GOOD, "b.zip": b"PK\3\4 no more"})
    assert read(course, path).files == {"ring.c": GOOD}


def test_only_tool_metadata_is_skipped(course: Course) -> None:
    members = {".git/ring.c": b"x", "__MACOSX/._ring.c": b"y", ".work/ring.c": GOOD}
    assert read(course, zipped(course.root / "a.zip", members)).files["ring.c"] == GOOD
    many = {f".git/objects/{i}": b"" for i in range(2 * LIMITS.entries)}
    path = zipped(course.root / "b.zip", {**many, "ring.c": GOOD})
    assert read(course, path).files == {"ring.c": GOOD}


def test_decompression_bombs_are_refused() -> None:
    small = Limits(unpacked_kb=100, entries=20)
    lines = b"\0" * 200_000
    results = unpack(
        packed({"a": lines, "b": lines}, "ustar", "gzip"),
        packed({"a": lines}, "7zip"),
        limits=small,
    )
    results += unpack(zip_of({str(i): b"" for i in range(30)}), limits=small)
    for found, word in zip(results, ("100 KB", "100 KB", "20 files")):
        assert word in str(found.refusal) and not found.loaded_files


def test_a_broken_unpacker_raises_oserror(
    course: Course, confine: Path, folder: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    path = zipped(course.root / "a.zip", {"ring.c": GOOD})
    broken = folder / "broken"
    broken.write_text("exit(1)")
    monkeypatch.setattr(archives, "PROGRAM", broken)
    for slot_config in (None, SlotConfig(confine, Level("none"), 0, folder)):
        with pytest.raises(OSError):
            read(course, path, slot_config)


def test_exit_status_separates_refusals_from_machine_faults() -> None:
    started = unpack_main.HEAD.pack(unpack_main.READY, 0, 0, 0)
    for status, reason in ((-11, "signal 11"), (-24, "time"), (-9, "memory")):
        assert isinstance(archives._check_exit(started, status, reason, b""), Refusal)
    for found, status, reason, code in (
        (b"", 1, "", errno.EIO),  # the unpacker never started
        (started, -9, "signal 9", errno.EIO),  # it was killed externally
        (started, -9, "wall", errno.EIO),  # the machine stalled
        (started, unpack_main.NO_SPACE, "", errno.ENOSPC),
    ):
        with pytest.raises(OSError) as caught:
            archives._check_exit(found, status, reason, b"")
        assert caught.value.errno == code


def test_unpacker_output_is_validated() -> None:
    """The unpacker parses untrusted input, so its output may be arbitrary."""

    def record(kind: int, name: bytes, data: bytes = b"", size: int = -1) -> bytes:
        size = len(data) if size < 0 else size
        return unpack_main.HEAD.pack(kind, 0, len(name), size) + name + data

    def parse(found: bytes) -> Unpacked:
        one = [Packed("a.zip", b"")]
        (only,) = archives._parse_output(found, None, one, LIMITS)
        return only

    end = record(unpack_main.END, b"")
    for name in (b"../ring.c", b"/ring.c", b"d/" * 40 + b"ring.c"):
        assert parse(record(unpack_main.FILE, name, GOOD) + end).refusal
    assert parse(record(unpack_main.FILE, b"ring.c", GOOD, 1 << 31)).refusal
    assert (
        parse(end + record(unpack_main.FILE, b"ring.c", GOOD) + end).loaded_files == []
    )
    assert parse(record(200, b"ring.c") + end).refusal
    assert parse(b"\1").refusal


def test_a_failure_in_a_nested_archive_keeps_the_other_files() -> None:
    head, fault = unpack_main.HEAD.pack, Refusal("It takes too much time.")
    outer = head(unpack_main.FILE, 0, 6, len(GOOD)) + b"ring.c" + GOOD
    nested = outer + head(unpack_main.READY, 1, 0, 0)
    for records, expected in ((outer, (fault, None)), (nested, (None, fault))):
        (found,) = archives._parse_output(records, fault, [Packed("a", b"")], LIMITS)
        assert (found.refusal, found.inner) == expected
        assert [each.data for each in found.loaded_files] == [GOOD]


NAMES = [
    "ring.c",
    "a",
    "..",
    ".",
    "",
    "/",
    "\\",
    "\n",
    "\x1b[0m",
    "é",
    "C:",
    "__MACOSX",
]
KINDS = [tarfile.REGTYPE, tarfile.SYMTYPE, tarfile.LNKTYPE, tarfile.DIRTYPE, b"S", b"Z"]


def scrambled(rng: random.Random) -> bytes:
    """Returns a tar or zip archive with unusual names and a few corrupted bytes."""
    raw = io.BytesIO()
    usual = [12, 12] + [1] * (len(NAMES) - 2)
    names = ["/".join(rng.choices(NAMES, usual, k=2)) for _ in range(3)]
    if rng.random() < 0.5:
        with tarfile.open(fileobj=raw, mode="w") as file:
            for name in names:
                info = tarfile.TarInfo(name)
                kind = rng.choice(KINDS) if rng.random() < 0.1 else KINDS[0]
                info.type, info.linkname = kind, "ring.c"
                info.size = len(GOOD)
                file.addfile(info, io.BytesIO(GOOD))
    else:
        with zipfile.ZipFile(raw, "w") as archive:
            for name in dict.fromkeys(names):
                archive.writestr(zipfile.ZipInfo(name), GOOD)
    plain = bytearray(raw.getvalue())
    for _ in range(rng.choice([0, 0, 1, 3])):
        plain[rng.randrange(min(len(plain), 2000))] = rng.randrange(256)
    return bytes(plain)


def test_random_archives_are_accepted_or_refused() -> None:
    rng = random.Random(7)
    made = [scrambled(rng) for _ in range(300)]
    results = unpack(*made, limits=Limits(entries=100_000))
    assert len(results) == len(made)
    accepted = 0
    for found in results:
        for loaded in found.loaded_files:
            assert loaded.name and not {"..", ".", ""} & set(loaded.parts)
            accepted += loaded.data == GOOD
        assert found.refusal is None or str(found.refusal).isprintable()
    assert accepted > 30


def test_a_zip_with_a_false_size_is_refused(course: Course) -> None:
    path = zipped(course.root / "a.zip", {"ring.c": b"x" * 100_000})
    data = path.read_bytes()
    path.write_bytes(data.replace(struct.pack("<I", 100_000), struct.pack("<I", 10)))
    assert read(course, path).refusal


def test_names_in_legacy_code_pages_are_accepted(course: Course) -> None:
    """Archives from Windows may contain non-UTF-8 names, which must be accepted."""
    folder = os.fsdecode("Übung".encode("cp437"))
    path = tarred(course.root / "a.tgz", (f"{folder}/ring.c", GOOD), (folder, b""))
    assert read(course, path).files == {"ring.c": GOOD}
    path = zipped(course.root / "a.zip", {"Ubung/ring.c": GOOD, "Ubung/x": b""})
    path.write_bytes(path.read_bytes().replace(b"Ubung", b"\x9abung"))
    assert read(course, path).files == {"ring.c": GOOD}


# ---- Checksums ----

# Varied text, so that most bytes of an archive belong to its compressed data.
VARIED = "".join(f"int v{i * i};\n" for i in range(60)).encode()


def with_wrong_crc(members: dict[str, bytes], name: str) -> bytes:
    crc = struct.pack("<I", zlib.crc32(members[name]))
    return zip_of(members).replace(crc, b"\1\2\3\4")


@pytest.mark.parametrize(
    "form", ["zip", "7zip", "xar", "rar", "gzip", "bzip2", "xz", "lzip", "lz4"]
)
def test_a_flipped_bit_never_changes_a_file(form: str) -> None:
    members = {"notes.txt": b"Dear reader,\n" * 9, "ring.c": VARIED}
    if form == "rar":
        intact = rar(members)
    elif form == "xar":  # libarchive's xar writer pads every file but the first
        intact = packed({"ring.c": VARIED}, form)
    elif form in ("zip", "7zip"):
        intact = packed(members, form)
    else:
        intact = packed(members, "ustar", form)
    positions = range(0, len(intact.rstrip(b"\0")), 3)
    damaged = [intact[:i] + bytes([intact[i] ^ 4]) + intact[i + 1 :] for i in positions]
    results = unpack(intact, *damaged, limits=Limits(entries=100_000))
    texts = [
        [each.data for each in found.loaded_files if each.name == "ring.c"]
        for found in results
    ]
    assert texts[0] == [VARIED]
    assert {t for each in texts for t in each if isinstance(t, bytes)} == {VARIED}
    assert texts.count([VARIED]) < len(texts) * 0.8


def test_the_checksum_at_the_end_of_a_stream_is_verified() -> None:
    """A tar reader stops at the end marker, long before this stream ends."""
    tar = packed({"ring.c": GOOD}, "ustar") + bytes(500_000)
    intact = gzip.compress(tar[:600]) + gzip.compress(tar[600:]) + bytes(9)
    wrong = gzip.compress(tar)[:-8] + bytes(8)
    good, *bad = unpack(intact, wrong, gzip.compress(wrong), gzip.compress(tar)[:-3])
    assert [each.data for each in good.loaded_files] == [GOOD]
    for found in bad:
        assert "damaged" in str(found.refusal) and not found.loaded_files


@pytest.mark.parametrize("name", ["ring.c", "ring_walk.c"])
def test_a_corrupt_file_is_not_replaced_or_omitted(course: Course, name: str) -> None:
    members = {
        "notes.txt": b"Dear reader,\n" * 6000,
        "ring (1).c": b"int old;",
        "ring.c": GOOD,
        "ring_walk.c": b"int walk;",
    }
    path = course.root / "a.zip"
    path.write_bytes(with_wrong_crc(members, name))
    assert f"'{name}' cannot be unpacked" in str(read(course, path).refusal)


def test_a_corrupt_file_that_is_not_graded_is_ignored(course: Course) -> None:
    members = {"notes.txt": b"Hello", "old/ring.c": b"int old;", "ring.c": GOOD}
    path = course.root / "a.zip"
    for name in ("notes.txt", "old/ring.c"):
        path.write_bytes(with_wrong_crc(members, name))
        assert read(course, path).files == {"ring.c": GOOD}


def test_a_corrupt_nested_archive_is_reported(course: Course) -> None:
    path = course.root / "a.zip"
    path.write_bytes(with_wrong_crc({"b.zip": zip_of({"ring.c": GOOD})}, "b.zip"))
    assert "damaged" in str(read(course, path).refusal)


# ---- Links ----


@pytest.mark.parametrize(
    "script",
    [
        "cd starter && tar czf $0 ring.c *.c",
        "ln -s build/compile_commands.json . && mkfifo pipe && tar czf $0 .",
        "ln starter/ring.c backup && tar czf $0 backup starter",
        "mkdir .history && ln starter/ring.c .history && tar czf $0 .history starter",
        "mv starter/ring.c work && ln -s ../work starter/ring.c && tar czf $0 .",
        "ln -s $PWD/starter/ring.c ring.c && tar czf $0 .",
        "mkdir lab && ln -s ring.c lab/ring.c && ln -s . loop && tar czf $0 .",
        "truncate -s 3M core && tar czSf $0 .",
    ],
)
def test_links_in_an_archive_are_accepted(course: Course, script: str) -> None:
    home, path = course.root / "home", course.root / "a.tgz"
    (home / "starter").mkdir(parents=True)
    (home / "starter/ring.c").write_bytes(GOOD)
    subprocess.run(["sh", "-c", script, path], cwd=home, check=True)
    assert read(course, path).files == {"ring.c": GOOD}


def test_a_hard_link_may_precede_its_data() -> None:
    """The newc format of cpio stores a file's data with its last name."""

    def entry(name: bytes, data: bytes) -> bytes:
        fields = (7, 0o100644, 0, 0, 2, 0, len(data), 0, 0, 0, 0, len(name) + 1, 0)
        head = b"070701" + b"".join(b"%08x" % each for each in fields) + name + b"\0"
        return head + bytes(-len(head) % 4) + data + bytes(-len(data) % 4)

    cpio = entry(b"ring.c", b"") + entry(b"backup", GOOD) + entry(b"TRAILER!!!", b"")
    (found,) = unpack(cpio)
    assert [(each.name, each.data) for each in found.loaded_files] == [("ring.c", GOOD)]


@pytest.mark.parametrize("kind", [tarfile.SYMTYPE, tarfile.LNKTYPE])
def test_links_never_lead_out_of_the_archive(
    course: Course, folder: Path, kind: bytes
) -> None:
    outside = folder / "outside.c"
    outside.write_bytes(GOOD)
    outside.chmod(0o644)
    for target in (str(outside), "../" * 20 + str(outside)):
        link = tarfile.TarInfo("ring.c")
        link.type, link.linkname = kind, target
        submission = read(course, tarred(course.root / "a.tgz", link))
        assert "Submit the actual file" in str(submission.refusal)
