"""Enumerates the single-edit mutations of a C file.

Edit locations come from clang's syntax tree, so each edit replaces exactly one
operator, constant, condition or statement. Macro expansions are not mutated.

A change is named FILE:FUNCTION:KIND:NUMBER. For example, ring.c:ring_join:relation:2 is
the second change of its kind in ring_join. Names therefore stay stable when other
functions are edited.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import pairwise
from pathlib import Path

from clang.cindex import Cursor, CursorKind, Index, SourceLocation, TranslationUnit

KINDS = {
    "relation": "change a comparison: < becomes <=, == becomes !=",
    "arithmetic": "change an arithmetic operator: + becomes -, * becomes /",
    "logic": "swap && and ||",
    "operand": "remove one operand of && or ||",
    "bits": "change a bitwise operator: & becomes |, << becomes >>",
    "condition": "negate the condition of an if or ?:",
    "constant": "add or subtract 1 from a number, or swap true and false",
    "name": "replace an enum constant with the next one",
    "statement": "remove a call or an assignment",
    "branch": "remove an if statement that returns or exits a loop",
    "jump": "remove a break or continue",
    "arguments": "swap two adjacent arguments of the same type",
}
OPERATORS = {
    "relation": {"<": "<=", "<=": "<", ">": ">=", ">=": ">", "==": "!=", "!=": "=="},
    "arithmetic": {"+": "-", "-": "+", "*": "/", "/": "*", "%": "/"}
    | {"+=": "-=", "-=": "+=", "*=": "/=", "/=": "*=", "%=": "/="}
    | {"++": "--", "--": "++"},
    "logic": {"&&": "||", "||": "&&"},
    "bits": {"&": "|", "|": "&", "^": "|", "<<": ">>", ">>": "<<"}
    | {"&=": "|=", "|=": "&=", "^=": "|=", "<<=": ">>=", ">>=": "<<="},
}
OPERATIONS = (CursorKind.BINARY_OPERATOR, CursorKind.COMPOUND_ASSIGNMENT_OPERATOR)
# Statements that jump out of a loop, a switch or the function.
JUMPS = (
    CursorKind.RETURN_STMT,
    CursorKind.BREAK_STMT,
    CursorKind.CONTINUE_STMT,
    CursorKind.GOTO_STMT,
)
NUMBER = re.compile(r"(0[xX][0-9a-fA-F]+|0[bB][01]+|\d+)([uUlL]*)$")
EMPTY_STATEMENT = "{}"  # can replace any statement without a warning


@dataclass(frozen=True, order=True)
class Change:
    """A single edit to one file."""

    name: str
    start: int  # offset in characters
    end: int
    replacement: str

    @property
    def file(self) -> str:
        return self.name.split(":")[0]

    @property
    def function(self) -> str:
        return self.name.split(":")[1]

    @property
    def kind(self) -> str:
        return self.name.split(":")[2]

    def applied(self, text: str) -> str:
        return text[: self.start] + self.replacement + text[self.end :]


Edit = tuple[str, int, int, str]  # kind, start, end, replacement


class Source:
    """A C file parsed by clang, with positions given as character offsets."""

    def __init__(self, path: Path, include: Path) -> None:
        flags = ["-std=c23", "-D_DEFAULT_SOURCE=", f"-I{include}"]
        self.text = path.read_text(encoding="utf-8")
        self.bytes = self.text.encode()
        self.unit: TranslationUnit = Index.create().parse(str(path), flags)
        errors = [each.spelling for each in self.unit.diagnostics if each.severity > 2]
        if errors:
            raise ValueError(f"{path}: clang cannot parse the file: {errors[0]}")
        tokens = self.unit.get_tokens(extent=self.unit.cursor.extent)
        self.tokens = {
            self.offset(token.extent.start): token.spelling
            for token in tokens
            if token.kind.name != "COMMENT"
        }

    def offset(self, location: SourceLocation) -> int:
        """Converts clang's byte offset to a character offset."""
        if len(self.bytes) == len(self.text):
            return int(location.offset)
        return len(self.bytes[: location.offset].decode())

    def span(self, cursor: Cursor) -> tuple[int, int]:
        return self.offset(cursor.extent.start), self.offset(cursor.extent.end)

    def text_of(self, cursor: Cursor) -> str:
        start, end = self.span(cursor)
        return self.text[start:end]

    def only_token(self, start: int, end: int) -> tuple[int, str] | None:
        """Returns the offset and spelling of the only token in a range.

        Returns None if the range does not contain exactly one token, as happens inside
        macro expansions.
        """
        found = [at for at in range(start, end) if at in self.tokens]
        return (found[0], self.tokens[found[0]]) if len(found) == 1 else None

    def functions(self) -> Iterator[Cursor]:
        for cursor in self.unit.cursor.get_children():
            own = (
                cursor.location.file and cursor.location.file.name == self.unit.spelling
            )
            if (
                own
                and cursor.kind == CursorKind.FUNCTION_DECL
                and cursor.is_definition()
            ):
                yield cursor


