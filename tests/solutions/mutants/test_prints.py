"""Checks that a handler's printf output appears in the timeline of a failure report.

A simulation has thousands of events, so output is useful only next to the event that
produced it. The handlers in these tests print addresses, which differ between
processes. Such output must not affect the result of a test.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from labs.course.lab import ROOT, lab_of
from tests.solutions.mutants import workbench
from tests.solutions.mutants.mutant import edited, load
from tests.solutions.mutants.workbench import THOROUGH, world_tests

HANDLER = re.compile(
    r"^void \w+_(on_message|look)\([^)]*struct env \*env[^)]*\)\n\{$", re.M
)
PRINT = '\n    printf("at %p\\n", (void *)env);\n    fprintf(stderr, "and so on\\n");'
# Each entry is a mutant and the file whose handlers get print statements.
FAILURES = [
    ("lab2-register-answers-before-storing", "register.c"),
    ("lab4-handoff-drops-what-it-sends", "handoff.c"),
]


def add_prints(text: str) -> str:
    text, count = HANDLER.subn(lambda match: match[0] + PRINT, text)
    assert count > 0
    return "#include <stdio.h>\n" + text


@pytest.mark.parametrize(("name", "file"), FAILURES)
def test_output_appears_in_the_timeline(name: str, file: str, tmp_path: Path) -> None:
    mutant = load(name)
    (tmp_path / file).write_text(add_prints(edited(mutant)[file]))
    assert workbench.build(mutant.lab, tmp_path, tmp_path) == (0, "")
    test = mutant.caught_by[0]
    result = workbench.judge(mutant.lab, tmp_path, [test])[test]
    assert result.kind == "expectation", result.message
    timeline = result.message.split("  What happened\n")[1]
    assert re.search(r"prints: at 0x[0-9a-f]+\n", timeline), timeline
    assert "prints: and so on" in timeline
    assert "prints: at 0x" in (tmp_path / f"steps/{test}.jsonl").read_text()


def test_printing_an_address_does_not_affect_results(tmp_path: Path) -> None:
    lab = lab_of("lab2")
    source = (ROOT / "solution/register.c").read_text()
    (tmp_path / "register.c").write_text(add_prints(source))
    assert workbench.build(lab, tmp_path, tmp_path) == (0, "")
    tests = None if THOROUGH else world_tests(lab, "public")
    results = workbench.judge(lab, tmp_path, tests)
    assert {r.test: r.message for r in results.values() if r.verdict != "passed"} == {}
