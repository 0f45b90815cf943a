"""Tests `make figures-labN ONLY=name`, which runs a single experiment."""

import re
from pathlib import Path
from typing import Any

import pytest

from handouts.tools import directives
from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from labs.experiments import lab1_plot, lab2_plot, lab3_plot, lab4_plot, lab5_plot
from labs.experiments.figures import Figures
from labs.experiments.page import template_of
from tests.builds import cached_make

PROGRAMS = ROOT / "build/hosts/solution"
# One experiment per lab, with the flags that make it finish quickly.
EXPERIMENTS = [
    (lab1_plot.FIGURES, "", "places"),
    (lab2_plot.FIGURES, "--trials=10", "latency"),
    (lab3_plot.FIGURES, "--rounds=20", "siblings"),
    (lab4_plot.FIGURES, "--nodes=30", "gossip"),
    (lab5_plot.FIGURES, "", "ways"),
]


@pytest.mark.parametrize("figures, flags, name", EXPERIMENTS)
def test_an_experiment_gets_its_own_page(
    figures: Figures[Any], flags: str, name: str, tmp_path: Path
) -> None:
    program = tmp_path / "figures"
    program.write_text(f'#!/bin/sh\n"{PROGRAMS}/{figures.lab}-figures" "$@" {flags}\n')
    program.chmod(0o755)
    arguments = [f"--program={program}", f"--out={tmp_path}", f"--only={name}"]
    assert figures.main(arguments) == 0
    assert not (tmp_path / "index.html").exists()
    page = (tmp_path / name / "index.html").read_text("utf-8")
    experiments = re.findall(r"<h2>(?!Method<)", page)  # labs 2 to 4 add a Method
    assert len(experiments) == 1
    assert "Skipped" not in page and page.endswith("</html>\n")


def test_a_store_with_stubs_is_named_as_the_reason_for_missing_gossip(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    program = "build/hosts/starter/lab4-figures"
    cached_make(ROOT, program, "SRC=starter")
    arguments = [f"--program={ROOT / program}", f"--out={tmp_path}", "--only=gossip"]
    assert lab4_plot.FIGURES.main(arguments) == 1
    error = capsys.readouterr().err
    assert "not implemented" in error and "make test-lab4" in error
    assert "printf" not in error


def test_skipping_an_experiment_does_not_change_the_others() -> None:
    measure, program = lab3_plot.FIGURES.measure, PROGRAMS / "lab3-figures"
    both = measure(program, 20, ["lost", "pauses"])
    alone = measure(program, 20, ["pauses"])
    assert both.contention_runs and not alone.contention_runs
    assert alone.think_time_runs == both.think_time_runs != []


def test_the_repository_expands_a_page_like_a_package_of_the_whole_lab() -> None:
    paths = sorted(ROOT.glob("labs/experiments/*-page.html"))
    assert paths
    for path in paths:
        name = path.name.removesuffix("-page.html")
        assert template_of(name) == directives.fill_file(lab_of(name), path), name


def test_an_unknown_name_is_rejected(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    arguments = ["--program=unused", f"--out={tmp_path}", "--only=outages"]
    assert lab4_plot.FIGURES.main(arguments) == 1
    assert "outage, repair, scale, gossip" in capsys.readouterr().err
    assert not any(tmp_path.iterdir())
