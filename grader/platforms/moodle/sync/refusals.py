"""Detects the settings of an assignment under which a write would be harmful, or would
be silently ignored."""

from collections.abc import Iterator
from typing import Any


def required_changes(
    module: dict[str, Any], settings: dict[str, Any], sees_all_groups: bool
) -> Iterator[str]:
    """Yields an instruction for each such setting. The arguments are Moodle's
    descriptions of the course module and of the assignment."""
    if not sees_all_groups or "advancedgrading" not in module:
        yield "log in as an editing teacher who has access to all groups"
    if not settings["duedate"]:
        yield "enable the Due date"
    # A report would reopen the attempt, and earlier attempts cannot be read.
    if settings["maxattempts"] != 1 and settings["attemptreopenmethod"] != "none":
        yield "set Allowed attempts to 1"
    if settings["blindmarking"] and not settings["revealidentities"]:
        yield "turn off Anonymous submissions, or reveal the students' identities"
    if settings["markingworkflow"]:
        yield "turn off Use marking workflow"
    if settings.get("gradepenalty"):
        yield "turn off Grade penalties"
    if any(each["method"] for each in module.get("advancedgrading", ())):
        yield "set the Grading method to Simple direct grading"
    if settings["grade"] <= 0:  # a negative value is the ID of a scale
        yield "set the grade's Type to Point"
    plugins = {(each["subtype"], each["plugin"]) for each in settings["configs"]}
    if ("assignfeedback", "file") not in plugins:
        yield "enable the feedback type Feedback files"
