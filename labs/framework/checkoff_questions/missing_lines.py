"""Builds the question "What is missing from your code?" from a failed test."""

import re
import textwrap

from labs.framework.checkoff_questions.failure_summary import (
    Report,
    has_large_values,
    outcome,
    story,
    summary,
)
from labs.framework.checkoff_questions.ranking import Candidate
from labs.framework.checkoff_questions.sheet import CodeQuestion
from labs.framework.checkoff_questions.statements import bare_code

CONTEXT_LINES, COLUMNS = 11, 96
REMOVED_LINES_MAX, DEPTH_MAX = 8, 10
_ASSIGNED_VARIABLE = re.compile(r"(?<![.>\w])(\w+) ?(?:\+\+|--|[-+|]?=[^=])")
_COUNT = re.compile(r"\d+ [a-z]+")  # such as "271 calls"
_PLAIN_CALL = re.compile(r" *(?:\(void\) ?)?(?!if\b|return\b)\w+ ?\(.*\);")
_OMITTED_ACTION = re.compile(r"no (matching )?reply|has not stored|is still pending")
_UNSET_OUTPUT = "did not set its output argument"


def is_fair_question(candidate: Candidate, source: bytes, report: Report) -> bool:
    """Returns whether the candidate makes a fair question. It is unfair if the
    statement assigns a variable that the sheet does not show, if the outcome is only a
    count (which is meaningless without the expected count), if the outcome reveals the
    answer, or if the run is too large to follow on paper."""
    before, removed, after = map(" ".join, excerpt(candidate, source))
    shown = set(re.findall(r"\w+", f"{before} {after}"))
    assigned = set(_ASSIGNED_VARIABLE.findall(removed))
    result = outcome(report)
    if _COUNT.fullmatch(result) or _reveals_answer(result, removed):
        return False
    return assigned <= shown and not has_large_values(report)


def _reveals_answer(result: str, removed: str) -> bool:
    """Returns whether the result describes the removed code. For example, "no reply"
    describes a missing call that sends the reply, but not a missing counter update."""
    if _UNSET_OUTPUT in result:
        return True
    return bool(_PLAIN_CALL.fullmatch(removed) and _OMITTED_ACTION.search(result))


def code_question(
    candidate: Candidate, source: bytes, report: Report, command: str
) -> CodeQuestion:
    """`report` describes a test's failure without the candidate's statement."""
    before, removed, after = excerpt(candidate, source)
    return CodeQuestion(
        file=candidate.file,
        function=candidate.function.name,
        line=candidate.statement.lines.start,
        before=before,
        removed=removed,
        after=after,
        returns=candidate.statement.tokens[0] == "return",
        failure=summary(report, command),
        story=story(report),
    )


def excerpt(candidate: Candidate, source: bytes) -> tuple[list[str], ...]:
    """Returns the lines before, within and after the statement. Formatting is
    normalized, and comments are stripped because they could reveal the answer."""
    code, function = bare_code(source), candidate.function
    span, starts = candidate.statement.span, sorted(function.layout)
    before: list[str] = []
    removed: list[str] = []
    after: list[str] = []
    for start, end in zip(starts, [*starts[1:], function.end]):
        indent = "  " * min(function.layout[start], DEPTH_MAX)
        part = before if start < span.start else removed if start in span else after
        part += textwrap.wrap(
            " ".join(code[start:end].decode("utf-8", "replace").split()),
            COLUMNS,
            initial_indent=indent,
            subsequent_indent=indent + "    ",
            break_on_hyphens=False,
        )
    # Most of the context precedes the statement.
    after = after[: max(CONTEXT_LINES // 3, CONTEXT_LINES - len(before))]
    return before[len(after) - CONTEXT_LINES :], removed[:REMOVED_LINES_MAX], after
