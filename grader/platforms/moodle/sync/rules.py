"""Decides whether a student whose deadline has passed gets the grade in the course
folder, or is held. This module has no side effects."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from grader.common.text import Reason, format_names
from grader.exports import holds
from grader.exports.accounting import without_score
from grader.exports.cell_basis import Basis
from grader.platforms.moodle.held import ACCEPT
from grader.platforms.moodle.ledger import Record
from grader.platforms.moodle.sync.assignment import DRAFT, GradebookCell, Member
from grader.results import attempt_log
from grader.results.statuses import Status
from grader.rosters.roster import Roster
from grader.scores.entries import Entry, LabResults, Row

# feedback.zip uses this name too, so sync and a manual upload replace the same file.
REPORT = "/feedback.html"
TEAM = Reason("in another team", f"To grade them with their new team, run: {ACCEPT}")
DEFAULT_GROUP = Reason(
    "in the default group",
    "They are in no group, or in several, and share one upload. To grade them on it, "
    f"run: {ACCEPT}",
)
ONLY_DRAFT = Reason("only a draft", f"To grade the draft, run: {ACCEPT}")
REMOVED = Reason("submission removed", f"To grade the removed files, run: {ACCEPT}")
REFUSED = Reason(
    "latest submission refused", f"To grade their previous submission, run: {ACCEPT}"
)
RESUBMITTED = Reason(
    "resubmitted after the full report", f"To grade the new files, run: {ACCEPT}"
)
LOWER = Reason("lower grade for unchanged code", f"To lower the grade, run: {ACCEPT}")
MISSING = Reason(
    "graded with files that this copy of the course lacks",
    f"If you removed those files on purpose, run: {ACCEPT}",
)
FOREIGN = Reason("graded by somebody else", f"To replace that grade, run: {ACCEPT}")
FROZEN = Reason(
    "overridden or locked in the gradebook",
    "To use the course folder's grade instead, remove the override or lock.",
)
TEAM_OPEN = Reason(
    "team resubmitted during a member's extension",
    "Their grades are updated after that extension, so wait for it to end.",
)
NAME_TAKEN = Reason(
    f"somebody else uploaded a {REPORT[1:]}", "Rename that file on their grading page."
)
NO_DUE_DATE = Reason("override without a due date", "Add a due date to the override.")
CHANGED = Reason("changed in Moodle during the run", "The next run updates them.")
IGNORED = Reason(
    "Moodle did not store the update",
    "To see the reason, open their grading page, and save it.",
)
# Replacements for the collect command's advice, keyed by the reason's title.
_ADVICE = {
    "no submission": "To give them a grade, set a score in adjustments.toml.",
    "excused": "Exclude their grades in Moodle's gradebook.",
    "unfinished": "The next run grades them again.",
}


@dataclass(eq=False)
class Recipient:
    """A participant, together with their results and their record."""

    member: Member
    row: Row
    entry: Entry
    record: Record
    is_due: bool  # whether their deadline has passed
    may_be_lowered: bool
    failure: Reason | None  # why their files or their due date could not be read
    outdated: Reason | None  # why their result needs a regrade
    team: list[Recipient] = field(default_factory=list)  # includes this participant

    def works_with(self, other: Recipient) -> bool:
        team, group = self.entry.team, self.member.group
        shares_result = team and team == other.entry.team
        return bool(
            other is self or shares_result or group and group == other.member.group
        )

    @property
    def is_team_due(self) -> bool:
        return all(each.is_due for each in self.team)


def team_change(roster: Roster, line: int) -> Reason:
    old, new = roster.students[line].group, roster.new_teams[line]
    return TEAM._replace(detail=f"{old or 'no team'}, now {new}")


def _is_chosen_attempt(entry: Entry) -> bool:
    by_hand = entry.result and attempt_log.current(entry.result).by_hand
    return bool(by_hand or entry.is_chosen)


def is_chosen_by_staff(entry: Entry) -> bool:
    """Returns whether the files that count need not be the student's current upload."""
    return _is_chosen_attempt(entry) or bool(entry.adjustment.submission)


def attempt_of(basis: Basis) -> str:
    return f"{basis.grade.author} {basis.since}"


def _share(basis: Basis) -> float:
    return round((basis.grade.total or 0) / (basis.grade.total_max or 1), 6)


