"""Tests which errors the judge classifies as minor in grading."""

import pytest

from tests.kit.judge import bad_ring

LEAK = "void *volatile lost = malloc(8); (void)lost;"
OVERFLOW = "volatile int sum = INT32_MAX - ZERO; sum += 1;"
COPY = "char to[4], *from = NULL; HIDE(from); memcpy(to, from, ZERO + {});"
MINOR = {
    "leaks": LEAK,
    "copies_nothing": COPY.format(0),
    "sorts_nothing": "void *none = NULL; HIDE(none); qsort(none, 0, 1, none);",
    "overflows": OVERFLOW,
    "multiplies": "volatile int a = INT32_MIN + ZERO; a = -a; a -= 1; a *= 3;",
    "shifts_into_the_sign": "volatile int a = (255 + ZERO) << 24; (void)a;",
    "reads_misaligned": "long a[2] = {0}; char *p = (char *)a + 1;"
    "HIDE(p); a[0] = *(long *)p;",
    "reads_a_bad_bool": "bool *a = malloc(1); volatile int b = *a; (void)b; free(a);",
    "has_an_empty_array": "int a[ZERO], *p = a; HIDE(p);",
    "overflows_and_leaks": OVERFLOW + LEAK,
}
# Each behaviour's code, and the kind of failure that grading reports.
SERIOUS = {
    "copies_from_null": (COPY.format(4), "sanitizer"),
    "writes_to_null": ("int *p = NULL; HIDE(p); *p = 1;", "sanitizer"),
    "divides_by_zero": ("volatile int a = 7 / ZERO; (void)a;", "sanitizer"),
    "overruns": (OVERFLOW + "char *p = malloc(1); HIDE(p); p[1] = 0;", "sanitizer"),
    "overflows_and_aborts": (OVERFLOW + "abort();", "crash"),
    "overflows_and_is_wrong": (OVERFLOW + "return DYN_OK;", "expectation"),
    "leaks_and_is_wrong": (LEAK + "return DYN_OK;", "expectation"),
}
BEHAVIOURS = MINOR | {name: code for name, (code, _) in SERIOUS.items()}


@pytest.fixture(scope="module")
def program(judge_built, tmp_path_factory):
    folder = tmp_path_factory.mktemp("minor")
    source = "#include <string.h>\n" + bad_ring.source(BEHAVIOURS)
    built = bad_ring.compile_host(folder, source, rules=False)
    assert built.returncode == 0, built.stderr
    return (folder / "out/host").read_bytes()


@pytest.fixture
def judge(program, tmp_path, results):
    def run(behaviour, *flags):
        number = list(BEHAVIOURS).index(behaviour) + 1
        host = bad_ring.committing(program, number, tmp_path / "host")
        results.unlink(missing_ok=True)
        # The efficiency test ignores the behaviour's return value.
        test = bad_ring.EFFICIENCY if behaviour in MINOR else bad_ring.LEAVE
        return bad_ring.judge(
            host, test, "--shrink-s=0", *flags, results=results
        ).result

    return run


@pytest.mark.parametrize("behaviour", MINOR)
def test_a_minor_error_fails_everywhere_but_is_marked_in_grading(judge, behaviour):
    at_home, graded = judge(behaviour), judge(behaviour, "--classify-minor-errors")
    assert at_home["verdict"] == graded["verdict"] == "failed"
    assert graded.get("minor") and "minor" not in at_home
    assert " at ring.c:" in graded["message"]


@pytest.mark.parametrize("behaviour", SERIOUS)
def test_corruption_crashes_and_wrong_results_are_never_minor(judge, behaviour):
    graded = judge(behaviour, "--classify-minor-errors")
    assert (graded["kind"], graded.get("minor")) == (SERIOUS[behaviour][1], None)
