"""Remembers the reports that collect has offered for upload. No platform's export shows
whether they were uploaded, so the grader assumes that they may have been."""

import zipfile
from pathlib import Path

from grader.common.errors import GraderError
from grader.exports.freshness import FEEDBACK_ZIP
from grader.results import json_lines

NAME = ".offered-reports.jsonl"


def load(out: Path) -> dict[str, int]:
    """Returns the CRC-32 of the latest report for each path in the zip file."""
    try:
        lines = json_lines.read(out / NAME)
        return {path: int(crc) for crc, path in (line.split(" ", 1) for line in lines)}
    except (AttributeError, ValueError):
        raise GraderError(f"cannot read {out / NAME}; delete it") from None


def offer(out: Path) -> bool:
    """Records the reports in the lab's zip file. Returns whether any of them is new or
    has changed."""
    if not (out / FEEDBACK_ZIP).is_file():
        return False
    with zipfile.ZipFile(out / FEEDBACK_ZIP) as archive:
        current = {each.filename: each.CRC for each in archive.infolist()}
    old = load(out)
    json_lines.write(out / NAME, (f"{c} {p}" for p, c in (old | current).items()))
    return not current.items() <= old.items()
