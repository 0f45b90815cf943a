"""The rules of a puzzle. The debugger, make puzzles and the grader all use them."""

from __future__ import annotations

import re
from typing import Any

from labs.course.errors import UserError
from labs.course.puzzles import Puzzle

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
_OPERATION = re.compile(r"([\w.:-]+ )?(put|get) ")


def words_of(line: str) -> list[str]:
    return line.partition("#")[0].lstrip("> \t").lower().split()


class Referee:
    """Follows one run. Its methods raise UserError if the run breaks a rule."""

    def __init__(self, puzzle: Puzzle) -> None:
        self._puzzle = puzzle
        self._commands = self._events = self._operations = 0
        self._is_verify = False
        self._invoked: dict[int, dict[str, Any]] = {}  # the clients' operations
        self._read_keys: set[str] = set()  # read since they were last written

    def check_command(self, line: str) -> None:
        """Checks a line before the simulator runs it."""
        if "\r" in line:  # the simulator would treat it as a line break
            raise UserError("Write each command on a line of its own.")
        words = words_of(line)
        self._is_verify = words == ["verify"]
        is_operation = bool(_OPERATION.match(" ".join(words)))
        if not words:
            return
        self._commands += 1
        self._operations += is_operation
        _limit(self._commands, MAX_COMMANDS, "commands")
        _limit(self._operations, MAX_OPERATIONS, "puts and gets")
        if is_operation:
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
            raise UserError("A puzzle allows no random faults. Name the node.")

    def check_reply(self, reply: dict[str, Any]) -> None:
        """Checks the simulator's reply to the last line."""
        self._events += len(reply["events"])
        _limit(reply["now_us"] / 1e6, MAX_SECONDS, "seconds of simulated time")
        _limit(self._events, MAX_EVENTS, "events")
        if self._puzzle.single_client:
            for event in reply["events"]:
                self._check_single_client(event)

    def _check_single_client(self, event: dict[str, Any]) -> None:
        if event["e"] == "invoke" and not self._is_verify:
            self._invoked[event["op"]] = event
            first = next(iter(self._invoked.values()))
            if event["client"] != first["client"]:
                raise UserError(
                    f"This puzzle allows only one client. Use {first['name']!r} again."
                )
            if event["do"] == "put" and event["key"] not in self._read_keys:
                raise UserError(
                    "In this puzzle, each put must follow a successful get of its key. "
                    "Send a get first, and finish it."
                )
            self._read_keys.discard(event["key"])
        elif event["e"] == "return" and event["op"] in self._invoked:
            operation = self._invoked[event["op"]]
            if operation["do"] == "get" and event["code"] == 0:
                self._read_keys.add(operation["key"])


def _limit(used: float, maximum: int, unit: str) -> None:
    if used > maximum:
        raise UserError(
            f"An answer is limited to {maximum:,} {unit}. Find a shorter run."
        )
