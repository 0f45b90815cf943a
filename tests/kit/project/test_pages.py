"""Checks that the documented commands and options exist and that the examples match
real output. Also tests lint's check of the rendered pages."""

import re
import shlex
from collections.abc import Iterator
from pathlib import Path

import pytest

from grader.cli import parser
from tests.kit.project.rendered_pages import rendering
from tests.kit.project.tidy import is_handout, tracked
from tests.support import ROOT

PAGES = [path for path in tracked() if path.suffix == ".md" and not is_handout(path)]
GRADER = re.compile(r"(?:python3 -m grader|dynamo-labs) ((?!cluster|handout)[a-z].*)")
PROGRAM = re.compile(r"build/dynamo-(load|node) (.*)")
SOURCES = {
    "load": "labs/framework/load/*.[ch]",
    "node": "labs/framework/runtime/*.[ch]",
}


def commands(page: Path) -> Iterator[str]:
    """Yields a page's inline code spans and the lines of its shell code blocks."""
    text = page.read_text("utf-8")
    for block in re.findall(r"^```sh\n(.*?)^```$", text, re.M | re.S):
        yield from (line.partition(" #")[0] for line in block.splitlines())
    yield from re.findall(r"`([^`\n]+)`", re.sub(r"(?ms)^ *```.*?^ *```$", "", text))


def test_documented_make_variables_exist() -> None:
    files = [
        ROOT / "Makefile",
        *ROOT.glob("labs/**/*.mk"),
        *ROOT.glob("*/project.mk"),
        *ROOT.glob("*/*/project.mk"),
    ]
    known = set(
        re.findall(r"\$\((\w+)\)", "".join(f.read_text("utf-8") for f in files))
    )
    # These variables are read by scripts that make runs, not by the makefiles.
    known |= {"MODES", "TARGETS", "SUITE", "USERS"}
    unknown = {
        f"{page.relative_to(ROOT)}: {name}="
        for page in PAGES
        for command in commands(page)
        if re.match(r"(sudo )?make ", command)
        for name in re.findall(r" ([A-Z]+)=", command)
        if name not in known
    }
    assert not unknown


def test_documented_grader_options_exist(capsys: pytest.CaptureFixture[str]) -> None:
    count = 0
    for page in PAGES:
        for command in commands(page):
            if not (found := GRADER.search(command)):
                continue
            words = shlex.split(re.split(r" --(?= |$)| :::", found[1])[0])
            try:
                parser.parser().parse_args(words)
            except SystemExit:
                error = capsys.readouterr().err
                pytest.fail(f"{page.relative_to(ROOT)}: {command}\n{error}")
            count += 1
    assert count > 15


def test_documented_program_options_exist() -> None:
    count = 0
    for page in PAGES:
        for command in commands(page):
            if found := PROGRAM.match(command):
                sources = ROOT.glob(SOURCES[found[1]])
                text = "".join(path.read_text("utf-8") for path in sources)
                for option in re.findall(r"--(?!help)([\w-]+)", found[2]):
                    assert re.search(rf'"(--)?{option}\b', text), command
                    count += 1
    assert count > 0


def test_the_instructors_manual_has_at_most_1200_words() -> None:
    words = len((ROOT / "grader/README.md").read_text("utf-8").split())
    assert words <= 1200, "move details to a reference page"


def test_the_readme_shows_a_real_failure() -> None:
    """The README quotes part of the failure report in lab 1's handout, and marks
    omissions with "..."."""
    readme = (ROOT / "README.md").read_text("utf-8")
    blocks = re.findall(r"^```text\n(.*?)^```$", readme, re.M | re.S)
    # The interactive session is checked by handouts/tests/test_sessions.py.
    shown = [block for block in blocks if not block.startswith("$ make cluster")]
    real = (ROOT / "handouts/examples/lab1-failure.txt").read_text("utf-8").splitlines()
    assert len(shown) == 1
    for line in shown[0].splitlines():
        start, cut, _ = line.partition("...")
        assert any(each == line or cut and each.startswith(start) for each in real), (
            f"README.md shows a line that is not in lab 1's failure report: {line}"
        )


def rendering_problems(root: Path, name: str, text: str) -> list[str]:
    """Checks a small repository that has a page with the given name and text."""
    target = '# A `b`: c?\n# Twice\n# Twice\n<a id="own"></a>\n\n    # Code'
    contents = {
        "docs/README.md": target,
        "docs/a b.png": "",
        "ring.c": "",
        name: text,
    }
    for each, content in contents.items():
        (root / each).parent.mkdir(parents=True, exist_ok=True)
        (root / each).write_text(content)
    (root / "ignored.txt").touch()
    return rendering([root / each for each in contents], root)


def test_lint_accepts_a_page_that_renders_correctly(tmp_path: Path) -> None:
    text = """# Top
[a](#top) [b](docs/README.md#a-b-c) [c](docs#twice-1) [d](/docs/README.md#own)
![e](docs/a%20b.png) [f](ring.c#L3) [g](https://example.org/#x) `[h](gone.md) {#id}`
<!-- if: self -->

| a |
|---|
| b |
"""
    assert rendering_problems(tmp_path, "page.md", text) == []


@pytest.mark.parametrize(
    "text, fault",
    [
        ("[a](gone.md)", "gone.md"),
        ("[a](/ignored.txt)", "ignored.txt"),
        ("[a](../../..)", "../../.."),
        ("[a]()", "''"),
        ("[a][b]\n\n[b]: gone.md", "gone.md"),
        ("[a](#gone)", "#gone"),
        ("[a](/docs/README.md#twice-2)", "#twice-2"),
        ("[a](/docs/README.md#code)", "#code"),
        ("[a](/ring.c#ring_open)", "#ring_open"),
        ("![a](gone.svg)", "gone.svg"),
        ('<img src="gone.svg">', "gone.svg"),
        ("## Step {#walk}", "{#walk}"),
        ("![a](/ring.c){width=50%}", "{width=50%}"),
        ("::: hint", "::: hint"),
        ("a <!-- if: self", "<!-- if"),
        ("    <!-- commands -->", "<!-- commands"),
        ("<!-- if: self -->See [a](ring.c).", "](ring.c)"),
        ("| a |\n|---|\n<!-- end -->\n| b |", "| b |"),
    ],
)
def test_lint_reports_each_rendering_fault(
    tmp_path: Path, text: str, fault: str
) -> None:
    (problem,) = rendering_problems(tmp_path, "handouts/read/lab1.md", text)
    assert fault in problem


def test_lint_does_not_render_the_templates(tmp_path: Path) -> None:
    assert rendering_problems(tmp_path, "handouts/lab1.md", "## Step {#walk}") == []
