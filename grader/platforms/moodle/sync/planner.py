"""Computes the changes that one student's grade and report need."""

from hashlib import sha256
from typing import NamedTuple

from grader.common.text import Reason, number
from grader.exports.cell_basis import Basis, Inputs
from grader.exports.written_cells import WrittenCells
from grader.platforms.moodle import rescale
from grader.platforms.moodle.rows import GRADE
from grader.platforms.moodle.sync import rules
from grader.platforms.moodle.sync.assignment import DRAFT, GradebookCell, Member
from grader.platforms.moodle.ledger import NOT_OURS, summary
from grader.platforms.moodle.sync.rules import Recipient
from grader.platforms.moodle.sync.snapshot import Snapshot
from grader.platforms.remote import Pages, Received
from grader.results import settings
from grader.results.score import scaled
from grader.scores.entries import Entry, LabResults


class Update(NamedTuple):
    grade: str | None  # "" to withdraw the grade, or None to leave it
    report: bytes | None  # empty to delete the report, or None to leave it
    is_full: bool  # whether `report` is the full report
    claim: Basis | None  # the grade to record as the grader's own
    reasons: list[Reason]  # why the student is held

    @property
    def changes(self) -> list[str]:
        found = []
        if self.grade is not None:
            found.append(f"grade {self.grade or 'withdrawn'}")
        if self.report:
            found.append("full report" if self.is_full else "provisional report")
        elif self.report is not None:
            found.append("report deleted")
        return found


def report_hash(report: bytes) -> str:
    return sha256(report).hexdigest()[:16] if report else ""


def _received(member: Member, entry: Entry, snapshot: Snapshot) -> Received:
    work, notice = member.work, ""
    if rules.is_chosen_by_staff(entry) and not entry.newer:
        notice = "The course staff chose the files that were tested."
    elif member.group == 0:
        notice = "You are in no group, or in several. Please contact the course staff."
        return Received([], None, notice, is_tested=False)
    elif work is None:
        return Received([], None, "You have no submission now.", is_tested=False)
    elif work.status == DRAFT:
        notice = "This is only a draft. To get a grade, press Submit assignment."
    files = [(file.path[1:], file.size) for file in work.files] if work else []
    return Received(
        files, snapshot.local(work.modified) if work else None, notice, True
    )


class Planner:
    def __init__(
        self,
        snapshot: Snapshot,
        results: LabResults,
        written: WrittenCells,
        pages: Pages,
    ) -> None:
        self.snapshot, self.results = snapshot, results
        self.written, self.pages = written, pages
        self.maximum = snapshot.assignment.maximum
        options = settings.load(results.folder).options
        self.scale = not (options and options.no_scale)
        self.inputs = Inputs(results, GRADE, self.maximum, self.scale)

    def _basis(self, entry: Entry) -> Basis:
        if entry.score is None or entry.adjustment.excused:
            return self.inputs.basis(entry, "")
        points = scaled(
            entry.score, entry.max, self.maximum if self.scale else entry.max
        )
        return self.inputs.basis(entry, number(min(points, self.maximum)))

    def _case(self, who: Recipient, grade: str, cell: GradebookCell) -> rules.Case:
        key, new, old = who.member.student.key, self._basis(who.entry), None
        if self.scale:
            rescale.convert(self.written, key, self.maximum, lambda each: each == grade)
        if history := self.written.values.get(key, []):
            value = grade if grade in history else history[-1]
            old = self.written.basis(key, value) or self.inputs.recovered(
                who.row, value
            )
        missing = list(self.inputs.missing(old, new)) if old else []
        return rules.Case(
            self.results, who, grade, grade in history, cell, new, old, missing
        )

    def _report(self, case: rules.Case, is_full: bool) -> bytes | None:
        who = case.who
        if who.record.report == NOT_OURS:
            return None
        if who.entry.adjustment.withhold:
            return b""
        if is_full:
            return self.pages.full(who.row)
        if case.team_change() or who.is_team_due and who.record.has_seen_full_report:
            return None  # the student is held
        if who.entry.result is None:
            return b""
        return self.pages.provisional(
            who.row, _received(who.member, who.entry, self.snapshot)
        )

    def plan(self, who: Recipient, grade: str, cell: GradebookCell) -> Update:
        """`grade` is the current value on the grading page."""
        if failure := next(filter(None, (each.failure for each in who.team)), None):
            is_deleted = who.entry.adjustment.withhold and who.record.report not in (
                "",
                NOT_OURS,
            )
            return Update(None, b"" if is_deleted else None, False, None, [failure])
        case, record = self._case(who, grade, cell), who.record
        new, claim, reasons = None, None, []
        if who.is_due:
            found = list(case.reasons())
            # --accept expires once the reason for the hold no longer applies.
            record.accepted = [s for s in map(summary, found) if s in record.accepted]
            reasons = [each for each in found if summary(each) not in record.accepted]
            # A student who enrols again keeps the grade, except in the gradebook.
            is_current = grade == case.new.value and cell.grade
            if not (reasons or is_current or cell.is_frozen):
                new = case.new.value
            if new or not reasons and is_current and case.is_ours:
                claim = case.new
        elif case.is_ours and not cell.is_frozen:
            new = ""  # the student has since been granted an extension
        is_full = who.is_team_due and not reasons
        report = self._report(case, is_full)
        if report is not None and report_hash(report) == record.report:
            report = None
        if record.report == NOT_OURS:
            reasons.append(rules.NAME_TAKEN)
        if not who.member.due and self.snapshot.time > self.snapshot.assignment.due:
            reasons.append(rules.NO_DUE_DATE)
        return Update(new, report, is_full, claim, reasons)
