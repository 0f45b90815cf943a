"""The smaller commands. Each takes the parsed arguments and returns an exit status."""

from __future__ import annotations

import argparse
import json
import os
import platform
import sys
from dataclasses import replace
from pathlib import Path
from typing import Sequence

from grader.cli import arguments, class_setup, installed
from grader.cli.arguments import FAILED
from grader.cli.class_setup import Setup
from grader.cli.output import (
    print_problems,
    relative,
    stale_warnings,
    write,
    write_pages,
)
from grader.common.errors import GraderError
from grader.common.text import counted, format_names, number, one_line
from grader.report import adjustments, class_results, outdated, waivers
from grader.report.class_results import LabResults
from grader.report.gradebook import to_csv
from grader.results import settings
from grader.run import reference_files, scheduler
from grader.run.judge_check import check_judges
from grader.results.result import read_json, write_shared
from grader.results.score import Scheme
from labs.course.course_file import Course, due_text
from labs.course.file_url import file_url
from labs.course.lab import Lab, lab_of
from labs.course.syllabus import describe_selection

DUE_DATES = ".due-dates.json"  # in the website: the dates that its handouts show


def report(args: argparse.Namespace) -> int:
    out, course_results = arguments.stored(args)
    overview = write_pages(course_results, out, print_problems(args, course_results))
    pages_written = counted(len(class_results.rows(course_results)), "page")
    print(f"{overview} and {pages_written} in {out / 'students'}")
    return 0


def similar(args: argparse.Namespace) -> int:
    from grader.report.pages import similar_page
    from grader.report.similarity.documents import of_earlier_term

    out, course_results = arguments.stored(args)
    rows, terms = class_results.rows(course_results), list(map(Path, args.earlier))
    for index, each in enumerate(course_results):
        for term in terms:
            if class_results.locate(each.lab, term).resolve() == each.folder.resolve():
                raise GraderError(
                    f"--earlier {term} is this class; specify another results folder"
                )
            of_earlier_term(each.lab, term)  # reports a folder without submissions
        if terms or args.no_earlier:
            names = [os.path.relpath(t.resolve(), each.folder.resolve()) for t in terms]
            old = settings.load(each.folder)
            for name in sorted(set(old.earlier_terms) - set(names)):
                print(f"No longer comparing with {(each.folder / name).resolve()}.")
            settings.save(each.folder, replace(old, earlier_terms=names))
        found = similar_page.write(each, rows, index, out)
        if not found:
            print(f"{each.lab.label} has no stored submissions; grade its download.")
            continue
        for pair in found[0].to_review:
            names_of_pair = one_line(f"{pair.one.name} / {pair.other.name}")
            print(f"{round(100 * pair.share):4} %  {names_of_pair}")
        page = file_url(each.folder / similar_page.NAME)
        print(f"{counted(len(found[0].to_review), 'pair')} to review: {page}")
    write_pages(course_results, out, stale_warnings(args, course_results))
    return 0


def leaderboard(args: argparse.Namespace) -> int:
    from grader.report.pages import leaderboard as boards

    out, course_results = arguments.stored(args)
    if not args.lab:  # default to the labs that have measurements
        ranked = [
            lab_results
            for lab_results in course_results
            if boards.has_measures(lab_results.results)
        ]
        course_results = ranked or course_results
        if len(ranked) == 1:
            out = ranked[0].folder
    found = boards.rank(class_results.rows(course_results), args.codes)
    if not found:
        raise GraderError(
            f"there is nothing to rank: no student in {out} has passed a test that "
            "records a measurement, such as a race"
        )
    for line in boards.text(found):
        print(line)
    target = Path(args.to) if args.to else out / "leaderboard.html"
    write(
        target,
        boards.page(
            found,
            class_results.label([lab_results.lab for lab_results in course_results]),
        ).encode("utf-8"),
    )
    print(f"\nHTML page: {relative(target.resolve())}")
    return 0


def _export_for_similarity(
    course_results: Sequence[LabResults], target: Path | None
) -> None:
    from grader.report.similarity import documents
    from grader.report.similarity import export as layout

    each = arguments.one_lab(course_results, "export similarity")
    rows, target = (
        class_results.rows(course_results),
        target or each.folder / "similarity",
    )
    found, missing = documents.of_class(each.lab, each.folder, rows)
    layout.write(each.lab, found, target)
    if missing:
        print(
            f"Skipped, because their files are not stored: {format_names(missing)}. "
            "Grade the download again to store them."
        )
    print(f"{target}: {counted(len(found), 'submission')} and the starter")


