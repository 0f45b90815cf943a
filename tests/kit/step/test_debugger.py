"""Browser tests for the debugger, run in unpacked student packages."""

import re
from collections.abc import Iterator
from pathlib import Path

import pytest
from selenium.webdriver import Chrome, Keys
from selenium.webdriver.common.by import By

from handouts.tests.solved_package import make
from tests.kit.browser import clipped, set_viewport
from tests.kit.step.driver import Page, Unpack, serving
from tests.kit.step.student_edits import editing, in_message_handler
from tests.support import ROOT
from tests.thorough import is_thorough
from tests.verdicts.mutants import mutant
from tests.verdicts.workbench import SEED

pytestmark = pytest.mark.thorough

DEMOS = sorted(path.name for path in ROOT.glob("tests/scenarios/lab[234]-*.scenario"))
# Maps each mutant to a test that it fails. There are four mutants per lab.
FAILURES = {
    "lab2-register-no-write-back": "Register.GetPerformsWriteBack",
    "lab2-register-believes-itself": "Register.IsLinearizableUnderReordering",
    "lab2-masking-program-f-suffice": "Masking.ToleratesOneByzantineNode",
    "lab2-register-deletes-values-on-restart": (
        "Register.IsLinearizableWhileNodesCrash"
    ),
    "lab3-coordinator-believes-itself": "Store.NoLostWritesUnderCrashes",
    "lab3-coordinator-never-asks-again": "Store.RetransmitsLostMessages",
    "lab3-coordinator-no-read-repair": "ReadRepair.UpdatesStaleReplicas",
    "lab3-coordinator-put-acknowledged-before-it-is-stored": (
        "Store.SurvivesACrashAfterEachEffect"
    ),
    "lab4-sloppy-knows-owners-only": "SloppyStore.StaysWritableWhileOwnersAreDown",
    "lab4-handoff-never-looks": "SloppyStore.NoLostWritesUnderRandomFaults",
    "lab4-handoff-drops-what-it-sends": "Handoff.RepairsOwnersWithoutReads",
    "lab4-handoff-looks-once": "SloppyStore.NoLostWritesUnderRandomFaults",
}


@pytest.fixture
def page(chromium: Chrome, package: Unpack) -> Iterator[Page]:
    with serving(package("lab2"), "step") as link:
        yield Page(chromium, link)


def read_new_then_old_by_keyboard(page: Page) -> None:
    page.press("p1" + " " * 5 + "2")  # only n1 stores the value
    page.press("g1f2")
    page.press("l11")
    page.press("g3f2")


def read_new_then_old_by_mouse(page: Page) -> None:
    page.click("#node-1", "Put")
    page.click("#node-2", "version?")
    for message in ("version?", "version x", "version x", "store x"):
        page.click("#node-1", message)
    page.click("#node-1", "Get")
    page.click(".pending.get", "Finish")
    page.click("#node-1", "all")
    page.click("#node-3", "Get")
    page.click(".pending.get", "Finish")


@pytest.mark.parametrize(
    "design", ["solution", "tests/solutions/alternatives/lab2-list"]
)
def test_a_saved_run_with_an_expectation_passes_only_with_the_write_back(
    chromium: Chrome, package: Unpack, design: str
) -> None:
    """Follows "Break your own store" in lab 2's handout."""
    home = package("lab2")
    path = home / "starter/scenarios/my-run.scenario"
    replay = "scenario", f"SCENARIO={path}", "MONITORS=0"
    with editing(home, mutant.edited(mutant.load("lab2-register-no-write-back"))):
        with serving(home, "step", "MONITORS=0") as link:
            page = Page(chromium, link)
            read_new_then_old_by_keyboard(page)
            page.press("s\n")
        path.write_text(path.read_text() + "expect a\n")
        status, output = make(home, *replay)
        assert status != 0 and "expected a, but got nothing" in output, output
    with editing(home, {"register.c": (ROOT / design / "register.c").read_text()}):
        status, output = make(home, *replay)
        assert status == 0, output


@pytest.mark.parametrize("mouse", [False, True])
def test_exposes_the_missing_write_back(
    chromium: Chrome, package: Unpack, mouse: bool
) -> None:
    home = package("lab2")
    with serving(home, "step", "MONITORS=0") as link:
        page = Page(chromium, link)
        with editing(home, mutant.edited(mutant.load("lab2-register-no-write-back"))):
            page.click("header", "Rebuild")
        (read_new_then_old_by_mouse if mouse else read_new_then_old_by_keyboard)(page)
        assert page.texts(".result b")[:2] == ["nothing", '"a"']
        assert page.text(".broken") and page.step <= 20
        set_viewport(chromium, 1280, 2000)  # only visible rows are drawn
        page.press("uu")
        cited = set(re.findall(r"#\d+", page.text(".broken")))
        assert cited and cited <= set(re.findall(r"#\d+", page.text(".row, .gutter")))
        assert not re.search(r"kx|ncounter|noperations|client 0", page.text("main"))
        page.press("r")
        assert page.texts(".result b")[:2] == ['"a"', '"a"']
        assert page.text(".holds")


