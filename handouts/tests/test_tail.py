"""Lab 5's drawings are what their script draws, of the requests in the handout."""

from __future__ import annotations

import re
from pathlib import Path

from handouts.diagrams import lab5_tail

HANDOUTS = Path(__file__).resolve().parents[1]


def test_the_drawings_are_up_to_date(tmp_path: Path) -> None:
    for name, drawing in [("omission", lab5_tail.omission), ("hedge", lab5_tail.hedge)]:
        drawing().save(tmp_path / "drawn.svg")
        kept = HANDOUTS / f"figures/lab5-{name}.svg"
        assert (tmp_path / "drawn.svg").read_text("utf-8") == kept.read_text("utf-8")


def test_the_open_loop_is_the_table() -> None:
    text = (HANDOUTS / "lab5.md").read_text("utf-8")
    table = text.partition("| request | due | sent | answered |")[2]
    rows = re.findall(r"^\| \d \| (\d+) \| (\d+) \| (\d+) \|", table, re.MULTILINE)
    drawn = [tuple(map(str, row)) for row in lab5_tail.OPEN]
    assert rows[: len(drawn)] == drawn
