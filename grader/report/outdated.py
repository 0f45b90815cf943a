"""Finds stored grades that were computed with different tests, point values, seeds or
grader code, and suggests the command that regrades them."""

import shlex
from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from grader import __version__
from grader.common import other_rules
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.common.paths import COMMAND, INSTALLED
from grader.common.text import Advice, Reason
from grader.report import attention
from grader.results import seeds, version
from grader.results.provenance import Provenance
from grader.results.result import Result
from grader.results.statuses import Status
from grader.scores import class_results
from grader.scores.entries import LabResults
from labs.course.lab import Lab

OTHER_POINTS = "different point values"
OTHER_COMPILER = "another compiler"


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
    better_kit: Provenance | None = None  # see better_kit()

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


def better_kit(lab: Lab, results: Iterable[Result]) -> Provenance | None:
    """Returns the origin of a grade whose corrections this kit lacks, if there is one.
    A regrade with this kit would undo them."""
    own = version.provenance(lab)
    return next((r.provenance for r in results if r.is_undone_by(own)), None)


def how_to_get(kit: Provenance) -> str:
    return (
        "pull or copy the kit from whoever graded the lab, including any uncommitted "
        f"edits. Its --version prints {kit.kit}, and yours {version.kit_version()}"
    )


def lacks_corrections(lab: Lab, better: Provenance) -> str:
    return (
        f"{lab.id} was graded with corrections that this kit lacks. To get them, "
        f"{how_to_get(better)}."
    )


def difference(lab: Lab, result: Result, own: Provenance | None) -> str:
    """Describes what distinguishes an outdated grade from one that `own` gives."""
    theirs = result.provenance
    if not result.has_points_of(lab):
        return OTHER_POINTS
    if not (own and theirs) or theirs.release != own.release:
        return "a different version of the grader"
    differences = {
        "different tests": theirs.tests != own.tests,
        "a different version of the grader": theirs.support != own.support,
        "different options": theirs.options != own.options,
        OTHER_COMPILER: theirs.compiler != own.compiler,
    }
    return next(filter(differences.get, differences), "a different build of the kit")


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
        same = newest.has_points_of(lab)
        return newest.grader, newest.lab_version if same else ""


def find(lab_results: LabResults, options: Options) -> Outdated:
    """`options` must include the lab's stored options."""
    grades = [r for r in lab_results.results if r.status == Status.GRADED]
    if not grades:
        return Outdated(lab_results, [], [], 0)
    current = _current_versions(lab_results.lab, options, grades)
    lab, own = lab_results.lab, version.provenance(lab_results.lab, options)
    stored = seeds.load(lab_results.folder)

    def has_class_seed(result: Result) -> bool:
        if options.seed or stored is None:
            return seeds.explicit_seed(result) == options.seed
        return seeds.grading_seed_of(result) == stored.grading

    one_each = {(result.grader, result.lab_version): result for result in grades}
    changed = {k: difference(lab, r, own) for k, r in one_each.items() if k != current}

    def reason_for(result: Result) -> str:
        why = changed.get((result.grader, result.lab_version), "")
        if why in ("", OTHER_COMPILER) and not has_class_seed(result):
            return "a different seed"
        return why

    found = [(result, reason_for(result)) for result in grades]
    old = [result for result, reason in found if reason]
    reasons = sorted({reason for _, reason in found if reason})
    is_finished = OTHER_POINTS not in reasons and all(
        result.grader != current[0] and (not options.seed or has_class_seed(result))
        for result in grades
    )
    is_finished &= "different tests" not in reasons
    better = better_kit(lab, grades)
    return Outdated(lab_results, old, reasons, len(grades), is_finished, better)


def _regrade_command(lab_results: LabResults) -> str:
    course, lab, out = lab_results.course, lab_results.lab, lab_results.folder
    return class_results.regrade_command(course, lab, out)


def _rules_note(lab: Lab) -> str:
    return "" if lab.has_current_rules else f"\n{other_rules.regrade_note(lab)}"


