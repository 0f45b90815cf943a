"""The checkoffs command."""

from __future__ import annotations

import argparse
from collections.abc import Sequence

from grader.cli import arguments, installed
from grader.cli.arguments import FAILED
from grader.common.errors import GraderError
from grader.common.text import format_names, one_line
from grader.grades import class_results
from grader.grades.class_results import Row
from grader.grades.directory import Directory
from grader.results.folders import out_folder


def checkoffs(args: argparse.Namespace) -> int:
    from grader.checkoffs import class_sheets, folder  # not in the autograder

    options, seed = arguments.options(args), _seed(args.sheet_seed)
    _, course_results = arguments.stored(args)
    lab_results = arguments.one_lab(course_results, args.command)
    lab, out = lab_results.lab, lab_results.folder.resolve()
    everybody = class_results.everybody(course_results)
    if not everybody:
        raise GraderError(f"{out} has no results; grade the class first")
    rows = _selected(everybody, args.only) if args.only else everybody
    installed.build([lab], "checkoff-tools")
    plan = class_sheets.Plan(lab, out, options, seed, args.jobs, args.backend)
    with out_folder(out):
        existing = folder.fingerprints(out)
        current = existing.keys() & {row.student.file for row in everybody}
        drawn = class_sheets.draw_class(plan, rows, {f: existing[f] for f in current})
        write = folder.write_students if args.only else folder.write_class
        write(out, {file: each.sheet for file, each in drawn.items()})
    for suffix in [f"/{file}.html" for file in drawn] if args.only else [".html"]:
        for kind in ("sheets", "keys"):
            path = out / folder.FOLDER / f"{kind}{suffix}"
            print(f"{kind.capitalize()}: {path.as_uri()}")
    failed = [each for each in drawn.values() if each.error]
    for each in failed:
        print(
            f"Warning: cannot run the submission of {each.sheet.student}, so the sheet "
            f"is based on the reference: {one_line(each.error, 400)}"
        )
    return FAILED if failed else 0


def _seed(text: str | None) -> int:
    try:
        return int(text, 16 if text.startswith("0x") else 10) if text else 0
    except ValueError:
        raise GraderError(
            f"--seed={one_line(text or '')}: the seed must be an integer, such as 2"
        ) from None


def _selected(rows: Sequence[Row], names: Sequence[str]) -> list[Row]:
    """Returns the rows of the students named with --only."""
    directory = Directory(
        [[row.student, *(result.student for result in row.results)] for row in rows]
    )
    # The members of a group share a result, so prefer a student's own identifiers.
    personal = Directory([[row.student] for row in rows])
    chosen: set[int] = set()
    for name in names:
        found = personal.find(name) or directory.find(name)
        if not found:
            raise GraderError(
                f"there is no student {name!r}; {directory.suggestion(name)}"
            )
        if len(found) > 1:
            raise GraderError(
                f"{name!r} matches {format_names(rows[i].name for i in found)}; use a "
                "login, ID or email address"
            )
        chosen.update(found)
    return [rows[index] for index in sorted(chosen)]
