"""Finds the students who need the instructor's attention, and says what to do. The
terminal and the overview show the same findings."""

from __future__ import annotations

import shlex
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime
from pathlib import Path

from grader.common.paths import COMMAND
from grader.common.students import Platform, describe
from grader.common.text import Advice, format_names, number
from grader.decisions import decision_files
from grader.exports import checkoff_advice, moodle_findings, moodle_rows
from grader.exports.accounting import ZEROED
from grader.exports.freshness import FEEDBACK_ZIP, IMPORT_FILE
from grader.legacy import editions
from grader.legacy.migrate_names import is_anonymous
from grader.results import settings, shard_log, unfinished
from grader.rosters.matching import looks_like_a_group
from grader.rosters.roster_formats import FORMATS, format_of
from grader.scores import attempt_list, class_results, stale_marks
from grader.scores.entries import Entry, Finding, LabResults, Row
from grader.scores.row_builder import has_moodle_times
from labs.course.file_url import upload_name
from labs.course.lab import Lab

NEW_TEAMS = "In another team on the latest roster"
OUT_OF_TIME = "Ran out of time"
UNSHARED = "No submission, but a member of their group submitted"


def _lateness(entry: Entry) -> str:
    time = entry.result.receipt.time.replace("T", " ") if entry.result else ""
    due = entry.adjustment.due
    extension = f"extension until {due:%Y-%m-%d %H:%M}" if due else ""
    return "; ".join(filter(None, (time, extension)))


def _score(entry: Entry) -> str:
    score = entry.code_score if entry.unmarked else entry.score
    return "no grade" if score is None else f"score {number(score)}"


def _edition_finding(lab: Lab, entries: list[tuple[Row, Entry]]) -> Finding:
    if editions.is_mixed_class(lab):
        return Finding(
            "Started from an earlier package",
            [
                (row, f"{number(entry.breakdown.allowance.points)} points added")
                for row, entry in entries
                if entry.result and entry.result.earlier_package
                if entry.breakdown.allowance
            ],
            "Their files lack the comment 'Package edition', so newer parts and points "
            "count only in their favour. If you handed out only the current package, "
            "add --earlier-packages=no to the report or collect command.",
        )
    return Finding(
        "Files from another edition of the package",
        [
            (row, "")
            for row, entry in entries
            if entry.result and editions.is_foreign(lab, entry.result.edition)
        ],
        "They are graded like the rest of the class. If you also handed out packages "
        "without the comment 'Package edition', grade the download again with "
        "--earlier-packages=yes.",
    )


def _group_finding(
    lab_results: LabResults, entries: list[tuple[Row, Entry]], absent: list[Row]
) -> Finding:
    listed = lab_results.roster.students if lab_results.roster else {}
    groups = {row.name: listed[e.lines[0]].group for row, e in entries if e.lines}
    lines: dict[str, list[str]] = {}
    for row, entry in entries:
        if entry.result and groups.get(row.name):
            line = f'submission = "{entry.result.student.file}" from {row.name}'
            lines.setdefault(groups[row.name], []).append(line)
    return Finding(
        UNSHARED,
        [
            (row, f"{group}: {format_names(lines[group], 2)}")
            for row in absent
            if (group := groups[row.name]) in lines
        ],
        "A submission is shared only if it is named after the group. If they worked "
        "together, add the submission line to their sections in "
        f"{lab_results.adjustments.path}.",
    )


def _is_renumbered(entry: Entry) -> bool:
    """Returns whether all of a student's results come from Moodle uploads."""
    return has_moodle_times([each for each in (entry.result, *entry.others) if each])


