"""Groups failed tests by what the judge recorded about them.

Two failures belong together if they broke the same rule at the same source line, or if
one cap covers them both. A group says nothing about the number of mistakes behind it.
"""

from enum import Enum, auto
from typing import NamedTuple

from grader.results.result import TestResult


class GroupKind(Enum):
    MINOR = auto()  # a leak or recoverable undefined behaviour
    INHERITED = auto()  # the test is correct once a faulty file is replaced
    MASKED = auto()  # the test fails even then, and only its first report is stored
    STUB = auto()  # the test reached a function that is not implemented
    RULE = auto()
    OTHER = auto()  # no rule is known, as for a puzzle or a timeout


class GroupKey(NamedTuple):
    kind: GroupKind
    text: str = ""  # the rule for RULE, or the message's first line for OTHER
    site: str = ""
    part: str = ""  # set only for MASKED and STUB


def key_of(test: TestResult) -> GroupKey:
    """Returns the group of a failed test."""
    own = test.rerun or test  # the outcome without the mistakes of other parts
    if test.rerun and (own.passed or own.minor):
        return GroupKey(GroupKind.INHERITED)
    if own.minor:
        return GroupKey(GroupKind.MINOR)
    if rule := own.cause or own.rule:
        return GroupKey(GroupKind.RULE, rule)
    if test.rerun:
        return GroupKey(GroupKind.MASKED, part=test.part)
    if test.unimplemented:
        return GroupKey(GroupKind.STUB, part=test.part)
    if test.violated:
        return GroupKey(GroupKind.RULE, test.violated, test.site)
    return GroupKey(GroupKind.OTHER, test.text.strip().partition("\n")[0])
