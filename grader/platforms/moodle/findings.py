"""Finds the students who need attention because of what Moodle's worksheet states."""

from collections.abc import Iterator

from grader.common.students import describe
from grader.common.text import Reason
from grader.exports import holds
from grader.platforms.moodle import rows
from grader.platforms.moodle.download import NAME
from grader.rosters.identity import name_key
from grader.rosters.roster import Roster
from grader.scores.entries import Entries, Entry, Finding, LabResults, Overlap, Row


def awaits_worksheet(entry: Entry, roster: Roster) -> bool:
    """Returns whether a submission is unmatched because the roster is the worksheet of
    another assignment, which has other participant numbers and groups."""
    if not entry.result or entry.lines or entry.result.receipt.platform != NAME:
        return False
    return not all(student.participant for student in roster.students.values())


def _omission(entry: Entry, lab_results: LabResults) -> Reason | None:
    """Like holds.omission(), but ignores the statuses of an old worksheet."""
    reason = holds.omission(entry, lab_results)
    if reason is None or lab_results.old_rows.isdisjoint(entry.lines):
        return reason
    return reason if reason.title == rows.SHARED_UPLOAD.title else None


def _misassigned(entries: Entries, roster: Roster) -> Iterator[tuple[Row, str]]:
    """Yields the students whose `submission` line names the upload of a namesake."""
    owners = {s.participant: s for s in roster.students.values() if s.participant}
    for row, entry in entries:
        if not (entry.adjustment.submission and entry.result and entry.lines):
            continue
        listed, author = roster.students[entry.lines[0]], entry.result.student
        owner = owners.get(author.participant, listed)
        names = {name_key(each.name) for each in (listed, author, owner)}
        if owner != listed and len(names) == 1:
            yield row, f"{author.file} belongs to {describe(owner)}"


def findings(lab_results: LabResults, entries: Entries) -> Iterator[Finding]:
    roster, file = lab_results.roster, lab_results.adjustments.path
    assert roster is not None
    yield Finding(
        "Not matched to a student yet",
        [(row, "") for row, entry in entries if awaits_worksheet(entry, roster)],
        "Run collect with this lab's worksheet before you use any reports or check-off "
        "sheets. The worksheet identifies groups, anonymous students and students with "
        "the same name.",
        needs_action=True,
    )
    yield Finding(
        "Graded on a namesake's submission",
        list(_misassigned(entries, roster)),
        f"Unless they worked together, delete their submission lines from {file}.",
        needs_action=True,
    )
    reopened, unsubmitted = [], []
    omitted: dict[tuple[str, str], list[tuple[Row, str]]] = {}
    for row, entry in entries:
        if reason := _omission(entry, lab_results):
            students = omitted.setdefault((reason.title, reason.advice), [])
            students.append((row, reason.detail))
        elif set(entry.lines) - lab_results.old_rows and entry.code_score is not None:
            status = rows.status(roster, entry.lines[0])
            if status == rows.STATUS_REOPENED:
                reopened.append((row, ""))
            elif status not in ("", rows.STATUS_SUBMITTED, rows.STATUS_NONE):
                unsubmitted += [(row, status)] if entry.result else []
    for (title, advice), students in omitted.items():
        yield Finding(
            title[0].upper() + title[1:],
            students,
            advice,
            needs_action=True,
            overlap=Overlap.ALL,
        )
    yield Finding(
        "Reopened in Moodle, but exported",
        reopened,
        "Your score, submission line or correction replaces the grade of their "
        "previous attempt. Reapply any penalty after the import.",
    )
    yield Finding(
        "Draft or unknown status in Moodle",
        unsubmitted,
        f"Their files were graded anyway. To overrule that, set a score in {file}.",
    )