def note(old: Outdated, command: str) -> str | None:
    """Returns the text to print instead of warning(), if no regrade is needed or this
    kit must not run it. The text may be empty."""
    if old.better_kit:
        return lacks_corrections(old.lab, old.better_kit)
    if command == "regrade" or not (old.is_finished or old.reasons == [OTHER_COMPILER]):
        return None
    kept = f" To regrade it anyway, run: {_regrade_command(old.lab_results)}"
    if old.is_finished:
        return (
            f"{old.lab.id}: graded with another version of the kit. It needs no "
            "regrade, unless you have changed its tests or options."
        ) + (kept if command == "grade" and old.lab.has_current_rules else "")
    if command != "grade":
        return ""
    return f"{old.lab.id}: another compiler built some grades, which are kept.{kept}"


def warning(old: Outdated, out_dir: Path) -> Advice:
    """Returns a warning with the number of outdated grades, the reasons and the fix.
    `out_dir` is the lab's results folder."""
    lab = old.lab
    flags = class_results.flags(old.lab_results.course, [lab], out_dir)
    regrade_command = _regrade_command(old.lab_results)
    grade_command = f"make grade SUBMISSIONS=FOLDER LAB={flags[1]}"
    if INSTALLED or flags[2:]:
        grade_command = shlex.join([*COMMAND, "grade", *flags]) + " FOLDER"
    # A class with unsupported rules must be regraded first. The regrade then reports
    # any missing files.
    lost = len(old.lost) if lab.has_current_rules else 0
    known = len(old.results) - lost
    fixes = [f"run: {regrade_command}"] if known else []
    if lost:
        fixes.append(
            (f"for {lost} of them " if known else "")
            + f"run: {grade_command}, where FOLDER contains their submissions, and "
            f"then: {regrade_command}"
        )
    return Advice(
        f"{len(old.results)} of {old.graded} grades for {lab.label} are out of date: "
        f"they were computed with {' or '.join(old.reasons)}. To regrade them, "
        + "; ".join(fixes)
        + _rules_note(lab),
        [regrade_command, grade_command],
    )


def _is_partly_regraded(lab_results: LabResults) -> bool:
    """Returns whether the grades differ in more than the compiler. A class that was
    graded entirely by earlier releases counts as finished."""
    grades = [r for r in lab_results.results if r.status == Status.GRADED]
    if not any(result.grader.startswith(f"{__version__}+") for result in grades):
        return better_kit(lab_results.lab, grades) is not None and _is_mixed(grades)
    return _is_mixed(grades)


def _inputs(result: Result) -> object:
    origin = result.provenance
    return origin and origin.inputs, seeds.grading_seed_of(result)


def _is_mixed(grades: Sequence[Result]) -> bool:
    inputs = set(map(_inputs, grades))
    builds: dict[str, set[tuple[str, str]]] = {}  # by compiler
    for result in grades:
        origin = result.provenance
        compiler = origin.compiler if origin else ""
        builds.setdefault(compiler, set()).add((result.grader, result.lab_version))
    return len(inputs) > 1 or any(len(each) > 1 for each in builds.values())


def _remedy(lab_results: LabResults) -> str:
    regrade = f"run: {_regrade_command(lab_results)}{_rules_note(lab_results.lab)}"
    if better := better_kit(lab_results.lab, lab_results.results):
        return f"This kit lacks corrections, so {how_to_get(better)}. Then {regrade}"
    return f"First {regrade}"


def minority(lab_results: LabResults) -> dict[str, Reason]:
    """For a partly regraded class, returns the results whose inputs differ from those
    of most others, by name. Each has the reason for holding it back."""
    if not _is_partly_regraded(lab_results):
        return {}
    grades = [r for r in lab_results.results if r.status == Status.GRADED]
    ((usual, _),) = Counter(map(_inputs, grades)).most_common(1)
    reason = Reason("graded with another version of the kit", _remedy(lab_results))
    return {r.student.file: reason for r in grades if _inputs(r) != usual}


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
        if each.with_other_points:
            raise GraderError(
                f"the grades for {each.lab.label} are out of date, because its points "
                f"have changed, so nothing was exported. {_remedy(each)}"
            )
        if not mixed_versions and _is_partly_regraded(each):
            raise GraderError(
                f"some grades for {each.lab.label} are out of date, because the class "
                "was graded with different options, seeds, or versions of the tests "
                "or the grader, so nothing was exported (--mixed-versions exports them "
                f"as they are). {_remedy(each)}"
            )
