"""Decides which parts, points, questions and settings apply to one lab of a class.

The first `handout` or `grade` freezes the lab. After that, the frozen record changes
only with --update or, without a course, with --track and --parts. Every change is
reported.
"""

import argparse
import os
import shlex
import sys
from dataclasses import dataclass, replace
from hashlib import sha256
from pathlib import Path

from grader import migrations
from grader.cli import rules_guard, stored_options
from grader.cli.constants import POINTS, QUESTIONS, RULES
from grader.common import other_rules
from grader.common.errors import GraderError
from grader.common.paths import COMMAND
from grader.common.text import format_names, number
from grader.results import settings
from grader.results.reader import results_in
from grader.results.result import write_shared
from grader.results.settings import Settings, StoredOptions
from grader.scores import class_results
from labs.course import frozen, puzzles, questions, site_files, syllabus
from labs.course.course_file import Course
from labs.course.frozen import Frozen
from labs.course.lab import EDITION, ROOT, Lab
from labs.course.syllabus import Syllabus


@dataclass
class Setup:
    """One lab of a class. Nothing is stored or printed until save() is called."""

    lab: Lab  # the class's version
    stored_lab: Lab  # the class's version before this command's changes
    course: Course
    out: Path
    record: Frozen
    settings: Settings
    notices: list[str]

    def back_up(self) -> None:
        data = (self.out / frozen.NAME).read_bytes()
        copy = self.out / f"frozen-{sha256(data).hexdigest()[:8]}.toml.bak"
        write_shared(copy, data)
        self.notices.append(f"the previous {frozen.NAME} was saved as {copy}.")

    @property
    def options(self) -> StoredOptions:
        return self.settings.options or StoredOptions()

    @property
    def is_read_only(self) -> bool:
        return self.out.exists() and not os.access(self.out, os.W_OK)

    @property
    def switches_rules(self) -> bool:
        return self.lab.edition != self.stored_lab.edition

    def save(self) -> None:
        if self.is_read_only and not self.notices:
            return  # an archived class can still be read
        old = frozen.load(self.out)
        if self.record != old:  # keep the instructor's comments
            if old and (
                old.edited or _has_grades(self.out) or not self.course.is_implicit
            ):
                self.back_up()
            write_shared(self.out / frozen.NAME, frozen.to_toml(self.record).encode())
        order = list(self.lab.numbered_tests)
        settings.save(self.out, replace(self.settings, hidden_order=order))
        while self.notices:
            print(f"{self.lab.id}: {self.notices.pop(0)}", file=sys.stderr)


def requested(kit: Lab, args: argparse.Namespace, current: Syllabus) -> Syllabus:
    """Applies --track and --parts. Repeating the track keeps the parts."""
    typed = syllabus.parse(args.track or current.track, args.parts, kit)
    return typed if args.parts or typed.track != current.track else current


def _in_course(
    course: Course, kit: Lab, old: Frozen | None, args: argparse.Namespace
) -> Syllabus:
    """Returns the course's selection, and rejects anything that contradicts it."""
    if kit.id not in course.labs:
        raise GraderError(f"{course.path} has no [{kit.id}]; add it to assign this lab")
    listed = course.labs[kit.id]
    typed = requested(kit, args, listed)
    if (typed.track, typed.parts_of(kit)) != (listed.track, listed.parts_of(kit)):
        raise GraderError(
            f"{course.path} sets {kit.id} to the {listed}; omit --track and --parts, "
            "or edit that file"
        )
    if old and not old.has_selection(listed, kit) and POINTS not in args.update:
        raise GraderError(
            f"{kit.id} was handed out with the {old.syllabus}, but {course.path} now "
            f"has the {listed}; {_how_to_confirm(course, kit)}"
        )
    return listed


def _how_to_confirm(course: Course, kit: Lab) -> str:
    out = course.results(kit.id)
    command = "regrade" if _has_grades(out) else "handout"
    how = "undo that edit, or confirm it with"
    site = course.folder / site_files.FOLDER
    if command == "handout" and kit.id not in site_files.released(site, course):
        how = (
            f"if students do not have the lab yet, delete {out / frozen.NAME}. "
            "Otherwise, undo that edit, or release the lab again with"
        )
    return f"{how}: {' '.join(COMMAND)} {command} --lab {kit.id} --update {POINTS}"


def _has_grades(out: Path) -> bool:
    return any(result.counts for result in results_in(out))


def _check_same_lab(kit: Lab, out: Path) -> None:
    """Raises GraderError if `out` belongs to another lab. Grading there would overwrite
    that lab's results, and treat its frozen tests as deleted tests of this lab."""
    other = ""
    for result in results_in(out):
        if result.lab == kit.id:
            return
        other = result.lab
    if other:
        raise GraderError(
            f"{out} contains the results of {other}, not {kit.id}; give each lab its "
            "own folder with --out"
        )