def _export_for_gradescope(course_results: Sequence[LabResults], target: Path) -> None:
    from grader.report import gradescope_results

    ungraded = []
    for row in class_results.rows(course_results):
        path = target / row.student.file / "results.json"
        if row.counts:
            write(path, gradescope_results.dump(gradescope_results.results_json(row)))
        else:
            path.unlink(missing_ok=True)  # an earlier export may have had a grade
            ungraded.append(row.name)
    if ungraded:
        students = counted(len(ungraded), "student")
        print(f"Skipped {students} without a grade: {format_names(ungraded)}")
    print(target)


def export(args: argparse.Namespace) -> int:
    if args.format == "similarity" and (args.zero_refused or args.mixed_versions):
        raise GraderError(
            "--zero-refused and --mixed-versions require a format with grades"
        )
    out, course_results = arguments.stored(args)
    target = Path(args.to) if args.to else None
    if args.format == "similarity":
        _export_for_similarity(course_results, target)
        return 0
    outdated.check_export(course_results, args.mixed_versions)
    print_problems(args, course_results)
    if args.format == "csv":
        target = target or out / "gradebook.csv"
        data = to_csv(course_results).encode("utf-8")
    elif args.format == "junit":
        from grader.report import junit

        target = target or out / "junit.xml"
        data = junit.to_xml(class_results.rows(course_results))
    else:
        _export_for_gradescope(course_results, target or out / "gradescope")
        return 0
    if args.to == "-":
        print(data.decode("utf-8"), end="")
        return 0
    write(target, data)
    print(target)
    return 0


def diff(args: argparse.Namespace) -> int:
    from grader.report import diff as differences

    if args.track or args.parts:
        raise GraderError("diff compares stored results; omit --track and --parts")
    if args.folders[2:]:
        raise GraderError(
            "diff takes one results folder (to compare previous and current grades) or "
            "two"
        )
    labs = arguments.labs(args)
    paths = [Path(f) for f in args.folders] or [
        class_results.folder(args.course, labs, args.out)
    ]
    for lab, _ in class_results.graded_labs(labs, paths[0], named=bool(args.lab)):
        if len(labs) > 1:
            print(lab.label)
        folders = [class_results.results_folder(labs, lab, path) for path in paths]
        old, *new = (
            class_results.read_lab(args.course, class_setup.stored_lab(lab, out), out)
            for out in folders
        )
        pairs = differences.between(old, new[0]) if new else differences.within(old)
        print(*differences.lines(pairs), sep="\n")
    return 0


def check(args: argparse.Namespace) -> int:
    failed = False
    installed.build(args.course, arguments.labs(args), arguments.options(args))
    for lab in arguments.labs(args):
        problems, omitted = check_judges(lab, arguments.options(args).judges)
        for message in (*problems, *omitted):
            print(message)
        if problems or (omitted and args.strict):
            failed = True
            continue
        print(
            f"{lab.label}: lab.toml and the judges agree: "
            f"{len(lab.of('public'))} public and {len(lab.of('hidden'))} hidden tests, "
            f"each counted once, {number(lab.points)} points"
        )
    return FAILED if failed else 0


def examples(args: argparse.Namespace) -> int:
    from grader.cli import examples as collection

    count = collection.assemble(
        arguments.labs(args),
        Path(args.folder),
        args.mutants,
        every_attack=args.every_attack,
        attacks=args.attacks,
    )
    print(f"{args.folder}: {count} submissions")
    return 0


