"""Checks that the documented targets, variables and options keep working."""

import re
import subprocess
from pathlib import Path

import pytest

from grader import __version__
from grader.cli import main
from tests.support import PYTHON, ROOT, make

pytestmark = pytest.mark.thorough

LABS = ("lab1", "lab2", "lab3", "lab4", "lab5")

TARGETS = """help deps test ready starter bench bench-peers cluster test-conformance
grade leaderboard handout lint format fuzz fuzzers kit judges reference trace-lab2
trace-lab3 trace-lab4 build/dynamo-load bench-class bench-handoff bench-routing
bench-scale break-nodes checkoff-tools checkoffs clean cluster-programs cross
cross-judges cross-tools deb effort grading install measure-lab5 new-lab ready-basic
regrade scenario search-lab3 stress-lab3 stress-lab4 test-all test-install test-more
test-rest test-runtime uninstall build/dynamo-node bench-overload bench-step
compile-commands debug-warmup init packages puzzle-tools puzzles serve start step
version warmup-lab2""".split()
PER_LAB_TARGETS = "test debug figures bench practice repeat watch".split()

# Maps make arguments to strings that must appear in the commands that make runs.
INVOCATIONS = {
    "break-nodes CYCLES=3 NODES=5 SEED=7 PROGRAM=dvv": "dvv cycles=3 nodes=5 seed=7",
    "break-nodes MINUTES=2 SEED=3": "minutes=2 seed=3",
    "bench-routing REPEATS=2 SECONDS=3 RATE=50": "repeats=2 seconds=3 rate=50",
    "repeat-lab2 REPEATS=2 START=3 SUITES=x": "lab2 repeats=2 start=3 suites=x",
    "stress-lab3 SEEDS=5 SEED=2": "lab3-stress cases=5 seed=2",
    "handout LAB=lab1,lab2": "lab=lab1,lab2",
    "grade LAB=lab2 SUBMISSIONS=class SEED=4": "lab=lab2 seed=4 submissions=class",
    "search-lab3 T=Race.LosesAWrite": "lab3-hunts Race.LosesAWrite",
    "test-more STEPS=mutants": "THOROUGH=1 steps=mutants",
    "start DIR=mine": "handouts.start folder=mine",
    "init DIR=fall COURSE=six-weeks ADOPT=old": "init fall course=six-weeks adopt=old",
    "handout COURSE=fall LAB=lab2 UPDATE=points": "course=fall lab=lab2 update=points",
    "handout LAB=lab2 FORCE=1": "--force",
    "regrade LAB=lab2 TRACK=core PARTS=A,B": "regrade lab=lab2 track=core parts=A,B",
    "step PROGRAM=dvv NODES=4 SCENARIO=mine": "dvv scenario=mine",
    "serve PORT=8701": "port=8701",
    "puzzles PUZZLE=stale-ack": "puzzles/stale-ack.toml",
}

CLASS = "lab out course track parts"
TOOLS = "kit judges reference"
RUN = f"sandbox total-s with-reference confine {TOOLS}"
WAIVERS = "drop-test pass-test"
DECISIONS = f"roster same-class confirm-marks zero-refused restore-test {WAIVERS}"
FLAGS = {
    "init": "course adopt",
    "handout": f"{CLASS} update force",
    "grade": f"""{CLASS} {DECISIONS} {RUN} jobs only share resume-shards
        force seed again park-after no-report""",
    "regrade": f"{CLASS} {DECISIONS} {RUN} update jobs no-report",
    "test": f"{CLASS} {RUN} seed",
    "extract": f"{CLASS} to",
    "checkoffs": f"{CLASS} {TOOLS} only seed jobs sandbox confine",
    "collect": f"""{CLASS} {DECISIONS} {TOOLS} add keep-scores overwrite no-scale column
        to""",
    "report": f"{CLASS} {DECISIONS} {TOOLS}",
    "similar": f"{CLASS} {TOOLS} zero-refused earlier no-earlier",
    "leaderboard": f"{CLASS} codes to",
    "export": f"{CLASS} zero-refused to",
    "diff": CLASS,
    "check": "lab strict judges",
    "examples": "lab mutants every-attack",
    "gradescope-run": f"lab folder seed {WAIVERS} {RUN}",
    "package-gradescope": f"lab to course track parts seed {WAIVERS}",
}
PROGRAMS = """build/dynamo-node build/dynamo-load build/confine
build/judge/dynamo-cluster build/judge/trace-tool build/judge/lab1-public
build/hosts/solution/lab1/host
build/hosts/solution/lab1-figures build/hosts/solution/lab2-figures
build/hosts/solution/lab5-figures build/hosts/solution/lab5-shop
labs/framework/load/plot.py labs/framework/runtime/cluster.py""".split()


def idle_targets(names: list[str]) -> list[str]:
    """Returns the targets that have no recipe and no prerequisites, among `names` and
    all phony targets. make silently succeeds on such a phony target."""
    command = ["make", "-pqrR", "kit"]  # make help does not load the labs' settings
    database = subprocess.run(command, cwd=ROOT, capture_output=True, text=True).stdout
    rules = re.findall(r"(?m)^([\w./-]+):([^=\n]*)\n((?:#.*\n)*)", database)
    busy = {name for name, needs, notes in rules if needs or "recipe to" in notes}
    phony = {name for name, _, notes in rules if "Phony target" in notes}
    return sorted({*names, *phony} - busy - {"again"})


def test_every_target_does_something() -> None:
    names = TARGETS + [f"{name}-{lab}" for name in PER_LAB_TARGETS for lab in LABS]
    assert idle_targets(names) == []
    make(ROOT, "-n", *set(names) - {"clean", "init", "install", "uninstall"})


@pytest.mark.parametrize("arguments", INVOCATIONS)
def test_variables_reach_the_programs(arguments: str) -> None:
    output = make(ROOT, "-n", *arguments.split()).replace("'", "")
    assert [word for word in INVOCATIONS[arguments].split() if word not in output] == []


@pytest.mark.parametrize("command", FLAGS)
def test_the_grader_has_every_flag(command: str, capsys: pytest.CaptureFixture) -> None:
    with pytest.raises(SystemExit) as exit_info:
        main([command, "--help"])
    assert exit_info.value.code == 0
    known = set(re.findall(r"--([a-z-]+)", capsys.readouterr().out))
    assert set(FLAGS[command].split()) <= known


@pytest.mark.parametrize(
    "command",
    [
        "labs/framework/load/plot.py --help",
        "labs/framework/runtime/cluster.py --help",
        "-m grader examples --lab=lab1 --attacks=1 FOLDER",
    ],
)
def test_python_commands_run(command: str, tmp_path: Path) -> None:
    words = [tmp_path if word == "FOLDER" else word for word in command.split()]
    subprocess.run([PYTHON, *words], cwd=ROOT, check=True)


@pytest.mark.parametrize("program", PROGRAMS)
def test_programs_print_the_version(program: str) -> None:
    interpreter = [PYTHON] if program.endswith(".py") else []
    command = [*interpreter, ROOT / program, "--version"]
    output = subprocess.check_output(command, text=True)
    assert output == f"dynamo-labs {__version__}\n"
