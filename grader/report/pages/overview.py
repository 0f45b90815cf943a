"""The instructor's overview: what to do next, how the class did, and whom to check."""

from collections.abc import Sequence
from dataclasses import dataclass, replace

from grader.common.text import format_names
from grader.common.working_folder import WorkingFolder
from grader.report import attention
from grader.report.pages import sync_status
from grader.report.pages.answers_page import AnswersLink
from grader.report.pages.class_statistics import (
    Statistics,
    TableContext,
    collect_statistics,
    table_context,
)
from grader.report.pages.lab_summary import lab_summary
from grader.report.pages.page_commands import command, test_command
from grader.report.pages.similar_page import Similar
from grader.report.pages.student_page import StudentView
from grader.report.pages.templating import environment
from grader.results.result import Result
from grader.results.statuses import Status
from grader.scores.class_results import label, rows
from grader.scores.entries import Entry, LabResults, Row


def _missing_grade_reason(result: Result) -> str:
    """Explains why a submission has no grade and how to fix it. Returns an empty string
    if it has a grade."""
    if result.status == Status.REFUSED and not result.zero:
        return f"refused: {result.note}"
    if result.status == Status.INFRA_ERROR:
        return f"the grader failed: {result.note}. Rerun grading"
    if result.status == Status.PENDING:
        return f"grading did not finish: {result.note or 'interrupted'}. Rerun grading"
    return ""


@dataclass(frozen=True)
class ReviewItem:
    """A submission that the instructor should review."""

    row: Row
    entry: Entry  # its score may come from an earlier result
    result: Result  # the newest result
    reasons: list[str]
    costly: Sequence[str] = ()  # see class_statistics.costly_errors()


def _ungraded(rows: list[Row]) -> list[ReviewItem]:
    """Returns the submissions without a grade. Refused submissions come first, because
    they require action from the instructor."""
    found = []
    for row in rows:
        for entry in row.entries:
            decided = entry.adjustment.excused or entry.adjustment.is_scored
            for result in () if decided else (entry.result, entry.newer):
                if result is not None and (reason := _missing_grade_reason(result)):
                    found.append(ReviewItem(row, entry, result, [reason]))
    order = (Status.REFUSED, Status.INFRA_ERROR, Status.PENDING)
    return sorted(found, key=lambda item: order.index(item.result.status))


def _identical(rows: list[Row]) -> dict[tuple[str, str], list[tuple[str, str]]]:
    """Groups the team and name of each student by lab ID and submission hash.
    Unmodified starters and refused submissions are ignored."""
    found: dict[tuple[str, str], list[tuple[str, str]]] = {}
    for row in rows:
        for entry in row.entries:
            result = entry.result
            if result and result.status == Status.GRADED and not result.untouched:
                key = entry.lab.id, result.submission
                found.setdefault(key, []).append((entry.team, row.name))
    return found


def _to_review(rows: list[Row], statistics: Statistics) -> list[ReviewItem]:
    """Returns the graded submissions that the instructor should review."""
    found = []
    identical = _identical(rows)
    for row in rows:
        for entry in row.entries:
            if entry.result is None or _missing_grade_reason(entry.result):
                continue
            key = entry.lab.id, row.student.file
            reasons = list(statistics.to_review.get(key, []))
            costly = statistics.costly.get(key, [])
            same = identical.get((entry.lab.id, entry.result.submission), [])
            if names := [name for team, name in same if team != entry.team]:
                reasons.append(f"submitted the same files as {format_names(names, 3)}")
            if reasons or costly:
                found.append(ReviewItem(row, entry, entry.result, reasons, costly))
    return found


def _commands(lab_results: LabResults) -> dict[str, str]:
    """Returns templates for the commands that run a student's code. The result is empty
    if this kit does not support the rules that the class was graded under."""
    if not lab_results.lab.has_current_rules:
        return {}
    return {
        "test": f"{test_command(lab_results, 'STUDENT')} -- -k TEST",
        "fix": command(lab_results, "grade", "FILE", "--only", "STUDENT"),
    }


def overview_page(
    course_results: Sequence[LabResults],
    warnings: Sequence[str] = (),
    instructions: Sequence[str] = (),
    students: list[Row] | None = None,
    statistics: Statistics | None = None,
    similar: Sequence[Similar] = (),
    answers: Sequence[AnswersLink] = (),
    table: TableContext | None = None,
) -> str:
    """Renders the overview. `instructions` are the last steps under "What to do next".
    The rows, the statistics and `table` are computed unless the caller has them."""
    students = rows(course_results) if students is None else students
    table = table or table_context(students, course_results, None)
    statistics = statistics or collect_statistics(
        [StudentView.of(row) for row in students], table
    )
    course = course_results[0].course
    base = WorkingFolder.of(course)
    return (
        environment()
        .get_template("overview.html")
        .render(
            title=label([lab_results.lab for lab_results in course_results]),
            course=course,
            base=base.description,
            installed=not base.is_kit,
            table=table,
            commands={each.lab.id: _commands(each) for each in course_results},
            classes=[
                lab_summary(each, students, i, statistics)
                for i, each in enumerate(course_results)
            ],
            findings=[
                replace(each, advice=base.relative(each.advice))
                for each in attention.findings(course_results)
            ],
            synced=[sync_status.section(e.folder) for e in course_results if e.times],
            similar=similar,
            answers=answers,
            submissions=statistics.rows,
            levels=sorted(
                {r.level for b in course_results for r in b.results if r.level}
            ),
            ungraded=_ungraded(students),
            to_review=_to_review(students, statistics),
            warnings=[base.relative(each) for each in warnings],
            instructions=[base.relative(each) for each in instructions],
        )
    )
