"""Tests that `make handin` judges a student's files as the grader will."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from handouts.tests.course_packages import (
    append,
    class_folder,
    self_study_folder,
    solve,
)
from tests.builds import cached_make, copy_objects
from tests.support import ROOT, make, run, write_files

STUB = "int f(int x) { (void)x; return DYN_ETODO; }\n"


def test_changes_to_the_kit_are_not_available_to_the_archive(tmp_path: Path) -> None:
    home = shutil.copytree(self_study_folder(), tmp_path / "my labs")
    copy_objects(home)
    make(home, "help")  # saves the original headers
    append(home / "labs/include/dynamo/ring.h", "#define EDITED 1")
    append(home / "labs/provided/ring_support.h", "#define PROVIDED 1")
    append(home / "labs/include/lib/added.h", "#define ADDED 1")
    output = cached_make(home, "handin")
    assert "Wrote build/handin-lab1.tar.gz. Its files build" in output
    assert "checked without them" in output and "  labs/include/lib/added.h" in output

    append(home / "starter/ring.c", "enum { A = EDITED, B = PROVIDED };")
    output = cached_make(home, "handin", status=2)
    assert "'EDITED' undeclared" in output and "'PROVIDED' undeclared" in output

    shutil.rmtree(home / "build/original")
    assert "could not be checked" in make(home, "handin", status=2)
    assert (home / "build/handin-lab1.tar.gz").exists()


def test_an_optional_stub_causes_no_warning(tmp_path: Path) -> None:
    home = class_folder(tmp_path / "labs", "lab1", "lab2")
    ring, name = home / "starter/ring.c", "ring_list_across_places"
    stub = ring.read_text().partition(f"int {name}")[2].partition("\n}")[0]
    solve(home, "lab1")
    ring.write_text(ring.read_text().replace(name, "unused") + f"int {name}{stub}}}\n")
    assert "DYN_ETODO" in stub and "stubs" not in make(home, "handin", "LAB=lab2")


def test_the_advice_for_a_missing_reference_object_works(tmp_path: Path) -> None:
    home = class_folder(tmp_path / "labs", "lab2")
    host = "build/hosts/starter/lab2/host"
    shutil.rmtree(home / "labs/reference")
    output = make(home, host, status=2)
    assert "copy it to starter/ring.c" in output and "ask your instructor" in output
    solve(home, "lab1")
    make(home, host)


@pytest.mark.parametrize(
    "code, split, caller, is_listed",
    [
        (STUB, "", "f(1);", True),
        (STUB, "", "g(1);", False),
        ("int g(void) { return f(1); }", STUB, "", True),
        (f"static {STUB}", "", "f(1);", False),
        (f"static {STUB} const struct t table = {{.open = f}};", "", "", True),
        (f"/* {STUB} */\n#if 0\n{STUB}#endif", "", "f(1);", False),
        ("int f(int x) { return x; }", STUB, "f(1);", False),
        ("int f(int x) { return x; return DYN_ETODO; }", "", "f(1);", False),
    ],
)
def test_only_stubs_in_use_are_listed(
    tmp_path: Path, code: str, split: str, caller: str, is_listed: bool
) -> None:
    for name, text in {"ring.c": code, "ring_old.c": split, "user.c": caller}.items():
        append(tmp_path / name, text)
    output = subprocess.check_output(
        ["sh", ROOT / "labs/framework/scripts/used-stubs.sh", "ring.c", "user.c"],
        cwd=tmp_path,
        env=os.environ | {"PROVIDED": "."},
    )
    assert output == b"f\n" * is_listed


def test_only_files_from_before_an_update_keep_the_old_rules(tmp_path: Path) -> None:
    home = class_folder(tmp_path / "labs", "lab1")
    ring, host = home / "starter/ring.c", "build/hosts/starter/lab1/host"
    ring.write_text(re.sub(r"edition \d+", "edition 5", ring.read_text()))
    append(ring, "int f(int a) { if (a) return 1; a++; }")
    assert "error: 'f'" in make(home, host, status=2)

    (home / ".self-study").touch()
    make(home, host)
    (home / ".self-study").unlink()
    (home / host).unlink()
    make(home, "handin", status=2)

    write_files(home, {"old/packed": b"the files of an earlier release"})
    run("sh", "labs/framework/scripts/after-unpack.sh", "old", cwd=home)
    make(home, "handin")