@dataclass(frozen=True)
class Case:
    """Everything that is known about one student."""

    lab_results: LabResults
    who: Recipient
    grade: str  # on the grading page
    is_ours: bool  # whether the grader wrote `grade`
    cell: GradebookCell
    new: Basis  # the course folder's grade, whose value is "" if there is none
    old: Basis | None  # the grade that the grader wrote before
    missing: list[str]  # the files that `old` came from, and that no longer exist

    def team_change(self) -> Reason | None:
        roster, line = self.lab_results.roster, self.who.entry.lines[0]
        own = self.who.entry.adjustment
        if own.score is not None or own.submission or own.excused:
            return None
        if roster is None or line not in roster.new_teams:
            return None
        return team_change(roster, line)

    def _without_score(self) -> Reason:
        assert self.lab_results.roster is not None
        reason = without_score(self.who.row, self.who.entry, self.lab_results.roster)
        details = [reason.detail]
        if self.who.member.group == 0:
            details.append(DEFAULT_GROUP.title)
        if self.grade:
            details.append(f"Moodle has {self.grade}")
        advice = _ADVICE.get(reason.title, reason.advice)
        return Reason(reason.title, advice, "; ".join(filter(None, details)))

    def _submission_problems(self) -> Iterator[Reason]:
        entry, work = self.who.entry, self.who.member.work
        if entry.adjustment.score is not None:
            return
        latest = entry.newer or entry.result
        files = f"submission {latest.submission[:12]}" if latest else ""
        if entry.newer and entry.newer.status == Status.REFUSED:
            yield REFUSED._replace(detail=files)
        elif entry.newer:
            yield Reason("unfinished", _ADVICE["unfinished"])
        if is_chosen_by_staff(entry):
            return
        if self.who.member.group == 0:
            yield DEFAULT_GROUP._replace(detail=files)
        if work is None:
            yield REMOVED._replace(detail=files)
        elif work.status == DRAFT:
            yield ONLY_DRAFT._replace(detail=files)

    def _changes(self, old: Basis) -> Iterator[Reason]:
        """Compares the grade with the one that was written before."""
        before, now, entry = old.grade, self.new.grade, self.who.entry
        change = f"from {old.value} to {self.new.value}"
        # --with-reference changes a submission's hash without adding an attempt.
        is_same_attempt = (before.author, old.since) == (now.author, self.new.since)
        if is_same_attempt or before.submission == now.submission:
            is_lower = old.value != self.new.value and _share(self.new) < _share(old)
            if is_lower and not self.who.may_be_lowered:
                yield LOWER._replace(detail=change)
        elif before.author == now.author and not _is_chosen_attempt(entry):
            is_informed = any(t.record.has_seen_full_report for t in self.who.team)
            if not self.who.is_team_due:
                # Each new grade would tell the team its score on the hidden tests.
                yield TEAM_OPEN
            elif is_informed and entry.adjustment.score is None:
                yield RESUBMITTED._replace(
                    detail=f"{change}, submission {now.submission}"
                )
        if self.missing and old.value != self.new.value:
            yield MISSING._replace(detail=f"{change}, {format_names(self.missing)}")

    def _follows_a_teammates_report(self) -> bool:
        """Returns whether a teammate has the full report of an earlier attempt."""
        entry, author = self.who.entry, self.new.grade.author
        if _is_chosen_attempt(entry) or entry.adjustment.score is not None:
            return False
        released = {each.record.released for each in self.who.team}
        return any(
            each.startswith(f"{author} ") for each in released - {attempt_of(self.new)}
        )

    def reasons(self) -> Iterator[Reason]:
        """Yields every reason to hold the student."""
        if moved := self.team_change():
            yield moved
            return
        if self.who.outdated:
            yield self.who.outdated
            return
        if self.who.entry.is_cut_short:
            yield holds.out_of_time(self.lab_results)
            return
        if not self.new.value:
            yield self._without_score()
            return
        yield from self._submission_problems()
        if self.old:
            yield from self._changes(self.old)
        elif self._follows_a_teammates_report():
            yield RESUBMITTED._replace(detail=f"submission {self.new.grade.submission}")
        shown = self.cell.grade if self.cell.is_frozen else self.grade
        both = f"Moodle has {shown or 'no grade'}, the course folder {self.new.value}"
        if shown != self.new.value and self.cell.is_frozen:
            yield FROZEN._replace(detail=both)
        elif shown not in ("", self.new.value) and not self.is_ours:
            yield FOREIGN._replace(detail=both)