def test_vector_clocks_lose_a_value_that_dots_keep(
    chromium: Chrome, package: Unpack
) -> None:
    with serving(package("lab3"), "step", "PROGRAM=vclock") as link:
        page = Page(chromium, link)
        page.press("p1p1f1fg2f")
        assert page.texts(".result b") == ['"b"', "ok", "ok"]
        assert page.text(".limitation")
        page.click("header", "vclock")
        page.type("dvv\n")
        assert page.texts(".result b")[0] == '"a", "b" (2 siblings)'


@pytest.mark.parametrize("name", FAILURES if is_thorough() else list(FAILURES)[::4])
def test_a_saved_failure_fails_until_the_bug_is_fixed(
    chromium: Chrome, package: Unpack, name: str
) -> None:
    bug = mutant.load(name)
    home, test = package(bug.lab.id), f"T={FAILURES[name]}"
    replay = ("scenario", "SCENARIO=starter/scenarios/my-run.scenario")
    with editing(home, mutant.edited(bug)):
        assert make(home, f"test-{bug.lab.id}", test, f"SEED={SEED}")[0] != 0
        with serving(home, "step", test) as link:
            page = Page(chromium, link)
            assert page.text(".holds")
            page.press("s\n" + Keys.END)
            assert page.text(".broken")
        assert make(home, *replay)[0] != 0
    status, output = make(home, *replay)
    assert status == 0, output


def test_a_saved_scenario_runs_with_the_labs_tests(page: Page, package: Unpack) -> None:
    """No graded test uses this key, so the scenario alone decides the exit status."""
    home = package("lab2")
    is_rare = 'slice_equal(message->key, (struct slice){(const uint8_t *)"rare", 4})'
    with editing(home, in_message_handler(f"if ({is_rare}) *(volatile int *)8 = 1;")):
        page.press("rk\trare\np1fs\n")
        status, output = make(home, "test-lab2", f"SEED={SEED}", "CASE=1")
        assert status != 0 and " 0 failed" in output, output
        assert re.search(r"FAILED +starter/scenarios/my-run", output), output
    status, output = make(home, "test-lab2", f"SEED={SEED}", "CASE=1")
    assert status == 0 and re.search(r"ok +starter/scenarios/my-run", output), output


def test_opens_a_scenario_with_settings(chromium: Chrome, package: Unpack) -> None:
    home = package("lab2")
    (home / "starter/mine.scenario").write_bytes(
        b"lose message 1\r> Cluster nodes 3 # small\rcluster w 3\r"
        b"show put x a at 3\rcopy message 2 by 5\rget x\rexpect a\r"
    )
    with serving(home, "step", "SCENARIO=starter/mine.scenario") as link:
        page = Page(chromium, link)
        page.press(Keys.END)
        assert page.step == 2 and page.text("#notice, .broken") == ""
        assert page.text("#settings").endswith("3 nodes, N=3 R=2 W=3")
        page.press(Keys.LEFT)
        assert "n1 (lost), n2 (duplicated)" in page.text(".row")
        cross, request = (
            chromium.find_element(By.CSS_SELECTOR, f"#picture {part}").rect
            for part in (".cross", ".arrow.client")
        )
        assert cross["y"] > request["y"] + request["height"]


def test_one_click_sends_a_request_or_toggles_a_link(page: Page) -> None:
    page.press("kzoe\tcafé\tmilk")
    page.click("#node-1", "Put")
    page.press("f")
    page.reload()  # after a reload, the suggested key comes from the run
    page.click("#node-2", "Get")
    page.press("f")
    assert page.texts(".result b") == ['"milk"', "ok"] and "zoe" in page.text(".result")
    page.click("#node-1", "n3")
    assert page.texts(".links [aria-pressed=true]") == ["n3", "n1"]
    page.click("#node-3", "n1")
    assert page.texts(".links [aria-pressed=true], .fault") == []


def test_keeps_the_focus_and_announces_each_step(page: Page) -> None:
    page.press(Keys.TAB * 4 + Keys.ENTER)
    assert page.texts("#node-1 :focus") == ["Put"]
    page.press(Keys.DOWN + Keys.ENTER)
    assert page.step == 2 and page.texts(".message.selected :focus")
    assert re.match(r"Step 2\. n2 .*version\?", page.text("[role=status]"))
    page.press("n")  # delivers the last message
    assert page.texts("#cards:focus")

    page.browser.find_element(By.ID, "theme").send_keys("w")
    page.wait()
    assert page.step == 3
    page.browser.find_element(By.ID, "title").click()
    page.press("w")
    assert page.step == 4


def test_steps_through_the_warm_up(chromium: Chrome, package: Unpack) -> None:
    with serving(package("lab2"), "step", "PROGRAM=ping") as link:
        page = Page(chromium, link)
        page.press("g1  g1xr")
        assert page.step == 5 and page.text("#notice.error, .broken") == ""
        assert len(page.texts(".result")) == len(page.texts(".pending")) == 1


