"""Writes results in Gradescope's results.json format."""

import json
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError
from grader.common.text import OUTPUT_MAX, cut, number, one_line, visible
from grader.results.result import write_atomically
from grader.results.score import scaled
from grader.results.statuses import BuildStatus
from grader.scores.causes import causes, points_lost
from grader.scores.entries import Entry, Row
from grader.scores.visibility import ShownStatus, ShownTest, View, view
from labs.course.lab import total

PATH = "results/results.json"  # relative to the autograder's folder
DEFAULT_HIDDEN = "after_published"  # after_due_date ignores later extensions


def results_json(
    row: Row, hidden: str = DEFAULT_HIDDEN, points: float | None = None
) -> dict[str, Any]:
    """Returns the student-visible results in Gradescope's format. A student who did not
    submit any lab gets 0 points and an explanation. `hidden` is the visibility of
    everything that depends on the hidden tests. Gradescope hides the total for as long
    as it hides any entry. With `points`, the scores are scaled to that maximum."""
    if not row.counts and not all(result.complete for result in row.results):
        raise GraderError(
            f"{one_line(row.student.name)} has no complete grade; rerun grading "
            "before you export"
        )
    if not any(entry.lab.of("hidden") for entry in row.entries):
        hidden = "visible"
    several = len(row.entries) > 1
    tests: list[dict[str, Any]] = []
    output: list[str] = []
    for entry in row.entries:
        suffix = f" ({entry.lab.label})" if several else ""
        heading = f"{entry.lab.label}\n" if several else ""
        if entry.result is None:
            lines = ["No files were submitted for this lab.", *entry.adjustment_notes]
            output.append(heading + visible("\n\n".join(lines)))
            tests += _other_items(entry, suffix, 0)
            continue
        student_view = view(entry)
        summary = _summary(entry, student_view)
        is_delayed = hidden != "visible"
        paragraphs = _paragraphs(entry, student_view, [] if is_delayed else summary)
        if paragraphs:
            output.append(heading + "\n\n".join(paragraphs))
        prefix = f"{entry.lab.id.removeprefix('lab')}." if several else ""
        tests += [_test(entry, test, prefix) for test in student_view.tests]
        earned = total(test.points for test in student_view.tests)
        tests += _other_items(entry, suffix, earned)
        if is_delayed and summary:
            text = cut("\n\n".join(summary), OUTPUT_MAX)
            status = ShownStatus.FAILED if points_lost(entry) else ShownStatus.PASSED
            tests.append(_item(f"Summary{suffix}", 0, text) | {"status": status})
    for test in tests:
        if "public" not in test.get("tags", ()):
            test["visibility"] = hidden
    table: dict[str, Any] = {
        "score": row.score,
        "execution_time": round(row.spent_ms / 1000),
        "output_format": "text",
        "test_output_format": "text",
        "test_name_format": "text",
        "visibility": "visible",
        "stdout_visibility": "hidden",
        "extra_data": _extra(row),
        "tests": tests,
    }
    if points and row.max and points != row.max:
        table["score"] = scaled(row.score, row.max, points)
        for test in tests:
            for key in ("score", "max_score"):
                test[key] = round(test[key] * points / row.max, 4)
        output.insert(
            0,
            f"The scores are scaled to {number(points)} points. The messages use the "
            f"original scale of {number(row.max)}.",
        )
    measures = [
        measure
        for result in row.results
        for test in result.tests
        if test.suite == "public" or hidden == "visible"
        for measure in test.measures
    ]
    if measures:
        table["leaderboard"] = [
            {
                "name": measure.title,
                "value": measure.value,
                "order": "asc" if measure.best == "least" else "desc",
            }
            for measure in measures
        ]
    if output:
        table["output"] = cut("\n\n".join(output), OUTPUT_MAX)
    return table


