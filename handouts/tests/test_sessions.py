"""Replays the prompt session in the README, and tests the replay code.

The handouts' sessions are replayed by test_mentions.py, which has the unpacked
packages.
"""

from __future__ import annotations

from pathlib import Path

import pytest

from handouts.tests.course_packages import ROOT, recommended
from handouts.tests.sessions import START, SessionError, matches, replay_page
from handouts.tools.directives import expand


def test_the_prompt_prints_what_the_readme_shows() -> None:
    assert replay_page(ROOT / "README.md", ROOT) == 1


def test_every_course_has_a_session() -> None:
    courses = {name: lab for name, lab in recommended().items() if lab.id <= "lab4"}
    assert [name for name in courses if f"\n{START}" not in expand(courses[name])] == []


def test_wrong_output_fails_the_replay(tmp_path: Path) -> None:
    page = tmp_path / "page.md"
    page.write_text("```text\n$ make cluster NODES=3\n...\n> get tea\ngreen\n```\n")
    with pytest.raises(SessionError, match="shows:\ngreen\n.* printed:\nnothing\n"):
        replay_page(page, ROOT)


@pytest.mark.parametrize(
    "shown, printed, expected",
    [
        ("a (version ...)\n", "a (version 2.1)\n", True),
        ("a ...\n", "a b\nc\n", False),
        ("a\n...\nd\n", "a\nb\nc\nd\n", True),
        ("a\n...\n", "a\n", True),
        ("a | b\n", "a\n", False),
        ("", "error: unexpected\n", False),
    ],
)
def test_only_an_ellipsis_is_special(shown: str, printed: str, expected: bool) -> None:
    assert matches(shown, printed) == expected
