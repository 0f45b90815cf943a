"""Tests how `make handin` finds the files that the answers link to."""

from pathlib import Path

import pytest

from tests.support import ROOT, run, write_files

SCRIPTS = ROOT / "labs/framework/scripts"
LINKS = {
    "[my program](experiment.c)": "experiment.c",
    "[rules](Makefile)": "Makefile",
    "[old](archive.7z)": "archive.7z",
    "![](plots/a.png 'The (first) plot')": "plots/a.png",
    '![](b.png\n  "A title")': "b.png",
    "![](c.png (A title)) and more (text)": "c.png",
    "![](d.png =300x)": "d.png",
    "![](my plot (1).png)": "my plot (1).png",
    "![](Ada's plot.png)": "Ada's plot.png",
    '![](Bo \'s plot.png "title")': "Bo 's plot.png",
    '![]( <e (1.png> "title")': "e (1.png",
    "![](caf%C3%A9%20f.png)": "café f.png",
    "![](Zoë.png)": "Zoë.png",
    "![](100%25.png)": "100%.png",
    r"![](g\_1.png)": "g_1.png",
    r"![](.\plots\h.png)": "plots/h.png",
    "[line](i.c#L10)": "i.c",
    "[line](j.h:10)": "j.h",
    "[![a](https://example.org/a.png)](k.pdf)": "k.pdf",
    '[ref]: l "A title"': "l",
    "> [next line]:\n  <m m.c>": "m m.c",
    "[^1]: See [this](n.txt).": "n.txt",
    "<IMG alt='a > b' SRC = o.png>": "o.png",
    '<a\n  href="p&amp;q.c">': "p&q.c",
    "<img src=r.png/>": "r.png",
    "<source srcset='s.png 2x'>": "s.png",
    "![[t.png|300]]": "t.png",
    "![](../build/figures/u.svg)": "../build/figures/u.svg",
    "![](build/figures/v.svg)": "../build/figures/v.svg",
    "[w](-w)": "-w",
}


def linked(folder: Path, text: bytes) -> tuple[set[Path], list[str]]:
    """Returns the linked files and the warnings."""
    write_files(folder, {"starter/answers.md": text})
    script = (
        '. "$0/student-files.sh" && as_utf8 $1 >text && sh "$0/linked-files.sh" text $1'
    )
    lines = run(
        "sh", "-c", script, SCRIPTS, "starter/answers.md", cwd=folder
    ).splitlines()
    warnings = [line for line in lines if line.startswith("Warning")]
    return {(folder / line).resolve() for line in {*lines} - {*warnings}}, warnings


def paths(folder: Path, *names: str) -> set[Path]:
    return {(folder / "starter" / name).resolve() for name in names}


def test_every_kind_of_link_is_found_or_reported(tmp_path: Path) -> None:
    text = "\n\n".join(LINKS).encode()
    found, warnings = linked(tmp_path, text)
    assert (found, len(warnings)) == (set(), len(LINKS)), warnings
    write_files(tmp_path / "starter", dict.fromkeys(LINKS.values(), b"x"))
    assert linked(tmp_path, text) == (paths(tmp_path, *LINKS.values()), [])


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "cp1252"])
@pytest.mark.parametrize("newline", ["\r\n", "\r"])
def test_any_encoding_is_read(tmp_path: Path, encoding: str, newline: str) -> None:
    write_files(tmp_path / "starter", dict.fromkeys(["a.c", "Zoë.png", "b"], b"x"))
    text = newline.join(["[a]: a.c", "![](Zoë.png)", "[b]: b", ""]).encode(encoding)
    assert linked(tmp_path, text) == (paths(tmp_path, "a.c", "Zoë.png", "b"), [])


def test_code_and_urls_cause_no_warning(tmp_path: Path) -> None:
    text = b"""handlers[i](op.id), `[a](b.png)` and [n1](a, b)
[up](#question-1) [[1, 2]]
[paper](HTTPS://example.org/a.pdf) [me](mailto:a@example.org) [site](www.example.org)
[1]: The Dynamo paper, section 4
<!-- ![](old.png) -->
```c
(*table)[0](a.b); if (a <b && src = c->d) {}

[x](y)
```
An unpaired ` must not hide the next paragraph.

![](lost.png) `[plots](plots)` [plots](plots)
"""
    (tmp_path / "starter/plots").mkdir(parents=True)
    found, (missing, folder) = linked(tmp_path, text)
    assert not found and "lost.png, which does not exist" in missing
    assert "plots, which is a folder" in folder


def test_a_file_url_is_a_local_file(tmp_path: Path) -> None:
    write_files(tmp_path, {"a b.png": b"x"})
    text = f"![]({(tmp_path / 'a b.png').as_uri()}) ![](C:\\Users\\c.png)".encode()
    found, (warning,) = linked(tmp_path, text)
    assert found == paths(tmp_path, "../a b.png") and "C:\\Users\\c.png" in warning
