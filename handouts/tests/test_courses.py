"""Tests the handouts and packages of courses that use only part of a lab."""

import re
import tomllib
from dataclasses import replace
from pathlib import Path

import pytest

from handouts import build
from handouts.tests.course_packages import shortcuts
from handouts.tools import directives, omitted_parts, package, steps
from labs.course import frozen, questions
from labs.course.lab import Lab, Test
from labs.course.lab_loader import all_labs, lab_of
from labs.course.syllabus import chosen, parse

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


@pytest.mark.parametrize("name", CHOICES)
def test_the_handout_has_the_parts_of_the_course(name: str, tmp_path: Path) -> None:
    lab: Lab = CHOICES[name]
    text = directives.expand(lab)
    with shortcuts():
        handout = build.to_html(text, tmp_path / "page.html", lab)
        guide = build.to_html(
            directives.expand_guide(lab), tmp_path / "guide.html", lab
        )
    build.check_links(lab, handout, guide)
    page = handout.read_text("utf-8")
    shown = re.findall(r'id="(part-\w)"[^>]*>\s*<h2>(?!Background)', page)
    assert shown == [part.anchor for part in lab.parts]
    assert "<!-- if" not in page and "<!-- end" not in page
    assert not re.findall(r"\b[Pp]arts? [A-Z]\b|PART=[A-Z]|\d\.\d+ p(?:oints)?\b", text)
    assert sum(map(int, re.findall(r"(?m)^# .*\((\d+) points?\)", text))) == 100


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_only_the_task_of_a_lecture_part_can_be_omitted(lab: Lab) -> None:
    source = directives.read(directives.text_of(lab))
    text = omitted_parts.shortened(replace(lab, origin=lab.path, parts=()), source)
    kept = {each[1]: each[0] for each in steps.SECTION.finditer(text)}
    for section in steps.SECTION.finditer(source):
        if "<!-- source: lecture -->" in section[0]:
            assert not re.search(r"Task|PART=|<!-- (write|check)", kept[section[1]])


def test_a_rebuilt_handout_shows_the_course_and_its_frozen_lab(tmp_path: Path) -> None:
    (tmp_path / "course.toml").write_text(
        'name = "CS <244b>"\npolicy = "Work alone."\n'
        '[lab1]\ntrack = "full"\ndue = 2030-09-30\ncheckoff = 40\n'
        'assignment = "https://example.edu"\nlate_credit = [90, 7.5]\n'
    )
    kit = lab_of("lab1")
    record, kept = frozen.freeze(kit, parse("full", "")), kit.of("public", "A")[0].name
    tests = {test for test in record.tests if test.part != "A"}
    tests |= {Test(kept, "A", "public", 7), Test("Since.Retired", "A", "public", 2)}
    asked = (replace(record.questions[0], title="Marmalade"),)
    record = replace(record, tests=frozenset(tests), questions=asked)
    (tmp_path / "grades/lab1").mkdir(parents=True)
    (tmp_path / "grades/lab1/frozen.toml").write_text(frozen.to_toml(record), "utf-8")

    assert build.main(["html", f"--course={tmp_path}", f"--out={tmp_path}"]) == 0

    page = " ".join((tmp_path / "lab1.html").read_text("utf-8").split())
    for text in ("CS &lt;244b&gt;", "Work alone.", "30 September 2030", "(9 points)"):
        assert text in page
    assert "partial credit: 90% on day 1, 7.5% on day 2." in page
    assert "check-off</a> is worth 40 points" in page
    lab, _ = build.of_course(kit, tmp_path)
    assert "Question 1: Marmalade" in questions.blank_file(lab)
    packaged = tomllib.loads(package.public_lab_toml(lab).decode())
    assert [t["points"] for t in packaged["test"] if t["part"] == "A"] == [7]
    assert packaged["part"][0]["hidden_points"] == 2 and "track" in packaged
