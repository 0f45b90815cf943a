"""Reduces the section of a part that a course omits to the explanation of its idea."""

import re

from handouts.tools.steps import SECTION
from labs.course.lab import Lab
from labs.course.lab_loader import load_lab

IDEA = re.compile(r"(?ms)^<!-- idea -->\n(.*?)^<!-- end-idea -->\n")
BACKGROUND = """\
# Background: {title} {{#{anchor}}}

*There is no code to write in this section.*

{ideas}
"""


def shortened(lab: Lab, markdown: str) -> str:
    """Keeps only the marked passages of each omitted part, and removes its section if
    it has none. Links to removed sections become plain text."""
    if lab.origin is None:
        return IDEA.sub(r"\1", markdown)
    titles = {part.anchor: part.title for part in load_lab(lab.origin).parts}
    omitted = titles.keys() - {part.anchor for part in lab.parts}

    def shorten(section: re.Match[str]) -> str:
        anchor = section[1]
        if anchor not in omitted:
            return section[0]
        ideas = "\n".join(IDEA.findall(section[0]))
        if not ideas:
            return ""
        return BACKGROUND.format(title=titles[anchor], anchor=anchor, ideas=ideas)

    text = IDEA.sub(r"\1", SECTION.sub(shorten, markdown))
    anchors = set(re.findall(r"\{#([\w-]+)\}", text))
    return re.sub(
        r"\[([^]]+)\]\(#([\w-]+)\)",
        lambda link: link[0] if link[2] in anchors else link[1],
        text,
    )
