"""Stops a command whose kit does not fit the grades that a class already has."""

from collections.abc import Iterable
from pathlib import Path

from grader.common.errors import GraderError
from grader.report import outdated
from grader.results import file_store, version
from grader.results.reader import results_in
from grader.results.result import Result
from grader.scores import class_results
from labs.course.course_file import Course
from labs.course.lab import Lab


def keep_corrections(lab: Lab, results: Iterable[Result], override: str = "") -> None:
    """Raises GraderError if this kit lacks a correction that these results have."""
    if better := outdated.better_kit(lab, results):
        problem = outdated.lacks_corrections(lab, better)
        raise GraderError(f"{problem} Nothing was changed.{override}")


def before_publishing(course: Course, labs: Iterable[Lab]) -> None:
    """Keeps uncorrected tests out of a class's packages and autograders."""
    for lab in labs:
        out = course.results(lab.id)
        command = class_results.command(
            course, lab, out, "regrade", "--update", "tests"
        )
        override = f" To discard those corrections instead, first run: {command}"
        keep_corrections(lab, results_in(out), override)


def before_grading(course: Course, lab: Lab, out: Path, again: bool) -> None:
    """Requires that all of a class's grades from this release have the same tests."""
    results, own = list(results_in(out)), version.provenance(lab)
    others = [
        (result, theirs)
        for result in results
        if (theirs := result.provenance) and result.counts
        if theirs.release == own.release and theirs.tests != own.tests
    ]
    if again or others:
        keep_corrections(lab, results)
    for result, theirs in others:
        # Only a download can restore lost files, which a regrade then needs.
        if file_store.has_files(out, result):
            regrade = class_results.command(course, lab, out, "regrade")
            raise GraderError(
                f"{lab.id} has grades from other tests than this kit's, so nothing was "
                "graded. If you have corrected the tests, first run: "
                f"{regrade}\nOtherwise, {outdated.how_to_get(theirs)}."
            )
