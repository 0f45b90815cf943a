"""Lab 4's questions, about suspicion, fallback nodes and background repair."""

import itertools
from collections.abc import Iterator, Sequence
from hashlib import md5
from random import Random

from labs.framework.checkoff_questions import steps
from labs.framework.checkoff_questions.runner import Call, Runner
from labs.framework.checkoff_questions.sheet import Prediction, Topic
from labs.framework.checkoff_questions.steps import BETWEEN_STEPS, Cluster, Step, listed
from labs.framework.checkoff_questions.tables import table

PEER = 2


def suspicion(random: Random, runner: Runner) -> Prediction:
    timeout, probe = random.randrange(100, 200, 20), random.choice((30, 40, 50))
    cap = probe * random.choice((3, 5, 6))
    answered = random.randrange(0, 50, 10)
    first = answered + random.randrange(60, 100, 10)
    requests = [answered, first, first + random.randrange(60, 100, 10)]
    probes = [first + timeout + probe + random.choice((10, 20, 30))]
    probes.append(probes[0] + 2 * probe + random.choice((10, 20, 30)))
    scan = range(requests[-1], probes[0], 10)
    calls: list[Call] = [
        ("detector_open", 0, 0, timeout, probe, cap),
        ("detector_asked", 0, PEER, answered),
        ("detector_heard", 0, PEER, answered + 5),
        *(("detector_asked", 0, PEER, time) for time in requests[1:]),
    ]
    setup = len(calls)
    calls += [("detector_suspects", 0, PEER, time) for time in scan]
    calls += [("detector_due", 0, time, 1, 0) for time in probes]
    replies = runner.calls([*calls, ("detector_next", 0, 0)])[setup:]
    suspected = [f"{time} ms" for time, reply in zip(scan, replies) if reply[0]]
    rows = [
        ["call", "times in ms"],
        ["detector_asked", listed(requests)],
        ["detector_heard", str(answered + 5)],
        ["detector_due", listed(probes)],
    ]
    return Prediction(
        f"A detector has patience_ms = {timeout}, probe_ms = {probe} and probe_most_ms "
        f"= {cap}. The table shows all calls, which concern a single peer. Assume "
        "the suggested design of detector.h, with a timeout of patience_ms.",
        table("Requests, replies and probes", rows),
        "From what time on is the peer suspected? What time does detector_next give "
        "after the last call?",
        f"suspected from {suspected[0] if suspected else 'no time before the probes'}; "
        f"next probe at {replies[-1][1]} ms",
        {"config": (timeout, probe, cap), "requests": requests, "probes": probes},
    )


def fallback_nodes(random: Random, runner: Runner) -> Prediction:
    order = random.sample(range(1, 10), 7)
    suspects = random.sample(order[:3], random.choice((2, 2, 3)))
    suspects += random.sample(order[3:], random.choice((1, 2, 3)))
    flags = [int(node in suspects) for node in order]
    reply = runner.calls([("sloppy_targets", order, flags, len(order), 3, 0)])[0]
    rows = [
        ["node", *map(str, order)],
        ["owner", *("yes" if node in order[:3] else "" for node in order)],
        ["suspected", *("yes" if flag else "" for flag in flags)],
    ]
    return Prediction(
        "The table shows a key's preference list from left to right, with N = 3.",
        table("A preference list with suspected nodes", rows),
        "Which node does sloppy_targets choose for each of the three owners?",
        "; ".join(f"node {n} for {o}" for n, o in zip(reply[1][::2], reply[1][1::2])),
        {"order": order, "suspected": flags},
    )


def hinted_handoff(random: Random, runner: Runner) -> Prediction:
    order = steps.preference_list(runner, "dynamo", 6)
    cluster = Cluster("dynamo", order, 3, 2, 3, "sloppy 1 sync_ms 0", step_ms=2000)
    at, *others = random.sample(cluster.owners, 3)
    # If two owners and a fallback node were down, the order in which they time out
    # would affect the hints.
    down = random.choice((others, others, others, [others[0], order[3]]))
    put = Step(tuple(node for node in order if node not in down), "alice", at, "a")
    # There is no third step, because a restart can undo the deletion of a hint.
    absent = {random.choice(cluster.owners), random.choice(order[3:])}
    plan = [put, Step(tuple(node for node in order if node not in absent))]
    script = cluster.script(plan)
    return Prediction(
        f"A store has {cluster.quorums}, with sloppy quorums and without anti-entropy. "
        f"The preference list is {listed(order)}. The put tries fallback nodes until "
        f"it succeeds. {BETWEEN_STEPS}",
        cluster.table(plan),
        "Which owners hold the value at the end? Who holds a hint, and for whom?",
        steps.holdings(runner.scenario(script), order),
        {"cluster": cluster, "steps": plan},
        script,
    )


