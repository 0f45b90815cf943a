"""Builds and unpacks the packages of the recommended courses."""

from __future__ import annotations

import gzip
import platform
import re
import subprocess
import tarfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from unittest import mock

from handouts import build
from handouts.tools import package
from labs.course import course_file, starter
from labs.course.lab import Lab, read_toml, with_split
from labs.course.merged_source import whole
from tests.support import ROOT

HUNT = re.compile(r'^HUNT\((\w+), (\w+),[^"]*"([\w-]+)"', re.MULTILINE)


def recommended() -> dict[str, Lab]:
    """Returns each distinct lab of the recommended courses, keyed by a name like
    lab3-core-ABCD."""
    return {
        f"{lab.id}-{lab.track}-{''.join(part.id for part in lab.parts)}": lab
        for course in course_file.recommended().values()
        for lab in course.chosen_labs()
    }


@dataclass(frozen=True)
class Package:
    """An unpacked package. Its properties are read from the unpacked files."""

    lab: Lab
    home: Path

    @cached_property
    def files(self) -> list[str]:
        """The paths in the archive, and the starter files that make creates."""
        packed = (self.home / "labs/packed").read_text("utf-8").splitlines()[:-1]
        written = ["answers.md"] * (f"labs/{self.lab.slug}/answers.md.in" in packed)
        return packed + [f"starter/{name}" for name in (*self.lab.files, *written)]

    @cached_property
    def graded_tests(self) -> list[str]:
        table = read_toml(self.home / f"labs/{self.lab.slug}/lab.toml")
        return [test["name"] for test in table["test"]]

    @cached_property
    def searches(self) -> dict[str, str]:
        """Maps each test of `make search-LAB` to its anchor in the handout."""
        return {
            f"{suite}.{name}": anchor
            for suite, name, anchor in HUNT.findall(self.test_sources)
        }

    @cached_property
    def test_sources(self) -> str:
        paths = sorted(self.home.glob(f"tests/{self.lab.slug}/*_test.cc"))
        return "\n".join(path.read_text("utf-8") for path in paths)

    def read(self, name: str) -> str:
        return (self.home / name).read_text("utf-8")

    def install_solution(self) -> None:
        """Replaces the starter files with the reference solution."""
        (self.home / "starter").mkdir(exist_ok=True)
        for name in self.lab.files:
            (self.home / "starter" / name).write_text(solution(name, self.lab), "utf-8")


def solution(name: str, lab: Lab | None = None) -> str:
    """Returns a finished starter, which uses the provided files if `lab` has them."""
    split = list(with_split(ROOT / "solution", [name]))[1:]
    if lab and split and split[0] in starter.provided_files(lab):
        return (ROOT / "solution" / name).read_text("utf-8")
    return whole(name)


@contextmanager
def shortcuts() -> Iterator[None]:
    """Skips the slowest steps of a build: PDF rendering, syntax highlighting and
    compression. These steps do not affect the text of a package."""
    run, compress = build.run, gzip.compress

    def quick_run(argv: list[str], stdin: str | None = None) -> None:
        if argv[-1].endswith(".pdf"):
            Path(argv[-1]).touch()
        else:
            run([*argv, "--no-highlight"], stdin)

    with mock.patch.object(build, "run", quick_run), mock.patch(
        "gzip.compress", lambda data, **_: compress(data, 0)
    ):
        yield


def write_unchecked(lab: Lab, generated: dict[str, bytes], folder: Path) -> Path:
    """Writes a package without the leak checks, which take a third of a build.
    test_mentions.py runs them on the package of every recommended course."""
    with shortcuts(), mock.patch.object(package, "check_nothing_leaks"):
        return package.write(lab, generated, folder)


def unpack(lab: Lab, folder: Path) -> Package:
    """Builds the package as `make handout` does, for this machine only."""
    objects = [f"build/reference/{Path(name).stem}.o" for name in lab.needs]
    if missing := [name for name in objects if not (ROOT / name).exists()]:
        subprocess.run(["make", "-s", *missing], cwd=ROOT, check=True)
    compiled = f"--compiled={platform.machine()}={ROOT / 'build'}"
    with shortcuts():
        build.build(lab, build.parse(["tarball", compiled, f"--out={folder}"]))
    archive = folder / f"dynamo-{lab.id}.tar.gz"
    with tarfile.open(archive) as tar:
        tar.extractall(folder)
    archive.unlink()
    return Package(lab, folder / f"dynamo-{lab.id}")
