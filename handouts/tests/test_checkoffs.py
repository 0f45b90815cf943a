"""Tests the scenarios of check-off sheets, their keys and their pages. The grader's
tests cover the question about source code."""

import base64
import re
import subprocess
from dataclasses import replace
from functools import cache
from random import Random

import pytest

from handouts.tests.checkoff_reruns import Functions, RealRun
from handouts.tests.course_packages import recommended
from labs.course.errors import UserError
from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from labs.course.mutant_edits import apply_edits
from labs.course.syllabus import chosen, parse
from labs.framework.checkoff_questions import (
    lab2,
    lab5_shop,
    missing_lines,
    page,
    questions,
    runner,
)
from labs.framework.checkoff_questions.failure_summary import story, summary
from labs.framework.checkoff_questions.runner import NoAnswer, Runner
from labs.framework.checkoff_questions.sheet import CodeQuestion, Question, Sheet
from tests.kit.browser import headless_chromium
from tests.measure import memorizer
from tests.support import PYTHON
from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.mutants import mutant

pytestmark = pytest.mark.thorough

TOPICS = [
    pytest.param(lab_of(lab_id), topic, id=f"{lab_id}-{topic.predict.__name__}")
    for lab_id, topics in questions.TOPICS.items()
    for topic in topics
]
ALTERNATIVES = ROOT / "tests/solutions/alternatives"
SMALLEST_FONT_PX = """return Math.min(...[...document.querySelectorAll("article *")]
    .map((e) => parseFloat(getComputedStyle(e).fontSize)))"""


def runner_for(lab, host, folder):
    return Runner(lab, workbench.JUDGES, [f"--host={host}"], folder)


def reference(lab, folder):
    return runner_for(lab, workbench.HOSTS / lab.id / "host", folder)


def with_files(lab, texts, folder):
    code, output = workbench.build_texts(lab, texts, folder)
    assert code == 0, output
    return runner_for(lab, folder / "host", folder)


def rerun(lab, topic, prediction, solution, folder):
    """Returns the answer of an independent run. Edited files are in folder/source."""
    name = topic.predict.__name__
    if prediction.scenario:
        host = solution.host_flags[0].removeprefix("--host=")
        return getattr(RealRun(lab, host, prediction, folder), name)()
    return getattr(functions(lab, folder), name)(**prediction.inputs)


@cache
def functions(lab, folder):
    names = "ring.c vclock.c detector.c sloppy.c merkle.c histogram.c load.c hedge.c"
    names += " quorum.c masking.c staleness.c"
    sources = [
        path
        for path in workbench.sources(lab, folder / "source")
        if path.name in names.split()
    ]
    return Functions(sources, folder / "solution.so")


@pytest.mark.parametrize("lab, topic", TOPICS)
def test_keys_match_an_independent_run(lab, topic, tmp_path):
    solution, answers = reference(lab, tmp_path), set()
    for seed in range(30 if is_thorough() else 8):
        prediction = topic.predict(Random(seed), solution)
        assert prediction.answer == rerun(lab, topic, prediction, solution, tmp_path)
        answers.add(prediction.answer)
        # Runs on real processes are slow, so stop once the answer has varied.
        if prediction.scenario and not is_thorough() and len(answers) > 1:
            break
    assert len(answers) > 1, "The answer never changes, so it could be memorized."


@pytest.mark.parametrize(
    "name, title",
    [
        ("lab2-register-no-write-back", "What the replicas hold"),
        ("lab3-clock-merge-adds", "Clocks of a history"),
        ("lab3-coordinator-no-read-repair", "Siblings"),
    ],
)
def test_the_key_follows_a_bug_and_shows_the_reference(
    name, title, tmp_path, monkeypatch
):
    lab = lab_of(name)
    topic = next(each for each in questions.TOPICS[lab.id] if each.title == title)
    monkeypatch.setitem(questions.TOPICS, lab.id, [topic])
    own = with_files(lab, mutant.edited(mutant.load(name)), tmp_path)
    drawn = questions.draw(lab, 1, own, reference(lab, tmp_path), count=5)
    wrong = next(question for question in drawn if question.reference)
    assert wrong.prediction.answer == rerun(lab, topic, wrong.prediction, own, tmp_path)
    assert wrong.prediction.answer != wrong.reference
    sheets = [Sheet(lab.label, "quinn", 1, [wrong])]
    assert "accept the reference" in page.render_keys(sheets)
    assert "accept the reference" not in page.render_sheets(sheets)


FOLDERS = sorted(path for path in ALTERNATIVES.glob("lab*-*") if path.is_dir())
FIRST = {lab_of(folder.name).id: folder for folder in reversed(FOLDERS)}.values()


@pytest.mark.parametrize(
    "source", FOLDERS if is_thorough() else FIRST, ids=lambda p: p.name
)
def test_correct_solutions_agree(source, tmp_path):
    """Otherwise an answer would depend on something that the sheet does not show."""
    lab = lab_of(source.name)
    host = workbench.copy_alternative(source, tmp_path) / "host"
    solutions = runner_for(lab, host, tmp_path), reference(lab, tmp_path)
    for topic in questions.TOPICS[lab.id]:
        for seed in range(25 if is_thorough() else 2):
            own, expected = (topic.predict(Random(seed), each) for each in solutions)
            assert own.inputs == expected.inputs
            assert own.answer == expected.answer, (topic.title, seed)


