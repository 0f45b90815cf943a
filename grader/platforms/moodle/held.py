"""Lists the students whom sync is holding, for the terminal and the overview."""

from collections.abc import Iterable

from grader.common.text import Advice, Reason
from grader.platforms.moodle import ledger
from grader.scores import class_results
from grader.scores.entries import Entries, Finding, LabResults, Overlap, Row

ACCEPT = "{accept}"  # a placeholder for the command that accepts a change


def findings(results: LabResults, held: Iterable[tuple[Row, Reason]]) -> list[Finding]:
    groups: dict[tuple[str, str], list[tuple[Row, str]]] = {}
    for row, (title, advice, detail, *_) in held:
        groups.setdefault((title, advice), []).append((row, detail))
    where = results.course, results.lab, results.folder
    accept = class_results.command(*where, "sync", "--accept", "STUDENT")
    return [
        Finding(
            f"Held by sync: {title}",
            students,
            Advice(advice.replace(ACCEPT, accept), [accept]),
            overlap=Overlap.NONE,
        )
        for (title, advice), students in sorted(groups.items())
    ]


def stored_findings(results: LabResults, entries: Entries) -> list[Finding]:
    """Returns the students whom the latest run held."""
    records = ledger.load(results.folder).students
    held = (
        (row, reason)
        for row, entry in entries
        if entry.lines and row.student.user in records
        for reason in records[row.student.user].held
    )
    return findings(results, held)
