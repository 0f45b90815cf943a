"""The participants of an assignment and their deadlines, at the start of a run."""

import sys
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from typing import TypeVar

from grader.common.text import Reason
from grader.decisions.adjustments import Adjustment, Adjustments
from grader.platforms.moodle.ledger import Ledger
from grader.platforms.moodle.progress import digest
from grader.platforms.moodle.sync.assignment import Assignment, Member
from grader.platforms.moodle.sync.site import SiteError
from grader.platforms.moodle.sync.status_filter import StatusFilter
from grader.platforms.remote import Request

FILTERED = Reason(
    "hidden by your filter in Moodle",
    "Moodle does not reveal their due dates. Clear all filters on the assignment's "
    "Submissions page, including the status and the initials.",
    code="filtered",
)
FAILED = Reason("request failed", "The next run tries again.", code="failed")
_FILTER_ERROR = "userisfilteredout"
# Moodle cannot list overrides of due dates or of grades cheaply. They are cached, and
# each run rereads this many of each kind in turn. A write always rereads them first.
REREAD = 6
_LAST_TIME = datetime(9999, 12, 30, tzinfo=UTC).timestamp()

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
        self,
        assignment: Assignment,
        ledger: Ledger,
        typed: Adjustments,
        status_filter: StatusFilter,
        request: Request,
    ) -> None:
        self.assignment, self.ledger, self.typed = assignment, ledger, typed
        self.status_filter, self.runs = status_filter, request.state.runs
        # The time is taken first, so the snapshot has all work submitted before it.
        self.time = assignment.site.time
        self.class_deadline = typed.deadline(Adjustment(), assignment.due)
        self.failures: dict[int, Reason] = {}  # by user ID
        members = assignment.members()
        waiting = list(filter(self._is_waiting, members))
        reread = {
            each.id for each in (waiting if request.publish else self.in_turn(waiting))
        }
        self.members = [
            self._with_due_date(each, each.id in reread)
            for each in with_progress(members, "Reading due date")
        ]
        for each in self.members:
            on_site = each.due and max(each.due, each.extension)
            ledger.times.deadlines[each.student.user] = on_site

    def in_turn(self, members: list[Member]) -> list[Member]:
        """Returns the next few members in round-robin order, whose cache this run
        refreshes."""
        start = self.runs * REREAD % max(1, len(members))
        return [*members[start:], *members[:start]][:REREAD]

    def fail(self, member: Member, error: SiteError) -> Reason:
        """Records a failed request for one student. Raises SiteError instead if the
        whole site is failing."""
        self.assignment.site.check()
        is_filtered = error.code == _FILTER_ERROR
        reason = FILTERED if is_filtered else FAILED._replace(detail=str(error))
        self.failures[member.id] = reason
        return reason

    def read_due_date(self, member: Member) -> int:
        """Rereads and caches a member's due date after overrides."""
        try:
            due = self.assignment.due_date(member.id)
        except SiteError as error:
            if error.code != _FILTER_ERROR or not self.status_filter.clear():
                raise
            due = self.assignment.due_date(member.id)
        self.ledger.record(member.student).due = due
        return due

    def _is_waiting(self, member: Member) -> bool:
        """Returns whether a changed override could affect a member's next delivery."""
        record = self.ledger.record(member.student)
        lacks_report = bool(member.work) and not record.has_seen_full_report
        return self.time > member.due and (
            lacks_report or not 0 < record.due < self.time
        )

    def _with_due_date(self, member: Member, rereads: bool) -> Member:
        record, is_past = self.ledger.record(member.student), self.time > member.due
        if not (is_past or member.work):
            return member
        key = digest((member.due, is_past, member.work, member.group))
        try:
            if rereads or key != record.due_key:
                self.read_due_date(member)
                record.due_key = key
        except SiteError as error:
            if key != record.due_key:
                self.fail(member, error)
                return member
        return replace(member, due=record.due)

    def deadline(self, member: Member, own: Adjustment) -> float:
        """Returns a student's latest deadline, on the site or in the course folder."""
        return self.typed.deadline(own, self.ledger.times.deadline(member.student.user))

    def is_due(self, member: Member, own: Adjustment) -> bool:
        return self.time > self.deadline(member, own)

    def local(self, time: float) -> datetime:
        return datetime.fromtimestamp(min(time, _LAST_TIME), self.typed.zone or UTC)
