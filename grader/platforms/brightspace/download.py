"""Reads Brightspace's download."""

from grader.intake.downloads import Download
from grader.intake.name_patterns import Pattern


class BrightspaceDownload(Download):
    name = "Brightspace"
    patterns = (
        # 52113-61007 - Milo Arden - Sep 30, 2026 1148 PM/ring.c
        # We assume that the first number identifies the student, and that each upload
        # has its own folder. Neither has been checked on a real site.
        Pattern(
            r"(?P<stem>(?P<participant>\d+)-\d+ - (?P<name>.+?) - "
            r"(?P<time>(\w+\.? \d\d?|\d\d? \w+),? \d{4} \d\d?[:_]?\d\d(\s?[AP]M)?))"
            r"( - (?P<file>.+))?",
            "{name} {participant}",
            "{stem}/feedback.html",
        ),
    )
