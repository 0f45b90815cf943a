"""Compares all standard cases of the x86 and Arm judges.

test_class_journey.py compares only the two judges that it already cross-compiles.
"""

import shutil

import pytest

from labs.course.lab import SUITES, all_labs
from tests.kit.journeys.clone import add_compiled_objects, clean_clone
from tests.kit.journeys.same_cases import IS_PORTABLE, OTHER_MACHINE, check_same_cases
from tests.support import make


@pytest.mark.thorough(only=True)
@pytest.mark.skipif(not IS_PORTABLE, reason="conda has no cross compiler")
def test_x86_and_arm_run_the_same_cases(tmp_path):
    kit = clean_clone(tmp_path / "kit")
    add_compiled_objects(kit)
    for lab in all_labs():
        make(kit, "cross-judges", f"MACHINE={OTHER_MACHINE}", f"LAB={lab.id}")
        for suite in SUITES:
            check_same_cases(kit, lab, suite)
    shutil.rmtree(kit)