def _load(
    kit: Lab, out: Path, args: argparse.Namespace, notices: list[str]
) -> tuple[Frozen | None, Settings]:
    """Reads a results folder. A new one inherits from the folders of collect --add, or
    else from the course."""
    _check_same_lab(kit, out)
    record, stored = migrations.open_class(kit, out)
    course = args.course
    added = (class_results.with_results([kit], Path(each)) for each in args.add)
    others = [each[kit] for each in added if each]
    if not (others or record or course.is_implicit):
        others = [course.results(kit.id)]
    for other in others:
        theirs, their_settings = migrations.open_class(kit, other)
        if theirs is None:
            continue
        if record is None:
            record, stored = theirs, replace(their_settings, earlier_terms=[])
        their_options = their_settings.options or StoredOptions()
        ours = stored.options or StoredOptions()
        if not _has_grades(out):
            ours = stored.options = replace(their_options, **ours.given())
        notices += [
            f"{shlex.quote(flag)} is stored in {other}, but not here."
            for flag in stored_options.flags(their_options)
            if flag not in stored_options.flags(ours)
        ]
        if not record.has_selection(theirs.syllabus, kit):
            raise GraderError(
                f"{other} was graded with the {theirs.syllabus}, but {out} with the "
                f"{record.syllabus}; regrade one of them with --track and --parts"
            )
        if record.edition != theirs.edition:
            older = out if record.edition < theirs.edition else other
            regrade = "regrade", "--update", RULES
            raise GraderError(
                f"{other} and {out} have different build and scoring rules; first run: "
                + class_results.command(course, kit, older, *regrade)
            )
        notices += [
            f"{test} is {waiver} for everybody in {other}, but not here."
            for test, waiver in their_settings.waivers.items()
            if stored.waivers.get(test) != waiver
        ]
    return record, stored


def _changes(old: Frozen, new: Frozen) -> list[str]:
    found = []
    if (old.syllabus.track, old.parts) != (new.syllabus.track, new.parts):
        before, after = (
            Syllabus(each.syllabus.track, each.parts) for each in (old, new)
        )
        found.append(f"changed from the {before} to the {after}.")
    if (old.checksum, old.puzzles) != (new.checksum, new.puzzles):
        found.append(
            f"the points were updated. The maximum was {number(old.points)} and is now "
            f"{number(new.points)}."
        )
    if [q.text for q in old.questions or ()] != [q.text for q in new.questions or ()]:
        titles = "; ".join(question.title for question in new.questions or ()) or "none"
        found.append(f"the written questions are now: {titles}.")
    return found


def _lost_edits(kit: Lab, old: Frozen, new: Frozen) -> list[str]:
    """Lists the instructor's values in frozen.toml that `new` does not have."""

    def values(record: Frozen) -> dict[str, float]:
        points = {kit.current_name(test.name): test.points for test in record.tests}
        return {"harm_share": record.harm_share, **dict(sorted(points.items()))}

    if not old.edited or new.edited:
        return []
    original, now = values(frozen.freeze(kit, old.syllabus)), values(new)
    return [
        f"your edit {name} = {value:g} was replaced. To keep it, repeat it in "
        f"{frozen.NAME} and regrade."
        for name, value in values(old).items()
        if value not in (original.get(name), now.get(name))
    ]


def _selection(
    kit: Lab, out: Path, old: Frozen | None, args: argparse.Namespace
) -> Syllabus:
    course = args.course
    if not course.is_implicit and out.resolve() == course.results(kit.id).resolve():
        return _in_course(course, kit, old, args)
    if old:
        return requested(kit, args, old.syllabus)
    default = course.labs.get(kit.id)
    if course.is_implicit and not args.out:  # follow the last package that was built
        default = syllabus.of_package(kit, course.folder / site_files.FOLDER)
    return requested(kit, args, default or Syllabus())


def _handed_out(kit: Lab, selection: Syllabus, course: Course) -> Frozen | None:
    """Returns the frozen record of a lab that was handed out without a course and has
    no grades yet, so that the record also applies when grading into --out."""
    home = course.results(kit.id)
    if not course.is_implicit or kit.root != ROOT or _has_grades(home):
        return None
    record = frozen.load(home)
    return record if record and record.has_selection(selection, kit) else None


