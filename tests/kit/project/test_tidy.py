"""Checks that tidy.py reports each kind of problem in a small sample project."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from tests.kit.project import tidy

FILES = {
    "Makefile": ".PHONY: help\nhelp:\n\t@true\njudge: unit_all.o\n",
    "tests/unit_all.cc": '#include "used.cc"\n',
    "tests/used.cc": "",
    "tests/README.md": "`make help`, [used](used.cc), `tests/used.cc`\n",
    "B.md": "# Who's `up` …\n[up](#whos-up-)\n",
}


@pytest.mark.parametrize(
    ("name", "text", "complaint"),
    [
        ("tests/forgotten.cc", "", "tests/forgotten.cc is never built"),
        ("tests/long.py", "\n" * 801, "tests/long.py has 801 lines"),
        ("A.md", "[gone](tests/gone.md)", "links to tests/gone.md"),
        ("A.md", "# One\n[gone](#two)", "links to #two"),
        ("A.md", "[gone](tests/README.md#two)", "links to tests/README.md#two"),
        ("A.md", "see `tests/gone.cc`", "names tests/gone.cc"),
        ("A.md", "Run `make hepl`.", "names make hepl"),
    ],
)
def test_each_problem_is_reported(
    name: str,
    text: str,
    complaint: str,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    monkeypatch.setattr(tidy, "ROOT", tmp_path)
    subprocess.run(["git", "init", "-q", str(tmp_path)], check=True)
    for path, content in FILES.items():
        (tmp_path / path).parent.mkdir(exist_ok=True)
        (tmp_path / path).write_text(content)
    assert tidy.main() == 0, capsys.readouterr().out
    (tmp_path / name).write_text(text)
    assert tidy.main() == 1
    assert complaint in capsys.readouterr().out
