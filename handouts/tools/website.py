"""Writes the home page and the header reference of a course's website.

The site is the output folder of the handouts. A lab is released once its handout is in
that folder.
"""

from __future__ import annotations

import sys
from collections.abc import Sequence
from datetime import datetime
from html import escape
from pathlib import Path

from handouts.tools import headers, plain_page, reference
from handouts.tools.errors import HandoutError
from labs.course import syllabus
from labs.course.course_file import Course
from labs.course.lab import Lab, all_labs

GETTING_STARTED = """\
<h2>Getting started</h2>
<p>You need Linux, WSL 2 or a development container. Download the first package, and
unpack it into the folder that you will use for the whole course:</p>
<pre><code>mkdir dynamo
cd dynamo
tar xf ~/Downloads/dynamo-{lab}.tar.gz --strip-components=1
make test-{lab}</code></pre>
<p>Add each later package with <code>make add-lab PACKAGE=file</code>.
<code>make handin</code> writes the archive to submit.</p>"""


def due_text(due: datetime) -> str:
    return f"{due:%A}, {due.day} {due:%B %Y, %H:%M %Z}".strip()


def files_of(lab: Lab) -> dict[str, str]:
    return {
        "Handout": f"{lab.id}.html",
        "PDF": f"{lab.id}.pdf",
        "Package": f"dynamo-{lab.id}.tar.gz",
    }


def released_labs(out: Path, course: Course | None) -> list[Lab]:
    """Returns the labs that have a handout in `out`. Fails if `out` contains files for
    a lab that is not part of the course."""
    for lab in all_labs():
        present = [name for name in files_of(lab).values() if (out / name).exists()]
        if present and course and lab.id not in course.labs:
            raise HandoutError(
                f"{course.path} has no [{lab.id}], but the website in {out} does; "
                f"delete {', '.join(present)} there, and run this command again"
            )
    return [lab for lab in all_labs() if (out / f"{lab.id}.html").is_file()]


def home_page(out: Path, labs: Sequence[Lab], course: Course | None) -> str:
    blocks = ["<h2>Labs</h2>"]
    for lab in labs:
        links = [
            f'<a href="{name}">{label}</a>'
            for label, name in files_of(lab).items()
            if (out / name).is_file()
        ]
        due = course.due.get(lab.id) if course else None
        deadline = f"Due {due_text(due)}<br>" if due else ""
        blocks.append(f"<h3>{escape(lab.label)}</h3>")
        blocks.append(f"<p>{deadline}{' · '.join(links)}</p>")
    blocks.append(GETTING_STARTED.format(lab=labs[0].id))
    if course and course.policy:
        blocks.append("<h2>Course policy</h2>")
        blocks += [f"<p>{escape(each)}</p>" for each in course.policy.split("\n\n")]
    return plain_page.render(
        course.title if course and course.title else "Dynamo labs",
        '<a href="guide.html">Guide</a> · '
        f'<a href="{reference.FOLDER}/{reference.INDEX}">Header reference</a>',
        "\n".join(blocks),
        f"{reference.FOLDER}/{plain_page.STYLE.name}",
    )


def write_reference(out: Path, labs: Sequence[Lab]) -> None:
    """Writes reference pages for the headers used by the released labs or the guide."""
    names = ["guide", *(lab.id for lab in labs)]
    texts = "".join((out / f"{name}.html").read_text("utf-8") for name in names)
    known = headers.find(labs[0].root, map(syllabus.core, labs))
    folder = out / reference.FOLDER
    folder.mkdir(exist_ok=True)
    for page in filter(plain_page.is_generated, sorted(folder.glob("*.html"))):
        page.unlink()
    for name, data in reference.Reference(known).used_by(texts).files().items():
        (out / name).write_bytes(data)


def write(out: Path, labs: Sequence[Lab], course: Course | None) -> None:
    write_reference(out, labs)
    page = out / "index.html"
    if page.exists() and not plain_page.is_generated(page):
        page = out / "labs.html"  # do not overwrite a custom home page
    page.write_text(home_page(out, labs, course), "utf-8")
    released = ", ".join(lab.id for lab in labs)
    print(f"The website has {released}. Its home page is {page}.", file=sys.stderr)
