"""Builds the HTML pages.

page.html has the shared HTML skeleton and style sheet. NAME-page.html has one page's
<title> and any additional <style>, followed by its text, which begins with <h1>.
"""

import html
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from string import Template

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]


# ---- Templates ----


def template_of(name: str) -> str:
    """Returns the text of NAME-page.html.

    In a student package, the directives are already expanded. In the repository, this
    function expands them as if every part were assigned.
    """
    text = (HERE / f"{name}-page.html").read_text("utf-8")
    text = re.sub(r"(?s)<!-- if: not .*?<!-- end -->\n", "", text)
    text = re.sub(r"<!-- (if: .*|end) -->\n", "", text)
    return re.sub(r"<!-- whose: \S+ -->", "your", text)


def _section(template: str, name: str) -> str:
    """Returns the section that has $name on a line of its own."""
    return next(s for s in re.split(r"(?=<h2>)", template) if f"\n${name}\n" in s)


def without_section(template: str, name: str) -> str:
    return template.replace(_section(template, name), "")


def with_section_skipped(template: str, name: str) -> str:
    """Replaces everything but the heading of a section with a notice."""
    section = _section(template, name)
    notice = verdict(
        "Skipped: the code for this experiment does not work yet. See the terminal "
        "output for details.",
        good=False,
    )
    heading = section.partition("</h2>")[0]
    return template.replace(section, f"{heading}</h2>\n{notice}\n\n")


def render_page(template: str, values: Mapping[str, object]) -> str:
    """Fills in the template, and returns the complete page."""
    head, h1, rest = Template(template).substitute(values).partition("<h1>")
    # Plots and tables scroll in a narrow window, so the keyboard must reach them.
    rest = re.sub(r"<(figure|table)>", r"<\1 tabindex=0>", rest)
    skeleton = Template((HERE / "page.html").read_text("utf-8"))
    return skeleton.substitute(head=head, main=h1 + rest)


def write_page(template: str, path: Path, values: Mapping[str, object]) -> Path:
    path.write_text(render_page(template, values), "utf-8")
    return path


# ---- Verdicts ----


def verdict(text: str, *, good: bool) -> str:
    style = "verdict" if good else "'verdict off'"
    return f"<p class={style}>{text}</p>"


def command_for(lab: str, tests: str) -> str:
    """Returns the HTML for a command that runs the tests matching the pattern `tests`.

    If no test in the course matches, the command runs all tests.
    """
    # Only packages have this list. The repository has every test.
    listed = next(ROOT.glob(f"labs/{lab}-*/tests.txt"), None)
    matching = listed is None or any(
        fnmatchcase(line.split()[0], tests)
        for line in listed.read_text("utf-8").splitlines()
    )
    option = f" 'T={tests}'" if matching else ""
    return f"<code>make test-{lab}{option}</code>"


# ---- Tables ----


@dataclass(frozen=True)
class Cell:
    """A table cell that is styled or has a tooltip."""

    text: str  # HTML
    muted: bool = False  # for a value to compare with, such as the paper's
    highlighted: bool = False  # for an unexpected value
    tooltip: str = ""


Row = Sequence["str | Cell"]  # the first item is the row's heading


def _cell(item: str | Cell) -> str:
    cell = Cell(item) if isinstance(item, str) else item
    style = " class=far" if cell.highlighted else " class=paper" if cell.muted else ""
    title = f' title="{html.escape(cell.tooltip)}"' if cell.tooltip else ""
    return f"<td{style}{title}>{cell.text}</td>"


def table_body(rows: Iterable[Row]) -> str:
    """Returns the rows of a table whose column headings are in the template."""
    return "\n".join(
        f"<tr><th scope=row>{heading}</th>{''.join(map(_cell, cells))}</tr>"
        for heading, *cells in rows
    )


def table(headings: Iterable[str], rows: Iterable[Row]) -> str:
    head = "".join(f"<th scope=col>{heading}</th>" for heading in headings)
    return (
        f"<table>\n<thead><tr>{head}</tr></thead>\n"
        f"<tbody>\n{table_body(rows)}\n</tbody>\n</table>"
    )
