"""Formats marks as a table that a marker can paste into a file in marks/."""

from collections.abc import Collection, Mapping, Sequence

from grader.common.students import Student, describe
from grader.common.text import one_line
from grader.decisions.decision_files import LAB
from grader.decisions.marks import CHECKOFF, OTHERS, POINTS, Mark, join_key
from grader.rosters.directory import Directory
from grader.scores.entries import Row
from labs.course.syllabus import toml_value


def table_to_paste(
    name: str,
    points: float,
    rows: Sequence[Row],
    index: int = 0,
    codes: Mapping[str, str] | None = None,
    stale: Collection[str] = (),
    lab: str = "",
) -> str:
    """Formats a table with a line for each student, or for each team if it shares the
    mark. `index` is the lab's position in each row's entries. `codes` identifies the
    answers by student file name. Existing marks are kept, except for the students in
    `stale`. If `lab` is given, the table is valid only for that lab."""
    lines: dict[str, str] = {}
    teams: set[tuple[str, float | None]] = set()
    directory = Directory([[each] for each in {row.student for row in rows}])
    for row in rows if name == CHECKOFF else _authors_first(rows, index):
        entry, who = row.entries[index], _identifier(row.student, directory)
        mark = next((m for m in entry.marks if m.table == name), Mark(name, points))
        if mark.shared and entry.team and (entry.team, mark.value) in teams:
            continue
        teams.add((entry.team, mark.value))
        points, file = mark.max, row.student.file
        is_blank = mark.value is None or mark.upcoming or file in stale
        value = '""' if is_blank else f"{mark.value:g}"
        comment = "" if who == row.name else f"  # {one_line(describe(row.student))}"
        key = join_key(who, codes[file] if codes else "")
        lines[who] = f"{toml_value(key)} = {value}{comment}"
    owner = [f"{LAB} = {toml_value(lab)}"] if lab else []
    return "\n".join(
        [f"[{name}]", *owner, f"{POINTS} = {points:g}", *lines.values(), ""]
    )


def _authors_first(rows: Sequence[Row], index: int) -> list[Row]:
    """Moves the author of each team's submission ahead of the other members. A line
    that names the author stays correct if the team is corrected later."""
    teams: dict[str, list[Row]] = {}
    for row in rows:
        teams.setdefault(row.entries[index].team or row.student.file, []).append(row)

    def is_partner(row: Row) -> bool:
        entry = row.entries[index]
        if (work := entry.written_work or entry.result) is None:
            return True
        is_uploader = work.student.user and work.student.user == row.student.user
        return not (is_uploader or work.student.file == row.student.file)

    return [row for team in teams.values() for row in sorted(team, key=is_partner)]


def _identifier(s: Student, directory: Directory) -> str:
    """Returns the most stable identifier that no other student has."""
    known = filter(None, (s.id, s.user, s.login, s.email, s.participant))
    best = next((each for each in known if len(directory.find(each)) == 1), s.file)
    reserved = POINTS, OTHERS, LAB
    return best.upper() if best in reserved else best  # lookups ignore the case