def _attempt_findings(entries: list[tuple[Row, Entry]]) -> Iterator[Finding]:
    chosen, replaced, several = [], [], []
    for row, entry in entries:
        reason = attempt_list.reason(entry)
        if reason == attempt_list.CHOSEN:
            chosen.append((row, f"{attempt_list.source(entry)}; {_score(entry)}"))
        elif reason == attempt_list.REPLACED:
            replaced.append((row, f"{attempt_list.source(entry)}; {_score(entry)}"))
        elif entry.overruled or entry.others and not _is_renumbered(entry):
            because = f" counts, because {reason}" if reason else ""
            several.append((row, _score(entry) + because))
    how = "grade its files with --only STUDENT --again."
    yield Finding(
        "Graded on the attempt that you chose",
        chosen,
        f"It counts until they upload something new. To choose another attempt, {how}",
    )
    yield Finding(
        "A new upload replaced the attempt that you chose",
        replaced,
        f"To confirm the new attempt or return to the old one, {how}",
        needs_action=True,
    )
    yield Finding(
        "Submitted under several names", several, "The overview lists their attempts."
    )


def _time_finding(lab_results: LabResults, entries: list[tuple[Row, Entry]]) -> Finding:
    lab, out = lab_results.lab, lab_results.folder
    students = [
        (row, _score(entry))
        for row, entry in entries
        if entry.result and entry.result.out_of_time
        if entry.adjustment.score is None and not entry.adjustment.excused
    ]
    options = settings.load(out).options
    seconds = max(2 * (options and options.total_s or 0), 2 * lab.limits.total_s)
    flags = class_results.flags(lab_results.course, [lab], out)
    command = shlex.join([*COMMAND, "regrade", *flags, "--total-s", str(seconds)])
    advice = (
        "Their tests or reruns were cut short, so their scores may be too low. To "
        f"regrade with more time, run: {command}"
    )
    return Finding(OUT_OF_TIME, students, Advice(advice, [command]), needs_action=True)


