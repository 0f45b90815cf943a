"""Lab 2's questions about votes, masking quorums and the staleness model."""

from random import Random

from labs.framework.checkoff_questions.runner import Call, Runner, succeeded
from labs.framework.checkoff_questions.sheet import Prediction, Topic
from labs.framework.checkoff_questions.tables import table

NODES = [1, 2, 3, 4, 5]
VOTERS = [1, 2, 3, 4, 5, 6, 7]
DECISIONS = {2: "QUORUM_REACHED", 3: "QUORUM_IMPOSSIBLE"}


def deciding_vote(random: Random, runner: Runner) -> Prediction:
    needed = random.choice((3, 4, 5))
    votes = [(node, random.random() < 0.6) for node in random.sample(VOTERS, 7)]
    for index in sorted(random.sample(range(1, 7), 2)):
        votes.insert(index, random.choice(votes[:index]))
    calls: list[Call] = [("quorum_open", 0, VOTERS, len(VOTERS), needed)]
    for node, yes in votes:
        calls += [("quorum_vote", 0, node, int(yes)), ("quorum_decision", 0)]
        calls += [("quorum_count", 0, 1), ("quorum_count", 0, 0)]
    replies = runner.try_calls(calls)  # duplicate votes return an error
    succeeded(calls[0], replies[0])
    answer = "never"
    states = zip(replies[2::4], replies[3::4], replies[4::4])
    for number, ((decision,), (ayes,), (noes,)) in enumerate(states, 1):
        if decision in DECISIONS:
            answer = f"message {number}; {DECISIONS[decision]}; {ayes} yes, {noes} no"
            break
    rows = [
        ["message", *(str(index + 1) for index in range(len(votes)))],
        ["node", *(str(node) for node, _ in votes)],
        ["vote", *("yes" if yes else "no" for _, yes in votes)],
    ]
    return Prediction(
        f"A quorum needs {needed} of 7 voters. Each message is passed to quorum_vote.",
        table("Votes in order of arrival", rows),
        "After which message does the result of quorum_decision change, and to what? "
        "How many yes and no votes have been counted by then?",
        answer,
        {"needed": needed, "votes": votes},
    )


def vouched_value(random: Random, runner: Runner) -> Prediction:
    old, new, unfinished = zip(
        sorted(random.sample(range(2, 10), 3)), random.sample("abc", 3)
    )
    lie = random.choice([old, (unfinished[0], "d"), (99, "d")])
    pairs = random.sample([old, new, new, unfinished, lie], 5)
    replies = [(node, *pair) for node, pair in zip(NODES, pairs)]
    fields: list[object] = []
    for node, counter, value in replies:
        fields += [node, counter, 1, {"bytes": list(value.encode())}]
    chosen, highest = runner.calls(
        [(name, fields, 5, 1, 0) for name in ("masking_choose", "masking_counter")]
    )
    rows = [
        ["node", *map(str, NODES)],
        ["version", *(f"{counter}.1" for counter, _ in pairs)],
        ["value", *(value for _, value in pairs)],
    ]
    return Prediction(
        "These replies arrive during a put, and one replica is Byzantine (f = 1). A "
        "version is written as counter.writer.",
        table("The replies of five replicas", rows),
        "Which value does masking_choose select, and what does masking_counter find?",
        f"value {pairs[chosen[1]][1]}; counter {highest[1]}",
        {"replies": replies},
    )


def time_until_fresh(random: Random, runner: Runner) -> Prediction:
    r = random.choice((1, 2))
    # The replica with the fastest write replies last, so the get can be stale. The
    # round trips differ, because an implementation may break ties in any order.
    writes = [random.randint(1, 3), *random.sample(range(8, 20), 2)]
    delays = []
    for write, round_trip in zip(writes, (8, 6, 4)):
        read = random.randint(1, 3)
        delays.append((write, random.randint(1, 3), read, round_trip - read))
    random.shuffle(delays)
    fields = [delay for replica in delays for delay in replica]
    (reply,) = runner.calls([("staleness_once", 3, r, 1, 0, fields, 0)])
    put_us, _, fresh_after_us = reply[1]
    rows = [["replica", "write", "ack", "read", "response"]]
    rows += [[str(node), *map(str, own)] for node, own in zip(NODES, delays)]
    return Prediction(
        f"N = 3, R = {r} and W = 1. The table shows the delays in microseconds.",
        table("The delays of three replicas", rows),
        "What does staleness_once give for put_us and fresh_after_us?",
        f"put_us {put_us}; fresh_after_us {fresh_after_us}",
        {"r": r, "delays": delays},
    )


TOPICS = [
    Topic(
        "The deciding vote",
        "A",
        deciding_vote,
        "Each node counts once. A quorum is impossible as soon as the yes votes and "
        "the outstanding votes together are too few.",
    ),
    Topic(
        "Byzantine replies",
        "C",
        vouched_value,
        "The value is the newest one that two nodes report with the same version. The "
        "counter is the second highest, whatever the values are.",
    ),
    Topic(
        "Time until a get is fresh",
        "D",
        time_until_fresh,
        "The put returns after the shortest write + ack. Each of the first R replicas "
        "to reply is fresh after write - read - put_us, and one of them is enough.",
    ),
]
