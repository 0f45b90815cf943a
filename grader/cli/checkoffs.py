"""The checkoffs command."""

import argparse
from itertools import cycle

from grader import migrations
from grader.cli import arguments, class_setup, installed, rules_guard
from grader.cli.constants import FAILED
from grader.common.errors import GraderError
from grader.common.text import counted, format_names, one_line
from grader.platforms import registry
from grader.results.folders import out_folder
from grader.rosters.roster import TEST_STUDENT
from grader.scores import class_results
from grader.scores.entries import Row
from labs.course.file_url import page_link


def checkoffs(args: argparse.Namespace) -> int:
    # The autograder does not contain this package.
    from grader.checkoffs import class_sheets, printouts
    from grader.checkoffs.records import Records
    from grader.report.pages.marks_file import prepare_marks
    from labs.framework.checkoff_questions.sheet import DEFAULT_POINTS

    options, seed = arguments.options(args), _seed(args.sheet_seed)
    _check_rules(args, seed)
    _, course_results = arguments.stored(args)
    lab_results = arguments.one_lab(course_results, args.command)
    lab, out = lab_results.lab, lab_results.folder.resolve()
    everybody = class_results.everybody(course_results)
    if not everybody:
        raise GraderError(f"{out} has no results; grade the class first")
    rows = _requested(everybody, args)
    installed.build(args.course, [lab], options, "checkoff-tools")
    points, roster = (
        lab_results.adjustments.sheet_points or DEFAULT_POINTS,
        lab_results.roster,
    )
    plan = class_sheets.Plan(
        lab, out, options, seed, args.jobs, args.backend, points, roster
    )
    with out_folder(out):
        if backup := migrations.back_up_checkoff_pages(out):
            print(
                "Warning: the existing sheets are from an earlier release, and new "
                f"ones may differ. If you have printed them, use the keys in {backup}."
            )
        records = Records(out, printouts.by_section(everybody, roster))
        kept = {r.student.file: own for r in rows if (own := records.current(r, seed))}
        if kept:
            print(f"Keeping {counted(len(kept), 'existing sheet')}.")
        missing = [row for row in rows if row.student.file not in kept]
        drawn = class_sheets.draw_class(plan, missing, records) if missing else []
        requested = kept | {record.file: record for record, _ in drawn}
        paths = printouts.write(records, lab.label, everybody, requested, not args.only)
        destination = prepare_marks(lab_results, _enrolled(everybody))
    if again := [each.sheet.student for record, each in drawn if record.number]:
        print(
            f"New sheets to print for {format_names(again)}. The earlier sheets and "
            "keys are kept; match them by the number in the top right corner."
        )
    if other := {record.points for record in kept.values()} - {0, points}:
        print(
            f"Warning: existing sheets are worth {min(other):g} points instead of "
            f"{points:g}. Scale their marks, or draw new sheets with --seed {seed + 1}."
        )
    for label, path in zip(cycle(("Sheets", "Keys")), paths):
        print(f"{label}: {page_link(path)}")
    if destination:
        print(f"Enter the marks in {destination}")
    failed = [each for _, each in drawn if each.error]
    for each in failed:
        print(
            f"Warning: cannot run the submission of {each.sheet.student}, so the sheet "
            f"is based on the reference: {one_line(each.error, 400)}"
        )
    return FAILED if failed else 0


def _enrolled(everybody: list[Row]) -> list[Row]:
    return [row for row in everybody if row.student.name != TEST_STUDENT]


def _requested(everybody: list[Row], args: argparse.Namespace) -> list[Row]:
    return class_results.named(everybody, args.only) or _enrolled(everybody)


def _check_rules(args: argparse.Namespace, seed: int) -> None:
    """Existing sheets can be printed again under any rules, but drawing a new one runs
    the student's code."""
    from grader.checkoffs.records import Records

    for kit, out in arguments.graded(args):
        lab = class_setup.resolve(kit, out, args).lab
        if not lab.has_current_rules:
            found = class_results.read_lab(args.course, lab, out, registry.PLATFORMS)
            everybody = class_results.everybody([found])
            records = Records(out, everybody)
            if not all(records.current(r, seed) for r in _requested(everybody, args)):
                rules_guard.check(args.course, lab, out)


def _seed(text: str | None) -> int:
    try:
        return int(text, 16 if text.startswith("0x") else 10) if text else 0
    except ValueError:
        raise GraderError(
            f"--seed={one_line(text or '')}: the seed must be an integer, such as 2"
        ) from None
