"""Computes a student's score for one lab. Every output shows the result of breakdown().

The steps are, in order:

1. Add up the points of the passed tests, with the class's waivers.
2. Apply the deduction, which limits the cost of one mistake that fails many tests, and
   gives safety failures a minimum cost.
3. Scale the score if it is not out of the class's maximum.
4. Apply the late credit, and the instructor's score and bonus. The result is never
   negative.
5. Add the marks. The late credit also applies to those for written answers.

The instructor's total replaces the results of steps 4 and 5.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from decimal import ROUND_HALF_UP, Decimal
from functools import cached_property
from itertools import combinations
from math import ceil
from typing import NamedTuple

from grader.common.text import number
from grader.results.statuses import Waiver
from labs.course.lab import Lab, total

# Caps the deduction for unrelated tests that a rule violation aborts, as a fraction of
# the lab's points. The same cap applies to failures that a faulty file causes in other
# parts.
CAUSE_SHARE = 0.1
MINOR_SHARE = 0.05  # the maximum cost of all minor errors together


@dataclass(frozen=True)
class Rerun:
    """The outcome of a failed test when the reference replaces faulty `files` of other
    parts. See Outcome for the other fields."""

    files: tuple[str, ...]
    passed: bool
    harm: str = ""
    cause: str = ""
    rule: str = ""
    minor: bool = False


class Outcome(NamedTuple):
    """A test's verdict, and the test's frozen points at the time of grading."""

    name: str
    part: str
    points: float
    passed: bool
    harm: str = ""
    # The rule that a protocol monitor saw broken, if the test passes without monitors.
    cause: str = ""
    rule: str = ""  # the same, if the test also fails without monitors
    # Whether the test failed only because of a leak or recoverable undefined behaviour.
    minor: bool = False
    rerun: Rerun | None = None
    files: tuple[str, ...] = ()  # the files that the part grades; set by breakdown()

    def with_reference(self, files: Collection[str]) -> Outcome:
        """Returns the outcome that counts if the reference replaces these files."""
        new = self.rerun
        if new is None:
            return self
        if not set(new.files).issubset(files):
            # A faulty file must not hide a safety failure in another file.
            return self._replace(harm=self.harm or new.harm)
        details = new.passed, new.harm, new.cause, new.rule, new.minor
        return Outcome(self.name, self.part, self.points, *details, files=self.files)


@dataclass(frozen=True)
class Scheme:
    """The scoring rules of a whole class."""

    lab: Lab  # with the frozen points
    waivers: Mapping[str, Waiver] = field(default_factory=dict)  # by test name
    late_credit: Sequence[float] = ()  # the percentage for each day after the deadline

    @cached_property
    def max(self) -> float:
        return total(self.worth(test.name, test.points) for test in self.lab.tests)

    def worth(self, test: str, points: float) -> float:
        return 0 if self.waivers.get(test) == Waiver.DROPPED else points


@dataclass(frozen=True)
class Alternative:
    """Another way to score a submission, which applies if it gives a better score."""

    omitted: tuple[str, ...]  # the IDs of the parts that do not count
    reason: str  # a sentence without its full stop
    points: Mapping[str, float] = field(default_factory=dict)  # overrides, by test name


class LateCredit(NamedTuple):
    """The multiplier for a late upload's points, and the points of the last on-time
    upload, which count instead if they are higher."""

    share: float = 1
    timely_tests: float | None = None  # the on-time upload's points after step 3
    timely_share: float = 1  # the fraction of the written marks that it keeps


@dataclass(frozen=True)
class Decisions:
    """The instructor's decisions about one student."""

    score: float | None = None  # out of the frozen points, including dropped tests
    bonus: float = 0
    excused: bool = False
    # The value and the maximum of each mark. The value is None until it is marked.
    marks: Sequence[tuple[float | None, float]] = ()
    total: float | None = None  # out of the frozen points and the marks' points
    late: LateCredit = LateCredit()
    written: float = 0  # the sum of the marks for written answers


