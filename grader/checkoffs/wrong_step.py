"""Draws "Find the first wrong step" questions, from the flawed stores in flaws.toml.

A scenario is run on both the flawed store and the reference. It is used only if their
stories agree up to the move that exposes the flaw, so all earlier steps are correct.

To regenerate the students' practice questions, run `make checkoff-tools`, and then:

    python3 -m grader.checkoffs.wrong_step
"""

from __future__ import annotations

import json
import subprocess
import tempfile
from dataclasses import asdict, dataclass
from functools import cache
from pathlib import Path
from random import Random

from grader.checkoffs.schedules import STORES, UNCHECKED, Schedule
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.paths import reference_object
from labs.course.lab import Lab, lab_of, read_toml
from labs.course.merged_source import whole
from labs.course.mutant_edits import apply_edits, compile_library_file
from labs.course.mutants import load_mutant
from labs.framework.checkoff_questions.questions import PRACTICE_RUNS
from labs.framework.checkoff_questions.runner import Run, Runner
from labs.framework.checkoff_questions.sheet import WrongStep
from labs.framework.checkoff_questions.steps import preference_list

ATTEMPTS = 500
STEPS, CHARACTERS_MAX = range(6, 10), 1000  # a story must fit on a third of a page
PRACTICE_RUNS_PER_FLAW = 2


@dataclass(frozen=True)
class Flaw:
    """One entry in flaws.toml."""

    mutant: str
    moves: str
    mistake: str
    guarantee: str
    repair: str
    practice: bool = False


@cache
def flaws_of(lab_id: str) -> list[Flaw]:
    tables = read_toml(Path(__file__).with_name("flaws.toml"))[lab_id]
    return [Flaw(name, **table) for name, table in tables.items()]


def choose_flaw(lab_id: str, seed: int) -> Flaw:
    return Random(f"flaw {seed}").choice(flaws_of(lab_id))


def build_store(lab_id: str, flaw: Flaw | None, options: Options, out: Path) -> Path:
    """Builds the reference store, with the flaw if there is one, and returns its host.
    This involves no student code, so it needs no sandbox."""
    lab, edited = lab_of(lab_id), {}
    if flaw:
        mutant = load_mutant(lab.id, flaw.mutant)
        edited = apply_edits(mutant.origin, mutant.edits, lab)
    out.mkdir(mode=0o700, exist_ok=True)
    files = []
    for name in lab.sources:
        path = reference_object(options.reference, name)
        if name in edited or not path.exists():
            path = out / name
            path.write_text(edited.get(name) or whole(name), "utf-8")
        files.append(str(path))
    for name in sorted(edited.keys() - set(lab.sources)):
        path = out / f"lib-{Path(name).name}"
        path.write_text(edited[name], "utf-8")
        files.append(str(compile_library_file(options.kit, path, out)))
    command = ["sh", f"{options.kit}/build-host.sh", str(options.kit), str(out), lab.id]
    done = subprocess.run([*command, *files], capture_output=True, text=True)
    if done.returncode != 0:
        raise GraderError(f"cannot build the store {out.name}:\n{done.stderr}")
    return out / "host"


def _is_marked_move(run: Run, step: int, schedule: Schedule) -> bool:
    """Returns whether a step describes the move that exposes the flaw. A request that
    continues in a later step is rejected, since either step could be the answer."""
    kinds, indexes = [event["e"] for event in run.events], run.story[step]["events"]
    own = [kinds[index] for index in indexes]
    requests = kinds[: indexes[-1] + 1].count("invoke")
    is_whole = own.count("invoke") == own.count("return")
    return is_whole and requests == schedule.requests_until_flaw


def _harms_a_client(store: Runner, script: str) -> bool:
    """Returns whether the judge's checker rejects the clients' history."""
    events = store.scenario(script.replace(UNCHECKED, "")).events
    return any(event["e"] == "violation" for event in events)


def draw(flaw: Flaw, seed: int, flawed: Runner, reference: Runner) -> WrongStep:
    store, random = STORES[flawed.lab.id], Random(seed)
    order = preference_list(reference, store.program, store.nodes)
    for _ in range(ATTEMPTS):
        schedule = Schedule(store, order, flaw.moves, random)
        run = flawed.scenario(schedule.script)
        steps = [step["text"] for step in run.story]
        if len(steps) not in STEPS or len("".join(steps)) > CHARACTERS_MAX:
            continue
        if any(event.get("lost") for event in run.events):
            continue  # losing an unsynced write is legal, but looks like a second bug
        if any(" puts " in step and " store" not in step for step in steps):
            continue  # a put that no node stores looks like a misprint
        correct = [step["text"] for step in reference.scenario(schedule.script).story]
        # At least one step must follow the wrong one.
        pairs = enumerate(zip(steps[:-1], correct))
        wrong = next((index for index, (a, b) in pairs if a != b), None)
        if not wrong or not _is_marked_move(run, wrong, schedule):
            continue
        # Skip the history check for sloppy quorums, where stale reads are legal.
        if store.is_sloppy or _harms_a_client(flawed, schedule.script):
            setting = store.description.format(*sorted(order[: store.n]))
            key = flaw.mistake, flaw.guarantee, flaw.repair
            return WrongStep(setting, steps, wrong + 1, *key)
    raise GraderError(f"no run exposes {flaw.mutant}; check its moves in flaws.toml")


def store_runner(lab: Lab, flaw: Flaw | None, work: Path) -> Runner:
    """Builds a store with the default tools, in a subfolder of `work`."""
    out = work / f"{lab.id}-{flaw.mutant if flaw else 'reference'}"
    host = build_store(lab.id, flaw, Options(), out)
    return Runner(lab, Options.judges, [f"--host={host}"], out)


def _write_practice_runs(work: Path) -> None:
    found: dict[str, list[object]] = {}
    for lab in map(lab_of, STORES):
        reference, runs = store_runner(lab, None, work), found.setdefault(lab.id, [])
        for flaw in (each for each in flaws_of(lab.id) if each.practice):
            flawed = store_runner(lab, flaw, work)
            for _ in range(PRACTICE_RUNS_PER_FLAW):
                runs.append(asdict(draw(flaw, len(runs), flawed, reference)))
    PRACTICE_RUNS.write_text(json.dumps(found, indent=1) + "\n", "utf-8")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        _write_practice_runs(Path(scratch))
