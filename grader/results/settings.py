"""The choices that the grader remembers for one lab of a class, in settings.json."""

from __future__ import annotations

import json
from dataclasses import asdict, dataclass, field
from pathlib import Path

from grader.common.errors import GraderError
from grader.results.result import read_json, write_shared
from grader.results.statuses import Waiver

NAME = "settings.json"


@dataclass
class Settings:
    # Every hidden test that this class has been graded with, ordered by number.
    hidden_order: list[str] = field(default_factory=list)
    waivers: dict[str, Waiver] = field(default_factory=dict)  # by test name
    # The results folders of earlier terms, which submissions are compared with. The
    # paths are relative to this lab's results folder.
    earlier_terms: list[str] = field(default_factory=list)
    earlier_packages: bool | None = None  # the answer to --earlier-packages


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
    table = {key: each for key, each in asdict(settings).items() if each is not None}
    write_shared(out / NAME, (json.dumps(table, indent=1) + "\n").encode())
