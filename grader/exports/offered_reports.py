"""Remembers the reports that collect has offered for upload. No platform's export shows
whether they were uploaded, so the grader assumes that they may have been."""

import zipfile
from pathlib import Path

from grader.exports.freshness import FEEDBACK_ZIP
from grader.scores import delivery_log


def load(out: Path) -> dict[str, int]:
    """Returns the CRC-32 of the latest report for each path in the zip file."""
    return delivery_log.load(out, lambda records: dict(records("report")))


def offer(out: Path) -> bool:
    """Records the reports in the lab's zip file. Returns whether any of them is new or
    has changed."""
    if not (out / FEEDBACK_ZIP).is_file():
        return False
    with zipfile.ZipFile(out / FEEDBACK_ZIP) as archive:
        current = {each.filename: each.CRC for each in archive.infolist()}
    old = load(out)
    delivery_log.save(out, report=old | current)
    return not current.items() <= old.items()
