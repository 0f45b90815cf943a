"""Renders a question's data as an HTML table, which screen readers can navigate."""

from collections.abc import Sequence
from html import escape


def table(title: str, rows: Sequence[Sequence[object]]) -> str:
    """Returns a table whose first row and first column are headings."""
    head, *body = ([escape(str(cell)) for cell in row] for row in rows)
    lines = ["".join(f'<th scope="col">{cell}</th>' for cell in head)]
    for label, *cells in body:
        data = "".join(f"<td>{cell}</td>" for cell in cells)
        lines.append(f'<th scope="row">{label}</th>{data}')
    markup = "".join(f"<tr>{line}</tr>\n" for line in lines)
    return f'<table aria-label="{escape(title)}">\n{markup}</table>'
