"""Names the students whose files would no longer build with the current rules.

Each command that can switch a class's rules calls check() before it writes anything.
This kit lacks the earlier rules, so only a stored result shows which files built.
"""

import argparse
import sys
from collections.abc import Iterator, Sequence
from itertools import zip_longest
from pathlib import Path

from grader import migrations
from grader.cli import arguments, installed
from grader.cli.class_setup import Setup
from grader.common import other_rules, privacy
from grader.common.errors import GraderError
from grader.common.students import Source, Student
from grader.common.text import counted, one_line
from grader.intake.downloads import without_other_labs
from grader.platforms import registry
from grader.results import file_store
from grader.results.result import Build, Result
from grader.results.statuses import BuildStatus, Status
from grader.run import trial_builds
from grader.run.plan import Plan
from grader.run.trial_builds import Trial
from grader.scores import class_results
from labs.course.jobs import default_jobs
from labs.course.lab import Lab


@privacy.private()
def check(
    args: argparse.Namespace,
    setups: Sequence[Setup],
    download: Sequence[Source] = (),
    inputs: tuple[Path, ...] = (),
) -> None:
    """Raises GraderError if the switch affects a student and is not confirmed.
    `download` has the submissions that the command will grade, and `inputs` their
    paths."""
    affected = []
    for setup in (each for each in setups if each.switches_rules):
        if lines := _check_lab(args, setup, download, inputs):
            affected.append((setup.stored_lab, lines))
    for lab, lines in affected:
        heading = f"{lab.id}: these students are affected by {other_rules.CURRENT}:"
        print(heading, *lines, sep="\n  ", file=sys.stderr)
    if affected and not args.confirm_rules:
        keep = (f"{other_rules.release(lab)} for {lab.id}" for lab, _ in affected)
        raise GraderError(
            "nothing was changed, because the students above may lose points. To keep "
            f"the earlier rules, use {' and '.join(keep)}. To switch anyway, add "
            "--confirm-rules (make: CONFIRM_RULES=1)"
        )


def _check_lab(
    args: argparse.Namespace,
    setup: Setup,
    download: Sequence[Source],
    inputs: tuple[Path, ...],
) -> list[str]:
    """Returns a line for each affected file, and prints what was compared."""
    lab, out = setup.lab, _folder_with_results(setup)
    results, members = _stored(setup, out)
    stored = [result for result in results if file_store.has_files(out, result)]
    found = [
        (result.student, "not checked, because the files are not stored")
        for result in results
        if result.status == Status.GRADED and not file_store.has_files(out, result)
    ]
    sources = [Source(each.student, out, stored=each.stored) for each in stored]
    sources += [
        without_other_labs(each, lab.id, registry.named(each.receipt.platform))
        for each in download
    ]
    trials = _build(args, lab, out, sources, inputs) if sources else []
    # Most downloaded files are identical to stored ones, which have been graded.
    known = {t.submission: r for t, r in zip(trials, stored) if t.submission}
    for source, trial, result in zip_longest(sources, trials, stored):
        changes = _changes(lab, trial, result or known.get(trial.submission))
        found += [(source.student, text) for text in changes]
    if sources:
        compared = counted(len(stored), "stored result")
        print(
            f"{lab.id}: compared these builds with those of {compared}. No tests were "
            "run, so scores can also change for other reasons.",
            flush=True,
        )
    elif not found:
        print(f"{lab.id}: no submissions are stored, so no student's code was checked.")
    return sorted({f"{_names(student, members)}: {text}" for student, text in found})


def _folder_with_results(setup: Setup) -> Path:
    """A new results folder of a course has the same students as the course's own."""
    if setup.course.is_implicit or (setup.out / "results").is_dir():
        return setup.out
    return setup.course.results(setup.lab.id)


def _stored(setup: Setup, out: Path) -> tuple[list[Result], dict[str, list[str]]]:
    """Returns the results, including newer attempts that have no grade yet, and the
    names of the students whom each result counts for."""
    if not (out / "results").is_dir():
        return [], {}
    lab, platforms = setup.stored_lab, registry.PLATFORMS
    stored = class_results.read_leniently(setup.course, lab, out, platforms)
    members: dict[str, list[str]] = {}
    for row in stored.everybody:
        for result in row.results:
            members.setdefault(result.student.file, []).append(row.name)
    return [result for pair in stored[0].pairs for result in pair if result], members


def _names(student: Student, members: dict[str, list[str]]) -> str:
    return " and ".join(map(one_line, members.get(student.file, [student.name])))


def _build(
    args: argparse.Namespace,
    lab: Lab,
    out: Path,
    sources: Sequence[Source],
    inputs: tuple[Path, ...],
) -> list[Trial]:
    options = arguments.lab_options(args, lab, out)
    installed.update_kit([lab], options)
    plan = Plan(
        lab=lab,
        submissions=out,
        out=out,
        options=options,
        course=args.course,
        jobs=vars(args).get("jobs") or default_jobs(),
        backend=args.backend,
        inputs=inputs,
        exceptions=migrations.reference_exceptions(out),
    )
    return trial_builds.build_all(plan, sources)


def _changes(lab: Lab, trial: Trial, before: Result | None) -> Iterator[str]:
    """Describes each failure in `trial` that the stored result does not have."""
    build = before.build if before else None
    if build and build.status in (BuildStatus.COMPILE_ERROR, BuildStatus.REFUSED):
        return
    has_built = build is not None and build.status == BuildStatus.OK
    if trial.error:
        yield f"not checked: {one_line(trial.error)}"
    if trial.refusal and has_built:
        yield f"would be refused: {one_line(trial.refusal)}"
    failed = {need.file for need in before.needs if need.log} if before else set()
    verb = "no longer builds" if has_built else "has no grade yet, and does not build"
    for name, log in trial.logs.items():
        if name not in failed:
            note = ", so the reference replaces it" if name in lab.needs else ""
            yield f"{name} {verb}{note}: {one_line(_first_error(log), 160)}"


def _first_error(log: str) -> str:
    errors = (line for line in log.splitlines() if " error: " in line)
    return next(errors, Build(BuildStatus.REFUSED, log).rule)
