"""Traces that are too long to check in. The simulator generates them."""

import json
import subprocess
import sys
import tempfile
from functools import cache
from pathlib import Path

from labs.course.lab import ROOT
from tests.kit.trace.tool import HERE

STALE_GET = (HERE / "stale-get.jsonl").read_text(encoding="utf-8")
FIGURES = ROOT / "handouts/diagrams"
NO_WRITE_BACK = (FIGURES / "lab2-no-write-back.jsonl").read_text(encoding="utf-8")
HOSTILE = (
    "</script><script>window.hacked=1</script><img src=x onerror=hacked=1><!--\u2028"
)


def simulate(scenario: str) -> str:
    """Runs a scenario on the reference solution, and returns the trace."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "sample.scenario")
        path.write_text(scenario, encoding="utf-8")
        result = subprocess.run(
            [sys.executable, ROOT / "labs/framework/runtime/cluster.py", "scenario"]
            + [f"--scenario={path}", f"--out={folder}"],
            capture_output=True,
            text=True,
            check=False,
        )
        trace = path.with_suffix(".jsonl")
        assert trace.exists(), result.stdout + result.stderr
        return trace.read_text(encoding="utf-8")


@cache
def busy_trace(events: int) -> str:
    """Returns the start of a run with concurrent clients, two keys and faults."""
    trace = simulate(
        """cluster program register nodes 3
        from 0 to 600 lose 100 copy 300 delay 20 by 40 jitter 4
        from 0 to 600 strike 300 crash cut one-way pause slow skew
        every 15 from 0 to 600 alice put x a at 1
        every 15 from 1 to 600 bob put y b at 2
        every 15 from 2 to 600 carol get x at 3
        """
    )
    lines = trace.splitlines(keepends=True)
    assert len(lines) > events
    return "".join(lines[: 1 + events])


@cache
def long_failing_trace() -> str:
    """Returns more than 10,000 events, with a stale read of x in the middle. The nodes
    run with R = W = 1, but the header claims R = W = 2, so they seem to reply early."""
    rounds = [f"put y v{i} at 1\nget y at 1\n" for i in range(170)]
    stale_read = "cut 1 from others\nput x new at 1\nget x at 3\nheal\n"
    scenario = ["cluster program register nodes 3 r 1 w 1\n"]
    scenario += ["from 0 to 300 copy 300\n"]
    scenario += [*rounds[:80], stale_read, *rounds[80:]]
    header, *events = map(json.loads, simulate("".join(scenario)).splitlines())
    violation: dict[str, object] = {
        "e": "violation",
        "rule": "R",
        "text": "a stale read",
    }
    violation |= {"i": len(events), "t": events[-1]["t"]}
    violation["ops"] = [e["op"] for e in events if "do" in e and e["key"] == "x"]
    lines = [header | {"r": 2, "w": 2}, *events, violation]
    return "".join(json.dumps(line) + "\n" for line in lines)
