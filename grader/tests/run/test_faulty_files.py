"""Tests the fallbacks, the reruns and the resulting scores with scripted judges.

The lab has the parts A, B and C, which grade a.c, b.c and c.c. Each file's script lists
the tests that it breaks. test_mistake_costs.py grades real submissions.
"""

import os
import re
import signal
from dataclasses import dataclass, replace
from itertools import combinations, count
from types import SimpleNamespace

import pytest

from grader.report.pages.class_statistics import costly_errors, review_reasons
from grader.report.pages.student_page import student_page
from grader.results.reader import load_lazily
from grader.results.statuses import BuildStatus, Status
from grader.run import builder, selection
from grader.run.build import Built
from grader.scores.class_results import row
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.support.html_text import text_of, titles
from labs.course.lab import Part, Test

POINTS = {"A.1": 4, "A.2": 16, "B.1": 2, "B.2": 18, "B.3": 20}
POINTS |= {"C.1": 3, "C.2": 17, "C.3": 14, "RealC.1": 6}
OWN, EARLIER = ("a.c", "b.c", "c.c"), ("old.c", "older.c")
ERRORS = {"syntax error": BuildStatus.COMPILE_ERROR, "asm": BuildStatus.REFUSED}


def symbol_table(name, script):
    symbols = [f"UND {used}" for used in re.findall(r"uses (\S+)", script)]
    lines = [f" GLOBAL DEFAULT {each}" for each in (f"1 {name}", *symbols)]
    return "\n".join([f"File: {name[:-2]}.o", *lines, ""])


@dataclass(frozen=True)
class JoinsScripts(FakeBackend):
    """Concatenates the files to form the fake judge's script. Lines from earlier labs
    and earlier parts take precedence, as if their mistakes were reached first.

    A line that ends in "with NAME.c" applies only if the student's version of that file
    is used, like a bug that only one schedule reveals. "with NAME.o" is the opposite.
    A file that starts with a key of ERRORS does not build, and one that contains
    "requires NAME.c" links only with the student's version of that file. One that
    contains "calls helper" lacks that symbol, and one that contains "uses NAME.c" calls
    a function of that file.
    """

    def build(self, slot, kit, lab_id, names, files, out, incremental=False):
        for error, status in ERRORS.items():
            for name in (n for n in names if files[n].startswith(error.encode())):
                return Built(status, f"{name}:1: error", culprits=(name,))
        for name in names:
            if set(re.findall(r"requires (\S+)", files[name].decode())) - set(names):
                return Built(BuildStatus.REFUSED, "undefined", culprits=(name,))
            if b"calls helper" in files[name]:
                lacking = ((name, "helper"),)
                return Built(
                    BuildStatus.REFUSED, "?", culprits=(name,), rejected=lacking
                )
        order = sorted(names, key=lambda n: (not n.startswith("old"), n), reverse=True)
        lines = b"\n".join(files[name] for name in order).splitlines()
        split = (line.partition(b" with ") for line in lines)
        lines = [line for line, _, name in split if name.decode() in ("", *names)]
        # As in the real judge, a minor error does not hide another failure.
        lines.sort(key=lambda line: b"minor" not in line)
        script = b"\n".join(lines)
        if incremental and any(name.endswith(".o") for name in names):
            (kit.parent / "relinked").touch()
            if (kit.parent / "kill").exists():
                os.kill(os.getpid(), signal.SIGKILL)
        symbols = "".join(symbol_table(name, files[name].decode()) for name in names)
        slot.host_file(out).with_name("symbols").write_text(symbols)
        return super().build(slot, kit, lab_id, ["all"], {"all": script}, out)


@pytest.fixture
def grade(course):
    """Returns a function that grades scripts such as a="A.1 fail; B.2 fail"."""
    tests = [Test(name, name[-3], "public", worth) for name, worth in POINTS.items()]
    parts = tuple(Part(name[0].upper(), "", "", files=(name,)) for name in OWN)
    course.lab = replace(
        course.lab.with_tests(tests), files=OWN, needs=EARLIER, parts=parts
    )
    (course.root / "judge/lab1-public.tests").write_text("\n".join(POINTS))
    for name in course.lab.sources:
        (course.root / name).with_suffix(".o").touch()
    (course.submissions / "ada").mkdir(parents=True)

    def run(options={}, **scripts):
        for name in course.lab.sources:
            script = scripts.get(name[:-2], "").replace("; ", "\n")
            (course.submissions / "ada" / name).write_text(f"{script}\nint code;")
        course.grade(reference=course.root, backend=JoinsScripts(), **options)
        return course.result("ada")

    return run


