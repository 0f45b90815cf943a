"""Tests rendering, filtering and navigation of the trace page in a browser."""

import json
import re
import struct
from collections import Counter
from pathlib import Path

import pytest
from selenium.webdriver import Chrome, Keys
from selenium.webdriver.common.by import By

from tests.kit.browser import clipped
from tests.kit.trace.page import Page
from tests.kit.trace.samples import (
    FIGURES,
    HOSTILE,
    NO_WRITE_BACK,
    STALE_GET,
    busy_trace,
    long_failing_trace,
)
from tests.kit.trace.tool import HERE, MakePage, events_of, run_tool
from tests.support import ROOT

SAMPLES = [HERE / "stale-get.jsonl", FIGURES / "lab2-no-write-back.jsonl"]


@pytest.fixture
def small(chromium: Chrome, make_page: MakePage) -> Page:
    """Opens the stale-get trace in a window that is tall enough to show all events."""
    page = Page(chromium, make_page(STALE_GET), height=1900)
    page.view("all")
    page.press(Keys.ESCAPE)
    return page


def past_of(events: list[dict[str, object]], last: int) -> set[int]:
    """Computes an event's causal history independently of trace-tool."""
    causes: dict[int, set[int]] = {}
    latest: dict[str, int] = {}
    sends: dict[object, int] = {}
    steps: dict[tuple[str, object], int] = {}
    for i, event in enumerate(events):
        kind, causes[i] = event["e"], set()
        if kind in ("invoke", "return", "abandon"):
            process: str | None = f"client {event['client']}"
        elif kind == "violation":
            process = None
        else:
            process = f"n{event['n']}" if "n" in event else None
        if process:
            if process in latest:
                causes[i].add(latest[process])
            latest[process] = i
        if kind == "send":
            sends[event["m"]] = i
        elif kind == "copy":
            sends[event["m"]] = sends[event["of"]]
        if kind in ("recv", "lose", "copy"):
            causes[i].add(sends[event["m"]])
        if kind in ("invoke", "reply"):
            steps[str(kind), event["op"]] = i
        if kind in ("request", "return"):
            before = "invoke" if kind == "request" else "reply"
            causes[i].add(steps[before, event["op"]])
    past, left = {last}, [last]
    while left:
        new = causes[left.pop()] - past
        past |= new
        left.extend(new)
    return past


def test_draws_every_event(small: Page) -> None:
    kinds = Counter(str(event["e"]) for event in events_of(STALE_GET))
    messages = kinds["send"] + kinds["copy"]
    assert small.count("[data-message]") == messages
    assert small.count("[data-message] .arrow") == messages
    assert small.count("[data-message][data-end=lost] .cross") >= kinds["lose"]
    assert small.count("[data-message][data-end=lost]") == kinds["lose"]
    assert small.count("[data-message][data-end=received]") == kinds["recv"]
    assert small.count("[data-copy=yes] .arrow.copy") == kinds["copy"]
    assert small.count("#bars .bar") == kinds["invoke"]
    assert small.count("[data-violation]") == kinds["violation"] == 1
    assert small.rows() == list(range(len(events_of(STALE_GET))))
    assert small.console_is_clean()


def test_marks_the_violation_and_its_operations(small: Page) -> None:
    assert small.values("#bars .bar.involved", "data-op") == ["0", "1"]
    assert "had been acknowledged before" in small.text(".broken")
    assert '"stored" from 1 node (W=2): n1 (1.1)' in small.text(".broken")
    assert "ended before" in small.text("svg .breach-text")
    assert "Register.Reads" in small.text(".row.violation")
    assert small.console_is_clean()


def test_shows_the_test_and_its_configuration(small: Page) -> None:
    assert "ReadsSeeTheLastAcknowledgedWrite, seed 0x2a" in small.browser.title
    assert small.text("#setup") == "register on 3 nodes, N=3, R=2, W=2"
    assert small.count("#handout:not([hidden]), #owner:not([hidden])") == 0


