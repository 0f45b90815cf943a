"""The choices that the grader remembers for one lab of a class, in settings.json."""

import json
from dataclasses import asdict, dataclass, field, fields, replace
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError
from grader.common.options import Options
from grader.results.result import read_json, write_shared
from grader.results.statuses import Waiver

NAME = "settings.json"


@dataclass(frozen=True)
class StoredOptions:
    """The options that affect a grade or its destination. Each field is named after its
    option, and its default means that the option was never given."""

    seed: str | None = None
    total_s: int | None = None
    with_reference: list[str] = field(default_factory=list)
    zero_refused: bool = False
    # Newest first. Each section's gradebook may have a different title for the lab.
    column: list[str] = field(default_factory=list)
    no_scale: bool = False
    individual_grades: bool = False
    hidden_scores: str | None = None
    autograder_points: float | None = None
    autograder_timeout: int | None = None  # in minutes

    def given(self) -> dict[str, Any]:
        return {name: value for name, value in asdict(self).items() if value}

    def applied_to(self, options: Options) -> Options:
        files = tuple(self.with_reference)
        return replace(
            options, seed=self.seed, total_s=self.total_s, with_reference=files
        )


@dataclass
class Settings:
    # Every hidden test that this class has been graded with, ordered by number.
    hidden_order: list[str] = field(default_factory=list)
    waivers: dict[str, Waiver] = field(default_factory=dict)  # by test name
    # The results folders of earlier terms, which submissions are compared with. The
    # paths are relative to this lab's results folder.
    earlier_terms: list[str] = field(default_factory=list)
    earlier_packages: bool | None = None  # legacy; see migrations/old_scoring.py
    options: StoredOptions | None = None  # None if stored by an earlier release


class _UnknownKey(Exception):
    pass


def _checked(table: dict[str, Any], kind: Any) -> dict[str, Any]:
    if unknown := table.keys() - {each.name for each in fields(kind)}:
        raise _UnknownKey(min(unknown))
    return table


def load(out: Path) -> Settings:
    try:
        table = read_json(out / NAME) or {}
        if "options" in table:
            options = _checked(table["options"], StoredOptions)
            table["options"] = StoredOptions(**options)
        settings = Settings(**_checked(table, Settings))
        settings.waivers = {k: Waiver(value) for k, value in settings.waivers.items()}
    except _UnknownKey as error:
        raise GraderError(
            f"{out / NAME} has the unknown setting {str(error)!r}, probably from a "
            "newer version of the kit; update your kit, and keep the file"
        ) from None
    except (GraderError, TypeError, ValueError, AttributeError):
        raise GraderError(
            f"cannot read {out / NAME}; restore it, or delete it and repeat the lab's "
            "options, such as --drop-test, --with-reference and --column"
        ) from None
    return settings


def save(out: Path, settings: Settings) -> None:
    table = {key: each for key, each in asdict(settings).items() if each is not None}
    if settings.options is not None:
        table["options"] = settings.options.given()
    write_shared(out / NAME, (json.dumps(table, indent=1) + "\n").encode())
