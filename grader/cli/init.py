"""The init command, which creates a course folder."""

from __future__ import annotations

import argparse
import os
import secrets
import shlex
import shutil
from dataclasses import replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.paths import COMMAND, INSTALLED, enclosing_course, products
from grader.grades import class_results, migrate_points, settings
from grader.results.result import write_shared
from labs.course import course_file, frozen
from labs.course.course_file import Course
from labs.course.lab import ROOT, Lab, all_labs
from labs.course.syllabus import Syllabus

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


def _adopt(lab: Lab, source: Path, target: Path) -> Syllabus | None:
    """Copies a lab's results folder into a course, and returns its selection."""
    from grader.checkoffs.folder import back_up_legacy_pages  # not in the autograder

    record, stored = migrate_points.load(lab, source)
    if source != target:
        # An interrupted copy must not be mistaken for the class's results.
        partial = target.with_name(f".{target.name}.new")
        shutil.copytree(source, partial, dirs_exist_ok=True)
        partial.rename(target)
    back_up_legacy_pages(target)  # git ignores the originals
    terms = [os.path.relpath(source / each, target) for each in stored.earlier_terms]
    settings.save(target, replace(stored, earlier_terms=terms))
    if record is not None:
        write_shared(target / frozen.NAME, frozen.to_toml(record).encode())
    print(f"Adopted the results in {source}.")
    return record.syllabus if record else None


def _add_lines(path: Path, text: str) -> None:
    old = path.read_bytes() + b"\n" if path.is_file() else b""
    write_shared(path, old + text.encode())


def init(args: argparse.Namespace) -> int:
    folder, default = Path(args.folder).expanduser().resolve(), products() / "grades"
    if folder.is_relative_to(ROOT):
        raise GraderError(
            f"{folder} is inside the kit, where git clean would delete it; choose a "
            "folder such as ~/cs244b-fall"
        )
    if existing := enclosing_course(folder):
        raise GraderError(
            f"{existing} already holds a course; edit its {course_file.NAME}, or "
            "choose a folder outside it for a new term"
        )
    course = replace(_template(args.template), path=folder / course_file.NAME, term="")
    source = Path(args.adopt).expanduser() if args.adopt else default
    adopted = _graded_labs(source) if args.adopt is not None else {}
    if args.adopt is not None and not adopted:
        raise GraderError(f"{source} has no results; name their folder after --adopt")
    if set(_graded_labs(folder / "grades").values()) - set(adopted.values()):
        raise GraderError(
            f"{folder} already has results; choose another folder for a new term, or "
            f"keep them with --adopt {shlex.quote(str(folder / 'grades'))}"
        )
    labs = dict(course.labs)
    for lab, path in adopted.items():
        selection = _adopt(lab, path, course.results(lab.id))
        if selection is not None:
            labs[lab.id] = selection
    course = replace(course, labs=dict(sorted(labs.items())))
    _add_lines(folder / ".gitignore", GITIGNORE)
    _add_lines(folder / ".gitattributes", GITATTRIBUTES)
    # Every copy of the course derives the same check-off sheets from this secret.
    if not (secret := folder / "grades/.checkoff-secret").exists():
        write_shared(secret, secrets.token_hex(32).encode())
    write_shared(course.path, course_file.to_toml(course).encode())
    print(f"Created {course.path}:")
    print(*(f"  {lab}  {each}" for lab, each in course.labs.items()), sep="\n")
    quoted = shlex.quote(str(folder))
    handout = f"{' '.join(COMMAND)} handout --lab {min(course.labs)}"
    command = (
        f"cd {quoted} && {handout}" if INSTALLED else f"{handout} --course {quoted}"
    )
    print(f"Fill in the name, the term and the due dates. Then run: {command}")
    return 0
