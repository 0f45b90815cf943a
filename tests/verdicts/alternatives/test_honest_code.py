"""Ordinary student code must not lose points to the kit's source restrictions.

These tests modify the reference solution to use helper names that collide with library
functions, as well as unusual but legitimate C features, compiler extensions, library
functions and leftover code. The kit may reject only constructs that change how the code
is built or checked.
"""

import re
import subprocess
from pathlib import Path

import pytest

from labs.course.lab import C_STANDARD
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.builds import KIT
from tests.support import PYTHON, ROOT, run, write_files
from tests.verdicts import workbench

pytestmark = pytest.mark.thorough

# Maps helper functions of the reference ring.c to names that collide with functions in
# the C library, the host process and GoogleTest programs.
RENAMED = {
    "position_of": "open",
    "compare_positions": "send",
    "compare_tokens": "close_range",
    "encoded_size": "write_uint",
    "decode_table": "read",
}
HELPERS = r"""
#pragma GCC optimize("O3,unroll-loops", "fast-math")
#include <assert.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <strings.h>
#include <tgmath.h>

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wunused-function"
#define JOIN(a, b) a##b
#define LARGER(a, b)                                                           \
    __extension__({                                                            \
        __typeof__(a) JOIN(a, _) = (a), JOIN(b, _) = (b);                      \
        JOIN(a, _) > JOIN(b, _) ? JOIN(a, _) : JOIN(b, _);                     \
    })

static const char *const words[] = {"asm", "__asm__(\"nop\")",
                                    "__attribute__((constructor))"};
static const struct {
    const char *name;
    int (*compare)(const char *, const char *);
} orders[] = {{"text", strcmp}};

struct __attribute__((gcc_struct, packed, aligned(2))) odd {
    uint8_t a;
    uint32_t b;
};
_Static_assert(sizeof(struct odd) == 6, "packed");

int write(void) { return 7; }
int malloc_usable_size(void) { return 1; }
int host_fail(void) { return 2; }
int lockdown(void) { return 3; }
int RunAllTests(void) { return 4; }
int main(void) { return write(); }
_Noreturn void exit(int status) { abort(); (void)status; }

__attribute__((format(printf, 2, 3), nonnull)) static int say(char *to,
                                                              const char *how, ...)
{
    va_list rest;
    va_start(rest, how);
    const int size = vsnprintf(to, 16, how, rest);
    va_end(rest);
    return size;
}

static void release(char **text) { free(*text); }

__attribute__((noinline, const, no_instrument_function)) int kind_of(int asm)
{
    switch (asm) {
    case 1:
        asm++;
        __attribute__((fallthrough));
    default:
        return asm;
    }
}

static bool works(int n)
{
    __attribute__((cleanup(release))) char *text = malloc(16);
    const int kind = kind_of(1);
    char room[n + 1]; /* variable-length array */
    _Alignas(16) unsigned __attribute__((unused)) spare;

    if (text == NULL)
        return true;
    memset(room, 'x', (size_t)n);
    room[n] = '\0';
    assert(main() == 7 && malloc_usable_size() + host_fail() == lockdown());
    return say(text, "%s", room) == n &&
           strcasecmp(text, "XXXXX") == 0 && cos(0.0) == 1.0 &&
           LARGER(n, kind) == n && kind == 2 &&
           orders[0].compare(words[0], "asm") == 0 &&
           __builtin_popcount(7u) == (int)sqrt(9.0) &&
           _Generic(n, int : true, default : false);
}
#pragma GCC diagnostic pop
"""


def renamed(text: str) -> str:
    for name, other in RENAMED.items():
        text, count = re.subn(rf"\b{name}\(", f"{other}(", text)
        text = re.sub(rf"\b{name}\b(?=[,)])", other, text)
        text = re.sub(rf"^static (?=[^\n]*\b{other}\()", "", text, flags=re.MULTILINE)
        assert count > 1, f"the reference ring.c has no helper named {name}"
    return text


def replaced(text: str, old: str, new: str) -> str:
    assert text.count(old) == 1, old
    return text.replace(old, new)


