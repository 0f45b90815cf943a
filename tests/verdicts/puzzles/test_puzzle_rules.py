"""Checks that every puzzle can be solved, and only by exploiting its flaw."""

import random
import re
import subprocess
from contextlib import closing, suppress
from dataclasses import replace
from functools import cache

import pytest

from labs.course import puzzles
from labs.course.errors import UserError
from labs.course.lab import ROOT
from labs.framework.puzzles import answer, referee
from tests.thorough import is_thorough

PUZZLES = {p.stem: puzzles.load(p) for p in sorted(ROOT.glob("labs/*/puzzles/*.toml"))}
CLUSTER = str(ROOT / "build/judge/dynamo-cluster")
WALKS = 200 if is_thorough() else 10
each_puzzle = pytest.mark.parametrize("name", PUZZLES)
pytestmark = [pytest.mark.thorough, pytest.mark.xdist_group("puzzle-hosts")]


def model_answer(name):
    return (ROOT / f"tests/solutions/puzzles/{name}.scenario").read_text()


@cache
def flawed_store(name):
    host = f"build/puzzles/{name}/host"
    subprocess.run(["make", "-s", host], cwd=ROOT, check=True)
    return [CLUSTER, f"--host={PUZZLES[name].lab_id}={ROOT / host}"]


def correct_store(name):
    """Returns a puzzle and a launcher for the design without the flaw."""
    puzzle, lab = PUZZLES[name], PUZZLES[name].lab_id
    puzzle = replace(puzzle, cluster=puzzle.cluster.replace("vclock", "dvv"))
    return puzzle, [CLUSTER, f"--host={lab}={ROOT}/build/hosts/solution/{lab}/host"]


def check(name, text):
    return answer.check(PUZZLES[name], text.encode(), flawed_store(name))


@each_puzzle
def test_the_answer_breaks_only_the_flawed_store(name):
    verdict = check(name, model_answer(name))
    assert verdict.solved, verdict.reason
    puzzle, launcher = correct_store(name)
    text = f"lenient\n{model_answer(name)}verify\n"
    assert "No client saw" in answer.check(puzzle, text.encode(), launcher).reason


@each_puzzle
@pytest.mark.parametrize(
    "text, reason",
    [
        ("", "No client saw"),
        ("get x\nput x a\nget x\nput x b\nget x\nexpect c\nverify", "No client saw"),
        ("cut 1 from others\nget x at 1\nexpect ok", "No client saw"),
        ("cluster nodes 3 n 3 r 1 w 1\nget x", "Line 1: The puzzle's settings"),
        ("get x\nput x a\nwipe all\nverify", "Line 3: A puzzle does not allow 'wipe'"),
    ],
)
def test_cheats_earn_nothing(name, text, reason):
    verdict = check(name, text)
    assert not verdict.solved and reason in verdict.reason


@pytest.mark.parametrize(
    "lines, reason",
    [
        ("> WIPE\u00a01", "does not allow"),
        ("show\rwipe 1", "does not allow"),
        ("at 0 wipe 1", "does not allow"),
        ("wipe 1 # put x a", "does not allow"),
        ("from 0 to 900 lose 30", "does not allow"),
        ("load on", "does not allow"),
        ("context none", "does not allow"),
        ("crash any", "Random faults"),
        ("deliver store", "Line 1:"),
        ("wait 20000\n" * 4, "60 seconds"),
        pytest.param("messages\n" * 301, "300 commands", id="commands"),
        pytest.param("get y\n" * 21, "20 puts and gets", id="operations"),
        pytest.param("#" * 40_000, "32 KB", id="bytes"),
        pytest.param(
            "hold\nget y at 1\n" + "duplicate all\n" * 30, "limit", id="flood"
        ),
    ],
)
def test_a_broken_rule_invalidates_a_correct_answer(lines, reason):
    verdict = check("no-write-back", f"{lines}\n{model_answer('no-write-back')}")
    assert not verdict.solved and reason in verdict.reason


@each_puzzle
def test_no_packaged_scenario_is_an_answer(name):
    for path in ROOT.glob(f"tests/scenarios/{PUZZLES[name].lab_id}-*.scenario"):
        steps = re.sub(r"(?m)^cluster .*", "", path.read_text())
        assert not check(name, f"{steps}\nverify").solved, path.name


def test_formatting_and_later_lines_do_not_matter():
    name = "no-write-back"
    text = f"\ufeff{PUZZLES[name].cluster}\n{model_answer(name)}nonsense\n"
    assert check(name, text.replace("\n", "  # why\r\n> ")).solved


