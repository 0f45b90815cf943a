"""Records the results of a run in its steps, as `expect` lines that are commented out.

    finish bob
    # expect nothing   # bob get x

The `finish` line selects the operation that `expect` checks. It has no other effect on
the recorded run. Fixed code may need more messages, though, and the line then completes
the operation at the same point, so that the clients' operations keep their order.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Sequence

from labs.framework.step.scenario import SILENT, Step, command_of
from labs.framework.step.simulator import Json, Progress


def _comment(result: Json) -> str:
    return f"# expect {result['outcome']}   # {result['request']}"


def _is_bare_finish(line: str) -> bool:
    return line.partition("#")[0].lower().split() == ["finish"]


def _selects(line: str) -> bool:
    """Returns whether the line changes the operation that `expect` checks."""
    return command_of(line) in ("put", "get", "finish") and not _is_bare_finish(line)


def _needs_selection(steps: Sequence[Step]) -> bool:
    """Returns whether the steps refer to the operation that is selected before them."""
    for line in (line for step in steps for line in step.lines):
        if _selects(line):
            break
        if command_of(line) == "expect" or _is_bare_finish(line):
            return True
    return False


class _Recorder:
    def __init__(self) -> None:
        self._unrecorded: list[Json] = []
        self._selected: str | None = None  # by the original steps
        self._is_redirected = False  # an added line has selected another operation

    def record(self, step: Step, progress: Progress, later: Sequence[Step]) -> Step:
        """Returns the step, with the results that can be recorded at this point."""
        self._selected = progress.selected
        if any(map(_selects, step.lines)):
            self._is_redirected = False
        commands = [command_of(line) for line in step.lines]
        lines = list(step.lines)
        for result in progress.ended:
            if result["is_latest"]:
                self._unrecorded.append(result)
            elif progress.is_held and result["finish"] == self._selected:
                # The step finished this operation to start the client's next one.
                lines[:0] = [result["finish"], _comment(result)]
        action = next((c for c in reversed(commands) if c not in SILENT), "")
        if action == "finish" or (action in ("put", "get") and not progress.is_held):
            if (own := self._take(self._selected)) and "expect" not in commands:
                lines.append(_comment(own))
        elif "expect" in commands:
            self._take(self._selected)
        return Step(lines + self._flush(later), step.caption)

    def ending(self) -> list[Step]:
        """Makes an `expect` at the end of the file check the same operation as it would
        without the added lines."""
        if self._is_redirected and self._selected:
            return [Step([self._selected])]
        return []

    def _take(self, finish: str | None) -> Json | None:
        found = next((r for r in self._unrecorded if r["finish"] == finish), None)
        if found:
            self._unrecorded.remove(found)
        return found

    def _flush(self, later: Sequence[Step]) -> list[str]:
        finishes = [str(result["finish"]) for result in self._unrecorded]
        following = later[0].lines[:1] if later else []
        if any(line in finishes or _is_bare_finish(line) for line in following):
            return []  # the next step is a better place, so that no line is doubled
        if finishes and _needs_selection(later):
            finishes = [finish for finish in finishes if finish == self._selected]
        lines = []
        for finish in sorted(finishes, key=lambda finish: finish == self._selected):
            if result := self._take(finish):
                lines += [finish, _comment(result)]
                self._is_redirected = finish != self._selected
        return lines


def with_results(steps: list[Step], progress: list[Progress]) -> list[Step]:
    """`progress` describes the steps that ran, which are fewer if the run stopped."""
    recorder, later = _Recorder(), deque(steps)
    recorded = [recorder.record(later.popleft(), seen, later) for seen in progress]
    return [*recorded, *recorder.ending(), *later]
