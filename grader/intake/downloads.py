"""Groups the files of a platform's download into one submission per student."""

import re
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from grader.common.students import Receipt, Source, Upload
from grader.intake.file_names import strip_upload_suffix
from grader.intake.items import Item
from grader.intake.name_patterns import Parsed, Pattern

TEXT_ONLY = (
    "The submission has only text or a link, and no files. Upload the lab's .c files "
    "as attachments."
)


class Download:
    """How a platform lays out the submissions in its download. Most platforms need only
    `name` and `patterns`."""

    name = ""  # the platform's name, which is stored in the results
    noun = "download"  # what messages call the download
    patterns: Sequence[Pattern] = ()  # the first one that matches a name is used
    is_wrapped = False  # one or two more folders surround the students' folders
    uses_folder_names = False  # student names are taken from folder names

    def is_export_name(self, name: str) -> bool:
        """Returns whether the platform gives this name to its whole download."""
        return False

    def read_export(self, location: Path) -> list[Source] | None:
        """Returns the submissions in a folder or zip file that has the platform's own
        index of them, or None if it has none."""
        return None

    def nested(self, item: Item) -> list[Item]:
        """If the platform's patterns describe paths, returns the candidates in or at
        `item`, each named after its path."""
        return []

    def matches(self, item: Item) -> bool:
        """Returns whether an item's name matches one of the platform's patterns. Such
        an item is part of a submission even if it is only a text file."""
        return any(each.compiled.fullmatch(item.name) for each in self.patterns)

    def select(self, items: Sequence[Item]) -> list[Item]:
        """Returns the items that read() can handle."""
        return list(filter(self.matches, items))

    def parse(self, item: Item) -> Parsed:
        for pattern in self.patterns:
            if match := pattern.compiled.fullmatch(item.name):
                return Parsed(item, pattern, match.groupdict(""))
        raise ValueError(f"{item.name!r} is not a name from {self.name}")

    def read(self, items: Sequence[Item]) -> list[Source]:
        return self.sources(list(map(self.parse, items)))

    def sources(self, parsed: Sequence[Parsed]) -> list[Source]:
        by_student: dict[str, list[Parsed]] = {}
        for each in parsed:
            if not each["other"]:
                by_student.setdefault(each.key, []).append(each)
        return list(map(self._source, by_student.values()))

    def feedback_path(self, newest: Parsed, files: Sequence[Parsed]) -> str:
        """Returns the path that the platform expects in a zip file of feedback."""
        return newest.pattern.feedback_path(newest.fields)

    def receipt_for(self, receipt: Receipt, kept: Sequence[Upload]) -> Receipt:
        """Returns the receipt of a submission that keeps only some of its uploads."""
        return replace(receipt, time=kept[0].attempt)

    def _source(self, found: list[Parsed]) -> Source:
        """Builds one student's submission from that student's items."""
        files = [each for each in found if not each["text"]]
        newest = max(files or found, key=lambda p: (p.upload.attempt, p.upload.number))
        is_ordered = newest.upload.attempt or newest["upload"]
        receipt = Receipt(
            self.name,
            time=newest.upload.attempt,
            late=bool(newest["late"]),
            text_only=not files,
            upload=newest["upload"],
            feedback=self.feedback_path(newest, files),
            file_time="" if is_ordered else max(p.item.file_time() for p in found),
            zipped=not is_ordered and newest.item.member is not None,
        )
        source = Source(newest.student, newest.item.path, receipt=receipt)
        if problem := _problem(files):
            return replace(source, problem=problem)
        versions = [
            replace(source, path=uploads[0].path, uploads=tuple(uploads))
            for uploads in _versions([each.upload for each in files])
        ]
        return replace(versions[0], same_name_sources=tuple(versions[1:]))


def _problem(files: Sequence[Parsed]) -> str:
    if not files:
        return TEXT_ONLY
    has_attempts = len({each["time"] for each in files}) > 1
    if has_attempts and not all(each.upload.attempt for each in files):
        return (
            "There are several attempts, and their dates cannot be read. Delete all "
            "but the latest attempt from the download."
        )
    return ""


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
    newest = {strip_upload_suffix(u.name): u for _, u in sorted(by_number.items())}
    return sorted(newest.values(), key=lambda upload: -upload.number)


def without_other_labs(source: Source, lab_id: str, platform: Download) -> Source:
    """If a student uploaded this lab's archive from `make handin`, removes the archives
    of other labs, which may contain different versions of the same files."""
    labs = {u: re.findall(r"handin-(lab\d+)", u.name) for u in source.uploads}
    kept = tuple(upload for upload in labs if labs[upload] in ([], [lab_id]))
    if [lab_id] not in labs.values() or len(kept) == len(labs):
        return source
    receipt = platform.receipt_for(source.receipt, kept)
    return replace(source, uploads=kept, receipt=receipt, same_name_sources=())


def is_download(name: str) -> bool:
    """Returns whether a name is a variant of "submissions", which is a common name for
    a platform's download."""
    return re.fullmatch(r"(.*[-_ ])?submissions([- ]\d+| ?\(\d+\))?", name) is not None


def flattened(items: Sequence[Item], platforms: Sequence[Download]) -> list[Item]:
    """Replaces a platform's nested folders with items whose names are paths, so that
    its patterns can match them. Other items are unchanged."""
    found = []
    for item in items:
        inside = [i for each in platforms for i in each.nested(item) if each.matches(i)]
        found += inside or [item]
    return found


def detect(items: Sequence[Item], platforms: Sequence[Download]) -> Download | None:
    """Returns the platform that can read the majority of the items, so that a single
    stray file neither prevents detection nor triggers it. If several platforms qualify,
    the one that matches the most names wins, and ties go to the last one."""
    able = [each for each in platforms if 2 * len(each.select(items)) > len(items)]
    able.sort(key=lambda each: sum(map(each.matches, items)))
    return able[-1] if able else None
