"""Moves the optional sections ("side trips") to the end of a self-study handout."""

import re

from handouts.tools.steps import SECTION
from labs.course.lab import Lab
from labs.course.short_path import side_trips

MARKER = "<!-- side-trip -->\n"  # for a section that is not a part
HEADING = "# Side trips {#side-trips}\n"
INTRODUCTION = """
You have finished the steps of this lab. The following sections are optional: no later
step depends on them, and you can come back to them at any time.
"""


def moved_to_end(lab: Lab, markdown: str) -> str:
    anchors = {part.anchor for part in side_trips(lab)}
    trips = []

    def move(section: re.Match[str]) -> str:
        if not lab.self_study or section[1] not in anchors and MARKER not in section[0]:
            return section[0]
        trips.append(f"# Side trip: {section[0].removeprefix('# ')}")
        return ""

    text = SECTION.sub(move, markdown)
    if trips:
        text = "\n".join([text, HEADING + INTRODUCTION, *trips])
    return text.replace(MARKER, "")


def path_of(markdown: str) -> str:
    """Returns the handout text before the optional sections, which must already have
    been moved to the end."""
    return markdown.partition(HEADING)[0]
