"""Checks that shared test builds are never stale."""

import os
import shutil

import pytest

from tests.builds import copy_objects
from tests.run_folder import built_once
from tests.support import PYTHON, ROOT, run


@pytest.mark.parametrize("change", ["edit", "delete"])
def test_an_object_is_not_copied_if_one_of_its_headers_differs(tmp_path, change):
    shutil.copytree(ROOT / "labs", tmp_path / "labs", symlinks=True)
    header = tmp_path / "labs/include/dynamo/fanout.h"
    header.unlink()
    if change == "edit":
        header.write_text("#error edited\n")
    copy_objects(tmp_path)
    users = [
        path.relative_to(ROOT).with_suffix(".o")
        for path in ROOT.glob("build/kit/obj/*/*.d")
        if "dynamo/fanout.h" in path.read_text()
    ]
    assert users and not [path for path in users if (tmp_path / path).exists()]
    assert (tmp_path / "build/kit/obj/base/err.o").exists()


def test_a_failed_build_is_repeated_and_a_finished_one_is_not(tmp_path):
    def fail(folder):
        (folder / "half").touch()
        raise OSError

    name = tmp_path.name
    with pytest.raises(OSError):
        built_once(name, fail)
    folder = built_once(name, lambda folder: (folder / "whole").touch())
    assert built_once(name, fail) == folder and os.listdir(folder) == ["whole"]


def test_each_run_has_a_new_folder_and_deletes_it():
    program = "from tests.run_folder import built_once; print(built_once('a', str))"
    command = PYTHON, "-B", "-c", program
    first, second = (run(*command, env={}).strip() for _ in range(2))
    assert first != second and not os.path.exists(first)
