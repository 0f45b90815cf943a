"""Finds the students who need the instructor's attention in one lab."""

from collections.abc import Iterator

from grader.common.students import describe
from grader.common.text import format_names, number
from grader.decisions import decision_files
from grader.exports import holds
from grader.exports.accounting import ZEROED
from grader.platforms import registry
from grader.results.result import Result
from grader.scores import attempt_list, stale_marks
from grader.scores.entries import Entries, Entry, Finding, LabResults, Overlap, Row
from grader.scores.row_builder import has_zip_times


def _lateness(entry: Entry) -> str:
    time = entry.result.receipt.time.replace("T", " ") if entry.result else ""
    time = entry.lateness.text if entry.lateness else time
    due = entry.adjustment.due
    extension = f"extension until {due:%Y-%m-%d %H:%M}" if due else ""
    return "; ".join(filter(None, (time, extension)))


def _score(entry: Entry) -> str:
    score = entry.code_score if entry.unmarked else entry.score
    return "no grade" if score is None else f"score {number(score)}"


def _alternative_finding(entries: Entries) -> Finding:
    return Finding(
        "Started from an earlier package",
        [
            (row, f"{number(entry.breakdown.allowance.points)} points added")
            for row, entry in entries
            if entry.result and entry.result.alternatives and entry.breakdown.allowance
        ],
        "Newer parts and points count only in their favour.",
    )


def _group_finding(
    lab_results: LabResults, entries: Entries, absent: list[Row]
) -> Finding:
    listed = lab_results.roster.students if lab_results.roster else {}
    groups = {row.name: listed[e.lines[0]].group for row, e in entries if e.lines}
    lines: dict[str, list[str]] = {}
    for row, entry in entries:
        if entry.result and groups.get(row.name):
            line = f'submission = "{entry.result.student.file}" from {row.name}'
            lines.setdefault(groups[row.name], []).append(line)
    return Finding(
        "No submission, but a member of their group submitted",
        [
            (row, f"{group}: {format_names(lines[group], 2)}")
            for row in absent
            if (group := groups[row.name]) in lines
        ],
        "A submission is shared only if it is named after the group. If they worked "
        "together, add the submission line to their sections in "
        f"{lab_results.adjustments.path}.",
        overlap=Overlap.NONE,
    )


def _is_renumbered(entry: Entry) -> bool:
    """Returns whether a student's results differ only in their participant numbers."""
    return has_zip_times([each for each in (entry.result, *entry.others) if each])


def _attempt_findings(entries: Entries) -> Iterator[Finding]:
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


def _time_finding(lab_results: LabResults, entries: Entries) -> Finding:
    reason = holds.out_of_time(lab_results)
    return Finding(
        reason.title.capitalize(),
        [(row, _score(entry)) for row, entry in entries if entry.is_cut_short],
        reason.advice,
        needs_action=True,
        overlap=Overlap.ALL,
    )


def _submitted(entries: Entries) -> list[tuple[Row, Entry, Result]]:
    return [(row, entry, entry.result) for row, entry in entries if entry.result]


def _awaits_roster(entry: Entry, lab_results: LabResults) -> bool:
    return registry.of_roster(lab_results.roster).awaits_roster(entry, lab_results)


