"""Formats the progress lines and the final summary of a grading run."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from statistics import median

from grader.common.text import format_names, number, one_line
from grader.results.result import Result
from grader.results.score import Breakdown
from grader.results.statuses import BuildStatus, Status


@dataclass
class Tally:
    done: int = 0
    skipped: int = 0
    # Students who submitted none of the lab's files.
    absent: list[str] = field(default_factory=list)
    # Students who were not regraded, because their files in the download have changed.
    changed: list[str] = field(default_factory=list)
    # Students whose stored attempt is later than the one in the download.
    superseded: list[str] = field(default_factory=list)
    results: dict[str, Result] = field(default_factory=dict)
    scores: dict[str, Breakdown] = field(default_factory=dict)  # of the graded results
    seconds: list[float] = field(default_factory=list)

    @property
    def refused(self) -> list[Result]:
        return [r for r in self.results.values() if r.status == Status.REFUSED]

    @property
    def ungraded(self) -> list[Result]:
        """The incomplete results, which are retried when the command is run again."""
        return [r for r in self.results.values() if not r.complete]


def format_score(score: Breakdown | None) -> str:
    if score is None or score.code is None:
        return "no grade" if score is None else "excused"
    if score.score is None:
        return f"{number(score.code)}/{number(score.code_max)} without marks"
    return f"{number(score.score)}/{number(score.max)}"


def remark(outcome: Result, score: Breakdown | None) -> str:
    if outcome.status == Status.REFUSED:
        return f"  refused: {one_line(outcome.note, 160)}"
    if outcome.status == Status.INFRA_ERROR:
        return f"  the grader failed: {one_line(outcome.note, 120)}"
    if outcome.status == Status.PENDING:
        return f"  {one_line(outcome.note, 120)}"
    if outcome.build is not None and outcome.build.status == BuildStatus.REFUSED:
        return f"  breaks a rule: {one_line(outcome.build.rule, 140)}"
    if outcome.build is not None and outcome.build.status != BuildStatus.OK:
        return "  does not build"
    notes = [
        f"using the {need.whose} version of {need.file}: {need.why}."
        for need in outcome.needs
        if need.log
    ]
    if outcome.out_of_time:
        notes.append("ran out of time.")
    if outcome.untouched:
        notes += [*outcome.remarks[:-1], "unmodified starter"]
    else:
        notes += outcome.remarks
    notes = [one_line(" ".join(notes), 160), *(score.reasons if score else ())]
    if score and score.code not in (None, score.tests):
        notes.append(f"adjusted; the tests gave {number(score.tests or 0)}")
    return "".join(f"  {note}" for note in notes if note)


def summary(tally: Tally, zero_refused: bool = False) -> Iterator[str]:
    graded = [r for r in tally.results.values() if r.counts]
    refused, unfinished = tally.refused, tally.ungraded
    waiting = len(unfinished) + (0 if zero_refused else len(refused))
    absent = len(tally.absent)
    verb = "contains" if absent == 1 else "contain"
    yield (
        f"{len(tally.results)} submitted, {len(graded)} graded"
        + (f" ({tally.skipped} previously)" if tally.skipped else "")
        + (f", {waiting} need{'s' * (waiting == 1)} attention" if waiting else "")
        + "."
        + (f" {absent} {verb} no files for this lab." if absent else "")
    )
    if refused:
        yield f"Refused: {_names(refused)}. " + (
            "Each counts as 0, unless there is an earlier grade."
            if zero_refused
            else "No new grade was recorded, and earlier grades are kept. The "
            "overview explains each refusal and how to fix it. After reviewing "
            "them, use --zero-refused (make: ZERO_REFUSED=1) to score them as 0."
        )
    if unfinished:
        yield f"Not finished: {_names(unfinished)}. Run the same command to retry."
    if tally.superseded:
        yield (
            "Not graded, because a later attempt is already stored: "
            f"{format_names(sorted(tally.superseded))}. Check that this is the latest "
            "download. To go back to these files, add --only STUDENT --again."
        )
    if tally.changed:
        yield (
            "Not regraded, because the download no longer contains the files that were "
            f"graded: {format_names(tally.changed)}. Their grades are unchanged. "
            "Download this lab's submissions again, grade them, and repeat the regrade."
        )
    if tally.seconds:
        yield (
            f"Median time {median(tally.seconds):.1f} s per submission (wall clock, "
            "including the grader's own checks)."
        )


def _names(results: list[Result]) -> str:
    return f"{len(results)} ({format_names(r.student.name for r in results)})"
