"""Writes one student's grade and report to Moodle.

Moodle has no compare-and-set, and ignores some writes without reporting an error. Each
write is therefore recorded first, sent directly after a read, and then read back.
"""

from grader.common.text import Reason, one_line
from grader.exports import checkoff_column, written_cells
from grader.exports.cell_basis import Basis
from grader.platforms.moodle.sync import rules
from grader.platforms.moodle.sync.assignment import Feedback
from grader.platforms.moodle.ledger import NOT_OURS, UNKNOWN
from grader.platforms.moodle.sync.planner import Planner, Update, report_hash
from grader.platforms.moodle.sync.rules import REPORT, Recipient
from grader.platforms.moodle.sync.snapshot import Snapshot
from grader.platforms.remote import Pages
from grader.scores.entries import LabResults


def _other_files(feedback: Feedback) -> set[tuple[str, int]]:
    return {(file.path, file.size) for file in feedback.files if file.path != REPORT}


class Delivery:
    def __init__(
        self,
        snapshot: Snapshot,
        results: LabResults,
        pages: Pages,
        is_preview: bool,
        publish: bool,
    ) -> None:
        self.snapshot = snapshot
        self.assignment, self.site = snapshot.assignment, snapshot.assignment.site
        self.ledger, self.results, self.pages = snapshot.ledger, results, pages
        self.written, self.is_preview = written_cells.load(results.folder), is_preview
        self.grades, self.updates = self.assignment.grades(), 0
        self.reread = {each.id for each in snapshot.in_turn(snapshot.members)}
        # A lab counts as published if Moodle already has a grade from the kit.
        self.ledger.is_published |= any(
            (grade := self.grades.get(each.id, Feedback()).grade)
            and grade in self.written.values.get(each.student.key, ())
            for each in snapshot.members
        )
        is_published = self.ledger.is_published or publish
        self.planner = Planner(snapshot, results, self.written, pages, is_published)

    def accept_fall(self, who: Recipient) -> None:
        case = self.planner.case(who, self.grades.get(who.member.id, Feedback()).grade)
        falls = [each.key for each in case.reasons() if each.code == rules.LOWER.code]
        self.ledger.accept(who.member.student, falls)

    def save(self) -> None:
        if self.written.values:
            written_cells.save(self.results.folder, self.written)
        self.ledger.save(self.results.folder)

    def _read(self, who: Recipient, after_write: bool = False) -> tuple[Feedback, bool]:
        """Returns a student's feedback, and whether their submission, team or extension
        has changed during this run. Identifies the report if it may have changed."""
        current, feedback = self.assignment.status(who.member)
        record, has_changed = who.record, current != who.member
        if feedback.modified != record.modified:
            file = next((each for each in feedback.files if each.path == REPORT), None)
            data = self.site.download(file.url, file.size) if file else b""
            is_known = report_hash(data) == record.report
            record.modified, record.report = feedback.modified, report_hash(data)
            if data and not (is_known or self.pages.is_report(data)):
                record.report = NOT_OURS
            elif data and not self.pages.is_provisional(data):
                # A resubmission during our write cannot be based on that report.
                record.has_seen_full_report |= not (after_write and has_changed)
        return feedback, has_changed

    def _read_cell(self, who: Recipient) -> None:
        who.record.cell, who.record.is_frozen = self.assignment.gradebook(who.member.id)

    def _has_new_deadline(self, who: Recipient, update: Update) -> bool:
        """Rereads the student's deadline before a grade is written, and every team
        member's deadline before a full report is written."""
        members = [who.member] if update.grade else []
        if update.report and update.attempt:
            members = [each.member for each in who.team]
        return any(
            self.snapshot.read_due_date(each) != each.due
            or each is not who.member
            and self.assignment.status(each)[0].extension != each.extension
            for each in members
        )

    def _plan_again(self, who: Recipient, feedback: Feedback) -> Update:
        self._read_cell(who)
        return self.planner.plan(who, feedback.grade)

    def _claim(self, who: Recipient, basis: Basis, is_confirmed: bool) -> None:
        """Records a grade as the grader's own. Until it has been read back, Moodle may
        have either this value or an earlier one."""
        key, values = who.member.student.key, self.written.values
        earlier = [] if is_confirmed else values.get(key, [])
        values[key] = [*(each for each in earlier if each != basis.value), basis.value]
        self.written.bases.setdefault(key, {})[basis.value] = basis
        self.written.kept.pop(key, None)

    def _write(self, who: Recipient, update: Update, feedback: Feedback) -> bool:
        """Returns False instead if anything has changed since `feedback` was read."""
        member, draft = who.member, None
        if self._has_new_deadline(who, update):
            return False
        if update.report is not None:
            # The draft area replaces all feedback files, including those of TAs.
            others = (file for file in feedback.files if file.path != REPORT)
            files = {
                file.path: self.site.download(file.url, file.size) for file in others
            }
            files |= {REPORT: update.report} if update.report else {}
            draft = self.site.upload(files)
        if update.claim:
            self._claim(who, update.claim, is_confirmed=False)
            checkoff_column.save(self.results)
        who.record.modified = UNKNOWN
        self.save()
        if self.assignment.status(member) != (member, feedback):
            return False
        self.assignment.write(member.id, update.grade, draft)
        return True

    def _finish(self, who: Recipient, update: Update) -> list[Reason]:
        if not (self.is_preview or update.changes):
            if update.claim:
                self._claim(who, update.claim, is_confirmed=True)
            if update.attempt and who.record.has_seen_full_report:
                who.record.released = update.attempt
        return update.reasons

    def _announce(self, who: Recipient, update: Update) -> None:
        self.updates += 1
        late = " (submitted late)" if update.grade and who.entry.late else ""
        changes = ", ".join(update.changes)
        print(f"  {one_line(who.row.name)}: {changes}{late}", flush=True)

    def deliver(self, who: Recipient) -> list[Reason]:
        """Updates one student, and returns the reasons why they are held."""
        user = who.member.id
        feedback = self.grades.get(user, Feedback())
        if feedback.modified != who.record.modified:
            feedback, _ = self._read(who)
        if user in self.reread or who.is_named:
            self._read_cell(who)
        update = self.planner.plan(who, feedback.grade)
        if not update.changes:
            return self._finish(who, update)
        feedback, has_changed = self._read(who)
        if has_changed:
            return [rules.CHANGED]
        update = self._plan_again(who, feedback)
        if update.changes and self.is_preview:
            self._announce(who, update)
        if self.is_preview or not update.changes:
            return self._finish(who, update)
        if not self._write(who, update, feedback):
            return [rules.CHANGED]
        stored, has_changed = self._read(who, after_write=True)
        was_frozen = who.record.is_frozen
        remaining = self._plan_again(who, stored)
        if who.record.is_frozen != was_frozen:
            return [rules.CHANGED]
        if remaining.changes or _other_files(feedback) - _other_files(stored):
            return [rules.IGNORED]
        self._announce(who, update)
        return self._finish(who, remaining) + [rules.CHANGED] * has_changed
