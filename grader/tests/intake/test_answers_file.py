"""Tests that answers.md is collected and stored, and never affects the tests' grade."""

import re
import shutil
import tarfile
from dataclasses import replace
from pathlib import Path

import pytest

from grader.common.errors import StoreError
from grader.common.students import Source, person
from grader.common.submission import Submission
from grader.intake.answers_file import NOT_KEPT
from grader.intake.find_submissions import find_submissions
from grader.intake.read_submission import read_submission
from grader.intake.unpack_main import DEPTH_MAX
from grader.platforms.registry import PLATFORMS
from grader.scores.stored_answers import answers_of, attachments_of
from grader.tests.intake.downloads import GOOD, both_forms
from grader.tests.support.course import Course, call, change_the_tests, grade
from grader.tests.support.packing import packed, tarred, zip_of, zipped
from labs.course.lab import (
    ATTACHMENT_KB,
    ATTACHMENTS_KB,
    ATTACHMENTS_MAX,
    CODE_KB,
    ROOT,
    Limits,
)
from labs.course.lab_loader import lab_of
from labs.course.questions import blank_file
from tests.support import write_files

BLANK = blank_file(lab_of("lab1")).encode()
FILLED = BLANK + "Café – because.\n".encode()
OTHER = BLANK + b"\nLike this.\n"
NEXT_LAB = blank_file(lab_of("lab2")).encode() + b"Like this.\n"
PDF, PNG = b"%PDF-1.4\n\0", b"\x89PNG\r\n\x1a\n\0"
ATTACHMENT_MAX = ATTACHMENT_KB * 1024
HASH = Submission({"ring.c": GOOD}).hash


def read(course: Course, path: Path) -> Submission:
    submission = read_submission(Source(person("ada"), path), course.lab)
    assert (submission.refusal, submission.hash) == (None, HASH)
    return submission


def stored(course: Course) -> str | None:
    return answers_of(course.out, course.result("ada"))


@pytest.mark.parametrize(
    "files, remark",
    [
        ({"answers.md": FILLED}, ""),
        ({"starter/answers.md": FILLED, "answers.md": BLANK}, ""),
        ({"starter/answers.md": BLANK, "answers.md": FILLED}, ""),
        ({"starter/answers.md": FILLED, "lab2/answers.md": OTHER}, ""),
        ({"answers.md": FILLED, "answers-lab2.md": OTHER}, "Kept for the marker"),
        ({"answers.md": FILLED, "answers-lab2.md": NEXT_LAB}, ""),
        ({"answers.md": FILLED, "answers_old.md": OTHER}, "Kept for the marker"),
        ({"starter/answers.md": b" \n", "answers.md": FILLED}, ""),
        ({"answer.md": FILLED}, "'answer.md' was used"),
        ({"MyAnswers": FILLED}, "'MyAnswers' was used"),
        ({"writeup.txt": FILLED}, "'writeup.txt' was used"),
        ({"written.zip": zip_of({"answers.md": FILLED})}, ""),
        ({"answers.md": FILLED.decode().encode("utf-16")}, ""),
        ({"answers.md": FILLED.decode().encode("utf-8-sig")}, ""),
        ({"answers.md": FILLED.decode().encode("cp1252")}, ""),
        ({"Answers (1).MD": FILLED}, "'Answers (1).MD' was used as answers.md."),
        ({"answers.md.txt": FILLED}, "'answers.md.txt' was used as answers.md."),
        ({"answers.md": BLANK, "answers_ada.md": FILLED}, "'answers_ada.md' was used"),
        ({"answers.md": FILLED, "answers-2.md": OTHER}, "marker: 'answers-2.md'"),
        ({"starter/answers.md": FILLED, "answers.md": OTHER}, "marker: 'answers.md'"),
    ],
)
def test_the_answers_are_found(
    course: Course, files: dict[str, bytes], remark: str
) -> None:
    for place in both_forms(course, {"starter/ring.c": GOOD, **files}):
        submission = read(course, place)
        assert submission.answers == FILLED
        assert len(submission.remarks) == bool(remark)
        assert remark in "".join(submission.remarks)