def test_shades_a_node_that_is_cut_off(small: Page) -> None:
    assert small.text("#bands .band.cut") == "cut off from n2, n3"
    assert small.count("#bands .band") == 1


def test_a_click_shows_what_led_to_an_event(small: Page) -> None:
    events = events_of(STALE_GET)
    reply = max(i for i, event in enumerate(events) if event["e"] == "reply")
    small.browser.find_element(By.CSS_SELECTOR, f"[data-row='{reply}']").click()
    past = past_of(events, reply)
    assert 10 < len(past) < len(events) - 10
    assert small.undimmed_rows() == past
    assert small.values("[aria-current]", "data-row") == [str(reply)]
    assert small.text("#details h2").startswith(f"#{reply} at 12.8 ms, n3: replies")
    small.press(Keys.ESCAPE)
    assert len(small.undimmed_rows()) == len(events)


def test_a_click_on_a_bar_shows_its_operation(small: Page) -> None:
    events = events_of(STALE_GET)
    small.browser.find_element(By.CSS_SELECTOR, ".bar[data-op='1']").click()
    first = next(i for i, e in enumerate(events) if e["e"] == "invoke" and e["op"] == 1)
    assert small.undimmed_rows() == set(range(first, len(events) - 1))
    assert small.count("#bars .bar.chosen") == 1


def test_keys_step_and_find_the_violation(small: Page) -> None:
    events = events_of(STALE_GET)
    small.press("f")
    answer = premature_reply(small, events)
    assert small.values("[aria-current]", "data-row") == [str(answer)]
    assert len(small.undimmed_rows()) == len(events)  # no event is dimmed
    small.press(Keys.ESCAPE + "jjj")
    assert small.values("[aria-current]", "data-row") == ["2"]
    small.press("k")
    assert small.values("[aria-current]", "data-row") == ["1"]
    assert small.console_is_clean()


def test_shows_what_a_store_holds(small: Page) -> None:
    events = events_of(STALE_GET)
    put = next(i for i, event in enumerate(events) if event["e"] == "put")
    small.browser.find_element(By.CSS_SELECTOR, f"[data-row='{put - 1}']").click()
    assert "n1's store is empty" in small.text("#details")
    small.browser.find_element(By.CSS_SELECTOR, f"[data-row='{put}']").click()
    assert 'x = [1, 1, "b"]' in small.text("#details")


def test_stored_version_sets_are_decoded(chromium: Chrome, make_page: MakePage) -> None:
    number = struct.Struct(">I").pack

    def part(data: bytes) -> bytes:
        return number(len(data)) + data

    clock = number(1) + struct.pack(">IQQ", 3, 7, 99)
    siblings = number(1) + part(clock) + part(b"milk")
    dotted = part(clock) + number(1) + struct.pack(">IQ", 3, 7) + part(b"milk")
    put = '{"e":"put","i":%d,"t":0,"n":1,"key":"%s","value":"%s"}'
    lines = [
        put % (i, key, "".join(f"\\\\x{byte:02x}" for byte in value))
        for i, (key, value) in enumerate({"a": siblings, "b": dotted}.items())
    ]
    page = Page(chromium, make_page("\n".join(['{"trace":1,"nodes":[1]}', *lines])))
    assert 'a = <3:7> "milk"' in page.text("[data-row='0']")
    assert 'b = (3, 7) "milk" of <3:7>' in page.text("[data-row='1']")


def test_a_crash_discards_unsynced_writes(
    chromium: Chrome, make_page: MakePage
) -> None:
    trace = '{"trace":1,"nodes":[1]}\n' + "\n".join(
        '{"i":%d,"t":0,"n":1,%s}' % line
        for line in enumerate(
            [
                '"e":"put","key":"a","value":"old"',
                '"e":"sync"',
                '"e":"put","key":"a","value":"new"',
                '"e":"put","key":"b","value":"kept?"',
                '"e":"crash","lost":1',
                '"e":"open","code":0',
            ]
        )
    )
    page = Page(chromium, make_page(trace))
    page.press("jjjj")
    assert 'b = "kept?"' in page.text("#details")
    page.press("jj")
    assert 'a = "new"' in page.text("#details")
    assert "b =" not in page.text("#details")
    assert page.text("#bands .band.down") == "down"


