"""Lists what the instructor of a synced lab has to decide, each with its remedy."""

from collections import Counter
from collections.abc import Iterator

from grader.common.text import format_names
from grader.exports import freshness
from grader.platforms.remote import Outcome
from grader.report import attention
from grader.results.statuses import BuildStatus
from grader.scores import class_results
from grader.scores.class_results import CourseResults
from grader.scores.entries import Finding, LabResults
from labs.course import questions


def _failed_by_most(results: LabResults) -> list[str]:
    built = [
        each
        for each in results.results
        if each.counts and not each.untouched
        if each.build and each.build.status == BuildStatus.OK
    ]
    names = (o.name for each in built for o in each.outcomes if not o.passed)
    return [
        f"{name} ({count} of {len(built)})"
        for name, count in Counter(map(results.lab.current_name, names)).most_common()
        if count > max(1, len(built) / 2) and name not in results.waivers
    ]


def _after_deadline(course_results: CourseResults, outcome: Outcome) -> Iterator[str]:
    (results,) = course_results
    # Skip the findings for students without a score, because they duplicate the hold.
    held = {
        row.student.file
        for each in outcome.held
        for row, _ in each.students
        if row.entries[0].final_score is None
    }
    entries = [(row, row.entries[0]) for row in course_results.everybody]
    late = Finding(
        "Submitted late",
        [
            (row, entry.lateness.text)
            for row, entry in entries
            if entry.lateness and entry.lateness.days <= len(entry.scheme.late_credit)
        ],
        "To count the late upload with full credit, grant an extension.",
    )
    if late.students:
        yield late.listing()
    for each in attention.findings(course_results):
        students = [pair for pair in each.students if pair[0].student.file not in held]
        if each.needs_action and students:
            yield Finding(each.title, students, each.advice).listing()
    has_answers = any(entry.written_work for _, entry in entries)
    if has_answers and questions.assigned(results.lab):
        if not any(mark.shared for mark in results.marks):
            yield (
                "The written answers have no marks, so they earn no points. To change "
                f"that, mark them in {results.folder / 'answers.html'}."
            )
    if tests := _failed_by_most(results):
        where = results.course, results.lab, results.folder
        yield (
            f"Most of the class fails {format_names(tests)}. If a test is unfair, run: "
            + class_results.command(*where, "sync", "--pass-test", "TEST")
        )


def items(course_results: CourseResults, outcome: Outcome) -> Iterator[str]:
    """Requires current pages, because the similarity check runs when they are
    written."""
    (results,) = course_results
    yield from (finding.listing() for finding in outcome.held)
    if outcome.is_over:
        yield from _after_deadline(course_results, outcome)
    if groups := freshness.latest_advice(results.folder, "similarity").splitlines():
        yield (
            f"Similar submissions: {'; '.join(groups)}. Compare them in "
            f"{results.folder / 'similar.html'}, and set total = 0 for a copy."
        )
    for problem in freshness.latest_advice(results.folder, "pages").splitlines():
        yield f"Warning: {problem}"
    yield from outcome.notices
    if outcome.is_over and not outcome.is_published:
        where = results.course, results.lab, results.folder
        yield (
            "The grades are not published. To release them with the full reports, run: "
            + class_results.command(*where, "sync", "--publish")
        )
