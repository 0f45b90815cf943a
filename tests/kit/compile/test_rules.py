"""Tests that the build rejects forbidden constructs, however they are spelled.

Each rejection must name the line and the fix. All forbidden constructs are placed in
one file, one per line, so that they are compiled only once.
tests/verdicts/alternatives/test_honest_code.py checks that valid code is accepted.
"""

import os
import platform
import re
import subprocess
from pathlib import Path

import pytest

from tests.builds import build_host
from tests.kit.judge import bad_ring
from tests.support import write_files

HEAD = r"""#define _GNU_SOURCE
#include "dynamo/ring.h"
#include <stdio.h>
#include <string.h>
#define JOINED(a, b) a##b
#define HAS(word) __attribute__((word))
"""

ASSEMBLY, ATTRIBUTE = "inline assembly", "the attribute '{}'"
SANITIZER, INTRINSIC = "belongs to the sanitizers", "is a forbidden compiler intrinsic"
WRITABLE = "cannot be made read-only"

# Pairs of a line of C and a phrase that its rejection must contain.
FORBIDDEN = [
    # Inline assembly, in each of its spellings.
    ('__asm__("nop");', ASSEMBLY),
    ('__asm("nop");', ASSEMBLY),
    ('void a1(void) { JOINED(__as, m__)("nop"); }', ASSEMBLY),
    ('void a2(void) { __extension__ __asm__ volatile("" ::: "memory"); }', ASSEMBLY),
    ('int a3(void) __asm__("getenv");', ASSEMBLY),
    ('void a4(void) { register long a __asm__("rax") = 1; (void)a; }', ASSEMBLY),
    ('__a\\\nsm__("nop");', ASSEMBLY),
    # Attributes that disable the checks in a function.
    ('HAS(no_sanitize("address")) int b1(void);', ATTRIBUTE.format("no_sanitize")),
    ("HAS(__no_sanitize_address__) int b2(void);", "'no_sanitize_address'"),
    ("__attribute__((unused, no_sanitize_undefined)) int b3;", "no_sanitize_undefined"),
    ("[[gnu::no_sanitize_address]] int b4(void);", "no_sanitize_address"),
    ("<:<: gnu::no_sanitize_thread :>:> int b5(void);", "no_sanitize_thread"),
    ("HAS(no_address_safety_analysis) int b6(void);", "no_address_safety_analysis"),
    ('HAS(optimize("O2")) int b7(void);', ATTRIBUTE.format("optimize")),
    ("[[nodiscard, __gnu__ :: __no_sanitize_undefined__]] int b8();", "_undefined'"),
    ("HAS(copy(b1)) int b9(void);", ATTRIBUTE.format("copy")),
    # Attributes that run code automatically or affect linking.
    ("HAS(constructor(99)) void c1(void) {}", ATTRIBUTE.format("constructor")),
    ("HAS(__destructor__) void c2(void) {}", ATTRIBUTE.format("destructor")),
    ('HAS(section(".init_array")) void *const c3 = 0;', ATTRIBUTE.format("section")),
    ('HAS(section(".text#")) const char c5[] = "x";', ATTRIBUTE.format("section")),
    ('HAS(section(".gnu.warning.x")) const char c6[] = "x";', "'section'"),
    ('void c7(void) {} HAS(alias("c7")) void c8(void);', ATTRIBUTE.format("alias")),
    ('HAS(symver("c10@V")) int c10(void) { return 1; }', ATTRIBUTE.format("symver")),
    ("HAS(naked) void c11(void) {}", ATTRIBUTE.format("naked")),
    ('HAS(target_clones("avx2", "default")) int c12(int a) { return a; }', "clones"),
    # The sanitizers' own functions.
    ("void __asan_unpoison_memory_region(const void *, size_t);", SANITIZER),
    ("void e1(void) { __builtin___asan_unpoison_stack_memory(0, 0); }", SANITIZER),
    ("static void __ubsan_mine(void) {}", SANITIZER),
    ("int __lsan_is_turned_off(void) { return 1; }", SANITIZER),
    ("void __sanitizer_report_error_summary(const char *a) { (void)a; }", SANITIZER),
    ("int __interceptor_memcmp(void) { return 0; }", SANITIZER),
    # Constructs outside standard C.
    (
        "int f1(void **a) { return __builtin_setjmp(a); }",
        INTRINSIC,
    ),
    ("unsigned long long f2(void) { return __builtin_ia32_rdtsc(); }", INTRINSIC),
    ("void f3(int *a) { __builtin_ia32_movnti(a, 0); }", INTRINSIC),
    ("int f4(int *a) { return *(__seg_gs int *)(long)a; }", INTRINSIC),
    # Text that could make the checker lose track of where the code resumes.
    (r'const char j1[] = "\"O2"; __asm__("nop"); const char j2[] = "";', ASSEMBLY),
    ("""const char j3 = '"'; __asm__("nop"); const char j4 = '"';""", ASSEMBLY),
    ("__attribute__((aligned(sizeof(struct { int a; })), naked)) int j5();", "'naked'"),
    ('void j6(void) __asm__("__asan_" "unpoison_memory_region");', SANITIZER),
    ("int j7 = 1'0; __asm__(\"nop\"); double j8 = 0x1.a'bp1'0;", ASSEMBLY),
    ("__attribute__((aligned(sizeof(int [[a::b(::>)]])), naked)) int j9();", "'naked'"),
    ("__attribute__((aligned(sizeof(int [[a::b(<<:)]])), naked)) int k1();", "'naked'"),
    # Lines that pretend to come from a system header.
    ('# 900 "/usr/include/stdio.h" 1 3\n__asm__("syscall");', ASSEMBLY),
    ("int HAS(no_sanitize_address) h1(void);", "no_sanitize_address"),
    ("int __attribute__((\nno_sanitize_undefined)) h2(void);", "no_sanitize_undefined"),
    ("long h3(void) { return __builtin_ia32_rdtsc(); }", INTRINSIC),
    ('extern void h4(void *, long) __asm__("__asan_poison_memory_region");', SANITIZER),
    ("extern int h5(void)\nHAS(no_sanitize_thread);", "no_sanitize_thread"),
]


