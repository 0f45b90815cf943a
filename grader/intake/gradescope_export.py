"""Gradescope's export: a folder of each submission, and whose they are in one file."""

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
TITLE = "Gradescope's export"
_EXPORT = r"assignment_\d+_export( \d+| ?\(\d+\))?"  # or the second copy of one


def is_named_so(name: str) -> bool:
    return re.fullmatch(_EXPORT, name) is not None


def in_folder(place: Path) -> list[Source]:
    found = []
    for key, student in _metadata((place / METADATA).read_bytes(), place / METADATA):
        path = place / key
        there = path.is_dir() and not path.is_symlink()
        problem = None if there else "The export holds no folder of this submission."
        found.append(Source(student, path, problem=problem))
    return found


def in_zip(place: Path) -> list[Source] | None:
    """None when the zip is of another form."""
    file = class_zip.opened(place)
    names = [n for n in file.names if re.fullmatch(rf"({_EXPORT}/)?{METADATA}", n)]
    if len(names) != 1:
        return None
    if file.members[names[0]].file_size > METADATA_MAX:
        raise GraderError(f"{names[0]} in {place} is too large")
    table = _metadata(file.read(names[0], METADATA_MAX), place / names[0])
    root = names[0].removesuffix(METADATA)
    return [Source(student, place, prefix=f"{root}{key}/") for key, student in table]


def _metadata(data: bytes, where: Path) -> list[tuple[str, Student]]:
    """Folder and student of each submission; a group's counts for each member."""
    table = _yaml(data, where)
    if not isinstance(table, dict):
        raise GraderError(f"{where} is not Gradescope's metadata of submissions")
    rows: list[tuple[str, str, str, str]] = []
    for key, value in table.items():
        if not re.fullmatch(r"submission_\w+", str(key)):
            raise GraderError(f"{where}: {key!r} is not the name of a submission")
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
    # The same in each lab's export. Names are not: students choose and change them.
    found = [
        (key, Student(name, safe_name(email or sid or key), sid, email, email))
        for key, name, email, sid in rows
    ]
    twice = [
        name for name, count in Counter(s.file for _, s in found).items() if count > 1
    ]
    if twice:
        raise GraderError(
            f"{where} lists {twice[0]} twice; take one of the two submissions out"
        )
    return found


# Some exports hold several documents: what is in them belongs together.
_MARKER = re.compile(
    r"^(---([ \t]+!\S*)?|\.\.\.|%(YAML|TAG)\s.*)(?=\s|$)", re.MULTILINE
)


def _yaml(data: bytes, where: Path) -> Any:
    import yaml  # Debian's python3-yaml; only an export needs it

    class Loader(getattr(yaml, "CSafeLoader", yaml.SafeLoader)):  # type: ignore[misc]
        """Takes a Ruby object for what it is written as."""

    def plain(loader: Any, _: str, node: Any) -> Any:
        if isinstance(node, yaml.MappingNode):
            return loader.construct_mapping(node, deep=True)
        if isinstance(node, yaml.SequenceNode):
            return loader.construct_sequence(node, deep=True)
        return loader.construct_scalar(node)

    Loader.add_multi_constructor("!", plain)
    try:
        utf16 = data.startswith((b"\xff\xfe", b"\xfe\xff"))
        text = data.decode("utf-16" if utf16 else "utf-8-sig")
        return yaml.load(_MARKER.sub("", text), Loader=Loader)
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise GraderError(f"{where} is not UTF-8: see line {line}") from None
    except (yaml.YAMLError, ValueError, RecursionError) as error:
        mark = getattr(error, "problem_mark", None)
        place = f": see line {mark.line + 1}" if mark is not None else ""
        raise GraderError(f"{where} is not valid YAML{place}") from None


def _get(table: Any, key: str) -> Any:
    """A value whose key is a Ruby symbol (:name), or the same without the colon."""
    if not isinstance(table, dict):
        return None
    return table.get(f":{key}", table.get(key))
