"""Stops a release whose packages lack the binaries for one architecture, if students
on such machines would lose points."""

from collections.abc import Iterator, Sequence
from pathlib import Path

from grader import migrations
from grader.common.errors import GraderError
from grader.decisions import confirmations
from labs.course import puzzles
from labs.course.course_file import Course
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs
from labs.course.site_draft import Draft
from labs.course.syllabus import chosen

_MACHINES = {
    "aarch64": "Arm machines, such as Macs with Apple silicon,",
    "x86_64": "Intel and AMD machines",
}
_ADVICE = (
    "To include the binaries, run this command on Debian 14, for example in the kit's "
    "development container. If you already do, fix the errors above."
)


def _assigned_files(course: Course, labs: Sequence[Lab]) -> set[str]:
    """Returns the files that the class writes in any lab, including `labs`."""
    assigned = {lab.id: lab for lab in labs}
    for kit in (each for each in all_labs() if each.id not in assigned):
        if course.is_implicit:
            assigned[kit.id] = migrations.stored_lab(kit, course.results(kit.id))
        elif course.assigns(kit.id):
            assigned[kit.id] = chosen(kit, course.labs[kit.id])
    return {name for lab in assigned.values() for name in lab.files}


def _losses(lab: Lab, assigned_files: set[str]) -> Iterator[str]:
    """Yields each reason why students cannot do graded work without the binaries."""
    if names := [name for name in lab.needs if name not in assigned_files]:
        yield f"does not build without the compiled reference for {', '.join(names)}"
    if lab.store:
        yield f"has tests that run on the compiled reference store of {lab.store}"
    if any(test.puzzle for test in lab.tests):
        yield "has graded puzzles, which exist only in compiled form"


def check(
    course: Course, labs: Sequence[Lab], machine: str, draft: Draft, force: bool
) -> dict[Path, list[str]]:
    """Handles a draft of `labs` that has no binaries for `machine`. Raises GraderError
    if that would cost points, unless the instructor accepts it now or has done so
    before. Returns the confirmations to store after publishing, by results folder."""
    files, students = _assigned_files(course, labs), f"Students on {_MACHINES[machine]}"
    losses = []
    unconfirmed: dict[Path, list[str]] = {}
    for lab in labs:
        out = course.results(lab.id)
        for loss in _losses(lab, files):
            losses.append(f"  {lab.id} {loss}.")
            confirmation = confirmations.of_missing_binaries(machine, loss)
            if confirmation not in confirmations.load(out):
                unconfirmed.setdefault(out, []).append(confirmation)
    if unconfirmed and not force:
        lines = [
            f"nothing was released, because the {machine} binaries could not be built. "
            f"{students} would lose points:",
            *losses,
            _ADVICE,
            "If those students can use another machine, add --force (make: FORCE=1) to "
            "release without the binaries.",
        ]
        raise GraderError("\n".join(lines))
    if losses:
        effect = "\n".join(["need another machine:", *losses])
    elif any(lab.needs or puzzles.paths(lab) for lab in labs):
        effect = (
            "must compile the tests, need their own working files from earlier labs, "
            "and cannot run the ungraded puzzles."
        )
    else:
        effect = "must compile the tests."
    draft.report(
        f"Warning: these packages contain no {machine} binaries. {students} {effect}"
    )
    draft.report(_ADVICE)
    return unconfirmed
