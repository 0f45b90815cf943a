"""Runs steps in `dynamo-cluster session`, which answers each line with one of JSON."""

import json
import os
import signal
import subprocess
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from labs.course.errors import UserError

Json = dict[str, Any]
MAX_EVENTS = 100_000


class SimulatorFailure(UserError):
    """The simulator failed, rather than refusing a step."""


@dataclass
class Progress:
    """The operations that ended during one step, and the session's state after it.
    ../launcher/session.md describes the fields."""

    ended: list[Json]
    selected: str | None  # the `finish` line for the operation that `expect` checks
    is_held: bool


@dataclass
class Run:
    """The steps that the simulator has run, and their results."""

    steps: list[list[str]] = field(default_factory=list)
    results: list[Json] = field(default_factory=list)
    progress: list[Progress] = field(default_factory=list)
    trace: list[str] = field(default_factory=list)
    state: Json = field(default_factory=dict)
    nodes_before: list[Json] = field(default_factory=list)  # before the last step
    key: str = ""  # an extra key whose owners are listed in `state`


class Simulator:
    """Runs are deterministic, so going back means replaying fewer steps."""

    def __init__(self, command: list[str]) -> None:
        self._command = command
        self._process: subprocess.Popen[bytes] | None = None
        self._run = Run()

    def run(self, steps: list[list[str]], key: str = "") -> tuple[Run, str | None]:
        """Runs as many of the steps as possible. If a step is rejected, also returns
        the reason. Raises UserError if the first step is rejected. The resulting state
        lists the owners of `key`, even if no step uses that key."""
        if steps[: len(self._run.steps)] != self._run.steps:
            self._run = Run()
        run = self._run
        for number in range(len(run.steps), len(steps)):
            if run.state.get("stopped"):
                break
            if number == len(steps) - 1 and number > 0:
                self._describe_nodes(run.key)
                run.nodes_before = run.state["nodes"]
            try:
                self._step(steps[number])
            except UserError as error:
                self._run = Run()  # a part of the step may have run
                if number == 0:
                    raise
                return self.run(steps[:number], key)[0], str(error)
        self._describe_nodes(key)
        return run, None

    def cached(self, steps: list[list[str]]) -> Run | None:
        """Returns the previous run if these steps would reproduce it, or None."""
        run = self._run
        reached = steps[: len(run.steps)] if run.state.get("stopped") else steps
        return run if reached == run.steps else None

    def close(self) -> None:
        """Stops the simulator and its hosts. The next run starts new ones."""
        process, self._process = self._process, None
        self._run = Run()
        if process is None:
            return
        with suppress(ProcessLookupError, BrokenPipeError), process:
            os.killpg(process.pid, signal.SIGKILL)

    def execute(self, line: str) -> Json:
        """Runs one line without recording it. Raises UserError if it is refused."""
        reply = self._send(f"-{line}")  # the dash omits the state of the nodes
        if reply["error"]:
            raise UserError(reply["error"])
        return reply

    def _step(self, lines: list[str]) -> None:
        run = self._run
        output, skipped, ended = "", False, []
        for line in lines:
            reply = self.execute(line)
            if reply.get("head"):
                if run.steps:
                    raise UserError("Settings must come before the first step.")
                run.trace = [json.dumps(reply.pop("head"))]
            run.trace += map(json.dumps, reply.pop("events"))
            if len(run.trace) > MAX_EVENTS:
                raise UserError(f"A run is limited to {MAX_EVENTS:,} events.")
            output += reply["output"]
            skipped |= reply["skipped"]
            ended += reply.pop("ended")
            run.state = reply
            if reply["stopped"]:
                break
        run.steps.append(lines)
        run.progress.append(Progress(ended, run.state["selected"], run.state["held"]))
        run.results.append(
            {"events": len(run.trace[1:]), "output": output, "skipped": skipped}
        )

    def _describe_nodes(self, key: str) -> None:
        """Fetches the nodes' state, which is too slow to do at every replayed step."""
        run = self._run
        if not run.state.get("nodes") or key != run.key:
            run.key = key
            run.state = self._send(f"?{json.dumps(key)}" if key else "")

    def _send(self, line: str) -> Json:
        if self._process is None:
            self._process = subprocess.Popen(
                self._command,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                start_new_session=True,
            )
        process = self._process
        assert process.stdin and process.stdout
        try:
            process.stdin.write(line.encode(errors="replace") + b"\n")
            process.stdin.flush()
            return dict(json.loads(process.stdout.readline()))
        except (OSError, ValueError) as error:
            self.close()
            raise SimulatorFailure("The simulator exited. See the terminal.") from error
