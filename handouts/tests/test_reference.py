"""Tests the HTML header reference, the links to it, and the solutions appendix."""

import html
import re
from dataclasses import replace
from pathlib import Path

import pytest

from handouts import build
from handouts.tools import headers, reference
from handouts.tools.errors import HandoutError
from labs.course import course_file
from labs.course.lab import ROOT

HEADERS = headers.find(ROOT, course_file.recommended()["ten-weeks"].chosen_labs())
REFERENCE = reference.Reference(HEADERS)
PAGES = {Path(name).name: data.decode() for name, data in REFERENCE.files().items()}


@pytest.mark.parametrize("name", HEADERS)
def test_a_page_has_every_word_and_anchor_of_its_header(name: str) -> None:
    header = HEADERS[name]
    body = PAGES[header.page].partition("<main>")[2]
    shown = html.unescape(re.sub(r"<[^>]*>", " ", body))
    source = reference.BOILERPLATE.sub("", header.text)
    assert re.findall(r"[A-Za-z<>&]+", shown) == re.findall(r"[A-Za-z<>&]+", source)
    assert build.anchors(body) == {*header.sections, *header.functions} - {""}


def test_only_the_table_in_a_comment_is_preformatted() -> None:
    comment = "/* Before:\n *     4   size\n *     16  hash\n * After. */"
    header = replace(HEADERS["ring.h"], text=comment)
    page = reference.Reference({"ring.h": header}).files()["reference/ring.html"]
    table = '<pre class="aligned" tabindex="0">4   size\n16  hash</pre>'
    assert f"<p>Before:</p>\n{table}\n<p>After.</p>" in page.decode()


def test_the_index_has_all_functions_and_error_codes() -> None:
    code = "\n".join(header.text for header in HEADERS.values())
    declared = re.findall(r"(?m)^(?!typedef)[a-z[][^;(#{]*?(\w+)\([^;]*\);", code)
    assert len(declared) > 150
    names = [*declared, "DYN_ETODO"]
    assert [name for name in names if f">{name}<" not in PAGES["index.html"]] == []


def test_handouts_link_to_headers_except_in_print(tmp_path: Path) -> None:
    text = "[`ring.h`](../labs/include/dynamo/ring.h#ring_open) `lib/pending.h` "
    page = build.to_html(text + "`quorum_vote` `unknown_name`", tmp_path / "page.html")
    assert re.findall(r'href="reference/(.*?)"', page.read_text("utf-8")) == [
        "index.html",
        "ring.html#ring_open",
        "lib-pending.html",
        "quorum.html#quorum_vote",
    ]
    assert 'href="reference' not in build.for_print(page)


@pytest.mark.parametrize(
    "target", ["labs/include/dynamo/ring.h#nowhere", "solution/provided/ring_support.h"]
)
def test_a_dead_link_to_a_header_fails_the_build(target: str) -> None:
    with pytest.raises(HandoutError, match="#nowhere|students do not get"):
        build.reference_of(None).link_handout(f'<a href="../{target}">')


EXERCISES = """\
1. First question

   <details><summary>Solution</summary>

   First answer

   </details>

<details><summary>Hint</summary>A hint</details>

<details><summary>Solution: the race</summary>

<details><summary>Proof</summary>A proof</details>

Second answer

</details>

Last paragraph
"""


def test_solutions_move_to_the_end(tmp_path: Path) -> None:
    page = build.to_html(EXERCISES, tmp_path / "page.html").read_text("utf-8")
    order = ["First question", '"#solution-1"', "A hint", "Last paragraph"]
    order += ["<p>First answer", "Solution 2: the race", "A proof", "Second answer"]
    assert sorted(order, key=page.index) == order
    assert build.linked(page, "") <= build.anchors(page)
