"""Checks that the graded tests catch every mutant in tests/solutions/mutants."""

import pytest

from labs.course.lab_loader import lab_of
from tests.thorough import sampled
from tests.verdicts.mutants.mutant import (
    LABS,
    NAMES,
    edited,
    evaluate,
    load,
    required_tests,
    selected_mutants,
)

pytestmark = pytest.mark.thorough

SELECTED = [name for lab in LABS for name in selected_mutants(lab)]
# `make test-all` checks the harmful mutants in that list, and a quarter of the others.
QUICK = [
    name
    for lab in LABS
    for index, name in enumerate(selected_mutants(lab))
    if load(name).harm or index % 4 == 0
]

MAX_SHORT_EVENTS = 20  # a student can easily read a failure of this length
MIN_SHORT_FAILURES = {"lab2": 25}  # minimum number of mutants with a short failure


def test_every_mutant_still_fits() -> None:
    for name in NAMES:
        assert edited(load(name)), f"{name} has no edits."


@pytest.mark.parametrize("name", sampled(SELECTED, *QUICK))
def test_mutant_is_caught(name: str) -> None:
    mutant = load(name)
    found = evaluate(name)

    if mutant.refused:
        assert found.build_status == 2, (
            f"{name}: the build should have rejected it.\n{found.build_output}"
        )
        assert mutant.refused in found.build_output, found.build_output
        return
    assert found.build_status == 0, f"{name} does not build:\n{found.build_output}"
    assert not found.build_output, f"{name} builds with warnings:\n{found.build_output}"
    assert mutant.caught_by, f"{name} lists no tests in caught_by."
    results = {result.test: result for result in found.results}
    for test in required_tests(mutant):
        assert test in results, f"{name}: {test} is not a graded test in lab.toml."
        assert results[test].verdict == "failed", (
            f"{name}: {test} should have failed, but its verdict is "
            f"'{results[test].verdict}'.\n{mutant.story}\n{results[test].message}"
        )
    if mutant.harm and required_tests(mutant) == mutant.caught_by:
        assert any(
            result.harm and mutant.lab.suites[result.test] == "public"
            for result in found.results
        ), f"{name}: no public test in caught_by reports the mistake as harmful."


@pytest.mark.parametrize("name", sampled(SELECTED, *QUICK))
def test_failure_is_reproducible(name: str) -> None:
    """The rerun command in a failure report must reproduce the failure."""
    found = evaluate(name)
    if found.replay_kind:
        first = required_tests(load(name))[0]
        result = next(each for each in found.results if each.test == first)
        assert found.replay_kind == result.kind, (
            f"{name}: {first} failed with '{result.kind}', but rerunning it with the "
            f"printed SEED and CASE gave '{found.replay_kind}'.\n{result.message}"
        )


@pytest.mark.parametrize("lab", LABS)
def test_every_graded_test_is_listed_by_a_mutant(lab: str) -> None:
    listed = {test for tests in selected_mutants(lab).values() for test in tests}
    assert set(lab_of(lab).suites) <= listed


@pytest.mark.thorough(only=True)
@pytest.mark.parametrize("lab", LABS)
def test_every_graded_test_is_needed(lab: str) -> None:
    """Every graded test must catch at least one mutant. A test that catches none might
    award points to any implementation."""
    needed: set[str] = set()
    # Iterate in reverse to avoid waiting for other workers, which start at the front.
    for name in reversed(SELECTED):
        if name.startswith(f"{lab}-"):
            needed |= {r.test for r in evaluate(name).results if r.verdict == "failed"}
    idle = [test for test in lab_of(lab).suites if test not in needed]
    assert not idle, "These tests catch no mutant: " + ", ".join(idle)


@pytest.mark.thorough(only=True)
@pytest.mark.parametrize("lab", MIN_SHORT_FAILURES)
def test_cluster_failures_are_short(lab: str) -> None:
    """Shrunk failures must be short enough for a student to read."""
    lengths: dict[str, int] = {}
    for name in reversed(SELECTED):
        if name.startswith(f"{lab}-"):
            events = [r.events for r in evaluate(name).results if r.events is not None]
            if events:
                lengths[name] = min(events)
    short = [name for name, events in lengths.items() if events <= MAX_SHORT_EVENTS]
    assert len(short) >= MIN_SHORT_FAILURES[lab], (
        f"Only {len(short)} mutants fail in {MAX_SHORT_EVENTS} events or fewer:\n"
        + "\n".join(
            f"{events:6} {name}"
            for name, events in sorted(lengths.items(), key=lambda each: each[1])
        )
    )
