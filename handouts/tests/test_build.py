"""Tests directive expansion and the package's leak checks on a minimal repository."""

import tarfile
import tomllib
from dataclasses import replace
from pathlib import Path

import pytest

from handouts.tools import directives, package, reading
from handouts.tools.directives import HandoutError
from labs.course.errors import UserError
from labs.course.lab import Lab
from labs.course.lab_loader import find_lab, lab_of, load_lab
from tests.support import write_files

LAB_TOML = """
id = "lab1"
slug = "lab1-ring"
title = "The ring"
files = ["ring.c"]
handout = "handouts/lab1.md"
[limits]
hang_s = 20  # comments are stripped, because they could mention Ring.KeepsItsSecret
[[part]]
id = "A"
title = "Tokens \\"and\\" more"
anchor = "part-a"
[[test]]
name = "Ring.IsRound"
part = "A"
suite = "public"
points = 2
[[test]]
name = "Ring.KeepsItsSecret"
part = "A"
suite = "hidden"
points = 3
hint = "Look at what nobody sees."
"""
HEADER = """/* ring.h: a ring. */
#ifndef RING_H
#define RING_H

/* ---- Positions (section 4.2) ---- */

int ring_position(void);

/* ---- Placement ----
 *
 * Walk. */
int ring_lookup(void);

#endif
"""
MARKDOWN = """# Part A (<!-- points: A --> points) {#part-a}

<!-- contract: ring.h# -->
<!-- contract: ring.h#Positions -->
<!-- contract: ring.h#Placement -->
<!-- tests: A -->
"""


@pytest.fixture
def lab(tmp_path: Path) -> Lab:
    """Creates a minimal repository that contains every file that a package requires."""
    texts = {
        "labs/lab1-ring/lab.toml": LAB_TOML,
        "labs/include/dynamo/ring.h": HEADER,
        "labs/framework/host/main.c": "int main(void) { return 0; }\n",
        "handouts/lab1.md": MARKDOWN,
        "handouts/guide.md": "# Errors\n",
        "handouts/student-README.md": "# Lab 1\n",
        "solution/ring.c": "int ring_lookup(void) { return 42; }\n",
        "tests/lab1-ring/hidden/hidden_test.cc": "// Ring.KeepsItsSecret\n",
        "tests/lab1-ring/public_test.cc": "// Ring.LooksUp\n",
        "labs/lab1-ring/calls.c": "/* calls */\n",
    }
    slots = {"slug": "lab1-ring", "lab": "lab1", "file": "ring.c", "folder": "base"}
    for pattern in package.HANDED_OUT:
        name = pattern.format(**slots)
        if "*" not in name:
            texts.setdefault(name, f"{name}\n")
    write_files(tmp_path, {name: text.encode() for name, text in texts.items()})
    return load_lab(find_lab("lab1", tmp_path))


def members(path: Path) -> dict[str, bytes]:
    with tarfile.open(path) as tar:
        found = {}
        for entry in tar:
            file = tar.extractfile(entry)
            assert file is not None
            found[entry.name.removeprefix("dynamo-lab1/")] = file.read()
        return found


def test_directives_are_expanded(lab: Lab) -> None:
    text = directives.expand(lab)
    assert "(../labs/include/dynamo/ring.h#placement)" in text
    assert "ring_lookup" not in text
    assert "(5 points)" in text
    assert "- `Ring.IsRound`" in text and "KeepsItsSecret" not in text


def test_reading_counts_folded_text_and_linked_sections(lab: Lab) -> None:
    (lab.root / "labs/include/dynamo/other.h").write_text(HEADER)
    text = "<details><summary>Hint</summary>\n\nRead [this]({}). `other.h` </details>"
    found = reading.of_lab(lab, text.format("../labs/include/dynamo/other.h#placement"))
    assert found.handout == 4
    assert found.sections == {
        ("ring.h", ""): 3,
        ("ring.h", "positions"): 3,
        ("ring.h", "placement"): 2,
        ("other.h", "placement"): 2,
    }


