"""The shops in tests/solutions/shops/sound were written from the handout alone, and
must get full marks."""

import pytest

from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.shops.designs import LAB

pytestmark = pytest.mark.thorough

SOUND = sorted(workbench.SOLUTIONS.glob("shops/sound/*.c"))
# These two store and cache carts differently from the reference.
QUICK = [path for path in SOUND if path.stem in ("tombstones", "lowest-cost")]


@pytest.mark.parametrize(
    "path", SOUND if is_thorough() else QUICK, ids=lambda p: p.stem
)
def test_sound_shop_passes(path, tmp_path):
    assert workbench.build_texts(LAB, {"shop.c": path.read_text()}, tmp_path) == (0, "")
    tests = [test.name for test in LAB.of(part="I")]
    results = workbench.judge(LAB, tmp_path, tests)
    assert sorted(results) == sorted(tests)
    assert [r.message for r in results.values() if r.verdict != "passed"] == []
