"""Builds the solution of a student who has finished only some steps of a handout.

This covers the steps that have no checkpoint (solution/checkpoints/): those of the full
track, and those that the optional parts list in a table.
"""

import re
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from functools import cache

from handouts.tools import directives, steps
from labs.course import short_path, starter, syllabus
from labs.course.lab import ROOT, Lab
from tests.verdicts.workbench import reference_text

TABLE = re.compile(r"\| tests that should then pass \|\n\|.*\n((?:\|.*\n)+)")
# Maps the start of a row to the edits that remove its feature from the reference
# solution. The functions that a row names are replaced by stubs.
REMOVALS: dict[tuple[str, str], dict[str, str]] = {
    ("ring.c", "the walk for strategy 2"): {
        "if (ring->config.strategy == RING_TOKENS_PARTITIONS)": "if (false)"
    },
    ("masking.c", "`node_open`"): {"return register_open(": "return DYN_ETODO; ("},
    ("load.c", "the measurements"): {"- answered->due_us": "- answered->sent_us"},
}


@dataclass(frozen=True)
class Row:
    task: str
    tests: tuple[str, ...]


def full_track_path(lab: Lab) -> list[Row]:
    """Returns the steps of the parts in which each step adds public functions, followed
    by one task for all optional parts."""
    course = replace(syllabus.chosen(lab, syllabus.Syllabus("full")), self_study=True)
    found = directives.steps_of(course)
    protocols = {step.part for step in found if not steps.functions(course, step)}
    rows = []
    for step in (step for step in found if step.part not in protocols):
        names = (f"`{name}`" for name in steps.functions(course, step))
        rows.append(Row(" ".join([f"#{step.anchor}", *names]), step.tests))
    code = "".join(
        starter.to_write(course, name).get(part.id, "")
        for name in course.files
        for part in short_path.side_trips(course)
    )
    names = (f"`{name}`" for name in prototypes() if defines(code, name))
    return [*rows, Row(" ".join(["#side-trips", *names]), ())]


def defines(code: str, function: str) -> bool:
    return function in code and bool(re.search(rf"\n\w.*\b{function}\(", code))


def tables(lab: Lab, track: str) -> list[list[Row]]:
    """Returns the handout's tables of steps, as students on `track` see them."""
    course = syllabus.chosen(lab, syllabus.Syllabus(track))
    handout = directives.text_of(lab).read_text("utf-8")
    public = [test.name for test in course.tests if test.suite == "public"]

    def row(line: str) -> Row:
        task, tests = line.split("|")[-3:-1]
        patterns = re.findall(r"`(\w+\.[\w*]+)`", tests)
        names = (name for name in public if any(fnmatchcase(name, p) for p in patterns))
        return Row(task.strip(), tuple(names))

    found = TABLE.findall(directives.filter_for_course(course, handout))
    return [[row(line) for line in table.splitlines()] for table in found]


@cache
def prototypes() -> dict[str, tuple[str, str]]:
    """Maps each function of the labs' headers to its header and its prototype."""
    return {
        match[1]: (header.name, match[0])
        for header in (ROOT / "labs/include/dynamo").glob("*.h")
        for match in re.finditer(
            r"^(?!static)[a-z][\w *\n]*?(\w+)\([^;{]*\)(?=;)",
            header.read_text().replace("[[nodiscard]] ", ""),
            re.M,
        )
    }


def with_stub(source: str, function: str) -> str:
    """Turns a function into a stub for all callers outside its own file, where a
    student could have used a private helper."""
    header, prototype = prototypes()[function]
    result = {"int": "DYN_ETODO", "void": ""}.get(
        prototype.split()[0], f"({prototype.partition(function)[0]}){{0}}"
    )
    renamed = re.sub(rf"\b{function}\(", f"own_{function}(", f"{prototype};\n{source}")
    includes = f'#include "dynamo/{header}"\n#include "dynamo/err.h"\n'
    return f"{includes}{renamed}\n{prototype} {{ return {result}; }}\n"


def without(lab: Lab, tasks: tuple[str, ...]) -> dict[str, str]:
    """Returns the files that differ from the reference if `tasks` are not done."""
    files = {name: reference_text(name) for name in lab.files}
    for task in tasks:
        before = dict(files)
        for (file, start), edits in REMOVALS.items():
            if file in files and task.startswith(start):
                for old, new in edits.items():
                    assert old in files[file], f"{file} no longer contains {old!r}"
                    files[file] = files[file].replace(old, new)
        for name in re.findall(r"`([\w.]+)`", task):
            for file, text in files.items():
                if name == file:
                    files[file] = (ROOT / "starter" / file).read_text("utf-8")
                elif name in prototypes() and defines(text, name):
                    files[file] = with_stub(text, name)
        assert files != before, f"add the step {task!r} to REMOVALS"
    return {name: text for name, text in files.items() if text != reference_text(name)}
