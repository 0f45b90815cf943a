"""Tests that `make handin` judges a student's files as the grader will."""

import json
import os
import re
import shutil
import subprocess
import sys
import zipfile
from functools import partial
from pathlib import Path

import pytest

from handouts.tests.course_packages import (
    CORE_LABS,
    append,
    archive_of,
    class_folder,
    self_study_folder,
    solve,
)
from labs.course.lab import ATTACHMENT_KB, ATTACHMENTS_MAX, CODE_KB, Limits
from tests.builds import cached_make, copy_objects
from tests.support import ROOT, make, minimal_environment, run, write_files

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


def test_an_old_compiler_does_not_block_a_submission(tmp_path: Path) -> None:
    home = class_folder(tmp_path / "labs", "lab1")
    solve(home, "lab1")
    write_files(tmp_path, {"bin/gcc": b'#!/bin/sh\n[ "$1" = -dumpversion ] && echo 12'})
    (tmp_path / "bin/gcc").chmod(0o755)
    environment = minimal_environment(PATH=f"{tmp_path}/bin:{os.environ['PATH']}")
    old_make = partial(run, "make", cwd=home, env=environment)

    output = old_make("add-lab", f"PACKAGE={archive_of(CORE_LABS['lab2'])}")
    assert output.count("need GCC 16") == 1 and "The package was added" in output
    output = old_make("handin", "LAB=lab1", status=2)
    assert output.count("need GCC 16") == 1 and "could not be checked" in output
    assert "/* mine */" in run("tar", "xOf", home / "build/handin-lab1.tar.gz")


def attach(home: Path, files: dict[str, bytes], *links: str) -> None:
    """Replaces the answers with links to the files, followed by further `links`."""
    write_files(home / "starter", files)
    lines = [*(f"![](<{name}>)" for name in files), *links]
    (home / "starter/answers.md").write_bytes(os.fsencode("\n".join(lines)))


def test_approved_archives_are_graded(tmp_path: Path) -> None:
    home, download = class_folder(tmp_path / "labs", "lab1"), tmp_path / "class"
    download.mkdir()
    solve(home, "lab1")

    def hand_in(student: str) -> str:
        output = cached_make(home, "handin")
        assert "Upload build/handin-lab1.tar.gz" in output
        shutil.copy(home / "build/handin-lab1.tar.gz", download / f"{student}.tar.gz")
        return output

    # The total size of these photos is just below the limit.
    size = ATTACHMENT_KB * 1024
    photos = {f"{n}.jpg": bytes([n]) * size for n in range(4)}
    rest = Limits().handin_kb * 1024 - 4 * size - 100_000
    attach(home, photos | {"scan.pdf": bytes(rest)})
    output = hand_in("large")
    assert "not get scan.pdf" in output and "not get all of these files" in output
    with zipfile.ZipFile(download / "zipped.zip", "w") as outer:
        outer.write(download / "large.tar.gz", "handin-lab1.tar.gz")

    names = ["a\tb.png", "..\\c.png", "-d (1).png", "$(e) 1:2.png", "._f.png", "g.mp4"]
    names += ["lab2[1].png", "README.md", "ring.c.txt", "h.zip", "i" * 251 + ".png"]
    write_files(home / "starter", {"caf\xe9 j.png": b"j", "k(1).png": b"k"})
    links = ["![](caf%C3%A9%20j.png 'title')", "<img src='k(1).png'>"]
    links += ["![](lost.png) [paper](https://example.org/a.pdf)"]
    attach(home, {name: name.encode() for name in names} | {"empty.png": b""}, *links)
    warnings = re.findall(r"Warning: .* (\S+), ", hand_in("odd"))
    assert warnings == ["lost.png", "empty.png"]

    # Linked C files are only attachments, even if they have the names of graded files.
    programs = {"experiment.c": b"main", "old/ring.c": b"no", "old/ring_a.c": b"C"}
    attach(home, programs | {"Zo\xeb": b"z", "../../outside.h": b"out"})
    answers = home / "starter/answers.md"
    answers.write_text(answers.read_text("utf-8"), "utf-16")
    assert "outside.h from outside this folder" in hand_in("programs")

    text = answers.read_text("utf-16")
    answers.write_text(text, "utf-16-le")
    assert "answers.md contains NUL bytes" in cached_make(home, "handin", status=2)
    answers.write_text(text, "utf-8")

    append(home / "starter/ring.c", "/* \0 */")
    assert "NUL bytes" in cached_make(home, "handin", status=2)

    command = [sys.executable, "-m", "grader", "grade", download, "--lab=lab1"]
    run(*command, "--track=core", "--jobs=1", f"--out={tmp_path / 'out'}", cwd=ROOT)
    paths = tmp_path.glob("out/results/*.json")
    results = {path.stem: json.loads(path.read_bytes()) for path in paths}
    scores = {name: each["score"] / each["max"] for name, each in results.items()}
    assert scores == dict.fromkeys(("large", "zipped", "odd", "programs"), 1)
    remarks = {name: " ".join(each["remarks"]) for name, each in results.items()}
    assert re.search("Not kept for the marker: .*'scan.pdf'", remarks["large"])
    assert "not found in this submission: 'lost.png'" in remarks["odd"]
    stored = {path.read_bytes() for path in tmp_path.glob("out/files/*")}
    assert stored >= {b"j", b"k", b"z", b"out", *map(str.encode, names)}
    assert stored >= set(programs.values())


def test_files_beyond_the_limits_are_not_approved(tmp_path: Path) -> None:
    home = class_folder(tmp_path / "labs", "lab1")
    attach(home, {"film.mov": bytes(Limits().handin_kb * 1024)})
    assert "\n  film.mov (" in make(home, "handin", status=2)
    assert not (home / "build/handin-lab1.tar.gz").exists()

    def check(name: str, files: dict[str, bytes], status: int) -> str:
        folder = write_files(tmp_path / name, files)
        script = "labs/framework/scripts/handin-limits.sh"
        return run("sh", script, "lab1", folder, cwd=home, status=status)

    assert "C files" in check("code", {"ring_a.h": bytes(CODE_KB * 1024 + 1)}, 1)
    many = {f"for-markers/{n}.png": b"x" for n in range(Limits.entries)}
    assert "fewer files" in check("entries", many, 1)
    for extra in (0, 1):
        some = dict.fromkeys(list(many)[: ATTACHMENTS_MAX + extra], b"x")
        assert ("Warning" in check(f"attachments{extra}", some, 0)) == extra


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


def test_a_missing_return_is_an_error_in_every_folder(tmp_path: Path) -> None:
    home = class_folder(tmp_path / "labs", "lab1")
    append(home / "starter/ring.c", "int f(int a) { if (a) return 1; a++; }")
    assert "add the missing return" in make(home, "handin", status=2)

    (home / ".self-study").touch()
    output = make(home, "build/hosts/starter/lab1/host", status=2)
    assert "add the missing return" in output
