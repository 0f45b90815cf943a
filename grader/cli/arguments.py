"""Turns the options that many commands share into labs, folders and stored results."""

import argparse
import sys
from collections.abc import Sequence
from dataclasses import replace
from functools import cache, partial
from itertools import product
from pathlib import Path

from grader import migrations
from grader.cli import class_setup, stored_options
from grader.cli.class_setup import Setup
from grader.common.errors import GraderError
from grader.common.options import Options, parse_options
from grader.common.students import Student
from grader.decisions import waivers
from grader.exports import export_log, own_files, written_cells
from grader.platforms import registry
from grader.results import seeds
from grader.results.statuses import Waiver
from grader.rosters import (
    columns,
    departures,
    roster_check,
    roster_file,
    sections,
    stored_roster,
    teams,
)
from grader.rosters.roster import Roster
from grader.run import reference_files
from grader.scores import class_results, grade_changes, stale_marks
from grader.scores.entries import LabResults
from labs.course.course_file import Course
from labs.course.errors import UserError
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs, find_lab, invalid_labs


def skipped_labs(course: Course) -> dict[str, UserError]:
    """Returns the load error of each invalid lab in the course. A command without --lab
    skips these labs."""
    errors = invalid_labs().items()
    return {lab: error for lab, error in errors if course.assigns(lab)}


@cache  # a command looks up its labs several times
def _warn_of_skipped_lab(lab_id: str, reason: str) -> None:
    print(f"Warning: skipping {lab_id}: {reason}.", file=sys.stderr)


def _default_labs(course: Course) -> list[Lab]:
    found = [lab for lab in all_labs() if course.assigns(lab.id)]
    for lab_id, error in skipped_labs(course).items():
        if not found:
            raise error
        _warn_of_skipped_lab(lab_id, str(error))
    return found


def labs(args: argparse.Namespace) -> list[Lab]:
    """Returns the kit's version of the selected labs."""
    names = [name for word in args.lab or () for name in word.split(",")]
    found = [migrations.load_lab(find_lab(name)) for name in names]
    found = found or _default_labs(args.course)
    if len({lab.id for lab in found}) != len(found):
        raise GraderError(f"--lab {','.join(names)}: each lab may be listed only once")
    return found


def folders(
    selected: Sequence[Lab], args: argparse.Namespace
) -> list[tuple[Lab, Path]]:
    """Returns each lab with its results folder."""
    out = class_results.folder(args.course, selected, args.out)
    return [(lab, class_results.results_folder(selected, lab, out)) for lab in selected]


def options(args: argparse.Namespace) -> Options:
    """Returns the grading options, with the seed in canonical form."""
    if getattr(args, "jobs", 1) < 1:
        raise GraderError(f"--jobs={args.jobs}: the value must be at least 1")
    parsed = parse_options(vars(args))
    if parsed.seed is None:
        return parsed
    return replace(parsed, seed=seeds.normalize(parsed.seed))


def lab_options(args: argparse.Namespace, lab: Lab, out: Path) -> Options:
    """Returns the grading options, including those that are stored in `out`."""
    return stored_options.in_effect(lab, out, args).applied_to(options(args))


def given_roster(args: argparse.Namespace) -> Roster | None:
    """Reads the file that was passed to --roster, if any."""
    if not args.roster:
        return None
    return roster_file.read(Path(args.roster), registry.PLATFORMS)


def _titles_of_other_sections(setup: Setup, export: Roster | None) -> list[str]:
    """Returns the stored column titles that a new --column does not replace."""
    titles, formats = setup.options.column, registry.PLATFORMS
    if export is None:
        return titles if sections.load(setup.out, formats) else []
    if not sections.others(export, stored_roster.own_sections(setup.out, formats)):
        return []
    find = partial(columns.find_named, export.header, setup.lab)
    return [title for title in titles if find(title) is None]


def _check_column(
    args: argparse.Namespace, setup: Setup, export: Roster | None
) -> None:
    if export and not export.format.only_column:
        columns.check_typed(export.header, setup.lab, args.column)
    is_new = args.column not in setup.options.column
    has_checkoff = setup.lab.id in args.course.checkoff_points
    if is_new and has_checkoff and columns.is_checkoff(args.column):
        setup.notices.append(
            f"the title {args.column!r} suggests a check-off, but this column will get "
            "the lab's grades."
        )


def _update_settings(
    args: argparse.Namespace, setups: Sequence[Setup], export: Roster | None
) -> None:
    """Applies the waivers and stored options on the command line. Saves nothing."""
    if vars(args).get("column") and len(setups) > 1:
        raise GraderError("--column requires a single lab; select one with --lab")
    if vars(args).get("individual_grades") and len(setups) > 1:
        raise GraderError(
            "--individual-grades requires a single lab; select one with --lab"
        )
    selected = [setup.lab for setup in setups]
    if files := options(args).with_reference:
        reference_files.check_names(selected + labs(args), files)
    changes = waivers.requested(selected, args)
    for setup in setups:
        before, kept = replace(setup.settings), setup.options
        if vars(args).get("column"):
            _check_column(args, setup, export)
            kept = replace(kept, column=_titles_of_other_sections(setup, export))
        if named := sorted(changes.keys() & setup.lab.by_name.keys()):
            old = setup.settings.waivers
            setup.settings.waivers = dict(waivers.updated(setup.lab, old, changes))
            setup.notices += [
                f"{name} is now {changes[name] or 'restored'} for everybody."
                for name in named
            ]
            if Waiver.DROPPED in map(changes.get, named):
                setup.notices.append(waivers.DROP_WARNING)
        # The test command changes no grade, so its options apply only once.
        if args.command != "test" and not setup.is_read_only:
            new = stored_options.updated(kept, setup.lab, args)
            setup.notices += stored_options.changes(setup.options, new)
            setup.settings.options = new
        reminders = stored_options.reminders(before, setup.settings)
        for line in reminders if args.command != "sync" else ():  # cron must stay quiet
            print(f"{setup.lab.id}: {line}", file=sys.stderr)


