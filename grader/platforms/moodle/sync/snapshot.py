"""The participants of an assignment and their deadlines, at the start of a run."""

import math
import sys
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import TypeVar

from grader.common.text import Reason
from grader.decisions.adjustments import Adjustment, Adjustments
from grader.platforms.moodle.ledger import Ledger
from grader.platforms.moodle.progress import digest
from grader.platforms.moodle.sync.assignment import Assignment, Member
from grader.platforms.moodle.sync.site import SiteError
from labs.course.course_file import in_zone

FILTERED = Reason(
    "hidden by your filter in Moodle",
    "Moodle does not reveal their due dates. Clear all filters on the assignment's "
    "Submissions page, including the status and the initials.",
)
FAILED = Reason("request failed", "The next run tries again.")

T = TypeVar("T")


def with_progress(items: Sequence[T], verb: str) -> Iterator[T]:
    """Shows a counter, but only on a terminal, so that cron sends no mail."""
    for index, item in enumerate(items, 1):
        if sys.stdout.isatty():  # erases the counter as soon as other output follows
            print(f"{verb} {index} of {len(items)}", end="\r", flush=True)
            print("\x1b[K", end="")
        yield item


class Snapshot:
    def __init__(
        self, assignment: Assignment, ledger: Ledger, typed: Adjustments
    ) -> None:
        self.assignment, self.ledger, self.class_due = assignment, ledger, typed.due
        self.zone = typed.zone or UTC
        # The time is taken first, so the snapshot has all work submitted before it.
        self.time = assignment.site.time
        self.failures: dict[int, Reason] = {}  # by user ID
        self.members = [
            self._with_due_date(each)
            for each in with_progress(assignment.members(), "Reading due date")
        ]

    def fail(self, member: Member, error: SiteError) -> Reason:
        """Records a failed request for one student. Raises SiteError instead if the
        whole site is failing."""
        self.assignment.site.check()
        is_filtered = error.code == "userisfilteredout"
        reason = FILTERED if is_filtered else FAILED._replace(detail=str(error))
        self.failures[member.id] = reason
        return reason

    def _with_due_date(self, member: Member) -> Member:
        """Applies any override. That takes one request per student, so the date is
        cached unless the student is waiting for a grade after the class's due date."""
        record, is_past = self.ledger.record(member.student), self.time > member.due
        if not (is_past or member.work):
            return member
        key = digest((member.due, is_past, member.work, member.group))
        is_finished = record.has_seen_full_report and 0 < record.due < self.time
        if key != record.due_key or is_past and not is_finished:
            try:
                record.due, record.due_key = self.assignment.due_date(member.id), key
            except SiteError as error:
                self.fail(member, error)
                return member
        return replace(member, due=record.due)

    def is_due(self, member: Member, own: Adjustment) -> bool:
        """Returns whether all of a student's deadlines have passed, including those in
        the course folder. Those include their last minute."""
        typed = (in_zone(each, self.zone) for each in (own.due, self.class_due) if each)
        ends = [(each + timedelta(minutes=1)).timestamp() for each in typed]
        return self.time > max(member.due or math.inf, member.extension, *ends)

    def local(self, time: int) -> datetime:
        return datetime.fromtimestamp(time, self.zone)
