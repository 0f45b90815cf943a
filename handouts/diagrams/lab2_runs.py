"""Draws lab 2's space-time diagrams from the recorded traces in this folder.

The traces were recorded with these commands:

    lab2-stale-get          build/hosts/solution/lab2-figures --run=stale-get
    lab2-no-write-back      make trace-lab2 T=Register.GetPerformsWriteBack SEED=0x1
                            with the mutant lab2-register-no-write-back applied, and
                            the judge given --unmonitored=register-quorum
"""

import json
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from labs.framework import svg
from handouts.diagrams.sequence import BORDER, Delivery, Diagram
from labs.framework.svg import BLACK, DARK_GREY, GREY, RED, WHITE

Event = dict[str, Any]

TOP, ROW_HEIGHT = 34, 19
FIRST_NODE_X, NODE_SPACING = 290, 150
BAR_X, BAR_WIDTH = 78, 92  # the bars that represent client operations
SMALL_FONT = 9.5
# Only these kinds of messages are drawn.
COLOURS = {
    "store": svg.ORANGE,
    "stored": svg.GREEN,
    "read?": svg.BLUE,
    "value": "#94267f",
}


@dataclass(frozen=True)
class Excerpt:
    """The part of a trace to draw."""

    name: str  # names both the trace and the figure
    title: str
    spans: list[tuple[int, int]]  # inclusive ranges of event numbers
    remarks: dict[int, str]  # text to print after a result, keyed by operation number


EXCERPTS = [
    Excerpt(
        "lab2-stale-get",
        "A get that misses the preceding put, with R = W = 1",
        [(53, 110)],
        {2: "stale!"},
    ),
    Excerpt(
        "lab2-no-write-back",
        "Two consecutive gets, the second of which returns the older value",
        [(104, 120), (127, 144), (161, 178)],
        {3: "older!"},
    ),
]


def lifeline(node: int) -> str:
    return f"node {node}"


def label_of(message: Event) -> str:
    version = f" {message['version']}" if "version" in message else ""
    value = f' "{message["value"]}"' if "value" in message else ""
    return f"{message['kind']}{version}{value}"


