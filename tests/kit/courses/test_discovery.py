"""Checks that students can find the lost write of lab 3 before they implement dots.

The handout's experiment comes between parts C and E, so its commands must work while
dvv.c is still the starter file.
"""

from pathlib import Path

import pytest

from labs.course import starter, syllabus
from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from labs.experiments import lab3_plot
from tests.support import make

pytestmark = pytest.mark.xdist_group("discovery")

CORE = syllabus.chosen(lab_of("lab3"), syllabus.Syllabus("core"))
SOURCE = "build/discovery"


@pytest.fixture(scope="module", autouse=True)
def solved_up_to_part_c() -> None:
    (ROOT / SOURCE).mkdir(parents=True, exist_ok=True)
    for file in CORE.files:
        unsolved = file in ("dvv.c", "cart.c")
        text = starter.starter_of(CORE, file) if unsolved else whole(file)
        (ROOT / SOURCE / file).write_text(text, "utf-8")


def test_the_scenario_runs() -> None:
    make(
        ROOT,
        "-s",
        f"SRC={SOURCE}",
        "scenario",
        "SCENARIO=tests/scenarios/lab3-lost-write.scenario",
    )


def test_the_search_finds_the_lost_write() -> None:
    output = make(
        ROOT, "-s", f"SRC={SOURCE}", "search-lab3", "T=Race.LosesAWrite", "SEED=0x1"
    )
    assert "found  Race.LosesAWrite" in output


def test_the_figure_shows_the_losses_without_dots(tmp_path: Path) -> None:
    program = f"build/hosts/{SOURCE.replace('/', '_')}/lab3-figures"
    make(ROOT, "-s", f"SRC={SOURCE}", program)
    arguments = [f"--program={ROOT / program}", f"--out={tmp_path}", "--rounds=64"]
    assert lab3_plot.FIGURES.main(arguments) == 0
    page = (tmp_path / "index.html").read_text("utf-8")
    assert "vector clocks, one coordinator" in page
    assert "dots, one coordinator" not in page and "With dots" not in page
