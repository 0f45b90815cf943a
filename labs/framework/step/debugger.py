"""Handles requests from the debugger page. The page stores the steps and sends the full
list with each request, so that several tabs can share one simulator."""

from __future__ import annotations

import json
import re
import subprocess
import threading
from dataclasses import asdict, dataclass, field
from pathlib import Path

from labs.course.errors import UserError
from labs.framework.step import scenario
from labs.framework.step.simulator import Json, Simulator


@dataclass
class Debugger:
    title: str
    start: scenario.Scenario
    simulator: Simulator
    trace_tool: Path
    save_folder: Path
    build_command: list[str]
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

    def _run(self, request: Json) -> Json:
        if self._build_error:  # a failed build deletes the host
            raise UserError(self._build_error)
        steps = scenario.from_json(request.get("steps"))
        run, refusal = self.simulator.run([step.lines for step in steps])
        trace = "\n".join(run.trace or ['{"trace":1}']) + "\n"
        return {
            **run.state,
            "refusal": refusal,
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

    def _text_to_save(self, request: Json) -> str:
        steps = scenario.from_json(request.get("steps"))
        return scenario.as_test(scenario.with_finish(steps))

    def _save(self, request: Json) -> Json:
        text = self._text_to_save(request)
        name = str(request.get("name", "")).removesuffix(".scenario")
        if not re.fullmatch(r"\w[\w-]{0,79}", name, re.ASCII):
            raise UserError("Use a name of up to 80 letters, digits and hyphens.")
        path = self.save_folder / f"{name}.scenario"
        if path.exists() and not request.get("replace"):
            return {"path": str(path), "saved": False}
        try:
            self.save_folder.mkdir(parents=True, exist_ok=True)
            partial = path.with_suffix(".partial")
            partial.write_text(text, encoding="utf-8", errors="replace")
            partial.replace(path)
        except OSError as error:
            raise UserError(f"Cannot write {path}: {error.strerror}.") from error
        return {"path": str(path), "saved": True}
