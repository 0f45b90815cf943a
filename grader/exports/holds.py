"""Decides whether a student's grade and report are held back, because the grader cannot
tell whether they are right."""

from collections.abc import Sequence

from grader.common.text import Advice, Reason, number
from grader.results import settings
from grader.scores import class_results
from grader.scores.entries import Entry, LabResults, Row


def out_of_time(lab_results: LabResults) -> Reason:
    course, lab, out = lab_results.course, lab_results.lab, lab_results.folder
    options = settings.load(out).options
    seconds = str(2 * max(options and options.total_s or 0, lab.limits.total_s))
    regrade = class_results.regrade_command(course, lab, out, "--total-s", seconds)
    advice = (
        "Their tests or reruns were cut short, so their grades and reports are held "
        f"back. To regrade with more time, run: {regrade}. If their code is simply too "
        "slow, add --confirm-score STUDENT to collect instead."
    )
    return Reason("ran out of time", Advice(advice, [regrade]))


def omission(entry: Entry, lab_results: LabResults) -> Reason | None:
    """Returns the reason, if any, why the roster shows that a grade may be wrong."""
    roster = lab_results.roster
    if roster is None or not entry.lines:
        return None
    found = roster.format.omission(
        roster, entry.lines[0], entry.result, entry.adjustment
    )
    if found is None:
        return None
    score = entry.code_score if entry.unmarked else entry.score
    detail = "no score"
    if score is not None:
        maximum = entry.breakdown.code_max if entry.unmarked else entry.max
        detail = f"score {number(score)} of {number(maximum)}"
    return found._replace(detail="; ".join(filter(None, (detail, found.detail))))


def reason(entry: Entry, lab_results: LabResults) -> Reason | None:
    """Returns the reason to hold back a student's grade and report, if there is one."""
    if found := omission(entry, lab_results):
        return found
    if entry.is_cut_short:
        detail = f"score {number(entry.code_score or 0)}"
        return out_of_time(lab_results)._replace(detail=detail)
    return None


def withholds_report(entry: Entry, lab_results: LabResults) -> bool:
    """Returns whether a student must not see their report yet."""
    roster = lab_results.roster
    users = {roster.students[line].user for line in entry.lines if roster}
    is_held = users & lab_results.held_by_sync or reason(entry, lab_results)
    return bool(entry.adjustment.withhold or is_held)


def withheld_reports(
    rows: Sequence[Row], course_results: Sequence[LabResults]
) -> set[str]:
    """Returns the file names of the students whose report is withheld in any lab."""
    held = (r for r in rows if any(map(withholds_report, r.entries, course_results)))
    return {row.student.file for row in held}
