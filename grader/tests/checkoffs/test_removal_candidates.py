"""Tests how check-offs choose and present lines of a student's code. Nothing is built
here; test_checkoffs.py runs the whole command."""

import re
import time
from dataclasses import replace

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from grader.checkoffs.candidates import ranked
from grader.checkoffs.removal import usable_tests
from grader.common.students import Student
from grader.results.result import Result, TestResult
from grader.results.statuses import Verdict
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs, lab_of
from labs.course.merged_source import whole
from labs.course.starter import starter_of, to_write
from labs.course.syllabus import Syllabus, chosen
from labs.framework.checkoff_questions.failure_summary import Report, story, summary
from labs.framework.checkoff_questions.missing_lines import excerpt, is_fair_question
from labs.framework.checkoff_questions.statements import (
    functions,
    tokens_of,
    without_statement,
)

LABS = all_labs()[:5]  # a lab from make new-lab has too little code to choose from
# Each + in a trailing comment stands for a statement that begins on that line.
SOURCE = b"""\
#define TWICE(x) \\
    do { x; x; } while (0)
struct point { int x; };
static const int table[] = {1, 2};

static int walk(struct point *p, int (*visit)(int))
{
    int sum = 0, unset;
    struct point copy = {0};
    size_t *sizes[2];
    if (p->x > 1) // +
        sum++; // +
    else if (p->x) {
        sum--; // +
    }
    sum++; sum++; // ++
    visit(sizeof "; } /*"); // +
    /* a comment
       that ends here */ sum++; // +
#if 0
    if (sum) {
#else
    unset = 1; // +
#endif
    switch (sum) { // +
    case 1:
        sum += (struct point){1}.x; // +
        break; // +
    default: sum = 2; // +
    }
    HASH_ITER(hh, a, b, c) { // +
        visit(1, // +
              2);
    }
    do // +
        sum--; // +
    while (sum);
done:
    return sum; // +
}
"""


@pytest.mark.parametrize("newline", [b"\n", b"\r\n"])
def test_all_statements_are_found(newline: bytes) -> None:
    (function,) = functions(SOURCE.replace(b"\n", newline))
    lines = enumerate(SOURCE.split(b"\n"), 1)
    marked = [number for number, line in lines for _ in line.partition(b"// ")[2]]
    assert sorted(each.lines.start for each in function.statements) == marked
    assert function.name == "walk"
    assert [s.tokens[0] for s in function.statements if s.initializes] == ["unset"]
    assert range(11, 16) in [each.lines for each in function.statements]


def test_a_removal_keeps_the_line_numbers() -> None:
    source = b"int f() { a(); b(1,\n2); return x < y; }"
    _, call, result = functions(source)[0].statements
    assert without_statement(source, call) == b"int f() { a(); {}\n return x < y; }"
    assert without_statement(source, result) == b"int f() { a(); b(1,\n2); return 0; }"


@pytest.mark.parametrize(
    "old, new",
    [
        (";\n", f"; // {'long ' * 30}\n"),
        (";\n", "; /* two\nlines */\n"),
        ("\n ", " "),
        (", ", "," + "\r\n" * 7 + "\t" * 30),
        (" = ", " = \\\n"),
        (";\n    if", ";\n#if 1\n#endif\nif"),
    ],
)
def test_comments_and_layout_do_not_affect_the_question(old: str, new: str) -> None:
    def questions(text: str) -> list[object]:
        found = ranked(lab_of("lab2"), {"register.c": text.encode()}, 1)
        return [excerpt(candidate, text.encode()) for candidate in found[:20]]

    text = whole("register.c")
    changed = re.sub(r"(?s)/\*.*?\*/", "", text).replace(old, new)
    assert questions(f"#if 1\n{changed}\n#endif") == questions(text) != []


WORDS = 'f ( ) { } [ ] ; : if else do while case x = * /* */ " \n #if #endif \\'


@settings(max_examples=300)
@given(st.lists(st.sampled_from(WORDS.split(" ")), max_size=30))
def test_any_text_can_be_ranked(words: list[str]) -> None:
    text = "int f() {\n" + " ".join(words) + "\n}\n"
    for candidate in ranked(lab_of("lab1"), {"ring.c": text.encode()}, 1):
        assert excerpt(candidate, text.encode())[1]


