"""Decides which of a student's files from earlier labs are used.

The rules are in replaced-files.sh, which `make test` runs too. A file that breaks one
is replaced with the reference version, and the submission is still graded.

The script runs outside the sandbox, on a temporary copy of the student's files, which
it only searches as text. Its arguments come from the lab. Students choose only the
names of helper files, and split_files.py ensures that those are not paths.
"""

import errno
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
_TIMED_OUT = 124  # the exit status of timeout(1)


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
    each with the reason. `files` contains all of the student's files.

    Raises OSError if the script fails or times out. The scheduler then reports this
    submission as not graded, and continues with the others.
    """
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
    if run.returncode == _TIMED_OUT:
        raise OSError(
            errno.ETIMEDOUT,
            "checking the files from earlier labs timed out; grade it again, or "
            "replace those files using --with-reference",
        )
    if run.returncode != 0:
        raise OSError(errno.EIO, f"{_RULES.name} failed: {run.stderr.strip()}")
    return dict(line.split(": ", 1) for line in run.stdout.splitlines())
