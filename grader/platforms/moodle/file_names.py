"""Detects from a file's name that Moodle's group selector restricted it to one group.

    download    COURSE-ASSIGNMENT[-GROUP]-ID.zip
    worksheet   Grades-COURSE-ASSIGNMENT[-[GROUP]]-ID.csv

The course, the assignment and the group may themselves contain hyphens.
"""

import re

# A browser appends a number to the name of a repeated download.
_NAME = re.compile(r"(?:Grades-)?(.*[^-])-\d+(?: ?\(\d+\))?(?:\.zip|\.csv)?")
# Moodle's own hyphens have no spaces around them.
_HYPHEN = re.compile(r"(?<! )-(?! )")
_ASSIGNMENT = re.compile(
    r"(?i)-.*?(?<![a-z])(?:lab|homework|hw|assignment|project|exercise)[ _-]?\d+"
)


def selected_group(name: str) -> str:
    """Returns the group in the name of a download or a worksheet, or "" for none."""
    found = _NAME.fullmatch(name)
    if found is None or name.endswith(".csv") and not name.startswith("Grades-"):
        return ""
    if assignment := _ASSIGNMENT.search(found[1]):
        return "-".join(_HYPHEN.split(found[1][assignment.end() :])[1:])
    # Assume that the second word is the assignment, as in CS-244-Quorums.
    words = [each for each in _HYPHEN.split(found[1]) if not each.isdigit()]
    return "-".join(words[2:])


def partial_warnings(name: str) -> list[str]:
    """Returns a warning if a file covers only one group."""
    if not (group := selected_group(name)):
        return []
    return [
        f"{name!r} is partial: its name shows that Moodle's group selector was set to "
        f"{group!r}. Select All participants, and download it again. If that is part "
        "of the assignment's name instead, rename the file"
    ]
