"""Tests unmodified downloads from each course platform."""

import re
import shutil
import zipfile
from pathlib import Path

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from grader.common.errors import GraderError
from grader.common.students import Source
from grader.intake.downloads import TEXT_ONLY
from grader.intake.find_submissions import find_submissions
from grader.intake.read_submission import read_submission
from grader.platforms.gradescope.download import METADATA
from grader.platforms.registry import PLATFORMS
from grader.tests.intake.downloads import GOOD, both_forms
from grader.tests.support.course import Course
from grader.tests.support.packing import zip_of
from tests.support import write_files


def found(place: Path) -> dict[str, Source]:
    sources = {s.student.file: s for s in find_submissions(place, PLATFORMS).sources}
    assert len(sources) == len(find_submissions(place, PLATFORMS).sources)
    return sources


def ring(course: Course, source: Source) -> bytes | str | None:
    """Returns the contents of the selected ring.c, or the refusal message."""
    submission = read_submission(source, course.lab)
    return submission.refusal or submission.files["ring.c"]


CANVAS = {
    "okoroada_LATE_501_9001_ring.c": GOOD,
    "lindqvistbo_502_9002_ring-1.c": b"int bo;",
    "núñezjosé_503_9003_lab1.zip": zip_of({"ring.c": b"int jose;"}),
    "_504_9004_Ring (1).c": b"int nameless;",
    "scottdana_505_9005_ring.c": b"int old;",
    "scottdana_505_9017_ring-1.c": b"int dana;",
    "scottdana_505_9006_notes.txt": b"I am done.",
    "wangli_506_text.html": b"typed, not handed in",
    "leemin_507_9007_notes.txt": b"I am not done.",
    "anon_x7Yq2_9008_ring.c": b"int anon;",
}


def test_canvas_download(course: Course) -> None:
    place = write_files(course.submissions, CANVAS)
    (place / "roster.csv").write_text("")
    archive = course.root / "submissions.zip"
    with zipfile.ZipFile(archive, "w") as file:
        for name, data in CANVAS.items():
            file.writestr(name, data)
    alone = write_files(
        course.root / "alone", {"submissions (1).zip": archive.read_bytes()}
    )
    for each in (place, archive, alone):
        assert find_submissions(each, PLATFORMS).description == "Canvas download"
        sources = found(each)
        assert {file: ring(course, s) for file, s in sources.items()} == {
            "canvas-501": GOOD,
            "canvas-502": b"int bo;",
            "canvas-503": b"int jose;",
            "canvas-504": b"int nameless;",
            "canvas-505": b"int dana;",
            "canvas-506": TEXT_ONLY,
            "canvas-507": "ring.c is missing. Submit ring.c at the top level or in a "
            "single folder, even if unfinished, together with any files that you split "
            "off. The submission contains only 'notes.txt'.",
            "canvas-anon-x7Yq2": b"int anon;",
        }
        ada = sources["canvas-501"].student
        assert (ada.name, ada.canvas, ada.id, ada.login) == ("okoroada", "501", "", "")


def test_the_newest_upload_counts(course: Course) -> None:
    """An archive may supersede a file, and a file may supersede an archive."""
    place = write_files(
        course.submissions,
        {
            "a_1_100_ring.c": b"int old;",
            "a_1_101_lab1.zip": zip_of({"ring.c": b"int new;"}),
            "b_2_102_lab1.zip": zip_of({"ring.c": b"int old;"}),
            "b_2_103_ring.c": b"int new;",
        },
    )
    for source in found(place).values():
        assert ring(course, source) == b"int new;"


def test_two_browser_numbered_versions_are_ambiguous(
    course: Course,
) -> None:
    """The suffix "-1" that Canvas adds shows which file is newer, but the suffix "(1)"
    that a browser adds does not."""
    place = write_files(
        course.submissions,
        {"a_1_100_ring (1).c": b"int one;", "a_1_101_ring (2).c": b"int two;"},
    )
    (source,) = found(place).values()
    assert "differ, and any of them could be ring.c" in str(ring(course, source))


def test_stray_files_do_not_prevent_platform_detection(course: Course) -> None:
    place = write_files(
        course.submissions, {**CANVAS, "zoe/ring.c": GOOD, "ring_tom.c": GOOD}
    )
    assert (
        find_submissions(place, PLATFORMS).description
        == "Canvas download, plus 2 with other names"
    )
    sources = found(place)
    assert {"canvas-501", "zoe", "tom"} <= set(sources)
    assert ring(course, sources["tom"]) == GOOD