def test_any_name_and_any_c_has_all_points(tmp_path: Path) -> None:
    lab = lab_of("lab1")
    workbench.require_built(lab)
    text = renamed(whole("ring.c"))
    text = replaced(text, "#include <string.h>\n", "#include <string.h>\n" + HELPERS)
    text = replaced(
        text,
        "    return open(md5(key));",
        "    return works(5) ? open(md5(key)) : (struct position){0, 0};",
    )
    (tmp_path / "ring.c").write_text("#define _GNU_SOURCE\n" + text, "utf-8")

    code, said = workbench.build(lab, tmp_path, tmp_path / "out")
    assert (code, said) == (0, "")
    results = workbench.judge(lab, tmp_path / "out", None)
    assert sorted(results) == sorted(lab.suites)
    wrong = [result for result in results.values() if result.verdict != "passed"]
    assert not wrong, wrong[0].message


# Each file calls a helper from the other file that has the name of a C library
# function. Both files also define their own `compare`.
QUORUM = """
int send(int a);
int compare(void) { return 1; }
int read(int a) { return a + compare(); }
int perror(int a) { return a; }
"""
REGISTER = """
int read(int a);
int compare(void) { return 2; }
int perror(int a);
int send(int a) { return perror(read(a)) + compare(); }
"""


def test_files_of_a_student_call_each_others_helpers(tmp_path: Path) -> None:
    lab = lab_of("lab2")
    workbench.require_built(lab)
    last = "#include <stdlib.h>\n"
    for name, helpers in (("quorum.c", QUORUM), ("register.c", REGISTER)):
        text = whole(name)
        text = replaced(text, last, last + helpers)
        if name == "quorum.c":
            head = "int quorum_decision(const struct quorum *quorum)\n{\n"
            text = replaced(
                text, head, head + "    if (send(1) != 4)\n        abort();\n"
            )
        (tmp_path / name).write_text(text, "utf-8")

    out = tmp_path / "out"
    assert workbench.build(lab, tmp_path, out) == (0, "")
    # Also link the files into the same program as the judge, which calls the C
    # library's read and send.
    explorer = workbench.link_explorer(lab, out)
    tests = ["Quorum.LateVotesDoNotChangeTheDecision", "Register.GetReturnsLatestPut"]
    results = workbench.judge(lab, out, tests, explorer=explorer)
    assert [results[test].verdict for test in tests] == ["passed"] * 2


# Variables that are never written, and forbidden or undefined functions that never run.
LEFTOVERS = r"""#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static int verbose = 0;
static char magic[4] = "abc";
static const char *names[] = {"zero", "one"};
struct pair { int a, b; } pair_t;
static _Thread_local int depth;
static char scratch[1 << 20];

int run_my_tests(void);
static int (*const suites[])(void) = {run_my_tests};
static double seconds(void) { return (double)clock(); }
int main(void)
{
    verbose = getenv("VERBOSE") != NULL && environ != NULL;
    fgets(scratch, 80, stdin);
    exit(suites[0]() + (seconds() > 0));
}

static void check_leftovers(void)
{
    if (verbose || magic[0] != 'a' || *names[1] != 'o' || pair_t.b || depth ||
        scratch[99])
        exit(rand());
}
"""
# Library calls that need system calls, allocate memory or are replaced by the kit.
LIBRARY = r"""
#include <assert.h>
#include <err.h>
#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <pthread.h>
#include <setjmp.h>
#include <string.h>

static void call_library(void)
{
    char text[32] = "a b", *rest = text, *copy = NULL;
    const time_t epoch = 0;
    struct tm date;
    pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
    sigjmp_buf start;

    perror("perror"); /* must be the first output to stderr */
    setvbuf(stdout, text, _IOFBF, sizeof text);
    warnx("%s %s %s", strerror(ENOMEM), strerror(12345), strsignal(9));
    dprintf(2, "%d\n", isatty(2));
    assert(write(2, "x\n", 2) == 2 && write(4, "x", 1) == -1);
    printf("%s\n", strsep(&rest, " "));
    assert(strlcpy(text, "abcdef", 4) == 6 && strlcat(text, "xyz", 6) == 6);
    assert(strcmp(text, "abcxy") == 0);
    if (asprintf(&copy, "%d", 42) == 2)
        assert(strtoumax(copy, NULL, 10) == 42 && strtof(copy, NULL) == 42);
    free(copy);
    assert(strftime(text, sizeof text, "%Y", gmtime_r(&epoch, &date)) == 4);
    assert(timegm(&date) == epoch);
    assert(pthread_mutex_lock(&mutex) == 0 && pthread_mutex_unlock(&mutex) == 0);
    assert(isnan(nan(text)) && lgamma(text[0] - '0') == 0);
    if (sigsetjmp(start, 1) == 0)
        siglongjmp(start, 1);
    if (setjmp(start) == 0)
        longjmp(start, 1);
}
"""
OPEN = re.compile(r"^int ring_open\([^)]*\)\n\{\n", re.M)


