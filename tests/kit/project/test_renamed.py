"""Checks that the former names of tests keep working."""

import pytest

from labs.course.lab import ROOT
from labs.course.lab_loader import HISTORY, all_labs, former_names, lab_of
from labs.course.toml_reader import read_toml
from tests.support import make

each_lab = pytest.mark.parametrize("lab", all_labs(), ids=lambda lab: lab.id)


@each_lab
def test_no_former_name_is_reused(lab):
    for path in lab.home.glob(HISTORY):
        assert not former_names(path, read_toml(path)).keys() & lab.by_name.keys()


def dry_run(*words):
    return make(ROOT, "-n", *words, status=None)


def test_a_part_and_a_filter_both_apply():
    test = lab_of("lab2").of("public", "A")[0].name
    assert f"filter='{test}'" in dry_run("test-lab2", "PART=a", f"T={test}")
    assert f"no test '{test}' in part B" in dry_run("test-lab2", "PART=B", f"T={test}")
