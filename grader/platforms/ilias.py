"""ILIAS, whose download has a folder for each student, inside one for each team."""

import re
from dataclasses import replace

from grader.intake.items import Item
from grader.intake.name_patterns import Pattern
from grader.platforms.interface import Platform

_FOLDER = r"(Abgaben|Submissions)/((?P<group>Team \d+)/)?"


class Ilias(Platform):
    name = "ILIAS"
    is_wrapped = True
    patterns = (
        # Abgaben/Team 7/Berg_Anna_aberg_4711/ring.c
        # Our sources disagree on whether the first or the last name comes first.
        Pattern(
            _FOLDER
            + r"(?P<stem>(?P<name>[^_/]+)_(?P<first>[^_/]+)_(?P<login>[^_/]+)_\d+)",
            "{stem}",
        ),
        # With more underscores, it is unclear where the login begins.
        Pattern(_FOLDER + r"(?P<name>([^_/]+_){4,}\d+)", "{name}"),
    )

    def nested(self, item: Item) -> list[Item]:
        path = f"{item.parent_name}/{item.name}"
        if re.fullmatch(r"Team \d+", item.name):
            return [replace(i, name=f"{path}/{i.name}") for i in item.children()]
        return [replace(item, name=path)]
