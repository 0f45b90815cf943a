"""Lab 3's drawings are those of their script."""

from pathlib import Path

import pytest

from handouts.diagrams import lab3_versions

FIGURES = Path(__file__).resolve().parents[1] / "figures"


@pytest.mark.parametrize("scene", lab3_versions.SCENES, ids=lambda scene: scene.name)
def test_pictures_are_those_of_the_script(scene: lab3_versions.Scene) -> None:
    svg = (FIGURES / f"{scene.name}.svg").read_text(encoding="utf-8")
    assert lab3_versions.drawn(scene) == svg, "run handouts/diagrams/lab3_versions.py"
