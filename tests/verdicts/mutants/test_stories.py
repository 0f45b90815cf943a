"""Checks the stories of the harmful mutants against their traces.

The checks read each step's sentences, and look for events that support them. They share
no code with the judge. With THOROUGH=1, all harmful mutants are checked.
"""

import json
import re
import subprocess
from collections import Counter
from functools import cache

import pytest

from labs.course.lab import ROOT
from tests.verdicts.mutants.mutant import evaluate, load, selected_mutants
from tests.verdicts.workbench import JUDGES, WORK

pytestmark = pytest.mark.thorough

HARMFUL = [
    name
    for lab in ("lab2", "lab3", "lab4")
    for name in selected_mutants(lab)
    if load(name).harm
]
NODES = r"[Nn]odes? ((?:\d+(?:, | and ))*\d+)"
EARLIER_VALUE = "(?:put of|copy of|drops|supersedes|lacks) "
# (pattern, event kind, field): the nodes that the pattern captures must appear in that
# field of an event of that kind.
NODE_CLAIMS = [
    (NODES + " stores? ", "put", "n"),
    (NODES + " deletes? ", "delete", "n"),
    (NODES + " crash", "crash", "n"),
    (NODES + " restart", "open", "n"),
    (NODES + " (?:is|are) paused", "pause", "n"),
    (NODES + ' receives "', "recv", "n"),
    (NODES + " miss", "send", "to"),
    (NODES + " can no longer", "cut", "from"),
    ("can no longer reach " + NODES, "cut", "to"),
    (NODES + " (?:is|are) cut off", "cut", "from"),
    ("cut off from " + NODES, "cut", "from"),
    ("reconnected to " + NODES, "join", "from"),
    ("can reach " + NODES, "join", "to"),
    ("acknowledged by " + NODES, "recv", "from"),
    (r'(?:"|\)|}|nothing) from ' + NODES, "send", "n"),
    ("forwarded to " + NODES, "send", "to"),
    (r'(?:It|The node|and|,) sends "[^.]*? to ' + NODES, "send", "to"),
    (r"""(?:puts "[^"]*"|'s get|starts a get) at """ + NODES, "invoke", "n"),
]
# If a step's text matches the pattern, the step must have an event with these fields.
EVENT_CLAIMS = [
    ("succeeds|successfully", {"e": "return", "code": 0}),
    ("returns nothing", {"e": "return", "values": []}),
    ("is abandoned", {"e": "abandon"}),
    ("all stored data", {"e": "wipe"}),
    ("then restart", {"e": "open"}),
    (" miss(es)? a ", {"e": "lose"}),
    ("It stores|The node stores", {"e": "put"}),
    ("handles .* timer|timer fires after", {"e": "fire"}),
    ("All links are restored", {"e": "join"}),
]


def story_of(trace):
    command = [JUDGES / "trace-tool", "links", trace, "-"]
    story = json.loads(subprocess.check_output(command))["story"]
    events = [json.loads(line) for line in trace.read_text().splitlines()[1:]]
    requests = [e for e in events if e.get("do") or e["e"] == "return"]
    return story["steps"], events, requests


@cache
def stories(name):
    traced = [each.test for each in evaluate(name).results if each.events is not None]
    paths = sorted((WORK / name / "steps").glob("*.jsonl"))
    assert paths or not traced, f"the traces of {name} are gone"
    return list(map(story_of, paths))


def unsupported_claims(step, trace, requests):
    """`requests` are the trace's invocations and results."""
    text, events = step["text"], [trace[index] for index in step["events"]]
    # Notes logged by the test are quoted verbatim.
    if events[0]["e"] == "note" and events[0]["text"][1:] in text:
        return
    for pattern, kind, field in NODE_CLAIMS:
        nodes = {event.get(field) for event in events if event["e"] == kind}
        for claim in re.finditer(pattern, text):
            if not set(map(int, re.findall(r"\d+", claim[1]))) <= nodes:
                yield claim[0]
    for pattern, fields in EVENT_CLAIMS:
        if re.search(pattern, text) and not any(
            fields.items() <= event.items() for event in events
        ):
            yield pattern
    # A put is identified by its value, which may come from an earlier step.
    for value in re.findall(EARLIER_VALUE + r'"([^"]*?)(?:"|\.\.\.)', text):
        if not any(
            e.get("do") and e.get("value", "").startswith(value) for e in requests
        ):
            yield value
    contexts = {event.get("context_of") for event in events}
    events += [e for e in requests if e["e"] == "return" and e["op"] in contexts]
    strings = [
        string
        for event in events
        for field in ("value", "holds", "versions", "kind", "text", "key", "payload")
        for string in [str(event.get(field, "")), *event.get("values", [])]
    ]
    pattern = EARLIER_VALUE + r'"[^"]*"|"(?:sync:)?([^"]*)"|{(.*?)}'
    for quoted in re.findall(pattern, text):
        value, dots, _ = "".join(quoted).partition("...")
        whole = re.escape(value) + ("" if dots else r"(?!\w)")
        if not any(re.search(whole, string) for string in strings):
            yield value


@pytest.mark.parametrize("name", HARMFUL)
def test_every_step_is_backed_by_events(name):
    for steps, trace, requests in stories(name):
        violation = next(event for event in trace if event["e"] == "violation")
        latest_write = {}
        assert steps
        for step in steps:
            assert not list(unsupported_claims(step, trace, requests)), step["text"]
            assert not re.search(r"\b(would|could)\b|\bo\\x00|\\xf1", step["text"])
            for event in (trace[index] for index in step["events"]):
                assert event["i"] <= violation["i"]
                if event["e"] in ("put", "delete", "crash"):
                    assert latest_write.get(event["n"], 0) <= event["i"], step["text"]
                    latest_write[event["n"]] = event["i"]
        if "at" in violation and not violation.get("symptom"):
            (wrong,) = (step for step in steps if step["wrong"])
            # The cause may be an earlier write, or a timer that did nothing.
            assert violation["at"] in [trace[i]["i"] for i in wrong["events"]] or (
                re.search("restarts|different value|retransmits nothing", wrong["text"])
            )


@pytest.mark.parametrize(
    "invention",
    [
        "Node 9 stores it.",
        "Node 1 crashes.",
        'It reads "zz".',
        "The put is abandoned.",
    ],
)
def test_an_invented_sentence_is_detected(invention):
    steps, *events = story_of(ROOT / "handouts/diagrams/lab2-no-write-back.jsonl")
    assert not list(unsupported_claims(steps[0], *events))
    assert list(unsupported_claims({**steps[0], "text": invention}, *events))


@pytest.mark.parametrize(
    ("name", "is_late"),
    [
        ("lab3-monitor-sends-before-storing", True),
        ("lab3-coordinator-holds-no-copy", False),
    ],
)
def test_a_late_write_is_distinguished_from_a_missing_one(name, is_late):
    texts = [step["text"] for steps, *_ in stories(name) for step in steps]
    assert texts
    assert any("a later write in this handler" in text for text in texts) == is_late


def test_most_stories_are_short():
    lengths = [len(steps) for name in reversed(HARMFUL) for steps, *_ in stories(name)]
    print("Stories by number of steps:", sorted(Counter(lengths).items()))
    assert sum(length <= 12 for length in lengths) >= 0.75 * len(lengths)
    assert len(lengths) >= len(HARMFUL) / 2
