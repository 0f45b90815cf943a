"""Follows the `Next:` line through a student's folder, without building anything."""

import os
import re
import subprocess
from pathlib import Path

import pytest

from handouts.build import self_study_labs
from handouts.tools import directives, package
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import all_labs, lab_of
from labs.course.syllabus import Syllabus, chosen

LABS = [chosen(lab, Syllabus("core")) for lab in all_labs()[:5]]
EXPORT = "export DIR=~/my-dynamo"


class Folder:
    """A student's folder with the labs' real description files, and placeholders for
    all other files."""

    def __init__(self, home: Path, labs: list[Lab]) -> None:
        self.home = home
        self.output = ""
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(home)}
        for lab in labs:
            for name in package.selected(lab):
                if lab.slug in name:
                    self.write(name)
            for name, data in package.description(lab).items():
                self.write(name, data.decode())
            self.write(f"labs/{lab.slug}/checksums", f"0  labs/starter/{lab.id}\n")
            self.write(f"labs/starter/{lab.id}", "/* new comment */ int stub;")
            self.write(f"starter/{lab.id}.c", "/* old\n * comment */\nint stub;")

    def write(self, name: str, text: str = "") -> None:
        (self.home / name).parent.mkdir(parents=True, exist_ok=True)
        (self.home / name).write_text(text)

    def pass_labs(self, *numbers: int) -> None:
        for number in numbers:
            self.write(f"build/finished/lab{number}-test")

    def after(
        self, step: str, lab: str, status: int = 0, day: str = "", part: str = ""
    ) -> list[str]:
        """Returns the make commands that are suggested after a step."""
        script = ROOT / "labs/framework/scripts/next-step.sh"
        run = subprocess.run(
            ["sh", script, step, lab, str(status), "build", "starter", "starter"],
            cwd=self.home,
            env=self.environment | {"DAY": day, "PART": part},
            capture_output=True,
            text=True,
        )
        assert (run.returncode, run.stderr) == (status, "")
        follows_the_judge = run.stdout.startswith("      but first, ")
        assert run.stdout.count("Next: ") + follows_the_judge == bool(run.stdout)
        self.output += run.stdout
        return re.findall(r"(?m)^ +make (.*)", run.stdout)

    def follow(self, lab: str) -> str:
        """Returns the targets that lead to the export or to the end of self-study, if
        each of them succeeds."""
        step, targets = "progress", list[str]()
        while (commands := self.after(step, lab)) and commands[-1] != EXPORT:
            target, _, option = commands[-1].partition(" ")
            targets.append(target)
            assert len(targets) < 40
            step = target.split("-")[0]
            if option.startswith(("DAY=", "ONLY=")):
                step = option.partition("=")[2]
            lab = [*re.findall(r"lab\d", commands[-1]), lab][0]
            lab = "lab5" if target == "shop" else lab
        return " ".join(targets)


@pytest.fixture
def folder(tmp_path: Path) -> Folder:
    (tmp_path / ".self-study").touch()
    return Folder(tmp_path, LABS)


@pytest.fixture
def self_study(tmp_path: Path) -> Folder:
    """Unlike `folder`, this one has side trips."""
    (tmp_path / ".self-study").touch()
    return Folder(tmp_path, self_study_labs())


def test_a_missed_sales_day_leads_back_to_the_shop(folder: Folder) -> None:
    folder.pass_labs(1, 2, 3, 4)
    folder.follow("lab5")
    assert folder.after("missed", "lab5") == folder.after("other", "lab5") == ["shop"]
    assert folder.after("shop", "lab5") == []


def test_only_the_starters_stalls_day_leads_on_to_the_figures(folder: Folder) -> None:
    for name in ("labs/starter/shop", "starter/shop.c"):
        folder.write(name, "int starter;")
    assert folder.after("missed", "lab5", day="crashes") == ["shop DAY=crashes"]
    assert folder.after("missed", "lab5", day="stalls") == ["figures-lab5"]
    folder.write("starter/shop.c", "int work;")
    assert folder.after("missed", "lab5", day="stalls") == ["shop DAY=stalls"]


def test_each_closing_command_is_suggested_until_it_has_run(self_study: Folder) -> None:
    self_study.pass_labs(1, 2, 3, 4, 5)
    assert self_study.after("bought", "lab5", 1) == ["shop"]
    assert self_study.after("shop", "lab5") == ["figures-lab5 ONLY=bought"]
    assert "finished" not in self_study.output
    assert self_study.after("bought", "lab5") == self_study.after("shop", "lab5") == []
    assert self_study.output.endswith("build/figures/lab5/bought/index.html\n")


def test_the_first_evening_leads_to_lab_1_and_back(self_study: Folder) -> None:
    assert self_study.follow("lab5") == (
        "shop figures-lab5 test-lab5 shop figures-lab5 "
        "test-lab1 warmup-lab2 test-lab2 test-lab3 test-lab4 shop figures-lab5"
    )
    assert self_study.output.count("the same shop on your own store") == 1
    assert self_study.output.count("finished the course") == 1


