"""The handout command, which releases labs and keeps the website up to date."""

import argparse
import json
import os
import shlex
import shutil
import sys
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from hashlib import sha256
from pathlib import Path

from grader import migrations
from grader.cli import (
    arguments,
    binary_guard,
    class_setup,
    installed,
    kit_check,
    rules_guard,
    rules_switch,
)
from grader.cli.class_setup import Setup
from grader.cli.constants import POINTS
from grader.common import privacy
from grader.common.errors import GraderError
from grader.common.paths import COMMAND
from grader.decisions import adjustments, confirmations
from grader.results import settings
from grader.results.folders import work_folder
from grader.results.result import read_json, write_shared
from grader.scores import class_results
from labs.course import course_file, frozen, site_files
from labs.course.course_file import Course, due_text
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs, invalid_labs, lab_of
from labs.course.site_draft import Draft, drafting

ALL = "all"  # the value of --lab that selects every lab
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
            "Warning: there is no course in this folder, so a lab that is not frozen "
            "yet gets the full track with all parts. To use your course, add --course "
            "FOLDER (make: COURSE=FOLDER). The init command creates one.",
            file=sys.stderr,
        )


def _setups(args: argparse.Namespace) -> list[Setup]:
    course, labs = args.course, arguments.labs(args)
    setups = [class_setup.resolve(lab, course.results(lab.id), args) for lab in labs]
    for setup in setups:
        rules_guard.check(course, setup.lab, setup.out)
    return setups


def stored_lab(course: Course, lab_id: str) -> Lab:
    return migrations.stored_lab(lab_of(lab_id), course.results(lab_id))


def has_current_rules(course: Course, lab_id: str) -> bool:
    return lab_id in invalid_labs() or stored_lab(course, lab_id).has_current_rules


def freeze(
    args: argparse.Namespace, check: Callable[[], None] = lambda: None
) -> list[Setup]:
    """Freezes the selected labs, unless they are frozen already. `check` runs after the
    class's own checks, and before anything is stored."""
    setups = _setups(args)
    kit_check.before_publishing(args.course, (setup.lab for setup in setups))
    check()
    arguments.remember(args, setups)
    for setup in setups:
        adjustments.create(args.course, setup.out)
    return setups


def _fingerprint(course: Course, lab_id: str) -> str:
    """Returns a hash of the settings that appear in a lab's handout and package."""
    due, record = course.due.get(lab_id), frozen.load(course.results(lab_id))
    shown: list[object] = [course.title, course.policy, due and due_text(due)]
    if record is not None:
        shown += [record.syllabus.track, record.parts, record.checksum, record.puzzles]
        shown += [record.edition, *(each.text for each in record.questions or ())]
    if lab_id in course.late_credit:
        shown.append(course.late_credit[lab_id])
    if lab_id in course.checkoff_points:
        shown.append(course.checkoff_points[lab_id])
    if (agents := course.agents_file()) is not None:
        shown.append(agents.hex())
    return sha256(json.dumps(shown).encode()).hexdigest()[:16]


def sources(lab: Lab) -> list[Path]:
    patterns = SOURCES.format(lab=lab).split()
    paths = (path for pattern in patterns for path in lab.root.glob(pattern))
    return sorted(path for path in paths if path.is_file() and path.suffix != ".pyc")


def _package_fingerprint(lab: Lab, draft: Draft) -> str:
    """Returns a hash of a lab's package and of its current sources."""
    digest, package = sha256(), draft.path(site_files.names(lab.id)[-1])
    for path in filter(Path.exists, (*sources(lab), package)):
        digest.update(os.fsencode(path.name) + sha256(path.read_bytes()).digest())
    return digest.hexdigest()[:16]


