"""Decides which parts, points, questions and settings apply to one lab of a class.

In a course, the frozen record changes only with --update, or when --earlier-packages
switches the edition. Without a course, --track and --parts change it too, and regrading
the whole class applies the kit's points unless frozen.toml has been edited or is for an
earlier edition. Every change is reported.
"""

from __future__ import annotations

import argparse
import os
import shlex
import sys
from dataclasses import dataclass, replace
from hashlib import sha256
from pathlib import Path

from grader.cli import stored_options
from grader.cli.constants import POINTS, QUESTIONS
from grader.common.errors import GraderError
from grader.common.paths import COMMAND
from grader.common.text import number
from grader.migrations import class_edition, editions, migrate_options, migrate_points
from grader.results import settings
from grader.results.reader import results_in
from grader.results.result import write_shared
from grader.results.settings import Settings, StoredOptions
from grader.scores import class_results
from labs.course import frozen, puzzles, questions, site_files, syllabus
from labs.course.course_file import Course
from labs.course.frozen import Frozen
from labs.course.history import as_of
from labs.course.lab import EDITION, Lab
from labs.course.syllabus import Syllabus

EARLIER_EDITION = (
    "most submissions come from an earlier package, so its parts and points apply to "
    f"the whole class. If you handed out the current package, add --update {POINTS}."
)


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

    def save(self) -> None:
        if self.is_read_only and not self.notices:
            return  # an archived class can still be read
        old = frozen.load(self.out)
        if self.record != old:  # keep the instructor's comments
            if old and (old.edited or not self.course.is_implicit):
                self.back_up()
            write_shared(self.out / frozen.NAME, frozen.to_toml(self.record).encode())
        order = list(self.lab.numbered_tests)
        settings.save(self.out, replace(self.settings, hidden_order=order))
        while self.notices:
            print(f"{self.lab.id}: {self.notices.pop(0)}", file=sys.stderr)


def _class_lab(kit: Lab, record: Frozen, stored: Settings) -> Lab:
    lab = frozen.apply(kit, record)
    order = tuple(map(lab.current_name, stored.hidden_order))
    return replace(lab, hidden_order=order, earlier_packages=stored.earlier_packages)


def stored_lab(kit: Lab, out: Path) -> Lab:
    """Returns the lab as it is stored in a results folder."""
    record, stored = migrate_points.load(kit, out)
    return _class_lab(kit, record, stored) if record else kit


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
    lab = as_of(kit, old.edition) if old and POINTS not in args.update else kit
    if (typed.track, typed.parts_of(lab)) != (listed.track, listed.parts_of(lab)):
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
    return f"{how}: " f"{' '.join(COMMAND)} {command} --lab {kit.id} --update {POINTS}"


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
    record, stored = migrate_points.load(kit, out)
    stored.options = migrate_options.load(out)
    course = args.course
    added = (class_results.with_results([kit], Path(each)) for each in args.add)
    others = [each[kit] for each in added if each]
    if not (others or record or course.is_implicit):
        others = [course.results(kit.id)]
    for other in others:
        theirs, their_settings = migrate_points.load(kit, other)
        if theirs is None:
            continue
        if record is None:
            record, stored = theirs, replace(their_settings, earlier_terms=[])
        their_options = migrate_options.load(other)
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
    original, now = values(editions.freeze(kit, old.syllabus, old.edition)), values(new)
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


def _reselected(
    kit: Lab, out: Path, old: Frozen, new: Frozen, args: argparse.Namespace
) -> Frozen:
    """Returns the record of a class whose track or parts change from `old` to `new`."""
    if not args.course.is_implicit:
        answered = QUESTIONS not in args.update and _has_grades(out)
        return replace(new, questions=old.questions) if answered else new
    if not _is_grading(args) and old != editions.freeze(kit, old.syllabus, new.edition):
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