def test_the_hours_include_reading(lab: Lab) -> None:
    words = "word " * 3 * reading.WORDS_PER_HOUR
    directives.text_of(lab).write_text(f"<!-- hours --> {words}")
    assert directives.expand(lab).startswith("about 3 hours")


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("<!-- tests: A -->", "<!-- test: A -->", "unknown directive"),
        ("<!-- tests: A -->", "<!-- contract: rong.h -->", "no header .*rong.h"),
    ],
)
def test_invalid_directives_are_rejected(
    lab: Lab, old: str, new: str, message: str
) -> None:
    directives.text_of(lab).write_text(MARKDOWN.replace(old, new), encoding="utf-8")
    with pytest.raises(HandoutError, match=message):
        directives.expand(lab)


@pytest.mark.parametrize(
    ("text", "selected"),
    [
        ("a <!-- if: A -->b<!-- else -->c<!-- end --> d", "a b d"),
        ("a <!-- if: not A -->b<!-- else -->c<!-- end -->\nd", "a c\nd"),
        ("<!-- if: B or core and not C -->a<!-- end -->", "a"),
        ("<!-- if: A and B -->a<!-- end -->", ""),
        ("| a\n<!-- if: B -->\n| b\n<!-- else -->\n| c\n<!-- end -->\n", "| a\n| c\n"),
        ("<!-- if: A -->\na<!-- if: B -->b<!-- end -->\n<!-- end -->\nc", "a\nc"),
        ("<!-- if: B -->\n<!-- if: A -->\na\n<!-- end -->\nb\n<!-- end -->\n", ""),
    ],
)
def test_conditions_select_text(text: str, selected: str) -> None:
    assert directives.select(text, {"A", "core"}) == selected


@pytest.mark.parametrize("condition", ["cor", "A or ful", "B and lab", "A B"])
def test_a_misspelled_condition_is_rejected(condition: str) -> None:
    with pytest.raises(HandoutError, match="unknown name"):
        directives.select(f"<!-- if: {condition} -->a<!-- end -->", {"A"})


def test_the_package_contains_only_listed_files(lab: Lab, tmp_path: Path) -> None:
    (tmp_path / "handouts/notes.txt").write_text("for instructors", encoding="utf-8")
    found = members(package.write(lab, {"handouts/lab1.html": b"<p>"}, tmp_path / "o"))
    assert "labs/starter/ring" in found
    assert "labs/framework/host/main.c" in found
    assert "tests/lab1-ring/public_test.cc" in found
    assert found["handouts/lab1.html"] == b"<p>"
    assert not [n for n in found if n.startswith(("solution", "grader", "handouts/n"))]
    assert not [name for name in found if "hidden" in name]


@pytest.mark.parametrize("name", ["unit_hidden.cc", "hidden_test.cc", "my_hidden.h"])
def test_hidden_tests_among_the_public_ones_are_refused(
    lab: Lab, tmp_path: Path, name: str
) -> None:
    (tmp_path / "tests/lab1-ring" / name).write_text("// Secret\n", encoding="utf-8")
    with pytest.raises(UserError, match=f"{name} .* to tests/lab1-ring/hidden/"):
        package.write(lab, {}, tmp_path / "o")
    assert not list(tmp_path.glob("o/*"))


def test_agents_md_can_be_replaced_or_omitted(lab: Lab, tmp_path: Path) -> None:
    def packaged(generated: dict[str, bytes]) -> dict[str, bytes]:
        return members(package.write(lab, generated, tmp_path / "o"))

    assert b"tutor" in packaged({})["AGENTS.md"]
    assert packaged({"AGENTS.md": b"Ours"})["AGENTS.md"] == b"Ours"
    assert "AGENTS.md" not in packaged({"AGENTS.md": b"\n"})


def test_a_lab_without_questions_has_no_answers_file(lab: Lab, tmp_path: Path) -> None:
    found = members(package.write(lab, {}, tmp_path / "o"))
    assert "Makefile" in found
    assert not [name for name in found if "answers.md" in name]
    files = directives.files(lab, "")
    assert lab.files[0] in files and "answers.md" not in files
    assert "written" not in directives.true_names(lab)


def test_maintainer_readmes_are_withheld(lab: Lab, tmp_path: Path) -> None:
    for folder in ("labs", "solution", "starter", "labs/framework/judge"):
        (tmp_path / folder).mkdir(exist_ok=True)
        (tmp_path / folder / "README.md").write_text("# Notes\n", encoding="utf-8")
    found = members(package.write(lab, {}, tmp_path / "o"))
    readmes = {name for name in found if "README" in name}
    assert readmes == {"README.md", "tests/nemesis/README.md"}


