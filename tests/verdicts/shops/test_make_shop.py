"""Runs the programs of `make shop`, and checks the summary, the JSON and the page."""

import html
import json
import os
import re
import signal
import statistics
import subprocess
import sys
import time

import pytest

from handouts.tools import sample_scorecard
from labs.course.lab import ROOT
from labs.course.merged_source import whole
from tests import support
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


def run_on_real_processes(command, out, day):
    done = run(command, out, f"--day={day}", "--real=1")
    if "could not keep up" in done.stderr:
        pytest.skip("this machine is too slow for a day on real processes")
    assert done.returncode == 0, done.stderr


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
        assert request["calls"][0]["own"]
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
    assert f"<td>0 missed</td><td class=far>{missed} missed</td>" in page
    assert page.count("<iframe") == 10
    text = html.unescape(page)
    assert not re.search(r"<(script|img|link)[^>]* (src|href)=.(?!data:)", text)


def test_a_saved_sample_renders_as_the_real_page(starter, tmp_path):
    run(starter, tmp_path, "--traces=0")
    sample_scorecard.save(card_in(tmp_path), tmp_path)
    assert sample_scorecard.render(tmp_path) == draw(tmp_path)


def test_a_damaged_previous_run_is_ignored(reference, tmp_path):
    (tmp_path / "scorecard.json").write_text('{"scorecard": ')
    run(reference, tmp_path)
    page = draw(tmp_path)
    assert "meets the goal" in page and "Previous run" not in page


def test_printed_lines_go_to_the_log(tmp_path):
    line = "    order->request = *request;\n"
    prints = 'if (request->id < 1502) puts("hello");'  # not for repeated removals
    source = "#include <stdio.h>\n" + REFERENCE
    done = run(build("prints", line, line + prints, source), tmp_path)
    assert "shop.log" in done.stdout and "hello" not in done.stdout
    assert (tmp_path / "shop.log").read_text().count("hello") == 1500


def test_a_day_on_real_processes_loses_nothing(reference, tmp_path):
    run_on_real_processes(reference, tmp_path, "changes")
    assert card_in(tmp_path)["goal"]["missed"]["out_of"] == 150
    lost = card_in(tmp_path)["goal"]["lost"]
    assert lost["count"] == 0 and lost["out_of"] > 0
    assert "on real processes" in draw(tmp_path)


def test_a_short_day_does_not_claim_a_percentile_that_it_missed(tmp_path):
    line = "    shop->orders = order;\n"
    fails = "if (request->id % 300 == 7) shop_reply(env, request->id, DYN_ENOMEM);"
    output = run(
        build("five misses", line, line + fails), tmp_path, "--traces=0"
    ).stdout
    assert card_in(tmp_path)["meets_goal"]
    for text in (output, html.unescape(draw(tmp_path))):
        assert "within this day's limits" in text and "meets the goal" not in text


def test_the_mean_is_shown_beside_the_tail(starter, tmp_path):
    run(starter, tmp_path, "--traces=0")
    card = card_in(tmp_path)
    mean_ms = statistics.mean(filter(None, card["timeline"]["latency_ms"]))
    assert mean_ms < card["deadline_ms"] < card["figures"]["p999_ms"]
    assert f"<b>{mean_ms:.1f} ms</b>. 99.9th percentile: <b>1," in draw(tmp_path)
    run(starter, tmp_path, "--day=blackout", "--traces=0")  # 900 requests
    assert "99.9th percentile: <b>too few requests" in draw(tmp_path)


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


@pytest.mark.thorough(only=True)
def test_a_failed_day_names_the_store_file_or_the_shop():
    store = {name: whole(name) for name in ("antientropy.c", "dvv.c", "sloppy.c")}
    weak = LADDER["`detector.c` never suspects a node"].files
    output = " ".join(designs.make_shop(store | weak, "DAY=outage").stdout.split())
    assert "The store is at fault" in output and "to your detector.c" in output
    assert "to your detector.c" in (ROOT / "build/shop/scorecard.html").read_text()
    output = designs.make_shop(
        store | weak | LADDER["the starter"].files, "DAY=outage"
    ).stdout
    assert re.search(r"The shop is at fault.* \(\d+ missed", " ".join(output.split()))