@pytest.mark.parametrize(
    "body",
    [
        "{\n" * 40_000 + "}\n" * 40_000,
        "x++;" * 50_000,
        "if (x)\n" * 30_000,
        "{" * 300 + "x++;" * 60_000 + "}" * 300,
        "while (" + "a + " * 30_000 + "a) {" + "x++;" * 10_000 + "}",
        "} f() { case " * 19_000,
    ],
    ids=["blocks", "statements", "conditions", "nesting", "loop", "labels"],
)
def test_pathological_code_is_ranked_quickly(body: str) -> None:
    started = time.process_time()
    ranked(lab_of("lab1"), {"ring.c": f"int f() {{\n{body};\n}}".encode()}, 1)
    assert time.process_time() - started < 5


def test_error_handling_and_memory_management_are_skipped() -> None:
    source = b"""
int count_vote(struct tally *tally, int voter)
{
    int index;
    if (tally == NULL)
        return 0;
    assert(voter > 0);
    index = find(tally, voter);
    if (!reserve(tally))
        return DYN_ENOMEM;
    while (tally->pending > 0) {
        tally->pending--;
    }
    free(tally->votes);
    if (tally->version > tally->newest)
        tally->newest = tally->version;
    return 1;
}
"""
    (found,) = ranked(lab_of("lab2"), {"quorum.c": source}, 1)
    assert found.statement.lines == range(15, 17)


@pytest.mark.parametrize("track", ["core", "full"])
@pytest.mark.parametrize("lab", LABS, ids=lambda lab: lab.id)
def test_only_code_that_students_write_is_a_candidate(lab: Lab, track: str) -> None:
    lab = chosen(lab, Syllabus(track))
    starters = {name: starter_of(lab, name).encode() for name in lab.files}
    earlier = {name: whole(name).encode() for name in lab.needs}
    assert ranked(lab, starters | earlier, 1) == []
    found = ranked(lab, {name: whole(name).encode() for name in lab.files}, 1)
    assert len(found) >= 8
    for name in lab.files:
        written = " ".join(tokens_of("".join(to_write(lab, name).values()).encode()))
        for each in found:
            # The rest of a block may include provided code.
            first = " ".join(each.statement.tokens).split(" ; ")[0]
            assert each.file != name or first in written


@pytest.mark.parametrize("lab", LABS, ids=lambda lab: lab.id)
def test_identical_code_gets_varied_questions(lab: Lab) -> None:
    files = {name: whole(name).encode() for name in lab.files}
    first = (ranked(lab, files, seed)[0] for seed in range(10))
    assert len({(each.file, each.statement.lines) for each in first}) >= 8
    assert {each.file for each in ranked(lab, files, 1)} == set(files)


def result_with_failures(lab: Lab, *failed: str) -> Result:
    tests = [
        TestResult(t.name, t.part, t.suite, 0, 1, Verdict.PASSED) for t in lab.tests
    ]
    tests = [
        replace(t, verdict=Verdict.FAILED) if t.name in failed else t for t in tests
    ]
    return Result(lab.id, Student("a", "a"), "", "", "", "0x1", 100, tests=tests)


def test_only_public_simulated_tests_of_working_parts_are_used() -> None:
    lab = lab_of("lab1")
    usable = usable_tests(lab, result_with_failures(lab), "ring_walk.c")
    tests = [lab.by_name[name] for name in usable]
    assert {test.part for test in tests} == {"A", "B", "C"}
    assert all(test.suite == "public" and not test.robustness for test in tests)
    assert not any(name.startswith("Real") for name in usable)
    a, b, c = (next(t.name for t in tests if t.part == part) for part in "ABC")
    partial = usable_tests(lab, result_with_failures(lab, a, c), "ring.c")
    assert {lab.by_name[name].part for name in partial} == {"B"}
    # If no part works completely, any test that passes will do.
    weak = usable_tests(lab, result_with_failures(lab, a, b, c), "ring.c")
    assert weak.keys() == usable.keys() - {a, b, c}


@pytest.mark.parametrize("index, counts", [(0, [1, 10]), (15, [8, 3]), (29, [10, 1])])
def test_the_excerpt_stays_inside_the_function(index: int, counts: list[int]) -> None:
    calls = "".join(f"step{n}();" for n in range(30))
    source = f"int x; void f() {{{calls}}} int y;".encode()
    found = ranked(lab_of("lab1"), {"ring.c": source}, 1)
    (candidate,) = (each for each in found if f"step{index}" in each.statement.tokens)
    before, removed, after = excerpt(candidate, source)
    assert removed == [f"  step{index}();"] and [len(before), len(after)] == counts


