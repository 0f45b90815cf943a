"""The handout command, which releases labs and keeps the website up to date."""

from __future__ import annotations

import argparse
import json
import os
import shlex
import sys
from hashlib import sha256
from pathlib import Path

from grader.cli import arguments, class_setup, installed
from grader.cli.class_setup import Setup
from grader.common.errors import GraderError
from grader.common.paths import COMMAND
from grader.decisions import adjustments
from grader.results.result import read_json, write_shared
from grader.scores import class_results
from labs.course import frozen
from labs.course.course_file import Course, due_text
from labs.course.lab import Lab, lab_of

FOLDER = "handout"
# The website's file that stores a fingerprint of each lab's settings and sources.
FINGERPRINTS = ".fingerprints.json"
HOME = "index"  # the key of the home page in that file
# Glob patterns that cover all of the kit's files that a lab's package is built from.
SOURCES = """Makefile LICENSE .clang-format .gitattributes .devcontainer/* labs/**/*
    starter/**/* solution/**/* handouts/**/* tests/nemesis/* tests/scenarios/{lab.id}-*
    tests/{lab.slug}/* tests/solutions/mutants/{lab.id}/*"""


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


def sources(lab: Lab) -> list[Path]:
    patterns = SOURCES.format(lab=lab).split()
    paths = (path for pattern in patterns for path in lab.root.glob(pattern))
    return sorted(path for path in paths if path.is_file() and path.suffix != ".pyc")


def _package_fingerprint(lab: Lab, out: Path) -> str:
    """Returns a hash of a lab's package on the website and of its current sources."""
    digest = sha256()
    for path in (*sources(lab), *out.glob(f"dynamo-{lab.id}.tar.gz")):
        digest.update(os.fsencode(path.name) + sha256(path.read_bytes()).digest())
    return digest.hexdigest()[:16]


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
    """Adds labs to the website, and rebuilds released labs that are out of date, so
    that all packages come from the same sources."""
    built, outdated = _built(out), _outdated(course, out)
    for lab_id in sorted(_released(course, out).keys() - {lab.id for lab in labs}):
        lab = lab_of(lab_id)
        if lab_id in outdated:
            print(f"Rebuilding {lab_id} too, with the current settings.", flush=True)
        elif built.get(f"{lab_id}-package") != _package_fingerprint(lab, out):
            print(f"Rebuilding {lab_id} too, from the current kit.", flush=True)
        else:
            continue
        labs.append(class_setup.stored_lab(lab, course.results(lab_id)))
    installed.packages(labs, out, f"COURSE={course.folder}")
    built = {HOME: _home_fingerprint(course)}
    for lab_id, settings in _released(course, out).items():
        built[lab_id] = settings
        built[f"{lab_id}-package"] = _package_fingerprint(lab_of(lab_id), out)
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
