"""No optimisation of lab 5 may cost what labs 2 to 4 promise: their clusters are judged
again with each of them switched on.

An optimisation is a layer between the reference's nodes and their world (layer.h),
built from the reference's lab 5.
"""

from __future__ import annotations

import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

import pytest

from labs.course.lab import SUITES, lab_of
from tests.solutions.mutants import workbench
from tests.solutions.mutants.workbench import THOROUGH, world_tests

ROOT = Path(__file__).resolve().parents[3]
HERE = Path(__file__).resolve().parent
PROGRAMS = {
    "lab2": ("register", "masking"),
    "lab3": ("vclock", "dvv"),
    "lab4": ("failure",),
}
# What a program asks of its world, it asks of the layer.
RENAMED = ("send", "reply", "get", "put")
# Layers abort if they get no memory (layer_need), so tests that refuse it are left out.
REFUSES_MEMORY = "ExpectStoreBearsNoMemory"


@dataclass(frozen=True)
class Layer:
    name: str  # of its file
    labs: tuple[str, ...]
    files: tuple[str, ...]  # of lab 5
    spared: str = r"$^"  # tests that say this are not for it


LAYERS = (
    # That test has no clock, and so nobody who is asked later.
    Layer(
        "hedged",
        ("lab2", "lab3", "lab4"),
        ("hedge.c", "histogram.c"),
        spared="RefuseWhatAReplyCannotCarry",
    ),
    # That test has a detector choose who is asked: here the client does.
    Layer("driven", ("lab3", "lab4"), ("client.c",), spared="IsRepairedByAHint"),
    Layer("admitted", ("lab4",), ("admission.c", "histogram.c")),
    # What a crash takes of a buffer is what part E is about: these let a node crash, or
    # look at its disk.
    Layer(
        "buffered",
        ("lab2", "lab3"),
        ("buffer.c",),
        spared="[Cc]rash|Everything|AnswersAsTheMessagesSay|Sizes, AreWhatItWaitsFor"
        "|GivesLiarsNoSayInCounters|KillAndRestart",
    ),
)
# `make test` has the last lab of each, whose stores promise the most.
CASES = [
    (layer, lab)
    for layer in LAYERS
    for lab in (layer.labs if THOROUGH else layer.labs[-1:])
]


@dataclass(frozen=True)
class Mistake:
    """Of a layer: what a test must find."""

    layer: str
    lab: str
    find: str
    replace: str
    test: str


MISTAKES = (
    # Nobody is asked but the first R, not even for read repair.
    Mistake(
        "hedged",
        "lab3",
        "while (reading->later_count > 0)",
        "while (false)",
        "ReadRepair.ReachesStaleReplicas",
    ),
    # One answer is enough.
    Mistake(
        "driven",
        "lab3",
        ".r = setup.r",
        ".r = 1",
        "DottedStore.LosesNothingWhileNodesCrash",
    ),
    # What is put off is forgotten.
    Mistake(
        "admitted",
        "lab4",
        "env_timer(env, PERIOD_MS, kind, arg);",
        "(void)arg;",
        "SloppyStore.LosesNothingWhateverFails",
    ),
    # Reads what is on the disk, where it is not yet.
    Mistake(
        "buffered",
        "lab2",
        "if (buffer_get(buffer, key, &held) != DYN_OK)\n        return env_get",
        "if (buffer_get(buffer, key, &held) < 1)\n        return env_get",
        "Register.IsLinearizableWhicheverMessageIsLate",
    ),
)


def kit_with(text: str, lab: str, kit: Path) -> None:
    """The kit, with the layer of that text around the lab's programs."""
    shutil.rmtree(kit, ignore_errors=True)
    shutil.copytree(workbench.KIT, kit)
    with (kit / "heap.syms").open("a") as names:
        names.writelines(f"env_{name} layer_{name}\n" for name in RENAMED)
    around = (HERE / "layer.c").read_text("utf-8")
    programs = " ".join(f"LAYERED({name})" for name in PROGRAMS[lab])
    for source, to in ((around, "programs"), (text, "layer")):
        subprocess.run(
            ["gcc", "-std=c11", "-g", "-O1", "-Wall", "-Wextra", "-Wpedantic"]
            + ["-Werror", "-fsanitize=address,undefined", f"-I{kit}/include"]
            + [f"-I{HERE}", f"-DLAYER_PROGRAMS={programs}", "-x", "c", "-c", "-"]
            + ["-o", f"{kit}/obj/{lab_of(lab).slug}/{to}.o"],
            input=source,
            text=True,
            check=True,
        )


def build(layer: Layer, lab: str, text: str, name: str) -> Path:
    """A host of the reference in that layer; the folder where it is. What a lab's hosts
    have in common is compiled once, in a place that is one worker's at a time."""
    common = ROOT / "build" / "optimised" / lab
    files = lab_of(lab).sources + tuple(
        file for file in layer.files if file not in lab_of(lab).sources
    )
    out = common / name
    out.mkdir(parents=True, exist_ok=True)
    with workbench.only_one(common / "lock"):
        kit_with(text, lab, common / "kit")
        code, said = workbench.built(
            lab_of(lab),
            [Path("solution", file) for file in files],
            common,
            common / "kit",
            beside=workbench.HOSTS,
        )
        assert code == 0, said
        shutil.copy2(common / "host", out / "host")
    return out


def text_of(layer: Layer) -> str:
    return (HERE / f"{layer.name}.c").read_text("utf-8")


@pytest.mark.parametrize(
    "layer, lab", CASES, ids=[f"{lab}-{layer.name}" for layer, lab in CASES]
)
def test_what_is_promised_holds(layer: Layer, lab: str) -> None:
    workbench.must_be_made(lab_of(lab))
    out = build(layer, lab, text_of(layer), layer.name)
    tests = [
        name
        for suite in SUITES
        for name, text in world_tests(lab_of(lab), suite, real=True).items()
        if re.search(layer.spared, text) is None and REFUSES_MEMORY not in text
    ]
    assert len(tests) >= 10
    if not THOROUGH:
        tests = [name for name in tests if lab_of(lab).suites[name] == "public"]
    results = workbench.judge(lab_of(lab), out, tests)
    wrong = [result for result in results.values() if result.verdict != "passed"]
    assert not wrong, "\n".join(
        f"{result.test} ({result.kind})\n{result.message}" for result in wrong
    )


@pytest.mark.parametrize("mistake", MISTAKES, ids=[each.layer for each in MISTAKES])
def test_a_mistake_in_a_layer_is_found(mistake: Mistake) -> None:
    layer = next(each for each in LAYERS if each.name == mistake.layer)
    text = text_of(layer)
    assert text.count(mistake.find) == 1
    text = text.replace(mistake.find, mistake.replace)
    out = build(layer, mistake.lab, text, f"{layer.name}-mistaken")
    results = workbench.judge(lab_of(mistake.lab), out, [mistake.test])
    assert results[mistake.test].verdict == "failed"
    assert results[mistake.test].kind == "expectation", results[mistake.test].message
