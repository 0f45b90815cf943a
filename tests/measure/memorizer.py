"""Measures how many check-off points a student can earn by memorizing practice sheets.

The memorizer has 50 practice sheets with their keys, and answers 100 other sheets about
the same code: the reference solution, in the six-week course. It simulates nothing. For
each answer, the most similar practice questions vote. It is generous in three ways: it
can recall any cell of a key's table, it uses the best number of voters for each kind of
answer in hindsight, and it gets full points for code that overlaps a practised removal.

It also tries a shortcut on the register's scenarios: each node holds the last put that
reached it with a quorum.
"""

import re
import tempfile
import threading
from collections import Counter, defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from unittest import mock

from grader.checkoffs import removal
from grader.checkoffs.workbench import Tools, Workbench, workbench
from grader.common.options import Options
from grader.common.paths import IMPLICIT_COURSE
from grader.common.submission import Submission
from grader.platforms.registry import PLATFORMS
from grader.results.folders import work_folder
from grader.run.backend import Backend
from grader.sandbox.slot import SlotConfig
from grader.scores import class_results
from labs.course import course_file
from labs.course.lab import Lab
from labs.course.merged_source import whole
from labs.framework.checkoff_questions import questions
from labs.framework.checkoff_questions.ranking import Candidate
from labs.framework.checkoff_questions.runner import Runner
from labs.framework.checkoff_questions.sheet import (
    CodeQuestion,
    FlawedRun,
    Prediction,
    Question,
    Sheet,
)
from tests import support
from tests.verdicts.workbench import HOSTS

PRACTICE, GRADED = range(1, 51), range(10**9, 10**9 + 100)  # seeds
VOTERS = 1, 3, 10, 1000
FLAW_WEIGHT = 4  # the same flaw counts as much as this many equal cells


@dataclass(frozen=True)
class Answer:
    kind: str  # only answers of the same kind are compared
    features: frozenset[object]  # what the sheet shows
    text: str
    points: float  # 0 for a cell that only the key shows


def answers(sheet: Sheet) -> Iterator[Answer]:
    for item, points in sheet.items:
        if isinstance(item, Question):
            asked = item.prediction
            words = re.findall(r"\w+", f"{asked.setting} {asked.ask}")
            cells = re.findall(r">([^<]*)</t[dh]>", asked.figure)
            features = frozenset([*enumerate(words), *enumerate(cells, 1000)])
            yield Answer(item.title, features, asked.answer, points)
        elif isinstance(item, FlawedRun):
            yield from run_answers(item, points / len(item.blanks))


def run_answers(run: FlawedRun, points: float) -> Iterator[Answer]:
    asked = set(map(str.lower, run.blanks))
    names = run.headings[len(run.steps[0]) : -1]
    cells = [
        (f"node {name.removeprefix('node ')} at the end", text, run.steps)
        for name, text in zip(names, run.states[-1])
    ]
    for step, state in enumerate(run.states, 1):
        cells.append((f"result of step {step}", state[-1], run.steps[:step]))
    for kind, text, steps in cells:
        features: set[object] = {(run.flaw, n) for n in range(FLAW_WEIGHT)}
        for row, (label, *details) in enumerate(steps):
            action = label.partition(" ")[2]
            features |= {action, *action.split(" at "), (row, action), (row, *details)}
        if text:
            yield Answer(kind, frozenset(features), text, points * (kind in asked))


def recalled_points(
    practice: Sequence[Answer], graded: Sequence[Answer]
) -> dict[str, float]:
    """Returns the points that the memorizer earns for each kind of answer."""
    earned: dict[str, dict[int, float]] = defaultdict(lambda: dict.fromkeys(VOTERS, 0))
    for answer in (each for each in graded if each.points):
        known = [each for each in practice if each.kind == answer.kind]
        known.sort(key=lambda each: len(each.features ^ answer.features))
        for count in VOTERS:
            votes = Counter(each.text for each in known[:count])
            if votes and votes.most_common(1)[0][0] == answer.text:
                earned[answer.kind][count] += answer.points
    return {kind: max(by_count.values()) for kind, by_count in earned.items()}


def last_put_answer(asked: Prediction) -> str | None:
    """Returns the shortcut's answer, or None if the question is not about a
    register."""
    cluster = asked.inputs.get("cluster")
    if cluster is None or cluster.program != "register":
        return None
    held: dict[int, str] = {}
    gets = []
    for step in asked.inputs["steps"]:
        if not step.value:
            gets.append(max(held[node] for node in step.up))
        elif len(step.up) >= cluster.w:
            held |= dict.fromkeys(step.up, step.value)
    nodes = re.findall(r"node (\d)", asked.ask) or sorted(held)
    holdings = [f"node {node}: {held[int(node)]}" for node in nodes]
    return "; ".join([", then ".join(gets)] * (len(gets) > 1) + holdings)


