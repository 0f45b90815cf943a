"""Decides which parts, points, questions and settings apply to one lab of a class.

In a course, the frozen record changes only with --update, or when --earlier-packages
switches the edition. Without a course, --track and --parts change it too, and regrading
the whole class applies the kit's points unless frozen.toml has been edited or is for an
earlier edition. Every change is reported.
"""

from __future__ import annotations

import argparse
import os
import sys
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.paths import COMMAND, current_course, products
from grader.common.text import number
from grader.grades import class_results, migrate_points, settings
from grader.grades.settings import Settings
from grader.results.reader import results_in
from grader.results.result import write_shared
from labs.course import editions, frozen, syllabus
from labs.course.course_file import Course
from labs.course.frozen import Frozen
from labs.course.lab import EDITION, Lab
from labs.course.syllabus import Syllabus

POINTS, QUESTIONS = "points", "questions"  # the values of --update


@dataclass
class Setup:
    """One lab of a class. Nothing is stored or printed until save() is called."""

    lab: Lab  # the class's version
    stored_lab: Lab  # the class's version before this command's changes
    out: Path
    record: Frozen
    settings: Settings
    notices: list[str]

    def save(self) -> None:
        if self.out.exists() and not os.access(self.out, os.W_OK) and not self.notices:
            return  # an archived class can still be read
        if self.record != frozen.load(self.out):  # keep the instructor's comments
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


def requested(args: argparse.Namespace, current: Syllabus) -> Syllabus:
    """Applies --track and --parts. Repeating the track keeps the parts."""
    typed = syllabus.parse(args.track or current.track, args.parts)
    return typed if args.parts or typed.track != current.track else current


def packaged(kit: Lab) -> Syllabus:
    """Returns the selection of the last package that was built without a course."""
    return syllabus.of_package(kit, products() / "handout") or Syllabus()


def _in_course(
    course: Course, kit: Lab, old: Frozen | None, args: argparse.Namespace
) -> Syllabus:
    """Returns the course's selection, and rejects anything that contradicts it."""
    if kit.id not in course.labs:
        raise GraderError(f"{course.path} has no [{kit.id}]; add it to assign this lab")
    listed = course.labs[kit.id]
    typed = requested(args, listed)
    if (typed.track, typed.parts_of(kit)) != (listed.track, listed.parts_of(kit)):
        raise GraderError(
            f"{course.path} sets {kit.id} to the {listed}; omit --track and --parts, "
            "or edit that file"
        )
    if old and not old.has_selection(listed, kit) and POINTS not in args.update:
        command = "regrade" if _has_grades(course.results(kit.id)) else "handout"
        raise GraderError(
            f"{kit.id} was handed out with the {old.syllabus}, but {course.path} now "
            f"has the {listed}; undo that edit, or confirm it with: "
            f"{' '.join(COMMAND)} {command} --lab {kit.id} --update {POINTS}"
        )
    return listed


def _has_grades(out: Path) -> bool:
    return any(result.counts for result in results_in(out))


def _load(
    kit: Lab, out: Path, args: argparse.Namespace, notices: list[str]
) -> tuple[Frozen | None, Settings]:
    """Reads a results folder. A new one inherits from the folders of collect --add, or
    else from the course."""
    record, stored = migrate_points.load(kit, out)
    course = current_course()
    added = (class_results.with_results([kit], Path(each)) for each in args.add)
    others = [each[kit] for each in added if each]
    for other in others or ([course.results(kit.id)] if course and not record else []):
        theirs, their_settings = migrate_points.load(kit, other)
        if theirs is None:
            continue
        if record is None:
            record, stored = theirs, replace(their_settings, earlier_terms=[])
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
    if (old.tests, old.harm_share) != (new.tests, new.harm_share):
        found.append(
            f"the points were updated. The maximum was {number(old.points)} and is now "
            f"{number(new.points)}."
        )
    if [q.text for q in old.questions] != [q.text for q in new.questions]:
        titles = "; ".join(question.title for question in new.questions) or "none"
        found.append(f"the written questions are now: {titles}.")
    return found


def resolve(
    kit: Lab,
    out: Path,
    args: argparse.Namespace,
    regrades_everybody: bool = False,
    find_edition: Callable[[Lab], int] | None = None,
) -> Setup:
    """Combines the course, the results folder and the options. `find_edition` infers
    the edition of a new class that has no course."""
    notices: list[str] = []
    old, stored = _load(kit, out, args, notices)
    if args.earlier_packages:
        stored.earlier_packages = args.earlier_packages == "yes"
        notices.append(f"--earlier-packages={args.earlier_packages} is now stored.")
    course = current_course()
    if course and out.resolve() == course.results(kit.id).resolve():
        selection = _in_course(course, kit, old, args)
    elif old or course:
        listed = course.labs.get(kit.id, Syllabus()) if course else Syllabus()
        selection = requested(args, old.syllabus if old else listed)
    else:
        selection = requested(args, Syllabus() if args.out else packaged(kit))
    # Without a course, a class counts as new until it has a grade.
    is_new = old is None or bool(find_edition and not course and not _has_grades(out))
    edition = old.edition if old else EDITION
    if POINTS in args.update or stored.earlier_packages is not None:
        edition = EDITION
    elif is_new and find_edition and not course:
        edition = find_edition(syllabus.chosen(kit, selection))
        if edition != EDITION:
            notices.append(
                "most submissions come from an earlier package, so its parts and "
                "points apply to the whole class. If you handed out the current "
                "package, add --earlier-packages=no."
            )
    freeze = frozen.freeze if edition == EDITION else editions.freeze_earlier
    is_grading = args.command in ("grade", "regrade")
    if is_new or old is None:
        record = freeze(kit, selection)
    elif not old.has_selection(selection, kit):
        record = freeze(kit, selection)
        if course and QUESTIONS not in args.update and _has_grades(out):
            record = replace(record, questions=old.questions)  # they were answered
        if not (course or is_grading) and old != freeze(kit, old.syllabus):
            raise GraderError(
                f"{out} has its own points for the {old.syllabus}; omit --track and "
                "--parts, or pass them to regrade to replace those points"
            )
    else:
        follows_kit = regrades_everybody and not (course or old.edited)
        upgrades = is_grading and args.earlier_packages and old.edition != EDITION
        implied = [POINTS] if upgrades or follows_kit and edition == EDITION else []
        record = _updated(kit, old, [*args.update, *implied])
        if (is_grading and not course) or record.edition != edition:
            notices += _unapplied_points(kit, record)
    notices += _changes(old, record) if old else []
    lab = _class_lab(kit, record, stored)
    before = _class_lab(kit, old, stored) if old and old != record else lab
    return Setup(lab, before, out, record, stored, notices)


def _updated(kit: Lab, old: Frozen, updates: list[str]) -> Frozen:
    """Replaces the items named in `updates` with the kit's current versions."""
    if QUESTIONS not in updates:
        kit = replace(kit, questions=old.questions)
    current = frozen.freeze(kit, old.syllabus) if updates else old
    return current if POINTS in updates else replace(old, questions=current.questions)


def _unapplied_points(kit: Lab, record: Frozen) -> list[str]:
    if _updated(kit, record, [POINTS]).tests == record.tests:
        return []
    return [
        "this class keeps the points that it was handed, although the kit's differ. To "
        f"switch to the kit's points, run regrade --update {POINTS}."
    ]
