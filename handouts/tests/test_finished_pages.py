"""Tests the pages in handouts/read/. `make lint` checks their links and freshness."""

import html
import re
import subprocess

import pytest

from handouts import finished_pages
from handouts.tools import checkpoints, directives
from labs.course.lab import ROOT

READ = ROOT / finished_pages.FOLDER
LABS = finished_pages.path_labs()
NAMES = ["guide", *(lab.id for lab in LABS)]
GITHUB = ["cmark-gfm", "--unsafe", "-e", "table", "-e", "strikethrough"]
PANDOC = ["pandoc", "--from=markdown-smart", "--no-highlight", "--wrap=none"]
STRUCTURE = re.compile(r"<(li|tr|pre|sup|em|strong|img|details|h(?=\d))")


def rendered(command, markdown):
    """Returns a page's words, and the elements that give it its structure."""
    page = subprocess.check_output(command, input=markdown, text=True)
    page = STRUCTURE.sub(r" [\1] \g<0>", re.sub(r"</(pre|li)>", " ", page))
    return html.unescape(re.sub(r"<[^>]*>", "", page)).split()


@pytest.mark.parametrize("name", NAMES)
def test_github_renders_the_same_text_and_structure_as_pandoc(name):
    expected = rendered(PANDOC, finished_pages.sources(LABS)[name])
    text = (READ / f"{name}.md").read_text("utf-8").partition("with `make start`.\n")[2]
    assert len(expected) > 2000
    assert rendered(GITHUB, text) == expected


@pytest.mark.parametrize("lab", LABS, ids=lambda lab: lab.id)
def test_a_page_does_not_show_the_code_of_its_steps(lab):
    page = (READ / f"{lab.id}.md").read_text("utf-8")
    template = directives.text_of(lab).read_text("utf-8")
    statements = {
        line.strip()
        for each in checkpoints.of_steps(lab, directives.steps_of(lab))
        for line in each.after.splitlines()
        if re.match(r" +(if|for|return) .{25}", line)
    }
    assert len(statements) > 5
    assert [line for line in statements if line in page and line not in template] == []


@pytest.mark.parametrize("name", NAMES)
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
def test_a_template_points_to_its_page_in_a_line_that_builds_omit(
    name, encoding, tmp_path
):
    text = (ROOT / f"handouts/{name}.md").read_text("utf-8")
    assert f"](read/{name}.md)" in text.partition("\n")[0]
    saved = tmp_path / "template.md"
    saved.write_text(text, encoding, newline="\r\n")
    assert directives.read(saved) == text[text.index("---\ntitle:") :]


def test_an_update_repairs_edited_missing_and_leftover_files(tmp_path):
    files = {"a.md": "a", "b.md": "b", "c.md": "c", "figures/a.svg": "<svg/>"}
    finished_pages.update(files | {"figures/old.svg": ""}, tmp_path)
    (tmp_path / "a.md").write_text("edited")
    (tmp_path / "b.md").unlink()
    assert finished_pages.stale(files, tmp_path) == ["a.md", "b.md", "figures/old.svg"]
    finished_pages.update(files, tmp_path)
    found = {str(p.relative_to(tmp_path)): p.read_text() for p in tmp_path.rglob("*.*")}
    assert found == files
