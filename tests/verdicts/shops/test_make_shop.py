"""Runs the programs of `make shop`, and checks the summary, the JSON and the page."""

import html
import json
import os
import re
import subprocess
import sys

import pytest

from labs.course.lab import ROOT
from labs.course.merged_source import whole
from tests.verdicts.shops import designs

LADDER = {design.name: design for design in designs.ladder()}
REFERENCE = whole("shop.c")

pytestmark = pytest.mark.xdist_group("make-shop")


def build(name, find="", replace="", source=REFERENCE):
    assert not find or source.count(find) == 1
    text = source.replace(find, replace) if find else source
    return designs.build(designs.Design(f"test {name}", {"shop.c": text}))


def run(command, out, *options):
    return subprocess.run(
        [*command, f"--out={out}", "--day=stalls", *options],
        cwd=ROOT,
        capture_output=True,
        text=True,
    )


def draw(out):
    subprocess.run(
        [sys.executable, "-m", "labs.experiments.lab5_scorecard", out]
        + ["--trace-tool=build/judge/trace-tool"],
        cwd=ROOT,
        check=True,
    )
    return (out / "scorecard.html").read_text("utf-8")


def card_in(out):
    return json.loads((out / "scorecard.json").read_bytes())


@pytest.fixture(scope="module")
def reference():
    return build("reference")


@pytest.fixture(scope="module")
def starter():
    return build("starter", source=LADDER["the starter"].files["shop.c"])


def test_the_same_seed_gives_the_same_bytes(reference, tmp_path):
    first, second, other = (tmp_path / name for name in "abc")
    assert run(reference, first).stdout == run(reference, second).stdout
    run(reference, other, "--seed=2")
    read = [(out / "scorecard.json").read_bytes() for out in (first, second, other)]
    assert read[0] == read[1] != read[2]
    assert draw(first) == draw(second)
    assert "the goal**" in (first / "scorecard.md").read_text("utf-8")


def test_each_slow_request_has_a_trace_of_only_its_calls(starter, tmp_path):
    run(starter, tmp_path)
    card = card_in(tmp_path)
    assert len(card["slowest"]) == 10
    assert card["slowest"][0]["waited_ms"] == max(card["timeline"]["latency_ms"])
    for request in card["slowest"]:
        events = [json.loads(line) for line in request["trace"].splitlines()[1:]]
        invoked = [(e["do"], e["n"]) for e in events if e["e"] == "invoke"]
        assert invoked == [(call["do"], call["node"]) for call in request["calls"]]
        keys = {e["key"] for e in events if e["e"] in ("invoke", "send")}
        assert len(keys) == 1 and keys.pop() in request["request"]
        assert {"pause", "slow"} & {event["e"] for event in events}
        # The replay must have reproduced the run that was measured.
        last_ms = max(e["t"] for e in events if e["e"] == "return") / 1000
        assert request["waited_ms"] - 15 < last_ms < request["waited_ms"]
        assert len(events) < 200


def test_the_page_is_self_contained_and_compares_two_runs(starter, reference, tmp_path):
    run(starter, tmp_path)
    missed = card_in(tmp_path)["goal"]["missed"]["count"]
    page = draw(tmp_path)
    assert "misses the goal" in page and "Previous run" not in page
    assert "waited for a paused node" in page
    run(reference, tmp_path, "--store=<b>mine</b>")
    page = draw(tmp_path)
    assert "meets the goal" in page and "&lt;b&gt;mine" in page
    assert f"<td>0 of 1,500</td><td class=far>{missed} of 1,500</td>" in page
    assert page.count("<iframe") == 10
    text = html.unescape(page)
    assert not re.search(r"<(script|img|link)[^>]* (src|href)=.(?!data:)", text)


def test_a_damaged_previous_run_is_ignored(reference, tmp_path):
    (tmp_path / "scorecard.json").write_text('{"scorecard": ')
    run(reference, tmp_path)
    assert "Previous run" not in draw(tmp_path)


