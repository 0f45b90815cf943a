"""Decides which parts of a result a student may see. All student-facing pages and
exports use this module.

A hidden test shows only a neutral name and its fixed hint, never its real name, its
values or the program's output. If a public test shows the same cause, or if a minor
error or another part's file made it fail, it shows that instead of a misleading hint.
The names of hidden tests are redacted from all other text, such as build logs and the
messages of public tests.
"""

from __future__ import annotations

import re
from collections import Counter
from dataclasses import dataclass
from functools import cache
from typing import NamedTuple

from grader.common.string_enum import StringEnum
from grader.common.text import cut, number, visible
from grader.results.grouping import GroupKey, GroupKind, key_of
from grader.results.report_fields import Field
from grader.results.result import Need, Result, TestResult
from grader.results.statuses import BuildStatus, Kind, Status, Verdict, Waiver
from grader.scores.entries import Entry
from labs.course.lab import ROOT, Lab, Test


class ShownStatus(StringEnum):
    """The status of a test as shown to the student."""

    PASSED = "passed"
    FAILED = "failed"
    NOT_RUN = "not run"
    WAIVED = "waived"


WAIVER_MESSAGES = {
    Waiver.DROPPED: "The instructor dropped this test, so it does not count.",
    Waiver.PASSED: "The instructor gave everybody the points for this test.",
}
NOT_IN_PACKAGE = "Your package did not have this part, so it does not count."
SAME_CAUSE = "Failed for the same reason as {test}."
# The groups that a hidden test may reveal even if no public test is in them.
_CAPPED_MESSAGES = {
    GroupKind.MINOR: "Failed only because of a leak or undefined behaviour.",
    GroupKind.INHERITED: "Failed only because of another part's file.",
}


class ShownTest(NamedTuple):
    """A test result as shown to the student."""

    name: str
    number: str  # such as "A.3"
    part: str
    hidden: bool
    status: ShownStatus
    points: float
    max: float
    message: str
    # The group of a failure. It is None for a hidden test that shows only its hint.
    group: GroupKey | None = None
    site: str = ""  # never set for a hidden test
    fields: tuple[Field, ...] = ()  # `message` as fields; empty for a hidden test
    faulty_files: tuple[str, ...] = ()  # the files of other parts that affect the test


@dataclass(frozen=True)
class View:
    tests: list[ShownTest]
    build_log: str
    note: str
    needs: list[Notice]


@dataclass(frozen=True)
class Notice:
    """A message about which files were used. `log` is the build log if the student's
    file failed to build."""

    message: str
    log: str
    depends_on_tests: bool = False  # whether a hidden test's verdict can change it


def _status(result: TestResult | None) -> ShownStatus:
    if result is None or result.verdict == Verdict.INFRA_ERROR:
        return ShownStatus.NOT_RUN
    return ShownStatus.PASSED if result.passed else ShownStatus.FAILED


def _message(test: Test, result: TestResult | None) -> str:
    """Returns the message that the student may see for a test, before redaction."""
    if result is None or result.verdict == Verdict.INFRA_ERROR:
        return "Not graded yet. This is not your fault, and the test will be run again."
    if test.suite == "hidden" and result.kind != Kind.UNWRITTEN:
        if result.passed:
            return ""
        if result.kind == Kind.BUILD:
            return "Not run, because your code did not build."
        return visible(f"Hint: {test.hint}{_harm_note(result)}")
    if result.passed and result.measures:
        lines = (f"{m.name}: {number(m.value)} {m.unit}" for m in result.measures)
        return "\n".join(lines)
    return result.text + _harm_note(result)


def _harm_note(result: TestResult) -> str:
    return f"\nThis failure shows a {result.harm}." if result.harm else ""


@cache
def _labels(lab: Lab) -> list[tuple[str, str]]:
    """Returns the name and the number that students see for each test of a lab."""
    counts: Counter[str] = Counter()
    labels = []
    for test in lab.tests:
        counts[test.part] += 1
        labels.append(
            (lab.student_facing_name(test), f"{test.part}.{counts[test.part]}")
        )
    return labels


def _with_groups(
    tests: list[ShownTest], results: list[TestResult | None], lab: Lab
) -> list[ShownTest]:
    """Adds each failure's group, if the student is allowed to see it."""
    redact = _redactor(lab)
    failed = {
        index: stored
        for index, stored in enumerate(results)
        if stored and tests[index].status == ShownStatus.FAILED
    }
    keys = {index: key_of(stored) for index, stored in failed.items()}
    public = {keys[i]: tests[i].name for i in reversed(keys) if not tests[i].hidden}
    shown = list(tests)
    for index, key in keys.items():
        test, stored = tests[index], failed[index]
        if not test.hidden:
            fields = (f._replace(text=redact(visible(f.text))) for f in stored.fields)
            site = redact(visible(stored.site))
            test = test._replace(site=site, fields=tuple(fields))
        elif key.kind in _CAPPED_MESSAGES:
            test = test._replace(message=_CAPPED_MESSAGES[key.kind])
        elif key not in public:
            continue
        elif stored.kind not in (Kind.BUILD, Kind.UNWRITTEN):
            message = SAME_CAUSE.format(test=public[key]) + _harm_note(stored)
            test = test._replace(message=visible(message))
        text, site = (redact(visible(each)) for each in (key.text, key.site))
        shown[index] = test._replace(
            group=key._replace(text=text, site=site),
            faulty_files=stored.rerun.files if stored.rerun else (),
        )
    return shown


