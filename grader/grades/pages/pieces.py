"""Pieces of students' pages, each rendered once.

Most of a page is the same for many students: tests that were passed, and parts with
equal scores. The pieces are the macros of templates/pieces.html.
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache, lru_cache
from typing import Hashable

from markupsafe import Markup

from grader.grades.pages.templating import environment
from grader.grades.visibility import View, passed
from labs.course.lab import Lab, Part


@lru_cache(20_000)
def piece(name: str, *about: Hashable) -> Markup:
    macro = getattr(environment().get_template("pieces.html").module, name)
    return Markup(macro(*about))


@dataclass(frozen=True, eq=False)  # so that it is quickly found in a cache
class Section:
    """A part of a lab on all students' pages."""

    part: Part
    rows: slice  # its heading, its tests and their frame
    max: float


class Layout:
    """The rows of a lab's tests, part by part, as they are if all tests were passed."""

    def __init__(self, lab: Lab) -> None:
        self.sections: list[Section] = []
        self.html: list[str] = []
        self.points: list[float] = []  # of each row
        self.row: dict[int, int] = {}  # of each test, by its place in the lab
        for part in lab.parts:
            begin = self._add("")  # for the heading, which shows the student's score
            self._add('\n<div class="card">\n')
            for place, test in enumerate(passed(lab)):
                if test.part == part.id:
                    self.row[place] = self._add(piece("test", test, True), test.points)
            rows = slice(begin, self._add("\n</div>\n"))
            self.sections.append(Section(part, rows, sum(self.points[rows])))

    def _add(self, html: str, points: float = 0) -> int:
        self.html.append(html)
        self.points.append(points)
        return len(self.html) - 1

    def filled(self, seen: View, built: bool, id: str) -> tuple[list[Markup], Markup]:
        """A student's card for each part, and the tests. The ids of the headings begin
        with `id`."""
        html, points, cards = self.html.copy(), self.points.copy(), []
        for place, test in seen.others.items():
            row = self.row[place]
            html[row], points[row] = piece("test", test, built), test.points
        for section in self.sections:
            score = sum(points[section.rows])
            html[section.rows.start] = piece("part_heading", section, score, id)
            cards.append(piece("part_card", section, score))
        return cards, Markup("".join(html))


layout = cache(Layout)
