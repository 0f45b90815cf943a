"""Builds and runs edited copies of the reference shop."""

from pathlib import Path

from labs.course.lab import ROOT
from labs.course.merged_source import whole
from tests.verdicts import workbench
from tests.verdicts.shops import designs
from tests.verdicts.workbench import Result

REFERENCE = whole("shop.c")
NO_BUDGET = {
    "HEDGE_COST = 5": "HEDGE_COST = 0",
    "shop->credit < HEDGE_COST": "false",
    "shop->credit < CREDIT_MAX": "false",
}


def edited(source: str, edits: dict[str, str]) -> str:
    for find, replace in edits.items():
        assert source.count(find) == 1, find
        source = source.replace(find, replace)
    return source


def build(name: str, source: str) -> Path:
    design = designs.Design(f"rules {name}", {"shop.c": source})
    designs.build(design)
    return ROOT / designs.FOLDER / design.slug / "out"


def judge(out: Path, test: str, *flags: str, secret: int = 0) -> Result:
    """Runs a test as a student would, or as the grader would if `secret` is given."""
    if secret:
        (out / "secret").write_text(str(secret))
        flags += (f"--race={out / 'secret'}", f"--seed={secret + 100}")
    workbench.clear_results(out)
    flags += (f"--gtest_filter=Shop.{test}", "--shrink-s=0")
    workbench.run_judge(designs.LAB, "public", out, *flags)
    return workbench.read_results(out)[f"Shop.{test}"]


def text_of(result: Result) -> str:
    return " ".join(result.message.split())


def play(name, edits, day):
    design = designs.Design(f"hints {name}", {"shop.c": edited(REFERENCE, edits)})
    return designs.play(designs.build(design), 1, day)
