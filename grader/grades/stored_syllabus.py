"""Stores the track and parts chosen for a class alongside the class's results.

The instructor specifies the track and parts once. They are saved as lab.toml in the
results folder, and later commands read them from that file.
"""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from pathlib import Path

from grader.grades import class_results
from grader.results.result import write_shared
from labs.course.lab import Lab, load_lab
from labs.course.syllabus import Syllabus, chosen, lab_toml, parse


def add_arguments(parser: argparse.ArgumentParser, stored: bool = True) -> None:
    """Adds the --track and --parts options."""
    default = (
        "default: the choice stored with the results, or" if stored else "default:"
    )
    parser.set_defaults(stored_syllabus=stored)
    parser.add_argument(
        "--track",
        metavar="TRACK",
        help="'full' if students write the entire lab, or 'core' if the package "
        f"provides the parts that the lectures do not cover ({default} full)",
    )
    parser.add_argument(
        "--parts",
        metavar="A,B",
        help=f"use only these parts of the lab ({default} all)",
    )


def apply(labs: Sequence[Lab], args: argparse.Namespace) -> list[Lab]:
    """Applies the track and parts from the command line to the labs, falling back to
    the choice stored with the results."""
    track, parts = getattr(args, "track", None), getattr(args, "parts", None)
    requested = parse(track, parts) if track or parts else None
    if not getattr(args, "stored_syllabus", False):
        return [chosen(lab, requested or Syllabus()) for lab in labs]
    out = class_results.folder(labs, args.out)
    paths = [class_results.results_folder(labs, lab, out) / "lab.toml" for lab in labs]
    return [_apply_stored(lab, path, requested) for lab, path in zip(labs, paths)]


def _stored_choice(lab: Lab, stored_lab: Lab) -> Syllabus:
    track, parts = stored_lab.track, tuple(part.id for part in stored_lab.parts)
    whole_track = stored_lab.whole_track
    if whole_track is None:  # earlier releases stored only the resulting parts
        older = (p.id for p in lab.parts if p.core and "core" not in p.added)
        whole_track = track == "core" and parts == tuple(older)
    return Syllabus(track, () if whole_track else parts)


def _apply_stored(lab: Lab, path: Path, requested: Syllabus | None) -> Lab:
    stored_lab = load_lab(path) if path.is_file() else None
    if stored_lab is not None and stored_lab.origin is None:
        # not written by the grader, so leave it alone
        return chosen(lab, requested or Syllabus())
    if requested is None and stored_lab is not None:
        requested = _stored_choice(lab, stored_lab)
    if requested is None or requested.whole:
        if stored_lab is not None:
            path.unlink(missing_ok=True)
        return lab
    selected = chosen(lab, requested)
    write_shared(path, lab_toml(selected).encode())
    return load_lab(path.resolve())
