"""Compares the keys of the check-off question "A flawed store", which come from models,
with runs of the reference solution into which the same flaws are compiled."""

from random import Random

import pytest

from labs.course import puzzles
from labs.course.lab_loader import lab_of
from labs.course.mutant_edits import apply_edits
from labs.course.mutants import load_mutant
from labs.framework.checkoff_questions.flawed_store import find_run
from labs.framework.checkoff_questions.lab4_flaws import HINTS
from labs.framework.checkoff_questions.questions import STORES
from labs.framework.checkoff_questions.runner import KEY, Runner
from labs.framework.checkoff_questions.steps import preference_list
from tests.thorough import is_thorough
from tests.verdicts import workbench

pytestmark = pytest.mark.thorough

HANDOFF_MS = 60_000  # longer than all other steps together
CLUSTERS = {
    "lab2": "register nodes 5 n 5 r 3 w 3",
    "lab3": "dvv nodes 4 n 4 r 2 w 2",
    "lab4": f"dynamo nodes 4 n 2 r 2 w 2 sync_ms 0 handoff_ms {HANDOFF_MS}",
}
# Flaws without a corresponding mutant, as (file, search string, replacement).
EDITS = {
    "writer-first": (
        "register.c",
        "if (a.counter != b.counter)",
        "if (a.writer == b.writer && a.counter != b.counter)",
    ),
    "own-counter": (
        "register.c",
        "replies[i].version.counter > *counter",
        "replies[i].from == config->self",
    ),
    "renumbers": (
        "register.c",
        "op->version = replies[chosen].version;",
        "return decide_put(node, env, op, replies, count);",
    ),
    "reads-first-owner": ("handoff.c", "i = 0; i < count; i++", "i = 0; i < 1; i++"),
    "keeps-first-hint": ("handoff.c", "!slice_equal(held, merged)", "held.size == 0"),
}


def flawed_store(lab, flaw, folder):
    if flaw in EDITS:
        edits = [dict(zip(("file", "find", "replace"), EDITS[flaw]))]
    else:
        edits = load_mutant(lab.id, flaw).edits
    code, output = workbench.build_texts(lab, apply_edits(flaw, edits, lab), folder)
    assert code == 0, output
    return Runner(lab, workbench.JUDGES, [f"--host={folder}/host"], folder)


def register_deliveries(move):
    query = ("read?", "value") if move.kind == "get" else ("version?", "version")
    phases = (query, (move.at, *move.peers)), (("store", "stored"), move.stored)
    for (request, reply), nodes in phases:
        for node in nodes:
            yield f"deliver all {request} from {move.at} to {node}"
            yield f"deliver all {reply} from {node} to {move.at}"
    yield f"drop all from {move.at}"


def script(lab, moves, real):
    """`real` maps the nodes of the sheet to those of the cluster."""
    yield from (f"cluster program {CLUSTERS[lab.id]}", "hold", "lenient", "check off")
    for step, move in enumerate(moves, 1):
        at, client = real[move.at], f"client{move.context or step}"
        request = f"{client} {move.kind} {KEY} {move.value} at {at}"
        if move.kind == "restart":
            yield from (f"crash {at}", f"restart {at}")
        elif lab.id == "lab2":
            yield from (request, *register_deliveries(move))
        else:
            yield "heal"
            for node in sorted(real.keys() - {move.at, *move.peers}):
                yield f"cut {real[node]} from others"
            yield "run 4000"  # lets probes clear the suspicions from earlier steps
            if move.kind == "handoff":
                yield from ["run 10000"] * (HANDOFF_MS // 10_000)
            else:
                yield from (request, "run 1500")
    if lab.id == "lab2":  # make every replica report its value and version
        yield from (f"inspector get {KEY} at 1", "deliver all read?")


def real_row(lab, store, moves, real):
    """Returns the final replica states and the last result, as in the answer key."""
    run, last = store.scenario("\n".join(script(lab, moves, real))), moves[-1]
    nodes = {node: run.nodes[real[node]] for node in real}
    returned = [event.get("values") for event in run.events if event["e"] == "return"]
    result = returned[-1] if last.kind == "get" else []
    if lab.id == "lab2":
        replies = {
            event["n"]: [event["value"], event["version"]] if "value" in event else []
            for event in run.events
            if event["e"] == "send" and event["kind"] == "value"
        }
        copies = [replies.get(node) for node in real]
        # The reply does not include a version, so read it from the coordinator's store.
        result = result and result + copies[last.at - 1][1:]
        return list(map(" ".join, [*copies, result]))
    copies = [each["values"] for each in nodes.values()]
    if lab.id == "lab4":
        hints = {(n, h["owner"]): h["values"] for n in nodes for h in nodes[n]["hints"]}
        copies[2:] = [hints.pop((node, real[owner]), []) for node, owner in HINTS]
        assert not hints
    return [" ".join(sorted(values)) for values in (*copies, result)]


@pytest.mark.parametrize(
    "lab_id, flaw", [(lab, flaw) for lab in STORES for flaw in STORES[lab].FLAWS]
)
def test_the_key_matches_a_real_store(lab_id, flaw, tmp_path):
    lab, model = lab_of(lab_id), STORES[lab_id]
    store, order = flawed_store(lab, flaw, tmp_path), range(1, len(model.COPIES) + 1)
    if lab_id == "lab4":
        order = preference_list(store, "dynamo", 4)
    real = dict(enumerate(order, 1))
    for seed in range(20 if is_thorough() else 2):
        moves, blanks = find_run(model, flaw, Random(seed))
        rows, seen = model(flaw).run(moves), {}
        for step in (n for n, move in enumerate(moves, 1) if move.kind == "get"):
            row = real_row(lab, store, moves[:step], real)
            assert row == rows[step - 1], moves[:step]
            seen[f"Result of step {step}"] = row[-1]
        seen |= zip((f"{name} at the end" for name in model.COPIES.values()), row)
        assert blanks.items() <= seen.items()


@pytest.mark.parametrize("lab_id", STORES)
def test_no_run_solves_a_puzzle(lab_id):
    paths = puzzles.paths(lab_of(lab_id)).values()
    assert not {puzzles.load(path).mutant for path in paths} & {*STORES[lab_id].FLAWS}
