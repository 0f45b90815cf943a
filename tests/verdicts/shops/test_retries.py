"""Checks which retry policies pass Shop.BacksOffDuringALongOutage. With THOROUGH=1, all
policies are checked."""

import pytest

from tests.thorough import is_thorough
from tests.verdicts.shops.edited_shops import REFERENCE, build, edited, judge, text_of

pytestmark = pytest.mark.thorough

TEST = "BacksOffDuringALongOutage"


def retrying(delay_ms: str, condition: str = "true", allowed: str = "true") -> str:
    """Returns a shop that keeps retrying on a timer after its immediate retries have
    failed, as long as `condition` holds. It postpones a retry unless `allowed` holds.
    The arguments are C expressions."""
    last = "    else if (task->in_flight == 0)\n"
    edits = {
        "uint32_t credit;": "uint32_t credit; uint64_t next_ms;",
        last: f"""else if (task->in_flight == 0 && {condition})
            env_timer(env, {delay_ms}, 1, tag_of(order, index));\n{last}""",
        "(void)kind;": f"""if (order != NULL && kind == 1) {{
            if ({allowed}) {{
                shop->next_ms = env_now_ms(env) + 50;
                send_attempt(shop, env, order, index);
            }} else {{
                env_timer(env, 330, 1, arg);
            }}
            return;
        }}""",
    }
    return edited(REFERENCE, edits)


def backoff(cap_ms: int) -> str:
    return f"(task->attempts < 11 ? 1u << task->attempts : {cap_ms}u)"


HEDGE_LIMITS = """ || order->tasks[index].attempts >= ATTEMPTS_MAX ||
        shop->credit < HEDGE_COST"""
POLLS_BUDGET = {
    " ||\n        shop->credit < HEDGE_COST)\n        return;": """) return;
        if (shop->credit < HEDGE_COST) {
            order->tasks[index].timer = env_timer(env, 10, 0, arg);
            return;
        }"""
}
UNSOUND = {
    "puts every second": retrying("1000", "task->stage == STAGE_PUT"),
    "gets every second": retrying("1000", "task->stage == STAGE_GET"),
    "every 500 ms": retrying("500"),
    "removals only": retrying("500", "order->request.action == SHOP_REMOVE"),
    "jitter without backoff": retrying("500 + env_random(env, 1000)"),
    "endless hedges": edited(REFERENCE, {HEDGE_LIMITS: "", "MS = 40": "MS = 500"}),
}
SOUND = {
    "backoff to 2 s": retrying(backoff(2000)),
    "backoff with full jitter": retrying(f"1 + env_random(env, {backoff(4000)})"),
    "polls its budget": edited(REFERENCE, POLLS_BUDGET),
    "many attempts": retrying("140", "task->attempts < 60"),
    "budget per second": retrying("140", allowed="env_now_ms(env) >= shop->next_ms"),
}


@pytest.mark.parametrize("name", UNSOUND if is_thorough() else ["puts every second"])
def test_endless_retries_fail(name: str) -> None:
    result = judge(build(name, UNSOUND[name]), TEST)
    assert result.verdict == "failed" and "at most 300 attempts" in text_of(result)


@pytest.mark.parametrize(
    "name", SOUND if is_thorough() else ["backoff to 2 s", "polls its budget"]
)
def test_limited_retries_pass(name: str) -> None:
    result = judge(build(name, SOUND[name]), TEST)
    assert result.verdict == "passed", result.message
