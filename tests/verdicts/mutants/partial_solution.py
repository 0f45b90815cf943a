"""Builds the solution of a student who has finished only some rows of a handout's
table of steps."""

from __future__ import annotations

import re
from dataclasses import dataclass
from fnmatch import fnmatchcase
from functools import cache

from handouts.tools import directives
from labs.course import syllabus
from labs.course.lab import ROOT, Lab
from tests.verdicts.workbench import reference_text

TABLE = re.compile(r"\| tests that should then pass \|\n\|.*\n((?:\|.*\n)+)")
RETRY = "pending_set_retry(op, env, node->config.retry_ms);"
DEADLINE = "pending_set_deadline(op, env, node->config.give_up_ms);"
# Maps the start of a row that describes a feature to the edits that remove the feature
# from the reference solution. The functions that a row names are replaced by stubs.
REMOVALS: dict[tuple[str, str], dict[str, str]] = {
    ("ring.c", "the walk for strategy 2"): {
        "if (ring->config.strategy == RING_TOKENS_PARTITIONS)": "if (false)"
    },
    ("register.c", "put and get"): {
        "slice_assign(&op->value, request->value)": "DYN_ETODO"
    },
    ("register.c", "retries"): {RETRY: "", DEADLINE: ""},
    ("register.c", "the write-back"): {"needed > 0 &&": "false &&"},
    ("register.c", "crash recovery"): {"counter_save(env, COUNTER, counter)": "DYN_OK"},
    ("masking.c", "`node_open`"): {"return register_open(": "return DYN_ETODO; ("},
    ("coordinator.c", "put and get"): {
        "begin_get(node, env, op);": "DYN_ETODO;",
        "begin_put(node, env, op, request->context, request->value)": "DYN_ETODO",
    },
    ("coordinator.c", "retries"): {
        RETRY: "",
        DEADLINE: "",
        "    repair(node, env, op);": "pending_close(op, env);",
    },
    ("coordinator.c", "forwarding"): {
        "begin_seeking(node, env, op, request)": "DYN_ETODO",
        "on_forward(node, env, from, message);": ";",
    },
    ("load.c", "the measurements"): {"- answered->due_us": "- answered->sent_us"},
    ("handoff.c", "switching to a new actor ID"): {"if (counter == 0)": "if (true)"},
    ("antientropy.c", "the other ranges"): {"any_after = true;": ""},
    ("antientropy.c", "lost messages"): {
        "current->retries++;": "return;",
    },
}


@dataclass(frozen=True)
class Row:
    task: str
    tests: tuple[str, ...]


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
            r"^(?!static)[a-z][\w *]*?(\w+)\([^;{]*\)(?=;)", header.read_text(), re.M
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
                elif name in prototypes() and re.search(rf"\n\w.*\b{name}\(", text):
                    files[file] = with_stub(text, name)
        assert files != before, f"add the step {task!r} to REMOVALS"
    return {name: text for name, text in files.items() if text != reference_text(name)}
