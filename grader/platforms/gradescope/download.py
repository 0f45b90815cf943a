"""Reads a Gradescope export, which has one folder per submission and a metadata file
that lists the submitters."""

import io
import re
from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from typing import IO, Any

from grader.common.errors import GraderError
from grader.common.students import Receipt, Source, Student, safe_name
from grader.intake import class_zip
from grader.intake.downloads import Download
from labs.course.decoding import NotText, decode_strictly

NAME = "Gradescope"
METADATA = "submission_metadata.yml"
# The optional suffix is added when the export is downloaded a second time.
_EXPORT = r"assignment_\d+_export( \d+| ?\(\d+\))?"


class GradescopeDownload(Download):
    name, noun = NAME, "export"

    def is_export_name(self, name: str) -> bool:
        return re.fullmatch(_EXPORT, name) is not None

    def read_export(self, location: Path) -> list[Source] | None:
        if not location.is_dir():
            return _in_zip(location)
        return _in_folder(location) if (location / METADATA).is_file() else None


def _in_folder(location: Path) -> list[Source]:
    with open(location / METADATA, "rb") as file:
        submitters = _submitters(file, location / METADATA)
    found = []
    for key, student, receipt in submitters:
        path = location / key
        exists = path.is_dir() and not path.is_symlink()
        problem = None if exists else "The export has no folder for this submission."
        found.append(Source(student, path, problem=problem, receipt=receipt))
    return found


def _in_zip(location: Path) -> list[Source] | None:
    """Returns the submissions in a zipped export, or None for any other zip file."""
    file = class_zip.open_zip(location)
    names = [n for n in file.names if re.fullmatch(rf"({_EXPORT}/)?{METADATA}", n)]
    if len(names) != 1:
        return None
    with file.stream(names[0]) as stream:
        submitters = _submitters(stream, location / names[0])
    root = names[0].removesuffix(METADATA)
    return [
        Source(student, location, prefix=f"{root}{key}/", receipt=receipt)
        for key, student, receipt in submitters
    ]


def _student(member: Any, key: str) -> Student:
    email, sid = str(_get(member, "email") or ""), str(_get(member, "sid") or "")
    # Prefer the email address or student ID as the file name, because they are the same
    # in every lab's export. Students can change their display names.
    file = safe_name(email or sid or key)
    return Student(str(_get(member, "name") or key), file, sid, email, email)


def _time(value: Any) -> str:
    """Converts a YAML timestamp or a Ruby TimeWithZone object to ISO 8601."""
    value = _get(value, "utc") or value
    if not isinstance(value, datetime):
        return ""
    aware = value.replace(tzinfo=value.tzinfo or UTC)
    return aware.isoformat(timespec="seconds")


def _submitters(stream: IO[bytes], origin: Path) -> list[tuple[str, Student, Receipt]]:
    """Returns the folder name, student and receipt of each submitter. A group
    submission yields one item per member."""
    table = _yaml(stream, origin)
    if not isinstance(table, dict):
        raise GraderError(f"{origin} is not a Gradescope submission metadata file")
    found = []
    for key, value in table.items():
        if not re.fullmatch(r"submission_\w+", str(key)):
            raise GraderError(f"{origin}: {key!r} is not a valid submission name")
        people = _get(value, "submitters")
        people = people if isinstance(people, list) and people else [{}]
        receipt = Receipt(NAME, _time(_get(value, "created_at")))
        group = key if len(people) > 1 else ""
        found += [
            (key, replace(_student(member, key), group=group), receipt)
            for member in people
        ]
    duplicates = [
        name for name, n in Counter(s.file for _, s, _ in found).items() if n > 1
    ]
    if duplicates:
        raise GraderError(
            f"{origin} lists {duplicates[0]} twice; remove one of the two submissions"
        )
    return found


# Some exports contain several YAML documents. Removing these markers merges them.
_MARKER = re.compile(
    r"^(---([ \t]+!\S*)?|\.\.\.|%(YAML|TAG)\s.*)(?=\s|$)", re.MULTILINE
)


# The keys that hold the autograder's output for every attempt. They make up nearly all
# of the file, which can be hundreds of megabytes long, and are skipped before parsing.
_SKIPPED_KEY = re.compile(rb"  :?(history|results):")
_ALIAS = re.compile(r"(?m)(?<=[:-] )\*(\w+)$")


def _needed_lines(lines: Iterable[bytes]) -> Iterator[bytes]:
    """Replaces the skipped keys with blank lines, which preserves line numbers."""
    skipping = False
    for line in lines:
        if not (skipping and line.startswith((b"   ", b"  -", b"\n", b"\r\n"))):
            skipping = _SKIPPED_KEY.match(line) is not None
        yield b"\n" if skipping else line


def _read(stream: IO[bytes], origin: Path) -> str:
    needed = io.BytesIO()  # uses far less memory than joining millions of lines
    needed.writelines(_needed_lines(stream))
    try:
        text = decode_strictly(needed.getvalue()).text
    except NotText as reason:
        raise GraderError(
            f"cannot read {origin}: {reason}; download the export again"
        ) from None
    return text.replace("\r\n", "\n")


def _yaml(stream: IO[bytes], origin: Path) -> Any:
    import yaml  # Debian's python3-yaml; only needed for Gradescope exports

    class Loader(getattr(yaml, "CSafeLoader", yaml.SafeLoader)):  # type: ignore[misc]
        """Loads tagged Ruby objects as plain mappings, sequences or scalars."""

    def construct_plain(loader: Any, _: str, node: Any) -> Any:
        if isinstance(node, yaml.MappingNode):
            return loader.construct_mapping(node, deep=True)
        if isinstance(node, yaml.SequenceNode):
            return loader.construct_sequence(node, deep=True)
        return loader.construct_scalar(node)

    Loader.add_multi_constructor("!", construct_plain)
    text = _MARKER.sub("", _read(stream, origin))
    # An alias may refer to an anchor in the skipped lines.
    anchors = set(re.findall(r"&(\w+)", text))
    text = _ALIAS.sub(lambda alias: alias[0] if alias[1] in anchors else "", text)
    try:
        return yaml.load(text, Loader=Loader)
    except (yaml.YAMLError, ValueError, RecursionError) as error:
        mark = getattr(error, "problem_mark", None)
        detail = ""
        if mark is not None:
            detail = f": see line {min(mark.line + 1, len(text.splitlines()))}"
        raise GraderError(f"{origin} is not valid YAML{detail}") from None


def _get(table: Any, key: str) -> Any:
    """Looks up `key`, written either as a Ruby symbol (:name) or without the colon."""
    if not isinstance(table, dict):
        return None
    return table.get(f":{key}", table.get(key))
