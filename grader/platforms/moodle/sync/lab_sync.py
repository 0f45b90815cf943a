"""Runs the steps of sync for one lab. See RemoteLab for the order of the methods."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.students import Source
from grader.common.text import Reason
from grader.decisions import adjustments
from grader.decisions.adjustments import Adjustments
from grader.exports import written_cells
from grader.platforms.moodle import held, ledger
from grader.platforms.moodle.ledger import summary
from grader.platforms.moodle.sync import class_list, rules, submissions, tokens
from grader.platforms.moodle.sync.assignment import Assignment, Member
from grader.platforms.moodle.sync.delivery import Delivery
from grader.platforms.moodle.sync.rules import Recipient
from grader.platforms.moodle.sync.site import SiteError, parse_address
from grader.platforms.moodle.sync.snapshot import FAILED, Snapshot, with_progress
from grader.platforms.remote import EVERYBODY, Outcome, Pages
from grader.rosters import stored_roster
from grader.rosters.roster import Formats
from grader.scores import class_results
from grader.scores.entries import Entries, Entry, LabResults, Row
from labs.course.course_file import Course
from labs.course.lab import Lab


def _entries(results: LabResults) -> Entries:
    return [(row, row.entries[0]) for row in class_results.everybody([results])]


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
            submissions.discard_previewed(self.ledger, self.out)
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

    def _stored(self) -> LabResults:
        where = self.course, self.lab, self.out
        return class_results.read_leniently(*where, self.formats)[0]

    def _may_move(self, entry: Entry, change: Reason) -> bool:
        member = self.snapshot.members[entry.lines[0]]
        team = submissions.author_of(member).file
        is_renamed = entry.result is not None and entry.result.student.file == team
        was_shown = change in self.ledger.record(member.student).held
        is_accepted = was_shown and member.id in self.accepted
        is_due = self.snapshot.is_due(member, entry.adjustment)
        return is_renamed or is_accepted or not is_due

    def save_roster(self, accepted: Sequence[str]) -> None:
        (self.out / "results").mkdir(exist_ok=True)
        if not stored_roster.is_stored(self.roster, self.out):
            written_cells.follow_roster(self.out, self.roster, self.formats)
            stored_roster.save(self.lab, self.out, self.roster, self.formats)
        results = self._stored()
        entries = _entries(results)
        listed = list(self._listed(entries))
        names = [name for name in accepted if name != EVERYBODY]
        rows = class_results.named([row for row, _ in entries], names)
        files = {row.student.file for row in rows}
        self.accepted = {m.id for m, row, _ in listed if row.student.file in files}
        self.accepts_lower = EVERYBODY in accepted
        own = [entry for _, _, entry in listed]
        class_list.follow_teams(self.roster, results, own, self.formats, self._may_move)

    def download(self, archive: Path) -> list[Source]:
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
        return submissions.download(self.submitted, self.snapshot, self.lab, archive)

    def record_graded(self, sources: Sequence[Source]) -> None:
        files = {source.student.file for source in sources}
        for each in self.submitted:
            if each.author.file in files and (key := each.fingerprint(self.out)):
                self.ledger.graded[each.author.file] = key
        self.ledger.save(self.out)

    def _recipients(
        self, entries: Entries, outdated: Mapping[str, Reason]
    ) -> list[Recipient]:
        found = []
        for member, row, entry in self._listed(entries):
            record = self.ledger.record(member.student)
            if is_accepted := member.id in self.accepted:
                # --accept applies only to changes that an earlier run has reported.
                shown = (each for each in record.held if held.ACCEPT in each.advice)
                record.accepted += map(summary, shown)
                record.reported = []
            is_due = self.snapshot.is_due(member, entry.adjustment)
            may_lower = is_accepted or self.accepts_lower
            failure = self.snapshot.failures.get(member.id)
            regrade = outdated.get(entry.key[1])
            found.append(
                Recipient(
                    member, row, entry, record, is_due, may_lower, failure, regrade
                )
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
        is_preview: bool,
    ) -> Outcome:
        self.ledger.is_started |= not is_preview
        delivery = Delivery(self.snapshot, lab_results, pages, is_preview)
        recipients = self._recipients(entries, outdated)
        for each in with_progress(recipients, "Checking student"):
            try:
                each.record.held = delivery.deliver(each)
            except SiteError as error:
                each.record.held = [self.snapshot.fail(each.member, error)]
            if rules.CHANGED in each.record.held:
                each.record.due_key = ""
        delivery.save()
        news: list[tuple[Row, Reason]] = []
        reported: list[tuple[Row, Reason]] = []
        for each in recipients:
            for reason in each.record.held:
                is_known = summary(reason) in each.record.reported
                (reported if is_known else news).append((each.row, reason))
        titles = {reason.title for _, reason in (*news, *reported)}
        return Outcome(
            delivery.updates,
            held.findings(lab_results, news),
            held.findings(lab_results, reported),
            has_failures=bool(titles & {FAILED.title, rules.IGNORED.title}),
        )

    def record_reported(self) -> None:
        for record in self.ledger.students.values():
            record.reported = list(map(summary, record.held))
        self.ledger.save(self.out)
