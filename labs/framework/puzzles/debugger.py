"""Opens a puzzle in the debugger. Run it with make step PUZZLE=name."""

import argparse
import sys
from dataclasses import asdict
from pathlib import Path

from labs.course import puzzles
from labs.course.errors import UserError
from labs.framework.puzzles import answer
from labs.framework.puzzles.referee import finding_of
from labs.framework.step import scenario
from labs.framework.step.__main__ import main
from labs.framework.step.debugger import Debugger
from labs.framework.step.simulator import Json


class PuzzleDebugger(Debugger):
    """Loads the puzzle's answer file if it exists, and saves the steps to it."""

    simulator: answer.PuzzleSimulator

    def __init__(self, options: argparse.Namespace) -> None:
        if options.test or options.scenario or options.settings:
            raise UserError("A puzzle has fixed settings. Use PUZZLE= on its own.")
        puzzle = self._puzzle = puzzles.load(options.puzzle)
        self._launcher = options.simulator
        path = options.source.expanduser() / "puzzles" / puzzle.answer_name
        start = scenario.read(path) if path.exists() else scenario.parse("hold")
        start.steps[0].lines[0] = puzzle.cluster
        start.position = len(start.steps) - 1
        super().__init__(
            title=f"Puzzle: {puzzle.name}",
            start=start,
            simulator=answer.PuzzleSimulator(puzzle, self._launcher),
            trace_tool=options.trace_tool,
            save_folder=path.parent,
            build_command=["true"],
        )

    def _open(self, request: Json) -> Json:
        shown = ("name", "flaw", "goal", "hint")
        puzzle = {field: getattr(self._puzzle, field) for field in shown}
        return {**super()._open(request), "puzzle": puzzle}

    def _run(self, request: Json) -> Json:
        state = super()._run(request)
        history = finding_of(state)
        if history and history["verdict"] != "holds":
            state["puzzle"] = asdict(self.simulator.referee.verdict(history))
        return state

    def _prepare_file(self, steps: list[scenario.Step], path: Path) -> tuple[str, str]:
        """An answer is graded, so it contains only the student's own steps."""
        text = scenario.as_test(steps)
        data = text.encode(errors="replace")
        verdict = answer.check(self._puzzle, data, self._launcher)
        if not verdict.solved:
            return text, f"These steps do not solve the puzzle. {verdict.reason}"
        return text, "These steps solve the puzzle. Run make puzzles to see the rest."


if __name__ == "__main__":
    sys.exit(main(PuzzleDebugger))
