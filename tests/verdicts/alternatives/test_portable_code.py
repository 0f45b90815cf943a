"""Standard C23 builds, and a file gets the same verdict with every supported glibc.

These tests use the gcc in PATH, so `make test-install` runs them with other versions of
glibc. They also follow the advice in each message, and check that the result builds.
"""

import re
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.verdicts import workbench

LAB = lab_of("lab1")
STARTER = "".join(f"#include <{h}.h>\n" for h in ("assert", "math", "stdlib", "string"))
STARTER += (ROOT / "starter/ring.c").read_text("utf-8")
FIRST_LINE = STARTER.count("\n") + 1  # of the code that build() appends


def build(folder: Path, text: str, base: str = STARTER) -> tuple[int, str]:
    workbench.require_built(LAB)
    (folder / "ring.c").write_text(base + text, "utf-8")
    return workbench.build(LAB, folder, folder / "out")


def test_standard_c23_has_all_points(tmp_path: Path) -> None:
    text, count = re.subn(
        r"(?m)^(int ring_open\([^)]*\)\n\{\n)",
        r"static void check_c23(void);\n\1    check_c23();\n",
        whole("ring.c"),
    )
    assert count == 1
    code, said = build(tmp_path, Path(__file__).with_name("c23.c").read_text(), text)
    assert code == 0, said
    warnings = set(re.findall(r"(?m)warning: .*\[-W(.*)\]$", said))
    assert warnings == {"attributes", "unused-result"}, said
    results = workbench.judge(LAB, tmp_path / "out", None, shrink_s=0)
    assert {result.verdict for result in results.values()} == {"passed"}


SORTS = "int by(const {0} *, const {0} *); void h(int *a) {{ qsort(a, 1, 4, by); }}"
NEWER = "newer than C23"
# Each row has a rejected line, a phrase from its error message, and the corrected line.
# The rows of a table are compiled together.
ADVICE = {
    "habits from older C": [
        ("typedef int bool;", "delete your own", ""),
        ("enum { false, true };", "delete your own", ""),
        ("int a(); int b() { return a(1); }", "list the parameters", "int a(int);"),
        ("void c() { d(); }", "add a prototype", "void d(); void c() { d(); }"),
        ("void e(int nullptr);", "rename any identifier", "void e(int none);"),
        ("void unreachable(int why);", "rename your function", "void die(int why);"),
        ("const f = 1;", "write it out", "const int f = 1;"),
        (SORTS.format("int"), "as const void", SORTS.format("void")),
        ('void i(int a) { assert(a, "a"); }', "one condition", ""),
    ],
    # This would change the layout of the structs in any header that follows.
    "a macro for bool": [("#define bool int", "delete your own", "")],
    "a missing return": [("int g(int a) { if (a) return a; }", "call abort", "")],
    "the next standard": [
        ("void a(int x) { if (int y = x; y) {} }", NEWER, ""),
        ("void b(int x) { switch (x) { case 1 ... 3: } }", NEWER, ""),
        ("int c = _Generic(int, int: 1);", NEWER, ""),
    ],
    "the next standard, with mere warnings": [
        ("int a = 0o17;", NEWER, "int a = 017;"),
        ("int b = _Maxof(int);", NEWER, ""),
        (r"int c = '\x{41}';", NEWER, r"int c = '\x41';"),
    ],
    "coding rules": [
        ('void f(void) { __asm__(""); }', "use standard C", "void f(void) {}"),
        (
            '[[gnu::optimize("O2")]] void g(void) {}',
            "standard attributes, and those such as packed and format, are allowed",
            "[[noreturn, gnu::format(printf, 1, 2)]] void g(const char *, ...);",
        ),
    ],
    "newer C libraries": [
        ("void a(void *p) { free_sized(p, 1); }", "use free", ""),
        ("void b(void *p) { memset_explicit(p, 0, 1); }", "use free, memset", ""),
        ("double c() { return fmaximum(1, 2); }", "fmax or fmin", ""),
    ],
    "stdbit.h": [
        ("#include <stdbit.h>", "__builtin_popcountg", "int a=__builtin_popcountg(7u);")
    ],
    "embed": [('#embed "missing.bin"', "as an array", "const char b[] = {1};")],
}


@pytest.mark.parametrize("table", ADVICE.values(), ids=ADVICE)
def test_following_the_advice_fixes_the_build(
    tmp_path: Path, table: list[tuple[str, str, str]]
) -> None:
    code, said = build(tmp_path, "".join(f"{row[0]}\n" for row in table))
    assert code in (1, 2), said
    screen = "\n".join(said.splitlines()[-20:])
    for line, (_, advice, _) in enumerate(table, FIRST_LINE):
        assert re.search(rf"(?m)^ring\.c:{line}: .*{advice}", screen), said
    code, said = build(tmp_path, "".join(f"{row[2]}\n" for row in table))
    assert code == 0, said


def test_a_plain_inline_function_gets_advice(tmp_path: Path) -> None:
    """In C, such a function has no definition that unoptimised code could call."""
    calls = STARTER.replace("return DYN_ETODO;", "return one();", 1)
    code, said = build(tmp_path, calls, "inline int one() { return 1; }\n")
    assert code == 2 and "an inline function must also be static" in said
    assert build(tmp_path, calls, "static inline int one() { return 1; }\n")[0] == 0


def test_diagnostics_refer_to_the_original_text(tmp_path: Path) -> None:
    """The compiled text has no comments or macros, and its columns differ."""
    falls = "int f(int a) { switch (a) { case 0: a++; /* fall through */ case 1: a++; }"
    assert build(tmp_path, falls + " return a; }\n") == (0, "")
    code, said = build(tmp_path, "void f(int *a) {\nif (a)\n    a++;\n    *a = 1;\n}\n")
    assert code == 0 and "-Wmisleading-indentation" in said
    code, said = build(tmp_path, "static int unused(void) { return 1; }\n")
    assert code == 0 and "-Wunused-function" in said
    code, said = build(tmp_path, "#define M nope\nint f(void) {     return M; }\n")
    assert code == 1 and f"ring.c:{FIRST_LINE + 1}:26: note: in expansion of" in said
