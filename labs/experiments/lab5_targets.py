"""Reports which of a self-learner's optional cost targets a shop has reached."""

import re
from collections.abc import Sequence
from pathlib import Path

from labs.experiments.lab5_days import Scorecard


def _shop_checksums(path: Path) -> list[bytes]:
    return re.findall(rb"(?m)^.*/shop(?:_[^/\n]*)?\.[ch]$", path.read_bytes())


def has_passed_tests(hosts: Path) -> bool:
    """Returns whether the shop's files in lab 5's host are the ones that last passed
    the tests. next-step.sh records their checksums."""
    passed, built = hosts / "finished/lab5-test", hosts / "lab5/sums"
    return passed.exists() and _shop_checksums(passed) == _shop_checksums(built)


def _counts(card: Scorecard) -> bool:
    is_default_day = card["day"] == "full" and int(card["seed"], 16) == 1
    return is_default_day and card["meets_goal"] and not card["real"]


def describe(card: Scorecard, targets: Sequence[float], is_tested: bool) -> str:
    """Returns an empty string if targets do not apply to this run. `targets` is in
    descending order."""
    if not targets or not _counts(card):
        return ""
    cost = round(card["figures"]["cost_ms"], 2)  # as the scorecard shows it
    met = sum(cost <= target for target in targets)
    if met == 0:
        return f"The first optional target is a cost of at most {targets[0]} ms."
    name = f"target {met} of {len(targets)} ({targets[met - 1]} ms)"
    if not is_tested:
        return (
            f"The cost is low enough for {name}, but the tests have not passed "
            "since your last edit. Pass them, and then run make shop again."
        )
    following = f" The next target is {targets[met]} ms." if targets[met:] else ""
    return f"The shop has reached {name}.{following}"
