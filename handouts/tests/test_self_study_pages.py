"""Tests the documents of a self-study folder."""

import re
from pathlib import Path
from posixpath import normpath

import pytest

from handouts import build
from handouts.tests.course_packages import self_study_folder
from handouts.tests.documents import from_html, from_markdown
from handouts.tests.links import dead_links
from handouts.tools import directives, home_page, package, tour
from handouts.tools.errors import HandoutError
from labs.course import questions, short_path
from labs.course.lab import ROOT

LABS = build.self_study_labs()
# An instructor's own lab has no tour, and need not have figures or model answers.
KIT_LABS = [lab for lab in LABS if lab.id in short_path.PATH]
CLASS_WORDS = re.compile(
    r"\b(points\b(?! (to|into|out)\b)|penalt|(hidden|public) (test|seq|work)|upload"
    r"|(un)?grad(e|ing)|check-?off|instructor|student|classmate|leaderboard|lecture"
    r"|hand-?in\b|submit\b|submission|full marks|rubric)",
    re.IGNORECASE,
)
READERS = {".html": from_html, ".md": from_markdown}


@pytest.fixture
def folder() -> Path:
    return self_study_folder()


def test_no_document_assumes_a_class(folder: Path) -> None:
    patterns = "README.md", "tests/nemesis/*", "handouts/**/*.*", "starter/*.md"
    paths = (path for pattern in patterns for path in folder.glob(pattern))
    texts = {path: path.read_text("utf-8") for path in paths}
    for lab in LABS:
        for path in lab.root.glob(f"labs/experiments/{lab.id}*.html"):
            texts[path] = directives.fill_file(lab, path)
    found = [
        f"{path.name}: {word[0]!r} in: {paragraph}"
        for path, text in texts.items()
        if path.suffix in READERS
        for paragraph in READERS[path.suffix](path.name, text).paragraphs
        if (word := CLASS_WORDS.search(paragraph))
    ]
    assert not found, "\n".join(found)


def test_the_pages_link_to_each_other(folder: Path) -> None:
    assert dead_links(folder / "handouts") == []
    home = (folder / "handouts/index.html").read_text("utf-8")
    assert home.count("<img") == 2
    for number, lab in enumerate(KIT_LABS):
        page = (folder / f"handouts/{lab.id}.html").read_text("utf-8")
        assert f'href="{lab.id}.html"' in home
        for target in ("index.html", f"{lab.id}-answers.html", directives.PAPER):
            assert f'href="{target}"' in page
        following = [each.id for each in LABS[number + 1 :]]
        assert re.findall(r'href="(\w+).html" rel="next"', page) == following[:1]


def test_the_readme_has_the_hours_of_the_handouts() -> None:
    readme = (ROOT / "README.md").read_text("utf-8")
    hours = [directives.hours_of(lab, "") for lab in KIT_LABS]
    rows = re.findall(r"(?m)^\| \[\d .*\| (.*) \|$", readme)
    assert [f"{row} hours" for row in rows] == hours
    assert f"Self-study takes {home_page.short_path_hours(KIT_LABS)}," in readme
    assert f"In {hours[-1]}, you will build the shop" in readme


def test_the_tour_comes_with_the_reference(folder: Path) -> None:
    sources = package.reference_sources(LABS[0])
    names = {*sources, *(name for lab in LABS for name in package.selected(lab))}
    text = sources["labs/solution/README.md"].decode()
    assert not CLASS_WORDS.search(text)
    links = [target for _, target in tour.LINK_DEFINITION.findall(text)]
    assert links and {normpath(f"labs/solution/{each}") for each in links} <= names
    for lab in KIT_LABS:
        page = (folder / f"handouts/{lab.id}.html").read_text("utf-8")
        assert f'href="{tour.link(lab.id)}"' in page


def test_a_class_package_with_the_tour_is_refused(folder: Path) -> None:
    page = (folder / "handouts" / tour.PAGE).read_bytes()
    for content in ({"a.html": page}, {"a.md": tour.readme().encode()}):
        with pytest.raises(HandoutError, match="the solution's tour"):
            package.check_nothing_leaks(LABS[0], content)


def test_each_question_and_figure_exercise_has_an_answer(folder: Path) -> None:
    for lab in KIT_LABS:
        page = (folder / f"handouts/{lab.id}-answers.html").read_text("utf-8")
        text = " ".join(from_html("", page).paragraphs)
        assert text.count("Model answer.") == len(questions.assigned(lab))
        assert "Exam questions" not in text
        plots = directives.fill_file(
            lab, lab.root / f"labs/experiments/{lab.id}-page.html"
        )
        exercises = re.findall(r"Exercise&nbsp;(\d+\.\d+)", plots)
        assert sorted(re.findall(r"<strong>(\d+\.\d+)\s", page)) == sorted(exercises)
