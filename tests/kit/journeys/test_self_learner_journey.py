"""Follows a self-learner from `make start` to a running export.

The learner types only the commands that the kit prints. The code comes from the
alternative solutions, so that the journey does not depend on the reference's design.
Only `make test-more` compiles the C++ files again.
"""

import re
import shutil

from handouts.tests.course_packages import THOROUGH
from handouts.tests.test_class_folder import LABS
from handouts.tests.test_export import assert_serves
from tests.kit.journeys.clone import Shell, clean_clone, compiler_cache
from tests.support import ROOT

SOLUTIONS = ROOT / "tests/solutions"
# These folders are searched in order, and the first match wins.
ALTERNATIVES = "lab1-tree lab2-list lab3-lists lab4-deep lab4-ordered lab5-sparse"
SOURCES = [SOLUTIONS / "alternatives" / name for name in ALTERNATIVES.split()]
SOURCES += [ROOT / "solution"]


def commands_in(text):
    return re.findall(r"(?m)^ +((?:make|cd) .*)", text)


def do_the_work(learner, target):
    """Writes the files that a student would write before running this target."""
    starter = learner.folder / "starter"
    kind, _, lab = target.partition("-")
    if kind == "warmup":
        shutil.copytree(ROOT / "solution/warmup", starter / "warmup")
    elif kind == "puzzles":
        shutil.copytree(SOLUTIONS / "puzzles", starter / "puzzles", dirs_exist_ok=True)
    elif kind == "test":
        for name in LABS[lab].files:
            shutil.copy(next(d / name for d in SOURCES if (d / name).exists()), starter)


def test_a_self_learner(tmp_path):
    learner = Shell(tmp_path, clean_clone(tmp_path / "kit"))
    if not THOROUGH:
        learner.path = f"{compiler_cache(tmp_path / 'cache')}:{learner.path}"
    change_folder, command = commands_in(learner("make start"))
    learner(change_folder)
    assert "Next:" in learner(command, status=2)

    typed = []
    while not command.startswith("make export"):
        assert command not in typed, "the Next: lines form a loop"
        typed.append(command)
        target = command.split()[1]
        do_the_work(learner, target)
        output = learner(command)
        if lab := LABS.get(target.removeprefix("test-")):
            assert f"{len(lab.tests)} passed, 0 failed" in output  # with hidden tests
        (command,) = commands_in(output[output.rindex("Next:") :])
    learner("make shop DAY=crashes SEED=5")  # the export must not publish this run
    assert "Warning" not in learner(command)

    assert {*(f"make test-{lab}" for lab in LABS), "make shop"} <= set(typed)
    export = tmp_path / "my-dynamo"
    for name in ("ring.c", "dvv.c", "antientropy.c"):
        assert (export / "src" / name).is_file()
    assert (export / "scorecard.svg").is_file()
    readme = (export / "README.md").read_text()
    assert "(the full day with seed 1, simulated) **meets the goal**" in readme
    assert_serves(export)
    shutil.rmtree(tmp_path / "kit")
