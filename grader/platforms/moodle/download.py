"""Reads Moodle's download, which has a folder for each student or group."""

from grader.intake.downloads import Download
from grader.intake.name_patterns import NUMBER, Pattern

NAME = "Moodle"
_SUFFIX = (
    r"_assign(submission_file|(?P<text>submission_onlinetext)|"
    r"(?P<other>(submission|feedback)_[a-z]+))(_(?P<file>.*))?"
)
# Anna Berg_41201_assignsubmission_file/ring.c
_NUMBERED = Pattern(
    rf"(?P<name>[^_]+)_(?P<participant>{NUMBER}){_SUFFIX}",
    "moodle-{participant}",
    "{tidy}_{participant}_assignsubmission_file/feedback.html",
)
_DEFAULT_GROUP = Pattern(rf"(?P<name>[^_]+){_SUFFIX}", "{name}")  # has no group ID


class MoodleDownload(Download):
    name, noun = NAME, "export"
    patterns = _NUMBERED, _DEFAULT_GROUP


def feedback_path(name: str, participant: str) -> str:
    return _NUMBERED.feedback_path({"name": name, "participant": participant})
