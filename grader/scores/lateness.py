"""Finds the late uploads of a synced lab, from the times that sync has recorded.

An upload is late if it was saved on the site after the latest deadline in its team.
"""

from collections.abc import Sequence
from math import ceil, inf
from pathlib import Path
from typing import NamedTuple

from grader.common.text import counted, number
from grader.results import attempts
from grader.results.result import Result
from grader.results.score import Decisions, LateCredit, Scheme
from grader.scores import delivery_log
from grader.scores.rescoring import score_result, score_summary

DAY_S = 86400


class GradedUpload(NamedTuple):
    time: int  # when it was saved on the site
    fingerprint: str  # see attempts.fingerprint()
    submission: str  # see Result.submission
    is_draft: bool
    stored: dict[str, str]  # see Result.stored


class Times(NamedTuple):
    uploads: dict[str, list[GradedUpload]]  # by the result's name, oldest first
    deadlines: dict[str, float]  # on the site, by user ID; 0 if there is none

    def deadline(self, user: str) -> float:
        return self.deadlines.get(user) or inf


class Lateness(NamedTuple):
    days: int
    credit: LateCredit
    # Whether an on-time upload might deserve more than `credit` gives it, because its
    # answers differ from the marked ones or it was omitted from a regrade.
    is_uncertain: bool
    timely: GradedUpload | None = None  # the last on-time upload

    @property
    def text(self) -> str:
        share, timely, _ = self.credit
        text = f"{counted(self.days, 'day')} late, {100 * share:g}% credit"
        if timely is not None:
            text += f"; the on-time upload had {number(timely)} from the tests"
        return text


def parse(records: delivery_log.Records) -> Times:
    uploads: dict[str, list[GradedUpload]] = {}
    for name, own in records("uploads"):  # after a merge, both copies' uploads count
        known = uploads.setdefault(name, [])
        known += [each for each in map(GradedUpload._make, own) if each not in known]
        known.sort(key=lambda upload: upload.time)
    return Times(uploads, dict(records("deadline")))


def load(out: Path) -> Times:
    return delivery_log.load(out, parse)


def _timely_tests(
    result: Result, timely: GradedUpload, scheme: Scheme
) -> tuple[float | None, bool]:
    """Returns an on-time upload's points, and whether a regrade could raise them."""
    if timely.submission == result.submission:
        return score_result(result, scheme, Decisions()).tests, False
    for summary in reversed(result.history):
        if summary["submission"] == timely.submission:
            tests = score_summary(summary, result, scheme, Decisions()).tests
            is_outdated = summary["lab_version"] != result.lab_version
            return tests, is_outdated and tests != scheme.max
    return None, True


def of(
    result: Result,
    uploads: Sequence[GradedUpload],
    deadline: float,
    scheme: Scheme,
    has_written_marks: bool,
) -> Lateness | None:
    """Returns None unless the result is late. Files that the staff graded by hand have
    the time of the latest upload."""
    fingerprint = attempts.seen(result)[-1]
    own = [each for each in uploads if each.fingerprint == fingerprint] or uploads
    timely = [each for each in uploads if each.time <= deadline and not each.is_draft]
    if (
        not own
        or own[-1].time <= deadline
        or timely
        and timely[-1].fingerprint == fingerprint
    ):
        return None
    days = ceil((own[-1].time - deadline) / DAY_S)
    share = [100, *scheme.late_credit][: days + 1][-1] / 100
    if not timely:
        # An earlier release or a killed run may not have recorded an upload's time.
        known = {result.submission, *(each.submission for each in uploads)}
        is_uncertain = any(each["submission"] not in known for each in result.history)
        return Lateness(days, LateCredit(share), is_uncertain)
    tests, is_uncertain = _timely_tests(result, timely[-1], scheme)
    if timely[-1].fingerprint.partition("/")[2] == fingerprint.partition("/")[2]:
        return Lateness(days, LateCredit(share, tests), is_uncertain, timely[-1])
    credit = LateCredit(share, tests, timely_share=share)
    return Lateness(days, credit, is_uncertain or has_written_marks, timely[-1])
