"""Reads Canvas's download, whose file names contain a user ID and a file ID."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.students import Receipt, Source, Student, Upload, composed, safe_name
from grader.intake.downloads import Download
from grader.intake.folder_reader import quoted
from grader.intake.items import Item
from grader.intake.name_patterns import NUMBER, Parsed, Pattern

NAME = "Canvas"
# Canvas delivers a report under the name of a submitted file. This table gives the type
# of report that suits each extension.
_REPORT_TYPES = {
    "txt": (".c", ".h", ".md", ".txt"),
    "zip": (".zip",),
    "7z": (".7z",),
    "tar": (".tar",),
    "tgz": (".tgz", ".gz"),
    "tbz2": (".tbz2", ".tbz", ".bz2"),
    "txz": (".txz", ".xz"),
}
_USER = rf"(?P<name>.*?)(?P<late>_(?i:late))?_(?P<canvas>{NUMBER})_"
# anon_k7Rp2_55001_ring.c
_ANONYMOUS = Pattern(
    r"(?P<late>LATE_)?anon_(?P<code>[A-Za-z0-9]+)_"
    rf"((?P<upload>{NUMBER})_(?P<file>.+)|(?P<text>(text|link)\.html))",
    "canvas-anon-{code}",
    "anon_{code}_{upload}_feedback.{type}",
)
# berganna_LATE_8801_text.html
_TEXT = Pattern(rf"{_USER}(?P<text>(text|link)\.html)", "canvas-{canvas}")
# berganna_LATE_8801_556001_ring.c
_FILE = Pattern(
    rf"{_USER}(?P<upload>{NUMBER})_(?P<file>.+)",
    "canvas-{canvas}",
    "{tidy}_{canvas}_{upload}_feedback.{type}",
)


class CanvasDownload(Download):
    name = NAME
    patterns = _ANONYMOUS, _TEXT, _FILE

    def parse(self, item: Item) -> Parsed:
        parsed = super().parse(item)
        if code := parsed["code"]:
            return replace(parsed, fields=parsed.fields | {"name": f"anonymous {code}"})
        return parsed

    def sources(self, parsed: Sequence[Parsed]) -> list[Source]:
        chosen, ambiguous = _choose_parses([list(_all_parses(p)) for p in parsed])
        return ambiguous + super().sources(chosen)

    def feedback_path(self, newest: Parsed, files: Sequence[Parsed]) -> str:
        if not files:
            return ""
        best = max(files, key=lambda p: (bool(_report_type(p)), p.upload.number))
        type_ = _report_type(best) or "html"
        return best.pattern.feedback_path(best.fields | {"type": type_})

    def receipt_for(self, receipt: Receipt, kept: Sequence[Upload]) -> Receipt:
        items = [Item(Path(u.member or u.path).name, u.path, False) for u in kept]
        return self.read(items)[0].receipt


def _report_type(parsed: Parsed) -> str:
    """Returns the report format that suits an uploaded file's extension, or ""."""
    file, types = parsed["file"].lower(), _REPORT_TYPES.items()
    return next((type_ for type_, ends in types if file.endswith(ends)), "")


def _all_parses(parsed: Parsed) -> Iterator[Parsed]:
    """Yields each possible parse of a name. There may be several, because the student
    controls the text on both sides of the IDs."""
    if parsed.pattern is not _FILE:
        yield parsed
        return
    name, start = parsed.item.name, 0
    while match := _FILE.compiled.fullmatch(name, start):
        fields = match.groupdict("") | {"name": name[: match.end("name")]}
        yield replace(parsed, fields=fields)
        start = match.start("canvas")


def _choose_parses(names: list[list[Parsed]]) -> tuple[list[Parsed], list[Source]]:
    """Chooses one parse for each name, and refuses names that could belong to several
    students. File IDs within one download have about the same number of digits, so the
    unambiguous names rule out unlikely parses of the others."""
    usual = {
        len(parses[0]["upload"])
        for parses in names
        if parses[0]["upload"] and len({each.key for each in parses}) == 1
    } or {0}
    chosen, ambiguous = [], []
    for parses in names:
        likely = [p for p in parses if min(usual) <= len(p["upload"]) <= max(usual)]
        likely = likely or parses
        if len({each.key for each in likely}) == 1:
            chosen.append(likely[0])
        else:
            ambiguous.append(_ambiguous_source(likely))
    return chosen, ambiguous


def _ambiguous_source(parses: list[Parsed]) -> Source:
    item = parses[0].item
    users = " or ".join(dict.fromkeys(each["canvas"] for each in parses))
    student = Student(composed(item.name), safe_name(item.name))
    problem = (
        f"{quoted(item.name)} could belong to Canvas user {users}. Look up the "
        "student in Canvas, and rename the file to name_USER_FILE_upload so that it "
        "contains only one user ID."
    )
    return Source(student, item.path, problem=problem)
