"""Opens one lab's results folder, whichever release wrote it. Writes nothing."""

from dataclasses import replace
from pathlib import Path

from grader.migrations import migrate_options, migrate_points, old_reports, old_scoring
from grader.migrations.migrate_names import superseded
from grader.results import settings
from grader.results.reader import everything
from grader.results.result import Result
from grader.results.settings import Settings
from labs.course import frozen
from labs.course.frozen import Frozen
from labs.course.lab import EDITION, Lab

# Results without the field "untouched" identify the starter by this remark. Never
# reword it: it must match the text that earlier releases stored.
_STARTER_REMARK = (
    "This is the starter as it was handed out. If that was a mistake, hand in the file "
    "that you have worked on."
)


def open_class(kit: Lab, out: Path) -> tuple[Frozen | None, Settings]:
    """Returns a class's frozen record and its settings. There is no record if the lab
    has been neither handed out nor graded."""
    record, stored = frozen.load(out), settings.load(out)
    if record is None:
        record, stored = migrate_points.recover(kit, out, stored)
    return record, replace(stored, options=stored.options or migrate_options.infer(out))


def class_lab(kit: Lab, record: Frozen, stored: Settings) -> Lab:
    """Returns a class's version of one of the kit's labs."""
    lab = old_scoring.with_rules_of(frozen.apply(kit, record), record.edition)
    return replace(
        lab,
        hidden_order=tuple(map(lab.current_name, stored.hidden_order)),
        # This option also selected the build rules of the first edition.
        edition=old_scoring.FIRST if stored.earlier_packages else lab.edition,
    )


def stored_lab(kit: Lab, out: Path) -> Lab:
    """Returns the lab as it is stored in a results folder."""
    record, stored = open_class(kit, out)
    return class_lab(kit, record, stored) if record else kit


def with_current_rules(record: Frozen, stored: Settings) -> tuple[Frozen, Settings]:
    """Switches a class to the current build and scoring rules, keeping its points."""
    record = replace(record, edition=EDITION)
    return record, replace(stored, earlier_packages=None)


def open_results(lab: Lab, out: Path) -> list[tuple[Result, Result | None]]:
    """Returns each student's result, and any newer attempt that has no grade. `lab` is
    the class's version."""
    pairs = everything(out, old_reports.completed)
    obsolete = superseded([result for result, _ in pairs])
    pairs = [pair for pair in pairs if pair[0].student.file not in obsolete]
    for result, _ in pairs:
        result.untouched |= _STARTER_REMARK in result.remarks
    if from_first_edition := [result for result, _ in pairs if result.earlier_package]:
        record, stored = open_class(lab, out)
        if record and stored.earlier_packages:
            alternatives = old_scoring.alternatives(lab, record.syllabus)
            for result in from_first_edition:
                result.alternatives = alternatives
    return pairs