@pytest.mark.parametrize("name", recommended())
def test_courses_ask_only_about_assigned_parts(name):
    lab = recommended()[name]
    parts = {topic.part for topic in questions.topics_of(lab)}
    assert parts and parts <= {part.id for part in lab.parts}


def test_a_seed_determines_the_questions(tmp_path):
    lab = lab_of("lab5")
    solution = reference(lab, tmp_path)
    three, four = (questions.draw(lab, 7, solution, None, count) for count in (3, 4))
    assert three == four[:3]
    assert len({question.title for question in four}) == 4
    sheets = [
        Sheet("", "", n, questions.draw(lab, n, solution, None)) for n in range(9)
    ]
    assert len({sheet.fingerprint for sheet in sheets}) == len(sheets)


@pytest.mark.parametrize("lab_id", questions.STORES if is_thorough() else ["lab3"])
def test_memorized_runs_earn_few_points(lab_id):
    """`make bench-checkoffs` measures whole sheets, which takes many builds."""
    lab = lab_of(lab_id)

    def answers(seeds):
        runs = (questions.flawed_run(lab, seed) for seed in seeds)
        return [answer for run in runs for answer in memorizer.run_answers(run, 1)]

    def share(known, asked):
        earned = sum(memorizer.recalled_points(known, asked).values())
        return earned / sum(answer.points for answer in asked)

    practice = answers(memorizer.PRACTICE)
    assert share(practice, practice) == 1
    assert share(practice, answers(memorizer.GRADED)) <= 0.3


@pytest.mark.parametrize("predict", [lab2.weak_quorums, lab2.replicas])
def test_the_last_put_with_a_quorum_is_never_the_answer(predict, tmp_path):
    solution = reference(lab_of("lab2"), tmp_path)
    for seed in range(10):
        asked = predict(Random(seed), solution)
        guess = memorizer.last_put_answer(asked)
        assert guess and len(guess) == len(asked.answer) and guess != asked.answer


def test_a_single_topic_gives_three_different_questions(tmp_path):
    lab = chosen(lab_of("lab4"), parse("full", "A"))
    drawn = questions.draw(lab, 1, reference(lab, tmp_path), None)
    assert {question.title for question in drawn} == {"Suspicion"}
    assert len({question.prediction.figure for question in drawn}) == 3


def test_a_lab_without_topics_names_the_fix():
    with pytest.raises(UserError, match="lab6 has no check-offs"):
        questions.topics_of(replace(lab_of("lab1"), id="lab6"))


def test_unfinished_parts_are_skipped(tmp_path):
    lab = lab_of("lab5")
    stubs = {"hedge.c": (ROOT / "starter/hedge.c").read_text()}
    own = with_files(lab, stubs, tmp_path)
    drawn = questions.draw(lab, 1, own, reference(lab, tmp_path), count=4)
    assert len(drawn) == 4
    assert not any(q.failure or q.title == "Hedged requests" for q in drawn)


@pytest.mark.parametrize(
    "statement, failure",
    [
        ("return DYN_ETODO;", "ring_open is not implemented yet"),
        ("return DYN_ERANGE;", "ring_open returned DYN_ERANGE"),
        ("*(volatile int *)8 = 1;", "ring_open"),
        ("for (volatile int i = 1; i;);", "did not finish within 3 s"),
    ],
    ids=["stub", "error", "crash", "hang"],
)
def test_code_that_never_answers_gets_the_references_questions(
    statement, failure, tmp_path, monkeypatch
):
    lab = lab_of("lab1")
    start = "int ring_open(struct ring **ring, const struct ring_config *config)\n{"
    edit = {"file": "ring.c", "find": start, "replace": start + statement}
    own = with_files(lab, apply_edits("edit", [edit], lab), tmp_path)
    if "finish" in failure:
        monkeypatch.setattr(runner, "TIMEOUT_S", 3)
    drawn = questions.draw(lab, 1, own, reference(lab, tmp_path))
    assert len(drawn) == 3 and all(failure in question.failure for question in drawn)
    text = page.render_sheets([Sheet(lab.label, "quinn", 1, drawn)])
    assert text.count("Answer for a correct solution") == 3
    with pytest.raises(NoAnswer, match=failure):
        questions.draw(lab, 1, own, None)


def test_a_broken_sandbox_is_not_blamed_on_the_student(tmp_path):
    lab = lab_of("lab1")
    solution = reference(lab, tmp_path)
    own = replace(solution, host_flags=[*solution.host_flags, "--wrap=/no/sandbox"])
    with pytest.raises(UserError, match="dynamo-cluster failed"):
        questions.draw(lab, 1, own, solution)


