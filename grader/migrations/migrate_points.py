"""Recovers a class's parts and points from a results folder without a frozen.toml.

Earlier releases stored the points only inside each result, and the track and parts in a
generated lab.toml.
"""

from collections.abc import Iterable
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from grader.migrations import old_scoring
from grader.migrations.old_scoring import FIRST, SECOND
from grader.results.reader import results_in
from grader.results.result import Result
from grader.results.score import Scheme, breakdown
from grader.results.settings import Settings
from grader.results.statuses import Status
from labs.course import frozen
from labs.course.errors import UserError
from labs.course.frozen import Frozen
from labs.course.lab import EDITION, TRACKS, Lab, Test
from labs.course.syllabus import Syllabus, chosen
from labs.course.toml_reader import read_toml

# The edition that each earlier release handed out. The first matching prefix applies.
_EDITIONS = {"1.0": SECOND, "2.0.": 3, "2.1.": 4, "2.2.": 5, "2.3.": 6, "2.4.": 7}
_EDITIONS |= {"2.": 8, "3.": 8}


def recover(lab: Lab, out: Path, stored: Settings) -> tuple[Frozen | None, Settings]:
    """Returns the class's record, and `stored` with the settings that the results
    imply. There is no record if the folder has no grades and no lab.toml."""
    syllabus = _stored_selection(out / "lab.toml")
    grades = [
        r for r in results_in(out) if (r.status, r.lab) == (Status.GRADED, lab.id)
    ]
    if not grades:
        return _ungraded(lab, syllabus) if syllabus else None, stored
    # After a partial regrade, the newest grade has the class's current points.
    newest = max(grades, key=lambda result: result.graded_at)
    tests = frozenset(Test(t.name, t.part, t.suite, t.max) for t in newest.tests)
    record = _record(lab, syllabus or _lost_selection(lab, tests), tests)
    record = replace(record, edition=_edition_of(newest))
    hidden = [test.name for test in newest.tests if test.suite == "hidden"]
    stored = replace(stored, hidden_order=stored.hidden_order or hidden)
    mixed = any(r.earlier_package or (newest.stored and not r.stored) for r in grades)
    if stored.earlier_packages is None and mixed:
        stored.earlier_packages = True  # this used to be the default
    graded = old_scoring.with_rules_of(frozen.apply(lab, record), record.edition)
    return replace(record, harm_share=_harm_share(graded, grades)), stored


def _edition_of(result: Result) -> int:
    if not result.stored:  # the releases that had edition 1 did not store the files
        return FIRST
    found = (n for start, n in _EDITIONS.items() if result.grader.startswith(start))
    return next(found, EDITION)


def _parts_of(tests: frozenset[Test]) -> tuple[str, ...]:
    return tuple(sorted({test.part for test in tests}))


def _record(lab: Lab, syllabus: Syllabus, tests: frozenset[Test]) -> Frozen:
    record = Frozen(syllabus, _parts_of(tests), tests, lab.harm_share, None)
    return frozen.with_current_questions(lab, record)


def _second_edition(lab: Lab, track: str, parts: tuple[str, ...]) -> frozenset[Test]:
    tests = old_scoring.tests_of(lab, track, SECOND)
    return frozenset(test for test in tests if not parts or test.part in parts)


def _ungraded(lab: Lab, syllabus: Syllabus) -> Frozen:
    tests = _second_edition(lab, syllabus.track, syllabus.parts)
    record = _record(lab, syllabus, tests) if tests else frozen.freeze(lab, syllabus)
    return replace(record, edition=SECOND)


def _stored_selection(path: Path) -> Syllabus | None:
    table = read_toml(path) if path.is_file() else {}
    if "origin" not in table:  # the file was not written by the grader
        return None
    parts = () if table.get("whole_track") else (part["id"] for part in table["part"])
    return Syllabus(table.get("track", "full"), tuple(parts))


def _lost_selection(lab: Lab, tests: frozenset[Test]) -> Syllabus:
    """Recognizes the core track in results that were merged without their lab.toml.
    Only that track omits the tests of provided code."""
    parts = _parts_of(tests)

    def points(listed: Iterable[Test]) -> dict[str, float]:
        return {lab.current_name(test.name): test.points for test in listed}

    def fits_core(core: dict[str, float], full: dict[str, float]) -> bool:
        graded = points(tests)
        telling = [name for name in full if core.get(name) != full[name]]
        return bool(telling) and all(graded.get(n) == core.get(n) for n in telling)

    second = (points(_second_edition(lab, track, parts)) for track in TRACKS)
    current = (points(chosen(lab, Syllabus(track, parts)).tests) for track in TRACKS)
    # The lab may lack these parts, or have no core track.
    with suppress(UserError, OSError):
        if fits_core(*second) or fits_core(*current):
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
