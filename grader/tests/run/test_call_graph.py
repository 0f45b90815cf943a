"""Tests the call graph on the symbol tables of real builds."""

import pytest

from grader.run.call_graph import reachable, read_symbols
from grader.run.selection import Selection
from labs.course.lab_loader import lab_of
from tests.verdicts import workbench

FILES = Selection(lab_of("lab5"), {}, {})
HEDGES = """
#include "dynamo/hedge.h"
void shop_helper(void);
void shop_helper(void) { hedge_close(0); }
"""
CALLS_HELPER = "void shop_helper(void); void extra(void) { shop_helper(); }"


@pytest.mark.parametrize(
    "extra, split, expected",
    [
        ("", {}, {"cart.c"}),
        (HEDGES, {}, {"cart.c", "hedge.c", "histogram.c"}),
        (CALLS_HELPER, {"shop_more.c": HEDGES}, {"cart.c", "hedge.c", "histogram.c"}),
    ],
    ids=["reference", "indirectly", "through a split file"],
)
def test_finds_the_files_that_a_shop_uses(tmp_path, extra, split, expected):
    texts = {"shop.c": workbench.reference_text("shop.c") + extra, **split}
    status, errors = workbench.build_texts(FILES.lab, texts, tmp_path)
    assert status == 0, errors
    symbols = read_symbols(tmp_path / "symbols")
    assert reachable(symbols, FILES, ["shop.c"]) == {"shop.c", *expected}


def test_every_file_is_reachable_if_the_symbols_are_missing(tmp_path):
    symbols = read_symbols(tmp_path / "symbols")
    assert reachable(symbols, FILES, ["shop.c"]) == set(FILES.lab.sources)
