"""Reads Blackboard's download, which has the files of every attempt."""

import re
from collections.abc import Sequence
from dataclasses import replace

from grader.common.students import Source
from grader.intake.downloads import Download
from grader.intake.folder_reader import Refusal
from grader.intake.name_patterns import Parsed, Pattern


class BlackboardDownload(Download):
    name = "Blackboard"
    patterns = (
        # Lab 1_boster_attempt_2026-09-30-23-48-05_ring.c
        Pattern(
            r"(?P<stem>.+?_(?P<login>[^_]+))_attempt_(?P<time>\d{4}(-\d\d){5})"
            r"(_(?P<file>.+)|(?P<text>\.txt))",
            "{login}",
        ),
    )

    def sources(self, parsed: Sequence[Parsed]) -> list[Source]:
        return super().sources(_with_names(parsed))


def _with_names(parsed: Sequence[Parsed]) -> list[Parsed]:
    """Adds the name and login from the text file that describes each attempt. The file
    name alone does not show where a login that contains underscores begins."""
    known = {}
    for each in parsed:
        try:
            text = each.item.read(1000) if each["text"] else b""
        except (Refusal, OSError):
            continue
        line = re.match(r"Name: (.*) \((.+)\)", text.decode("utf-8-sig", "replace"))
        if line and each["stem"].endswith(f"_{line[2]}"):
            known[each["stem"]] = {"name": line[1], "login": line[2]}
    return [replace(p, fields=p.fields | known.get(p["stem"], {})) for p in parsed]
