"""Lab 3's questions about vector clocks, which need no cluster."""

import itertools
from collections.abc import Mapping, Sequence
from random import Random

from labs.framework.checkoff_questions.runner import Call, Runner
from labs.framework.checkoff_questions.sheet import Prediction, Topic
from labs.framework.checkoff_questions.steps import listed
from labs.framework.checkoff_questions.tables import table

NODES = (1, 2, 3, 4)
BEFORE = 2
ORDERS = {1: "equal", BEFORE: "before", 3: "after", 4: "concurrent"}  # see vclock.h
NOTATION = "Write a clock as <node:counter ...>."
# The alternative sets of versions that each put may have read.
PARENTS = {
    "A": [""],
    "B": ["A"],
    "C": ["A"],
    "D": ["B"],
    "E": ["B", "C", "BC", "BC"],
    "F": ["C"],
    "G": ["DE", "DF", "EF"],
}

Write = tuple[int, Sequence[str]]  # the coordinator, and the versions that were read
Clock = Mapping[int, tuple[int, int]]  # maps nodes to their counters and timestamps


def clock_text(reply: Sequence[Sequence[int]]) -> str:
    """Formats the reply to vclock_pairs."""
    nodes, counters = reply[1][0::3], reply[1][1::3]
    return "<" + " ".join(f"{n}:{c}" for n, c in zip(nodes, counters)) + ">"


def open_clock(slot: int, clock: Clock) -> list[Call]:
    raises = [("vclock_raise", slot, node, *entry) for node, entry in clock.items()]
    return [("vclock_open", slot), *raises]


def draw_history(random: Random) -> dict[str, Write]:
    """Draws writes such that each descends from its coordinator's previous write."""
    while True:
        history: dict[str, Write] = {}
        ancestors: dict[str, set[str]] = {}
        for name, choices in PARENTS.items():
            read = random.choice(choices)
            ancestors[name] = set(read).union(*(ancestors[each] for each in read))
            busy = {history[v][0] for v in history.keys() - ancestors[name]}
            if free := [node for node in NODES if node not in busy]:
                history[name] = random.choice(free), read
        if len(history) == len(ancestors):
            return history


def clocks_of_history(random: Random, runner: Runner) -> Prediction:
    history = draw_history(random)
    slots = {name: slot for slot, name in enumerate(history)}
    other = random.choice("DEF")
    calls: list[Call] = []
    for name, (node, read) in history.items():
        calls.append(("vclock_open", slots[name]))
        calls += [("vclock_merge", slots[name], slots[each]) for each in read]
        calls.append(("vclock_increment", slots[name], node, 1))
    calls += [("vclock_pairs", slots[name], len(NODES)) for name in (other, "G")]
    *_, first, last = runner.calls(calls)
    rows = [["version", "coordinator", "its put had read"]]
    rows += [[name, f"node {n}", listed(read)] for name, (n, read) in history.items()]
    return Prediction(
        "A version's clock starts empty. It gets vclock_merge for each version that "
        "its put had read, and then vclock_increment for its coordinator.",
        table("A history of versions", rows),
        f"What are the clocks of {other} and G? {NOTATION}",
        f"{other}: {clock_text(first)}; G: {clock_text(last)}",
        {"history": history, "other": other},
    )


def draw_counters(random: Random) -> list[tuple[int, ...]]:
    """Draws five different clocks, at least one of which is before another."""
    counters = random.sample(list(itertools.product((1, 2, 3), repeat=3)), 4)
    lower = list(random.choice(counters))
    lower[random.randrange(3)] = 0
    return random.sample([*counters, tuple(lower)], 5)


def ancestors(random: Random, runner: Runner) -> Prediction:
    counters = draw_counters(random)
    clocks = {
        name: {node: (counter, 1) for node, counter in zip(NODES, row) if counter}
        for name, row in zip("ABCDE", counters)
    }
    slots = range(len(clocks))
    setup = [c for i, clock in enumerate(clocks.values()) for c in open_clock(i, clock)]
    compares = [("vclock_compare", a, b) for a in slots for b in slots]
    orders = runner.calls([*setup, *compares])[len(setup) :]
    obsolete = {a for (_, a, _), order in zip(compares, orders) if order == [BEFORE]}
    rows = [["version", *(f"node {node}" for node in NODES[:3])]]
    rows += [
        [name, *(str(c or "") for c in row)] for name, row in zip(clocks, counters)
    ]
    return Prediction(
        "A replica receives five versions of a key. The table shows the counters in "
        "their clocks. An empty cell means that the clock has no entry for that node.",
        table("Five vector clocks", rows),
        "The replica discards a version if vclock_compare finds it to be before "
        "another. Which versions remain?",
        listed(name for slot, name in enumerate(clocks) if slot not in obsolete),
        {"clocks": clocks},
    )


def truncation(random: Random, runner: Runner) -> Prediction:
    times = random.sample(range(10, 60, 5), len(NODES))
    oldest = NODES[times.index(min(times))]  # a put here causes a false conflict
    writer, later = random.choice((oldest, *NODES)), random.choice((60, 70, 80))
    first = {node: (random.randint(1, 4), time) for node, time in zip(NODES, times)}
    second = {**first, writer: (first[writer][0] + 1, later)}
    most = random.choice((2, 3))
    calls: list[Call] = []
    for slot, clock in enumerate((first, second)):
        calls += [*open_clock(slot, clock), ("vclock_truncate", slot, most)]
    calls += [("vclock_pairs", slot, len(NODES)) for slot in (0, 1)]
    *_, a, b, order = runner.calls([*calls, ("vclock_compare", 0, 1)])
    rows = [["entry", *(f"node {node}" for node in NODES)]]
    for name, clock in (("A", first), ("B", second)):
        rows.append([f"{name}: counter", *(str(c) for c, _ in clock.values())])
        rows.append([f"{name}: time_ms", *(str(t) for _, t in clock.values())])
    return Prediction(
        f"Version B descends from version A, through a put at node {writer}. "
        f"vclock_truncate then reduces each of the two clocks to {most} entries.",
        table("Two vector clocks with timestamps", rows),
        "What are the truncated clocks, and what does vclock_compare(A, B) return? "
        + NOTATION,
        f"A: {clock_text(a)}; B: {clock_text(b)}; {ORDERS.get(order[0], order[0])}",
        {"clocks": (first, second), "most": most},
    )


TOPICS = [
    Topic(
        "Clocks of a history",
        "A",
        clocks_of_history,
        "A merge takes the maximum of each counter, not the sum. Only the "
        "coordinator's counter is then incremented.",
    ),
    Topic(
        "Ancestors and siblings",
        "A",
        ancestors,
        "A clock is before another only if none of its counters is higher. A missing "
        "entry counts as 0. The remaining versions are concurrent.",
    ),
    Topic(
        "Truncation",
        "D",
        truncation,
        "The entries with the earliest timestamps are dropped, whatever their "
        "counters. If A and B lose different entries, their clocks can look "
        "concurrent.",
    ),
]
