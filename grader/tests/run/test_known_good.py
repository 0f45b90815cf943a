"""Breaks each build tool in turn, using the real build script, judges and sandbox. The
grader must report which tool is broken and must not assign a score."""

import os
import shlex
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest

from grader.cli.parser import main
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.toolchain import unwrapped_compiler
from grader.intake.find_submissions import find_submissions
from grader.platforms.registry import PLATFORMS
from grader.results.result import Result, load
from grader.results.statuses import BuildStatus
from grader.run import scheduler
from grader.run.plan import Plan
from grader.run.backend import Backend
from grader.run.build import Built
from grader.tests.support.folders import traversable_folder
from grader.tests.support.real_submissions import broken
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import lab_of
from tests.support import PYTHON, run, write_files
from tests.thorough import is_thorough

pytestmark = pytest.mark.thorough

GCC, OBJCOPY = shlex.join(unwrapped_compiler()), shutil.which("objcopy")
# This getpid() call never runs, but is reported as a violation if nm is broken.
UNUSED_CALL = "int getpid(void); if ((size_t)config == 1) getpid();"
RING = broken("ring.c", "ring_open", UNUSED_CALL)
NAMES = {
    "gcc": "the compiler (gcc)",
    "as": "the assembler (as)",
    "ld": "the linker (ld)",
    **{tool: tool for tool in ("objcopy", "nm", "readelf", "awk")},
}
FAULTS = {
    "silent": "exit 0",
    "fails": "echo 'ring.c:1:1: error: this looks like a mistake' >&2; exit 1",
    "garbage": "echo 'ring.c:1: this looks like a rule violation'",
}
LINKS_GARBAGE = 'while [ "$1" != -o ]; do shift; done; cp /bin/true "$2"'
BREAKAGES = [
    *(
        pytest.param(tool, script, NAMES[tool], id=f"{tool}-{fault}")
        for i, tool in enumerate(NAMES)
        for j, (fault, script) in enumerate(FAULTS.items())
        if is_thorough() or j == i % 2
    ),
    pytest.param(
        "objcopy",
        f'shift $(($# - 2)); exec {OBJCOPY} "$@"',
        "objcopy",
        id="objcopy-renames-nothing",
    ),
    pytest.param("ld", LINKS_GARBAGE, NAMES["ld"], id="ld-writes-another-program"),
    pytest.param(
        "gcc",
        f'exec {GCC} $(echo "$@" | sed s/lmsgpuck/lmissing/)',
        "the linker (ld) or a library",
        id="missing-library",
    ),
]


@dataclass(frozen=True)
class Machine:
    """A test environment with a tools folder at the front of PATH, and a work folder
    for submissions and results."""

    tools: Path
    work: Path

    def install(self, tool: str, script: str) -> None:
        for name in ("ld", "ld.gold") if tool == "ld" else (tool,):
            (self.tools / name).write_text(f"#!/bin/sh\n{script}\n")
            (self.tools / name).chmod(0o755)

    def submit(self, student: str, files: dict[str, bytes]) -> None:
        write_files(self.work / "in" / student, files)

    def grade(self, lab: Lab | None = None, **more: Any) -> None:
        lab = lab or lab_of("lab1")
        submissions = self.work / "in"
        plan = Plan(
            lab.with_tests(lab.tests[:1]), submissions, self.work / "out", **more
        )
        scheduler.grade(plan, find_submissions(submissions, PLATFORMS).sources)

    def grades(self) -> dict[str, Result]:
        stored = filter(None, map(load, self.work.glob("out/results/*.json")))
        return {result.student.name: result for result in stored if result.counts}


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Machine]:
    """Only the worker processes see the tools, because this process has already located
    its own. Submissions are not retried, to save time."""
    Backend().detect_sandbox(Options.confine, "auto")
    monkeypatch.setattr(scheduler, "INFRA_TRIES", 1)
    with traversable_folder() as tools:
        tools.chmod(0o755)
        machine = Machine(tools, tmp_path)
        machine.install("gcc", f'exec {GCC} -B{tools}/ "$@"')
        machine.submit("ada", {"ring.c": RING})
        monkeypatch.setenv("PATH", f"{tools}:{os.environ['PATH']}")
        yield machine


@pytest.mark.parametrize("tool, script, name", BREAKAGES)
def test_a_broken_tool_is_named_and_nobody_is_graded(
    machine: Machine, tool: str, script: str, name: str
) -> None:
    machine.install(tool, script)
    with pytest.raises(GraderError) as error:
        machine.grade()
    assert str(error.value).startswith(f"This machine is at fault: {name}")
    assert not machine.grades()


