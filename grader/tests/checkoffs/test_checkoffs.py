"""Tests the checkoffs command on graded classes, with the real kit, judges and sandbox.
The keys are checked against builds and runs that do not involve the grader."""

import html
import json
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest

from grader.checkoffs import candidates, class_sheets, folder, printouts, records
from grader.common.paths import IMPLICIT_COURSE
from grader.platforms.registry import PLATFORMS
from grader.results.statuses import Kind
from grader.run.judge_process import Judge
from grader.scores import class_results
from grader.tests.support.real_commands import SECRET, grade, run
from labs.course import starter
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import lab_of
from labs.course.merged_source import inline_headers, whole
from labs.course.starter import starter_of
from labs.course.syllabus import Syllabus, chosen
from labs.framework.checkoff_questions import questions, runner
from labs.framework.checkoff_questions.ranking import Candidate
from labs.framework.checkoff_questions.runner import Runner
from labs.framework.checkoff_questions.statements import functions
from tests import builds
from tests.support import write_files
from tests.thorough import is_thorough

# Grade the class only once.
pytestmark = [pytest.mark.thorough, pytest.mark.xdist_group("checkoffs")]
BUILD = ROOT / "build"
ALTERNATIVES = ROOT / "tests/solutions/alternatives"
MARKUP = "</pre><script>alert(1)</script>"
ROSTER = f"""\
Student,ID,SIS User ID,SIS Login ID,Section,Lab 1 (1)
    Points Possible,,,,,100
"Zz Absent {MARKUP}",1,s1,absent,Thu,
"Bb Broken",4,s4,broken,Tue,
"Aa Naive",2,s2,naive,Thu,
"Student, Test",3,,0a1b,A,
"""


def partial_solution() -> str:
    """Returns a ring.c in which only part A is implemented."""
    text = starter.partly_solved(lab_of("lab1"), "ring.c", "A")
    text += (ROOT / "solution/provided/ring_support.c").read_text("utf-8")
    return inline_headers(text, ROOT / "solution/provided", str)


def with_markup(text: str) -> str:
    """Appends a hostile comment to every short statement."""
    return re.sub(r"(?m)^(.{1,50};)$", f"\\1 // {MARKUP}\x1b[2J", text)


def contents(root: Path) -> dict[str, bytes]:
    paths = (path for path in root.rglob("*") if path.is_file())
    return {str(path.relative_to(root)): path.read_bytes() for path in paths}


def page(place: Path, name: str) -> str:
    return (place / "out/checkoffs" / f"{name}.html").read_text("utf-8")


def text_of(markup: str) -> str:
    return html.unescape(re.sub(r"<[^>]*>", "", markup))


