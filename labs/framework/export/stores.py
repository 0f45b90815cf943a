"""Chooses the program to export, and a version of each of its modules.

Paths are relative to the student's folder, which is the working directory.
"""

import os
import platform
import subprocess
from dataclasses import dataclass
from pathlib import Path

from labs.course.errors import UserError
from labs.framework.export.course_text import without_edition_comment

FRAMEWORK = Path("labs/framework")
# Functions from optional parts, which the store references but never calls with its
# default settings. A self-learner's file counts as finished even if they are still
# stubs.
SIDE_TRIP_FUNCTIONS = """join_partitions leave_partitions ring_owner ring_partition
    vclock_truncate""".split()


@dataclass(frozen=True)
class Store:
    program: str
    symbol: str  # its struct program
    slug: str  # its lab's folder
    summary: str
    new: tuple[str, ...]  # the modules that its lab adds
    earlier: tuple[str, ...] = ()
    host_only: tuple[str, ...] = ()  # needed by the lab's host, but not by a node
    is_replicated: bool = True
    shows_conflicts: bool = False  # whether its README demonstrates siblings
    is_sloppy: bool = False  # whether it stays writable while a key's owners are down
    serves_shop: bool = False  # whether `make shop` runs it

    @property
    def lab(self) -> str:
        return self.slug.partition("-")[0]

    @property
    def modules(self) -> tuple[str, ...]:
        return self.earlier + self.new

    @property
    def node_files(self) -> list[Path]:
        """The lab's own code for nodes, without the code for tests and figures."""
        omitted = ("calls", "figures", "programs", "null_arguments")
        paths = sorted(Path("labs", self.slug).glob("*.[ch]"))
        return [path for path in paths if not path.name.startswith(omitted)]


# The latest store comes first.
STORES = (
    Store(
        "dynamo",
        "failure_program",
        "lab4-failure",
        "A replicated store that stays writable through crashes and network "
        "partitions. It uses consistent hashing, sloppy quorums, version vectors, "
        "hinted handoff, and anti-entropy with Merkle trees.",
        ("detector", "sloppy", "handoff", "merkle", "antientropy", "view", "gossip"),
        ("ring", "quorum", "vclock", "siblings", "coordinator", "dvv"),
        ("outage",),
        shows_conflicts=True,
        is_sloppy=True,
        serves_shop=True,
    ),
    Store(
        "dvv",
        "dvv_program",
        "lab3-vclock",
        "A replicated store that keeps concurrent writes as siblings. It uses "
        "consistent hashing, quorums and dotted version vectors.",
        ("vclock", "siblings", "coordinator", "dvv"),
        ("ring", "quorum"),
        ("cart",),
        shows_conflicts=True,
    ),
    Store(
        "vclock",
        "vclock_program",
        "lab3-vclock",
        "A replicated store that keeps concurrent writes as siblings. It uses "
        "consistent hashing, quorums and vector clocks.",
        ("vclock", "siblings", "coordinator"),
        ("ring", "quorum"),
        ("dvv", "cart"),
    ),
    Store(
        "register",
        "register_program",
        "lab2-quorum",
        "A replicated store in which every key is a linearizable register. It uses "
        "consistent hashing and quorums.",
        ("quorum", "register"),
        ("ring",),
        ("masking", "staleness"),
    ),
    Store(
        "ring",
        "ring_program",
        "lab1-ring",
        "A store that partitions its keys across nodes with consistent hashing. It "
        "keeps one copy of each key.",
        ("ring",),
        is_replicated=False,
    ),
)


