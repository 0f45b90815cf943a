"""Tests that students can split their code across files.

A file named ring_*.c next to ring.c is linked if it is needed, and ignored otherwise.
These tests do not run the host. They check the list of source files that build-host.sh
writes.
"""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.builds import build_host
from tests.kit.judge import bad_ring
from tests.support import ROOT
from tests.thorough import sampled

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


class Workspace:
    """A student's folder, in which one lab is built."""

    def __init__(self, folder: Path) -> None:
        self.folder, self.out = folder / "own", folder / "out"
        self.folder.mkdir()
        self.files = ["ring.c"]

    def write(self, **files: str) -> None:
        """Writes one file per keyword: ring_x is ring_x.c, and ring_x_h is ring_x.h."""
        for name, text in files.items():
            file = name[:-2] + ".h" if name.endswith("_h") else name + ".c"
            (self.folder / file).write_text(text)

    def build(self, lab: str = "lab1") -> subprocess.CompletedProcess[str]:
        return build_host(lab, [self.folder / file for file in self.files], self.out)

    def used(self) -> list[str]:
        """Returns the names of the files that the host was built from."""
        lines = (self.out / "sources").read_text().splitlines()
        return [Path(line).name for line in lines]

    def must_use(self, *files: str) -> str:
        """Builds the host, checks which extra files it used, and returns stderr."""
        built = self.build()
        assert built.returncode == 0, built.stderr
        assert self.used() == [*self.files, *files]
        assert (self.out / "objects").read_text().count(".o\n") == len(self.used())
        return built.stderr


@pytest.fixture
def workspace(judge_built: None, tmp_path: Path) -> Workspace:
    return Workspace(tmp_path)


def test_a_file_is_split(workspace: Workspace) -> None:
    """Covers a helper, a required function, their dependencies and a shared header."""
    workspace.write(
        ring=REST + '#include "ring_own.h"\n',
        ring_own_h="int helper(void);\nint deeper(void);\nextern const int seven;\n",
        ring_measures=HEAD + '#include "ring_own.h"\n' + EFFICIENCY + BODY,
        ring_helper='#include "ring_own.h"\nint helper(void) { return deeper(); }\n',
        ring_deeper='#include "ring_own.h"\nint deeper(void) { return seven; }\n',
        ring_seven='#include "ring_own.h"\nconst int seven = 7;\n',
        ring_unneeded="int unneeded(void) { return 0; }\n",
    )
    workspace.must_use(
        "ring_deeper.c", "ring_helper.c", "ring_measures.c", "ring_seven.c"
    )


LEFTOVERS = {
    "ring_all": REST + CALLS + returns(2),
    "ring_breaks_rules": '__asm__("nop");\nint counter;\n',
    "ring_has_no_header": '#include "gone.h"\n',
    "ring_is_half": "int helper(void) { return 2 }",
    "ring_is_no_c": "this is not C",
}


def test_leftover_copies_are_ignored(workspace: Workspace) -> None:
    """Leftover files are ignored, whether or not ring.c has been split."""
    workspace.write(ring=REST + CALLS + returns(1), **LEFTOVERS)
    (workspace.folder / "ring_old (2).c").write_text("")
    (workspace.folder / "ring_folder.c").mkdir()
    assert workspace.must_use() == ""
    workspace.write(ring=REST + CALLS, ring_part=returns(1))
    assert workspace.must_use("ring_part.c") == ""


WARN = "int warn(int a, int b) { return a + b; }\n"
CALLS_WARN = "int warn(int, int);\nint helper(void) { return warn(1, 2); }\n"


@pytest.mark.parametrize(
    "name, text",
    [
        ("ring_util", WARN),
        ("ring_copy", "#define F(f) int f(int a, int b) { return a + b; }\nF(warn)\n"),
    ],
    ids=["function", "macro"],
)
def test_a_split_file_overrides_the_library(
    workspace: Workspace, name: str, text: str
) -> None:
    workspace.write(ring=REST + CALLS + CALLS_WARN, **{name: text})
    workspace.must_use(f"{name}.c")
    symbols = subprocess.check_output(["nm", workspace.out / "ring.o"], text=True)
    assert f" U warn.{name}\n" in symbols


@pytest.mark.parametrize(
    "broken",
    [WARN.replace(";", ""), WARN + "int = 1;\n", WARN + '#include "ring_bad.h"\n'],
    ids=["in-the-function", "after-it", "in-a-header"],
)
def test_an_ignored_library_replacement_is_reported(
    workspace: Workspace, broken: str
) -> None:
    workspace.write(ring_bad_h="int = 1;\n")
    workspace.write(ring=REST + CALLS + CALLS_WARN, ring_util=broken)
    assert "ring_util.c does not build, so its definition of 'warn'" in (
        workspace.must_use()
    )


def test_leftovers_do_not_override_the_library(workspace: Workspace) -> None:
    workspace.write(
        ring=REST + CALLS,
        ring_walk=CALLS_WARN + "#include <stdlib.h>\nvoid *f() { return malloc(1); }",
        ring_walk_old=returns(1, WARN),
        ring_old=REST + CALLS + WARN,
        ring_test="void *malloc(unsigned long size) { return 0; }\n",
    )
    workspace.must_use("ring_walk.c")


