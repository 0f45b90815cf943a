"""Finds the steps in a handout, along with their tests.

A step is a section of a part, with a heading of the form `## Step: Title {#anchor}`.
A stop is a section without tests that everybody should read after a step.
"""

import itertools
import re
from dataclasses import dataclass
from fnmatch import fnmatchcase

from handouts.tools import headers, quotes
from handouts.tools.errors import HandoutError
from labs.course.lab import Lab, Part

# Matches a top-level section, and captures its anchor.
SECTION = re.compile(r"(?ms)^# [^\n]*\{#([\w-]+)\}$.*?(?=^# [^\n]*\{#[\w-]+\}$|\Z)")
STEP = re.compile(r"(?ms)^## Step: ([^\n]*) \{#([\w-]+)\}$.*?(?=^## |\Z)")
HEADING = re.compile(
    r"(?m)^#+ (?P<step>Step: )?.*\{#(?P<anchor>[\w-]+)\}\n+"
    r"(?:<!-- next: (?P<advice>.*) -->)?"
)


@dataclass(frozen=True)
class Step:
    part: Part
    title: str
    anchor: str
    text: str  # Markdown, with its directives not yet expanded
    tests: tuple[str, ...]  # excludes the tests from earlier steps

    @property
    def patterns(self) -> list[str]:
        return " ".join(_arguments(self.text, "check")).split()

    @property
    def rules(self) -> tuple[str, ...]:
        """The monitors' rules that this step teaches."""
        return tuple(" ".join(rule.split()) for rule in _arguments(self.text, "rule"))


@dataclass(frozen=True)
class Stop:
    after: str  # the anchor of the preceding step
    anchor: str
    advice: str  # the text of the `Next:` line


def _arguments(text: str, directive: str) -> list[str]:
    return re.findall(rf"(?s)<!-- {directive}: (.*?) -->", text)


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


def find_stops(markdown: str) -> list[Stop]:
    """Returns the sections that start with <!-- next: ... --> and follow a step."""
    found, after = [], ""
    for heading in HEADING.finditer(markdown):
        if heading["step"]:
            after = heading["anchor"]
        elif heading["advice"] and after:
            found.append(Stop(after, heading["anchor"], heading["advice"]))
    return found


def numbered(markdown: str) -> str:
    numbers = itertools.count(1)
    return re.sub(r"(?m)^## Step:", lambda _: f"## Step {next(numbers)}:", markdown)


def check(lab: Lab, argument: str) -> str:
    """Ends a step with the command that runs its tests. The patterns are not shown,
    because they may name hidden tests."""
    patterns = argument.split()
    parts = [part for part in lab.parts if part.id in patterns]
    outcome = "All tests of this part should now pass"
    if not parts:
        parts = [p for p in lab.parts if any(_matching(lab, p, x) for x in patterns)]
        outcome = "Run this command in a terminal. It should list this step as passing"
    option = f" PART={parts[0].name}" if parts else ""
    return (
        f"::: check\n**Check.** {outcome}:\n\n"
        f"```sh\nmake test-{lab.id}{option}\n```\n:::"
    )


def functions(lab: Lab, step: Step) -> list[str]:
    """Returns the names of the public functions that students implement in a step."""
    return [
        name
        for argument in _arguments(step.text, "write")
        for passage in quotes.selected(*quotes.parse(lab, argument))
        for name in headers.declared_functions(passage.code)
    ]
