"""Recovers a class's parts and points from a results folder without a frozen.toml.

Earlier releases stored the points only inside each result, and the track and parts in a
generated lab.toml.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from grader.migrations import editions
from grader.results import settings
from grader.results.reader import results_in
from grader.results.result import Result
from grader.results.score import Scheme, breakdown
from grader.results.settings import Settings
from grader.results.statuses import Status
from labs.course import frozen
from labs.course.errors import UserError
from labs.course.frozen import Frozen
from labs.course.history import FIRST, SECOND, as_of
from labs.course.lab import EDITION, Lab, Test
from labs.course.syllabus import Syllabus
from labs.course.toml_reader import read_toml


def load(lab: Lab, out: Path) -> tuple[Frozen | None, Settings]:
    """Reads a results folder of any release. Returns no record if nothing has been
    handed out or graded yet. Writes nothing."""
    record, stored = frozen.load(out), settings.load(out)
    if record is not None:
        return record, stored
    syllabus = _stored_selection(out / "lab.toml")
    grades = [
        r for r in results_in(out) if (r.status, r.lab) == (Status.GRADED, lab.id)
    ]
    second = editions.latest_like(lab, SECOND)
    if not grades:
        return editions.freeze(lab, syllabus, second) if syllabus else None, stored
    # After a partial regrade, the newest grade has the class's current points.
    newest = max(grades, key=lambda result: result.graded_at)
    tests = frozenset(Test(t.name, t.part, t.suite, t.max) for t in newest.tests)
    parts = tuple(sorted({test.part for test in tests}))
    # The releases that had edition 1 did not store the submitted files.
    edition = second if newest.stored else FIRST
    record = frozen.freeze(
        as_of(lab, edition), syllabus or _lost_selection(lab, tests, parts)
    )
    record = replace(record, parts=parts, tests=tests, edition=edition)
    hidden = [test.name for test in newest.tests if test.suite == "hidden"]
    stored.hidden_order = stored.hidden_order or hidden
    mixed = any(r.earlier_package or (newest.stored and not r.stored) for r in grades)
    if stored.earlier_packages is None and mixed:
        stored.earlier_packages = True  # this used to be the default
    share = _harm_share(frozen.apply(lab, record), grades)
    return replace(record, harm_share=share), stored


def _stored_selection(path: Path) -> Syllabus | None:
    table = read_toml(path) if path.is_file() else {}
    if "origin" not in table:  # the file was not written by the grader
        return None
    parts = () if table.get("whole_track") else (part["id"] for part in table["part"])
    return Syllabus(table.get("track", "full"), tuple(parts))


def _lost_selection(
    lab: Lab, tests: frozenset[Test], parts: tuple[str, ...]
) -> Syllabus:
    """Recognizes the core track in results that were merged without their lab.toml.
    Only that track omits the tests of provided code."""

    def points(track: str, edition: int) -> dict[str, float]:
        record = editions.freeze(lab, Syllabus(track, parts), edition)
        return {lab.current_name(test.name): test.points for test in record.tests}

    graded = {lab.current_name(test.name): test.points for test in tests}
    with suppress(
        UserError, OSError
    ):  # the lab lacks these parts, or has no core track
        for edition in (SECOND, EDITION):
            core, full = points("core", edition), points("full", edition)
            telling = [name for name in full if core.get(name) != full[name]]
            if telling and all(graded.get(name) == core.get(name) for name in telling):
                return Syllabus("core", parts)
    return Syllabus()


def _harm_share(lab: Lab, grades: list[Result]) -> float:
    """Returns a share that reproduces the stored deductions. The class may have been
    graded with a kit in which the instructor had changed it."""
    harmed = [r for r in grades if not r.allowance and any(o.harm for o in r.outcomes)]

    def fits(share: float) -> bool:
        scheme = Scheme(replace(lab, harm_share=share))
        return all(
            breakdown(r.outcomes, scheme).deduction == r.deduction for r in harmed
        )

    shares = (lab.harm_share, *(step / 200 for step in range(201)))
    return next(filter(fits, shares), lab.harm_share)
