"""The part of the collect command that fills in a platform's export, and says what to
do with the resulting files."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path

from grader.cli import output, stored_options
from grader.common.errors import GraderError
from grader.common.students import Platform, describe
from grader.common.text import counted, format_names
from grader.exports import (
    accounting,
    checkoff_column,
    freshness,
    import_file,
    moodle_names,
    moodle_progress,
    offered_reports,
    written_cells,
)
from grader.exports.freshness import FEEDBACK_ZIP, IMPORT_FILE, Freshness
from grader.exports.import_file import Filled
from grader.exports.import_format import ImportFile
from grader.report import attention
from grader.rosters import departures, stored_roster
from grader.rosters.roster import Roster
from grader.rosters.roster_formats import FORMATS
from grader.scores.entries import LabResults
from labs.course.file_url import upload_name


def write(
    args: argparse.Namespace,
    export: Roster,
    out: Path,
    course_results: Sequence[LabResults],
    warnings: Sequence[str],
) -> Freshness:
    """Fills in the export. Also updates the reports, so that they agree with it."""
    choices = import_file.Choices(
        stored={
            each.lab.id: stored_options.for_export(each.lab, each.folder, args)
            for each in course_results
        },
        has_typed_column=bool(args.column),
        keep_scores=args.keep_scores,
        overwrite=args.overwrite,
        tabs=(args.to or "").lower().endswith(".xls"),
        export=args.roster,
    )
    written = {each.lab.id: written_cells.load(each.folder) for each in course_results}
    course_results = import_file.with_checkoffs_decided(
        export, course_results, choices, written
    )
    fresh = Freshness(course_results)
    filled = import_file.fill(export, course_results, choices, written)
    folders = {each.lab.id: each.folder for each in course_results} | {"": out}
    targets = {_target(args, each, folders): each for each in filled.files}
    summary = accounting.summary(course_results, filled.skipped, one_section=True)
    for line in (*summary, *filled.notes):
        print(line, file=sys.stderr)
    output.warn(filled.warnings)
    # The records come first, so that no import file has a value that they lack.
    for each in course_results:
        written_cells.save(each.folder, written[each.lab.id])
        checkoff_column.save(each)
    if export.platform == Platform.MOODLE:
        _follow_worksheet(Path(args.roster), export, filled, course_results)
    _remove_superseded(args, course_results, out, list(targets))
    output.refresh(fresh, out, warnings)
    for target, file in targets.items():
        grades = counted(file.grades, "grade")
        students = counted(file.students, "student")
        count = f"{grades} for {students}" if file.grades else "0 grades to change"
        output.write_table(target, folders[file.lab], fresh, file.text, count)
    if args.to != "-" and export.platform in FORMATS:
        for line in _next_steps(export.platform, filled, list(targets), course_results):
            print(line)
    return fresh


def _target(
    args: argparse.Namespace, file: ImportFile, folders: dict[str, Path]
) -> Path:
    if not args.to:
        return folders[file.lab] / IMPORT_FILE
    path = Path(args.to)
    if not file.lab:
        return path
    if args.to == "-" or path.exists() and not path.is_file():
        raise GraderError(
            f"--to {args.to} can take only one file, but each lab needs its own, "
            "because different students' grades have changed; select one with --lab"
        )
    return path.with_stem(f"{path.stem}-{file.lab}")


def _remove_superseded(
    args: argparse.Namespace,
    course_results: Sequence[LabResults],
    out: Path,
    targets: Sequence[Path],
) -> None:
    """Deletes these labs' earlier import files. They are based on an older export, so
    importing one could undo later changes."""
    if args.to:
        is_replaced = Path(args.to) not in targets
        if is_replaced and Path(args.to).resolve() != Path(args.roster).resolve():
            Path(args.to).unlink(missing_ok=True)
        return
    labs = {each.lab.id for each in course_results}
    folders = {out, *(each.folder for each in course_results)}
    folders |= {e.folder.parent for e in course_results if e.folder.name == e.lab.id}
    for path in (folder / IMPORT_FILE for folder in folders):
        if path not in targets and labs & freshness.recorded(path).keys():
            path.unlink(missing_ok=True)


def _follow_worksheet(
    path: Path, export: Roster, filled: Filled, course_results: Sequence[LabResults]
) -> None:
    """Records what a Moodle worksheet shows, and warns if it may be incomplete."""
    (results,) = course_results
    lab, out = results.lab, results.folder
    grades = moodle_progress.fingerprint(course_results, 0)
    old, has_rows = moodle_progress.load(out), bool(filled.changed)
    moodle_progress.save(
        out, filled.check.advanced(old, path, export, grades, has_rows)
    )
    output.warn(moodle_names.partial_warnings(path.name))
    # Moodle carries its group selector over to other assignments.
    missing = stored_roster.missing_since_previous_lab(lab, out, export)
    missing = departures.unconfirmed(lab, out, missing)
    names = format_names(sorted(map(describe, missing)), limit=None)
    if freshness.is_news(out, "missing students", names):
        warning = (
            "these students were on the previous lab's worksheet, but are missing now: "
            f"{names}. Unless they have left, set the group selector to All "
            "participants, and download the submissions and the worksheet again"
        )
        output.warn([warning])


def _next_steps(
    platform: Platform,
    filled: Filled,
    targets: Sequence[Path],
    course_results: Sequence[LabResults],
) -> Iterator[str]:
    is_moodle, first = platform == Platform.MOODLE, course_results[0]
    progress = moodle_progress.load(first.folder)
    with_reports = [
        each
        for each in course_results
        if offered_reports.offer(each.folder) or filled.changed
    ]
    yield from filled.check.summary(progress)
    for target in targets if filled.changed else ():
        step = FORMATS[platform].upload.format(file=upload_name(target))
        yield f"In {platform}, {step}."
    if not filled.changed:
        yield f"In {platform}, there is nothing to import."
    yield from attention.feedback_instructions(with_reports)
    if is_moodle and filled.changed:
        yield "Afterwards, run collect with a fresh worksheet to check the import."
    elif is_moodle and not with_reports and (first.folder / FEEDBACK_ZIP).is_file():
        yield (
            "A worksheet does not show whether the reports were uploaded. They are in "
            f"{upload_name(first.folder / FEEDBACK_ZIP)}."
        )
    if is_moodle and progress.match.count:
        yield moodle_progress.status(progress, first.lab.id)