@pytest.fixture(scope="module")
def graded(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A graded class of lab 1, with its sheets."""
    place = tmp_path_factory.mktemp("checkoffs")
    naive = (ALTERNATIVES / "lab1-naive/ring.c").read_text("utf-8")
    files = {
        "naive/ring.c": naive,
        "markup/ring.c": with_markup(whole("ring.c")),
        "partial/ring.c": partial_solution(),
        "broken/ring.c": naive + "this is not C\n",
        "refused/notes.txt": "I ran out of time.\n",
        "starter/ring.c": starter_of(lab_of("lab1"), "ring.c"),
    }
    (place / "roster.csv").write_text(ROSTER, "utf-8")
    grade("lab1", place, files, f"--roster={place / 'roster.csv'}", "--seed=0x1")
    before = contents(place / "out")
    assert run("checkoffs", "lab1", place) == 0
    after = contents(place / "out")
    assert {n: after[n] for n in after if not n.startswith("checkoffs/")} == before
    return place


@pytest.fixture
def place(graded: Path, tmp_path: Path) -> Path:
    """A copy of the class that a test may change."""
    return Path(shutil.copytree(graded, tmp_path / "class"))


def articles(place: Path, name: str) -> list[str]:
    """Returns the pages in a file, without their notices."""
    text = re.sub(r'\n<p class="notice">.*', "", page(place, name))
    return re.findall(r"(?s)<article.*?</article>", text)


def scenarios(place: Path) -> set[str]:
    return set(re.findall(r"· (\w+)-\w+</span>", page(place, "sheets")))


def outdated(place: Path) -> str:
    lab, out = lab_of("lab1"), place / "out"
    stored = [class_results.read_lab(IMPLICIT_COURSE, lab, out, PLATFORMS)]
    return "".join(records.outdated_warnings(stored))


def keep_only(place: Path, *students: str) -> None:
    """Deletes all sheets, and the results of the other students."""
    shutil.rmtree(place / "out/checkoffs")
    for path in (place / "out/results").iterdir():
        if path.stem not in students:
            path.unlink()


# ---- Independent runs ----


def build_host(lab: Lab, source: Path, out: Path) -> Path:
    names = [source / name for name in lab.files]
    names += [BUILD / "reference" / f"{name[:-2]}.o" for name in lab.needs]
    built = builds.build_host(lab.id, names, out)
    assert built.returncode == 0, built.stderr
    return out / "host"


def judge(lab: Lab, host: Path, command: str) -> dict[str, Any]:
    """Runs the test that a make command selects, and returns its verdict."""
    flags = {"T": "--gtest_filter", "SEED": "--seed", "CASE": "--case"}
    results = host.with_name("results")
    results.unlink(missing_ok=True)
    subprocess.run(
        [
            BUILD / f"judge/{lab.id}-public",
            *(f"--host={host}", f"--lab={lab.path}", f"--results={results}"),
            *("--quiet", "--shrink-s=0"),
            *(f"{flags[k]}={v}" for k, v in re.findall(r"(\w+)=(\S+)", command)),
        ],
        cwd=host.parent,
        check=False,
    )
    return json.loads(results.read_text("utf-8"))


def check_key(lab: Lab, place: Path, student: str, work: Path) -> str:
    """Checks the predictions and the missing lines in a student's key. Returns the
    name of the test."""
    source = Path(shutil.copytree(place / "in" / student, work / "source"))
    sheet, key = page(place, f"sheets/{student}"), page(place, f"keys/{student}")
    host = build_host(lab, source, work / "host")

    own = Runner(lab, BUILD / "judge", [f"--host={host}"], work)
    seed = folder.sheet_seed(SECRET, lab.id, student, 0, 0)
    has_run = lab.id in ("lab2", "lab3", "lab4")
    assert ("The flaw: " in sheet) == ("The flaw: " in key) == has_run
    assert ("The shop <span>" in sheet) == (lab.id == "lab5")
    drawn = questions.draw(lab, seed, own, None, 2 - has_run)
    answers = map(text_of, re.findall(r'<p class="answer">(.*?)</p>', key))
    assert list(answers) == [" ".join(q.prediction.answer.split()) for q in drawn]

    (file,) = re.findall(r"<h2>3\. .* in (\w+\.c)\? ", sheet)
    lines = (source / file).read_text("utf-8").split("\n")
    marked = text_of("".join(re.findall(r"<mark>(.*?)</mark>", key)))
    shown, complete = (re.findall(r"(?s)<pre>(.*?)</pre>", p)[0] for p in (sheet, key))
    assert re.sub(r"<mark>.*\n", "", shown) == re.sub(r"<mark>.*\n", "", complete)
    assert marked not in text_of(re.findall("<mark>.*", shown)[0])
    assert "/*" not in shown and "//" not in shown and "Result: " in sheet
    first = int(re.findall(r"marked code \(line (\d+)", key)[0]) - 1
    pattern = r"(?:\s|//.*|/\*[^/]*/)*".join(map(re.escape, "".join(marked.split())))
    stub = "return 0;" if "missing expression" in shown else ";"
    lines[first:] = [re.sub(pattern, stub, "\n".join(lines[first:]), count=1)]
    (command,) = re.findall(r"(?s)\nAgain +(make test-.*?)</pre>", key)
    verdict = judge(lab, host, command)
    assert verdict["verdict"] == "passed"
    (source / file).write_text("\n".join(lines), "utf-8")
    assert (
        judge(lab, build_host(lab, source, work / "host"), command)["verdict"]
        == "failed"
    )

    test = lab.by_name[verdict["test"]]
    assert test.name in key and test.name not in sheet
    assert test.suite == "public" and not test.robustness
    assert "Rule  " in key and "\nSeen  " in key
    return test.name


@pytest.mark.parametrize("student", ["naive", "markup", "partial"])
def test_a_key_agrees_with_an_independent_run(
    graded: Path, student: str, tmp_path: Path
) -> None:
    lab = lab_of("lab1")
    test = check_key(lab, graded, student, tmp_path)
    assert student != "partial" or lab.by_name[test].part == "A"


OTHER_LABS = [
    ("lab2-list", "full"),
    ("lab5-sparse", "core"),
    ("lab3-lists", "core"),
    ("lab4-ordered", "core"),
]


@pytest.mark.parametrize("name, track", OTHER_LABS if is_thorough() else OTHER_LABS[:1])
def test_keys_of_the_other_labs(name: str, track: str, tmp_path: Path) -> None:
    lab = chosen(lab_of(name), Syllabus(track))
    paths = {file: ALTERNATIVES / name / file for file in lab.files}
    files = {
        f"student/{file}": path.read_text("utf-8") if path.exists() else whole(file)
        for file, path in paths.items()
    }
    grade(lab.id, tmp_path, files, f"--track={track}", "--seed=0x1")
    assert run("checkoffs", lab.id, tmp_path) == 0
    check_key(lab, tmp_path, "student", tmp_path)


# ---- The class ----


@pytest.mark.parametrize(
    "student, reason",
    [
        ("broken", "the submission does not build"),
        ("refused", "the submission was refused"),
        ("starter", "the submission is the unmodified starter"),
        ("absent", "there is no submission"),
    ],
)
def test_a_student_without_working_code_gets_only_scenarios(
    graded: Path, student: str, reason: str
) -> None:
    for kind in ("sheets", "keys"):
        text = page(graded, f"{kind}/{student}")
        assert f"based on the reference solution, because {reason}" in text
        assert text.count('<section class="prediction">') == 3 and "<pre>" not in text


def test_the_class_pages_are_grouped_by_section_and_distinct(graded: Path) -> None:
    for kind in ("sheets", "keys"):
        names = re.findall(r"<h1>(.*?)</h1>", page(graded, kind))
        assert len(names) == 7 and names[3:] == sorted(names[3:])  # not on the roster
        assert re.findall(r"Login: (\w+) · Section: (\w+)", page(graded, kind)) == [
            ("absent", "Thu"),
            ("naive", "Thu"),
            ("broken", "Tue"),
        ]
    assert len(scenarios(graded)) == 7


def test_names_and_code_stay_text(graded: Path) -> None:
    assert MARKUP in text_of(page(graded, "sheets/absent"))
    for data in contents(graded / "out/checkoffs").values():
        assert b"<script" not in data and b"\x1b" not in data


def test_every_attempt_survives_later_runs(place: Path) -> None:
    before = contents(place / "out/checkoffs")
    assert run("checkoffs", "lab1", place, "--only=Aa Naive") == 0
    assert contents(place / "out/checkoffs") == before
    for seed in (2, 3):
        assert run("checkoffs", "lab1", place, "--only=broken", f"--seed={seed}") == 0
    after = contents(place / "out/checkoffs")
    assert before.items() < after.items()
    assert run("checkoffs", "lab1", place) == 0
    del after["keys.html"]
    assert after.items() < contents(place / "out/checkoffs").items()
    assert len(set(articles(place, "keys"))) == 7 + 2


def test_keys_survive_a_kit_update_and_a_dropped_student(
    place: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    keys = set(articles(place, "keys"))
    monkeypatch.setitem(questions.TOPICS, "lab1", questions.TOPICS["lab1"][:1])
    (place / "out/results/markup.json").unlink()
    assert run("checkoffs", "lab1", place) == 0
    assert set(articles(place, "keys")) == keys and len(articles(place, "sheets")) == 6
    assert printouts.FORMER in page(place, "keys/markup")


@pytest.mark.parametrize(
    "student, upload", [("broken", "broken/ring.c"), ("absent", "zz_1_9001_ring.c")]
)
def test_a_new_submission_adds_a_sheet_and_flags_the_old_key(
    place: Path, student: str, upload: str, capsys: pytest.CaptureFixture[str]
) -> None:
    keys = set(articles(place, "keys"))
    assert not outdated(place)
    shutil.rmtree(place / "in")
    grade("lab1", place, {upload: "still not C\n"})
    assert student in outdated(place).lower() and "Naive" not in outdated(place)
    assert run("checkoffs", "lab1", place) == 0
    assert "New sheets to print" in capsys.readouterr().out
    assert keys < set(articles(place, "keys")) and len(articles(place, "sheets")) == 7
    assert text_of(page(place, "keys")).count(printouts.OUTDATED) == 1
    assert printouts.OUTDATED in text_of(page(place, f"keys/{student}"))
    assert not outdated(place)


def test_an_interrupted_run_resumes(
    place: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def interrupt(line: str) -> None:
        if line.startswith("[2/3]"):
            raise KeyboardInterrupt

    keep_only(place, "broken")
    with monkeypatch.context() as patch:
        patch.setattr(class_sheets, "report_progress", interrupt)
        assert run("checkoffs", "lab1", place) != 0
    assert run("checkoffs", "lab1", place) == 0
    assert "Keeping 2 existing sheets" in capsys.readouterr().out
    assert len(scenarios(place)) == 3


def test_copies_of_a_course_draw_identical_sheets(place: Path) -> None:
    keep_only(place, "naive")
    (place / "out" / folder.SECRET).rename(place / folder.SECRET)
    clone = Path(shutil.copytree(place, place.with_name("clone")))
    assert run("checkoffs", "lab1", place, "--jobs=1") == 0
    assert run("checkoffs", "lab1", clone, "--jobs=2") == 0
    assert contents(place / "out") == contents(clone / "out")
    assert folder.secret(place / "out", "lab1") != folder.secret(place / "out", "lab2")


def test_merging_copies_sheets_unless_the_secrets_differ(place: Path) -> None:
    theirs, new, used = place / "out", place / "new", place / "used"
    assert folder.merge(new, theirs, "lab1") == []
    assert folder.secret(new, "lab1") == SECRET
    assert contents(new / "checkoffs") == contents(theirs / "checkoffs")
    folder.secret(used, "lab1")
    before = contents(used)
    assert "different secret" in folder.merge(used, theirs, "lab1")[0]
    assert contents(used) == before


def test_pages_of_an_earlier_release_are_backed_up(place: Path) -> None:
    keep_only(place, "broken")
    root = place / "out/checkoffs"
    old = {"keys.html": b"first attempt", "keys/broken.html": b"second attempt"}
    write_files(root, {**old, ".fingerprints.json": b"{}"})
    for _ in range(2):
        assert run("checkoffs", "lab1", place) == 0
        assert list(map(contents, root.glob("earlier-*"))) == [old]


def test_a_stored_page_keeps_its_earlier_style(place: Path) -> None:
    (path,) = (place / "out" / records.RECORDS).glob("broken.*")
    record = json.loads(path.read_bytes()) | {"sheet": "<article>old</article>"}
    del record["points"]
    path.write_text(json.dumps(record))
    assert run("checkoffs", "lab1", place) == 0
    text = page(place, "sheets")
    assert record["sheet"] in text and printouts.EARLIER_STYLE.read_text() in text


def test_changed_points_affect_only_new_sheets(
    place: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    write_files(place / "out", {"marks/ta.toml": b"[checkoff]\npoints = 12"})
    next((place / "out" / records.RECORDS).glob("absent.*")).unlink()
    assert run("checkoffs", "lab1", place) == 0
    assert "40 points instead of 12" in capsys.readouterr().out
    assert "Total: of 40" in text_of(page(place, "keys/naive"))
    for text in (page(place, "sheets/absent"), page(place, "keys/absent")):
        assert re.findall(r"<span>(\S+) points", text) == ["4.8", "4.8", "2.4"]
        assert "Total: of 12" in text_of(text)


def test_a_damaged_record_changes_nothing(
    place: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    min((place / "out" / records.RECORDS).iterdir()).write_text("{")
    before = contents(place / "out")
    assert run("checkoffs", "lab1", place) != 0
    assert "restore it" in capsys.readouterr().err
    assert contents(place / "out") == before


def test_the_questions_depend_on_a_random_secret(place: Path) -> None:
    pages = {page(place, "sheets/absent")}
    for _ in range(2):
        (place / "out" / folder.SECRET).unlink()
        shutil.rmtree(place / "out/checkoffs")
        assert run("checkoffs", "lab1", place, "--only=absent") == 0
        pages.add(page(place, "sheets/absent"))
    assert len(pages) == 3


def test_a_duplicate_sheet_is_redrawn(
    place: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(folder, "sheet_seed", lambda *arguments: arguments[-1])
    keep_only(place, "broken")
    for word in ("--only=naive", "--jobs=1"):
        assert run("checkoffs", "lab1", place, word) == 0
    assert len(scenarios(place)) == 3


def test_a_damaged_stored_file_affects_only_its_student(
    place: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    keep_only(place, "partial")
    (place / "out/files").rename(place / "files")
    assert run("checkoffs", "lab1", place) == 1
    assert "grade the download again" in capsys.readouterr().out
    assert "could not be run" in page(place, "sheets/partial")
    assert page(place, "sheets").count("<article") == 4
    (place / "files").rename(place / "out/files")
    assert run("checkoffs", "lab1", place) == 0
    assert "could not be run" not in page(place, "sheets")


@pytest.mark.parametrize(
    "word, message",
    [
        ("--only=nobody", "there is no student 'nobody'"),
        ("--seed=soon", "the seed must be an integer"),
        ("--jobs=0", "must be at least 1"),
    ],
)
def test_bad_options_change_nothing(
    place: Path, word: str, message: str, capsys: pytest.CaptureFixture[str]
) -> None:
    before = contents(place / "out")
    assert run("checkoffs", "lab1", place, word) == 2
    assert message in capsys.readouterr().err
    assert contents(place / "out") == before


# ---- Code that hangs or crashes ----


def test_code_that_hangs_does_not_stop_the_class(
    place: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(runner, "TIMEOUT_S", 3)
    keep_only(place, "broken")
    text, count = re.subn(
        r"(?m)^(int ring_open\([^{]*\{)", r"\1 for (;;) {}", whole("ring.c")
    )
    assert count == 1
    shutil.rmtree(place / "in")
    grade("lab1", place, {"hangs/ring.c": text}, "--", "-k", "RingPosition")
    assert run("checkoffs", "lab1", place, "--jobs=1") == 0
    assert "did not finish" in page(place, "keys/hangs")
    assert page(place, "sheets").count("<section") == 4 * 3


EXTRA = """
static int settle(int n)
{
    int value = 0, *pointer = NULL, unused = 0;
    unused++;
    pointer = &value;
    while (n > 0) {
        n--;
    }
    value += 1;
    return *pointer + unused * 0;
}
"""


@pytest.mark.parametrize(
    "lines, expected",
    [
        (["n--;", "pointer = &value;", "value += 1;"], "value += 1;"),
        (["unused++;", "pointer = &value;"], "pointer = &amp;value;"),
        (["unused++;"], None),
    ],
    ids=["wrong-result", "crash", "nothing"],
)
def test_the_search_prefers_a_wrong_result_and_skips_a_hang(
    settling: Path, lines: list[str], expected: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    source = (settling / "in/student/ring.c").read_bytes()
    (function,) = (each for each in functions(source) if each.name == "settle")
    by_text = {"".join(each.tokens): each for each in function.statements}
    order = [
        Candidate("ring.c", function, by_text[line.replace(" ", "")]) for line in lines
    ]
    monkeypatch.setattr(candidates, "ranked", lambda *_: order)
    kinds: set[Kind] = set()
    stop = Judge.stop

    def record_and_stop(judge: Judge) -> None:
        kinds.update(outcome.kind for outcome in judge.outcomes.values())
        stop(judge)

    monkeypatch.setattr(Judge, "stop", record_and_stop)
    shutil.rmtree(settling / "out/checkoffs", ignore_errors=True)
    assert run("checkoffs", "lab1", settling) == 0
    key = page(settling, "keys/student")
    marked = re.findall(r"<mark> *(.*?)</mark>", key)
    assert marked == ([expected] if expected else [])
    assert key.count("<section") == 3
    assert Kind.HANG not in kinds  # the search did not wait for the judge's timeout


@pytest.fixture(scope="module")
def settling(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A class with one student, whose ring_open depends on the function in EXTRA."""
    place = tmp_path_factory.mktemp("settling")
    call = r"\1 if (settle(1) != 1) return DYN_EINVAL;"
    text = re.sub(r"(?m)^(int ring_open\([^{]*\{)", call, whole("ring.c"))
    grade("lab1", place, {"student/ring.c": f"#include <stddef.h>\n{EXTRA}{text}"})
    return place