def operator_edits(at: int, spelled: str) -> Iterator[Edit]:
    for kind, others in OPERATORS.items():
        if spelled in others:
            yield kind, at, at + len(spelled), others[spelled]


def binary_edits(source: Source, cursor: Cursor) -> Iterator[Edit]:
    left, right = cursor.get_children()
    (start, left_end), (right_start, end) = source.span(left), source.span(right)
    found = source.only_token(left_end, right_start)
    if found is None:
        return
    yield from operator_edits(*found)
    if found[1] in OPERATORS["logic"]:
        yield "operand", start, end, source.text[start:left_end]
        yield "operand", start, end, source.text[right_start:end]


def unary_edits(source: Source, cursor: Cursor) -> Iterator[Edit]:
    start, end = source.span(cursor)
    (operand,) = cursor.get_children()
    first, last = source.span(operand)
    found = source.only_token(start, first) or source.only_token(last, end)
    if found is not None and found[1] in ("++", "--"):
        yield from operator_edits(*found)
    if found is not None and found[1] == "!":
        yield "condition", start, end, source.text[first:last]


def condition_edits(source: Source, cursor: Cursor) -> Iterator[Edit]:
    """Negates the condition of an `if` or `?:`.

    Conditions that use ==, != or ! are skipped, because other edits already negate
    them.
    """
    start, end = source.span(cursor)
    text = source.text[start:end]
    found = None
    if cursor.kind == CursorKind.BINARY_OPERATOR:
        left, right = cursor.get_children()
        found = source.only_token(source.span(left)[1], source.span(right)[0])
    negated = found is not None and found[1] in ("==", "!=")
    if not negated and cursor.kind != CursorKind.UNARY_OPERATOR:
        yield "condition", start, end, f"!({text})"


def ends_with_jump(statement: Cursor) -> bool:
    """Returns whether a statement ends with a jump."""
    if statement.kind == CursorKind.COMPOUND_STMT:
        inner = list(statement.get_children())
        return bool(inner) and inner[-1].kind in JUMPS
    return statement.kind in JUMPS


def if_edits(source: Source, cursor: Cursor) -> Iterator[Edit]:
    condition, *branches = cursor.get_children()
    yield from condition_edits(source, condition)
    if len(branches) == 1 and ends_with_jump(branches[0]):
        start, end = statement_span(source, cursor)
        yield "branch", start, end, EMPTY_STATEMENT


def statement_span(source: Source, statement: Cursor) -> tuple[int, int]:
    """Returns the span of a statement, including its semicolon."""
    start, end = source.span(statement)
    after = re.compile(r"\s*;").match(source.text, end)
    return start, after.end() if after and source.text[end - 1] not in ";}" else end


def number_edits(source: Source, cursor: Cursor, parent: Cursor) -> Iterator[Edit]:
    start, end = source.span(cursor)
    number = NUMBER.match(source.text[start:end].replace("'", ""))
    if number is None:  # inside a macro expansion
        return
    value = int(number[1], 0) if number[1] != "0" else 0
    written = hex if number[1][:2].lower() == "0x" else str
    # Do not enlarge arrays, because that has no observable effect.
    if parent.kind not in (CursorKind.VAR_DECL, CursorKind.FIELD_DECL) or not (
        parent.type.get_array_size() == value
    ):
        yield "constant", start, end, written(value + 1) + number[2]
    if value > 0:
        yield "constant", start, end, written(value - 1) + number[2]


def enum_edits(source: Source, cursor: Cursor) -> Iterator[Edit]:
    constant = cursor.referenced
    if constant is None or constant.kind != CursorKind.ENUM_CONSTANT_DECL:
        return
    names = [each.spelling for each in constant.semantic_parent.get_children()]
    start, end = source.span(cursor)
    if source.text[start:end] in names and len(names) > 1:
        index = names.index(source.text[start:end])
        yield "name", start, end, names[(index + 1) % len(names)]


