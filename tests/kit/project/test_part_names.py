"""Checks that a part's name works wherever its letter does."""

import re
import tempfile
from pathlib import Path

import pytest

from labs.course import course_file, lab_facts
from labs.course.errors import UserError
from labs.course.lab import ROOT, TRACKS
from labs.course.lab_loader import all_labs, lab_of, load_lab
from labs.course.starter import starter_of
from labs.course.syllabus import Syllabus, chosen, lab_toml, parse
from tests.support import run

LAB = lab_of("lab4")


def choose(part: str, path: Path = LAB.path, status: int = 0) -> str:
    script = ROOT / "labs/framework/scripts/choose-tests.sh"
    with tempfile.TemporaryDirectory() as folder:
        for name, text in lab_facts.files_of(path).items():
            Path(folder, name).write_text(text)
        return run("sh", script, part, "", folder, status=status)


def test_names_are_unique_across_the_course() -> None:
    names = [part.name for lab in all_labs() for part in lab.parts]
    assert len(set(names)) == len(names)


def test_a_name_selects_the_same_tests_as_its_letter() -> None:
    tests = ":".join(test.name for test in LAB.of(part="C"))
    assert choose("handoff") == choose("Handoff") == choose("c") == f"{tests}\n"
    assert "Choose one of: detector sloppy handoff" in choose("hand", status=1)


def test_a_selection_is_stored_as_letters(tmp_path: Path) -> None:
    path = tmp_path / "course.toml"
    path.write_text('[lab4]\nparts = "Merkle, a, detector"\n')
    assert course_file.load(path).labs == {"lab4": Syllabus("core", ("A", "D"))}
    with pytest.raises(UserError, match=r"no part 'tokens'.* handoff \(C\)"):
        chosen(LAB, parse("core", "tokens", LAB))


@pytest.mark.parametrize(
    "name, key, is_real",
    [
        ("RealHandoff", "", True),
        ("LiveHandoff", "", False),
        ("LiveHandoff", ", real = true", True),
        ("RealHandoff", ", real = false", False),
    ],
)
def test_the_key_real_overrides_the_name(name, key, is_real, tmp_path: Path) -> None:
    """Packages and the autograder use a generated lab.toml, which must preserve the
    `real` key."""
    path = tmp_path / "lab.toml"
    text = LAB.path.read_text().replace(", real = true", key)
    path.write_text(text.replace("RealHandoff", name))
    path.write_text(lab_toml(load_lab(path)))
    test = f"{name}.DeliversHintsAfterARestart"
    assert load_lab(path).by_name[test].is_real == is_real
    listed = lab_facts.files_of(path)[lab_facts.TESTS]
    assert (f"{test} C handoff test real -\n" in listed) == is_real


def test_names_are_optional(tmp_path: Path) -> None:
    path = tmp_path / "lab.toml"
    path.write_text(re.sub(r'(?m)^name = "\w+"\n', "", LAB.path.read_text()))
    assert load_lab(path).part_name("C") == "C"
    assert choose("C", path) == choose("C")


@pytest.mark.parametrize("name", ["two words", "all", "b", "detector"])
def test_an_ambiguous_name_is_rejected(name: str, tmp_path: Path) -> None:
    path = tmp_path / "lab.toml"
    path.write_text(LAB.path.read_text().replace('"handoff"', f'"{name}"'))
    with pytest.raises(UserError, match="number 3 .*name"):
        load_lab(path)


def test_starters_and_headers_have_no_letters() -> None:
    labs = [chosen(lab, Syllabus(track)) for lab in all_labs() for track in TRACKS]
    texts = [starter_of(lab, name) for lab in labs for name in lab.files]
    texts += [path.read_text() for path in ROOT.glob("labs/include/*/*.h")]
    assert not re.findall(r"\b[Pp]arts?[\s*]+[A-I]\b", "\n".join(texts))
