"""Imports results from the output folder of another machine."""

from pathlib import Path
from typing import Sequence

from grader.common.errors import GraderError
from grader.grades.class_results import results_folder
from grader.results import file_store, shard_log
from grader.results.folders import out_folder
from grader.results.reader import grades_in
from grader.results.result import HISTORY_MAX, Attempt, Result, load, next_path
from labs.course.lab import Lab


def _in_order(path: Path) -> list[Result]:
    """Returns a student's stored result, followed by the newer attempt, if any."""
    found = (load(path), load(next_path(path)))
    return [result for result in found if result is not None]


def _add(path: Path, theirs: Path) -> bool:
    """Copies a student's newer results from `theirs`. Returns whether it
    copied any."""
    changed = False
    for result in _in_order(theirs):
        ours = _in_order(path)
        if any(result.graded_at <= one.graded_at for one in ours):
            continue
        their_out, our_out = theirs.parents[1], path.parents[1]
        if file_store.has_files(their_out, result):
            file_store.save(our_out, file_store.files_of(their_out, result))
        if result.answers:
            file_store.save_one(our_out, file_store.load(their_out, result.answers))
        grade = ours[0] if ours and ours[0].counts else None
        if grade is not None and grade.summary() not in result.history:
            result.history = [*result.history, grade.summary()][-HISTORY_MAX:]
        Attempt(path, result, grade is not None).save()
        changed = True
    return changed


def add(labs: Sequence[Lab], out: Path, other: Path) -> int:
    """Imports the newer results from `other`. Returns the number of results updated.

    A grade is never replaced by a result that has no grade.
    """
    changed = found = 0
    for lab in labs:
        theirs = results_folder(labs, lab, other) / "results"
        if not theirs.is_dir():
            continue
        with out_folder(results_folder(labs, lab, out)) as folder:
            shard_log.merge(folder, theirs.parent)
            for path in grades_in(theirs):
                found += 1
                changed += _add(folder / "results" / path.name, path)
    if not found:
        raise GraderError(
            f"--add {other}: the folder contains no results; specify the --out "
            "folder of the other machine"
        )
    return changed