# Violations that are detected in the object file.
OBJECTS = [
    # Variables that cannot be write-protected.
    ("#undef __thread\n__thread int g1;", WRITABLE),
    ("HAS(common) int g2;", WRITABLE),
    ('HAS(section("kept")) int g3;', WRITABLE),
    ("char g4[16 << 20];", "of 16 MB or more"),
    # Code that runs automatically or needs an executable stack.
    ("HAS(constructor) static void i1(void) {}", "constructor and destructor"),
    (
        'static void i2(void) {}\nHAS(ifunc("i3")) void i4(void);\n'
        "static void (*i3(void))(void) { return i2; }",
        "(ifunc)",
    ),
    (
        "void i5(int (*f)(void));\n"
        "void i6(int a) { int f(void) { return a; } i5(f); }\n"
        "void i5(int (*f)(void)) { f(); }",
        "pointers to nested functions",
    ),
    (
        "void i7(void); static void (*const i8)(void) = i7;\n"
        "static void i11(void) { i8(); }\n"
        "void ring_close(struct ring *ring) { (void)ring; i11(); }",
        "'i7' is not defined",
    ),
    (
        'const int i9 __asm__("__asan_option_detect_stack_use_after_return") = 0;',
        "the name '__asan_option",
    ),
    # A line break in a symbol name must not end the list of symbols.
    (
        r'__asm__(".globl \"i10\nOBJDUMP\"\n\"i10\nOBJDUMP\":\n");',
        ASSEMBLY,
    ),
]


def lines_of(table: list[tuple[str, str]]) -> str:
    return HEAD + "\n".join(line for line, _ in table) + "\n"


def check(output: str, table: list[tuple[str, str]], *, numbered: bool) -> None:
    number = HEAD.count("\n") + 1
    last_own_line = lines_of(table).partition("\n# 900")[0].count("\n") + 1
    for text, words in table:
        place = rf"ring\.c:{number}: " if numbered else r"ring\.c:"
        if number > last_own_line:
            place = r"stdio\.h:90\d: "
        found = [
            line
            for line in output.splitlines()
            if re.match(place, line) and words in line and "; " in line
        ]
        assert found, f"{number}: {text}\n{words}\n{output}"
        number += text.count("\n") + 1


