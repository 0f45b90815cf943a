"""Converts between scenario files and the debugger's steps."""

import re
import textwrap
from dataclasses import dataclass, field
from pathlib import Path

from labs.course.errors import UserError

MAX_FILE_BYTES = 1 << 20
# These commands have no visible effect, so they are merged into the previous step.
SILENT = ("expect", "show", "messages", "hold", "lenient")
# These lines apply to the whole run, wherever they appear in the file.
SETTINGS = ("lose message", "copy message", "delay message", "drawn", "scripted")
# Matches a result that results.py has recorded. Such a comment is not a caption, and is
# regenerated on every save.
RECORDED_RESULT = re.compile(r"# expect .+   # .+")


@dataclass
class Step:
    """A group of commands that run together. The first step starts with a cluster line.
    Each comment after that becomes a separate step, so that its caption can ask the
    user to predict the next result."""

    lines: list[str] = field(default_factory=list)
    caption: str = ""


@dataclass
class Scenario:
    steps: list[Step]
    position: int = 0  # the step at which the debugger opens


def command_of(line: str) -> str:
    first, second, *_ = [*line.partition("#")[0].lower().split(), "", ""]
    if second in ("put", "get"):  # the first word names a client
        return second
    return f"{first} message" if second == "message" else first


def parse(text: str) -> Scenario:
    scenario = Scenario([Step(["cluster"])])
    steps = scenario.steps
    in_comment = at_start = True
    settings = []
    lines = (line.strip().lstrip("> \t") for line in re.split(r"[\r\n]", text))
    for line in filter(None, lines):
        if RECORDED_RESULT.fullmatch(line):
            continue
        if line.startswith("#"):
            if not in_comment:
                steps.append(Step())
            steps[-1].caption = f"{steps[-1].caption} {line[1:].strip()}".strip()
            in_comment = True
            continue
        command = command_of(line)
        if command == "cluster" and at_start:
            steps[0].lines[0] += line.partition("#")[0][len(command) :].rstrip()
        elif command in SETTINGS:
            settings.append(line)
        elif command == "breakpoint":
            scenario.position = len(steps) - 1
        elif command in SILENT:
            steps[-1].lines.append(line)
        else:
            steps.append(Step([line]))
        in_comment = False
        at_start &= command in ("cluster", *SETTINGS)
    steps[0].lines[1:1] = settings
    return scenario


def read(path: Path) -> Scenario:
    try:
        with path.open("rb") as file:
            data = file.read(MAX_FILE_BYTES + 1)
        if len(data) > MAX_FILE_BYTES:
            raise UserError(f"{path} is larger than 1 MB. Use a shorter scenario.")
        return parse(data.decode("utf-8-sig"))
    except OSError as error:
        raise UserError(f"Cannot read {path}: {error.strerror}.") from error
    except UnicodeDecodeError as error:
        raise UserError(f"{path} is not text. Save it as UTF-8.") from error


def with_finish(steps: list[Step]) -> list[Step]:
    """Inserts `finish` before each `expect` and at the end, if messages are being held.
    Another implementation may need more messages than these steps deliver."""
    is_held = may_be_pending = False
    result = [Step([], step.caption) for step in steps]
    for step, copy in zip(steps, result):
        for line in step.lines:
            command = command_of(line)
            needs_result = command == "expect" and "unanswered" not in line.lower()
            if needs_result and may_be_pending:
                copy.lines.append("finish")
            copy.lines.append(line)
            if command in ("hold", "release"):
                is_held = command == "hold"
            if command in ("put", "get", "finish", "expect", "release"):
                may_be_pending = is_held and command in ("put", "get")
    return [*result, Step(["finish"])] if may_be_pending else result


def as_test(steps: list[Step]) -> str:
    """Formats the steps as a scenario that still runs after the code has changed."""
    setup = steps[0]
    if "lenient" not in setup.lines:
        setup = Step([*setup.lines, "lenient"], setup.caption)
    lines = []
    for step in (setup, *steps[1:]):
        lines += [f"# {line}" for line in textwrap.wrap(step.caption, 86)]
        lines += step.lines
    return "\n".join(lines) + "\n"


def from_json(items: object) -> list[Step]:
    """Validates the steps in a request."""
    if not isinstance(items, list) or not items or not all(map(is_step, items)):
        raise UserError("Expected a list of steps, with one command in each line.")
    return [Step(item["lines"], item.get("caption", "")) for item in items]


def is_step(item: object) -> bool:
    return (
        isinstance(item, dict)
        and isinstance(item.get("caption", ""), str)
        and isinstance(item.get("lines"), list)
        and all(isinstance(line, str) and "\n" not in line for line in item["lines"])
    )