def test_a_long_report_is_shortened_to_its_findings() -> None:
    long = "word " * 200
    report = Report(
        rule=f"Votes count once. {long}",
        expected="one vote",
        seen=f"\x1b[31mtwo votes {long}",
        again="make test-lab2 T=A.B SEED=0x1 CASE=7",
    )
    lines = summary(report, "unused").split("\n")
    assert len(lines) == 6 and max(map(len, lines)) <= 100
    assert lines[0].startswith("Rule      Votes count once.")
    assert [line[:24] for line in lines[2:4]] == [
        "Expected  one vote",
        "Seen      two votes word",
    ]
    assert lines[-1] == "Again     make test-lab2 T=A.B SEED=0x1 CASE=7"
    assert summary({"seen": "a crash"}, "make") == "Seen      a crash\nAgain     make"


def test_a_sheet_shows_the_first_and_last_steps_without_hints() -> None:
    report = Report(
        rule="the repair",
        expected="the repair",
        seen="version 1099511627776.2 after 5.4294967295; expected the repair",
        setting="3 nodes",
        story=[*(f"{n}. A put." for n in range(1, 99)), "99. A long\nget."],
    )
    *steps, result = story(report).split("\n")
    assert steps[:2] == ["Setup: 3 nodes", "1. A put."] and len(steps) == 7
    assert "…" in steps and steps[-1] == "99. A long get."
    assert (
        result == "Result: version BIG2.2 after 5.BIG1 (huge numbers: BIG1 < BIG2 < …)"
    )
    report = Report(calls=["vote(1) -> 0"], expected="the repair", seen="0. Save it.")
    assert story(report) == "vote(1) -> 0\nResult: 0"


@pytest.mark.parametrize(
    "distance, seen, expected",
    [(1, "0", True), (20, "0", False), (1, "9 calls", False)],
)
def test_a_question_needs_its_variable_and_a_meaningful_result(
    distance, seen, expected
):
    filler = "step();" * distance
    source = f"int f(int votes) {{ {filler} votes++; {filler} return votes; }}".encode()
    found = ranked(lab_of("lab2"), {"quorum.c": source}, 1)
    (candidate,) = (each for each in found if "++" in each.statement.tokens)
    assert is_fair_question(candidate, source, Report(seen=seen)) == expected


@pytest.mark.parametrize(
    "code, seen, expected",
    [
        ("env_send(env, 1, out);", 'the replica sent no reply to "read?"', False),
        ("(void)finish (env);", "the client got no reply within 230 ms", False),
        ("serve_write(env);", 'n3 sent no matching reply to "merge"', False),
        ("replicate(env);", 'n3 has not stored "a" after give_up_ms', False),
        ("*out = 1;", "f returned DYN_OK but did not set its output argument", False),
        ("env->replies = 0;", "the client got no reply within 230 ms", True),
        ("if (*out >= 2) finish(env);", "the client got no reply within 230 ms", True),
        ("write_back(env);", 'the get returned "a"', True),
    ],
)
def test_a_result_may_not_describe_the_missing_code(code, seen, expected):
    source = f"void f(struct env *env, int *out) {{ {code} }}".encode()
    (candidate,) = ranked(lab_of("lab2"), {"quorum.c": source}, 1)
    assert is_fair_question(candidate, source, Report(seen=seen)) == expected


@pytest.mark.parametrize(
    "report, expected",
    [
        (Report(calls=["vclock_merge(<1:1, 2:1, ... 300 entries>) -> 0"]), False),
        (Report(calls=["ring_decode(0102... (4096 bytes)) -> 0"]), False),
        (Report(calls=[f"quorum_add({', '.join(['1'] * 80)}) -> 0"]), False),
        (Report(story=['1. A puts "vvv"...(300 bytes).']), False),
        (Report(seen="<1:1 2:1 (36 more) 39:1 40:1>"), False),
        (Report(seen="missing: a; b; c; d and 96 more"), False),
        (Report(calls=["vclock_merge(<1:1, 2:1>) -> 0"], seen="<1:1>"), True),
    ],
)
def test_a_question_needs_values_that_fit_on_paper(report, expected) -> None:
    source = b"void f(struct env *env) { merge(env); }"
    (candidate,) = ranked(lab_of("lab2"), {"quorum.c": source}, 1)
    assert is_fair_question(candidate, source, report) == expected
