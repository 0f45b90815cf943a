"""The folder that holds a lab's failure reports and pictures for the staff.

    failures/STUDENT.html              all of a student's failure reports
    failures/STUDENT/TEST.html         the picture of a rerun, drawn by the test command
    failures/STUDENT/TEST.graded.html  the same for a graded run on real processes

All of these files can be generated again from the results, so git ignores them.
"""

import json
import subprocess
from collections.abc import Sequence
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.text import format_names, one_line
from grader.results import traces
from grader.results.result import Result, write_shared
from grader.scores.entries import Row
from labs.course.lab import ROOT, Test

NAME = "failures"


def create(out: Path, name: str = NAME) -> Path:
    """Creates a folder for the staff's pages inside a results folder. It has its own
    .gitignore, so git ignores it in any repository that holds the results."""
    ignore = out / name / ".gitignore"
    if not ignore.exists():
        write_shared(ignore, b"*.html\n.gitignore\n")
    return ignore.parent


def authors(rows: Sequence[Row], index: int) -> dict[str, str]:
    """Maps the file name of each result to the names of its authors. `index` is the
    position of the lab in `Row.entries`."""
    names: dict[str, list[str]] = {}
    for row in rows:
        if result := row.entries[index].result:
            names.setdefault(result.student.file, []).append(row.name)
    return {file: format_names(each, limit=None) for file, each in names.items()}


def picture_path(out: Path, result: Result, test: Test, is_graded: bool) -> Path:
    suffix = ".graded.html" if is_graded else ".html"
    return out / NAME / result.student.file / f"{test.name}{suffix}"


def picture(trace_tool: Path, packed_trace: str, owner: str) -> bytes:
    """Renders a trace as an HTML page, with `owner` as the first line."""
    head, _, events = traces.unpacked(packed_trace).partition("\n")
    head = json.dumps(json.loads(head) | {"owner": owner})
    tool = subprocess.run(
        [trace_tool, "page", "-", "-"],
        input=f"{head}\n{events}".encode(),
        capture_output=True,
        cwd=ROOT,  # the tool loads its HTML template from here
        check=False,
    )
    if tool.returncode != 0:
        raise GraderError(one_line(tool.stderr.decode(errors="replace"), 300))
    return tool.stdout
