"""Records the results of a run in its steps, as `expect` lines that are commented out.

    finish bob
    # expect nothing   # bob get x

The `finish` line selects the operation that `expect` checks. It has no other effect on
the recorded run. After a bug fix, however, the code may need more messages. The line
then completes the operation at the same point, which preserves the order of operations.
"""

from collections import deque
from collections.abc import Sequence

from labs.framework.step.scenario import SILENT, Step, command_of
from labs.framework.step.simulator import Json, Progress


def _comment(result: Json) -> str:
    return f"# expect {result['outcome']}   # {result['request']}"


def _is_bare_finish(line: str) -> bool:
    return line.partition("#")[0].lower().split() == ["finish"]


def _selects(line: str) -> bool:
    """Returns whether the line changes which operation `expect` checks."""
    return command_of(line) in ("put", "get", "finish") and not _is_bare_finish(line)


def _needs_selection(steps: Sequence[Step]) -> bool:
    """Returns whether the steps depend on which operation was selected before them."""
    for line in (line for step in steps for line in step.lines):
        if _selects(line):
            break
        if command_of(line) == "expect" or _is_bare_finish(line):
            return True
    return False


class _Recorder:
    def __init__(self) -> None:
        self._unrecorded: list[Json] = []
        self._selected: str | None = None  # as selected by the original steps
        self._is_redirected = False  # an added line has selected another operation

    def record(self, step: Step, progress: Progress, later: Sequence[Step]) -> Step:
        """Returns the step, extended with the results that can be recorded so far."""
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
        """Returns the steps to append so that an `expect` at the end of the file checks
        the same operation as it would without the added lines."""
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
            return []  # leave it to the next step, to avoid a duplicate finish line
        if finishes and _needs_selection(later):
            finishes = [finish for finish in finishes if finish == self._selected]
        lines = []
        for finish in sorted(finishes, key=lambda finish: finish == self._selected):
            if result := self._take(finish):
                lines += [finish, _comment(result)]
                self._is_redirected = finish != self._selected
        return lines


def with_results(steps: list[Step], progress: list[Progress]) -> list[Step]:
    """Returns the steps with their results added. `progress` has an entry for each step
    that ran, so it is shorter than `steps` if the run stopped early."""
    recorder, later = _Recorder(), deque(steps)
    recorded = [recorder.record(later.popleft(), seen, later) for seen in progress]
    return [*recorded, *recorder.ending(), *later]
