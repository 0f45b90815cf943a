"""Customizes a lab for a course by selecting a track and some or all of its parts.

  python3 -m labs.course.syllabus starter --lab lab3 --out DIR
      Writes the starter files.

The command accepts a selection such as --track core --parts clocks,siblings.

On the full track, students write all of a lab's files. On the core track, they write
only the central algorithms, and the rest is provided (see starter.py). The code for
omitted parts is also provided. If nothing is left to write in a file, the compiled
reference version is used, as for a file from an earlier lab.
"""

import argparse
import json
import sys
import tarfile
from collections.abc import Mapping
from dataclasses import asdict, dataclass, replace
from pathlib import Path
from typing import Any

from labs.course.errors import UserError
from labs.course.lab import TRACKS, Lab, Limits
from labs.course.lab_loader import all_labs, find_lab, load_lab
from labs.course.starter import starter_of, to_write
from labs.course.toml_reader import parse_toml


@dataclass(frozen=True)
class Syllabus:
    track: str = "full"
    parts: tuple[str, ...] = ()  # empty means all parts except the optional ones

    def __str__(self) -> str:
        plural = "s" if self.parts[1:] else ""
        parts = f"part{plural} {', '.join(self.parts)}" if self.parts else "all parts"
        return f"{self.track} track, {parts}"

    def parts_of(self, lab: Lab) -> tuple[str, ...]:
        """Returns the IDs of the selected parts of an original lab."""
        on_track = (part for part in lab.parts if part.core or self.track == "full")
        return self.parts or tuple(part.id for part in on_track if not part.optional)


def parse(track: str | None, parts: str | None, lab: Lab | None = None) -> Syllabus:
    """Parses the values of --track and --parts. The names of `lab`'s parts are
    converted to IDs, so that both spellings select and store the same thing."""
    if track and track not in TRACKS:
        raise UserError(f"there is no track {track!r}; use core or full")
    names = {name.strip().upper() for name in (parts or "").split(",")} - {""}
    ids = {part.name.upper(): part.id for part in lab.parts} if lab else {}
    names = {ids.get(name, name) for name in names}
    return Syllabus(track or "full", () if "ALL" in names else tuple(sorted(names)))


def chosen(lab: Lab, syllabus: Syllabus, handed_out: tuple[str, ...] = ()) -> Lab:
    """Returns the lab restricted to the track and parts of a syllabus. `handed_out`
    overrides the parts, for a class whose parts are frozen."""
    selected = handed_out or syllabus.parts_of(lab)
    known = tuple(part.id for part in lab.parts)
    if syllabus == Syllabus() and selected == known:
        return lab
    core = syllabus.track == "core"
    for name in syllabus.parts:
        if name not in known:
            typed = name.lower() if name[1:] else name
            choices = ", ".join(
                p.id if p.name == p.id else f"{p.name} ({p.id})" for p in lab.parts
            )
            raise UserError(f"{lab.id} has no part {typed!r}; its parts are {choices}")
    parts = [
        replace(part, core=True, after=(), optional=False)
        for part in lab.parts
        if part.id in selected
    ]
    ids = {part.id for part in parts}
    tests = [test for test in lab.tests if test.part in ids]
    if core:
        tests = [t if t.core is None else replace(t, points=t.core) for t in tests]
    customized = replace(
        lab.with_tests(replace(test, core=None) for test in tests if test.points > 0),
        parts=tuple(parts),
        track=syllabus.track,
        origin=lab.origin or lab.path,
    ).with_divided_points()
    files = [name for name in lab.files if to_write(customized, name)]
    if not files or not customized.tests:
        raise UserError(
            f"this selection leaves nothing to write in {lab.id}; choose other parts"
        )
    given = tuple(name for name in lab.files if name not in files)
    return replace(customized, files=tuple(files), needs=lab.needs + given, given=given)