def test_hidden_tests_are_reduced_to_their_points(lab: Lab, tmp_path: Path) -> None:
    found = members(package.write(lab, {}, tmp_path / "o"))
    data = tomllib.loads(found["labs/lab1-ring/lab.toml"].decode())
    assert [test["name"] for test in data["test"]] == ["Ring.IsRound"]
    assert data["part"] == [
        {
            "id": "A",
            "title": 'Tokens "and" more',
            "anchor": "part-a",
            "name": "A",
            "hidden_points": 3,
        }
    ]
    assert data["limits"].items() >= {("hang_s", 20), ("source_kb", 256)}


def test_required_keys_are_written_even_if_empty(lab: Lab) -> None:
    """The judge rejects a lab.toml without these keys, so they must be written even if
    they are empty."""
    bare = replace(lab, handout="", parts=(replace(lab.parts[0], anchor=""),))
    data = tomllib.loads(package.public_lab_toml(bare).decode())
    assert (data["handout"], data["part"][0]["anchor"]) == ("", "")


def test_the_package_is_reproducible(lab: Lab, tmp_path: Path) -> None:
    one = package.write(lab, {}, tmp_path / "one").read_bytes()
    (tmp_path / "starter/ring.c").touch()
    assert package.write(lab, {}, tmp_path / "two").read_bytes() == one


@pytest.mark.parametrize(
    "text",
    [
        "// Ring.KeepsItsSecret",
        "TEST(Ring, KeepsItsSecret)",
        "Look at what nobody sees.",
        "int ring_lookup(void) { return 42; }\n",
    ],
)
def test_a_leaked_secret_fails_the_build(lab: Lab, tmp_path: Path, text: str) -> None:
    (tmp_path / "starter/ring.c").write_text(text, encoding="utf-8")
    with pytest.raises(HandoutError, match="starter/ring.c would be handed out"):
        package.write(lab, {}, tmp_path / "o")


@pytest.mark.parametrize("file", ["ring_walk.c", "provided/ring_walk.h"])
def test_split_solution_files_are_withheld(lab: Lab, tmp_path: Path, file: str) -> None:
    name = Path(file).name
    line = "static int walk_from_the_first_token(const struct ring *ring);"
    (tmp_path / "solution/provided").mkdir()
    (tmp_path / "solution" / file).write_text(f"{line}\n", encoding="utf-8")
    found = members(package.write(lab, {}, tmp_path / "o"))
    assert not [path for path in found if name in path]
    (tmp_path / "labs/framework/host/main.c").write_text(
        f"/* {line} */\n", encoding="utf-8"
    )
    with pytest.raises(HandoutError, match=f"a line of the solution's {name}"):
        package.write(lab, {}, tmp_path / "o")


def test_a_link_into_the_solution_fails_the_build(lab: Lab, tmp_path: Path) -> None:
    (tmp_path / "starter/ring.c").unlink()
    (tmp_path / "starter/ring.c").symlink_to("../solution/ring.c")
    with pytest.raises(HandoutError, match="link or comes from solution"):
        package.write(lab, {}, tmp_path / "o")


def test_a_file_on_neither_list_fails_the_build(lab: Lab, tmp_path: Path) -> None:
    (tmp_path / "tests/lab1-ring/answers.txt").write_text("42", encoding="utf-8")
    with pytest.raises(
        HandoutError, match="answers.txt is neither handed out nor withheld"
    ):
        package.write(lab, {}, tmp_path / "o")


def test_a_missing_file_fails_the_build(lab: Lab, tmp_path: Path) -> None:
    (tmp_path / "LICENSE").unlink()
    with pytest.raises(HandoutError, match="LICENSE is listed in HANDED_OUT"):
        package.write(lab, {}, tmp_path / "o")


@pytest.mark.parametrize("name", ["lab2", "lab3", "lab4"])
def test_a_withheld_puzzle_is_not_mentioned(
    name: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    lab = lab_of(name)
    assert "PUZZLE=" in directives.expand(lab)
    monkeypatch.setattr("labs.course.puzzles.paths", lambda _: {})
    assert "PUZZLE=" not in directives.expand(lab)