@dataclass(frozen=True)
class Deduction:
    """Points that are subtracted from the sum of the tests' points."""

    points: float  # negative if points are returned
    reason: str  # names no test, so students may see it


@dataclass(frozen=True)
class Allowance:
    """Points that are added when a score is scaled to the class's maximum."""

    parts: tuple[str, ...]  # the IDs of the parts that do not count
    points: float
    reason: str  # names no test, so students may see it


@dataclass(frozen=True)
class Charges:
    """The points that were lost in steps 1 to 3, before scaling."""

    failed: Mapping[str, Outcome]  # the failed tests that count, by current name
    max: float  # the total points, which determine the caps
    harm: Deduction | None  # raises the cost of safety failures to the minimum
    scale: float  # converts these points to the class's maximum

    def cost(self, names: Collection[str]) -> float:
        """Returns the scaled points that would be lost if only these tests failed. Does
        not include the `harm` deduction."""
        failed = [each for name, each in self.failed.items() if name in names]
        return _cost(failed, self.max) * self.scale


@dataclass(frozen=True)
class Breakdown:
    """A score, and how it was reached. A value is None if it does not exist yet."""

    tests: float | None  # after step 3
    deduction: Deduction | None
    allowance: Allowance | None
    override: float | None  # the instructor's score, out of `code_max`
    code: float | None  # after step 4
    code_max: float
    score: float | None  # after step 5
    max: float
    charges: Charges | None
    # The late penalties in steps 4 and 5. The first is negative if an on-time upload
    # passed more tests and counts instead.
    late: tuple[float, float] = (0, 0)

    @property
    def reasons(self) -> list[str]:
        """Explains why `tests` differs from the sum of the tests' points."""
        return [each.reason for each in (self.deduction, self.allowance) if each]


def scaled(score: float, of: float = 1, to: float = 1) -> float:
    """Converts a score to another maximum, and rounds it half up to two decimals."""
    if of == to and round(score, 2) == score:
        return score
    exact = Decimal(str(score)) * Decimal(str(to)) / Decimal(str(of))
    return float(exact.quantize(Decimal("0.01"), ROUND_HALF_UP))


def breakdown(
    outcomes: Sequence[Outcome] | None,
    scheme: Scheme,
    decisions: Decisions = Decisions(),
    alternatives: Sequence[Alternative] = (),
) -> Breakdown:
    """Returns a student's score. `outcomes` is None if the student has no graded
    submission."""
    tests = deduction = allowance = override = code = score = charges = None
    if outcomes is not None:
        waived = [_waived(o, scheme) for o in outcomes] if scheme.waivers else outcomes
        tests, best, allowance = _from_tests(waived, scheme, alternatives)
        deduction, charges = best.deduction, best.charges(scheme)
    if decisions.score is not None:
        override = scaled(decisions.score, scheme.lab.points, scheme.max)
    base = tests if override is None else override
    extra = [points for _, points in decisions.marks]
    maximum, late = total([scheme.max, *extra]), (0.0, 0.0)
    if decisions.total is not None:
        score = scaled(decisions.total, total([scheme.lab.points, *extra]), maximum)
        code = min(score, scheme.max)
    elif base is not None and not decisions.excused:
        late = _late_costs(base, decisions)
        code = max(0, scaled(total([base, -late[0], decisions.bonus])))
        marked = [value for value, _ in decisions.marks if value is not None]
        if len(marked) == len(decisions.marks):
            score = total([code, *marked, -late[1]])
    steps = tests, deduction, allowance, override, code, scheme.max, score, maximum
    return Breakdown(*steps, charges, late)


