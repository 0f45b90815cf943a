"""Checks that lab 5's optimisations preserve the guarantees of labs 2 to 4.

The cluster tests of those labs are rerun with each optimisation enabled. An
optimisation is a layer between the reference nodes and their environment (see layer.h),
built on the reference solution of lab 5.
"""

import re
import shutil
import subprocess
from dataclasses import dataclass
from pathlib import Path

import pytest

from labs.course.lab import SUITES
from labs.course.lab_loader import lab_of
from tests.builds import build_host
from tests.run_folder import file_lock
from tests.support import ROOT
from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.workbench import world_tests

pytestmark = pytest.mark.thorough

SOURCES = workbench.SOLUTIONS / "optimised"
PROGRAMS = {
    "lab2": ("register", "masking"),
    "lab3": ("vclock", "dvv"),
    "lab4": ("failure",),
}
# The env_ functions that are redirected to the layer.
RENAMED = ("send", "reply", "get", "put")
# Layers abort when an allocation fails (see layer_check), so tests that inject
# allocation failures are skipped.
ALLOCATION_FAILURE_CHECK = "ExpectStoreSurvivesAllocationFailures"


@dataclass(frozen=True)
class Layer:
    name: str  # name of the C file, without .c
    labs: tuple[str, ...]
    files: tuple[str, ...]  # lab 5 files that it uses
    skipped: str = r"$^"  # tests whose source matches this pattern are skipped
    unmonitored: tuple[str, ...] = ()  # monitors of the rules that it gives up


LAYERS = (
    # The layer does not query all N replicas at once. The skipped tests expect that it
    # does, or do not advance the clock far enough for the deferred requests to be sent.
    Layer(
        "hedged",
        ("lab2", "lab3", "lab4"),
        ("hedge.c", "histogram.c"),
        skipped="RejectsOversizedSets|HandlesRepliesInAnyOrder|RelaysResultToClient"
        "|ReplicatesFullVersionSets|Quorums, SupportsAllQuorumSizes"
        "|SloppyCoordinator,",
        unmonitored=("store-fanout",),
    ),
    # The skipped tests expect the failure detector to choose the replicas and to see
    # every reply, but with this layer the client handles both.
    Layer(
        "driven",
        ("lab3", "lab4"),
        ("client.c",),
        skipped="ReadRepairAsAHint|SloppyCoordinator,|ExpectHandoffMatchesModel",
    ),
    Layer("admitted", ("lab4",), ("admission.c", "histogram.c")),
    # The skipped tests crash a node or inspect its disk. Losing buffered writes in a
    # crash is expected, and is covered by part E. Replicas acknowledge writes that are
    # not yet durable.
    Layer(
        "buffered",
        ("lab2", "lab3"),
        ("buffer.c",),
        skipped="[Cc]rash|Everything|FollowsTheWireProtocol|HandlesReadAndMergeRequests"
        "|WaitsForReadAndWriteQuorums|IgnoresForgedCounters|KillAndRestart"
        "|ReplicatesFullVersionSets|RejectsOversizedSets|EnforcesLimits",
        unmonitored=("register-replica", "store-durability"),
    ),
)
# `make test-all` checks each layer only against the last lab that it applies to,
# because that lab has the strongest guarantees.
CASES = [
    (layer, lab)
    for layer in LAYERS
    for lab in (layer.labs if is_thorough() else layer.labs[-1:])
]


@dataclass(frozen=True)
class Mistake:
    """A bug injected into a layer, and the test that must catch it."""

    layer: str
    lab: str
    find: str
    replace: str
    test: str


MISTAKES = (
    # Queries only the first R replicas, even for read repair.
    Mistake(
        "hedged",
        "lab3",
        "while (reading->later_count > 0)",
        "while (false)",
        "ReadRepair.UpdatesStaleReplicas",
    ),
    # Completes a get after a single reply.
    Mistake(
        "driven",
        "lab3",
        ".r = setup.r",
        ".r = 1",
        "DottedStore.NoLostWritesUnderCrashes",
    ),
    # Drops deferred work instead of rescheduling it.
    Mistake(
        "admitted",
        "lab4",
        "env_timer(env, PERIOD_MS, kind, arg);",
        "(void)arg;",
        "SloppyStore.NoLostWritesUnderRandomFaults",
    ),
    # Bypasses the buffer and reads stale data from the disk.
    Mistake(
        "buffered",
        "lab2",
        "if (buffer_get(buffer, key, &held) != DYN_OK)\n        return env_get",
        "if (buffer_get(buffer, key, &held) < 1)\n        return env_get",
        "Register.IsLinearizableWithDelayedMessages",
    ),
)


