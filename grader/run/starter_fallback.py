"""Substitutes the starter for each of a lab's files that does not compile.

The student then loses the points of that file's parts, as if the file were unwritten,
instead of the whole lab.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.submission import Submission
from grader.results.result import Need
from grader.results.statuses import BuildStatus
from grader.run.build import Built
from grader.run.reference_files import REFUSED, Build, build_with_reference
from labs.course.lab import Lab
from labs.course.starter import provided_files, starter_of

DOES_NOT_COMPILE = "your version does not compile"


def starter_files(needs: Sequence[Need]) -> list[str]:
    return [need.file for need in needs if need.whose == "starter"]


def _is_in_family(name: str, main_file: str) -> bool:
    """Returns whether a file is `main_file` or was split from it."""
    return name == main_file or name.startswith(f"{main_file.removesuffix('.c')}_")


def with_starters(
    lab: Lab, submission: Submission, names: Collection[str]
) -> Submission:
    """Replaces the named files. Also removes the student's versions of the provided
    files that their starters need."""
    files = {
        file: data
        for file, data in submission.files.items()
        if not any(
            _is_in_family(file, n) and file in provided_files(lab) for n in names
        )
    }
    starters = {name: starter_of(lab, name).encode() for name in names}
    return replace(submission, files=files | starters)


def build_with_fallbacks(
    lab: Lab, submission: Submission, reference: Path, build: Build
) -> tuple[Built, list[Need]]:
    """Like build_with_reference(), but also falls back on starters. If that does not
    produce a host, returns the first failure."""
    first = built, needs = build_with_reference(lab, submission, reference, build)
    own = [name for name in lab.files if name in submission.files]
    starters: list[Need] = []
    while (
        lab.has_rule("starter_fallback") and built.status == BuildStatus.COMPILE_ERROR
    ):
        name = next((n for n in own if _is_in_family(built.uncompiled, n)), None)
        if name is None or len(own) == 1:  # starters alone would earn no points
            break
        own.remove(name)
        starters.append(Need(name, "starter", DOES_NOT_COMPILE, built.log))
        changed = with_starters(lab, submission, starter_files(starters))
        built, needs = build_with_reference(lab, changed, reference, build)
    if built.status in REFUSED:
        return first
    return built, starters + needs
