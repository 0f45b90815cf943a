#!/usr/bin/python3
"""Builds what students are handed.

    build.py html|pdf|all --lab lab1 --out build/handouts
    build.py tarball --lab lab1,lab2 --out build/handout --compiled x86_64=build

The first makes lab1.html, one file with everything in it, lab1.pdf from that, and
guide.html, the guide to all labs. The second makes also dynamo-lab1.tar.gz, the package
that a student unpacks (package.py says what goes in), and the same of lab 2. A package
has a guide of its own, with only its lab's commands. Each --compiled names an
architecture and the folder in which `make handout` built its binaries. On failure, it
prints an error and exits with status 1.
"""

from __future__ import annotations

import argparse
import base64
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))  # run by its path

from handouts.tools import directives, package
from handouts.tools.directives import (
    HandoutError,
    expand,
    expand_common_guide,
    expand_guide,
    text_of,
)
from labs.course.errors import UserError
from labs.course.lab import Lab, find_lab, load_lab
from labs.course.syllabus import chosen
from labs.course.syllabus import parse as parse_syllabus

HANDOUTS = Path(__file__).resolve().parent
ROOT = HANDOUTS.parent
GUIDE = "guide.html"
# The path of a drawing, in Markdown's ![text](path) or in HTML's <img src="path">.
DRAWING = re.compile(r'(?:(?<=\]\()|(?<=\bsrc="))[\w./-]+\.svg(?=[)" ])')


def tool(name: str, debian_package: str) -> str:
    path = shutil.which(name)
    if path is None:
        raise HandoutError(
            f"{name} is missing: install the Debian package {debian_package}"
        )
    return path


def run(argv: list[str], stdin: str | None = None) -> None:
    """Runs a tool in silence; what it says is shown when it fails."""
    # WeasyPrint orders sets by hash and stamps fonts with the time.
    steady = os.environ | {
        "PYTHONHASHSEED": "0",
        "SOURCE_DATE_EPOCH": str(package.MTIME),
        "LC_ALL": "C.UTF-8",
    }
    done = subprocess.run(
        argv, input=stdin, text=True, capture_output=True, check=False, env=steady
    )
    if done.returncode != 0:
        raise HandoutError(f"{argv[0]} failed:\n{done.stderr.strip()}")


def build_html(lab: Lab, out: Path) -> Path:
    """The handout's page and, next to it, the guide's, which it links to."""
    guide = build_common_guide(lab, out)
    page = to_html(expand(lab), out / f"{lab.id}.html", lab)
    check_links(lab, page, guide)
    return page


def build_common_guide(lab: Lab, out: Path) -> Path:
    return to_html(expand_common_guide(lab.root), out / GUIDE)


def package_guide(lab: Lab, page: Path) -> bytes:
    """The guide in the lab's package. `page` is the handout, which links to it."""
    with tempfile.TemporaryDirectory() as folder:
        guide = to_html(expand_guide(lab), Path(folder, GUIDE), lab)
        check_links(lab, page, guide)
        return guide.read_bytes()


def to_html(markdown: str, page: Path, lab: Lab | None = None) -> Path:
    """Conditions in pictures are evaluated for `lab`."""
    pandoc = tool("pandoc", "pandoc")
    page.parent.mkdir(parents=True, exist_ok=True)
    run(
        [
            pandoc,
            *("+RTS", "-A64m", "-RTS"),  # fewer garbage collections
            "--from=markdown",
            "--to=html5",
            "--standalone",
            "--self-contained",
            "--section-divs",
            "--toc",
            "--toc-depth=3",
            "--shift-heading-level-by=1",
            "--highlight-style=tango",
            f"--template={HANDOUTS / 'tools/template.html'}",
            f"--css={HANDOUTS / 'tools/style.css'}",
            f"--resource-path={HANDOUTS}",
            f"--output={page}",
        ],
        stdin=DRAWING.sub(lambda path: data_url(path[0], lab), markdown),
    )
    return page


