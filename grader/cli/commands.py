"""One function per command. Each takes the parsed arguments and returns an exit status.
"""

import argparse
import shlex
import sys
from dataclasses import replace
from pathlib import Path
from typing import Sequence

from grader.cli import installed
from grader.common.errors import GraderError, StoreError
from grader.common.options import Options, chosen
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


def _labs(given: argparse.Namespace) -> list[Lab]:
    if not given.lab:
        return stored_syllabus.apply(all_labs(), given)
    names = [name for word in given.lab for name in word.split(",")]
    found = [load_lab(find_lab(name)) for name in names]
    if len({lab.id for lab in found}) != len(found):
        raise GraderError(f"--lab {','.join(names)}: name each lab once")
    return stored_syllabus.apply(found, given)


def _stored(given: argparse.Namespace) -> tuple[Path, Sequence[class_results.Book]]:
    """Returns the results folder and the stored results of each lab."""
    labs = _labs(given)
    out = class_results.folder(labs, given.out)
    zero = getattr(given, "zero_refused", False)
    return out, class_results.read(labs, out, bool(given.lab), zero)


def _outdated(
    given: argparse.Namespace, out: Path, books: Sequence[class_results.Book]
) -> list[tuple[Outdated, Path]]:
    """Returns the outdated grades and the results folder of each affected lab."""
    options, labs = _options(given), _labs(given)
    found = [(outdated.find(b, options), b.lab) for b in books]
    return [
        (old, class_results.results_folder(labs, lab, out))
        for old, lab in found
        if old.results
    ]


def _warnings(
    given: argparse.Namespace, out: Path, books: Sequence[class_results.Book]
) -> list[str]:
    return [outdated.warning(*each) for each in _outdated(given, out, books)]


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
    results.write_whole(path, data)


def grade(given: argparse.Namespace) -> int:
    if not given.submissions:
        _take_examples(given)
    labs, options = _labs(given), _options(given)
    out = class_results.folder(labs, given.out).resolve()
    if given.jobs < 1:
        raise GraderError(f"--jobs={given.jobs}: at least one job is needed")
    reference_files.check_names(labs, options.with_reference)
    found = find_submissions(Path(given.submissions))
    print(f"Submissions: {found.description}", flush=True)
    sources = filter_by_name(found.sources, given.only)
    part = sharding.parse(given.share) if given.share else None
    if part is not None:
        sources = part.taken(sources)
        if not sources:
            print("There are more shares than submissions: this one is empty.")
            return 0
    installed.build(labs)
    missing = 0
    # for each lab, the students who submitted none of its files
    empty: list[set[str]] = []
    for lab in labs:
        plan = scheduler.Plan(
            lab=lab,
            submissions=Path(given.submissions),
            out=class_results.results_folder(labs, lab, out),
            options=options,
            jobs=given.jobs,
            only_handed_in=len(labs) > 1,
            shared=part is not None,
            pytest_args=tuple(given.pytest_args),
            backend=given.backend,
        )
        tally = scheduler.grade(plan, sources)
        for line in summary(tally, given.zero_refused):
            print(line)
        missing += len(tally.ungraded)
        empty.append(set(tally.absent))
    if part is not None:
        words = ["collect", *class_results.flags(labs, out)]
        print(f"After all shares, run: {shlex.join([*COMMAND, *words])}")
        return FAILED if missing else 0
    more = []
    if names := sorted(set.intersection(*empty)):
        more.append(
            f"{format_names(names)} handed in no file of any lab: there is no grade"
        )
    _write_class(given, labs, out, more)
    return FAILED if missing else 0


def _take_examples(given: argparse.Namespace) -> None:
    """Creates example submissions and updates `args` to grade them.

    Uses a few examples from lab 1 by default, or all examples of the selected labs. The
    results are stored next to the examples to keep them separate from real grades.
    """
    from grader.cli import examples as collection

    folder, few = PRODUCTS / "examples", not given.lab
    given.lab = given.lab or [EXAMPLE]
    given.submissions = folder / "all"
    given.out = given.out or str(folder / "grades")
    collection.assemble(
        _labs(given),
        given.submissions,
        mutants=2 if few else collection.MUTANTS,
        attacks=1 if few else None,
    )


