"""Writes the files and prints the warnings that several commands have in common."""

import argparse
import sys
from collections.abc import Collection, Sequence
from pathlib import Path
from statistics import mean

from grader.cli import arguments, gradescope, handout
from grader.common.errors import GraderError, StoreError
from grader.common.text import number
from grader.decisions import adjustments, stray_files
from grader.exports import checkoff_advice, gradebook
from grader.exports.freshness import (
    FEEDBACK_ZIP,
    GRADEBOOK,
    IMPORT_FILE,
    LEADERBOARD,
    REPORTS,
    Freshness,
    recorded,
)
from grader.report import attention, outdated
from grader.results.result import write_atomically
from grader.scores import class_results
from grader.scores.class_results import CourseResults
from grader.scores.entries import LabResults
from labs.course.file_url import page_link
from labs.course.lab import Lab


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
    write_atomically(path, data)


def write_table(
    target: Path, folder: Path, fresh: Freshness, text: str, count: str
) -> None:
    """Writes a gradebook or an import file, whose default place is `folder`. The path
    "-" means standard output."""
    if target == Path("-"):
        sys.stdout.write(text.removeprefix("\ufeff"))
        return
    write(target, text.encode("utf-8"))
    if target.parent.resolve() == folder.resolve():
        fresh.record(folder / target.name)
    print(f"{target}: {count}")


def relative(path: Path) -> str:
    here = Path.cwd()
    return str(path.relative_to(here)) if path.is_relative_to(here) else str(path)


def find_outdated(
    args: argparse.Namespace, course_results: Sequence[LabResults]
) -> list[outdated.Outdated]:
    return [
        outdated.find(each, arguments.lab_options(args, each.lab, each.folder))
        for each in course_results
    ]


def stale_warnings(
    args: argparse.Namespace, course_results: Sequence[LabResults]
) -> list[str]:
    """Returns warnings about unfinished runs, unused input and outdated results. If a
    lab should not be regraded, a note is printed instead."""
    warnings = attention.unfinished_warnings(course_results)
    for old in find_outdated(args, course_results):
        if (note := outdated.note(old, args.command)) is not None:
            print(note, end="\n" if note else "", file=sys.stderr)
        elif old.results:
            warnings.append(outdated.warning(old, old.lab_results.folder))
    warnings += attention.deadline_warnings(course_results)
    for each in course_results:
        warnings += checkoff_advice.mark_warnings(each)
    warnings += handout.warnings(args.course) + gradescope.warnings(args.course)
    warnings += stray_files.warnings(
        args.course, [each.folder for each in course_results]
    )
    if any((each.folder / "checkoffs").is_dir() for each in course_results):
        from grader.checkoffs import records  # not in the autograder

        warnings += records.outdated_warnings(course_results)
    return warnings


def warn(warnings: Sequence[str]) -> None:
    for message in warnings:
        print(f"Warning: {message}", file=sys.stderr)


def print_problems(
    args: argparse.Namespace, course_results: Sequence[LabResults]
) -> list[str]:
    """Prints the warnings and any findings that need action. Returns the warnings."""
    for finding in attention.findings(course_results):
        if finding.needs_action:
            print(finding.text, file=sys.stderr)
    warnings = stale_warnings(args, course_results)
    warn(warnings)
    return warnings


def flag_outdated_files(fresh: Freshness, ignored: Collection[str] = ()) -> None:
    """Warns about outdated files, and removes any withheld reports from them."""
    stale = fresh.outdated()
    for path in (each for each in stale if each.name == REPORTS):
        from grader.report.pages import report  # not part of the autograder

        report.write_notices(fresh.labs_of(path), path)
    labs = {each.folder: f" --lab {each.lab.id}" for each in fresh.course_results}
    commands = {
        GRADEBOOK: "collect",
        IMPORT_FILE: "collect --roster EXPORT",
        LEADERBOARD: "leaderboard [--codes]",
    }
    files = [
        f"{relative(p)} ({commands.get(p.name, 'report')}{labs.get(p.parent, '')})"
        for p in stale
        if p.name not in ignored
    ]
    if files:
        advice = "delete them, or run the command in parentheses before you use them"
        warn([f"these files may be out of date; {advice}: {', '.join(files)}"])


