"""Reads and writes course.toml, which describes one term of a course.

The recommended courses in recommended/ have the same format.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime, tzinfo
from pathlib import Path
from zoneinfo import ZoneInfo

from labs.course import puzzles, time_zones, typed_toml
from labs.course.errors import UserError
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs, id_of, lab_of, lab_paths
from labs.course.syllabus import Syllabus, chosen, parse, toml_value
from labs.course.toml_reader import Reader

NAME = "course.toml"
# Not named AGENTS.md, which the instructor's own coding assistant would follow.
AGENTS = "student-AGENTS.md"
RECOMMENDED = Path(__file__).with_name("recommended")
DEFAULT = "ten-weeks"
INCLUDES_CHECKOFF = "column_includes_checkoff"  # a key in a lab's table
_LAB_KEYS = (
    "track",
    "parts",
    "due",
    "assignment",
    "late_credit",
    "puzzles",
    "checkoff",
    INCLUDES_CHECKOFF,
)
_CHECKOFF_LABS = ("lab2", "lab3", "lab4")  # the labs for which we recommend one
_TEXTS = ("name", "term", "policy")
_TOP = """\
# Every handout shows these three values. Use triple quotes for several lines.
name = {name}
term = {term}
policy = {policy}  # for example, your rules on collaboration and language models

# The time zone of the due dates and of your platform, such as "America/Los_Angeles".
timezone = {timezone}

# One table for each lab that you assign.
#   track       "core" (the central algorithms) or "full" (students write everything)
#   parts       "all", or a list of names or letters, such as "voting,register"
#   due         optional; the handout shows it, and later submissions are listed as late
#   assignment  optional; the address of the lab's Moodle assignment, in quotes. The
#               sync command then grades that assignment.
#   late_credit optional, with an assignment; the percentage of its points that an
#               upload keeps on each day after the deadline, such as [90, 75, 50].
#               sync holds any other late work for your decision.
#   puzzles     optional, in labs 2 to 4; the points for each of the lab's puzzles
#   checkoff    optional; the points for a supervised quiz of about fifteen minutes, in
#               addition to the code's 100. A coding assistant can earn all other
#               points, so we recommend checkoff = 40 for labs 2 to 4. Give each
#               check-off its own column on your platform, with a title such as "Lab 2
#               check-off". To use one column for the sum instead, add
#               column_includes_checkoff = true.
"""
_LAB = """
[{lab}]
track = "{track}"
parts = "{parts}"
# due = 2030-09-30 23:59:00
"""


@dataclass(frozen=True)
class Course:
    path: Path
    labs: dict[str, Syllabus]  # by lab ID
    name: str = ""
    term: str = ""
    policy: str = ""
    due: dict[str, datetime] = field(default_factory=dict)  # by lab ID
    puzzle_points: dict[str, float] = field(default_factory=dict)  # by lab ID
    zone: ZoneInfo | None = None
    # True for the course that the grader uses outside a course folder. It has no file
    # and lists no labs, so the options and the stored results select the parts.
    is_implicit: bool = False
    checkoff_points: dict[str, float] = field(default_factory=dict)  # by lab ID
    # Whether a lab's column on the platform includes its check-off, if it is stated.
    includes_checkoff: dict[str, bool] = field(default_factory=dict)  # by lab ID
    assignments: dict[str, str] = field(default_factory=dict)  # URLs, by lab ID
    late_credit: dict[str, tuple[float, ...]] = field(default_factory=dict)  # by lab ID

    @property
    def folder(self) -> Path:
        return self.path.parent

    @property
    def title(self) -> str:
        return ", ".join(filter(None, (self.name, self.term)))

    def assigns(self, lab_id: str) -> bool:
        return self.is_implicit or lab_id in self.labs

    def results(self, lab_id: str) -> Path:
        """Returns a lab's results folder."""
        return self.folder / "grades" / lab_id

    def lab_with_results(self, out: Path) -> str:
        """Returns the ID of the lab whose results folder is `out`, or ""."""
        found = (
            lab for lab in self.labs if self.results(lab).resolve() == out.resolve()
        )
        return next(found, "")

    def agents_file(self) -> bytes | None:
        """Returns the instructor's replacement for the packages' AGENTS.md, if any."""
        path = self.folder / AGENTS
        return path.read_bytes() if path.is_file() else None

    def chosen_labs(self) -> list[Lab]:
        """Returns the kit's current labs with this course's tracks and parts."""
        return [chosen(lab_of(lab), selection) for lab, selection in self.labs.items()]


def _syllabus(reader: Reader, lab: Lab | None) -> Syllabus:
    parts = reader.table.get("parts")
    if isinstance(parts, list):
        reader.table["parts"] = ",".join(map(str, parts))
    track, parts = reader.text("track", "core"), reader.text("parts", "all")
    try:
        return parse(track.strip().lower() or "core", parts, lab)
    except UserError as error:
        raise reader.error(f"is invalid: {error}") from None


