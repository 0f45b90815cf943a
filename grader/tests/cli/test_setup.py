"""Tests Gradescope's autograder: its contents, its setup.sh and its secrets."""

import json
import os
import platform
import shutil
import subprocess
import zipfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from grader.cli import autograder
from grader.tests.support.folders import traversable_folder
from grader.tests.support.real_submissions import files_with
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import all_labs, lab_of
from tests.builds import ccache_variables
from tests.support import PYTHON, minimal_environment, run, write_files

# Set up the real autograder only once.
pytestmark = pytest.mark.xdist_group("setup")

# The real micromamba needs the network, so only `make test-install TARGETS=gradescope`
# runs it. This stub creates an environment that uses this machine's tools.
MICROMAMBA = f"""#!/bin/sh
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin" && ln -s {PYTHON} "$2/bin/python3"
for tool in g++ apt-get; do ln -s /bin/false "$2/bin/$tool"; done
"""


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_the_package_has_no_unneeded_secrets(tmp_path: Path, lab: Lab) -> None:
    autograder.package([lab], tmp_path / "package.zip", {})
    with zipfile.ZipFile(tmp_path / "package.zip") as file:
        names = file.namelist()
    unneeded = ("tests/", "handouts/", "grader/answers/", "grader/tests/")
    assert [n for n in names if n.startswith(unneeded) or n.endswith(".md")] == []
    tables = {n for n in names if n.endswith(".toml")}
    assert f"labs/{lab.slug}/lab.toml" in tables
    assert all(table.startswith(f"labs/{lab.slug}/") for table in tables)
    stems = {Path(n).stem.split("_")[0] for n in names if n.startswith("solution/")}
    assert stems == {Path(name).stem for name in lab.sources}


def test_the_launcher_compiles_with_old_kernel_headers(tmp_path: Path) -> None:
    """The autograder's conda environment has the headers of Linux 4.18."""
    (tmp_path / "linux").mkdir()
    (tmp_path / "linux/landlock.h").write_text("#error this header is too new\n")
    calls = """close_range faccessat2 process_madvise mount_setattr landlock_add_rule
        landlock_create_ruleset landlock_restrict_self""".split()
    (tmp_path / "old.h").write_text(
        "#define _GNU_SOURCE\n#include <seccomp.h>\n#include <sys/syscall.h>\n"
        "#include <sys/prctl.h>\n#undef PR_SET_VMA\n"
        + "".join(
            f"#undef {p}{c}\n" for p in ("__NR_", "__SNR_", "SYS_") for c in calls
        )
    )
    flags = ["-std=c23", "-fsyntax-only", f"-I{tmp_path}", "-include", "old.h"]
    flags += [f"-I{ROOT}/labs/framework"]
    sources = (ROOT / "grader/sandbox/confine").glob("*.c")
    subprocess.run(["gcc", *flags, *sources], check=True)


# ---- A real setup ----


def relocated(script: str, folder: Path) -> list[str]:
    """Returns a command that runs the script with `folder` as /autograder."""
    text = (folder / "source" / script).read_text()
    text = text.replace("/autograder", str(folder))
    text = text.replace(autograder.PREFIX, f"{folder}-conda")
    return ["sh", "-c", text.replace(autograder.MACHINE, platform.machine())]


@pytest.fixture(scope="module")
def image() -> Iterator[Path]:
    """An /autograder folder for lab 2, set up without a C++ compiler or apt."""
    labs = [lab_of("lab2")]
    programs = autograder.judges(labs, ROOT / "build")
    programs["micromamba"] = MICROMAMBA.encode()
    with traversable_folder() as parent:
        folder, package = parent / "box", parent / "package.zip"
        autograder.package(labs, package, programs)
        with zipfile.ZipFile(package) as file:
            file.extractall(folder / "source")  # does not restore the executable bits
        package.unlink()
        environment = minimal_environment(**ccache_variables())
        run(*relocated("setup.sh", folder), env=environment)
        yield folder


def test_setup_uses_the_prebuilt_judges(image: Path) -> None:
    source = image / "source"
    for name in ("build/judge/lab2-public", "build/judge/lab2-hidden"):
        assert (source / name).read_bytes() == (ROOT / name).read_bytes()
        assert os.access(source / name, os.X_OK)
    assert (source / "build/reference/ring.o").is_file()
    assert not (source / "solution").exists()
    for private in (source, source / "build/judge"):
        assert private.stat().st_mode & 0o077 == 0


def test_the_autograder_carries_errors_forward(image: Path) -> None:
    lab = lab_of("lab2")
    write_files(image / "submission", files_with(lab, ["quorum.c", "old-leak"]))
    run(*relocated("run_autograder", image))
    shutil.rmtree(image / "submission")
    results = json.loads((image / "results/results.json").read_text())
    assert results["score"] == 100 - lab.points_of(part="A") - 10
    assert "because of quorum.c" in results["tests"][-1]["output"]


@pytest.mark.skipif(os.geteuid() != 0, reason="requires root to switch users")
def test_student_code_cannot_read_the_autograder_without_landlock(image: Path) -> None:
    old_kernel = image / "without_landlock"
    source = Path(__file__).with_name("without_landlock.c")
    subprocess.run(["gcc", source, "-o", old_kernel, "-lseccomp"], check=True)
    (image / "submission").mkdir()
    for name in lab_of("lab2").files:
        shutil.copy(ROOT / "starter" / name, image / "submission")
    secret = image / "source/labs/lab2-quorum/lab.toml"
    (image / "submission/quorum.c").write_text(f'#include "{secret}"\n')
    run(old_kernel, *relocated("run_autograder", image))
    results = json.loads((image / "results/results.json").read_text())
    assert (results["score"], results["extra_data"]["sandbox"]) == (0, "reduced")
    assert "Permission denied" in results["output"]
    assert image.stat().st_mode & 0o077 == 0
