"""Writes one HTML page per student, covering all labs, and an overview of the class.

    OUT/students/NAME.html  self-contained and safe to share (student_page.py)
    OUT/withheld/NAME.html  the staff's copy of a report, if students/ has only a notice
    OUT/overview.html       for instructors only (overview.py)

Each lab's results folder also gets similar.html (similar_page.py), answers.html
(answers_page.py), feedback.zip (feedback.py) and failures/NAME.html (failures_page.py).
"""

import gc
import sys
from collections.abc import Collection, Sequence
from concurrent.futures import ProcessPoolExecutor
from multiprocessing import get_context
from pathlib import Path

from grader.common.errors import GraderError, StoreError
from grader.common.text import counted
from grader.exports import freshness, holds
from grader.report import attention, failure_folder
from grader.report.pages import answers_page, feedback, similar_page
from grader.report.pages.class_statistics import (
    Statistics,
    TableContext,
    collect_statistics,
    merge_statistics,
    table_context,
)
from grader.report.pages.overview import overview_page
from grader.report.pages.student_page import StudentView, withheld_page
from grader.report.pages.templating import is_generated
from grader.results.result import write_atomically
from grader.scores.class_results import rows
from grader.scores.entries import LabResults, Row
from labs.course.file_url import page_name
from labs.course.jobs import default_jobs

BATCH_SIZE = 50  # the number of students per batch of work for a worker process


def _write(target: Path, text: str) -> None:
    page = text.encode("utf-8")
    if not _same(target, page):
        # Pages can be regenerated, so they are not synced to disk. Two workers may
        # write the same team's page concurrently.
        write_atomically(target, page, wait=False, shared=True)


_worker_state: tuple[
    Sequence[Row], Path, TableContext
]  # set by each worker's initializer


def _init_worker(students: Sequence[Row], out: Path, table: TableContext) -> None:
    global _worker_state
    _worker_state = students, out, table


def _write_batch(start: int) -> Statistics:
    students, out, table = _worker_state
    batch = [
        StudentView.of(row.with_tests()) for row in students[start : start + BATCH_SIZE]
    ]
    for shown in batch:
        _write(out / table.report_link(shown.row), shown.render())
        for entry in shown.row.entries:
            pages, result = table.failures[entry.lab.id], entry.result
            if result and result.student.file in pages.files:
                _write(pages.path(result), pages.page(result))
    return collect_statistics(batch, table)


def write_all(
    course_results: Sequence[LabResults],
    out: Path,
    warnings: Sequence[str] = (),
    packed: Collection[str] = (),
) -> Path:
    """Writes all pages and returns the path of the overview, which shows `warnings`.
    `packed` has the IDs of the labs whose feedback.zip has just been written."""
    folder = out / freshness.REPORTS
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise StoreError(f"cannot write to {folder}: {error.strerror}") from None
    students = rows(course_results)
    _remove_obsolete(folder, {row.student.file for row in students})
    table = table_context(students, course_results, out)
    write_notices(course_results, folder)
    _remove_obsolete(out / freshness.WITHHELD_REPORTS, table.withheld)
    if table.withheld:
        failure_folder.create(out, freshness.WITHHELD_REPORTS)
    for failures in table.failures.values():
        _remove_obsolete(failures.folder, failures.files)
        if failures.files:
            failure_folder.create(failures.lab_results.folder)
    state = students, out, table
    batches = range(0, len(students), BATCH_SIZE)
    jobs = min(default_jobs(), len(batches))
    if jobs < 2:
        _init_worker(*state)
        statistics = merge_statistics(map(_write_batch, batches))
    else:
        gc.freeze()  # stop the garbage collector from rescanning the results
        fork = get_context("fork")  # workers inherit the rows without pickling
        with ProcessPoolExecutor(jobs, fork, _init_worker, state) as pool:
            statistics = merge_statistics(pool.map(_write_batch, batches))
    similar, answers, problems = [], [], []
    for index, lab_results in enumerate(course_results):
        if lab_results.lab.id not in packed:
            pages = folder if len(course_results) == 1 else None
            for problem in feedback.write(course_results, index, pages):
                problems.append(problem)
                print(f"Warning: {problem}", file=sys.stderr)
        try:
            answers += answers_page.write(lab_results, students, index, out)
        except GraderError as error:
            problems.append(f"{answers_page.NAME} was not written: {error}")
            print(f"Warning: {problems[-1]}", file=sys.stderr)
        try:
            similar += similar_page.write(lab_results, students, index, out)
        except GraderError as error:
            problems.append(
                f"the submissions were not compared for similarity: {error}"
            )
            print(f"Warning: {problems[-1]}", file=sys.stderr)
    for each in similar:
        for warning in each.warnings:
            problems.append(warning)
            print(f"Warning: {warning}", file=sys.stderr)
        names = "\n".join(group.names for group in each.unsettled)
        if freshness.is_news((out / each.link).parent, "similarity", names):
            groups = counted(len(each.unsettled), "group")
            name = page_name(out / each.link)
            print(f"Similar submissions: {groups} in {name}", file=sys.stderr)
    freshness.is_news(out, "pages", "\n".join(problems))  # for the list of decisions
    page = overview_page(
        course_results,
        [*warnings, *problems],
        attention.instructions(course_results, out),
        students,
        statistics,
        similar,
        answers,
        table,
    )
    overview = out / "overview.html"
    write_atomically(overview, page.encode("utf-8"))
    return overview


def write_notices(course_results: Sequence[LabResults], folder: Path) -> None:
    """Replaces each withheld report in a folder of students' pages with a notice."""
    labs = [each.lab for each in course_results]
    for file in holds.withheld_reports(rows(course_results), course_results):
        _write(folder / f"{file}.html", withheld_page(labs))


def _remove_obsolete(folder: Path, current: Collection[str]) -> None:
    """Deletes pages whose student now has another file name or nothing to report."""
    for path in folder.glob("*.html"):
        if path.stem not in current and is_generated(path.read_bytes()):
            path.unlink()


def _same(path: Path, data: bytes) -> bool:
    try:
        return path.read_bytes() == data
    except OSError:
        return False
