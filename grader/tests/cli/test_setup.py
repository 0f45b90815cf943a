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

from grader.cli import autograder, installed, main
from grader.tests.support.folders import traversable_folder
from grader.tests.support.real_submissions import files_with
from labs.course.lab import ROOT, SUITES, Lab
from labs.course.lab_loader import all_labs, lab_of
from tests.builds import ccache_variables
from tests.support import PYTHON, minimal_environment, run, write_files

# Set up the real autograder only once.
pytestmark = pytest.mark.xdist_group("setup")

# Stubs for apt-get, which needs the network, and for make, which takes a while.
SUCCEEDS = "#!/bin/sh\nexit 0\n"
FAILS = "#!/bin/sh\necho 'this program cannot run here' >&2\nexit 1\n"
MAKE = '#!/bin/sh\necho "$@" >>make.log\n'
GCC_11 = "#!/bin/sh\necho 11\n"


def fake_build(folder: Path, program: str) -> Path:
    """Creates a build folder in which every program is the given script."""
    (folder / "judge").mkdir(parents=True)
    (folder / "confine").write_text(program)
    for lab in all_labs():
        for suite in SUITES:
            (folder / f"judge/{lab.id}-{suite}").write_text(program)
    return folder


def packaged(folder: Path, labs: list[Lab], build: Path) -> Path:
    autograder.package(labs, folder / "package.zip", ROOT, build=build)
    return folder / "package.zip"


def set_up(folder: Path, package: Path, **tools: str) -> Path:
    """Runs setup.sh with `folder` as /autograder, and returns the source folder."""
    source = folder / "source"
    with zipfile.ZipFile(package) as file:
        file.extractall(source)  # does not restore the executable bits
    (folder / "tools").mkdir()
    for name, text in ({"apt-get": SUCCEEDS} | tools).items():
        (folder / "tools" / name).write_text(text)
        (folder / "tools" / name).chmod(0o755)
    script = (source / "setup.sh").read_text().replace("/autograder", str(folder))
    script = script.replace("/usr/local/bin", str(folder / "tools"))
    path = f"{folder}/tools:/usr/lib/ccache:/usr/bin:/bin"
    process = subprocess.run(
        ["sh", "-c", script],
        env=minimal_environment(**ccache_variables() | {"PATH": path}),
        capture_output=True,
        text=True,
    )
    assert (process.returncode, process.stderr) == (0, ""), process
    return source


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_the_package_has_no_unneeded_secrets(tmp_path: Path, lab: Lab) -> None:
    package = packaged(tmp_path, [lab], fake_build(tmp_path / "build", SUCCEEDS))
    with zipfile.ZipFile(package) as file:
        names = file.namelist()
    unneeded = ("tests/", "handouts/", "grader/answers/", "grader/tests/")
    assert [n for n in names if n.startswith(unneeded) or n.endswith(".md")] == []
    tables = {n for n in names if n.endswith(".toml")}
    assert f"labs/{lab.slug}/lab.toml" in tables
    assert all(table.startswith(f"labs/{lab.slug}/") for table in tables)
    stems = {Path(n).stem.split("_")[0] for n in names if n.startswith("solution/")}
    assert stems == {Path(name).stem for name in lab.sources}


def test_an_image_with_gcc_11_gets_gcc_12(tmp_path: Path) -> None:
    package = packaged(tmp_path, all_labs()[:1], fake_build(tmp_path / "b", SUCCEEDS))
    source = set_up(tmp_path, package, make=MAKE, gcc=GCC_11, **{"apt-get": MAKE})
    assert " gcc-12\n" in (source / "make.log").read_text()
    assert "python3-toml" not in (source / "make.log").read_text()
    assert (tmp_path / "tools/gcc").readlink() == Path("/usr/bin/gcc-12")


def test_an_image_without_gcc_12_is_rejected(tmp_path: Path) -> None:
    package = packaged(tmp_path, all_labs()[:1], fake_build(tmp_path / "b", SUCCEEDS))
    apt = '#!/bin/sh\ncase "$*" in *gcc-12*) exit 100 ;; esac\n'
    with pytest.raises(AssertionError, match="Cannot install gcc 12"):
        set_up(tmp_path, package, make=MAKE, gcc=GCC_11, **{"apt-get": apt})


