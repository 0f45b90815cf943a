"""Checks that the calendars in grader/teaching.md match the recommended courses."""

from __future__ import annotations

import re
from dataclasses import dataclass

import pytest

from labs.course import course_file
from labs.course.lab import ROOT

WEEKS = {"Two weeks": 2, "Six weeks": 6, "Ten weeks": 10, "A long project": 14}


@dataclass(frozen=True)
class Row:
    weeks: list[int]
    demos: list[str]  # the IDs of the labs that the demos introduce
    due: dict[str, list[str]]  # the parts of each lab
    commands: list[str]
    check_offs: list[str]


def sections(page: str, level: str) -> dict[str, str]:
    """Returns a page's sections, keyed by the part of their title before any colon."""
    text = (ROOT / "grader" / page).read_text("utf-8")
    return dict(re.findall(rf"(?ms)^{level} ([^:\n]+)(.*?)(?=^##|\Z)", text))


def parse(line: str) -> Row:
    weeks, demos, due, commands, check_offs = line.split("|")[1:-1]
    return Row(
        [int(week) for week in re.findall(r"\d+", weeks)],
        [f"lab{number}" for number in re.findall(r"\d", demos)],
        {
            f"lab{number}": re.findall("[a-z]+", parts)
            for number, parts in re.findall(r"lab (\d)([^;]*)", due)
        },
        re.findall("`(.*?)`", commands),
        [f"lab{number}" for number in re.findall(r"\d", check_offs)],
    )


def calendar(course: str) -> list[Row]:
    text = sections("teaching.md", "###")[course]
    return [parse(line) for line in re.findall(r"(?m)^\| \d.*", text)]


def parts_of(course: str) -> dict[str, list[str]]:
    (name,) = re.findall(r"--course (\S+)", sections("courses.md", "##")[course])
    labs = course_file.recommended()[name].chosen_labs()
    return {lab.id: [part.name for part in lab.parts] for lab in labs}


def test_every_course_has_a_calendar() -> None:
    assert len(course_file.recommended()) == len(WEEKS)


@pytest.mark.parametrize("course", WEEKS)
def test_every_part_is_due_once_and_in_order(course: str) -> None:
    due: dict[str, list[str]] = {}
    for row in calendar(course):
        for lab, parts in row.due.items():
            due.setdefault(lab, []).extend(parts)
    assert due == parts_of(course)


@pytest.mark.parametrize("course", WEEKS)
def test_the_checkpoints_test_the_parts_that_are_due(course: str) -> None:
    last = {lab: parts[-1] for lab, parts in parts_of(course).items()}
    for row in calendar(course):
        assert row.commands == [
            f"make test-{lab}" + ("" if last[lab] in parts else f" PART={parts[-1]}")
            for lab, parts in row.due.items()
        ]


@pytest.mark.parametrize("course", WEEKS)
def test_demos_precede_a_lab_and_check_offs_follow_it(course: str) -> None:
    rows = calendar(course)
    assert [w for row in rows for w in row.weeks] == [*range(1, WEEKS[course] + 1)]
    shown: list[str] = []
    collected: list[str] = []
    for row in rows:
        shown += row.demos
        assert set(row.due) <= set(shown)
        assert set(row.check_offs) <= set(collected)
        collected += [lab for lab in row.due if f"make test-{lab}" in row.commands]
