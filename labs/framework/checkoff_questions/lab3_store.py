"""Lab 3's questions about a store with N = 3 and R = W = 2.

One owner is down in every step but the first, so the table determines which replicas
reply.
"""

from collections.abc import Mapping
from random import Random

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


def after_a_get(
    random: Random, runner: Runner, cluster: Cluster, writes: list[Step], details: str
) -> Prediction:
    """Asks about the coordinator of a final get. Its state before read repair depends
    on whether the implementation sends full version sets."""
    node = random.choice(NODES)
    plan = [*writes, draw_step(random, cluster, "dave", node)]
    script = cluster.script(plan)
    return Prediction(
        setting(cluster),
        cluster.table(plan),
        f"Which values does node {node} hold at the end, and {details}",
        runner.scenario(script).nodes[node]["text"] or "nothing",
        {"cluster": cluster, "steps": plan},
        script,
    )


def siblings(random: Random, runner: Runner) -> Prediction:
    cluster = Cluster("vclock", NODES, 3, 2, 2)
    # Each client has its own coordinator, as plain vector clocks require.
    coordinators = dict(zip(CLIENTS, random.sample(NODES, len(NODES))))
    plan = draw_writes(random, cluster, coordinators, gets=2)
    return after_a_get(random, runner, cluster, plan, f"with which clocks? {NOTATION}")


def shared_coordinator(random: Random, runner: Runner) -> Prediction:
    cluster = Cluster("dvv", NODES, 3, 2, 2)
    shared = random.choice(NODES)
    coordinators = dict(zip(CLIENTS, (shared, shared, random.choice(NODES))))
    plan = draw_writes(random, cluster, coordinators, gets=2)
    details = "with which dots (node, counter)? What is the clock of its set?"
    return after_a_get(random, runner, cluster, plan, details)


TOPICS = [
    Topic(
        "Siblings",
        "C",
        siblings,
        "Since R + W > N, each get sees all earlier puts, and it repairs its "
        "coordinator. A new clock is the put's context, with the coordinator's counter "
        "raised.",
    ),
    Topic(
        "Dots",
        "E",
        shared_coordinator,
        "A put removes only the versions whose dots its context covers. Concurrent "
        "puts therefore stay siblings, even if they have the same coordinator.",
    ),
]
