"""Runs the grader's commands with the real kit, judges and sandbox."""

from pathlib import Path

from grader.checkoffs import folder
from grader.cli.parser import main
from tests.support import write_files

SECRET = b"0" * 64  # makes the questions the same in every run of these tests


def run(command: str, lab: str, place: Path, *words: object) -> int:
    return main([command, f"--lab={lab}", f"--out={place / 'out'}", *map(str, words)])


def grade(lab: str, place: Path, files: dict[str, str], *words: object) -> None:
    write_files(place / "in", {name: text.encode() for name, text in files.items()})
    assert run("grade", lab, place, place / "in", "--no-report", *words) in (0, 1)
    (place / "out" / folder.SECRET).write_bytes(SECRET)
