"""Lab 3's questions about a store with N = 3 and R = W = 2.

One owner is down in every step but the first, so the picture determines which replicas
reply.
"""

from __future__ import annotations

from collections.abc import Mapping
from random import Random

from labs.framework.checkoff_questions import steps
from labs.framework.checkoff_questions.lab3_clocks import NOTATION
from labs.framework.checkoff_questions.runner import Runner
from labs.framework.checkoff_questions.sheet import Prediction, Topic
from labs.framework.checkoff_questions.steps import BETWEEN_STEPS, Cluster, Step

CLIENTS = ("alice", "bob", "carol")
NODES = (1, 2, 3)


def setting(cluster: Cluster) -> str:
    return (
        f"{cluster.program}_program runs with {cluster.quorums}, on one key. A put "
        f"carries the context of its client's earlier get, if any. {BETWEEN_STEPS}"
    )


def draw_step(
    random: Random, cluster: Cluster, client: str, at: int, value: str = ""
) -> Step:
    other = random.choice([node for node in cluster.owners if node != at])
    return Step((at, other), client, at, value)


def draw_writes(
    random: Random, cluster: Cluster, coordinators: Mapping[str, int], gets: int
) -> list[Step]:
    """Draws a first put that reaches all owners, followed by one put of each client in
    random order. Of these clients, `gets` read the key at some point before their put.
    The first writer always does, since plain vector clocks require it."""
    first, *others = coordinators
    readers = [first, *random.sample(others, gets - 1)]
    turns = [*coordinators, *readers]
    random.shuffle(turns)
    plan = [Step(tuple(cluster.owners), first, coordinators[first], "a")]
    values = iter("bcd")
    for index, client in enumerate(turns):
        value = "" if client in turns[index + 1 :] else next(values)
        plan.append(draw_step(random, cluster, client, coordinators[client], value))
    return plan


def own_coordinators(random: Random, cluster: Cluster, count: int) -> dict[str, int]:
    """Gives each client its own coordinator, as plain vector clocks require."""
    return dict(zip(CLIENTS, random.sample(cluster.owners, count)))


def last_get(
    random: Random, runner: Runner, cluster: Cluster, writes: list[Step]
) -> Prediction:
    plan = [*writes, draw_step(random, cluster, "dave", random.choice(NODES))]
    script = cluster.script(plan)
    return Prediction(
        setting(cluster),
        cluster.picture(plan),
        "Which values does the last get return?",
        steps.last_result(runner.scenario(script)),
        {"cluster": cluster, "steps": plan},
        script,
    )


def siblings(random: Random, runner: Runner) -> Prediction:
    cluster = Cluster("vclock", NODES, 3, 2, 2)
    plan = draw_writes(random, cluster, own_coordinators(random, cluster, 3), gets=2)
    return last_get(random, runner, cluster, plan)


def stored_clocks(random: Random, runner: Runner) -> Prediction:
    cluster = Cluster("vclock", NODES, 3, 2, 2)
    coordinators = own_coordinators(random, cluster, 2)
    plan = draw_writes(random, cluster, coordinators, gets=random.choice((1, 2, 2)))
    node = plan[-1].at
    script = cluster.script(plan)
    return Prediction(
        setting(cluster),
        cluster.picture(plan),
        f"Which versions does node {node} hold at the end? Give each value and its "
        f"clock. {NOTATION}",
        runner.scenario(script).nodes[node]["text"] or "nothing",
        {"cluster": cluster, "steps": plan},
        script,
    )


def read_repair(random: Random, runner: Runner) -> Prediction:
    # The coordinator is not a replica, so all replies to it are messages.
    cluster = Cluster("vclock", steps.preference_list(runner, "vclock", 4), 3, 2, 2)
    coordinators = own_coordinators(random, cluster, 2)
    plan = draw_writes(random, cluster, coordinators, gets=random.choice((1, 2)))
    at = cluster.order[-1]
    get = Step((*random.sample(cluster.owners, 2), at), "dave", at)
    plan.append(get)
    script = cluster.script(plan)
    replies, later = steps.split_at_replies(runner.scenario(script), get, "versions")
    merges = {
        event["to"]: event["versions"]
        for event in later
        if event["e"] == "send" and event["kind"] == "merge"
    }
    sent = [f"to node {node}: {merges[node]}" for node in sorted(merges)]
    return Prediction(
        f"{setting(cluster)} The picture stops when node {at} has received the "
        '"versions" replies shown.',
        cluster.picture(plan, replies),
        f'To which nodes, if any, does node {at} then send a "merge", and with which '
        "versions?",
        "; ".join(sent) or "to no node",
        {"cluster": cluster, "steps": plan},
        script,
    )


def shared_coordinator(random: Random, runner: Runner) -> Prediction:
    cluster = Cluster("dvv", NODES, 3, 2, 2)
    shared = random.choice(NODES)
    coordinators = dict(zip(CLIENTS, (shared, shared, random.choice(NODES))))
    plan = draw_writes(random, cluster, coordinators, gets=2)
    return last_get(random, runner, cluster, plan)


TOPICS = [
    Topic(
        "Siblings",
        "C",
        siblings,
        "Since R + W > N, each get sees all earlier puts. A put supersedes exactly the "
        "values that its client's get returned, and all other values survive.",
    ),
    Topic(
        "Stored clocks",
        "C",
        stored_clocks,
        "A new clock is the put's context, with the coordinator's counter raised. The "
        "node also keeps any concurrent version that reached it while it was up.",
    ),
    Topic(
        "Read repair",
        "C",
        read_repair,
        "The coordinator merges the replies, and must send each replica that replied "
        "the versions that it lacks. Sending more is harmless.",
    ),
    Topic(
        "Dots",
        "E",
        shared_coordinator,
        "A put removes only the versions whose dots its context covers. Concurrent "
        "puts therefore stay siblings, even if they have the same coordinator.",
    ),
]
