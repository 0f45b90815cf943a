"""The collect command, which writes the gradebook or a platform's import file."""

import argparse
import sys
from collections.abc import Sequence
from pathlib import Path

from grader.cli import arguments, class_setup, import_files, output, stored_options
from grader.common.errors import GraderError
from grader.common.text import counted
from grader.decisions import confirmations
from grader.exports import accounting, gradebook
from grader.exports.freshness import GRADEBOOK, Freshness
from grader.platforms import registry
from grader.report import attention, outdated
from grader.rosters import departures, sections, stored_roster
from grader.rosters.roster import Roster
from grader.scores import class_results, merge
from grader.scores.entries import LabResults
from labs.course.lab import Lab


def collect(args: argparse.Namespace) -> int:
    export = arguments.given_roster(args)
    if not args.roster and (args.overwrite or args.no_scale or args.keep_scores):
        raise GraderError("--keep-scores, --overwrite and --no-scale require --roster")
    if args.keep_scores and args.overwrite:
        raise GraderError("--keep-scores contradicts --overwrite; remove one of them")
    is_merge = bool(args.add) and not args.roster
    if args.add:
        _merge(args, export)
        args = _replaced(args, add=[])
    if export and export.format.only_column and not args.lab:
        args = _for_lab_of(export, args)
    out, course_results = arguments.stored(args, export)
    if args.confirm_score or args.left:
        _confirm(args, course_results)
        course_results = arguments.read(
            args, [(r.lab, r.folder) for r in course_results]
        )
    outdated.check_export(course_results, args.mixed_versions, is_merge)
    warnings = output.stale_warnings(args, course_results)
    for finding in attention.findings(course_results, accounted=True):
        print(finding.listing(), file=sys.stderr)
    output.warn(warnings)
    if export:
        fresh = import_files.write(args, export, out, course_results, warnings)
    else:
        fresh = Freshness(course_results)
        _write_gradebook(args, out, fresh)
        output.update_feedback(fresh)
    output.flag_outdated_files(fresh)
    return 0


def _replaced(args: argparse.Namespace, **changes: object) -> argparse.Namespace:
    return argparse.Namespace(**vars(args) | changes)


def _merge(args: argparse.Namespace, export: Roster | None) -> None:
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
            _merge_rosters(lab, out, other)


def _merge_rosters(lab: Lab, out: Path, other: Path) -> None:
    """The merged marks may use identifiers that only the colleague's roster has."""
    formats = registry.PLATFORMS
    theirs = stored_roster.own(other, formats)
    if theirs and not stored_roster.own(out, formats):
        stored_roster.save(lab, out, theirs, formats)
    if ours := stored_roster.own(out, formats):
        known = *sections.load(out, formats), theirs, *sections.load(other, formats)
        sections.save(out, sections.others(ours, filter(None, known)))


def _for_lab_of(export: Roster, args: argparse.Namespace) -> argparse.Namespace:
    """Returns the arguments, restricted to the lab that an export is for."""
    labs = arguments.labs(args)
    out = class_results.folder(args.course, labs, args.out)
    graded = class_results.graded_labs(labs, out, named=False)
    found = len(graded) > 1 and registry.of_roster(export).lab_of(export, graded)
    if not found:
        return args
    lab, folder = found
    return _replaced(args, lab=[lab.id], out=args.out and str(folder))


def _confirm(args: argparse.Namespace, course_results: Sequence[LabResults]) -> None:
    """Stores the confirmations from --confirm-score and --left."""
    rows = class_results.named(
        class_results.everybody(course_results), args.confirm_score
    )
    for row in rows:
        if not any(e.result and e.result.out_of_time for e in row.entries):
            raise GraderError(
                f"--confirm-score: the tests of {row.name} did not run out of time, so "
                "remove that option"
            )
        if sum(entry.is_cut_short for entry in row.entries) > 1:
            raise GraderError(
                f"--confirm-score: {row.name} ran out of time in several labs; select "
                "one with --lab"
            )
    for index, each in enumerate(course_results):
        departures.confirm(each.folder, each.roster, args.left)
        results = (row.entries[index].result for row in rows)
        scores = (confirmations.of_score(r) for r in results if r and r.out_of_time)
        confirmations.update(each.folder, added=scores)


def _write_gradebook(args: argparse.Namespace, out: Path, fresh: Freshness) -> None:
    for line in accounting.summary(fresh.course_results, {}):
        print(line, file=sys.stderr)
    rows = class_results.rows(fresh.course_results)
    graded = sum(row.is_final for row in rows)
    count = counted(graded, "grade")
    if ungraded := len(rows) - graded:
        count += f"; {counted(ungraded, 'student')} without a grade"
    first, *others = fresh.course_results
    titles = stored_options.for_export(first.lab, first.folder, args).column
    text = gradebook.to_csv(
        fresh.course_results, titles[0] if titles and not others else None
    )
    output.write_table(Path(args.to or out / GRADEBOOK), out, fresh, text, count)
