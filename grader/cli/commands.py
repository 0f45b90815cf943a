"""One function per command. Each takes the parsed arguments and returns an exit status.
"""

import argparse
import platform
import shlex
import sys
from dataclasses import replace
from pathlib import Path
from typing import Sequence

from grader.cli import installed
from grader.common.errors import GraderError, StoreError
from grader.common.options import Options, parse_options
from grader.common.paths import COMMAND, PRODUCTS
from grader.common.text import counted
from grader.grades import class_results, merge, outdated, roster, stored_syllabus
from grader.grades.gradebook import (
    canvas_instructions,
    fill,
    format_names,
    student_warnings,
    to_csv,
)
from grader.grades.outdated import Outdated
from grader.grading import reference_files, scheduler, sharding
from grader.grading.judge_check import check_judges
from grader.grading.progress import summary
from grader.intake.find_submissions import filter_by_name, find_submissions
from grader.results import result as results
from grader.results import version
from grader.results.statuses import Status
from labs.course.lab import Lab, all_labs, find_lab, load_lab

FAILED = 1  # exit status
EXAMPLE = "lab1"  # the lab whose examples are graded if no folder is given


def _labs(args: argparse.Namespace) -> list[Lab]:
    if not args.lab:
        return stored_syllabus.apply(all_labs(), args)
    names = [name for word in args.lab for name in word.split(",")]
    found = [load_lab(find_lab(name)) for name in names]
    if len({lab.id for lab in found}) != len(found):
        raise GraderError(f"--lab {','.join(names)}: each lab may be listed only once")
    return stored_syllabus.apply(found, args)


def _stored(
    args: argparse.Namespace,
) -> tuple[Path, Sequence[class_results.LabResults]]:
    """Returns the results folder and the stored results of each lab."""
    labs = _labs(args)
    out = class_results.folder(labs, args.out)
    zero = getattr(args, "zero_refused", False)
    return out, class_results.read(labs, out, bool(args.lab), zero)


def _outdated(
    args: argparse.Namespace,
    out: Path,
    course_results: Sequence[class_results.LabResults],
) -> list[tuple[Outdated, Path]]:
    """Returns an (outdated grades, results folder) pair for each lab that has outdated
    grades."""
    options, labs = _options(args), _labs(args)
    found = [(outdated.find(b, options), b.lab) for b in course_results]
    return [
        (old, class_results.results_folder(labs, lab, out))
        for old, lab in found
        if old.results
    ]


def _warnings(
    args: argparse.Namespace,
    out: Path,
    course_results: Sequence[class_results.LabResults],
) -> list[str]:
    return [outdated.warning(*each) for each in _outdated(args, out, course_results)]


def write(path: Path, data: bytes) -> None:
    """Replaces a file atomically. Pipes and devices such as /dev/null are written in
    place, because a rename by root would replace them."""
    try:
        path.parent.mkdir(parents=True, exist_ok=True)
        if path.exists() and not path.is_file():
            path.write_bytes(data)
            return
    except OSError as error:
        raise StoreError(f"cannot write {path}: {error.strerror}") from None
    results.write_atomically(path, data)


def grade(args: argparse.Namespace) -> int:
    if not args.submissions:
        _use_examples(args)
    labs, options = _labs(args), _options(args)
    out = class_results.folder(labs, args.out).resolve()
    if args.jobs < 1:
        raise GraderError(f"--jobs={args.jobs}: the value must be at least 1")
    reference_files.check_names(labs, options.with_reference)
    found = find_submissions(Path(args.submissions))
    print(f"Submissions: {found.description}", flush=True)
    sources = filter_by_name(found.sources, args.only)
    share = sharding.parse(args.share) if args.share else None
    if share is not None:
        sources = share.select(sources)
        if not sources:
            print("This shard is empty because there are more shards than submissions.")
            return 0
    installed.build(labs)
    missing = 0
    # for each lab, the students who submitted none of its files
    empty: list[set[str]] = []
    for lab in labs:
        plan = scheduler.Plan(
            lab=lab,
            submissions=Path(args.submissions),
            out=class_results.results_folder(labs, lab, out),
            options=options,
            jobs=args.jobs,
            skip_absent=len(labs) > 1,
            shared=share is not None,
            pytest_args=tuple(args.pytest_args),
            backend=args.backend,
        )
        tally = scheduler.grade(plan, sources)
        for line in summary(tally, args.zero_refused):
            print(line)
        missing += len(tally.ungraded)
        empty.append(set(tally.absent))
    if share is not None:
        words = ["collect", *class_results.flags(labs, out)]
        print(f"When all shards have finished, run: {shlex.join([*COMMAND, *words])}")
        return FAILED if missing else 0
    extra_warnings = []
    if names := sorted(set.intersection(*empty)):
        extra_warnings.append(
            f"No grade for {format_names(names)}: no files were submitted for any lab"
        )
    _write_reports(args, labs, out, extra_warnings)
    return FAILED if missing else 0


