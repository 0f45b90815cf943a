"""Simulates a self-learner who exports the store first, and does the side trips later.

The learner types only the commands that the kit prints. The code comes from the
alternative solutions, so that the journey does not depend on the reference's design.
After `make start`, the test reuses the kit and judge objects that the repository has
built. Only `make test-more` recompiles them, and takes the side trips of labs 2 to 5.
"""

import re
import shutil

import pytest

from handouts.build import self_study_labs
from handouts.tests.exported_store import assert_serves
from handouts.tests.package_commands import fewer_trials
from handouts.tests.sessions import free_ports
from labs.course.short_path import side_trips
from labs.course.starter import partly_solved, to_write
from tests.builds import ccache_variables, copy_objects
from tests.kit.journeys.clone import Shell, clean_clone
from tests.support import ROOT
from tests.thorough import is_thorough

pytestmark = pytest.mark.thorough

LABS = {lab.id: lab for lab in self_study_labs()}
SOLUTIONS = ROOT / "tests/solutions"
# These folders are searched in order, and the first match wins.
ALTERNATIVES = "lab1-tree lab2-list lab3-lists lab4-deep lab4-ordered lab5-sparse"
SOURCES = [SOLUTIONS / "alternatives" / name for name in ALTERNATIVES.split()]
SOURCES += [ROOT / "solution"]


def commands_in(text):
    return re.findall(r"(?m)^ +((?:make|cd) .*)", text)


def solve(learner, lab, skipped=()):
    parts = {part.id for part in lab.parts if part not in skipped}
    for name in lab.files:
        path = learner.folder / "starter" / name
        if to_write(lab, name).keys() <= parts:
            shutil.copy(next(d / name for d in SOURCES if (d / name).exists()), path)
        elif to_write(lab, name).keys() & parts:
            path.write_text(partly_solved(lab, name, parts))
        if name == "siblings.c" and skipped:  # the handout says not to truncate yet
            text = re.sub(r"vclock_truncate\([^()]*\)", "DYN_OK", path.read_text())
            path.write_text(text)


def do_the_work(learner, target):
    """Writes the files that a student would write before running this target."""
    starter = learner.folder / "starter"
    kind, _, lab = target.partition("-")
    if kind == "warmup":
        shutil.copytree(ROOT / "solution/warmup", starter / "warmup")
    elif kind == "puzzles":
        shutil.copytree(SOLUTIONS / "puzzles", starter / "puzzles", dirs_exist_ok=True)
    elif kind == "test":
        solve(learner, LABS[lab], side_trips(LABS[lab]))


def follow(learner, output):
    """Follows the Next: lines to the end, and returns all of their commands."""
    typed = []
    while commands := commands_in(output[output.rindex("Next:") :]):
        for command in commands:
            assert command not in typed, "the Next: lines form a loop"
            typed.append(command)
            target = command.split()[1]
            if target == "cluster":
                script = "printf 'put tea green\\nget tea\\nquit\\n'"
                session = learner(f"{script} | {command} PORT={free_ports(5)}")
                assert "\ngreen" in session and "error" not in session
            elif target == "figures-lab1" and not is_thorough():
                output = learner(f"{command} {fewer_trials(learner.home)}")
            else:
                do_the_work(learner, target)
                output = learner(command)
    assert "you have finished the course" in output
    return typed


def test_a_self_learner(tmp_path):
    variables = {} if is_thorough() else ccache_variables()
    learner = Shell(tmp_path, clean_clone(tmp_path / "kit"), **variables)
    change_folder, command, first_evening = commands_in(learner("make start"))
    learner(change_folder)
    if not is_thorough():
        copy_objects(learner.folder, judges=True)
    assert "make figures-lab5" in learner(first_evening)
    assert "(handouts/lab1.html#positions)" in learner(command, status=2)

    typed = follow(learner, f"Next:\n  {command}")
    ending = (learner.folder / "build/figures/lab5/bought/index.html").read_text()
    assert "You have finished" in ending
    (export_command,) = re.findall(r"<code>(make export .*?)</code>", ending)
    assert "Open build/figures/lab4/gossip/" in learner("make figures-lab4 ONLY=gossip")
    learner("make measure-lab5" if is_thorough() else "make measure-lab5 SECONDS=1")
    measured = (learner.folder / "build/measure/lab5/index.html").read_text()
    assert "built from your own" in measured and "Table 2: ratio" in measured
    assert "provided histogram.c, load.c, client.c, hedge.c." in measured
    for name in ("ring.c", "vclock.c"):  # their optional functions are still stubs
        assert "DYN_ETODO" in (learner.folder / "starter" / name).read_text()
    assert {f"make cluster LAB=lab{n}" for n in range(1, 5)} <= set(typed)
    assert not [command for command in typed if "PART=" in command]
    learner("make shop DAY=crashes SEED=5")  # the export must not publish this run
    output = learner(export_command)
    assert "Warning" not in output
    # The alternative coordinator is for lab 3 only. No stub may cause a replacement.
    assert re.findall(r"reference version of (\S+):", output) == ["coordinator.c"]
    assert {*(f"make test-{lab}" for lab in LABS), "make shop"} <= set(typed)
    assert "Next: ring_shares" in learner("make test-lab1 PART=metrics", status=2)

    revisited = list(LABS.values()) if is_thorough() else [LABS["lab1"]]
    for lab in filter(side_trips, revisited):
        solve(learner, lab)
        output = learner(f"make test-{lab.id}")
        assert f"{len(lab.tests)} passed, 0 failed" in output  # with hidden tests
        typed += follow(learner, output)
    assert {f"make figures-{lab.id}" for lab in revisited} <= set(typed)

    export = tmp_path / "my-dynamo"
    for name in ("ring.c", "dvv.c", "antientropy.c"):
        assert (export / "src" / name).is_file()
    assert (export / "scorecard.svg").is_file()
    readme = (export / "README.md").read_text()
    assert "(the full day with seed 1, simulated) **meets the goal**" in readme
    assert "views of a cart that lacked" in readme
    # solve() takes the files that have side trips from the reference.
    assert "I took most or all of `ring.c`, `vclock.c` from" in readme
    assert_serves(export)

    # An unfinished handler must not be mistaken for a stub in an optional part.
    stubs = (learner.folder / "labs/starter/coordinator").read_text()
    stubs = stubs.replace("return DYN_ETODO", "return DYN_OK")
    (learner.folder / "starter/coordinator.c").write_text(stubs)
    assert "Next: on_request" in learner("make test-lab3 'T=Get.*'", status=2)
    shutil.rmtree(tmp_path / "kit")
