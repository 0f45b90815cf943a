"""Runs the steps of sync for one lab. See RemoteLab for the order of the methods."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.students import Source
from grader.common.text import Reason
from grader.decisions import adjustments
from grader.exports import written_cells
from grader.platforms.moodle import held, ledger
from grader.platforms.moodle.sync import class_list, rules, submissions, tokens
from grader.platforms.moodle.sync.assignment import Assignment, Member
from grader.platforms.moodle.sync.delivery import Delivery
from grader.platforms.moodle.ledger import summary
from grader.platforms.moodle.sync.rules import Seat
from grader.platforms.moodle.sync.site import SiteError, parse_address
from grader.platforms.moodle.sync.snapshot import FAILED, Snapshot, with_progress
from grader.platforms.remote import EVERYBODY, Outcome, Pages
from grader.rosters import stored_roster
from grader.rosters.roster import Formats
from grader.scores import class_results
from grader.scores.entries import Entries, Entry, LabResults, Row
from labs.course.course_file import Course
from labs.course.lab import Lab


class LabSync:
    def __init__(self, course: Course, lab: Lab, formats: Formats) -> None:
        self.course, self.lab, self.formats = course, lab, formats
        self.out = course.results(lab.id)
        root, module = parse_address(course.assignments[lab.id])
        assignment = Assignment(tokens.open_site(root), module)
        self.title, self.token_file = assignment.title, tokens.path_of(root)
        self.ledger = ledger.load(self.out)
        self.is_new = self.ledger.assignment != f"{root} {module}"
        if self.is_new:
            self.ledger = ledger.Ledger(f"{root} {module}")
        self.is_started = self.ledger.is_started
        self.snapshot = Snapshot(
            assignment, self.ledger, adjustments.load(course, self.out)
        )
        self.roster = class_list.roster_of(self.snapshot, formats)
        self.accepted: set[int] = set()  # user IDs
        self.accepts_lower = False
        self.submitted: list[submissions.Submitted] = []

    def _listed(self, entries: Entries) -> Iterator[tuple[Member, Row, Entry]]:
        """Omits the students who are not participants."""
        members = self.snapshot.members
        for row, entry in entries:
            if entry.lines and entry.lines[0] < len(members):
                yield members[entry.lines[0]], row, entry

    def _stored(self, with_adjustments: bool = True) -> tuple[LabResults, Entries]:
        (found,) = class_results.read_leniently(
            self.course, self.lab, self.out, self.formats
        )
        if not with_adjustments:
            found = replace(found, adjustments=adjustments.Adjustments())
        return found, [
            (row, row.entries[0]) for row in class_results.everybody([found])
        ]

    def save_roster(self, accepted: Sequence[str]) -> None:
        (self.out / "results").mkdir(exist_ok=True)
        if not stored_roster.is_stored(self.roster, self.out):
            written_cells.follow_roster(self.out, self.roster, self.formats)
            stored_roster.save(self.lab, self.out, self.roster, self.formats)
        results, entries = self._stored()
        names = [name for name in accepted if name != EVERYBODY]
        rows = class_results.named([row for row, _ in entries], names)
        self.accepted = {
            member.id for member, row, _ in self._listed(entries) if row in rows
        }
        self.accepts_lower = EVERYBODY in accepted

        def may_move(entry: Entry, change: Reason) -> bool:
            member = self.snapshot.members[entry.lines[0]]
            team = submissions.author_of(member).file
            return (
                not self.snapshot.is_due(member, entry.adjustment)
                or bool(entry.result and entry.result.student.file == team)  # renamed
                or (
                    member.id in self.accepted
                    and change in self.ledger.record(member.student).held
                )
            )

        listed = [entry for _, _, entry in self._listed(entries)]
        class_list.follow_teams(self.roster, results, listed, self.formats, may_move)

    def download(self, archive: Path) -> list[Source]:
        # A submission line must not store one student's files under another's name.
        _, entries = self._stored(with_adjustments=False)
        known = {
            m.id: e.result.student for m, _, e in self._listed(entries) if e.result
        }
        # A download does not tell namesakes apart, except by participant number.
        unmatched = (e.result for row, e in entries if row.candidates and not e.lines)
        if numbered := {r.student.participant: r.student for r in unmatched if r}:
            users = self.snapshot.assignment.participant_numbers()
            known |= {users[n]: numbered[n] for n in numbered.keys() & users.keys()}
        self.submitted = submissions.changed(self.snapshot, known, self.out)
        return submissions.download(self.submitted, self.snapshot, self.lab, archive)

    def record_graded(self, sources: Sequence[Source]) -> None:
        files = {source.student.file for source in sources}
        for each in self.submitted:
            if each.author.file in files and (key := each.fingerprint(self.out)):
                self.ledger.graded[each.author.file] = key
        self.ledger.save(self.out)

    def _seats(self, entries: Entries) -> Iterator[tuple[Seat, Reason | None]]:
        """Yields each participant with any failure that affects their team."""
        listed, failures = list(self._listed(entries)), dict(self.snapshot.failures)
        due = {m.id: self.snapshot.is_due(m, e.adjustment) for m, _, e in listed}
        for member, row, entry in listed:
            team = [
                other.id
                for other, _, theirs in listed
                if other is member
                or (entry.team and theirs.team == entry.team)
                or (member.group and other.group == member.group)
            ]
            record, is_team_due = self.ledger.record(member.student), all(
                due[each] for each in team
            )
            is_named = member.id in self.accepted
            seat = Seat(
                member,
                row,
                entry,
                record,
                due[member.id],
                is_team_due,
                is_named or self.accepts_lower,
            )
            if is_named:
                # Only changes that the instructor has been shown are accepted.
                record.accepted += [
                    summary(r) for r in record.held if held.ACCEPT in r.advice
                ]
                record.reported = []
            yield seat, next(filter(None, map(failures.get, team)), None)

    def deliver(
        self, lab_results: LabResults, entries: Entries, pages: Pages, is_preview: bool
    ) -> Outcome:
        self.ledger.is_started |= not is_preview
        delivery = Delivery(self.snapshot, lab_results, pages, is_preview)
        seats = list(self._seats(entries))
        for seat, failure in with_progress(seats, "Checking student"):
            try:
                seat.record.held = [failure] if failure else delivery.deliver(seat)
            except SiteError as error:
                seat.record.held = [self.snapshot.fail(seat.member, error)]
            if rules.CHANGED in seat.record.held:
                seat.record.due_key = ""
        delivery.save()
        current = [(seat, reason) for seat, _ in seats for reason in seat.record.held]
        news = [
            (s.row, r)
            for s, r in current
            if is_preview or summary(r) not in s.record.reported
        ]
        return Outcome(
            delivery.updates,
            held.findings(lab_results, news),
            any(r.title in (FAILED.title, rules.IGNORED.title) for _, r in current),
        )

    def record_reported(self) -> None:
        for record in self.ledger.students.values():
            record.reported = list(map(summary, record.held))
        self.ledger.save(self.out)