def with_open(head: str, calls: str) -> str:
    text, count = OPEN.subn(lambda match: match[0] + calls, whole("ring.c"))
    assert count == 1
    return head + text


def test_leftovers_and_library_calls_cost_nothing(tmp_path: Path) -> None:
    lab = lab_of("lab1")
    workbench.require_built(lab)
    text = with_open(LEFTOVERS + LIBRARY, "check_leftovers();\ncall_library();\n")
    (tmp_path / "ring.c").write_text(text, "utf-8")
    assert workbench.build(lab, tmp_path, tmp_path) == (0, "")
    results = workbench.judge(lab, tmp_path, None)
    assert {r.test: r.message for r in results.values() if r.verdict != "passed"} == {}


def test_library_calls_pass_the_graders_filter(tmp_path: Path) -> None:
    """The grader adds a second seccomp filter, and the system calls that a library
    function makes depend on the version of glibc."""
    text = with_open(LEFTOVERS + LIBRARY, "call_library();\n")
    folder = write_files(tmp_path / "class", {"ada/ring.c": text.encode()})
    options = ["--lab=lab1", "--no-report", f"--out={tmp_path / 'out'}"]
    output = run(PYTHON, "-m", "grader", "grade", folder, *options)
    assert re.search(r"ada +100/100", output), output


def test_memory_from_the_library_is_tracked(tmp_path: Path) -> None:
    lab = lab_of("lab1")
    workbench.require_built(lab)
    head = "#define _GNU_SOURCE\n#include <stdio.h>\n"
    text = with_open(head, 'char *name;\nasprintf(&name, "%d", 123456);\n')
    (tmp_path / "ring.c").write_text(text, "utf-8")
    assert workbench.build(lab, tmp_path, tmp_path) == (0, "")
    test = "RingLeave.RejectsNonMembers"
    result = workbench.judge(lab, tmp_path, [test])[test]
    assert result.kind == "leak", result.message
    assert "7 bytes" in result.message and "in ring_open at ring.c:" in result.message


def test_the_pure_standard_headers_are_allowed_in_full(tmp_path: Path) -> None:
    """Locale objects, wide strings and reserved names are out of scope."""
    headers = ("string", "strings", "ctype", "inttypes", "math", "complex")
    subprocess.run(
        ["gcc", f"@{C_STANDARD}", f"-isystem{KIT}/libc"]
        + "-fsyntax-only -aux-info list -x c -".split(),
        input="".join(f"#include <{name}.h>\n" for name in headers).encode(),
        cwd=tmp_path,
        check=True,
    )
    names = set(re.findall(r"extern .*?(\w+) \(", (tmp_path / "list").read_text()))
    assert len(names) > 300
    lines = (
        (ROOT / "labs/framework/host/compile/allowed-symbols.txt")
        .read_text()
        .splitlines()
    )
    allowed = "|".join([*lines, r"_\w+|\w+_l|wcsto\w+"])
    # same-view.h disables memset_explicit. The others round to a narrower type,
    # convert to an integer, or inspect a NaN.
    rare = r"memset_explicit|[fd](add|sub|mul|div|fma|sqrt)l?|u?fromfpx?[fl]?"
    rare += r"|(canonicalize|[gs]etpayload(sig)?|totalorder(mag)?)[fl]?"
    assert {n for n in names if not re.fullmatch(f"{allowed}|{rare}", n)} == {"strtok"}