def _use_examples(args: argparse.Namespace) -> None:
    """Creates example submissions and updates `args` to grade them.

    Uses a few examples from lab 1 by default, or all examples of the selected labs. The
    results are stored next to the examples to keep them separate from real grades.
    """
    from grader.cli import examples as collection

    folder, few = PRODUCTS / "examples", not args.lab
    args.lab = args.lab or [EXAMPLE]
    args.submissions = folder / "all"
    args.out = args.out or str(folder / "grades")
    collection.assemble(
        _labs(args),
        args.submissions,
        mutants=2 if few else collection.MUTANTS,
        attacks=1 if few else None,
    )


def _write_reports(
    args: argparse.Namespace,
    labs: list[Lab],
    out: Path,
    extra_warnings: Sequence[str] = (),
) -> None:
    """Prints warnings, then writes the gradebook and reports for all stored results."""
    course_results = class_results.read(labs, out, zero_refused=args.zero_refused)
    warnings = [
        *extra_warnings,
        *student_warnings(course_results),
        *_warnings(args, out, course_results),
    ]
    for warning in warnings:
        print(f"Warning: {warning}")
    if args.no_report:
        return
    from grader.grades.pages import report

    gradebook = out / "gradebook.csv"
    write(gradebook, to_csv(course_results).encode("utf-8"))
    overview = report.write_all(course_results, out, warnings)
    print(f"Gradebook: {_relative(gradebook)}")
    print(f"Overview: {overview.resolve().as_uri()}")
    print(canvas_instructions(labs, out))


def regrade(args: argparse.Namespace) -> int:
    """Regrades outdated results. Each submission is read from its original location, so
    that an older version never replaces a late submission."""
    labs, options = _labs(args), _options(args)
    out, course_results = _stored(args)
    if args.jobs < 1:
        raise GraderError(f"--jobs={args.jobs}: the value must be at least 1")
    reference_files.check_names(labs, options.with_reference)
    installed.build(
        [lab_results.lab for lab_results in course_results if lab_results.results]
    )
    missing = 0
    outdated_labs = _outdated(args, out, course_results)
    if not outdated_labs:
        print("All grades are up to date.")
    for old, path in outdated_labs:
        for folder, files in old.folders.items():
            plan = scheduler.Plan(
                lab=old.lab,
                submissions=folder,
                out=path.resolve(),
                options=replace(options, seed=old.seed),
                jobs=args.jobs,
                backend=args.backend,
            )
            found = find_submissions(folder).sources
            if sources := [s for s in found if s.student.file in files]:
                tally = scheduler.grade(plan, sources)
                for line in summary(tally, args.zero_refused):
                    print(line)
                missing += len(tally.ungraded)
        for result, newer in old.lab_results.pairs:
            if (
                newer is not None
                and newer.status == Status.REFUSED
                and result in old.results
            ):
                results.keep_refusal(path, result, newer)
    _write_reports(args, labs, out)
    missing_sources = any(
        len(old.results) > sum(map(len, old.folders.values()))
        for old, _ in outdated_labs
    )
    return FAILED if missing or missing_sources else 0


def _options(args: argparse.Namespace) -> Options:
    """Returns the grading options, with the seed in canonical form."""
    options = parse_options(vars(args))
    if options.seed is None:
        return options
    return replace(options, seed=version.normalize_seed(options.seed))


def _relative(path: Path) -> str:
    here = Path.cwd()
    return str(path.relative_to(here)) if path.is_relative_to(here) else str(path)


def collect(args: argparse.Namespace) -> int:
    labs = _labs(args) if args.add else []
    for folder in args.add:
        number = merge.add(labs, class_results.folder(labs, args.out), Path(folder))
        print(f"{folder}: {counted(number, 'newer result')} imported")
    out, course_results = _stored(args)
    if args.column and len(course_results) > 1:
        raise GraderError(
            "--column requires a single lab; select one with --lab or omit --column"
        )
    warnings = _warnings(args, out, course_results)
    if args.roster:
        table = roster.read(Path(args.roster))
        filled = fill(table, course_results, args.column, args.keep_scores)
        text, warnings = filled.text, filled.warnings + warnings
        count = (
            f"{counted(filled.written, 'grade')} for "
            f"{counted(len(table.students), 'student')}"
        )
    else:
        text, warnings = (
            to_csv(course_results, args.column),
            student_warnings(course_results) + warnings,
        )
        rows = class_results.rows(course_results)
        graded = sum(row.counts for row in rows)
        count = counted(graded, "grade")
        if ungraded := len(rows) - graded:
            count += f"; {counted(ungraded, 'ungraded student')} left blank"
    for message in warnings:
        print(f"Warning: {message}", file=sys.stderr)
    if args.to == "-":
        sys.stdout.write(text.removeprefix("\ufeff"))
        return 0
    target = Path(args.to) if args.to else out / "gradebook.csv"
    write(target, text.encode("utf-8"))
    print(f"{target}: {count}")
    return 0


