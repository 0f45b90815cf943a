"""Finds the functions of a C file and the statements that can be deleted from them.

This is a heuristic that works on tokens, so comments and layout do not affect it. It
does not expand macros, accepts any input, and skips code that it does not understand.
The compiler has the last word on whether a statement can be removed.
"""

import re
from bisect import bisect
from contextlib import suppress
from dataclasses import dataclass, field

from labs.course.c_comments import COMMENTS, QUOTED

_TOKEN = re.compile(QUOTED + rb"|\w+|->|\+\+|--|&&|\|\||<<=?|>>=?|[-+*/%&|^<>=!]=|\S")
_DIRECTIVE = re.compile(rb"\s*#\s*(\w*)(.*)")
_CLOSERS = {"(": ")", "[": "]", "{": "}"}
_JUMPS = ("return", "goto", "break", "continue")
_DEPTH_MAX = 20  # every enclosing statement has its own copy of a statement's tokens

Tokens = tuple[str, ...]


@dataclass(frozen=True)
class Statement:
    span: range  # byte offsets in the file
    lines: range  # line numbers, starting at 1
    tokens: Tokens
    loop: Tokens | None  # the header of the innermost enclosing loop
    initializes: bool  # whether it has the first use of an uninitialized variable


@dataclass
class Function:
    name: str
    end: int  # the byte offset after the closing brace
    body: Tokens
    statements: list[Statement] = field(default_factory=list)
    # The lines of a standard layout: maps each line's byte offset to its nesting depth.
    layout: dict[int, int] = field(default_factory=dict)


def without_statement(source: bytes, statement: Statement) -> bytes:
    """Removes a statement, or makes a return statement return 0. All other lines keep
    their numbers."""
    stub = b"return 0;" if statement.tokens[0] == "return" else b"{}"
    stub += b"\n" * (len(statement.lines) - 1)
    return source[: statement.span.start] + stub + source[statement.span.stop :]


def tokens_of(source: bytes) -> Tokens:
    return tuple(_Parser(source).tokens)


def functions(source: bytes) -> list[Function]:
    """Returns the functions that a file defines."""
    return _Parser(source).functions()


def bare_code(source: bytes) -> bytes:
    """Overwrites comments, directives and #if 0 blocks with spaces, which preserves the
    byte offsets."""
    text = re.sub(rb"\\\r?\n", lambda match: b" " * len(match[0]), source)
    text = COMMENTS.sub(lambda match: match[1] or b" " * len(match[0]), text)
    lines, disabled = [], 0  # the nesting depth inside an #if 0
    for line in text.split(b"\n"):
        if directive := _DIRECTIVE.match(line):
            word, argument = directive.groups()
            if word.startswith(b"if") and (disabled or argument.strip() == b"0"):
                disabled += 1
            elif word == b"endif" or (disabled == 1 and word in (b"else", b"elif")):
                disabled = max(0, disabled - 1)
        lines.append(b" " * len(line) if directive or disabled else line)
    return b"\n".join(lines)


