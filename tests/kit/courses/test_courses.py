"""Tests the starter code, points and parts of each recommended course configuration.

A course gives students part of the solution (see labs/course/syllabus.py). The provided
code must build and must score zero. The graded tests must catch bugs in the code that
students write. A part may depend only on the parts listed in its `after` key in
lab.toml.
"""

import json
import os
import re
import subprocess
from functools import cache
from pathlib import Path

import pytest

from handouts.tools import directives as handout
from handouts.tools import reading
from labs.course import course_file, starter, syllabus
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs, lab_of
from tests.support import ROOT
from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.mutants import mutant

pytestmark = pytest.mark.thorough

WORK = ROOT / "build/courses" / os.environ.get("PYTEST_XDIST_WORKER", "main")
LABS = all_labs()
MAX_LINES, MAX_LINES_PER_LAB, HOURS = 3500, 900, (55, 80)


def course(lab_id: str, track: str, parts: str = "") -> Lab:
    return syllabus.chosen(lab_of(lab_id), syllabus.parse(track, parts))


def default_parts(lab_id: str, track: str) -> set[str]:
    return {part.id for part in course(lab_id, track).parts}


CHOICES = {f"{lab.id}-core": course(lab.id, "core") for lab in LABS}
CHOICES |= {
    f"{lab}-{each.track}-{''.join(each.parts).lower()}": syllabus.chosen(
        lab_of(lab), each
    )
    for recommended in course_file.recommended().values()
    for lab, each in recommended.labs.items()
    if each.parts and set(each.parts) != default_parts(lab, each.track)
}


def build_host(lab: Lab, texts: dict[str, str]) -> Path:
    """Builds a host from `texts`, using the reference solution for all other files.

    A lab's hosts share one folder, so that only the changed files are recompiled.
    """
    whole = lab_of(lab.id)
    workbench.require_built(whole)
    provided = {
        name: data.decode() for name, data in starter.provided_files(lab).items()
    }
    code, output = workbench.build_texts(whole, provided | texts, WORK / lab.id)
    assert code == 0, output
    assert not output, f"The build produced warnings:\n{output}"
    return WORK / lab.id


def is_shop_test(name: str) -> bool:
    """The shop's starter has no stubs, so its tests fail and report no todo."""
    return name.startswith(("Shop.", "RealShop."))


EVERY_CHOICE = CHOICES | {f"{lab.id}-full": lab for lab in LABS}


@pytest.mark.parametrize("name", EVERY_CHOICE)
def test_the_starter_scores_zero(name: str) -> None:
    lab = EVERY_CHOICE[name]
    given = {file: starter.starter_of(lab, file) for file in lab.files}
    out = build_host(lab, given)
    results = workbench.judge(lab_of(lab.id), out, [test.name for test in lab.tests])
    earned = sorted(test for test, r in results.items() if r.verdict == "passed")
    assert not earned, (
        "The starter passes the following tests. If they do not exercise any code "
        "that students write, set core = 0 on the tests or core = false on their "
        "part in lab.toml: " + ", ".join(earned)
    )
    assert len(results) == len(lab.tests)
    crashed = [r for r in results.values() if r.kind != "expectation"]
    assert not crashed, crashed[0].message
    lines = map(json.loads, (out / "results.jsonl").read_text().splitlines())
    failed = [line["test"] for line in lines if "unimplemented" not in line]
    assert [test for test in failed if not is_shop_test(test)] == []


# The complete lab 2 has two programs, whose callbacks have the same names.
STARTERS = {name: lab for name, lab in CHOICES.items() if name.endswith("-core")} | {
    f"{lab.id}-all": lab for lab in LABS if is_thorough() or lab.id == "lab2"
}


@pytest.mark.parametrize("name", STARTERS)
def test_the_todo_list_names_functions_that_students_write(name: str) -> None:
    lab = STARTERS[name]
    given = {file: starter.starter_of(lab, file) for file in lab.files}
    out = build_host(lab, given)
    tests = ":".join(t.name for t in lab.of("public") if not is_shop_test(t.name))
    command = [str(workbench.judge_of(lab, "public")), f"--host={out}/host"]
    command += [f"--lab={lab_of(lab.id).path}", f"--gtest_filter={tests}", "--seed=1"]
    output = subprocess.run(
        [*command, f"--steps={out}/steps", "--shrink-s=0"],
        capture_output=True,
        text=True,
        check=False,
    ).stdout
    todos = re.findall(r"(?m)^  todo  (\w+) \((\w+\.c)\): \S", output)
    assert len(todos) == output.count("\n  todo  ") > 0, output
    for function, file in todos:
        body = re.search(rf"(?ms)^\w[^\n]*[ *]{function}\([^;]*?^{{.*?^}}", given[file])
        assert body and "DYN_ETODO" in body[0], f"{file} has no stub {function}"
    function, file = todos[0]
    assert re.search(rf"(Next:|then) {function} in {file}; \d+ tests? depend", output)

    # If the handout quotes the judge's first suggestion, the two must agree. If the
    # starter code fails a test, the handout must show the first such failure instead.
    beginning = handout.expand(lab).partition("{#first}")[2].partition("\n# ")[0]
    failures = re.findall(r"(?m)^  FAIL .* (\S+)$", output)
    if failures:
        assert re.findall(r"FAIL .* (\S+)", beginning)[:1] == failures[:1]
    else:
        assert re.findall(r"Next: (\w+)", beginning)[:1] in ([], [function])