def _released(course: Course, out: Path) -> dict[str, str]:
    """Returns the current fingerprint of each lab that is on the website."""
    released, invalid = site_files.released(out, course), invalid_labs()
    return {lab: _fingerprint(course, lab) for lab in released if lab not in invalid}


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
    out = course.folder / site_files.FOLDER
    if not (out / FINGERPRINTS).is_file():
        return []
    # This kit cannot rebuild labs that were handed out under different rules.
    released = [lab for lab in _released(course, out) if has_current_rules(course, lab)]
    if not released:
        return []
    ids = [lab for lab in _outdated(course, out) if lab in released]
    if not ids and _built(out).get(HOME) in (None, _home_fingerprint(course)):
        return []
    lab_id = [*ids, *released][0]
    flags = class_results.flags(course, [lab_of(lab_id)], course.results(lab_id))
    return [
        f"the website shows earlier settings for {', '.join(ids) or 'upcoming labs'}; "
        f"to update it, run: {shlex.join([*COMMAND, 'handout', *flags])}"
    ]


def _buildable(args: argparse.Namespace, ids: list[str]) -> list[str]:
    """Omits the labs whose rules this kit lacks, unless no lab would remain."""
    course = args.course
    usable = [i for i in ids if POINTS in args.update or has_current_rules(course, i)]
    return usable or ids


def _select(args: argparse.Namespace, released: list[str]) -> None:
    """Sets --lab to the labs that this run builds and freezes."""
    course = args.course
    if not (args.lab or released):
        first = [lab_of(lab) for lab in sorted(course.labs)[:1]]
        out = ["--out", args.out] if args.out else []
        flags = class_results.flags(course, first, course.results(first[0].id))
        raise GraderError(
            "no lab is released yet, so there is nothing to rebuild; to release the "
            f"first one, run: {shlex.join([*COMMAND, 'handout', *flags, *out])}"
        )
    args.lab = args.lab or _buildable(args, released)
    named = {lab.id for lab in arguments.labs(args)}
    # A run that was killed right after publishing has not frozen its labs.
    unfrozen = (lab for lab in released if not frozen.load(course.results(lab)))
    args.lab = [*args.lab, *(lab for lab in unfrozen if lab not in named)]


def _withdraw(ids: set[str], draft: Draft) -> None:
    """Removes the remaining files of labs whose page or package is missing."""
    built = _built(draft.site)
    for lab_id in sorted(ids):
        names = site_files.names(lab_id)
        present = [name for name in names if (draft.site / name).exists()]
        page = draft.site / names[0]
        if present and (
            site_files.is_handout(page) if page.exists() else lab_id in built
        ):
            for name in present:
                draft.remove(name)
            draft.report(
                f"Removed {', '.join(present)}, because the other files of {lab_id} "
                f"are missing. To release that lab, add --lab {lab_id}."
            )


def _stale(ids: set[str], course: Course, draft: Draft) -> list[Lab]:
    """Returns those released labs that must be rebuilt, so that all packages come from
    the same sources and settings."""
    built, outdated, labs = _built(draft.site), _outdated(course, draft.site), []
    for lab_id in sorted(ids):
        lab = stored_lab(course, lab_id)
        if not lab.has_current_rules:
            continue
        if lab_id in outdated:
            print(f"Rebuilding {lab_id} too, with the current settings.", flush=True)
        elif built.get(f"{lab_id}-package") != _package_fingerprint(lab, draft):
            print(f"Rebuilding {lab_id} too, from the current kit.", flush=True)
        else:
            continue
        labs.append(lab)
    return labs


def _write_records(setups: list[Setup], grades: Path) -> None:
    for setup in setups:
        text = frozen.to_toml(setup.record)
        write_shared(grades / setup.lab.id / frozen.NAME, text.encode())


def _planned_course(course: Course, setups: list[Setup], folder: Path) -> Course:
    """Writes a copy of the course's settings in which `setups` are already frozen."""
    planned = replace(course, path=folder / course_file.NAME)
    write_shared(planned.path, course.path.read_bytes())
    if (agents := course.agents_file()) is not None:
        write_shared(folder / course_file.AGENTS, agents)
    for lab_id in course.labs:
        if (path := course.results(lab_id) / frozen.NAME).is_file():
            write_shared(planned.results(lab_id) / frozen.NAME, path.read_bytes())
    _write_records(setups, planned.folder / "grades")
    return planned


