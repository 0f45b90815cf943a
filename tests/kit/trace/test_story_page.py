"""Tests the story view of the trace page in a browser."""

import json
import re
from pathlib import Path

import pytest
from selenium.webdriver import Chrome, Keys
from selenium.webdriver.common.by import By
from selenium.webdriver.remote.webelement import WebElement
from selenium.webdriver.support.wait import WebDriverWait

from tests.kit.browser import clipped, set_viewport
from tests.kit.trace.samples import HOSTILE, NO_WRITE_BACK, STALE_GET
from tests.kit.trace.tool import MakePage

Step = dict[str, object]
LONG = ('Client 1 puts "b" at node 2. Only node 3 receives it. ' * 4)[:190]
OVERLAPS = """
const boxes = [...document.querySelectorAll('#story :is(.label, .told)')]
  .map((e) => [e.textContent, e.getBoundingClientRect()]);
return boxes.flatMap(([one, a], i) => boxes.slice(0, i)
  .filter(([, b]) => Math.min(a.right, b.right) - Math.max(a.left, b.left) > 0.5
    && Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top) > 0.5)
  .map(([other]) => [one, other]));
"""


def step(events: list[int], text: str = LONG, **fields: object) -> Step:
    defaults = {"kind": "operation", "wrong": False, "node": None, "holds": []}
    return {**defaults, "text": text, "events": events, **fields}


# These steps refer to the events of stale-get.jsonl.
PUT = step([3, 22, 23, 24, 25, 27, 33], holds=[{"node": 1, "text": '"b"'}])
CUT = step([36, 37, 38, 39], kind="fault")
GET = step([40, 51, 52, 55])
WRONG = PUT | {"wrong": True}


def with_story(page: Path, steps: list[Step], sentence: str = LONG) -> Path:
    """Replaces the story in a page."""
    pattern = r'(?<=id="trace-links">)(.*?)(?=</script>)'
    before, links, after = re.split(pattern, page.read_text("utf-8"))
    story = {"sentence": sentence, "rule": sentence, "steps": steps}
    links = json.dumps(json.loads(links) | {"story": story}).replace("<", "\\u003c")
    page.write_text(before + links + after, "utf-8")
    return page


def load(browser: Chrome, page: Path, width: int = 1366) -> None:
    set_viewport(browser, width, 768)
    browser.get(page.as_uri())
    assert browser.get_log("browser") == []


def shown(browser: Chrome, selector: str) -> list[WebElement]:
    script = """return [...document.querySelectorAll(arguments[0])]
        .filter((e) => e.checkVisibility())"""
    return list(browser.execute_script(script, selector))


def texts(browser: Chrome, selector: str) -> list[str]:
    return [each.get_attribute("textContent") for each in shown(browser, selector)]


def is_on_screen(browser: Chrome, selector: str) -> bool:
    script = """const e = document.querySelector(arguments[0]);
        const { left, top, bottom } = e.getBoundingClientRect();
        return [top + 2, bottom - 2].every(
          (y) => e.contains(document.elementFromPoint(left + 9, y)))"""
    return bool(browser.execute_script(script, selector))


def test_opens_on_the_judges_story(chromium: Chrome, make_page: MakePage) -> None:
    load(chromium, make_page(NO_WRITE_BACK))
    assert texts(chromium, ".wrong .call") == ["get", '"b"']
    assert clipped(chromium, "#verdict, #story") == []
    assert chromium.execute_script(OVERLAPS) == []


def test_twelve_long_steps_fit(chromium: Chrome, make_page: MakePage) -> None:
    steps = [PUT, CUT, GET] * 3 + [PUT, WRONG, GET]
    load(chromium, with_story(make_page(STALE_GET), steps))
    assert len(shown(chromium, "#steps summary")) == 12
    assert clipped(chromium, "#verdict, #story, .told") == []
    assert chromium.execute_script(OVERLAPS) == []
    assert shown(chromium, "input, #scroller, .broken") == []


@pytest.mark.parametrize("width", [1366, 390])
def test_a_long_story_of_nine_nodes(
    chromium: Chrome, make_page: MakePage, width: int
) -> None:
    nodes = list(range(1, 10))
    page = make_page(STALE_GET.replace("[1, 2, 3]", str(nodes)))
    busy = step(list(range(3, 56)), holds=[{"node": n, "text": LONG} for n in nodes])
    load(chromium, with_story(page, [busy, CUT] * 10 + [WRONG] + [GET] * 15), width)
    assert chromium.execute_script(OVERLAPS) == []
    assert clipped(chromium, "#steps, .told, #lanes > *") == []
    if width == 390:
        assert is_on_screen(chromium, "#verdict")
        chromium.find_element(By.ID, "to-wrong").click()
    assert is_on_screen(chromium, ".wrong summary")


