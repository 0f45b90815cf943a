"""Lab 2's questions, about a register whose nodes take turns being down.

At most one quorum of nodes is up in each step, so the table determines which replicas
reply.
"""

from __future__ import annotations

from collections.abc import Sequence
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


def draw_puts(random: Random, cluster: Cluster, sizes: Sequence[int]) -> list[Step]:
    """Draws a put that reaches all replicas, followed by puts with these numbers of
    nodes. Consecutive quorums intersect, so the versions increase even if R + W <=
    N."""
    puts = [draw_step(random, cluster, cluster.n, "a")]
    previous = set(cluster.owners)
    for size, value in zip(sizes, "bcde"):
        put = draw_step(random, cluster, size, value)
        if size >= cluster.r:
            while previous.isdisjoint(put.up) or previous == set(put.up):
                put = draw_step(random, cluster, size, value)
            previous = set(put.up)
        puts.append(put)
    return puts


def _last_put(plan: Sequence[Step], nodes: Sequence[int], quorum: int) -> str:
    """Returns the last value that was put on any of the nodes with `quorum` nodes
    up."""
    puts = (step for step in plan if len(step.up) >= quorum)
    return max(put.value for put in puts if set(put.up).intersection(nodes))


def setting(cluster: Cluster) -> str:
    return f"A register has {cluster.quorums}. All requests use the same key."


def weak_quorums(random: Random, runner: Runner) -> Prediction:
    cluster = register(2)
    plan = draw_puts(random, cluster, random.sample([2, 2, 2, 2, 1], 4))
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
    while True:
        plan = draw_puts(random, cluster, random.sample([3, 3, 3, 3, 2], 4))
        get, index = draw_step(random, cluster, cluster.r), random.choice((4, 5, 5))
        written_back = _last_put(plan[:index], get.up, cluster.w)
        # The answer must depend on the write-back.
        if any(_last_put(plan, [node], cluster.w) < written_back for node in get.up):
            break
    plan.insert(index, get)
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
