"""Takes a generated protocol lab from `make new-lab` to `make grade`, with the commands
of labs/authoring.md."""

import re
import shutil
from pathlib import Path

import pytest

from labs.course.lab_loader import all_labs
from tests.builds import ccache_variables, copy_objects
from tests.kit.journeys.clone import Shell, clean_clone, install_broken_cross_compiler
from tests.support import PYTHON, ROOT, git, write_files

pytestmark = [
    pytest.mark.thorough(only=True),
    pytest.mark.skipif(len(all_labs()) > 5, reason="lab 6 already exists"),
]


def documented(start: str) -> str:
    """Returns the first command on the page that begins with `start`."""
    page = (ROOT / "labs/authoring.md").read_text()
    command: str = re.findall(rf"(?m)^{re.escape(start)}.*", page)[0]
    return command.replace("/usr/bin/python3", PYTHON)


def write_lab(author: Shell) -> None:
    author(documented("make new-lab"))
    assert "7 passed, 0 failed" in author(documented("make test-lab6"))
    assert "0 passed" in author(documented("make test-lab6 SRC="), status=2)
    author(documented("make ready-basic"))
    author(documented("THOROUGH=1"))
    author("mkdir build/broken && cp solution/leases.c build/broken")
    author("sed -i 's/!is_duplicate/(!is_duplicate || true)/' build/broken/leases.c")
    measure = documented("make test-lab6 SRC=broken").replace(
        "=broken", "=build/broken"
    )
    assert "in random case" in author(measure, status=2)


def replay_a_broken_invariant(student: Shell, solution: Path) -> None:
    broken = solution.read_text().replace("= last_sequence}", "= 0}")
    (student.folder / "starter/leases.c").write_text(broken)
    test = "Leases.IsLinearizableWhileNodesCrash"
    student(f"make test-lab6 T={test}", status=2)
    (saved,) = student.folder.glob(f"build/hosts/*/failures/{test}.scenario")
    output = student(f"make scenario SCENARIO={saved}", status=2)
    assert "Broken rule: an origin gives each put" in output
    assert "Compiling the tests" not in output


def take_lab(student: Shell, solution: Path) -> Path:
    """Solves the lab in its package, and returns the archive to submit."""
    student("tar xf ~/fall/handout/dynamo-lab6.tar.gz && cd dynamo-lab6")
    assert "Next: on_open in leases.c" in student("make test-lab6", status=2)
    replay_a_broken_invariant(student, solution)
    shutil.copy(solution, student.folder / "starter")
    assert "make handin LAB=lab6" in student("make test-lab6")
    handout = (solution.parents[1] / "handouts/lab6.md").read_text()
    student(re.findall(r"make scenario .*", handout)[0])
    assert "all public tests pass" in student("make progress")
    assert "no puzzles" in student("make puzzles")
    assert "no check-offs" in student("make practice-lab6", status=2)
    assert "labs 1 to 4" in student("make export DIR=~/export", status=2)
    output = student("make handin")
    assert "Next: add your course's next lab" in output and "export" not in output
    return student.folder / "build/handin-lab6.tar.gz"


def test_a_protocol_lab_is_handed_out_and_graded(tmp_path: Path) -> None:
    kit = clean_clone(tmp_path / "kit")
    for command in ("init", "add -A", "commit -m Kit"):
        git(kit, *command.split())
    copy_objects(kit, judges=True)
    install_broken_cross_compiler(kit)
    author = Shell(tmp_path, kit, **ccache_variables())
    write_lab(author)

    author("make init DIR=~/fall")
    course = tmp_path / "fall/course.toml"
    course.write_text('name = "CS1"\nterm = "Fall"\n\n[lab6]\n')
    author(documented("make handout"))
    student = Shell(tmp_path, tmp_path, **ccache_variables())
    archive = take_lab(student, kit / "solution/leases.c")

    files = {
        f"ada/{archive.name}": archive.read_bytes(),
        "bob/leases.c": (kit / "starter/leases.c").read_bytes(),
    }
    write_files(tmp_path / "submissions", files)
    output = author(documented("make grade"))
    assert re.search(r"ada +100/100", output) and re.search(r"bob +0/100", output)
    status = git(kit, "status", "--porcelain").splitlines()
    assert status and all(line.startswith("??") for line in status)
