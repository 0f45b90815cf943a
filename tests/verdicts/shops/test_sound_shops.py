"""The shops in tests/solutions/shops/sound were written from the handout alone, and
must get full marks."""

import shutil

import pytest

from tests.support import ROOT
from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.shops.designs import FOLDER, LAB

pytestmark = pytest.mark.thorough

SOUND = sorted(workbench.SOLUTIONS.glob("shops/sound/*.c"))
# These two store and cache carts differently from the reference.
QUICK = [path for path in SOUND if path.stem in ("tombstones", "lowest-cost")]


@pytest.mark.parametrize(
    "path", SOUND if is_thorough() else QUICK, ids=lambda p: p.stem
)
def test_sound_shop_passes(path):
    out = ROOT / FOLDER / f"sound-{path.stem}"
    (out / "source").mkdir(parents=True, exist_ok=True)
    shutil.copy(path, out / "source/shop.c")
    assert workbench.build(LAB, out / "source", out) == (0, "")
    tests = [test.name for test in LAB.of(part="I")]
    results = workbench.judge(LAB, out, tests)
    assert sorted(results) == sorted(tests)
    assert [r.message for r in results.values() if r.verdict != "passed"] == []