def gradescope_run(args: argparse.Namespace) -> int:
    from grader.cli import autograder
    from grader.report import gradescope_results

    labs, options = arguments.labs(args), arguments.options(args)
    folder = Path(args.folder)
    reference_files.check_names(labs, options.with_reference)
    source = autograder.submission(folder)
    entries, changes = [], waivers.requested(labs, args)
    for lab in labs:
        if args.earlier_packages:
            lab = replace(lab, earlier_packages=args.earlier_packages == "yes")
        plan = scheduler.Plan(
            lab=lab,
            submissions=folder,
            out=class_results.results_folder(labs, lab, folder / "grading"),
            options=replace(options, park_after=10_000),
            skip_absent=len(labs) > 1,
            backend=args.backend,
        )
        tally = scheduler.grade(plan, [source])
        result = next(iter(tally.results.values()), None)
        if result is not None and not result.complete:
            raise GraderError(
                f"this submission could not be graded: {result.note}; run the "
                "autograder again. No score was recorded"
            )
        # Score a refused submission as 0, so that the student immediately sees why it
        # was refused.
        shown = result and replace(result, zero=True)
        scheme = Scheme(lab, waivers.updated(lab, {}, changes))
        entries.append(class_results.Entry(scheme, shown))
    gradescope_results.write_results(
        class_results.Row(source.student, tuple(entries)), folder, args.hidden_scores
    )
    return 0


def _hand_out(args: argparse.Namespace) -> list[Setup]:
    """Freezes the selected labs of a course, unless they are frozen already."""
    course, labs = args.course, arguments.labs(args)
    setups = [class_setup.resolve(lab, course.results(lab.id), args) for lab in labs]
    arguments.remember(args, setups)
    for setup in setups:
        adjustments.create(course, setup.out)
    return setups


def _without_course(lab: Lab, args: argparse.Namespace) -> Setup:
    """Returns the lab as a regrade of the default results folder would use it."""
    out = class_results.folder(args.course, [lab], None)
    return class_setup.resolve(lab, out, args, regrades_everybody=True)


def package_gradescope(args: argparse.Namespace) -> int:
    from grader.cli import autograder

    seed = arguments.options(args).seed
    if args.course.is_implicit:
        setups = [_without_course(lab, args) for lab in arguments.labs(args)]
    else:
        setups = _hand_out(args)
    labs = [setup.lab for setup in setups]
    answers = {lab.earlier_packages for lab in labs}
    if len(answers) > 1:
        raise GraderError(
            "these labs treat earlier packages differently; package them separately, "
            "or add --earlier-packages=yes or --earlier-packages=no"
        )
    flags = [f"--earlier-packages={'yes' if a else 'no'}" for a in answers - {None}]
    if args.hidden_scores != "visible":
        flags.append(f"--hidden-scores={args.hidden_scores}")
    changes = waivers.requested(labs, args)
    for lab, setup in zip(labs, setups):
        flags += waivers.flags(waivers.updated(lab, setup.settings.waivers, changes))
        print(lab.label + describe_selection(lab), file=sys.stderr)
    name = "-".join(lab.slug for lab in labs)
    target = Path(args.to or args.course.folder / f"gradescope-{name}.zip")
    build, cross = installed.judges(labs), None
    if platform.machine() != autograder.MACHINE:
        cross = installed.cross_judges(labs, autograder.MACHINE)
    count = autograder.package(
        labs, target, seed=seed, build=build, cross=cross, flags=flags
    )
    print(f"{target}: {count} files; upload it under Configure Autograder")
    return 0


def _release(labs: list[Lab], course: Course, out: Path) -> None:
    """Adds labs to the website, and rebuilds released labs whose due date has moved."""
    due = {lab_id: due_text(date) for lab_id, date in course.due.items()}
    try:
        shown = read_json(out / DUE_DATES) or {}
    except GraderError:
        shown = {}  # every handout with a due date is then rebuilt
    for lab_id in sorted(course.labs.keys() - {lab.id for lab in labs}):
        if (out / f"{lab_id}.html").is_file() and shown.get(lab_id) != due.get(lab_id):
            print(f"Rebuilding {lab_id} too, to update its due date.", flush=True)
            labs.append(class_setup.stored_lab(lab_of(lab_id), course.results(lab_id)))
    installed.packages(labs, out, f"COURSE={course.folder}")
    write_shared(out / DUE_DATES, json.dumps(due).encode())


def handout(args: argparse.Namespace) -> int:
    course = args.course
    out = Path(args.out or course.folder / "handout")
    if not course.is_implicit:
        _release([setup.lab for setup in _hand_out(args)], course, out)
    elif args.update:
        raise GraderError("without a course, handout freezes nothing; omit --update")
    else:
        selection = f"TRACK={args.track or ''}", f"PARTS={args.parts or ''}"
        installed.packages(arguments.labs(args), out, *selection)
    return 0
