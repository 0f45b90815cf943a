"""Writes results as JUnit XML. The output is for instructors only, because it contains
the names and full messages of hidden tests."""

import xml.etree.ElementTree as xml
from collections import Counter
from collections.abc import Sequence

from grader.common.text import visible
from grader.results.statuses import Status, Verdict
from grader.scores.entries import Row


def to_xml(rows: Sequence[Row]) -> bytes:
    """Returns one test suite for each student and lab."""
    root = xml.Element("testsuites")
    submitted = [(row, e, e.result) for row in rows for e in row.entries if e.result]
    authors = Counter((result.lab, result.student.file) for _, _, result in submitted)
    for row, entry, result in sorted(submitted, key=lambda each: each[2].lab):
        is_shared = authors[result.lab, result.student.file] > 1
        failures = sum(t.verdict == Verdict.FAILED for t in result.tests)
        errors = sum(t.verdict == Verdict.INFRA_ERROR for t in result.tests)
        suite = xml.SubElement(
            root,
            "testsuite",
            {
                "name": visible(row.name if is_shared else result.student.name),
                "package": result.lab,
                "tests": str(len(result.tests)),
                "failures": str(failures),
                "errors": str(errors),
                "time": f"{result.spent_ms / 1000:.3f}",
            },
        )
        if result.graded_at:
            suite.set("timestamp", result.graded_at)
        deduction, allowance = entry.breakdown.deduction, entry.breakdown.allowance
        has_score = entry.final_score is not None
        properties = xml.SubElement(suite, "properties")
        for name, value in (
            ("score", f"{entry.score:g}" if has_score else ""),
            ("max", f"{entry.max:g}"),
            ("status", result.status),
            ("seed", result.seed),
            ("sandbox", result.level),
            *([("deduction", visible(deduction.reason))] if deduction else []),
            *([("allowance", allowance.reason)] if allowance else []),
        ):
            xml.SubElement(properties, "property", name=name, value=str(value))
        for test in result.tests:
            group, _, name = test.name.partition(".")
            case = xml.SubElement(
                suite,
                "testcase",
                {
                    "classname": f"{result.lab}.{group}",
                    "name": name,
                    "time": f"{test.ms / 1000:.3f}",
                },
            )
            if test.verdict != Verdict.PASSED:
                tag = "failure" if test.verdict == Verdict.FAILED else "error"
                message = visible(test.text)
                child = xml.SubElement(
                    case,
                    tag,
                    {
                        "type": visible(test.kind),
                        "message": message.strip().partition("\n")[0][:200],
                    },
                )
                child.text = message
        if result.status in (Status.REFUSED, Status.INFRA_ERROR) and not result.tests:
            case = xml.SubElement(
                suite, "testcase", {"classname": result.lab, "name": "intake"}
            )
            xml.SubElement(case, "error", message=visible(result.note)[:200])
    xml.indent(root)
    text: bytes = xml.tostring(root, encoding="utf-8", xml_declaration=True)
    return text + b"\n"