def test_a_file_name_cannot_impersonate_another_student(course: Course) -> None:
    """Students control their display names and the names of their files."""
    class_ = {f"{name}/ring.c": GOOD for name in ("ann", "bob", "eve")}
    place = write_files(course.submissions, {**class_, "x_501_9001_ring.c": GOOD})
    assert all(not source.student.canvas for source in found(place).values())
    claims = {
        "okoroada_501_900001_ring.c": GOOD,
        "evil_506_900002_ring_501_3_ring.c": b"int a;",  # another ID in the file name
        "x_501_4_507_900003_ring.c": b"int b;",  # another ID in the display name
        "x_501_900009_508_900004_ring.c": b"int c;",
        "canvas-501/ring.c": b"int d;",
    }
    sources = found(write_files(course.root / "claims", claims))
    assert ring(course, sources.pop("canvas-501")) == GOOD
    assert ring(course, sources.pop("canvas-506")) == b"int a;"
    assert ring(course, sources.pop("canvas-507")) == b"int b;"
    answers = [str(ring(course, source)) for source in sources.values()]
    assert len(answers) == 2 and any("user 501 or 508" in each for each in answers)


def test_an_archive_next_to_its_unpacked_folder(course: Course) -> None:
    for stem, name in (("bea", "bea"), ("cat_7_100_lab1", "canvas-7")):
        place = course.root / name
        write_files(
            place, {f"{stem}.zip": zip_of({"ring.c": GOOD}), f"{stem}/ring.c": GOOD}
        )
        (source,) = found(place).values()
        assert source.student.file == name and ring(course, source) == GOOD
        write_files(place, {f"{stem}/ring.c": b"int other;"})
        (source,) = found(place).values()
        answer = str(ring(course, source))
        assert "they differ" in answer and f"'{stem}.zip'" in answer


MOODLE = {
    "Anna Berg_41201_assignsubmission_file_/ring.c": GOOD,
    "Ben Okafor_41202_assignsubmission_file_/lab1.zip": zip_of({"ring.c": GOOD}),
    "Ben Okafor_41202_assignsubmission_onlinetext_/onlinetext.html": b"typed",
    "Li Wang_41203_assignsubmission_file_/ring.c": b"int one;",
    "Li Wang_41204_assignsubmission_file_/lab 1/ring.c": b"int two;",
    "Zoe_41205_assignsubmission_onlinetext_/onlinetext.html": b"typed",
}


def test_moodle_export(course: Course) -> None:
    folders = write_files(course.root / "folders", MOODLE)
    flat = {
        name.replace("_/", "_").replace("lab 1/", ""): data
        for name, data in MOODLE.items()
    }
    prefixes = write_files(course.root / "prefixes", flat)
    archive = course.root / "CS 451-Lab 1-77.zip"
    archive.write_bytes(zip_of(MOODLE))
    for place in (folders, prefixes, archive):
        assert find_submissions(place, PLATFORMS).description == "Moodle export"
        by_name = {s.student.name: s for s in found(place).values()}
        assert set(by_name) == {"Anna Berg", "Ben Okafor", "Li Wang", "Zoe"}
        assert ring(course, by_name["Zoe"]) == TEXT_ONLY
        assert ring(course, by_name["Ben Okafor"]) == GOOD
        both = [s for s in found(place).values() if s.student.name == "Li Wang"]
        assert {ring(course, s) for s in both} == {b"int one;", b"int two;"}
    assert set(found(folders)) == {f"moodle-{n}" for n in range(41201, 41206)}


def test_blackboard_download(course: Course) -> None:
    """The underscores and digits in these names must not be mistaken for Canvas's."""
    old, new = (f"Lab_1_j_doe_attempt_2026-09-{day}-10-00-00" for day in (29, 30))
    typed = "Lab_1_2073100_attempt_2026-09-30-11-00-00"
    files = {
        f"{old}.txt": b"Name: Jo Doe (j_doe)\r\nAssignment: Lab_1\r\n",
        f"{old}_ring.c": b"int old;",
        f"{old}_ring_walk.c": b"int stale;",
        f"{new}.txt": b"Name: Jo Doe (j_doe)\r\nAssignment: Lab_1\r\n",
        f"{new}_lab1.zip": zip_of({"ring.c": GOOD}),
        f"{typed}.txt": b"",
        f"{typed.replace('100', '101')}_{new}_ring.c": b"",
    }
    for place in both_forms(course, files):
        assert find_submissions(place, PLATFORMS).description == "Blackboard download"
        sources = found(place)
        assert set(sources) == {"j_doe", "2073100", "2073101"}
        jo = sources["j_doe"]
        assert read_submission(jo, course.lab).files == {"ring.c": GOOD}
        assert (jo.student.name, jo.receipt.time) == ("Jo Doe", "2026-09-30T10:00:00")
        assert ring(course, sources["2073100"]) == TEXT_ONLY


