"""Runs function calls and simulated scenarios on one solution.

The solution runs in a host process, behind the queries of dynamo-cluster (see
labs/framework/launcher/commands.h). Everything that it returns is untrusted.
"""

import json
import re
import signal
import subprocess
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from labs.course.errors import UserError
from labs.course.lab import ROOT, Lab

KEY = "cart"  # the key that all scenarios use
# A query takes less than a second. The judge's own timeout for a call is longer.
TIMEOUT_S = 15

Call = Sequence[Any]  # the name of a host call (labs/lab*/calls*.c), and its arguments
Event = dict[str, Any]  # see labs/framework/trace/schema.md


class NoAnswer(Exception):
    """The solution did not get far enough to answer a question."""


class Hang(NoAnswer):
    """The solution did not finish in time."""


@dataclass(frozen=True)
class Run:
    """The outcome of a scenario."""

    owners: list[int]
    # Maps each node to its "values", their "text" with clocks, and its "hints".
    nodes: dict[int, dict[str, Any]]
    events: list[Event]


@cache
def error_name(code: int) -> str:
    header = (ROOT / "labs/include/dynamo/err.h").read_text("utf-8")
    found = re.search(rf"X\((DYN_\w+), {code},", header)
    return found[1] if found else f"error {code}"


def succeeded(call: Call, reply: list[Any]) -> list[Any]:
    """Returns the reply to a call. Raises NoAnswer if it starts with an error code."""
    if reply and reply[0] < 0:
        raise NoAnswer(f"{call[0]} returned {error_name(reply[0])}")
    return reply


@dataclass(frozen=True)
class Runner:
    """`host_flags` are the judge's --host, --wrap and --symbolizer options. `work` is a
    scratch folder, and `prefix` is prepended to every command."""

    lab: Lab
    judges: Path
    host_flags: Sequence[str]
    work: Path
    prefix: Sequence[str] = ()

    def try_calls(self, calls: Sequence[Call]) -> list[list[Any]]:
        """Makes the calls in a new host, and returns their replies."""
        replies: list[list[Any]] = self._query(["query-calls"], calls)["replies"]
        return replies

    def calls(self, calls: Sequence[Call]) -> list[list[Any]]:
        """Like try_calls, but raises NoAnswer if a call returns an error."""
        return [succeeded(*pair) for pair in zip(calls, self.try_calls(calls))]

    def scenario(self, script: str) -> Run:
        self.work.mkdir(parents=True, exist_ok=True)
        path = self.work / "query.scenario"
        path.write_text(script, "utf-8")
        try:
            found = self._query(
                ["query-scenario", f"--scenario={path}", f"--key={KEY}"]
            )
        finally:
            path.unlink()
        events = [json.loads(line) for line in found["trace"].splitlines()[1:]]
        nodes = dict(enumerate(found["nodes"], 1))
        return Run(found["owners"], nodes, events)

    def shop(self, outcomes: Sequence[tuple[bool, int]]) -> list[Event]:
        """Sends one request to the shop, and returns its calls and its reply."""
        actions: list[Event] = self._query(["query-shop"], outcomes)["actions"]
        return actions

    def _query(self, arguments: list[str], calls: Sequence[Call] = ()) -> Any:
        renamed = {"--host=": f"--host={self.lab.id}=", "--wrap=": "--host-wrap="}
        flags = [renamed.get(flag[:7], flag[:7]) + flag[7:] for flag in self.host_flags]
        program = self.judges / "dynamo-cluster"
        with subprocess.Popen(
            [*self.prefix, str(program), *arguments, f"--lab={self.lab.path}", *flags],
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            encoding="utf-8",
            errors="replace",
        ) as process:
            try:
                output, errors = process.communicate(json.dumps(calls), TIMEOUT_S)
            except subprocess.TimeoutExpired:
                # A supervisor needs SIGTERM to clean up. Without a supervisor, the
                # hosts are killed when their parent exits.
                process.send_signal(signal.SIGTERM if self.prefix else signal.SIGKILL)
                raise Hang(f"the run did not finish within {TIMEOUT_S} s") from None
        if process.returncode != 0:
            detail = errors.strip() or f"exit status {process.returncode}"
            raise UserError(f"{program} failed: {detail}")
        outcome = json.loads(output)
        if "failure" in outcome:
            raise NoAnswer(outcome["failure"])
        return outcome
