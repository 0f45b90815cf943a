"""Matches a download with the results that sync has stored, so that a lab can return to
downloads without listing its students twice."""

from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.errors import GraderError
from grader.common.students import REMOTE_PREFIX, Source, Student
from grader.common.text import format_names
from grader.results.reader import results_in
from grader.rosters import matching
from grader.rosters.identity import name_key
from grader.rosters.roster import Roster


def _records(students: Sequence[Student], roster: Roster) -> dict[int, int]:
    """Maps each student's index to their row on the roster, if that is unambiguous."""
    people = matching.match([matching.Assignment(students, roster)])
    return {
        i: p.lines[0][0] for p in people if p.lines for i in p.submissions.get(0, ())
    }


def applied(sources: list[Source], out: Path, roster: Roster | None) -> list[Source]:
    if roster is None or not any(out.glob(f"results/{REMOTE_PREFIX}*")):
        return sources
    synced = [
        r.student for r in results_in(out) if r.student.file.startswith(REMOTE_PREFIX)
    ]
    owners = {line: synced[i] for i, line in _records(synced, roster).items()}
    lines, found = _records([each.student for each in sources], roster), list(sources)
    for index, source in enumerate(sources):
        number = source.student.participant
        if number and (owner := owners.get(lines.get(index, -1))):
            found[index] = replace(source, student=replace(owner, participant=number))
    names = {name_key(student.name) for student in synced}
    unmatched = (each.student for i, each in enumerate(sources) if i not in lines)
    if ambiguous := [
        s.name for s in unmatched if s.participant and name_key(s.name) in names
    ]:
        raise GraderError(
            f"cannot tell whose submissions these are: {format_names(ambiguous)}. Add "
            "--roster with the assignment's current grading worksheet"
        )
    return found
