"""Decides whether a student whose deadline has passed gets the grade in the course
folder, or is held. This module has no side effects."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field

from grader.common.text import Reason, format_names
from grader.exports import holds
from grader.exports.accounting import without_score
from grader.exports.cell_basis import Basis, explain
from grader.platforms.moodle.held import ACCEPT
from grader.platforms.moodle.ledger import Record
from grader.platforms.moodle.sync.assignment import DRAFT, Member
from grader.results import attempt_log
from grader.results.statuses import Status
from grader.rosters.roster import Roster
from grader.scores.entries import Entry, LabResults, Row

# feedback.zip uses this name too, so sync and a manual upload replace the same file.
REPORT = "/feedback.html"


def _acceptable(code: str, title: str, purpose: str) -> Reason:
    return Reason(title, f"{purpose}, run: {ACCEPT}", code=code)


# The ledger stores the codes, so they must not change. --accept lifts a hold only if it
# has facts, and only for as long as they stay the same.
TEAM = _acceptable("team", "in another team", "To grade them with their new team")
DEFAULT_GROUP = _acceptable(
    "default-group",
    "in the default group",
    "They are in no group, or in several, and share one upload. To grade them on it",
)
ONLY_DRAFT = _acceptable("draft", "only a draft", "To grade the draft")
REMOVED = _acceptable("removed", "submission removed", "To grade the removed files")
REFUSED = _acceptable(
    "refused-latest", "latest submission refused", "To grade their previous submission"
)
RESUBMITTED = _acceptable(
    "resubmitted", "resubmitted after the full report", "To grade the new files"
)
LATE = _acceptable(
    "late",
    "late work that no late_credit covers",
    "Grant an extension, or set a score in adjustments.toml. To give the credit shown",
)
UNCERTAIN = _acceptable(
    "uncertain",
    "late, and an earlier upload may be worth more",
    "That upload has other answers, or was not graded with the current tests. Set a "
    "total in adjustments.toml. To give the grade in the overview instead",
)
LOWER = _acceptable("lower", "lower grade", "To lower the grade")
MISSING = _acceptable(
    "missing-files",
    "graded with files that this copy of the course lacks",
    "If you removed those files on purpose",
)
FOREIGN = _acceptable("foreign", "graded by somebody else", "To replace that grade")
FROZEN = _acceptable(
    "frozen",
    "overridden or locked in the gradebook",
    "To use the course folder's grade instead, remove the override or lock. Then",
)
TEAM_OPEN = Reason(
    "team resubmitted during a member's extension",
    "Their grades are updated after that extension, so wait for it to end.",
)
NAME_TAKEN = Reason(
    f"somebody else uploaded a {REPORT[1:]}", "Rename that file on their grading page."
)
CHANGED = Reason(
    "changed in Moodle during the run", "The next run updates them.", code="changed"
)
IGNORED = Reason(
    "Moodle did not store the update",
    "To see the reason, open their grading page, and save it.",
    code="ignored",
)


def holds_report(reasons: list[Reason]) -> bool:
    """Returns whether these holds also block the full report. A grade that somebody
    else has set does not."""
    return any(each.code not in (FOREIGN.code, FROZEN.code) for each in reasons)


# Replacements for the collect command's advice, keyed by the reason's code.
_ADVICE = {
    "absent": "To give them a grade, set a total in adjustments.toml.",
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
    is_named: bool  # whether --accept names them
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
    return TEAM.about(f"{old} {new}", f"{old or 'no team'}, now {new}")


def _is_chosen_attempt(entry: Entry) -> bool:
    by_hand = entry.result and attempt_log.current(entry.result).by_hand
    return bool(by_hand or entry.is_chosen)


def is_chosen_by_staff(entry: Entry) -> bool:
    """Returns whether the files that count need not be the student's current upload."""
    return _is_chosen_attempt(entry) or bool(entry.adjustment.submission)


def attempt_of(basis: Basis) -> str:
    return f"{basis.grade.author} {basis.since}"


def _share(points: float | None, maximum: float) -> float:
    return round((points or 0) / (maximum or 1), 6)


def _is_same_work(old: Basis, new: Basis) -> bool:
    # --with-reference changes a submission's hash without adding an attempt.
    is_same_attempt = attempt_of(old) == attempt_of(new)
    return is_same_attempt or old.grade.submission == new.grade.submission


