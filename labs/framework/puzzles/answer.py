"""Replays an answer on a puzzle's store, and decides whether it solves the puzzle."""

import re
from contextlib import closing

from labs.course.errors import UserError
from labs.course.puzzles import Puzzle
from labs.framework.puzzles.referee import (
    MAX_BYTES,
    Referee,
    Verdict,
    finding_of,
    words_of,
)
from labs.framework.step.simulator import Json, Simulator, SimulatorFailure


class PuzzleSimulator(Simulator):
    """A simulator that rejects any step that the puzzle does not allow.

    `launcher` is the dynamo-cluster command, with the flags that select the host.
    """

    def __init__(self, puzzle: Puzzle, launcher: list[str]) -> None:
        # A monitor would stop the run before the bug affects any client.
        flags = [f"--lab={puzzle.lab_file}", "--monitors=0"]
        super().__init__([*launcher, *flags, "session"])
        self._puzzle = puzzle
        self.referee = Referee(puzzle)

    def execute(self, line: str) -> Json:
        if line == self._puzzle.cluster:
            self.referee = Referee(self._puzzle)
            return super().execute(line)
        self.referee.check_command(line)
        reply = super().execute(line)
        self.referee.check_reply(reply)
        return reply


def check(puzzle: Puzzle, answer: bytes, launcher: list[str]) -> Verdict:
    """Replays an answer up to its first violation, and returns the verdict.

    Raises SimulatorFailure if the machine or the kit is at fault.
    """
    if len(answer) > MAX_BYTES:
        return Verdict(False, f"The file exceeds {MAX_BYTES >> 10} KB. Shorten it.")
    try:
        lines = re.split(r"\r\n?|\n", answer.decode("utf-8-sig"))
    except UnicodeDecodeError:
        return Verdict(False, "The file is not text. Save it as UTF-8.")
    with closing(PuzzleSimulator(puzzle, launcher)) as simulator:
        try:
            reply = simulator.execute(puzzle.cluster)
        except UserError as error:
            raise SimulatorFailure(f"The store did not start: {error}") from error
        for number, line in enumerate(lines, 1):
            if reply["stopped"] or finding_of(reply)["verdict"] == "broken":
                break
            if words_of(line) in ([], puzzle.cluster.split()):
                continue
            try:
                reply = simulator.execute(line)
            except SimulatorFailure:
                raise
            except UserError as error:
                return Verdict(False, f"Line {number}: {error}")
    return _verdict(simulator.referee, reply)


def _verdict(referee: Referee, reply: Json) -> Verdict:
    history = finding_of(reply)
    if reply["stopped"] and not (history and history["verdict"] == "broken"):
        reason = f"The run stopped: {reply['violation']['text']}"
        # No student code runs here, so a crash or a hang is not the student's fault.
        if reply["violation"]["kind"] != "rule":
            raise SimulatorFailure(reason)
        return Verdict(False, reason)
    return referee.verdict(history)
