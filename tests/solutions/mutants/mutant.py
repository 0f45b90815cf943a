"""A wrong solution: the reference with the edits of one LAB/NAME.toml.

    story       the mistake, as a student makes it, and what it does to a store
    caught_by   the tests that must fail; the first is the one that is for it
    refused     instead: a part of the sentence with which the kit refuses it
    random      optional: why a failure need not come again with the same seed
    handout     optional: "always" if the handout shows its failure, "more" if only
                `make test-more` has time to compare the two
    explored    optional: why the few cases of grading miss it; it is looked for
                as `make test-LAB` does, by trying many cases in one process
    slow        optional: true if it takes seconds to judge; `make test` then prefers
                another one that fails the same tests
    [[edit]]    file (any of the lab's), find (occurs exactly once), replace

`make test` judges one mutant for each graded test, `make test-more` all mutants.
What was built and judged is kept in build/mutants until the kit, a judge, the lab, the
reference or the mutant changes.
"""

from __future__ import annotations

import hashlib
import json
import re
import shutil
import tomllib
from dataclasses import asdict, dataclass, replace
from functools import cache
from pathlib import Path
from typing import Any

from labs.course.lab import Lab, lab_of
from labs.course.mutant_edits import apply_edits
from tests.solutions.mutants import workbench
from tests.solutions.mutants.workbench import (
    THOROUGH,
    WORK,
    Result,
    file_lock,
    reference_text,
)

HERE = Path(__file__).resolve().parent
NAMES = sorted(f"{path.parent.name}-{path.stem}" for path in HERE.glob("*/*.toml"))
LABS = sorted({name.split("-")[0] for name in NAMES})
# The graded tests must catch a mutant on their own, since students' code does not have
# the reference solution's assertions.
NO_ASSERTIONS = "#define NDEBUG\n"
AGAIN_EVERY = 8  # of so many mutants `make test` plays the failure of one once more
AGAIN = re.compile(r"SEED=(0x[0-9a-f]+) CASE=(\d+)")


@dataclass(frozen=True)
class Mutant:
    name: str
    story: str
    caught_by: list[str]
    refused: str
    random: str
    explored: str
    handout: str
    slow: bool
    edits: list[dict[str, str]]

    @property
    def lab(self) -> Lab:
        return lab_of(self.name)


@dataclass(frozen=True)
class Evaluation:
    """What became of one host: also what is kept as JSON."""

    build_status: int  # build-host.sh's exit code
    build_output: str
    results: list[Result]
    # The kind of the first test's failure when what it printed to repeat it was run;
    # empty: it has not failed, or printed nothing.
    replay_kind: str = ""


@cache
def load(name: str) -> Mutant:
    """The mutant lab1-close-leaks is lab1/close-leaks.toml."""
    data = tomllib.loads((HERE / f"{name.replace('-', '/', 1)}.toml").read_text())
    return Mutant(
        name,
        data["story"],
        data.get("caught_by", []),
        data.get("refused", ""),
        data.get("random", ""),
        data.get("explored", ""),
        data.get("handout", ""),
        data.get("slow", False),
        data["edit"],
    )


def edited(mutant: Mutant) -> dict[str, str]:
    """Returns the text of each file that the mutant changes, by name."""
    return apply_edits(f"{mutant.name}.toml", mutant.edits, mutant.lab)


@cache
def selected_mutants(lab_id: str) -> dict[str, list[str]]:
    """The lab's mutants that are judged, each with the tests that must catch it: all,
    or so many that each graded test has one to fail, and those that the kit refuses."""
    mutants = [load(name) for name in NAMES if name.startswith(f"{lab_id}-")]
    if THOROUGH:
        return {mutant.name: mutant.caught_by for mutant in mutants}
    tests: dict[str, list[str]] = {each.name: [] for each in mutants if each.refused}
    missing = {test for each in mutants for test in each.caught_by}
    while missing:
        # Who fails the most that are left; the first of equals that are not slow.
        best = max(
            mutants,
            key=lambda each: (len(missing & set(each.caught_by)), not each.slow),
        )
        tests[best.name] = [test for test in best.caught_by if test in missing]
        missing -= set(best.caught_by)
    return dict(sorted(tests.items()))


def required_tests(mutant: Mutant) -> list[str]:
    """The tests that must catch it."""
    return selected_mutants(mutant.lab.id).get(mutant.name, mutant.caught_by)


@cache
def fingerprint(lab_id: str) -> str:
    workbench.require_built(lab_of(lab_id))
    return workbench.fingerprint(lab_of(lab_id))


@dataclass(frozen=True)
class JudgeRequest:
    """What is to be looked at, and how."""

    lab: Lab
    texts: dict[str, str]  # of the lab's files that are not the reference's
    tests: list[str] | None  # None: all
    explored: bool = False
    replay: bool = False

    def key(self) -> str:
        """Of what was kept of an earlier look: all that it depends on."""
        digest = hashlib.sha256(fingerprint(self.lab.id).encode())
        for file in self.lab.sources:
            text = self.texts.get(file) or reference_text(file)
            digest.update(f"{file} {len(text)}\n{text}".encode())
        shrink_s = workbench.shrink_timeout_s(self.lab)
        digest.update(repr((self.tests, self.explored, self.replay, shrink_s)).encode())
        return digest.hexdigest()


def evaluate_cached(request: JudgeRequest, out: Path) -> Evaluation:
    """What becomes of a host; from out/judged.json where nothing has changed."""
    key = request.key()
    store = out / "judged.json"
    with file_lock(out / "lock"):
        if store.exists():
            data: dict[str, Any] = json.loads(store.read_text())
            if data.pop("key") == key:
                data["results"] = [Result(**each) for each in data["results"]]
                return Evaluation(**data)
        judged = build_and_judge(request, out)
        part = store.with_suffix(".part")
        part.write_text(json.dumps({"key": key, **asdict(judged)}, indent=1))
        part.rename(store)
        return judged


def build_and_judge(request: JudgeRequest, out: Path) -> Evaluation:
    folder = out / "source"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    for file, text in request.texts.items():
        (folder / file).write_text(text)
    code, said = workbench.build(request.lab, folder, out)
    if code != 0:
        return Evaluation(code, said, [])
    explorer = workbench.link_explorer(request.lab, out) if request.explored else None
    results = workbench.judge(request.lab, out, request.tests, explorer=explorer)
    judged = Evaluation(code, said, list(results.values()))
    first = results.get(request.tests[0]) if request.replay and request.tests else None
    if first is None or first.verdict != "failed":
        return judged
    place = AGAIN.search(first.message)
    if place is None:
        return judged
    seed, case = place.groups()
    once_more = workbench.judge(
        request.lab,
        out,
        [first.test],
        explorer=explorer,
        seed=seed,
        case=case,
        shrink_s=0,  # it is enough that it fails
    )
    return replace(judged, replay_kind=once_more[first.test].kind)


def evaluate(name: str) -> Evaluation:
    """What became of a mutant."""
    mutant = load(name)
    request = JudgeRequest(
        mutant.lab,
        {file: NO_ASSERTIONS + text for file, text in edited(mutant).items()},
        required_tests(mutant),
        explored=bool(mutant.explored),
        replay=not mutant.random and (THOROUGH or NAMES.index(name) % AGAIN_EVERY == 0),
    )
    return evaluate_cached(request, WORK / name)
