"""Reads a Gradescope export, which has one folder per submission and a metadata file
that lists the submitters."""

from __future__ import annotations

import re
from collections import Counter
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError
from grader.common.students import Source, Student, safe_name
from grader.intake import class_zip

METADATA = "submission_metadata.yml"
METADATA_MAX = 50_000_000  # bytes
TITLE = "Gradescope export"
# The optional suffix is added when the export is downloaded a second time.
_EXPORT = r"assignment_\d+_export( \d+| ?\(\d+\))?"


def is_export_name(name: str) -> bool:
    return re.fullmatch(_EXPORT, name) is not None


def in_folder(location: Path) -> list[Source]:
    found = []
    for key, student in _metadata(
        (location / METADATA).read_bytes(), location / METADATA
    ):
        path = location / key
        exists = path.is_dir() and not path.is_symlink()
        problem = None if exists else "The export has no folder for this submission."
        found.append(Source(student, path, problem=problem))
    return found


def in_zip(location: Path) -> list[Source] | None:
    """Returns the submissions in a zipped export, or None for any other zip file."""
    file = class_zip.open_zip(location)
    names = [n for n in file.names if re.fullmatch(rf"({_EXPORT}/)?{METADATA}", n)]
    if len(names) != 1:
        return None
    if file.members[names[0]].file_size > METADATA_MAX:
        raise GraderError(f"{names[0]} in {location} is too large")
    table = _metadata(file.read(names[0], METADATA_MAX), location / names[0])
    root = names[0].removesuffix(METADATA)
    return [Source(student, location, prefix=f"{root}{key}/") for key, student in table]


def _metadata(data: bytes, origin: Path) -> list[tuple[str, Student]]:
    """Returns a (folder name, student) pair for each submitter. A group submission
    yields one pair per member."""
    table = _yaml(data, origin)
    if not isinstance(table, dict):
        raise GraderError(f"{origin} is not a Gradescope submission metadata file")
    rows: list[tuple[str, str, str, str]] = []
    for key, value in table.items():
        if not re.fullmatch(r"submission_\w+", str(key)):
            raise GraderError(f"{origin}: {key!r} is not a valid submission name")
        people = _get(value, "submitters") or [{}]
        for member in people if isinstance(people, list) else [{}]:
            rows.append(
                (
                    str(key),
                    str(_get(member, "name") or key),
                    str(_get(member, "email") or ""),
                    str(_get(member, "sid") or ""),
                )
            )
    # Prefer the email address or student ID as the file name, because they are the same
    # in every lab's export. Students can change their display names.
    found = [
        (key, Student(name, safe_name(email or sid or key), sid, email, email))
        for key, name, email, sid in rows
    ]
    duplicates = [
        name for name, count in Counter(s.file for _, s in found).items() if count > 1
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


def _yaml(data: bytes, origin: Path) -> Any:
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
    try:
        utf16 = data.startswith((b"\xff\xfe", b"\xfe\xff"))
        text = data.decode("utf-16" if utf16 else "utf-8-sig")
        return yaml.load(_MARKER.sub("", text), Loader=Loader)
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise GraderError(f"{origin} is not valid UTF-8: see line {line}") from None
    except (yaml.YAMLError, ValueError, RecursionError) as error:
        mark = getattr(error, "problem_mark", None)
        detail = f": see line {mark.line + 1}" if mark is not None else ""
        raise GraderError(f"{origin} is not valid YAML{detail}") from None


def _get(table: Any, key: str) -> Any:
    """Looks up `key`, written either as a Ruby symbol (:name) or without the colon."""
    if not isinstance(table, dict):
        return None
    return table.get(f":{key}", table.get(key))