def _late_costs(base: float, decisions: Decisions) -> tuple[float, float]:
    """Returns the late penalties of whichever upload gives the higher score."""
    late, written = decisions.late, decisions.written
    if late == LateCredit():
        return 0, 0
    uploads = [(scaled(base, 1, late.share), late.share)]
    if late.timely_tests is not None:
        uploads.append((late.timely_tests, late.timely_share))
    costs = (
        (total([base, -points]), total([written, -scaled(written, 1, share)]))
        for points, share in uploads
    )
    if decisions.score is not None:
        costs = ((0, marks) for _, marks in costs)
    return min(costs, key=sum)


def _waived(outcome: Outcome, scheme: Scheme) -> Outcome:
    name = scheme.lab.current_name(outcome.name)
    if name not in scheme.waivers:
        return outcome
    return Outcome(name, outcome.part, scheme.worth(name, outcome.points), passed=True)


class _Sum(NamedTuple):
    """The score of a set of tests, after the deduction."""

    score: float
    max: float
    deduction: Deduction | None
    failed: Sequence[Outcome]
    harm: Deduction | None  # the part of `deduction` that is due to safety failures

    def out_of(self, maximum: float) -> float:
        return scaled(self.score, self.max, maximum) if self.max else 0

    def charges(self, scheme: Scheme) -> Charges:
        failed = {scheme.lab.current_name(each.name): each for each in self.failed}
        scale = scheme.max / self.max if self.max else 0
        return Charges(failed, self.max, self.harm, scale)


def _rounded_up(points: float) -> float:
    return ceil(round(points * 100, 6)) / 100


def _test_cost(failed: Sequence[Outcome], maximum: float) -> float:
    """Adds up the points of failed tests. Minor errors share one cap. Tests that pass
    without monitors count only until the rule that stopped them has reached its cap."""
    costs = [each.points for each in failed if not (each.cause or each.minor)]
    minor = total(each.points for each in failed if each.minor)
    costs.append(min(minor, _rounded_up(MINOR_SHARE * maximum)))
    for rule in {each.cause for each in failed if each.cause}:
        charged = total(each.points for each in failed if each.rule == rule)
        unrelated = total(each.points for each in failed if each.cause == rule)
        costs.append(
            min(unrelated, max(0, _rounded_up(CAUSE_SHARE * maximum) - charged))
        )
    return total(costs)


def _replacements(
    failed: Sequence[Outcome],
) -> Iterator[tuple[set[str], list[Outcome]]]:
    """Yields each subset of the faulty files, with the failures that remain when the
    reference replaces those files in other parts.

    The cheapest subset counts. Charging each test to a single file instead would let a
    new mistake absorb the cost of an existing one, and so raise the score.
    """
    faulty = {name for each in failed if each.rerun for name in each.rerun.files}
    for size in range(len(faulty) + 1):
        for files in combinations(faulty, size):
            outcomes = (each.with_reference(files) for each in failed)
            yield set(files), [each for each in outcomes if not each.passed]


def _other_losses(failed: Sequence[Outcome], parts: Collection[str]) -> float:
    """Returns the points that an unsafe part loses to harmless failures. If there are
    several `parts`, uses the smallest loss, so that breaking another part never raises
    the score."""
    others = [f for f in failed if not (f.harm or f.cause or f.rule or f.minor)]
    losses = (total(f.points for f in others if f.part == part) for part in parts)
    return min(losses, default=0)


def _cost(
    failed: Sequence[Outcome],
    maximum: float,
    harm_minimum: float = 0,
    by_part: bool = False,
) -> float:
    """Returns the points that failed tests cost, out of `maximum`. With `by_part`, an
    unsafe part's other failures count towards `harm_minimum`, so that a half-written
    part does not score less than its stubs."""
    unsafe = {each.part for each in failed if each.harm and by_part}
    costs = []
    for files, remaining in _replacements(failed):
        caps = total(_rounded_up(CAUSE_SHARE * maximum) for _ in files)
        # A rule violation is often the root cause of a safety failure, so its cost
        # counts towards the minimum penalty.
        related = (f for f in remaining if f.harm or f.cause or f.rule)
        worth = _test_cost([f for f in related if not f.minor], maximum)
        worth += _other_losses(remaining, unsafe)
        if all(files.intersection(each.files) for each in remaining if each.harm):
            # The replaced files cause all the safety failures, so the deduction for one
            # file also counts towards the minimum penalty.
            worth += min(caps, _rounded_up(CAUSE_SHARE * maximum))
        shortfall = max(0, harm_minimum - worth)
        costs.append(total([caps, _test_cost(remaining, maximum), shortfall]))
    return min(costs)


