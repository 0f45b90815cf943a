"""Finds, parses and validates the lab.toml files."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from pathlib import Path
from typing import Any

from labs.course.errors import UserError
from labs.course.lab import (
    DEFAULT_HARM_SHARE,
    EDITION,
    ROOT,
    SUITES,
    TRACKS,
    Lab,
    Limits,
    Part,
    Program,
    Proof,
    Test,
    latest_name,
)
from labs.course.toml_reader import Reader, read_toml

HISTORY = "history.toml"
HISTORY_FILES = ("renamed.toml", HISTORY)  # an instructor's lab may have the older name


def find_lab(name: str, root: Path = ROOT) -> Path:
    """Returns the path of a lab.toml, given a lab ID ("lab1"), folder name or path."""
    path = Path(name)
    if path.is_file():
        return path.resolve()
    if (path / "lab.toml").is_file():
        return (path / "lab.toml").resolve()
    found = sorted(root.glob(f"labs/{name}*/lab.toml"))
    exact = [
        f for f in found if f.parent.name.split("-")[0] == name or f.parent.name == name
    ]
    if len(exact) == 1:
        return exact[0]
    available = ", ".join(f.parent.name for f in sorted(root.glob("labs/*/lab.toml")))
    raise UserError(f"there is no lab {name!r}; available labs: {available or 'none'}")


def read_points(path: Path, table: Any) -> Iterator[Test]:
    """Reads tables of the form [PART.SUITE], which have one line for each test."""
    for part, suites in Reader(path, "[points]", table).table.items():
        for suite, points in Reader(path, f"part {part}", suites).table.items():
            reader = Reader(path, f"{suite} in part {part}", points)
            if suite not in SUITES:
                raise reader.error("is not a suite; use public or hidden")
            for name in points:
                yield Test(name, part, suite, Reader(path, name, points).points(name))


def load_lab(path: Path) -> Lab:
    """Loads and validates a lab.toml. Raises UserError if the file is invalid."""
    return parse_lab(path, read_toml(path))


def parse_lab(path: Path, table: dict[str, Any]) -> Lab:
    """Like load_lab(), for a table that was read from `path`."""
    top = Reader(path, "the file", table)
    files, needs = table.get("files"), table.get("needs", [])
    if not (
        isinstance(files, list) and files and all(_is_plain_name(f) for f in files)
    ):
        raise top.error('needs files = ["name.c", ...], with plain file names')
    if not (isinstance(needs, list) and all(_is_plain_name(f) for f in needs)):
        raise top.error('must give needs as ["name.c", ...], with plain file names')
    if len({*files, *needs}) != len(files) + len(needs):
        raise top.error("lists the same file twice in files and needs")
    limits = Reader(path, "[limits]", table.get("limits", {}))
    if "harm_share" in limits.table:
        raise limits.error("cannot contain harm_share; move it above the first table")
    defaults = Limits()
    parts = _parts(path, table.get("part"), [*files, *needs])
    renamed, changes = _former_tests(path, top.text("slug"))
    tests = [
        replace(test, **changes[test.name]) if test.name in changes else test
        for test in _tests(path, table.get("test"), parts, renamed)
    ]
    return Lab(
        path=path,
        id=top.text("id"),
        slug=top.text("slug"),
        title=top.text("title"),
        files=tuple(files),
        needs=tuple(needs),
        handout=top.text("handout", ""),
        limits=Limits(
            **{
                key: limits.count(key, getattr(defaults, key), int(key != "shrink_s"))
                for key in Limits.__dataclass_fields__
            }
        ),
        proof=_proof(path, table.get("proof", {}), files[0]),
        parts=tuple(parts),
        tests=tuple(tests),
        by_name={test.name: test for test in tests},
        renamed=renamed,
        edition=top.count("edition", EDITION),
        track=top.text("track", "full"),
        origin=Path(top.text("origin")) if "origin" in table else None,
        given=tuple(table.get("given", [])),
        store=top.text("store", ""),
        harm_share=top.fraction("harm_share", DEFAULT_HARM_SHARE),
        self_study=top.flag("self_study", False),
        programs=_programs(path, table.get("program", [])),
    ).with_divided_points()


def history_files(folder: Path) -> list[Path]:
    return [folder / name for name in HISTORY_FILES if (folder / name).is_file()]


def former_names(path: Path, table: dict[str, Any]) -> dict[str, str | None]:
    """Maps the former names in a history table to their replacements, or to None for
    deleted tests. The table's other keys have no dot."""
    reader = Reader(path, "the file", table)
    names = (key for key in table if "." in key)
    return {old: None if table[old] is False else reader.text(old) for old in names}


def _former_tests(path: Path, slug: str) -> tuple[dict[str, str], dict[str, Any]]:
    """Returns the lab's renamed tests, and the fields to update for tests that were
    deleted or made public. An instructor's copy of a lab.toml uses the kit's table."""
    renamed: dict[str, str] = {}
    changes: dict[str, Any] = {}
    for file in history_files(path.parent) or history_files(ROOT / "labs" / slug):
        table = read_toml(file)
        changes |= {name: {"suite": "public"} for name in table.get("published", [])}
        for old, new in former_names(file, table).items():
            if new is None:
                changes[old] = {"retired": True}
            else:
                renamed[old] = new
    return renamed, changes