def shortcut_report(graded: Sequence[Sheet]) -> Iterator[str]:
    asked = [question.prediction for sheet in graded for question in sheet.questions]
    if hits := [g == each.answer for each in asked if (g := last_put_answer(each))]:
        yield f"The last-put shortcut answers {sum(hits)} of {len(hits)} scenarios."


def overlaps(a: CodeQuestion, b: CodeQuestion) -> bool:
    lines = set(map(str.strip, a.removed)) & set(map(str.strip, b.removed))
    return a.function == b.function and any(line.endswith(";") for line in lines)


def code_questions(lab: Lab, work: Path) -> dict[int, CodeQuestion | None]:
    """Runs the grader's search for every seed, but tries each removal only once."""
    files = {name: whole(name).encode() for name in lab.files}
    support.write_files(work / "in/student", files)
    parts = ",".join(part.id for part in lab.parts)
    flags = [f"--lab={lab.id}", f"--track={lab.track}", f"--parts={parts}"]
    print(f"{lab.label}: grading the reference solution", flush=True)
    flags += [f"--out={work}/out", "--seed=0x1"]
    support.run(support.PYTHON, "-m", "grader", "grade", *flags, work / "in")
    stored = class_results.read_lab(IMPLICIT_COURSE, lab, work / "out", PLATFORMS)
    (row,) = class_results.everybody([stored])
    result = row.entries[0].with_tests().result
    assert result
    attempt, failures = removal._attempt, {}

    def cached(bench: Workbench, candidate: Candidate, *rest: Any) -> object:
        key = candidate.file, candidate.statement
        if key not in failures:
            failures[key] = attempt(bench, candidate, *rest)
        return failures[key]

    tools = Tools(lab, Options(), Backend(), threading.Event())
    level = tools.backend.detect_sandbox(Options.confine, Options.sandbox)
    with work_folder() as root, mock.patch.object(removal, "_attempt", cached):
        with workbench(tools, SlotConfig(Options.confine, level, 0, root)) as bench:
            bench.deadline = float("inf")
            bench.build(Submission(files, reference=dict.fromkeys(lab.needs, "")))
            seeds = *PRACTICE, *GRADED
            found = {}
            for number, seed in enumerate(seeds, 1):
                found[seed] = removal.find_question(bench, result, seed)
                if number % 10 == 0:
                    print(f"[{number}/{len(seeds)}] code questions", flush=True)
            return found


def draw_sheet(lab: Lab, seed: int, code: CodeQuestion | None, work: Path) -> Sheet:
    host = HOSTS / lab.id / "host"
    runner = Runner(lab, Options.judges, [f"--host={host}"], work)
    drawn = questions.draw(lab, seed, runner, None, 1 if code else 2)
    return Sheet(lab.label, "", seed, drawn, code, run=questions.flawed_run(lab, seed))


def report(practice: Sequence[Sheet], graded: Sequence[Sheet]) -> str:
    known, asked = (
        [answer for sheet in sheets for answer in answers(sheet)]
        for sheets in (practice, graded)
    )
    recalled = sum(recalled_points(known, asked).values())
    code = [(sheet.code, sheet.items[-1][1]) for sheet in graded if sheet.code]
    practised = sum(
        points
        for question, points in code
        if any(sheet.code and overlaps(sheet.code, question) for sheet in practice)
    )
    total, all_code = sum(s.points for s in graded), sum(n for _, n in code)
    return (
        f"{graded[0].lab}: {(recalled + practised) / total:.1%} of the points "
        f"({recalled / total:.1%} from scenarios, {practised / total:.1%} from code), "
        f"or {(recalled + all_code) / total:.1%} with every code question"
    )


def main() -> None:
    for lab in course_file.recommended()["six-weeks"].chosen_labs():
        if lab.id in questions.STORES:
            with tempfile.TemporaryDirectory() as work:
                found = code_questions(lab, Path(work)).items()
                sheets = [draw_sheet(lab, *each, Path(work)) for each in found]
            print(report(sheets[: len(PRACTICE)], sheets[len(PRACTICE) :]), flush=True)
            for line in shortcut_report(sheets[len(PRACTICE) :]):
                print(line, flush=True)


if __name__ == "__main__":
    main()
