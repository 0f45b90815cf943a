"""Runs make on behalf of grader commands.

The installed dynamo-labs command builds its prerequisites on demand, and exposes the
make targets `handout` and `cluster` as commands. It runs in a per-user copy of the kit,
which grader/packaging/dynamo-labs creates.
"""

from __future__ import annotations

import fcntl
import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import NoReturn, Sequence

from grader.common.errors import GraderError
from grader.common.paths import INSTALLED, PRODUCTS
from labs.course import prebuilt_judges
from labs.course.lab import ROOT, SUITES, Lab

_INHERITED_VARIABLES = ("PATH", "HOME", "TMPDIR", "LANG", "LC_ALL")


def _make(*arguments: str) -> None:
    """Runs make with a minimal environment, under a lock that serializes builds."""
    build = ROOT / "build"
    if not build.exists():
        print("Building the kit. This takes a few minutes.", file=sys.stderr)
        build.mkdir(exist_ok=True)
    with open(build / "lock", "w", encoding="ascii") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print("Waiting for another dynamo-labs build to finish.", file=sys.stderr)
            fcntl.flock(lock, fcntl.LOCK_EX)
        with subprocess.Popen(
            ["make", "-s", "--no-print-directory", *arguments],
            cwd=ROOT,
            env={
                name: os.environ[name]
                for name in _INHERITED_VARIABLES
                if name in os.environ
            },
            stdout=subprocess.PIPE,
            text=True,
        ) as process:
            for line in process.stdout or []:
                if not line.startswith("build/"):  # hide paths inside the cache
                    print(line, end="", file=sys.stderr, flush=True)
    if process.returncode != 0:
        raise GraderError("failed to build the kit; see the errors above")


def build(labs: Sequence[Lab], target: str = "grading") -> None:
    """Builds the prerequisites for grading these labs, or another make target. Does
    nothing in a checkout, where make has already built them."""
    if INSTALLED and labs:
        tracks = [lab.track for lab in labs if lab.origin]
        arguments = [f"TRACK={track}" for track in tracks[:1]]
        _make(target, "LAB=" + ",".join(lab.id for lab in labs), *arguments)


def judges(labs: Sequence[Lab]) -> Path:
    """Builds the labs' judges and the sandbox launcher. Returns the build folder."""
    names = [name for lab in labs for name in prebuilt_judges.judges(lab, SUITES)]
    _make("build/confine", *(f"build/judge/{name}" for name in names))
    return ROOT / "build"


def cross_judges(labs: Sequence[Lab], machine: str) -> Path:
    """Builds the labs' judges for another architecture. Returns their build folder."""
    print(f"Compiling the judges for {machine}.", file=sys.stderr)
    try:
        ids = ",".join(lab.id for lab in labs)
        _make("cross-judges", f"MACHINE={machine}", f"LAB={ids}")
    except GraderError:
        raise GraderError(
            f"cannot compile the judges for {machine}; fix the errors above, or run "
            f"this command on an {machine} machine"
        ) from None
    return ROOT / "build/cross" / machine


def handout(
    labs: Sequence[Lab], out: str | None, track: str | None, parts: str | None
) -> None:
    """Builds the student packages and copies them to the user's output folder."""
    built, target = ROOT / "build/handout", Path(out) if out else PRODUCTS / "handout"
    shutil.rmtree(built, ignore_errors=True)
    arguments = [f"TRACK={track or ''}", f"PARTS={parts or ''}"]
    _make("handout", "LAB=" + ",".join(lab.id for lab in labs), *arguments)
    shutil.copytree(built, target, dirs_exist_ok=True)
    for path in sorted(built.iterdir()):
        print(target / path.name)


def cluster(options: Sequence[str]) -> NoReturn:
    from labs.runtime import cluster as launcher

    try:
        _make("cluster-programs")
    except GraderError as error:
        sys.exit(f"cluster: {error}.")
    launcher.main([f"--data={Path('cluster').absolute()}", *options])