def test_a_tuned_shop_plays_its_day_again_after_the_tests(self_study: Folder) -> None:
    self_study.follow("lab5")
    self_study.write("starter/shop.c", "int tuned;")
    for step in ("test", "shop"):
        os.utime(self_study.home / f"build/finished/lab5-{step}", (0, 0))
    assert self_study.after("shop", "lab5")[0].startswith("test-lab5")
    assert self_study.after("test", "lab5") == ["shop"]
    assert self_study.after("shop", "lab5") == []


def test_a_learner_who_started_at_lab_3_is_sent_to_the_skipped_labs(
    self_study: Folder,
) -> None:
    assert self_study.follow("lab3") == (
        "test-lab3 test-lab4 shop figures-lab5 test-lab5 shop figures-lab5 "
        "test-lab1 warmup-lab2 test-lab2 shop figures-lab5"
    )


@pytest.mark.parametrize("part", ["shop", "I", "Shop"])
@pytest.mark.parametrize("steps", [("part", "shop"), ("shop", "part")])
def test_neither_the_shops_tests_nor_its_day_are_repeated(
    self_study: Folder, steps: tuple[str, str], part: str
) -> None:
    self_study.write("starter/lab5.c", "int work;")
    self_study.after(steps[0], "lab5", part=part)
    assert self_study.after(steps[1], "lab5", part=part) == ["figures-lab5 ONLY=bought"]


@pytest.mark.parametrize(
    ("lab", "part", "status"),
    [("lab5", "histogram", 0), ("lab5", "shop", 1), ("lab2", "register", 0)],
)
def test_another_selection_does_not_finish_a_lab(
    self_study: Folder, lab: str, part: str, status: int
) -> None:
    self_study.after("part", lab, status, part=part)
    assert not (self_study.home / f"build/finished/{lab}-test").exists()


def test_an_edited_shop_must_pass_its_tests_again(folder: Folder) -> None:
    folder.pass_labs(1, 2, 3, 4)
    folder.follow("lab5")
    folder.write("starter/shop.c", "int edited;")
    os.utime(folder.home / "build/finished/lab5-test", (0, 0))
    folder.output = ""
    assert folder.after("shop", "lab5")[0].startswith("test-lab5")
    assert "finished" not in folder.output


def test_a_self_learner_reaches_the_end(folder: Folder) -> None:
    folder.write("handouts/lab5-answers.html")
    folder.write("labs/lab5-tail/answers.md.in")
    assert folder.follow("lab1") == (
        "test-lab1 figures-lab1 warmup-lab2 test-lab2 figures-lab2 puzzles "
        "test-lab3 figures-lab3 puzzles test-lab4 figures-lab4 puzzles "
        "shop figures-lab5 test-lab5 figures-lab5 measure-lab5 shop figures-lab5"
    )
    assert folder.output.count("labs/solution/") == len(LABS) - 1
    assert "lab5-answers.html" in folder.output
    assert not re.search("points|submit|grad", folder.output)
    assert folder.output.count("you have finished the course") == 1


def test_a_class_gets_only_the_steps_that_it_has(tmp_path: Path) -> None:
    without_shop = chosen(lab_of("lab5"), Syllabus("core", ("A",)))
    folder = Folder(tmp_path, [LABS[0], without_shop])
    assert folder.follow("lab1") == (
        "test-lab1 figures-lab1 handin test-lab5 figures-lab5 measure-lab5 handin"
    )
    assert "solution" not in folder.output
    folder.write("my-dynamo/README.md")
    assert folder.after("handin", "lab5") == [f"{EXPORT}-2"]
    folder.environment["DYNAMO_CONTAINER"] = "1"
    assert folder.after("handin", "lab5") == ["export DIR=my-dynamo-2"]


@pytest.mark.parametrize(
    ("passed", "commands"),
    [
        ("A", ["test-lab1 PART=partitions"]),
        ("BC", ["test-lab1 PART=tokens"]),
        ("ABC", ["cluster LAB=lab1", "test-lab1", "figures-lab1"]),
    ],
)
def test_a_passing_part_leads_to_the_first_unfinished_one(
    folder: Folder, passed: str, commands: list[str]
) -> None:
    folder.write("starter/lab1.c", "int work;")
    lines = [f"{t.name} passed 1\n" for t in LABS[0].tests if t.part in passed]
    folder.write("build/failures/last-run", "".join(lines))
    assert folder.after("selection", "lab1") == commands


def test_untested_code_is_not_called_unfinished(folder: Folder) -> None:
    for lab in ("lab1", "lab2"):
        folder.write(f"starter/{lab}.c", "int work;")
    folder.after("selection", "lab1")
    assert folder.output.startswith("Next: test the tokens part, and finish it if")
    folder.after("test", "lab1")
    assert folder.after("figures", "lab1") == ["test-lab2"]
    assert "continue" not in folder.output
    folder.after("progress", "lab2", 1)
    assert "continue with lab2" in folder.output


