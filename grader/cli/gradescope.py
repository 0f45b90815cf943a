"""The package-gradescope command."""

import argparse
import json
import platform
import sys
import zipfile
from dataclasses import replace
from hashlib import sha256
from pathlib import Path

from grader.cli import (
    arguments,
    autograder,
    class_setup,
    gradescope_check,
    handout,
    installed,
    rules_guard,
    stored_options,
)
from grader.cli.class_setup import Setup
from grader.cli.constants import DEFAULT_TIMEOUT
from grader.common import other_rules
from grader.common.errors import GraderError
from grader.common.text import number
from grader.decisions import waivers
from grader.results import seeds, settings
from grader.results.score import Scheme
from grader.results.seeds import Seeds
from grader.results.settings import StoredOptions
from grader.scores import class_results
from labs.course import frozen
from labs.course.course_file import Course
from labs.course.lab import ROOT, Lab, total
from labs.course.syllabus import describe_selection

PACKAGED_OPTIONS = """total-s with-reference hidden-scores autograder-points
    autograder-timeout""".split()


def _without_course(lab: Lab, args: argparse.Namespace) -> Setup:
    """Returns the lab with the settings of the default results folder."""
    out = class_results.folder(args.course, [lab], None)
    setup = class_setup.resolve(lab, out, args)
    rules_guard.check(args.course, setup.lab, out)
    setup.settings.options = stored_options.updated(setup.options, setup.lab, args)
    return setup


def _stored_flags(setups: list[Setup]) -> list[str]:
    """Returns the stored options that the autograder needs. It applies the same options
    to all of its labs, so they must agree."""
    own = [set(stored_options.flags(each.options, PACKAGED_OPTIONS)) for each in setups]
    combined = sorted(set().union(*own))
    for setup, flags in zip(setups, own):
        for name, value, *_ in (each.split("=") for each in set(combined) - flags):
            if name != "--with-reference" or value in setup.lab.needs:
                raise GraderError(
                    f"these labs have different values for {name}; package them "
                    "separately"
                )
    return combined


def _seeds(setup: Setup, judges: Path) -> Seeds:
    """Returns the autograder's seeds. --seed replaces only the grading seed, so that a
    student who resubmits still gets new inputs."""
    found = seeds.of_class(setup.course, setup.lab, setup.out, judges)
    if not setup.course.is_implicit:
        seeds.save(setup.out, found)
    return replace(found, grading=setup.options.seed or found.grading)


def _fingerprint(course: Course, lab_id: str) -> str:
    """Returns a hash of the points, rules and stored settings of an autograder."""
    out = course.results(lab_id)
    record, stored = frozen.load(out), settings.load(out)
    options = stored.options or StoredOptions()
    packaged = [
        record and (record.checksum, record.puzzles),
        stored_options.flags(options, ("seed", *PACKAGED_OPTIONS)),
        waivers.flags(stored.waivers),
    ]
    if record and record.edition > frozen.UNSTATED_EDITION:
        packaged.append([str(record.edition)])
    return sha256(json.dumps(packaged).encode()).hexdigest()[:16]


def warnings(course: Course) -> list[str]:
    """Returns a warning for each outdated autograder in the course folder."""
    found = []
    for path in sorted(course.folder.glob("gradescope-*.zip")):
        try:
            with zipfile.ZipFile(path) as archive:
                built = json.loads(archive.comment)
        except (OSError, ValueError, zipfile.BadZipFile):
            continue  # not packaged for a course, or by an earlier release
        if any(_fingerprint(course, lab) != old for lab, old in built.items()):
            old = [lab for lab in built if not handout.has_current_rules(course, lab)]
            version = ""
            if old:
                lab = handout.stored_lab(course, old[0])
                version = f" with {other_rules.release(lab)}"
            found.append(
                f"{path.name} has outdated points, rules or options; run "
                f"package-gradescope --lab {','.join(built)} again{version}, and "
                "upload the new file"
            )
    return found


def package_gradescope(args: argparse.Namespace) -> int:
    handout.warn_without_course(args)
    if args.course.is_implicit:
        setups = [_without_course(lab, args) for lab in arguments.labs(args)]
        gradescope_check.before_building(args)
    else:
        setups = handout.freeze(args, lambda: gradescope_check.before_building(args))
    labs = [setup.lab for setup in setups]
    flags = _stored_flags(setups)
    flags += [f"--sandbox={args.sandbox}"] if args.sandbox else []
    changes = waivers.requested(labs, args)
    maximums = []
    for lab, setup in zip(labs, setups):
        waived = waivers.updated(lab, setup.settings.waivers, changes)
        flags += waivers.flags(waived)
        maximums.append(Scheme(lab, waived).max)
        print(lab.label + describe_selection(lab), file=sys.stderr)
    name = "-".join(lab.slug for lab in labs)
    target = Path(args.to or args.course.folder / f"gradescope-{name}.zip")
    build = packaged = installed.judges(labs)
    if platform.machine() != autograder.MACHINE:
        packaged = installed.cross_judges(labs, autograder.MACHINE)
    programs = autograder.judges(labs, packaged)
    gradescope_check.require_static(programs)
    programs["micromamba"] = gradescope_check.micromamba()
    secrets = {setup.lab.id: _seeds(setup, build / "judge") for setup in setups}
    comment = b""
    if not args.course.is_implicit:
        built = {lab.id: _fingerprint(args.course, lab.id) for lab in labs}
        comment = json.dumps(built).encode()
    count = autograder.package(labs, target, programs, ROOT, secrets, flags, comment)
    options = setups[0].options
    points = options.autograder_points or total(maximums)
    minutes = options.autograder_timeout or DEFAULT_TIMEOUT
    print(f"{target}: {count} files; upload it under Configure Autograder")
    print(
        f"Give the autograder {number(points)} points, at least {minutes} minutes, and "
        f"at least {autograder.resources(labs)}."
    )
    return 0
