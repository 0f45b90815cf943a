"""A lab's description: what is handed in, what is graded and for how many points.

lab.toml is the one place where this is written, and this module the one Python reader.
What else a lab has shows in its files: programs.c means that it has nodes.
"""

from __future__ import annotations

import sys
from collections.abc import Iterable
from dataclasses import dataclass, field
from functools import cache, cached_property
from pathlib import Path
from typing import Any

from labs.course.errors import UserError

if sys.version_info >= (3, 11):
    import tomllib
else:  # pytest needs it there, so every machine that grades has it
    import toml as tomllib

ROOT = Path(__file__).resolve().parents[2]
SUITES = ("public", "hidden")


@dataclass(frozen=True)
class Part:
    id: str
    title: str
    anchor: str
    core: bool = True  # whether the core course has it
    after: tuple[str, ...] = ()  # parts that must be written before it


@dataclass(frozen=True)
class Test:
    name: str
    part: str
    suite: str  # "public" | "hidden"
    points: float
    hint: str = ""
    core: float | None = None  # its points in the core course, if they differ

    __test__ = False  # not a class of tests for pytest


@dataclass(frozen=True)
class Limits:
    """What a submission may use; the judge and the sandbox read some of them too."""

    hang_s: int = 20  # without an answer to one call
    heap_mb: int = 512
    output_kb: int = 64
    source_kb: int = 256  # of one handed-in file
    split_files: int = 50  # files that were split from the lab's, such as ring_walk.c
    archive_kb: int = 32_768  # of a handed-in .zip or .tar.gz
    unpacked_kb: int = 131_072  # what is read of an archive before it is refused
    entries: int = 2_000  # files and folders in a submission
    total_s: int = 120  # all tests of one submission, build included
    park_s: int = 5  # a test that takes longer lets the other submissions go first
    shrink_s: int = 20  # to make the first failure of a suite simple; others have less


JUDGED = ("hang_s", "heap_mb", "output_kb")  # of the limits: judges read them
MAY_BE_NONE = ("shrink_s",)  # of the limits


@dataclass(frozen=True)
class Proof:
    """What the proofs of `make test` and the measurements do with a lab."""

    file: str  # attacks are put into it, and measurements save it
    repeats: int = 100  # of its suites, by `make repeat-LAB`
    mistake: str = ""  # a mutant whose finding is measured
    explored: tuple[str, ...] = ()  # the tests that find it by exploring


@dataclass(frozen=True)
class Lab:
    path: Path
    id: str
    slug: str
    title: str
    files: tuple[str, ...]
    needs: tuple[str, ...]  # of earlier labs: the student's own, or the reference's
    handout: str
    limits: Limits
    proof: Proof
    parts: tuple[Part, ...]
    tests: tuple[Test, ...]
    by_name: dict[str, Test] = field(repr=False, compare=False)
    # What a course has chosen of it (labs/course/syllabus.py): a lab.toml of its own,
    # in which
    # `origin` names the one that the lab has in the project.
    track: str = "full"
    origin: Path | None = None
    given: tuple[str, ...] = ()  # of `needs`: always the reference's
    store: str = ""  # for a lab without nodes: the lab whose store its clusters run

    def __hash__(self) -> int:
        return hash((self.id, self.track))  # of everything it would take long

    @property
    def home(self) -> Path:
        """The lab's folder in the project."""
        return (self.origin or self.path).parent

    @property
    def root(self) -> Path:
        """The project that the lab is part of."""
        return self.home.parents[1]

    @cached_property
    def points(self) -> float:
        return self.points_of()

    @property
    def label(self) -> str:
        number = self.id.removeprefix("lab")
        return f"Lab {number}: {self.title}" if number.isdigit() else self.title

    @property
    def sources(self) -> tuple[str, ...]:
        """All files that a host is built from."""
        return self.files + self.needs

    @cached_property
    def suites(self) -> dict[str, str]:
        """The suite of each graded test."""
        return {test.name: test.suite for test in self.tests}

    @property
    def has_nodes(self) -> bool:
        """Whether its programs run in simulated worlds and on real nodes."""
        return (self.home / "programs.c").is_file()

    @cached_property
    def store_lab(self) -> Lab | None:
        """The lab that `store` names."""
        if not self.store:
            return None
        return load_lab(find_lab(self.store, self.root))

    @property
    def has_figures(self) -> bool:
        """Whether `make figures-LAB` draws something."""
        tests = self.root / "tests" / self.slug / "unit_figures.cc"
        return (self.home / "figures.c").is_file() or tests.is_file()

    def of(self, suite: str | None = None, part: str | None = None) -> list[Test]:
        """The tests of a suite, of a part, or of both."""
        return [
            test
            for test in self.tests
            if suite in (None, test.suite) and part in (None, test.part)
        ]

    def known_as(self, test: Test) -> str:
        """What students read as the name of a test."""
        if test.suite != "hidden":
            return test.name
        return f"Hidden test {self.of('hidden').index(test) + 1} (part {test.part})"

    def points_of(self, suite: str | None = None, part: str | None = None) -> float:
        return sum(test.points for test in self.of(suite, part))