def test_a_backup_may_define_a_function_with_a_macro(workspace: Workspace) -> None:
    workspace.write(
        ring=REST + CALLS,
        ring_copy="#define F(end) int help##end(void) { return 1; }\nF(er)\n",
    )
    assert workspace.must_use("ring_copy.c") == ""


def test_a_forbidden_call_does_not_compile_backups(workspace: Workspace) -> None:
    workspace.write(
        ring=REST + CALLS + "int rand(void);\nint helper(void) { return rand(); }\n",
        ring_old=returns(1),
    )
    assert workspace.build().returncode == 0
    assert not (workspace.out / "compiled/ring_old.o").exists()


def test_a_wrapped_prototype_is_not_a_definition(workspace: Workspace) -> None:
    walk = "int walk(int a,\n         int b)"
    workspace.write(
        ring=f"{REST}{CALLS}{walk};\nint helper(void) {{ return walk(1, 2); }}\n",
        ring_walk=walk + "\n{ return a + b; }\n",
        ring_old=walk + "\n{ return a - b; }\n",
    )
    assert workspace.must_use("ring_walk.c") == ""


# Text for ring.c and for ring_walk.c that must not make the latter look like a copy.
LOOKALIKES = {
    "disabled code": (f"#if 0\n{returns(3)}#endif\n/*\n{returns(3)}*/\n", ""),
    "static helpers": ("static int\nsame (void)\n{ return 0; }\n",) * 2,
    "global helpers": ("int same(void) { return 0; }\n",) * 2,
    "a duplicate": ("", EFFICIENCY + BODY),
}


@pytest.mark.parametrize("case", sampled(LOOKALIKES, "disabled code", "a duplicate"))
def test_a_backup_never_wins(workspace: Workspace, case: str) -> None:
    in_ring, in_walk = LOOKALIKES[case]
    workspace.write(ring=REST + CALLS + in_ring, ring_walk=returns(1, in_walk))
    workspace.write(**{"ring_walk.bak": returns(2), "ring_old_walk": returns(2)})
    assert "both define" not in workspace.must_use("ring_walk.c")


def test_a_needed_backup_does_not_hide_a_current_file(workspace: Workspace) -> None:
    inner = "int inner(void) { return 1; }\n"
    workspace.write(
        ring=REST + CALLS + "int former(void);\nint f(void) { return former(); }\n",
        ring_walk="int inner(void);\nint helper(void) { return inner(); }\n",
        ring_parts=inner,
        ring_old=inner + "int former(void) { return 0; }\n",
    )
    workspace.must_use("ring_parts.c", "ring_walk.c", "ring_old.c")


def test_names_may_have_letters_outside_ascii(workspace: Workspace) -> None:
    workspace.write(
        ring=REST + CALLS + "int zwölf(void);\nint helper(void) { return zwölf(); }\n",
        ring_part="static int größen[] = {1, 2};\n"
        "static inline int übrig(void) { return 0; }\n"
        "int später(void);\nint unused(void) { return später(); }\n"
        "int zwölf(void) { return größen[übrig()]; }\n",
    )
    assert workspace.build().returncode == 0
    workspace.write(ring_part="int zwölf(int n) { if (n) return n; }\n")
    assert "add the missing return" in workspace.build().stderr
    workspace.write(
        ring_part="int maß(void);\nint zwölf(void) { return maß(); }\n",
        ring_größe="int maß(void) { return 1; }\n",
    )
    assert "rename ring_größe.c to ring_gr_e.c" in workspace.build().stderr


def test_a_duplicate_definition_is_reported(workspace: Workspace) -> None:
    workspace.write(ring=REST + CALLS, ring_one=returns(1), ring_two=returns(2))
    stderr = workspace.must_use("ring_one.c")
    assert stderr.startswith("ring_one.c and ring_two.c both define 'helper': ")
    (workspace.folder / "ring_one.c").unlink()  # as the message advises
    assert workspace.must_use("ring_two.c") == ""


def test_each_file_has_its_own_helpers(workspace: Workspace) -> None:
    """Two split files may call different helpers that have the same name."""
    workspace.files = ["quorum.c", "register.c", "masking.c", "staleness.c", "ring.c"]
    for file in workspace.files:
        shutil.copy(ROOT / "starter" / file, workspace.folder)
    call = "int helper(void);\nint {0}_calls(void);\n"
    call += "int {0}_calls(void) {{ return helper(); }}\n"
    for name in ("quorum", "register"):
        with (workspace.folder / f"{name}.c").open("a") as text:
            text.write(call.format(name))
    workspace.write(quorum_help=returns(1), register_help=returns(2))
    built = workspace.build("lab2")
    assert (built.returncode, built.stderr) == (0, "")
    assert workspace.used()[-2:] == ["quorum_help.c", "register_help.c"]
    symbols = subprocess.run(
        ["nm", *(workspace.out / f"{name}.o" for name in ("quorum", "register"))],
        capture_output=True,
        text=True,
    ).stdout
    assert re.findall(r" U (helper\S*)", symbols) == [
        "helper.quorum_help",
        "helper.register_help",
    ]


