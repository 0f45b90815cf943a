"""Writes the pages to print. All of them can be regenerated from the records."""

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from grader.checkoffs.folder import FOLDER
from grader.checkoffs.records import Record, Records, submission_of
from grader.results.result import write_shared
from grader.rosters.roster import SECTION, Roster
from grader.scores.entries import Row
from labs.framework.checkoff_questions.page import document, with_notice

OUTDATED = "This key is not based on the student's current submission."
FORMER = "This student is no longer listed in the class."
SEVERAL = "Check that the sheet has the number {serial}."
EARLIER_STYLE = Path(__file__).with_name("earlier_pages.css")


def section_of(row: Row, roster: Roster | None) -> str:
    lines = row.entries[0].lines
    return roster.cell(lines[0], SECTION) if roster and lines else ""


def by_section(rows: Iterable[Row], roster: Roster | None) -> list[Row]:
    """Groups students by section, in the roster's order. Students who are not on the
    roster come last."""

    def position(row: Row) -> tuple[bool, str, tuple[int, ...]]:
        lines = row.entries[0].lines
        return not lines, section_of(row, roster), lines

    return sorted(rows, key=position)


def write(
    records: Records,
    lab: str,
    rows: Sequence[Row],
    requested: Mapping[str, Record],
    whole_class: bool,
) -> list[Path]:
    """Writes a sheet and a key for each record. With `whole_class`, also combines the
    requested sheets, and all keys. Returns the requested paths, each sheet followed by
    its key."""

    def write_page(kind: str, suffix: str, subject: str, pages: list[str]) -> Path:
        path = records.out / FOLDER / f"{kind}{suffix}.html"
        has_earlier = any(page.startswith("<article>") for page in pages)
        style = EARLIER_STYLE.read_text("utf-8") if has_earlier else ""
        text = document(kind, subject, pages, style)
        write_shared(path, text.encode("utf-8", "replace"))
        return path

    submissions = {r.student.file: submission_of(r.entries[0].result) for r in rows}
    paths, sheets, keys = [], [], []
    for file, own in records.by_student.items():
        for record in own:
            notices = []
            if record.submission != submissions.get(file):
                notices.append(OUTDATED if file in submissions else FORMER)
            name = record.file if record is own[0] else f"{record.file}.{record.serial}"
            key = with_notice(record.key, " ".join(notices))
            written = [
                write_page(kind, f"/{name}", f"{lab}, {name}", [page])
                for kind, page in (("sheets", record.sheet), ("keys", key))
            ]
            if record is requested.get(file):
                paths += written
                sheets.append(record.sheet)
            if len(own) > 1:
                notices.append(SEVERAL.format(serial=record.serial))
            keys.append(with_notice(record.key, " ".join(notices)))
    if not whole_class:
        return paths
    return [write_page("sheets", "", lab, sheets), write_page("keys", "", lab, keys)]
