"""Property tests: a random scenario has the same results in the simulator and on real
nodes, and passes when it is typed at the prompt, saved and replayed.

The seed is part of each test's name. SCENARIO_SEEDS=100 runs more seeds.
"""

import os
import random
import re
import sys
from contextlib import closing
from pathlib import Path

import pytest

from handouts.tests.sessions import Terminal, free_ports
from tests.kit.runtime.scenario_runs import events, run
from tests.support import ROOT

SEEDS = range(int(os.environ.get("SCENARIO_SEEDS", "7")))
PROGRAMS = ["register", "vclock", "dvv", "ring", "dynamo"]
NODES = [1, 2, 3, 4]


def cluster_flags(seed: int) -> list[str]:
    program = PROGRAMS[seed % len(PROGRAMS)]
    return [f"--program={program}", f"--nodes={len(NODES)}", "--give-up-ms=300"]


def random_lines(seed: int) -> list[str]:
    """Generates commands that are valid in any cluster state. One node never crashes,
    and every crash or pause has a fixed duration."""
    rng = random.Random(seed)
    stable, pausable, *crashable = rng.sample(NODES, len(NODES))
    lines = []
    for number in range(30):
        client = rng.choice(["", "alice ", "bob "])
        key = rng.choice(["tea", "crème"])
        at = rng.choice([stable, stable, pausable])
        later = rng.choice(["", "", f"at {rng.randrange(0, 100, 10)} "])
        duration = f"for {rng.randrange(50, 400, 10)}"
        one, other = rng.sample(NODES, 2)
        weights = {
            f"{later}{client}put {key} 'v {number}' at {at}": 6,
            f"{client}get {key} at {at}": 6,
            f"{later}crash {rng.choice(crashable)} {duration}": 2,
            f"{later}pause {pausable} {duration}": 1,
            f"{later}cut {one} from {other} {duration}": 1,
            f"cut {one} to {other}": 1,
            f"slow {one} by 2 {duration}": 1,
            f"wipe {rng.choice(crashable)}": 1,
            f"wait {rng.randrange(10, 200, 10)}": 2,
            "heal": 1,
            "show": 2,
        }
        lines += rng.choices(list(weights), list(weights.values()))
    return lines


def observe(folder: Path, seed: int, real: bool) -> tuple[list[str], list[int]]:
    """Returns a run's output, and the time in ms at which each operation started."""
    text = "\n".join(random_lines(seed))
    # Anti-entropy uses random numbers, which differ on real nodes.
    status, output = run(folder, text, real, *cluster_flags(seed), "--sync-ms=0")
    assert status == 0, output
    starts = [event["t"] // 1000 for event in events(folder, "invoke")]
    return output.splitlines()[1:], starts


def save_session(folder: Path, lines: list[str], flags: list[str]) -> str:
    command = [sys.executable, "labs/framework/runtime/cluster.py", *flags]
    command += [f"--port={free_ports(len(NODES))}", f"--data={folder / 'data'}"]
    with closing(Terminal(command, ROOT)) as terminal:
        terminal.read()
        for line in [*lines, f"save {folder}/saved overwrite", "quit"]:
            terminal.enter(line)
        assert terminal.process.wait(timeout=120) == 0
    return (folder / "saved.scenario").read_text()


@pytest.mark.parametrize("seed", SEEDS)
def test_both_back_ends_agree(tmp_path: Path, seed: int) -> None:
    assert observe(tmp_path, seed, real=False) == observe(tmp_path, seed, real=True)


@pytest.mark.parametrize("seed", SEEDS)
def test_a_saved_session_replays(tmp_path: Path, seed: int) -> None:
    lines = ["get unused", *random_lines(seed)]
    saved = save_session(tmp_path, lines, cluster_flags(seed))
    assert set(lines) <= set(saved.splitlines())
    assert re.search("(?m)^expect", saved)
    status, output = run(tmp_path, saved)
    assert status == 0, saved + output


def test_results_that_cannot_be_repeated_become_comments(tmp_path: Path) -> None:
    save_session(tmp_path, ["put x old"], ["--nodes=3"])
    lines = ["get x", "expect old", "put y a", "get y", "expect b", "restart 1"]
    saved = save_session(tmp_path, lines, ["--nodes=3"])
    assert re.findall(r"(?m)^expect (\w+)", saved) == ["ok", "ok", "a"]
    for real in False, True:
        assert run(tmp_path, saved, real)[0] == 0, saved


def test_single_steps_are_saved_as_they_were_typed(tmp_path: Path) -> None:
    lines = ["hold", "put x a at 1", "finish", "expect ok"]
    saved = save_session(tmp_path, lines, ["--simulated=1"])
    assert saved.splitlines()[2:] == lines
    assert run(tmp_path, saved)[0] == 0