def _write_class(
    given: argparse.Namespace, labs: list[Lab], out: Path, more: Sequence[str] = ()
) -> None:
    """Prints warnings, then writes the gradebook and reports for all stored results."""
    books = class_results.read(labs, out, zero_refused=given.zero_refused)
    warnings = [*more, *student_warnings(books), *_warnings(given, out, books)]
    for warning in warnings:
        print(f"Warning: {warning}")
    if given.no_report:
        return
    from grader.grades.pages import report

    gradebook = out / "gradebook.csv"
    write(gradebook, to_csv(books).encode("utf-8"))
    overview = report.write_all(books, out, warnings)
    print(f"Gradebook: {_near(gradebook)}")
    print(f"Overview: {overview.resolve().as_uri()}")
    print(canvas_instructions(labs, out))


def regrade(given: argparse.Namespace) -> int:
    """Regrades outdated results. Each submission is read from its original location, so
    that an older version never replaces a late submission."""
    labs, options = _labs(given), _options(given)
    out, books = _stored(given)
    if given.jobs < 1:
        raise GraderError(f"--jobs={given.jobs}: at least one job is needed")
    reference_files.check_names(labs, options.with_reference)
    installed.build([book.lab for book in books if book.results])
    missing = 0
    every = _outdated(given, out, books)
    if not every:
        print("No grade is out of date.")
    for old, place in every:
        for folder, files in old.folders.items():
            plan = scheduler.Plan(
                lab=old.lab,
                submissions=folder,
                out=place.resolve(),
                options=replace(options, seed=old.seed),
                jobs=given.jobs,
                backend=given.backend,
            )
            found = find_submissions(folder).sources
            if there := [s for s in found if s.student.file in files]:
                tally = scheduler.grade(plan, there)
                for line in summary(tally, given.zero_refused):
                    print(line)
                missing += len(tally.ungraded)
        for result, newer in old.book.pairs:
            if (
                newer is not None
                and newer.status == Status.REFUSED
                and result in old.results
            ):
                results.keep_refusal(place, result, newer)
    _write_class(given, labs, out)
    lost = any(
        len(old.results) > sum(map(len, old.folders.values())) for old, _ in every
    )
    return FAILED if missing or lost else 0


def _options(given: argparse.Namespace) -> Options:
    """Returns the grading options, with the seed in canonical form."""
    options = chosen(vars(given))
    if options.seed is None:
        return options
    return replace(options, seed=version.normal_seed(options.seed))


def _near(path: Path) -> str:
    here = Path.cwd()
    return str(path.relative_to(here)) if path.is_relative_to(here) else str(path)


def collect(given: argparse.Namespace) -> int:
    labs = _labs(given) if given.add else []
    for folder in given.add:
        number = merge.add(labs, class_results.folder(labs, given.out), Path(folder))
        print(f"{folder}: {counted(number, 'newer result')} taken over")
    out, books = _stored(given)
    if given.column and len(books) > 1:
        raise GraderError("--column names the column of one lab; leave it out")
    said = _warnings(given, out, books)
    if given.roster:
        table = roster.read(Path(given.roster))
        filled = fill(table, books, given.column, given.keep_scores)
        text, said = filled.text, filled.warnings + said
        count = (
            f"{counted(filled.written, 'grade')} for "
            f"{counted(len(table.students), 'student')}"
        )
    else:
        text, said = to_csv(books, given.column), student_warnings(books) + said
        rows = class_results.rows(books)
        graded = sum(row.counts for row in rows)
        count = counted(graded, "grade")
        if left := len(rows) - graded:
            count += f"; an empty cell for {counted(left, 'student')} without one"
    for sentence in said:
        print(f"Warning: {sentence}", file=sys.stderr)
    if given.to == "-":
        sys.stdout.write(text.removeprefix("\ufeff"))
        return 0
    target = Path(given.to) if given.to else out / "gradebook.csv"
    write(target, text.encode("utf-8"))
    print(f"{target}: {count}")
    return 0


def report(given: argparse.Namespace) -> int:
    from grader.grades.pages import report as pages

    out, books = _stored(given)
    overview = pages.write_all(
        books, out, [*student_warnings(books), *_warnings(given, out, books)]
    )
    written = counted(len(class_results.rows(books)), "page")
    print(f"{overview} and {written} in {out / 'students'}")
    return 0


