"""Tests the runs that students save in the debugger. A run that exposes a bug must fail
until the bug is fixed, and its recorded results must work as `expect` lines."""

import random
import re
from contextlib import closing
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from labs.framework.step import scenario
from labs.framework.step.debugger import Debugger
from labs.framework.step.simulator import Simulator
from tests.kit.step_session import launch, reference_hosts, session
from tests.verdicts.mutants import mutant
from tests.verdicts.mutants.failure_traces import build

Hosts = dict[str, Path]
REFERENCE = reference_hosts("lab2", "lab3", "lab4")
# Maps each mutant to its cluster, the steps that expose it, and the correct result of
# the last get.
BUGS = {
    "lab2-register-no-write-back": (
        "register nodes 3",
        """alice put x a at 1; deliver version? to 1; deliver version? to 2;
        deliver version to 1; deliver version to 1; deliver store to 1;
        bob get x at 1; deliver read? to 1; deliver read? to 2; deliver all value;
        crash 1; carol get x at 3; deliver read? from 3 to 3;
        deliver read? from 3 to 2; deliver all value to 3""",
        "a",
    ),
    "lab2-register-put-waits-for-one": (
        "register nodes 3",
        """alice put x a at 1; deliver all version?; deliver all version;
        deliver store to 1; deliver stored; crash 1; bob get x at 2; finish bob""",
        "a",
    ),
    "lab3-dvv-put-drops-all": (
        "dvv nodes 3",
        """alice put x a at 1; finish alice; bob put x b at 1; finish bob;
        carol get x at 1; finish carol""",
        "a b",
    ),
    "lab3-coordinator-put-waits-for-one": (
        "vclock nodes 3",
        "alice put x a at 1; crash 1; bob get x at 2; finish bob",
        "a",
    ),
    # The first key triggers a protocol limitation, which must not hide the bug that the
    # second key exposes.
    "lab3-siblings-last-write-wins": (
        "vclock nodes 3",
        """alice put y c at 1; finish; bob put y d at 1; finish; get y at 1; finish;
        alice put x a at 1; finish; bob put x b at 2; finish; get x at 3; finish""",
        "a b",
    ),
    "lab4-handoff-forgets-hints-on-restart": (
        "dynamo nodes 5 sync_ms 0",
        """crash 1 2; alice put milk a at 4; finish alice; run 500; crash 3 4 5;
        restart 3 4 5; restart 1 2; run 3000; crash 3 4 5; bob get milk at 1;
        finish bob""",
        "a",
    ),
}


def steps_of(settings: str, commands: str) -> list[scenario.Step]:
    """Returns the steps that the page would send."""
    setup = scenario.Step([f"cluster program {settings}", "hold"])
    return [setup, *(scenario.Step([line.strip()]) for line in commands.split(";"))]


def simulator_of(hosts: Hosts) -> Simulator:
    """Returns a simulator without monitors, so that a bug reaches the clients."""
    return Simulator(
        [str(ROOT / "build/judge/dynamo-cluster"), "session", "--monitors=0"]
        + [f"--lab={ROOT}/labs/lab1-ring/lab.toml"]
        + [f"--host={lab}={host}" for lab, host in hosts.items()]
    )


def save(steps: list[scenario.Step], hosts: Hosts, folder: Path) -> Path:
    with closing(simulator_of(hosts)) as simulator:
        debugger = Debugger("", scenario.Scenario(steps), simulator, Path(), folder, [])
        request = {"name": "run", "replace": True, "steps": [vars(s) for s in steps]}
        return Path(debugger.handle("save", request)["path"])


def failure(path: Path, hosts: Hosts, *flags: str) -> str:
    """Runs the file as `make test-labN` does, and returns the report if it fails."""
    done = launch("test-scenarios", f"--scenario={path.parent}", *flags, hosts=hosts)
    assert path.name in done.stdout, done.stderr
    return done.stdout if done.returncode != 0 else ""


def uncommented(text: str) -> str:
    return re.sub(r"^# (?=expect )", "", text, flags=re.MULTILINE)


@pytest.mark.parametrize("name", BUGS)
def test_a_run_of_a_bug_fails_until_it_is_fixed(name: str, tmp_path: Path) -> None:
    settings, commands, correct = BUGS[name]
    bug = mutant.load(name)
    hosts = build(bug.lab, mutant.edited(bug), tmp_path)
    path = save(steps_of(settings, commands), hosts, tmp_path / "scenarios")
    assert failure(path, hosts)
    assert not failure(path, REFERENCE)

    # The student enables all results, and corrects the last one.
    before, _, wrong = uncommented(path.read_text()).rpartition("expect ")
    path.write_text(
        f"{before}expect {correct}\n".replace("hold\n", "hold\ncheck off\n")
    )
    seen = wrong.partition("#")[0].strip()
    report = failure(path, hosts, "--monitors=0")
    assert f"expected {correct}, but got {seen}" in report
    assert not failure(path, REFERENCE)


def test_a_limitation_does_not_excuse_a_bug_in_the_history(tmp_path: Path) -> None:
    name = "lab3-siblings-last-write-wins"
    bug = mutant.load(name)
    hosts = build(bug.lab, mutant.edited(bug), tmp_path)
    text = scenario.as_test(steps_of(*BUGS[name][:2]))
    for lines in text, text.replace(" y ", " x "):
        state = session(lines, "--monitors=0", hosts=hosts)[-1]
        assert state["limitation"]["cause"] == "coordinator"
        assert state["violation"]["kind"] == "history"


def test_results_follow_the_steps_in_which_they_arrive(tmp_path: Path) -> None:
    commands = """Zoë put "a key" "x # y" at 1; bob get "a key" at 2; carol get z at 3;
        finish bob; crash 3; run 50; expect nothing"""
    path = save(steps_of("register nodes 3", commands), REFERENCE, tmp_path)
    assert path.read_text().splitlines()[6:] == [
        "finish bob",
        '# expect nothing   # bob get "a key"',
        "crash 3",
        "run 50",
        "expect nothing",  # this must still check bob's get
        "finish carol",
        "# expect unanswered   # carol get z",
        "finish Zoë",
        '# expect ok   # Zoë put "a key" "x # y"',
        "finish bob",
    ]


def random_command(rng: random.Random, number: int) -> str:
    client, node = rng.choice(["alice", "bob", "carol"]), rng.randint(1, 3)
    value = rng.choice([f"v{number}", f'"ok {number}"', '"nothing"', "é" * 70])
    return rng.choice(
        [f"{client} put x {value} at {node}", f"{client} get x at {node}"] * 3
        + [f"deliver all to {node}"] * 4
        + [f"finish {client}", "finish", f"crash {node}", "heal", "run 3"]
    )


@pytest.mark.parametrize("program", ["register", "vclock", "dynamo"])
def test_recorded_results_hold_and_survive_another_save(
    program: str, tmp_path: Path
) -> None:
    rng = random.Random(program)
    for _ in range(4):
        steps = steps_of(f"{program} nodes 3", "lenient")
        steps += [scenario.Step([random_command(rng, i)]) for i in range(40)]
        steps.append(scenario.Step(["verify"]))
        path = save(steps, REFERENCE, tmp_path)
        text = path.read_text()
        replies = session(text)
        assert text.count("# expect ") == sum(len(r["ended"]) for r in replies) > 0
        assert save(scenario.parse(text).steps, REFERENCE, tmp_path).read_text() == text
        path.write_text(uncommented(text))
        assert not failure(path, REFERENCE)
