"""Checks that a mutant with full marks in its own lab does no harm in later ones.

Some mutants survive because a course omits some tests. Running every later lab's tests
against each of these mutants would take hours, so they are combined into a few
solutions, and any solution that fails is bisected.
"""

import subprocess
import tempfile
from collections import defaultdict
from pathlib import Path

import pytest

from labs.course.errors import UserError
from labs.course.lab import ROOT
from labs.course.lab_loader import all_labs, lab_of
from labs.course.mutant_edits import apply_edit
from labs.course.starter import to_write
from labs.course.syllabus import chosen, parse
from labs.course.toml_reader import read_toml
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import MUTANTS, NO_ASSERTIONS

COURSES = sorted((ROOT / "labs/course/recommended").glob("*.toml"))
WORK = workbench.WORK / "later-labs"
SOURCE = WORK / "source"
EXPORT = "export"  # includes a full sales day

pytestmark = [pytest.mark.thorough, pytest.mark.xdist_group("later-labs")]
passed = defaultdict(set)  # the tests that each mutant has passed, in any course


def labs_of(course):
    return [
        chosen(lab_of(name), parse(each["track"], each["parts"], lab_of(name)))
        for name, each in read_toml(course).items()
    ]


def candidates(labs):
    """Returns the mutants of students' own code that a later lab or the store uses,
    unless one of the course's tests is known to catch them."""
    used = {*lab_of("lab4").sources, *lab_of("lab5").needs}
    return [
        mutant
        for lab in labs
        for mutant in MUTANTS.values()
        if mutant.name.startswith(f"{lab.id}-")
        and not mutant.refused
        and lab.by_name.keys().isdisjoint(mutant.caught_by)
        and any(
            edit["file"] in used.intersection(lab.files)
            and edit["find"] in "".join(to_write(lab, edit["file"]).values())
            for edit in mutant.edits
        )
        and all(edit["file"] in lab.files for edit in mutant.edits)
    ]


def combined(mutants):
    """Returns all files of a solution. Raises UserError if two edits overlap."""
    texts = {
        name: NO_ASSERTIONS + workbench.reference_text(name)
        for lab in all_labs()
        for name in lab.files
    }
    for mutant in mutants:
        for edit in mutant.edits:
            name = edit["file"]
            texts[name] = apply_edit(mutant.origin, edit, texts[name], name)
    return texts


def is_compatible(group, mutant):
    try:
        texts = combined([*group, mutant])
    except UserError:
        return False
    command = "gcc -fsyntax-only -Werror=implicit -Ilabs/include -xc -".split()
    return not any(
        subprocess.run(
            command, cwd=ROOT, input=texts[edit["file"]].encode(), capture_output=True
        ).returncode
        for edit in mutant.edits
    )


def grouped(mutants):
    groups = []
    for mutant in mutants:
        group = next((each for each in groups if is_compatible(each, mutant)), [])
        if not group:
            groups.append(group)
        group.append(mutant)
    return groups


def export_works():
    with tempfile.TemporaryDirectory() as parent:
        folder = Path(parent, "store")
        process = subprocess.run(
            ["make", "export", f"SRC={SOURCE.relative_to(ROOT)}", f"DIR={folder}"],
            cwd=ROOT,
            capture_output=True,
            text=True,
        )
        print(process.stdout, process.stderr)
        return (
            "Your store is ready" in process.stdout
            and "meets the goal" in (folder / "README.md").read_text()
        )


def failures(mutants, stage, tests):
    """Returns the tests that the combined mutants fail in a lab or in the export."""
    SOURCE.mkdir(parents=True, exist_ok=True)
    for name, text in combined(mutants).items():
        (SOURCE / name).write_text(text)
    if stage == EXPORT:
        return [] if export_works() else tests
    status, output = workbench.build(lab_of(stage), SOURCE, WORK / stage)
    assert status == 0, output
    results = workbench.judge(lab_of(stage), WORK / stage, tests, shrink_s=0)
    return [name for name, result in results.items() if result.verdict != "passed"]


def bisect(mutants, stage, test):
    """Returns the first mutant that makes the test fail."""
    good, bad = 0, len(mutants)
    while bad - good > 1:
        middle = (good + bad) // 2
        if failures(mutants[:middle], stage, [test]):
            bad = middle
        else:
            good = middle
    return mutants[good]


def harmful(mutants, labs):
    """Yields (mutant, stage, test) for each mutant that fails only in a later stage."""
    stages = {lab.id: list(lab.by_name) for lab in labs} | {EXPORT: [EXPORT]}
    survivors = list(mutants)
    for stage, tests in stages.items():
        keys = {(stage, test) for test in tests}
        groups = grouped(
            mutant
            for mutant in survivors
            if not keys <= passed[mutant.name]
            and (stage == EXPORT or mutant.edits[0]["file"] in lab_of(stage).sources)
        )
        for group in groups:
            print(f"{stage}: testing {len(group)} mutants together")
            known = set.intersection(*(passed[mutant.name] for mutant in group))
            failed = [test for test in tests if (stage, test) not in known]
            while group and (failed := failures(group, stage, failed)):
                suspect = bisect(group, stage, failed[0])
                group.remove(suspect)
                if group and not failures([suspect], stage, failed[:1]):
                    groups.append([suspect])  # it fails only in this combination
                    continue
                print(f"{suspect.name} fails {failed[0]} in {stage}")
                survivors.remove(suspect)
                if suspect.lab.id != stage:
                    yield suspect.name, stage, failed[0]
            for mutant in group:
                passed[mutant.name] |= keys
    print(f"{len(survivors)} of {len(mutants)} candidates pass everything")


@pytest.mark.thorough(only=True)
@pytest.mark.parametrize("course", COURSES, ids=lambda path: path.stem)
def test_mutants_with_full_marks_are_harmless_later(course):
    labs = labs_of(course)
    assert list(harmful(candidates(labs), labs)) == []


def test_the_check_finds_a_mutant_that_breaks_a_later_lab():
    lab = lab_of("lab2")
    later = lab.with_tests(lab.of("public", "B")[:1])
    mutants = [MUTANTS["lab1-decode-leaks"], MUTANTS["lab1-close-leaks"]]
    assert next(harmful(mutants, [later]))[:2] == ("lab1-close-leaks", "lab2")
