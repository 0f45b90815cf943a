"""The collect command, which writes the gradebook or a platform's import file."""

from __future__ import annotations

import argparse
import sys
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import chain
from pathlib import Path

from grader.cli import arguments, class_setup, output, stored_options
from grader.common.errors import GraderError
from grader.common.students import Platform, describe
from grader.common.text import counted, format_names
from grader.exports import (
    accounting,
    checkoff_column,
    freshness,
    gradebook,
    import_file,
    own_files,
    written_cells,
)
from grader.exports.freshness import FEEDBACK_ZIP, GRADEBOOK, IMPORT_FILE, Freshness
from grader.report import attention, outdated
from grader.results.settings import StoredOptions
from grader.rosters import roster, roster_check, sections, stored_roster
from grader.rosters.roster_formats import FORMATS
from grader.scores import class_results, merge
from grader.scores.entries import LabResults
from labs.course.file_url import upload_name
from labs.course.lab import Lab


def collect(args: argparse.Namespace) -> int:
    export = roster.read(Path(args.roster)) if args.roster else None
    if not args.roster and (args.overwrite or args.no_scale or args.keep_scores):
        raise GraderError("--keep-scores, --overwrite and --no-scale require --roster")
    if args.keep_scores and args.overwrite:
        raise GraderError("--keep-scores contradicts --overwrite; remove one of them")
    is_merge = bool(args.add) and not args.roster
    if args.add:
        _merge(args, export)
        args = _replaced(args, add=[])
    if export and export.platform == Platform.MOODLE and not args.lab:
        args = _for_lab_of(export, args)
    out, course_results = arguments.stored(args, export)
    outdated.check_export(course_results, args.mixed_versions, is_merge)
    warnings = output.stale_warnings(args, course_results)
    for finding in attention.findings(course_results, accounted=True):
        print(finding.listing(), file=sys.stderr)
    output.warn(warnings)
    if export:
        fresh = _write_import_file(args, export, out, course_results, warnings)
    else:
        fresh = Freshness(course_results)
        _write_gradebook(args, out, fresh)
        output.update_feedback(fresh)
    output.flag_outdated_files(fresh)
    return 0


def _replaced(args: argparse.Namespace, **changes: object) -> argparse.Namespace:
    return argparse.Namespace(**vars(args) | changes)


def _merge(args: argparse.Namespace, export: roster.Roster | None) -> None:
    """Merges the folders that --add names into the class's results."""
    from grader.checkoffs import folder as checkoffs  # not in the autograder

    targets = arguments.folders(arguments.labs(args), args)
    sources: dict[tuple[Lab, Path], list[Path]] = {}
    for name in args.add:
        found = class_results.with_results([lab for lab, _ in targets], Path(name))
        if not found:
            raise GraderError(
                f"--add {name}: the folder contains no results for the selected labs; "
                "specify a colleague's course folder or --out folder"
            )
        for lab, out in targets:
            if lab in found:
                sources.setdefault((lab, out), []).append(found[lab])
    setups = [class_setup.resolve(lab, out, args) for lab, out in sources]
    arguments.remember(args, setups, export=export)
    for (lab, out), others in sources.items():
        for other in others:
            for line in merge.add(out, other):
                print(line, file=sys.stderr if args.to == "-" else sys.stdout)
            output.warn(checkoffs.merge(out, other, lab.id))
            # The merged marks may use identifiers that only their roster has.
            if not stored_roster.own(out) and (theirs := stored_roster.own(other)):
                stored_roster.save(lab, out, theirs)
            if ours := stored_roster.own(out):
                known = (
                    sections.load(out),
                    [stored_roster.own(other)],
                    sections.load(other),
                )
                sections.save(out, sections.others(ours, filter(None, chain(*known))))


def _for_lab_of(
    worksheet: roster.Roster, args: argparse.Namespace
) -> argparse.Namespace:
    """Returns the arguments, restricted to the lab of a Moodle worksheet."""
    labs = arguments.labs(args)
    out = class_results.folder(args.course, labs, args.out)
    graded = class_results.graded_labs(labs, out, named=False)
    if len(graded) <= 1:
        return args
    lab, folder = roster_check.lab_of_worksheet(worksheet, graded)
    return _replaced(args, lab=[lab.id], out=args.out and str(folder))


def _write(
    args: argparse.Namespace, default: Path, fresh: Freshness, text: str, count: str
) -> Path:
    target = Path(args.to or default)
    if args.to == "-":
        sys.stdout.write(text.removeprefix("\ufeff"))
        return target
    output.write(target, text.encode("utf-8"))
    if target.parent.resolve() == default.parent.resolve():
        fresh.record(default.with_name(target.name))
    print(f"{target}: {count}")
    return target