@dataclass(frozen=True)
class Workspace:
    """A self-study folder, a class's package or the repository."""

    source: Path
    build: Path
    hosts: Path
    labs: dict[str, list[str]]  # the modules that each of the folder's labs asks for

    @property
    def assigned(self) -> set[str]:
        return {module for modules in self.labs.values() for module in modules}

    @property
    def is_repository(self) -> bool:
        return Path("solution").is_dir()

    @property
    def solution(self) -> Path:
        return Path("solution" if self.is_repository else "labs/solution")

    @property
    def provided(self) -> Path:
        return Path("solution/provided" if self.is_repository else "labs/provided")

    def starter(self, module: str) -> Path:
        name = f"starter/{module}.c" if self.is_repository else f"labs/starter/{module}"
        return Path(name)

    def is_started(self, module: str) -> bool:
        path = self.source / f"{module}.c"
        if not path.is_file():
            return False
        starter = self.starter(module)
        # In the repository, SRC=starter leaves no original to compare with.
        if not starter.exists() or path.samefile(starter):
            return True
        return not _is_starter(path, starter)

    def reference(self, module: str) -> Path | None:
        compiled = Path("labs/reference", platform.machine(), f"{module}.o")
        paths = (self.solution / f"{module}.c", compiled)
        return next((path for path in paths if path.is_file()), None)

    def run(self, script: Path, *words: str | Path, **variables: str) -> list[str]:
        """Runs a shell script, and returns the lines that it prints."""
        done = subprocess.run(
            ["sh", script, *words],
            env=os.environ | {"PROVIDED": str(self.provided)} | variables,
            capture_output=True,
            text=True,
            errors="replace",
        )
        if done.returncode != 0:
            raise UserError(f"your files do not build:\n{done.stderr}Fix these errors")
        return done.stdout.splitlines()


@dataclass(frozen=True)
class Choice:
    store: Store
    problems: dict[str, str]  # why the student's version of a module cannot be used


def _is_starter(path: Path, starter: Path) -> bool:
    """Applies the same rule as `make test` and `make handin`."""
    script = f'. {FRAMEWORK}/scripts/student-files.sh && is_starter "$@"'
    return subprocess.run(["sh", "-c", script, "sh", path, starter]).returncode == 0


def contents(path: Path) -> bytes:
    return without_edition_comment(path.read_bytes())


def same_contents(path: Path, other: Path) -> bool:
    return other.is_file() and contents(path) == contents(other)


def _problem(work: Workspace, store: Store, module: str) -> str:
    """Returns why the student's version of a module is unusable, or an empty string."""
    path = work.source / f"{module}.c"
    if not path.is_file():
        return "the file is missing"
    if not work.is_started(module):
        return "your copy is the unmodified starter"
    unlimited_kb = str(1 << 20)
    if replaced := work.run(
        FRAMEWORK / "scripts/replaced-files.sh",
        *(work.source, unlimited_kb, "", path.name),
        FOR_LAB=store.lab,
    ):
        return replaced[0].partition(": ")[2]
    callers = [*store.node_files, *FRAMEWORK.glob("lib/*.c")]
    for other in store.modules:
        callers += work.source.glob(f"{other}*.c")
        callers += filter(None, [work.reference(other)])
        callers += work.provided.glob(f"{other}_*.c")
    stubs = work.run(FRAMEWORK / "scripts/used-stubs.sh", path, *callers)
    if Path(".self-study").exists():
        stubs = [name for name in stubs if name not in SIDE_TRIP_FUNCTIONS]
    return f"{stubs[0]} is still a stub" if stubs else ""


def choose(work: Workspace, program: str | None) -> Choice:
    """Returns the named store, or the latest one that the student has finished."""
    available = [store for store in STORES if Path("labs", store.slug).is_dir()]
    candidates = [store for store in available if program in (None, store.program)]
    if not available:
        raise UserError(
            "only the stores of labs 1 to 4 can be exported, and this folder has none "
            "of those labs"
        )
    if not candidates:
        names = ", ".join(store.program for store in available)
        raise UserError(
            f"'{program}' is not one of the programs that can be exported from this "
            f"folder: {names}"
        )
    obstacle, alternative = "", ""
    for store in candidates:
        problems = {
            m: text for m in store.modules if (text := _problem(work, store, m))
        }
        missing = [module for module in problems if not work.reference(module)]
        unfinished = [m for m in store.new if m in problems and m in work.assigned]
        blocking = missing if program else missing + unfinished
        if not blocking:
            return Choice(store, problems)
        obstacle = f"{blocking[0]}.c is not finished: {problems[blocking[0]]}"
        if any(map(work.is_started, store.new)) and store is not candidates[-1]:
            print(f"Skipping the program {store.program}, because {obstacle}.")
        if not missing and not alternative:
            alternative = (
                ". To fill the gaps with the reference solution, add "
                f"PROGRAM={store.program}"
            )
    raise UserError(obstacle + alternative)