def _zone(reader: Reader) -> ZoneInfo | None:
    name = reader.text("timezone", "").strip()
    try:
        return time_zones.find(name) if name else None
    except UserError as error:
        raise reader.error(f"has the {error}") from None


def _late_credit(reader: Reader) -> tuple[float, ...]:
    credit = reader.table.get("late_credit", [])
    is_valid = isinstance(credit, list) and all(
        type(each) in (int, float) and (each == 0 or 1 <= each <= previous)
        for previous, each in zip([100, *credit], credit)
    )
    if not is_valid:
        raise reader.error(
            "needs late_credit to be a list of percentages from 100 to 0 that never "
            f"rise, such as [90, 75, 50], not {credit!r}"
        )
    if credit and not reader.text("assignment", "").strip():
        raise reader.error(
            "has late_credit, which only sync applies; add the assignment's address, "
            "or remove that line and use your platform's late policy"
        )
    return tuple(credit)


def late_text(credit: Sequence[float]) -> str:
    """Returns the late policy as students read it."""
    days = (f"{each:g}% on day {day}" for day, each in enumerate(credit, 1))
    return (
        f"Late uploads earn partial credit: {', '.join(days)}. Anything later is "
        "graded at the course staff's discretion. If you have a report for an on-time "
        "submission, a late upload will not lower your score."
    )


def in_zone(time: datetime, zone: tzinfo | None) -> datetime:
    """Interprets a time in `zone`, unless it has an offset of its own."""
    return time.replace(tzinfo=time.tzinfo or zone)


def due_text(due: datetime) -> str:
    return f"{due:%A}, {due.day} {due:%B %Y, %H:%M %Z}".strip()


def load(path: Path) -> Course:
    table = typed_toml.parse(path, typed_toml.read_text(path))
    top = Reader(path, "the file", table)
    ids = [id_of(each) for each in lab_paths()]
    valid = {lab.id: lab for lab in all_labs()}  # invalid labs fail only when used
    top.check_keys([*_TEXTS, "timezone", *ids])
    zone = _zone(top)
    labs, due, puzzle_points, checkoffs, includes = {}, {}, {}, {}, {}
    assignments: dict[str, str] = {}
    late_credit = {}
    for lab in (each for each in ids if each in table):
        reader = Reader(path, f"[{lab}]", table[lab])
        reader.check_keys(_LAB_KEYS)
        labs[lab] = _syllabus(reader, valid.get(lab))
        if "due" in table[lab]:
            typed = typed_toml.due_date(f"{path}: in [{lab}],", table[lab]["due"])
            due[lab] = in_zone(typed, zone)
        if address := reader.text("assignment", "").strip():
            if address in assignments.values():
                raise reader.error("has the assignment of another lab; correct one")
            assignments[lab] = address
        if credit := _late_credit(reader):
            late_credit[lab] = credit
        if points := reader.other_points("puzzles", "for each puzzle"):
            if lab in valid and not puzzles.paths(valid[lab]):
                raise reader.error("has no puzzles; remove that line")
            puzzle_points[lab] = points
        if points := reader.other_points("checkoff", "for the check-off"):
            checkoffs[lab] = points
        if INCLUDES_CHECKOFF in table[lab]:
            includes[lab] = reader.flag(INCLUDES_CHECKOFF, False)
    if not labs:
        raise top.error("lists no labs; add a table such as [lab1]")
    name, term, policy = (top.text(key, "").strip() for key in _TEXTS)
    return Course(
        path,
        labs,
        name,
        term,
        policy,
        due,
        puzzle_points,
        zone,
        checkoff_points=checkoffs,
        includes_checkoff=includes,
        assignments=assignments,
        late_credit=late_credit,
    )


def recommended() -> dict[str, Course]:
    """Returns the recommended courses by name."""
    return {path.stem: load(path) for path in sorted(RECOMMENDED.glob("*.toml"))}


def to_toml(course: Course) -> str:
    """Returns the text of a new course.toml, which has no due dates yet."""
    texts = {key: toml_value(getattr(course, key)) for key in _TEXTS}
    text = _TOP.format(timezone=toml_value(str(course.zone or "")), **texts)
    for lab, each in course.labs.items():
        parts = ",".join(map(lab_of(lab).part_name, each.parts)) or "all"
        text += _LAB.format(lab=lab, track=each.track, parts=parts)
        if lab in course.puzzle_points:
            text += f"puzzles = {course.puzzle_points[lab]}\n"
        if points := course.checkoff_points.get(lab):
            text += f"checkoff = {points}\n"
        elif lab in _CHECKOFF_LABS:
            text += "# checkoff = 40\n"
        if lab in course.includes_checkoff:
            text += (
                f"{INCLUDES_CHECKOFF} = {toml_value(course.includes_checkoff[lab])}\n"
            )
    return text
