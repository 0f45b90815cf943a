"""Lab 1's questions, about a ring that has only 64 positions."""

import math
from collections.abc import Iterable, Mapping, Sequence
from random import Random

from labs.framework.checkoff_questions.runner import Call, Runner
from labs.framework.checkoff_questions.sheet import Prediction, Topic
from labs.framework.checkoff_questions.steps import listed
from labs.framework.checkoff_questions.tables import table
from labs.framework import svg
from labs.framework.svg import BLACK, DARK_GREY, WHITE, Point

SIZE, PARTITIONS, NODES = 64, 8, (1, 2, 3, 4, 5)
CENTRE, RADIUS = (92, 88), 62
SETTING = (
    f"The circle is scaled down to the positions 0 to {SIZE - 1}, which increase "
    "clockwise. Each token shows the node that it belongs to."
)

Tokens = Mapping[int, int]  # maps positions to nodes


def draw_tokens(random: Random) -> dict[int, int]:
    """Gives each node two tokens, far enough apart for their labels."""
    owners = random.sample(NODES * 2, 2 * len(NODES))
    positions = sorted(random.sample(range(0, SIZE, 4), len(owners)))
    return dict(zip(positions, owners))


def draw_keys(random: Random) -> dict[str, int]:
    """Draws two keys that are far apart. A key may have the position of a token."""
    first = random.randrange(0, SIZE, 2)
    second = (first + random.randrange(20, SIZE - 18, 2)) % SIZE
    return dict(zip("ab", sorted((first, second))))


def scaled(positions: Iterable[int]) -> list[int]:
    """Returns the high and the low half of each full-size position."""
    return [half for p in positions for half in (p * 2**64 // SIZE, 0)]


def open_ring(ring: int, tokens: Tokens, strategy: int = 1) -> list[Call]:
    calls: list[Call] = [("ring_open", ring, strategy, 2, PARTITIONS, 0)]
    for node in sorted(set(tokens.values())):
        own = [position for position, owner in tokens.items() if owner == node]
        calls.append(("ring_join_at", ring, node, scaled(own), len(own)))
    return calls


def lists_of(runner: Runner, setup: Sequence[Call], keys: Mapping[str, int]) -> str:
    calls = [("ring_preference_list", 0, *scaled([p]), 3) for p in keys.values()]
    replies = runner.calls([*setup, *calls])[len(setup) :]
    return "; ".join(f"{key}: {listed(reply[1])}" for key, reply in zip(keys, replies))


def at(position: float, radius: float, down: float = 0) -> Point:
    angle = 2 * math.pi * position / SIZE
    x, y = CENTRE
    return x + radius * math.sin(angle), y - radius * math.cos(angle) + down


def figure(tokens: Tokens, keys: Mapping[str, int], partitioned: bool = False) -> str:
    elements = [svg.circle(CENTRE, RADIUS, "none", stroke=BLACK)]
    for start in range(0, SIZE, SIZE // PARTITIONS) if partitioned else ():
        ends = at(start, 12), at(start, RADIUS)
        elements.append(svg.line(*ends, DARK_GREY, stroke_dasharray="3 3"))
    for position, node in tokens.items():
        elements += [
            svg.circle(at(position, RADIUS), 9, WHITE, stroke=BLACK),
            svg.text(*at(position, RADIUS, 4), str(node), bold=True),
            svg.text(*at(position, RADIUS + 19, 4), str(position)),
        ]
    for key, position in keys.items():
        tip = at(position, RADIUS - (10 if position in tokens else 1))
        elements.append(svg.arrow(at(position, RADIUS - 28), tip, BLACK))
        elements.append(svg.outlined_text(*at(position, RADIUS - 37, 4), key))
    ring = svg.document("The ring that the table lists", 184, 176, 12, elements)
    rows = [("position", *tokens), ("node", *tokens.values())]
    caption = " ".join(f"Key {key} is at {position}." for key, position in keys.items())
    return f"{ring}{table('The tokens', rows)}{caption}"


def preference_lists(random: Random, runner: Runner) -> Prediction:
    tokens, keys = draw_tokens(random), draw_keys(random)
    return Prediction(
        f"A ring uses strategy 1. {SETTING}",
        figure(tokens, keys),
        "What does ring_preference_list return for each key, with n = 3?",
        lists_of(runner, open_ring(0, tokens), keys),
        {"tokens": tokens, "keys": keys},
    )


def after_leaving(random: Random, runner: Runner) -> Prediction:
    tokens, keys = draw_tokens(random), draw_keys(random)
    leaving = random.choice(NODES)
    setup = [*open_ring(0, tokens), ("ring_leave", 0, leaving)]
    return Prediction(
        f"A ring uses strategy 1. {SETTING} Now node {leaving} leaves.",
        figure(tokens, keys),
        "What does ring_preference_list then return for each key, with n = 3?",
        lists_of(runner, setup, keys),
        {"tokens": tokens, "keys": keys, "leaving": leaving},
    )


def with_partitions(random: Random, runner: Runner) -> Prediction:
    tokens, keys = draw_tokens(random), draw_keys(random)
    return Prediction(
        f"A ring uses strategy 2 with Q = {PARTITIONS}, so its partitions begin at 0, "
        f"8, 16 and so on (dashed lines). {SETTING}",
        figure(tokens, keys, partitioned=True),
        "What does ring_preference_list return for each key, with n = 3?",
        lists_of(runner, open_ring(0, tokens, strategy=2), keys),
        {"tokens": tokens, "keys": keys},
    )


def share(random: Random, runner: Runner) -> Prediction:
    tokens, node = draw_tokens(random), random.choice(NODES)
    calls = [*open_ring(0, tokens), ("ring_shares", 0, 2, len(NODES))]
    shares = runner.calls(calls)[-1][1]
    return Prediction(
        f"A ring uses strategy 1, and stores every key on two nodes. {SETTING}",
        figure(tokens, {}),
        f"What share does ring_shares report for node {node}, with n = 2? Give it as a "
        f"multiple of 1/{SIZE}.",
        f"{shares[NODES.index(node)] * SIZE:.3g}/{SIZE}",
        {"tokens": tokens, "node": node},
    )


TOPICS = [
    Topic(
        "Preference lists",
        "A",
        preference_lists,
        "The walk starts at the first token at or after the key, wraps around, and "
        "skips the tokens of nodes that are already in the list.",
    ),
    Topic(
        "A node leaves",
        "A",
        after_leaving,
        "Both of the node's tokens disappear. The other nodes keep their order, so a "
        "list gains at most one new node, at its end.",
    ),
    Topic(
        "Equal partitions",
        "B",
        with_partitions,
        "The walk starts at the end of the key's partition, not at the key. A token "
        "exactly at that boundary counts.",
    ),
    Topic(
        "A node's share",
        "C",
        share,
        "The node stores every range for which it is one of the first two distinct "
        "nodes of the walk. Each range counts once.",
    ),
]
