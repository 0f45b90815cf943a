"""Decides from Moodle's worksheet whether a student's grade may be imported.

Moodle accepts a grade for any row. Sometimes, however, the graded files are not the
student's current submission, and an import would give a wrong grade.
"""

from __future__ import annotations

from grader.common.students import Platform
from grader.common.text import number
from grader.intake.platforms import BLIND_NAME
from grader.results import attempt_log
from grader.results.result import Result
from grader.rosters.roster import STATUS, SUBMITTED, Roster
from grader.rosters.roster_formats import (
    MOODLE_DEFAULT_GROUP,
    MOODLE_NO_SUBMISSION,
    MOODLE_RELEASED,
    MOODLE_REOPENED,
    MOODLE_RESUBMITTED,
    MOODLE_WORKFLOW,
)
from grader.scores.entries import Entry, Reason

REOPENED = Reason(
    "reopened in Moodle",
    "Their new attempts are empty, so they get no grade or report. Check that Moodle's "
    "gradebook has a grade for their previous attempt, and otherwise enter it by hand.",
)
NOT_SUBMITTED = Reason(
    "in the download, but without a submission on the worksheet",
    "The worksheet may be old, so download it again. If that does not help, the "
    "submission was removed. To count it anyway, add the submission line to the "
    "student's section in adjustments.toml. Otherwise, clear any grade in Moodle.",
)
DEFAULT_GROUP = Reason(
    "sharing the upload of Moodle's default group",
    "They are in no group, or in several. Find out whose work it is, and add the "
    "submission line to the authors' sections in adjustments.toml. Clear any grade "
    "that the others have in Moodle. To prevent this, give the assignment a grouping, "
    "and require a group to submit.",
)


def is_shared_by_default_group(result: Result, roster: Roster | None) -> bool:
    """Returns whether a result is the default group's, and that group is not a single
    student. Since Moodle 4.1, its folder is the only one without a number."""
    if roster is None or result.receipt.platform != Platform.MOODLE:
        return False
    folder = result.student
    if folder.participant and not folder.name.startswith(f"{MOODLE_DEFAULT_GROUP}-"):
        return False
    # A student who enrolled after the teams were frozen may have uploaded there too.
    groups = [s.group or roster.new_teams.get(i) for i, s in roster.students.items()]
    return groups.count(MOODLE_DEFAULT_GROUP) > 1


def has_submission_date(roster: Roster, line: int) -> bool:
    return bool(roster.status(line) and roster.cell(line, SUBMITTED).strip("-"))


def is_resubmitted(worksheet: Roster, line: int) -> bool:
    parts = worksheet.cell(line, STATUS).lower().split(" - ")
    return any(part.strip(" -") in MOODLE_RESUBMITTED for part in parts)


def is_unreleased(worksheet: Roster, line: int) -> bool:
    """Returns whether a marking workflow or blind marking keeps a student's grade out
    of the gradebook. `worksheet` must be the export, not the stored copy."""
    if state := worksheet.cell(line, MOODLE_WORKFLOW):
        return state.lower() != MOODLE_RELEASED
    student = worksheet.students[line]
    return student.name == f"{BLIND_NAME} {student.participant}"


def _problem(entry: Entry, roster: Roster, line: int) -> Reason | None:
    result, own, status = entry.result, entry.adjustment, roster.status(line)
    if own.score is not None or own.submission or own.excused:
        return None
    if result and is_shared_by_default_group(result, roster):
        return DEFAULT_GROUP
    if result and attempt_log.current(result).by_hand:
        return None
    if status == MOODLE_REOPENED:
        return REOPENED
    # After a change of groups, the status describes the new group's submission.
    is_regrouped = line in roster.new_teams or has_submission_date(roster, line)
    is_downloaded = result and result.receipt.platform == Platform.MOODLE
    if status == MOODLE_NO_SUBMISSION and is_downloaded and not is_regrouped:
        return NOT_SUBMITTED
    return None


def omission(entry: Entry, roster: Roster | None) -> Reason | None:
    """Returns the reason to omit a student's grade and report, if there is one."""
    if roster is None or roster.platform != Platform.MOODLE or not entry.lines:
        return None
    reason = _problem(entry, roster, entry.lines[0])
    if reason is None:
        return None
    score = entry.code_score if entry.unmarked else entry.score
    detail = "no score"
    if score is not None:
        maximum = entry.breakdown.code_max if entry.unmarked else entry.max
        detail = f"score {number(score)} of {number(maximum)}"
    if entry.result and reason is not REOPENED:
        detail += f'; submission = "{entry.result.student.file}"'
    return reason._replace(detail=detail)
