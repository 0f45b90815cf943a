"""Tests `make help`, which lists the common targets by default and all with ALL=1."""

import os
import re
from pathlib import Path

from labs.course.lab_loader import all_labs
from tests.support import ROOT, git, make


def help_of(*options: str) -> dict[str, list[str]]:
    """Runs `make help` and returns the targets listed under each heading."""
    output = make(ROOT, "-s", "help", *options)
    found: dict[str, list[str]] = {}
    for line in output.splitlines():
        assert len(line) <= 100, line
        if re.match(r"[A-Z]", line):
            heading = line.partition(":")[0]
            found[heading] = []
        elif target := re.match(r"  make (\S+)", line):
            found[heading].append(target[1])
    return found


def test_default_groups_are_labs_course_and_store() -> None:
    groups = help_of()
    assert list(groups) == ["Labs", "Course", "The store"]
    assert "test-lab1" in groups["Labs"]
    assert sorted(groups["Course"]) == [
        "checkoffs",
        "effort",
        "grade",
        "handout",
        "init",
        "leaderboard",
        "new-lab",
        "regrade",
    ]


def test_all_lists_every_documented_target() -> None:
    listed = [target for group in help_of("ALL=1").values() for target in group]
    makefiles = git(ROOT, "ls-files", "Makefile", "*.mk", ":!*/student.mk").split()
    text = "\n".join((ROOT / name).read_text("utf-8") for name in makefiles)
    documented = re.findall(r"(?m)^(?:\$\(\w+:%=)?([a-z][\w%-]*)\)?:.* ## ", text)
    patterns = [re.sub(r"lab\d$", "%", target) for target in listed]
    assert "stress-%" in documented
    assert len(documented) > 20
    assert set(documented) <= {*listed, *patterns}
    assert len(listed) == len(set(listed))


def test_ready_builds_every_program_of_a_documented_target(tmp_path: Path) -> None:
    """Otherwise CI would not notice when such a program stops compiling."""
    build = os.path.relpath(tmp_path, ROOT)

    def products(*goals: str) -> set[str]:
        plan = make(ROOT, "-n", "--debug=basic", f"B={build}", *goals)
        return set(re.findall(rf"Must remake target '{build}/(?!deps-)(.+)'", plan))

    goals = set()
    for entry in make(ROOT, "-s", "help", "ALL=1").split("\n  make ")[1:]:
        target = entry.split()[0]
        # An entry stands for the labs that it lists, or for all if it is for lab 1.
        labs = re.findall(r"[(\s](lab\d)[,)]", entry)
        if target.endswith("lab1") and not labs:
            labs = [lab.id for lab in all_labs()]
        goals |= {target, *(re.sub(r"lab\d", lab, target) for lab in labs)}
    # With one of these three goals, the Makefile does not load the labs.
    needed = products(*goals - {"clean", "install", "uninstall"}, "DIR=unused")
    assert "judge/lab4-stress" in needed
    assert not needed - products("ready")


def test_first_grading_prints_its_duration_notice_once(tmp_path: Path) -> None:
    empty = f"B={os.path.relpath(tmp_path, ROOT)}"
    output = make(ROOT, "-n", "grade", empty)
    assert output.count("Grading example submissions.") == 1