def replaced(result):
    return [need.file for need in result.needs if need.requires_reference]


A_BREAKS_B = "A.1 fail; B.1 fail; B.2 fail; B.3 fail"
LEAKS = "B.1 minor; B.2 minor; C.2 minor"
COSTS = {
    "a capped file": (4 + 10, dict(a=A_BREAKS_B)),
    "one cap for two parts": (4 + 10, dict(a=A_BREAKS_B + "; C.2 fail")),
    "less than the cap": (4 + 2, dict(a="A.1 fail; B.1 fail")),
    "the file's own part": (38, dict(b="B.2 fail; B.3 fail")),
    "a masked mistake": (4 + 10 + 18, dict(a=A_BREAKS_B, b="B.2 fail")),
    "a masked safety failure": (4 + 10 + 10, dict(a=A_BREAKS_B, b="B.1 harm x")),
    "a masked rule": (4 + 10 + 10, dict(a=A_BREAKS_B, b="B.2 cause x")),
    "harm in other parts": (4 + 10, dict(a="A.1 harm x; B.1 harm x; B.2 fail")),
    "two files": (10 + 10, dict(a="C.2 fail; C.3 fail", b="C.2 fail; C.3 fail")),
    "a small second file": (10 + 3, dict(a="C.1 fail; C.2 fail", b="C.1 fail")),
    "leaks in two files": (5, dict(a="A.2 minor; " + LEAKS, c="C.3 minor")),
    "a rare leak": (2, dict(b="B.1 minor")),
    "a masked leak": (4 + 10 + 5, dict(a=A_BREAKS_B, b="B.2 minor")),
    "a helper in another file": (14, dict(a=A_BREAKS_B, b="requires old.c")),
    "no replacement links": (44, dict(a=A_BREAKS_B, b="requires a.c")),
    "a helper in a faulty file": (14, dict(a="A.1 fail; C.2 fail", b="requires a.c")),
    "a faulty caller": (4 + 10, dict(a="A.1 fail", b="requires a.c; C.2 fail")),
    "a file that hangs": (14, dict(a="A.1 hang 0; B.2 hang 0; B.3 time; C.2 time")),
    "hangs in two files": (13, dict(a="C.2 hang 0; C.3 hang 0", c="C.1 hang 0")),
    "hangs in two labs": (3, dict(old="C.2 hang 0; C.3 hang 0", c="C.1 hang 0")),
    "a test on real processes": (0, dict(old="RealC.1 fail")),
}


@pytest.mark.parametrize("case", COSTS)
def test_costs(grade, starters, case):
    cost, scripts = COSTS[case]
    assert grade(**scripts).score == 100 - cost


@pytest.mark.parametrize(
    "old", ["B.1 harm x; B.2 fail; B.3 fail; C.2 fail", "B.3 minor"]
)
@pytest.mark.parametrize("case", ["a capped file", "a masked rule", "a rare leak"])
def test_an_earlier_file_costs_nothing_and_is_not_accused(course, grade, case, old):
    cost, scripts = COSTS[case]
    result = grade(older=old, **scripts)
    assert result.score == 100 - cost
    assert review_reasons(*row(course.lab, result).entries) == []


SCHEDULES = {
    "another part's file": (38, dict(b="B.2 fail with a.c; B.3 fail with a.c")),
    "a leak": (18 + 4, dict(a="A.1 minor", b="B.2 fail with a.c")),
    "harm": (4 + 18, dict(a="A.1 fail", b="B.2 harm x with a.c")),
    "a caller": (2 + 18, dict(a="requires b.c", b="B.1 fail; B.2 fail with a.c")),
}


@pytest.mark.parametrize("case", SCHEDULES)
def test_a_file_is_blamed_only_for_what_it_does_on_its_own(grade, case):
    cost, scripts = SCHEDULES[case]
    result = grade(**scripts)
    assert result.score == 100 - cost and not any(test.rerun for test in result.tests)