def redirect_library(lab: str, kit: Path) -> None:
    """Redirects the library's calls to the layer. A coordinator's requests go through
    the router first, so pending.o keeps calling env_send in those labs."""
    commands = [["objcopy", "--redefine-syms=../heap.syms", "library.a"]]
    if lab != "lab2":
        commands.insert(0, ["ar", "x", "library.a", "pending.o"])
        commands.append(["ar", "r", "library.a", "pending.o"])
    for command in commands:
        subprocess.run(command, cwd=kit / "lib", check=True)


def kit_with(text: str, lab: str, kit: Path) -> None:
    """Copies the kit and wraps the lab's programs in a layer compiled from `text`."""
    shutil.rmtree(kit, ignore_errors=True)
    shutil.copytree(workbench.KIT, kit)
    with (kit / "heap.syms").open("a") as names:
        names.writelines(f"env_{name} layer_{name}\n" for name in RENAMED)
    redirect_library(lab, kit)
    wrapper = (SOURCES / "layer.c").read_text("utf-8")
    programs = " ".join(f"LAYERED({name})" for name in PROGRAMS[lab])
    for source, to in ((wrapper, "programs"), (text, "layer")):
        subprocess.run(
            ["gcc", "-std=c23", "-g", "-O1", "-Wall", "-Wextra", "-Wpedantic"]
            + ["-Werror", "-fsanitize=address,undefined", f"-I{kit}/include"]
            + [f"-I{SOURCES}", f"-DLAYER_PROGRAMS={programs}", "-x", "c", "-c", "-"]
            + ["-o", f"{kit}/obj/{lab_of(lab).slug}/{to}.o"],
            input=source,
            text=True,
            check=True,
        )


def build(layer: Layer, lab: str, text: str, name: str) -> Path:
    """Builds a host from the reference solution and a layer, and returns its folder.

    All hosts of a lab share one build directory so that common files are compiled only
    once. A lock protects that directory from other workers.
    """
    common = ROOT / "build" / "optimised" / lab
    files = lab_of(lab).sources + tuple(
        file for file in layer.files if file not in lab_of(lab).sources
    )
    out = common / name
    out.mkdir(parents=True, exist_ok=True)
    with file_lock(common / "lock"):
        kit_with(text, lab, common / "kit")
        built = build_host(lab, map(workbench.reference, files), common, common / "kit")
        assert built.returncode == 0, built.stderr
        shutil.copy2(common / "host", out / "host")
    return out


def text_of(layer: Layer) -> str:
    return (SOURCES / f"{layer.name}.c").read_text("utf-8")


@pytest.mark.parametrize(
    "layer, lab", CASES, ids=[f"{lab}-{layer.name}" for layer, lab in CASES]
)
def test_the_layer_preserves_guarantees(layer: Layer, lab: str) -> None:
    workbench.require_built(lab_of(lab))
    out = build(layer, lab, text_of(layer), layer.name)
    tests = [
        name
        for suite in SUITES
        for name, text in world_tests(lab_of(lab), suite, real=True).items()
        if re.search(layer.skipped, text) is None
        and ALLOCATION_FAILURE_CHECK not in text
    ]
    assert len(tests) >= 10
    if not is_thorough():
        tests = [name for name in tests if lab_of(lab).suites[name] == "public"]
    results = workbench.judge(lab_of(lab), out, tests, unmonitored=layer.unmonitored)
    failed = [result for result in results.values() if result.verdict != "passed"]
    assert not failed, "\n".join(
        f"{result.test} ({result.kind})\n{result.message}" for result in failed
    )


@pytest.mark.parametrize("mistake", MISTAKES, ids=[each.layer for each in MISTAKES])
def test_a_bug_in_a_layer_is_caught(mistake: Mistake) -> None:
    layer = next(each for each in LAYERS if each.name == mistake.layer)
    text = text_of(layer)
    assert text.count(mistake.find) == 1
    text = text.replace(mistake.find, mistake.replace)
    out = build(layer, mistake.lab, text, f"{layer.name}-mistaken")
    results = workbench.judge(
        lab_of(mistake.lab), out, [mistake.test], unmonitored=layer.unmonitored
    )
    assert results[mistake.test].verdict == "failed"
    assert results[mistake.test].kind == "expectation", results[mistake.test].message
