"""Compares c-tokens.awk with a lexer that follows the grammar of C23. If the two
disagreed on where a literal or a bracket is, code could hide from the coding rules."""

import random
import re
import subprocess

import pytest

from labs.course.c_comments import without_comments
from tests.builds import KIT

NUMBER = r"\.?\d(?:[eEpP][+-]|'?\w|\.)*"
LITERAL = r""""(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'"""
LEXER = re.compile(rf"{NUMBER}|{LITERAL}|\w+|<<|::|%:|<:|:>|<%|%>|\S")
VALID_NUMBER = re.compile(
    r"0x[0-9a-f']+(\.[0-9a-f']+p-?[0-9']+)?|[0-9'.]+(e\+[0-9']+)?"
)
DIGRAPHS = {"<:": "[", ":>": "]", "<%": "{", "%>": "}"}
PIECES = [
    *"1'0 0xa'b'c 0x1.a'bp-1'0 1.5'0e+1'0 .5'0 7 __asm__ x1 u8'a' L'0' case".split(),
    *"'a' '0' '\"' '\\'' \"'\" \"1'0\" \"\\\"\" ( ) [ ] < : > % + ,".split(),
    *" " * 8,
]
PRINTER = """
function directive(text) {}
function can_skip() { return 0 }
END { for (i = 1; i <= count; i++) print token[i] }
"""


def significant(tokens: list[str]) -> list[str]:
    """Returns the literals, brackets and keywords that the rules depend on."""
    tokens = [DIGRAPHS.get(token, token) for token in tokens]
    return [t for t in tokens if re.fullmatch(r"""["'].*|[][(){}]|::|__asm__""", t)]


def random_line(rng: random.Random) -> str:
    """Returns a line that gcc can split into valid tokens. Long lines are read in
    several chunks."""
    line = "x "
    for _ in range(rng.choice([10, 10, 10, 700])):
        longer = line + rng.choice(PIECES)
        tail = LEXER.findall(longer[longer.rindex(" ") :])
        numbers = [token for token in tail if re.match(NUMBER, token)]
        if "'" not in tail and all(map(VALID_NUMBER.fullmatch, numbers)):
            line = longer
    return line


def test_random_lines_are_split_as_the_standard_says(tmp_path) -> None:
    rng = random.Random(1)
    text = "".join(random_line(rng) + "\n" for _ in range(600))
    (tmp_path / "print.awk").write_text(PRINTER)
    command = ["env", "LC_ALL=C", "awk", "-f", KIT / "c-tokens.awk", "-f", "print.awk"]
    found = subprocess.check_output(command, input=text, text=True, cwd=tmp_path)
    assert significant(found.splitlines()) == significant(LEXER.findall(text))


@pytest.mark.parametrize(
    ("code", "expected"),
    [
        ("f(1'000); /* it's */ g();", "f(1'000);   g();"),
        ("0xa'b'c + '\"' // '", "0xa'b'c + \"\"  "),
        ("case'/': u8'/'/* a */", 'case"": u8"" '),
    ],
)
def test_the_graders_scanner_knows_digit_separators(code: str, expected: str) -> None:
    assert without_comments(code.encode()).decode() == expected