def resolve(
    kit: Lab,
    out: Path,
    args: argparse.Namespace,
    regrades_everybody: bool = False,
    count_editions: class_edition.Count | None = None,
) -> Setup:
    """Combines the course, the results folder and the options."""
    notices: list[str] = []
    old, stored = _load(kit, out, args, notices)
    if args.earlier_packages:
        stored.earlier_packages = args.earlier_packages == "yes"
        notices.append(f"--earlier-packages={args.earlier_packages} is now stored.")
    course, selection = args.course, _selection(kit, out, old, args)
    # A course's edition never depends on students' files. Without a course, the
    # submissions determine the edition until the first grade is stored.
    count = count_editions if course.is_implicit else None
    is_new = old is None or bool(count and not _has_grades(out))
    edition = EDITION
    if POINTS not in args.update:
        edition = class_edition.choose(kit, selection, old, stored, is_new, count)
    if is_new or old is None:
        record = editions.freeze(kit, selection, edition)
        notices += [EARLIER_EDITION] if record.edition != EDITION else []
    elif not old.has_selection(selection, kit):
        new = editions.freeze(kit, selection, edition)
        record = _reselected(kit, out, old, new, args)
    else:
        updates = _updates(kit, old, edition, args, regrades_everybody)
        record = _updated(kit, old, updates, edition)
        added = _added_tests(kit, record, course, out, args)
        if added:
            notices.append(added)
        elif (_is_grading(args) and course.is_implicit) or record.edition != edition:
            notices += _unapplied_points(kit, record)
    record = replace(record, puzzles=_graded_puzzles(kit, old, args))
    notices += _changes(old, record) + _lost_edits(kit, old, record) if old else []
    kit = replace(kit, in_course=not course.is_implicit)
    lab = _class_lab(kit, record, stored)
    before = _class_lab(kit, old, stored) if old and old != record else lab
    return Setup(lab, before, course, out, record, stored, notices)


def _updates(
    kit: Lab,
    old: Frozen,
    edition: int,
    args: argparse.Namespace,
    regrades_everybody: bool,
) -> list[str]:
    """Returns the values of --update, including those that the command implies."""
    follows_kit = regrades_everybody and args.course.is_implicit and not old.edited
    upgrades = _is_grading(args) and args.earlier_packages and old.edition < edition
    if upgrades or (follows_kit and editions.is_current(kit, edition)):
        return [*args.update, POINTS]
    return list(args.update)


def _updated(kit: Lab, old: Frozen, updates: list[str], edition: int) -> Frozen:
    """Replaces the items named in `updates` with the kit's versions."""
    if QUESTIONS not in updates:
        kit = replace(kit, questions=old.questions)
    if not updates and old.questions is not None:
        return old
    current = editions.freeze(kit, old.syllabus, edition)
    if QUESTIONS in updates and current.questions is None:
        questions.pool(kit)  # raises the error that names the typo
    return current if POINTS in updates else replace(old, questions=current.questions)


def _added_tests(
    kit: Lab, record: Frozen, course: Course, out: Path, args: argparse.Namespace
) -> str:
    """Returns a notice about the tests that were added to lab.toml after the lab was
    frozen, or an empty string. Tests that belong to a later edition are ignored."""
    if args.command != "handout" and not _is_grading(args):
        return ""
    current = editions.freeze(kit, record.syllabus, record.edition)
    added = {kit.current_name(test.name) for test in current.tests}
    added -= {kit.current_name(test.name) for test in record.tests}
    if not added:
        return ""
    is_graded = _is_grading(args) or _has_grades(out)
    command = [*COMMAND, "regrade" if is_graded else "handout"]
    command += [*class_results.flags(course, [kit], out), "--update", POINTS]
    return (
        f"the class's points were frozen without {', '.join(sorted(added))}. To count "
        f"{'them' if len(added) > 1 else 'that test'}, run: {shlex.join(command)}"
    )


def _unapplied_points(kit: Lab, record: Frozen) -> list[str]:
    if _updated(kit, record, [POINTS], EDITION).tests == record.tests:
        return []
    return [
        "this class keeps the points that it was handed, although the kit's differ. To "
        f"switch to the kit's points, run regrade --update {POINTS}."
    ]
