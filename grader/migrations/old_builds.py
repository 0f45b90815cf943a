"""Editions 1 to 6 grade a submission once, with the student's files from earlier labs.
A file is replaced only if it does not build. Reruns only add a hint to the report."""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from typing import Protocol

from grader.results.result import Result


class Built(Protocol):
    @property
    def ok(self) -> bool:
        ...

    @property
    def log(self) -> str:
        ...


def replaced_files(
    own: Sequence[str], build_without: Callable[[Sequence[str]], Built]
) -> tuple[Sequence[str], str]:
    """Returns the files in `own` that the reference must replace, and the log of the
    failed build. The list is empty if the build still fails with every file
    replaced."""
    first = build_without(())
    if first.ok or not own or not build_without(own).ok:
        return (), ""
    replaced = own
    for name in own:
        fewer = [each for each in replaced if each != name]
        if fewer and build_without(fewer).ok:
            replaced = fewer
    return replaced, first.log


def advise(result: Result, files: Collection[str], passed: int, failed: int) -> None:
    """Records that `passed` of the `failed` tests pass when `files` are replaced."""
    why = (
        f"{'the' if passed == failed else 'some of the'} failed tests pass with the "
        f"reference version{'s' * (len(files) > 1)} of {', '.join(sorted(files))}"
    )
    result.needs = [
        replace(need, why=why) if passed and need.file in files else need
        for need in result.needs
    ]
