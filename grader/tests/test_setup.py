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
    place = folder / "source"
    with zipfile.ZipFile(folder / "package.zip") as file:
        file.extractall(place)  # does not restore the executable bits
    (folder / "tools").mkdir()
    for name, text in ({"apt-get": APT} | tools).items():
        (folder / "tools" / name).write_text(text)
        (folder / "tools" / name).chmod(0o755)
    script = (place / "setup.sh").read_text().replace("/autograder/source", str(place))
    done = subprocess.run(
        ["sh", "-c", script],
        env={"PATH": f"{folder}/tools:/usr/bin:/bin"},
        capture_output=True,
        text=True,
    )
    assert (done.returncode, done.stderr) == (0, ""), done.stdout
    return place


@pytest.mark.parametrize("chosen", [*(each.id for each in all_labs()), "all"])
def test_it_ends_well(tmp_path: Path, chosen: str) -> None:
    labs = [each for each in all_labs() if chosen in (each.id, "all")]
    needs = " ".join(name for each in labs for name in each.needs)
    place = set_up(tmp_path, labs, None, make=MAKE.format(needs=needs))
    assert (place / "build/judge").stat().st_mode & 0o077 == 0
    assert not (place / "tests").exists() and not (place / "solution").exists()


def test_it_takes_the_judges_that_are_compiled(tmp_path: Path) -> None:
    """The compiler in Gradescope's default image is too old to build the judges."""
    none = "#!/bin/sh\necho 'there is no C++ compiler' >&2\nexit 1\n"
    place = set_up(tmp_path, [lab_of("lab2")], ROOT / "build", **{"g++": none})
    for name in ("judge/lab2-public", "judge/lab2-hidden", "confine"):
        built = place / "build" / name
        assert built.read_bytes() == (ROOT / "build" / name).read_bytes()
        assert os.access(built, os.X_OK)
    assert (place / "build/reference/ring.o").is_file()
    assert not (place / "labs/judges").exists()
