"""Builds the question "What is missing from your code?" from a failed test."""

from __future__ import annotations

import textwrap

from labs.course.c_comments import COMMENTS
from labs.framework.checkoff_questions.failure_summary import (
    Report,
    plain,
    story,
    summary,
)
from labs.framework.checkoff_questions.ranking import COLUMNS_MAX, Candidate
from labs.framework.checkoff_questions.sheet import CodeQuestion
from labs.framework.checkoff_questions.statements import lines_of

QUOTED_LINES_MAX = 16


def code_question(
    candidate: Candidate, source: bytes, test: str, report: Report, command: str
) -> CodeQuestion:
    """`report` describes the failure of `test` without the candidate's lines."""
    bare = COMMENTS.sub(lambda match: match[1] or b"\n" * match[0].count(b"\n"), source)
    # Blank lines and comments are not printed, so they do not count towards the limit.
    removed, lines = candidate.statement.lines, lines_of(bare)
    code = [n for n in candidate.function.lines if n in removed or lines[n - 1].strip()]
    first = code.index(removed.start)
    quoted = quoted_range(range(first, first + len(removed)), range(len(code)))
    shown = range(code[quoted[0]], code[quoted[-1]] + 1)
    return CodeQuestion(
        file=candidate.file,
        function=candidate.function.name[:COLUMNS_MAX],
        first_line=shown.start,
        lines=_quote(source, shown),
        removed=removed,
        test=test,
        failure=summary(report, command),
        bare_lines=_quote(bare, shown),
        story=story(report),
    )


def _quote(source: bytes, shown: range) -> tuple[str, ...]:
    lines = lines_of(source)[shown.start - 1 : shown.stop - 1]
    text = "\n".join(plain(line.rstrip().expandtabs(4)) for line in lines)
    return tuple(map(_shortened, textwrap.dedent(text).split("\n")))


def quoted_range(removed: range, function: range) -> range:
    """Returns the lines to quote: the removed lines and as much of their function as
    fits. Most of the context precedes the removed lines."""
    context = QUOTED_LINES_MAX - len(removed)
    stop = min(function.stop, removed.stop + context // 3)
    start = max(function.start, stop - QUOTED_LINES_MAX)
    return range(start, min(function.stop, start + QUOTED_LINES_MAX))


def _shortened(line: str) -> str:
    return line if len(line) <= COLUMNS_MAX else line[: COLUMNS_MAX - 3] + "..."