def _update_gradebook(
    course_results: Sequence[LabResults], path: Path, fresh: Freshness
) -> None:
    """Keeps a file that collect wrote in another format, until the grades change."""
    if any(each.with_other_points for each in course_results):
        return  # the points have changed, so a regrade is needed
    if (
        not path.is_file()
        or gradebook.is_gradebook(path.read_bytes(), course_results[:1])
        or (recorded(path) and not fresh.is_current(path))
    ):
        write(path, gradebook.to_csv(course_results).encode("utf-8"))
        fresh.record(path)


def refresh(
    fresh: Freshness, out: Path, warnings: Sequence[str], create: bool = False
) -> None:
    """Writes each lab's feedback.zip, and updates the pages and gradebooks that exist
    in `out` and in the labs' folders. With `create`, `out` gets them in any case."""
    from grader.report.pages import feedback, report  # not part of the autograder

    course_results = fresh.course_results
    # Collecting a whole course does not regenerate the reports of unchanged labs.
    is_lazy = not create and len(course_results) > 1
    packed = {
        each.lab.id
        for each in course_results
        if is_lazy and fresh.is_current(each.folder / FEEDBACK_ZIP)
    }
    folders: dict[Path, Sequence[LabResults]] = {
        each.folder: CourseResults([each]) for each in course_results
    }
    for folder, results in (folders | {out: course_results}).items():
        pages = (create and folder == out) or (folder / REPORTS).is_dir()
        if is_lazy and folder != out and fresh.is_current(folder / REPORTS):
            pages = False
        if not pages and not (folder / GRADEBOOK).is_file():
            continue
        try:
            class_results.everybody(results)
        except GraderError:
            if folder == out:
                raise
            continue  # an adjustment names a student whom only another lab knows
        _update_gradebook(results, folder / GRADEBOOK, fresh)
        if pages:
            report.write_all(results, folder, warnings, packed)
            fresh.record(folder / REPORTS)
            packed |= {each.lab.id for each in results}
    for index, each in enumerate(course_results):
        adjustments.create(each.course, each.folder)
        if each.lab.id not in packed:
            warn(feedback.write(course_results, index, None))
        fresh.record(each.folder / FEEDBACK_ZIP)


def update_feedback(fresh: Freshness) -> None:
    """Rewrites each outdated feedback.zip, which could reach the wrong students."""
    for index, each in enumerate(fresh.course_results):
        path = each.folder / FEEDBACK_ZIP
        if path.is_file() and not fresh.is_current(path):
            from grader.report.pages import feedback  # not part of the autograder

            warn(feedback.write(fresh.course_results, index, None))
            fresh.record(path)


def write_pages(
    course_results: Sequence[LabResults],
    out: Path,
    warnings: Sequence[str],
    ignored: Collection[str] = (),
) -> Path:
    """Writes all pages and gradebooks, and returns the path of the overview. Warns
    about other outdated files, unless their names are in `ignored`."""
    fresh = Freshness(course_results)
    refresh(fresh, out, warnings, create=True)
    flag_outdated_files(fresh, ignored)
    return out / "overview.html"


def finish_grading(
    args: argparse.Namespace,
    targets: Sequence[tuple[Lab, Path]],
    out: Path,
    warnings: Sequence[str] = (),
) -> None:
    """Prints means and warnings, and writes the whole class's gradebook and reports."""
    course_results = arguments.read(args, targets)
    students = class_results.rows(course_results)
    for index, each in enumerate(course_results):
        if scores := class_results.code_scores(students, index):
            maximum = number(each.scheme.max) + " without marks" * bool(each.marks)
            print(f"Mean score in {each.lab.id}: {mean(scores):.1f} of {maximum}.")
    warnings = [*warnings, *stale_warnings(args, course_results)]
    for finding in attention.findings(course_results):
        print(finding.text)
    for warning in warnings:
        print(f"Warning: {warning}")
    # The last import file has usually been imported, and the next step replaces it.
    ignored = [IMPORT_FILE]
    if args.no_report:
        flag_outdated_files(Freshness(course_results), ignored)
        return
    overview = write_pages(course_results, out, warnings, ignored)
    print(f"Gradebook: {relative(out / GRADEBOOK)}")
    print(f"Overview: {page_link(overview)}")
    print(*attention.instructions(course_results, out), sep="\n")
