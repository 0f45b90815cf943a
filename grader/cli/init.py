"""The init command, which creates a course folder."""

import argparse
import os
import secrets
import shlex
import shutil
from dataclasses import replace
from pathlib import Path

from grader import migrations
from grader.cli.folder_guard import protect_course
from grader.common import git_clean, privacy
from grader.common.errors import GraderError
from grader.common.paths import COMMAND, INSTALLED, enclosing_course
from grader.results import course_secret, settings
from grader.results.result import write_shared
from grader.scores import class_results
from labs.course import course_file, frozen
from labs.course.course_file import Course
from labs.course.file_url import COURSES, in_container, warn_if_unshared, workspace
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import all_labs

GITIGNORE = """\
# The report, collect and checkoffs commands regenerate these files.
/grades/**/.generated.json
/grades/**/gradebook.csv
/grades/**/import.csv
/grades/**/students/
/grades/*.html
/grades/*/*.html
/grades/*/.lock*
/grades/*/.similar.json
/grades/*/attachments/
/grades/*/checkoffs/*.html
/grades/*/checkoffs/keys/
/grades/*/checkoffs/sheets/
/grades/*/feedback.zip
"""
GITATTRIBUTES = """\
# Stored files are named after their checksums, so git must not change line endings.
/grades/** -text
# The lines of these files are independent of each other.
/grades/*/*.jsonl merge=union
/grades/*/.roster* merge=union
"""


def _template(name: str) -> Course:
    recommended = course_file.recommended()
    if name in recommended:
        return recommended[name]
    path = Path(name).expanduser() / course_file.NAME
    if not path.is_file():
        raise GraderError(
            f"--course {name}: there is no such course; use {', '.join(recommended)} "
            "or the course folder of an earlier term"
        )
    return course_file.load(path)


def _graded_labs(folder: Path) -> dict[Lab, Path]:
    return class_results.with_results(all_labs(), folder.resolve())


def _save_settings(stored: settings.Settings, source: Path, target: Path) -> None:
    """Saves the settings of `source` in `target`, and adapts their relative paths."""
    terms = [os.path.relpath(source / each, target) for each in stored.earlier_terms]
    settings.save(target, replace(stored, earlier_terms=terms))


def _course_of(adopted: dict[Lab, Path]) -> Course | None:
    """Returns the course whose grades these folders hold, if there is one."""
    for lab, path in adopted.items():
        folder = enclosing_course(path)
        if folder and path == folder / "grades" / lab.id:
            return course_file.load(folder / course_file.NAME)
    return None


def _copy_course(old: Course, new: Course) -> None:
    """Copies everything except the git repository. course.toml comes last, so that an
    interrupted copy is not mistaken for a course."""
    names = {path.name for path in old.folder.iterdir()} - {".git"}
    if taken := sorted(name for name in names if (new.folder / name).exists()):
        raise GraderError(f"{new.folder} already has {taken[0]}; choose a new folder")
    ignore = shutil.ignore_patterns(".git", course_file.NAME)
    shutil.copytree(
        old.folder, new.folder, symlinks=True, ignore=ignore, dirs_exist_ok=True
    )
    protect_course(new.folder)  # the original's permissions were copied too
    for lab in old.labs:
        if (stored := settings.load(old.results(lab))).earlier_terms:
            _save_settings(stored, old.results(lab), new.results(lab))
    shutil.copy(old.path, new.path)
    print(f"Copied the whole course from {old.folder} to {new.folder}.")


def _adopt(lab: Lab, source: Path, target: Path) -> frozen.Frozen | None:
    """Copies a lab's results folder into a course, and returns its frozen record."""
    record, stored = migrations.open_class(lab, source)
    if source != target:
        # An interrupted copy must not be mistaken for the class's results.
        partial = target.with_name(f".{target.name}.new")
        ignore = shutil.ignore_patterns(".git")
        shutil.copytree(source, partial, ignore=ignore, dirs_exist_ok=True)
        partial.rename(target)
    migrations.back_up_checkoff_pages(target)  # git ignores the originals
    _save_settings(stored, source, target)
    if record is not None:
        write_shared(target / frozen.NAME, frozen.to_toml(record).encode())
    print(f"Adopted the results in {source}.")
    return record


@privacy.public()
def _add_lines(path: Path, text: str) -> None:
    old = path.read_bytes() + b"\n" if path.is_file() else b""
    write_shared(path, old + text.encode())


