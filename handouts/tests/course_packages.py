"""Builds each package and the self-study folder once per run, and unpacks packages."""

import gzip
import platform
import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from unittest import mock

from handouts import build, start
from labs.course import course_file, starter
from labs.course.lab import Lab, with_split
from labs.course.lab_loader import all_labs
from labs.course.merged_source import whole
from labs.course.syllabus import Syllabus, chosen
from labs.course.toml_reader import read_toml
from tests.builds import copy_objects
from tests.run_folder import built_once
from tests.support import ROOT, run

CORE_LABS = {lab.id: chosen(lab, Syllabus("core")) for lab in all_labs()}
HUNT = re.compile(r'^HUNT\((\w+), (\w+),[^"]*"([\w-]+)"', re.MULTILINE)


def name_of(lab: Lab) -> str:
    """Returns a name like lab3-core-ABCD."""
    return f"{lab.id}-{lab.track}-{''.join(part.id for part in lab.parts)}"


def recommended() -> dict[str, Lab]:
    """Returns each distinct lab of the recommended courses, by name."""
    courses = course_file.recommended().values()
    return {name_of(lab): lab for course in courses for lab in course.chosen_labs()}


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
    run_tool, compress = build.run, gzip.compress

    def quick_run(argv: list[str], stdin: str | None = None) -> None:
        if argv[-1].endswith(".pdf"):
            Path(argv[-1]).touch()
        else:
            run_tool([*argv, "--no-highlight"], stdin)

    with (
        mock.patch.object(build, "run", quick_run),
        mock.patch("gzip.compress", lambda data, **_: compress(data, 0)),
    ):
        yield


def archive_of(lab: Lab) -> Path:
    """Returns the package that `make handout` builds, for this machine only."""

    def write(out: Path) -> None:
        compiled = f"--compiled={platform.machine()}={ROOT / 'build'}"
        with shortcuts():
            build.build(lab, build.parse(["tarball", compiled, f"--out={out}"]))

    return built_once(name_of(lab), write) / f"dynamo-{lab.id}.tar.gz"


def unpack(lab: Lab, folder: Path) -> Package:
    """Unpacks a lab's package into `folder`, with the kit's objects already built."""
    run("tar", "xf", archive_of(lab), cwd=folder)
    copy_objects(folder / f"dynamo-{lab.id}")
    return Package(lab, folder / f"dynamo-{lab.id}")


def class_folder(home: Path, *lab_ids: str) -> Path:
    """Creates a student's folder with the core packages of the given labs. The last one
    becomes the current lab."""
    home.mkdir()
    for name in lab_ids:
        run("sh", start.SCRIPTS / "add-lab.sh", archive_of(CORE_LABS[name]), cwd=home)
    copy_objects(home)
    return home


def self_study_folder() -> Path:
    """Returns the shared self-study folder. Nothing in it has been compiled yet."""

    def fill(folder: Path) -> None:
        with shortcuts():
            assert start.main([f"--folder={folder}"]) == 0

    return built_once("self-study", fill)


def solve(home: Path, *lab_ids: str) -> None:
    for lab in (CORE_LABS[name] for name in lab_ids):
        for name in lab.files:
            (home / "starter" / name).write_text(solution(name, lab) + "/* mine */\n")


def append(path: Path, text: str) -> None:
    with path.open("a") as file:
        file.write(text + "\n")