@dataclass(frozen=True)
class Case:
    """Everything that is known about one student."""

    lab_results: LabResults
    who: Recipient
    grade: str  # on the grading page
    is_ours: bool  # whether the grader wrote `grade`
    new: Basis  # the course folder's grade, whose value is "" if there is none
    old: Basis | None  # the grade that the grader wrote before
    missing: list[str]  # the files that `old` came from, and that no longer exist

    def team_change(self) -> Reason | None:
        roster, line = self.lab_results.roster, self.who.entry.lines[0]
        own = self.who.entry.adjustment
        if own.is_scored or own.submission or own.excused:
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
        advice = _ADVICE.get(reason.code, reason.advice)
        return Reason(reason.title, advice, "; ".join(filter(None, details)))

    def _lateness(self) -> Iterator[Reason]:
        entry, old, new = self.who.entry, self.old, self.new
        if not (entry.result and (late := entry.lateness)):
            return
        is_delivered = (
            old and attempt_of(old) == attempt_of(new) and not old.grade.is_typed
        )
        if late.days > len(entry.scheme.late_credit) and not is_delivered:
            yield LATE.about(f"{new.grade.submission} {late.days}", late.text)
        if late.is_uncertain and not (
            is_delivered and late.credit.timely_tests is None
        ):
            facts = f"{new.grade.submission} {entry.result.lab_version[:12]}"
            yield UNCERTAIN.about(facts, late.text)

    def _submission_problems(self) -> Iterator[Reason]:
        entry, work = self.who.entry, self.who.member.work
        if entry.adjustment.is_scored:
            return
        latest = entry.newer or entry.result
        hashed = latest.submission[:12] if latest else ""
        files = hashed or "none", f"submission {hashed}"
        if entry.newer and entry.newer.status == Status.REFUSED:
            yield REFUSED.about(*files)
        elif entry.newer:
            yield Reason("unfinished", _ADVICE["unfinished"])
        yield from self._lateness()
        if is_chosen_by_staff(entry):
            return
        if self.who.member.group == 0:
            yield DEFAULT_GROUP.about(*files)
        if work is None:
            yield REMOVED.about(*files)
        elif work.status == DRAFT:
            yield ONLY_DRAFT.about(*files)

    def _is_unexplained_fall(self, old: Basis) -> bool:
        """Returns whether the grade drops for a reason other than marks or
        adjustments."""
        before, now, own = old.grade, self.new.grade, self.who.entry.adjustment
        falls = _share(now.total, now.total_max) < _share(
            before.total, before.total_max
        )
        if not falls or old.value == self.new.value or own.total is not None:
            return False
        # Late credit does not apply to the instructor's score, so it may disappear.
        has_new_credit = now.late != before.late and (now.late or not own.is_scored)
        if has_new_credit or now.code_max != before.code_max:
            return True
        if own.is_scored or own.submission and before.author != now.author:
            return False
        return _share(now.tests, now.code_max) < _share(before.tests, before.code_max)

    def _changes(self, old: Basis) -> Iterator[Reason]:
        """Compares the grade with the one that was written before."""
        now, entry = self.new.grade, self.who.entry
        change = f"from {old.value} to {self.new.value}"
        is_upload = old.grade.author == now.author and not _is_chosen_attempt(entry)
        is_resubmitted = is_upload and not _is_same_work(old, self.new)
        is_informed = any(t.record.has_seen_full_report for t in self.who.team)
        if is_resubmitted and not self.who.is_team_due:
            # Each new grade would tell the team its score on the hidden tests.
            yield TEAM_OPEN
        elif is_resubmitted and is_informed and not entry.adjustment.is_scored:
            yield RESUBMITTED.about(
                now.submission, f"{change}, submission {now.submission}"
            )
        elif self._is_unexplained_fall(old):
            yield LOWER.about(self.new.value, f"{change}; {explain(old, self.new)}")
        if self.missing and old.value != self.new.value:
            yield MISSING.about(
                self.new.value, f"{change}, {format_names(self.missing)}"
            )

    def _follows_a_teammates_report(self) -> bool:
        """Returns whether a teammate has the full report of an earlier attempt."""
        entry, author = self.who.entry, self.new.grade.author
        if _is_chosen_attempt(entry) or entry.adjustment.is_scored:
            return False
        released = {each.record.released for each in self.who.team}
        return any(
            each.startswith(f"{author} ") for each in released - {attempt_of(self.new)}
        )

    def obstacle(self) -> Reason | None:
        """Returns the reason, if any, why the student has no usable grade."""
        if found := self.team_change() or self.who.outdated:
            return found
        if self.who.entry.is_cut_short:
            return holds.out_of_time(self.lab_results)
        return None if self.new.value else self._without_score()

    @property
    def shown(self) -> str:
        """The grade that the student sees in Moodle."""
        return self.who.record.cell if self.who.record.is_frozen else self.grade

    def reasons(self) -> Iterator[Reason]:
        """Yields every reason to hold the student."""
        if obstacle := self.obstacle():
            yield obstacle
            if self.who.entry.unmarked and not self.team_change():
                yield from self._submission_problems()
            return
        yield from self._submission_problems()
        new, submission = self.new.value, self.new.grade.submission
        if self.old:
            yield from self._changes(self.old)
        elif self._follows_a_teammates_report():
            yield RESUBMITTED.about(submission, f"submission {submission}")
        both = f"Moodle has {self.shown or 'no grade'}, the course folder {new}"
        if self.shown != new and self.who.record.is_frozen:
            yield FROZEN._replace(detail=both)
        elif self.shown not in ("", new) and not self.is_ours:
            yield FOREIGN.about(f"{self.shown} {new}", both)