@pytest.mark.parametrize("lab", LABS, ids=[lab.id for lab in LABS])
def test_points_of_the_core_course(lab: Lab) -> None:
    assert course(lab.id, "core").points == min(100, lab.points)


def test_the_core_track_fits_its_time_budget() -> None:
    sizes = {
        lab.id: sum(starter.effort(course(lab.id, "core")).values()) for lab in LABS
    }
    assert max(sizes.values()) <= MAX_LINES_PER_LAB, sizes
    total = sum(sizes.values())
    assert total <= MAX_LINES, sizes
    assert HOURS[0] <= total / reading.QUICK and total / reading.SLOW <= HOURS[1], total


# ---- Parts ----


@cache
def prerequisites(lab: Lab, part: str) -> frozenset[str]:
    """Returns a part together with its transitive prerequisites."""
    (after,) = [each.after for each in lab.parts if each.id == part]
    return frozenset({part}).union(*(prerequisites(lab, each) for each in after))


PARTS = [(lab, part.id) for lab in LABS for part in lab.parts]


@pytest.mark.parametrize("lab, part", PARTS, ids=[f"{lab.id}-{p}" for lab, p in PARTS])
def test_a_part_needs_only_its_declared_prerequisites(lab: Lab, part: str) -> None:
    """Checks that implementing only a part and its prerequisites earns all of the
    part's points. The hidden tests run only under `make test-more`, to save time."""
    written = prerequisites(lab, part)
    texts = {file: starter.partly_solved(lab, file, written) for file in lab.files}
    out = build_host(course(lab.id, "core"), texts)
    tests = lab.of(None if is_thorough() else "public", part)
    results = workbench.judge(lab, out, [test.name for test in tests])
    failed = [r for r in results.values() if r.verdict != "passed"]
    assert not failed, "\n".join(
        f"{r.test} needs more than {', '.join(sorted(written))}:\n{r.message}"
        for r in failed
    )


CORE_PARTS = [(lab, part.id) for lab in LABS for part in lab.parts if part.core]


@pytest.mark.parametrize(
    "lab, part", CORE_PARTS, ids=[f"{lab.id}-{p}" for lab, p in CORE_PARTS]
)
def test_provided_code_earns_no_points_in_a_later_part(lab: Lab, part: str) -> None:
    """Checks that a student on the core track earns none of a part's points by solving
    only its prerequisites. The untouched starter cannot show this, because provided
    code often fails until the student has written the functions that it calls."""
    if prerequisites(lab, part) == {part}:
        return  # test_the_starter_scores_zero covers this part
    alone = course(lab.id, "core", part)
    given = {file: starter.starter_of(alone, file) for file in alone.files}
    out = build_host(alone, given)
    results = workbench.judge(lab, out, [test.name for test in alone.tests])
    assert sorted(test for test, r in results.items() if r.verdict == "passed") == []


# ---- Mutants ----


def written_text(lab: Lab, file: str) -> str:
    """Returns the code of a file that students must write."""
    return "".join(starter.to_write(lab, file).values())


def normalize_space(text: str) -> str:
    return re.sub(r"\s+", " ", text).strip()


# These mutants patch code of an earlier part, but are wrong only if the course has the
# part that is listed here.
MISTAKES_OF_LATER_PARTS = {
    "lab1-strategy2-is-strategy1": "B",
    "lab1-lookup-of-next-owner": "B",
    "lab1-lookup-without-partitions": "B",
    "lab2-register-forged-counter-raises-next-put": "C",
}


@pytest.mark.parametrize("name", CHOICES)
def test_mutants_lose_points(name: str) -> None:
    """Checks that every mutant of student-written code fails a test worth points.
    The core track does not grade mistakes that only robustness tests catch."""
    lab = CHOICES[name]
    texts = {file: normalize_space(written_text(lab, file)) for file in lab.files}
    missed, seen = [], 0
    for each in mutant.NAMES:
        if (part := MISTAKES_OF_LATER_PARTS.get(each)) and not lab.of(part=part):
            continue
        wrong = mutant.load(each)
        edits = wrong.edits
        if wrong.lab.id != lab.id or not all(
            normalize_space(edit["find"]) in texts.get(edit["file"], "")
            for edit in edits
        ):
            continue
        tests = [wrong.lab.by_name[test] for test in wrong.caught_by]
        if lab.track == "core" and tests and all(test.robustness for test in tests):
            continue
        seen += 1
        if not wrong.refused and not set(wrong.caught_by) & set(lab.by_name):
            missed.append(wrong.name)
    assert seen, "No mutant changes the code that students write."
    assert not missed, (
        "No test that is worth points catches these mutants: " + ", ".join(missed)
    )