def _identity_findings(lab_results: LabResults, entries: Entries) -> Iterator[Finding]:
    roster, file = lab_results.roster, lab_results.adjustments.path
    submitted = _submitted(entries)
    unlisted = [
        (row, entry, result)
        for row, entry, result in submitted
        if roster and not (entry.lines or _awaits_roster(entry, lab_results))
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
    for platform in registry.PLATFORMS:
        yield from platform.identity_findings(entries)
    is_old = roster is not None and lab_results.old_rows >= roster.students.keys()
    yield Finding(
        "Not on the roster",
        [
            (row, _score(entry))
            for row, entry, result in unlisted
            if not row.candidates and not result.student.is_anonymous
        ],
        "The last roster lacks them."
        if is_old
        else "Their grades will not be imported. Unless they have left the course, "
        "check that the roster is current and complete.",
    )


def _absent(lab_results: LabResults, entries: Entries) -> list[Row]:
    """Returns the students on the roster who should have submitted, but have not."""
    # Until the lab has its own roster, unmatched submissions may be anybody's.
    if any(_awaits_roster(entry, lab_results) for _, entry in entries):
        return []

    def is_omitted(entry: Entry) -> bool:
        is_current = lab_results.old_rows.isdisjoint(entry.lines)
        return is_current and holds.omission(entry, lab_results) is not None

    return [
        row
        for row, entry in entries
        if entry.lines
        and not is_omitted(entry)
        and not (entry.result or entry.adjustment.excused)
        and entry.code_score is None
        and not row.is_test_student
    ]


def _missing_work_findings(
    lab_results: LabResults, entries: Entries
) -> Iterator[Finding]:
    absent = _absent(lab_results, entries)
    for platform in registry.PLATFORMS:
        yield from platform.group_findings(lab_results, entries, absent)
    yield _time_finding(lab_results, entries)
    yield Finding("No submission", [(row, "") for row in absent])
    yield _group_finding(lab_results, entries, absent)


def _upload_findings(entries: Entries) -> Iterator[Finding]:
    submitted = _submitted(entries)
    zeroed = [(row, "") for row, entry in entries if entry.is_zeroed]
    yield Finding(ZEROED.title.capitalize(), zeroed, ZEROED.advice, overlap=Overlap.ALL)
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


def _deadline_findings(lab_results: LabResults, entries: Entries) -> Iterator[Finding]:
    roster = lab_results.roster
    old_flags = lab_results.old_rows & (roster.late if roster else set())
    timed = [
        (row, entry)
        for row, entry, result in _submitted(entries)
        if old_flags.isdisjoint(entry.lines)
        or not registry.of_result(result).late_marks_expire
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


def _new_team_finding(lab_results: LabResults, entries: Entries) -> Finding:
    roster = lab_results.roster
    if registry.of_roster(roster).is_synced(lab_results):
        roster = None  # sync holds these students
    return Finding(
        "In another team on the latest roster",
        [
            (row, f"{roster.students[line].group or 'no team'}, now {new or 'no team'}")
            for row, entry in entries
            for line in entry.lines
            if roster and (new := roster.new_teams.get(line)) is not None
        ],
        "This lab keeps the teams with which it was graded. If those were wrong, add "
        f"--lab {lab_results.lab.id} --new-teams to a command with --roster.",
    )


def _adjustment_findings(
    lab_results: LabResults, entries: Entries
) -> Iterator[Finding]:
    file = lab_results.adjustments.path
    no_total = "Students with a new answer have no total until you mark it. "
    yield Finding(
        "Changed since you marked or scored it",
        [(each.row, each.text) for each in stale_marks.find(lab_results, entries)],
        (no_total if lab_results.withheld else "")
        + "Mark the new work, or keep these values by adding --confirm-marks STUDENT "
        "to the report, collect or sync command.",
        needs_action=True,
    )
    yield Finding(
        "Scored 0, but with points from marks",
        [
            (row, _score(entry))
            for row, entry in entries
            if entry.adjustment.score == 0 and entry.adjustment.total is None
            if entry.decisions.written and entry.breakdown.tests
        ],
        f"To give no points at all, replace their score with total = 0 in {file}.",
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


def _mark_findings(lab_results: LabResults, entries: Entries) -> Iterator[Finding]:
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
            f"They have no total, and are not exported, until they have a mark under "
            f'[{blank.table}] in {marks}/. A line with "" is not a mark. Write 0 for '
            "missing work.",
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


def findings(lab_results: LabResults, entries: Entries) -> Iterator[Finding]:
    """Yields every kind of finding, even if it has no students, in display order."""
    platform = registry.of_roster(lab_results.roster)
    yield from platform.roster_findings(lab_results, entries)
    yield from _identity_findings(lab_results, entries)
    yield from _missing_work_findings(lab_results, entries)
    yield from _upload_findings(entries)
    yield from _deadline_findings(lab_results, entries)
    yield _new_team_finding(lab_results, entries)
    yield from _attempt_findings(entries)
    yield _alternative_finding(entries)
    yield from _adjustment_findings(lab_results, entries)
    yield from _mark_findings(lab_results, entries)
