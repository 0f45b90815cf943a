"""Checks that `make figures-lab1` tests the optional ring_list_across_places, and also
works without it."""

import subprocess
from pathlib import Path

import pytest

from labs.course.merged_source import whole
from labs.experiments.lab1_data import check_places, run_places
from labs.experiments.lab1_plot import places_html
from tests.support import ROOT

NAME = "ring_list_across_places"

# Each mistake is an edit to the reference solution (old text, new text), followed by
# the expected diagnostic.
MISTAKES = {
    "breaks ties in favour of the last place": (
        "if (there < fewest)",
        "if (there <= fewest)",
        "The expected list of 2 nodes is",
    ),
    "alternates between places instead of choosing the least used": (
        "in_place(ring, places, place, order, listed)",
        "listed > 0 && in_place(ring, places, place, order + listed - 1, 1)",
        "The expected list of 3 nodes is",
    ),
    "ignores the places": (
        "there < fewest",
        "i == listed",
        "The expected list of 3 nodes is",
    ),
    "changes the order of the walk": (
        "memmove(order + listed + 1, order + listed, (best - listed) * sizeof *order);",
        "order[best] = order[listed];",
        "The expected list of",
    ),
    "accepts any number of places": (
        "|| count != ring->members.count",
        "",
        "places has fewer entries than the ring has members",
    ),
    "accepts any n": ("if (n > count)", "if (n > count + 1)", "instead of DYN_ERANGE"),
    "crashes on NULL": (
        "if (ring == NULL || (places",
        "if ((places",
        "Your code crashed",
    ),
}


def figures_of(ring: str, folder: Path) -> Path:
    """Builds the program that `make figures-lab1` runs, with `ring` as the contents of
    ring.c."""
    (folder / "ring.c").write_text(ring)
    program = folder / "figures"
    sources = [
        *ROOT.glob("labs/lab1-ring/figures*.c"),
        *ROOT.glob("labs/framework/base/*.c"),
    ]
    command = ["gcc", "-w", "-o", program]
    command += [f"-I{ROOT}/labs/include", f"-I{ROOT}/labs/framework"]
    command += [*sources, folder / "ring.c"]
    subprocess.run([*command, "-lcrypto", "-lm"], check=True)
    return program


def edited(before: str, after: str) -> str:
    head, begin, rest = whole("ring.c").partition(f"int {NAME}(")
    body, end, tail = rest.partition("\n}\n")
    body = " ".join(body.split())
    assert body.count(before) == 1, before
    return head + begin + body.replace(before, after) + end + tail


def test_the_reference_passes(tmp_path: Path) -> None:
    table = run_places(figures_of(whole("ring.c"), tmp_path))
    assert check_places(table) == []
    assert "<td>100.0%</td>" in places_html(table)


@pytest.mark.parametrize("mistake", MISTAKES)
def test_a_mistake_is_reported(mistake: str, tmp_path: Path) -> None:
    before, after, diagnostic = MISTAKES[mistake]
    table = run_places(figures_of(edited(before, after), tmp_path))
    assert table.startswith("wrong: ") and diagnostic in table
    assert check_places(table)
    assert "is incorrect" in places_html(table)


def test_the_function_is_optional(tmp_path: Path) -> None:
    """The function may be absent, as in older starter files, or may still be a stub."""
    without = whole("ring.c").replace(f"int {NAME}(", "int ring_of_my_own(")
    starter = (ROOT / "starter/ring.c").read_text()
    for ring in (without, starter):
        table = run_places(figures_of(ring, tmp_path))
        assert table == "unwritten\n"
        assert "not implemented yet" in places_html(table)
