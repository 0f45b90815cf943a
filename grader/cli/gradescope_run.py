"""The gradescope-run command, which grades one submission inside the autograder.

If the score could be wrong, no results.json is written. Gradescope then reports an
autograder failure instead of recording a score. The reason goes to stdout, which only
the staff can see.
"""

import argparse
import signal
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from math import ceil
from pathlib import Path

from grader.cli import arguments, autograder
from grader.cli.constants import DEFAULT_TIMEOUT, EXIT_ERROR, MAX_TIMEOUT
from grader.common import other_rules
from grader.common.errors import GraderError
from grader.common.students import Source
from grader.common.text import counted, number
from grader.decisions import waivers
from grader.platforms.gradescope import metadata as gradescope_metadata
from grader.platforms.gradescope import results as gradescope_results
from grader.results import seeds
from grader.results.result import Result
from grader.results.score import Scheme
from grader.results.statuses import Fault
from grader.run import reference_files, scheduler
from grader.run.plan import Plan
from grader.run.job import ADVICE_SHARE
from grader.scores import class_results
from grader.scores.entries import Entry, Row
from labs.course.lab import Lab, total

# The time that is reserved for starting the container and for stopping the tests.
MARGIN_S = 30


class NoScore(BaseException):
    """Ends the run without a score. The message is for the staff. Like an interrupt, it
    can be raised at any point, so it must not be mistaken for an ordinary error."""


def _lab_flag(labs: Sequence[Lab]) -> str:
    return "--lab " + ",".join(lab.id for lab in labs)


def _repackage(labs: Sequence[Lab], flags: str) -> str:
    return (
        "run this command in your course folder, upload the new file, and regrade:\n"
        f"  dynamo-labs package-gradescope {_lab_flag(labs)} {flags}"
    )


def _grade_locally(labs: Sequence[Lab]) -> str:
    return (
        "If the student's code hangs, export the submissions, and grade them in your "
        f"course folder:\n  dynamo-labs grade submissions.zip {_lab_flag(labs)}"
    )


def _minutes(limits_s: Sequence[int]) -> int:
    """Returns a timeout that is long enough for labs with these limits, if Gradescope
    allows it. On a busy machine, the tests and their reruns each get twice the limit.
    """
    needed = sum((4 + ADVICE_SHARE) * each + 120 for each in limits_s)
    return min(ceil(needed / 60), MAX_TIMEOUT)


@contextmanager
def _deadline(minutes: int, labs: Sequence[Lab], total_s: int | None) -> Iterator[None]:
    """Raises NoScore just before Gradescope's timeout, which would record 0 points."""
    note = (
        f"Grading was stopped just before the timeout of {counted(minutes, 'minute')}."
    )
    enough = _minutes([total_s or lab.limits.total_s for lab in labs])
    if enough > minutes:
        note += f" Set the assignment's timeout to at least {enough} minutes. Then "
        note += _repackage(labs, f"--autograder-timeout {enough}")

    def expire(*_: object) -> None:
        raise NoScore(f"{note}\n{_grade_locally(labs)}")

    previous = signal.signal(signal.SIGALRM, expire)
    signal.alarm(60 * minutes - MARGIN_S)
    try:
        yield
    finally:
        signal.alarm(0)
        signal.signal(signal.SIGALRM, previous)


def _check_points(labs: Sequence[Lab], points: float, available: float | None) -> None:
    """The score is not scaled to `available`, because that includes manual grading."""
    if available is None or round(points, 2) <= round(available, 2):
        return
    note = (
        f"The assignment has {number(available)} points, but this autograder awards up "
        f"to {number(points)}. Set the assignment's autograder points to "
        f"{number(points)}, and regrade."
    )
    if available > 0:
        note += " To scale the scores instead, "
        note += _repackage(labs, f"--autograder-points {available:g}")
        note += "\nIf the assignment has manual grading, subtract its points first."
    raise NoScore(note)


def _check_result(
    result: Result, lab: Lab, labs: Sequence[Lab], total_s: int | None
) -> None:
    if not result.complete:
        faults = [test.fault for test in result.tests]
        faults += [result.build.fault] if result.build else []
        advice = "Run the autograder again."
        if Fault.EXTERNAL in faults:
            advice = (
                "The container probably ran out of memory or CPU time. Give it at "
                f"least {autograder.resources(labs)}, and regrade."
            )
        raise NoScore(f"This submission could not be graded: {result.note}\n{advice}")
    if result.out_of_time:
        limit_s = total_s or lab.limits.total_s
        minutes = _minutes([2 * limit_s] * len(labs))
        flags = f"--total-s {2 * limit_s} --autograder-timeout {minutes}"
        raise NoScore(
            f"The tests of {lab.id} or their reruns exceeded the time limit of "
            f"{limit_s} seconds, so the score could be too low. To allow more time, "
            f"give the container at least {autograder.resources(labs)}, and a timeout "
            f"of {minutes} minutes. Then {_repackage(labs, flags)}\n"
            + _grade_locally(labs)
        )


def _grade(
    lab: Lab, labs: Sequence[Lab], source: Source, args: argparse.Namespace
) -> Result | None:
    folder, options = Path(args.folder), arguments.options(args)
    out = class_results.results_folder(labs, lab, folder / "grading")
    plan = Plan(
        lab=lab,
        submissions=folder,
        out=out,
        options=replace(
            options, park_after=10_000, required_mb=autograder.required_mb(lab)
        ),
        skip_absent=len(labs) > 1,
        is_packaged=True,
        backend=args.backend,
    )
    if packaged := seeds.load(lab.home):
        seeds.save(plan.out, packaged)
    result = next(iter(scheduler.grade(plan, [source]).results.values()), None)
    if result is None:
        return None
    _check_result(result, lab, labs, options.total_s)
    # Score a refused submission as 0, so that the student immediately sees why it was
    # refused.
    return replace(result, zero=True)


def _run(args: argparse.Namespace) -> None:
    labs, folder = arguments.labs(args), Path(args.folder)
    if not (folder / "submission").is_dir():
        raise GraderError(
            f"{folder / 'submission'} does not exist; this command is meant to run on "
            "Gradescope"
        )
    for lab in labs:
        if not lab.has_current_rules:
            raise GraderError(other_rules.refusal_of_file(lab))
    (folder / gradescope_results.PATH).unlink(missing_ok=True)
    reference_files.check_names(labs, arguments.options(args).with_reference)
    changes = waivers.requested(labs, args)
    schemes = [Scheme(lab, waivers.updated(lab, {}, changes)) for lab in labs]
    metadata = gradescope_metadata.read(folder)
    points = args.autograder_points or total(scheme.max for scheme in schemes)
    _check_points(labs, points, metadata.total_points)
    source = Source(metadata.student, folder / "submission")
    minutes = args.autograder_timeout or DEFAULT_TIMEOUT
    with _deadline(minutes, labs, args.total_s):
        entries = [Entry(s, _grade(s.lab, labs, source, args)) for s in schemes]
    hidden = args.hidden_scores or gradescope_results.DEFAULT_HIDDEN
    if hidden == "after_due_date" and metadata.has_extension:
        # Gradescope does not promise that after_due_date respects extensions.
        hidden = "after_published"
    row = Row(source.student, tuple(entries))
    gradescope_results.write_results(row, folder, hidden, args.autograder_points)


def gradescope_run(args: argparse.Namespace) -> int:
    try:
        _run(args)
    except NoScore as reason:
        print(f"No score was recorded. {reason}", flush=True)
        return EXIT_ERROR
    return 0
