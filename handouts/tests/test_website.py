"""Tests the course website, as labs are released one at a time."""

import re
import sys
import tarfile
import zlib
from pathlib import Path

import pytest

from handouts import build
from handouts.tests.course_packages import shortcuts
from handouts.tests.links import dead_links
from handouts.tools import sample_run, sample_scorecard, tour
from handouts.tools.package import check_no_solution_line
from labs.course import frozen
from labs.course.lab_loader import lab_of
from labs.course.syllabus import Syllabus, core
from tests.support import run

COURSE = """\
name = "CS <244b>"
policy = "Work <b>alone</b>."
[lab1]
due = 2030-09-30
[lab3]
due = 2030-11-05
"""


@pytest.fixture
def site(tmp_path: Path) -> Path:
    (tmp_path / "course.toml").write_text(COURSE)
    for lab in ("lab1", "lab3"):
        record = frozen.freeze(lab_of(lab), Syllabus("core"))
        (tmp_path / "grades" / lab).mkdir(parents=True)
        (tmp_path / f"grades/{lab}/frozen.toml").write_text(frozen.to_toml(record))
    (tmp_path / "web site").mkdir()
    return tmp_path / "web site"


def release(site: Path, lab: str, what: str = "html") -> int:
    flags = [f"--lab={lab}", f"--course={site.parent}", f"--out={site}"]
    with shortcuts():
        return build.main([what, *flags])


def test_the_site_has_only_the_released_labs(site: Path) -> None:
    assert release(site, "lab1", "tarball") == 0
    first = {path: path.read_bytes() for path in site.rglob("*.*")}
    home = (site / "index.html").read_text("utf-8")
    for text in ("CS &lt;244b&gt;", "Work &lt;b&gt;alone", "30 September 2030"):
        assert text in home
    linked = {"lab1.html", "lab1.pdf", "dynamo-lab1.tar.gz", "guide.html", "reference"}
    linked.add("sample-run.html")
    assert {path.name for path in site.iterdir()} == {"index.html", *linked}
    assert all(f'href="{name}' in home for name in linked)
    assert 'href="lab3' not in home and not (site / "reference/dvv.html").exists()
    assert dead_links(site) == []

    for text in ("which write is newer?", "5 November 2030", "Not released yet"):
        assert text in home
    assert "A failed run" in home and "The scorecard" not in home
    handout = " ".join((site / "lab1.html").read_text("utf-8").split())
    assert handout.partition("Expect to spend ")[2].partition(",")[0] + "<br>" in home
    assert 'href="index.html"' in handout and 'href="dynamo-lab1.tar.gz"' in handout
    with tarfile.open(site / "dynamo-lab1.tar.gz") as package:
        file = package.extractfile("dynamo-lab1/handouts/lab1.html")
        assert file and b'href="index.html"' not in file.read()

    assert release(site, "lab3") == 0
    home = (site / "index.html").read_text("utf-8")
    assert "30 September 2030" in home and "5 November 2030" in home
    assert (site / "reference/dvv.html").exists()
    pages = {str(path): path.read_bytes() for path in site.rglob("*.html")}
    check_no_solution_line(core(lab_of("lab3")), pages)
    assert not [name for name in pages if tour.PAGE.encode() in pages[name]]
    assert dead_links(site) == []

    (site / "lab3.html").unlink()
    assert set(dead_links(site)) == {"index.html: lab3.html", "lab1.html: lab3.html"}
    assert release(site, "lab1") == 0
    assert {path: path.read_bytes() for path in site.rglob("*.*")} == first


def test_the_instructors_home_page_is_kept(site: Path) -> None:
    (site / "index.html").write_text("Mine")
    assert release(site, "lab1") == 0
    assert (site / "index.html").read_text() == "Mine"
    assert "lab1.html" in (site / "labs.html").read_text("utf-8")
    assert 'href="labs.html"' in (site / "lab1.html").read_text("utf-8")


def test_the_instructors_placeholder_is_no_release(site: Path) -> None:
    (site / "lab3.html").write_text("Coming soon")
    assert release(site, "lab1") == 0
    assert (site / "lab3.html").read_text() == "Coming soon"
    assert 'href="lab3' not in (site / "index.html").read_text("utf-8")


def test_a_tool_that_fills_the_disk_is_reported(
    site: Path, monkeypatch, capsys
) -> None:
    def write_to_full_disk(*_: object) -> None:
        run_tool(["sh", "-c", "/bin/echo page >/dev/full"])

    run_tool = build.run
    monkeypatch.setattr(build, "build_website", write_to_full_disk)
    assert release(site, "lab1") == 1
    assert "device. Nothing was published; free" in capsys.readouterr().err
    assert not list(site.iterdir())


def test_files_of_an_unassigned_lab_are_reported(site: Path, capsys) -> None:
    (site / "lab2.pdf").touch()
    assert release(site, "lab1") == 1
    assert "delete lab2.pdf" in capsys.readouterr().err


@pytest.mark.parametrize("can_tag", [True, False])
def test_the_pdf_is_tagged_if_possible(tmp_path, monkeypatch, capsys, can_tag) -> None:
    """Uses a short page, because a handout takes several seconds to render."""
    monkeypatch.setattr(build, "expand", lambda _: "# Tokens\n\nSee [above](#tokens).")
    if not can_tag:
        monkeypatch.setattr(build, "TAGGED_PDF", "--unknown-option")
    pdf = build.build_pdf(lab_of("lab1"), tmp_path).read_bytes()
    # Recent versions of WeasyPrint compress the PDF's objects.
    for stream in re.findall(rb"(?s)stream\n(x[\x9c\xda].*?)\nendstream", pdf):
        pdf += zlib.decompress(stream)
    assert (b"/StructTreeRoot" in pdf) == can_tag
    assert ("not tagged" in capsys.readouterr().err) != can_tag


def test_a_handout_shows_its_author_and_date(tmp_path: Path) -> None:
    text = "---\nauthor: Ada\ndate: 5 October 2031\n---\n"
    page = build.to_html(text, tmp_path / "page.html").read_text("utf-8")
    assert "<p>Ada</p>" in page and "<p>5 October 2031</p>" in page


def test_the_sample_run_is_up_to_date(tmp_path: Path) -> None:
    """If this fails, regenerate sample-run.json as described in ../README.md."""
    (tmp_path / "site.html").write_text(sample_run.render(), "utf-8")
    run("build/judge/trace-tool", "page", sample_run.TRACE, tmp_path / "run.html")
    run("cmp", tmp_path / "run.html", tmp_path / "site.html")


def test_the_sample_scorecard_renders_without_matplotlib(monkeypatch) -> None:
    monkeypatch.setitem(sys.modules, "matplotlib", None)
    page = sample_scorecard.render()
    assert "misses the goal" in page and page.count("<svg") == 2