def test_a_comment_counts_as_starting_a_lab(folder: Folder) -> None:
    folder.write("labs/starter/lab2", "#include <a.h>\n")
    folder.write("starter/lab2.c", "/* old */\r\n#include <a.h>\r\n")
    assert folder.after("progress", "lab2") == ["warmup-lab2"]
    folder.write("starter/lab2.c", "#include <a.h>\n/* my plan */\n")
    assert folder.after("progress", "lab2") == ["test-lab2"]


def test_a_failure_leads_back_to_the_tests(folder: Folder) -> None:
    folder.after("test", "lab1")
    assert folder.after("selection", "lab1", 1) == []  # the judge names the test
    assert folder.after("figures", "lab1") == ["test-lab1"]
    assert folder.after("test", "lab1") == ["figures-lab1"]
    assert folder.after("warmup", "lab2", 1) == ["warmup-lab2"]


def test_puzzles_are_suggested_by_level_and_can_be_skipped(folder: Folder) -> None:
    for name, level in ("a", 3), ("b", 2), ("c", 1):
        folder.write(f"labs/lab2-quorum/puzzles/{name}.toml", f"level = {level}\n")
    folder.write("starter/puzzles/c.scenario")
    folder.after("test", "lab2")
    folder.after("figures", "lab2")
    rest = ["puzzles LAB=lab2", "test-lab3"]
    assert folder.after("puzzles", "lab2") == ["step PUZZLE=b", *rest]
    assert folder.after("puzzles", "lab2", 1) == rest


def test_the_short_path_never_leads_to_a_side_trip(self_study: Folder) -> None:
    assert self_study.follow("lab1") == (
        "test-lab1 warmup-lab2 test-lab2 test-lab3 test-lab4 "
        "shop figures-lab5 test-lab5 shop figures-lab5"
    )
    assert "PART=" not in self_study.output


def test_each_step_leads_to_the_next_one(tmp_path: Path) -> None:
    lab = self_study_labs()[2]  # has an optional part between two required parts
    folder, passed = Folder(tmp_path, [lab]), ""
    folder.write("starter/lab3.c", "int work;")
    for step in directives.steps_of(lab):
        folder.write("build/failures/last-run", passed)
        assert f"test-lab3 PART={step.part.name}" in folder.after("selection", "lab3")
        assert re.findall(r"lab3.html#(.*)", folder.output)[-1] == step.anchor
        passed += "".join(f"{name} passed 1\n" for name in step.tests)


@pytest.mark.parametrize("status", [0, 1], ids=["one-part", "all-parts"])
@pytest.mark.parametrize(
    ("lab", "expected"),
    [
        (self_study_labs()[2], {"forwarding": ["cluster", "race"]}),
        (
            self_study_labs()[3],
            {"delivery": ["stale"], "convergence": ["watch-join", "cluster"]},
        ),
        (
            chosen(lab_of("lab4"), Syllabus("core", ("A", "D"))),
            {"suspicion": ["stale"], "differences": ["watch-join"]},
        ),
    ],
    ids=["lab3", "lab4", "lab4-without-handoff"],
)
def test_a_section_without_tests_is_suggested_once_after_its_step(
    tmp_path: Path, lab: Lab, expected: dict[str, list[str]], status: int
) -> None:
    """When all parts are tested, the run keeps failing until the last step is done. In
    that case, the `Next:` line comes from the judge instead of next-step.sh."""
    folder, passed, found = Folder(tmp_path, [lab]), "", {}
    folder.write(f"starter/{lab.id}.c", "int work;")
    folder.write(f"handouts/{lab.id}.html", 'id="cluster"')
    steps = directives.steps_of(lab)
    for step in steps:
        passed += "".join(f"{name} passed 1\n" for name in step.tests)
        folder.write("build/failures/last-run", passed)
        folder.output = ""
        folder.after("selection", lab.id, status if step != steps[-1] else 0)
        links = re.findall(r"html#(\S+)", folder.output)
        if stops := [each for each in links if each not in {s.anchor for s in steps}]:
            assert links[0] == stops[0]
            found[step.anchor] = stops
    assert found == expected


@pytest.mark.parametrize(
    ("stored", "lab", "program", "name"),
    [
        ("ring", "lab1", "", "cluster"),
        ("ring", "lab2", "", "cluster-lab2"),
        ("register", "lab2", "ping", "cluster-warmup"),
        ("dvv", "lab5", "", "cluster-lab5"),
        ("dvv", "lab5", "dvv", "cluster"),
    ],
)
def test_a_cluster_uses_only_its_own_labs_data(folder, stored, lab, program, name):
    folder.write("build/cluster/cluster.json", f'{{"n":1,"program":"{stored}"}}')
    command = ["sh", ROOT / "labs/framework/scripts/data-folder.sh", lab, program]
    assert (
        subprocess.check_output(command, cwd=folder.home, text=True)
        == f"build/{name}\n"
    )
