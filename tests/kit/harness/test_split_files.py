"""Tests that students can split their code across files.

A file named ring_*.c next to ring.c is linked if it is needed, and ignored otherwise.
These tests do not run the host. They check the list of source files that build-host.sh
writes.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.kit.harness import bad_ring

# The starter's ring.c without load_efficiency, which the header requires.
REST = (
    bad_ring.starter_without("load_efficiency").replace("/* @solution */", "")
    + "\nstruct ring { int members; };\n"
)
EFFICIENCY = "double load_efficiency(const double *loads, size_t count)\n"
BODY = "{ (void)loads; (void)count; return helper(); }\n"
CALLS = "int helper(void);\n" + EFFICIENCY + BODY
HEAD = '#include "dynamo/ring.h"\n'


def returns(number: int, more: str = "") -> str:
    return f"{HEAD}int helper(void);\nint helper(void) {{ return {number}; }}\n{more}"


class Home:
    """A student's folder, in which one lab is built."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.out = folder / "own", folder / "out"
        self.folder.mkdir()
        self.files = ["ring.c"]

    def write(self, **files: str) -> None:
        """Writes files. The keyword ring_x means ring_x.c, and ring_x_h ring_x.h."""
        for name, text in files.items():
            file = name[:-2] + ".h" if name.endswith("_h") else name + ".c"
            (self.folder / file).write_text(text)

    def build(self, lab: str = "lab1") -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            ["sh", bad_ring.KIT / "build-host.sh", bad_ring.KIT, self.out, lab]
            + [self.folder / file for file in self.files],
            capture_output=True,
            text=True,
        )

    def used(self) -> list[str]:
        """Returns the names of the files that the host was built from."""
        lines = (self.out / "sources").read_text().splitlines()
        return [Path(line).name for line in lines]

    def must_use(self, *files: str) -> str:
        """Builds the host, checks which extra files it used, and returns stderr."""
        built = self.build()
        assert built.returncode == 0, built.stderr
        assert self.used() == [*self.files, *files]
        assert len((self.out / "objects").read_text().splitlines()) == len(self.used())
        return built.stderr


@pytest.fixture
def home(judge_built: None, tmp_path: Path) -> Home:
    return Home(tmp_path)


def test_a_file_is_split(home: Home) -> None:
    """Covers a helper, a required function, their dependencies and a shared header."""
    home.write(
        ring=REST + '#include "ring_own.h"\n',
        ring_own_h="int helper(void);\nint deeper(void);\nextern const int seven;\n",
        ring_measures=HEAD + '#include "ring_own.h"\n' + EFFICIENCY + BODY,
        ring_helper='#include "ring_own.h"\nint helper(void) { return deeper(); }\n',
        ring_deeper='#include "ring_own.h"\nint deeper(void) { return seven; }\n',
        ring_seven='#include "ring_own.h"\nconst int seven = 7;\n',
        ring_unneeded="int unneeded(void) { return 0; }\n",
    )
    home.must_use("ring_deeper.c", "ring_helper.c", "ring_measures.c", "ring_seven.c")


FORGOTTEN = {
    "ring_all": REST + CALLS + returns(2),
    "ring_breaks_rules": '__asm__("nop");\nint counter;\n',
    "ring_has_no_header": '#include "gone.h"\n',
    "ring_is_half": "int helper(void) { return 2 }",
    "ring_is_no_c": "this is no C",
}


def test_forgotten_copies_harm_nobody(home: Home) -> None:
    """Leftover files are ignored, whether or not ring.c has been split."""
    home.write(ring=REST + CALLS + returns(1), **FORGOTTEN)
    (home.folder / "ring_old (2).c").write_text("")
    (home.folder / "ring_folder.c").mkdir()
    assert home.must_use() == ""
    home.write(ring=REST + CALLS, ring_part=returns(1))
    assert home.must_use("ring_part.c") == ""


def test_one_of_two_definitions_is_used_and_said(home: Home) -> None:
    home.write(ring=REST + CALLS, ring_one=returns(1), ring_two=returns(2))
    said = home.must_use("ring_one.c")
    assert said.startswith("ring_one.c and ring_two.c both define 'helper': ")


def test_each_file_has_its_own_helpers(home: Home) -> None:
    """Two split files may call different helpers that have the same name."""
    home.files = ["quorum.c", "register.c", "masking.c", "staleness.c", "ring.c"]
    for file in home.files:
        shutil.copy(bad_ring.ROOT / "starter" / file, home.folder)
    call = "int helper(void);\nint {0}_calls(void);\n"
    call += "int {0}_calls(void) {{ return helper(); }}\n"
    for name in ("quorum", "register"):
        with (home.folder / f"{name}.c").open("a") as text:
            text.write(call.format(name))
    home.write(quorum_help=returns(1), register_help=returns(2))
    built = home.build("lab2")
    assert (built.returncode, built.stderr) == (0, "")
    assert home.used()[-2:] == ["quorum_help.c", "register_help.c"]
    symbols = subprocess.run(
        ["nm", *(home.out / f"{name}.o" for name in ("quorum", "register"))],
        capture_output=True,
        text=True,
    ).stdout
    assert re.findall(r" U (helper\S*)", symbols) == [
        "helper.quorum_help",
        "helper.register_help",
    ]


