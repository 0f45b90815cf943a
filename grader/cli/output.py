"""Writes the files and prints the warnings that several commands have in common."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from pathlib import Path

from grader.cli import arguments
from grader.common.errors import StoreError
from grader.grades import adjustments, attention, class_results, gradebook, outdated
from grader.grades.class_results import LabResults
from grader.results.result import write_atomically
from labs.course.lab import Lab


def write(path: Path, data: bytes) -> None:
    """Replaces a file atomically. Pipes and devices such as /dev/null are written in
    place, because a rename by root would replace them."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        if path.exists() and not path.is_file():
            path.write_bytes(data)
            return
    except OSError as error:
        raise StoreError(f"cannot write {path}: {error.strerror}") from None
    write_atomically(path, data)


def relative(path: Path) -> str:
    here = Path.cwd()
    return str(path.relative_to(here)) if path.is_relative_to(here) else str(path)


def stale_warnings(
    args: argparse.Namespace, course_results: Sequence[LabResults]
) -> list[str]:
    """Returns warnings about missing shards and outdated grades."""
    options = arguments.options(args)
    found = [outdated.find(lab_results, options) for lab_results in course_results]
    return attention.shard_warnings(course_results) + [
        outdated.warning(old, old.lab_results.folder) for old in found if old.results
    ]


def write_pages(
    course_results: Sequence[LabResults], out: Path, warnings: Sequence[str]
) -> Path:
    """Writes all pages and returns the path of the overview. Also updates
    gradebook.csv, unless collect has written a roster or other column titles to it."""
    from grader.grades.pages import report  # the autograder does not contain the pages

    for lab_results in course_results:
        adjustments.create(lab_results.folder)
    path = out / "gradebook.csv"
    if not path.is_file() or gradebook.is_gradebook(path.read_bytes(), course_results):
        write(path, gradebook.to_csv(course_results).encode("utf-8"))
    return report.write_all(course_results, out, warnings)


def finish_grading(
    args: argparse.Namespace,
    labs: list[Lab],
    out: Path,
    warnings: Sequence[str] = (),
) -> None:
    """Prints warnings, then writes the gradebook and reports for all stored results."""
    course_results = class_results.read(labs, out, bool(args.lab), args.zero_refused)
    warnings = [*warnings, *stale_warnings(args, course_results)]
    if any(each.waivers or each.adjustments.students for each in course_results):
        print("The scores above do not reflect waived tests or adjustments.")
    if any(each.marks for each in course_results):
        print("The scores above do not include marks.")
    if any(each.withdrawn_allowances for each in course_results):
        print("The scores above do not reflect --earlier-packages=no.")
    for finding in attention.findings(course_results):
        print(finding.text)
    for warning in warnings:
        print(f"Warning: {warning}")
    if args.no_report:
        return
    write(out / "gradebook.csv", gradebook.to_csv(course_results).encode("utf-8"))
    overview = write_pages(course_results, out, warnings)
    print(f"Gradebook: {relative(out / 'gradebook.csv')}")
    print(f"Overview: {overview.resolve().as_uri()}")
    print(*attention.instructions(course_results, out), sep="\n")