def anti_entropy(random: Random, runner: Runner) -> Prediction:
    nodes = (1, 2, 3, 4)
    cluster = Cluster("dynamo", nodes, 4, 1, 1, "sloppy 0 sync_ms 100", step_ms=2000)
    plan = [
        Step((node,), client, node, value)
        for node, client, value in zip(
            random.sample(nodes, 3), ("alice", "bob", "carol"), "abc"
        )
    ]
    plan += map(Step, random.sample(list(itertools.combinations(nodes, 2)), 2))
    script = cluster.script(plan)
    return Prediction(
        f"A store has {cluster.quorums}, with strict quorums and anti-entropy. All "
        f"puts use the same key and an empty context. {BETWEEN_STEPS}",
        cluster.table(plan),
        "Which values does each node hold at the end?",
        steps.holdings(runner.scenario(script), nodes),
        {"cluster": cluster, "steps": plan},
        script,
    )


def position(key: str) -> str:
    return md5(key.encode()).hexdigest()


def keys_under(digit: str, salt: int) -> Iterator[str]:
    keys = (f"key-{salt}-{number}" for number in itertools.count())
    return (key for key in keys if position(key).startswith(digit))


def as_bytes(data: bytes) -> dict[str, list[int]]:
    return {"bytes": list(data)}


def subtree(path: str) -> tuple[int, dict[str, list[int]]]:
    return len(path), as_bytes(bytes.fromhex(path.ljust(32, "0")))


def fill_tree(keys: Sequence[str]) -> list[Call]:
    puts = [("merkle_put", 0, as_bytes(key.encode()), as_bytes(b"v")) for key in keys]
    return [("merkle_open", 0), *puts]


def merkle_descent(random: Random, runner: Runner) -> Prediction:
    digits, salt = sorted(random.sample("0123456789abcdef", 4)), random.randrange(10**6)
    counts = random.sample((9, 15, 16, 16, 17, 20), len(digits))
    extended = random.sample(digits, 3)  # B has one more key under these digits
    shared, extra = [], {}
    for digit, count in zip(digits, counts):
        keys = keys_under(digit, salt)
        shared += list(itertools.islice(keys, count))
        if digit in extended:
            extra[digit] = next(keys)
    # B describes every subtree that A could ask for, and A compares all of them.
    paths = ["", *digits]
    describes = [("merkle_describe", 0, *subtree(p), 8192, 0) for p in paths]
    replies = runner.calls([*fill_tree([*shared, *extra.values()]), *describes])
    compares = [
        ("merkle_compare", 0, *subtree(path), reply[2], 0)
        for path, reply in zip(paths, replies[-len(paths) :])
    ]
    differences = runner.calls([*fill_tree(shared), *compares])[-len(paths) :]
    requested = [""]
    for path, (_, _, _, nodes, *_) in zip(paths, differences):
        if path in requested:
            requested += [
                bytes(digest["bytes"]).hex()[:depth]
                for depth, digest in zip(nodes[::2], nodes[1::2])
            ]
    rows = [
        ["first digit", *digits],
        ["keys at A", *map(str, counts)],
        ["keys at B", *(str(n + (d in extra)) for d, n in zip(digits, counts))],
        [
            "only at B",
            *(position(extra[d])[:4] + "…" if d in extra else "" for d in digits),
        ],
    ]
    return Prediction(
        "The table counts the keys of two Merkle trees by the first hex digit of their "
        "positions. The trees are equal, except for three keys that only B has. The "
        "last row shows their positions. MERKLE_LEAF_MAX is 16, and no subtree with a "
        "two-digit path has more keys than that.",
        table("The keys of two Merkle trees", rows),
        "A compares B's description of the root with its own tree, and then descends "
        "as merkle_compare directs. List the paths of all subtrees that it requests.",
        listed(sorted(requested[1:])),
        {"shared": shared, "extra": list(extra.values())},
    )


TOPICS = [
    Topic(
        "Suspicion",
        "A",
        suspicion,
        "The timeout runs from the oldest unanswered request. In the suggested design, "
        "it is patience_ms, and the interval since the last probe doubles up to its "
        "cap.",
    ),
    Topic(
        "Fallback nodes",
        "B",
        fallback_nodes,
        "Each suspected owner gets the next non-owner that is neither suspected nor "
        "taken. If none is left, the owner remains its own target.",
    ),
    Topic(
        "Hinted handoff",
        "C",
        hinted_handoff,
        "Hints go to the first running non-owners. A hint survives restarts, and is "
        "delivered and deleted only when its holder and its owner are both up.",
    ),
    Topic(
        "Merkle trees",
        "D",
        merkle_descent,
        "Only subtrees with different hashes are requested. The descent continues "
        "while either side has more than 16 keys in the subtree.",
    ),
    Topic(
        "Anti-entropy",
        "E",
        anti_entropy,
        "Two running owners end up with the union of their versions, including "
        "those that came from a third node. The concurrent puts stay siblings.",
    ),
]
