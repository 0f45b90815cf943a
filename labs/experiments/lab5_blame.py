"""Decides whether a failed sales day is the fault of the shop or of the store.

The day is replayed on stores in which the reference's files replace the student's.
"""

import re
import subprocess
from collections.abc import Sequence
from pathlib import Path

from labs.experiments.lab5_days import Scorecard, play, reference_program, replay
from labs.experiments.program import FiguresError

SHOP = "Look at shop.c, its settings and your cart.c, if you have written one."
COST = (
    " Even a store that passes all of its tests can do so much work that it becomes "
    "overloaded. If yours passes them, reduce its cost as described below."
)


def _link(program: Path, references: Sequence[Path]) -> Path:
    """Links the program again, with these objects in place of the student's files."""
    names = "|".join(path.stem for path in references)
    replaced = re.compile(rf"/({names})(_[^/]*)?\.o\.i\.o$")
    arguments = program.with_suffix(".args").read_text("utf-8").splitlines()
    kept = [each for each in arguments if not replaced.search(each)]
    mixed = program.with_name("lab5-shop-mixed")
    if subprocess.run(["gcc", "-o", mixed, *references, *kept], check=False).returncode:
        raise FiguresError("cannot link your files with those of the reference store")
    return mixed


def _broken_rules(card: Scorecard | None) -> str:
    """Formats the results that exceeded their limits, as in " (11 missed)"."""
    if card is None:
        return ""
    rules = card["goal"].values()
    return f" ({', '.join(r['result'] for r in rules if r['count'] > r['limit'])})"


def blame(
    card: Scorecard,
    program: Path | None,
    references: Sequence[Path],
    is_expensive: bool = False,
) -> str:
    """Returns a paragraph for the student. `references` has the reference solution's
    object file for each of the student's files in the store. Set `is_expensive` if the
    next paragraph explains why the student's store costs more than the reference."""
    if card["meets_goal"]:
        return ""
    if program is None or not references:
        return f"The shop is at fault, because this is the reference store. {SHOP}"
    linked, seed = program, int(card["seed"], 16)

    def passes(own: Sequence[Path], seed: int = seed) -> bool:
        """Runs the day with the student's code for `own` and the reference's for the
        other files."""
        if own:
            mixed = _link(linked, [each for each in references if each not in own])
            result = play(mixed, f"--day={card['day']}", f"--seed={seed}")
        else:
            result = replay(reference_program(linked), card["day"], seed)
        return bool(result and result["meets_goal"])

    if not passes([]):
        result = replay(reference_program(program), card["day"], seed)
        return (
            "The shop is at fault: it also fails on the reference store"
            f"{_broken_rules(result)}. {SHOP}"
        )
    good, bad = 0, len(references)
    if card["real"] and passes(references):
        return (
            "The same files meet the goal in the simulator, so the failure depends on "
            "timing. Add STORE=reference to see whether it also depends on your store."
        )
    while bad - good > 1:
        print(f"Narrowing it down among {bad - good} of your files.", flush=True)
        middle = (good + bad) // 2
        good, bad = (middle, bad) if passes(references[:middle]) else (good, middle)
    print("Confirming the result with another seed.", flush=True)
    # Near a limit, any change can flip the verdict. Blame the suspect file only if it
    # also causes a failure in an otherwise correct store.
    suspect, other = references[good], (seed + 1) % 2**64
    cost = COST if is_expensive else ""
    if not passes([suspect], other) and passes([], other):
        return (
            "The store is at fault: this shop meets the goal with STORE=reference, "
            f"and replays with two seeds both point to your {suspect.stem}.c. "
            f"Run the tests of that file's lab.{cost}"
        )
    return (
        "This shop meets the goal with STORE=reference, but not on your store. The kit "
        "does not know which file is at fault, if any, because a second seed did not "
        f"confirm the result.{cost}"
    )
