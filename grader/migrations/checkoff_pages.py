"""Backs up check-off pages from old releases, which kept no records of the sheets."""

from hashlib import sha256
from pathlib import Path

from grader.results.result import write_shared

_INDEX = "checkoffs/.fingerprints.json"  # only those releases wrote this file
_PAGES = "*.html", "sheets/*", "keys/*"


def back_up_checkoff_pages(out: Path) -> Path | None:
    """Copies the pages before they are overwritten. Returns the folder of the copies,
    or None if there are no such pages."""
    index = out / _INDEX
    if not index.exists():
        return None
    folder = index.parent
    target = folder / f"earlier-{sha256(index.read_bytes()).hexdigest()[:6]}"
    for page in (path for pattern in _PAGES for path in folder.glob(pattern)):
        copy = target / page.relative_to(folder)
        if page.is_file() and not copy.exists():
            write_shared(copy, page.read_bytes())
    index.unlink()
    return target