@pytest.mark.parametrize(
    "data",
    [b"a" * 9_000, b"a" * 3_000_000, b"%PDF-1.4", b"\0\1\2" * 50],
    ids=["large", "huge", "pdf", "binary"],
)
def test_unparsable_answers_are_attached(course: Course, data: bytes) -> None:
    for place in both_forms(course, {"ring.c": GOOD, "answers.md": data}):
        submission = read(course, place)
        assert submission.answers is None
        assert submission.attachments == {"answers.md": data}


WORD = zip_of({"word/media/image1.png": PNG})
PACKAGE = """README.md AGENTS.md compile_flags.txt handouts/lab1.pdf handouts/guide.html
labs/experiments/lab1-page.html
labs/packages.txt labs/starter/answers.md.in build/trace.html build/plot.png""".split()


@pytest.mark.parametrize(
    "files, expected",
    [
        ({"Report.PDF": PDF, "a/b.docx": WORD}, {"Report.PDF": PDF, "b.docx": WORD}),
        ({"scans.zip": zip_of({"IMG_1.png": PNG})}, {"IMG_1.png": PNG}),
        ({"p.png": PNG, "a/p.png": PDF}, {"p.png": PNG, "2-p.png": PDF}),
        ({"README.md": b"## Question 1\nYes"}, {"README.md": b"## Question 1\nYes"}),
        ({f"dynamo-lab1/{name}": name.encode() for name in PACKAGE}, {}),
        ({"report.doc": b"PK\3\4"}, {"report.doc": b"PK\3\4"}),
        ({"lab2/answers.pdf": PDF, "ring.c.txt": GOOD}, {}),
        ({"\u2068shot\u2069.png": PNG}, {"\ufffdshot\ufffd.png": PNG}),
        ({"answers.md": b"![](build/p.png)", "build/p.png": PNG}, {"p.png": PNG}),
        ({"answers.md": b"![](a%20b.png)", "a_b-1.png": PNG}, {"a_b-1.png": PNG}),
        ({"answers.md": b"![](a/p.png) ![](https://x/y.png)"}, {"p.png": NOT_KEPT}),
    ],
)
def test_attachments_are_selected_and_reported(
    course: Course, files: dict[str, bytes], expected: dict[str, bytes]
) -> None:
    for place in both_forms(course, {"ring.c": GOOD, **files}):
        submission = read(course, place)
        assert submission.attachments == expected
        assert all(name in "".join(submission.remarks) for name in expected)


@pytest.mark.parametrize(
    "count, size, kept",
    [(14, ATTACHMENT_MAX + 1, 0), (3, ATTACHMENT_MAX, 2), (25, 10, ATTACHMENTS_MAX)],
)
def test_attachments_over_the_limits_are_reported(
    course: Course, count: int, size: int, kept: int
) -> None:
    files = {f"{n}.png": bytes([n]) * size for n in range(count)}
    for place in both_forms(course, {**files, "answers.md": FILLED, "ring.c": GOOD}):
        submission = read(course, place)
        assert submission.answers == FILLED
        assert submission.attachments.keys() == files.keys()
        assert sum(map(bool, submission.attachments.values())) == kept
        assert "Not kept" in submission.remarks[-1]


def test_the_manual_states_the_limits() -> None:
    manual = (ROOT / "grader/docs/grading.md").read_text("utf-8")
    table = manual.partition("| Limit |")[2].partition("\n\n")[0]
    stated = [
        int(number.replace(",", "")) * (1024 if unit else 1)
        for number, unit in re.findall(r"(\d[\d,]*)( MB)?", table)
    ]
    limits = Limits()
    assert stated == [
        *(limits.entries, CODE_KB, limits.archive_kb, DEPTH_MAX, limits.unpacked_kb),
        *(limits.handin_kb, limits.source_kb),
        *(ATTACHMENTS_MAX, ATTACHMENT_KB, ATTACHMENTS_KB),
    ]


