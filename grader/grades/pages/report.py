"""Writes one HTML page per student, covering all labs, and an overview of the class.

    OUT/students/NAME.html  self-contained and safe to share (student_page.py)
    OUT/overview.html       for instructors only (overview.py)
"""

from __future__ import annotations

import gc
import os
from concurrent.futures import ProcessPoolExecutor
from multiprocessing import get_context
from pathlib import Path
from typing import Sequence

from grader.common.errors import StoreError
from grader.grades.class_results import Book, Row, rows
from grader.grades.gradebook import canvas_instructions
from grader.grades.pages.class_statistics import (
    Facts,
    Table,
    collect_statistics,
    table_context,
    together,
)
from grader.grades.pages.overview import overview_page
from grader.grades.pages.student_page import student_page
from grader.results.result import write_whole

SHARE = 50  # the number of students per batch of work for a worker process


def _write(row: Row, folder: Path) -> None:
    page = student_page(row).encode("utf-8")
    target = folder / f"{row.student.file}.html"
    if not _same(target, page):
        # no need to sync; pages can be regenerated
        write_whole(target, page, wait=False)


_given: tuple[Sequence[Row], Path, Table]  # set by each worker's initializer


def _begin(students: Sequence[Row], folder: Path, table: Table) -> None:
    global _given
    _given = students, folder, table


def _write_share(begin: int) -> Facts:
    students, folder, table = _given
    share = [row.with_tests() for row in students[begin : begin + SHARE]]
    for row in share:
        _write(row, folder)
    return collect_statistics(share, table)


def write_all(books: Sequence[Book], out: Path, warnings: Sequence[str] = ()) -> Path:
    """Writes all pages and returns the path of the overview, which shows `warnings`."""
    folder = out / "students"
    try:
        folder.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        raise StoreError(f"cannot write to {folder}: {error.strerror}") from None
    students = rows(books)
    given = students, folder, table_context(students, books, out)
    shares = range(0, len(students), SHARE)
    jobs = min(len(os.sched_getaffinity(0)), len(shares))
    if jobs < 2:
        _begin(*given)
        known = together(map(_write_share, shares))
    else:
        gc.freeze()  # stop the garbage collector from rescanning the results
        fork = get_context("fork")  # workers inherit the rows without pickling
        with ProcessPoolExecutor(jobs, fork, _begin, given) as pool:
            known = together(pool.map(_write_share, shares))
    overview = out / "overview.html"
    canvas = canvas_instructions([book.lab for book in books], out)
    page = overview_page(books, warnings, canvas, students, known)
    write_whole(overview, page.encode("utf-8"))
    return overview


def _same(path: Path, data: bytes) -> bool:
    try:
        return path.read_bytes() == data
    except OSError:
        return False
