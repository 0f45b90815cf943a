"""Turns the options that many commands share into labs, folders and stored results."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.options import Options, parse_options
from grader.common.students import Platform, Student
from grader.grades import (
    class_results,
    roster,
    roster_check,
    settings,
    stored_roster,
    stored_syllabus,
)
from grader.grades import waivers as waiver_options
from grader.grades.class_results import LabResults
from grader.results import version
from labs.course.lab import Lab, all_labs, find_lab, load_lab

FAILED = 1  # exit status


def labs(args: argparse.Namespace) -> list[Lab]:
    """Returns the selected labs, as customized for the class in the results folder."""
    names = [name for word in args.lab or () for name in word.split(",")]
    found = [load_lab(find_lab(name)) for name in names] or all_labs()
    if len({lab.id for lab in found}) != len(found):
        raise GraderError(f"--lab {','.join(names)}: each lab may be listed only once")
    found = stored_syllabus.apply(found, args)
    if not getattr(args, "stored_syllabus", False):
        return found
    return [settings.numbered(lab, out) for lab, out in folders(found, args)]


def folders(
    selected: Sequence[Lab], args: argparse.Namespace
) -> list[tuple[Lab, Path]]:
    """Returns each lab with its results folder."""
    out = class_results.folder(selected, args.out)
    return [(lab, class_results.results_folder(selected, lab, out)) for lab in selected]


def options(args: argparse.Namespace) -> Options:
    """Returns the grading options, with the seed in canonical form."""
    if getattr(args, "jobs", 1) < 1:
        raise GraderError(f"--jobs={args.jobs}: the value must be at least 1")
    parsed = parse_options(vars(args))
    if parsed.seed is None:
        return parsed
    return replace(parsed, seed=version.normalize_seed(parsed.seed))


def remember(
    args: argparse.Namespace,
    targets: Sequence[tuple[Lab, Path]],
    submitters: Sequence[Student] = (),
) -> None:
    """Saves the roster and the choices from the command line in the labs' folders."""
    given = getattr(args, "export", None)  # collect has already read the roster
    if given is None and getattr(args, "roster", None):
        given = roster.read(Path(args.roster))
    if given is not None and not given.students:
        raise GraderError(
            f"the roster {args.roster} lists no students; export it again"
        )
    if given is not None and given.platform == Platform.MOODLE and len(targets) > 1:
        # One Moodle assignment may cover several labs, but the user must list them.
        if not args.lab or args.command == "collect":
            raise GraderError(
                "a Moodle worksheet is for one assignment; select its lab with --lab"
            )
    if given is not None and not args.same_class:
        roster_check.check(given, targets, submitters)
    changes = waiver_options.requested([lab for lab, _ in targets], args)
    for lab, out in targets:
        if changes.keys() & lab.by_name.keys():
            old = settings.load(out)
            new = waiver_options.updated(lab, old.waivers, changes)
            settings.save(out, replace(old, waivers=dict(new)))
        if answer := getattr(args, "earlier_packages", None):
            old = settings.load(out)
            settings.save(out, replace(old, earlier_packages=answer == "yes"))
        if given is not None:
            stored_roster.save(lab, out, given)


def stored(args: argparse.Namespace) -> tuple[Path, Sequence[LabResults]]:
    """Returns the output folder and the stored results of each lab."""
    selected = labs(args)
    out = class_results.folder(selected, args.out)
    graded = class_results.graded_labs(selected, out, bool(args.lab))
    if all((path / "results").is_dir() for _, path in graded):
        remember(args, graded)
    zero = getattr(args, "zero_refused", False)
    return out, class_results.read(selected, out, bool(args.lab), zero)


def one_lab(course_results: Sequence[LabResults], what: str) -> LabResults:
    if len(course_results) > 1:
        raise GraderError(f"{what} requires a single lab; select one with --lab")
    return course_results[0]
