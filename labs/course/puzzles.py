"""Loads the puzzles in labs/LAB/puzzles/; see labs/framework/puzzles/README.md."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from labs.course.lab import PUZZLE_PART, PUZZLE_PREFIX, Lab, Part, Test
from labs.course.toml_reader import Reader, read_toml

PART = Part(PUZZLE_PART, "Puzzles", "puzzles", name="puzzles")
ANSWER_SUFFIX = ".scenario"
# The anomalies that violate each guarantee, as labs/framework/consistency/ names them.
GUARANTEES: dict[str, tuple[str, ...] | None] = {
    "linearizability": None,  # any anomaly, since registers have no other guarantee
    # The checker reports a stale read if a later get finds the missing value.
    "durability": ("lost write", "stale read"),
    # The second execution of a put can also bring back a value that was replaced.
    "at-most-once execution": ("doubled write", "kept too long"),
}


@dataclass(frozen=True)
class Puzzle:
    name: str
    lab_file: Path
    level: int  # 1 is the easiest
    mutant: str  # empty if the flaw is in the reference design
    cluster: str  # a scenario's cluster line
    single_client: bool  # allows only one client, which must get between its puts
    guarantee: str  # the key in GUARANTEES that an answer must violate
    flaw: str
    goal: str
    hint: str

    @property
    def lab_id(self) -> str:
        return self.lab_file.parent.name.split("-")[0]

    @property
    def answer_name(self) -> str:
        return self.name + ANSWER_SUFFIX


def load(path: Path) -> Puzzle:
    reader = Reader(path, "the file", read_toml(path))
    if reader.text("guarantee") not in GUARANTEES:
        raise reader.error(f"must set 'guarantee' to one of: {', '.join(GUARANTEES)}")
    return Puzzle(
        name=path.stem,
        lab_file=path.parents[1] / "lab.toml",
        level=reader.count("level", 1),
        mutant=reader.text("mutant", ""),
        cluster=f"cluster {reader.text('cluster')}",
        single_client=reader.flag("single_client", False),
        guarantee=reader.text("guarantee"),
        flaw=reader.text("flaw").replace("\n", " "),
        goal=reader.text("goal").replace("\n", " "),
        hint=reader.text("hint").replace("\n", " "),
    )


def paths(lab: Lab) -> dict[str, Path]:
    """Returns the files that define a lab's puzzles, by puzzle name."""
    return {path.stem: path for path in sorted(lab.home.glob("puzzles/*.toml"))}


def store_object(name: str) -> str:
    """Returns the path of a puzzle's compiled store within the judges' folder."""
    return f"puzzles/{name}.o"


def grading_tools(lab: Lab) -> list[str]:
    """Returns the files in the judges' folder that the lab's graded puzzles need."""
    stores = [store_object(t.puzzle) for t in lab.tests if t.puzzle and not t.retired]
    return ["dynamo-cluster", *stores] if stores else []


def with_points(lab: Lab, points: Sequence[tuple[str, float]]) -> Lab:
    """Adds a part to the lab, with one graded test for each of the named puzzles."""
    if not points:
        return lab
    tests = list(lab.tests)
    for name, worth in points:
        test = Test(PUZZLE_PREFIX + name.replace("-", "_"), PART.id, "public", worth)
        tests.append(replace(test, retired=name not in paths(lab)))
    return replace(lab.with_tests(tests), parts=(*lab.parts, PART))
