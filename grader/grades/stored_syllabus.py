"""Stores the track and parts that a class is graded on together with its results.

The instructor specifies the track and parts once. They are saved as lab.toml in the
results folder, and later commands read them from that file.
"""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from pathlib import Path

from grader.common.errors import GraderError
from grader.grades import class_results
from grader.results.result import write_whole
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


def apply(labs: Sequence[Lab], given: argparse.Namespace) -> list[Lab]:
    """Applies the track and parts from the command line to the labs, falling back to
    the choice stored with the results."""
    track, parts = getattr(given, "track", None), getattr(given, "parts", None)
    asked = parse(track, parts) if track or parts else None
    if not getattr(given, "stored_syllabus", False):
        return [chosen(lab, asked or Syllabus()) for lab in labs]
    out = class_results.folder(labs, given.out)
    places = [class_results.results_folder(labs, lab, out) / "lab.toml" for lab in labs]
    return [_kept(lab, place, asked) for lab, place in zip(labs, places)]


def _kept(lab: Lab, place: Path, asked: Syllabus | None) -> Lab:
    kept = load_lab(place) if place.is_file() else None
    if kept is not None and kept.origin is None:
        # not written by the grader, so leave it alone
        return chosen(lab, asked or Syllabus())
    if asked is None and kept is not None:
        asked = Syllabus(kept.track, tuple(part.id for part in kept.parts))
    if asked is None or asked.whole:
        if kept is not None:
            place.unlink()
        return lab
    made = chosen(lab, asked)
    text = lab_toml(made).encode()
    if kept is None or place.read_bytes() != text:
        try:
            place.parent.mkdir(parents=True, exist_ok=True)
        except OSError as error:
            raise GraderError(f"cannot write {place}: {error.strerror}") from None
        write_whole(place, text)
    return load_lab(place.resolve())
