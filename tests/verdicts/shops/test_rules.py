"""Checks the verdicts for shops that break a single rule, or that are close to a limit.
The mutants of shop.c cover the remaining rules."""

import re
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from tests import support
from tests.verdicts.shops import designs
from tests.verdicts.shops.edited_shops import REFERENCE, build, edited, judge, text_of

DRAW = "env_random(env, 1 << 30)"
STALLS, DISKS = "MeetsTheGoalWhileNodesStall", "SurvivesTheLossOfDisks"


def tuned(**choices: int) -> str:
    return designs.tuned(choices).files["shop.c"]


CACHE_HIT = "order->carts[i] = visible_items(shop->cache[key->partition]);"
RENEW = "shop->expiry_ms[key->partition] = env_now_ms(env) + CACHE_MS;"
# This shop disables anti-entropy, and instead reads its keys one by one while idle.
IDLE_REPAIR = {
    "settings->w = 2;": "settings->w = 2; settings->sync_ms = 0;",
    "uint32_t credit;": """uint32_t credit, swept;
        timer_id idle;
        struct shop_key keys[SHOP_PARTITIONS];""",
    "shop->orders = order;": """shop->orders = order;
        for (size_t i = 0; i < request->key_count; i++)
            shop->keys[request->keys[i].partition] = request->keys[i];
        env_cancel(env, shop->idle);
        shop->idle = env_timer(env, 500, 1, UINT64_MAX);""",
    "(void)kind;": """for (int i = 0; kind == 1 && i < 10; i++) {
            const struct shop_key *key = &shop->keys[shop->swept++ % SHOP_PARTITIONS];
            const node_id node = shop_replicas(shop->view, key)[0];

            if (key->name[0] != 0)
                shop_get(env, node, key, arg), shop->in_flight[node]++;
        }
        if (kind == 1)
            shop->idle = env_timer(env, 80, 1, arg);""",
}
# For each shop: its source, the test that it fails, and a pattern for the report.
BROKEN = {
    "median": (tuned(wait_ms=30), STALLS, r"FAIL [\d.]+ ms The median"),
    "wrong pages": (
        tuned(cache_ms=900),
        "MeetsTheGoalOnTheBusiestDay",
        r"FAIL \d+ wrong",
    ),
    "renewed cache": (
        edited(tuned(cache_ms=60), {CACHE_HIT: CACHE_HIT + RENEW}),
        "ShowsEveryChangeWithinASecond",
        "the page still lacked",
    ),
    "no context": (
        edited(tuned(tombstones=1), {"task->context, task": "(struct slice){0}, task"}),
        "ReconcilesSiblings",
        "it has 100 siblings",
    ),
    "idle repair": (edited(REFERENCE, IDLE_REPAIR), DISKS, r"FAIL \d+ lost"),
}


@pytest.mark.parametrize("name", BROKEN)
def test_a_single_broken_rule_fails_a_test(name: str) -> None:
    source, test, pattern = BROKEN[name]
    out = build(name, source)
    text = text_of(judge(out, test))
    assert re.search(pattern, text) and len(re.findall(r"FAIL \d", text)) <= 1, text


def missing(one_in: int) -> str:
    """Returns a shop that randomly fails some requests late in the day."""
    line = "    shop->orders = order;\n"
    fail = f"""if (request->id >= 1100 && env_random(env, {one_in}) == 0)
        shop_reply(env, request->id, DYN_EUNAVAILABLE);\n"""
    return edited(REFERENCE, {line: line + fail})


def play(out: Path, seed: int, day: str) -> designs.Scorecard:
    flags = f"--shop={out}/host", f"--lab={designs.LAB.path}"
    return designs.play([designs.REFERENCE_PROGRAM, *flags], seed, day)


def test_one_bad_seed_does_not_decide() -> None:
    out = build("marginal", missing(one_in=50))
    cards = {seed: play(out, seed, "stalls") for seed in range(1, 6)}
    assert not all(card["meets_goal"] for card in cards.values())
    assert {judge(out, STALLS, secret=s).verdict for s in (0, 7)} == {"passed"}


def test_home_and_grading_name_the_same_worst_seed() -> None:
    out = build("over", missing(one_in=20))
    pattern = r"Seen (.*?) missed with .*? DAY=stalls SEED=(\d+)"
    home, graded = (
        re.findall(pattern, text_of(judge(out, STALLS, secret=s))) for s in (0, 7)
    )
    assert home == graded
    ((counts, seed),) = home
    worst = max(map(int, re.findall(r"\d+", counts)))
    assert play(out, int(seed), "stalls")["goal"]["missed"]["count"] == worst


@pytest.fixture(scope="module")
def is_secret_day(tmp_path_factory: pytest.TempPathFactory) -> str:
    """Returns a C condition that detects secret seeds. It is true if the shop's first
    random number differs from those drawn with seeds 1 and 2."""
    folder = tmp_path_factory.mktemp("probe")
    prints = {"(void)env;": f'printf("drew %d\\n", (int){DRAW});'}
    out = build("probe", "#include <stdio.h>\n" + edited(REFERENCE, prints))
    drawn = []
    for seed in (1, 2):
        flags = f"--shop={out}/host", f"--lab={designs.LAB.path}", f"--out={folder}"
        day = "--day=crashes", f"--seed={seed}", "--traces=0"
        support.run(ROOT / designs.REFERENCE_PROGRAM, *flags, *day)
        drawn += re.findall(r"drew (\d+)", (folder / "shop.log").read_text())
    assert drawn
    return " && ".join(f"shop->drawn != {number}" for number in drawn)


MISTAKES = {
    "miss": "shop_reply(env, request->id, DYN_EUNAVAILABLE);",
    "crash": "abort();",
    "loss": "shop_reply(env, request->id, DYN_OK);",
}


@pytest.mark.parametrize("mistake", MISTAKES)
def test_only_losses_count_on_secret_days(mistake: str, is_secret_day: str) -> None:
    line = "shop->orders = order;"
    edits = {
        "uint32_t credit;": "uint32_t credit, drawn;",
        "(*shop)->view = view;": f"(*shop)->view = view; (*shop)->drawn = {DRAW};",
        line: f"{line} if (request->action == SHOP_ADD && {is_secret_day}) "
        + MISTAKES[mistake],
    }
    out = build(f"secret {mistake}", edited(REFERENCE, edits))
    result = judge(out, STALLS, secret=7)
    assert result.verdict == ("failed" if mistake == "loss" else "passed")
    if mistake == "loss":
        seed = int(re.findall(r"DAY=stalls SEED=(\d+)", text_of(result))[0])
        assert result.harm and seed > 1000
        assert play(out, seed, "stalls")["goal"]["lost"]["count"] > 0
