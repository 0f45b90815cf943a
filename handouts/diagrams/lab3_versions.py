"""Draws lab 3's worked examples: a replicated cart, and a forwarded put."""

from handouts.diagrams.sequence import Delivery, StepDiagram, Version

WIDTH = 400  # narrow enough to be legible on a phone
A, B, C, ORIGIN = "node A", "node B", "node C", "node O"
GREY, BLUE, ORANGE, GREEN, RED = "#f3f3f1", "#dbe7fa", "#ffe6cf", "#dff2e3", "#fbe0e0"


def cart() -> str:
    tea = Version("tea", "⟨A1⟩", GREY)
    cup = Version("tea, cup", "⟨A2⟩", BLUE)
    pot = Version("tea, pot", "⟨A1, C1⟩", ORANGE)
    merged = Version("tea, cup, pot", "⟨A2, B1, C1⟩", GREEN)
    title = "A cart on three replicas, with concurrent puts and delayed messages"
    diagram = StepDiagram(title, WIDTH, [A, B, C])

    diagram.heading("1. A client puts {tea} through A")
    diagram.send(A, B)
    diagram.send(A, C)
    diagram.state({A: [tea], B: [tea], C: [tea]})

    diagram.heading("2. X and Y get {tea} with context ⟨A1⟩")

    diagram.heading("3. X puts {tea, cup} through A")
    diagram.send(A, B)
    diagram.send(A, C, "delayed", Delivery.IN_FLIGHT)
    diagram.state({A: [cup], B: [cup]})

    diagram.heading("4. Y puts {tea, pot} through C")
    diagram.send(C, B)
    diagram.send(C, A, "delayed", Delivery.IN_FLIGHT)
    diagram.state({B: [cup, pot], C: [pot]})

    diagram.heading("5. Z gets both through A, with context ⟨A2, C1⟩")
    diagram.send(C, A, "versions")
    diagram.send(A, C, "merge")
    diagram.state({A: [cup, pot], C: [cup, pot]})

    diagram.heading("6. Z puts {tea, cup, pot} through B")
    diagram.send(B, A)
    diagram.send(B, C)
    diagram.state({A: [merged], B: [merged], C: [merged]})

    diagram.heading("The delayed messages arrive and have no effect")
    diagram.send(A, C, "tea, cup", Delivery.ARRIVES_LATE)
    diagram.send(C, A, "tea, pot", Delivery.ARRIVES_LATE)
    return diagram.finish()


def forwarded_put() -> str:
    b = Version("b", "⟨A2⟩", BLUE)
    c = Version("c", "⟨A2, B1⟩", ORANGE)
    duplicate = Version("b", "⟨A3⟩", BLUE)
    title = "A forwarded put that is retransmitted after its reply is lost"
    diagram = StepDiagram(title, WIDTH, [ORIGIN, A, B])

    diagram.heading("1. A client puts b through O")
    diagram.send(ORIGIN, A, "forward 7")
    diagram.send(A, B, "merge")
    diagram.state({A: [b], B: [b]})

    diagram.heading("2. A's reply is lost")
    diagram.send(A, ORIGIN, "forwarded 7", Delivery.LOST)

    diagram.heading("3. Another client reads b, then puts c through B")
    diagram.send(B, A, "merge")
    diagram.state({A: [c], B: [c]})

    diagram.heading("4. O retransmits the put to A")
    diagram.send(ORIGIN, A, "forward 7")

    diagram.heading("Correct: A detects the duplicate and resends its reply", GREEN)
    diagram.send(A, ORIGIN, "forwarded 7")
    diagram.state({A: [c]})

    diagram.heading("Wrong: A executes the put again, and b reappears", RED)
    diagram.state({A: [c, duplicate]})
    return diagram.finish()


def figures() -> dict[str, str]:
    return {"lab3-cart": cart(), "lab3-forward": forwarded_put()}
