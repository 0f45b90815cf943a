"""Tests that Gradescope's setup.sh succeeds for each lab and for all labs together."""

import os
import subprocess
import zipfile
from pathlib import Path

import pytest

from grader.cli import autograder
from labs.course.lab import ROOT, Lab, all_labs, lab_of

# Stubs for apt-get, which needs the network, and for make, which would take minutes to
# build the judges and the reference objects.
APT = "#!/bin/sh\nexit 0\n"
MAKE = """#!/bin/sh
set -e
mkdir -p build/judge build/kit
touch build/judge/one
for target; do
    [ "$target" != reference ] || [ -z "{needs}" ] || mkdir -p build/reference
done
"""


def set_up(folder: Path, labs: list[Lab], build: Path | None, **tools: str) -> Path:
    """Packages the labs, runs setup.sh, and returns the folder in which it ran."""
    autograder.package(labs, folder / "package.zip", ROOT, build=build)
    source = folder / "source"
    with zipfile.ZipFile(folder / "package.zip") as file:
        file.extractall(source)  # does not restore the executable bits
    (folder / "tools").mkdir()
    for name, text in ({"apt-get": APT} | tools).items():
        (folder / "tools" / name).write_text(text)
        (folder / "tools" / name).chmod(0o755)
    script = (
        (source / "setup.sh").read_text().replace("/autograder/source", str(source))
    )
    process = subprocess.run(
        ["sh", "-c", script],
        env={"PATH": f"{folder}/tools:/usr/bin:/bin"},
        capture_output=True,
        text=True,
    )
    assert (process.returncode, process.stderr) == (0, ""), process.stdout
    return source


@pytest.mark.parametrize("selection", [*(each.id for each in all_labs()), "all"])
def test_setup_succeeds(tmp_path: Path, selection: str) -> None:
    labs = [each for each in all_labs() if selection in (each.id, "all")]
    needs = " ".join(name for each in labs for name in each.needs)
    source = set_up(tmp_path, labs, None, make=MAKE.format(needs=needs))
    assert (source / "build/judge").stat().st_mode & 0o077 == 0
    assert not (source / "tests").exists() and not (source / "solution").exists()


def test_setup_uses_the_prebuilt_judges(tmp_path: Path) -> None:
    """The compiler in Gradescope's default image is too old to build the judges."""
    no_compiler = "#!/bin/sh\necho 'there is no C++ compiler' >&2\nexit 1\n"
    source = set_up(tmp_path, [lab_of("lab2")], ROOT / "build", **{"g++": no_compiler})
    for name in ("judge/lab2-public", "judge/lab2-hidden", "confine"):
        built = source / "build" / name
        assert built.read_bytes() == (ROOT / "build" / name).read_bytes()
        assert os.access(built, os.X_OK)
    assert (source / "build/reference/ring.o").is_file()
    assert not (source / "labs/judges").exists()
