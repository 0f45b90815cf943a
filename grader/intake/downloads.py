"""Groups the files of a platform's download into one submission per student.

name_patterns.py describes the names. A platform is detected when the majority of the
names match its patterns. A single stray file therefore neither prevents detection nor
triggers it.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path

from grader.common.students import (
    Platform,
    Receipt,
    Source,
    Student,
    Upload,
    composed,
    safe_name,
)
from grader.intake.file_names import strip_canvas_suffix
from grader.intake.folder_reader import Refusal, quoted
from grader.intake.items import Item
from grader.intake.name_patterns import (
    PATTERNS,
    Pattern,
    feedback_name,
    iso_time,
    report_type,
)

TEXT_ONLY = (
    "The submission has only text or a link, and no files. Upload the lab's .c files "
    "as attachments."
)
BLIND_NAME = "Participant"  # Moodle's name for every student during blind marking


@dataclass(frozen=True)
class Scheme:
    """A platform's naming scheme: a predicate that recognizes its names, and a function
    that groups matching items into submissions."""

    platform: Platform
    title: str
    matches: Callable[[Item], bool]
    read: Callable[[Sequence[Item]], list[Source]]


@dataclass(frozen=True)
class _Parsed:
    """An item and the fields of one parse of its name."""

    item: Item
    pattern: Pattern
    fields: dict[str, str]

    def __getitem__(self, field: str) -> str:
        return composed(self.fields.get(field, ""))

    @property
    def key(self) -> str:
        """The file name for the student's result."""
        if self.pattern.platform == Platform.MOODLE and not self["participant"]:
            return safe_name(self["name"])  # Moodle's default group has no number
        key = composed(self.pattern.key.format(**self.fields))
        # Keys that start with the platform's name are reserved, and are already safe.
        return safe_name(key) if self.pattern.key.startswith("{") else key

    @property
    def upload(self) -> Upload:
        item, number = self.item, int(self["upload"] or 0)
        name = self.fields.get("file") or item.name
        attempt = iso_time(self["time"])
        return Upload(name, item.path, item.member, number, item.is_folder, attempt)


def _parses(platform: Platform, item: Item) -> list[_Parsed]:
    for pattern in PATTERNS:
        if pattern.platform == platform and (found := list(pattern.parses(item.name))):
            return [_Parsed(item, pattern, fields) for fields in found]
    return []


def _matches(platform: Platform, item: Item) -> bool:
    return bool(_parses(platform, item))


def flattened(items: Sequence[Item]) -> list[Item]:
    """Replaces the nested folders of Sakai and ILIAS with items whose names are paths,
    so that the patterns can match them. Other items are unchanged."""
    found = []
    for item in items:
        path = f"{item.parent_name}/{item.name}"
        candidates = [replace(item, name=path)]
        if re.fullmatch(r"Team \d+", item.name):
            candidates = [replace(c, name=f"{path}/{c.name}") for c in item.children()]
        matching = [each for each in candidates if _matches(Platform.ILIAS, each)]
        if item.name.endswith(")"):
            inside = [replace(c, name=f"{item.name}/{c.name}") for c in item.children()]
            matching = [each for each in inside if _matches(Platform.SAKAI, each)]
        found += matching or [item]
    return found


def _read(platform: Platform, items: Sequence[Item]) -> list[Source]:
    parsed, ambiguous = _choose_parses([_parses(platform, item) for item in items])
    if platform == Platform.BLACKBOARD:
        parsed = _with_blackboard_names(parsed)
    by_student: dict[str, list[_Parsed]] = {}
    for each in parsed:
        # Sakai creates the attachments folder even for students who upload nothing.
        empty = platform == Platform.SAKAI and each.item.is_folder
        if not each["other"] and not (empty and not each.item.children()):
            by_student.setdefault(each.key, []).append(each)
    return ambiguous + [_source(found) for found in by_student.values()]


def _choose_parses(names: list[list[_Parsed]]) -> tuple[list[_Parsed], list[Source]]:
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


def _ambiguous_source(parses: list[_Parsed]) -> Source:
    item = parses[0].item
    users = " or ".join(dict.fromkeys(each["canvas"] for each in parses))
    student = Student(composed(item.name), safe_name(item.name))
    problem = (
        f"{quoted(item.name)} could belong to Canvas user {users}. Look up the "
        "student in Canvas, and rename the file to name_USER_FILE_upload so that it "
        "contains only one user ID."
    )
    return Source(student, item.path, problem=problem)


def _with_blackboard_names(parsed: list[_Parsed]) -> list[_Parsed]:
    """Adds the name and login from the text file that describes each attempt. The file
    name alone does not show where a login that contains underscores begins."""
    known = {}
    for each in parsed:
        try:
            text = each.item.read(1000) if each["text"] else b""
        except (Refusal, OSError):
            continue
        line = re.match(r"Name: (.*) \((.+)\)", text.decode("utf-8-sig", "replace"))
        if line and each["stem"].endswith(f"_{line[2]}"):
            known[each["stem"]] = {"name": line[1], "login": line[2]}
    return [replace(p, fields=p.fields | known.get(p["stem"], {})) for p in parsed]


