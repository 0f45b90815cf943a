"""The choices that the grader remembers for one lab of a class, in settings.json."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, field, replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.results.reader import results_in
from grader.results.result import read_json, write_shared
from grader.results.statuses import Status, Waiver
from labs.course.lab import Lab

NAME = "settings.json"


@dataclass
class Settings:
    # Every hidden test that this class has been graded with, ordered by number.
    hidden_order: list[str] = field(default_factory=list)
    waivers: dict[str, Waiver] = field(default_factory=dict)  # by test name
    # The results folders of earlier terms, which submissions are compared with.
    earlier_terms: list[str] = field(default_factory=list)
    # Whether submissions from earlier packages get their allowance.
    earlier_packages: bool = True


def load(out: Path) -> Settings:
    try:
        settings = Settings(**read_json(out / NAME) or {})
        settings.waivers = {k: Waiver(value) for k, value in settings.waivers.items()}
    except (GraderError, TypeError, ValueError, AttributeError):
        raise GraderError(
            f"cannot read {out / NAME}; delete it, and repeat any --drop-test, "
            "--pass-test, --earlier and --earlier-packages options"
        ) from None
    return settings


def save(out: Path, settings: Settings) -> None:
    table = asdict(settings)
    if settings.earlier_packages:  # the default, whose key earlier releases reject
        del table["earlier_packages"]
    write_shared(out / NAME, (json.dumps(table, indent=1) + "\n").encode())


def numbered(lab: Lab, out: Path) -> Lab:
    """Returns the lab with the numbers that this class has seen for hidden tests."""
    order = load(out).hidden_order
    if not order:  # earlier releases numbered the tests in the order of the results
        graded = next((r for r in results_in(out) if r.status == Status.GRADED), None)
        order = [t.name for t in graded.tests if t.suite == "hidden"] if graded else []
    return replace(lab, hidden_order=tuple(order))


def save_numbers(lab: Lab, out: Path) -> None:
    save(out, replace(load(out), hidden_order=list(lab.numbered_tests)))
