"""Writes the home page, the navigation and the header reference of a course's website.

The site is the output folder of the handouts. These functions write only to a draft of
it (see labs/course/site_draft.py).
"""

from collections.abc import Sequence
from pathlib import Path

from handouts.tools import headers, home_page, navigation, plain_page, reference
from labs.course import frozen, site_files, syllabus
from labs.course.course_file import Course
from labs.course.file_url import page_name
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs
from labs.course.site_draft import Draft


def released_labs(draft: Draft) -> list[Lab]:
    """Returns the labs that will have a handout. A preview needs no package."""
    found = []
    for lab in all_labs():
        page, _, package = map(draft.path, site_files.names(lab.id))
        if site_files.is_handout(page) or (page.is_file() and package.is_file()):
            found.append(lab)
    return found


def as_assigned(lab: Lab, out: Path, course: Course | None) -> Lab:
    """Returns a lab with the parts that students got, or are going to get."""
    if course is None:
        selection = syllabus.of_package(lab, out) or syllabus.Syllabus()
        return syllabus.chosen(lab, syllabus.Syllabus(selection.track), selection.parts)
    if record := frozen.load(course.results(lab.id)):
        return frozen.apply(lab, record)
    return syllabus.chosen(lab, course.labs[lab.id])


def write_navigation(draft: Draft, labs: Sequence[Lab], home: str) -> None:
    following = {lab.id: navigation.lab_after(lab, labs) for lab in labs}
    for name in ("guide", *following):
        text = draft.path(f"{name}.html").read_text("utf-8")
        *_, package = site_files.names(name)
        package = package if draft.path(package).is_file() else ""
        text = navigation.with_links(text, home, following.get(name), package)
        (draft.new / f"{name}.html").write_text(text, "utf-8")


def write_reference(draft: Draft, labs: Sequence[Lab]) -> None:
    """Writes reference pages for the headers used by the released labs or the guide."""
    names = ["guide", *(lab.id for lab in labs)]
    texts = "".join(draft.path(f"{name}.html").read_text("utf-8") for name in names)
    known = headers.find(labs[0].root, map(syllabus.core, labs))
    old = (draft.site / reference.FOLDER).glob("*.html")
    for page in filter(plain_page.is_generated, old):
        draft.remove(f"{reference.FOLDER}/{page.name}")
    (draft.new / reference.FOLDER).mkdir(exist_ok=True)
    for name, data in reference.Reference(known).used_by(texts).files().items():
        (draft.new / name).write_bytes(data)


def write(
    draft: Draft, labs: Sequence[Lab], built: Sequence[Lab], course: Course | None
) -> None:
    """`labs` are the released labs, of which this run has just rebuilt `built`."""
    write_reference(draft, labs)
    out = draft.site
    page = out / home_page.NAME
    if page.exists() and not plain_page.is_generated(page):
        page = out / "labs.html"  # do not overwrite a custom home page
    planned = [lab for lab in all_labs() if lab.id in course.labs] if course else labs
    rebuilt = {lab.id: lab for lab in built}
    shown = [rebuilt.get(lab.id) or as_assigned(lab, out, course) for lab in planned]
    names = (name for lab in labs for name in site_files.names(lab.id))
    files = {name for name in names if draft.path(name).exists()}
    home = home_page.render(shown, files, course)
    for name, text in {page.name: home, **home_page.examples(home)}.items():
        (draft.new / name).write_text(text, "utf-8")
    write_navigation(draft, labs, page.name)
    released = ", ".join(lab.id for lab in labs)
    draft.report(f"The website has {released}. Its home page is {page_name(page)}.")
