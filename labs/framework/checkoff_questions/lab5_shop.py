"""Lab 5's question about how the student's shop handles failed and slow calls."""

from random import Random

from labs.framework.checkoff_questions.runner import Event, Runner
from labs.framework.checkoff_questions.sheet import Prediction, Topic
from labs.framework.checkoff_questions.steps import listed
from labs.framework.checkoff_questions.tables import table

CALLS_SHOWN = 7


def describe(actions: list[Event]) -> str:
    calls = [f"{each['call']} at {each['ms']}" for each in actions if "call" in each]
    if len(calls) > CALLS_SHOWN:
        calls[CALLS_SHOWN:] = [f"{len(calls) - CALLS_SHOWN} more"]
    result = "no reply by the deadline"
    if reply := next((each for each in actions if "code" in each), None):
        result = f"{'error' if reply['code'] else 'success'} at {reply['ms']} ms"
    return f"{listed(calls, 'no calls')}; {result}"


def troubled_request(random: Random, runner: Runner) -> Prediction:
    outcomes = [
        (False, random.choice((5, 10, 15))),
        (random.random() < 0.5, random.choice((180, 200, 250, 400, 900))),
        (True, random.choice((5, 10, 15))),
    ]
    random.shuffle(outcomes)
    outcomes.append((True, random.choice((5, 10))))
    rows = [["call", "result", "after"]]
    for name, (succeeds, ms) in zip(("first", "second", "third", "others"), outcomes):
        rows.append([name, "success" if succeeds else "unavailable", f"{ms} ms"])
    return Prediction(
        "A new instance of your shop receives one request at 0 ms, to add an item to "
        "an empty cart. The table gives the results of its calls, in the order in "
        "which it makes them. A direct read counts as one get for each replica.",
        table("The results of the shop's calls", rows),
        "Which gets and puts does your shop send, and roughly when? What does the "
        "customer get within 300 ms?",
        describe(runner.shop(outcomes)),
        {"outcomes": outcomes},
    )


TOPIC = Topic(
    "The shop",
    "I",
    troubled_request,
    "Mark the order of the calls and their reasons, not the exact times. A good shop "
    "retries a failed call on another node, hedges a slow one if its budget allows, "
    "and acknowledges the change only after a put has succeeded.",
)
