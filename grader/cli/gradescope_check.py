"""Stops package-gradescope if its zip file would not work on Gradescope."""

import argparse
import os
import platform
import re
import shutil
import subprocess
from collections.abc import Mapping
from pathlib import Path

from grader.cli import installed
from grader.cli.autograder import MACHINE
from grader.common.errors import GraderError
from grader.results.folders import work_folder
from labs.course import prebuilt_judges
from labs.course.lab import ROOT

_GLIBC_LIBRARY = re.compile(r"(lib(c|m|dl|rt|pthread|resolv|util)|ld-linux-x86-64)\.so")
_IMAGE_GLIBC_MINOR = 28  # the oldest version that the conda packages support


def _runs_when_copied(program: Path) -> bool:
    """A version manager's shim fails this check, and so does a damaged file."""
    with work_folder() as folder:
        try:
            shutil.copy(program, folder / "micromamba")
            command = ["env", "-i", "./micromamba", "create", "--help"]
            usage = subprocess.run(command, cwd=folder, capture_output=True, timeout=60)
        except (OSError, subprocess.TimeoutExpired):
            return False
    return b"--root-prefix" in usage.stdout


def _defect(program: Path) -> str | None:
    """Returns the reason why this micromamba would not run on Gradescope, if any."""
    elf = subprocess.run(
        ["readelf", "--file-header", "--dynamic", "--version-info", program],
        env=os.environ | {"LC_ALL": "C"},
        capture_output=True,
        errors="replace",
    )
    if elf.returncode != 0 or "Error:" in elf.stderr:
        return "is a script, or is damaged"
    if not re.search(r"Machine:.*X86-64", elf.stdout):
        return "is for another architecture"
    for library in re.findall(r"\(NEEDED\).*\[(.*)\]", elf.stdout):
        if not _GLIBC_LIBRARY.match(library):
            return f"needs {library}"
    minor = max(map(int, re.findall(r"GLIBC_2\.(\d+)", elf.stdout)), default=0)
    if minor > _IMAGE_GLIBC_MINOR:
        return f"needs glibc 2.{minor}"
    if platform.machine() == MACHINE and not _runs_when_copied(program):
        return "does not work in another folder"
    return None


def micromamba() -> bytes:
    """Returns the contents of a micromamba that runs on Gradescope."""
    # micromamba's shell integration sets MAMBA_EXE, and may not add it to PATH.
    names = os.environ.get("MAMBA_EXE", ""), "micromamba"
    paths = [Path(found) for name in names if (found := shutil.which(name))]
    problems = []
    for path in dict.fromkeys(paths):
        defect = _defect(path)
        if defect is None:
            return path.read_bytes()
        problems.append(f"{path} {defect}")
    raise GraderError(
        f"the autograder needs a standalone micromamba for {MACHINE}, but "
        f"{', and '.join(problems) or 'none is installed'}. Put conda-forge's build "
        "for linux-64 in PATH, or set MAMBA_EXE to its path. The section Gradescope of "
        "grader/docs/platforms.md has the commands"
    )


def before_building(args: argparse.Namespace) -> None:
    """Checks the sandbox level and this machine's tools."""
    if args.sandbox == "full":
        raise GraderError(
            "Gradescope's containers cannot run the full sandbox; omit --sandbox"
        )
    try:
        installed.check_static_linking(MACHINE)
    except GraderError:
        raise GraderError(
            f"this system cannot build the static {MACHINE} judges that Gradescope "
            "needs; see the error above. Run this command on Debian 14 or in the "
            "development container, without an active conda environment"
        ) from None
    micromamba()


def require_static(judges: Mapping[str, bytes]) -> None:
    """make does not relink the judges when the user switches to other tools."""
    if not all(map(prebuilt_judges.is_static, judges.values())):
        raise GraderError(
            "the judges were built with shared libraries, which Gradescope lacks; run "
            f"make clean in {ROOT}, and then run this command again"
        )
