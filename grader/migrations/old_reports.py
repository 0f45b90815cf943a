"""Recovers the fields of a failure report that was stored as text, by version 2.7.0 or
earlier. Results of 2.4.0 and earlier also lack the broken rule and the source line.

Those reports also name files in the grading machine's kit, which the next submission
overwrote. Fields that refer to such files are removed.
"""

import re
from dataclasses import replace

from grader.results.report_fields import Field
from grader.results.result import TestResult

# These patterns match text that old releases stored, so do not update them when the
# judge's output changes.
_TITLED = re.compile(r"  (?:What happened (?=\()|Steps$|(?!What )[A-Z][a-z]+ +)")
_NAMES = {"Test": "test_rule", "Steps": "calls", "What happened": "story"}
# The name and label of each field without a title, and the fields that it can follow.
_STORY = "story", "story_step", "story_note"
_UNTITLED = (
    ("link", re.compile(r" {12}(?=\(\S+\.html#)"), ("rule", "test_rule")),
    ("story_step", re.compile(r" {1,4}\d+\. "), _STORY),
    ("story_note", re.compile(r" {9}\| "), _STORY),
    ("fault_replay", re.compile(r" {12}(?=\(make )"), ("faults",)),
)
_SITE = re.compile(r"\bin (\w+ at [\w.-]+:\d+)")


def _started_by(line: str, previous: str) -> Field | None:
    """Returns the field that starts on this line, if any."""
    if label := _TITLED.match(line):
        title = label[0].strip()
        return Field(_NAMES.get(title, title.lower()), label[0], line[label.end() :])
    for name, pattern, follows in _UNTITLED:
        if previous in follows and (label := pattern.match(line)):
            return Field(name, label[0], line[label.end() :])
    return None


def _with_fields(test: TestResult) -> TestResult:
    """Splits the message into fields that render as exactly the same text."""
    *lines, rest = test.message.split("\n")
    fields: list[Field] = []
    for line in lines:
        last = fields[-1] if fields else Field("", "", "")
        if field := _started_by(line, last.name):
            fields.append(field)
        elif line.startswith(" " * len(last.label)):
            fields[-1] = last._replace(text=f"{last.text}\n{line[len(last.label) :]}")
        else:
            fields.append(Field("other", "", line))
    return replace(test, fields=tuple(fields), message=rest)


def _with_rule_and_site(test: TestResult) -> TestResult:
    texts = {field.name: field.text for field in reversed(test.fields)}
    # A "Test" field means that the violated rule differs from the rule under test.
    # Early releases stored the violated rule in the "Broken" field.
    name = "expected" if "test_rule" in texts else "rule"
    rule = texts.get("broken", texts.get(name, ""))
    site = _SITE.search(texts.get("seen", ""))
    return replace(test, violated=" ".join(rule.split()), site=site[1] if site else "")


def _has_address(field: Field) -> bool:
    if field.name == "faults":  # a bare line count is useless without its command
        return bool(re.fullmatch(r"\d+ lines", field.text))
    return field.name in ("picture", "fault_replay")


def _without_addresses(test: TestResult) -> TestResult:
    kept = tuple(field for field in test.fields if not _has_address(field))
    has_run = any(field.name == "picture" for field in test.fields)
    return replace(test, fields=kept, has_run=has_run)


def completed(test: TestResult) -> TestResult:
    # Other messages, such as a puzzle's, may quote the student's text.
    if test.fields or not _TITLED.match(test.message):
        return test
    test = _without_addresses(_with_fields(test))
    return test if test.violated else _with_rule_and_site(test)
