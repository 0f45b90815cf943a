"""Tests that mistakes in an instructor's mutant files get a clear message."""

from pathlib import Path

import pytest

from labs.course.errors import UserError
from labs.course.mutants import FOLDER, load_mutant

EDIT = 'find = "a"\nreplace = "b"\n'
MUTANT = f'[one]\nstory = "Wrong."\n{EDIT}'


@pytest.mark.parametrize(
    "files, message",
    [
        ({"a.c.toml": MUTANT, "b.c.toml": MUTANT}, "rename one of the two"),
        ({"a.c.toml": MUTANT, "one.toml": 'story = "Wrong."'}, "rename one of the two"),
        ({"a.c.toml": f"{MUTANT}[[one.edit]]\n{EDIT}"}, "either find and replace, or"),
        ({"a.c.toml": MUTANT.replace("[one]", "")}, "'story' must be a table"),
        ({"a.c.toml": f"[one]\n{EDIT}"}, r"a.c.toml: \[one\] needs story"),
        ({"a.c.toml": MUTANT.replace("one", "two")}, "lab6 has no mutant 'one'"),
    ],
)
def test_a_mistake_is_reported(
    files: dict[str, str], message: str, tmp_path: Path
) -> None:
    folder = tmp_path / FOLDER / "lab6"
    folder.mkdir(parents=True)
    for name, text in files.items():
        (folder / name).write_text(text)
    with pytest.raises(UserError, match=message):
        load_mutant("lab6", "one", tmp_path)