def test_linked_files_are_kept_on_every_route(course: Course) -> None:
    linked = {
        "run.log": b"ok",
        "README.md": b"Read me.",
        "lab2-plot.png": PNG,
        "ring.c.txt": b"int old;",
        "old.zip": zip_of({"ring.c": b"int older;"}),
        "race.scenario": b"get x",
    }
    files = {f"lab1/for-markers/{name}": data for name, data in linked.items()}
    files |= {"lab1/ring.c": GOOD, "lab1/answers.md": FILLED}
    archive, name = packed(files, "gnutar", "gzip"), "handin-lab1.tar.gz"
    export = "assignment_9_export"
    downloads = [
        {f"ada_501_9001_{name}": archive},
        {f"Ada L_17_assignsubmission_file/{name}": archive},
        {"Ada L_17_assignsubmission_file/lab1.zip": zip_of({name: archive})},
        {f"{export}/submission_1/{path}": data for path, data in files.items()}
        | {f"{export}/submission_metadata.yml": b"submission_1: {}"},
    ]
    places = [zipped(course.root / f"{n}.zip", d) for n, d in enumerate(downloads)]
    sources = [find_submissions(place, PLATFORMS).sources for place in places]
    unpacked = write_files(course.root / "unpacked", files) / "lab1"
    for (source,) in (
        *sources,
        find_submissions(unpacked, PLATFORMS, author="ada").sources,
    ):
        submission = read_submission(source, course.lab)
        assert (submission.hash, submission.attachments) == (HASH, linked)


