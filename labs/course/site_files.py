"""Determines from a website's files which labs are released."""

from pathlib import Path

from labs.course.course_file import Course
from labs.course.errors import UserError
from labs.course.lab_loader import all_labs

FOLDER = "handout"  # the default website, in the course folder
# Every handout has this slot (see handouts/tools/navigation.py).
_HANDOUT_MARKER = b'<span class="home-link">'


def names(lab_id: str) -> tuple[str, str, str]:
    """Returns the file names of a lab's page, PDF and package."""
    return f"{lab_id}.html", f"{lab_id}.pdf", f"dynamo-{lab_id}.tar.gz"


def is_handout(page: Path) -> bool:
    """Returns False if the page is missing, or if the instructor wrote it."""
    return page.is_file() and _HANDOUT_MARKER in page.read_bytes()


def released(site: Path, course: Course) -> list[str]:
    """Returns the IDs of the labs whose page and package are both on the website."""
    found = []
    for lab_id in course.labs:
        page, _, package = names(lab_id)
        if (site / page).is_file() and (site / package).is_file():
            found.append(lab_id)
    return found


def check_assigned(site: Path, course: Course) -> None:
    """Fails if the website has files of a lab that is not part of the course."""
    for lab in all_labs():
        present = [name for name in names(lab.id) if (site / name).exists()]
        if present and lab.id not in course.labs:
            raise UserError(
                f"{course.path} has no [{lab.id}], but the website in {site} does; "
                f"delete {', '.join(present)} there, and run this command again"
            )
