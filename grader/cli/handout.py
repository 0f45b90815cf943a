"""The handout command, which releases labs and keeps the website up to date."""

from __future__ import annotations

import argparse
import json
import shlex
import sys
from hashlib import sha256
from pathlib import Path

from grader.cli import arguments, class_setup, installed
from grader.cli.class_setup import Setup
from grader.common.errors import GraderError
from grader.common.paths import COMMAND
from grader.report import adjustments, class_results
from grader.results.result import read_json, write_shared
from labs.course import frozen
from labs.course.course_file import Course, due_text
from labs.course.lab import Lab, lab_of

FOLDER = "handout"
# The website's file that stores a fingerprint of each lab's build settings.
FINGERPRINTS = ".fingerprints.json"
HOME = "index"  # the key of the home page in that file


def warn_without_course(args: argparse.Namespace) -> None:
    """The instructor may have forgotten to change into the course folder."""
    if args.course.is_implicit and not (args.track or args.parts):
        print(
            "Warning: there is no course in this folder, so default settings are used. "
            "To use your course's track, parts and points, add --course FOLDER.",
            file=sys.stderr,
        )


def freeze(args: argparse.Namespace) -> list[Setup]:
    """Freezes the selected labs of a course, unless they are frozen already."""
    course, labs = args.course, arguments.labs(args)
    setups = [class_setup.resolve(lab, course.results(lab.id), args) for lab in labs]
    arguments.remember(args, setups)
    for setup in setups:
        adjustments.create(course, setup.out)
    return setups


def _fingerprint(course: Course, lab_id: str) -> str:
    """Returns a hash of the settings that appear in a lab's handout and package."""
    due, record = course.due.get(lab_id), frozen.load(course.results(lab_id))
    shown: list[object] = [course.title, course.policy, due and due_text(due)]
    if record is not None:
        shown += [record.syllabus.track, record.parts, record.checksum, record.puzzles]
        shown += [question.text for question in record.questions or ()]
    if lab_id in course.checkoff_points:
        shown.append(course.checkoff_points[lab_id])
    if (agents := course.agents_file()) is not None:
        shown.append(agents.hex())
    return sha256(json.dumps(shown).encode()).hexdigest()[:16]


def _released(course: Course, out: Path) -> dict[str, str]:
    """Returns the current fingerprint of each lab that is on the website."""
    ids = (each for each in course.labs if (out / f"{each}.html").is_file())
    return {each: _fingerprint(course, each) for each in ids}


def _home_fingerprint(course: Course) -> str:
    """The home page also shows the deadlines of labs that are not released yet."""
    shown = {lab: (due := course.due.get(lab)) and due_text(due) for lab in course.labs}
    return sha256(json.dumps(shown).encode()).hexdigest()[:16]


def _built(out: Path) -> dict[str, str]:
    try:
        return read_json(out / FINGERPRINTS) or {}
    except GraderError:
        return {}


def _outdated(course: Course, out: Path) -> list[str]:
    built = _built(out)
    return [lab for lab, now in _released(course, out).items() if built.get(lab) != now]


def warnings(course: Course) -> list[str]:
    """Returns a warning if the course's settings have changed since `handout` ran."""
    out = course.folder / FOLDER
    if not (out / FINGERPRINTS).is_file() or not (released := _released(course, out)):
        return []
    ids = _outdated(course, out)
    if not ids and _built(out).get(HOME) in (None, _home_fingerprint(course)):
        return []
    lab_id = [*ids, *released][0]
    flags = class_results.flags(course, [lab_of(lab_id)], course.results(lab_id))
    return [
        f"the website shows earlier settings for {', '.join(ids) or 'upcoming labs'}; "
        f"to update it, run: {shlex.join([*COMMAND, 'handout', *flags])}"
    ]


def _release(labs: list[Lab], course: Course, out: Path) -> None:
    """Adds labs to the website, and rebuilds released labs that are out of date."""
    for lab_id in sorted(set(_outdated(course, out)) - {lab.id for lab in labs}):
        print(f"Rebuilding {lab_id} too, with the current settings.", flush=True)
        labs.append(class_setup.stored_lab(lab_of(lab_id), course.results(lab_id)))
    installed.packages(labs, out, f"COURSE={course.folder}")
    built = _released(course, out) | {HOME: _home_fingerprint(course)}
    write_shared(out / FINGERPRINTS, json.dumps(built).encode())


def handout(args: argparse.Namespace) -> int:
    course = args.course
    out = Path(args.out or course.folder / FOLDER)
    if not course.is_implicit:
        _release([setup.lab for setup in freeze(args)], course, out)
    elif args.update:
        raise GraderError("without a course, handout freezes nothing; omit --update")
    else:
        warn_without_course(args)
        selection = f"TRACK={args.track or ''}", f"PARTS={args.parts or ''}"
        installed.packages(arguments.labs(args), out, *selection)
    return 0