# Each case lists the points lost, whose old.c is graded, the earlier files that are
# marked unusable, and the scripts.
GRADINGS = {
    "a bug that only this lab reaches": (0, "reference", [], dict(old="B.2 fail")),
    "the same failure": (18, "reference", [], dict(b="B.2 fail", old="C.2 infra")),
    "a failure passes": (3, "own", [], dict(b="B.2 fail with old.o", c="C.1 fail")),
    "real processes": (0, "own", [], dict(c="RealC.1 fail with old.o")),
    "a leak passes": (0, "own", [], dict(b="B.2 minor with old.o")),
    "less harm": (2, "own", [], dict(b="B.1 fail; B.1 harm x with old.o")),
    "a failure is capped": (14, "own", [], dict(a=A_BREAKS_B, b="B.3 fail with old.o")),
    "outcomes are not mixed": (
        10,
        "reference",
        [*EARLIER],
        dict(b="B.1 harm x with old.o", old="C.2 fail"),
    ),
    "no build": (0, "own", ["older.c"], dict(b="B.2 fail with old.o", older="asm")),
    "full marks, but no build": (0, "reference", ["old.c"], dict(old="syntax error")),
    "a helper": (0, "own", [], dict(b="requires old.c", older="B.2 fail")),
    "a helper and errors": (
        3,
        "own",
        ["older.c"],
        dict(b="requires old.c", c="syntax error", older="syntax error"),
    ),
    "a costly helper": (3, "reference", [], dict(c="requires old.c", old="B.2 fail")),
}


@pytest.mark.parametrize("case", GRADINGS)
def test_the_better_grading_counts(grade, starters, case):
    cost, whose, unusable, scripts = GRADINGS[case]
    result = grade(**scripts)
    assert (result.score, result.out_of_time) == (100 - cost, False)
    assert (result.needs[-2].whose, replaced(result)) == (whose, unusable)


def test_a_replay_runs_the_files_of_the_grading_that_counts(course, grade):
    graded = grade(b="B.2 fail with old.o", c="C.1 fail with old.c")
    assert [test.name for test in graded.tests if not test.passed] == ["C.1"]
    replay = course.grade(
        reference=course.root,
        backend=JoinsScripts(),
        out=course.root / "replay",
        pytest_args=("-k", "C.1"),
        previous={"ada": graded},
        is_replay=True,
    ).results["ada"]
    assert [test.name for test in replay.tests if not test.passed] == ["C.1"]


@pytest.mark.parametrize("old", ["B.2 time", "C.2 time", "C.2 infra", "C.2 die"])
def test_the_first_grading_stands_if_the_second_does_not_finish(grade, old):
    result = grade(b="B.2 fail with old.o", old=old)
    assert (result.status, result.score, replaced(result)) == (Status.GRADED, 82, [])
    assert result.out_of_time


@pytest.fixture
def starters(monkeypatch):
    scripts = {"a.c": f"A.2 fail; {A_BREAKS_B}", "b.c": "", "c.c": "C.1 fail"}
    monkeypatch.setattr(
        selection, "starter_of", lambda _, n: scripts[n].replace("; ", "\n")
    )


@pytest.mark.parametrize("broken", ERRORS)
def test_a_file_that_does_not_build_is_its_starter(course, grade, starters, broken):
    result = grade(a=broken, c=broken, old=broken, b="B.2 fail")
    assert (result.score, replaced(result)) == (100 - 20 - 10 - 18 - 3, ["old.c"])
    page = text_of(student_page(row(course.lab, result)))
    assert page.index("a.c:1: error") < page.index("c.c:1: error") < page.index("old.c")
    assert page.index("old.c") < page.index("Points lost")
    reason, *_ = review_reasons(*row(course.lab, result).entries)
    assert ("breaks a rule: a.c:1" in reason) == (broken == "asm")


def test_a_build_error_is_not_blamed_on_the_callers_of_its_helpers(
    course, grade, starters
):
    result = grade(a="syntax error; int helper(void) {}", c="calls helper")
    (entry,) = row(course.lab, result).entries
    assert costly_errors(entry) == ["the build error in a.c costs 33 points"]
    assert review_reasons(entry)[1] == (
        "the starter version of c.c was used: "
        "it uses 'helper' from a.c, which was replaced"
    )
    page = text_of(student_page(row(course.lab, result)))
    assert "Your c.c cannot be linked because of the error in a.c" in page


@pytest.mark.parametrize(
    "broken, score", [("old", 100), ("old older", 100), ("a c old", None)]
)
def test_slow_builds_give_a_score_or_no_grade(
    course, grade, starters, monkeypatch, broken, score
):
    clock = count(step=course.lab.limits.total_s / 2)  # allows two builds
    monkeypatch.setattr(builder, "time", SimpleNamespace(monotonic=clock.__next__))
    result = grade(**dict.fromkeys(broken.split(), "syntax error"))
    assert (result.score if result.counts else None) == score


def test_the_lab_scores_zero_if_no_file_compiles(grade, starters):
    result = grade(a="syntax error", b="syntax error", c="syntax error")
    assert (result.score, result.build.log) == (0, "a.c:1: error")


