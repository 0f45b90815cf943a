"""Tests the partitioning strategies and the weights of clusters and scenarios."""

import re
import subprocess
from pathlib import Path

import pytest

from tests.kit.real_store import Store, free_ports
from tests.kit.runtime.launcher import launch_error
from tests.kit.runtime.scenario_runs import BOTH, run
from tests.support import ROOT

KEYS = [f"key{i}" for i in range(12)]
PUTS = "".join(f"put {key} v\nshow {key}\n" for key in KEYS)
SHOWS = "".join(f"show key{i}\n" for i in range(200))


def owners(output: str) -> list[list[str]]:
    found = re.findall(r"(?m)^(?:owner|preference list): (.*)$", output)
    return [nodes.split() for nodes in found]


def holders(output: str) -> list[list[str]]:
    found = re.findall(r"(?m)^OK, stored on nodes? (.*)$", output)
    return [nodes.split() for nodes in found]


@BOTH
@pytest.mark.parametrize(
    "program, ring",
    [
        ("ring", "strategy 3 weights 3,1,1,1,2"),
        ("register", "strategy 2 tokens 2 partitions 7"),
        ("vclock", "strategy 3 partitions 10"),
        ("dvv", "weights 1,1,5,1,1"),
        ("dynamo", "strategy 3 weights 1,2,1,1,4"),
    ],
)
def test_keys_are_stored_on_the_owners_that_show_lists(
    tmp_path: Path, program: str, ring: str, real: bool
) -> None:
    verify = "" if real else "verify\n"
    text = f"cluster program {program} {ring}\n{PUTS}{verify}"
    status, output = run(tmp_path, text, real)
    assert status == 0 and f" {ring} " in output.splitlines()[0], output
    assert len(holders(output)) == len(KEYS)
    assert holders(output) == [sorted(nodes) for nodes in owners(output)]
    default = run(tmp_path, f"cluster program {program}\n{PUTS}")[1]
    assert holders(output) != holders(default)


@BOTH
def test_strategy_3_follows_joins_and_leaves(tmp_path: Path, real: bool) -> None:
    text = "cluster program dynamo nodes 6 first 4 strategy 3\n"
    text += "put early v\njoin 6\nsettle\nleave 2\nsettle\njoin 5\nsettle\n"
    status, output = run(tmp_path, text + PUTS, real)
    assert status == 0, output
    assert holders(output)[1:] == [sorted(nodes) for nodes in owners(output)]


@pytest.mark.parametrize("strategy", [1, 2, 3])
def test_a_heavy_node_owns_its_share(tmp_path: Path, strategy: int) -> None:
    flags = [f"--strategy={strategy}", "--weights=12,1,1,1,1"]
    output = run(tmp_path, "cluster program ring\n" + SHOWS, False, *flags)[1]
    assert 120 < owners(output).count(["1"]) < 180


@pytest.mark.parametrize(
    "settings, words",
    [
        ("strategy 4", "STRATEGY must be between 1 and 3"),
        ("weights 2,1", "for each of the 5 nodes"),
        ("weights 2,1,1,1,1,", "for each of the 5 nodes"),
        ("weights 0,1,1,1,1", "a number from 1 to 1024"),
        ("partitions 8", "strategy 1 has no partitions"),
        ("strategy 3 tokens 8", "strategy 3 has no tokens"),
        ("strategy 3 weights 99,1,1,1,1", "partitions must be at least 103"),
        ("tokens 60000", "more than 65536 tokens"),
        ("program dynamo first 4 weights 2,1,1,1,1", "requires a fixed membership"),
        ("strategy 2 ring 1,8,0,1", "omit STRATEGY"),
    ],
)
def test_bad_settings_are_refused(tmp_path: Path, settings: str, words: str) -> None:
    status, output = run(tmp_path, f"cluster {settings}\n")
    assert status == 1 and output.count("\n") == 1 and words in output, output


def test_unsafe_masking_quorums_are_explained(tmp_path: Path) -> None:
    status, output = run(tmp_path, "cluster program masking f 1\n")
    assert status == 1 and "but n is 3, r is 2, w is 2 and f is 1" in output, output


@BOTH
def test_a_program_that_ignores_weights_is_refused(tmp_path: Path, real: bool) -> None:
    source = ROOT / "build/prompt-tests/own-ring"
    source.mkdir(parents=True, exist_ok=True)
    own = ROOT / "tests/solutions/alternatives/lab2-list"
    for path in (*(ROOT / "solution").glob("*.[ch]"), *own.glob("*.[ch]")):
        if path.stem in ("quorum", "register", "masking", "staleness"):
            (source / path.name).write_bytes(path.read_bytes())
    (tmp_path / "s.scenario").write_text("put x a\nexpect ok\n")
    command = ["make", "-s", "scenario", f"SCENARIO={tmp_path}/s", f"REAL={int(real)}"]
    command += [f"SRC={source.relative_to(ROOT)}", "PROGRAM=register", "STRATEGY=3"]
    assert subprocess.run(command, cwd=ROOT, capture_output=True).returncode == 0
    command.append("WEIGHTS=2,1,1,1,1")
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    assert done.returncode != 0 and "ignores the nodes' weights" in done.stderr


def test_a_data_folder_keeps_its_ring(tmp_path: Path) -> None:
    ring = ["--strategy=3", "--weights=2,1,1,1,1"]
    for _ in range(2):
        Store(tmp_path, *ring).stop()
    flags = [f"--data={tmp_path / 'stores'}", f"--port={free_ports(5)}"]
    assert "STRATEGY=3 WEIGHTS=2,1,1,1,1; use the same" in launch_error(*flags)
    assert "and the default PARTITIONS" in launch_error(
        *flags, *ring, "--partitions=32"
    )
