"""Results that are constructed without grading anything."""

from collections.abc import Mapping
from dataclasses import replace

from grader.common.students import Student
from grader.platforms.gradescope import results as gradescope_results
from grader.report.pages.student_page import student_page
from grader.results.report_fields import Field
from grader.results.result import Build, Measure, Result, TestResult
from grader.results.statuses import BuildStatus, Kind, Verdict
from grader.scores.class_results import row
from grader.scores.entries import LabResults, Pair
from labs.course.lab import Lab

# The labels differ from the judge's, because the grader must not depend on them.
REPORT = (
    Field("rule", " Promise: ", "A get returns the latest value."),
    Field("link", "          ", "(handouts/lab2.html#part-b)"),
    Field("expected", " Wanted:  ", "[2, 0]"),
    Field("seen", " Got:     ", "an overflow\n  in find at ring.c:7"),
    Field("printed", " Output:  ", "\n  Where     in the reference solution"),
    Field("story", " Story: ", "(4 nodes, N=3)"),
    Field("story_step", "  1. ", "A client puts\na value. [#51]"),
    Field("story_note", "   | ", "node 1 prints: 2. A client leaves."),
    Field("story_step", "  2. ", "A get misses it. [#58]  <- first wrong step"),
    Field("again", " Repeat:  ", "make test-lab2 T=Ring.Opens SEED=0x5ec2e7"),
)


def graded(
    lab: Lab,
    fail: Mapping[str, str | tuple[Field, ...]] | None = None,
    name: str = "Ada",
    kind: Kind = Kind.EXPECTATION,
) -> Result:
    """Returns a complete result that does not depend on this machine. `fail` has the
    message or the report of each failed test."""
    result = Result(
        lab=lab.id,
        student=Student(name, "ada", "17", "ada@example.edu", ""),
        submission="a" * 64,
        grader="1.0+test",
        lab_version="b" * 64,
        seed="0x0000000000000007",
        max=lab.points,
        level="full",
        build=Build(BuildStatus.OK, "ring.c:3: warning: unused", 812),
        spent_ms=2_345,
    )
    for test in lab.tests:
        report = (fail or {}).get(test.name)
        passed = report is None
        result.add(
            TestResult(
                test.name,
                test.part,
                test.suite,
                test.points if passed else 0,
                test.points,
                Verdict.PASSED if passed else Verdict.FAILED,
                Kind.NONE if passed else kind,
                report if isinstance(report, str) else "",
                5,
                fields=report if isinstance(report, tuple) else (),
            ),
            lab,
        )
    result.settle(lab)
    return replace(result, graded_at="2024-01-31T12:00:00+00:00")


def lab_results(lab: Lab, *several: Result) -> LabResults:
    pairs: list[Pair] = [(result, None) for result in several]
    return LabResults(lab, pairs, folder=lab.path.parent / "out")


def student_outputs(result: Result, lab: Lab) -> list[str]:
    return [
        student_page(row(lab, result)),
        gradescope_results.dump(
            gradescope_results.results_json(row(lab, result))
        ).decode(),
    ]


def raced(lab: Lab, name: str, ms: float, rate: float, letter: str) -> Result:
    """Returns a result whose first test measured the given latency and throughput."""
    result = replace(graded(lab, name=name), submission=letter * 64)
    result.student = replace(result.student, file=name)
    result.tests[0].measures = (
        Measure("99.9th percentile", "ms", ms, "least"),
        Measure("Throughput", "gets/s", rate, "most"),
    )
    return result
