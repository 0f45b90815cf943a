"""Lists puzzles, and checks their answers. Run it with make puzzles."""

import argparse
import sys
import textwrap
from pathlib import Path

from labs.course import puzzles
from labs.course.errors import UserError
from labs.framework.puzzles import answer
from labs.framework.puzzles.referee import MAX_BYTES

INDENT = " " * 10


def show(text: str) -> None:
    for line in text.splitlines():
        print(textwrap.indent(textwrap.fill(line, 70), INDENT))


def report(puzzle: puzzles.Puzzle, options: argparse.Namespace) -> bool:
    """Prints a puzzle's status. Returns False if its saved answer is wrong."""
    path = options.source.expanduser() / "puzzles" / puzzle.answer_name
    command = f"{INDENT}make step PUZZLE={puzzle.name}"
    if not path.exists():
        print(f"to do     {puzzle.name}")
        show(f"{puzzle.flaw} {puzzle.goal}")
        print(f"{command}  # opens a web page")
        print(f"{INDENT}Without a browser, write the steps in {path}, starting with:")
        print(f"{INDENT}{puzzle.cluster}\n")
        return True
    launcher = [
        f"{options.judges}/dynamo-cluster",
        f"--host={puzzle.lab_id}={options.hosts}/{puzzle.name}/host",
    ]
    with path.open("rb") as file:
        verdict = answer.check(puzzle, file.read(MAX_BYTES + 1), launcher)
    print(f"{'solved' if verdict.solved else 'FAILED'}    {puzzle.name} ({path})")
    show(verdict.reason)
    print("" if verdict.solved else f"{command}\n")
    return verdict.solved


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    for folder in ("--judges", "--hosts", "--source"):
        parser.add_argument(folder, type=Path, required=True)
    parser.add_argument("definitions", type=Path, nargs="*")
    options = parser.parse_args()
    if not options.definitions:
        print("This lab has no puzzles.")
    try:
        listed = [puzzles.load(path) for path in options.definitions]
        listed.sort(key=lambda puzzle: (puzzle.lab_id, puzzle.level))
        results = [report(puzzle, options) for puzzle in listed]
    except (UserError, OSError) as error:
        print(error, file=sys.stderr)
        return 1
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
