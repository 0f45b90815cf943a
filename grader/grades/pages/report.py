"""HTML pages: one a student with all labs, safe to be handed out, and one on the class.

    OUT/students/NAME.html  for the student, self-contained (student_page.py)
    OUT/overview.html       for instructors (overview.py)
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

SHARE = 50  # students, whose pages one process writes at a time


def _write(row: Row, folder: Path) -> None:
    page = student_page(row).encode("utf-8")
    target = folder / f"{row.student.file}.html"
    if not _same(target, page):
        write_whole(target, page, wait=False)  # it can be made again


_given: tuple[Sequence[Row], Path, Table]  # in a process that writes a share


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
    """Write every page; the overview's path. The warnings are shown on it."""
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
        gc.freeze()  # looking through them again and again takes long
        fork = get_context("fork")  # the students need not be copied to the processes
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