def test_students_are_charged_until_a_tool_breaks(machine: Machine) -> None:
    machine.submit("bob", {"ring.c": RING + b"syntax error"})
    machine.submit("cyd", {"ring.c": RING})

    def break_nm_after_bob(result: Result) -> Any:
        if result.student.name == "bob":
            machine.install("nm", FAULTS["silent"])

    with pytest.raises(GraderError, match="nm failed"):
        machine.grade(score=break_nm_after_bob)
    grades = machine.grades()
    assert grades.keys() == {"ada", "bob"}
    assert (grades["ada"].score, grades["bob"].score) == (grades["ada"].max, 0)

    with pytest.raises(GraderError, match="nm failed"):
        machine.grade(options=Options(again=True))
    assert machine.grades() == grades


@dataclass(frozen=True)
class BreaksNmOnce(Backend):
    """Breaks nm for the first build that has the student's ring.c."""

    machine: Machine
    nm: str | None = shutil.which("nm")

    def build(self, *args: Any, **named: Any) -> Built:
        refused = self.machine.work / "refused"
        if "ring.c" in args[3] and not refused.exists():
            self.machine.install("nm", f'{self.nm} "$@" | grep -v getpid')
        built = super().build(*args, **named)
        if built.status == BuildStatus.REFUSED:
            refused.touch()
        self.machine.install("nm", f'exec {self.nm} "$@"')
        return built


def test_a_brief_fault_does_not_replace_an_earlier_file(machine: Machine) -> None:
    lab = lab_of("lab2")
    files = {name: (ROOT / "starter" / name).read_bytes() for name in lab.files}
    machine.submit("ada", files)
    machine.grade(lab, backend=BreaksNmOnce(machine))
    assert (machine.work / "refused").exists()
    assert [need.usable for need in machine.grades()["ada"].needs] == [True]


@pytest.mark.parametrize("returns", [False, True])
def test_a_library_that_vanishes_after_the_build(
    machine: Machine, returns: bool
) -> None:
    tools, judges = machine.tools, machine.work / "judges"
    library, moved = tools / "libsite.so", machine.work / "libsite.so"
    run("gcc", "-shared", "-x", "c", os.devnull, "-o", library)
    library.chmod(0o755)
    options = f"-L{tools} -Wl,-rpath,{tools},--no-as-needed -lsite"
    machine.install("gcc", f'exec {GCC} {options} "$@"')
    # The second judge runs the student's test. The next two run the known-good host.
    judge = f"""#!/bin/sh
        echo >>{judges}/starts
        case $(wc -l <{judges}/starts)-{returns} in
        2-*) mv {library} {moved} ;;
        4-True) cp -p {moved} {library} ;;
        esac
        exec {Options.judges}/lab1-public "$@"
        """
    write_files(judges, {"lab1-public": judge.encode()})
    (judges / "lab1-public").chmod(0o755)
    if returns:
        machine.grade(options=Options(judges=judges))
        assert moved.exists() and machine.grades()["ada"].score > 0
    else:
        with pytest.raises(
            GraderError, match="(?s)at fault: .*shared library.*libsite"
        ):
            machine.grade(options=Options(judges=judges))
        assert not machine.grades()


def test_no_command_exports_a_score(
    machine: Machine, capsys: pytest.CaptureFixture[str]
) -> None:
    machine.install("nm", FAULTS["silent"])
    work = machine.work
    grade = ["grade", f"{work}/in", "--lab=lab1", f"--out={work}/out"]
    shutil.copytree(work / "in/ada", work / "submission")
    for command in (
        grade,
        [*grade, "--share=1/1"],
        ["gradescope-run", "--lab=lab1", f"--folder={work}"],
    ):
        assert main(command) != 0
        assert "at fault: nm failed" in "".join(capsys.readouterr())
    plugin = [
        "-m",
        "pytest",
        "-p",
        "grader.pytest_plugin",
        str(lab_of("lab1").path),
        "-x",
    ]
    plugin += [f"--submission={work}/in/ada", f"--result={work}/out/results/own.json"]
    assert "at fault: nm failed" in run(PYTHON, *plugin, status=1)
    assert not machine.grades()
    assert not [*work.glob("**/gradebook.csv"), *work.glob("**/results.json")]
