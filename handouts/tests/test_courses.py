"""Tests the handouts and packages of courses that use only part of a lab."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path

import pytest

from handouts import build
from handouts.tools import directives, package
from labs.course.lab import Lab, all_labs
from labs.course.syllabus import chosen, parse

HANDOUTS = Path(__file__).resolve().parents[1]
ROOT = HANDOUTS.parent
CHOICES = {
    f"{lab.id}-{track}-{parts or 'all'}": chosen(lab, parse(track, parts))
    for lab in all_labs()
    for track, parts in (("core", ""), ("full", "A"))
}


@pytest.mark.parametrize("name", CHOICES)
def test_nothing_leaks(name: str) -> None:
    """The package may contain code that the course provides, but no other solution
    code."""
    lab = CHOICES[name]
    content = {path: package.read(lab, path) for path in package.selected(lab)}
    package.check_nothing_leaks(lab, content | package.starters(lab))


@pytest.fixture(scope="module")
def page_of(tmp_path_factory):
    """Caches the HTML conversions, because several courses share the same guide."""
    return cache(
        lambda text: build.to_html(text, tmp_path_factory.mktemp("page") / "page.html")
    )


@pytest.mark.parametrize("name", CHOICES)
def test_the_handout_has_the_parts_of_the_course(name: str, page_of) -> None:
    lab: Lab = CHOICES[name]
    handout = page_of(directives.expand(lab))
    build.check_links(lab, handout, page_of(directives.expand_guide(lab)))
    page = handout.read_text("utf-8")
    shown = re.findall(r'id="(part-\w)"', page)
    assert shown == [part.anchor for part in lab.parts]
    assert "<!-- if" not in page and "<!-- end" not in page
