"""Checks that no word in a PDF table overflows its column.

In a wide table, the number of dashes below each heading sets the width of the column.
"""

from __future__ import annotations

import os
import re
from pathlib import Path

import pytest
from weasyprint import HTML
from weasyprint.formatting_structure.boxes import TableCellBox, TextBox

from handouts import build
from handouts.tools import directives
from labs.course.lab import all_labs

pytestmark = pytest.mark.skipif(
    os.environ.get("THOROUGH") != "1", reason="slow; run by make test-more"
)

HANDOUTS = Path(__file__).resolve().parents[1]
TABLE = re.compile(r"(?m)(?:^\|.*\n)+")


def overflowing(markdown: str, folder: Path) -> list[str]:
    """Returns the words that are wider than their column. Only the tables are laid out,
    because a whole handout takes a minute."""
    tables = "\n".join(TABLE.findall(markdown))
    text = build.to_html(tables, folder / "page.html").read_text(encoding="utf-8")
    # skip tables without fixed column widths
    text = re.sub(r"(?s)<table>\s*<thead>.*?</table>", "", text)
    return [
        box.text
        for page in HTML(string=text).render().pages
        for cell in page._page_box.descendants()
        if isinstance(cell, TableCellBox)
        for box in cell.descendants()
        if isinstance(box, TextBox)
        and box.position_x + box.width > cell.border_box_x() + cell.border_width()
    ]


@pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)
def test_words_fit_their_columns(lab, tmp_path: Path) -> None:
    assert (
        overflowing(directives.expand(lab), tmp_path) == []
    ), "widen the column by adding dashes"
