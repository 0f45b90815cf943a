"""Checks that the crash tests accept a node whose timer fires even while it is idle."""

from pathlib import Path

import pytest

from labs.course.lab_loader import lab_of
from labs.course.mutant_edits import apply_edits
from tests.verdicts import workbench

pytestmark = pytest.mark.thorough

POLL = "env_timer(env, 1, 77, 0);"
# Each edit inserts code before an existing line.
INSERTIONS = {
    "    if (rv == DYN_OK)\n        *node = ": f"{POLL}\n",
    "    if (kind == TIMER_ROUTER) {": f"if (kind == 77) {{ {POLL} return; }}\n",
}


def test_a_node_may_crash_before_its_first_request(tmp_path: Path) -> None:
    lab, test = lab_of("lab3"), "Store.SurvivesACrashAfterEachEffect"
    edits = [
        {"file": "lib/coordinator_node.c", "find": line, "replace": code + line}
        for line, code in INSERTIONS.items()
    ]
    texts = apply_edits(__file__, edits, lab)
    assert workbench.build_texts(lab, texts, tmp_path) == (0, "")
    result = workbench.judge(lab, tmp_path, [test])[test]
    assert result.verdict == "passed", result.message
