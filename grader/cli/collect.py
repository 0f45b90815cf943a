"""The collect command, which writes the gradebook or a platform's import file."""

from __future__ import annotations

import argparse
import hashlib
import sys
from collections.abc import Sequence
from pathlib import Path

from grader.cli import arguments, output
from grader.common.errors import GraderError
from grader.common.text import counted
from grader.grades import (
    attention,
    class_results,
    gradebook,
    import_file,
    merge,
    written_cells,
)
from grader.grades.class_results import LabResults
from grader.grades.roster_formats import FORMATS


def collect(args: argparse.Namespace) -> int:
    labs = arguments.labs(args) if args.add else []
    for folder in args.add:
        number = merge.add(labs, class_results.folder(labs, args.out), Path(folder))
        print(f"{folder}: {counted(number, 'newer result')} imported")
    if not args.roster and (args.overwrite or args.no_scale):
        raise GraderError("--overwrite and --no-scale require --roster")
    out, course_results = arguments.stored(args)
    if args.column:
        arguments.one_lab(course_results, "--column")
    warnings = output.stale_warnings(args, course_results)
    for finding in attention.findings(course_results):
        print(finding.text, file=sys.stderr)
    _warn(warnings)
    if args.roster:
        _write_import_file(args, out, course_results, warnings)
        return 0
    rows = class_results.rows(course_results)
    graded = sum(row.counts for row in rows)
    count = counted(graded, "grade")
    if ungraded := len(rows) - graded:
        count += f"; {counted(ungraded, 'student')} without a grade"
    _write(args, out, gradebook.to_csv(course_results, args.column), count)
    return 0


def _warn(warnings: Sequence[str]) -> None:
    for message in warnings:
        print(f"Warning: {message}", file=sys.stderr)


def _write(args: argparse.Namespace, out: Path, text: str, count: str) -> Path:
    target = Path(args.to) if args.to else out / "gradebook.csv"
    if args.to == "-":
        sys.stdout.write(text.removeprefix("\ufeff"))
    else:
        output.write(target, text.encode("utf-8"))
        print(f"{target}: {count}")
    return target


def _write_import_file(
    args: argparse.Namespace,
    out: Path,
    course_results: Sequence[LabResults],
    warnings: Sequence[str],
) -> None:
    """Fills in the roster. Also updates existing pages, so that the reports that
    students get agree with the imported grades."""
    roster = course_results[0].roster
    assert roster is not None
    modified = Path(args.roster).stat().st_mtime_ns
    choices = import_file.Choices(
        column=args.column,
        keep_scores=args.keep_scores,
        overwrite=args.overwrite,
        scale=not args.no_scale,
        tabs=(args.to or "").lower().endswith(".xls"),
        export=f"{hashlib.sha256(roster.data).hexdigest()[:16]} {modified}",
    )
    written = {each.lab.id: written_cells.load(each.folder) for each in course_results}
    filled = import_file.fill(course_results, choices, written)
    for note in filled.notes:
        print(note, file=sys.stderr)
    _warn(filled.warnings)
    students = counted(len(roster.students), "student")
    count = f"{counted(filled.written, 'grade')} for {students}"
    if (out / "overview.html").exists():
        output.write_pages(course_results, out, warnings)
    target = _write(args, out, filled.text, count)
    for each in course_results:
        written_cells.save(each.folder, written[each.lab.id])
    if args.to != "-" and roster.platform in FORMATS and filled.written:
        upload = FORMATS[roster.platform].upload.format(file=target)
        print(f"In {roster.platform}, {upload}.")
        for line in attention.feedback_instructions(course_results):
            print(line)
