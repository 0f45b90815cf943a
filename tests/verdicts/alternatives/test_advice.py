"""Global state and forbidden calls fail a test, and the advice in the report works.

Each mistake must be reported with its name and line. A solution that follows all the
advice must then get full marks.
"""

import re
from dataclasses import dataclass
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.verdicts import workbench
from tests.verdicts.workbench import Result

pytestmark = pytest.mark.thorough

LAB = lab_of("lab1")
TEST = "RingLeave.RejectsNonMembers"
SORT = re.compile(r"^    qsort\(tokens, count, .*\n", re.M)  # in ring_join
VARIABLE = "wrote to the global or static variable '{}'"
SYMBOL = "used the forbidden name '{}'"


@dataclass(frozen=True)
class Mistake:
    code: str
    problem: str
    advice: str


MISTAKES = {
    "counter": Mistake("joins++;", VARIABLE.format("joins"), "the struct"),
    "neighbour": Mistake("flags[3] = 1;", VARIABLE.format("flags"), "the struct"),
    "local": Mistake("static int n = 1; n++;", VARIABLE.format("n"), "local variable"),
    "context": Mistake("context = ring;", VARIABLE.format("context"), "qsort_r"),
    "thread": Mistake("own = 1;", VARIABLE.format("own"), "the struct"),
    "library": Mistake('sprintf(text, "%zu", count);', VARIABLE.format("text"), "Keep"),
    # gcc names the sections of these variables like those of constants.
    "root": Mistake("root.n++;", VARIABLE.format("root"), "the struct"),
    "ro": Mistake("ro.n++;", VARIABLE.format("ro"), "the struct"),
    "local ro": Mistake(
        "static struct hook ro = {abs, 0}; ro.n++;", VARIABLE.format("ro"), "the struct"
    ),
    "exit": Mistake("exit(1);", SYMBOL.format("exit"), "HASH_NONFATAL_OOM"),
    "rand": Mistake("(void)rand();", SYMBOL.format("rand"), "prng_below"),
    "strtok": Mistake('strtok(NULL, " ");', SYMBOL.format("strtok"), "strtok_r"),
    "pointer": Mistake("(void)now();", SYMBOL.format("clock"), "Remove the call"),
    "getenv": Mistake('(void)getenv("A");', SYMBOL.format("getenv"), "enum { DEBUG"),
    "environ": Mistake("count = !environ;", SYMBOL.format("environ"), "a constant"),
    "stdin": Mistake("fflush(stdin);", SYMBOL.format("stdin"), "no input"),
    "renamed": Mistake('scanf("x");', SYMBOL.format("scanf"), "no input"),
    "md5": Mistake("MD5(NULL, 0, NULL);", SYMBOL.format("MD5"), "dynamo/hash.h"),
    "other": Mistake("(void)getpid();", SYMBOL.format("getpid"), "Allowed functions"),
}
# All mistakes share one executable, in which each test patches the selector.
SELECTOR = "the mistake is A"
DECLARATIONS = f"""#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>
unsigned char *MD5(const unsigned char *, size_t, unsigned char *);
static char selector[] = "{SELECTOR}";
static char flags[4];
int joins;
static const struct ring *context;
static _Thread_local int own;
static char text[32];
static clock_t (*now)(void) = clock;
static struct hook {{ int (*f)(int); int n; }} root = {{abs, 0}}, ro = {{abs, 0}};
"""


def with_join(head: str, body: str) -> str:
    """Returns the reference ring.c, with `body` added to the end of ring_join."""
    text, count = SORT.subn(lambda match: body + match[0], whole("ring.c"))
    assert count == 1
    return head + text


def mistaken_source() -> str:
    return with_join(
        DECLARATIONS,
        "".join(
            f"if (selector[{len(SELECTOR) - 1}] == 'A' + {i}) {{ {mistake.code} }}\n"
            for i, mistake in enumerate(MISTAKES.values(), 1)
        ),
    )


def failures(results: dict[str, Result]) -> dict[str, str]:
    return {r.test: r.message for r in results.values() if r.verdict != "passed"}


@pytest.fixture(scope="module")
def program(tmp_path_factory: pytest.TempPathFactory) -> bytes:
    workbench.require_built(LAB)
    folder = tmp_path_factory.mktemp("mistakes")
    (folder / "ring.c").write_text(mistaken_source(), "utf-8")
    code, output = workbench.build(LAB, folder, folder)
    assert code == 0, output
    return (folder / "host").read_bytes()


def run_mistake(program: bytes, number: int, out: Path) -> Result:
    assert program.count(SELECTOR.encode()) == 1
    patched = SELECTOR[:-1] + chr(ord("A") + number)
    (out / "host").write_bytes(program.replace(SELECTOR.encode(), patched.encode()))
    (out / "host").chmod(0o755)
    return workbench.judge(LAB, out, [TEST])[TEST]


def test_mistakes_that_do_not_run_cost_nothing(program: bytes, tmp_path: Path) -> None:
    result = run_mistake(program, 0, tmp_path)
    assert result.verdict == "passed", result.message


