"""The checkoffs command."""

from __future__ import annotations

import argparse
from collections.abc import Sequence
from itertools import cycle
from pathlib import Path

from grader.cli import arguments, installed
from grader.cli.arguments import FAILED
from grader.common.errors import GraderError
from grader.common.text import counted, format_names, one_line
from grader.report import class_results, decision_files
from grader.report.class_results import LabResults, Row
from grader.report.marks import CHECKOFF
from grader.report.roster import TEST_STUDENT
from grader.results.folders import out_folder
from grader.results.result import write_shared
from labs.course.file_url import file_url


def checkoffs(args: argparse.Namespace) -> int:
    # The autograder does not contain this package.
    from grader.checkoffs import class_sheets, folder, printouts
    from grader.checkoffs.records import Records

    options, seed = arguments.options(args), _seed(args.sheet_seed)
    _, course_results = arguments.stored(args)
    lab_results = arguments.one_lab(course_results, args.command)
    lab, out = lab_results.lab, lab_results.folder.resolve()
    everybody = class_results.everybody(course_results)
    if not everybody:
        raise GraderError(f"{out} has no results; grade the class first")
    enrolled = [row for row in everybody if row.student.name != TEST_STUDENT]
    rows = class_results.named(everybody, args.only) if args.only else enrolled
    installed.build(args.course, [lab], options, "checkoff-tools")
    plan = class_sheets.Plan(lab, out, options, seed, args.jobs, args.backend)
    with out_folder(out):
        if backup := folder.back_up_legacy_pages(out):
            print(
                "Warning: the existing sheets are from an earlier release, and new "
                f"ones may differ. If you have printed them, use the keys in {backup}."
            )
        records = Records(out, everybody)
        kept = {r.student.file: own for r in rows if (own := records.current(r, seed))}
        if kept:
            print(f"Keeping {counted(len(kept), 'existing sheet')}.")
        missing = [row for row in rows if row.student.file not in kept]
        drawn = class_sheets.draw_class(plan, missing, records) if missing else []
        requested = kept | {record.file: record for record, _ in drawn}
        paths = printouts.write(records, lab.label, everybody, requested, not args.only)
        marks_file = prepare_marks(lab_results, enrolled)
    if again := [each.sheet.student for record, each in drawn if record.number]:
        print(
            f"New sheets to print for {format_names(again)}. The earlier sheets and "
            "keys are kept; match them by the number in the top right corner."
        )
    for label, path in zip(cycle(("Sheets", "Keys")), paths):
        print(f"{label}: {file_url(path)}")
    if marks_file:
        print(f"Enter the marks in {marks_file}")
    failed = [each for _, each in drawn if each.error]
    for each in failed:
        print(
            f"Warning: cannot run the submission of {each.sheet.student}, so the sheet "
            f"is based on the reference: {one_line(each.error, 400)}"
        )
    return FAILED if failed else 0


def prepare_marks(lab_results: LabResults, rows: Sequence[Row]) -> Path | None:
    """Writes a blank marks file if course.toml assigns points to the check-off and
    marking has not begun. Returns the file's path if it exists. Never overwrites an
    existing file."""
    from grader.report.pages.marks_table import table_to_paste  # not in the autograder

    path = lab_results.folder / decision_files.FOLDER / f"{CHECKOFF}.toml"
    for table in lab_results.adjustments.tables:
        if table.blank.upcoming and not path.exists():
            text = '# Replace each "" with a mark. Write 0 for a missed check-off.\n'
            text += table_to_paste(CHECKOFF, table.blank.max, rows)
            write_shared(path, text.encode())
    return path if path.exists() else None


def _seed(text: str | None) -> int:
    try:
        return int(text, 16 if text.startswith("0x") else 10) if text else 0
    except ValueError:
        raise GraderError(
            f"--seed={one_line(text or '')}: the seed must be an integer, such as 2"
        ) from None
