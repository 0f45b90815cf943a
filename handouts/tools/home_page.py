"""Renders the home page of a course's website or of a self-study folder."""

import base64
import re
from collections.abc import Collection, Sequence
from datetime import datetime
from html import escape
from pathlib import Path
from string import Template

from handouts.tools import (
    directives,
    plain_page,
    reading,
    reference,
    sample_run,
    sample_scorecard,
)
from handouts.tools.policy import to_html as policy_html
from labs.course import site_files
from labs.course.course_file import Course, due_text
from labs.course.lab import Lab, Part
from labs.course.short_path import side_trips

NAME = "index.html"
TEMPLATE = Path(__file__).with_name("home.html")
FIGURES = Path(__file__).resolve().parents[1] / "figures"
CARD = """\
<article class="lab" id="{id}">
<div>
<h3>{title}</h3>
<p class="question">{question}</p>
{topics}
</div>
<p class="facts">{facts}</p>
</article>"""


def files_of(lab: Lab) -> dict[str, str]:
    """Returns the files that the home page may link to, by label."""
    if lab.self_study:
        return {"Handout": f"{lab.id}.html", "Model answers": f"{lab.id}-answers.html"}
    return dict(zip(("Handout", "PDF", "Package"), site_files.names(lab.id)))


def question_of(lab: Lab) -> str:
    """Returns the subtitle of the lab's handout."""
    text = directives.read(directives.text_of(lab))
    found = re.search(r"""(?m)^subtitle: *(["']?)(.*)\1 *$""", text)
    return found[2] if found else ""


def topics(lab: Lab) -> str:
    """Lists a lab's parts. Self-learners get a map, with the side trips set apart."""
    if not lab.self_study:
        return f'<p class="note">{escape(" · ".join(p.title for p in lab.parts))}</p>'

    def stops(kind: str, label: str, parts: Sequence[Part]) -> str:
        items = "".join(
            f'<li><a href="{lab.id}.html#{part.anchor}">{escape(part.title)}</a> '
            f"<span>{directives.hours_of(lab, part.id)}</span></li>"
            for part in parts
        )
        return items and f'<div class="{kind}"><b>{label}</b><ul>{items}</ul></div>'

    trips = side_trips(lab)
    main = stops("path", "Short path", [p for p in lab.parts if p not in trips])
    return f'<div class="map note">{main}{stops("trips", "Side trips", trips)}</div>'


def short_path_hours(labs: Sequence[Lab]) -> str:
    work = [directives.work_of(lab, "") for lab in labs]
    return reading.hours(
        sum(lines for lines, _ in work), sum(words for _, words in work)
    )


def examples(home: str) -> dict[str, str]:
    """Returns the sample pages that a rendered home page links to, by name."""
    samples = sample_run, sample_scorecard
    return {each.NAME: each.render() for each in samples if f'"{each.NAME}"' in home}


def card(lab: Lab, files: Collection[str], due: datetime | None) -> str:
    links = [
        f'<a href="{name}">{label}</a>'
        for label, name in files_of(lab).items()
        if name in files
    ]
    title = escape(lab.label)
    if f"{lab.id}.html" in files:
        title = f'<a href="{lab.id}.html">{title}</a>'
    facts = [f"<strong>Due {due_text(due)}</strong>"] if due else []
    facts.append(directives.hours_of(lab, "").capitalize())
    facts.append(" · ".join(links) or "<em>Not released yet</em>")
    return CARD.format(
        id=lab.id,
        title=title,
        question=escape(question_of(lab)),
        topics=topics(lab),
        facts="<br>".join(facts),
    )


def picture(name: str) -> str:
    encoded = base64.b64encode((FIGURES / name).read_bytes()).decode()
    return f"data:image/png;base64,{encoded}"


def policy(course: Course | None) -> str:
    if course is None or not course.policy:
        return ""
    return '<h2 id="policy">Course policy</h2>\n' + policy_html(course.policy)


def render(labs: Sequence[Lab], files: Collection[str], course: Course | None) -> str:
    """Describes all `labs`, but links only to `files`, which must include a handout."""
    first = next(lab for lab in labs if f"{lab.id}.html" in files)
    due = course.due if course else {}
    names = {name for lab in labs for name in directives.true_names(lab)}
    body = Template(directives.select(directives.read(TEMPLATE), names)).substitute(
        paper=directives.PAPER,
        first=first.id,
        first_label=escape(first.label),
        run=picture("run-page.png"),
        short_path=short_path_hours(labs),
        scorecard=picture("shop-page.png"),
        labs="\n".join(card(lab, files, due.get(lab.id)) for lab in labs),
        policy=policy(course),
    )
    return plain_page.render(
        course.title if course and course.title else "Dynamo labs",
        '<a href="#labs">Labs</a> · <a href="guide.html">Guide</a> · '
        f'<a href="{reference.FOLDER}/{reference.INDEX}">Header reference</a>',
        body,
        f"{reference.FOLDER}/{plain_page.STYLE.name}",
        layout="plain home",
    )
