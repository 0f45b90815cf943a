"""Measures the length of a failing run by counting the events in its trace.

An event is one call to a node's handler: for startup, a client request, a message or a
timer. Counting stops at the last invocation or return of an operation named in the
violation, because later events are not needed to understand the failure. If the
violation names no operation, all events are counted.
"""

import json
from pathlib import Path

HANDLERS = ("open", "request", "recv", "fire")  # see labs/framework/trace/schema.md


def count_events(trace: Path) -> int | None:
    """Returns the number of events, or None if the test did not save a trace."""
    if not trace.exists():
        return None
    lines = [json.loads(line) for line in trace.read_text().splitlines()]
    named: set[int] = set()
    for line in lines:
        if line.get("e") == "violation":
            named |= set(line.get("ops", ()))
    last = len(lines)
    if named:
        last = max(
            number
            for number, line in enumerate(lines)
            if line.get("e") in ("invoke", "return") and line["op"] in named
        )
    return sum(line.get("e") in HANDLERS for line in lines[:last])