def test_other_files_do_not_displace_the_code_or_a_photo(course: Course) -> None:
    files = {f"handouts/{n}.pdf": bytes([n]) * ATTACHMENT_MAX for n in range(2)}
    files |= {f"build/answer{n}.txt": bytes(ATTACHMENT_MAX) for n in range(2)}
    files |= {f"tests/{n}.txt": bytes(1 << 20) for n in range(CODE_KB // 1024 + 1)}
    files |= {"ring.c": GOOD, "answers.md": FILLED, "photo.png": PNG}
    lab = replace(course.lab, limits=Limits())
    source = Source(person("ada"), zipped(course.root / "a.zip", files))
    submission = read_submission(source, lab)
    assert (submission.hash, submission.answers) == (HASH, FILLED)
    assert submission.attachments["photo.png"] == PNG


def test_a_picture_outside_the_archives_folder_is_kept(course: Course) -> None:
    files = {"ring.c": GOOD, "../plot.png": PNG, "/home/ada/report.pdf": PDF}
    submission = read(course, zipped(course.root / "a.zip", files))
    assert submission.attachments == {"plot.png": PNG, "report.pdf": PDF}


def test_an_oversized_archive_of_scans_does_not_block_the_code(course: Course) -> None:
    course.lab = replace(course.lab, limits=Limits(archive_kb=1))
    files = {"a.zip": bytes(2_000), "b.zip": zip_of({"ring.c": GOOD})}
    submission = read(course, write_files(course.root / "ada", files))
    assert submission.attachments == {"a.zip": NOT_KEPT}


@pytest.mark.parametrize("name", ["ada.pdf", "ada.zip"])
def test_a_document_may_be_named_after_the_student(course: Course, name: str) -> None:
    data = zip_of({"ada.pdf": PDF}) if name.endswith(".zip") else PDF
    write_files(course.submissions, {name: data})
    tarred(course.submissions / "ada.tar.gz", ("ring.c", GOOD))
    (source,) = find_submissions(course.submissions, PLATFORMS).sources
    submission = read_submission(source, course.lab)
    assert (submission.hash, submission.attachments) == (HASH, {"ada.pdf": PDF})


def test_a_damaged_archive_next_to_the_code_is_reported(course: Course) -> None:
    for place in both_forms(course, {"ring.c": GOOD, "answers.zip": b"PK\3\4"}):
        assert list(read(course, place).attachments.values()) == [NOT_KEPT]


def test_a_resubmission_replaces_attachments_by_name(course: Course) -> None:
    uploads: list[dict[str, bytes]] = [
        {"a.pdf": PDF, "b.png": PNG},
        {"b.png": PNG + b"new"},
        {},
    ]
    for files in uploads:
        folder = write_files(course.add_submission("ada"), files)
        grade(course)
        shutil.rmtree(folder)
    result = course.result("ada")
    assert attachments_of(course.out, result) == {"a.pdf": PDF, "b.png": PNG + b"new"}
    assert "earlier submission" in result.remarks[0]


def test_a_link_is_not_followed(course: Course) -> None:
    secret = write_files(course.root, {"secret": FILLED}) / "secret"
    folder = write_files(course.root / "ada", {"ring.c": GOOD})
    (folder / "answers.md").symlink_to(secret)
    link = tarfile.TarInfo("answers.md")
    link.type, link.linkname = tarfile.SYMTYPE, str(secret)
    for place in (folder, tarred(course.root / "ada.tgz", link, ("ring.c", GOOD))):
        assert read(course, place).answers is None


def test_corrupt_answers_do_not_spoil_an_archive(course: Course) -> None:
    data = bytearray(zip_of({"answers.md": FILLED, "ring.c": GOOD}))
    data[data.index(b"answers.md") + 20] ^= 0xFF
    place = write_files(course.root, {"ada.zip": bytes(data)}) / "ada.zip"
    assert read(course, place).answers is None


def test_platforms_may_upload_the_answers_separately(course: Course) -> None:
    package = zip_of({"starter/ring.c": GOOD, "starter/answers.md": BLANK})
    canvas = {
        "ada_501_9001_ring.c": GOOD,
        "ada_501_9002_answers.md": OTHER,
        "ada_501_9007_answers-1.md": FILLED,
        "bo_502_9003_answers.md": FILLED,
        "bo_502_9004_lab1.zip": package,
    }
    blackboard = {
        "Lab 1_ada_attempt_2026-09-30-10-00-00_ring.c": GOOD,
        "Lab 1_ada_attempt_2026-09-30-10-00-00_answers.md": OTHER,
        "Lab 1_ada_attempt_2026-09-30-11-00-00_answers.md": FILLED,
    }
    for name, files in (("canvas", canvas), ("blackboard", blackboard)):
        for source in find_submissions(
            write_files(course.root / name, files), PLATFORMS
        ).sources:
            submission = read_submission(source, course.lab)
            assert (submission.hash, submission.answers) == (HASH, FILLED)


def test_new_answers_are_stored_without_a_regrade(course: Course) -> None:
    file = course.add_submission("ada") / "answers.md"
    grade(course)
    first = course.result("ada")
    assert stored(course) is None and "answers" not in first.json()
    for text in (OTHER, FILLED.replace(b"\n", b"\r\n")):
        file.write_bytes(text)
        grade(course)
        assert stored(course) == text.decode().replace("\r", "")
        assert course.result("ada").summary() == first.summary()


@pytest.mark.parametrize(
    "blank",
    [None, BLANK, b"", b"\xef\xbb\xbf \r\n"],
    ids=["missing", "form", "empty", "whitespace"],
)
def test_answers_survive_a_resubmission_without_them(
    course: Course, blank: bytes | None
) -> None:
    file = course.add_submission("ada") / "answers.md"
    file.write_bytes(FILLED)
    grade(course)
    file.unlink()
    if blank is not None:
        file.write_bytes(blank)
    course.add_submission("ada", "Ring.Finds fail")
    grade(course)
    assert stored(course) == FILLED.decode()
    assert "previous submission" in (course.out / "students/ada.html").read_text()


def test_answers_do_not_need_the_download(course: Course) -> None:
    write_files(course.add_submission("ada"), {"answers.md": FILLED, "plot.png": PNG})
    grade(course)
    shutil.rmtree(course.submissions)
    change_the_tests(course)
    assert call(course, "regrade") == 0
    other = course.out.rename(course.root / "other")
    assert call(course, "collect", f"--add={other}") == 0
    assert call(course, "extract", "ada") == 0
    assert (course.out / "extracted/ada/answers.md").read_bytes() == FILLED
    assert (course.out / "extracted/ada/plot.png").read_bytes() == PNG
    (course.out / "files" / course.result("ada").answers).write_text("damaged")
    with pytest.raises(StoreError, match="grade the download again"):
        stored(course)


def test_a_refused_submission_keeps_its_answers(course: Course) -> None:
    write_files(course.submissions, {"ada/answers.md": FILLED})
    grade(course, status=1)
    assert course.result("ada").status == "refused"
    assert stored(course) == FILLED.decode()


def test_answers_uploaded_alone_survive_the_next_upload_of_code(course: Course) -> None:
    folder = course.add_submission("ada", "Ring.Finds fail")
    grade(course)
    (folder / "ring.c").unlink()
    (folder / "answers.md").write_bytes(FILLED)
    grade(course, status=1)
    (folder / "answers.md").unlink()
    (folder / "ring.c").write_text("fixed")
    grade(course)
    assert course.result("ada").score == 70
    assert stored(course) == FILLED.decode()