def _is_plain_name(name: object) -> bool:
    return (
        isinstance(name, str)
        and name not in ("", ".", "..")
        and "/" not in name
        and name.isprintable()
    )


def _programs(path: Path, tables: Any) -> tuple[Program, ...]:
    programs = []
    for table in tables if isinstance(tables, list) else [None]:
        reader = Reader(path, "each [[program]]", table)
        if unknown := sorted(table.keys() - Program.__dataclass_fields__.keys()):
            raise reader.error(
                f"may have only name, protocol and guarantee, not {unknown[0]}"
            )
        programs.append(Program(**{key: reader.text(key) for key in ("name", *table)}))
    return tuple(programs)


def _proof(path: Path, table: Any, first: str) -> Proof:
    reader = Reader(path, "[proof]", table)
    explored = table.get("explored", [])
    if not (isinstance(explored, list) and all(isinstance(t, str) for t in explored)):
        raise reader.error('must give explored as ["Suite.Test", ...]')
    return Proof(
        reader.text("file", first),
        reader.count("repeats", Proof.repeats),
        reader.text("mistake", ""),
        tuple(explored),
    )


def _parts(path: Path, tables: Any, files: list[str]) -> list[Part]:
    parts: list[Part] = []
    for number, table in enumerate(tables if isinstance(tables, list) else [], 1):
        reader = Reader(path, f"[[part]] number {number}", table)
        core = reader.flag("core", True)
        after = reader.table.get("after", [])
        before = [part.id for part in parts]
        if not isinstance(after, list) or not all(each in before for each in after):
            raise reader.error(
                'must give after as ["A", ...], listing only earlier parts'
            )
        part = Part(
            reader.text("id"),
            reader.text("title"),
            reader.text("anchor", ""),
            core,
            tuple(after),
            reader.names("added", TRACKS),
            reader.names("added_files", files),
            reader.points() if "points" in tables[0] | table else None,
            reader.flag("optional", False),
            reader.text("name", ""),
            reader.names("files", files),
        )
        if any(part.id == other.id for other in parts):
            raise reader.error(f"reuses the id {part.id!r} of an earlier part")
        if part.name != part.id:
            if not re.fullmatch("[a-z][a-z0-9]+", part.name) or part.name == "all":
                raise reader.error('needs a name of one lowercase word, except "all"')
            if any(part.name in (other.name, other.id.lower()) for other in parts):
                raise reader.error(f"reuses the name {part.name!r} of an earlier part")
        if parts and part.weight and not parts[0].weight:
            raise reader.error("has points, so every other part needs points too")
        parts.append(part)
    if not parts:
        raise UserError(f"{path}: there is no [[part]]")
    return parts


def _with_worth(test: Test, reader: Reader, weighted: bool) -> Test:
    """Reads a test's weight, or its points if the lab's parts have none."""
    if not weighted:
        core = reader.other_points("core", "on the core track")
        return replace(test, points=reader.points(), core=core)
    if "points" in reader.table:
        raise reader.error("cannot have points, because its part does; use weight")
    on_core = reader.flag("core", not test.robustness)
    return replace(test, weight=reader.points("weight", 1), core=None if on_core else 0)


def _tests(
    path: Path, tables: Any, parts: list[Part], renamed: dict[str, str]
) -> list[Test]:
    tests: list[Test] = []
    seen: set[str] = set()
    for number, table in enumerate(tables if isinstance(tables, list) else [], 1):
        reader = Reader(path, f"test number {number}", table)
        name = latest_name(reader.text("name"), renamed)
        reader.where = f"test {name}"
        test = Test(
            name,
            reader.text("part"),
            reader.text("suite"),
            points=0,
            hint=reader.text("hint", ""),
            robustness=reader.flag("robustness", False),
            retired=reader.flag("retired", False),
            since=reader.count("since", EDITION) if "since" in table else None,
            real=reader.flag("real", False) if "real" in table else None,
        )
        test = _with_worth(test, reader, weighted=parts[0].weight is not None)
        if name in seen:
            raise reader.error("is listed twice, so it would count twice")
        if "." not in name or not name.isascii() or set(name) & set(":*?- /[]"):
            raise reader.error("must have a name of the form Suite.Name")
        if test.part not in (part.id for part in parts):
            raise reader.error(
                f"refers to part {test.part!r}, which no [[part]] defines"
            )
        if test.suite not in SUITES:
            raise reader.error(
                f"has the unknown suite {test.suite!r}; use public or hidden"
            )
        if test.suite == "hidden" and not test.hint.strip():
            raise reader.error("is hidden and needs a hint for the students")
        seen.add(name)
        tests.append(test)
    if not tests:
        raise UserError(f"{path}: no tests are listed; add test = [...]")
    return tests


_load_cached = cache(load_lab)


def all_labs(root: Path = ROOT) -> list[Lab]:
    """Returns the labs of a kit. The running kit's labs are loaded only once."""
    paths = sorted(root.glob("labs/*/lab.toml"))
    return [_load_cached(path) if root == ROOT else load_lab(path) for path in paths]


def lab_of(name: str) -> Lab:
    """Returns the lab whose ID is the prefix of `name`, such as lab1 for
    "lab1-close-leaks"."""
    return _load_cached(find_lab(name.split("-")[0]))


def store_of(lab: Lab) -> Lab:
    """Returns the lab that provides the store for the clusters of `lab`."""
    return load_lab(find_lab(lab.store, lab.root))
