"""Reads the rows of Moodle's worksheet, and decides which may get a grade.

Moodle accepts a grade for any row. Sometimes, however, the graded files are not the
student's current submission, and an import would give a wrong grade.
"""

from grader.common.students import PSEUDONYM
from grader.common.text import Reason
from grader.decisions.adjustments import Adjustment
from grader.platforms.moodle.download import NAME
from grader.results import attempt_log
from grader.results.result import Result
from grader.rosters.roster import STATUS, SUBMITTED, Roster

# The titles of columns.
GRADE, MAXIMUM = "Grade", "Maximum Grade"
MODIFIED, UNLOCKED = "Last modified (grade)", "Grade can be changed"
WORKFLOW = "Marking workflow state"
# The first part of a status, in lower case.
STATUS_SUBMITTED, STATUS_NONE = "submitted for grading", "no submission"
STATUS_REOPENED = "reopened"
# Suffixes of the status, as current and earlier versions of Moodle write them.
RESUBMITTED = {"resubmitted", "follow up submission received"}
DEFAULT_GROUP = "Default group"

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
SHARED_UPLOAD = Reason(
    "sharing the upload of Moodle's default group",
    "They are in no group, or in several. Find out whose work it is, and add the "
    "submission line to the authors' sections in adjustments.toml. Clear any grade "
    "that the others have in Moodle. To prevent this, give the assignment a grouping, "
    "and require a group to submit.",
)


def status(roster: Roster, line: int) -> str:
    """Returns the first part of the status in lower case, such as "reopened". Returns
    "" if the row is not from this assignment's worksheet."""
    if not roster.students[line].participant:
        return ""
    return f" {roster.cell(line, STATUS)} ".partition(" - ")[0].strip().lower()


def is_shared_by_default_group(result: Result, roster: Roster | None) -> bool:
    """Returns whether a result is the default group's, and that group is not a single
    student. Since Moodle 4.1, its folder is the only one without a number."""
    if roster is None or result.receipt.platform != NAME:
        return False
    folder = result.student
    if folder.participant and not folder.name.startswith(f"{DEFAULT_GROUP}-"):
        return False
    # A student who enrolled after the teams were frozen may have uploaded there too.
    groups = [s.group or roster.new_teams.get(i) for i, s in roster.students.items()]
    return groups.count(DEFAULT_GROUP) > 1


def has_submission_date(roster: Roster, line: int) -> bool:
    return bool(status(roster, line) and roster.cell(line, SUBMITTED).strip("-"))


def is_resubmitted(worksheet: Roster, line: int) -> bool:
    parts = worksheet.cell(line, STATUS).lower().split(" - ")
    return any(part.strip(" -") in RESUBMITTED for part in parts)


def is_unreleased(worksheet: Roster, line: int) -> bool:
    """Returns whether a marking workflow or blind marking keeps a student's grade out
    of the gradebook. `worksheet` must be the export, not the stored copy."""
    if state := worksheet.cell(line, WORKFLOW):
        return state.lower() != "released"
    student = worksheet.students[line]
    return student.name == f"{PSEUDONYM} {student.participant}"


def omission(
    roster: Roster, line: int, result: Result | None, own: Adjustment
) -> Reason | None:
    """Returns the reason to omit a student's grade and report, if there is one."""
    if own.is_scored or own.submission or own.excused:
        return None
    detail = f'submission = "{result.student.file}"' if result else ""
    if result and is_shared_by_default_group(result, roster):
        return SHARED_UPLOAD._replace(detail=detail)
    if result and attempt_log.current(result).by_hand:
        return None
    if status(roster, line) == STATUS_REOPENED:
        return REOPENED
    # After a change of groups, the status describes the new group's submission.
    is_regrouped = line in roster.new_teams or has_submission_date(roster, line)
    is_downloaded = result and result.receipt.platform == NAME
    if status(roster, line) == STATUS_NONE and is_downloaded and not is_regrouped:
        return NOT_SUBMITTED._replace(detail=detail)
    return None
