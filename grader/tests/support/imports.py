"""Applies import files to an exported gradebook, as a platform would."""

import csv
import io
from pathlib import Path

IDENTIFIERS = "ID", "SIS Login ID", "Username", "Login", "Student"


def table(text):
    return list(csv.reader(io.StringIO(text.removeprefix("\ufeff"), newline="")))


def after_import(export, *files):
    """Returns the export's rows with the files imported. A new column is appended.
    Fails if a file has an empty grade, or a row that changes nothing."""
    header, *rows = table(export)
    for file in files:
        titles, *lines = table(Path(file).read_text("utf-8-sig"))
        header += [title for title in titles if title not in header]
        rows = [row + [""] * (len(header) - len(row)) for row in rows]
        key = next(title for title in IDENTIFIERS if title in titles)
        by_key = {row[header.index(key)]: row for row in rows}
        for line in (each for each in lines if each[titles.index(key)]):
            row = by_key[line[titles.index(key)]]
            before = list(row)
            for title, cell in zip(titles, line, strict=True):
                row[header.index(title)] = cell
            assert line[-1] and row != before, line
    return [header, *rows]


def as_text(rows):
    text = io.StringIO()
    csv.writer(text, lineterminator="\n").writerows(rows)
    return text.getvalue()
