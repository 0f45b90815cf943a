"""Correct solutions with a different design must pass every graded test.

A test that fails one of these solutions demands more than the contract specifies. In
tests/solutions/alternatives, a directory LAB-NAME holds the files that differ from the
reference solution. If only a few lines differ, a file LAB-NAME.toml describes them as
edits of the reference solution:

    story       how the solution differs from the reference
    tests       the tests that `make test-all` runs; `make test-more` runs all tests
    [[edit]]    file, find, replace
"""

import tomllib
from pathlib import Path

import pytest

from labs.course.lab import SUITES, Lab
from labs.course.lab_loader import lab_of
from labs.course.mutant_edits import apply_edits
from tests.support import run
from tests.thorough import is_thorough, sampled
from tests.verdicts import workbench
from tests.verdicts.workbench import world_tests

pytestmark = pytest.mark.thorough

ALTERNATIVES = workbench.SOLUTIONS / "alternatives"
FOLDERS = sorted(path for path in ALTERNATIVES.glob("lab*-*") if path.is_dir())
EDITS = sorted(ALTERNATIVES.glob("lab*-*.toml"))
WITH_NODES = ("lab2", "lab3")
# To save time, `make test-all` runs only the first alternative of each lab and skips
# lab 4's hidden suite. It also runs lab4-opaque, which alone sends "sync" messages,
# and lab4-stateless, which links to the handout's design in solution/taught/.
ALWAYS = [ALTERNATIVES / "lab4-opaque", ALTERNATIVES / "lab4-stateless"]
FIRST = {lab_of(folder.name).id: folder for folder in reversed(FOLDERS)}.values()
CHOSEN = FOLDERS if is_thorough() else [*FIRST, *ALWAYS]
CASES = [
    pytest.param(lab_of(folder.name), folder, suite, id=f"{folder.name}-{suite}")
    for folder in CHOSEN
    for suite in SUITES
    if is_thorough() or suite == "public" or not folder.name.startswith("lab4-")
]

# These alternatives also run in mixed clusters, in which every second node runs the
# reference solution.
MIXED = [folder for folder in CHOSEN if folder.name.split("-")[0] in WITH_NODES]


def check_passed(results: dict[str, workbench.Result], tests: list[str]) -> None:
    assert sorted(results) == sorted(tests)
    wrong = [result for result in results.values() if result.verdict != "passed"]
    assert not wrong, "\n".join(
        f"{result.test} ({result.kind})\n{result.message}" for result in wrong
    )


def build_edited(path: Path, lab: Lab, out: Path) -> list[str]:
    """Builds the alternative in a .toml file, and returns its `tests`."""
    workbench.require_built(lab)
    data = tomllib.loads(path.read_text())
    texts = apply_edits(path.name, data["edit"], lab)
    assert workbench.build_texts(lab, texts, out) == (0, "")
    return list(data["tests"])


@pytest.mark.parametrize("lab, folder, suite", CASES)
def test_correct_solution_passes(
    lab: Lab, folder: Path, suite: str, tmp_path: Path
) -> None:
    out = workbench.copy_alternative(folder, tmp_path)
    tests = [test for test, of in lab.suites.items() if of == suite]
    results = workbench.judge(lab, out, tests)
    check_passed(results, tests)


@pytest.mark.parametrize(
    "path, seed",
    [
        *(pytest.param(path, workbench.SEED, id=path.stem) for path in EDITS),
        # With this seed, the local replica changes between a get's direct read and the
        # coordinator's reply to its own request.
        pytest.param(
            ALTERNATIVES / "lab3-deferred.toml", "0x39", id="lab3-deferred-0x39"
        ),
        # With this seed, a fallback node is assigned another owner between two retries.
        pytest.param(ALTERNATIVES / "lab4-eager.toml", "0x10", id="lab4-eager-0x10"),
    ],
)
def test_edited_reference_passes(path: Path, seed: str, tmp_path: Path) -> None:
    lab = lab_of(path.stem)
    quick = build_edited(path, lab, tmp_path)
    tests = list(lab.suites) if is_thorough() else quick
    check_passed(workbench.judge(lab, tmp_path, tests, seed=seed), tests)