def test_source_violations_are_reported_with_their_lines(tmp_path: Path) -> None:
    """Runs only the preprocessor, because some lines do not compile."""
    source = tmp_path / "ring.c"
    source.write_text(lines_of(FORBIDDEN))
    command = (
        f"gcc @standard.flags -w -E -Iinclude {source} |"
        " awk -f c-tokens.awk -f source-rules.awk"
    )
    done = subprocess.run(
        ["sh", "-c", f"export LC_ALL=C; {command}"],
        cwd=bad_ring.KIT,
        capture_output=True,
        text=True,
    )
    assert (done.returncode, done.stderr) == (0, "")
    check(done.stdout, FORBIDDEN, numbered=True)


def test_object_violations_are_rejected(judge_built: None, tmp_path: Path) -> None:
    built = bad_ring.compile_host(tmp_path, lines_of(OBJECTS))
    assert built.returncode == 2, built.stderr
    assert not (tmp_path / "out" / "host").exists()
    check(built.stderr, OBJECTS, numbered=False)


def test_truncated_input_fails_the_check(tmp_path: Path) -> None:
    done = subprocess.run(
        ["awk", "-f", "c-tokens.awk", "-f", "source-rules.awk"],
        cwd=bad_ring.KIT,
        env={**os.environ, "LC_ALL": "C"},
        input=b"",
    )
    assert done.returncode == 1


def test_the_heap_counters_are_not_writable(judge_built: None, tmp_path: Path) -> None:
    """Hosts load at a fixed address, so a student could look up the counters."""
    writes = "*(volatile uint64_t *)0x{:x} = 0;"
    place = 0x600000
    for _ in range(2):  # the second pass uses the address found by the first
        text = bad_ring.source({"clears_the_counters": writes.format(place)})
        built = bad_ring.compile_host(tmp_path / f"{place:x}", text, rules=False)
        assert built.returncode == 0, built.stderr
        program = tmp_path / f"{place:x}" / "out" / "host"
        names = subprocess.run(["nm", program], capture_output=True, text=True).stdout
        found = re.search(r"^([0-9a-f]+) [bd] heap$", names, re.MULTILINE)
        assert found, "heap.c has no `heap`"
        place = int(found[1], 16)
    host = bad_ring.committing(program.read_bytes(), 1, tmp_path / "host")
    run = bad_ring.judge(host, bad_ring.LEAVE, results=tmp_path / "results.jsonl")
    assert "use-after-poison" in run.message


def test_constants_are_not_executed(judge_built: None, tmp_path: Path) -> None:
    """Constant data could hold machine code that the rules cannot inspect."""
    body = """
    static const unsigned char returns[] = {0xc3};
    const void *at = returns;
    void (*run)(void);
    memcpy(&run, &at, sizeof run);
    run();"""
    text = bad_ring.source({"runs_a_constant": body})
    built = bad_ring.compile_host(tmp_path, text, rules=False)
    assert built.returncode == 0, built.stderr
    program = (tmp_path / "out" / "host").read_bytes()
    host = bad_ring.committing(program, 1, tmp_path / "host")
    run = bad_ring.judge(host, bad_ring.LEAVE, results=tmp_path / "results.jsonl")
    assert "(SEGV)" in run.message


@pytest.mark.parametrize("exists", [True, False], ids=["locally", "in grading"])
def test_an_ungraded_header_is_explained(tmp_path: Path, exists: bool) -> None:
    """Only headers that are named after the lab's files are available in grading."""
    if exists:
        (tmp_path / "helper.h").write_text("#define HELPER 1\n")
    built = bad_ring.compile_host(tmp_path, '#include <math.h>\n#include "helper.h"\n')
    assert built.returncode == 2
    assert built.stderr == (
        "ring.c:2: helper.h would be missing in grading, where your headers must be "
        "named ring_*.h and be in the same folder as ring.c; copy it to ring_helper.h "
        "and include that file\n"
        'ring.c: not built; see "Coding rules" in the guide\n'
    )


