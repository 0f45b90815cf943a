"""The same file gets the same verdict from every supported version of gcc.

These tests use the gcc in PATH. `make test-install SUITE=...` runs them on other Debian
releases. They also follow the advice in each message, and check that the result builds.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.verdicts import workbench

LAB = lab_of("lab1")
STARTER = (ROOT / "starter/ring.c").read_text("utf-8")
FIRST_LINE = STARTER.count("\n") + 1  # of the code that build() appends

# Each construct is an error for gcc 10 or gcc 14, or needs optimisation to link.
ACCEPTED = r"""
#include <pthread.h>
#include <stdio.h>
#pragma GCC diagnostic error "-Wall"
#if defined(__has_feature) && __has_feature(thread_sanitizer)
#error
#endif

struct pair { int first, second; unsigned : 4; size_t : 2; };

inline size_t smaller(size_t a, size_t b) { return a < b ? a : b; }
inline int declared_too(void) { return 1; }
extern inline int declared_too(void);
inline int abs(int a) { return a < 0 ? -a : a; }

static int by_first(const struct pair *a, const struct pair *b)
{
    return a->first - b->first;
}
static implicit_type(a) { return a; }
static void returns_a_value(void) { return 1; }
static int unnamed(int, const char *, size_t, struct pair, int (*)(int), int[2], int a)
{
    return a;
}

[[nodiscard]] [[gnu::noinline, clang::unknown(1)]] static int labels(int n)
{
    [[maybe_unused]] int sum = {};
again:
    int step = 1;
    switch (n) {
    case 1 ? 2 : 3:
        int ten = 10;
        sum += ten;
        [[fallthrough]];
    case 1:
    case 4:
        size_t one = 1;
        sum += one;
        break;
    default:
    }
    if (n > 100)
    never:
        sum = -1;
    if ((n -= step) > 0)
        goto again;
    for (;;) {
        goto end;
    end:
        if (sum) break; else { goto last; last: }
    }
    return _Generic(sum, char: 0, default: sum);
}

__attribute__((malloc, malloc(free, 1), access(none, 1))) void *allocates(void *p);
__attribute__((unavailable)) static int three(void) { return 3; }
struct [[gnu::packed]] tight { char a; int b; };

/* Newer C libraries declare strlcat and memmem, and older ones do not. */
static int strlcat(int a) { return a; }

static bool works(void)
{
    const char text[] = "abc";
    if (memmem(text, 3, "bc", 2) != text + 1 || strlcat(8) != 8)
        return false;
    struct pair pairs[] = {{2, 0}, {1, 0}}, zero = {};
    int unused;
    long address = pairs;

    qsort(pairs, 2, sizeof *pairs, by_first);
    returns_a_value();
#pragma GCC novector
    while (address == 0)
        ;
    return pairs[0].first == 1 && smaller(4, 3) == 3 && declared_too() == abs(-1) &&
           implicit_type(5) == 5 && defined_later() == 6 &&
           unnamed(0, 0, 0, zero, 0, 0, 7) == 7 && labels(3) == 12 && three() == 3 &&
           sizeof(struct tight) == 5;
}
int defined_later(void) { return 6; }
"""


def build(folder: Path, text: str, base: str = STARTER) -> tuple[int, str]:
    workbench.require_built(LAB)
    (folder / "ring.c").write_text(base + text, "utf-8")
    return workbench.build(LAB, folder, folder / "out")


def test_code_that_only_some_compilers_accept_has_all_points(tmp_path: Path) -> None:
    text, count = re.subn(
        r"(?m)^(int ring_open\([^)]*\)\n\{\n)",
        r"static bool works(void);\n\1    if (!works())\n        abort();\n",
        whole("ring.c"),
    )
    assert count == 1
    code, said = build(tmp_path, ACCEPTED, text)
    assert code == 0 and " error: " not in said, said
    results = workbench.judge(LAB, tmp_path / "out", None, shrink_s=0)
    assert {result.verdict for result in results.values()} == {"passed"}


# Code that is rejected, a phrase from its message, and the code after following the
# advice.
ADVICE = [
    ("enum a : unsigned char { A };", "remove the colon and the type", "enum a { A };"),
    ("int b(...);", "add a named parameter", "int b(int first, ...);"),
    (
        "const int *c(void) { return (static const int[]){1}; }",
        "declare a variable",
        "const int *c(void) { static const int one[] = {1}; return one; }",
    ),
    ("typedef _BitInt(7) d;", "use a standard type", "typedef uint64_t d;"),
    (
        "int e(unsigned x) { return __builtin_popcountg(x); }",
        "in standard C",
        "int e(unsigned x) { return x ? (int)(x & 1) + e(x >> 1) : 0; }",
    ),
]
RULES = [
    ('void f(void) { __asm__(""); }', "use standard C", "void f(void) {}"),
    (
        "__attribute__((weak)) void g(void) {}",
        "attributes such as unused, format and noreturn are allowed",
        "__attribute__((unused, noreturn, format(printf, 1, 2)))\n"
        "void g(const char *, ...);",
    ),
    (
        '__attribute__((optimize("O2", "wrapv"))) void h(void) {}',
        "remove the other options",
        '__attribute__((optimize("O2"))) void h(void) {}',
    ),
    ("#pragma weak i", "remove it", ""),
]


@pytest.mark.parametrize("table", [ADVICE, RULES], ids=["newer C", "coding rules"])
def test_following_the_advice_fixes_the_build(
    tmp_path: Path, table: list[tuple[str, str, str]]
) -> None:
    code, said = build(tmp_path, "".join(f"{row[0]}\n" for row in table))
    assert code == 2, said
    for line, (_, advice, _) in enumerate(table, FIRST_LINE):
        assert re.search(rf"(?m)^ring\.c:{line}: .*; .*{advice}", said), said
    code, said = build(tmp_path, "".join(f"{row[2]}\n" for row in table))
    assert code == 0, said


@pytest.mark.parametrize(
    "text",
    [
        "int f(int n) { int a[n] = {}; return a[0]; }",
        "#include <stdckdint.h>",
        "#include <stdbit.h>",
    ],
)
def test_other_features_of_newer_compilers_never_build(
    tmp_path: Path, text: str
) -> None:
    code, said = build(tmp_path, text + "\n")
    assert code in (1, 2) and f"ring.c:{FIRST_LINE}:" in said, said


def test_a_label_keeps_its_attributes(tmp_path: Path) -> None:
    text = """
int f(int n)
{
    switch (n) {
    case 0: n++;
    next: __attribute__((fallthrough));
    default: __attribute__((unused)) int spare = n;
    }
    if (n == 1)
        goto next;
one: __attribute__((unused)) __attribute__((cold)) n++;
two: __attribute__((unused)) int seven = 7;
three: __attribute__((unused));
out: __attribute__((unused)) return seven;
}
"""
    code, said = build(tmp_path, text)
    assert code == 0, said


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