def _explain_caps(failed: Sequence[Outcome], cost: float) -> str:
    rule = "A broken rule is charged once, however many unrelated tests it stops"
    if any(each.minor or each.rerun for each in failed):
        rule = "The cost of a mistake that fails many tests is capped"
    worth = total(each.points for each in failed)
    return (
        f"{rule}, so the failed tests cost {number(cost)} instead of {number(worth)}."
    )


def _sum(outcomes: Sequence[Outcome], lab: Lab) -> _Sum:
    """Sums the test scores and applies the deduction. The guide and the judge's
    score_summary.cc explain the same rules to students."""
    files, harm_share = {part.id: part.files for part in lab.parts}, lab.harm_share
    failed = [
        each.with_reference(())._replace(files=files.get(each.part, ()))
        for each in outcomes
        if not each.passed
    ]
    maximum = total([each.points for each in outcomes])
    earned = total([maximum, *(-each.points for each in failed)])
    cost = _cost(failed, maximum)
    score = total([maximum, -cost])
    reasons, harm = [], None
    if score > earned:
        reasons.append(_explain_caps(failed, cost))
    harmful, minimum = [each for each in failed if each.harm], harm_share * maximum
    shortfall = 0.0
    if harmful:
        shortfall = _cost(failed, maximum, minimum, lab.harm_by_part) - cost
    # The share is a minimum, so the difference is rounded up.
    points = min(score, _rounded_up(shortfall))
    if points > 0:
        worth = total([minimum, -shortfall])
        score = total([score, -points])
        harms = " or a ".join(sorted({each.harm for each in harmful}))
        reasons.append(
            f"Failures that show a {harms} together cost at least "
            f"{harm_share * 100:g}% of the lab's points; these and related failures "
            f"cost only {number(worth)}, so the score is reduced by another "
            f"{number(points)}."
        )
        harm = Deduction(points, reasons[-1])
    deduction = Deduction(total([earned, -score]), " ".join(reasons))
    return _Sum(score, maximum, deduction if reasons else None, failed, harm)


def _from_tests(
    outcomes: Sequence[Outcome], scheme: Scheme, alternatives: Sequence[Alternative]
) -> tuple[float, _Sum, Allowance | None]:
    whole = _sum(outcomes, scheme.lab)
    ways = [(whole, Alternative((), "The points have changed since this was graded"))]
    ways += [(_sum_for(each, outcomes, scheme.lab), each) for each in alternatives]
    best, chosen = max(ways, key=lambda way: way[0].out_of(scheme.max))
    score = best.out_of(scheme.max)
    if best is whole and whole.max in (0, scheme.max):
        return score, whole, None
    earned = total(each.points for each in outcomes if each.passed)
    added = total([score, -earned, best.deduction.points if best.deduction else 0])
    reason = (
        f"{chosen.reason}. The tests earned {number(best.score)} of {number(best.max)} "
        f"points, which is scaled to {number(score)} of {number(scheme.max)}."
    )
    return score, best, Allowance(chosen.omitted, added, reason)


def _sum_for(way: Alternative, outcomes: Sequence[Outcome], lab: Lab) -> _Sum:
    counted = [
        o._replace(points=way.points.get(lab.current_name(o.name), o.points))
        for o in outcomes
        if o.points and o.part not in way.omitted
    ]
    return _sum(counted, lab)