def _paragraphs(entry: Entry, seen: View, summary: list[str]) -> list[str]:
    """Returns a lab's output, starting with any build errors that cost points. Apart
    from `summary`, it does not depend on the hidden tests."""
    assert entry.result is not None
    notices = [
        f"{each.message}\n{each.log}".strip()
        for each in seen.needs
        if not each.depends_on_tests
    ]
    replaced = sum(need.whose == "starter" for need in entry.result.needs)
    first, last = notices[:replaced], notices[replaced:]
    if entry.result.build and seen.build_log:
        is_built = entry.result.build.status == BuildStatus.OK
        (last if is_built else first).append(f"Build log:\n{seen.build_log}")
    return [*filter(None, [seen.note]), *first, *summary, *last]


def _summary(entry: Entry, seen: View) -> list[str]:
    """Returns the paragraphs that can reveal the verdicts of hidden tests."""
    return [
        *_cause_list(entry, seen.tests),
        *map(visible, [*entry.breakdown.reasons, *entry.adjustment_notes]),
        *(each.message for each in seen.needs if each.depends_on_tests),
    ]


def _cause_list(entry: Entry, tests: list[ShownTest]) -> list[str]:
    """Returns a paragraph with the cost of each cause, if there are any."""
    lines = [
        f"  {cause.cost}: {' '.join(cause.title.split())}"
        for cause in causes(entry, tests)
        if cause.cost
    ]
    return ["\n".join(["Points lost:", *lines])] if lines else []


def _other_items(entry: Entry, suffix: str, earned: float) -> list[dict[str, Any]]:
    """Returns entries for the points that do not come from tests, so that all entries
    add up to the total. `earned` is the sum of the listed tests' points."""
    score, items = entry.breakdown, []
    if deduction := score.deduction:
        title = "Deduction" if deduction.points > 0 else "Repeated failures"
        items.append(_item(title + suffix, -deduction.points, deduction.reason))
    if allowance := score.allowance:
        # Unlike allowance.points, this includes tests that the lab no longer has.
        added = total([score.tests or 0, -earned, *(-each["score"] for each in items)])
        items.append(_item(f"Scaling{suffix}", added, allowance.reason))
    if change := total([score.code or 0, -(score.tests or 0)]):
        notes = " ".join(entry.adjustment_notes)
        items.append(_item(f"Adjustment{suffix}", change, notes))
    return items + [
        _item(
            mark.title + suffix,
            mark.value,
            "Not held yet." if mark.upcoming else "Marked by hand.",
            mark.max,
        )
        for mark in entry.marks
        if mark.value is not None and score.score is not None
    ]


def _item(name: str, points: float, text: str, maximum: float = 0) -> dict[str, Any]:
    return {
        "name": name,
        "score": points,
        "max_score": maximum,
        "visibility": "visible",
        "status": ShownStatus.FAILED if points < maximum else ShownStatus.PASSED,
        "output": visible(text),
    }


def _extra(row: Row) -> Any:
    """Returns the submission hash, versions and sandbox level for each lab."""
    each: list[Any] = [
        {
            "lab": result.lab,
            "lab_version": result.lab_version,
            "grader": result.grader,
            "submission": result.submission,
            "sandbox": result.level,
        }
        for result in row.results
    ]
    return each[0] if each and len(row.entries) == 1 else {"labs": each}


def _test(entry: Entry, test: ShownTest, prefix: str) -> dict[str, Any]:
    table: dict[str, Any] = {
        "name": test.name,
        "number": prefix + test.number,
        "score": test.points,
        "max_score": test.max,
        "visibility": "visible",
        "tags": [
            f"part {entry.lab.part_name(test.part)}",
            "hidden" if test.hidden else "public",
        ],
    }
    if test.status != ShownStatus.NOT_RUN:
        table["status"] = "failed" if test.status == ShownStatus.FAILED else "passed"
        table["output"] = cut(test.message, OUTPUT_MAX)
    else:
        table["output"] = "Not run."
    return table


def dump(table: dict[str, Any]) -> bytes:
    return (json.dumps(table, indent=1) + "\n").encode("ascii")


def write_results(row: Row, folder: Path, hidden: str, points: float | None) -> None:
    target = folder / PATH
    target.parent.mkdir(parents=True, exist_ok=True)
    write_atomically(target, dump(results_json(row, hidden, points)))