def test_another_mistake_never_raises_the_score(grade):
    mistakes = dict(
        a="B.2 fail; C.2 fail; C.3 fail", b="B.1 harm x; C.2 fail", c="C.3 minor"
    )
    subsets = [s for size in (1, 2, 3) for s in combinations(mistakes, size)]
    scores = {s: grade(**{name: mistakes[name] for name in s}).score for s in subsets}
    for fewer, more in combinations(subsets, 2):
        assert not set(fewer) < set(more) or scores[more] <= scores[fewer], scores


def test_a_lucky_rerun_earns_nothing_and_blames_no_file(course, grade):
    result = grade(c=f"RealC.1 lucky {course.root}/ran")
    assert (result.score, result.test("RealC.1").rerun) == (94, None)


def test_a_slow_earlier_file_uses_none_of_the_time(grade):
    result = grade(old="A.2 hang 0; B.1 hang 0; B.2 time; C.2 time")
    assert result.score == 100 and not result.out_of_time


def test_the_part_with_an_endless_loop_is_rerun_last(grade):
    """Its rerun exhausts the time limit, but the other parts must not lose points."""
    result = grade(b="B.1 hang 0; B.2 time with b.c; C.2 hang 0; C.3 hang 0")
    assert result.score == 100 - 2 - 18 - 10 and result.out_of_time


def test_a_search_that_times_out_blames_no_file_and_says_so(grade):
    result = grade(a="B.2 time")
    assert (result.score, replaced(result)) == (82, [])
    assert "The reruns timed out" in result.test("B.2").message and result.out_of_time


def test_a_correct_submission_needs_no_rerun(course, grade):
    assert grade().score == 100 and not (course.root / "relinked").exists()


@pytest.mark.parametrize(
    "scripts, cost, is_rerun",
    [
        (dict(c="C.2 fail; C.3 hang 0"), 31, False),
        (dict(c="C.2 fail", b="uses c.c"), 17, False),
        (dict(a="C.2 fail; C.3 fail", c="uses a.c"), 10, True),
        (dict(a="C.2 fail; C.3 fail", b="uses a.c", c="uses b.c"), 10, True),
        (dict(a="A.1 hang 0; C.1 hang 0; C.2 time", c="uses a.c"), 14, True),
        (dict(c="C.2 time with a.c"), 17, True),
    ],
)
def test_a_standalone_part_is_rerun_only_if_that_can_change_a_verdict(
    course, grade, scripts, cost, is_rerun
):
    parts = (replace(part, standalone=True) for part in course.lab.parts)
    course.lab = replace(course.lab, parts=tuple(parts))
    assert grade(**scripts).score == 100 - cost
    assert (course.root / "relinked").exists() == is_rerun


@pytest.mark.usefixtures("workers")
def test_there_is_no_grade_until_the_reruns_finish(course, grade):
    (course.root / "kill").touch()
    assert grade(a=A_BREAKS_B).status == Status.INFRA_ERROR
    (course.root / "kill").unlink()
    result = grade(a=A_BREAKS_B)
    assert (result.status, result.score) == (Status.GRADED, 86)


def test_a_machine_fault_in_a_rerun_costs_nothing(course, grade):
    (course.root / "a.o").write_text("B.2 infra")
    assert grade(a=A_BREAKS_B).status == Status.INFRA_ERROR
    (course.root / "a.o").write_text(f"B.2 once {course.root}/ran")
    assert grade(a=A_BREAKS_B).score == 86


def test_parallel_and_partial_runs_give_the_same_score(grade):
    scripts = dict(a=A_BREAKS_B, c="C.2 fail with old.o")
    assert not grade({"pytest_args": ("-k", "not part_B")}, **scripts).complete
    result = grade({"pytest_args": ("-n", "2")}, **scripts)
    assert (result.score, replaced(result)) == (86, [])


def test_the_report_and_the_history_have_each_cost(course, grade):
    result = grade(a=A_BREAKS_B, b="B.2 rule x", c="C.2 minor")
    lazy = load_lazily(course.out / "results/ada.json")
    assert lazy is not None
    student = row(course.lab, lazy)
    assert titles(student_page(student)) == [
        "Broken rule: x 18 points",
        "Tests of other parts failed because of a.c. 10 points",
        "Memory leaks or undefined behaviour 5 points",
        "was 3, not 4 4 points",
    ]
    assert (
        student.entries[0].earlier_breakdown(result.summary()).deduction
        == result.deduction
    )


def test_only_the_first_failure_of_a_cause_is_shrunk(grade):
    result = grade(a="A.1 shrinks; A.2 shrinks", c="C.2 shrinks other")
    assert [t.message for t in result.tests if t.message] == ["short", "long", "short"]