def test_the_rules_apply_to_split_files(workspace: Workspace) -> None:
    workspace.write(
        ring=REST + CALLS,
        ring_part=returns(1, 'char huge[1 << 24];\n__asm__("nop");\n'),
    )
    built = workspace.build()
    assert built.returncode == 2
    assert not (workspace.out / "host").exists()
    for sentence in (
        "ring_part.c:5: inline assembly is not allowed; ",
        "ring_part.c:4: 'huge' is a global or static variable of 16 MB or more; ",
        "ring_part.c: not built; ",
    ):
        assert sentence in built.stderr
    assert "ring.c: " not in built.stderr


def test_errors_are_shown_if_a_symbol_is_missing(workspace: Workspace) -> None:
    workspace.write(ring=REST + CALLS, ring_part="int helper(void) { return 1 }\n")
    built = workspace.build()
    assert built.returncode == 1
    assert built.stderr.startswith(
        "ring.c: 'helper' is not defined in any file that compiles\n"
    )
    assert re.search(r"ring_part\.c:1:\d+: error: expected ';'", built.stderr)
    # Errors are also shown if the linker detects a missing required function.
    workspace.write(ring=REST, ring_part=EFFICIENCY + "{ return 1 }\n")
    built = workspace.build()
    assert built.returncode == 1
    assert re.search("undefined reference to .load_efficiency'", built.stderr)
    assert re.search(r"ring_part\.c:\d+:\d+: error: ", built.stderr)


def test_a_misnamed_file_gets_a_hint(workspace: Workspace) -> None:
    """The hint appears only if the file has a non-static definition of the function."""
    workspace.write(ring=REST + CALLS, util=returns(1), other="int helper(void);\n")
    built = workspace.build()
    assert built.returncode == 2
    assert re.match(
        r"ring\.c:\d+: 'helper' is defined in util\.c, but only files named ring_\*\.c "
        r"in the same folder as ring\.c are linked; rename util\.c to ring_util\.c\n",
        built.stderr,
    )
    workspace.write(util='#include "gone.h"\nint\nhelper(void)\n{ return 1; }\n')
    assert "rename util.c to ring_util.c" in workspace.build().stderr
    workspace.write(
        util="static int\nhelper(void) { return 1; }\n",
        other=f"#if 0\n{returns(1)}#endif\n",
    )
    assert "is not defined in the lab's files" in workspace.build().stderr
    (workspace.folder / "util.c").write_text(returns(1))
    (workspace.folder / "util.c").rename(workspace.folder / "ring_util.c")
    workspace.must_use("ring_util.c")


def test_misnamed_headers_are_rejected(workspace: Workspace) -> None:
    """The rule also applies to headers that a split file includes."""
    (workspace.folder / "own").mkdir()
    workspace.write(
        ring=REST + CALLS, ring_part='#include "own/ring_x.h"\n' + returns(1)
    )
    (workspace.folder / "own" / "ring_x.h").write_text("")
    built = workspace.build()
    assert built.returncode == 2
    assert built.stderr.startswith(
        "ring.c: 'helper' is not defined in any file that compiles\n"
        "ring_part.c:1: own/ring_x.h would be missing in grading, where your headers "
        "must be named ring_*.h and be in the same folder as ring.c; copy it to "
        "ring_x.h and include that file\n"
    )
    workspace.write(ring_part='#include "ring_x.h"\n' + returns(1), ring_x_h="")
    workspace.must_use("ring_part.c")


def test_changed_files_are_rebuilt(workspace: Workspace) -> None:
    """A change to a header recompiles only the files that include it."""

    def host() -> tuple[int, int]:
        return (
            (workspace.out / "compiled/ring.o").stat().st_mtime_ns,
            (workspace.out / "compiled/ring_part.o").stat().st_mtime_ns,
        )

    workspace.write(
        ring=REST + CALLS,
        ring_part='#include "ring_own.h"\n' + returns(1),
        ring_own_h="",
    )
    workspace.must_use("ring_part.c")
    first = host()
    workspace.must_use("ring_part.c")
    assert host() == first, "rebuilt although nothing changed"
    workspace.write(ring_own_h="struct own;\n")
    workspace.must_use("ring_part.c")
    second = host()
    assert second[0] == first[0] and second[1] > first[1]
    workspace.write(ring=REST + CALLS + returns(2))
    workspace.must_use()


def test_make_detects_changes_to_split_files(judge_built: None, tmp_path: Path) -> None:
    """`make` rebuilds when a split file changes, and tolerates unusual file names."""
    own = tmp_path / "own"
    own.mkdir()
    host = ROOT / "build/hosts" / str(own).replace("/", "_") / "lab1/host"

    def built() -> int:
        subprocess.run(
            [
                "make",
                "-C",
                ROOT,
                f"SRC={own}",
                host.relative_to(ROOT),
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
        assert built() == first, "rebuilt although nothing changed"
        (own / "ring_part.c").write_text(returns(3))
        assert built() > first
    finally:
        shutil.rmtree(host.parent.parent, ignore_errors=True)
