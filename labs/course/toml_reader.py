"""Parses TOML files, and reads typed values from their tables."""

from __future__ import annotations

import tomllib
from collections.abc import Collection, Sequence
from difflib import get_close_matches
from functools import lru_cache
from pathlib import Path
from typing import Any

from labs.course.errors import UserError

MAX_TOML_DEPTH = 50
MAX_INTEGER = 2**63 - 1  # TOML's limit, which Python's parser does not enforce


class Reader:
    """Reads typed values from one TOML table and reports invalid ones as UserError."""

    def __init__(self, path: Path, where: str, table: Any) -> None:
        self.path, self.where = path, where
        if not isinstance(table, dict):
            raise self.error("must be a table")
        self.table: dict[str, Any] = table

    def error(self, problem: str) -> UserError:
        return UserError(f"{self.path}: {self.where} {problem}")

    def check_keys(
        self, known: Collection[str], unlisted: Collection[str] = ()
    ) -> None:
        """Rejects any other key. The message never suggests the keys in `unlisted`."""
        for key in self.table:
            if key not in known and key not in unlisted:
                choices = ", ".join(get_close_matches(key, known, 1, 0.75) or known)
                raise self.error(f"has the unknown key {key!r}; use {choices}")

    def tables(self, key: str) -> list[Reader]:
        """Returns a reader for each table in an array of tables."""
        tables = self.table.get(key, [])
        if not isinstance(tables, list):
            raise self.error(f"must give {key} as a list of tables; use [[{key}]]")
        return [
            Reader(self.path, f"[[{key}]] number {number}", table)
            for number, table in enumerate(tables, 1)
        ]

    def text(self, key: str, default: str | None = None) -> str:
        value = self.table.get(key, default)
        if not isinstance(value, str) or (default is None and not value.strip()):
            raise self.error(f'needs {key} = "..."')
        return value

    def texts(self, key: str) -> tuple[str, ...]:
        value = self.table.get(key, [])
        if not isinstance(value, list) or not all(type(each) is str for each in value):
            raise self.error(f'must give {key} as a list of strings: ["...", ...]')
        return tuple(value)

    def choice(self, key: str, allowed: Sequence[str], default: str | None) -> str:
        value = self.text(key, default)
        if value not in allowed:
            choices = f"{', '.join(allowed[:-1])} or {allowed[-1]}"
            raise self.error(f"has the unknown {key} {value!r}; use {choices}")
        return value

    def count(
        self, key: str, default: int, minimum: int = 1, maximum: int = MAX_INTEGER
    ) -> int:
        value = self.table.get(key, default)
        if type(value) is not int or value < minimum:
            raise self.error(
                f"needs {key} to be an integer of at least {minimum}, not {value!r}"
            )
        if value > maximum:
            raise self.error(f"needs {key} to be at most {maximum}, not {value}")
        return value

    def flag(self, key: str, default: bool) -> bool:
        value = self.table.get(key, default)
        if not isinstance(value, bool):
            raise self.error(f"needs {key} to be true or false, not {value!r}")
        return value

    def names(self, key: str, allowed: Sequence[str]) -> tuple[str, ...]:
        value = self.table.get(key, [])
        if not isinstance(value, list) or not all(each in allowed for each in value):
            raise self.error(
                f"must give {key} as a list of names from: {', '.join(allowed)}"
            )
        return tuple(value)

    def fraction(self, key: str, default: float) -> float:
        value: Any = self.table.get(key, default)
        if type(value) not in (int, float) or not 0 <= value <= 1:
            raise self.error(f"needs {key} to be a number from 0 to 1, not {value!r}")
        return float(value)

    def points(self, key: str = "points", default: float | None = None) -> float:
        value: Any = self.table.get(key, default)
        if type(value) not in (int, float) or not 0 < value < 1e6:
            what = "weight" if key == "weight" else "number of points"
            raise self.error(
                f"needs a positive {what}, not {value!r}; to drop a test, "
                "use the grader's option --drop-test"
            )
        return float(value) if type(value) is float else int(value)

    def other_points(self, key: str, where: str) -> float | None:
        value: Any = self.table.get(key)
        if value is None:
            return None
        if type(value) not in (int, float) or not 0 <= value < 1e6:
            raise self.error(f"needs {key} to be the points {where}, not {value!r}")
        return float(value) if type(value) is float else int(value)


class NestingError(ValueError):
    def __init__(self) -> None:
        super().__init__(
            f"lists or tables are nested more than {MAX_TOML_DEPTH} levels deep"
        )


def _check_depth(table: dict[str, Any]) -> None:
    """Rejects a table that would overflow the stack of code that prints or walks it."""
    level: list[Any] = [table]
    for _ in range(MAX_TOML_DEPTH + 1):
        level = [
            child
            for parent in level
            for child in (parent.values() if isinstance(parent, dict) else parent)
            if isinstance(child, (dict, list))
        ]
    if level:
        raise NestingError


def parse_toml(text: str) -> dict[str, Any]:
    """Parses TOML. May raise ValueError."""
    try:
        table: dict[str, Any] = tomllib.loads(text)
    except RecursionError:
        raise NestingError from None
    _check_depth(table)
    return table


# A command loads each lab several times. The key is the text, so edits take effect.
_parse_cached = lru_cache(maxsize=64)(parse_toml)


def read_toml(path: Path) -> dict[str, Any]:
    """Reads a TOML file. The result is shared, so callers must not modify it."""
    try:
        return _parse_cached(path.read_bytes().decode("utf-8-sig"))
    except OSError as error:
        raise UserError(f"cannot read {path}: {error.strerror}") from None
    except ValueError as error:
        raise UserError(f"{path} is not valid TOML: {error}") from None
