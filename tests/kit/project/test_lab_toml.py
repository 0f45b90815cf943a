"""Checks the validation of lab.toml, and the files generated from it for make."""

import os
import re
import shutil
import time
from collections.abc import Callable
from pathlib import Path

import pytest

from labs.course import lab_facts, lab_loader
from labs.course.errors import UserError
from labs.course.lab_loader import all_labs, invalid_labs, lab_of, load_lab
from labs.course.new_lab import lab_texts
from labs.course.syllabus import lab_toml
from tests.support import PYTHON, ROOT, make, minimal_environment, run

PATH = Path("labs/lab6-leases/lab.toml")
TEXT = lab_texts("leases", "protocol", 6)[PATH]
PROGRAM = '[[program]]\nname = "leases"'


def test_the_labs_of_this_kit_are_valid() -> None:
    """The other tests iterate over all_labs(), which would skip an invalid one."""
    assert invalid_labs() == {}


@pytest.mark.parametrize(
    "old, new, message",
    [
        ("needs =", "neads =", "the file has the unknown key 'neads'; use needs$"),
        ("[[program]]", "[[programs]]", "key 'programs'; use program$"),
        ("[[part]]", "[[stop]]\n[[part]]", "unknown key 'stop'"),
        (
            "hang_s",
            "hang_sec",
            r"\[limits\] has the unknown key 'hang_sec'; use hang_s$",
        ),
        (
            "repeats =",
            "rounds =",
            "key 'rounds'; use file, repeats, mistake, explored$",
        ),
        ("anchor =", "ancor =", r"\[\[part\]\] number 1 .* 'ancor'; use anchor$"),
        ("weight =", "wieght =", "NetworkFaults has .* 'wieght'; use weight$"),
        ("{ name", "{ nmae", r"\[\[test\]\] number 1 .* 'nmae'; use name$"),
        ("guarantee =", "garantee =", "'garantee'; use guarantee$"),
        ("[proof]", "[[step]]\nanchor = 'a'\nrule = 'b'\n[proof]", "'rule'; use rules"),
        ("[limits]", "[limits]\nharm_share = 0", "move it above the first table"),
        ('"linearizable"', '"linearisable"', "guarantee 'linearisable'; use none, "),
        (PROGRAM, PROGRAM + '\nprotocol = "dynamo"', "use own, register or versions"),
        (PROGRAM, '[[program]]\nname = "dvv"', "'dvv' of one of the kit's programs"),
        (PROGRAM, '[[program]]\nname = "My store"', "one lowercase word"),
        (PROGRAM, f"{PROGRAM}\n{PROGRAM}", "'leases' of an earlier program"),
        ("[[program]]", "[program]", r"use \[\[program\]\]"),
        ("hang_s = 20", "hang_s = 3000000", "hang_s to be at most 1048576"),
        ("heap_mb = 512", "heap_mb = 1.5", "heap_mb to be an integer"),
        ("output_kb = 64", "output_kb = 0", "output_kb to be an integer of at least 1"),
        ("repeats = 100", f"repeats = {2**63}", "repeats to be at most"),
        ("harm_share = 0.1", "harm_share = 10", "number from 0 to 1"),
        ("points = 100", "points = nan", "positive number of points"),
        ("points = 100", "", "needs a positive number of points"),
        ("weight = 3", "points = 3", "cannot have points, because its part does"),
        ('id = "A"', 'id = "A B"', "id to be one word"),
        ("needs = []", 'needs = ["$(x).c"]', "use plain file names"),
        ("needs = []", 'needs = "ring.c"', "needs as a list of strings"),
        ("test = [", "test = [7,", "number 1 must be a table"),
        ("\n", "\r", "is not valid TOML"),
    ],
)
def test_a_mistake_is_named(old: str, new: str, message: str, tmp_path: Path) -> None:
    assert old in TEXT
    path = tmp_path / "lab.toml"
    path.write_bytes(TEXT.replace(old, new).encode())
    with pytest.raises(UserError, match=message):
        load_lab(path)


def test_the_loader_knows_the_tables_of_programs_c() -> None:
    source = (ROOT / "labs/framework/base/programs.c").read_text()
    protocols, guarantees, _ = (
        re.findall(r'"([\w-]+)"', table)
        for table in re.findall(r"(?s)] = {.*?};", source)
    )
    assert set(lab_loader.PROTOCOLS) < set(protocols)
    assert list(lab_loader.GUARANTEES) == guarantees
    names = re.findall(r'\.name = "(\w+)"', source)
    assert set(lab_loader.KIT_PROGRAMS) == {*names, "failure"}


@pytest.mark.parametrize(
    "restyle",
    [
        lambda text: re.sub(r"(?m)^", "  ", text),
        lambda text: re.sub(r"},\n +{", "}, {", text),
        lambda text: "\ufeff" + text.replace("\n", "\r\n"),
        lambda text: re.sub(r'"([\w.]+)"', r"'\1'", text),
        lambda text: re.sub(r"(?m)^(\w+) =", r'"\1" =', text),
        lambda text: text.replace('.c", ', '.c", # "x.c"]\n'),
        lambda text: text.replace('hint = "', 'hint = "}, { name = \\"A.B\\" # '),
    ],
)
def test_the_layout_does_not_matter(restyle: Callable[[str], str], tmp_path) -> None:
    original, path = lab_of("lab5").path, tmp_path / "lab.toml"
    path.write_bytes(restyle(original.read_text()).encode())
    assert lab_facts.files_of(path) == lab_facts.files_of(original)


