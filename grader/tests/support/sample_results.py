"""Results that are constructed without grading anything."""

from dataclasses import replace

from grader.common.students import Student
from grader.platforms.gradescope import results as gradescope_results
from grader.report.pages.student_page import student_page
from grader.results.result import Build, Measure, Result, TestResult
from grader.results.statuses import BuildStatus, Kind, Verdict
from grader.scores.class_results import row
from grader.scores.entries import LabResults, Pair
from labs.course.lab import Lab


def graded(
    lab: Lab,
    fail: dict[str, str] | None = None,
    name: str = "Ada",
    kind: Kind = Kind.EXPECTATION,
) -> Result:
    """Returns a complete result that does not depend on this machine."""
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
        message = (fail or {}).get(test.name)
        passed = message is None
        result.add(
            TestResult(
                test.name,
                test.part,
                test.suite,
                test.points if passed else 0,
                test.points,
                Verdict.PASSED if passed else Verdict.FAILED,
                Kind.NONE if passed else kind,
                message or "",
                5,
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