def leaderboard(given: argparse.Namespace) -> int:
    from grader.grades.pages import leaderboard as boards

    out, books = _stored(given)
    if not given.lab:  # default to the lab with a race, if exactly one has measurements
        ranked = [book for book in books if boards.has_measures(book.results)]
        if len(ranked) == 1:
            books = ranked
            out = class_results.results_folder(_labs(given), ranked[0].lab, out)
    found = boards.rank(class_results.rows(books), given.codes)
    if not found:
        raise GraderError(
            f"no student in {out} has passed a test that measures something, such as "
            "a race; there is nothing to rank"
        )
    for line in boards.text(found):
        print(line)
    target = Path(given.to) if given.to else out / "leaderboard.html"
    write(
        target,
        boards.page(found, class_results.label([book.lab for book in books])).encode(
            "utf-8"
        ),
    )
    print(f"\nAs a page: {_near(target.resolve())}")
    return 0


def export(given: argparse.Namespace) -> int:
    out, books = _stored(given)
    target = Path(given.to) if given.to else None
    if given.format == "csv":
        target = target or out / "gradebook.csv"
        data = to_csv(books).encode("utf-8")
    elif given.format == "junit":
        from grader.grades import junit

        target = target or out / "junit.xml"
        data = junit.to_xml(r for book in books for r in book.results)
    else:
        from grader.grades import gradescope_results

        target = target or out / "gradescope"
        rows = class_results.rows(books)
        for row in rows:
            if row.counts:
                write(
                    target / row.student.file / "results.json",
                    gradescope_results.dump(gradescope_results.results_json(row)),
                )
        left = sum(not row.counts for row in rows)
        if left:
            print(f"Left out: {counted(left, 'student')} without a grade")
        print(target)
        return 0
    if given.to == "-":
        print(data.decode("utf-8"), end="")
        return 0
    write(target, data)
    print(target)
    return 0


def diff(given: argparse.Namespace) -> int:
    from grader.grades import diff as differences

    labs = _labs(given)
    places = [Path(f) for f in given.folders] or [class_results.folder(labs, given.out)]
    for lab, _ in class_results.graded_labs(labs, places[0], named=bool(given.lab)):
        if len(labs) > 1:
            print(lab.label)
        folders = [class_results.results_folder(labs, lab, place) for place in places]
        for line in differences.compare(folders):
            print(line)
    return 0


def check(given: argparse.Namespace) -> int:
    failed = False
    installed.build(_labs(given))
    for lab in _labs(given):
        wrong = check_judges(lab, _options(given).judges)
        for sentence in wrong:
            print(sentence)
        if wrong:
            failed = True
            continue
        print(
            f"{lab.label}: lab.toml and the judges agree: "
            f"{len(lab.of('public'))} public and {len(lab.of('hidden'))} hidden tests, "
            f"each counted once, {lab.points:g} points"
        )
    return FAILED if failed else 0


def examples(given: argparse.Namespace) -> int:
    from grader.cli import examples as collection

    count = collection.assemble(
        _labs(given),
        Path(given.folder),
        given.mutants,
        every_attack=given.every_attack,
        attacks=given.attacks,
    )
    print(f"{given.folder}: {count} submissions")
    return 0


def gradescope_run(given: argparse.Namespace) -> int:
    from grader.cli import autograder
    from grader.grades import gradescope_results

    labs, options = _labs(given), _options(given)
    folder = Path(given.folder)
    reference_files.check_names(labs, options.with_reference)
    source = autograder.submission(folder)
    entries = []
    for lab in labs:
        plan = scheduler.Plan(
            lab=lab,
            submissions=folder,
            out=class_results.results_folder(labs, lab, folder / "grading"),
            options=replace(options, park_after=10_000),
            only_handed_in=len(labs) > 1,
            backend=given.backend,
        )
        tally = scheduler.grade(plan, [source])
        result = next(iter(tally.results.values()), None)
        if result is not None and not result.complete:
            raise GraderError(
                f"this submission could not be graded: {result.note}; "
                "run the autograder again. No score was stored"
            )
        # Score a refused submission as 0, so that the student immediately sees why it
        # was refused.
        shown = result and replace(result, zero=True)
        entries.append(class_results.Entry(lab, shown))
    gradescope_results.write_results(
        class_results.Row(source.student, tuple(entries)), folder
    )
    return 0


def package_gradescope(given: argparse.Namespace) -> int:
    from grader.cli import autograder

    labs = _labs(given)
    name = "-".join(lab.slug for lab in labs)
    target = Path(given.to) if given.to else PRODUCTS / f"gradescope-{name}.zip"
    seed = _options(given).seed
    count = autograder.package(labs, target, seed=seed, build=installed.judges(labs))
    print(f"{target}: {count} files; upload it under Configure Autograder")
    return 0


def handout(given: argparse.Namespace) -> int:
    installed.handout(_labs(given), given.out, given.track, given.parts)
    return 0