@privacy.private()
def _freeze_all_or_none(args: argparse.Namespace) -> None:
    folders = [args.course.results(lab.id) for lab in arguments.labs(args)]
    created = [folder for folder in folders if not os.path.lexists(folder)]
    paths = [each / name for each in folders for name in (frozen.NAME, settings.NAME)]
    before = {path: path.read_bytes() for path in paths if path.is_file()}
    try:
        freeze(args)
    except BaseException:
        for folder in created:
            shutil.rmtree(folder, ignore_errors=True)
        for path in paths:
            with suppress(OSError, GraderError):
                if path in before:
                    write_shared(path, before[path])
                else:
                    path.unlink()
        raise


def _valid_released_labs(course: Course, draft: Draft) -> list[str]:
    """The files of an invalid lab stay on the website, but cannot be rebuilt."""
    released, invalid = site_files.released(draft.site, course), invalid_labs()
    for lab_id in (each for each in released if each in invalid):
        draft.report(
            f"Warning: the home page omits {lab_id} until you fix it and run handout "
            f"again: {invalid[lab_id]}."
        )
    return [each for each in released if each not in invalid]


def _publish(
    args: argparse.Namespace, labs: list[Lab], draft: Draft, missing_machine: str | None
) -> None:
    """Publishes the draft and freezes the selected labs."""
    draft.check()
    accepted = {}
    if missing_machine:
        accepted = binary_guard.check(
            args.course, labs, missing_machine, draft, args.force
        )
    draft.publish(then=lambda: _freeze_all_or_none(args))
    with privacy.private():
        for out, added in accepted.items():
            confirmations.update(out, added)


def _release(args: argparse.Namespace, draft: Draft) -> None:
    """Builds and publishes the selected labs. Nothing is frozen unless that works."""
    course = args.course
    site_files.check_assigned(draft.site, course)
    released = _valid_released_labs(course, draft)
    _select(args, released)
    setups = _setups(args)
    labs = [setup.lab for setup in setups]
    selected = {lab.id for lab in labs}
    _withdraw(course.labs.keys() - {*released, *selected, *invalid_labs()}, draft)
    labs += _stale(set(released) - selected, course, draft)
    kit_check.before_publishing(course, labs)
    rules_switch.check(args, setups)
    planned = _planned_course(course, setups, draft.folder / "course")
    missing_machine = installed.packages(labs, draft, f"COURSE={planned.folder}")
    draft.check()
    built = {HOME: _home_fingerprint(course)}
    current = selected | {lab for lab in released if has_current_rules(course, lab)}
    for lab_id in (each for each in course.labs if each in current):
        built[lab_id] = _fingerprint(planned, lab_id)
        built[f"{lab_id}-package"] = _package_fingerprint(lab_of(lab_id), draft)
    write_shared(draft.new / FINGERPRINTS, json.dumps(built).encode())
    _publish(args, labs, draft, missing_machine)


def _release_without_course(args: argparse.Namespace, draft: Draft) -> None:
    warn_without_course(args)
    setups, grades = _setups(args), draft.folder / "grades"
    labs = [setup.lab for setup in setups]
    kit_check.before_publishing(args.course, labs)
    rules_switch.check(args, setups)
    _write_records(setups, grades)
    missing_machine = installed.packages(labs, draft, f"FROZEN={grades}")
    _publish(args, labs, draft, missing_machine)


def handout(args: argparse.Namespace) -> int:
    course = args.course
    if any(ALL in word.split(",") for word in args.lab or ()):
        args.lab = _buildable(args, list(course.labs))
    if course.is_implicit and not args.lab:
        args.lab = _buildable(args, [lab.id for lab in arguments.labs(args)])
    out = Path(args.out or course.folder / site_files.FOLDER)
    with work_folder() as work, privacy.public(), drafting(out, work) as draft:
        if course.is_implicit:
            _release_without_course(args, draft)
        else:
            _release(args, draft)
    for lab_id in (kit.id for kit in all_labs() if course.assigns(kit.id)):
        if not (lab := stored_lab(course, lab_id)).has_current_rules:
            rules_guard.report_skipped(course, lab, course.results(lab_id))
    return 0
