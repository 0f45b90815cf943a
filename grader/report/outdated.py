"""Finds stored grades that were computed with different tests, point values, seeds or
grader code, and suggests the command that regrades them."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.paths import COMMAND, INSTALLED
from grader.common.text import Advice
from grader.report import attention
from grader.results import seeds, version
from grader.results.result import Result
from grader.results.statuses import Status
from grader.scores import class_results
from grader.scores.entries import LabResults
from labs.course.lab import Lab

OTHER_POINTS = "different point values"


@dataclass(frozen=True)
class Outdated:
    """The outdated grades of one lab and the reasons why they are outdated."""

    lab_results: LabResults
    results: list[Result]
    reasons: list[str]
    graded: int  # the total number of grades, including current ones
    # Whether another version of the kit has already graded the whole class with the
    # lab's current point values and --seed. Such a lab needs no regrade.
    is_finished: bool = False

    @property
    def lab(self) -> Lab:
        return self.lab_results.lab

    @property
    def lost(self) -> list[Result]:
        """The results whose files are neither stored nor in their original place."""
        return [
            result
            for result in self.results
            if not result.stored
            and not (result.folder and Path(result.folder).exists())
        ]


def _points(lab: Lab, result: Result) -> dict[str, float]:
    return {lab.current_name(each.name): each.points for each in result.outcomes}


def _current_versions(
    lab: Lab, options: Options, grades: list[Result]
) -> tuple[str, str]:
    """Returns the current grader and lab versions. If the judges are not built, falls
    back to the versions of the newest result."""
    try:
        lab_version = version.lab_version(lab, options)
        return version.grader_version(), lab_version
    except GraderError:
        newest = max(grades, key=lambda result: result.graded_at)
        same = _points(lab, newest) == {test.name: test.points for test in lab.tests}
        return newest.grader, newest.lab_version if same else ""


def _changed(lab: Lab, grades: list[Result], current: str) -> dict[str, str]:
    """Maps each outdated lab version to a description of how it differs."""
    points = {test.name: test.points for test in lab.tests}
    one_each = {result.lab_version: result for result in grades}
    return {
        lab_version: "different tests or options"
        if _points(lab, result) == points
        else OTHER_POINTS
        for lab_version, result in one_each.items()
        if lab_version != current
    }


def _reason(
    result: Result, current: tuple[str, str], changed: dict[str, str], same_seed: bool
) -> str:
    if result.lab_version in changed:
        return changed[result.lab_version]
    if result.grader != current[0]:
        return "a different version of the grader"
    return "" if same_seed else "a different seed"


def find(lab_results: LabResults, options: Options) -> Outdated:
    """`options` must include the lab's stored options."""
    grades = [r for r in lab_results.results if r.status == Status.GRADED]
    if not grades:
        return Outdated(lab_results, [], [], 0)
    current = _current_versions(lab_results.lab, options, grades)
    changed = _changed(lab_results.lab, grades, current[1])
    stored = seeds.load(lab_results.folder)

    def has_class_seed(result: Result) -> bool:
        if options.seed or stored is None:
            return seeds.explicit_seed(result) == options.seed
        return seeds.grading_seed_of(result) == stored.grading

    found = [(r, _reason(r, current, changed, has_class_seed(r))) for r in grades]
    old = [result for result, reason in found if reason]
    reasons = sorted({reason for _, reason in found if reason})
    is_finished = OTHER_POINTS not in reasons and all(
        result.grader != current[0] and (not options.seed or has_class_seed(result))
        for result in grades
    )
    return Outdated(lab_results, old, reasons, len(grades), is_finished)


def warning(old: Outdated, out_dir: Path) -> Advice:
    """Returns a warning with the number of outdated grades, the reasons and the fix.
    `out_dir` is the lab's results folder."""
    lab = old.lab
    flags = class_results.flags(old.lab_results.course, [lab], out_dir)
    regrade_command = shlex.join([*COMMAND, "regrade", *flags])
    grade_command = f"make grade SUBMISSIONS=FOLDER LAB={flags[1]}"
    if INSTALLED or flags[2:]:
        grade_command = shlex.join([*COMMAND, "grade", *flags]) + " FOLDER"
    lost = len(old.lost)
    known = len(old.results) - lost
    fixes = [f"run: {regrade_command}"] if known else []
    if lost:
        fixes.append(
            (f"for {lost} of them " if known else "")
            + f"run: {grade_command}, where FOLDER contains their submissions"
        )
    return Advice(
        f"{len(old.results)} of {old.graded} grades for {lab.label} are out of date: "
        f"they were computed with {' or '.join(old.reasons)}. To regrade them, "
        + "; ".join(fixes),
        [regrade_command, grade_command],
    )


def _is_partly_regraded(lab_results: LabResults) -> bool:
    """Returns whether the class has grades from the current grader, and not all of its
    grades have the same version and seed. A class that was graded entirely by earlier
    versions counts as finished."""
    grades = (r for r in lab_results.results if r.status == Status.GRADED)
    versions = {(r.grader, (r.lab_version, seeds.grading_seed_of(r))) for r in grades}
    return len(versions) > 1 and version.grader_version() in dict(versions)


def check_export(
    course_results: Sequence[LabResults], mixed_versions: bool, is_merge: bool = False
) -> None:
    """Refuses to export if the points have changed since grading. Unless
    `mixed_versions` is set, also refuses a class that is only partly graded or
    regraded. With `is_merge`, more shards may follow, so grading may be unfinished."""
    found = attention.unfinished_warnings(course_results)
    if found and not (mixed_versions or is_merge):
        raise GraderError(
            f"{'; '.join(found)}. Nothing was exported. To export the grades as they "
            "are, add --mixed-versions"
        )
    for each in course_results:
        flags = class_results.flags(each.course, [each.lab], each.folder)
        regrade = shlex.join([*COMMAND, "regrade", *flags])
        if each.with_other_points:
            raise GraderError(
                f"the grades for {each.lab.label} are out of date, because its points "
                f"have changed, so nothing was exported; first run: {regrade}"
            )
        if not mixed_versions and _is_partly_regraded(each):
            raise GraderError(
                f"some grades for {each.lab.label} are out of date, because the class "
                "was graded with different options, seeds, or versions of the tests "
                "or the grader, so nothing was exported. To export the grades as they "
                f"are, add --mixed-versions. Otherwise, first run: {regrade}"
            )
