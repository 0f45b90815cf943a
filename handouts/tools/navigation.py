"""Links a finished page to the home page, its lab's package and the next lab.

template.html has empty slots for these links. They are filled afterwards, because the
targets depend on where the page is published, and change when another lab is released.
In a class's package, which has none of the targets, the slots stay empty.
"""

import re
from collections.abc import Sequence
from html import escape

from labs.course.lab import Lab

HEADER_SLOT = re.compile(r'(?<=<span class="home-link">).*?(?=</span>)')
FOOTER_SLOT = re.compile(r'(?<=<footer class="pages">).*?(?=</footer>)')


def lab_after(lab: Lab, labs: Sequence[Lab]) -> Lab | None:
    return next((b for a, b in zip(labs, labs[1:]) if a.id == lab.id), None)


def with_links(
    page: str, home: str, next_lab: Lab | None = None, package: str = ""
) -> str:
    """Fills the slots of `page`, replacing any earlier links."""
    links = [f'<a href="{home}">Home</a>']
    if next_lab:
        label = escape(next_lab.label)
        links.append(f'<a href="{next_lab.id}.html" rel="next">{label} →</a>')
    download = package and f'<a href="{package}">Download the package</a> · '
    page = HEADER_SLOT.sub(lambda _: f"{links[0]} · {download}", page)
    return FOOTER_SLOT.sub(lambda _: " ".join(links), page)
