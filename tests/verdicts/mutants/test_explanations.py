"""Checks that the handed-out checkers name the rule that a wrong result violates."""

import pytest

from tests.verdicts.mutants.mutant import evaluate

pytestmark = pytest.mark.thorough

EXPLANATIONS = {
    "lab2-masking-counter-highest": "which is too high",
    "lab4-sloppy-farthest-first": "replaced by the first available node",
    "lab4-sloppy-one-stands-in-for-all": "the fallback node for another owner",
    "lab4-sloppy-owner-forgotten": "targets[i].owner is list[i]",
    "lab4-sloppy-takes-the-suspected": "is in the list and is not suspected",
    "lab5-load-due-carries-two": "a connection carries one request at a time",
    "lab5-load-due-one-more": "only the configured number of requests",
    "lab5-load-due-strictly-after": "sent as soon as it is due",
    "lab5-load-due-without-time": "no request is sent before its due time",
}


@pytest.mark.parametrize("name", EXPLANATIONS)
def test_report_names_the_violated_rule(name: str) -> None:
    reports = [" ".join(result.message.split()) for result in evaluate(name).results]
    assert any(EXPLANATIONS[name] in report for report in reports), reports