def core(lab: Lab) -> Lab:
    """Returns the lab with only the parts of the core track."""
    parts = tuple(part for part in lab.parts if part.core)
    return replace(lab, parts=parts, track="core", origin=lab.origin or lab.path)


def describe_selection(lab: Lab, is_packaged: bool = False) -> str:
    """Describes a lab's track and parts in parentheses. A packaged lab has only the
    selected parts, and no original to compare them with."""
    parts = tuple(part.id for part in lab.parts) if lab.origin or is_packaged else ()
    return f" ({Syllabus(lab.track, parts)})"


def of_package(lab: Lab, folder: Path) -> Syllabus | None:
    """Returns the selection in the lab's package, if `folder` has a readable one."""
    wanted = f"dynamo-{lab.id}/labs/{lab.slug}/lab.toml"
    try:
        with tarfile.open(folder / f"dynamo-{lab.id}.tar.gz") as package:
            file = package.extractfile(wanted)
            table = parse_toml(file.read().decode() if file else "")
        parts = tuple(part["id"] for part in table["part"])
    except (OSError, EOFError, KeyError, ValueError, tarfile.TarError):
        return None
    whole = Syllabus(table.get("track", "full"))
    return whole if whole.parts_of(lab) == parts else replace(whole, parts=parts)


# ---- Writing lab.toml ----


def toml_value(value: Any) -> str:
    if isinstance(value, (list, tuple)):
        return "[" + ", ".join(toml_value(item) for item in value) + "]"
    # JSON's escapes are valid in TOML, which also needs one for DEL.
    return json.dumps(value, ensure_ascii=False).replace("\x7f", "\\u007f")


def toml_table(table: Mapping[str, Any]) -> list[str]:
    """Formats a table as TOML lines, omitting values that are None or empty tuples."""
    given = {name: value for name, value in table.items() if value not in ((), None)}
    return [f"{key} = {toml_value(value)}" for key, value in given.items()]


def lab_toml(lab: Lab) -> str:
    """Returns the text of a lab.toml that describes a class's version of a lab."""
    names = "id slug title handout files needs given track edition harm_share".split()
    lines = ["# Generated for the selected track and parts of the lab.", ""]
    lines += toml_table({name: getattr(lab, name) for name in names})
    lines += ["", "[limits]"]
    lines += toml_table(
        {n: getattr(lab.limits, n) for n in Limits.__dataclass_fields__}
    )
    for program in lab.programs:
        lines += ["", "[[program]]", *toml_table(asdict(program))]
    for part in lab.parts:
        lines += ["", "[[part]]", *toml_table(asdict(part) | {"weight": None})]
    for test in lab.tests:
        lines += [
            "",
            "[[test]]",
            *toml_table(vars(test) | {"core": None, "weight": None}),
        ]
    return "\n".join(lines) + "\n"


# ---- Command line ----


def main(arguments: list[str]) -> int:
    parser = argparse.ArgumentParser(prog="python3 -m labs.course.syllabus")
    parser.add_argument("what", choices=("starter",))
    parser.add_argument("--lab", help="comma-separated lab IDs (default: all)")
    parser.add_argument("--track", help="core or full (default: full)")
    parser.add_argument(
        "--parts",
        help="comma-separated parts, by name or letter (default: all of the track)",
    )
    parser.add_argument("--out", type=Path, help="the output folder for starter files")
    given = parser.parse_args(arguments)
    try:
        names = given.lab.split(",") if given.lab else []
        labs = [load_lab(find_lab(name)) for name in names] or all_labs()
        labs = [chosen(lab, parse(given.track, given.parts, lab)) for lab in labs]
        if given.out is None:
            raise UserError("specify the output folder with --out")
        given.out.mkdir(parents=True, exist_ok=True)
        for lab in labs:
            for name in lab.files:
                (given.out / name).write_text(starter_of(lab, name), "utf-8")
    except (UserError, OSError) as error:
        print(f"syllabus: {error}.", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
