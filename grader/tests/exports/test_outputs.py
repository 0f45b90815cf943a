"""Tests the grader's outputs. They must not reveal hidden tests to students, and must
escape untrusted text."""

import csv
import io
import json
import os
import re
import shutil
import stat
import xml.etree.ElementTree as xml
import zipfile
from dataclasses import replace
from html.parser import HTMLParser
from pathlib import Path
from typing import Any

import pytest

from grader.cli import autograder, examples
from grader.cli.parser import main
from grader.common.errors import GraderError, StoreError
from grader.common.students import Student
from grader.common.text import cell, cut, storable, visible
from grader.exports import gradebook, junit
from grader.platforms.gradescope import results as gradescope_results
from grader.report import diff
from grader.report.pages import (
    class_statistics,
    lab_summary,
    leaderboard,
    overview,
    report,
)
from grader.report.pages.student_page import student_page
from grader.results import result as results
from grader.results.reader import everything
from grader.results.result import Build, Measure, Need, Result, load
from grader.results.score import Scheme
from grader.results.seeds import Seeds
from grader.results.statuses import BuildStatus, Kind, Status, Verdict
from grader.run.judge_check import check_judges
from grader.run.progress import remark
from grader.scores.class_results import row
from grader.scores.entries import Entry, LabResults, Row
from grader.scores.visibility import view
from grader.tests.support.course import HIDDEN, PUBLIC, Course
from grader.tests.support.golden import GOLDEN
from grader.tests.support.sample_results import (
    graded,
    lab_results,
    raced,
    student_outputs,
)
from labs.course.lab_loader import all_labs, load_lab

EVIL = (
    "\x1b[31mred\x1b[0m \x1b]0;title\x07 <script>alert(1)</script> \x00\x08 "
    "\u202etxt ]]> {{ 7*7 }} é"
)


def _as(result: Result, file: str) -> Result:
    """Returns a copy of the result that belongs to another student."""
    return replace(result, student=Student(result.student.name, file, file))


def golden(name: str, text: str) -> None:
    """Compares the text with a golden file. Set UPDATE_GOLDEN=1 to rewrite the file."""
    path = GOLDEN / name
    if os.environ.get("UPDATE_GOLDEN"):
        GOLDEN.mkdir(exist_ok=True)
        path.write_text(text, "utf-8", newline="")
    assert text == path.read_bytes().decode("utf-8")


FAILS = {
    "Ring.Finds": "1. ring_open\n2. expected 3, was 4",
    HIDDEN[1]: f"{HIDDEN[1]}: expected value 1234567, was 7654321",
}


def test_golden_files(course: Course) -> None:
    result = graded(course.lab, FAILS)
    result.history = [graded(course.lab).summary()]
    text = json.dumps(result.json(), indent=1) + "\n"
    golden("result.json", text)
    assert results.parse(json.loads(text), Path("x")) == result
    golden(
        "results.json",
        gradescope_results.dump(
            gradescope_results.results_json(row(course.lab, result))
        ).decode(),
    )
    golden("gradebook.csv", gradebook.to_csv([lab_results(course.lab, result)]))
    golden("junit.xml", junit.to_xml([row(course.lab, result)]).decode())


@pytest.mark.parametrize("kind", ["expectation", "crash", "build", "time", "hang"])
def test_nothing_hidden_reaches_a_student(course: Course, kind: str) -> None:
    result = graded(
        course.lab,
        {
            HIDDEN[0]: "secret-value printed by the student",
            HIDDEN[1]: "secret-value",
            "Ring.Finds": f"the log names {HIDDEN[0]} and SecretlyMinimal",
        },
        kind=Kind(kind),
    )
    result.build = Build(
        BuildStatus.OK, f"note: {HIDDEN[1]} and DependsOnMembers in Concealed"
    )
    for text in student_outputs(result, course.lab):
        for word in (
            "secret-value",
            *HIDDEN,
            "SecretlyMinimal",
            "Concealed",
            "DependsOnMembers",
        ):
            assert word not in text
        assert "Hidden test 2 (part B)" in text
        if kind != "build":
            assert "Try other orders." in text
        for name in PUBLIC:  # public test names are not redacted
            assert name in text


