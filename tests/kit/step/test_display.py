"""Tests that the debugger page describes the run accurately and stays usable."""

from collections.abc import Iterator

import pytest
from selenium.webdriver import Chrome, Keys
from selenium.webdriver.common.by import By
from selenium.webdriver.support.wait import WebDriverWait

from tests.kit.browser import clipped, set_viewport
from tests.kit.step.driver import Page, Unpack, serving
from tests.kit.step.student_edits import editing, in_message_handler
from tests.verdicts.mutants import mutant


@pytest.fixture
def page(chromium: Chrome, package: Unpack) -> Iterator[Page]:
    with serving(package("lab2"), "step") as link:
        yield Page(chromium, link)


@pytest.fixture
def dynamo(chromium: Chrome, package: Unpack) -> Iterator[Page]:
    with serving(package("lab4"), "step") as link:
        yield Page(chromium, link)


def test_a_double_click_acts_once(page: Page) -> None:
    page.press("p1g1p1g1p1")
    buttons = ["#node-2 .drop", "#node-2 .deliver", "#node-3 .duplicate", "#get-2"]
    for selector in (*buttons, "#power-3", "#link-1-2", ".pending button"):
        before = page.step
        page.double_click(selector)
        assert page.step == before + 1, selector
    page.press("c")
    before = page.step
    page.double_click("dialog .menu button")  # the second click lands on the diagram
    assert page.step == before + 1
    page.double_click("#back")  # this button stays in place
    assert page.step == before - 1


def test_a_reload_after_a_failed_build_loses_nothing(
    page: Page, package: Unpack
) -> None:
    home = package("lab2")
    page.press("p1fg2f")
    with editing(home, in_message_handler("undeclared++;")):
        page.press("r")
        page.reload()
        assert page.texts(".result b") == ['"a"', "ok"]
        assert "undeclared" in page.text("#notice")
        page.click("#node-1", "Put")
        assert "undeclared" in page.text("#notice") and page.step == 4
        page.press("s\n")
        assert "# expect a" in (home / "starter/scenarios/my-run.scenario").read_text()

        # A new tab has no cached run to fall back on, so nothing runs while the build
        # is broken.
        first_tab, link = page.browser.current_window_handle, page.browser.current_url
        page.browser.switch_to.new_window()
        other = Page(page.browser, link)
        other.press("p1 w" + Keys.END)
        assert "undeclared" in other.text("#notice") and other.text("#title")
    other.click("header", "Rebuild")
    other.press("p1f")
    assert other.texts(".result b") == ["ok"]
    page.browser.close()
    page.browser.switch_to.window(first_tab)


def test_shows_the_replicas_of_a_key_before_its_first_request(dynamo: Page) -> None:
    def replicas(key: str) -> list[str]:
        cards = zip(dynamo.texts("#nodes h2"), dynamo.texts(".store h3"))
        return [node for node, line in cards if line == f"Replica of {key}"]

    assert len(replicas("x")) == 3
    dynamo.press("k\tcafé\n")
    predicted = WebDriverWait(dynamo.browser, 60).until(lambda _: replicas("café"))
    dynamo.press("p1n")
    cards = zip(dynamo.texts("#nodes h2"), dynamo.texts(".store"))
    assert [node for node, store in cards if "café = " in store] == predicted


def test_reports_a_stale_read_and_a_successful_verification(dynamo: Page) -> None:
    dynamo.command("cut 1 2 from 3 4 5")
    dynamo.press("p5fg1f")
    assert "sloppy quorums" in dynamo.text(".limitation")
    assert "heal and verify" in dynamo.text("#verdict")
    dynamo.click("#now", "Heal and verify")
    assert "Healed and verified" in dynamo.text(".holds")
    assert "heal and verify" not in dynamo.text("#verdict")


@pytest.mark.parametrize("monitors", ["1", "0"])
def test_the_stores_stay_visible_after_a_violation(
    chromium: Chrome, package: Unpack, monitors: str
) -> None:
    home = package("lab2")
    bug = mutant.edited(mutant.load("lab2-register-no-write-back"))
    with editing(home, bug), serving(home, "step", f"MONITORS={monitors}") as link:
        page = Page(chromium, link)
        page.press("p1" + " " * 5 + "2g1f2" + ("l11g3f2" if monitors == "0" else ""))
        assert page.text(".broken") and "fix your code" in page.text("#advice")
        assert bool(page.texts("#cards button:enabled")) == (monitors == "0")
        for width in (1024, 1366):
            set_viewport(chromium, width, 768)
            cards = chromium.find_element(By.ID, "cards").rect
            for part in chromium.find_elements(By.CSS_SELECTOR, ".store, .timer"):
                assert (
                    part.rect["y"] + part.rect["height"] < cards["y"] + cards["height"]
                )


@pytest.mark.parametrize("width", [360, 1366])
def test_a_card_shows_the_suspected_peers(dynamo: Page, width: int) -> None:
    assert "suspects" not in dynamo.text("#cards")
    for line in ("crash 1 4", "put cart milk at 3", "run 500"):
        dynamo.command(line)
    set_viewport(dynamo.browser, width, 768)
    assert "suspects=1 4" in dynamo.texts("#cards ins")
    assert not clipped(dynamo.browser, "#cards ins")


def test_shows_keys_and_values_as_they_were_typed(dynamo: Page) -> None:
    dynamo.press("k")
    dynamo.type(f"Zoë\t{'ö' * 35}\t€{'é' * 21}\n")
    dynamo.press("p1")
    dynamo.click("#nodes", "✕")
    text = dynamo.text("#cards, .row")
    assert "Zoë" in text and f"€{'é' * 18}..." in text and "\\x" not in text
    assert "(lost)" in dynamo.texts(".row")[-1] and "number=" not in text
    dynamo.press("f")
    dynamo.browser.get(dynamo.browser.current_url)  # clears the fields
    dynamo.wait()
    dynamo.press("g2f")  # the trace has only the first 60 bytes of the key
    assert dynamo.texts(".result b")[0] == f'"€{"é" * 21}"'


@pytest.mark.parametrize("width", [360, 1024, 1366])
def test_five_nodes_fit_the_window(dynamo: Page, width: int) -> None:
    dynamo.press("p1c5")
    set_viewport(dynamo.browser, width, 768)
    assert clipped(dynamo.browser, "header, footer, #now, #cards, .controls") == []
    buttons = dynamo.browser.find_elements(By.CSS_SELECTOR, ".timer button, #put-1")
    assert len({button.rect["height"] for button in buttons}) == 1  # none has wrapped
