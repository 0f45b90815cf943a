"""Lays out the PDFs, and checks for overflowing text and bad page breaks.

In a wide table, the number of dashes below each heading sets the width of the column.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest
from weasyprint import HTML
from weasyprint.formatting_structure.boxes import (
    BlockBox,
    Box,
    ReplacedBox,
    TableCellBox,
    TextBox,
)

from handouts import build
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs
from labs.course.syllabus import Syllabus, chosen

pytestmark = pytest.mark.thorough(only=True)


def texts(box: Box) -> list[TextBox]:
    return [b for b in box.descendants() if isinstance(b, TextBox) and b.text.strip()]


def overflows(inner: Box, outer: Box) -> bool:
    left = inner.border_box_x() - outer.border_box_x()
    return bool(left < -1 or left + inner.border_width() > outer.border_width() + 1)


def is_heading(box: Box) -> bool:
    return isinstance(box, BlockBox) and (
        box.element_tag in ("h2", "h3", "h4", "summary")
        or box.element.get("class") in ("origin", "lead-in")
    )


def problems(page: Box) -> Iterator[str]:
    visible = set(texts(page))
    last = [
        box
        for box in page.descendants()
        if box in visible or isinstance(box, ReplacedBox)  # an image
    ][-1:]
    for box in page.descendants():
        is_code = isinstance(box, BlockBox) and box.element_tag == "pre"
        if is_code and any(
            "'T=" in t.text and t.text.count("'") == 1 for t in texts(box)
        ):
            yield "a test filter wraps, so its command cannot be copied"
        if box is page or is_code or isinstance(box, TableCellBox):
            wide = [t for t in texts(box) if overflows(t, box) or overflows(box, page)]
            yield from (f"too wide: {each.text}" for each in wide)
        if last and is_heading(box) and last[0] in texts(box):
            yield f"heading at the end of a page: {last[0].text}"


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_layout(lab: Lab, tmp_path: Path) -> None:
    text = build.for_print(build.build_html(chosen(lab, Syllabus()), tmp_path))
    pages = (page._page_box.children[0] for page in HTML(string=text).render().pages)
    assert {problem for page in pages for problem in problems(page)} == set()
