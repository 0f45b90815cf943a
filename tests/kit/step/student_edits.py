"""Changes the student's files in an unpacked package."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.support import ROOT
from tests.verdicts.mutants import mutant


@contextmanager
def editing(home: Path, files: dict[str, str]) -> Iterator[None]:
    """Replaces some of the student's files, and restores them on exit."""
    originals = {name: (home / "starter" / name).read_text() for name in files}
    for name, text in files.items():
        (home / "starter" / name).write_text(mutant.NO_ASSERTIONS + text)
    yield
    for name, text in originals.items():
        (home / "starter" / name).write_text(text)


def in_message_handler(code: str) -> dict[str, str]:
    source = (ROOT / "solution/register.c").read_text()
    body = source.index("{", source.index("static void on_message(")) + 1
    return {"register.c": f"#include <stdio.h>\n{source[:body]}{code}{source[body:]}"}