def _shown_tests(entry: Entry, result: Result) -> list[ShownTest]:
    lab, scheme, allowance = entry.lab, entry.scheme, entry.breakdown.allowance
    redact, omitted = _redactor(lab), allowance.parts if allowance else ()
    shown, results = [], result.tests_of(lab)
    for test, (name, label), stored in zip(lab.tests, _labels(lab), results):
        status, message = _status(stored), _message(test, stored)
        points, worth = (stored.points, stored.max) if stored else (0, test.points)
        if waiver := scheme.waivers.get(test.name):
            worth = scheme.worth(test.name, worth)
            points = worth if stored else 0
            status, message = ShownStatus.WAIVED, WAIVER_MESSAGES[waiver]
        elif stored and stored.kind == Kind.UNWRITTEN and test.part in omitted:
            status, message = ShownStatus.WAIVED, NOT_IN_PACKAGE
        # A hidden test shows the instructor's hint instead of its output. Redacting
        # the hint would remove ordinary words that happen to be test suite names.
        if message and test.suite != "hidden":
            message = redact(cut(visible(message)))
        hidden = test.suite == "hidden"
        fields = name, label, test.part, hidden, status, points, worth, message
        shown.append(ShownTest(*fields))
    return _with_groups(shown, results, lab)


def view(entry: Entry) -> View:
    """Returns the parts of a result that its student may see."""
    result, lab = entry.result, entry.lab
    assert result is not None
    redact = _redactor(lab)
    log = result.build.log if result.build is not None else ""
    note = {
        Status.REFUSED: "Your submission was refused"
        + (" and has no grade. " if entry.is_open else ". ")
        + result.note,
        Status.PENDING: "Grading of this submission is not finished yet.",
        Status.INFRA_ERROR: (
            "Grading failed because of a problem with the grader, not with your code. "
            "This is not a grade; your submission will be graded again."
        ),
    }.get(result.status, "")
    if result.build is not None and result.build.status == BuildStatus.INFRA_ERROR:
        log = ""
    return View(
        _shown_tests(entry, result),
        log and redact(cut(visible(log))),
        note and redact(cut(visible(note))),
        _notices(result, lab),
    )


def _notices(result: Result, lab: Lab) -> list[Notice]:
    """Returns the notices about the graded files. Build errors come first."""
    redact = _redactor(lab)
    # A notice must not reveal the results of hidden tests.
    shows_failures = any(t.suite != "hidden" and not t.passed for t in result.tests)
    starters: list[Notice] = []
    others = _graded_files(result.files, lab)
    others += [Notice(redact(visible(remark)), "") for remark in result.remarks]
    for need in result.needs:
        if need.file not in lab.given and (need.log or need.file not in lab.files):
            message = _need_message(need, lab)
            log = redact(cut(visible(need.log)))
            # Which version of an earlier lab's file is used depends on the total score.
            notice = Notice(redact(message), log, not log and need.whose != "starter")
            (starters if need.whose == "starter" else others).append(notice)
    for advice in result.advice if shows_failures else ():
        others.append(Notice(visible(f"Check your earlier labs: {advice}."), "", True))
    return starters + others


def reason(result: Result, lab: Lab) -> str:
    """Returns the redacted reason why a submission was refused."""
    return _redactor(lab)(cut(visible(result.note)))


def _graded_files(files: list[str], lab: Lab) -> list[Notice]:
    """Returns a notice that lists the graded files, if they include helper files. The
    list is useful because the build skips helper files that nothing depends on."""
    if set(files) <= set(lab.sources):
        return []
    return [Notice(visible(f"Graded: {', '.join(files)}."), "")]


def _need_message(need: Need, lab: Lab) -> str:
    if need.cause and need.file in lab.files:
        outcome = (
            "the starter was graded in its place"
            if need.whose == "starter"
            else "it was not used"
        )
        return visible(
            f"Your {need.file} cannot be linked because of the error in {need.cause}, "
            f"so {outcome}:"
        )
    if need.whose == "starter":
        return visible(
            f"Your {need.file} does not build, so the starter was graded in its "
            "place. The build reported:"
        )
    if need.file in lab.files:  # the file of an added part
        return f"Your {visible(need.file)} does not build, so it was not used."
    if need.whose == "own":
        return f"Your own {visible(need.file)} from an earlier lab was used."
    return visible(
        f"The reference version of {need.file} from an earlier lab was used: "
        f"{need.why}. This does not cost you any points."
    )


class _Redactor:
    """Redacts hidden test names and local paths."""

    def __init__(self, lab: Lab) -> None:
        public = {word for test in lab.of("public") for word in test.name.split(".")}
        words = {test.name for test in lab.of("hidden")}
        for test in lab.of("hidden"):
            words |= {
                word
                for word in test.name.split(".")
                if word not in public and len(word) > 8
            }
        ordered = sorted(words, key=len, reverse=True)
        self.pattern = re.compile("|".join(map(re.escape, ordered)) or r"(?!)")

    def __call__(self, text: str) -> str:
        return self.pattern.sub("[hidden]", text.replace(f"{ROOT}/", ""))


@cache
def _redactor(lab: Lab) -> _Redactor:
    return _Redactor(lab)