def test_tests_may_be_tables(tmp_path: Path) -> None:
    lab, path = lab_of("lab4"), tmp_path / "lab.toml"
    path.write_text(lab_toml(lab))
    assert lab_facts.files_of(path) == lab_facts.files_of(lab.path)


@pytest.fixture(scope="module")
def copy(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("kit")
    shutil.copy(ROOT / "Makefile", folder)
    others = shutil.ignore_patterns("lab[6-9]-*", "__pycache__")
    for name in ("labs", "solution", "starter", "handouts", "grader"):
        shutil.copytree(ROOT / name, folder / name, symlinks=True, ignore=others)
    return folder


@pytest.fixture
def kit(copy: Path) -> Path:
    """Returns a copy of the kit with a valid lab.toml for a sixth lab."""
    for folder in copy.glob("labs/lab[6-9]-*"):
        shutil.rmtree(folder)
    (copy / PATH).parent.mkdir()
    (copy / PATH).write_text(TEXT)
    return copy


def value(kit: Path, variable: str, *words: str) -> str:
    """Returns what make prints when it is asked to show a variable."""
    rule = f"--eval=show: ; @echo $({variable})"
    return make(kit, "--no-print-directory", rule, "show", *words)


@pytest.mark.parametrize("age_s", [3600, -3600])
def test_make_sees_an_edit_with_any_timestamp(kit: Path, age_s: int) -> None:
    assert value(kit, "source_kb_lab6") == "256\n"
    (kit / PATH).write_text(TEXT.replace("source_kb = 256", "source_kb = 128"))
    os.utime(kit / PATH, (time.time() - age_s,) * 2)
    assert value(kit, "source_kb_lab6") == "128\n"
    (kit / PATH).unlink()
    assert value(kit, "labs") == "lab1 lab2 lab3 lab4 lab5\n"


def test_make_runs_python_only_after_a_change(kit: Path, tmp_path: Path) -> None:
    python = tmp_path / "python"
    python.write_text("#!/bin/sh\nexit 1\n")
    python.chmod(0o755)
    broken = minimal_environment(PY=str(python))
    assert value(kit, "declared_programs") == "leases:lab6\n"
    run("make", "-n", "compile-commands", cwd=kit, env=broken)
    (kit / PATH).write_text(TEXT + "\n")
    assert "make new-lab" in run("make", "help", cwd=kit, env=broken)


@pytest.mark.parametrize(
    "old, new, message",
    [
        ("needs = []", "needs = [", "is not valid TOML"),
        ("weight =", "wieght =", "'wieght'; use weight"),
        ('"linearizable"', '"$(error #)"', "unknown guarantee '$(error #)'"),
        ('id = "lab6"', 'id = "lab1"', 'requires id = "lab6"'),
    ],
)
def test_an_invalid_lab_stops_only_itself(kit: Path, old, new, message) -> None:
    (kit / PATH).write_text(TEXT.replace(old, new))
    assert [lab.id for lab in all_labs(kit)] == [f"lab{n}" for n in range(1, 6)]
    assert value(kit, "files_lab1", "LAB=lab1") == "ring.c\n"
    warning, labs = value(kit, "labs").splitlines()
    assert "skipping lab6" in warning and message in warning
    assert labs == "lab1 lab2 lab3 lab4 lab5"
    for words in (["test-lab6"], ["handout", "LAB=lab1,lab6"]):
        (line,) = make(kit, *words, status=2).splitlines()
        assert message in line
    (kit / PATH).write_text(TEXT)
    assert value(kit, "files_lab6") == "leases.c\n"


def test_a_course_works_without_its_invalid_lab(kit: Path, tmp_path: Path) -> None:
    def grader(*words: str) -> str:
        environment = minimal_environment(PYTHONPATH=str(kit))
        command = [PYTHON, "-m", "grader", *words]
        return run(*command, cwd=tmp_path, env=environment, status=2)

    (tmp_path / "course.toml").write_text('[lab1]\n[lab6]\nparts = "leases"\n')
    before = grader("collect", "--lab=lab1")  # nothing has been graded
    (kit / PATH).write_text(TEXT.replace("hang_s", "hang"))
    assert grader("collect", "--lab=lab1") == before
    assert grader("collect").count("Warning: skipping lab6") == 1
    for words in (["check"], ["handout"], ["grade", str(kit / "starter")]):
        assert "unknown key 'hang'; use hang_s" in grader(*words, "--lab=lab6")
    assert not (tmp_path / "grades/lab6").exists()


def test_two_labs_cannot_share_a_program_name(kit: Path) -> None:
    later = kit / "labs/lab7-leases/lab.toml"
    later.parent.mkdir()
    later.write_text(TEXT.replace("lab6", "lab7"))
    ((lab, error),) = invalid_labs(kit).items()
    assert lab == "lab7" and "lab6 already has a program named 'leases'" in str(error)
    (kit / PATH).write_text("id =")
    assert list(invalid_labs(kit)) == ["lab6"]
