"""Resolves the name of a time zone in the same way on every supported system."""

import re
from pathlib import Path
from zoneinfo import TZPATH, ZoneInfo, ZoneInfoNotFoundError

from labs.course.errors import UserError

# tzdata defines these as fixed offsets, but people use them for local time all year.
_ABBREVIATIONS = {"EST": "America/New_York", "MST": "America/Denver"}


def _link_target(name: str) -> str:
    """Returns the current name for a legacy one such as US/Pacific. Debian 13 has no
    files for legacy names, but still lists them in tzdata.zi."""
    for path in (Path(folder, "tzdata.zi") for folder in TZPATH):
        text = path.read_text("utf-8") if path.is_file() else ""
        if link := re.search(rf"(?m)^L (\S+) {re.escape(name)}$", text):
            return link[1]
    return name


def find(name: str) -> ZoneInfo:
    try:
        try:
            return ZoneInfo(_ABBREVIATIONS.get(name, name))
        except ZoneInfoNotFoundError:
            return ZoneInfo(_link_target(name))
    except (ZoneInfoNotFoundError, ValueError, OSError):
        raise UserError(
            f"unknown timezone {name!r}; use a name from the package tzdata, such as "
            '"America/Los_Angeles" or "Europe/Berlin"'
        ) from None
