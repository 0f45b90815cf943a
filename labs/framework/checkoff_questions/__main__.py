"""Implements `make practice-LAB`, which writes a practice sheet and its key.

Check-off sheets ask students to predict what their code does in three scenarios.
The grader adds a question about their source code (grader/checkoffs/).
"""

from __future__ import annotations

import argparse
import secrets
import sys
from pathlib import Path

from labs.framework.checkoff_questions.page import render_keys, render_sheets
from labs.framework.checkoff_questions.questions import draw
from labs.framework.checkoff_questions.runner import NoAnswer, Runner
from labs.framework.checkoff_questions.sheet import Sheet
from labs.course.errors import UserError
from labs.course.file_url import file_url
from labs.course.lab import Lab, load_lab


def parse_seed(text: str | None) -> int:
    if text is None:
        return secrets.randbelow(100_000)
    try:
        return int(text, 16 if text.lower().startswith("0x") else 10)
    except ValueError:
        raise UserError(f"SEED must be a number such as 42, not {text!r}") from None


def write_practice(lab: Lab, seed: int, runner: Runner, out: Path) -> None:
    try:
        questions = draw(lab, seed, runner, None)
    except NoAnswer as error:
        raise UserError(
            "the key comes from your code, which completes no scenario yet. Make more "
            f"tests of make test-{lab.id} pass first.\n{str(error).strip()}"
        ) from None
    sheet = Sheet(lab.label, f"Practice, SEED={seed}", seed, questions)
    stem = out.resolve() / f"{lab.id}-{seed}"
    out.mkdir(parents=True, exist_ok=True)
    for label, suffix, render in ("Sheet", "", render_sheets), (
        "Key",
        "-key",
        render_keys,
    ):
        path = Path(f"{stem}{suffix}.html")
        path.write_text(render([sheet]), "utf-8")
        print(f"{label + ':':6} {file_url(path)}")
    for number, question in enumerate(questions, 1):
        if question.prediction.scenario:
            path = out / f"{stem.name}-{number}.scenario"
            path.write_text(question.prediction.scenario, "utf-8")
            print(f"To watch question {number}: make scenario SCENARIO={path}")
    print("The key shows what your code does, even if that is wrong.")


def main() -> int:
    parser = argparse.ArgumentParser(
        prog="python3 -m labs.framework.checkoff_questions"
    )
    for name in ("--lab", "--judges", "--host", "--out"):
        parser.add_argument(name, type=Path, required=True)
    parser.add_argument("--seed")
    given = parser.parse_args()
    try:
        lab, seed = load_lab(given.lab), parse_seed(given.seed)
        runner = Runner(lab, given.judges, [f"--host={given.host}"], given.out)
        write_practice(lab, seed, runner, given.out)
    except (UserError, OSError) as error:
        print(f"practice: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
