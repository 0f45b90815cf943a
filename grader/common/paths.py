"""Output locations and the paths of built programs.

Output goes to the course's folder. Outside a course folder, commands use an implicit
course. Its folder is the directory in which dynamo-labs was invoked, or build/ in a
checkout of the project.
"""

import os
from pathlib import Path

from grader.common.errors import GraderError
from labs.course import course_file
from labs.course.course_file import Course
from labs.course.lab import ROOT, Lab

FOLDER = os.environ.get("DYNAMO_LABS_CALLER")  # set by grader/packaging/dynamo-labs
INSTALLED = FOLDER is not None
INSTALLED_COMMAND = "dynamo-labs"
COMMAND = [INSTALLED_COMMAND] if INSTALLED else ["python3", "-m", "grader"]
IMPLICIT_COURSE = Course(
    Path(ROOT / "build" if FOLDER is None else FOLDER, course_file.NAME),
    labs={},
    is_implicit=True,
)


def enclosing_course(path: Path) -> Path | None:
    """Returns the course folder that contains `path`, if there is one."""
    path = path.resolve()
    folders = (path, *path.parents)
    return next((f for f in folders if os.path.isfile(f / course_file.NAME)), None)


def find_course(named: str | None, out: str | None) -> Course:
    """Returns the course that --course names, or else the one that contains the --out
    folder or the current folder, or else the implicit course."""
    folder = enclosing_course(Path(named or out or ".").expanduser())
    if named and not folder:
        raise GraderError(
            f"{named} has no {course_file.NAME}; name a folder that "
            f"'{' '.join(COMMAND)} init' created"
        )
    folder = folder or enclosing_course(Path())
    return course_file.load(folder / course_file.NAME) if folder else IMPLICIT_COURSE


def blocking_folder(path: Path) -> Path | None:
    """Returns the innermost folder on a path that other users cannot traverse."""
    folders = (path.resolve(), *path.resolve().parents)
    return next((each for each in folders if not each.stat().st_mode & 0o001), None)


def judge_path(judges: Path, lab: Lab, suite: str) -> Path:
    return judges / f"{lab.id}-{suite}"


def reference_object(reference: Path, name: str) -> Path:
    """Returns the path of the compiled reference version of a source file."""
    return reference / Path(name).with_suffix(".o").name