class _Parser:
    def __init__(self, source: bytes) -> None:
        found = list(_TOKEN.finditer(bare_code(source)))
        self.tokens = ['""' if each[1] else each[0].decode("latin-1") for each in found]
        self.offsets = [each.start() for each in found]
        self.line_starts = [0, *(each.end() for each in re.finditer(b"\n", source))]
        self.closer: dict[int, int] = {}  # the index of each bracket's counterpart
        self.unset: set[str] = set()  # uninitialized variables that are not used yet
        self.last_initializer = -1  # the start of the last statement that used one
        self.end = 0  # the index of the current function's closing brace
        stack: list[int] = []
        for index, token in enumerate(self.tokens):
            if token in _CLOSERS:
                stack.append(index)
            elif stack and token == _CLOSERS[self.tokens[stack[-1]]]:
                self.closer[stack.pop()] = index

    def functions(self) -> list[Function]:
        found, start, index = [], 0, 0
        while index < len(self.tokens):
            after = self.closer.get(index, index) + 1
            is_head = self.tokens[index] == "(" and index > 0 and after in self.closer
            if is_head and self.tokens[after] == "{":
                end = self.closer[after]
                self.function = Function(
                    self.tokens[index - 1],
                    self.offsets[end] + 1,
                    tuple(self.tokens[after : end + 1]),
                )
                self.unset.clear()
                self.end = end
                self._start_line(start, 0)
                with suppress(LookupError, RecursionError):  # not ordinary C
                    self._block(after, None, 0)
                found.append(self.function)
            elif self.tokens[index] in (";", "{"):
                start = after
            index = after
        return found

    def _token(self, index: int) -> str:
        """Raises IndexError for a token beyond the end of the current function."""
        if index > self.end:
            raise IndexError
        return self.tokens[index]

    def _start_line(self, index: int, depth: int) -> None:
        self.function.layout[self.offsets[index]] = depth

    # Each of the following methods takes the index of a construct's first token, and
    # returns the index after its last token.

    def _block(self, start: int, loop: Tokens | None, depth: int) -> int:
        index, end = start + 1, self.closer[start]
        while index < end:
            self._start_line(index, depth)
            index = self._labels(index)
            if index < end:
                index = self._line(index, loop, depth + 1)
        self._start_line(end, depth)
        return end + 1

    def _line(self, start: int, loop: Tokens | None, depth: int) -> int:
        if depth > _DEPTH_MAX:
            raise RecursionError
        self._start_line(start, depth)
        end = self._statement(start, loop, depth)
        self._record(start, end, loop)
        return end

    def _body(self, index: int, loop: Tokens | None, depth: int) -> int:
        if self.tokens[index] == "{":
            return self._block(index, loop, depth)
        end = self._line(index, loop, depth + 1)
        self._start_line(end, depth)  # for a following `else` or `while`
        return end

    def _labels(self, index: int) -> int:
        while self.tokens[index] == "case" or self.tokens[index + 1] == ":":
            while self._token(index) != ":":
                index += 1
            index += 1
        return index

    def _statement(self, index: int, loop: Tokens | None, depth: int) -> int:
        word = self._token(index)
        if word == "{":
            return self._block(index, loop, depth)
        if word == "do":
            return self._simple(self._body(index + 1, (), depth))
        if self.tokens[index + 1] != "(" or word in _JUMPS:
            return self._simple(index)
        body = self.closer[index + 1] + 1
        if word in ("if", "switch"):
            index = self._body(body, loop, depth)
            if word == "switch" or self.tokens[index] != "else":
                return index
            parse = self._statement if self.tokens[index + 1] == "if" else self._body
            return parse(index + 1, loop, depth)
        # A macro that is followed by a block, such as HASH_ITER, is a loop too.
        if word in ("for", "while") or self.tokens[body] == "{":
            return self._body(body, tuple(self.tokens[index:body]), depth)
        return self._simple(index)

    def _simple(self, index: int) -> int:
        while self._token(index) not in (";", "}"):
            index = self.closer.get(index, index) + 1
        return index + 1

    def _record(self, start: int, end: int, loop: Tokens | None) -> None:
        tokens = tuple(self.tokens[start:end])
        if not self.unset.isdisjoint(tokens):
            self.unset.difference_update(tokens)
            self.last_initializer = start
        word, following = self.tokens[start : start + 2]
        is_declaration = following.isidentifier() or following == "*"
        if word.isidentifier() and word not in (*_JUMPS, "do") and is_declaration:
            self._declaration(start, end)
            return
        span = range(self.offsets[start], self.offsets[end - 1] + 1)
        first, last = (bisect(self.line_starts, at) for at in (span[0], span[-1]))
        initializes = self.last_initializer >= start
        self.function.statements.append(
            Statement(span, range(first, last + 1), tokens, loop, initializes)
        )

    def _declaration(self, index: int, end: int) -> None:
        name, has_initializer = "", False
        while index < end:
            token = self.tokens[index]
            if token in (",", ";"):
                if not has_initializer:
                    self.unset.add(name)
                has_initializer = False
            elif token == "=":
                has_initializer = True
            elif token.isidentifier():
                name = token
            index = self.closer.get(index, index) + 1