def test_keeps_branches_across_a_reload(page: Page) -> None:
    page.press("p1" + Keys.DOWN + "d")
    assert page.texts("#node-2 .message .count") == ["×2 "]
    page.click("footer", "Back")
    page.click("#node-2", "✕")
    assert page.texts("#node-2 .message") == []
    page.reload()
    page.press("b1")
    assert page.texts("#node-2 .message .count") == ["×2 "]


def test_rejects_a_client_name_that_starts_a_comment(page: Page) -> None:
    page.press("k#1\np1")
    assert page.step == 0 and "client's name" in page.text("#notice.error")


def test_retransmissions_share_a_card(page: Page) -> None:
    page.press("p1")
    assert page.text("#node-1 .timer").startswith("Retry timer")
    page.press("t1t1")
    page.click("#node-2", "version?")
    (card,) = page.texts("#node-2 .message")
    assert "×2" in card and "retransmission" in card


def test_highlights_only_the_last_change(page: Page) -> None:
    page.press("p1" + " " * 5)
    page.click("#node-2", "store x")
    assert page.texts("ins") == page.texts("#node-2 ins") != []
    page.click("#node-3", "store x")
    assert page.texts("ins") == page.texts("#node-3 ins") != []
    page.press(Keys.LEFT)
    assert page.texts("ins") == page.texts("#node-2 ins") != []


def test_shows_a_store_that_the_code_cannot_read(page: Page, package: Unpack) -> None:
    unfinished = in_message_handler("if (message->kind == MESSAGE_READ) return;")
    with editing(package("lab2"), unfinished):
        page.press("rp1f")
    assert "1.1" in page.text("#node-2 .store")


def test_fires_timers_and_passes_time(page: Page) -> None:
    page.press("p1")
    page.click("#node-1", "Fire")
    assert page.texts("#node-2 .message .count") == ["×2 "]
    page.press("w")
    assert page.texts(".pending")
    page.press("n")
    assert page.texts(".result b") == ["ok"]


def test_crashes_a_node_between_two_effects(page: Page) -> None:
    page.press("p1i")
    page.click("#dialog", "to n2  ✖")
    assert page.text("#node-1 .fault") == "down"
    assert page.texts("#node-2 .message") and not page.texts("#node-3 .message")
    page.press("c1")
    assert page.texts(".fault") == []


def test_a_refused_command_changes_nothing(page: Page) -> None:
    page.press("p1:")
    page.type("drop stored\n")
    assert "version?" in page.text("#dialog .error")
    page.press(Keys.ESCAPE + "f")
    assert page.step == 2 and page.texts(".result b") == ["ok"]


@pytest.mark.parametrize("code", ["*(volatile int *)8 = 1;", "for (;;) {}"])
def test_survives_broken_code(page: Page, package: Unpack, code: str) -> None:
    home = package("lab2")
    page.press("p1fg2f")
    with editing(home, in_message_handler("undeclared++;")):
        page.press("r" + Keys.LEFT)
        assert "undeclared" in page.text("#notice")
    broken = in_message_handler(f"if (message->kind == MESSAGE_STORED) {code}")
    with editing(home, broken):
        page.press("r")
        assert page.text(".broken") and page.step == 2
    page.press("r")
    assert page.texts(".result b") == ['"a"', "ok"]


def test_keys_values_and_output_stay_text(page: Page, package: Unpack) -> None:
    markup = "<img src=x>"
    with editing(package("lab2"), in_message_handler(f'puts("{markup}");')):
        page.press("rk")
    page.type(f'\t{markup}\t{markup} "#\n')
    page.press("p1")
    assert markup in page.text(".message") and page.texts("img") == []
    page.press("fh")
    assert page.text("#node-1 .store").count(markup) == 2
    assert f"prints: {markup}" in page.text(".row") and page.texts("img") == []


@pytest.mark.parametrize("demo", DEMOS)
def test_demos_fit_on_a_projector(
    chromium: Chrome, package: Unpack, demo: str, tmp_path: Path
) -> None:
    """Saves screenshots in pytest's temporary folder for manual inspection."""
    parts = "html, header, footer, #caption, #cards, .row, .message, .store, .controls"
    home = package(demo.split("-")[0])
    with serving(home, "step", f"SCENARIO=tests/scenarios/{demo}") as link:
        page = Page(chromium, link)
        captions = set()
        while page.texts("#forward:enabled"):
            captions.add(page.text("#caption"))
            page.press(Keys.PAGE_DOWN)
            assert page.text("#notice") == ""
            assert clipped(chromium, parts) == []
        assert len(captions) > 3 and "Paused" in page.text("#clock")
        for width, height in ((1280, 720), (1920, 1080)):
            set_viewport(chromium, width, height)
            for theme in ("Dark", "Light"):
                page.click("header", theme)
                chromium.save_screenshot(str(tmp_path / f"{width}-{theme}.png"))
                assert clipped(chromium, parts) == []
