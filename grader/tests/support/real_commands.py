"""Runs the grader's commands with the real kit, judges and sandbox."""

from pathlib import Path

from grader.checkoffs import folder
from grader.cli.parser import main

SECRET = b"0" * 64  # makes the questions the same in every run of these tests


def run(command: str, lab: str, place: Path, *words: object) -> int:
    return main([command, f"--lab={lab}", f"--out={place / 'out'}", *map(str, words)])


def grade(lab: str, place: Path, files: dict[str, str], *words: object) -> None:
    for name, text in files.items():
        (place / "in" / name).parent.mkdir(parents=True, exist_ok=True)
        (place / "in" / name).write_text(text, "utf-8")
    assert run("grade", lab, place, place / "in", "--no-report", *words) in (0, 1)
    (place / "out" / folder.SECRET).write_bytes(SECRET)
