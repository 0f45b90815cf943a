"""Runs make on behalf of grader commands.

The dynamo-labs command, and every command in a course folder, builds its prerequisites
on demand. If it is installed, it runs in a per-user copy of the kit, which
grader/packaging/dynamo-labs creates.
"""

import errno
import fcntl
import os
import platform
import subprocess
import sys
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from typing import NoReturn

from grader.common import disk, privacy
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.paths import INSTALLED, reference_object
from labs.course import prebuilt_judges, puzzles
from labs.course.course_file import Course
from labs.course.lab import ROOT, SUITES, Lab
from labs.course.site_draft import Draft

_INHERITED_VARIABLES = """PATH PY PYTHONPYCACHEPREFIX HOME TMPDIR LANG LC_ALL
    DYNAMO_CONTAINER DYNAMO_WORKSPACE DYNAMO_HOST_WORKSPACE""".split()
BUILD_BYTES = 64 * disk.MB  # with less free space, a build is likely to fail
OTHER_MACHINE = "aarch64" if platform.machine() == "x86_64" else "x86_64"


def _forward(process: subprocess.Popen[str]) -> None:
    """Prints make's output. After an interrupt, discards it until make has deleted its
    unfinished files."""
    try:
        for line in process.stdout or []:
            print(line, end="", file=sys.stderr, flush=True)
    except KeyboardInterrupt:
        try:
            process.communicate(timeout=1)
        except subprocess.TimeoutExpired:  # make may not have received the signal
            process.terminate()
            with suppress(subprocess.TimeoutExpired):
                process.communicate(timeout=10)
        raise


@privacy.public()  # other users of a shared clone need its build products too
def _make(*arguments: str) -> None:
    """Runs make with a minimal environment, under a lock that serializes builds."""
    build = ROOT / "build"
    if not build.exists():
        print("Building the kit. This takes a few minutes.", file=sys.stderr)
        build.mkdir(exist_ok=True)
    environment = {k: v for k, v in os.environ.items() if k in _INHERITED_VARIABLES}
    with open(build / "lock", "w", encoding="ascii") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print("Waiting for another dynamo-labs build to finish.", file=sys.stderr)
            fcntl.flock(lock, fcntl.LOCK_EX)
        with subprocess.Popen(
            ["make", "-s", "--no-print-directory", *arguments],
            cwd=ROOT,
            env=environment,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            errors="replace",
        ) as process:
            _forward(process)
    if process.returncode != 0:
        for folder in (build, Path(environment.get("TMPDIR", "/tmp"))):
            if disk.is_almost_full(folder, BUILD_BYTES):
                raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC), str(folder))
        raise GraderError("failed to build the kit; see the errors above")


def _builds_on_demand(course: Course) -> bool:
    return INSTALLED or not course.is_implicit


def build_sandbox(course: Course, options: Options) -> None:
    if _builds_on_demand(course) and options.confine == Options.confine:
        _make("build/deps-instructor", "build/confine")


def build(
    course: Course, labs: Sequence[Lab], options: Options, target: str = "grading"
) -> None:
    """Builds the prerequisites for grading these labs, or another make target. In a
    checkout without a course, runs make only if a reference object is missing, or to
    verify a lab's own programs and messages."""
    names = {name for lab in labs for name in lab.sources}
    objects = [reference_object(options.reference, name) for name in names]
    needed = _builds_on_demand(course) or not all(map(Path.exists, objects))
    if (ROOT / "solution").is_dir():  # the autograder's labs were verified earlier
        needed |= any(lab.programs or lab.has_messages for lab in labs)
    if needed and labs and options.judges == Options.judges:
        _make(target, *_puzzle_tools(labs), _lab_variable(labs))


def update_kit(labs: Sequence[Lab], options: Options) -> None:
    """Like build(), but always runs make, for checks that a stale kit would pass."""
    if options.judges == Options.judges:
        _make("grading", _lab_variable(labs))


def trace_tool(options: Options) -> Path:
    """Builds the program that draws traces, and returns its path."""
    if options.judges == Options.judges:
        _make("build/judge/trace-tool")
    return options.judges / "trace-tool"


def _puzzle_tools(labs: Sequence[Lab], build: str = "build") -> list[str]:
    names = (name for lab in labs for name in puzzles.grading_tools(lab))
    return [f"{build}/judge/{name}" for name in names]


def _lab_variable(labs: Sequence[Lab]) -> str:
    return "LAB=" + ",".join(lab.id for lab in labs)


def judges(labs: Sequence[Lab]) -> Path:
    """Builds the labs' judges and the sandbox launcher. Returns the build folder."""
    names = [name for lab in labs for name in prebuilt_judges.judges(lab, SUITES)]
    targets = [f"build/judge/{name}" for name in names]
    _make("build/confine", *targets, *_puzzle_tools(labs))
    return ROOT / "build"


def check_static_linking(machine: str) -> None:
    """Raises GraderError unless this system can link static judges for `machine`."""
    _make("check-static-linking", f"MACHINE={machine}")


def cross_judges(labs: Sequence[Lab], machine: str) -> Path:
    """Builds the labs' judges for another architecture. Returns their build folder."""
    print(f"Compiling the judges for {machine}.", file=sys.stderr)
    try:
        tools = " ".join(_puzzle_tools(labs, f"build/cross/{machine}"))
        _make(
            "cross-judges",
            f"MACHINE={machine}",
            _lab_variable(labs),
            f"PUZZLE_TOOLS={tools}",
        )
    except GraderError:
        raise GraderError(
            f"cannot compile the judges for {machine}; fix the errors above, or run "
            f"this command on an {machine} machine"
        ) from None
    return ROOT / "build/cross" / machine


def packages(labs: Sequence[Lab], draft: Draft, *variables: str) -> str | None:
    """Builds the student packages and the pages in a draft of the website. Returns the
    architecture whose binaries could not be built, if any."""
    folders = f"HANDOUT={draft.site}", f"DRAFT={draft.folder}"
    _make("packages", _lab_variable(labs), *folders, *variables)
    is_complete = (ROOT / "build/cross" / OTHER_MACHINE / "complete").exists()
    return None if is_complete else OTHER_MACHINE


def cluster(options: Sequence[str]) -> NoReturn:
    from labs.framework.runtime import cluster as launcher

    try:
        _make("cluster-programs")
    except GraderError as error:
        sys.exit(f"cluster: {error}.")
    launcher.main([f"--data={Path('cluster').absolute()}", *options])