CLOSE_GET = """    if (quorum_count(op->quorum, true) == op->peer_count)
        pending_close(op, env);
"""
REPLY_TO_READ = "        env_send(env, from, &reply);\n    slice_free"
# Correct but wasteful edits of coordinator.c, keyed by the cost that they increase.
WASTE = {
    "timers": (CLOSE_GET, ""),
    "messages": (REPLY_TO_READ, "for (int i = 0; i < 2; i++)\n" + REPLY_TO_READ),
    "disk syncs": (
        "    slice_free(&reply.versions);\n",
        """    (void)env_put(env, (struct slice){(const uint8_t *)"last", 4},
        reply.key);
    slice_free(&reply.versions);
""",
    ),
}


@pytest.mark.parametrize("part", WASTE)
def test_the_part_that_makes_a_store_expensive_is_named(part):
    source, (find, replace) = whole("coordinator.c"), WASTE[part]
    assert source.count(find) == 1
    files = {"coordinator.c": source.replace(find, replace)}
    done = designs.make_shop(files, "DAY=crashes", "shop_flags=--traces=0")
    print(done.stdout, done.stderr)
    last_lines = " ".join(done.stdout.splitlines()[-17:])
    page = (ROOT / "build/shop/scorecard.html").read_text()
    for text in (last_lines, page.partition("<figure")[0]):
        assert f"The largest difference is in {part}:" in " ".join(text.split())
    assert "Reference store" in last_lines and "Reference store" in page


@pytest.mark.parametrize("choices", [{}, {"reads": 1, "strategy": 3}], ids=str)
def test_the_parts_add_up_to_the_cost(choices):
    figures = designs.play(designs.build(designs.tuned(choices)), 1, "crashes")[
        "figures"
    ]
    parts = figures["cost_parts"]
    assert sum(p["ms"] for p in parts.values()) == pytest.approx(
        figures["cost_ms"], abs=1e-3
    )
    count = {name: part["count"] for name, part in parts.items()}
    handlers = count["calls"] + count["messages"] + count["timers"]
    assert 300 * handlers + 1000 * count["syncs"] == figures["work_us"]
    assert min(count.values()) > 0
    # Calls to a node that is down cost nothing.
    assert 0.8 < count["calls"] / (1200 * figures["calls_per_request"]) < 1.02


def test_the_rules_are_in_the_words_of_the_handout(reference, tmp_path):
    handout = re.sub(r"\*| \(0.1%\)", "", (ROOT / "handouts/lab5.md").read_text())
    output = run(reference, tmp_path, "--day=crashes", "--traces=0").stdout
    for rule in card_in(tmp_path)["goal"].values():
        assert rule["rule"] in handout and rule["rule"] in output


def test_only_an_exhausted_hedging_budget_is_reported(starter, tmp_path):
    # This shop spends its budget on calls that are not slow.
    source = REFERENCE.replace("HEDGE_COST = 5", "HEDGE_COST = 20")
    hasty = build("hasty", "HEDGE_MS = 40", "HEDGE_MS = 4", source)
    for command, expected in ((hasty, True), (starter, False)):
        output = " ".join(run(command, tmp_path, "--traces=0").stdout.split())
        assert "misses the goal" in output
        assert ("run out of hedging budget" in output) == expected, output


def test_the_lecture_demo_collapses_and_claims_nothing_unchecked():
    demo = (ROOT / "grader/docs/demos.md").read_text().split("metastable overload")[1]
    script = re.findall(r"(?s)```sh\n(.*?)```", demo)[0]
    output = support.run("sh", "-ec", script, env=support.minimal_environment())
    assert (
        "during a flash sale" in " ".join(output.split()) and "collapsed at" in output
    )
    assert re.search("not checked +No added item", output) and " ok " not in output
    assert "Lost items | not checked" in (ROOT / "build/shop/scorecard.md").read_text()


