"""Lab 5's questions, about short series of latencies.

All latencies are whole milliseconds below 50. A histogram's error of at most 1 %
therefore disappears when its result is rounded.
"""

from collections.abc import Mapping
from random import Random

from labs.framework.checkoff_questions.runner import Call, Runner, succeeded
from labs.framework.checkoff_questions.sheet import Prediction, Topic
from labs.framework.checkoff_questions.steps import listed
from labs.framework.checkoff_questions.tables import table

MS = 1000  # in microseconds
ROUNDED = "Round to whole milliseconds."

Counts = Mapping[int, int]  # maps latencies in ms to numbers of requests


def draw_counts(random: Random, tail: list[int], requests: int) -> dict[int, int]:
    """Draws a latency for each count in `tail`, and a lower one for all others."""
    latencies = [random.randint(1, 4), *sorted(random.sample(range(5, 49), len(tail)))]
    return dict(zip(latencies, [requests - sum(tail), *tail]))


def record(histogram: int, counts: Counts) -> list[Call]:
    records = [("histogram_record", histogram, ms * MS, n) for ms, n in counts.items()]
    return [("histogram_open", histogram), *records]


def percentiles(runner: Runner, setup: list[Call], *percents: float) -> list[str]:
    calls = [("histogram_percentile", 0, round(p * 10_000), 0) for p in percents]
    replies = runner.calls([*setup, *calls])[len(setup) :]
    return [f"{round(reply[1] / MS)} ms" for reply in replies]


def tail_percentiles(random: Random, runner: Runner) -> Prediction:
    tail = [random.randint(20, 90), random.randint(4, 12), random.randint(1, 8)]
    counts = draw_counts(random, [*tail, random.randint(1, 2)], 1000)
    p99, p999 = percentiles(runner, record(0, counts), 99, 99.9)
    rows = [("latency in ms", *counts), ("requests", *counts.values())]
    return Prediction(
        "A histogram has recorded these 1,000 requests.",
        table("Numbers of requests by latency", rows),
        "What does histogram_percentile give for the 99th and the 99.9th percentile? "
        + ROUNDED,
        f"99th: {p99}; 99.9th: {p999}",
        {"counts": counts},
    )


def merged_percentile(random: Random, runner: Runner) -> Prediction:
    busy = draw_counts(random, [random.randint(1, 5) for _ in range(3)], 900)
    slow = draw_counts(random, [random.randint(1, 5) for _ in range(3)], 100)
    latencies = sorted({*busy, *slow})
    rows = [["ms", *map(str, latencies)]]
    for name, counts in ("node 1", busy), ("node 2", slow):
        rows.append([name, *(str(counts.get(ms, "")) for ms in latencies)])
    setup = [*record(0, busy), *record(1, slow), ("histogram_merge", 0, 1)]
    return Prediction(
        "Node 1 has recorded 900 requests, and node 2 has recorded 100. The table "
        "counts them by latency. histogram_merge combines the two histograms.",
        table("Numbers of requests by latency", rows),
        f"What is the 99th percentile of the merged histogram? {ROUNDED}",
        percentiles(runner, setup, 99)[0],
        {"counts": (busy, slow)},
    )


def stall(random: Random, runner: Runner) -> Prediction:
    interval = random.choice((4, 5, 6))
    service = [random.randint(1, 3) for _ in range(7)]
    service[random.randrange(1, 3)] = random.randint(20, 35)
    calls: list[Call] = [("load_open", 0, 0, 0, interval * MS, len(service), 1)]
    spans, free = [], 0
    for request, ms in enumerate(service):
        sent = max(free, request * interval)
        free = sent + ms
        calls += [("load_due", 0, sent * MS, 0, 0), ("load_answered", 0, 0, free * MS)]
        spans.append((request, sent, free))
    median, worst = percentiles(runner, [*calls, ("load_times", 0, 0, 0)], 50, 100)
    return Prediction(
        f"A load generator has one connection, begin_us = 0, and an interval of "
        f"{interval} ms. A request is sent when load_due returns it.",
        table("Service times", [("request", "sent at (ms)", "reply at (ms)"), *spans]),
        f"What are the median and the maximum of load_latency? {ROUNDED}",
        f"median: {median}; maximum: {worst}",
        {"interval": interval, "service": service},
    )


def hedged_reads(random: Random, runner: Runner) -> Prediction:
    delay, budget = random.choice((6, 8, 10)), random.choice((400, 500, 600))
    starts = sorted(random.sample(range(0, 33, 3), 5))
    # A reply never coincides with the start of a read or with the end of a delay.
    busy = {time for start in starts for time in (start, start + delay)}
    latencies = random.sample((2, 4, 12, 14, 16, 18, 20), len(starts))
    ends = [
        next(time for time in range(start + ms, 99) if time not in busy)
        for start, ms in zip(starts, latencies)
    ]
    calls: list[Call] = [("hedge_open", 0, 0, 950_000, delay * MS, budget)]
    for now in range(max(ends) + 1):
        if now in starts:
            calls.append(("hedge_begin", 0, now * MS, [1, 2], 0))
        for read in (read for read, end in enumerate(ends) if end == now):
            calls.append(("hedge_answered", 0, read, 1, now * MS))
        calls += [("hedge_due", 0, now * MS, 0, 0)] * 3
    hedged = []
    for call, reply in zip(calls, runner.try_calls(calls)):
        if call[0] != "hedge_due":
            succeeded(call, reply)
        elif reply[0] == 0:
            hedged.append(f"read {reply[1]} at {call[2] // MS} ms")
    spans = zip(range(len(starts)), starts, ends)
    return Prediction(
        f"A new hedge object has a delay (first_us) of {delay} ms and a budget of "
        f"{budget} per thousand reads. The table shows when the first "
        "replica replies. The second replica never replies. The caller runs "
        "hedge_due every millisecond, after any other call at that time.",
        table("First requests", [("read", "hedge_begin (ms)", "reply (ms)"), *spans]),
        "Which reads get a hedged request, and when?",
        listed(hedged, "none"),
        {"delay": delay, "budget": budget, "reads": list(zip(starts, ends))},
    )


TOPICS = [
    Topic(
        "Percentiles",
        "A",
        tail_percentiles,
        "Of 1,000 requests, the 99th percentile is the 990th fastest, and the 99.9th "
        "is the 999th fastest. Neither is interpolated.",
    ),
    Topic(
        "Merging histograms",
        "A",
        merged_percentile,
        "The counts are added, and the result is the 11th slowest of all 1,000 "
        "requests. It cannot be computed from the nodes' own percentiles.",
    ),
    Topic(
        "A stall",
        "B",
        stall,
        "Latency runs from a request's due time, so requests that queue behind the "
        "stall are slow too. Measuring from the send time is coordinated omission.",
    ),
    Topic(
        "Hedged requests",
        "D",
        hedged_reads,
        "Each read adds the budget to the credit, and a hedged request costs 1,000. A "
        "solution chooses the initial credit, and whether reads wait for credit.",
    ),
]