def _lab_findings(
    lab_results: LabResults, entries: list[tuple[Row, Entry]]
) -> Iterator[Finding]:
    roster, file = lab_results.roster, lab_results.adjustments.path
    submitted = [(row, entry, entry.result) for row, entry in entries if entry.result]
    # Until the lab has its own worksheet, unmatched submissions may be anybody's.
    is_pending = any(moodle_findings.awaits_worksheet(e, roster) for _, e in entries)
    unlisted = [
        (row, entry, result)
        for row, entry, result in submitted
        if roster
        and not (entry.lines or moodle_findings.awaits_worksheet(entry, roster))
    ]
    anonymous = [(row, "") for row, _, result in submitted if is_anonymous(result)]
    absent = [
        row
        for row, entry in entries
        if entry.lines
        and not (is_pending or moodle_findings.omission(entry, lab_results))
        and not (entry.result or entry.adjustment.excused)
        and entry.code_score is None
        and not row.is_test_student
    ]
    yield Finding(
        "Ambiguous submissions",
        [
            (row, f'submission = "{result.student.file}"; could belong to {owners}')
            for row, _, result in unlisted
            if (owners := " or ".join(map(describe, row.candidates)))
        ],
        f"Nobody gets these grades until you add each submission line to its owner's "
        f"section in {file}.",
        needs_action=True,
    )
    yield Finding(
        "Listed separately, but possibly the same student",
        [
            (row, "or " + ", ".join(f"'{each.name}'" for each in row.candidates))
            for row, _, _ in submitted
            if row.candidates and roster is None
        ],
        "Add a roster to identify them.",
    )
    yield Finding(
        "Anonymous submissions",
        anonymous,
        "Canvas cannot import grades for anonymous codes. Turn off anonymous grading "
        "for the assignment, then download and grade the submissions again.",
        needs_action=True,
    )
    is_old = roster is not None and lab_results.old_rows >= roster.students.keys()
    yield Finding(
        "Not on the roster",
        [
            (row, _score(entry))
            for row, entry, result in unlisted
            if not row.candidates and not is_anonymous(result)
        ],
        "The last roster lacks them."
        if is_old
        else "Their grades will not be imported. Unless they have left the course, "
        "check that the roster is current and complete.",
    )
    team_sizes = Counter(entry.team for _, entry, _ in submitted)
    yield Finding(
        "Possible group submissions",
        [
            (row, f'submission = "{result.student.file}"; named {result.student.name}')
            for row, entry, result in submitted
            if absent
            and entry.lines
            and team_sizes[entry.team] == 1
            and not result.receipt.team
            and looks_like_a_group(result.student, row.student)
        ],
        "Canvas names only one member of a group. To give the others the same grade, "
        f"add the submission line to their sections in {file}.",
        needs_action=True,
    )
    yield _time_finding(lab_results, entries)
    yield Finding("No submission", [(row, "") for row in absent])
    yield _group_finding(lab_results, entries, absent)
    zeroed = [(row, "") for row, entry in entries if entry.is_zeroed]
    yield Finding(ZEROED.title.capitalize(), zeroed, ZEROED.advice)
    yield Finding(
        "Submitted only text or a link",
        [(row, "") for row, _, result in submitted if result.receipt.text_only],
        "Ask them to upload their files.",
    )
    yield Finding(
        "Older files in the last download",
        [
            (row, _score(entry))
            for row, entry, result in submitted
            if (entry.newer or result).receipt.is_older_in_download
        ],
        "The grades of their newer files still count. If the download is up to date, "
        "these students have deleted their newest file, so grade the download with "
        "--only STUDENT --again. Otherwise, grade a current download.",
        needs_action=True,
    )
    yield Finding(
        "Latest submission has no grade",
        [
            (row, str(entry.newer.status))
            for row, entry, result in submitted
            if entry.newer and entry.newer.submission != result.submission
        ],
        "The grade of their previous submission counts.",
    )
    # Moodle's late flag is part of the status, which an old worksheet may get wrong.
    old_flags = lab_results.old_rows & (roster.late if roster else set())
    timed = [
        (row, entry)
        for row, entry, result in submitted
        if result.receipt.platform != Platform.MOODLE
        or old_flags.isdisjoint(entry.lines)
    ]
    yield Finding(
        "Submitted late",
        [(row, _lateness(entry)) for row, entry in timed if entry.late],
    )
    yield Finding(
        "Used an extension",
        [(row, _lateness(entry)) for row, entry in timed if entry.late is None],
        "The download has no submission times, so check them on your platform.",
    )
    yield Finding(
        NEW_TEAMS,
        [
            (row, f"{roster.students[line].group or 'no team'}, now {new or 'no team'}")
            for row, entry in entries
            for line in entry.lines
            if roster and (new := roster.new_teams.get(line)) is not None
        ],
        "This lab keeps the teams with which it was graded. If those were wrong, add "
        f"--lab {lab_results.lab.id} --new-teams to a command with --roster.",
    )
    yield from _attempt_findings(entries)
    if lab_results.lab.earlier_packages or not lab_results.lab.in_course:
        yield _edition_finding(lab_results.lab, entries)
    no_total = "Students with a new answer have no total until you mark it. "
    yield Finding(
        "Changed since you marked or scored it",
        [(each.row, each.text) for each in stale_marks.find(lab_results, entries)],
        (no_total if lab_results.withheld else "")
        + "Mark the new work, or keep these values by adding --confirm-marks STUDENT "
        "to the report or collect command.",
        needs_action=True,
    )
    yield Finding(
        "Above the maximum",
        [
            (row, f"{number(score.code)} of {number(score.code_max)}")
            for row, score in ((row, entry.breakdown) for row, entry in entries)
            if score.code is not None and score.code > score.code_max
        ],
        f"Check that their scores and bonuses in {file} are points, not percentages.",
    )
    yield Finding(
        "Bonus without a score",
        [
            (row, "")
            for row, entry in entries
            if entry.adjustment.bonus
            and entry.code_score is None
            and not entry.adjustment.excused
        ],
        f"The bonus counts only if you also set a score in {file}.",
        needs_action=True,
    )


def _mark_findings(
    lab_results: LabResults, entries: list[tuple[Row, Entry]]
) -> Iterator[Finding]:
    file = lab_results.adjustments.path
    marks = file.with_name(decision_files.FOLDER)
    for blank in lab_results.marks:
        yield Finding(
            f"{blank.title} not marked",
            [
                (row, "")
                for row, entry in entries
                # The grades of students who are not on the roster are not imported.
                if blank in entry.unmarked and (entry.lines or not lab_results.roster)
            ],
            f"They have no total, and are not exported, until they have a line under "
            f"[{blank.table}] in {marks}/. Write 0 for missing work.",
            needs_action=True,
        )
    yield Finding(
        "Marks without a score",
        [
            (row, "")
            for row, entry in entries
            if entry.has_marks
            and entry.code_score is None
            and not entry.adjustment.excused
        ],
        f"The marks count only if their code is graded or you set a score in {file}.",
        needs_action=True,
    )


