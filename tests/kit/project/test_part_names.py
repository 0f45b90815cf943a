"""Checks that a part's name works wherever its letter does."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from labs.course import course_file
from labs.course.errors import UserError
from labs.course.lab import ROOT, TRACKS
from labs.course.lab_loader import all_labs, lab_of, load_lab
from labs.course.starter import starter_of
from labs.course.syllabus import Syllabus, chosen, lab_toml, parse
from tests.support import run

LAB = lab_of("lab4")


def choose(part: str, path: Path = LAB.path, status: int = 0) -> str:
    script = ROOT / "labs/framework/scripts/choose-tests.sh"
    return run("sh", script, part, "", path, status=status)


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
    "restyle",
    [
        lambda text: text,
        lambda text: re.sub(r"(?m)^", "  ", text),
        lambda text: re.sub(r"},\n +{", "}, {", text),
        lambda text: re.sub(r"\[\n +{", "[{", text),
        lambda text: text.replace("[[part]]", "[[ part ]]").replace("\n", "\r\n"),
        lambda text: text.replace('{ name = "Hint.', '# { name = "Hint.'),
        lambda text: text.replace(", real = true", ""),
        lambda text: text.replace("real = true", "real = false"),
        lambda text: text.replace('"Real', '"Live'),
        lambda text: text.replace('hint = "', 'hint = "}, { name = \\"A.B\\" # '),
    ],
)
def test_the_awk_readers_agree_with_the_toml_parser(restyle, tmp_path: Path) -> None:
    def awk(script: str) -> list[list[str]]:
        program = ROOT / "labs/framework/scripts" / script
        output = run("awk", "-f", program, path.relative_to(tmp_path), cwd=tmp_path)
        return [line.split() for line in output.splitlines()]

    path = tmp_path / "labs/lab4-failure/lab.toml"
    path.parent.mkdir(parents=True)
    path.write_text(restyle(LAB.path.read_text()))
    lab = load_lab(path)
    assert awk("list-tests.awk") == [
        [test.name, part.id, part.name, "test", "real" if test.is_real else "-", "-"]
        for part in lab.parts
        for test in lab.of(part=part.id)
    ]
    assert ["files_lab4", ":=", *lab.files] in awk("lab-variables.awk")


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
    listed = run("awk", "-f", ROOT / "labs/framework/scripts/list-tests.awk", path)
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
