"""Records which kit, compiler and options produced a grade.

Unlike a result's `lab_version`, which hashes compiled programs, the hashes here cover
sources. They are therefore equal on all machines that have the same kit.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import asdict, dataclass, fields
from typing import Any

SOURCE_GROUPS = ("tests", "support")  # the fields that hold hashes of sources


@dataclass(frozen=True)
class Provenance:
    kit: str  # as --version prints it
    tests: str  # a hash of the lab's tests and limits, and of the judge
    support: str  # a hash of the other sources that can change the lab's grades
    edited: tuple[str, ...]  # the source groups that differ from the release
    compiler: str
    options: str  # the class's choices that affect a grade, except points and seeds

    @classmethod
    def parse(cls, table: dict[str, Any] | None) -> Provenance | None:
        """Ignores any keys that a later release has added."""
        if table is None:
            return None
        texts = {f.name: str(table[f.name]) for f in fields(cls) if f.name != "edited"}
        return cls(edited=tuple(map(str, table["edited"])), **texts)

    def json(self) -> dict[str, Any]:
        return asdict(self) | {"edited": list(self.edited)}

    @property
    def release(self) -> str:
        return self.kit.partition("+")[0]

    @property
    def inputs(self) -> tuple[str, ...]:
        """Grades with equal inputs differ at most in the machine that built the kit."""
        return self.release, self.tests, self.support, self.options

    def would_undo(self, grade: Provenance, earlier: Iterable[Provenance]) -> bool:
        """Returns whether replacing `grade` with one from this kit would lose a
        correction. `earlier` describes the grades that `grade` has replaced."""
        if _numbers(grade.release) > _numbers(self.release):
            return True
        earlier = list(earlier)
        return any(
            (group in grade.edited and group not in self.edited)
            or any(getattr(each, group) == getattr(self, group) for each in earlier)
            for group in SOURCE_GROUPS
            if getattr(grade, group) != getattr(self, group)
        )


def _numbers(release: str) -> list[int]:
    return list(map(int, re.findall(r"\d+", release)))
