"""wording.py finds each habit that it is for, and leaves good sentences alone."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from tests.kit.project import wording

LONG = " ".join(["word"] * 41)
SAME = "This sentence has twelve words, and they are on two pages now."


def found(text: str, file: str = "A.md") -> list[str]:
    return [str(complaint) for complaint in wording.complaints({file: text})]


@pytest.mark.parametrize(
    ("text", "word"),
    [
        ("It works. Who has none gets one.", "Who"),
        ("Whoever asks is answered.", "Whoever"),
        ("- What is no set is refused.", "What"),
        ("That which is stored stays.", "That which"),
        ("| A node | He stores it. |", "He"),
        ("The node looks into\nits store, and his peers do too.", "his"),
        ("Then mend the ring.", "mend"),
        ("It begins anew.", "anew"),
        ("Faults befall nodes.", "befall"),
        ("Some are lent a ring.", "lent"),
        ("The page is beside it.", "beside"),
        ("A message was overtaken.", "overtaken"),
        ("Its first half-byte is 0.", "half-byte"),
        ("Ask whoever is up.", "whoever"),
        ("The node from whom it came.", "whom"),
        (f"W{LONG}.", "41 words"),
    ],
)
def test_each_habit_is_found(text: str, word: str) -> None:
    told = found(f"# Title\n\n{text}\n")
    assert len(told) == 1 and word in told[0], told
    assert told[0].startswith("A.md:3: ")


@pytest.mark.parametrize(
    "text",
    [
        "What does a node store? Who reads it?",
        "## What a failure looks like",
        "| What it checks | Duration |",
        "**What happened** is the first part.",
        'The paper is "His Master\'s Voice".',
        "The option `--whom` is none of ours.",
        "```text\nWho has none is lent one.\n```",
        "Type this:\n\n    Who has none is lent one.\n\nIt works.",
        "<!-- Who reads this? He does. -->",
        f"{LONG[:100]}. W{LONG[:100]}.",
        "There are two:\n\n- W" + LONG[:100] + "\n- W" + LONG[:100] + "\n",
    ],
)
def test_good_text_is_left_alone(text: str) -> None:
    assert found(text) == []


def test_the_same_sentence_on_two_pages() -> None:
    def told(first: str, second: str) -> list[str]:
        pages = {"A.md": f"{first}\n", "B.md": f"# B\n\n{second}\n"}
        return [str(complaint) for complaint in wording.complaints(pages)]

    assert told(SAME, SAME.replace("they are", "they\nare")) == [
        "B.md:3: the same sentence is in A.md:1; link to it"
    ]
    assert told(SAME, f"> {SAME}") == []
    assert told(f"```\n{SAME}\n```", SAME) == []
    assert told("Only a few words here.", "Only a few words here.") == []


def test_comments_and_hints() -> None:
    header = "/* a.h: a node.\n *\n * Who asks\n * is told. */\nint he; /* his */\n"
    assert [line.split(":")[1] for line in found(header, "a.h")] == ["3", "5"]
    lab = 'title = "His ring"\nhint = "Who asks is told."\n'
    assert [line.split(":")[1] for line in found(lab, "lab.toml")] == ["2"]


def test_lint_fails_but_for_later_files(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(wording, "ROOT", tmp_path)
    monkeypatch.setattr(wording, "LATER", ("B.md",))
    subprocess.run(["git", "init", "-q", str(tmp_path)], check=True)
    (tmp_path / "A.md").write_text(SAME)
    (tmp_path / "B.md").write_text(f"{SAME}\n\nHe is later.")
    assert wording.main([]) == 0
    assert wording.main(["--report"]) == 0
    assert "B.md:3: 'He'" in capsys.readouterr().out
    (tmp_path / "A.md").write_text("He is now.")
    assert wording.main([]) == 1
    assert capsys.readouterr().out.startswith("A.md:1: 'He'")
