"""Reads the records of exports and deliveries from the separate files of 3.0.0 and
earlier, as rows of the log in scores/delivery_log.py."""

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError
from grader.results import json_lines
from grader.results.result import read_json

Records = Iterator[tuple[str, str, Any]]  # each with its kind and key
# The holds that could be accepted, by code. Version 3.0.0 identified a hold by its
# wording, so these patterns must never change. Their groups are the hold's facts.
_HOLDS = {
    "team": r"in another team \((?:no team|(.*)), now (.*)\)",
    "default-group": r"in the default group \(submission (\w*)\)",
    "draft": r"only a draft \(submission (\w*)\)",
    "removed": r"submission removed \(submission (\w*)\)",
    "refused-latest": r"latest submission refused \(submission (\w*)\)",
    "resubmitted": r"resubmitted after the full report \(.*submission (\w*)\)",
    "lower": r"lower grade for unchanged code \(from \S* to (\S*)\)",
    "missing-files": r"graded with files that .*? \(from \S* to (\S*), .*",
    "foreign": r"graded by somebody else \(Moodle has (\S*), the course folder (.*)\)",
}


def _hold_keys(summaries: list[str]) -> list[str]:
    return [
        f"{code} {' '.join(found.groups('')) or 'none'}"
        for summary in summaries
        for code, pattern in _HOLDS.items()
        if (found := re.fullmatch(pattern, summary))
    ]


def _sync(path: Path) -> Records:
    table = read_json(path) or {}
    yield from (("sync", key, table[key]) for key in ("assignment", "created"))
    yield "sync", "owner", "an earlier release" * table["is_started"]
    # No hash matches, so the next run downloads and records each current upload.
    yield from (("graded", name, "unknown") for name in table["graded"])
    for user, record in table["students"].items():
        del record["reported"]
        record["shown"] = _hold_keys([f"{t} ({d})" for t, _, d in record["held"]])
        yield "accepted", user, _hold_keys(record.pop("accepted"))
        yield "student", user, record


def _cells(path: Path) -> Records:
    for key, values in json_lines.read(path):
        prefix = re.match("(basis) of |(kept) for |", key)
        assert prefix is not None
        yield prefix[1] or prefix[2] or "cell", key[prefix.end() :], list(values)


def _oldest_cells(path: Path) -> Records:
    for key, cell in (read_json(path) or {}).items():
        yield "cell", key, list(cell["written"])


def _exports(path: Path) -> Records:
    return (("export", f"{e[0]} {e[1]}", e) for e in json_lines.read(path))


def _reports(lines: list[str]) -> Records:
    for crc, name in (line.split(" ", 1) for line in lines):
        yield "report", name, int(crc)


def _progress(path: Path) -> Records:
    with suppress(GraderError):  # a damaged file only resets the progress
        yield from (("progress", *item) for item in (read_json(path) or {}).items())


# If two files have the same key, the later file has the newer record.
_FILES: dict[str, Callable[[Path], Records]] = {
    "written.json": _oldest_cells,
    "written.jsonl": _cells,
    ".exports.jsonl": _exports,
    ".offered-reports.jsonl": lambda path: _reports(json_lines.read(path)),
    ".moodle-progress.json": _progress,
    ".moodle-sync.json": _sync,
}


def earlier_deliveries(out: Path) -> list[tuple[str, str, float, Any]]:
    """Returns rows whose timestamps precede those of any row in the log."""
    rows: list[tuple[str, str, float, Any]] = []
    if not (out / "deliveries.jsonl").exists():  # 2.7.0 stored its reports here
        with suppress(GraderError):
            lines = (read_json(out / ".generated.json") or {}).get("announced reports")
            rows += [(kind, key, 0, crc) for kind, key, crc in _reports(lines or [])]
    for time, (name, read) in enumerate(_FILES.items(), 1):
        try:
            if (out / name).exists():
                rows += [(kind, key, time, v) for kind, key, v in read(out / name)]
        except (GraderError, AttributeError, LookupError, TypeError, ValueError):
            raise GraderError(f"cannot read {out / name}; delete it") from None
    return rows


def delete_earlier_deliveries(out: Path) -> None:
    for name in _FILES:
        (out / name).unlink(missing_ok=True)