def call_edits(source: Source, cursor: Cursor) -> Iterator[Edit]:
    called = cursor.referenced
    if called is None or called.kind != CursorKind.FUNCTION_DECL:
        return
    if called.spelling == "calloc":  # calloc's argument order is irrelevant
        return
    types = [each.type.get_canonical().spelling for each in called.get_arguments()]
    arguments = list(zip(types, cursor.get_arguments()))
    for (one_type, one), (other_type, other) in pairwise(arguments):
        first, second = source.text_of(one), source.text_of(other)
        start, middle = source.span(one)
        between, end = source.span(other)
        if one_type == other_type and first != second and middle < between:
            yield "arguments", start, end, second + source.text[middle:between] + first


def is_statement(parent: Cursor, number: int) -> bool:
    """Returns whether child `number` of `parent` is used as a statement."""
    children = len(list(parent.get_children()))
    if parent.kind == CursorKind.IF_STMT:
        return number > 0
    if parent.kind in (CursorKind.FOR_STMT, CursorKind.WHILE_STMT):
        return number == children - 1
    return parent.kind in (
        CursorKind.COMPOUND_STMT,
        CursorKind.CASE_STMT,
        CursorKind.DEFAULT_STMT,
        CursorKind.LABEL_STMT,
    ) and (parent.kind == CursorKind.COMPOUND_STMT or number == children - 1)


def statement_edits(source: Source, cursor: Cursor) -> Iterator[Edit]:
    start, end = statement_span(source, cursor)
    if source.text[end - 1] != ";":  # inside a macro expansion
        return
    if cursor.kind in (CursorKind.BREAK_STMT, CursorKind.CONTINUE_STMT):
        yield "jump", start, end, EMPTY_STATEMENT
    elif cursor.kind == CursorKind.CALL_EXPR or cursor.kind in OPERATIONS:
        yield "statement", start, end, EMPTY_STATEMENT
    elif cursor.kind == CursorKind.UNARY_OPERATOR:
        yield "statement", start, end, EMPTY_STATEMENT


def edits_below(source: Source, parent: Cursor) -> Iterator[Edit]:
    """Yields the edits for all descendants of a cursor, in source order."""
    for number, cursor in enumerate(parent.get_children()):
        kind = cursor.kind
        if is_statement(parent, number):
            yield from statement_edits(source, cursor)
        if kind in OPERATIONS:
            yield from binary_edits(source, cursor)
        elif kind == CursorKind.UNARY_OPERATOR:
            yield from unary_edits(source, cursor)
        elif kind == CursorKind.IF_STMT:
            yield from if_edits(source, cursor)
        elif kind == CursorKind.CONDITIONAL_OPERATOR:
            yield from condition_edits(source, next(cursor.get_children()))
        elif kind == CursorKind.INTEGER_LITERAL:
            yield from number_edits(source, cursor, parent)
        elif kind == CursorKind.DECL_REF_EXPR:
            yield from enum_edits(source, cursor)
        elif kind == CursorKind.CALL_EXPR:
            yield from call_edits(source, cursor)
        yield from edits_below(source, cursor)


def boolean_edits(source: Source, function: Cursor) -> Iterator[Edit]:
    """Swaps `true` and `false`."""
    others = {"true": "false", "false": "true"}
    start, end = source.span(function)
    for at, spelled in source.tokens.items():
        if start <= at < end and spelled in others:
            yield "constant", at, at + len(spelled), others[spelled]


def assertions(source: Source) -> Iterator[range]:
    """Yields the text range of each assert statement."""
    for at in source.tokens:
        if source.text.startswith("assert(", at):
            yield range(at, source.text.index(";", at))


def changes(path: Path, include: Path) -> list[Change]:
    """Returns all changes to a file. Some of them may not compile."""
    source = Source(path, include)
    found = []
    # Assertions are not part of the behavior that the graded tests check.
    skipped = {at for each in assertions(source) for at in each}
    for function in source.functions():
        edits = {*edits_below(source, function), *boolean_edits(source, function)}
        edits = {edit for edit in edits if edit[1] not in skipped}
        numbers = dict.fromkeys(KINDS, 0)
        for kind, start, end, replacement in sorted(
            edits, key=lambda each: (each[1:], each[0])
        ):
            numbers[kind] += 1
            name = f"{path.name}:{function.spelling}:{kind}:{numbers[kind]}"
            found.append(Change(name, start, end, replacement))
    return found
