"""Applies the [[edit]] tables of a mutant to the reference solution."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path

from labs.course.errors import UserError
from labs.course.lab import ROOT, Lab
from labs.course.merged_source import whole


def apply_edits(
    origin: str, edits: Iterable[Mapping[str, object]], lab: Lab, root: Path = ROOT
) -> dict[str, str]:
    """Returns the text of each edited file, by name.

    Each edit replaces the only occurrence of `find` in the merged source of `file` with
    `replace`. `origin` names the file that the edits came from, for error messages.
    """
    texts: dict[str, str] = {}
    for number, edit in enumerate(edits, 1):
        file, find = str(edit.get("file")), edit.get("find")
        if file not in lab.sources or not isinstance(find, str):
            raise UserError(
                f"{origin}: edit {number} needs a 'find' string and a 'file' that is "
                f"one of {', '.join(lab.sources)}"
            )
        text = texts[file] if file in texts else whole(file, root)
        count = text.count(find)
        if count != 1:
            raise UserError(
                f"{origin}: the 'find' string of edit {number} occurs {count} times in "
                f"solution/{file} and the files split from it, but must occur exactly "
                f"once; update the edit:\n{find}"
            )
        texts[file] = text.replace(find, str(edit.get("replace", "")))
    return texts