def test_every_sheet_and_key_prints_on_one_page(tmp_path):
    """Repeats each topic on a sheet, with the longest texts that are allowed."""
    hostile = "<script>alert(1)</script> " * 40
    line = "<b>".ljust(missing_lines.COLUMNS, "x")
    report = {"setting": hostile, "calls": [hostile] * 20}
    report |= dict.fromkeys(("rule", "expected", "event", "seen", "again"), hostile)
    before = [line] * missing_lines.CONTEXT_LINES
    removed = [line] * missing_lines.REMOVED_LINES_MAX
    texts = summary(report, ""), story(report)
    code = CodeQuestion("a.c", hostile, 1000, before, removed, [], False, *texts)
    sheets = []
    for lab, topic in (
        *(each.values for each in TOPICS),
        (lab_of("lab5"), lab5_shop.TOPIC),
    ):
        prediction = topic.predict(Random(1), reference(lab, tmp_path))
        prediction = replace(prediction, answer=hostile)
        wrong = Question(topic.title, topic.rule, prediction, reference=hostile[:100])
        failed = replace(wrong, reference="", failure=hostile)
        run = questions.flawed_run(lab, len(sheets))
        blank = Sheet(lab.label, hostile, 1, [], login="<script>", section=hostile)
        for each in (run, None) if run else (None,):
            asked = [wrong] * (1 if each else 2)
            sheets.append(replace(blank, questions=asked, code=code, run=each))
        asked = [failed] * (2 if run else 3)
        sheets.append(replace(blank, questions=asked, notice=hostile[:200], run=run))
    with headless_chromium() as browser:
        for render in (page.render_sheets, page.render_keys):
            path = tmp_path / f"{render.__name__}.html"
            path.write_text(render(sheets), "utf-8")
            browser.get(path.as_uri())
            assert not browser.find_elements("css selector", "script, pre b")
            assert line in browser.find_element("tag name", "pre").text
            assert not browser.find_elements("xpath", "//figure[not(table)]")
            assert browser.execute_script(SMALLEST_FONT_PX) >= 12  # 9 pt
            paper = {"paperWidth": 8.27, "paperHeight": 11}  # within A4 and US Letter
            printed = browser.execute_cdp_cmd("Page.printToPDF", paper)
            pdf = base64.b64decode(printed["data"])
            assert len(re.findall(rb"/Type /Page\b", pdf)) == len(sheets)


def practice(lab_id, host, out, *arguments):
    command = [
        PYTHON,
        "-m",
        "labs.framework.checkoff_questions",
        f"--out={out}",
    ]
    command += [f"--lab={lab_of(lab_id).path}", f"--judges={workbench.JUDGES}"]
    command += [f"--host={host}", *arguments]
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True)


def test_practice_writes_a_sheet_a_key_and_the_scenarios(tmp_path):
    lab = lab_of("lab2")
    files = {name: whole(name) for name in lab.sources}
    with_files(lab, files, tmp_path)
    sources, out = sorted((tmp_path / "source").iterdir()), tmp_path / "practice"
    done = practice("lab2", tmp_path / "host", out, "--seed=0x12", *sources)
    assert done.returncode == 0, done.stderr
    names = ["-1.scenario", "-key.html", ".html"]
    assert sorted(p.name for p in out.iterdir()) == [f"lab2-18{n}" for n in names]
    sheet, key = ((out / f"lab2-18{n}.html").read_text() for n in ("", "-key"))
    assert re.findall(r'<section class="(\w+)', sheet) == [
        "prediction",
        "run",
        "missing",
    ]
    assert 'class="answer' not in sheet and key.count('class="answer') == 1
    for ask, answer in questions.flawed_run(lab, 18).blanks.items():
        assert f"{ask}: <b>{answer}</b>" in key and f">{answer}<" not in sheet
    for text in (sheet, key):
        assert re.findall(r"<span>(\d+) points", text) == ["8", "24", "8"]
    assert {path.name: path.read_text() for path in sources} == files


def test_the_shop_question_follows_the_students_shop(tmp_path):
    lab = lab_of("lab5")
    starter = {"shop.c": (ROOT / "starter/shop.c").read_text()}
    shops = reference(lab, tmp_path), with_files(lab, starter, tmp_path)

    def answers(*outcomes):
        return [lab5_shop.describe(each.shop(outcomes)) for each in shops]

    assert answers((False, 10), (True, 5)) == [
        "get at 0, get at 10, put at 15; success at 20 ms",
        "get at 0; error at 10 ms",
    ]
    assert answers((True, 10), (True, 900), (True, 5)) == [
        "get at 0, put at 10, put at 50; success at 55 ms",
        "get at 0, put at 10; no reply by the deadline",
    ]


def test_practice_explains_a_bad_seed_and_an_untouched_starter(tmp_path):
    done = practice("lab1", "unused", tmp_path, "--seed=five")
    assert done.returncode == 1 and "SEED must be a number" in done.stderr
    assert workbench.build(lab_of("lab1"), ROOT / "starter", tmp_path / "out")[0] == 0
    done = practice("lab1", tmp_path / "out/host", tmp_path / "practice")
    assert done.returncode == 1 and "make test-lab1" in done.stderr
    assert not (tmp_path / "practice").exists()