def data_url(drawing: str, lab: Lab | None) -> str:
    """The drawing as an address, so that it stays an <img>. Debian 13's pandoc turns
    an SVG file into an <svg> element, which has no text alternative, and no light
    background on a dark page."""
    try:
        content = (HANDOUTS / drawing).read_bytes()
    except OSError as error:
        raise HandoutError(
            f"cannot read the picture handouts/{drawing} ({error.strerror}): add it, "
            "or correct its name in the text"
        ) from None
    if lab is not None:
        content = directives.select(
            content.decode(), directives.true_names(lab)
        ).encode()
    return f"data:image/svg+xml;base64,{base64.b64encode(content).decode()}"


def check_links(lab: Lab, page: Path, guide: Path) -> None:
    """Every link within the two pages, or from the handout to the guide, and every
    anchor of lab.toml leads somewhere."""
    handout, common = (path.read_text(encoding="utf-8") for path in (page, guide))
    parts = {part.anchor for part in lab.parts}
    missing = {
        text_of(lab).name: linked(handout, "") - anchors(handout)
        | parts - anchors(handout),
        "guide.md": (linked(common, "") | linked(handout, GUIDE)) - anchors(common),
    }
    for name, wanted in missing.items():
        for anchor in sorted(wanted):
            raise HandoutError(f"{name} has no section with the anchor #{anchor}")


def anchors(text: str) -> set[str]:
    return set(re.findall(r'\bid="([^"]+)"', text))


def linked(text: str, page: str) -> set[str]:
    """The anchors in links to a page."""
    return set(re.findall(rf'href="{re.escape(page)}#([^"]+)"', text))


def build_pdf(lab: Lab, out: Path) -> Path:
    weasyprint = tool("weasyprint", "weasyprint")
    page = build_html(lab, out)
    pdf = page.with_suffix(".pdf")
    # On paper nothing is folded, and a link to another file would name this machine's.
    text = page.read_text(encoding="utf-8").replace("<details", "<details open")
    link = rf'<a\s+href="{GUIDE}[^"]*"[^>]*>(.*?)</a>'
    text = re.sub(link, r"<em>\1</em>", text, flags=re.DOTALL)
    run([weasyprint, "--quiet", "-", str(pdf)], stdin=text)
    return pdf


def parse(argv: list[str] | None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(description="Build what students are handed.")
    parser.add_argument("what", choices=["html", "pdf", "all", "tarball"])
    parser.add_argument(
        "--lab", default="lab1", help="the labs' ids, with commas (default: lab1)"
    )
    parser.add_argument("--track", help="core or full (default: full)")
    parser.add_argument("--parts", help="such as A,B (default: all)")
    parser.add_argument(
        "--reference",
        type=Path,
        default=ROOT / "build/reference",
        help="where `make reference` puts its objects (default: build/reference)",
    )
    parser.add_argument(
        "--compiled",
        action="append",
        default=[],
        metavar="MACHINE=FOLDER",
        help="judges and the reference's objects for a kind of machine (uname -m)",
    )
    parser.add_argument("--out", type=Path, required=True, help="where to")
    return parser.parse_args(argv)


def build(lab: Lab, options: argparse.Namespace) -> None:
    if options.what == "html":
        print(build_html(lab, options.out))
        return
    pdf = build_pdf(lab, options.out)
    page = pdf.with_suffix(".html")
    print(page, pdf, sep="\n")
    if options.what == "tarball":
        made = {f"handouts/{path.name}": path.read_bytes() for path in (page, pdf)}
        made[f"handouts/{GUIDE}"] = package_guide(lab, page)
        made |= package.reference_objects(lab, options.reference)
        for pair in options.compiled:
            machine, _, folder = pair.partition("=")
            made |= package.compiled(lab, Path(folder), machine)
        print(package.write(lab, made, options.out))


def main(argv: list[str] | None = None) -> int:
    options = parse(argv)
    try:
        syllabus = parse_syllabus(options.track, options.parts)
        for lab_id in options.lab.split(","):
            build(chosen(load_lab(find_lab(lab_id)), syllabus), options)
    except UserError as error:
        print(f"handouts: {error}.", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