def test_filters(chromium: Chrome, make_page: MakePage) -> None:
    trace = busy_trace(120)
    events = events_of(trace)
    page = Page(chromium, make_page(trace), height=3000)
    everything = page.rows()
    assert everything == list(range(len(events)))

    page.tick("kinds", "version?")
    asked = {event["m"] for event in events if event.get("kind") == "version?"}
    copies = {e["m"] for e in events if e["e"] == "copy" and e["of"] in asked}
    assert page.rows() == [
        i for i, event in enumerate(events) if event.get("m") not in asked | copies
    ]
    assert not {int(m) for m in page.values("[data-message]", "data-message")} & asked
    page.tick("kinds", "version?")

    page.tick("nodes", "n2")
    hidden = [i for i in everything if i not in page.rows()]
    assert {events[i]["e"] for i in hidden} >= {"recv", "send", "open"}
    assert all(events[i].get("n", 2) == 2 for i in hidden if events[i]["e"] != "lose")
    assert "n2" not in page.text("#heads")
    page.tick("nodes", "n2")

    page.tick("groups", "timers")
    shown = {events[i]["e"] for i in page.rows()}
    assert not shown & {"timer", "fire", "cancel"}
    page.tick("groups", "timers")

    page.run(
        "const s = document.getElementById('key'); s.value = '=x';"
        "s.dispatchEvent(new Event('change'))"
    )
    about_x = [events[i] for i in page.rows()]
    assert {e["key"] for e in about_x if e["e"] in ("invoke", "send")} == {"x"}
    assert {e["key"] for e in events if e["e"] == "put"} >= {"kx", "ky"}
    assert not any(e["e"] == "put" and e["key"] == "ky" for e in about_x)
    assert sum(e["e"] == "invoke" for e in about_x) == page.count("#bars .bar")
    assert sum(e["e"] == "send" for e in about_x) == sum(
        e["e"] == "send" and e["key"] == "x" for e in events
    )
    assert page.console_is_clean()


def test_shows_only_the_broken_operations(
    chromium: Chrome, make_page: MakePage
) -> None:
    trace = long_failing_trace()
    events = events_of(trace)
    broken = next(event["ops"] for event in events if event["e"] == "violation")
    assert isinstance(broken, list)
    page = Page(chromium, make_page(trace), height=4000)
    page.tick("groups", "faults")
    about = [events[i] for i in page.rows()]
    assert len(about) < 200
    assert {e["op"] for e in about if "op" in e} == set(broken)
    assert {e["e"] for e in about} >= {"invoke", "send", "recv", "put", "return"}
    assert page.values("#bars .bar", "data-op") == [str(op) for op in broken]
    assert page.count(".row.gap") > 0


def premature_reply(page: Page, events: list[dict[str, object]]) -> int:
    """Returns the index of the first reply that was sent without a quorum."""
    wrong = page.values("[data-evidence]:has(.few)", "data-evidence")[0]
    return next(
        i for i, e in enumerate(events) if e["e"] == "reply" and e["op"] == int(wrong)
    )


def test_opens_at_the_operation_that_broke_the_rule(
    chromium: Chrome, make_page: MakePage
) -> None:
    for file in SAMPLES:
        trace = file.read_text(encoding="utf-8")
        events = events_of(trace)
        page = Page(chromium, make_page(trace), height=800)
        answer = premature_reply(page, events)
        assert page.is_in_view(f"[data-row='{answer}']"), file
        assert page.run("return document.getElementById('only').checked")
        assert page.count(".dim") == 0
        broken = next(e["ops"] for e in events if e["e"] == "violation")
        assert isinstance(broken, list)
        about = [events[i] for i in page.rows()]
        assert {e["op"] for e in about if "op" in e} <= set(broken)
        some = page.rows()

        # "Show it" returns to the failure from any view and scroll position.
        page.view("all")
        assert len(events) == int(page.text("#shown").split()[0])
        page.run("document.getElementById('scroller').scrollTop = 1e6")
        page.browser.find_element(By.CSS_SELECTOR, ".broken .show").click()
        assert page.is_in_view(f"[data-row='{answer}']"), file
        assert page.count(".dim") == 0
        page.press("a")
        assert set(page.rows()) & set(some)
        assert page.run("return document.getElementById('only').checked")
        assert page.console_is_clean()


