"""The patterns of the file and folder names in each platform's download.

A pattern's named groups say what a name contains. To support another platform, add a
row to PATTERNS. Names that match no pattern are searched for the roster's identifiers
instead (see rosters/matching.py).

    name, first          the student's name; `first` if the given name is separate
    login, canvas,       identifiers, as in Student
    participant, group
    stem                 the start of the name, for use in `key` and `feedback`
    code                 the pseudonym that Canvas uses for anonymous grading
    late, time           the late mark and the time of the attempt
    upload               a number that increases with each uploaded file
    file                 the name that the student gave to the file
    text                 set if the item is a text entry or a link
    other                set if the item is not part of the submission
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property

from grader.common.students import Platform

_N = r"[1-9]\d{0,19}"
_MONTHS = "jan feb mar apr may jun jul aug sep oct nov dec".split()
# Canvas delivers a report under the name of a submitted file. This table gives the type
# of report that suits each extension.
_REPORT_TYPES = {
    "txt": (".c", ".h", ".md", ".txt"),
    "zip": (".zip",),
    "7z": (".7z",),
    "tar": (".tar",),
    "tgz": (".tgz", ".gz"),
    "tbz2": (".tbz2", ".tbz", ".bz2"),
    "txz": (".txz", ".xz"),
}


@dataclass(frozen=True)
class Pattern:
    platform: Platform
    regex: str
    # A format string for the key that identifies the student within the assignment.
    key: str
    # A format string for the path of the student's report in a zip file of feedback.
    # {tidy} is the student's name, reduced to letters, spaces and hyphens.
    # {type} is the result of report_type(), or html if there is none.
    feedback: str = ""
    # Whether the student controls the text on both sides of the identifier, so that a
    # name can have several parses.
    spoofable: bool = False

    @cached_property
    def compiled(self) -> re.Pattern[str]:
        return re.compile(self.regex, re.DOTALL)

    def parses(self, name: str) -> Iterator[dict[str, str]]:
        """Yields the fields of each possible parse of a name."""
        start = 0
        while match := self.compiled.fullmatch(name, start):
            fields = match.groupdict("")
            if not self.spoofable:
                yield fields
                return
            yield fields | {"name": name[: match.end("name")]}
            start = match.start("canvas")


# For each platform, the first pattern that matches is used. If the names in a download
# match several platforms equally well, the first of those platforms is chosen.
PATTERNS = (
    # Lab 1_boster_attempt_2026-09-30-23-48-05_ring.c
    Pattern(
        Platform.BLACKBOARD,
        r"(?P<stem>.+?_(?P<login>[^_]+))_attempt_(?P<time>\d{4}(-\d\d){5})"
        r"(_(?P<file>.+)|(?P<text>\.txt))",
        "{login}",
    ),
    # 52113-61007 - Milo Arden - Sep 30, 2026 1148 PM/ring.c
    # We assume that the first number identifies the student, and that each upload has
    # its own folder. Neither has been checked on a real site.
    Pattern(
        Platform.BRIGHTSPACE,
        r"(?P<stem>(?P<participant>\d+)-\d+ - (?P<name>.+?) - "
        r"(?P<time>(\w+\.? \d\d?|\d\d? \w+),? \d{4} \d\d?[:_]?\d\d(\s?[AP]M)?))"
        r"( - (?P<file>.+))?",
        "{name} {participant}",
        "{stem}/feedback.html",
    ),
    # Anna Berg_41201_assignsubmission_file/ring.c
    Pattern(
        Platform.MOODLE,
        rf"(?P<name>[^_]+)(_(?P<participant>{_N}))?_assign(submission_file|"
        r"(?P<text>submission_onlinetext)|(?P<other>(submission|feedback)_[a-z]+))"
        r"(_(?P<file>.*))?",
        "moodle-{participant}",
        "{tidy}_{participant}_assignsubmission_file/feedback.html",
    ),
    # Berg, Anna(aberg)/Submission attachment(s)/ring.c
    Pattern(
        Platform.SAKAI,
        r"(?P<stem>(?P<name>[^()]+?) ?\((?P<login>[^()]+)\))[/_]"
        r"(Submission attachment\(s\)(_(?P<file>.+))?|(?P<text>.*submissionText\.html)|"
        r"(?P<other>Feedback Attachment\(s\).*|timestamp\.txt|comments\.txt|"
        r"feedbackText\.html))",
        "{stem}",
    ),
    # Abgaben/Team 7/Berg_Anna_aberg_4711/ring.c
    # Our sources disagree on whether the first or the last name comes first.
    Pattern(
        Platform.ILIAS,
        r"(Abgaben|Submissions)/((?P<group>Team \d+)/)?"
        r"(?P<stem>(?P<name>[^_/]+)_(?P<first>[^_/]+)_(?P<login>[^_/]+)_\d+)",
        "{stem}",
    ),
    # With more underscores, it is unclear where the login begins.
    Pattern(
        Platform.ILIAS,
        r"(Abgaben|Submissions)/((?P<group>Team \d+)/)?" r"(?P<name>([^_/]+_){4,}\d+)",
        "{name}",
    ),
    # anon_k7Rp2_55001_ring.c
    Pattern(
        Platform.CANVAS,
        r"(?P<late>LATE_)?anon_(?P<code>[A-Za-z0-9]+)_"
        rf"((?P<upload>{_N})_(?P<file>.+)|(?P<text>(text|link)\.html))",
        "canvas-anon-{code}",
        "anon_{code}_{upload}_feedback.{type}",
    ),
    # berganna_LATE_8801_text.html
    Pattern(
        Platform.CANVAS,
        rf"(?P<name>.*?)(?P<late>_(?i:late))?_(?P<canvas>{_N})_"
        r"(?P<text>(text|link)\.html)",
        "canvas-{canvas}",
    ),
    # berganna_LATE_8801_556001_ring.c
    Pattern(
        Platform.CANVAS,
        rf"(?P<name>.*?)(?P<late>_(?i:late))?_(?P<canvas>{_N})_(?P<upload>{_N})_"
        r"(?P<file>.+)",
        "canvas-{canvas}",
        "{tidy}_{canvas}_{upload}_feedback.{type}",
        spoofable=True,
    ),
)


def report_type(file: str) -> str:
    """Returns the type of report that can be opened under this file name, or ""."""
    types = _REPORT_TYPES.items()
    return next((type_ for type_, ends in types if file.lower().endswith(ends)), "")


def feedback_name(pattern: Pattern, fields: dict[str, str]) -> str:
    """Returns the path that a platform expects in a zip file of feedback."""
    tidy = re.sub(r"[^\w -]|[\d_]", "", fields.get("name", "")).strip() or "student"
    type_ = report_type(fields.get("file", "")) or "html"
    return pattern.feedback.format(tidy=tidy, type=type_, **fields)


def moodle_feedback_name(name: str, participant: str) -> str:
    pattern = next(each for each in PATTERNS if each.platform == Platform.MOODLE)
    return feedback_name(pattern, {"name": name, "participant": participant})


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