def _check_location(folder: Path) -> None:
    """The container shares only its workspace with the user's computer, so a course may
    be inside the kit there."""
    shared = workspace() / COURSES / folder.name if in_container() else None
    if folder.is_relative_to(ROOT) and not (shared and folder.parent == ROOT / COURSES):
        raise GraderError(
            f"{folder} is inside the kit; choose a folder such as "
            f"{shared or '~/cs244b-fall'}"
        )
    if os.environ.get("CODESPACES") and folder.is_relative_to(Path.home()):
        raise GraderError(
            f"rebuilding this codespace would delete {folder}; choose a folder such as "
            f"{shared or Path('/workspaces', folder.name)}"
        )


def _protect(folder: Path) -> None:
    # In the container, the warning below asks the user to move the course into the kit.
    if in_container() and not folder.is_relative_to(workspace()):
        git_clean.make_repository(folder)
    protect_course(folder)
    warn_if_unshared(folder, workspace() / COURSES)


def init(args: argparse.Namespace) -> int:
    folder = Path(args.folder).expanduser().resolve()
    _check_location(folder)
    if existing := enclosing_course(folder):
        raise GraderError(
            f"{existing} already holds a course; edit its {course_file.NAME}, or "
            "choose a folder outside it for a new term"
        )
    template = _template(args.template or course_file.DEFAULT)
    course = replace(template, path=folder / course_file.NAME, term="")
    source = (
        Path(args.adopt).expanduser() if args.adopt else args.course.folder / "grades"
    )
    adopted = _graded_labs(source) if args.adopt is not None else {}
    if args.adopt is not None and not adopted:
        raise GraderError(f"{source} has no results; name their folder after --adopt")
    if set(_graded_labs(folder / "grades").values()) - set(adopted.values()):
        raise GraderError(
            f"{folder} already has results; choose another folder for a new term, or "
            f"keep them with --adopt {shlex.quote(str(folder / 'grades'))}"
        )
    if old := _course_of(adopted):
        if args.template and template.labs != old.labs:
            raise GraderError(f"--adopt copies the labs of {old.path}; omit --course")
        _copy_course(old, course)
        _protect(folder)
        return 0
    with privacy.public():  # a web server may have to reach handout/
        folder.mkdir(parents=True, exist_ok=True)
    labs, puzzle_points = dict(course.labs), dict(course.puzzle_points)
    for lab, path in adopted.items():
        if record := _adopt(lab, path, course.results(lab.id)):
            labs[lab.id] = record.syllabus
            puzzle_points.pop(lab.id, None)
            puzzle_points.update((lab.id, points) for _, points in record.puzzles)
    course = replace(
        course, labs=dict(sorted(labs.items())), puzzle_points=puzzle_points
    )
    _add_lines(folder / ".gitignore", GITIGNORE)
    _add_lines(folder / ".gitattributes", GITATTRIBUTES)
    # Every copy of the course derives the same seeds and sheets from this secret.
    if not (secret := folder / "grades" / course_secret.NAME).exists():
        known = [path.with_name(secret.name) for path in adopted.values()]
        kept = next((path.read_bytes() for path in known if path.is_file()), b"")
        write_shared(secret, kept or secrets.token_hex(32).encode(), course_secret.MODE)
    agents = template.agents_file()
    with privacy.public():
        if agents is not None and course.agents_file() is None:
            write_shared(folder / course_file.AGENTS, agents)
        write_shared(course.path, course_file.to_toml(course).encode())
    print(f"Created {course.path}:")
    print(*(f"  {lab}  {each}" for lab, each in course.labs.items()), sep="\n")
    if not args.template and not adopted:
        print(
            f"This is the default course, {course_file.DEFAULT}. The recommended one "
            "is shorter: --course six-weeks."
        )
    quoted = shlex.quote(str(folder))
    handout = f"{' '.join(COMMAND)} handout --lab {min(course.labs)}"
    command = (
        f"cd {quoted} && {handout}" if INSTALLED else f"{handout} --course {quoted}"
    )
    if not course.checkoff_points:
        print(
            "A coding assistant can earn every point for code. We recommend enabling "
            "checkoff = 40 for labs 2 to 4, which adds 40 points for a supervised quiz."
        )
    print(f"Fill in the name, term, time zone and due dates. Then run: {command}")
    _protect(folder)
    return 0