def _is_accounted_for(finding: Finding, entry: Entry) -> bool:
    if entry.score is None:
        return finding.title not in (NEW_TEAMS, UNSHARED, OUT_OF_TIME)
    titles = ZEROED.title, *moodle_rows.TITLES
    return finding.title.lower() in map(str.lower, titles)


def findings(
    course_results: Sequence[LabResults], accounted: bool = False
) -> list[Finding]:
    """With `accounted`, omits the students who are on the roster but have no score,
    because accounting.summary() names them."""
    rows, found = class_results.everybody(course_results), []
    for index, lab_results in enumerate(course_results):
        suffix = f" ({lab_results.lab.id})" if len(course_results) > 1 else ""
        entries = [(row, row.entries[index]) for row in rows]
        for find in (moodle_findings.findings, _lab_findings, _mark_findings):
            for each in find(lab_results, entries):
                students = [
                    (row, detail)
                    for row, detail in each.students
                    if not (accounted and row.entries[index].lines)
                    or not _is_accounted_for(each, row.entries[index])
                ]
                found.append(
                    replace(each, title=each.title + suffix, students=students)
                )
    return [each for each in found if each.students]


def _waiting_submissions(course_results: Sequence[LabResults]) -> Iterator[str]:
    for index, each in enumerate(course_results):
        entries = (r.entries[index] for r in class_results.everybody(course_results))
        decided = {
            e.result.student.file
            for e in entries
            if e.result and (e.adjustment.excused or e.adjustment.score is not None)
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
    listed = [each.roster.platform for each in course_results if each.roster]
    downloaded = Counter(
        Platform.CANVAS if result.student.canvas else result.receipt.platform
        for each in course_results
        for result in each.results
    )
    candidates = [*listed, *(platform for platform, _ in downloaded.most_common(1))]
    return next((each for each in candidates if each in FORMATS), Platform.UNKNOWN)


def _import_instructions(course_results: Sequence[LabResults], out: Path) -> Advice:
    """Explains how to import the grades. The import must start from a fresh export, so
    that it does not undo changes that were made on the platform."""
    platform = platform_of(course_results)
    format_ = format_of(platform)
    labs = [each.lab for each in course_results]
    if platform == Platform.MOODLE and len(labs) > 1:  # a worksheet holds only one lab
        labs, out = labs[:1], course_results[0].folder
    flags = class_results.flags(course_results[0].course, labs, out)
    export = f"{platform.lower() or 'roster'}.csv"
    command = shlex.join([*COMMAND, "collect", *flags, "--roster", export])
    upload = format_.upload.format(file=f"the resulting {IMPORT_FILE}")
    return Advice(
        f"To import the grades into {platform or 'your course platform'}, "
        f"{format_.export} as {export}, run {command}, and {upload}.",
        [command],
    )


def feedback_instructions(course_results: Sequence[LabResults]) -> list[str]:
    """Explains how to upload the zip files of feedback that have been written."""
    found = []
    for each in course_results:
        platform, path = platform_of([each]), each.folder / FEEDBACK_ZIP
        text = format_of(platform).feedback
        if text and path.is_file():
            step = text.format(file=upload_name(path))
            found.append(f"To return the reports, {step}.")
    return found


def instructions(course_results: Sequence[LabResults], out: Path) -> list[str]:
    """Explains how to return the grades and reports, and how to hold check-offs."""
    grades = _import_instructions(course_results, out)
    platform = platform_of(course_results)
    # On Moodle, only a fresh worksheet shows who will receive each report, so `collect`
    # prints this instruction.
    is_moodle = platform == Platform.MOODLE
    reports = [] if is_moodle else feedback_instructions(course_results)
    checkoffs = (s for each in course_results for s in checkoff_advice.next_steps(each))
    steps = grades, format_of(platform).precautions, *reports, *checkoffs
    return [step for step in steps if step]