def test_printed_lines_go_to_the_log(tmp_path):
    line = "    order->request = *request;\n"
    source = "#include <stdio.h>\n" + REFERENCE
    done = run(build("prints", line, line + 'puts("hello");', source), tmp_path)
    assert "shop.log" in done.stdout and "hello" not in done.stdout
    assert (tmp_path / "shop.log").read_text().count("hello") == 1500


def test_a_day_on_real_processes_loses_nothing(reference, tmp_path):
    options = "--day=restart --real=1 --seconds=4 --down=1 --rate=140"
    done = run(reference, tmp_path, *options.split())
    assert done.returncode == 0, done.stderr
    assert card_in(tmp_path)["goal"]["missed"]["out_of"] == 240
    lost = card_in(tmp_path)["goal"]["lost"]
    assert lost["count"] == 0 and lost["out_of"] > 0
    assert "on real processes" in draw(tmp_path)


def test_a_node_can_stay_down_for_longer_than_in_a_script(reference, tmp_path):
    options = "--day=restart --seconds=60 --down=30.5 --rate=17.5 --traces=0"
    done = run(reference, tmp_path, *options.split())
    assert done.returncode == 0, done.stderr
    card = card_in(tmp_path)
    (crash,) = card["timeline"]["faults"]
    assert crash["end_ms"] - crash["begin_ms"] == 30_500
    assert card["figures"]["convergence_ms"] is not None


def test_excused_requests_are_not_marked_as_missed(starter, tmp_path):
    run(starter, tmp_path, "--day=blackout", "--traces=0")
    card = card_in(tmp_path)
    late = [ms for ms in card["timeline"]["latency_ms"] if ms is None or ms > 300]
    assert len(late) > len(card["timeline"]["missed"]) > 0
    assert len(card["timeline"]["missed"]) == card["goal"]["missed"]["count"]


@pytest.mark.parametrize(
    "option, message",
    [
        ("--day=monday", "the days are full, crashes"),
        ("--seed=x", "SEED must be a number"),
        ("--real=yes", "REAL must be 0 or 1"),
    ],
)
def test_a_bad_option_keeps_the_last_scorecard(reference, tmp_path, option, message):
    (tmp_path / "scorecard.json").write_text("old")
    done = run(reference, tmp_path, option)
    assert done.returncode == 1 and message in done.stderr
    assert (tmp_path / "scorecard.json").read_text() == "old"


@pytest.mark.parametrize(
    "name, find, replace, message",
    [
        ("quorum", "settings->w = 2", "settings->w = 4", "w is 4; set it to"),
        ("node", "shop_get(env, node,", "shop_get(env, node - 1,", "call to node 0"),
        ("page", "carts, order->request.key_count)", "carts, 1)", "had 1 cart"),
        ("leak", "    free(order);\n", "", "shop.c:"),
        (
            "loop",
            "    (void)kind;\n",
            "    env_timer(env, 0, kind, 0);\n",
            "bounded amount of work",
        ),
    ],
)
def test_a_broken_shop_gets_a_clear_message(tmp_path, name, find, replace, message):
    done = run(build(name, find, replace), tmp_path)
    assert done.returncode == 1 and message in done.stderr, done.stderr


def test_a_crash_in_the_students_store_is_located(tmp_path):
    folder = ROOT / "build/shops/crashing-store"
    folder.mkdir(parents=True, exist_ok=True)
    for name in designs.LAB.files:
        (folder / name).write_text(whole(name))
    line = "    return found && now_ms"
    crash = "    if (found)\n        *(volatile int *)(size_t)(4 * node) = 1;\n"
    (folder / "detector.c").write_text(whole("detector.c").replace(line, crash + line))
    done = subprocess.run(
        ["make", "-s", "shop", f"SRC={folder.relative_to(ROOT)}", "DAY=crashes"],
        cwd=ROOT,
        env=os.environ | {"MAKEFLAGS": ""},
        capture_output=True,
        text=True,
    )
    assert "your own detector.c" in done.stdout
    assert done.returncode != 0 and "detector_suspects" in done.stderr, done.stderr
