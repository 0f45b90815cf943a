"""The reference shop must meet the goal on every correct store that has the capacity.

The graded tests of labs 1 to 4 accept redundant messages, but each message takes time
on a node. If that overloads a store, `make shop` must say so, and the store must meet
the goal once the student has followed its advice.
"""

import pytest

from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of, store_of
from labs.course.merged_source import whole
from labs.course.mutant_edits import apply_edits
from labs.course.toml_reader import read_toml
from tests.thorough import sampled
from tests.verdicts.shops import designs
from tests.verdicts.workbench import SOLUTIONS

ALTERNATIVES = sorted(SOLUTIONS.glob("alternatives/lab[1-4]-*"))
STORE_FILES = set(store_of(designs.LAB).sources) - {"outage.c"}
# Alternatives that send extra messages on every get, each with the index of the edit
# that adds those messages.
WASTEFUL = {"lab3-extra-messages": 1, "lab4-talkative": 0}


def files_of(path, omitted_edit=None):
    if path.is_dir():
        files = {each.name: each.read_text() for each in path.glob("*.c")}
    else:
        edits = [e for i, e in enumerate(read_toml(path)["edit"]) if i != omitted_edit]
        files = apply_edits(path.name, edits, lab_of(path.stem))
    # Edits of the provided library are not a student's work.
    if any(name.startswith("lib/") for name in files):
        return {}
    return {name: text for name, text in files.items() if name in STORE_FILES}


@pytest.mark.thorough(only=True)
@pytest.mark.parametrize("path", filter(files_of, ALTERNATIVES), ids=lambda p: p.stem)
def test_the_goal_is_met_with_ten_seeds(path):
    files = files_of(path, WASTEFUL.get(path.stem)) | {"shop.c": whole("shop.c")}
    command = designs.build(designs.Design(path.stem, files))
    for seed in range(1, 11):
        card = designs.play(command, seed)
        assert card["meets_goal"], (seed, card["goal"], card["causes"])


@pytest.mark.xdist_group("make-shop")
@pytest.mark.parametrize("name", sampled(WASTEFUL, "lab4-talkative"))
def test_a_correct_but_overloaded_store_is_told_to_reduce_its_cost(name):
    files = files_of(SOLUTIONS / f"alternatives/{name}.toml")
    done = designs.make_shop({"coordinator.c": files["coordinator.c"]})
    page = (ROOT / "build/shop/scorecard.html").read_text()
    for text in (" ".join(done.stdout.split()), page):
        assert "both point to your coordinator.c" in text, done.stdout
        advice = text.partition("reduce its cost as described below")[2]
        assert "Look for needless retransmissions, read repairs" in advice