def test_what_is_split_obeys_the_rules(home: Home) -> None:
    home.write(
        ring=REST + CALLS,
        ring_part=returns(1, 'int counter;\n__asm__("nop");\n'),
    )
    built = home.build()
    assert built.returncode == 2
    assert not (home.out / "host").exists()
    for sentence in (
        "ring_part.c:5: it has inline assembler; ",
        "ring_part.c:4: 'counter' is a variable that outlives a call; ",
        "ring_part.c: it is not built; ",
    ):
        assert sentence in built.stderr
    assert "ring.c: " not in built.stderr


def test_mistakes_are_shown_where_something_is_missing(home: Home) -> None:
    home.write(ring=REST + CALLS, ring_part="int helper(void) { return 1 }\n")
    built = home.build()
    assert built.returncode == 1
    assert built.stderr.startswith(
        "ring.c: it uses 'helper', which is in no file that compiles\n"
    )
    assert re.search(r"ring_part\.c:1:\d+: error: expected ';'", built.stderr)
    # Errors are also shown if the linker detects a missing required function.
    home.write(ring=REST, ring_part=EFFICIENCY + "{ return 1 }\n")
    built = home.build()
    assert built.returncode == 1
    assert re.search("undefined reference to .load_efficiency'", built.stderr)
    assert re.search(r"ring_part\.c:\d+:\d+: error: ", built.stderr)


def test_a_file_of_another_name_is_pointed_out(home: Home) -> None:
    """The hint appears only if the file has a non-static definition of the function."""
    home.write(ring=REST + CALLS, util=returns(1), other="int helper(void);\n")
    built = home.build()
    assert built.returncode == 2
    assert re.match(
        r"ring\.c:\d+: it uses 'helper', which is in util\.c, but only ring_\*\.c next "
        r"to ring\.c are linked with it; rename util\.c to ring_util\.c\n",
        built.stderr,
    )
    home.write(util="static int helper(void) { return 1; }\n")
    assert "which is in none of the lab's files" in home.build().stderr
    (home.folder / "util.c").write_text(returns(1))
    (home.folder / "util.c").rename(home.folder / "ring_util.c")
    home.must_use("ring_util.c")


def test_headers_of_other_names_are_refused(home: Home) -> None:
    """The rule also applies to headers that a split file includes."""
    (home.folder / "own").mkdir()
    home.write(ring=REST + CALLS, ring_part='#include "own/ring_x.h"\n' + returns(1))
    (home.folder / "own" / "ring_x.h").write_text("")
    built = home.build()
    assert built.returncode == 2
    assert built.stderr.startswith(
        "ring.c: it uses 'helper', which is in no file that compiles\n"
        "ring_part.c:1: it includes own/ring_x.h, but of your own headers only "
        "ring_*.h next to ring.c are graded; copy it to ring_x.h, and include that\n"
    )
    home.write(ring_part='#include "ring_x.h"\n' + returns(1), ring_x_h="")
    home.must_use("ring_part.c")


def test_whatever_changes_is_built_again(home: Home) -> None:
    """A change to a header recompiles only the files that include it."""

    def host() -> tuple[int, int]:
        return (
            (home.out / "compiled/ring.o").stat().st_mtime_ns,
            (home.out / "compiled/ring_part.o").stat().st_mtime_ns,
        )

    home.write(
        ring=REST + CALLS,
        ring_part='#include "ring_own.h"\n' + returns(1),
        ring_own_h="",
    )
    home.must_use("ring_part.c")
    first = host()
    home.must_use("ring_part.c")
    assert host() == first, "nothing had changed"
    home.write(ring_own_h="struct own;\n")
    home.must_use("ring_part.c")
    second = host()
    assert second[0] == first[0] and second[1] > first[1]
    home.write(ring=REST + CALLS + returns(2))
    home.must_use()


def test_make_sees_files_that_come_and_go(judge_built: None, tmp_path: Path) -> None:
    """`make` rebuilds when a split file changes, and tolerates unusual file names."""
    own = tmp_path / "own"
    own.mkdir()
    host = bad_ring.ROOT / "build/hosts" / str(own).replace("/", "_") / "lab1/host"

    def built() -> int:
        subprocess.run(
            [
                "make",
                "-C",
                bad_ring.ROOT,
                f"SRC={own}",
                host.relative_to(bad_ring.ROOT),
            ],
            check=True,
            capture_output=True,
            env={**os.environ, "MAKEFLAGS": ""},
        )
        return host.stat().st_mtime_ns

    try:
        (own / "ring.c").write_text(REST + CALLS)
        (own / "ring_part.c").write_text(returns(1))
        (own / "ring_part (copy).c").write_text(returns(2))
        first = built()
        assert built() == first, "nothing had changed"
        (own / "ring_part.c").write_text(returns(3))
        assert built() > first
    finally:
        shutil.rmtree(host.parent.parent, ignore_errors=True)
