"""Finds the steps in a handout, along with their tests and reference code.

A step is a section of a part, with a heading of the form `## Step: Title {#anchor}`.
"""

from __future__ import annotations

import itertools
import re
from collections.abc import Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase

from handouts.tools import headers, quotes
from handouts.tools.errors import HandoutError
from labs.course import starter
from labs.course.lab import Lab, Part

# Matches a top-level section, and captures its anchor.
SECTION = re.compile(r"(?ms)^# [^\n]*\{#([\w-]+)\}$.*?(?=^# [^\n]*\{#[\w-]+\}$|\Z)")
STEP = re.compile(r"(?ms)^## Step: ([^\n]*) \{#([\w-]+)\}$.*?(?=^## |\Z)")
DEFINITION = re.compile(
    r"(?ms)^(?:(?:struct|enum) (\w+) \{$|\w[^\n(;]*?(\w+)\([^;{]*^\{).*?^\};?"
)


@dataclass(frozen=True)
class Step:
    part: Part
    title: str
    anchor: str
    text: str  # Markdown, with its directives not yet expanded
    tests: tuple[str, ...]  # excludes the tests from earlier steps


def _arguments(text: str, directive: str) -> list[str]:
    return re.findall(rf"<!-- {directive}: (.*?) -->", text)


def _matching(lab: Lab, part: Part, pattern: str) -> list[str]:
    names = [test.name for test in lab.of(part=part.id)]
    return [name for name in names if pattern == part.id or fnmatchcase(name, pattern)]


def find(lab: Lab, markdown: str) -> list[Step]:
    """Returns a handout's steps. Its conditionals must already be evaluated."""
    sections = {section[1]: section[0] for section in SECTION.finditer(markdown)}
    found: list[Step] = []
    for part in lab.parts:
        for step in STEP.finditer(sections.get(part.anchor, "")):
            patterns = " ".join(_arguments(step[0], "check")).split()
            if not patterns:
                raise HandoutError(f"the step #{step[2]} needs <!-- check: TESTS -->")
            taken = {name for earlier in found for name in earlier.tests}
            names = (name for each in patterns for name in _matching(lab, part, each))
            tests = dict.fromkeys(name for name in names if name not in taken)
            found.append(Step(part, step[1], step[2], step[0], tuple(tests)))
    return found


def numbered(markdown: str) -> str:
    numbers = itertools.count(1)
    return re.sub(r"(?m)^## Step:", lambda _: f"## Step {next(numbers)}:", markdown)


def check(lab: Lab, argument: str) -> str:
    """Ends a step with the command that runs its tests."""
    if any(part.id == argument for part in lab.parts):
        tests, option = "All tests of this part", f"PART={lab.part_name(argument)}"
    else:
        tests, option = "These tests", f"'T={':'.join(argument.split())}'"
    return (
        f"::: check\n**Check.** {tests} should now pass:\n\n"
        f"```sh\nmake test-{lab.id} {option}\n```\n:::"
    )


def functions(lab: Lab, step: Step) -> list[str]:
    """Returns the names of the public functions that students implement in a step."""
    return [
        name
        for argument in _arguments(step.text, "write")
        for passage in quotes.selected(*quotes.parse(lab, argument))
        for name in headers.declared_functions(passage.code)
    ]


def _definitions(code: str) -> dict[str, str]:
    found = DEFINITION.finditer(headers.COMMENT.sub("", code))
    return {each[1] or each[2]: each[0] for each in found}


def lines(lab: Lab, steps: Sequence[Step]) -> list[int]:
    """Returns the number of lines that the reference solution adds to the starter code
    in each step of one part. A helper counts towards the first step that uses it."""
    part = steps[0].part.id
    files = [name for name in lab.files if part in starter.to_write(lab, name)]
    left = _definitions("".join(starter.to_write(lab, name)[part] for name in files))
    given = starter.code_lines("".join(starter.starter_of(lab, name) for name in files))
    own_code = []
    for step in steps:
        private = " ".join(_arguments(step.text, "code")).split()
        for name in sorted(set(private) - left.keys()):
            raise HandoutError(f"#{step.anchor}: the reference has no function {name}")
        own_code.append([left.pop(name, "") for name in functions(lab, step) + private])
    counts = []
    for code in own_code:
        for text in code:  # the list grows as helpers are found
            code += (left.pop(n) for n in re.findall(r"\w+", text) if n in left)
        written = starter.code_lines("\n".join(code))
        counts.append(sum((written - given).values()))
        given -= written
    return counts
