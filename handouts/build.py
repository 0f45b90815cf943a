#!/usr/bin/python3
"""Builds the handouts and student packages.

  build.py html|pdf|all --lab lab1 --out build/handouts
  build.py tarball --lab lab1,lab2 --out build/handout --compiled x86_64=build

`html` writes lab1.html, and updates the rest of the course's website in the output
folder. `pdf` and `all` also convert the handout to lab1.pdf. `tarball` also writes each
lab's student package, such as dynamo-lab1.tar.gz; tools/package.py defines its
contents. Each --compiled option names an architecture and the directory in which
`make handout` built its binaries.

The output folder changes only if everything was built. On failure, the script prints an
error and exits with status 1.
"""

import argparse
import base64
import errno
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from dataclasses import replace
from functools import cache
from html import escape
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1]))  # when run as a script
if __name__ == "__main__":  # Ctrl-C during the slow imports must not print a traceback
    signal.signal(signal.SIGINT, signal.SIG_DFL)

from handouts.diagrams import catalog
from handouts.tools import (
    checkpoints,
    directives,
    headers,
    home_page,
    model_answers,
    navigation,
    package,
    policy,
    reference,
    release,
    solutions,
    tour,
    website,
)
from handouts.tools.directives import expand, expand_common_guide, expand_guide, text_of
from handouts.tools.errors import HandoutError
from labs.course import course_file, frozen, short_path, site_files, syllabus
from labs.course.course_file import Course
from labs.course.errors import UserError
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs, find_lab, load_lab
from labs.course.site_draft import Draft, drafting

HANDOUTS = Path(__file__).resolve().parent
ROOT = HANDOUTS.parent
GUIDE = "guide.html"
DISK_FULL = errno.ENOSPC, errno.EDQUOT
TAGGED_PDF = "--pdf-variant=pdf/ua-1"
# Matches the path of an SVG image in Markdown's ![text](path) or HTML's <img
# src="path">.
SVG_PATH = re.compile(r'(?:(?<=\]\()|(?<=\bsrc="))[\w./-]+\.svg(?=[)" ])')


def tool(name: str, debian_package: str) -> str:
    path = shutil.which(name)
    if path is None:
        raise HandoutError(
            f"{name} is missing: install the Debian package {debian_package}"
        )
    return path


def run(argv: list[str], stdin: str | None = None) -> None:
    """Runs a tool, and shows its error output only if it fails."""
    # Make the output reproducible: WeasyPrint iterates over sets in hash order, and
    # writes timestamps into fonts.
    environment = os.environ | {
        "PYTHONHASHSEED": "0",
        "SOURCE_DATE_EPOCH": str(package.MTIME),
        "LC_ALL": "C.UTF-8",
    }
    result = subprocess.run(
        argv, input=stdin, text=True, capture_output=True, check=False, env=environment
    )
    if result.returncode != 0:
        for code in DISK_FULL:
            if os.strerror(code) in result.stderr:
                raise OSError(code, os.strerror(code))
        raise HandoutError(f"{argv[0]} failed:\n{result.stderr.strip()}")


def build_html(lab: Lab, out: Path, metadata: Sequence[str] = ()) -> Path:
    return to_html(expand(lab), out / f"{lab.id}.html", lab, metadata)


def reference_of(lab: Lab | None) -> reference.Reference:
    if lab is None:
        return reference.Reference(headers.find(ROOT))
    labs = self_study_labs() if lab.self_study else [lab]
    return reference.Reference(headers.find(lab.root, labs))


def build_website(built: Sequence[Lab], draft: Draft, course: Course | None) -> None:
    """Updates the pages that the released labs share."""
    released = website.released_labs(draft)
    guide = to_html(expand_common_guide(released), draft.new / GUIDE)
    for lab in built:
        check_links(lab, draft.new / f"{lab.id}.html", guide)
    website.write(draft, released, built, course)


@cache
def self_study_labs() -> list[Lab]:
    core = syllabus.Syllabus("core")
    return [replace(syllabus.chosen(lab, core), self_study=True) for lab in all_labs()]


@cache
def common_guide(self_study: bool) -> str:
    """Returns the HTML of the guide for a folder with several labs."""
    labs = self_study_labs() if self_study else all_labs()
    text = expand_common_guide(labs)
    with tempfile.TemporaryDirectory() as folder:
        page = to_html(text, Path(folder, GUIDE)).read_text("utf-8")
    return navigation.with_links(page, home_page.NAME) if self_study else page