class Tags(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.seen: list[tuple[str, dict[str, str | None]]] = []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.seen.append((tag, dict(attrs)))


def test_pages_are_inert_and_self_contained(course: Course) -> None:
    result = graded(course.lab, {"Ring.Finds": EVIL, HIDDEN[0]: EVIL}, name=EVIL)
    result.build = Build(BuildStatus.OK, EVIL)
    result.note = EVIL
    refused = replace(result, status=Status.REFUSED, note=EVIL, tests=[])
    trouble = replace(result, status=Status.INFRA_ERROR, note=EVIL)
    pages = [student_page(row(course.lab, r)) for r in (result, refused, trouble)]
    pages.append(
        overview.overview_page(
            [
                LabResults(
                    course.lab,
                    [
                        (result, trouble),
                        (_as(refused, "b"), None),
                        (_as(trouble, "c"), None),
                    ],
                )
            ]
        )
    )
    for page in pages:
        tags = Tags()
        tags.feed(page)
        assert not {t for t, _ in tags.seen} & {"script", "img", "link", "iframe"}
        assert not [a for _, attrs in tags.seen for a in attrs if a.startswith("on")]
        assert all(
            not (attrs.get("href") or "").startswith(("http", "javascript"))
            for _, attrs in tags.seen
        )
        assert not re.search("[\x00-\x08\x0b-\x1f\x7f-\x9f\u202e]", page)
        assert "7*7" in page


@pytest.mark.parametrize("highest", [0, 1, 2.5, 13, 51, 129, 1000])
def test_histogram_has_round_boundaries_and_counts_every_score(highest: float) -> None:
    bars = lab_summary.histogram([0, highest / 2, highest], highest)
    ends = [float(bar.low) for bar in bars] + [float(bars[-1].high)]
    size = ends[1]
    assert ends == [size * i for i in range(len(bars) + 1)]
    assert str(size).strip("0.")[0] in "125" and len(bars) <= lab_summary.MAX_BARS
    assert highest <= ends[-1] < highest + size or highest == 0
    assert sum(bar.count for bar in bars) == 3 and bars[-1].count >= 1


def test_spreadsheet_formulas_are_escaped(course: Course) -> None:
    names = [
        "=1+1",
        "+1",
        "-1",
        "@x",
        "\t=1",
        "\r=1",
        "\n=1",
        "＝1",
        'a"b,c',
        "\x1b[0m=2",
        "Ada",
    ]
    each = [
        _as(r, f"student-{i:02}")
        for i, r in enumerate(graded(course.lab, name=n) for n in names)
    ]
    text = gradebook.to_csv([lab_results(course.lab, *each)])
    table = list(csv.reader(io.StringIO(text, newline="")))
    assert table[0][:5] == ["Name", "User ID", "Student ID", "Login", "Section"]
    for line in table[2:]:
        assert not line[0].startswith(("=", "+", "-", "@", "\t", "\r", "\n", "＝"))
        assert line[5] == "70"
    assert ["Ada", "70"] in [[line[0], line[5]] for line in table]


def test_a_missing_grade_leaves_the_cell_empty(course: Course) -> None:
    bad = graded(course.lab)
    bad.add(replace(bad.tests[0], verdict=Verdict.INFRA_ERROR, points=0), course.lab)
    bad.settle(course.lab)
    rows = gradebook.rows([lab_results(course.lab, bad)])
    assert rows[0][5] == ""
    with pytest.raises(GraderError, match="no complete grade"):
        gradescope_results.results_json(row(course.lab, bad))


def test_gradescope_starts_with_the_build_error(course: Course) -> None:
    result = graded(course.lab, {"Ring.Finds": "wrong"})
    result.needs = [Need("old.c", "own"), Need("ring.c", "starter", log="no semicolon")]
    table = gradescope_results.results_json(row(course.lab, result), "visible")
    assert re.search("(?s)no semicolon.*Points lost.*Build log", table["output"])


def test_gradescope_limits(course: Course) -> None:
    result = graded(course.lab, {"Ring.Finds": "x" * 300_000})
    result.build = Build(BuildStatus.OK, "y" * 300_000)
    table: dict[str, Any] = gradescope_results.results_json(row(course.lab, result))
    assert all(len(t["output"]) <= 100_000 for t in table["tests"])
    assert len(table["output"]) <= 100_000
    assert table["score"] == sum(t["score"] for t in table["tests"]) == 60
    assert {t["status"] for t in table["tests"]} == {"passed", "failed"}


def test_the_lab_with_a_race_is_found(course: Course, capsys: Any) -> None:
    """Without --lab, the command picks the lab whose results have measurements."""
    found = {"lab2": graded(course.lab), "lab3": raced(course.lab, "Ada", 8, 7, "a")}
    for lab, result in found.items():
        place = course.out / lab / "results"
        place.mkdir(parents=True)
        (place / "ada.json").write_text(json.dumps(replace(result, lab=lab).json()))
    assert main(["leaderboard", f"--out={course.out}"]) == 0
    assert "99.9th percentile" in capsys.readouterr().out
    assert (course.out / "lab3/leaderboard.html").is_file()
    assert main(["leaderboard", "--lab=lab2", f"--out={course.out}/lab2"]) == 2
    assert "nothing to rank" in capsys.readouterr().err


def test_two_labs_with_open_tasks_share_a_page(course: Course, capsys: Any) -> None:
    outages = graded(course.lab, name="Ada")
    outages.tests[0].measures = (
        Measure("Answered during outages", "%", 97.39, "most"),
    )
    found = {"lab4": outages, "lab5": raced(course.lab, "Ada", 8, 7, "a")}
    for lab, result in found.items():
        place = course.out / lab / "results"
        place.mkdir(parents=True)
        (place / "ada.json").write_text(json.dumps(replace(result, lab=lab).json()))
    assert main(["leaderboard", f"--out={course.out}"]) == 0
    for text in capsys.readouterr().out, (course.out / "leaderboard.html").read_text():
        assert "97.39" in text
        assert text.index("Answered during outages") < text.index("99.9th percentile")


def test_the_class_is_ranked(course: Course) -> None:
    results = [
        raced(course.lab, "Ada", 8.5, 7000, "a"),
        raced(course.lab, "<b>Bob", 6.25, 7500, "b"),
        raced(course.lab, "Cleo", 8.5, 7400, "c"),
        graded(course.lab, name="Dan"),  # has no measurements
    ]
    unfinished = raced(course.lab, "Eve", 1, 9000, "e")
    unfinished.status = Status.PENDING
    rows = [row(course.lab, result) for result in [*results, unfinished]]
    tail, rate = leaderboard.rank(rows)
    assert [(p.rank, p.who) for p in tail.places] == [
        (1, "<b>Bob"),
        (2, "Ada"),
        (2, "Cleo"),
    ]
    assert [p.who for p in rate.places] == ["<b>Bob", "Cleo", "Ada"]
    page = leaderboard.page([tail, rate], [course.lab])
    assert "<b>Bob" not in page and "&lt;b&gt;Bob" in page
    coded = leaderboard.page(
        leaderboard.rank(rows, codes=True), [course.lab], codes=True
    )
    assert "Ada" not in coded and "a" * 12 in coded
    assert "after the word &ldquo;submission&rdquo;" in coded and "Yours" not in page
    assert f"submission\n<code>{'a' * 12}</code>" in student_page(rows[0])
    assert any("6.25" in line for line in leaderboard.text([tail]))
    assert leaderboard.rank(rows[3:4]) == []
    other = raced(course.lab, "Fay", 1, 9000, "f")
    other.seed = "0x7"  # a different seed, so the values are not comparable
    boards = leaderboard.rank([*rows, row(course.lab, other)])
    assert [(b.other_inputs, len(b.places)) for b in boards] == [
        (False, 3),
        (True, 1),
        (False, 3),
        (True, 1),
    ]


def test_measures_reach_gradescope_and_the_student(course: Course) -> None:
    result = raced(course.lab, "Ada", 8.5, 7000, "a")
    assert results.parse(result.json(), Path("x")) == result
    table = gradescope_results.results_json(row(course.lab, result))
    assert table["leaderboard"] == [
        {"name": "99.9th percentile (ms)", "value": 8.5, "order": "asc"},
        {"name": "Throughput (gets/s)", "value": 7000, "order": "desc"},
    ]
    assert "99.9th percentile: 8.50 ms" in student_page(row(course.lab, result))
    plain = gradescope_results.results_json(row(course.lab, graded(course.lab)))
    assert "leaderboard" not in plain


def test_junit_is_well_formed_xml(course: Course) -> None:
    result = graded(
        course.lab, {"Ring.Finds": EVIL, HIDDEN[0]: "\ufffe\x01"}, name=EVIL
    )
    tree = xml.fromstring(junit.to_xml([row(course.lab, result)]))
    assert len(list(tree.iter("testcase"))) == 5
    assert len(list(tree.iter("failure"))) == 2


def test_gradescope_reports_labs_that_were_not_submitted(course: Course) -> None:
    entries = (Entry(Scheme(course.lab), None), Entry(Scheme(course.lab), None))
    table = gradescope_results.results_json(Row(Student("Ada", "ada"), entries))
    assert (table["score"], table["tests"]) == (0, [])
    assert table["output"].count("No files were submitted for this lab.") == 2


def test_gradescope_package(course: Course, tmp_path: Path) -> None:
    root = tmp_path / "clone"
    for name in (
        "Makefile",
        "labs/packages.txt",
        "labs/lab1-ring/lab.toml",
        "labs/framework/runner/main.cc",
        "tests/lab1-ring/hidden_test.cc",
        "grader/cli/parser.py",
        "grader/tests/x.py",
        "solution/ring.c",
        "solution/quorum.c",
        "build/judge/lab1-public",
        "build/judge/lab1-hidden",
    ):
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(name)
    target = tmp_path / "a.zip"
    seeds = Seeds("0x0000000000000007", "key")
    programs = autograder.judges([course.lab], root / "build")
    autograder.package([course.lab], target, programs, root, {"lab1": seeds})
    with zipfile.ZipFile(target) as file:
        names = file.namelist()
        output = file.read("run_autograder").decode()
        assert f"--lab '{course.lab.id}' " in output and "--seed" not in output
        assert file.read("labs/lab1-ring/.seeds.json") == seeds.json()
        for name in ("setup.sh", "run_autograder"):
            assert file.getinfo(name).external_attr >> 16 == stat.S_IFREG | 0o755
    assert "grader/cli/parser.py" in names
    assert [n for n in names if n.endswith("/lab1-hidden")]
    private = [n for n in names if n.startswith(("solution", "tests", "grader/tests"))]
    assert private == ["solution/ring.c"]  # failed cases are replayed on the reference


def test_diff_names_students_and_tests(course: Course) -> None:
    sides = (lab_results(course.lab, graded(course.lab, f)) for f in (FAILS, None))
    ((old, new),) = diff.between(*sides).values()
    lines = list(
        diff.lines(
            {
                ("a", "Ada"): (old, new),
                ("b", "Bob"): (new, new),
                ("c", "Cyd"): (None, new),
            }
        )
    )
    assert lines[0] == "Ada: 40 -> 70  (+30)"
    assert "    Ring.Finds: 0 -> 10" in lines
    assert "Cyd: absent -> 70" in lines and lines[-1] == "2 changed, 1 unchanged."


def test_the_broken_rule_is_reported(course: Course) -> None:
    """The reported line is the rule violation, not an earlier compiler warning."""
    log = (
        "ring.c: In function 'ring_open':\n"
        "ring.c:96:1: warning: constructor priorities are reserved [-Wprio-ctor-dtor]\n"
        "   96 | {\n"
        "/tmp/ccZ3.s: Assembler messages:\n"
        "/tmp/ccZ3.s:21644: Warning: unterminated string; newline inserted\n"
        "ring.c:95: the attribute 'constructor' changes how the code is started\n"
        "ring.c: it is not built\n"
    )
    result = graded(course.lab)
    result.build = Build(BuildStatus.REFUSED, log)
    rule = "breaks a rule: ring.c:95: the attribute 'constructor' changes how the code"
    assert class_statistics.review_reasons(Entry(Scheme(course.lab), result))[
        0
    ].startswith(rule)
    assert remark(result, None).strip().startswith(rule)
    assert "Your code breaks a rule" in student_page(row(course.lab, result))


def test_the_overview_starts_with_a_summary(course: Course) -> None:
    refused = graded(course.lab)
    refused.student, refused.status = Student("bob", "bob"), Status.REFUSED
    course_results = [lab_results(course.lab, graded(course.lab), refused)]
    page = report.write_all(course_results, course.out).read_text("utf-8")
    head = " ".join(page[page.index("<header>") : page.index("</header>")].split())
    assert "2 submitted, 1 graded, <b" in head and "1 without a grade" in head
    steps = page[page.index("What to do next") : page.index("</ol>")]
    assert f"collect --lab {course.lab.path} --out {course.out} --roster" in steps


def test_only_real_commands_are_formatted_as_code(course: Course) -> None:
    out = course.root / "a,b"
    warnings = ["Canvas will make an assignment"]
    page = report.write_all(
        [lab_results(course.lab, graded(course.lab))], out, warnings
    )
    (command,) = re.findall("<code>(.*?)</code>", page.read_text("utf-8"))
    assert command.endswith(f"--out {out} --roster roster.csv")


def test_diff_omits_tests_with_unchanged_outcomes() -> None:
    """Changing point values must not make the diff list every student's tests."""
    old = diff.Grade(9, {"A.One": 4, "A.Two": 5, "A.Three": 0})
    same = diff.Grade(9, {"A.One": 5, "A.Two": 4, "A.Three": 0, "A.New": 0})
    less = diff.Grade(8, {"A.One": 5, "A.Two": 3, "A.Three": 0})
    lost = diff.Grade(4, {"A.One": 4, "A.Two": 0, "A.Three": 0, "A.New": 0})
    assert list(diff.lines({("a", "Ada"): (old, same)})) == ["0 changed, 1 unchanged."]
    assert list(diff.lines({("a", "Ada"): (old, less)}))[:2] == [
        "Ada: 9 -> 8  (-1)",
        "    the point values, adjustments or marks changed",
    ]
    assert list(diff.lines({("a", "Ada"): (old, lost)}))[1:-1] == [
        "    A.New: - -> 0",
        "    A.Two: 5 -> 0",
    ]
    refused = diff.Grade(None, {})
    assert len(list(diff.lines({("a", "Ada"): (refused, old)}))) == 2


def test_text_sanitizing() -> None:
    assert visible("a\x1b[1mb\x1b]8;;x\x07c\x00\u202e") == "abc\\x00\\u202e"
    assert visible("a\u200bnn a\u200dnn") == "a\\u200bnn a\\u200dnn"
    for whole in (
        "\u0639\u0644\u06cc\u200c\u0631\u0636\u0627",
        "\U0001f469\u200d\U0001f4bb",
    ):
        assert visible(whole) == whole
    assert storable("\ud83d\ude00 \ud800") == "\U0001f600 \ufffd"
    assert len(cut("x" * 200_000)) <= 100_000 and cut("ab") == "ab"
    assert cell("=1") == "'=1" and cell("a=1") == "a=1"


@pytest.mark.parametrize(
    "change, words",
    [
        (("points = 10", "points = 0"), "needs a positive number of points"),
        (("points = 10", 'points = "1"'), "needs a positive number of points"),
        (('name = "Ring.Finds"', 'name = "Ring.Opens"'), "listed twice"),
        (('suite = "hidden"', 'suite = "secret"'), "public or hidden"),
        (('part = "B"', 'part = "Z"'), "which no .*part.* defines"),
        (('hint = "Try other orders."', ""), "needs a hint"),
        (('files = ["ring.c"]', 'files = ["../ring.c"]'), "use plain file names"),
        (("handout =", 'needs = ["a/b.c"]\nhandout ='), "use plain file names"),
        (("handout =", 'needs = ["ring.c"]\nhandout ='), "lists the same file twice"),
        (("source_kb = 8", "source_kb = -8"), "integer of at least 1"),
        (('id = "lab1"', "id = "), "not valid TOML"),
    ],
)
def test_an_invalid_lab_toml_is_rejected(
    course: Course, change: tuple[str, str], words: str
) -> None:
    text = course.lab.path.read_text()
    assert change[0] in text
    course.lab.path.write_text(text.replace(*change))
    with pytest.raises(GraderError, match=words):
        load_lab(course.lab.path)


def test_judges_and_lab_toml_must_agree(course: Course) -> None:
    judges = course.root / "judge"
    assert check_judges(course.lab, judges) == ([], [])
    (judges / "lab1-public.tests").write_text(
        "Ring.Opens Ring.Finds New.One Ring.SecretlyMinimal"
    )
    wrong, omitted = map("\n".join, check_judges(course.lab, judges))
    assert "Lists.Walk is listed as public in lab.toml, but is missing" in wrong
    assert "New.One is in the public judge, but lab.toml does not list it" in omitted
    assert "lists it as hidden" in wrong


def test_examples_are_assembled(course: Course, tmp_path: Path) -> None:
    root = tmp_path / "clone"
    script = "import sys\nopen(sys.argv[1], 'w').write('x')\n"
    for name, text in {
        "solution/ring.c": "return a + b;\n",
        "starter/ring.c": "return 0;\n",
        "tests/solutions/mutants/lab1/minus.toml": (
            'story = "s"\ncaught_by = ["A.B"]\n[[edit]]\nfile = "ring.c"\n'
            "find = '''a + b'''\nreplace = '''a - b'''\n"
        ),
        "tests/solutions/attacks/attacks.toml": (
            '[fake]\nstory = "s"\nexpect = "refused"\nexample = true\n'
            '[climb]\nstory = "s"\nexpect = "refused"\n'
        ),
        "tests/solutions/attacks/fake.py": script,
        "tests/solutions/attacks/climb.py": script,
    }.items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    out = tmp_path / "out"
    for _ in range(2):  # the second run replaces the output of the first
        assert examples.assemble([course.lab], out, root=root, every_attack=True) == 5
    assert examples.assemble([course.lab], out, root=root) == 4
    assert (out / "lab1-wrong-minus/ring.c").read_text().startswith("return a - b;\n")
    (root / "solution/ring.c").write_text("a + b a + b")
    with pytest.raises(GraderError, match="occurs 2 times"):
        examples.assemble([course.lab], out, root=root)
    with pytest.raises(GraderError, match="not empty"):
        examples.assemble([course.lab], root)


def test_examples_for_all_labs_share_one_folder(tmp_path: Path) -> None:
    every = all_labs()
    count = examples.assemble(every, tmp_path / "out", every_attack=True)
    assert count == len(list((tmp_path / "out").glob("[!.]*")))
    assert count > 20 * len(every)


def test_views_of_unfinished_results(course: Course) -> None:
    result = graded(course.lab)
    result.tests = result.tests[:2]
    result.settle(course.lab)
    seen = view(*row(course.lab, result).entries)
    assert [t.status for t in seen.tests] == ["passed"] * 2 + ["not run"] * 3
    assert "is not finished yet" in seen.note


def test_lazy_loading_detects_a_changed_result(course: Course) -> None:
    course.add_submission("ada", "")
    course.grade()
    path = course.out / "results/ada.json"
    whole = load(path)
    assert whole is not None
    ((late, _),) = everything(course.out)
    ((later, _),) = everything(course.out)
    assert "tests" not in vars(late) and late.score == whole.score
    assert late.tests == whole.tests and late.json() == whole.json()
    path.write_text(path.read_text().replace(whole.graded_at, "2020-01-01T00:00:00"))
    with pytest.raises(StoreError, match="changed while it was being read"):
        later.tests


def test_parallel_and_serial_reports_are_identical(
    course: Course, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in ("ada", "bob", "eve"):
        course.add_submission(name, "fail" if name == "bob" else "")
    course.grade()

    def pages() -> dict[str, bytes]:
        report.write_all([course.stored()], course.out)
        return {path.name: path.read_bytes() for path in course.out.rglob("*.html")}

    alone = pages()
    assert len(alone.keys() - {"similar.html"}) == 4  # three students and the overview
    assert ("similar.html" in alone) == bool(shutil.which("sim_c"))
    for path in course.out.rglob("*.html"):
        path.unlink()
    monkeypatch.setattr(report, "BATCH_SIZE", 1)
    monkeypatch.setattr(report, "default_jobs", lambda: 2)
    assert pages() == alone
