"""Replays the README's session and the lecture demos.

The handouts' sessions are replayed by test_mentions.py, which has the unpacked
packages.
"""

import re
from pathlib import Path

from handouts.tests.sessions import START, replay_page
from tests.support import ROOT

DEMOS = ROOT / "grader/docs/demos.md"
BLOCK = re.compile(r"(?ms)^```.*?^```\n")


def demos() -> list[str]:
    """Returns the Markdown of each lecture demo, except for the shop's. That one is a
    shell script, which tests/verdicts/shops/test_make_shop.py runs."""
    found = re.findall(r"(?ms)^## Demo \d.*?(?=^##|\Z)", DEMOS.read_text("utf-8"))
    return [each for each in found if "metastable overload" not in each]


def test_the_prompt_prints_what_the_readme_shows() -> None:
    assert replay_page(ROOT / "README.md", ROOT) == 1


def test_the_demos_run_as_printed_after_a_rehearsal(tmp_path: Path) -> None:
    """The second run of each demo finds the data that the first run left behind."""
    text = "".join(demos()) * 2
    (page := tmp_path / "demos.md").write_text(text, "utf-8")
    assert replay_page(page, ROOT) == len(BLOCK.findall(text))


def test_the_replay_covers_every_command_of_the_demos() -> None:
    assert len(demos()) >= 5
    for demo in demos():
        assert "make " not in BLOCK.sub("", demo)
        clusters = re.findall(r"(?m)^\$ make cluster.*", demo)
        # Without DATA, a session would be replayed in a new folder, although an
        # instructor's run would share build/cluster with other clusters.
        assert clusters and all(" DATA=" in line for line in clusters)
        # An interactive session may abbreviate its output with "..." only for the
        # startup banner, whose text depends on earlier runs.
        typed = "".join(each for each in BLOCK.findall(demo) if START in each)
        assert (
            typed.count("\n...\n") == typed.count("\n...\n> reset\n") == len(clusters)
        )