def _reselected(
    kit: Lab, out: Path, old: Frozen, new: Frozen, args: argparse.Namespace
) -> Frozen:
    """Returns the record of a class whose track or parts change from `old` to `new`."""
    if not args.course.is_implicit:
        answered = QUESTIONS not in args.update and _has_grades(out)
        return replace(new, questions=old.questions) if answered else new
    if args.command == "handout":
        if old.edited or _has_grades(out):
            raise GraderError(
                f"{out} has grades or edited points for the {old.syllabus}; omit "
                "--track and --parts, or move that folder away to start a new class"
            )
    elif not _is_grading(args) and old != frozen.freeze(kit, old.syllabus):
        raise GraderError(
            f"{out} has its own points for the {old.syllabus}; omit --track and "
            "--parts, or pass them to regrade to replace those points"
        )
    return new


def _graded_puzzles(
    kit: Lab, old: Frozen | None, args: argparse.Namespace
) -> tuple[tuple[str, float], ...]:
    """Returns the puzzles' names and points, which only a course can set."""
    course = args.course
    if course.is_implicit:
        return old.puzzles if old else ()
    points = course.puzzle_points.get(kit.id, 0)
    if old is None or POINTS in args.update:
        return tuple((name, points) for name in puzzles.paths(kit) if points)
    handed_out = [worth for _, worth in old.puzzles] or [0]
    if points not in handed_out:
        raise GraderError(
            f"{kit.id} was handed out with puzzles = {number(handed_out[0])}, but "
            f"{course.path} now has {number(points)}; {_how_to_confirm(course, kit)}"
        )
    return old.puzzles


def _is_grading(args: argparse.Namespace) -> bool:
    return args.command in ("grade", "regrade")


def resolve(kit: Lab, out: Path, args: argparse.Namespace) -> Setup:
    """Combines the course, the results folder and the options."""
    notices: list[str] = []
    old, stored = _load(kit, out, args, notices)
    selection = _selection(kit, out, old, args)
    old = old or _handed_out(kit, selection, args.course)
    if not (old or kit.has_current_rules):
        raise GraderError(other_rules.refusal_of_file(kit))
    record = old or frozen.freeze(kit, selection)
    before = migrations.class_lab(kit, record, stored)
    updates = args.update
    if before.edition < EDITION and {POINTS, RULES}.intersection(updates):
        record, stored = migrations.with_current_rules(record, stored)
        notices.append(
            "the class now has the current build and scoring rules. Students need a "
            "package from this kit, and any autograder must be replaced."
        )
    elif not before.has_current_rules:
        updates = []  # the command refuses or skips this lab
    if old and old.has_selection(selection, kit):
        record = _updated(kit, record, updates)
        notices += _unapplied_changes(kit, record, out, args)
    elif old:
        # Changing the track or parts switches the class to the kit's current points,
        # which require the current rules.
        rules_guard.check(args.course, migrations.class_lab(kit, record, stored), out)
        record = _reselected(kit, out, old, frozen.freeze(kit, selection), args)
    record = replace(record, puzzles=_graded_puzzles(kit, old, args))
    notices += _changes(old, record) if old else []
    if old and before.has_current_rules:  # otherwise, the original values are unknown
        notices += _lost_edits(kit, old, record)
    lab = migrations.class_lab(kit, record, stored)
    return Setup(lab, before if old else lab, args.course, out, record, stored, notices)


def _updated(kit: Lab, record: Frozen, updates: list[str]) -> Frozen:
    """Replaces the items named in `updates` with the kit's versions."""
    if POINTS in updates:
        current = frozen.freeze(kit, record.syllabus)
        record = replace(current, questions=record.questions)
    if QUESTIONS in updates:
        questions.pool(kit)  # raises an error that names any typo
    if QUESTIONS in updates or record.questions is None:
        record = frozen.with_current_questions(kit, record)
    return record


def _unapplied_changes(
    kit: Lab, record: Frozen, out: Path, args: argparse.Namespace
) -> list[str]:
    """Returns a notice if lab.toml has gained tests since the lab was frozen. Without a
    course, also reports any other change to the lab's points."""
    if args.command != "handout" and not _is_grading(args):
        return []
    is_graded = args.command == "grade" or _has_grades(out)
    name = "regrade" if is_graded else "handout"
    command = class_results.command(args.course, kit, out, name, "--update", POINTS)
    current = frozen.freeze(kit, record.syllabus)
    added = {kit.current_name(test.name) for test in current.tests}
    added -= {kit.current_name(test.name) for test in record.tests}
    if added:
        return [
            f"the class's points were frozen without {format_names(sorted(added))}. To "
            f"count {'them' if len(added) > 1 else 'that test'}, run: {command}"
        ]
    differs = (current.tests, current.harm_share) != (record.tests, record.harm_share)
    if args.course.is_implicit and differs:
        return [
            "this class keeps the points that it was handed, although the kit's "
            f"differ. To switch to the kit's points, run: {command}"
        ]
    return []
