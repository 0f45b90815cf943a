"""Decides which of a student's files from earlier labs are used.

The rules are in replaced-files.sh, which `make test` runs too. A problem with an
earlier lab's file never causes the submission to be refused.
"""

from __future__ import annotations

import subprocess
from collections.abc import Collection, Mapping
from pathlib import Path
from tempfile import TemporaryDirectory

from grader.intake.folder_reader import Refusal
from grader.intake.select_files import Choice
from labs.course.lab import ROOT, Lab
from labs.course.starter import PROVIDED, provided_files

NOT_SUBMITTED = "it was not in the same folder as this lab's files"
_RULES = ROOT / "labs/framework/scripts/replaced-files.sh"
_TIMEOUT_S = 60  # normal submissions take milliseconds


def submitted(
    choice: Choice, lab: Lab, reference: Mapping[str, str]
) -> tuple[dict[str, bytes], dict[str, str]]:
    """Returns two maps: the contents of the usable files from earlier labs, and the
    reason why each of the other files is replaced with the reference version."""
    earlier: dict[str, bytes] = {}
    reasons: dict[str, str] = {}
    for name in lab.needs:
        found = choice.needs.get(name)
        if name in reference:
            reasons[name] = reference[name]
        elif found is None:
            reasons[name] = NOT_SUBMITTED
        elif isinstance(found.text, Refusal):
            reasons[name] = str(found.text)
        else:
            earlier[name] = found.text
    return earlier, reasons


def replaced(
    names: Collection[str], files: Mapping[str, bytes], choice: Choice, lab: Lab
) -> dict[str, str]:
    """Returns the files in `names` that must be replaced with the reference version,
    each with the reason. `files` contains all of the student's files."""
    if not names:
        return {}
    package = {f"starter/{name}": data for name, data in files.items()}
    package |= {f"{PROVIDED}/{name}": b"" for name in provided_files(lab)}
    for name in names:
        # This also matches the starter files of earlier releases.
        if choice.needs[name].is_starter:
            package[f"labs/starter/{Path(name).stem}"] = files[name]
    command = ["env", f"PROVIDED={PROVIDED}", "timeout", str(_TIMEOUT_S)]
    command += ["sh", str(_RULES), "starter"]
    command += [str(lab.limits.source_kb), " ".join(lab.given), *names]
    with TemporaryDirectory() as folder:
        for path, data in package.items():
            Path(folder, path).parent.mkdir(parents=True, exist_ok=True)
            Path(folder, path).write_bytes(data)
        run = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    if run.returncode != 0:
        raise OSError(f"{_RULES.name} failed: {run.stderr.strip() or 'timeout'}")
    return dict(line.split(": ", 1) for line in run.stdout.splitlines())
