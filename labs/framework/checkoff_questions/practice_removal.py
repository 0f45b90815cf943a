"""Finds a "What is missing from your code?" question for a practice sheet.

Unlike the grader's search, this has no stored results and no reference solution, and
needs no sandbox. It edits only a copy of the student's files.
"""

import json
import os
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from labs.course.lab import ROOT, Lab
from labs.framework.checkoff_questions.missing_lines import (
    code_question,
    is_fair_question,
)
from labs.framework.checkoff_questions.ranking import ATTEMPTS, Provided, rank
from labs.framework.checkoff_questions.runner import TIMEOUT_S
from labs.framework.checkoff_questions.sheet import CodeQuestion
from labs.framework.checkoff_questions.statements import functions, without_statement

SEED = "0x1"


def _starter(name: str) -> Provided:
    paths = ROOT / "labs/starter" / name.removesuffix(".c"), ROOT / "starter" / name
    given = functions(next((path.read_bytes() for path in paths if path.exists()), b""))
    statements = (each.tokens for function in given for each in function.statements)
    return Provided(frozenset(statements), frozenset())


def _outcomes(
    lab: Lab, judges: Path, host: Path, tests: Sequence[str], work: Path, *flags: str
) -> Iterator[dict[str, Any]]:
    """Runs public tests, and yields the outcomes of those that finish in time."""
    results = work / "results.jsonl"
    results.write_text("")
    command = [str(judges / f"{lab.id}-public"), f"--host={host}", f"--lab={lab.path}"]
    command += [f"--seed={SEED}", f"--results={results}", "--steps=", "--quiet", *flags]
    command.append(f"--gtest_filter={':'.join(tests)}")
    with suppress(subprocess.TimeoutExpired):
        subprocess.run(command, capture_output=True, timeout=TIMEOUT_S, check=False)
    return map(json.loads, results.read_text("utf-8").split("\n")[:-1])


def find_question(
    lab: Lab, seed: int, judges: Path, host: Path, sources: Sequence[Path], work: Path
) -> CodeQuestion | None:
    """`sources` are the files from which `host` was built."""
    own = {path.name: path for path in sources if path.name in lab.files}
    texts = {name: path.read_bytes() for name, path in sorted(own.items())}
    ranked = rank(((name, text, _starter(name)) for name, text in texts.items()), seed)
    if not ranked:
        return None
    tests = [t.name for t in lab.of("public") if not (t.robustness or t.is_real)]
    before = _outcomes(lab, judges, host, tests, work, "--shrink-s=0")
    passed = [each["test"] for each in before if each["verdict"] == "passed"]
    for path in own.values():
        for split in filter(os.path.isfile, path.parent.glob("*_*.[ch]")):
            shutil.copyfile(split, work / split.name)
    kit, variant = judges.parent / "kit", work / "variant"
    build = ["sh", f"{kit}/build-host.sh", str(kit), str(variant), lab.id]
    build += [str(work / path.name if path.name in own else path) for path in sources]
    for candidate in ranked[:ATTEMPTS] if passed else []:
        source = texts[candidate.file]
        edited = {candidate.file: without_statement(source, candidate.statement)}
        for name, text in (texts | edited).items():
            (work / name).write_bytes(text)
        if subprocess.run(build, capture_output=True, check=False).returncode != 0:
            continue
        flags = "--shrink-s=1", "--gtest_fail_fast"
        for each in _outcomes(lab, judges, variant / "host", passed, work, *flags):
            test, report = each["test"], each.get("report", {})
            if each["verdict"] == "failed" and is_fair_question(
                candidate, source, report
            ):
                command = f"make test-{lab.id} T={test} SEED={SEED}"
                return code_question(candidate, source, report, command)
    return None