def test_opens_at_the_first_event_that_broke_the_rule(
    chromium: Chrome, make_page: MakePage
) -> None:
    """The event is far from both ends of the trace, and belongs to none of the
    violation's operations."""
    lines = busy_trace(2000).splitlines()
    events = [json.loads(line) for line in lines[1:]]
    faulty = next(e["i"] for e in events[len(events) // 2 :] if e["e"] == "send")
    violation = {"e": "violation", "rule": "R", "text": "t", "ops": [0], "at": faulty}
    violation |= {"i": events[-1]["i"] + 1, "t": events[-1]["t"]}
    page = Page(chromium, make_page("\n".join([*lines, json.dumps(violation)]) + "\n"))
    handler = max(
        e["i"]
        for e in events[:faulty]
        if e["e"] in ("recv", "request", "fire") and e["n"] == events[faulty]["n"]
    )

    for view in ("only", "all"):
        page.view(view)
        assert page.values(".row.faulty[aria-current]", "data-row") == [str(faulty)]
        assert page.is_in_view(".row.faulty")
        assert handler in page.rows()
    assert f"at #{faulty}, " in page.text(".broken .top")
    assert f"in the handler of #{handler}" in page.text(".broken .top")
    assert page.console_is_clean()


def test_a_click_on_a_gap_shows_all_events(
    chromium: Chrome, make_page: MakePage
) -> None:
    page = Page(chromium, make_page(NO_WRITE_BACK), height=2600)
    page.run("document.getElementById('scroller').scrollTop = 0")
    assert page.count(".row.gap") > 0
    page.browser.find_element(By.CSS_SELECTOR, ".row.gap").click()
    assert page.count(".row.gap") == 0
    assert page.run("return document.getElementById('all').checked")


def test_the_evidence_comes_first_and_is_never_truncated(
    chromium: Chrome, make_page: MakePage
) -> None:
    page = Page(chromium, make_page(NO_WRITE_BACK), height=800)
    assert page.values("[data-evidence]", "data-evidence") == ["0", "1", "2", "3"]
    assert 'op 3 get x → "a"' in page.text("[data-evidence='3']")
    assert page.text("[data-evidence='2'] .sign") == "✖"
    assert page.run(
        "const b = document.querySelector('.broken');"
        "return b.scrollHeight <= b.clientHeight && b.clientHeight < innerHeight / 4"
    )
    kinds = page.run(
        "return [...document.querySelector('.broken').children].map(e => e.className)"
    )
    assert kinds == ["top", "evidence", "text", "rule"]

    # The full explanation appears only in the box at the top.
    text = page.text(".broken .text").replace("#", "")
    assert '"a" is older' in text
    page.run("document.querySelector('.broken .top [data-to]').click()")
    assert page.values("[aria-current]", "class") == ["row reply effect faulty"]
    assert '"a" is older' not in page.text("#details") + page.text("#list")
    assert page.console_is_clean()


def test_links_in_the_evidence_jump_to_their_events(
    chromium: Chrome, make_page: MakePage
) -> None:
    page = Page(chromium, make_page(NO_WRITE_BACK), height=800)
    for link in range(page.count(".broken .link")):
        page.run(f"document.querySelectorAll('.broken .link')[{link}].click()")
        to = page.values(".broken .link", "data-to")[link]
        assert page.values("[aria-current]", "data-row") == [to]
        assert page.is_in_view("[aria-current]")
        assert page.count(".dim") == 0
    assert page.count(".broken .text .link") > 6


def test_reply_counts_below_the_quorum_are_highlighted(
    chromium: Chrome, make_page: MakePage
) -> None:
    page = Page(chromium, make_page(STALE_GET))
    assert page.run(
        "return [...document.querySelectorAll('.few')].map(e => e.textContent)"
    ) == ["from 1 node (W=2)"]


def test_the_raw_event_only_on_demand(small: Page) -> None:
    small.press("jj")
    assert '"e":' not in small.text("#details")
    small.browser.find_element(By.CSS_SELECTOR, "#details .raw").click()
    assert '"e":"' in small.text("#details")
    small.press("j")
    assert '"e":"' in small.text("#details")


@pytest.mark.parametrize("folded", [True, False])
def test_descriptions_are_not_clipped(
    chromium: Chrome, make_page: MakePage, folded: bool
) -> None:
    for trace in (STALE_GET, NO_WRITE_BACK, busy_trace(200)):
        page = Page(chromium, make_page(trace), 2600, width=1280, folded=folded)
        page.press("a")
        assert page.count(".row") > 10
        assert clipped(chromium, ".row") == []


def test_folds_each_handler_into_one_row(chromium: Chrome, make_page: MakePage) -> None:
    events = events_of(STALE_GET)
    page = Page(chromium, make_page(STALE_GET), height=1900, folded=True)
    # The handler that replied too early stays unfolded.
    assert 'replies to put x "b" (op 0): ok' in page.text("[aria-current]")
    page.view("all")
    reply = int(page.values("[aria-current]", "data-row")[0])
    assert {events[i]["e"] for i in page.rows() if abs(i - reply) > 1} <= {
        "invoke",
        "recv",
        "cut",
        "violation",
    }
    assert page.text("[data-row='19']").endswith(
        'sends store x 1.1 "b" to n1, n2 (lost), n3 (lost)'
    )
    assert page.count("[data-message]") == sum(
        event["e"] in ("send", "copy") for event in events
    )
    assert page.console_is_clean()


def test_folding_keeps_restarts_busy_timers_and_the_faulty_handler(
    chromium: Chrome, make_page: MakePage
) -> None:
    timer = {"timer": 1, "kind": 1, "arg": 0}
    events_and_rows = [
        ({"e": "open", "code": 0}, False),
        ({"e": "fire", **timer}, False),
        ({"e": "timer", "after_ms": 5, **timer}, False),
        ({"e": "fire", **timer}, True),
        ({"e": "note", "text": "retry"}, False),
        ({"e": "crash", "lost": 0}, True),
        ({"e": "open", "code": 0}, True),
        ({"e": "fire", **timer}, True),
        ({"e": "send", "to": 1, "m": 1, "kind": "stored"}, True),
        ({"e": "sync"}, True),
        ({"e": "violation", "rule": "r", "text": "t", "at": 8}, True),
    ]
    lines = [
        json.dumps({"i": i, "t": 0, "n": 1, **event})
        for i, (event, _) in enumerate(events_and_rows)
    ]
    path = make_page("\n".join(['{"trace":1,"nodes":[1]}', *lines]))
    assert Page(chromium, path, folded=True).rows() == [
        i for i, (_, has_row) in enumerate(events_and_rows) if has_row
    ]


def test_a_lost_message_ends_on_no_other_nodes_line(
    chromium: Chrome, make_page: MakePage
) -> None:
    page = Page(chromium, make_page(NO_WRITE_BACK), height=2600)
    page.view("all")
    sends = {e["m"]: e for e in events_of(NO_WRITE_BACK) if e["e"] == "send"}
    found = page.run(
        "return [...document.querySelectorAll('[data-end=lost]')].map(g => ["
        "Number(g.dataset.message), g.querySelector('.why').textContent,"
        "/L(.*),/.exec(g.querySelector('.arrow').getAttribute('d'))[1]])"
    )
    lines = page.values(".axis", "d")
    columns = [float(line[1:].split(",")[0]) for line in lines]
    assert isinstance(found, list) and len(found) > 4
    for message, text, end in found:
        send = sends[message]
        assert text == f"cut → n{send['to']}"
        nearest = min(abs(float(end) - x) for x in columns)
        assert nearest > 12
        assert abs(float(end) - columns[int(str(send["n"])) - 1]) == nearest


def test_bars_show_the_values(chromium: Chrome, make_page: MakePage) -> None:
    page = Page(chromium, make_page(NO_WRITE_BACK), height=2600)
    page.view("all")
    page.run("document.getElementById('scroller').scrollTop = 0")
    titles = page.run(
        "return [...document.querySelectorAll('.bar .ask')].map(e => e.textContent)"
    )
    assert titles == ['put "a"', 'put "b"', 'get → "b"', 'get → "a"']
    one = (
        '{"e":"invoke","i":%d,"t":0,"op":%d,"client":1,"n":1,"do":"put",'
        '"key":"%s","value":"v"}'
    )
    two = "\n".join(['{"trace":1,"nodes":[1]}', one % (0, 0, "x"), one % (1, 1, "y")])
    page = Page(chromium, make_page(two))
    assert page.text(".bar[data-op='1'] .ask") == 'put "v" y'


def test_opens_at_the_get_that_misses_a_put(
    chromium: Chrome, make_page: MakePage
) -> None:
    events: list[dict[str, object]] = []
    for op in range(30):
        do = {"do": "put", "value": f"v{op}"} if op < 29 else {"do": "get"}
        events += [
            {"e": "invoke", "op": op, "client": 1, "n": 1, "key": "x", **do},
            {"e": "request", "op": op, "n": 1, "request": op},
            {"e": "put", "n": 1, "key": "kx", "value": "?", "holds": f"<1:{op}> v{op}"},
            {"e": "return", "op": op, "client": 1, "code": 0, "values": []},
        ]
    ops = [29, 12, 28]
    events.append(
        {"e": "violation", "rule": "r", "text": "t", "ops": ops, "missing": 12}
    )
    lines = [json.dumps({"i": i, "t": 0, **event}) for i, event in enumerate(events)]
    head = '{"trace":1,"program":"dvv","nodes":[1]}'
    page = Page(chromium, make_page("\n".join([head, *lines])))
    assert page.values("#bars .bar.chosen", "data-op") == ["29"]
    assert page.text("[data-evidence='12'] .sign") == ""
    assert page.values("#bars .bar.missing", "data-op") == ["12"]
    assert 'op 12 put x "v12" → ok, client 1, #48 to #51 missing' in page.text(
        ".broken .evidence"
    )
    # Stored values are shown as given in the trace's `holds` field.
    assert ": x = <1:12> v12" in page.text("[data-row='50']")
    assert page.console_is_clean()


def test_suspects_a_get_rather_than_a_put_that_ended_later(
    chromium: Chrome, make_page: MakePage
) -> None:
    asked = '"e":"invoke","client":1,"n":1,"key":"x"'
    events = [
        f'{asked},"op":0,"do":"put","value":"b"',
        f'{asked},"op":1,"do":"get"',
        '"e":"return","op":1,"client":1,"code":0,"values":[]',
        '"e":"return","op":0,"client":1,"code":0,"values":[]',
        '"e":"violation","rule":"r","text":"t","ops":[0,1]',
    ]
    lines = [f'{{"i":{i},"t":0,{event}}}' for i, event in enumerate(events)]
    page = Page(chromium, make_page("\n".join(['{"trace":1,"nodes":[1]}', *lines])))
    assert page.text("[data-evidence='1'] .sign") == "✖"
    assert page.text("[data-evidence='0'] .sign") == ""
    assert page.values("#bars .bar.chosen", "data-op") == ["1"]


def test_a_kind_has_one_colour_on_every_page(
    chromium: Chrome, make_page: MakePage
) -> None:
    send = '{"e":"send","i":%d,"t":0,"n":1,"to":2,"m":%d,"kind":"%s"}'

    def colours(*kinds: str) -> list[str]:
        lines = [send % (i, i, kind) for i, kind in enumerate(kinds)]
        page = Page(
            chromium, make_page("\n".join(['{"trace":1,"nodes":[1,2]}', *lines]))
        )
        return page.values("[data-message] path.arrow", "class")

    in_order = ["version?", "version", "store", "stored", "read?", "value"]
    assert colours(*in_order) == [f"arrow k{i}" for i in range(6)]
    # The eight colours are reused, but each message kind within one program has a
    # different colour.
    versions = ["versions?", "versions", "merge", "merged", "forward", "forwarded"]
    assert colours(*versions) == [f"arrow k{i % 8}" for i in range(6, 12)]
    # An unknown kind is numbered after all kinds in message.def.
    schema = (ROOT / "labs/include/dynamo/message.def").read_text()
    other = f"arrow k{len(re.findall('(?m)^MESSAGE_KIND', schema)) % 8}"
    assert colours("value", "made-up", "store") == ["arrow k5", other, "arrow k2"]


def test_columns_of_idle_clients_are_narrow_and_banners_do_not_wrap(
    chromium: Chrome, make_page: MakePage
) -> None:
    one = '{"e":"invoke","i":%d,"t":0,"op":%d,"client":%d,"n":1,"do":"get","key":"x"}'
    lines = [one % (i, i, i) for i in range(3)]
    broken = '{"e":"violation","i":3,"t":0,"rule":"r","text":"t","ops":[2]}'
    page = Page(
        chromium, make_page("\n".join(['{"trace":1,"nodes":[1]}', *lines, broken]))
    )
    heads = (
        "return [...document.querySelectorAll('#heads .client:not(.left)')]"
        ".map(e => e.textContent)"
    )
    assert page.run(heads) == ["c0", "c1", "client 2"]
    page.view("all")
    assert page.run(heads) == ["client 0", "client 1", "client 2"]
    page = Page(chromium, make_page(NO_WRITE_BACK), height=2600)
    tall = page.run(
        "return Math.max(...[...document.querySelectorAll('.band span')]"
        ".map(e => e.offsetHeight))"
    )
    assert isinstance(tall, int) and 0 < tall < 20


def saved(page: Page, button: str) -> str:
    """Clicks a save button and returns the contents of the download."""
    return str(
        page.browser.execute_async_script(
            "const done = arguments[1]; const real = URL.createObjectURL;"
            "URL.createObjectURL = (blob) => { blob.text().then(done);"
            " URL.createObjectURL = real; return '#'; };"
            "document.getElementById(arguments[0]).click();",
            button,
        )
    )


def test_saves_the_trace_and_the_log_for_shiviz(small: Page, tmp_path: Path) -> None:
    assert saved(small, "save-trace") == STALE_GET
    log = tmp_path / "log"
    assert run_tool("shiviz", HERE / "stale-get.jsonl", log).returncode == 0
    assert saved(small, "save-shiviz") == log.read_text(encoding="utf-8")


def test_text_from_nodes_is_escaped(chromium: Chrome, make_page: MakePage) -> None:
    lines = [
        {"trace": 1, "test": HOSTILE, "nodes": [1], "page": "javascript:hacked=1"},
        {"i": 0, "t": 0, "e": "note", "n": 1, "text": HOSTILE},
        {"i": 1, "t": 0, "e": "put", "n": 1, "key": HOSTILE, "value": HOSTILE},
        {"i": 2, "t": 0, "e": "violation", "rule": HOSTILE, "text": HOSTILE, "ops": []},
    ]
    trace = "\n".join(json.dumps(line, ensure_ascii=False) for line in lines)
    page = Page(chromium, make_page(trace))
    page.press("jjj")
    assert page.run("return window.hacked") is None
    assert page.count("img") == 0
    assert HOSTILE[:-1] in page.text("[data-row='0']")
    assert HOSTILE[:-1] in page.text(".broken")
    assert page.count("#handout:not([hidden])") == 0
    assert saved(page, "save-trace") == trace
    assert page.console_is_clean()


def test_needs_no_network(small: Page) -> None:
    loaded = small.run(
        "return performance.getEntriesByType('resource').map(e => e.name)"
    )
    assert all(str(name).startswith("data:") for name in list(loaded or []))
    assert "default-src 'none'" in small.values("meta[http-equiv]", "content")[0]


def test_turns_dark_and_prints_light(small: Page) -> None:
    color = "return getComputedStyle(document.body).backgroundColor"
    light = small.run(color)
    small.browser.find_element(By.ID, "theme").click()
    assert small.run(color) != light
    small.run("dispatchEvent(new Event('beforeprint'))")
    assert small.run(color) == light
    assert small.rows() == list(range(len(events_of(STALE_GET))))
    small.run("dispatchEvent(new Event('afterprint'))")
    assert small.run(color) != light


def test_has_a_legend(small: Page) -> None:
    small.press("?")
    assert small.count("#legend dd") > 20
    assert "a rule is broken" in small.text("#legend")


def test_handles_an_empty_trace(chromium: Chrome, make_page: MakePage) -> None:
    page = Page(chromium, make_page('{"trace":1}\n'))
    page.press("jkf?")
    assert page.rows() == []
    assert page.console_is_clean()


# The script dispatches the scroll events itself, because a headless browser may delay
# the next frame, and therefore the event, indefinitely.
WALK = """
const box = document.getElementById('scroller');
const stage = document.getElementById('stage');
const seen = {
  messages: new Set(), rows: new Set(), bars: new Set(), most: 0, blank: 0 };
const all = (selector) => [...document.querySelectorAll(selector)];
for (box.scrollTop = 0; ; box.scrollTop += 900) {
  box.dispatchEvent(new Event('scroll'));
  for (const e of all('[data-message]')) seen.messages.add(e.dataset.message);
  for (const e of all('[data-row]')) seen.rows.add(e.dataset.row);
  for (const e of all('#bars .bar')) seen.bars.add(e.dataset.op);
  seen.most = Math.max(seen.most, all('*').length);
  const view = box.getBoundingClientRect();
  const words = all('.row').map((e) => e.getBoundingClientRect());
  if (Math.min(...words.map((w) => w.top)) > view.top + 30 ||
      Math.max(...words.map((w) => w.bottom)) < Math.min(view.bottom,
        stage.getBoundingClientRect().bottom - 50))
    seen.blank++;
  if (box.scrollTop + box.clientHeight >= box.scrollHeight - 1)
    return [seen.messages.size, seen.rows.size, seen.bars.size, seen.most, seen.blank];
}
"""


def test_handles_ten_thousand_events(chromium: Chrome, make_page: MakePage) -> None:
    trace = long_failing_trace()
    events = events_of(trace)
    kinds = Counter(str(event["e"]) for event in events)
    assert len(events) >= 10000 and kinds["violation"] == 1 and kinds["copy"] > 0
    page = Page(chromium, make_page(trace))

    # The page opens at the reply that violated the rule.
    answer = premature_reply(page, events)
    assert page.is_in_view(f"[data-row='{answer}']")
    page.view("all")
    assert page.is_in_view(f"[data-row='{answer}']")
    walked = page.run(WALK)
    assert isinstance(walked, list)
    messages, rows, bars, max_elements, blank = walked
    assert messages == kinds["send"] + kinds["copy"]
    assert rows == len(events)
    assert bars == kinds["invoke"]
    assert blank == 0  # no blank area at any scroll position
    assert max_elements < 4000  # only the area near the viewport is drawn
    assert not page.count(f"[data-row='{answer}']")  # the row is no longer rendered
    page.press("f")
    # The put's first error precedes its reply: it sent "store" after too few replies.
    (current,) = map(int, page.values("[aria-current]", "data-row"))
    assert current < answer and events[current]["kind"] == "store"
    assert page.is_in_view("[aria-current]")
    page.view("only")
    assert page.text("#shown").endswith(f" of {len(events)} events")
    assert int(page.text("#shown").split()[0]) < 500
    assert page.console_is_clean()
