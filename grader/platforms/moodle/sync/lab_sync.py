"""Runs the steps of sync for one lab. See RemoteLab for the order of the methods."""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

from grader.common.students import Source
from grader.common.text import Reason
from grader.decisions import adjustments
from grader.decisions.adjustments import Adjustments
from grader.exports import written_cells
from grader.platforms.moodle import held, ledger
from grader.platforms.moodle.sync import (
    class_list,
    dates,
    ownership,
    rules,
    submissions,
    tokens,
)
from grader.platforms.moodle.sync.assignment import Assignment, Member
from grader.platforms.moodle.sync.delivery import Delivery
from grader.platforms.moodle.sync.rules import Recipient
from grader.platforms.moodle.sync.site import SiteError, parse_address
from grader.platforms.moodle.sync.snapshot import (
    FAILED,
    FILTERED,
    Snapshot,
    with_progress,
)
from grader.platforms.moodle.sync.status_filter import StatusFilter
from grader.platforms.remote import EVERYBODY, Outcome, Pages, Request
from grader.rosters import stored_roster
from grader.rosters.roster import Formats, GradebookFormat
from grader.scores import class_results
from grader.scores.entries import Entries, Entry, LabResults, Row
from labs.course.course_file import Course
from labs.course.lab import Lab

_ERRORS = {FAILED.code, rules.IGNORED.code}
# These holds end a student's checks early, so any other holds go undetected.
_INTERRUPTIONS = {*_ERRORS, FILTERED.code, rules.CHANGED.code}


def _entries(results: LabResults) -> Entries:
    return [(row, row.entries[0]) for row in class_results.everybody([results])]


@contextmanager
def connect(
    course: Course,
    lab: Lab,
    worksheet: GradebookFormat,
    formats: Formats,
    request: Request,
) -> Iterator["LabSync"]:
    root, module = parse_address(course.assignments[lab.id])
    site = tokens.open_site(root, request.login_command)
    status_filter = StatusFilter(site, request.state, course.results(lab.id))
    try:
        assignment = Assignment(site, module)
        yield LabSync(
            course, lab, worksheet, formats, request, assignment, status_filter
        )
    finally:
        status_filter.restore()