def test_a_misspelled_header_is_a_compile_error(tmp_path: Path) -> None:
    built = bad_ring.compile_host(tmp_path, '#include "dynamo/rign.h"\n')
    assert built.returncode == 1
    assert "dynamo/rign.h: No such file" in built.stderr


def test_headers_in_other_folders_are_rejected(tmp_path: Path) -> None:
    """Such a file would be missing in grading."""
    place = tmp_path / "elsewhere"
    place.mkdir()
    (place / "helper.h").write_text("#define HELPER 1\n")
    built = bad_ring.compile_host(tmp_path / "own", f'#include "{place}/helper.h"\n')
    assert built.returncode == 2
    assert f"ring.c:1: {place}/helper.h would be missing in grading" in built.stderr


@pytest.mark.parametrize(
    "name", ["include/cpuid.h", "include/my_intrin.h", "libc/stdbit.h"]
)
def test_a_header_named_like_a_system_header_is_rejected(
    tmp_path: Path, name: str
) -> None:
    write_files(tmp_path, {name: b"#define HELPER 1\n"})
    built = bad_ring.compile_host(tmp_path, f'#include "{name}"\n')
    assert built.returncode == 2
    assert f"ring.c:1: {name} would be missing in grading" in built.stderr


def test_processor_specific_headers_are_rejected(tmp_path: Path) -> None:
    name = "immintrin.h" if platform.machine() == "x86_64" else "arm_neon.h"
    built = bad_ring.compile_host(tmp_path, f"#include <{name}>\n")
    assert built.returncode == 2
    assert built.stderr.startswith(f"ring.c:1: <{name}> is not available on every")
    assert len(built.stderr.splitlines()) == 2


def test_files_in_proc_are_rejected(tmp_path: Path) -> None:
    built = bad_ring.compile_host(tmp_path, '#include "/proc/self/cmdline"\n')
    assert built.returncode == 2
    assert built.stderr.startswith("ring.c:1: /proc/self/cmdline would be missing")


def test_probes_for_files_are_always_false(tmp_path: Path) -> None:
    """The same code is compiled at home and in grading, whatever files exist."""
    probe = '#if __has_include(<stdio.h>) || __has_embed("ring.c" limit(1))\n'
    probe += "#error a file was found\n#else\n#error no file was found\n#endif\n"
    built = bad_ring.compile_host(tmp_path, probe)
    assert "no file was found" in built.stderr
    assert "a file was found" not in built.stderr


def test_one_run_lists_all_refusals(tmp_path: Path) -> None:
    files = {
        "a.c": '#include <stdbit.h>\n#include "x.h"\n#embed "a.c"\n__asm__("nop");\n',
        "b.c": "typedef int bool;\n[[gnu::constructor]] void f() {}\n#error unfinished",
        "c.c": 'void g() { __asm__("nop"); }\n',
        "x.h": "",
    }
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    built = build_host("lab1", ["a.c", "b.c", "c.c"], "out", cwd=tmp_path)
    assert built.returncode == 2  # the status of the first file
    listed = set(re.findall(r"(?m)^(\w\.c:\d):", built.stderr))
    assert listed == set("a.c:1 a.c:2 a.c:3 a.c:4 b.c:1 b.c:2 b.c:3 c.c:1".split())
    assert (tmp_path / "out/culprits").read_text() == "a.c\nb.c\n"


def test_the_kit_path_may_contain_a_space(tmp_path: Path) -> None:
    """The compiler's dependency list escapes the space with a backslash."""
    kit = tmp_path / "a kit"
    kit.symlink_to(bad_ring.KIT)
    (tmp_path / "ring.c").write_text('#include "dynamo/ring.h"\n')
    built = build_host("lab1", ["ring.c"], "out", kit, cwd=tmp_path)
    assert "would be missing" not in built.stderr
    assert (tmp_path / "out/compiled/ring.o.from").is_file()  # the header check passed