@pytest.mark.parametrize("name", MISTAKES)
def test_a_mistake_is_named(name: str, program: bytes, tmp_path: Path) -> None:
    mistake = MISTAKES[name]
    result = run_mistake(program, list(MISTAKES).index(name) + 1, tmp_path)
    line = mistaken_source().partition(f"{{ {mistake.code} }}")[0].count("\n") + 1
    assert (result.verdict, result.kind) == ("failed", "forbidden"), result.message
    assert mistake.problem in result.message
    assert re.search(rf"' in \w+ at ring\.c:{line}\n", result.message), result.message
    assert mistake.advice in " ".join(result.message.split())


HASH_ADD = """
    struct member_entry { node_id id; UT_hash_handle hh; };
    struct member_entry entry = {.id = 1}, *set = NULL, *item = &entry;

    HASH_ADD(hh, set, id, sizeof(node_id), item);
"""
ADVISED_HEAD = f"""#define _GNU_SOURCE
#define HASH_NONFATAL_OOM 1
#include "dynamo/err.h"
#include "dynamo/hash.h"
#include "dynamo/prng.h"
#include "dynamo/ring.h"
#include <assert.h>
#include <stdio.h>
#include <uthash.h>

enum {{ DEBUG = 1 }};

static int compare_with(const void *a, const void *b, void *sign)
{{
    return *(const int *)sign * (*(const int *)a - *(const int *)b);
}}

static int follow_advice(void)
{{
    int numbers[] = {{1, 2}}, sign = -1;
    char words[] = "a b", *rest;
    struct prng prng = prng_seeded(1);
    {HASH_ADD}
    if (item->hh.tbl == NULL)
        return DYN_ENOMEM;
    HASH_CLEAR(hh, set);
    qsort_r(numbers, 2, sizeof *numbers, compare_with, &sign);
    if (DEBUG)
        fprintf(stderr, "%d\\n", md5((struct slice){{NULL, 0}}).byte[0]);
    assert(numbers[0] == 2 && prng_below(&prng, 1) == 0);
    assert(*strtok_r(words, " ", &rest) == 'a');
    return DYN_OK;
}}
"""


def before_join(head: str, statement: str) -> str:
    """Returns the reference ring.c, with `statement` before ring_join's own work."""
    text = whole("ring.c").replace("\nint ring_join(", "\nstatic int join(")
    assert "static int join(" in text
    return f"""{head}{text}
int ring_join(struct ring *ring, node_id node, uint32_t weight)
{{
    {statement}
    return join(ring, node, weight);
}}
"""


def test_following_the_advice_gets_full_marks(tmp_path: Path) -> None:
    workbench.require_built(LAB)
    call = "if (follow_advice() != DYN_OK)\n        return DYN_ENOMEM;"
    (tmp_path / "ring.c").write_text(before_join(ADVISED_HEAD, call), "utf-8")
    assert workbench.build(LAB, tmp_path, tmp_path) == (0, "")
    assert failures(workbench.judge(LAB, tmp_path, None)) == {}


def test_uthash_fails_only_when_memory_runs_out(tmp_path: Path) -> None:
    """By default, uthash calls exit if an allocation fails."""
    workbench.require_built(LAB)
    text = before_join("#include <uthash.h>\n", HASH_ADD + "HASH_CLEAR(hh, set);")
    (tmp_path / "ring.c").write_text(text, "utf-8")
    assert workbench.build(LAB, tmp_path, tmp_path) == (0, "")
    tests = [TEST, *(name for name in LAB.suites if name.startswith("OutOfMemory."))]
    failed = failures(workbench.judge(LAB, tmp_path, tests))
    assert failed and TEST not in failed
    assert all("HASH_NONFATAL_OOM" in message for message in failed.values())


@pytest.mark.parametrize("name", ["joins", "time"])
def test_a_node_is_stopped_in_every_mode(name: str, tmp_path: Path) -> None:
    """Covers the explorer, the simulator's hosts and the hosts of real nodes."""
    lab = lab_of("lab2")
    workbench.require_built(lab)
    mistake = {
        "joins": "static int joins; if (++joins < 0) return;",
        "time": "(void)time(NULL);",
    }[name]
    text, count = re.subn(
        r"^static void on_request\([^)]*\)\n\{$",
        lambda match: f"{match[0]} {mistake}",
        "#include <time.h>\n" + (ROOT / "solution/register.c").read_text("utf-8"),
        flags=re.M,
    )
    assert count == 1
    (tmp_path / "register.c").write_text(text, "utf-8")
    assert workbench.build(lab, tmp_path, tmp_path) == (0, "")
    explorer = workbench.link_explorer(lab, tmp_path)
    real = next(test for test in lab.suites if test.startswith("Real"))
    tests = ["Register.GetReturnsLatestPut", real]
    line = text.partition(mistake)[0].count("\n") + 1
    for result in workbench.judge(lab, tmp_path, tests, explorer=explorer).values():
        assert result.kind == "forbidden", result.message
        assert f"'{name}'" in result.message
        assert f"at register.c:{line}" in result.message