@pytest.mark.parametrize("separator", ["/", " - "])
def test_brightspace_download(course: Course, separator: str) -> None:
    attempts = {
        "52113-61007 - Milo Arden - Sep 30, 2026 1148 PM": b"int old;",
        "52113-61007 - Milo Arden - Oct 2, 2026 12:14 AM": b"int old;",
        "52113-61007 - Milo Arden - Oct 2, 2026 914 AM": GOOD,
        "52114-61007 - Milo Arden - 2 October, 2026 12:05 PM": b"int namesake;",
    }
    files = {f"{name}{separator}ring.c": data for name, data in attempts.items()}
    for place in both_forms(course, {**files, "index.html": b""}):
        assert find_submissions(place, PLATFORMS).description == "Brightspace download"
        assert {(s.receipt.time, ring(course, s)) for s in found(place).values()} == {
            ("2026-10-02T09:14:00", GOOD),
            ("2026-10-02T12:05:00", b"int namesake;"),
        }


def test_attempts_with_unreadable_dates_are_not_guessed(course: Course) -> None:
    files = {f"1-2 - Milo - Okt {day}, 2026 914/ring.c": GOOD for day in (9, 10)}
    (source,) = found(write_files(course.submissions, files)).values()
    assert "their dates cannot be read" in str(ring(course, source))


SAKAI = {
    "Lab 1/grades.csv": b"",
    "Lab 1/Berg, Anna(aberg)/Submission attachment(s)/ring.c": GOOD,
    "Lab 1/Berg, Anna(aberg)/Feedback Attachment(s)/ring.c": b"int corrected;",
    "Lab 1/Wang, Li(lw)/Wang, Li(lw)_submissionText.html": b"typed",
    "Lab 1/Sato, Yui(ys)/timestamp.txt": b"",
}
ILIAS = {
    "Lab 1/Abgaben/Berg_Anna_aberg_4711/ring.c": GOOD,
    "Lab 1/Abgaben/Team 7/Wang_Li_lw_4712/ring.c": b"int team;",
}


@pytest.mark.parametrize(
    "files, title, other",
    [
        (SAKAI, "Sakai", ("", TEXT_ONLY)),
        (
            {n.replace(")/", ")_"): d for n, d in SAKAI.items()},
            "Sakai",
            ("", TEXT_ONLY),
        ),
        (ILIAS, "ILIAS", ("Team 7", b"int team;")),
    ],
)
def test_nested_downloads(
    course: Course, files: dict[str, bytes], title: str, other: tuple[str, object]
) -> None:
    folder, archive = both_forms(course, files)
    for place in (folder, archive, folder / "Lab 1"):
        assert find_submissions(place, PLATFORMS).description == f"{title} download"
        students = {s.student.login: s for s in found(place).values()}
        assert set(students) == {"aberg", "lw"}
        assert students["aberg"].student.name == "Berg, Anna"
        assert ring(course, students["aberg"]) == GOOD
        assert (students["lw"].student.group, ring(course, students["lw"])) == other


def test_github_classroom_repositories(course: Course) -> None:
    def clones(place: Path, *names: str) -> set[tuple[str, str]]:
        for name in names:
            write_files(
                place / name, {".git/HEAD": b"", "starter/ring.c": name.encode()}
            )
        assert (
            find_submissions(place, PLATFORMS).description
            == "GitHub Classroom repositories"
        )
        sources = found(place)
        assert all(str(ring(course, s)).count("lab") == 1 for s in sources.values())
        return {(s.student.file, s.student.login) for s in sources.values()}

    both = {("ada", "ada"), ("bo-l", "bo-l")}
    assert clones(course.root / "x", "lab1-ring-ada", "lab1-ring-bo-l") == both
    assert clones(course.root / "lab2-submissions", "lab2-bo-l") == {("bo-l", "bo-l")}
    assert clones(course.root / "late", "lab2-ada") == {("ada", "ada")}


