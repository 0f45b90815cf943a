"""Saves runs in the debugger, and follows the advice that the page gives."""

import re
import shlex
import shutil

import pytest
from selenium.webdriver import Chrome

from handouts.tests.solved_package import make
from tests.kit.step.driver import Page, Unpack, serving
from tests.kit.step.student_edits import editing
from tests.verdicts.mutants import mutant
from tests.verdicts.workbench import SEED


def suggested(page: Page, target: str) -> list[str]:
    """Returns the arguments of the make command that the notice suggests."""
    found = re.search(rf"  make ({target} .*)", page.text("#notice"))
    assert found, page.text("#notice")
    return shlex.split(found[1])


def test_the_suggested_commands_replay_a_saved_run(
    chromium: Chrome, package: Unpack
) -> None:
    home = package("lab3")
    copy = home / "Zoë's $copy"
    with editing(home, mutant.edited(mutant.load("lab3-dvv-put-drops-all"))):
        shutil.copytree(home / "starter", copy)
    with serving(home, "step", "PROGRAM=dvv", f"SRC={copy.name}", "MONITORS=0") as link:
        page = Page(chromium, link)
        page.press("p1fp1fg2fs\n")
        assert "fails until you fix the bug" in page.text("#notice")
        replay, reopen = suggested(page, "scenario"), suggested(page, "step")
    status, output = make(home, *replay)
    assert status != 0 and "FAILED: op 0" in output, output
    with serving(home, *reopen) as link:
        page = Page(chromium, link)
        assert page.text("#position").startswith("Step 0 of 6")

    path = copy / "scenarios/my-run.scenario"
    assert "# expect b " in path.read_text()
    path.write_text(path.read_text().replace("# expect b ", "expect a b "))
    assert "expected a b, but got b" in make(home, *replay)[1]
    shutil.copy(home / "starter/dvv.c", copy)
    status, output = make(home, *replay)
    assert status == 0, output


def test_a_write_that_vector_clocks_lose_does_not_fail_the_lab(
    chromium: Chrome, package: Unpack
) -> None:
    home = package("lab3")
    with serving(home, "step") as link:
        page = Page(chromium, link)
        page.press("p1p1f1fg2fs\n")
        assert "limitation of the protocol" in page.text(".limitation")
        assert "✖" not in page.text("#verdict, main")
        assert "make test-lab3, where this limitation" in page.text("#notice")
        assert make(home, *suggested(page, "scenario"))[0] == 0
    status, output = make(home, "test-lab3", f"SEED={SEED}", "CASE=1")
    assert status == 0 and "my-run.scenario (shows a limitation" in output, output


@pytest.mark.parametrize("lab, program", [("lab2", "ping"), ("lab5", "dvv")])
def test_a_run_that_no_test_includes_can_be_replayed(
    chromium: Chrome, package: Unpack, lab: str, program: str
) -> None:
    home = package(lab)
    with serving(home, "step", f"PROGRAM={program}") as link:
        page = Page(chromium, link)
        page.press("g1fs\n")
        assert "make test" not in page.text("#notice")
        status, output = make(home, *suggested(page, "scenario"))
    assert status == 0 and f"cluster program {program}" in output, output