def documents_for_all_labs(self_study: bool) -> dict[str, bytes]:
    """Returns the course-wide documents, which replace the lab-specific versions when
    several labs share a folder."""
    labs = self_study_labs() if self_study else all_labs()
    scenarios = "tests/nemesis/README.md"
    texts = {
        "README.md": directives.fill_common(labs, HANDOUTS / "student-README.md"),
        scenarios: directives.fill_common(labs, ROOT / scenarios),
        f"handouts/{GUIDE}": common_guide(self_study),
    }
    return {f"labs/all-labs/{name}.in": text.encode() for name, text in texts.items()}


@cache
def self_study_home() -> str:
    labs = self_study_labs()
    files = [name for lab in labs for name in home_page.files_of(lab).values()]
    return home_page.render(labs, files, None)


@cache
def tour_page() -> str:
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, tour.PAGE)
        page = to_html(tour.page_markdown(), path, self_study_labs()[0])
        return navigation.with_links(page.read_text("utf-8"), home_page.NAME)


def self_study_pages(lab: Lab, handout: Path) -> dict[str, str]:
    """Returns a lab's pages for a self-study folder, which always has all labs."""
    next_lab = navigation.lab_after(lab, self_study_labs())
    pages = {home_page.NAME: self_study_home(), GUIDE: common_guide(self_study=True)}
    pages[tour.PAGE] = tour_page()
    pages |= home_page.examples(self_study_home())
    with tempfile.TemporaryDirectory() as folder:
        answers = Path(folder, f"{lab.id}-answers.html")
        for page in (handout, to_html(model_answers.markdown(lab), answers, lab)):
            text = page.read_text("utf-8")
            pages[page.name] = navigation.with_links(text, home_page.NAME, next_lab)
    return pages


def class_pages(lab: Lab, handout: Path) -> dict[str, str]:
    with tempfile.TemporaryDirectory() as folder:
        guide = to_html(expand_guide(lab), Path(folder, GUIDE), lab)
        check_links(lab, handout, guide)
        return {page.name: page.read_text("utf-8") for page in (handout, guide)}


def package_documents(lab: Lab, page: Path) -> dict[str, bytes]:
    """Returns the handout `page` and the pages that it links to, keyed by their paths
    in the package."""
    texts = self_study_pages(lab, page) if lab.self_study else class_pages(lab, page)
    pages = {name: text.encode() for name, text in texts.items()}
    pages |= reference_of(lab).files()
    packaged = {f"handouts/{name}": data for name, data in pages.items()}
    if lab.self_study and lab.id in short_path.PATH:
        packaged |= checkpoints.whole_files(lab, directives.steps_of(lab))
    return packaged | documents_for_all_labs(self_study=lab.self_study)


def to_html(
    markdown: str, page: Path, lab: Lab | None = None, metadata: Sequence[str] = ()
) -> Path:
    """Converts Markdown to an HTML page. Conditions in SVG images are evaluated for
    `lab`. `metadata` has NAME=HTML items for the template."""
    pandoc = tool("pandoc", "pandoc")
    page.parent.mkdir(parents=True, exist_ok=True)
    markdown = solutions.moved_to_end(markdown)
    run(
        [
            pandoc,
            *("+RTS", "-A64m", "-RTS"),  # reduces garbage collection time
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
            *(f"--variable={item}" for item in metadata),
            f"--output={page}",
        ],
        stdin=SVG_PATH.sub(lambda path: data_url(path[0], lab), markdown),
    )
    page.write_text(reference_of(lab).link_handout(page.read_text("utf-8")), "utf-8")
    return page


def read_svg(image: str) -> bytes:
    """Reads an image, or generates it if there is no such file."""
    try:
        return (HANDOUTS / image).read_bytes()
    except OSError as error:
        if document := catalog.generated().get(os.path.normpath(image)):
            return document.encode()
        raise HandoutError(
            f"cannot read the image handouts/{image} ({error.strerror}): add the "
            "file, or correct its name in the text"
        ) from None


def data_url(image: str, lab: Lab | None) -> str:
    """Returns an SVG file as a data URL, so that pandoc keeps it in an <img> element.

    Debian 13's pandoc would otherwise inline the file as an <svg> element, which has no
    alt text and gets no light background in dark mode.
    """
    content = read_svg(image)
    if lab is not None:
        content = directives.select(
            content.decode(), directives.true_names(lab)
        ).encode()
    return f"data:image/svg+xml;base64,{base64.b64encode(content).decode()}"


