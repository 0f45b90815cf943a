"""Lab 2's questions, about a register whose nodes take turns being down.

The steps are drawn so that every correct solution gives the same answer, whichever
replicas reply first. The answer is never simply the last successful put on each node.
"""

from collections.abc import Sequence
from random import Random

from labs.framework.checkoff_questions import steps
from labs.framework.checkoff_questions.runner import Runner
from labs.framework.checkoff_questions.sheet import Prediction, Topic
from labs.framework.checkoff_questions.steps import BETWEEN_STEPS, Cluster, Step


def register(n: int, r: int, w: int) -> Cluster:
    return Cluster("register", range(1, n + 1), n, r, w)


def draw_step(random: Random, cluster: Cluster, size: int, value: str = "") -> Step:
    up = tuple(sorted(random.sample(cluster.owners, size)))
    client = random.choice(("alice", "bob"))
    return Step(up, client, random.choice(up), value)


def _last_puts(plan: Sequence[Step], nodes: Sequence[int], min_up: int) -> list[str]:
    """Returns each node's last put, among the steps with at least `min_up` nodes up."""
    puts = [step for step in plan if len(step.up) >= min_up]
    return [max(put.value for put in puts if node in put.up) for node in nodes]


def _every_quorum_has(value: str, held: Sequence[str], cluster: Cluster) -> bool:
    """Returns whether every read quorum sees `value`, given each replica's value."""
    return len(held) - held.count(value) < cluster.r


def draw_puts(random: Random, cluster: Cluster, sizes: Sequence[int]) -> list[Step]:
    """Draws a put that reaches all replicas, and then one put for each size.

    Each put reads the version of the previous one, so the versions increase even if
    R + W <= N.
    """
    puts = [draw_step(random, cluster, cluster.n, "a")]
    previous = puts[0]
    for size, value in zip(sizes, "bcde"):
        put = draw_step(random, cluster, size, value)
        if size >= cluster.r:
            while put.up == previous.up or not _every_quorum_has(
                previous.value, _last_puts(puts, put.up, cluster.r), cluster
            ):
                put = draw_step(random, cluster, size, value)
            previous = put
        puts.append(put)
    return puts


def setting(cluster: Cluster) -> str:
    return f"A register has {cluster.quorums}. All requests use the same key."


def weak_quorums(random: Random, runner: Runner) -> Prediction:
    cluster = register(n=7, r=2, w=3)
    while True:
        plan = draw_puts(random, cluster, random.sample([3, 3, 2, 2, 1], 4))
        # The gets use different nodes, so their results do not depend on a write-back,
        # which is optional if R + W <= N.
        *readers, unread = random.sample(cluster.owners, cluster.n)
        gets = readers[:3], readers[3:]
        held = [_last_puts(plan, up, cluster.r) for up in gets]
        is_determined = all(_every_quorum_has(max(h), h, cluster) for h in held)
        shows_failed_put = any(
            max(_last_puts(plan, up, cluster.r)) != max(_last_puts(plan, up, cluster.w))
            for up in (*gets, [unread])
        )
        if is_determined and shows_failed_put:
            break
    plan += [Step(tuple(up), "carol", up[0]) for up in gets]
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
    cluster = register(n=5, r=3, w=3)
    while True:
        plan = draw_puts(random, cluster, random.sample([3, 3, 3, 3, 2], 4))
        get, index = draw_step(random, cluster, cluster.r), random.choice((4, 5, 5))
        written_back = max(_last_puts(plan[:index], get.up, cluster.w))
        # The answer must depend on the write-back.
        if min(_last_puts(plan, get.up, cluster.w)) < written_back:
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
        "they may have missed acknowledged puts. A put with only R nodes up fails, but "
        "still stores its value on them. With fewer, it stores nothing.",
    ),
    Topic(
        "What the replicas hold",
        "B",
        replicas,
        "A put without a quorum fails before it stores anything. A get whose replies "
        "differ writes the newest value back to the nodes that are up.",
    ),
]
