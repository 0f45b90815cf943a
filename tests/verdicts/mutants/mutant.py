"""Builds mutants and runs the graded tests on them.

`make test-all` checks enough mutants to make every graded test fail at least once, and
`make test-more` checks all mutants. The sources, results and traces stay in
build/mutants until the kit, a judge, the lab, the reference solution or the mutant
changes. The executables and objects are deleted, because they would take gigabytes.
"""

import hashlib
import json
import re
import shutil
from dataclasses import asdict, dataclass, replace
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any

from labs.course.lab import Lab
from labs.course.lab_loader import all_labs, lab_of
from labs.course.mutant_edits import apply_edits
from labs.course.mutants import Mutant, load_mutants
from tests.run_folder import file_lock
from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.workbench import WORK, Result, reference_text

MUTANTS = {
    mutant.name: mutant
    for lab in all_labs()
    for mutant in load_mutants(lab.id).values()
}
NAMES = sorted(MUTANTS)
LABS = sorted({name.split("-")[0] for name in NAMES})
# The graded tests must catch a mutant on their own, because student code does not have
# the reference solution's assertions.
NO_ASSERTIONS = "#define NDEBUG\n"
REPLAY_EVERY = 8  # `make test-all` replays the failure of every Nth mutant
SEED_AND_CASE = re.compile(r"SEED=(0x[0-9a-f]+) CASE=(\d+)")


@dataclass(frozen=True)
class Evaluation:
    """The result of building and testing one host. It is cached as JSON."""

    build_status: int  # exit status of build-host.sh
    build_output: str
    results: list[Result]
    # The failure kind after rerunning the first test with the seed and case that it
    # printed. Empty if the test was not rerun, or if it passed the second time.
    replay_kind: str = ""


def load(name: str) -> Mutant:
    """Returns a mutant by its full name, such as lab1-close-leaks."""
    return MUTANTS[name]


def edited(mutant: Mutant) -> dict[str, str]:
    """Returns the contents of each file that the mutant changes, keyed by file name."""
    return apply_edits(mutant.origin, mutant.edits, mutant.lab)


def without_assertions(mutant: Mutant) -> dict[str, str]:
    return {file: NO_ASSERTIONS + text for file, text in edited(mutant).items()}


def build_mutant(name: str, out: Path) -> Mutant:
    """Builds the named mutant's host in `out`, and returns the mutant."""
    mutant = load(name)
    status, output = workbench.build_texts(mutant.lab, without_assertions(mutant), out)
    assert status == 0, output
    return mutant


@cache
def selected_mutants(lab_id: str) -> dict[str, list[str]]:
    """Selects the lab's mutants to check, and maps each to the tests that must fail.

    With THOROUGH=1, all mutants are selected. Otherwise the selection has enough
    mutants to cover every graded test, plus the mutants that the build must reject.
    """
    mutants = [load(name) for name in NAMES if name.startswith(f"{lab_id}-")]
    if is_thorough():
        return {mutant.name: mutant.caught_by for mutant in mutants}
    tests: dict[str, list[str]] = {each.name: [] for each in mutants if each.refused}
    missing = {test for each in mutants for test in each.caught_by}
    while missing:
        # Greedy set cover: pick the mutant that fails the most tests not yet covered.
        # Use a slow mutant only for tests that no fast mutant fails.
        best = max(
            (each for each in mutants if not missing.isdisjoint(each.caught_by)),
            key=lambda each: (not each.slow, len(missing & set(each.caught_by))),
        )
        tests[best.name] = [test for test in best.caught_by if test in missing]
        missing -= set(best.caught_by)
    return dict(sorted(tests.items()))


def required_tests(mutant: Mutant) -> list[str]:
    """Returns the tests that must catch the mutant."""
    return selected_mutants(mutant.lab.id).get(mutant.name, mutant.caught_by)


@cache
def fingerprint(lab_id: str) -> str:
    workbench.require_built(lab_of(lab_id))
    return workbench.fingerprint(lab_of(lab_id))


@dataclass(frozen=True)
class JudgeRequest:
    """The source files to build and the tests to run on them."""

    lab: Lab
    texts: dict[str, str]  # files that replace the reference solution's, by name
    tests: list[str] | None  # None means all tests
    explored: bool = False
    replay: bool = False

    def key(self) -> str:
        """Returns the cache key, a digest of all inputs that affect the result."""
        digest = hashlib.sha256(fingerprint(self.lab.id).encode())
        for file in sorted({*self.lab.sources, *self.texts}):
            text = self.texts.get(file) or reference_text(file)
            digest.update(f"{file} {len(text)}\n{text}".encode())
        shrink_s = workbench.shrink_timeout_s(self.lab)
        digest.update(repr((self.tests, self.explored, self.replay, shrink_s)).encode())
        return digest.hexdigest()


def evaluate_cached(request: JudgeRequest, out: Path) -> Evaluation:
    """Builds and tests a host, or returns the cached result from out/judged.json if no
    input has changed."""
    key = request.key()
    cache_file = out / "judged.json"
    with file_lock(out / "lock"):
        if cache_file.exists():
            data: dict[str, Any] = json.loads(cache_file.read_text())
            if data.pop("key") == key:
                data["results"] = [Result(**each) for each in data["results"]]
                return Evaluation(**data)
        evaluation = build_and_judge(request, out)
        delete_binaries(out)
        temporary = cache_file.with_suffix(".part")
        temporary.write_text(json.dumps({"key": key, **asdict(evaluation)}, indent=1))
        temporary.rename(cache_file)
        return evaluation


def delete_binaries(out: Path) -> None:
    shutil.rmtree(out / "compiled", ignore_errors=True)
    for path in (out / "host", out / "direct", out / "symbols", *out.glob("*.o")):
        path.unlink(missing_ok=True)


def build_and_judge(request: JudgeRequest, out: Path) -> Evaluation:
    code, output = workbench.build_texts(request.lab, request.texts, out)
    if code != 0:
        return Evaluation(code, output, [])
    explorer = workbench.link_explorer(request.lab, out) if request.explored else None
    results = workbench.judge(request.lab, out, request.tests, explorer=explorer)
    evaluation = Evaluation(code, output, list(results.values()))
    first = results.get(request.tests[0]) if request.replay and request.tests else None
    if first is None or first.verdict != "failed":
        return evaluation
    match = SEED_AND_CASE.search(first.message)
    if match is None:
        return evaluation
    seed, case = match.groups()
    # A judge run deletes the traces in its folder, and test_stories.py needs them.
    with TemporaryDirectory() as folder:
        Path(folder, "host").symlink_to(out / "host")
        replayed = workbench.judge(
            request.lab,
            Path(folder),
            [first.test],
            explorer=explorer,
            seed=seed,
            case=case,
            shrink_s=0,  # only the failure kind is needed
        )
    return replace(evaluation, replay_kind=replayed[first.test].kind)


def evaluate(name: str) -> Evaluation:
    """Builds and tests the named mutant, using the cache if possible."""
    mutant = load(name)
    request = JudgeRequest(
        mutant.lab,
        without_assertions(mutant),
        required_tests(mutant),
        explored=bool(mutant.explored),
        replay=not mutant.random
        and (is_thorough() or NAMES.index(name) % REPLAY_EVERY == 0),
    )
    return evaluate_cached(request, WORK / name)