def _student(parsed: _Parsed) -> Student:
    name = ", ".join(filter(None, (parsed["name"], parsed["first"])))
    if parsed["code"]:
        name = f"anonymous {parsed['code']}"
    elif name == BLIND_NAME:
        name = f"{name} {parsed['participant']}"
    fields = {key: parsed[key] for key in ("login", "canvas", "participant", "group")}
    return Student(name or parsed["login"] or parsed["canvas"], parsed.key, **fields)


def _source(found: list[_Parsed]) -> Source:
    """Builds one student's submission from that student's items."""
    files = [each for each in found if not each["text"]]
    newest = max(files or found, key=lambda p: (p.upload.attempt, p.upload.number))
    student = _student(newest)
    feedback = ""
    if newest["upload"]:
        best = max(files, key=lambda p: (bool(report_type(p["file"])), p.upload.number))
        feedback = feedback_name(best.pattern, best.fields)
    elif newest["participant"]:
        feedback = feedback_name(newest.pattern, newest.fields)
    is_ordered = newest.upload.attempt or newest["upload"]
    receipt = Receipt(
        newest.pattern.platform,
        time=newest.upload.attempt,
        late=bool(newest["late"]),
        text_only=not files,
        upload=newest["upload"],
        feedback=feedback,
        file_time="" if is_ordered else max(each.item.file_time() for each in found),
        zipped=not is_ordered and newest.item.member is not None,
    )
    problem = None if files else TEXT_ONLY
    if len({each["time"] for each in files}) > 1 and not all(
        each.upload.attempt for each in files
    ):
        problem = (
            "There are several attempts, and their dates cannot be read. Delete all "
            "but the latest attempt from the download."
        )
    if problem is not None:
        return Source(student, newest.item.path, problem=problem, receipt=receipt)
    versions = [
        Source(student, uploads[0].path, uploads=tuple(uploads), receipt=receipt)
        for uploads in _versions([each.upload for each in files])
    ]
    return replace(versions[0], same_name_sources=tuple(versions[1:]))


def _versions(uploads: list[Upload]) -> list[list[Upload]]:
    """Returns the uploads, newest first. If it is unclear which uploads count, as when
    an archive lies next to its unpacked folder, returns one list per possibility."""
    if uploads[0].attempt:
        return [sorted(uploads, key=lambda upload: upload.attempt, reverse=True)]
    files = [upload for upload in uploads if not upload.is_folder]
    folders = [upload for upload in uploads if upload.is_folder]
    if not uploads[0].number:
        return [[folder] for folder in folders] + ([files] if files else [])
    one, other = _newest_by_name(folders + files), _newest_by_name(files + folders)
    return [one] if one == other else [one, other]


def _newest_by_name(uploads: list[Upload]) -> list[Upload]:
    """Returns the newest upload of each file name, newest first. Of several uploads
    with the same number, the last one in the list is used."""
    by_number = {upload.number: upload for upload in uploads}
    newest = {strip_canvas_suffix(u.name): u for _, u in sorted(by_number.items())}
    return sorted(newest.values(), key=lambda upload: -upload.number)


SCHEMES = {
    platform: Scheme(
        platform,
        f"{platform} {'export' if platform == Platform.MOODLE else 'download'}",
        partial(_matches, platform),
        partial(_read, platform),
    )
    for platform in (pattern.platform for pattern in PATTERNS)
}


def without_other_labs(source: Source, lab_id: str) -> Source:
    """If a student uploaded this lab's archive from `make handin`, removes the archives
    of other labs, which may contain different versions of the same files."""
    labs = {u: re.findall(r"handin-(lab\d+)", u.name) for u in source.uploads}
    kept = tuple(upload for upload in labs if labs[upload] in ([], [lab_id]))
    if [lab_id] not in labs.values() or len(kept) == len(labs):
        return source
    receipt = replace(source.receipt, time=kept[0].attempt)
    if receipt.platform == Platform.CANVAS:
        items = [Item(Path(u.member or u.path).name, u.path, False) for u in kept]
        receipt = _read(Platform.CANVAS, items)[0].receipt
    return replace(source, uploads=kept, receipt=receipt, same_name_sources=())


def is_download(name: str) -> bool:
    """Returns whether a name looks like that of a download from Canvas or `gh classroom
    clone`."""
    return re.fullmatch(r"(.*[-_ ])?submissions([- ]\d+| ?\(\d+\))?", name) is not None


def has_platform_name(item: Item) -> bool:
    """Returns whether the item matches a platform's pattern. Such an item is part of a
    submission even if it is only a text file."""
    return any(scheme.matches(item) for scheme in SCHEMES.values())


def detect_scheme(items: Sequence[Item]) -> Scheme | None:
    """Returns the naming scheme that the majority of the items match, or None."""
    counts = {scheme: sum(map(scheme.matches, items)) for scheme in SCHEMES.values()}
    best = max(counts, key=lambda scheme: counts[scheme])
    return best if 2 * counts[best] > len(items) else None
