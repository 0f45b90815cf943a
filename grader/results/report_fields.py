"""The fields of a judge's failure report.

The judge chooses the labels and the indentation, in runner/output/report_layout.h. The
grader identifies a field only by its name.
"""

from collections.abc import Iterable, Sequence
from typing import NamedTuple

# The names that the grader uses. report_layout.h lists all of them.
EXPECTED, SEEN, WHERE = "expected", "seen", "where"
STORY, STORY_STEP = "story", "story_step"
LINK, AGAIN, PICTURE = "link", "again", "picture"
COMMANDS = (AGAIN, "fault_replay", "step", "debug")
TEXT_COLUMNS = 88  # the judge wraps the text of a field at this width


class Field(NamedTuple):
    name: str
    label: str  # includes its padding, and precedes the first line of the text
    text: str


def parse_fields(items: Iterable[Sequence[str]]) -> tuple[Field, ...]:
    """Converts JSON lists to fields. Raises TypeError if they are malformed."""
    return tuple(Field(*map(str, item)) for item in items)


def render(fields: Iterable[Field], message: str = "") -> str:
    """Returns the fields as the judge prints them, followed by `message`."""
    lines = (
        label + text.replace("\n", "\n" + " " * len(label)) + "\n"
        for _, label, text in fields
    )
    return "".join(lines) + message


def unwrapped(text: str) -> str:
    """Joins the lines that the judge wrapped, so that the text fits any width."""
    lines = text.split("\n")
    joined = lines[0]
    for previous, line in zip(lines, lines[1:]):
        word = line.partition(" ")[0]
        is_wrapped = word and TEXT_COLUMNS - len(word) <= len(previous) <= TEXT_COLUMNS
        joined += (" " if is_wrapped else "\n") + line
    return joined
