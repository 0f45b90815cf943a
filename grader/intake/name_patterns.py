"""Parses the names of the files and folders in a platform's download.

A pattern's named groups say what a name contains. Names that match no pattern are
searched for the roster's identifiers instead (see rosters/matching.py).

    name, first          the student's name; `first` if the given name is separate
    login, canvas,       identifiers, as in Student
    participant, group
    late, time           the late mark and the time of the attempt
    upload               a number that increases with each uploaded file
    file                 the name that the student gave to the file
    text                 set if the item is a text entry or a link
    other                set if the item is not part of the submission

Other groups can be used in a pattern's `key` and `feedback`.
"""

import re
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property

from grader.common.students import PSEUDONYM, Student, Upload, composed, safe_name
from grader.intake.items import Item

NUMBER = r"[1-9]\d{0,19}"  # matches a platform's numeric ID
_MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split()


@dataclass(frozen=True)
class Pattern:
    regex: str
    # A format string for the key that identifies the student within the assignment.
    key: str
    # A format string for the path of the student's report in a zip file of feedback.
    # {tidy} is the student's name, reduced to letters, spaces and hyphens.
    feedback: str = ""

    @cached_property
    def compiled(self) -> re.Pattern[str]:
        return re.compile(self.regex, re.DOTALL)

    def feedback_path(self, fields: dict[str, str]) -> str:
        tidy = re.sub(r"[^\w -]|[\d_]", "", fields.get("name", "")).strip()
        return self.feedback.format(tidy=tidy or "student", **fields)


@dataclass(frozen=True)
class Parsed:
    """An item and the fields in its name."""

    item: Item
    pattern: Pattern
    fields: dict[str, str]

    def __getitem__(self, field: str) -> str:
        return composed(self.fields.get(field, ""))

    @property
    def key(self) -> str:
        """The file name for the student's result."""
        key = composed(self.pattern.key.format(**self.fields))
        # Keys that start with the platform's name are reserved, and are already safe.
        return safe_name(key) if self.pattern.key.startswith("{") else key

    @property
    def student(self) -> Student:
        name = ", ".join(filter(None, (self["name"], self["first"])))
        if name == PSEUDONYM:
            name = f"{name} {self['participant']}"
        fields = {key: self[key] for key in ("login", "canvas", "participant", "group")}
        return Student(name or self["login"] or self["canvas"], self.key, **fields)

    @property
    def upload(self) -> Upload:
        item, number = self.item, int(self["upload"] or 0)
        name = self.fields.get("file") or item.name
        attempt = iso_time(self["time"])
        return Upload(name, item.path, item.member, number, item.is_folder, attempt)


def iso_time(text: str) -> str:
    """Converts the `time` field to ISO 8601. Returns "" if it is not a valid time."""
    try:
        if re.fullmatch(r"[\d-]+", text):
            return datetime.strptime(text, "%Y-%m-%d-%H-%M-%S").isoformat()
        # strptime is not used here, because its month names depend on the locale.
        found = re.fullmatch(r"(.+) (\d{4}) (\d\d?)[:_]?(\d\d)\s?([AP]M)?", text)
        if found is None:
            return ""
        date, year, hour, minute, half = found.groups()
        day, month = sorted(re.findall(r"\w+", date.lower()))
        hours = int(hour) % 12 + 12 * (half == "PM") if half else int(hour)
        return datetime(
            int(year), _MONTHS.index(month[:3]) + 1, int(day), hours, int(minute)
        ).isoformat()
    except ValueError:
        return ""
