"""Tests that nothing in a student's file exempts a part of it from the coding rules or
from the sanitizers. test_rules.py has the list of forbidden constructs."""

import platform
import subprocess
from pathlib import Path

import pytest

from tests.kit.judge import bad_ring
from tests.support import ROOT

STARTER = (ROOT / "starter/ring.c").read_text()
ON_X86 = pytest.mark.skipif(platform.machine() != "x86_64", reason="needs x86-64")
SYSTEM = '# 1 "/usr/include/stdio.h" 1 3 4\n'
HEAD = "int peek(const int *four)"
UNCHECKED = "__attribute__((no_sanitize_address))"


def conditional(pragma: str, macro: str) -> str:
    """The pragma defines the macro, but is removed before the text is compiled."""
    return (
        f"#pragma GCC push_options\n#pragma GCC {pragma}\n#ifdef {macro}\n"
        f"#define AWAY {UNCHECKED}\n#else\n#define AWAY\n#endif\n"
        "#pragma GCC pop_options\nAWAY "
    )


# Each text precedes the definition of peek.
DISGUISES = [
    pytest.param(conditional('optimize("O1")', "__OPTIMIZE__"), id="optimize macro"),
    pytest.param(
        conditional('target("popcnt")', "__POPCNT__"), id="target macro", marks=ON_X86
    ),
    pytest.param(f"{SYSTEM}extern {HEAD} {UNCHECKED};\n", id="system prototype"),
    pytest.param(f"{SYSTEM}extern inline {UNCHECKED} ", id="system inline"),
    pytest.param('#include "ring_system.h"\n', id="system_header"),
    pytest.param(f'#line 1 "a\\rb\\n"\n{UNCHECKED} ', id="line breaks"),
    pytest.param("[[gnu\n\n::\n\nno_sanitize_address\n]] ", id="several lines"),
    pytest.param("[[no_sanitize_address]] ", id="no prefix"),
    pytest.param('[[clang::no_sanitize("address")]] ', id="another prefix"),
    pytest.param(
        "__attribute__((aligned(sizeof(struct {\nint a;\n})),\nno_sanitize_address\n))",
        id="long attribute",
    ),
]


def build(folder: Path, text: str) -> subprocess.CompletedProcess[str]:
    header = f'_Pragma("GCC system_header")\n{UNCHECKED} {HEAD};\n'
    (folder / "ring_system.h").write_text(header)
    return bad_ring.compile_host(folder, STARTER + text)


def checked_loads(folder: Path) -> int:
    """Returns the number of reads in peek that AddressSanitizer checks."""
    command = ["objdump", "-dr", "-j", ".text.peek", f"{folder}/out/compiled/ring.o"]
    return subprocess.check_output(command, text=True).count("__asan_report_load4")


@pytest.mark.parametrize("disguise", DISGUISES)
def test_code_is_rejected_or_checked(tmp_path: Path, disguise: str) -> None:
    built = build(tmp_path, disguise + HEAD + " { return four[4]; }\n")
    if built.returncode == 0:
        assert checked_loads(tmp_path) == 1
    else:
        assert built.returncode == 2 and "'no_sanitize_address'" in built.stderr


def test_optimisation_cannot_remove_an_invalid_read(tmp_path: Path) -> None:
    body = " { int unused = four[4]; (void)unused; return 0; }\n"
    assert build(tmp_path, '#pragma GCC optimize("O2")\n' + HEAD + body).returncode == 0
    assert checked_loads(tmp_path) == 1


def test_pragmas_cannot_rename_symbols(tmp_path: Path) -> None:
    text = "#pragma redefine_extname f __asan_f\n#pragma weak __asan_g = f\nvoid f() {}"
    assert build(tmp_path, text + "\n").returncode == 0
    symbols = subprocess.check_output(["nm", tmp_path / "out/compiled/ring.o"])
    assert b" T f\n" in symbols and b"__asan_g\n" not in symbols


def test_ident_cannot_inject_assembly(tmp_path: Path) -> None:
    """gcc copies the string of an #ident directive to the assembler unescaped."""
    assert build(tmp_path, '#ident "a\\"\\ninjected:\\n.ident \\"b"\n').returncode == 0
    symbols = subprocess.check_output(["nm", tmp_path / "out/compiled/ring.o"])
    assert b"injected" not in symbols


def test_long_lines_are_checked(tmp_path: Path) -> None:
    """Long lines are read in chunks, which may end inside any token."""
    lines = [
        f'void f{i}(void) {{ (void)"{"x" * i}\\" __asm__"; __asm__("nop"); }}\n'
        for i in (*range(950, 985), 5000)
    ]
    built = build(tmp_path, "".join(lines))
    assert built.stderr.count("inline assembly is not allowed") == len(lines)
    allowed = "".join(lines).replace('__asm__("nop");', "")
    assert build(tmp_path, allowed).returncode == 0


def test_huge_expansions_are_rejected(tmp_path: Path) -> None:
    macros = f"#define A0 {'x' * 9000}\n"
    macros += "".join(f"#define A{i + 1} A{i} A{i}\n" for i in range(10))
    built = build(tmp_path, macros + "A10\n")
    assert built.returncode == 2 and "expand to more than 8 MB" in built.stderr
