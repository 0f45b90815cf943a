"""Extracts the make commands from a package's documents, and runs them.

A new command needs no special handling here if it follows two rules:

- If it runs until it is interrupted, it must print a line containing "Ctrl+C" once it
  is ready. The test then interrupts it, and expects it to exit.
- If it needs an argument, its line in `make help` must name it, as in SCENARIO=file.
  SCENARIO is set to OWN_SCENARIO, and T to one of the package's tests. Any other
  placeholder is replaced with a value that some document assigns to the same variable,
  or else with a file in the package whose path contains the variable's name. If the
  line has several placeholders, each is tried in a separate command.
"""

import os
import re
import shlex
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from handouts.tests.course_packages import Package
from handouts.tests.documents import Document
from handouts.tests.mentions import PLACEHOLDER, saved_scenarios
from handouts.tests.sessions import free_ports
from tests.support import minimal_environment

Command = tuple[str, ...]  # the arguments to make

ARGUMENT = r"""(?:'[A-Z]+=[^']*'|[A-Z]+=(?:'[^']*'|"[^"]*"|(?:[^\s),;]|,(?=\w))+))"""
COMMAND = rf"make ([a-z][\w-]*(?: {ARGUMENT})*)"
# In a code block, a command must start a line or a column, and must be followed by the
# end of the line, another column or a comment.
IN_BLOCK = re.compile(rf"(?:^ *|\$ |  |\(){COMMAND}(?= *$|  | #|\))")
READY = re.compile(r"Ctrl[+-]C")
CRASH = re.compile(r"Traceback \(most recent|No rule to make target|: not found")
# With correct code there is no failure to debug, and a search may find nothing.
NOTHING_FOUND = re.compile(
    r"has not failed, so there is nothing|Seen +none of the \d+ runs"
)
# Represents a scenario that the student has written. The examples are unsuitable,
# because their expectations fail if a command changes R or W.
OWN_SCENARIO = "../own.scenario"
TIMEOUT_S = 1200
EXIT_TIMEOUT_S = 30


def mentioned(document: Document) -> Iterator[Command]:
    found = [match[1] for code in document.code if (match := re.match(COMMAND, code))]
    found += [text for line in document.lines for text in IN_BLOCK.findall(line)]
    for text in found:
        yield tuple(shlex.split(text))


def test_for(package: Package, target: str) -> str:
    """Returns a test name that the target accepts in place of Suite.Test."""
    clusters = re.findall(r"(?m)^GRADED_WORLD\((\w+), (\w+),", package.test_sources)
    names = {".".join(words) for words in clusters}
    candidates = {
        "search": [*package.searches],
        "trace": [*filter(names.__contains__, package.graded_tests), *package.searches],
    }
    return (candidates.get(target.partition("-")[0]) or package.graded_tests)[0]


def runs_another_lab(package: Package, command: Command) -> bool:
    labs = {word.removeprefix("LAB=") for word in command if word.startswith("LAB=")}
    return command[0] == "cluster" and bool(labs - {package.lab.id})


def commands(package: Package, documents: list[Document]) -> dict[Command, str]:
    """Maps each distinct command, with its placeholders filled in, to a document that
    mentions it. Omits commands that replay a saved session, because sessions.py runs
    them. Also omits add-lab and commands that start another lab's cluster, because they
    need a second package (see test_unpacked.py and test_example_scenarios.py)."""
    found = {
        command: document.name
        for document in documents
        for command in mentioned(document)
        if command[0] != "add-lab" and not runs_another_lab(package, command)
        if not any(f"SCENARIO={name}" in command for name in saved_scenarios(document))
    }
    examples = dict(
        word.split("=", 1)
        for command in found
        for word in command[1:]
        if not PLACEHOLDER.search(word.split("=", 1)[1]) and "=build/" not in word
    )
    usage = {
        line.split()[1]: shlex.split(" ".join(re.findall(ARGUMENT, line)))
        for document in documents
        for line in document.lines
        if document.name == "make help" and line.startswith("make ")
    }

    def required_arguments(target: str) -> list[list[str]]:
        """Returns the alternatives in a help line. Arguments without a placeholder are
        only options, which may not apply to this lab."""
        words = usage.get(target, [])
        return [[w] for w in words if PLACEHOLDER.search(w.split("=", 1)[1])] or [[]]

    def concrete(target: str, word: str) -> str:
        variable, value = word.split("=", 1)
        if not PLACEHOLDER.search(value):
            return word
        if variable == "T":
            return f"T={test_for(package, target)}"
        if variable == "SCENARIO":
            return f"SCENARIO={OWN_SCENARIO}"
        files = [name for name in package.files if not name.endswith(".md")]
        fitting = [name for name in files if f".{variable.lower()}" in name]
        fitting += [name for name in files if f"/{variable.lower()}" in name]
        return f"{variable}={examples.get(variable) or [*fitting, value][0]}"

    return {
        (target, *(concrete(target, w) for w in arguments)): name
        for (target, *words), name in found.items()
        for arguments in ([words] if words else required_arguments(target))
    }


def needs_a_failure(command: Command) -> bool:
    """Returns whether the command reads a file that only a failed test writes."""
    if command[0] == "step" and any(word.startswith("T=") for word in command):
        return True
    return any("=build/" in word and not word.startswith("DATA=") for word in command)


def adapted(command: Command, scratch: str) -> Command:
    """Gives a cluster free ports, gives clusters and exports an empty directory, and
    shortens break-nodes. The appended assignments override any earlier ones."""
    if command[0] == "cluster":
        return (*command, f"PORT={free_ports(10)}", f"DATA={scratch}")
    if command[0] == "export":
        return (*command, f"DIR={scratch}")
    if command[0] == "break-nodes":
        return (*command, "CYCLES=3", "MINUTES=")
    return command


def fewer_trials(scratch: Path) -> str:
    """Returns a make argument that runs fewer trials in the figures of labs 1 and 2."""
    python = scratch / "python"
    python.write_text('#!/bin/sh\nexec /usr/bin/python3 "$@" --trials=10\n')
    python.chmod(0o755)
    return f"PY={python}"


def run(package: Package, *words: str) -> str | None:
    """Runs make. Returns its output if it failed, and None otherwise."""
    environment = minimal_environment(HOME=str(package.home.parent))
    with tempfile.NamedTemporaryFile("w+", errors="replace") as log:

        def output() -> str:
            with open(log.name, errors="replace") as file:
                return file.read()

        make = subprocess.Popen(
            ["make", *words],
            cwd=package.home,
            env=environment,
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
            # Restore SIGINT, which is ignored if the tests run as a background job.
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )
        deadline = time.monotonic() + TIMEOUT_S
        before_interrupt = None
        try:
            while make.poll() is None and time.monotonic() < deadline:
                time.sleep(0.01)
                if before_interrupt is None and READY.search(text := output()):
                    before_interrupt = text
                    os.killpg(make.pid, signal.SIGINT)
                    deadline = time.monotonic() + EXIT_TIMEOUT_S
            status = make.poll()
        finally:
            with suppress(ProcessLookupError):
                os.killpg(make.pid, signal.SIGKILL)
            make.wait()
        text = output()
    if status is None:
        return (
            f"{text}\nThe command did not exit. See package_commands.py for the rules."
        )
    if before_interrupt is not None:
        succeeded = "make: ***" not in before_interrupt
    else:
        succeeded = status == 0 or bool(NOTHING_FOUND.search(text))
    return None if succeeded and not CRASH.search(text) else text
