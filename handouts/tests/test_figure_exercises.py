"""Checks that the exercises on the figure pages and their answer keys correspond."""

import re

import pytest

from handouts.tools import directives, package
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs
from tests.support import ROOT

PLOTS = ROOT / "labs/experiments"
KEYS = ROOT / "grader/answers/figures.md"
EXERCISE = re.compile(r"<b>Exercise&nbsp;(\d+\.\d+)\.</b>")
KEY = re.compile(r"(?ms)^\*\*(\d+\.\d+) [^*]+\*\* (.*?)(?=\n\n|\Z)")


def one_line(text: str) -> str:
    return " ".join(text.split())


def keys() -> list[tuple[str, str]]:
    """Returns the number and the text of each key."""
    found = KEY.findall(KEYS.read_text("utf-8"))
    return [(number, one_line(text)) for number, text in found]


def test_every_exercise_has_exactly_one_key() -> None:
    exercises = []
    for path in sorted(PLOTS.glob("lab*")):
        text = path.read_text("utf-8")
        numbers = EXERCISE.findall(text)
        assert len(numbers) == text.count("Exercise"), f"{path.name}: missing number"
        assert all(path.name.startswith(f"lab{n.split('.')[0]}") for n in numbers)
        exercises += numbers
    assert exercises and len(set(exercises)) == len(exercises)
    assert sorted(number for number, _ in keys()) == sorted(exercises)


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_the_keys_are_not_handed_out(lab: Lab) -> None:
    paths = package.selected(lab)
    assert str(KEYS.relative_to(ROOT)) not in paths
    pages = [(ROOT / p).read_text("utf-8") for p in paths if "/experiments/" in p]
    text = one_line(" ".join([directives.expand(lab), *pages]))
    assert [number for number, key in keys() if key[:80] in text] == []