def _options(args: argparse.Namespace, lab_results: LabResults) -> StoredOptions:
    options = stored_options.in_effect(lab_results.lab, lab_results.folder, args)
    # If the user specifies a title, do not fall back to a stored one.
    return replace(options, column=[args.column]) if args.column else options


def _write_gradebook(args: argparse.Namespace, out: Path, fresh: Freshness) -> None:
    for line in accounting.summary(fresh.course_results, {}):
        print(line, file=sys.stderr)
    rows = class_results.rows(fresh.course_results)
    graded = sum(row.counts for row in rows)
    count = counted(graded, "grade")
    if ungraded := len(rows) - graded:
        count += f"; {counted(ungraded, 'student')} without a grade"
    first, *others = fresh.course_results
    titles = [] if others else _options(args, first).column
    text = gradebook.to_csv(fresh.course_results, titles[0] if titles else None)
    _write(args, out / GRADEBOOK, fresh, text, count)


def _write_import_file(
    args: argparse.Namespace,
    export: roster.Roster,
    out: Path,
    course_results: Sequence[LabResults],
    warnings: Sequence[str],
) -> Freshness:
    """Fills in the export. Also updates the reports, so that they agree with it."""
    choices = import_file.Choices(
        stored={each.lab.id: _options(args, each) for each in course_results},
        has_typed_column=bool(args.column),
        keep_scores=args.keep_scores,
        overwrite=args.overwrite,
        tabs=(args.to or "").lower().endswith(".xls"),
    )
    written = {each.lab.id: written_cells.load(each.folder) for each in course_results}
    course_results = import_file.with_checkoffs_decided(
        export, course_results, choices, written
    )
    fresh = Freshness(course_results)
    filled = import_file.fill(export, course_results, choices, written)
    summary = accounting.summary(course_results, filled.skipped, one_section=True)
    for line in (*summary, *filled.notes):
        print(line, file=sys.stderr)
    output.warn(filled.warnings)
    if export.platform == Platform.MOODLE:
        _warn_about_missing_students(export, course_results[0])
    students = counted(len(export.students), "student")
    count = f"{counted(filled.written, 'grade')} for {students}"
    output.refresh(fresh, out, warnings)
    target = _write(args, out / IMPORT_FILE, fresh, filled.text, count)
    if not args.to and args.course.is_implicit:
        # Scripts for earlier releases, which had no courses, import this file.
        output.write(out / GRADEBOOK, filled.text.encode("utf-8"))
        fresh.record(out / GRADEBOOK)
    for each in course_results:
        written_cells.save(each.folder, written[each.lab.id])
        checkoff_column.save(each)
    if not args.to:
        _remove_superseded_import(course_results, out)
    if args.to != "-" and export.platform in FORMATS:
        for line in _next_steps(export.platform, filled, target, course_results):
            print(line)
    return fresh


def _warn_about_missing_students(export: roster.Roster, results: LabResults) -> None:
    """Moodle carries its group selector over to other assignments, and applies it to
    the download and the worksheet."""
    lab, out = results.lab, results.folder
    if missing := stored_roster.missing_since_previous_lab(lab, out, export):
        names = format_names(sorted(map(describe, missing)), limit=None)
        warning = (
            "these students were on the previous lab's worksheet, but are missing now: "
            f"{names}. Unless they have left, set the group selector to All "
            "participants, and download the submissions and the worksheet again"
        )
        output.warn([warning])


def _remove_superseded_import(course_results: Sequence[LabResults], out: Path) -> None:
    """Once a second lab is graded, Moodle's import files go into the labs' folders.
    The copy in their parent folder would stay outdated for the rest of the term."""
    path = out.parent / IMPORT_FILE
    is_lab_folder = out.name == course_results[0].lab.id
    if is_lab_folder and freshness.recorded(path):
        with suppress(GraderError):  # the file is missing, or was edited
            if own_files.is_moodle_import(roster.read(path)):
                path.unlink()


def _next_steps(
    platform: Platform,
    filled: import_file.Filled,
    target: Path,
    course_results: Sequence[LabResults],
) -> Iterator[str]:
    format_ = FORMATS[platform]
    with_reports = [
        each
        for each in course_results
        if freshness.announce_reports(each.folder / FEEDBACK_ZIP) or filled.changed
    ]
    yield from filled.check.summary(has_upload=bool(filled.changed or with_reports))
    if not filled.changed:
        yield f"In {platform}, there is nothing to import."
    else:
        yield f"In {platform}, {format_.upload.format(file=upload_name(target))}."
        if format_.precautions:
            yield format_.precautions
    yield from attention.feedback_instructions(with_reports)
