"""Correct and faulty submissions for the kit's real labs."""

from dataclasses import replace

from grader.common.options import Options
from grader.intake.find_submissions import find_submissions
from grader.platforms.registry import PLATFORMS
from grader.run import scheduler
from grader.run.plan import Plan
from grader.tests.support.real_backend import NeverBusyBackend
from labs.course import course_file
from labs.course.merged_source import whole
from labs.course.starter import starter_of
from tests.support import write_files
from tests.verdicts.workbench import SOLUTIONS

LABS = {lab.id: lab for lab in course_file.recommended()["six-weeks"].chosen_labs()}
DESIGNS = "lab1-tree", "lab2-list", "lab3-lists", "lab4-deep", "lab4-ordered"
DECISION = "    if (quorum->yes >= quorum->needed)"
TIE_BREAK = "    return (a.writer > b.writer) - (a.writer < b.writer);"
OVERFLOW = "volatile int largest = 2147483647; largest = largest + 1;\n"
# Each mistake is a file, a string in it, and its replacement.
MISTAKES = {
    "old-leak": ("ring.c", "    free(ring->members.items);", ""),
    "leak": ("quorum.c", "    free(quorum);", "(void)quorum;"),
    "undefined": ("quorum.c", DECISION, OVERFLOW + DECISION),
    "off-by-one": ("quorum.c", DECISION, DECISION.replace(">=", ">")),
    "no-tie-break": ("register.c", TIE_BREAK, "return 0;"),
}


def independent_files(lab):
    """Returns a correct solution that shares no file with the reference."""
    paths = (
        p for each in DESIGNS for p in (SOLUTIONS / "alternatives" / each).iterdir()
    )
    texts = {path.name: path.read_text() for path in paths if path.suffix == ".c"}
    return {name: texts[name] for name in lab.sources if name not in lab.given}


def grade(folder, lab, texts, total_s=None):
    write_files(folder / "in/ada", {n: text.encode() for n, text in texts.items()})
    lab = replace(lab, limits=replace(lab.limits, shrink_s=0))
    options = Options(seed="0x0000000000000001", total_s=total_s)
    out = folder / f"out{total_s}"
    plan = Plan(lab, folder / "in", out, options, backend=NeverBusyBackend())
    result = scheduler.grade(
        plan, find_submissions(folder / "in", PLATFORMS).sources
    ).results["ada"]
    assert result.counts and result.build and result.build.status == "ok", result
    return result


def without_real_clusters(lab):
    """A flawed store may or may not fail a test on real processes."""
    tests = (test for test in lab.tests if not test.name.startswith("Real"))
    return lab.with_tests(tests).with_divided_points()


def broken(file, function, statement):
    """Returns a reference file in which a function starts with `statement`."""
    text = whole(file)
    body = text.index("\n{", text.index(f"\nint {function}(")) + 2
    return (text[:body] + statement + text[body:]).encode()


def files_with(lab, mistakes):
    """A mistake is a key of MISTAKES, or the name of a file that is left unwritten."""
    texts = {name: whole(name) for name in lab.sources if name not in lab.given}
    for mistake in mistakes:
        if mistake in texts:
            texts[mistake] = starter_of(lab, mistake)
            continue
        name, old, new = MISTAKES[mistake]
        assert old in texts[name], mistake
        texts[name] = texts[name].replace(old, new)
    return {name: text.encode() for name, text in texts.items()}
