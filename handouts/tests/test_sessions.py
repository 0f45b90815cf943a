"""Replays the README's session and the lecture demos, and tests the replay code.

The handouts' sessions are replayed by test_mentions.py, which has the unpacked
packages.
"""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from handouts.tests.course_packages import ROOT, recommended
from handouts.tests.sessions import START, SessionError, matches, replay_page
from handouts.tools.directives import expand

TEACHING = ROOT / "grader/teaching.md"
BLOCK = re.compile(r"(?ms)^```.*?^```\n")


def demos() -> list[str]:
    """Returns the Markdown of each lecture demo."""
    return re.findall(r"(?ms)^### Demo \d.*?(?=^##)", TEACHING.read_text("utf-8"))


def test_the_prompt_prints_what_the_readme_shows() -> None:
    assert replay_page(ROOT / "README.md", ROOT) == 1


def test_the_demos_run_as_printed_after_a_rehearsal(tmp_path: Path) -> None:
    """The second run of each demo finds the data that the first run left behind."""
    text = "".join(demos()) * 2
    (page := tmp_path / "teaching.md").write_text(text, "utf-8")
    assert replay_page(page, ROOT) == len(BLOCK.findall(text))


def test_the_replay_covers_every_command_of_the_demos() -> None:
    assert len(demos()) >= 5
    for demo in demos():
        assert "make " not in BLOCK.sub("", demo)
        clusters = re.findall(r"(?m)^\$ make cluster.*", demo)
        # Without DATA, a session would be replayed in a new folder, although an
        # instructor's run would share build/cluster with other clusters.
        assert clusters and all(" DATA=" in line for line in clusters)
        # Only the banners, which depend on earlier runs, may be omitted entirely.
        assert demo.count("\n...\n") == demo.count("\n...\n> reset\n") == len(clusters)


@pytest.mark.parametrize(
    "right, wrong",
    [
        ("\ngreen\n", "\nblack\n"),
        ("stored on node 6\n", "stored on node 4\n"),
        ("> put cup 4\nOK, stored on node 1\n", ""),
    ],
    ids=["prompt", "scenario", "omitted lines"],
)
def test_a_wrong_line_fails_a_demo(right: str, wrong: str, tmp_path: Path) -> None:
    block = next(block for block in BLOCK.findall(demos()[0]) if right in block)
    (page := tmp_path / "page.md").write_text(block.replace(right, wrong), "utf-8")
    with pytest.raises(SessionError, match=f"(?s)printed:.*{re.escape(right)}"):
        replay_page(page, ROOT)


def test_a_failed_scenario_fails_the_replay(tmp_path: Path) -> None:
    (scenario := tmp_path / "fails.scenario").write_text("get tea\nexpect green\n")
    page = tmp_path / "page.md"
    page.write_text(f"```text\n$ make scenario SCENARIO={scenario}\n...\n```\n")
    with pytest.raises(SessionError, match="1 expectation failed"):
        replay_page(page, ROOT)


def test_only_sessions_that_name_the_same_folder_share_data(tmp_path: Path) -> None:
    page = tmp_path / "page.md"
    page.write_text(
        "".join(
            f"```text\n{START} NODES=1 {data}\n...\n> {step}\n```\n"
            for data, step in [
                ("DATA=build/a", "put tea green\nOK..."),
                ("DATA=build/b", "get tea\nnothing"),
                ("", "put tea black\nOK..."),
                ("", "get tea\nnothing"),
                ("DATA=build/a", "get tea\ngreen"),
            ]
        )
    )
    assert replay_page(page, ROOT) == 5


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
