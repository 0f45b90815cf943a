"""Splits the text of a judge's failure report into its labelled fields."""

from __future__ import annotations

import re

STORY = "What happened"
STORY_STEPS_MAX = 12  # a longer story is only in the full report
# A field starts with a label. Further lines are indented.
_FIELD = re.compile(r"(?m)^  ([A-Z][a-z]+) +(.*(?:\n {12}.*)*)")
_STORY = re.compile(rf"(?m)^  {STORY} (\(.*\))((?:\n(?: +\d|   ).*)+)")
_STEP_START = re.compile(r"\n {1,4}(?=\d+\. )")
_STEP_NOTE = re.compile(r"\n {9}.*")  # output of the student's code


def fields_of(message: str) -> dict[str, str]:
    found: dict[str, str] = {}
    for label, text in _FIELD.findall(message):
        found.setdefault(label, text.replace("\n" + " " * 12, "\n"))
    if story := _STORY.search(message):
        # Undo the terminal's line wrapping, so that the steps fit any width.
        wrapped = _STEP_START.split(_STEP_NOTE.sub("", story[2]))[1:]
        steps = [" ".join(step.split()) for step in wrapped]
        if 0 < len(steps) <= STORY_STEPS_MAX:
            found[STORY] = "\n".join([*steps, story[1]])
    return found
