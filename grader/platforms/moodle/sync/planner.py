"""Computes the changes that one student's grade and report need."""

from hashlib import sha256
from typing import NamedTuple

from grader.common.text import Reason, number
from grader.exports.cell_basis import Basis, Inputs
from grader.exports.written_cells import WrittenCells
from grader.platforms.moodle import rescale
from grader.platforms.moodle.rows import GRADE
from grader.platforms.moodle.sync import dates, rules
from grader.platforms.moodle.sync.assignment import DRAFT
from grader.platforms.moodle.ledger import NOT_OURS
from grader.platforms.moodle.sync.rules import Recipient
from grader.platforms.moodle.sync.snapshot import Snapshot
from grader.platforms.remote import Pages, Received
from grader.results import settings
from grader.results.score import scaled
from grader.scores.entries import Entry, LabResults


class Update(NamedTuple):
    grade: str | None  # "" to withdraw the grade, or None to leave it
    report: bytes | None  # empty to delete the report, or None to leave it
    attempt: str  # identifies the attempt if the student is due its full report
    claim: Basis | None  # the grade to record as the grader's own
    reasons: list[Reason]  # why the student is held

    @property
    def changes(self) -> list[str]:
        found = []
        if self.grade is not None:
            found.append(f"grade {self.grade or 'withdrawn'}")
        if self.report:
            found.append("full report" if self.attempt else "provisional report")
        elif self.report is not None:
            found.append("report deleted")
        return found


def report_hash(report: bytes) -> str:
    return sha256(report).hexdigest()[:16] if report else ""


def _received(who: Recipient, snapshot: Snapshot) -> Received:
    member, entry, work, notice = who.member, who.entry, who.member.work, ""
    if rules.is_chosen_by_staff(entry) and not entry.newer:
        notice = "The course staff chose the files that were tested."
    elif member.group == 0:
        notice = "You are in no group, or in several. Please contact the course staff."
        return Received([], None, notice, False, who.is_due)
    elif work is None:
        return Received([], None, "You have no submission now.", False, who.is_due)
    elif work.status == DRAFT:
        notice = "This is only a draft. To get a grade, press Submit assignment."
    files = [(file.path[1:], file.size) for file in work.files] if work else []
    return Received(
        files, snapshot.local(work.modified) if work else None, notice, True, who.is_due
    )


class Planner:
    def __init__(
        self,
        snapshot: Snapshot,
        results: LabResults,
        written: WrittenCells,
        pages: Pages,
        is_published: bool,
    ) -> None:
        self.snapshot, self.results = snapshot, results
        self.written, self.pages, self.is_published = written, pages, is_published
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

    def case(self, who: Recipient, grade: str) -> rules.Case:
        key, new, old = who.member.student.key, self._basis(who.entry), None
        if self.scale:
            rescale.convert(self.written, key, self.maximum, lambda each: each == grade)
        if history := self.written.values.get(key, []):
            value = grade if grade in history else history[-1]
            old = self.written.basis(key, value) or self.inputs.recovered(
                who.row, value
            )
        missing = list(self.inputs.missing(old, new)) if old else []
        return rules.Case(self.results, who, grade, grade in history, new, old, missing)

    def _stated_grade(self, case: rules.Case, is_kept: bool) -> str:
        """`is_kept` says whether Moodle keeps a grade that differs from ours."""
        grade = case.shown if is_kept else case.new.value
        text = f"Your grade in Moodle is {grade} of {number(self.maximum)}."
        if not grade:
            text = "You have no grade in Moodle."
        return text + " The course staff decided that, not the points below." * is_kept

    def _report(self, case: rules.Case, is_full: bool, is_kept: bool) -> bytes | None:
        who = case.who
        if who.record.report == NOT_OURS:
            return None
        if who.entry.adjustment.withhold:
            return b""
        if is_full:
            return self.pages.full(who.row, self._stated_grade(case, is_kept))
        if case.team_change() or who.is_team_due and who.record.has_seen_full_report:
            return None  # the student is held
        if who.entry.result is None:
            return b""
        return self.pages.provisional(who.row, _received(who, self.snapshot))

    def _unaccepted(self, case: rules.Case) -> list[Reason]:
        found, user = list(case.reasons()), case.who.member.student.user
        accepted = self.snapshot.ledger.accepted.setdefault(user, [])
        if not case.obstacle():  # an acceptance expires once its reason is gone
            accepted[:] = [key for key in accepted if key in {r.key for r in found}]
        return [each for each in found if each.key not in accepted]

    def plan(self, who: Recipient, grade: str) -> Update:
        """`grade` is the current value on the grading page."""
        record, own = who.record, who.entry.adjustment
        if failure := next(filter(None, (each.failure for each in who.team)), None):
            is_deleted = own.withhold and record.report not in ("", NOT_OURS)
            return Update(None, b"" if is_deleted else None, "", None, [failure])
        case, new, claim = self.case(who, grade), None, None
        reasons = self._unaccepted(case) if who.is_due else []
        if not who.is_due and case.is_ours and not record.is_frozen:
            new = ""  # the student has since been granted an extension
        elif who.is_due and self.is_published and not reasons:
            # A student who enrols again keeps the grade, except in the gradebook.
            is_current = grade == case.new.value and record.cell
            if not (is_current or record.is_frozen):
                new = case.new.value
            if new or is_current and case.is_ours:
                claim = case.new
        is_full = (
            self.is_published and who.is_team_due and not rules.holds_report(reasons)
        )
        report = self._report(case, is_full, is_kept=bool(reasons))
        if report is not None and report_hash(report) == record.report:
            report = None
        if record.report == NOT_OURS:
            reasons.append(rules.NAME_TAKEN)
        if problem := dates.problem(self.snapshot, who.member, own):
            reasons.append(problem)
        return Update(new, report, rules.attempt_of(case.new) * is_full, claim, reasons)
