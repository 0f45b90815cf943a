"""Lab 2's questions, about a register whose nodes take turns being down.

At most one quorum of nodes is up in each step, so the picture determines which replicas
reply.
"""

from __future__ import annotations

from random import Random

from labs.framework.checkoff_questions import steps
from labs.framework.checkoff_questions.runner import Runner, error_name
from labs.framework.checkoff_questions.sheet import Prediction, Topic
from labs.framework.checkoff_questions.steps import BETWEEN_STEPS, Cluster, Step

# Each pair is N and the size of both quorums.
WEAK, STRICT = ((4, 2), (5, 2)), ((3, 2), (5, 3))


def register(n: int, quorum: int) -> Cluster:
    return Cluster("register", range(1, n + 1), n, quorum, quorum)


def draw_step(random: Random, cluster: Cluster, size: int, value: str = "") -> Step:
    up = tuple(sorted(random.sample(cluster.owners, size)))
    client = random.choice(("alice", "bob"))
    return Step(up, client, random.choice(up), value)


def draw_puts(random: Random, cluster: Cluster, count: int) -> list[Step]:
    """Draws a put that reaches all replicas, followed by `count` puts that do not.
    Consecutive quorums intersect, so the versions increase even if R + W <= N. One of
    the puts may lack a quorum."""
    puts = [draw_step(random, cluster, cluster.n, "a")]
    previous = set(cluster.owners)
    failing = random.randrange(2 * count)
    for index, value in enumerate("bcd"[:count]):
        if index == failing:
            puts.append(draw_step(random, cluster, cluster.w - 1, value))
            continue
        put = draw_step(random, cluster, cluster.w, value)
        while previous.isdisjoint(put.up) or previous == set(put.up):
            put = draw_step(random, cluster, cluster.w, value)
        puts.append(put)
        previous = set(put.up)
    return puts


def setting(cluster: Cluster) -> str:
    return f"A register has {cluster.quorums}. All requests use the same key."


def weak_quorums(random: Random, runner: Runner) -> Prediction:
    cluster = register(*random.choice(WEAK))
    plan = draw_puts(random, cluster, 3)
    latest = [put for put in plan if len(put.up) == cluster.w][-1]
    # Few gets would be stale by chance, so prefer one that misses the latest put.
    gets = [draw_step(random, cluster, cluster.r) for _ in range(5)]
    plan.append(min(gets, key=lambda get: not set(get.up).isdisjoint(latest.up)))
    script = cluster.script(plan)
    return Prediction(
        f"{setting(cluster)} {BETWEEN_STEPS}",
        cluster.picture(plan),
        "What does the get return?",
        steps.last_result(runner.scenario(script)),
        {"cluster": cluster, "steps": plan},
        script,
    )


def replicas(random: Random, runner: Runner) -> Prediction:
    cluster = register(*random.choice(STRICT))
    plan = draw_puts(random, cluster, 3)
    plan.insert(random.choice((2, 3, 4, 4)), draw_step(random, cluster, cluster.r))
    script = cluster.script(plan)
    return Prediction(
        f"{setting(cluster)} {BETWEEN_STEPS}",
        cluster.picture(plan),
        "Which value does each node hold at the end?",
        steps.holdings(runner.scenario(script), cluster.order),
        {"cluster": cluster, "steps": plan},
        script,
    )


def next_message(random: Random, runner: Runner) -> Prediction:
    n, quorum = random.choice(STRICT)
    # The coordinator is not a replica, so all replies to it are messages.
    order = steps.preference_list(runner, "register", n + 1)
    cluster = Cluster("register", order, n, quorum, quorum)
    replying = draw_step(random, cluster, quorum)
    get = Step((*replying.up, order[-1]), replying.client, order[-1])
    plan = [*draw_puts(random, cluster, 2), get]
    script = cluster.script(plan)
    replies, later = steps.split_at_replies(runner.scenario(script), get, "value")
    answer = "nothing"
    for event in later:
        if event["e"] == "reply":
            code = event["code"]
            result = error_name(code) if code else steps.listed(event["values"])
            answer = f"the reply to the client, with {result}"
            break
        if event["e"] == "send" and event["kind"] != "read?":
            value = f", with {event['value']}" if "value" in event else ""
            answer = f'a "{event["kind"]}" message{value}'
            break
    return Prediction(
        f"{setting(cluster)} {BETWEEN_STEPS} The picture stops when node {get.at} has "
        'received the "value" replies shown. A version is written as counter.writer.',
        cluster.picture(plan, replies),
        f'Apart from "read?", what does node {get.at} send next: the reply to the '
        "client, or a message to replicas? Give only its kind and its value.",
        answer,
        {"cluster": cluster, "steps": plan},
        script,
    )


TOPICS = [
    Topic(
        "Small quorums",
        "B",
        weak_quorums,
        "The get returns the newest value on the nodes that are up. Since R + W <= N, "
        "they may have missed acknowledged puts. A put without a quorum stores "
        "nothing.",
    ),
    Topic(
        "What the replicas hold",
        "B",
        replicas,
        "A put without a quorum fails before it stores anything. A get whose replies "
        "differ writes the newest value back to the nodes that are up.",
    ),
    Topic(
        "The next message",
        "B",
        next_message,
        "If the replies differ, the get must write the newest value back, or a later "
        "get could return an older one. If they agree, the write-back is optional.",
    ),
]
