"""The smaller commands. Each takes the parsed arguments and returns an exit status."""

import argparse
import os
import sys
from collections.abc import Sequence
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path

from grader import migrations
from grader.cli import arguments, installed
from grader.cli.constants import FAILED
from grader.cli.output import (
    print_problems,
    relative,
    stale_warnings,
    write,
    write_pages,
)
from grader.common import privacy
from grader.common.errors import GraderError
from grader.common.text import counted, format_names, number, one_line
from grader.exports.freshness import LEADERBOARD, Freshness
from grader.exports.gradebook import to_csv
from grader.platforms import registry
from grader.report import outdated
from grader.results import settings
from grader.run.judge_check import check_judges
from grader.scores import class_results
from grader.scores.entries import LabResults
from labs.course.file_url import page_link, page_name


def report(args: argparse.Namespace) -> int:
    out, course_results = arguments.stored(args)
    overview = write_pages(course_results, out, print_problems(args, course_results))
    pages_written = counted(len(class_results.rows(course_results)), "page")
    print(f"{page_name(overview)} and {pages_written} in {out / 'students'}")
    return 0


def similar(args: argparse.Namespace) -> int:
    from grader.report.pages import similar_page
    from grader.similarity.documents import of_earlier_term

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
        for position, group in enumerate(found[0].to_review, 1):
            print(f"Group {position}: {group.size}")
            for pair in group.pairs:
                names_of_pair = (
                    f"{one_line(pair.one.name)} / {one_line(pair.other.name)}"
                )
                print(f"{round(100 * pair.share):6} %  {names_of_pair}")
        page = page_link(each.folder / similar_page.NAME)
        print(f"{counted(len(found[0].to_review), 'group')} to review: {page}")
    write_pages(course_results, out, stale_warnings(args, course_results))
    return 0


def leaderboard(args: argparse.Namespace) -> int:
    from grader.report.pages import leaderboard as boards

    out, course_results = arguments.stored(args)
    fresh = Freshness(course_results)
    if not args.lab:  # default to the labs that have measurements
        ranked = [
            lab_results
            for lab_results in course_results
            if boards.has_measures(lab_results.results)
        ]
        course_results = ranked or course_results
        if len(ranked) == 1:
            out = ranked[0].folder
    rows, omitted = boards.eligible(fresh.course_results)
    if omitted:
        print(f"Not ranked: {format_names(omitted, limit=None)}.", file=sys.stderr)
    found = boards.rank(rows, args.codes)
    if not (found or omitted):
        raise GraderError(
            f"there is nothing to rank: no student in {out} has passed a test that "
            "records a measurement, such as a race"
        )
    for line in boards.text(found):
        print(line)
    target = Path(args.to) if args.to else out / LEADERBOARD
    labs = [lab_results.lab for lab_results in course_results]
    with privacy.public() if args.codes and args.to else nullcontext():
        write(target, boards.page(found, labs, args.codes).encode("utf-8"))
    if not args.to:
        fresh.record(target)
    print(f"\nHTML page: {relative(target.resolve())}")
    return 0


def _export_for_similarity(
    course_results: Sequence[LabResults], target: Path | None
) -> None:
    from grader.similarity import documents
    from grader.similarity import export as layout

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
    from grader.platforms.gradescope import results as gradescope_results

    stored = (settings.load(each.folder).options for each in course_results)
    default = gradescope_results.DEFAULT_HIDDEN
    chosen = {(each and each.hidden_scores) or default for each in stored}
    strictest_first = "after_published", "after_due_date"
    hidden = next((each for each in strictest_first if each in chosen), "visible")
    ungraded = []
    for row in class_results.rows(course_results):
        path = target / row.student.file / "results.json"
        if row.is_final:
            table = gradescope_results.results_json(row, hidden)
            write(path, gradescope_results.dump(table))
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
        from grader.exports import junit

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
            class_results.read_lab(
                args.course, migrations.stored_lab(lab, out), out, registry.PLATFORMS
            )
            for out in folders
        )
        pairs = differences.between(old, new[0]) if new else differences.within(old)
        print(*differences.lines(pairs), sep="\n")
    return 0


def check(args: argparse.Namespace) -> int:
    failed = not args.lab and bool(arguments.skipped_labs(args.course))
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
