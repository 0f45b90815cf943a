"""Builds flawed solutions, and reads the traces of their failures."""

import json
import subprocess
from pathlib import Path

from labs.course.lab import ROOT, Lab
from tests.kit.step_session import Reply
from tests.verdicts import workbench
from tests.verdicts.mutants import mutant


def trace_of(lab: Lab, test: str, out: Path) -> list[Reply]:
    """Runs a test that fails on the host in `out`, and returns the reported events."""
    path = out / f"{test}.jsonl"
    path.unlink(missing_ok=True)
    subprocess.run(
        [str(workbench.judge_of(lab, "public")), f"--lab={lab.path}"]
        + [f"--host={out}/host", f"--steps={out}", f"--gtest_filter={test}"]
        + [f"--seed={workbench.SEED}", "--shrink-s=0"],
        cwd=ROOT,
        capture_output=True,
    )
    return [json.loads(line) for line in path.read_text().splitlines()[1:]]


def build(lab: Lab, texts: dict[str, str], out: Path) -> dict[str, Path]:
    texts = {file: mutant.NO_ASSERTIONS + text for file, text in texts.items()}
    status, output = workbench.build_texts(lab, texts, out)
    assert status == 0, output
    return {lab.id: out / "host"}


def outline(trace: list[Reply]) -> list[tuple[object, ...]]:
    """Summarizes a trace without message numbers and times, which may differ in a
    replay."""
    kinds = "open", "recv", "fire", "send", "put", "crash", "return"
    fields = "e", "n", "from", "to", "kind", "key", "value", "versions", "values"
    return [tuple(map(event.get, fields)) for event in trace if event["e"] in kinds]
