"""The reference shop must meet the goal on every correct store."""

import pytest

from labs.course.lab_loader import lab_of, store_of
from labs.course.merged_source import whole
from labs.course.mutant_edits import apply_edits
from labs.course.toml_reader import read_toml
from tests.verdicts.shops import designs
from tests.verdicts.workbench import SOLUTIONS

ALTERNATIVES = sorted(SOLUTIONS.glob("alternatives/lab[1-4]-*"))
STORE_FILES = set(store_of(designs.LAB).sources) - {"outage.c"}


def files_of(path):
    if path.is_dir():
        files = {each.name: each.read_text() for each in path.glob("*.c")}
    else:
        files = apply_edits(path.name, read_toml(path)["edit"], lab_of(path.stem))
    # Edits of the provided library are not a student's work.
    if any(name.startswith("lib/") for name in files):
        return {}
    return {name: text for name, text in files.items() if name in STORE_FILES}


@pytest.mark.thorough(only=True)
@pytest.mark.parametrize("path", filter(files_of, ALTERNATIVES), ids=lambda p: p.stem)
def test_the_goal_is_met_with_ten_seeds(path):
    files = files_of(path) | {"shop.c": whole("shop.c")}
    command = designs.build(designs.Design(path.stem, files))
    for seed in range(1, 11):
        card = designs.play(command, seed)
        assert card["meets_goal"], (seed, card["goal"], card["causes"])
