"""Accounts for every student on a roster: each has a current grade, or is named with
the reason for not having one."""

from collections.abc import Iterator, Mapping, Sequence

from grader.common.text import Reason, counted, format_names
from grader.exports import holds
from grader.results.statuses import Status
from grader.rosters.roster import Roster
from grader.scores import class_results
from grader.scores.entries import Entry, LabResults, Row

ZEROED = Reason(
    "refused and scored as 0",
    "Their reports say why. To give them no grade instead, add --forget zero-refused.",
)


def without_score(row: Row, entry: Entry, roster: Roster) -> Reason:
    """Explains why a student on the roster has no score."""
    if entry.adjustment.excused:
        return Reason("excused", code="excused")
    if entry.unmarked and entry.has_withheld_marks:
        return Reason(
            "marked for an earlier answer",
            "Mark the new answers, or add --confirm-marks STUDENT.",
            ", ".join(mark.title for mark in entry.unmarked),
        )
    if entry.unmarked:
        return Reason(
            "not marked",
            "Add the marks to the lab's marks folder. Write 0 for missing work.",
            ", ".join(mark.title for mark in entry.unmarked),
        )
    waiting = entry.has_marks or entry.adjustment.bonus
    detail = "marks and bonuses count only with a score" if waiting else ""
    if entry.result and entry.result.receipt.text_only:
        return Reason("only text or a link", "Ask them to upload their files.", detail)
    if entry.result and entry.result.status == Status.REFUSED:
        advice = "Their reports say why. To give them 0, add --zero-refused."
        return Reason("refused", advice, detail)
    if entry.result:
        return Reason("unfinished", "Grade the download again.", detail, "unfinished")
    if row.is_test_student:
        return Reason("test student")
    if teams := [roster.new_teams[i] for i in entry.lines if roster.new_teams.get(i)]:
        if not any(roster.students[line].group for line in entry.lines):
            return Reason(
                "in a team that was graded without them",
                "If they worked on its submission, add --new-teams to this command, "
                "which gives this lab the teams on the roster.",
                teams[0],
            )
    has_submitted = any(roster.format.has_submission(roster, i) for i in entry.lines)
    if row.candidates or has_submitted:
        advice = "Grade a current download, and resolve any unmatched submissions."
        return Reason("no matching submission", advice, detail)
    return Reason("no submission", detail=detail, code="absent")


def summary(
    course_results: Sequence[LabResults],
    skipped: Mapping[tuple[str, int], Reason],
    one_section: bool = False,
) -> Iterator[str]:
    """Yields the lines to print. `skipped` explains the cells that an import file does
    not update, by lab ID and roster row. With `one_section`, only the students on the
    latest export are counted."""
    for index, each in enumerate(course_results):
        if each.roster is None:
            continue
        names: dict[tuple[str, str], list[str]] = {}
        graded = 0
        lines = each.roster.students.keys() - (each.roster.added if one_section else ())
        for row in class_results.everybody(course_results):
            entry = row.entries[index]
            for line in lines.intersection(entry.lines):
                reason = skipped.get((each.lab.id, line))
                reason = reason or holds.reason(entry, each)
                if reason is None and entry.score is not None and entry.is_zeroed:
                    reason = ZEROED
                if reason is None and entry.score is not None:
                    graded += 1
                    continue
                reason = reason or without_score(row, entry, each.roster)
                title, advice, detail, *_ = reason
                name = f"{row.name} ({detail})" if detail else row.name
                names.setdefault((title, advice), []).append(name)
        students = counted(len(lines), "student")
        yield f"{each.lab.label}, {students} on the roster:"
        yield f"{graded:5} graded"
        for (title, advice), listed in sorted(names.items()):
            everybody = format_names(listed, limit=None)
            yield f"{len(listed):5} {title}: {everybody}. {advice}".rstrip()