def test_the_diagram_matches_the_events(chromium: Chrome, make_page: MakePage) -> None:
    load(chromium, with_story(make_page(STALE_GET), [WRONG, CUT, GET]))
    assert texts(chromium, ".sketch .call") == ['put "b"', "ok", "get", "nothing"]
    assert texts(chromium, ".lost.rightward") == ['store "b"'] * 2
    assert texts(chromium, ".partition") == ["cut ↔ 2, 3"]

    def xs(selector: str, fraction: float = 0.5) -> list[float]:
        boxes = [each.rect for each in shown(chromium, selector)]
        return [box["x"] + fraction * box["width"] for box in boxes]

    n1, n2, n3 = (pytest.approx(x, abs=5) for x in xs("#lanes b"))
    assert xs(".message", 0) == [n1, n1, n2] and xs(".message", 1) == [n2, n3, n3]
    assert xs(".holds") == xs(".partition") == [n1]
    assert xs(".lifeline.cut") == [n1, n1]


def test_a_step_links_to_its_events(chromium: Chrome, make_page: MakePage) -> None:
    load(chromium, with_story(make_page(STALE_GET), [WRONG, CUT, GET]))
    assert shown(chromium, ".step-events a") == []
    shown(chromium, "#steps summary")[2].click()
    assert texts(chromium, ".step-events a") == ["#40", "#51", "#52", "#55"]
    shown(chromium, ".step-events a")[2].click()
    assert shown(chromium, "#filters") and not shown(chromium, "#story")
    assert is_on_screen(chromium, "[data-row='52'][aria-current]")
    chromium.back()
    WebDriverWait(chromium, 30).until(lambda _: shown(chromium, ".step-events a"))


def test_keyboard(chromium: Chrome, make_page: MakePage) -> None:
    def press(keys: str) -> None:
        chromium.switch_to.active_element.send_keys(keys)

    load(chromium, with_story(make_page(STALE_GET), [WRONG, CUT, GET]))
    press("fjk" + Keys.TAB + Keys.ENTER)
    assert texts(chromium, ".step-events a") == ["#36", "#37", "#38", "#39"]
    press(Keys.ESCAPE)
    assert shown(chromium, ".step-events a") == []
    press("s")
    chromium.find_element(By.ID, "theme").send_keys("s")  # not a shortcut there
    chromium.refresh()
    assert shown(chromium, "#scroller") and not shown(chromium, "#story")


def test_text_is_escaped(chromium: Chrome, make_page: MakePage) -> None:
    page = make_page(STALE_GET.replace('"value":"b"', f'"value":{json.dumps(HOSTILE)}'))
    steps = [PUT | {"text": HOSTILE, "holds": [{"node": 1, "text": HOSTILE}]}]
    load(chromium, with_story(page, steps, HOSTILE))
    for selector in ("#story-sentence", "#story-rule", ".told", ".holds", ".lost"):
        assert HOSTILE in texts(chromium, selector)[0]
    assert chromium.execute_script("return window.hacked") is None
    assert chromium.find_elements(By.TAG_NAME, "img") == []


def test_a_passing_run_has_no_story(chromium: Chrome, make_page: MakePage) -> None:
    load(chromium, make_page("\n".join(STALE_GET.splitlines()[:-1])))
    assert shown(chromium, "#scroller") and not shown(chromium, "#story, #switch")


def test_an_invalid_message_is_labelled(chromium: Chrome, make_page: MakePage) -> None:
    problem = 'a "store" message whose key is empty'
    events = [
        {"e": "open", "n": 1, "code": 0},
        {"e": "send", "n": 1, "to": 2, "m": 1, "kind": "?", "invalid": problem},
        {"e": "violation", "rule": "r", "text": "t", "at": 1},
    ]
    lines = [json.dumps({"i": i, "t": 0, **event}) for i, event in enumerate(events)]
    load(chromium, make_page("\n".join(['{"trace":1,"nodes":[1,2]}', *lines])))
    assert texts(chromium, ".sketch .message") == ["invalid"]
