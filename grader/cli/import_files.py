"""The part of the collect command that fills in a platform's export, and says what to
do with the resulting files."""

import argparse
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path

from grader.cli import output, stored_options
from grader.common.errors import GraderError
from grader.common.text import counted
from grader.exports import (
    accounting,
    checkoff_column,
    freshness,
    import_file,
    offered_reports,
    written_cells,
)
from grader.exports.freshness import IMPORT_FILE, Freshness
from grader.exports.import_format import ImportFile
from grader.exports.lab_column import LabColumn
from grader.exports.sheet import Choices
from grader.platforms import registry
from grader.platforms.interface import Platform
from grader.report import attention
from grader.rosters.roster import Roster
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
    choices = Choices(
        stored={
            each.lab.id: stored_options.for_export(each.lab, each.folder, args)
            for each in course_results
        },
        has_typed_column=bool(args.column),
        keep_scores=args.keep_scores,
        overwrite=args.overwrite,
        is_xls=(args.to or "").lower().endswith(".xls"),
        export=args.roster,
    )
    written = {each.lab.id: written_cells.load(each.folder) for each in course_results}
    course_results = import_file.with_checkoffs_decided(
        export, course_results, choices, written
    )
    fresh = Freshness(course_results)
    platform = registry.of_roster(export)
    sheet, columns, files = import_file.fill(
        export, platform, course_results, choices, written
    )
    folders = {each.lab.id: each.folder for each in course_results} | {"": out}
    targets = {_target(args, each, folders): each for each in files}
    summary = accounting.summary(course_results, sheet.skipped, one_section=True)
    for line in (*summary, *sheet.notes):
        print(line, file=sys.stderr)
    output.warn(sheet.warnings)
    if not export.platform:
        output.warn([_not_importable()])
    # The records come first, so that no import file has a value that they lack.
    for each in course_results:
        written_cells.save(each.folder, written[each.lab.id])
        checkoff_column.save(each)
    for column in columns:
        output.warn(column.save())
    _remove_superseded(args, course_results, out, list(targets))
    output.refresh(fresh, out, warnings)
    for target, file in targets.items():
        grades = counted(file.grades, "grade")
        students = counted(file.students, "student")
        count = f"{grades} for {students}" if file.grades else "0 grades to change"
        output.write_table(target, folders[file.lab], fresh, file.text, count)
    if args.to != "-" and export.platform:
        for line in _next_steps(platform, columns, list(targets)):
            print(line)
    return fresh


def _not_importable() -> str:
    *names, last = (each.name for each in registry.PLATFORMS if each.header)
    return (
        f"this roster is not a gradebook from {', '.join(names)} or {last} with column "
        "titles in English, so they cannot import the result"
    )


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


def _next_steps(
    platform: Platform, columns: Sequence[LabColumn], targets: Sequence[Path]
) -> Iterator[str]:
    has_changes = any(column.changed for column in columns)
    with_reports = [
        column.lab_results
        for column in columns
        if offered_reports.offer(column.lab_results.folder) or has_changes
    ]
    for column in columns:
        yield from column.review()
    for target in targets if has_changes else ():
        step = platform.import_step.format(file=upload_name(target))
        yield f"In {platform.name}, {step}."
    if not has_changes:
        yield f"In {platform.name}, there is nothing to import."
    yield from attention.feedback_instructions(with_reports)
    for column in columns:
        yield from column.follow_up(bool(with_reports))
