"""Combines the files in which the staff type their decisions about one lab.

These are adjustments.toml and any files in marks/. With one file per marker, markers
never edit the same lines. A table may appear several times, in one file or in several,
as long as its values do not contradict each other.
"""

import re
from collections.abc import Iterator
from datetime import date
from hashlib import sha256
from pathlib import Path
from typing import Any, NamedTuple

from grader.common.errors import GraderError
from grader.common.text import one_line
from grader.results.result import write_shared
from labs.course import typed_toml
from labs.course.syllabus import toml_value

NAME, FOLDER = "adjustments.toml", "marks"
LAB = "lab"  # a line such as lab = "lab2" restricts a table of marks to that lab

Key = tuple[str, ...]  # the table's name and the line's, as in ("checkoff", "jdoe")


class Line(NamedTuple):
    value: Any
    path: Path

    @property
    def is_blank(self) -> bool:
        return bool(self.value == "")


def _flattened(table: dict[str, Any], prefix: Key = ()) -> Iterator[tuple[Key, Any]]:
    for name, value in table.items():
        if isinstance(value, dict):
            yield from _flattened(value, (*prefix, name))
        else:
            yield (*prefix, name), value


def _lines(path: Path) -> Iterator[tuple[Key, Any]]:
    """Parses each table of a file on its own, which allows repeated tables."""
    for first_line, text in typed_toml.split_tables(typed_toml.read_text(path)):
        yield from _flattened(typed_toml.parse(path, text, first_line))


def _paths(out: Path) -> list[Path]:
    found = sorted((out / FOLDER).glob("[!.#]*[!~]"))  # without editors' backups
    for path in found:
        if path.suffix.lower() != ".toml":
            raise GraderError(
                f"{path} does not end in .toml; rename it if it is a TOML file, or "
                "move it away. To use a spreadsheet of marks, import it into a column "
                "of its own on your platform"
            )
    return [out / NAME, *found] if (out / NAME).exists() else found


def describe(key: Key) -> str:
    table = f" in [{'.'.join(key[:-1])}]" if key[1:] else ""
    return one_line(f'"{key[-1]}"{table}')


def is_lab_id(value: Any) -> bool:
    return bool(re.fullmatch(r"lab\d+", str(value)))


def _check_lab(line: Line, out: Path) -> None:
    own = out.resolve().name
    if is_lab_id(line.value) and is_lab_id(own) and line.value != own:
        raise GraderError(
            f"{line.path} has the marks for {line.value}, not {own}; move it to the "
            f"{FOLDER} folder of {line.value}"
        )


def read(out: Path) -> dict[Key, Line]:
    """Returns all lines. A line with a value overrides a blank one."""
    found: dict[Key, Line] = {}
    for path in _paths(out):
        for key, value in _lines(path):
            line = Line(value, path)
            if key[-1] == LAB:
                _check_lab(line, out)
            first = found.setdefault(key, line)
            if first.is_blank:
                found[key] = line
            elif not line.is_blank and first is not line and first.value != value:
                raise GraderError(
                    f"{describe(key)} is {first.value!r} in {first.path} and {value!r} "
                    f"in {path}; delete one of these lines"
                )
    return found


def add(out: Path, lines: dict[Key, Line]) -> Path:
    """Writes lines to a new file in marks/, and returns its path."""
    text, table = "# Merged from another results folder by collect --add.\n", Key()
    for key in sorted(lines, key=lambda key: key[:-1]):
        if key[:-1] != table:
            table = key[:-1]
            text += f"\n[{'.'.join(map(toml_value, table))}]\n"
        value = lines[key].value
        shown = value.isoformat() if isinstance(value, date) else toml_value(value)
        text += f"{toml_value(key[-1])} = {shown}\n"
    # Name it after its contents, so that two copies of a course cannot clash.
    path = out / FOLDER / f"merged-{sha256(text.encode()).hexdigest()[:8]}.toml"
    write_shared(path, text.encode())
    return path
