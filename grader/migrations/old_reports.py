"""Recovers the broken rule and the source line from a stored failure report. Results of
version 2.4.0 and earlier have no fields for them."""

from __future__ import annotations

import re
from dataclasses import replace

from grader.results.report_text import fields_of
from grader.results.result import TestResult

_SITE = re.compile(r"\bin (\w+ at [\w.-]+:\d+)")
_HANDOUT_LINK = re.compile(r"\([^\s(#]+\.html#[^\s(]+\)")


def completed(test: TestResult) -> TestResult:
    if test.passed or test.violated:
        return test
    fields = fields_of(test.message)
    # A "Test" field means that the violated rule differs from the rule under test.
    # Early releases stored the violated rule in the "Broken" field.
    label = "Expected" if "Test" in fields else "Rule"
    rule = _HANDOUT_LINK.sub("", fields.get("Broken", fields.get(label, "")))
    site = _SITE.search(fields.get("Seen", ""))
    return replace(test, violated=" ".join(rule.split()), site=site[1] if site else "")
