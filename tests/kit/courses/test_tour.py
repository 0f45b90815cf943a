"""Runs the scenario in solution/README.md, and checks the tour against the calls.

Each block of commands starts a phase. The numbered steps that follow it must name
functions that run in that phase, in that order, on that node and in that file.
"""

import re
import struct
from pathlib import Path
from typing import NamedTuple

import pytest

from handouts.tools.tour import LINK_DEFINITION
from tests.kit.runtime.scenario_runs import run as run_scenario
from tests.support import ROOT, run

pytestmark = pytest.mark.xdist_group("tour")

TOUR = (ROOT / "solution/README.md").read_text("utf-8")
COMMANDS = re.compile(r"(?<=\n\n)(?: {4}\w.*\n)+")
STEP = re.compile(r"(?m)^\d+\. (.*\n(?: {3}.*\n)*)")
FUNCTION = re.compile(r"`(\w+)(?<!_ms)`(?:\s+\(\[(\w+\.c)\]\))?")
SKIPPED = re.compile(r"(?m)^\| (`.*?) \| .* \| (.*) \|$")
SETUP_OR_TEARDOWN = re.compile(r"_init$|_close$|^free_")
POLL = re.compile(r"_is_|_in_progress$|_on_pong$")
FOLDERS = ("solution", "solution/provided", "labs/framework/lib", "labs/lab4-failure")


class Call(NamedTuple):
    node: int
    file: str
    function: str


def files_in(folder: str) -> set[str]:
    return {path.name for path in ROOT.glob(f"{folder}/*.c")}


def build_host(out: Path) -> None:
    """Links lab 4's host, with instrumented versions of the store's files."""
    kit = ROOT / "build/kit"
    sources = [path for folder in FOLDERS for path in ROOT.glob(f"{folder}/*.c")]
    sources = [path for path in sources if not path.name.startswith("calls")]
    includes = ("labs/include", "labs/framework", "solution/provided")
    gcc = ["gcc", "-g1", *(f"-I{ROOT / each}" for each in includes)]
    run(*gcc, "-finstrument-functions", "-c", *sources, cwd=out)
    # programs.o overrides a weak symbol, so the linker would not take it from an
    # archive.
    programs = out / "programs.o"
    run("ar", "rcs", "store.a", *sorted(set(out.glob("*.o")) - {programs}), cwd=out)
    run(
        *(*gcc, "-fsanitize=address,undefined", "-no-pie", "-o", out / "host"),
        *(f'-DCALL_LOG="{out}/calls"', Path(__file__).with_name("call_recorder.c")),
        *(*kit.glob("obj/[!l]*/*.o"), *kit.glob("obj/lab4-*/calls*.o")),
        *(programs, out / "store.a", "-Wl,--wrap=coordinator_open,--wrap=lockdown"),
        *("-lcrypto", "-lseccomp", "-lmsgpuck", "-lm"),
    )


def record(out: Path, scenario: str) -> list[Call]:
    (out / "tour.scenario").write_text(scenario)
    (out / "calls").write_bytes(b"")
    run(
        *("build/judge/dynamo-cluster", "scenario", f"--host=lab4={out}/host"),
        *("--lab=labs/lab4-failure/lab.toml", f"--out={out}"),
        f"--scenario={out}/tour.scenario",
    )
    calls = list(struct.iter_unpack("QQ", (out / "calls").read_bytes()))
    addresses = sorted({address for _, address in calls})
    lines = run("addr2line", "-fse", out / "host", *map(hex, addresses)).splitlines()
    files = (line.partition(":")[0] for line in lines[1::2])
    places = dict(zip(addresses, zip(files, lines[::2])))
    return [Call(node, *places[address]) for node, address in calls]


@pytest.fixture(scope="module")
def phases(tmp_path_factory: pytest.TempPathFactory) -> list[list[Call]]:
    """The simulator is deterministic, so a phase ends where the whole run diverges from
    a run that stops after that phase."""
    out = tmp_path_factory.mktemp("tour")
    build_host(out)
    blocks = COMMANDS.findall(TOUR)
    runs = [record(out, "".join(blocks[: n + 1])) for n in range(len(blocks))]
    ends = [
        next((i for i, call in enumerate(calls) if call != runs[-1][i]), len(calls))
        for calls in runs
    ]
    return [runs[-1][start:end] for start, end in zip([0, *ends], ends)]