class TraceDiagram(Diagram):
    """A sequence diagram with one row for each visible event of a trace."""

    def __init__(self, excerpt: Excerpt) -> None:
        trace = Path(__file__).with_name(f"{excerpt.name}.jsonl").read_text("utf-8")
        header, *events = map(json.loads, trace.splitlines())
        lifelines = {
            lifeline(node): FIRST_NODE_X + NODE_SPACING * i
            for i, node in enumerate(header["nodes"])
        }
        width = max(lifelines.values()) + 110
        super().__init__(excerpt.title, width, lifelines, font_size=11, stroke_width=1)
        self.excerpt = excerpt
        self.events: list[Event] = events
        self.sends = {send["m"]: send for send in self.find("send")}
        self.rows: dict[int, float] = {}  # y coordinates, by event number
        self.bottom = float(TOP + 2 * ROW_HEIGHT)

    def find(self, event_type: str, **fields: int) -> list[Event]:
        return [
            event
            for event in self.events
            if event["e"] == event_type and fields.items() <= event.items()
        ]

    def row_of(self, event_type: str, **fields: int) -> float | None:
        """Returns the y coordinate of the first visible event that matches."""
        numbers = (event["i"] for event in self.find(event_type, **fields))
        return next((self.rows[i] for i in numbers if i in self.rows), None)

    def is_visible(self, event: Event) -> bool:
        if event["e"] in ("send", "recv", "lose"):
            return self.sends[event["m"]]["kind"] in COLOURS
        return event["e"] in ("invoke", "return")

    def draw(self) -> str:
        self.lay_out_rows()
        for invoke in self.find("invoke"):
            self.draw_operation(invoke)
        for send in self.sends.values():
            if send["i"] in self.rows:
                self.draw_message(send)
        self.draw_stored_values()
        return self.render(self.bottom + 8)

    def lay_out_rows(self) -> None:
        """Assigns a row to each visible event.

        Draws a horizontal line wherever the time advances, and an ellipsis wherever
        events are omitted.
        """
        self.draw_time(16, "ms")
        self.labels.append(svg.text(BAR_X + BAR_WIDTH / 2, 16, "clients"))
        time = None
        for index, (first, last) in enumerate(self.excerpt.spans):
            if index > 0:
                y = self.bottom - ROW_HEIGHT / 2
                self.shapes.append(svg.rect(70, y - 3, self.width - 70, 12, WHITE))
                self.label(self.width / 2, y + 7, "⋮")
                self.bottom += ROW_HEIGHT
            for event in filter(self.is_visible, self.events[first : last + 1]):
                if event["t"] != time:
                    self.bottom += 0 if time is None else ROW_HEIGHT / 2
                    time, y = event["t"], self.bottom - 9
                    self.background.append(svg.line((0, y), (self.width, y), "#e4e4e0"))
                    self.draw_time(y + 13, f"{time / 1000:.1f}")
                self.rows[event["i"]] = self.bottom
                self.bottom += ROW_HEIGHT

    def draw_time(self, y: float, text: str) -> None:
        self.labels.append(
            svg.text(44, y, text, "end", font_size=SMALL_FONT, fill=DARK_GREY)
        )

    def draw_operation(self, invoke: Event) -> None:
        """Draws a client operation as a bar, if it overlaps the excerpt."""
        response = next(iter(self.find("return", op=invoke["op"])), None)
        first, last = self.excerpt.spans[0][0], self.excerpt.spans[-1][1]
        if invoke["i"] > last or (response and response["i"] < first):
            return
        returned = self.row_of("return", op=invoke["op"])
        top = self.rows.get(invoke["i"], TOP + ROW_HEIGHT)
        bottom = returned or self.bottom
        is_put = invoke["do"] == "put"
        left = BAR_X if is_put else BAR_X + 20
        right, node = left + BAR_WIDTH, self.x[lifeline(invoke["n"])]
        remark = self.excerpt.remarks.get(invoke["op"])
        name = f"put {invoke['value']}" if is_put else "get"
        result = "no response"
        self.shapes.append(
            svg.rect(
                left,
                top,
                BAR_WIDTH,
                bottom - top,
                "#dbe7fa" if is_put else "#e2f3e0",
                rx=3 if is_put else 8,
                stroke=RED if remark else BORDER,
                stroke_width=2 if remark else 1,
            )
        )
        if invoke["i"] in self.rows:
            self.draw_client_arrow(right, node - 4, top + 4)
        if response and returned:
            self.draw_client_arrow(node, right + 1, bottom - 4)
            result = "→ " + ("ok" if is_put else ", ".join(response["values"]))
        self.shapes.append(svg.text(left + 7, top + 14, name, "start", bold=True))
        self.shapes.append(svg.text(left + 7, bottom - 5, result, "start"))
        if remark:
            self.shapes.append(
                svg.text(right - 7, bottom - 5, remark, "end", bold=True, fill=RED)
            )

    def draw_client_arrow(self, start: float, end: float, y: float) -> None:
        self.shapes.append(
            svg.arrow((start, y), (end, y), GREY, stroke_dasharray="2 2")
        )

    def draw_message(self, send: Event) -> None:
        sender, receiver = lifeline(send["n"]), lifeline(send["to"])
        x, sent, colour = self.x[sender], self.rows[send["i"]], COLOURS[send["kind"]]
        rightwards = self.x[receiver] > x
        offset, anchor = (8, "start") if rightwards else (-8, "end")
        visible = 0.6
        if lost := self.row_of("lose", m=send["m"]):
            # Extend the line so that its visible part ends in the row where the message
            # is lost.
            delivery, end = Delivery.LOST, sent + (lost - sent) / visible
        elif received := self.row_of("recv", m=send["m"]):
            delivery, end = Delivery.DELIVERED, received
            self.shapes.append(svg.circle((self.x[receiver], received), 3, BLACK))
        else:
            delivery, end = Delivery.IN_FLIGHT, sent + (self.bottom - sent) / visible
        _, tip = self.message(
            sender, sent, receiver, end, colour, delivery, visible=visible, gap=4
        )
        self.shapes.append(svg.circle((x, sent), 3, WHITE, stroke=colour))
        if lost:
            reason = self.find("lose", m=send["m"])[0]["why"]
            self.label(tip[0] + offset, lost + 4, reason, anchor, colour=RED)
        if not self.repeats_previous_row(send):
            y = sent + 4 if sender == receiver else sent - 3
            self.label(x + offset, y, label_of(send), anchor, colour=colour)

    def repeats_previous_row(self, send: Event) -> bool:
        """Returns whether the same node sent the same message in the row above."""
        previous = self.sends.get(send["m"] - 1)
        return (
            previous is not None
            and previous["i"] in self.rows
            and self.rows[send["i"]] - self.rows[previous["i"]] <= ROW_HEIGHT
            and (previous["n"], label_of(previous)) == (send["n"], label_of(send))
        )

    def writes_to_disk(self, receipt: Event) -> bool:
        """Returns whether the receiver wrote to its store while handling a message."""
        for event in self.events[receipt["i"] + 1 :]:
            if event["e"] == "put" and event["n"] == receipt["n"]:
                return True
            if event["e"] not in ("put", "sync", "send"):
                break
        return False

    def draw_stored_values(self) -> None:
        """Draws each node's value at the start of the excerpt and after each change."""
        badges: dict[tuple[int, float], str] = {}
        for receipt in self.find("recv"):
            send = self.sends[receipt["m"]]
            if send["kind"] == "store" and self.writes_to_disk(receipt):
                is_earlier = receipt["i"] < self.excerpt.spans[0][0]
                if row := TOP + 8 if is_earlier else self.rows.get(receipt["i"]):
                    text = f"holds {send['value']} {send['version']}"
                    badges[receipt["n"], row] = text
        for (node, y), text in badges.items():
            x, width = self.x[lifeline(node)], 6.3 * len(text) + 8
            self.labels += [
                svg.rect(x + 9, y - 8, width, 16, "#fff3c4", rx=3, stroke="#c9a400"),
                svg.text(x + 13, y + 4, text, "start", font_size=SMALL_FONT),
            ]


def figures() -> dict[str, str]:
    return {excerpt.name: TraceDiagram(excerpt).draw() for excerpt in EXCERPTS}
