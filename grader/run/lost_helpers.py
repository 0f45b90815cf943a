"""Recognizes a file that fails to link only because another file does not build."""

import re
from typing import NamedTuple

from grader.run.build import Built
from grader.run.selection import Selection
from labs.course.c_comments import without_comments

# A file that does not compile has no symbol table, so its definitions are found in its
# text. They affect only the explanation, and never which files are graded.
_DEFINITION = re.compile(
    rb"\bstatic\b[^;{}=(]*"  # skips the name of a static definition
    rb"|(?<![\w\x80-\xff])([\w\x80-\xff]+)\s*"
    rb"(?:\([^(){};]*(?:\([^()]*\)[^(){};]*)*\)\s*\{|(?:\[[^][]*\]\s*)*=)"
)


class Dependency(NamedTuple):
    why: str
    log: str
    cause: str  # the file that has the error


def _lost_symbols(
    submitted: Selection, files: Selection, built: Built
) -> dict[str, str]:
    """Maps the symbols of the student's files that were removed, or that do not
    compile, to the name of their file."""
    found: dict[str, str] = {}
    for name, text in submitted.texts.items():
        if name in files.replaced or name not in files.texts or name in built.unbuilt:
            for match in _DEFINITION.finditer(without_comments(text)):
                symbol = (match[1] or b"").decode("utf-8", "replace")
                # Prefer a lab's file to a leftover copy of it.
                if symbol and (symbol not in found or name in files.replaced):
                    found[symbol] = name
    return found


def dependency_of(
    name: str, submitted: Selection, files: Selection, built: Built
) -> Dependency | None:
    """Explains why the file `name` was rejected in the build of `files`, if its only
    fault is that it uses helpers of another file that could not be linked."""
    missing = [s for file, s in built.rejected if files.main_file(file) == name]
    sources = _lost_symbols(submitted, files, built) if missing else {}
    if not missing or any(
        files.main_file(sources.get(s, name)) == name for s in missing
    ):
        return None
    source = sources[missing[0]]
    why = f"it uses '{missing[0]}' from {source}"
    if source in built.unbuilt:  # no other log has the errors of this split file
        return Dependency(f"{why}, which does not build", built.log, source)
    log = "\n".join(f"{name}: uses '{each}' from {sources[each]}" for each in missing)
    need = files.replaced.get(source)
    return Dependency(f"{why}, which was replaced", log, need and need.cause or source)
