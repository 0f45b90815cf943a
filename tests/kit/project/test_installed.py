"""Tests the dynamo-labs command in a read-only installation."""

import csv
import os
import re
import shutil
import subprocess
import zipfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from grader.packaging import wheel_of_kit
from handouts.tools import package
from labs.course.lab_loader import all_labs
from tests.builds import copy_objects
from tests.kit.project.rendered_pages import rendering
from tests.support import PYTHON, ROOT, TRUSTED_CODE

CLEAN = {name: os.environ[name] for name in ("PATH", "HOME") if name in os.environ}


def run(
    *command: str | Path, cwd: Path, **variables: str
) -> subprocess.CompletedProcess:
    return subprocess.run(
        command,
        cwd=cwd,
        env=CLEAN | TRUSTED_CODE | variables,
        capture_output=True,
        text=True,
        check=False,
    )


def content(folder: Path) -> dict[str, bytes]:
    files = [path for path in folder.rglob("*") if path.is_file()]
    return {str(path.relative_to(folder)): path.read_bytes() for path in files}


@pytest.fixture(scope="module")
def prefix(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    stage = tmp_path_factory.mktemp("root of 'Ada'")
    result = run("make", "install", f"DESTDIR={stage}", "PREFIX=/usr", cwd=ROOT)
    assert result.returncode == 0, result.stderr
    subprocess.run(["chmod", "-R", "a-w", stage], check=True)
    yield stage / "usr"
    subprocess.run(["chmod", "-R", "u+w", stage], check=True)


def is_private(folder: Path) -> bool:
    return folder.stat().st_mode & 0o077 == 0


def test_only_a_users_own_installation_is_private(tmp_path: Path) -> None:
    home, files = str(tmp_path), "share/dynamo-labs"
    install = "umask $0 && make install $1"
    for umask, where in (("0", "PREFIX=~/.local"), ("077", f"DESTDIR={home}")):
        done = run("sh", "-c", install, umask, where, cwd=ROOT, HOME=home)
        assert done.returncode == 0, done.stderr
    assert is_private(tmp_path / ".local" / files)
    assert not is_private(tmp_path / ".local/share")
    system = tmp_path / "usr/local" / files
    assert all(path.stat().st_mode & 0o004 for path in (system, *system.rglob("*")))

    (tmp_path / ".local" / files).chmod(0o755)  # as after pip install
    program = tmp_path / ".local/bin/dynamo-labs"
    run("sh", "-c", 'umask 0 && "$0" --version', program, cwd=tmp_path, HOME=home)
    (copy,) = (tmp_path / ".cache/dynamo-labs").iterdir()
    assert is_private(tmp_path / ".local" / files) and is_private(copy)
    check = "sh", "grader/packaging/is-own-prefix.sh", "/usr/local"
    assert run(*check, cwd=ROOT, HOME=home).returncode == 1


def test_the_links_of_the_installed_manual_work(prefix: Path) -> None:
    kit = prefix / "share/dynamo-labs"
    assert (kit / "grader/docs/grading.md").is_file()
    problems = rendering([path for path in kit.rglob("*") if path.is_file()], kit)
    assert [each for each in problems if each.startswith("grader/")] == []


def test_grades_a_class_in_the_working_directory(prefix: Path, tmp_path: Path) -> None:
    before = content(prefix)
    program, cache = prefix / "bin/dynamo-labs", tmp_path / "cache of 'Ada'"
    course = tmp_path / "Ada's course"
    student = course / "lab 1's class" / "o'neil"
    student.mkdir(parents=True)
    for path in (ROOT / "solution").rglob("ring*"):
        shutil.copy(path, student)
    version = run(program, "--version", cwd=course, XDG_CACHE_HOME=str(cache))
    assert version.stdout.startswith("dynamo-labs "), version.stderr
    (copy,) = (cache / "dynamo-labs").iterdir()
    copy_objects(copy, judges=True)

    command = [program, "grade", "lab 1's class", "--lab=lab1"]
    result = run(*command, cwd=course, XDG_CACHE_HOME=str(cache))

    assert result.returncode == 0, result.stdout + result.stderr
    assert {path.name for path in course.iterdir()} == {"lab 1's class", "grades"}
    with open(course / "grades/lab1/gradebook.csv", encoding="utf-8-sig") as file:
        rows = [row for row in csv.reader(file) if "o'neil" in row]
    assert len(rows) == 1 and "100" in rows[0], rows
    assert "run dynamo-labs collect --lab lab1 --roster" in result.stdout
    assert content(prefix) == before


def test_reports_unwritable_cache_and_missing_packages(
    prefix: Path, tmp_path: Path
) -> None:
    program = prefix / "bin/dynamo-labs"
    result = run(program, "check", cwd=tmp_path, XDG_CACHE_HOME="/dev/null/none")
    assert (result.returncode, result.stdout) == (2, "")
    assert "cannot write to /dev/null/none" in result.stderr

    packages = run(program, "--packages", cwd=tmp_path).stdout.split()
    packages = [name for name in packages if name == "gcc" or name.endswith("-dev")]
    for name in ("dpkg-query", "gcc", "g++"):
        (tmp_path / name).write_text("#!/bin/sh\nexit 1\n")
        (tmp_path / name).chmod(0o755)
    path = f"{tmp_path}:{CLEAN['PATH']}"
    result = run(program, "check", cwd=tmp_path, PATH=path)
    assert (result.returncode, result.stdout) == (2, "")
    assert f"apt-get install {' '.join(packages)}\n" in result.stderr


def test_lists_all_packages_that_make_installs(prefix: Path, tmp_path: Path) -> None:
    copy = tmp_path / "copy"
    shutil.copytree(prefix / "share/dynamo-labs", copy)
    subprocess.run(["chmod", "-R", "u+w", copy], check=True)
    targets = ["grading", "packages", "build/dynamo-node"]
    output = run("make", "-n", *targets, cwd=copy).stdout
    sections = set(re.findall(r"install-packages.sh (.+)", output))
    assert "instructor" in sections, output
    needed = run(
        "sh",
        "labs/framework/scripts/install-packages.sh",
        "--list",
        *sections,
        cwd=copy,
    )
    known = run(prefix / "bin/dynamo-labs", "--packages", cwd=copy)
    assert set(needed.stdout.split()) <= set(known.stdout.split())


def test_contains_all_files_of_the_student_packages(prefix: Path) -> None:
    in_checkout, installed = all_labs(), all_labs(prefix / "share/dynamo-labs")
    assert list(map(package.selected, installed)) == list(
        map(package.selected, in_checkout)
    )


def test_a_debian_package_has_the_same_files(prefix: Path, tmp_path: Path) -> None:
    """A package that is built in a home folder must be readable by all users too."""
    command = "sh", ROOT / "grader/packaging/deb.sh", tmp_path / "work"
    result = run(*command, cwd=tmp_path, HOME=str(tmp_path))
    assert result.returncode == 0, result.stderr
    (file,) = tmp_path.glob("dynamo-labs_*_all.deb")
    subprocess.run(["dpkg-deb", "-x", file, tmp_path / "root"], check=True)
    shutil.rmtree(tmp_path / "root/usr/share/doc")
    assert content(tmp_path / "root/usr") == content(prefix)
    assert all(path.stat().st_mode & 0o004 for path in (tmp_path / "root").rglob("*"))


def test_the_source_archive_builds_the_same_wheel(prefix: Path, tmp_path: Path) -> None:
    name = wheel_of_kit.build_sdist(sdist_directory=str(tmp_path), config_settings=None)
    subprocess.run(["tar", "-xf", name], cwd=tmp_path, check=True)
    source = tmp_path / name.removesuffix(".tar.gz")
    assert "wheel_of_kit" in (source / "pyproject.toml").read_text()
    script = "import wheel_of_kit; wheel_of_kit.build_wheel('..')"
    subprocess.run(
        [PYTHON, "-B", "-c", script],
        cwd=source,
        env={"PATH": "/usr/bin:/bin", "PYTHONPATH": "grader/packaging"},
        check=True,
    )
    with zipfile.ZipFile(tmp_path / f"{source.name}-py3-none-any.whl") as wheel:
        wheel.extractall(tmp_path)
    data = tmp_path / f"{source.name}.data"
    (data / "scripts").rename(data / "data/bin")
    assert content(data / "data") == content(prefix)


def test_the_wheel_has_the_same_files(prefix: Path, tmp_path: Path) -> None:
    name = wheel_of_kit.build_wheel(
        wheel_directory=str(tmp_path), config_settings=None, metadata_directory=None
    )
    with zipfile.ZipFile(tmp_path / name) as wheel:
        wheel.extractall(tmp_path)
        modes = {info.filename: info.external_attr >> 16 for info in wheel.infolist()}
    (data,) = tmp_path.glob("*.data")
    assert modes[f"{data.name}/scripts/dynamo-labs"] & 0o111 == 0o111
    (data / "scripts").rename(data / "data/bin")
    assert content(data / "data") == content(prefix)
