"""Handles requests from the debugger page. The page stores the steps and sends the full
list with each request, so that several tabs can share one simulator."""

import json
import re
import shlex
import subprocess
import threading
from dataclasses import asdict, dataclass, field
from pathlib import Path

from labs.course.errors import UserError
from labs.framework.step import scenario
from labs.framework.step.results import with_results
from labs.framework.step.simulator import Json, Run, Simulator


@dataclass
class Debugger:
    title: str
    start: scenario.Scenario
    simulator: Simulator
    trace_tool: Path
    save_folder: Path
    build_command: list[str]
    # The labs whose tests run saved scenarios, and the make variables to use.
    tested_labs: list[str] = field(default_factory=list)
    test_variables: list[str] = field(default_factory=list)
    replay_variables: list[str] = field(default_factory=list)
    _build_error: str = ""
    _lock: threading.Lock = field(default_factory=threading.Lock)

    def handle(self, name: str, request: Json) -> Json:
        handlers = {
            "open": self._open,
            "run": self._run,
            "build": self._build,
            "save": self._save,
        }
        if name not in handlers:
            raise UserError(f"Unknown request. Expected one of: {', '.join(handlers)}.")
        with self._lock:
            return handlers[name](request)

    def _open(self, _: Json) -> Json:
        return {"title": self.title, **asdict(self.start)}

    def _simulate(
        self, steps: list[scenario.Step], key: str = ""
    ) -> tuple[Run, str | None]:
        lines = [step.lines for step in steps]
        if not self._build_error:
            return self.simulator.run(lines, key)
        # A failed build deletes the host, so only the previous run is still available.
        if run := self.simulator.cached(lines):
            return run, None
        raise UserError(self._build_error)

    def _run(self, request: Json) -> Json:
        steps = scenario.from_json(request.get("steps"))
        run, refusal = self._simulate(steps, str(request.get("key", "")))
        trace = "\n".join(run.trace or ['{"trace":1}']) + "\n"
        return {
            **run.state,
            "refusal": refusal,
            "build_error": self._build_error,
            "results": list(run.results),
            "nodes_before": run.nodes_before,
            "trace": trace,
            "links": self._links(trace),
        }

    def _links(self, trace: str) -> object:
        result = subprocess.run(
            [str(self.trace_tool), "links", "-", "-"],
            input=trace,
            capture_output=True,
            encoding="utf-8",
        )
        if result.returncode != 0:
            raise UserError(result.stderr)
        return json.loads(result.stdout)

    def _build(self, _: Json) -> Json:
        result = subprocess.run(
            self.build_command,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            encoding="utf-8",
            errors="replace",
        )
        if result.returncode != 0:
            self._build_error = f"Fix these errors, then rebuild:\n{result.stdout}"
            raise UserError(self._build_error)
        self._build_error = ""
        self.simulator.close()
        return {"output": result.stdout}

    def _prepare_file(self, steps: list[scenario.Step], path: Path) -> tuple[str, str]:
        """Returns the text to save, and the message to show after saving it."""
        try:
            run, _ = self._simulate(steps)
        except UserError:  # the steps are still worth keeping
            run = Run()
        text = scenario.as_test(scenario.with_finish(with_results(steps, run.progress)))
        replay = shlex.join([f"SCENARIO={path}", *self.replay_variables])
        remark = [
            self._describe_test(run.state),
            f"Replay it:      make scenario {replay}",
            f"Open it again:  make step {replay}",
        ]
        if any(map(scenario.RECORDED_RESULT.fullmatch, text.splitlines())):
            remark.append(
                "The file lists the results as comments. To check one, remove the # "
                "before its expect, and correct the result if it is wrong."
            )
        return text, "\n".join(remark)

    def _describe_test(self, state: Json) -> str:
        if not state:
            return "It records no results, because the steps cannot run at the moment."
        if state["lab"] not in self.tested_labs:
            return ""
        test = shlex.join(["make", f"test-{state['lab']}", *self.test_variables])
        if state["violation"]:
            return f"It also runs with {test}, and fails until you fix the bug."
        if state["limitation"]:
            return f"It also runs with {test}, where this limitation is not a failure."
        return f"It also runs with {test}."

    def _save(self, request: Json) -> Json:
        steps = scenario.from_json(request.get("steps"))
        name = str(request.get("name", "")).removesuffix(".scenario")
        if not re.fullmatch(r"\w[\w-]{0,79}", name, re.ASCII):
            raise UserError("Use a name of up to 80 letters, digits and hyphens.")
        path = self.save_folder / f"{name}.scenario"
        if path.exists() and not request.get("replace"):
            return {"path": str(path), "saved": False}
        text, remark = self._prepare_file(steps, path)
        try:
            self.save_folder.mkdir(parents=True, exist_ok=True)
            partial = path.with_suffix(".partial")
            partial.write_text(text, encoding="utf-8", errors="replace")
            partial.replace(path)
        except OSError as error:
            raise UserError(f"Cannot write {path}: {error.strerror}.") from error
        return {"path": str(path), "saved": True, "remark": remark}
