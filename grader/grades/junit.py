"""Writes results as JUnit XML. The output is for instructors only, because it contains
the names and full messages of hidden tests."""

import xml.etree.ElementTree as xml
from typing import Iterable

from grader.common.text import visible
from grader.results.result import Result
from grader.results.statuses import Status, Verdict


def to_xml(results: Iterable[Result]) -> bytes:
    root = xml.Element("testsuites")
    for result in results:
        failures = sum(t.verdict == Verdict.FAILED for t in result.tests)
        errors = sum(t.verdict == Verdict.INFRA_ERROR for t in result.tests)
        suite = xml.SubElement(
            root,
            "testsuite",
            {
                "name": visible(result.student.name),
                "package": result.lab,
                "tests": str(len(result.tests)),
                "failures": str(failures),
                "errors": str(errors),
                "time": f"{result.spent_ms / 1000:.3f}",
            },
        )
        if result.graded_at:
            suite.set("timestamp", result.graded_at)
        deduction = visible(result.deduction_reason)
        allowance = visible(result.allowance_reason)
        properties = xml.SubElement(suite, "properties")
        for name, value in (
            ("score", result.score),
            ("max", result.max),
            ("status", result.status),
            ("seed", result.seed),
            ("sandbox", result.level),
            *([("deduction", deduction)] if deduction else []),
            *([("allowance", allowance)] if allowance else []),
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
                message = visible(test.message)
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
