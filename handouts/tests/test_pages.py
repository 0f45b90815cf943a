"""Checks that every generated page is readable on a phone and in dark mode.

A browser opens each page at three widths and in dark mode, and runs the checks in
page_checks.js.
"""

import os
import re
import subprocess
from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from pathlib import Path
from string import Template

import pytest
from selenium import webdriver

from grader.decisions.marks import CHECKOFF, Mark
from grader.report.pages import leaderboard, overview, similar_page
from grader.report.pages.failures_page import FailurePages
from grader.report.pages.student_page import student_page
from grader.results import file_store
from grader.results.report_fields import Field
from grader.scores.class_results import row, rows
from grader.scores.entries import LabResults, Row
from grader.tests.support.sample_results import REPORT, graded, lab_results, raced
from handouts import build
from handouts.tools import directives, quotes
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs
from labs.course.merged_source import whole
from labs.experiments.page import template_of, write_page
from tests.kit.browser import headless_chromium
from tests.support import ROOT

HANDOUTS = Path(__file__).resolve().parents[1]
TRACE_TOOL = Path(os.environ.get("TRACE_TOOL", ROOT / "build/judge/trace-tool"))
TRACE = ROOT / "tests/kit/trace/stale-get.jsonl"
CHECKS = Path(__file__).with_name("page_checks.js").read_text(encoding="utf-8")
WIDTHS = (360, 1000, 1366)
LABS = all_labs()

pytestmark = pytest.mark.xdist_group("browser")


@pytest.fixture(scope="module")
def browser() -> Iterator[webdriver.Chrome]:
    """Starts one headless browser for all tests."""
    with headless_chromium() as chrome:
        yield chrome


def page_problems(browser: webdriver.Chrome, page: Path) -> list[str]:
    """Returns one line for each layout or contrast problem in the page."""
    browser.get(page.as_uri())
    return open_page_problems(browser)


def open_page_problems(browser: webdriver.Chrome) -> list[str]:
    found = []
    # The layout does not depend on the colours, so one width is enough for dark mode.
    for mode, widths in (("light", WIDTHS), ("dark", WIDTHS[-1:])):
        scheme = {"name": "prefers-color-scheme", "value": mode}
        browser.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [scheme]})
        for width in widths:
            size = {"width": width, "height": 900}
            size |= {"deviceScaleFactor": 1, "mobile": False}
            browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", size)
            # Contrast does not depend on the width, so check it only once.
            problems = browser.execute_script(CHECKS, width == WIDTHS[-1])
            found += [f"{width} px, {mode}: {line}" for line in problems]
    return found


SESSION = """
```sh
make test-lab1 'T=Ring*'  # some of the tests
```
```console
$ make test-lab1
1 passed
```
"""
COPY = """
const copied = [];
Object.defineProperty(navigator, "clipboard", {
  value: { writeText: async (text) => copied.push(text) } });
for (const button of document.querySelectorAll("pre button")) button.click();
return copied;
"""


def test_copy_buttons_omit_prompts_and_comments(
    browser: webdriver.Chrome, tmp_path: Path
) -> None:
    browser.get(build.to_html(SESSION, tmp_path / "page.html").as_uri())
    copied = browser.execute_script(COPY)
    assert copied == ["make test-lab1 'T=Ring*'", "make test-lab1"]


REOPENS = """
const [fold, target, event] = arguments;
fold.open = false;
(target ?? window).dispatchEvent(new Event(event));
return fold.open;
"""


def test_links_and_printing_open_a_fold(
    browser: webdriver.Chrome, tmp_path: Path
) -> None:
    text = f"Call `md5`.\n{quotes.fold(LABS[0], 'hash.h md5')}"
    browser.get(build.to_html(text, tmp_path / "page.html").as_uri())
    fold = browser.find_element("css selector", "main details")
    link = browser.find_element("link text", "md5")
    assert not fold.get_property("open")
    link.click()
    assert fold.get_property("open")
    # Chromium opens a link's target itself, so test the page's handlers separately.
    for event in ("load", "hashchange", "click", "beforeprint"):
        target = link if event == "click" else None
        assert browser.execute_script(REOPENS, fold, target, event), event


IMAGES = ["![A ring](figures/{}.svg)", '<img alt="A ring" src="figures/{}.svg">']


@pytest.mark.parametrize("text", IMAGES)
def test_svg_is_embedded_as_an_img_element(
    browser: webdriver.Chrome, tmp_path: Path, text: str
) -> None:
    page = build.to_html(text.format("tiny-ring"), tmp_path / "page.html")
    browser.get(page.as_uri())
    shown = "return [...document.images].map(one => [one.alt, one.naturalWidth > 0])"
    assert browser.execute_script(shown) == [["A ring", True]]


@pytest.mark.parametrize("text", IMAGES)
def test_a_missing_image_fails_the_build(tmp_path: Path, text: str) -> None:
    with pytest.raises(directives.HandoutError, match="handouts/figures/lost.svg"):
        build.to_html(text.format("lost"), tmp_path / "page.html")


