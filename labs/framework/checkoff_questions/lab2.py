"""Lab 2's questions, about a register whose nodes take turns being down.

At most one quorum of nodes is up in each step, so the table determines which replicas
reply.
"""

from __future__ import annotations

from random import Random

from labs.framework.checkoff_questions import steps
from labs.framework.checkoff_questions.runner import Runner
from labs.framework.checkoff_questions.sheet import Prediction, Topic
from labs.framework.checkoff_questions.steps import BETWEEN_STEPS, Cluster, Step

NODES = (1, 2, 3, 4, 5)


def register(quorum: int) -> Cluster:
    return Cluster("register", NODES, len(NODES), quorum, quorum)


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
    for index, value in enumerate("bcde"[:count]):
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
    cluster = register(2)
    plan = draw_puts(random, cluster, 4)
    # The gets use different nodes, so their results do not depend on a write-back,
    # which is optional if R + W <= N.
    *readers, unread = random.sample(NODES, len(NODES))
    plan += [Step(tuple(up), "carol", up[0]) for up in (readers[:2], readers[2:])]
    script = cluster.script(plan)
    run = runner.scenario(script)
    *_, first, second = steps.results(run)
    return Prediction(
        f"{setting(cluster)} {BETWEEN_STEPS}",
        cluster.table(plan),
        f"What do the two gets return, and which value does node {unread} hold?",
        f"{first}, then {second}; {steps.holdings(run, [unread])}",
        {"cluster": cluster, "steps": plan},
        script,
    )


def replicas(random: Random, runner: Runner) -> Prediction:
    cluster = register(3)
    plan = draw_puts(random, cluster, 4)
    plan.insert(random.choice((4, 5, 5)), draw_step(random, cluster, cluster.r))
    script = cluster.script(plan)
    return Prediction(
        f"{setting(cluster)} {BETWEEN_STEPS}",
        cluster.table(plan),
        "Which value does each node hold at the end?",
        steps.holdings(runner.scenario(script), cluster.order),
        {"cluster": cluster, "steps": plan},
        script,
    )


TOPICS = [
    Topic(
        "Small quorums",
        "B",
        weak_quorums,
        "A get returns the newest value on the nodes that are up. Since R + W <= N, "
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
]