def test_a_package_from_arm_works_on_x86(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    builds = {
        "aarch64": fake_build(tmp_path / "arm", FAILS),
        "x86_64": fake_build(tmp_path / "x86", SUCCEEDS),
    }
    monkeypatch.setattr(platform, "machine", lambda: "aarch64")
    monkeypatch.setattr(installed, "judges", lambda labs: builds["aarch64"])
    monkeypatch.setattr(installed, "cross_judges", lambda _, machine: builds[machine])
    package = tmp_path / "package.zip"
    assert main(["package-gradescope", "--lab=lab1", f"--to={package}"]) == 0
    source = set_up(tmp_path, package, make=MAKE, uname="#!/bin/sh\necho x86_64\n")
    assert (source / "build/judge/lab1-hidden").read_text() == SUCCEEDS
    assert not (source / "build/confine").exists()
    assert "build/confine" in (source / "make.log").read_text()


def test_the_launcher_compiles_with_old_kernel_headers(tmp_path: Path) -> None:
    """Debian 11 has the headers of Linux 5.10 and libseccomp 2.5.1."""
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
    flags = ["-std=c11", "-fsyntax-only", f"-I{tmp_path}", "-include", "old.h"]
    flags += [f"-I{ROOT}/labs/framework"]
    sources = (ROOT / "grader/sandbox/confine").glob("*.c")
    subprocess.run(["gcc", *flags, *sources], check=True)


# ---- A real setup ----


@pytest.fixture(scope="module")
def image() -> Iterator[Path]:
    """An /autograder folder for lab 2, set up without a C++ compiler."""
    with traversable_folder() as folder:
        package = packaged(folder, [lab_of("lab2")], ROOT / "build")
        # Report every package as missing, so that make would try to install more.
        apt = '#!/bin/sh\ncase "$*" in *g++*) exit 100 ;; esac\n'
        set_up(folder, package, **{"g++": FAILS, "dpkg-query": FAILS, "apt-get": apt})
        package.unlink()
        yield folder


def test_setup_uses_the_prebuilt_judges(image: Path) -> None:
    source = image / "source"
    for name in ("judge/lab2-public", "judge/lab2-hidden", "confine"):
        built = source / "build" / name
        assert built.read_bytes() == (ROOT / "build" / name).read_bytes()
        assert os.access(built, os.X_OK)
    assert (source / "build/reference/ring.o").is_file()
    assert not (source / "labs/judges").exists() and not (source / "solution").exists()
    for private in (source, source / "build/judge"):
        assert private.stat().st_mode & 0o077 == 0


def test_the_autograder_carries_errors_forward(image: Path) -> None:
    lab = lab_of("lab2")
    write_files(image / "submission", files_with(lab, ["quorum.c", "old-leak"]))
    script = (image / "source/run_autograder").read_text()
    script = script.replace("/autograder", str(image))
    run("sh", "-c", script.replace("/usr/bin/python3", PYTHON))
    shutil.rmtree(image / "submission")
    results = json.loads((image / "results/results.json").read_text())
    assert results["score"] == 100 - lab.points_of(part="A") - 10
    assert "because of quorum.c" in results["tests"][-1]["output"]


@pytest.mark.skipif(os.geteuid() != 0, reason="requires root to switch users")
def test_student_code_cannot_read_the_autograder_without_landlock(image: Path) -> None:
    old_kernel = image / "tools/without_landlock"
    source = Path(__file__).with_name("without_landlock.c")
    subprocess.run(["gcc", source, "-o", old_kernel, "-lseccomp"], check=True)
    (image / "submission").mkdir()
    for name in lab_of("lab2").files:
        shutil.copy(ROOT / "starter" / name, image / "submission")
    secret = image / "source/labs/lab2-quorum/lab.toml"
    (image / "submission/quorum.c").write_text(f'#include "{secret}"\n')
    script = (image / "source/run_autograder").read_text()
    command = [str(old_kernel), "sh", "-c", script.replace("/autograder", str(image))]
    subprocess.run(command, check=True, capture_output=True)
    results = json.loads((image / "results/results.json").read_text())
    assert (results["score"], results["extra_data"]["sandbox"]) == (0, "reduced")
    assert "Permission denied" in results["output"]
    assert image.stat().st_mode & 0o077 == 0