@pytest.mark.parametrize(
    "text, reason",
    [
        (
            "al get x\nbo get x\nal put x a at 1\nbo put x b at 1\nal get x",
            "one client",
        ),
        ("show\ral put x a at 1\rbo put x b at 1\rget x", "one client"),
        ("get x\nput x a at 1\nput x b at 1\nget x", "must follow"),
        (
            "get x\nput x a at 1\ncut 3 from 1 2 4\nget x at 3\nput x b at 1\nverify",
            "must follow",
        ),
        pytest.param(
            "hold\nget x at 2\ndeliver all\npostpone all by 90\npause 2\nrelease\n"
            "get x at 1\nput x a at 1\nresume 2\nput x b at 1\nget x",
            "must follow",
            id="a get overlaps the first put",
        ),
        pytest.param(
            "pause 1\nget x at 2\nput x a at 1\nget x at 2\nput x b at 1\nverify",
            "did not wait",
            id="the puts overlap",
        ),
    ],
)
def test_a_stale_context_does_not_solve_late_forward(text, reason):
    name = "late-forward"
    unrestricted = replace(PUZZLES[name], single_client=False)
    assert answer.check(unrestricted, text.encode(), flawed_store(name)).solved
    assert reason in check(name, text).reason


@pytest.mark.parametrize(
    "old, new",
    [
        ("alice get x at 3\nfinish alice\n", ""),  # there is nothing to read yet
        ("alice put x new", "alice get x at 2\ncrash 2\nrestart 2\nalice put x new"),
        ("deliver forward", "verify"),
        ("alice", "o'brien"),
        ("alice", '"Ada L"'),
    ],
)
def test_variations_solve_late_forward(old, new):
    text = model_answer("late-forward")
    assert old in text
    verdict = check("late-forward", text.replace(old, new))
    assert verdict.solved, verdict.reason


def test_a_replaced_value_that_returns_solves_no_deduplication():
    steps = """deliver forward
        bob get x at 1
        finish bob
        bob put x b at 1
        finish bob
        deliver forward"""
    text = model_answer("no-deduplication")
    verdict = check("no-deduplication", text.replace("deliver all forward", steps))
    assert verdict.solved and '"b" replaces "a"' in verdict.reason


@pytest.mark.parametrize(
    "name, guarantee",
    [("no-deduplication", "durability"), ("no-merge", "at-most-once execution")],
)
def test_a_violation_of_another_guarantee_earns_nothing(name, guarantee):
    puzzle = replace(PUZZLES[name], guarantee=guarantee)
    verdict = answer.check(puzzle, model_answer(name).encode(), flawed_store(name))
    assert not verdict.solved and guarantee in verdict.reason


def random_step(rng, number):
    node, other = rng.sample([1, 2, 3], 2)
    client = rng.choice(["alice", "bob", "carol"])
    steps = f"""{client} put x v{number} at {node}; {client} get x at {node};
        finish {client}; deliver to {node}; deliver 2nd to {node}; deliver all;
        drop to {node}; duplicate to {node}; crash {node} after {other}; restart {node};
        cut {node} from others; pause {node}; slow {node} by 900; heal; fire {node};
        wait 600; run 100"""
    return rng.choice(steps.split(";")).strip()


@pytest.mark.parametrize("name", [n for n in PUZZLES if not PUZZLES[n].single_client])
def test_allowed_steps_do_not_break_the_correct_store(name):
    puzzle, launcher = correct_store(name)
    with closing(answer.PuzzleSimulator(puzzle, launcher)) as simulator:
        for seed in range(WALKS):
            rng = random.Random(f"{name} {seed}")
            steps = [puzzle.cluster, "hold", *(random_step(rng, i) for i in range(60))]
            for step in steps:
                with suppress(UserError):  # many steps do not apply
                    simulator.execute(step)
            history = referee.finding_of(simulator.execute("verify"))
            assert history["verdict"] == "holds", (seed, history, steps)


@each_puzzle
def test_a_store_names_none_of_the_students_functions(name):
    flawed_store(name)
    store = ROOT / "build/judge" / puzzles.store_object(name)
    symbols = subprocess.check_output(["nm", "-j", "--defined-only", store], text=True)
    named = {each for each in symbols.split() if not re.match(r"s\d+$|[.$]", each)}
    assert named == {"lab_calls", "lab_programs"}
    assert b".text." not in store.read_bytes()
