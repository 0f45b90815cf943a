"""Draws lab 2's overlapping quorums, and the two phases of a put and a get."""

from dataclasses import dataclass

from labs.framework import svg
from handouts.diagrams.sequence import Delivery, Diagram
from labs.framework.svg import BLACK, GREY, WHITE

READ, WRITE = svg.BLUE, svg.ORANGE


def quorums(n: int, r: int, w: int) -> str:
    """Draws N nodes. The first W form the write quorum, the last R the read quorum."""
    spacing, y = 50, 62
    width = max(n * spacing + 30, 190)
    left = (width - (n - 1) * spacing) / 2
    right = width - left

    def quorum(first: int, count: int, padding: int, colour: str) -> str:
        return svg.rect(
            left + first * spacing - padding,
            y - padding,
            (count - 1) * spacing + 2 * padding,
            2 * padding,
            colour,
            rx=20,
            fill_opacity=0.14,
            stroke=colour,
            stroke_width=2,
        )

    elements = [quorum(0, w, 24, WRITE), quorum(n - r, r, 19, READ)]
    for node in range(n):
        x = left + node * spacing
        fill, ink = (BLACK, WHITE) if n - r <= node < w else (WHITE, BLACK)
        elements.append(svg.circle((x, y), 13, fill, stroke=BLACK, stroke_width=1.5))
        elements.append(svg.text(x, y + 5, str(node + 1), fill=ink))
    shared = r + w - n
    overlap = f"overlap: {shared}" if shared > 0 else "no overlap"
    elements += [
        svg.text(left - 19, 28, f"put: W = {w}", "start", fill=WRITE),
        svg.text(right + 19, 106, f"get: R = {r}", "end", fill=READ),
        svg.text(width / 2, 132, overlap, bold=True),
    ]
    return svg.document(
        f"N = {n}, R = {r}, W = {w}; {overlap}", width, 142, 14, elements
    )


@dataclass(frozen=True)
class Operation:
    """The labels that differ between the diagrams of a put and a get."""

    name: str
    request: str  # from the client
    query: str  # to the replicas
    replies: tuple[str, str]
    choice: str  # what the coordinator chooses after R replies
    response: str  # to the client


PUT = Operation("put", "put b", "version?", ("4.2", "4.2"), "5.1", "ok")
GET = Operation("get", "get", "read?", ("b 5.1", "a 4.2"), "b", "b")
CLIENT, COORDINATOR = "client", "coordinator"


def phases(operation: Operation) -> str:
    """Draws the query phase and the store phase, in which two requests are lost."""
    diagram = Diagram(
        f"The two phases of a {operation.name}, with N = 3 and R = W = 2",
        392,
        {CLIENT: 26, COORDINATOR: 128, "1": 238, "2": 300, "3": 362},
        font_size=14,
    )
    client, coordinator = diagram.x[CLIENT], diagram.x[COORDINATOR]
    query, store, retry, done, end = 52, 186, 286, 366, 418  # y coordinates

    def round_trip(
        replica: str, sent: float, one_way: float, total: float, colour: str, reply: str
    ) -> None:
        diagram.message(COORDINATOR, sent, replica, sent + one_way, colour)
        diagram.message(replica, sent + one_way + 4, COORDINATOR, sent + total, colour)
        diagram.label(coordinator + 8, sent + total + 13, reply, "start", colour=colour)

    def timer(x: float, start: float, stop: float, name: str) -> None:
        diagram.shapes += [
            svg.line((x - 5, start), (x + 5, start), GREY),
            svg.arrow(
                (x, start), (x, stop), GREY, stroke_width=1.5, stroke_dasharray="4 3"
            ),
        ]
        diagram.label(x, stop + 15, name, colour=GREY)

    diagram.message(CLIENT, 40, COORDINATOR, 48, BLACK)
    diagram.label((client + coordinator) / 2, 38, operation.request, bold=True)
    timer(client + 22, 48, end - 22, "give_up_ms")

    diagram.label(coordinator + 8, query, operation.query, "start", colour=READ)
    diagram.message(COORDINATOR, query, "3", query + 60, READ)
    round_trip("1", query, 30, 66, READ, operation.replies[0])
    round_trip("2", query, 38, 98, READ, operation.replies[1])
    choice = f"R = 2: choose {operation.choice}"
    diagram.label(coordinator + 8, store - 5, choice, "start", bold=True)

    diagram.label(384, store + 14, "store b 5.1", "end", colour=WRITE)
    round_trip("1", store, 30, 66, WRITE, "stored")
    for replica, received in [("2", store + 38), ("3", store + 46)]:
        diagram.message(
            COORDINATOR, store, replica, received, WRITE, Delivery.LOST, visible=0.8
        )
    timer(coordinator - 28, store, retry - 12, "retry_ms")

    diagram.label(384, retry + 8, "retransmit store", "end", colour=WRITE)
    diagram.message(COORDINATOR, retry, "3", retry + 46, WRITE)
    round_trip("2", retry, 30, 76, WRITE, "stored")
    diagram.label(coordinator + 64, done + 9, "W = 2: respond", "start", bold=True)
    diagram.message(COORDINATOR, done, CLIENT, done + 8, BLACK)
    diagram.label(client + 36, done - 4, operation.response, "start", bold=True)
    return diagram.render(end)


def figures() -> dict[str, str]:
    sizes = [(3, 2, 2), (3, 1, 1), (5, 4, 4)]
    return {
        "lab2-put": phases(PUT),
        "lab2-get": phases(GET),
        **{f"lab2-sets-{n}-{r}-{w}": quorums(n, r, w) for n, r, w in sizes},
    }