def test_a_suspended_machine_is_blamed_and_gets_no_scorecard(reference, tmp_path):
    command = [*reference, f"--out={tmp_path}", "--day=stalls", "--real=1"]
    leader, terminal = os.openpty()  # progress is shown only on a terminal
    with subprocess.Popen(
        command, cwd=ROOT, stdout=subprocess.PIPE, stderr=terminal
    ) as process:
        assert b"1 s" in os.read(leader, 100)
        process.send_signal(signal.SIGSTOP)
        time.sleep(2.5)
        process.send_signal(signal.SIGCONT)
        assert b"the goal" not in process.communicate()[0]
    assert process.returncode == 1 and b"could not keep up" in os.read(leader, 1000)
    assert not (tmp_path / "scorecard.json").exists()


def test_direct_reads_work_on_real_processes(tmp_path):
    command = designs.build(designs.tuned({"reads": 1, "strategy": 3, "hedge_ms": 0}))
    run_on_real_processes(command, tmp_path, "crashes")
    card = card_in(tmp_path)
    assert card["goal"]["lost"]["count"] == 0 < card["goal"]["lost"]["out_of"]
    assert any(
        c["do"] == "read" and c["ok"] for r in card["slowest"] for c in r["calls"]
    )


# The reference shop's violation count for each goal rule, and its cost, with seed 3.
GRADED_DAYS = {
    "full": ([0, 460, 0, 114, 0], 6.5198),
    "stalls": ([0, 80, 0, 1, 0], 6.7956),
    "changes": ([0, 0, 0, 0, 0, 3], 8.268),
}


@pytest.mark.parametrize("day", GRADED_DAYS)
def test_a_class_is_regraded_on_the_same_day(reference, day):
    card = designs.play(reference, 3, day)
    counts = [rule["count"] for rule in card["goal"].values()]
    assert (counts, card["figures"]["cost_ms"]) == GRADED_DAYS[day]


@pytest.mark.thorough(only=True)
def test_the_closing_picture_shows_the_harm_of_each_missing_mechanism():
    support.make(ROOT, "figures-lab5", "ONLY=bought")
    goals = json.loads((ROOT / "build/figures/lab5/bought/figures.json").read_text())
    broken = {
        without: {name for name, r in goal.items() if r["count"] > r["limit"]}
        for without, goal in goals["bought"].items()
    }
    assert broken.pop("") == set()
    for without in ("replication", "write-quorum", "siblings", "anti-entropy"):
        assert "lost" in broken.pop(without)
    assert list(broken.values()) == [{"missed"}] * 3


def test_a_crash_in_the_students_store_is_located():
    line = "    return found && now_ms"
    crash = "    if (found)\n        *(volatile int *)(size_t)(4 * node) = 1;\n"
    files = {"detector.c": whole("detector.c").replace(line, crash + line)}
    done = designs.make_shop(files, "DAY=crashes")
    assert "your own detector.c" in done.stdout
    assert done.returncode != 0 and "detector_suspects" in done.stderr, done.stderr


@pytest.mark.parametrize("day", ["stalls", "changes"])
def test_the_page_defines_its_terms_and_accounts_for_the_cost(reference, tmp_path, day):
    run(reference, tmp_path, f"--day={day}")
    page, card = draw(tmp_path), card_in(tmp_path)
    for term in card["goal"].keys() - {"missed", "slow", "lost"}:
        assert f"is <i>{term}</i> if" in page
    counts = re.findall(r"[\d.]+", page.partition("this run had")[2])[:4]
    assert len(counts) == 4
    parts = card["figures"]["cost_parts"]
    prices = {"calls": 0.3, "messages": 0.3, "timers": 0.3, "syncs": 1}
    for count, (part, ms) in zip(counts, prices.items()):
        assert float(count) * ms == pytest.approx(parts[part]["ms"], abs=0.051)
