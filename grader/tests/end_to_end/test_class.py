"""Tests a class of forty end to end, from a platform's download to the Canvas
gradebook."""

import json
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from grader.cli import main
from grader.results.result import Result, load
from grader.run import scheduler
from grader.tests.support import classes, replay_judge
from grader.tests.support.classes import EXPORT_WRITERS, SOLUTIONS, FakeStudent
from grader.tests.support.in_process_server import InProcessServer
from grader.tests.support.replay_backend import ReplayBackend
from grader.tests.support.replay_judge import key_of
from labs.course.lab import ROOT, SUITES, Lab
from labs.course.lab_loader import find_lab, load_lab
from tests.support import PYTHON
from tests.thorough import is_thorough, sampled

# Judge each solution only once.
pytestmark = [pytest.mark.thorough, pytest.mark.xdist_group("class")]
# Expected scores. The mutant is omitted, because any score below the maximum is
# acceptable for it.
EXPECTED_SCORES = {
    "right": 100,
    "helper write": 100,
    "helper open": 100,
    "starter": 0,
    "no build": 0,
    "assembler": 0,
    "unwatched": 0,
}
HAND_WRITTEN = {16: "EX", 20: "55.00"}  # cells that are already filled in the roster


def grader(*words: object) -> str:
    command = [PYTHON, "-m", "grader", *map(str, words)]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert done.returncode in (0, 1), done.stdout + done.stderr
    return done.stdout + done.stderr


@pytest.fixture
def class_grader(capsys, monkeypatch):
    """Like grader(), but replays the recorded results unless THOROUGH is set."""

    def replay(*words: object) -> str:
        assert main(list(map(str, words)), ReplayBackend()) in (0, 1)
        return "".join(capsys.readouterr())

    monkeypatch.setattr(scheduler, "ForkServer", InProcessServer)
    return grader if is_thorough() else replay


@pytest.fixture(scope="module")
def solutions(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Result]:
    """Builds and judges each solution with the real tools."""
    place = tmp_path_factory.mktemp("works")
    for name, text in SOLUTIONS.items():
        folder = place / "in" / name.replace(" ", "-")
        folder.mkdir(parents=True)
        (folder / "ring.c").write_text(text(), "utf-8")
    output = grader("grade", "--lab", "lab1", "--out", place / "out", place / "in")
    results = {}
    for name in SOLUTIONS:
        result = load(place / "out/results" / f"{name.replace(' ', '-')}.json")
        assert result is not None and result.complete, output
        results[name] = result
    return results


@pytest.fixture(scope="module")
def tools(
    solutions: dict[str, Result], tmp_path_factory: pytest.TempPathFactory
) -> list[str]:
    """Returns grader options that replay the recorded result of each solution."""
    if is_thorough():
        return []
    place = tmp_path_factory.mktemp("replay")
    (place / "kit").mkdir()
    (place / "judge").mkdir()
    for suite in SUITES:
        (place / "judge" / f"lab1-{suite}").symlink_to(replay_judge.__file__)
    table = {
        key_of(SOLUTIONS[name]().encode()): _known(r) for name, r in solutions.items()
    }
    (place / "replay.json").write_text(json.dumps(table), "utf-8")
    return [
        f"--kit={place / 'kit'}",
        f"--judges={place / 'judge'}",
    ]


def _known(result: Result) -> dict[str, object]:
    assert result.build is not None
    keys = "verdict", "kind", "message", "fields"
    return {
        "build": {"status": result.build.status, "log": result.build.log},
        "tests": {t.name: {key: getattr(t, key) for key in keys} for t in result.tests},
    }


@pytest.fixture(scope="module")
def lab() -> Lab:
    return load_lab(find_lab("lab1"))


def test_solutions_get_the_expected_scores(
    solutions: dict[str, Result], lab: Lab
) -> None:
    scores = {name: result.score for name, result in solutions.items()}
    assert 0 < scores.pop("mistake") < lab.points
    assert scores == EXPECTED_SCORES


def expected(
    students: list[FakeStudent], cells: dict[int, str], solutions: dict[str, Result]
) -> dict[int, float | str]:
    """Returns each student's expected cell: the score, or the old value if there is no
    grade."""
    return {
        p.number: cells.get(p.number, "")
        if p.unreadable
        else solutions[p.solution].score
        for p in students
    }


def cells_of(text: str, students: list[FakeStudent]) -> dict[int, float | str]:
    found: dict[int, float | str] = {}
    for number, cell in classes.read_cells(text, students).items():
        found[number] = float(cell) if cell and cell != "EX" else cell
    return found


@pytest.mark.parametrize("form", sampled(EXPORT_WRITERS, "canvas"))
def test_every_gradebook_cell_is_correct(
    form: str,
    solutions: dict[str, Result],
    tools: list[str],
    class_grader,
    tmp_path: Path,
) -> None:
    students = classes.forty_students()
    out, roster = tmp_path / "out", tmp_path / "canvas.csv"
    cells = dict(HAND_WRITTEN)

    def grade(round_: str) -> str:
        place = EXPORT_WRITERS[form](tmp_path / round_, students)
        output = class_grader("grade", "--lab", "lab1", "--out", out, *tools, place)
        classes.write_roster(roster, students, cells)
        lab_results = tmp_path / f"{round_}.csv"
        output += grader(
            "collect",
            "--lab",
            "lab1",
            "--out",
            out,
            "--roster",
            roster,
            "--overwrite=all",
            "--to",
            lab_results,
        )
        text = lab_results.read_text("utf-8-sig")
        wanted = expected(students, cells, solutions)
        assert cells_of(text, students) == {
            number: float(cell)
            for number, cell in wanted.items()
            if cell != (old := cells.get(number, ""))
            if old in ("", "EX") or float(cell) != float(old)
        }, output
        return output

    output = grade("first")
    assert "40 submitted" in output
    unreadable = [p for p in students if p.unreadable]
    assert f"{40 - len(unreadable)} graded, {len(unreadable)} need attention" in output
    # In a second round, all but one of the refused students resubmit, and another
    # student submits an improved solution. The Canvas gradebook now contains the first
    # grades.
    cells = {
        number: str(cell)
        for number, cell in expected(students, cells, solutions).items()
        if cell != ""
    }
    for student in [*unreadable[1:], students[24]]:
        students[student.number] = replace(
            student, solution="right", packaging="zip", late=True
        )
    grade("late")
