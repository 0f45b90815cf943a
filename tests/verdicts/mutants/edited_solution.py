"""Builds the reference solution with one edit, and runs tests as a student does."""

import json
import subprocess
from pathlib import Path
from typing import Any

from labs.course.lab_loader import lab_of
from tests.verdicts import workbench


class EditedSolution:
    def __init__(
        self, out: Path, lab: str, file: str, old: str, new: str, source: str = ""
    ) -> None:
        """By default, edits the reference file merged with its provided files."""
        source = source or workbench.reference_text(file)
        assert source.count(old) == 1
        self.out, self.lab, self.file = out, lab_of(lab), file
        self.source = source.replace(old, new)
        (out / file).write_text(self.source)
        status, errors = workbench.build(self.lab, out, out)
        assert status == 0, errors

    def place(self, code: str) -> str:
        """Returns the file and line of the first occurrence of `code`."""
        line = self.source[: self.source.index(code)].count("\n") + 1
        return f"{self.file}:{line}"

    def command(self, test: str) -> list[str]:
        judge = [str(workbench.judge_of(self.lab, "public")), f"--lab={self.lab.path}"]
        judge += [f"--host={self.out}/host", f"--steps={self.out}", "--jobs=1"]
        return [*judge, f"--gtest_filter={test}", "--seed=1", "--shrink-s=0"]

    def result(self, test: str, *flags: str) -> Any:
        """Runs a test, and returns its entry in the results file."""
        path = self.out / "results.jsonl"
        path.unlink(missing_ok=True)
        command = [*self.command(test), f"--results={path}", *flags]
        subprocess.run(command, capture_output=True)
        return json.loads(path.read_text())

    def report(self, test: str) -> str:
        """Runs a test, and returns its full report on one line."""
        return " ".join(self.result(test)["message"].split())