def check_links(lab: Lab, page: Path, guide: Path) -> None:
    """Fails if any of these has no target: a link within either page, a link from the
    handout to the guide, or an anchor in lab.toml."""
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
    """Returns the anchors of all links from `text` to `page`."""
    return set(re.findall(rf'href="{re.escape(page)}#([^"]+)"', text))


def for_print(page: Path) -> str:
    """Expands all collapsed text. Also removes the links to other pages, which would
    become absolute paths on this machine."""
    text = page.read_text(encoding="utf-8").replace("<details", "<details open")
    # A paragraph that ends with a colon stays on the same page as what it introduces.
    text = re.sub(r"(?s)<p>(?=(?:(?!</p>).)*:</p>)", '<p class="lead-in">', text)
    text = re.sub(  # WeasyPrint ignores the start attribute
        r'<ol start="(\d+)"',
        lambda start: f'<ol style="counter-reset: list-item {int(start[1]) - 1}"',
        text,
    )
    return re.sub(r'(?s)<a\s+href="(?!#|\w+:)[^>]*>(.*?)</a>', r"\1", text)


def build_pdf(lab: Lab, out: Path, metadata: Sequence[str] = ()) -> Path:
    weasyprint = tool("weasyprint", "weasyprint")
    page = build_html(lab, out, metadata)
    pdf = page.with_suffix(".pdf")
    arguments, text = ["--quiet", "-", str(pdf)], for_print(page)
    try:
        run([weasyprint, TAGGED_PDF, *arguments], stdin=text)
    except HandoutError:  # tagging is experimental, and needs WeasyPrint 57 or later
        run([weasyprint, *arguments], stdin=text)
        print(
            f"Warning: {pdf.name} is not tagged for screen readers. To tag it, upgrade "
            "WeasyPrint.",
            file=sys.stderr,
        )
    return pdf


def parse(argv: list[str] | None) -> argparse.Namespace:
    parser = argparse.ArgumentParser(
        description="Build the handouts and student packages."
    )
    parser.add_argument("what", choices=["html", "pdf", "all", "tarball"])
    parser.add_argument(
        "--lab", default="lab1", help="comma-separated lab IDs (default: lab1)"
    )
    parser.add_argument(
        "--course",
        type=Path,
        help="a course folder, which replaces --track and --parts",
    )
    parser.add_argument(
        "--frozen",
        type=Path,
        help="without a course: a folder with LAB/frozen.toml for each lab",
    )
    parser.add_argument("--track", help="core or full (default: full)")
    parser.add_argument(
        "--parts", help="comma-separated parts, by name or letter (default: all)"
    )
    parser.add_argument(
        "--reference",
        type=Path,
        default=ROOT / "build/reference",
        help="output directory of `make reference` (default: build/reference)",
    )
    parser.add_argument(
        "--compiled",
        action="append",
        default=[],
        metavar="MACHINE=FOLDER",
        help="build directory with the judges and reference objects for an "
        "architecture, as named by uname -m",
    )
    parser.add_argument("--out", type=Path, required=True, help="output directory")
    parser.add_argument(
        "--draft",
        type=Path,
        help="leave the changes or the error in this draft, which the caller publishes",
    )
    return parser.parse_args(argv)


def of_course(lab: Lab, folder: Path) -> tuple[Lab, list[str]]:
    """Returns the course's version of a lab, and the metadata for its handout."""
    course = course_file.load(folder / course_file.NAME)
    record = frozen.load(course.results(lab.id))
    if record is None:
        raise HandoutError(f"{lab.id} is not frozen yet; run dynamo-labs handout")
    lab = frozen.apply(lab, record)
    if not lab.has_current_rules:
        raise HandoutError(
            f"{lab.id} was frozen with earlier rules; run dynamo-labs handout"
        )
    metadata = [f"course={escape(course.title)}"]
    if due := course.due.get(lab.id):
        metadata.append(f"due={course_file.due_text(due)}")
    if credit := course.late_credit.get(lab.id):
        metadata.append(f"late={course_file.late_text(credit)}")
    if points := course.checkoff_points.get(lab.id):
        metadata.append(f"checkoff={points:g}")
    metadata.append(f"policy={policy.to_html(course.policy)}")
    return lab, metadata


