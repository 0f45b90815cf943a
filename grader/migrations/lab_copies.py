"""Loads an instructor's copy of a lab.toml, which may be from any release."""

from collections.abc import Collection
from dataclasses import replace
from pathlib import Path
from typing import Any

from labs.course import frozen, lab_loader
from labs.course.errors import UserError
from labs.course.lab import ROOT, Lab
from labs.course.toml_reader import read_toml

_REMOVED_KEYS = "origin renamed whole_track store_files stop ungraded".split()
_REMOVED_LIMITS = """handin_kb code_kb attachment_kb attachments_kb
    attachments_max""".split()
_REMOVED_FROM_LISTS = {
    "part": ("added", "added_files"),
    "test": ("since", "earlier", "earlier_core"),
}


def load_lab(path: Path) -> Lab:
    """Loads one of the kit's labs, or a copy of its lab.toml in another place."""
    if path.parent.parent == ROOT / "labs":
        return lab_loader.load_lab(path)
    table = read_toml(path)
    lab = lab_loader.parse_lab(path, _without_removed_keys(table))
    if "edition" not in table and _is_generated(table):
        lab = replace(lab, edition=frozen.UNSTATED_EDITION)
    return _completed(lab)


def _is_generated(table: dict[str, Any]) -> bool:
    """Returns whether a lab.toml is from a package or an autograder. Unlike a copy of
    the kit's file, it belongs to a class that already has its rules."""
    return "track" in table or "hidden_points" in table["part"][0]


def _without(table: Any, keys: Collection[str]) -> Any:
    if not isinstance(table, dict):
        return table  # the parser reports it
    return {key: value for key, value in table.items() if key not in keys}


def _without_removed_keys(table: dict[str, Any]) -> dict[str, Any]:
    table = _without(table, _REMOVED_KEYS)
    table["limits"] = _without(table.get("limits", {}), _REMOVED_LIMITS)
    for name, keys in _REMOVED_FROM_LISTS.items():
        if isinstance(table.get(name), list):
            table[name] = [_without(each, keys) for each in table[name]]
    return table


def _completed(lab: Lab) -> Lab:
    """The reference solution supplies the files that the kit's lab has gained since the
    copy was made. Outside the kit, parts cannot be selected, so the optional parts are
    removed and the reference supplies their files too."""
    path = ROOT / "labs" / lab.slug / "lab.toml"
    kit = lab_loader.load_lab(path) if path.is_file() else lab
    # Without this file, the judge would drop all messages and fail correct work.
    messages = path.with_name("messages.h")
    if messages.is_file() and not lab.path.with_name(messages.name).is_file():
        raise UserError(f"{lab.path} needs its lab's messages; copy {messages} there")
    # Before version 2.4.0, parts did not list their files.
    files = {part.id: part.files for part in kit.parts}
    given = [name for name in kit.sources if name not in lab.sources]
    optional = [part for part in lab.parts if part.optional]
    if optional and not (lab.root / "solution").is_dir():
        given += [n for p in optional for n in p.files or files.get(p.id, ())]
        parts = {part.id: part for part in lab.parts if not part.optional}
        lab = lab.with_tests(test for test in lab.tests if test.part in parts)
        lab = replace(lab, parts=tuple(parts.values())).with_divided_points()
    if any(kit.by_name.get(test.name, test).part != test.part for test in lab.tests):
        files = {}  # the instructor has moved tests between parts
    return replace(
        lab,
        parts=tuple(
            replace(p, files=p.files or files.get(p.id, ())) for p in lab.parts
        ),
        files=tuple(name for name in lab.files if name not in given),
        needs=(*lab.needs, *given),
        given=(*lab.given, *given),
    )
