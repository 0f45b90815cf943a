"""Combines a lab's stored options with the command line, and reports them."""

import argparse
import shlex
from collections.abc import Collection, Iterator
from dataclasses import fields, replace
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError
from grader.decisions import waivers
from grader.results import seeds, settings
from grader.results.settings import Settings, StoredOptions
from labs.course.lab import Lab

# Maps the name of each option, as --forget accepts it, to its field.
FIELDS = {each.name.replace("_", "-"): each.name for each in fields(StoredOptions)}


def _file(with_reference: str) -> str:
    return with_reference.partition("=")[0]


def updated(old: StoredOptions, lab: Lab, args: argparse.Namespace) -> StoredOptions:
    """Applies --forget, and then the options on the command line."""
    forgotten = [FIELDS[name] for name in args.forget]
    values = {name: v for name, v in old.given().items() if name not in forgotten}
    typed: dict[str, Any] = {n: vars(args).get(n) for n in FIELDS.values()}
    if typed["total_s"] is not None and typed["total_s"] < 1:
        raise GraderError(f"--total-s={args.total_s}: the value must be at least 1")
    if typed["seed"] is not None:
        typed["seed"] = seeds.normalize(typed["seed"])
    if typed["column"]:
        titles = [typed["column"], *values.get("column", [])]
        typed["column"] = list(dict.fromkeys(titles))
    if typed["with_reference"]:
        files = typed["with_reference"]
        by_name = {_file(each): each for each in files if _file(each) in lab.needs}
        typed["with_reference"] = sorted(by_name.values())
    return StoredOptions(**values | {name: v for name, v in typed.items() if v})


def in_effect(lab: Lab, out: Path, args: argparse.Namespace) -> StoredOptions:
    """Returns the options for this command, even if it cannot or does not save them."""
    return updated(settings.load(out).options or StoredOptions(), lab, args)


def for_export(lab: Lab, out: Path, args: argparse.Namespace) -> StoredOptions:
    """Like in_effect(), but a typed --column does not fall back to a stored title."""
    options = in_effect(lab, out, args)
    return replace(options, column=[args.column]) if args.column else options


def flags(options: StoredOptions, names: Collection[str] = FIELDS) -> list[str]:
    """Returns the command-line arguments that set the named options."""
    found, given = [], options.given()
    for name in names:
        value = given.get(FIELDS[name], [])
        for each in value if isinstance(value, list) else [value]:
            found.append(f"--{name}" if each is True else f"--{name}={each}")
    return found


def changes(old: StoredOptions, new: StoredOptions) -> Iterator[str]:
    for name in FIELDS:
        before, after = flags(old, [name]), flags(new, [name])
        if after and after != before:
            yield (
                f"stored {shlex.join(after)} for later commands. To undo this, add "
                f"--forget {name} to regrade or collect."
            )
        elif after != before:
            yield f"{shlex.join(before)} no longer applies."


def _all_flags(stored: Settings) -> list[str]:
    return flags(stored.options or StoredOptions()) + waivers.flags(stored.waivers)


def reminders(old: Settings, new: Settings) -> list[str]:
    """Returns a line with the options from earlier commands that still apply."""
    kept = [each for each in _all_flags(new) if each in _all_flags(old)]
    return [f"using the stored options {shlex.join(kept)}"] if kept else []