def remember(
    args: argparse.Namespace,
    setups: Sequence[Setup],
    submitters: Sequence[Student] = (),
    export: Roster | None = None,
) -> None:
    """Saves the roster and the choices from the command line in the labs' folders.
    `export` is the file passed to --roster, if the caller has already read it."""
    given, platforms = export or given_roster(args), registry.PLATFORMS
    if given is not None:
        own_files.check(Path(args.roster), given, [each.lab for each in setups])
        for setup, platform in product(setups, platforms):
            platform.check_roster(given, setup.lab, setup.out, submitters)
    if given is not None and not given.students:
        raise GraderError(
            f"the roster {args.roster} lists no students; export it again"
        )
    if given is not None and given.format.only_column and len(setups) > 1:
        # One assignment may cover several labs, but the user must list them.
        if not args.lab or args.command == "collect":
            raise GraderError(
                f"a {given.platform} {given.format.export_noun} is for one assignment; "
                "select its lab with --lab"
            )
    if given is not None and not args.same_class:
        targets = [(each.lab, each.out) for each in setups]
        roster_check.check(given, targets, submitters, platforms)
    if given is not None and args.command == "collect":
        for setup in setups:
            export_log.check(Path(args.roster), given, setup.lab, setup.out)
    if submitters and not args.same_class:
        for setup in setups:
            roster_check.check_download(
                setup.lab, setup.out, submitters, given, platforms
            )
    if args.same_class and given is None and args.command not in ("grade", "sync"):
        raise GraderError("--same-class requires --roster")
    if args.new_teams and (given is None or len(setups) > 1):
        raise GraderError("--new-teams requires --roster, and one lab named with --lab")
    _update_settings(args, setups, export)
    grades = args.command in ("grade", "regrade", "sync")
    for setup in setups:
        if grades and not setup.lab.has_current_rules:
            continue  # another release must still be able to grade a skipped lab
        migrations.convert_records(setup.out)
        migrations.record_checkoff_column(
            args.course, setup.out, written_cells.last_grades
        )
        # Record the grades and marks before anything that they depend on changes.
        if setup.notices or grades or args.add or args.new_teams:
            grade_changes.ensure_snapshot(
                args.course, setup.stored_lab, setup.out, platforms
            )
            stale_marks.record_folder(
                args.course, setup.stored_lab, setup.out, platforms
            )
        if given is not None:
            written_cells.follow_roster(setup.out, given, platforms)
            setup.notices += stored_roster.save(
                setup.lab, setup.out, given, platforms, args.new_teams, args.same_class
            )
            export_log.record(Path(args.roster), given, setup.lab, setup.out)
            departures.forget_returned(setup.lab, setup.out, given)
        if args.new_teams:
            roster = stored_roster.load(setup.lab, setup.out, platforms)
            teams.replace_recorded(roster, setup.out)
        setup.save()


def graded(args: argparse.Namespace) -> list[tuple[Lab, Path]]:
    """Returns the kit's version of each lab to read, with its results folder."""
    selected = labs(args)
    out = class_results.folder(args.course, selected, args.out)
    return class_results.graded_labs(selected, out, bool(args.lab))


def stored(
    args: argparse.Namespace, export: Roster | None = None
) -> tuple[Path, Sequence[LabResults]]:
    """Returns the output folder and the stored results of each lab."""
    out = class_results.folder(args.course, labs(args), args.out)
    setups = [class_setup.resolve(lab, path, args) for lab, path in graded(args)]
    if all((setup.out / "results").is_dir() for setup in setups):
        remember(args, setups, export=export)
    return out, read(args, [(setup.lab, setup.out) for setup in setups])


def _read_lab(args: argparse.Namespace, lab: Lab, out: Path) -> LabResults:
    found = class_results.read_lab(
        args.course, lab, out, registry.PLATFORMS, args.zero_refused
    )
    if args.command not in ("grade", "regrade") or found.roster is None:
        return found
    old = found.roster.added if args.roster else found.roster.students
    return replace(found, old_rows=frozenset(old))


def read(
    args: argparse.Namespace, targets: Sequence[tuple[Lab, Path]]
) -> Sequence[LabResults]:
    """Reads the results, links each new mark to the work that was marked, and reports
    any changed grades."""
    found = class_results.CourseResults(_read_lab(args, *each) for each in targets)
    confirmed = class_results.named(found.everybody, args.confirm_marks)
    for index, lab_results in enumerate(found):
        entries = [(row, row.entries[index]) for row in found.everybody]
        stale_marks.record(lab_results, entries, {r.student.file for r in confirmed})
    found = stale_marks.withhold(found)
    for index, lab_results in enumerate(found):
        entries = [(row, row.entries[index]) for row in found.everybody]
        for line in grade_changes.update(lab_results, entries):
            print(line, file=sys.stderr)
    return found


def one_lab(course_results: Sequence[LabResults], what: str) -> LabResults:
    if len(course_results) > 1:
        raise GraderError(f"{what} requires a single lab; select one with --lab")
    return course_results[0]