def find_lab(name: str, root: Path = ROOT) -> Path:
    """The lab.toml meant by an id ("lab1"), a folder's name or a path."""
    path = Path(name)
    if path.is_file():
        return path.resolve()
    if (path / "lab.toml").is_file():
        return (path / "lab.toml").resolve()
    found = sorted(root.glob(f"labs/{name}*/lab.toml"))
    exact = [
        f for f in found if f.parent.name.split("-")[0] == name or f.parent.name == name
    ]
    if len(exact) == 1:
        return exact[0]
    have = ", ".join(f.parent.name for f in sorted(root.glob("labs/*/lab.toml")))
    raise UserError(f"there is no lab {name!r}; there are: {have or 'none'}")


class _Reader:
    """Reads typed values of one table and says what is wrong in one sentence."""

    def __init__(self, path: Path, where: str, table: Any) -> None:
        self.path, self.where = path, where
        if not isinstance(table, dict):
            raise self.wrong("must be a table")
        self.table: dict[str, Any] = table

    def wrong(self, what: str) -> UserError:
        return UserError(f"{self.path}: {self.where} {what}")

    def text(self, key: str, default: str | None = None) -> str:
        value = self.table.get(key, default)
        if not isinstance(value, str) or (default is None and not value.strip()):
            raise self.wrong(f'needs {key} = "..."')
        return value

    def count(self, key: str, default: int) -> int:
        value = self.table.get(key, default)
        least = 0 if key in MAY_BE_NONE else 1
        if type(value) is not int or value < least:
            raise self.wrong(
                f"needs {key} as a whole number from {least}, not {value!r}"
            )
        return value

    def points(self) -> float:
        value: Any = self.table.get("points")
        if type(value) not in (int, float) or not 0 < value < 1e6:
            raise self.wrong(
                f"needs points above 0, not {value!r}; "
                "to drop a test, delete its [[test]] table"
            )
        return float(value) if type(value) is float else int(value)

    def core_points(self) -> float | None:
        value: Any = self.table.get("core")
        if value is None:
            return None
        if type(value) not in (int, float) or not 0 <= value < 1e6:
            raise self.wrong(f"takes core = its points in that course, not {value!r}")
        return float(value) if type(value) is float else int(value)


def read_toml(path: Path) -> dict[str, Any]:
    try:
        return tomllib.loads(path.read_text("utf-8"))
    except OSError as error:
        raise UserError(f"cannot read {path}: {error.strerror}") from None
    except ValueError as error:
        raise UserError(f"{path} is not valid TOML: {error}") from None


def load_lab(path: Path) -> Lab:
    """The lab described by a lab.toml; a broken one is refused in one sentence."""
    table = read_toml(path)
    top = _Reader(path, "the file", table)
    files, needs = table.get("files"), table.get("needs", [])
    if not (isinstance(files, list) and files and all(_plain(f) for f in files)):
        raise top.wrong('needs files = ["name.c", ...], names without a folder')
    if not (isinstance(needs, list) and all(_plain(f) for f in needs)):
        raise top.wrong('takes needs = ["name.c", ...], names without a folder')
    if len({*files, *needs}) != len(files) + len(needs):
        raise top.wrong("names a file twice in files and needs")
    limits = _Reader(path, "[limits]", table.get("limits", {}))
    defaults = Limits()
    parts = _parts(path, table.get("part"))
    tests = _tests(path, table.get("test"), [part.id for part in parts])
    return Lab(
        path=path,
        id=top.text("id"),
        slug=top.text("slug"),
        title=top.text("title"),
        files=tuple(files),
        needs=tuple(needs),
        handout=top.text("handout", ""),
        limits=Limits(
            **{
                key: limits.count(key, getattr(defaults, key))
                for key in Limits.__dataclass_fields__
            }
        ),
        proof=_proof(path, table.get("proof", {}), files[0]),
        parts=tuple(parts),
        tests=tuple(tests),
        by_name={test.name: test for test in tests},
        track=top.text("track", "full"),
        origin=Path(top.text("origin")) if "origin" in table else None,
        given=tuple(table.get("given", [])),
        store=top.text("store", ""),
    )