def report(args: argparse.Namespace) -> int:
    from grader.grades.pages import report as pages

    out, course_results = _stored(args)
    overview = pages.write_all(
        course_results,
        out,
        [*student_warnings(course_results), *_warnings(args, out, course_results)],
    )
    pages_written = counted(len(class_results.rows(course_results)), "page")
    print(f"{overview} and {pages_written} in {out / 'students'}")
    return 0


def leaderboard(args: argparse.Namespace) -> int:
    from grader.grades.pages import leaderboard as boards

    out, course_results = _stored(args)
    if not args.lab:  # default to the lab with a race, if exactly one has measurements
        ranked = [
            lab_results
            for lab_results in course_results
            if boards.has_measures(lab_results.results)
        ]
        if len(ranked) == 1:
            course_results = ranked
            out = class_results.results_folder(_labs(args), ranked[0].lab, out)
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
    print(f"\nHTML page: {_relative(target.resolve())}")
    return 0


def export(args: argparse.Namespace) -> int:
    out, course_results = _stored(args)
    target = Path(args.to) if args.to else None
    if args.format == "csv":
        target = target or out / "gradebook.csv"
        data = to_csv(course_results).encode("utf-8")
    elif args.format == "junit":
        from grader.grades import junit

        target = target or out / "junit.xml"
        data = junit.to_xml(
            r for lab_results in course_results for r in lab_results.results
        )
    else:
        from grader.grades import gradescope_results

        target = target or out / "gradescope"
        rows = class_results.rows(course_results)
        for row in rows:
            if row.counts:
                write(
                    target / row.student.file / "results.json",
                    gradescope_results.dump(gradescope_results.results_json(row)),
                )
        ungraded = sum(not row.counts for row in rows)
        if ungraded:
            print(f"Skipped {counted(ungraded, 'student')} without a grade")
        print(target)
        return 0
    if args.to == "-":
        print(data.decode("utf-8"), end="")
        return 0
    write(target, data)
    print(target)
    return 0


def diff(args: argparse.Namespace) -> int:
    from grader.grades import diff as differences

    labs = _labs(args)
    paths = [Path(f) for f in args.folders] or [class_results.folder(labs, args.out)]
    for lab, _ in class_results.graded_labs(labs, paths[0], named=bool(args.lab)):
        if len(labs) > 1:
            print(lab.label)
        folders = [class_results.results_folder(labs, lab, path) for path in paths]
        for line in differences.compare(folders):
            print(line)
    return 0


def check(args: argparse.Namespace) -> int:
    failed = False
    installed.build(_labs(args))
    for lab in _labs(args):
        problems = check_judges(lab, _options(args).judges)
        for message in problems:
            print(message)
        if problems:
            failed = True
            continue
        print(
            f"{lab.label}: lab.toml and the judges agree: "
            f"{len(lab.of('public'))} public and {len(lab.of('hidden'))} hidden tests, "
            f"each counted once, {lab.points:g} points"
        )
    return FAILED if failed else 0


def examples(args: argparse.Namespace) -> int:
    from grader.cli import examples as collection

    count = collection.assemble(
        _labs(args),
        Path(args.folder),
        args.mutants,
        every_attack=args.every_attack,
        attacks=args.attacks,
    )
    print(f"{args.folder}: {count} submissions")
    return 0


def gradescope_run(args: argparse.Namespace) -> int:
    from grader.cli import autograder
    from grader.grades import gradescope_results

    labs, options = _labs(args), _options(args)
    folder = Path(args.folder)
    reference_files.check_names(labs, options.with_reference)
    source = autograder.submission(folder)
    entries = []
    for lab in labs:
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
        entries.append(class_results.Entry(lab, shown))
    gradescope_results.write_results(
        class_results.Row(source.student, tuple(entries)), folder
    )
    return 0


def package_gradescope(args: argparse.Namespace) -> int:
    from grader.cli import autograder

    labs = _labs(args)
    name = "-".join(lab.slug for lab in labs)
    target = Path(args.to) if args.to else PRODUCTS / f"gradescope-{name}.zip"
    seed = _options(args).seed
    build, cross = installed.judges(labs), None
    if platform.machine() != autograder.MACHINE:
        cross = installed.cross_judges(labs, autograder.MACHINE)
    count = autograder.package(labs, target, seed=seed, build=build, cross=cross)
    print(f"{target}: {count} files; upload it under Configure Autograder")
    return 0


def handout(args: argparse.Namespace) -> int:
    installed.handout(_labs(args), args.out, args.track, args.parts)
    return 0