def check_steps(tour: str, phases: list[list[Call]]) -> set[str]:
    """Returns the files that the steps name."""
    named, file = set(), ""
    for text, calls in zip(COMMANDS.split(tour)[1:], phases, strict=True):
        remaining = iter(calls)
        for step in STEP.findall(text):
            node = re.match(r"\*\*Node (\d)\*\*", step)
            assert node, f"this step does not start with its node: {step}"
            for function, stated_file in FUNCTION.findall(step):
                file = stated_file or file
                named.add(file)
                call = Call(int(node[1]), file, function)
                assert call in set(calls), f"{call} does not run in its phase"
                assert call in remaining, f"{call} is out of order"
    return named


def check(tour: str, phases: list[list[Call]]) -> None:
    named = check_steps(tour, phases)
    ran: dict[str, set[str]] = {}
    for _, file, function in set().union(*phases):
        if file.endswith(".c") and not SETUP_OR_TEARDOWN.search(function):
            ran.setdefault(file, set()).add(function)
    for files, claim in SKIPPED.findall(tour):
        for file in re.findall(r"`(.*?)`", files):
            assert any(file in files_in(each) for each in FOLDERS), f"no file {file}"
            used = "no"
            if file in ran:
                used = "called, but idle" if all(map(POLL.search, ran[file])) else "yes"
            assert claim == used, f"{file} should say '{used}': {ran.get(file)}"
            assert used == "no" or file not in files_in("solution"), f"explain {file}"
            named.add(file)
    expected = (ran.keys() | files_in("solution")) - files_in("solution/provided")
    assert expected <= named, f"the tour omits {sorted(expected - named)}"


def test_the_tour_matches_the_run(phases: list[list[Call]]) -> None:
    check(TOUR, phases)


def test_only_the_stated_node_changes_its_generation(phases: list[list[Call]]) -> None:
    calls = [call for phase in phases for call in phase]
    assert [c.node for c in calls if c.function == "handoff_store_generation"] == [3]
    assert {c.node for c in calls if c.function == "prepare_to_delete"} == {3, 4, 5}


def test_the_output_shows_the_hints_and_the_refill(tmp_path: Path) -> None:
    status, output = run_scenario(tmp_path, "".join(COMMANDS.findall(TOUR)))
    assert status == 0, output
    *_, hinted, delivered, wiped, refilled = output.split("> show milk")
    assert re.search("node 3 +hint for node 1: .*cheese", hinted)
    assert re.search("node 1 .*cheese", delivered) and "hint" not in delivered
    assert re.search("node 1 +nothing", wiped)
    assert re.search("node 1 .*cheese", refilled)


def test_each_link_leads_to_its_function() -> None:
    paths = {name: ROOT / "solution" / to for name, to in LINK_DEFINITION.findall(TOUR)}
    assert set(re.findall(r"\[(\w+\.c)\](?!:)", TOUR)) == paths.keys()
    for function, file in FUNCTION.findall(TOUR):
        if file:
            assert re.search(rf"(?m)^\w.*\b{function}\(", paths[file].read_text())


@pytest.mark.parametrize(
    "right, wrong, message",
    [
        ("`dvv_put` ([dvv.c])", "`siblings_put` ([siblings.c])", "does not run"),
        ("`place` ([router.c])", "`place` ([route.c])", "does not run"),
        ("**Node 5** translates", "**Node 4** translates", "does not run"),
        ("`begin_get`", "`begin_put`", "does not run"),
        ("`repair`", "`begin_get`", "out of order"),
        ("`sloppy_targets` ([sloppy.c])", "a function", "omits.*sloppy.c"),
        ("bookkeeping | yes", "bookkeeping | no", "should say 'yes'"),
        ("replaces | no", "replaces | yes", "siblings.c should say 'no'"),
        ("`pending.c`", "`pending.c`, `handoff.c`", "explain handoff.c"),
    ],
)
def test_a_wrong_tour_fails(
    phases: list[list[Call]], right: str, wrong: str, message: str
) -> None:
    with pytest.raises(AssertionError, match=message):
        check(TOUR.replace(right, wrong), phases)