def _plain(name: object) -> bool:
    return (
        isinstance(name, str)
        and name not in ("", ".", "..")
        and "/" not in name
        and name.isprintable()
    )


def _proof(path: Path, table: Any, first: str) -> Proof:
    reader = _Reader(path, "[proof]", table)
    explored = table.get("explored", [])
    if not (isinstance(explored, list) and all(isinstance(t, str) for t in explored)):
        raise reader.wrong('takes explored = ["Suite.Test", ...]')
    return Proof(
        reader.text("file", first),
        reader.count("repeats", Proof.repeats),
        reader.text("mistake", ""),
        tuple(explored),
    )


def _parts(path: Path, tables: Any) -> list[Part]:
    parts: list[Part] = []
    for number, table in enumerate(tables if isinstance(tables, list) else [], 1):
        reader = _Reader(path, f"[[part]] number {number}", table)
        core = reader.table.get("core", True)
        if type(core) is not bool:
            raise reader.wrong(f"takes core = true or false, not {core!r}")
        after = reader.table.get("after", [])
        before = [part.id for part in parts]
        if not isinstance(after, list) or not all(each in before for each in after):
            raise reader.wrong('takes after = ["A", ...], parts that stand before it')
        part = Part(
            reader.text("id"),
            reader.text("title"),
            reader.text("anchor", ""),
            core,
            tuple(after),
        )
        if any(part.id == other.id for other in parts):
            raise reader.wrong(f"has the id {part.id!r} of an earlier part")
        parts.append(part)
    if not parts:
        raise UserError(f"{path}: there is no [[part]]")
    return parts


def _tests(path: Path, tables: Any, parts: list[str]) -> list[Test]:
    tests: list[Test] = []
    seen: set[str] = set()
    for number, table in enumerate(tables if isinstance(tables, list) else [], 1):
        reader = _Reader(path, f"[[test]] number {number}", table)
        name = reader.text("name")
        reader.where = f"[[test]] {name}"
        test = Test(
            name,
            reader.text("part"),
            reader.text("suite"),
            reader.points(),
            reader.text("hint", ""),
            reader.core_points(),
        )
        if name in seen:
            raise reader.wrong("is listed twice, so it would count twice")
        if "." not in name or not name.isascii() or set(name) & set(":*?- /[]"):
            raise reader.wrong("is not named Suite.Name")
        if test.part not in parts:
            raise reader.wrong(f"is of part {test.part!r}, which no [[part]] has")
        if test.suite not in SUITES:
            raise reader.wrong(f"is of suite {test.suite!r}; say public or hidden")
        if test.suite == "hidden" and not test.hint.strip():
            raise reader.wrong("is hidden and needs a hint for the students")
        seen.add(name)
        tests.append(test)
    if not tests:
        raise UserError(f"{path}: there is no [[test]]")
    return tests


def with_split(folder: Path, names: Iterable[str]) -> list[str]:
    """Files of a folder, and those that were split from them: ring.c, ring_walk.c."""
    found = []
    for name in names:
        split = folder.glob(f"{name.removesuffix('.c')}_*.[ch]")
        found += [name, *sorted(path.name for path in split)]
    return found


def all_labs(root: Path = ROOT) -> list[Lab]:
    return [load_lab(path) for path in sorted(root.glob("labs/*/lab.toml"))]


def lab_of(name: str) -> Lab:
    """The lab that a name begins with: "lab1" of "lab1-close-leaks"."""
    return _lab_with_id(name.split("-")[0])


@cache
def _lab_with_id(lab_id: str) -> Lab:
    return load_lab(find_lab(lab_id))
