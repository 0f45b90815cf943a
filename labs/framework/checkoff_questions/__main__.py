"""Implements `make practice-LAB`, which writes a practice sheet and its key.

It draws from the same questions as the grader (grader/checkoffs/).
"""

import argparse
import secrets
import sys
import tempfile
from pathlib import Path

from labs.framework.checkoff_questions.page import render_keys, render_sheets
from labs.framework.checkoff_questions.practice_removal import find_question
from labs.framework.checkoff_questions.questions import PER_SHEET, draw, flawed_run
from labs.framework.checkoff_questions.runner import NoAnswer, Runner
from labs.framework.checkoff_questions.sheet import Question, Sheet
from labs.course.errors import UserError
from labs.course.file_url import page_link
from labs.course.lab import Lab
from labs.course.lab_loader import load_lab


def parse_seed(text: str | None) -> int:
    if text is None:
        return secrets.randbelow(100_000)
    try:
        return int(text, 16 if text.lower().startswith("0x") else 10)
    except ValueError:
        raise UserError(f"SEED must be a number such as 42, not {text!r}") from None


def practice_sheet(
    lab: Lab, seed: int, runner: Runner, host: Path, sources: list[Path]
) -> Sheet:
    run = flawed_run(lab, seed)
    try:
        questions = draw(lab, seed, runner, None, PER_SHEET - bool(run))
    except NoAnswer as error:
        raise UserError(
            "the key comes from your code, which completes no scenario yet. Make more "
            f"tests of make test-{lab.id} pass first.\n{str(error).strip()}"
        ) from None
    print("Testing a copy of your code with a few lines removed.", flush=True)
    with tempfile.TemporaryDirectory(dir=host.parent) as work:
        code = find_question(lab, seed, runner.judges, host, sources, Path(work))
    if code:
        questions.pop()
    else:
        print("No removal made a passing test fail, so you get another prediction.")
    name = f"Practice, SEED={seed}"
    return Sheet(lab.label, name, seed, questions, code, run=run)


def write_practice(lab: Lab, sheet: Sheet, out: Path) -> None:
    stem = out.resolve() / f"{lab.id}-{sheet.seed}"
    out.mkdir(parents=True, exist_ok=True)
    for label, suffix, render in (
        ("Sheet", "", render_sheets),
        (
            "Key",
            "-key",
            render_keys,
        ),
    ):
        path = Path(f"{stem}{suffix}.html")
        path.write_text(render([sheet]), "utf-8")
        print(f"{label + ':':6} {page_link(path)}")
    for number, (question, _) in enumerate(sheet.items, 1):
        if isinstance(question, Question) and question.prediction.scenario:
            path = out / f"{stem.name}-{number}.scenario"
            path.write_text(question.prediction.scenario, "utf-8")
            print(f"To watch question {number}: make scenario SCENARIO={path}")
    print("For predictions, the key shows what your code does, even if that is wrong.")


def main() -> int:
    parser = argparse.ArgumentParser(
        prog="python3 -m labs.framework.checkoff_questions"
    )
    for name in ("--lab", "--judges", "--host", "--out"):
        parser.add_argument(name, type=Path, required=True)
    parser.add_argument("--seed")
    parser.add_argument("sources", type=Path, nargs="*")
    given = parser.parse_args()
    try:
        lab, seed = load_lab(given.lab), parse_seed(given.seed)
        runner = Runner(lab, given.judges, [f"--host={given.host}"], given.out)
        sheet = practice_sheet(lab, seed, runner, given.host, given.sources)
        write_practice(lab, sheet, given.out)
    except (UserError, OSError) as error:
        print(f"practice: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
