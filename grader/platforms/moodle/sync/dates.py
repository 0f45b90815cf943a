"""Describes the dates of an assignment that the instructor should know about."""

from collections.abc import Iterator

from grader.common.text import Reason
from grader.decisions.adjustments import Adjustment
from grader.platforms.moodle.sync.assignment import Member
from grader.platforms.moodle.sync.snapshot import Snapshot
from labs.course.course_file import due_text, in_zone

YEAR_S = 366 * 86400
NO_DUE_DATE = Reason("override without a due date", "Add a due date to the override.")
DISTANT = Reason(
    "deadline more than a year away",
    "Correct their extension or override in Moodle, or their due in adjustments.toml.",
)


def problem(snapshot: Snapshot, member: Member, own: Adjustment) -> Reason | None:
    """Returns the reason, if any, why a student would wait indefinitely for a grade."""
    deadline = snapshot.deadline(member, own)
    if snapshot.time <= snapshot.class_deadline or deadline <= snapshot.time + YEAR_S:
        return None
    year = str(snapshot.local(deadline).year)
    return DISTANT._replace(detail=f"in {year}") if member.due else NO_DUE_DATE


def notices(snapshot: Snapshot, has_late_credit: bool) -> Iterator[str]:
    assignment, typed = snapshot.assignment, snapshot.typed
    on_site = snapshot.local(assignment.due)
    ours = typed.due and in_zone(typed.due, on_site.tzinfo)
    if ours and abs(ours.timestamp() - assignment.due) >= 60:
        yield (
            f"The due date is {due_text(ours)} in course.toml, but {due_text(on_site)} "
            "in Moodle. Grades wait for the later one, so correct the wrong date or "
            "the course's timezone."
        )
    elif assignment.due > snapshot.time + YEAR_S:
        yield f"The due date in Moodle is not until {due_text(on_site)}. Correct it."
    if snapshot.time <= snapshot.class_deadline:
        return
    policy = "late_credit applies to it" if has_late_credit else "sync holds it"
    if not assignment.cutoff:
        yield (
            f"Moodle still accepts late work, and {policy}. To close the assignment, "
            "set its Cut-off date."
        )
    elif assignment.cutoff >= snapshot.time:
        cutoff = due_text(snapshot.local(assignment.cutoff))
        yield f"Moodle accepts late work until {cutoff}, and {policy}."
    elif not snapshot.ledger.is_published:
        yield "Moodle no longer accepts late work."