class LabSync:
    def __init__(
        self,
        course: Course,
        lab: Lab,
        worksheet: GradebookFormat,
        formats: Formats,
        request: Request,
        assignment: Assignment,
        status_filter: StatusFilter,
    ) -> None:
        self.course, self.lab, self.formats, self.request = (
            course,
            lab,
            formats,
            request,
        )
        self.out, root = course.results(lab.id), assignment.site.root
        self.title, self.token_file = assignment.title, tokens.path_of(root)
        self.ledger = ledger.load(self.out)
        self.is_new = self.ledger.assignment != f"{root} {assignment.module}"
        if self.is_new:
            submissions.discard_previewed(self.ledger, self.out)
            self.ledger = ledger.Ledger(f"{root} {assignment.module}")
        self.is_started = bool(self.ledger.owner)
        self.is_owner = ownership.is_owner(self.ledger, request.state, self.out)
        may_write = self.is_owner or request.start and not self.is_new
        self.is_preview = request.preview or not may_write
        typed = adjustments.load(course, self.out)
        self.snapshot = Snapshot(assignment, self.ledger, typed, status_filter, request)
        self.roster = class_list.roster_of(self.snapshot, worksheet)
        self.accept = () if self.is_preview else request.accept
        self.named: set[int] = set()  # the user IDs that --accept names
        self.submitted: list[submissions.Submitted] = []

    def _listed(self, entries: Entries) -> Iterator[tuple[Member, Row, Entry]]:
        """Omits the students who are not participants."""
        members = self.snapshot.members
        for row, entry in entries:
            if entry.lines and entry.lines[0] < len(members):
                yield members[entry.lines[0]], row, entry

    def _stored(self) -> LabResults:
        where = self.course, self.lab, self.out
        return class_results.read_leniently(*where, self.formats)[0]

    def _may_move(self, entry: Entry, change: Reason) -> bool:
        member = self.snapshot.members[entry.lines[0]]
        team = submissions.author_of(member).file
        is_renamed = entry.result is not None and entry.result.student.file == team
        is_accepted = change.key in self.ledger.accepted.get(member.student.user, ())
        is_due = self.snapshot.is_due(member, entry.adjustment)
        return is_renamed or is_accepted or not is_due

    def save_roster(self) -> None:
        (self.out / "results").mkdir(exist_ok=True)
        if not stored_roster.is_stored(self.roster, self.out):
            written_cells.follow_roster(self.out, self.roster, self.formats)
            stored_roster.save(self.lab, self.out, self.roster, self.formats)
        results = self._stored()
        entries = _entries(results)
        listed = list(self._listed(entries))
        names = [name for name in self.accept if name != EVERYBODY]
        rows = class_results.named([row for row, _ in entries], names)
        files = {row.student.file for row in rows}
        self.named = {m.id for m, row, _ in listed if row.student.file in files}
        for member, _, _ in listed:
            shown = self.ledger.record(member.student).shown
            if member.id in self.named:
                self.ledger.accept(member.student, shown)
            elif EVERYBODY in self.accept:
                falls = [key for key in shown if key.split()[0] == rules.LOWER.code]
                self.ledger.accept(member.student, falls)
        if self.accept or self.request.publish and not self.is_preview:
            self.ledger.is_published |= self.request.publish
            self.ledger.save(self.out)
        own = [entry for _, _, entry in listed]
        class_list.follow_teams(self.roster, results, own, self.formats, self._may_move)

    def download(self, folder: Path) -> list[Source]:
        # A submission line must not store one student's files under another's name.
        entries = _entries(replace(self._stored(), adjustments=Adjustments()))
        known = {
            m.id: e.result.student for m, _, e in self._listed(entries) if e.result
        }
        # In a download, only participant numbers distinguish namesakes.
        unmatched = (e.result for row, e in entries if row.candidates and not e.lines)
        if numbered := {r.student.participant: r.student for r in unmatched if r}:
            users = self.snapshot.assignment.participant_numbers()
            known |= {users[n]: numbered[n] for n in numbered.keys() & users.keys()}
        self.submitted = submissions.changed(self.snapshot, known, self.out)
        return submissions.download(self.submitted, self.snapshot, self.lab, folder)

    def record_graded(self, sources: Sequence[Source]) -> None:
        files = {source.student.file for source in sources}
        for each in self.submitted:
            if each.author.file in files:
                each.record(self.ledger, self.out)
        self.ledger.save(self.out)

    def _recipients(
        self, entries: Entries, outdated: Mapping[str, Reason]
    ) -> list[Recipient]:
        found = []
        for member, row, entry in self._listed(entries):
            record = self.ledger.record(member.student)
            is_due = self.snapshot.is_due(member, entry.adjustment)
            facts = self.snapshot.failures.get(member.id), outdated.get(entry.key[1])
            is_named = member.id in self.named
            found.append(
                Recipient(member, row, entry, record, is_due, is_named, *facts)
            )
        for each in found:
            each.team = list(filter(each.works_with, found))
        return found

    def deliver(
        self,
        lab_results: LabResults,
        entries: Entries,
        pages: Pages,
        outdated: Mapping[str, Reason],
    ) -> Outcome:
        if not (self.is_preview or self.is_owner):
            ownership.take(self.ledger, self.request.state, self.out)
        snapshot, publish = self.snapshot, self.request.publish
        delivery = Delivery(snapshot, lab_results, pages, self.is_preview, publish)
        recipients = self._recipients(entries, outdated)
        # A lower grade can be accepted before any run has shown it.
        for each in recipients:
            if each.is_due and (each.is_named or EVERYBODY in self.accept):
                delivery.accept_fall(each)
        if self.accept:
            delivery.save()
        for each in with_progress(recipients, "Checking student"):
            try:
                reasons = delivery.deliver(each)
            except SiteError as error:
                reasons = [snapshot.fail(each.member, error)]
            each.record.held = reasons
            if _INTERRUPTIONS.isdisjoint(reason.code for reason in reasons):
                each.record.is_report_held = rules.holds_report(reasons)
                each.record.shown = [reason.key for reason in reasons if reason.facts]
        delivery.save()
        holds = [(each.row, r) for each in recipients for r in each.record.held]
        return Outcome(
            delivery.updates,
            held.findings(lab_results, holds),
            list(dates.notices(snapshot, bool(lab_results.scheme.late_credit))),
            snapshot.time > snapshot.class_deadline,
            self.ledger.is_published,
            has_failures=any(reason.code in _ERRORS for _, reason in holds),
        )
