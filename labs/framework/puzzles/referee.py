"""The rules of a puzzle. The debugger, make puzzles and the grader all use them."""

import re
from dataclasses import dataclass

from labs.course.errors import UserError
from labs.course.puzzles import GUARANTEES, Puzzle
from labs.framework.step.simulator import Json

MAX_BYTES = 32 * 1024
MAX_COMMANDS = 300
MAX_SECONDS = 60  # of simulated time
MAX_EVENTS = 20_000
MAX_OPERATIONS = 20  # bounds the cost of verify and of the linearizability check

# A correct store keeps its guarantees under any sequence of these commands.
FAULTS = "crash restart pause resume cut reconnect slow heal".split()
STEPS = """put get hold release deliver drop duplicate postpone finish fire wait run
    verify settle show messages expect lenient breakpoint""".split()
ALLOWED = STEPS + FAULTS
_OPERATION = re.compile(r'("[^"]*" |\S+ )?(put|get) ')  # the client's name is optional


@dataclass(frozen=True)
class Verdict:
    solved: bool
    reason: str


def words_of(line: str) -> list[str]:
    return line.partition("#")[0].lstrip("> \t").lower().split()


def finding_of(reply: Json) -> Json:
    """Returns the consistency verdict that decides whether a puzzle is solved. A lost
    write caused by plain vector clocks counts as a violation, because it is the goal of
    one puzzle."""
    limitation = reply["limitation"]
    is_goal = limitation and limitation["cause"] == "coordinator"
    finding: Json = limitation["anomaly"] if is_goal else reply["history"]
    return finding


class Referee:
    """Tracks one run. The check methods raise UserError if the run breaks a rule."""

    def __init__(self, puzzle: Puzzle) -> None:
        self._puzzle = puzzle
        self._commands = self._events = 0
        self._invoked: dict[int, Json] = {}  # the clients' operations, by ID
        # These are used only in single-client puzzles.
        self._stale_keys: set[str] = set()  # the client's context predates its last put
        self._abandoned: set[int] = set()  # returned after the next operation began

    def check_command(self, line: str) -> None:
        """Checks a line before the simulator runs it."""
        if "\r" in line:  # the simulator would treat it as a line break
            raise UserError("Write each command on a separate line.")
        words = words_of(line)
        if not words:
            return
        self._commands += 1
        _limit(self._commands, MAX_COMMANDS, "commands")
        if _OPERATION.match(" ".join(words)):
            return
        if words[0] == "cluster":
            raise UserError(
                f"The puzzle's settings are fixed ({self._puzzle.cluster}). "
                "Remove this line."
            )
        if words[0] not in ALLOWED:
            raise UserError(
                f"A puzzle does not allow {words[0][:40]!r}. Use these commands: "
                f"{', '.join(ALLOWED)}."
            )
        if words[0] in FAULTS and "any" in words:
            raise UserError("Random faults are not allowed. Replace 'any' with a node.")

    def check_reply(self, reply: Json) -> None:
        """Checks the simulator's reply to the last line."""
        for event in reply["events"]:
            if event.get("client", -1) < 0:
                continue  # also skips the gets that verify issues
            if event["e"] == "invoke":
                self._invoked[event["op"]] = event
            if self._puzzle.single_client:
                self._check_single_client(event)
        self._events += len(reply["events"])
        _limit(reply["now_us"] / 1e6, MAX_SECONDS, "seconds of simulated time")
        _limit(self._events, MAX_EVENTS, "events")
        _limit(len(self._invoked), MAX_OPERATIONS, "puts and gets")

    def verdict(self, history: Json) -> Verdict:
        """Decides whether the history checker's result solves the puzzle."""
        puzzle, text = self._puzzle, history["text"]
        if history["verdict"] == "holds":
            return Verdict(False, f"No client saw a violation. {puzzle.goal}")
        if history["verdict"] == "undecided":
            return Verdict(False, f"The history cannot be checked: {text}")
        anomalies = GUARANTEES[puzzle.guarantee]
        if anomalies is not None and history["pattern"] not in anomalies:
            return Verdict(
                False,
                f"The run's first violation must be of {puzzle.guarantee}, but it is "
                f"of another guarantee: {text}",
            )
        # The checker lists the get first, and then the put that the get missed.
        if self._abandoned.intersection(history["ops"][1:2]):
            return Verdict(
                False,
                "The client did not wait for the lost put to be acknowledged. Finish "
                "that put before you start the next operation.",
            )
        return Verdict(True, text)

    def _check_single_client(self, event: Json) -> None:
        first = next(iter(self._invoked.values()))
        if event["client"] != first["client"]:
            raise UserError(
                f"This puzzle allows only one client. Use {first['name']!r} again."
            )
        if event["e"] == "invoke" and event["do"] == "put":
            if event["key"] in self._stale_keys:
                raise UserError(
                    "In this puzzle, a put must follow a successful get that began "
                    "after the key's previous put. Send a get first, and finish it."
                )
            self._stale_keys.add(event["key"])
        elif event["e"] == "return" and event["code"] == 0:
            self._record_success(self._invoked[event["op"]])

    def _record_success(self, operation: Json) -> None:
        key = operation["key"]
        later = [each for op, each in self._invoked.items() if op > operation["op"]]
        if operation["do"] == "put":
            if later:
                self._abandoned.add(operation["op"])
        elif any(each["do"] == "put" and each["key"] == key for each in later):
            self._stale_keys.add(key)  # a late get overwrites the client's context
        else:
            self._stale_keys.discard(key)


def _limit(used: float, maximum: int, unit: str) -> None:
    if used > maximum:
        raise UserError(
            f"An answer is limited to {maximum:,} {unit}. Find a shorter run."
        )