def without_course(lab: Lab, options: argparse.Namespace) -> Lab:
    """Applies the frozen record if there is one, and otherwise --track and --parts.
    Warns if the selection differs from the last package's."""
    record = frozen.load(options.frozen / lab.id) if options.frozen else None
    typed = syllabus.parse(options.track, options.parts, lab)
    new = record.syllabus if record else typed
    old = syllabus.of_package(lab, options.out)
    if old and (old.track, old.parts_of(lab)) != (new.track, new.parts_of(lab)):
        print(f"Warning: replacing {lab.id}'s files for the {old}.", file=sys.stderr)
    return frozen.apply(lab, record) if record else syllabus.chosen(lab, new)


def build(
    lab: Lab,
    options: argparse.Namespace,
    metadata: Sequence[str] = (),
    staging: Path | None = None,
) -> None:
    """Writes a lab's pages and package to `staging`, or else to the output folder."""
    out = staging or options.out
    if options.what == "html":
        build_html(lab, out, metadata)
        return
    pdf = build_pdf(lab, out, metadata)
    page = pdf.with_suffix(".html")
    if options.what == "tarball":
        generated = package_documents(lab, page)
        generated[f"handouts/{pdf.name}"] = pdf.read_bytes()
        generated |= package.reference_objects(lab, options.reference)
        if options.course:
            course = course_file.load(options.course / course_file.NAME)
            if (agents := course.agents_file()) is not None:
                generated[package.AGENTS] = agents
        for pair in options.compiled:
            machine, _, folder = pair.partition("=")
            generated |= package.compiled(lab, Path(folder), machine)
        package.write(lab, generated, out)


def build_labs(options: argparse.Namespace, staging: Path) -> list[Lab]:
    built = []
    for lab_id in options.lab.split(","):
        lab = load_lab(find_lab(lab_id))
        if options.course:
            lab, metadata = of_course(lab, options.course)
        else:
            lab, metadata = without_course(lab, options), []
        print(lab.label + syllabus.describe_selection(lab), file=sys.stderr)
        build(lab, options, metadata, staging)
        built.append(lab)
    return built


def build_draft(options: argparse.Namespace, draft: Draft) -> None:
    course = None
    if options.course:
        course = course_file.load(options.course / course_file.NAME)
        site_files.check_assigned(draft.site, course)
    built = build_labs(options, draft.new)
    for name in (name for lab in built for name in site_files.names(lab.id)):
        if (draft.new / name).exists():
            draft.report(str(draft.site / name), "stdout")
    if options.what == "tarball":
        release.report(built, draft)
    build_website(built, draft, course)


def describe(error: UserError | OSError) -> str:
    if not isinstance(error, OSError):
        return str(error)
    # tempfile.gettempdir() would skip a folder that is full.
    path = error.filename or f"temporary files in {os.environ.get('TMPDIR') or '/tmp'}"
    if error.errno in DISK_FULL:
        return (
            f"cannot write {path}: {error.strerror}. Nothing was published; free some "
            "disk space, and run the same command again"
        )
    return (
        f"cannot use {path}: {error.strerror or error}. Nothing was published; check "
        "its permissions, and run the same command again"
    )


def build_for_caller(options: argparse.Namespace) -> None:
    """Stores any error in the draft, so that make adds no message of its own."""
    draft = Draft(options.out, options.draft)
    try:
        build_draft(options, draft)
    except (UserError, OSError) as error:
        draft.fail(describe(error))


def build_and_publish(options: argparse.Namespace) -> None:
    with tempfile.TemporaryDirectory(prefix="dynamo-handout-") as temporary:
        with drafting(options.out, Path(temporary)) as draft:
            build_draft(options, draft)
            draft.publish()


def main(argv: list[str] | None = None) -> int:
    options = parse(argv)
    try:
        if options.draft:
            build_for_caller(options)
        else:
            build_and_publish(options)
    except (UserError, OSError) as error:
        print(f"handouts: {describe(error)}.", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("\nhandouts: interrupted; run the same command again.", file=sys.stderr)
        return 130
    return 0


if __name__ == "__main__":
    for number in (signal.SIGINT, signal.SIGTERM):  # remove the temporary files
        signal.signal(number, signal.default_int_handler)
    sys.exit(main())
