"""Imports results and decisions from the folder of another machine or marker."""

from collections.abc import Iterator
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.text import counted, format_names
from grader.decisions import confirmations, decision_files
from grader.decisions.marks import POINTS
from grader.results import attempt_log, attempts, file_store, seeds, shard_log
from grader.results.folders import out_folder
from grader.results.reader import grades_in
from grader.results.result import HISTORY_MAX, Attempt, Result, load, next_path
from grader.scores import stale_marks


def _in_order(path: Path) -> list[Result]:
    """Returns a student's stored result, followed by the newer attempt, if any."""
    found = (load(path), load(next_path(path)))
    return [result for result in found if result is not None]


def _is_newer(theirs: Result, ours: Result) -> bool:
    """Unless an attempt was chosen, the later one wins, even if it was graded first."""
    if attempt_log.prevails(ours, theirs):
        return False
    if attempt_log.prevails(theirs, ours):
        return True
    if theirs.submission == ours.submission:
        loses, gains = (
            ours.is_undone_by(theirs.provenance),
            theirs.is_undone_by(ours.provenance),
        )
        if loses != gains:  # a corrected test outweighs the time of grading
            return gains
    older, newer = attempts.is_older(theirs, ours), attempts.is_older(ours, theirs)
    return newer if older != newer else theirs.graded_at > ours.graded_at


def _add(path: Path, theirs: Path) -> bool:
    """Copies a student's newer results from `theirs`. Returns whether it
    copied any."""
    changed = False
    for result in _in_order(theirs):
        ours = _in_order(path)
        if not all(_is_newer(result, one) for one in ours):
            continue
        their_out, our_out = theirs.parents[1], path.parents[1]
        if file_store.has_files(their_out, result):
            file_store.save(our_out, file_store.files_of(their_out, result))
        for digest in filter(None, (result.answers, *result.attachments.values())):
            file_store.save_one(our_out, file_store.load(their_out, digest))
        grade = ours[0] if ours and ours[0].counts else None
        if grade is not None and grade.summary() not in result.history:
            result.history = [*result.history, grade.summary()][-HISTORY_MAX:]
        if ours:
            attempt_log.absorb(result, ours[0])
        Attempt(path, result, grade is not None).save()
        changed = True
    return changed


def add(out: Path, other: Path) -> Iterator[str]:
    """Merges one lab's results folder into `out`, and yields a report. A grade is never
    replaced by a result without a grade, and an existing decision is never replaced."""
    ours, theirs = decision_files.read(out), decision_files.read(other)
    filled = {key for key, line in ours.items() if not line.is_blank}
    offered = {key for key, line in theirs.items() if not line.is_blank}
    conflicts = {k for k in filled & offered if ours[k].value != theirs[k].value}
    added = (theirs.keys() - ours.keys()) | (offered - filled)
    if key := next((key for key in conflicts if key[-1] == POINTS), None):
        raise GraderError(
            f"{decision_files.describe(key)} differs between {ours[key].path} and "
            f"{theirs[key].path}; agree on one maximum"
        )
    with out_folder(out):
        shard_log.merge(out, other)
        if not grades_in(out / "results") and not seeds.load(out):
            if their_seeds := seeds.load(other):
                seeds.save(out, their_seeds)
        stale_marks.add(out, stale_marks.load(other))
        confirmations.update(out, added=confirmations.load(other))
        paths = grades_in(other / "results")
        changed = sum(_add(out / "results" / path.name, path) for path in paths)
        yield f"{other}: {counted(changed, 'newer result')} imported"
        if new := {key: line for key, line in theirs.items() if key in added}:
            path = decision_files.add(out, new)
            yield f"{path}: {counted(len(new), 'line')} of marks and adjustments"
    if conflicts:
        names = (
            f"{decision_files.describe(k)} ({ours[k].value}, theirs {theirs[k].value})"
            for k in sorted(conflicts)
        )
        yield (
            "Warning: these marks and adjustments differ, and yours were kept: "
            + format_names(names, limit=None)
        )
