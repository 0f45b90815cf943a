"""Finds the functions of a C file and the statements that can be deleted from them.

This is a heuristic that works on tokens and does not expand macros. It accepts any
input, and skips code that it does not understand. The compiler has the last word on
whether a statement can be removed.
"""

from __future__ import annotations

import re
from contextlib import suppress
from dataclasses import dataclass, field

from labs.course.c_comments import without_comments

_TOKEN = re.compile(r'\w+|""|->|\+\+|--|&&|\|\||<<=?|>>=?|[-+*/%&|^<>=!]=|\S', re.ASCII)
_DIRECTIVE = re.compile(r"\s*#\s*(\w*)")
_CLOSERS = {"(": ")", "[": "]", "{": "}"}
_JUMPS = ("return", "goto", "break", "continue")

Tokens = tuple[str, ...]


@dataclass(frozen=True)
class Statement:
    """A statement inside a block, on lines that contain no other code."""

    lines: range  # line numbers, starting at 1
    tokens: Tokens
    loop: Tokens | None  # the header of the innermost enclosing loop


@dataclass
class Function:
    name: str
    lines: range
    body: Tokens
    statements: list[Statement] = field(default_factory=list)
    # The local variables that are declared without an initializer.
    uninitialized: set[str] = field(default_factory=set)


def lines_of(source: bytes) -> list[str]:
    """Splits a file into lines. Unlike splitlines(), this ignores form feeds."""
    return source.decode("utf-8", "replace").split("\n")


def without_lines(source: bytes, removed: range) -> bytes:
    """Empties some lines of a file. All other lines keep their numbers."""
    lines = enumerate(source.split(b"\n"), 1)
    return b"\n".join(b"" if number in removed else line for number, line in lines)


def tokens_of(source: bytes) -> Tokens:
    return tuple(_TOKEN.findall(without_comments(source).decode("utf-8", "replace")))


def functions(source: bytes) -> list[Function]:
    """Returns the functions that a file defines, except for those in #if blocks."""
    return _Parser(source).functions()


def _code_lines(source: bytes) -> list[str]:
    """Returns a file's lines without comments, directives and conditional code."""
    lines, depth, continued = [], 0, False
    for line in lines_of(without_comments(source)):
        directive = None if continued else _DIRECTIVE.match(line)
        if directive and directive[1].startswith("if"):
            depth += 1
        elif directive and directive[1] == "endif":
            depth = max(0, depth - 1)
        in_directive = bool(directive) or continued
        lines.append("" if in_directive or depth else line)
        continued = in_directive and line.rstrip().endswith("\\")
    return lines


class _Parser:
    def __init__(self, source: bytes) -> None:
        self.source_lines = source.split(b"\n")
        self.tokens: list[str] = []
        self.line_of: list[int] = []
        for number, line in enumerate(_code_lines(source), 1):
            found = _TOKEN.findall(line)
            self.tokens += found
            self.line_of += [number] * len(found)
        self.closer: dict[int, int] = {}  # the index of each bracket's counterpart
        stack: list[int] = []
        for index, token in enumerate(self.tokens):
            if token in _CLOSERS:
                stack.append(index)
            elif stack and token == _CLOSERS[self.tokens[stack[-1]]]:
                self.closer[stack.pop()] = index

    def functions(self) -> list[Function]:
        found, index = [], 0
        while index < len(self.tokens):
            after = self.closer.get(index, index) + 1
            is_head = self.tokens[index] == "(" and index > 0 and after in self.closer
            if is_head and self.tokens[after] == "{":
                end = self.closer[after]
                self.function = Function(
                    self.tokens[index - 1],
                    range(self.line_of[index - 1], self.line_of[end] + 1),
                    tuple(self.tokens[after : end + 1]),
                )
                with suppress(LookupError, RecursionError):  # not ordinary C
                    self._block(after, None)
                found.append(self.function)
            index = after
        return found

    # Each of the following methods takes the index of a construct's first token, and
    # returns the index after its last token.

    def _block(self, start: int, loop: Tokens | None) -> int:
        index, end = start + 1, self.closer[start]
        while index < end:
            first = index = self._labels(index)
            if index < end:
                index = self._statement(first, loop)
                self._record(first, index, loop)
        return end + 1

    def _labels(self, index: int) -> int:
        while self.tokens[index] == "case" or self.tokens[index + 1] == ":":
            while self.tokens[index] != ":":
                index += 1
            index += 1
        return index

    def _statement(self, index: int, loop: Tokens | None) -> int:
        word = self.tokens[index]
        if word == "{":
            return self._block(index, loop)
        if word == "do":
            return self._simple(self._statement(index + 1, ()))
        if self.tokens[index + 1] != "(" or word in _JUMPS:
            return self._simple(index)
        body = self.closer[index + 1] + 1
        if word in ("if", "switch"):
            index = self._statement(body, loop)
            has_else = word == "if" and self.tokens[index] == "else"
            return self._statement(index + 1, loop) if has_else else index
        # A macro that is followed by a block, such as HASH_ITER, is a loop too.
        if word in ("for", "while") or self.tokens[body] == "{":
            return self._statement(body, tuple(self.tokens[index:body]))
        return self._simple(index)

    def _simple(self, index: int) -> int:
        while self.tokens[index] not in (";", "}"):
            index = self.closer.get(index, index) + 1
        return index + 1

    def _record(self, start: int, end: int, loop: Tokens | None) -> None:
        first, last = self.line_of[start], self.line_of[end - 1]
        word, following = self.tokens[start : start + 2]
        is_declaration = following.isidentifier() or following == "*"
        if word.isidentifier() and word not in (*_JUMPS, "do") and is_declaration:
            self._declaration(start, end)
        elif self.line_of[start - 1] < first and last < self.line_of[end]:
            tokens = tuple(self.tokens[start:end])
            # The sentinel is lost if a comment continues past the last line.
            text = b"\n".join([*self.source_lines[first - 1 : last], b"@"])
            if tokens_of(text) == (*tokens, "@"):
                statement = Statement(range(first, last + 1), tokens, loop)
                self.function.statements.append(statement)

    def _declaration(self, index: int, end: int) -> None:
        name, has_initializer = "", False
        while index < end:
            token = self.tokens[index]
            if token in (",", ";"):
                if not has_initializer:
                    self.function.uninitialized.add(name)
                has_initializer = False
            elif token == "=":
                has_initializer = True
            elif token.isidentifier():
                name = token
            index = self.closer.get(index, index) + 1
