"""Finds the students who need the instructor's attention, and says what to do. The
terminal and the overview show the same findings."""

import shlex
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from pathlib import Path

from grader.common.paths import COMMAND
from grader.common.text import Advice, format_names
from grader.exports import checkoff_advice
from grader.exports.freshness import FEEDBACK_ZIP, IMPORT_FILE
from grader.platforms import registry
from grader.platforms.interface import Platform
from grader.report import lab_findings
from grader.results import shard_log, unfinished
from grader.scores import class_results
from grader.scores.entries import Entry, Finding, LabResults, Overlap
from labs.course.file_url import upload_name


def _is_accounted_for(finding: Finding, entry: Entry) -> bool:
    if not entry.lines or finding.overlap == Overlap.NONE:
        return False
    return entry.score is None or finding.overlap == Overlap.ALL


def findings(
    course_results: Sequence[LabResults], accounted: bool = False
) -> list[Finding]:
    """With `accounted`, omits the students who are on the roster but have no score,
    because accounting.summary() names them."""
    rows, found = class_results.everybody(course_results), []
    for index, lab_results in enumerate(course_results):
        suffix = f" ({lab_results.lab.id})" if len(course_results) > 1 else ""
        entries = [(row, row.entries[index]) for row in rows]
        for each in lab_findings.findings(lab_results, entries):
            students = [
                (row, detail)
                for row, detail in each.students
                if not (accounted and _is_accounted_for(each, row.entries[index]))
            ]
            found.append(replace(each, title=each.title + suffix, students=students))
    return [each for each in found if each.students]


def _waiting_submissions(course_results: Sequence[LabResults]) -> Iterator[str]:
    for index, each in enumerate(course_results):
        entries = (r.entries[index] for r in class_results.everybody(course_results))
        decided = {
            e.result.student.file
            for e in entries
            if e.result and (e.adjustment.excused or e.adjustment.is_scored)
        }
        waiting = [w for w in unfinished.load(each.folder) if w.file not in decided]
        if waiting:
            downloads = format_names(sorted({w.download for w in waiting}))
            yield (
                f"the grading of {each.lab.id} did not finish for "
                f"{format_names(sorted({w.name for w in waiting}))}. Grade {downloads} "
                f"again, or delete {each.folder / unfinished.NAME} to abandon that run"
            )


def unfinished_warnings(course_results: Sequence[LabResults]) -> list[str]:
    return list(_waiting_submissions(course_results)) + [
        f"{each.lab.label} is incomplete, because these shards of "
        f"{shard_log.shard_count(each.folder)} have not finished grading the current "
        f"submissions: {','.join(map(str, missing))}. Run them again"
        for each in course_results
        if (missing := shard_log.unfinished(each.folder))
    ]


def deadline_warnings(course_results: Sequence[LabResults]) -> Iterator[str]:
    """Warns about extensions for unknown students, and about a missing time zone."""
    rows = class_results.everybody(course_results)
    for index, each in enumerate(course_results):
        typed = each.adjustments
        extensions = {who: own for who, own in typed.students.items() if own.due}
        applied = {id(row.entries[index].adjustment) for row in rows}
        if unknown := [
            who for who, own in extensions.items() if id(own) not in applied
        ]:
            yield (
                f"these students have an extension for {each.lab.id}, but have not "
                f"submitted and are on no roster: {format_names(unknown)}. Check the "
                "spelling, or add a current --roster"
            )
        dates = filter(None, (typed.due, *(own.due for own in extensions.values())))
        times = filter(None, (result.receipt.time for result in each.results))
        lacks_zone = not typed.zone and any(not due.tzinfo for due in dates)
        if lacks_zone and any(datetime.fromisoformat(time).tzinfo for time in times):
            yield (
                f"the due date of {each.lab.id} was taken to be in UTC; set timezone "
                "in course.toml, or add an offset such as -07:00 to the due date"
            )


def platform_of(course_results: Sequence[LabResults]) -> Platform:
    """Returns the platform that the grades go to: the roster's if it is known, and
    otherwise the one from which most submissions came."""
    listed = [registry.of_roster(each.roster) for each in course_results]
    downloaded = Counter(
        registry.of_result(result) for each in course_results for result in each.results
    )
    candidates = [*listed, *(platform for platform, _ in downloaded.most_common(1))]
    return next((each for each in candidates if each.header), registry.UNKNOWN)


def _import_instructions(course_results: Sequence[LabResults], out: Path) -> Advice:
    """Explains how to import the grades. The import must start from a fresh export, so
    that it does not undo changes that were made on the platform."""
    platform, labs = platform_of(course_results), [each.lab for each in course_results]
    flags = class_results.flags(course_results[0].course, labs, out)
    export = f"{platform.name.lower() or 'roster'}.csv"
    command = shlex.join([*COMMAND, "collect", *flags, "--roster", export])
    upload = platform.import_step.format(file=f"the resulting {IMPORT_FILE}")
    return Advice(
        f"To import the grades into {platform.name or 'your course platform'}, "
        f"{platform.export_step} as {export}, run {command}, and {upload}.",
        [command],
    )


def feedback_instructions(course_results: Sequence[LabResults]) -> list[str]:
    """Explains how to upload the zip files of feedback that have been written."""
    found = []
    for each in course_results:
        text, path = platform_of([each]).feedback_step, each.folder / FEEDBACK_ZIP
        if text and path.is_file():
            step = text.format(file=upload_name(path))
            found.append(f"To return the reports, {step}.")
    return found


def _steps_per_lab(
    platform: Platform, course_results: Sequence[LabResults]
) -> Iterator[str]:
    """Yields the next step for each lab, on a platform that exports each lab
    separately. Uploading the reports is left to `collect`, because only a fresh export
    shows who will receive each one."""
    rows = class_results.everybody(course_results)
    for index, each in enumerate(course_results):
        status = platform.import_status(each, [(r, r.entries[index]) for r in rows])
        yield status or _import_instructions([each], each.folder)


def instructions(course_results: Sequence[LabResults], out: Path) -> list[str]:
    """Explains how to return the grades and reports, and how to hold check-offs."""
    checkoffs = (s for each in course_results for s in checkoff_advice.next_steps(each))
    if (platform := platform_of(course_results)).only_column:
        return [*_steps_per_lab(platform, course_results), *checkoffs]
    grades = _import_instructions(course_results, out)
    return [grades, *feedback_instructions(course_results), *checkoffs]