@pytest.mark.parametrize("lab", LABS, ids=lambda lab: lab.id)
def test_handouts(browser: webdriver.Chrome, tmp_path: Path, lab: Lab) -> None:
    page = build.to_html(directives.expand(lab), tmp_path / "page.html")
    assert page_problems(browser, page) == []


def test_guide(browser: webdriver.Chrome, tmp_path: Path) -> None:
    page = build.to_html(directives.expand_guide(LABS[0]), tmp_path / "guide.html")
    assert page_problems(browser, page) == []


def test_home_page_and_reference(browser: webdriver.Chrome, tmp_path: Path) -> None:
    assert build.main(["html", "--lab=lab2", f"--out={tmp_path}"]) == 0
    for name in ("index", "reference/index", "reference/register"):
        assert page_problems(browser, tmp_path / f"{name}.html") == []


def sample_values(page: str) -> dict[str, str]:
    """Returns a sample value for each placeholder in a figure page's template."""
    values = dict.fromkeys(Template(page).get_identifiers(), "12.5")
    for name in re.findall(r"<figure>\n\$(\w+)", page):
        values[name] = "<svg width='900' height='300'><text y='20'>keys</text></svg>"
    for head, name in re.findall(r"(<tr>(?:(?!<tr>).)*)<tbody>\n\$(\w+)", page, re.S):
        values[name] = f"<tr>{'<td class=paper>1,234.56</td>' * head.count('<th')}</tr>"
    for name in re.findall(r"</h2>\n\$(\w+)", page):
        values[name] = "<p class='verdict off'>Off by <b class=far>12 %</b>.</p>"
    return values


@pytest.mark.parametrize(
    "lab", [lab for lab in LABS if lab.has_figures], ids=lambda lab: lab.id
)
def test_figures(browser: webdriver.Chrome, tmp_path: Path, lab: Lab) -> None:
    text = template_of(lab.id)
    page = write_page(text, tmp_path / "index.html", sample_values(text))
    assert page_problems(browser, page) == []


def test_trace_viewer(browser: webdriver.Chrome, tmp_path: Path) -> None:
    if not TRACE_TOOL.exists():
        pytest.skip(f"{TRACE_TOOL} is not built")
    page = tmp_path / "run.html"
    subprocess.run([TRACE_TOOL, "page", TRACE, page], check=True)
    assert page_problems(browser, page) == []
    browser.find_element("id", "switch").click()
    browser.find_element("css selector", "#bars .bar").click()  # dims the other events
    assert browser.find_elements("css selector", ".row.dim")
    assert open_page_problems(browser) == []


def test_similar_submissions(browser: webdriver.Chrome, tmp_path: Path) -> None:
    copy = graded(LABS[0], name="A" * 60)
    copy.stored = file_store.save(tmp_path, {"ring.c": whole("ring.c").encode()})
    class_ = LabResults(LABS[0], [(copy, None)], folder=tmp_path)
    (found,) = similar_page.write(class_, rows([class_]), 0, tmp_path)
    assert found.to_review
    assert page_problems(browser, tmp_path / found.link) == []


@cache
def grader_pages() -> dict[str, str]:
    """Renders the grader's overview, student reports and leaderboard, using data that
    makes every page element appear."""
    lab = LABS[-1]
    example = (HANDOUTS / "examples/lab1-failure.txt").read_text(encoding="utf-8")
    report = (*REPORT, Field("calls", "", example))  # the example has long lines
    failed = graded(lab, {test.name: report for test in lab.tests[::3]}, kind="hang")
    refused = replace(graded(lab, name="Bo"), status="refused", note="no client.c")
    entries = [raced(lab, "Ada", 8.5, 7000, "a"), raced(lab, "A" * 60, 6.25, 7500, "b")]
    boards = leaderboard.rank([row(lab, result) for result in entries])
    (entry,) = row(lab, failed).entries
    upcoming = replace(entry, marks=(Mark(CHECKOFF, 40, 0, upcoming=True),))
    separate = replace(entry, separate_checkoff=True)
    stored = replace(failed, stored={"shop.c": ""})
    staff = FailurePages(lab_results(lab, stored), [row(lab, stored)], 0, Path())
    return {
        "failures": staff.page(stored),
        "before a check-off": student_page(Row(failed.student, (upcoming,))),
        "separate check-off": student_page(Row(failed.student, (separate,))),
        "two labs": student_page(Row(failed.student, (upcoming, separate))),
        "overview": overview.overview_page(
            [lab_results(lab, failed, refused)], ["Run make."]
        ),
        "report": student_page(row(lab, failed)),
        "refused": student_page(row(lab, refused)),
        "leaderboard": leaderboard.page(boards, [lab], codes=True),
    }


@pytest.mark.parametrize(
    "name",
    ["overview", "report", "refused", "leaderboard"]
    + ["failures", "before a check-off", "separate check-off", "two labs"],
)
def test_grades(browser: webdriver.Chrome, tmp_path: Path, name: str) -> None:
    page = tmp_path / "page.html"
    page.write_text(grader_pages()[name], encoding="utf-8")
    assert page_problems(browser, page) == []