def test_a_roster_among_copied_repositories_is_not_a_student(course: Course) -> None:
    names = "lab1-ada/ring.c", "lab1-bo/ring.c", "roster.csv", "README.md"
    place = write_files(course.submissions, dict.fromkeys(names, GOOD))
    assert [each.student.login for each in found(place).values()] == ["ada", "bo"]


def test_loose_files_in_the_class_folder(course: Course) -> None:
    """A file may be named after the student, the lab file, or both."""
    own = b'#include "dynamo/ring.h"\n'
    place = write_files(
        course.submissions,
        {
            "ring_quinn.c": GOOD,
            "pia-ring (1).c": GOOD,
            "uma.c": own,
            "vic.tar.xz": b"no archive",
            "ring.c": GOOD,
            "README.md": b"",
            "README": b"",
        },
    )
    answers = {file: ring(course, s) for file, s in found(place).items()}
    assert answers.pop("quinn") == answers.pop("pia") == GOOD
    assert answers.pop("uma") == own
    assert "cannot be read" in str(answers.pop("vic"))
    assert "does not identify a student" in str(answers.pop("ring")) and not answers


YML = """---
submission_11:
  :submitters:
  - :name: Ada
    :email: ada@example.edu
...
--- !ruby/hash:ActiveSupport::HashWithIndifferentAccess
submission_12:
  :submitters:
  - :name: Bo
    :email: bo@example.edu
  :created_at: !ruby/object:ActiveSupport::TimeWithZone
    utc: 2024-01-31 12:00:00 Z
...
submission_13:
  :submitters:
  - :name: Cy
    :email: cy@example.edu
"""


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_an_export_with_several_yaml_documents(course: Course, encoding: str) -> None:
    place = write_files(course.submissions, {METADATA: YML.encode(encoding)})
    assert set(found(place)) == {f"{n}@example.edu" for n in ("ada", "bo", "cy")}
    (place / METADATA).write_text(YML + " x: [")
    with pytest.raises(GraderError, match="see line 19"):
        find_submissions(place, PLATFORMS)


def test_the_results_in_an_export_are_not_parsed(course: Course) -> None:
    """Invalid YAML stands in for results that would take minutes to parse."""
    junk = "    :zone: &1 [\n\n    output: '\n"
    text = (
        f"submission_1:\n  :results:\n{junk}  :history:\n  - :score: [\n{junk}"
        "  :submitters:\n  - :name: Ada\n    :sid: '7'\n  - :name: Bo\n    :sid: '8'\n"
        "  :created_at: !ruby/object:ActiveSupport::TimeWithZone\n"
        "    utc: 2024-01-31 12:00:00.5 Z\n    zone: *1\n"
    )
    for place in both_forms(course, {METADATA: text.encode(), "submission_1/a": b""}):
        assert [
            (s.student.name, s.student.group, s.receipt.time)
            for s in found(place).values()
        ] == [(n, "submission_1", "2024-01-31T12:00:00+00:00") for n in ("Ada", "Bo")]


NAMES = st.lists(
    st.sampled_from(
        [
            "ada",
            "501",
            "9001",
            "1",
            "LATE",
            "ring.c",
            "lab1.zip",
            "Li Wang",
            "é",
            "e\u0301",
        ]
        + [
            "assignsubmission",
            "file",
            "",
            "anon",
            "text.html",
            "canvas-501",
            "ring (1).c",
        ]
    ),
    min_size=1,
    max_size=5,
).map("_".join)


@given(names=st.sets(NAMES, max_size=8), folders=st.sets(NAMES, max_size=3))
@settings(max_examples=150)
def test_no_two_students_share_a_result(
    course: Course, names: set[str], folders: set[str]
) -> None:
    shutil.rmtree(course.submissions, ignore_errors=True)
    files = {name: GOOD for name in names - folders if name}
    files |= {f"{name}/ring.c": GOOD for name in folders if name}
    write_files(course.submissions, files or {"ada/ring.c": GOOD})
    try:
        sources = find_submissions(course.submissions, PLATFORMS).sources
    except GraderError:  # the folder contains only text entries
        return
    results = [source.student.file for source in sources]
    assert len(set(results)) == len(results)
    assert all(re.fullmatch(r"[A-Za-z0-9_@][A-Za-z0-9@._-]*", name) for name in results)
