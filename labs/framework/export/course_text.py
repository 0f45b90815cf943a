"""Adapts the comments of exported C files: removes the instructions for students, and
updates the paths."""

import re

from labs.course.c_comments import COMMENTS

# A space in these patterns also matches a line break within a comment.
_SENTENCES = (
    r"You implement (?:[^.]|\.\w)*\.",
    r"You do not need to change this file\.",
    r"This is (?:the \w+ )?parts?\b[^./]*\.",
)
_SPACE = r"(?: |\r?\n \* )"
_INSTRUCTION = re.compile(
    "|".join(
        f" {each}".replace(" ", _SPACE) + r"(?=\s)" for each in _SENTENCES
    ).encode()
)
_EDITION = re.compile(rb"/\* Package edition \d+\. Keep this line\. \*/\r?\n")
_PATH = re.compile(rb"\blabs/[\w/-]+(?:\.\w+)?")
_FOLDERS = {
    "labs/provided/": "provided/",
    "labs/framework/": "kit/",
    "labs/include/": "kit/include/",
    r"labs/lab\d+-\w+/": "kit/node/",
}
# Matches references to the provided code, which is exported only if it is used.
_PROVIDED = re.compile(
    r" The provided code is described in labs/provided/\w+\.h\.".replace(
        " ", _SPACE
    ).encode()
)


def without_edition_comment(data: bytes) -> bytes:
    """Students' files have this comment if their starter is from 2.7.0 or earlier."""
    return _EDITION.sub(b"", data)


def for_visitors(files: dict[str, bytes]) -> dict[str, bytes]:
    def new_path(found: re.Match[bytes]) -> bytes:
        path = found[0].decode()
        for old, new in _FOLDERS.items():
            moved = re.sub(old, new, path)
            if moved != path and any(name.startswith(moved) for name in files):
                return moved.encode()
        return found[0]

    def adapt(found: re.Match[bytes]) -> bytes:
        if not found[0].startswith(b"/*"):
            return found[0]
        return _PROVIDED.sub(b"", _PATH.sub(new_path, _INSTRUCTION.sub(b"", found[0])))

    return files | {
        name: COMMENTS.sub(adapt, without_edition_comment(data))
        for name, data in files.items()
        if name.endswith((".c", ".h"))
    }
