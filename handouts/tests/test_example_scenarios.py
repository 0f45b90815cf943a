"""Checks that the scenarios in tests/scenarios behave as their comments and the
handouts describe, and replays the transcripts that compare two labs' stores."""

import json
import re
import subprocess
import sys
from pathlib import Path

import pytest

from handouts.tests import sessions
from tests.support import ROOT

SCENARIOS = sorted(path.stem for path in ROOT.glob("tests/scenarios/*.scenario"))

# On real nodes, the output of these depends on the speed of the machine.
TIMING_DEPENDENT = {"lab4-lost-hints"}

each_scenario = pytest.mark.parametrize("name", SCENARIOS)


def run(name: str | Path, out: Path, *options: str) -> tuple[int, str]:
    """Runs the launcher as `make scenario` does, but writes the page to `out`. Returns
    the exit status, and the output without the lines that name the cluster and page."""
    command = [sys.executable, "labs/framework/runtime/cluster.py", "scenario"]
    command += [f"--out={out}", *options]
    path = name if isinstance(name, Path) else f"tests/scenarios/{name}.scenario"
    command += [f"--scenario={path}"]
    done = subprocess.run(
        command, cwd=ROOT, capture_output=True, text=True, timeout=300
    )
    assert done.stderr == ""
    return done.returncode, re.sub(r"(?m)^(cluster|Page:) .*\n", "", done.stdout)


@pytest.mark.parametrize("name", sorted(set(SCENARIOS) - TIMING_DEPENDENT))
def test_simulated_and_real_nodes_agree(name: str, tmp_path: Path) -> None:
    outputs = []
    for real, world in enumerate(["isolated", "real"]):
        out = tmp_path / world
        status, output = run(name, out, f"--real={real}")
        assert status == 0, output
        outputs.append(re.sub(r"(?m)^load: .*", "", output))  # it has latencies
        lines = (out / f"{name}.jsonl").read_text("utf-8").splitlines()
        head, *events = map(json.loads, lines)
        assert head["world"] == world
        assert any(event["e"] == "return" for event in events)
        assert name in (out / f"{name}.html").read_text("utf-8")
    assert outputs[0] == outputs[1]


@each_scenario
def test_the_handout_mentions_the_scenario(name: str) -> None:
    handout = ROOT / f"handouts/{name.partition('-')[0]}.md"
    assert f"tests/scenarios/{name}.scenario" in handout.read_text("utf-8")


@pytest.mark.parametrize(
    "name, program, values",
    [
        ("lab3-lost-write", "vclock", "y"),
        ("lab3-lost-write", "dvv", "2 siblings: x | y"),
        ("demos/lab3-late-put", "vclock", "old"),
        ("demos/lab3-late-put", "dvv", "2 siblings: new | old"),
    ],
)
def test_only_plain_clocks_lose_the_write(
    name: str, program: str, values: str, tmp_path: Path
) -> None:
    """The scenario file cannot assert that the write is lost, because a correct
    solution may avoid the loss."""
    status, output = run(name, tmp_path, f"--program={program}")
    assert status == 0
    assert output.endswith(f"\n{values}\n\nNo expectation failed.\n")


@pytest.mark.parametrize(
    "lab, program", [("lab2", "register"), ("lab3", "vclock"), ("lab4", "dynamo")]
)
def test_a_lab_opens_with_a_failure_that_its_own_store_avoids(
    lab: str, program: str, tmp_path: Path
) -> None:
    """The handout's opening session runs the previous lab's store. The text below the
    session quotes the reply that this lab's store gives to the last get."""
    handout = (ROOT / f"handouts/{lab}.md").read_text("utf-8")
    pattern = r"(?s)```text\n(\$ make cluster LAB=.*?)```.*?answers\s`(.*?)`"
    ((transcript, promised),) = re.findall(pattern, handout)
    session = sessions.parse(transcript)
    sessions.replay_cluster(session, ROOT, str(tmp_path / "data"))

    scenario = tmp_path / "transcript.scenario"
    scenario.write_text("".join(f"{line}\n" for line, _ in session.steps), "utf-8")
    status, output = run(scenario, tmp_path, f"--program={program}")
    assert status == 0 and "UNAVAILABLE" not in output, output
    assert output.endswith(f"\n{promised}\n\nNo expectation failed.\n")


def test_the_clusters_of_a_lab_can_share_a_students_folder() -> None:
    """The default data folder accepts only the lab's default cluster size."""
    text = "".join(path.read_text("utf-8") for path in ROOT.glob("handouts/*.md"))
    resized = re.findall(r"make cluster [^`\n]*NODES=[^`\n]*", text)
    assert resized and [each for each in resized if " DATA=" not in each] == []


def test_strict_quorums_do_not_acknowledge_the_put_that_is_missed(
    tmp_path: Path,
) -> None:
    text = (ROOT / "tests/scenarios/lab4-stale-read.scenario").read_text("utf-8")
    (strict := tmp_path / "strict.scenario").write_text(
        text.replace("sloppy 1", "sloppy 0"), "utf-8"
    )
    status, output = run(strict, tmp_path)
    assert status == 1
    assert "> put milk fresh at 4\nUNAVAILABLE" in output
    assert "> restart 1 2\n> get milk at 1\nnothing\n" in output


def test_the_lesson_on_stale_reads_quotes_the_router() -> None:
    lesson = (ROOT / "handouts/lab4.md").read_text("utf-8").partition("{#stale}")[2]
    excerpt = re.findall(r"(?s)```c\n(.*?)```", lesson)[0]
    router = (ROOT / "labs/framework/lib/router.c").read_text("utf-8")
    function = re.findall(r"(?ms)^static bool accept_reply\(.*?^}", router)[0]
    pieces = (re.escape(" ".join(each.split())) for each in excerpt.split("/* ... */"))
    assert re.search(".*".join(pieces), " ".join(function.split()))


def test_anti_entropy_restores_replicas_but_not_hints(tmp_path: Path) -> None:
    status, output = run("lab4-lost-hints", tmp_path)
    assert status == 0, output
    assert "> get milk at 1\nnothing\n> get tea at 1\ngreen\n" in output


def test_a_key_moves_while_requests_succeed(tmp_path: Path) -> None:
    text = (ROOT / "tests/scenarios/lab4-join.scenario").read_text("utf-8")
    (unsettled := tmp_path / "unsettled.scenario").write_text(
        text.replace("settle\n", ""), "utf-8"
    )
    status, output = run(unsettled, tmp_path)
    assert status == 0 and re.search(r"load: \d\d+ succeeded, 0 failed", output)
    before, after = (
        set(re.findall(r"(?m)^node (\d) +\(", part)) for part in output.split("> join")
    )
    assert (before - after, after - before) == ({"2"}, {"5"})


def test_overlapping_quorums_do_not_acknowledge_the_put(tmp_path: Path) -> None:
    status, output = run("lab2-stale-read", tmp_path, "--r=2", "--w=2")
    assert status == 1
    assert "> alice put x b at 1\nUNAVAILABLE" in output