@pytest.mark.parametrize(
    "name", sampled(["direct-call", "opportunistic"], "direct-call")
)
def test_lab3_coordinator_passes_lab4(name: str, tmp_path: Path) -> None:
    lab = lab_of("lab4")
    build_edited(ALTERNATIVES / f"lab3-{name}.toml", lab, tmp_path)
    quick = ("Membership.", "FallbackNode.", "SloppyCoordinator.")
    tests = [test for test in lab.suites if is_thorough() or test.startswith(quick)]
    check_passed(workbench.judge(lab, tmp_path, tests), tests)


def test_a_hint_keeps_its_owner_if_its_handler_opens_an_operation(
    tmp_path: Path,
) -> None:
    lab, tests = lab_of("lab4"), ["Handoff.DeliversTheSameSetAgain"]
    build_edited(ALTERNATIVES / "lab3-extra-messages.toml", lab, tmp_path)
    check_passed(workbench.judge(lab, tmp_path, tests), tests)


def run_scenario(name: str, lab: Lab, folder: Path, text: str) -> str:
    """Returns the output of a scenario, which must pass on the alternative `name`."""
    build_edited(ALTERNATIVES / f"{name}.toml", lab, folder)
    scenario = folder / "test.scenario"
    scenario.write_text(text)
    command = [str(workbench.JUDGES / "dynamo-cluster"), "scenario"]
    command += [f"--lab={lab.path}", f"--host={lab.id}={folder}/host"]
    return run(*command, f"--scenario={scenario}", f"--out={folder}")


def test_the_monitors_accept_retries_that_are_paced_per_replica(tmp_path: Path) -> None:
    gets = "".join(f"client{number} get key{number} at 1\n" for number in range(20))
    cluster = "cluster program vclock nodes 3 retry_ms 50\ncut 1 from others\nhold\n"
    run_scenario(
        "lab3-paced-retries", lab_of("lab3"), tmp_path, f"{cluster}{gets}run 900"
    )


def test_the_monitors_accept_a_repeated_value_with_w_1(tmp_path: Path) -> None:
    text = """cluster program register nodes 3 n 3 r 1 w 1
        cut 2 from others
        put x first at 1
        put x same at 1
        put x same at 2
        expect ok"""
    run_scenario("lab2-replies-first", lab_of("lab2"), tmp_path, text)


def test_a_put_completed_by_a_gets_reply_leaves_hints(tmp_path: Path) -> None:
    text = """cluster program dynamo nodes 3 n 3 r 2 w 2 sloppy 1 sync_ms 0
        crash 3
        hold
        alice put x a at 1
        deliver merge to 2
        drop merged
        bob get x at 1
        run 1000
        show x"""
    output = run_scenario("lab3-opportunistic", lab_of("lab4"), tmp_path, text)
    assert "hint for node 3" in output


@pytest.mark.parametrize("suite", SUITES if is_thorough() else ["public"])
@pytest.mark.parametrize("folder", MIXED, ids=[folder.name for folder in MIXED])
def test_a_cluster_of_two_solutions_passes(
    folder: Path, suite: str, tmp_path: Path
) -> None:
    lab, out = lab_of(folder.name), workbench.copy_alternative(folder, tmp_path)
    tests = list(world_tests(lab, suite))
    assert len(tests) > 3
    results = workbench.judge(lab, out, tests, peers=workbench.HOSTS / lab.id / "host")
    check_passed(results, tests)


def test_a_write_back_may_restart_the_retry_interval(tmp_path: Path) -> None:
    """With this seed, a get writes back a version that its own coordinator created, and
    sends it to only some of the silent replicas before the next retry."""
    lab, tests = lab_of("lab2"), ["RegisterSizes.IsLinearizableWithOverlappingQuorums"]
    out = workbench.copy_alternative(ALTERNATIVES / "lab2-list", tmp_path)
    check_passed(workbench.judge(lab, out, tests, seed="0x1f"), tests)
