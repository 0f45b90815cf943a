"""Renders the debugger page, and locates the generated HTML files to serve."""

from __future__ import annotations

import html
import re
import time
from pathlib import Path
from urllib.parse import quote

HERE = Path(__file__).parent
# Only pages and the files that they refer to are served, never source code.
CONTENT_TYPES = {
    ".html": "text/html; charset=utf-8",
    ".css": "text/css",
    ".csv": "text/csv",
    ".pdf": "application/pdf",
    ".png": "image/png",
    ".svg": "image/svg+xml",
}
LISTED = ("*.html", "handouts/*.html", "build/**/*.html")


def render(template: str, **values: str) -> str:
    """Replaces each {{name}} with the value given in `values` or, if there is none,
    with the contents of the file `name`."""

    def expand(match: re.Match[str]) -> str:
        name = match[1]
        return values[name] if name in values else (HERE / name).read_text("utf-8")

    return re.sub(r"\{\{(.+?)\}\}", expand, (HERE / template).read_text("utf-8"))


def find(root: Path, name: str) -> Path | None:
    """Returns the file `name` below `root`, if it exists and may be served."""
    try:
        path = (root / name).resolve()
        # build/ may be a link to another disk.
        inside = {root.resolve(), (root / "build").resolve()} & set(path.parents)
        if inside and path.suffix in CONTENT_TYPES and path.is_file():
            return path
    except (OSError, ValueError, RuntimeError):
        pass
    return None


def index(root: Path) -> str:
    """Lists the generated pages, newest first."""
    names = [str(p.relative_to(root)) for pattern in LISTED for p in root.glob(pattern)]
    dated = [(p.stat().st_mtime, name) for name in names if (p := find(root, name))]
    items = [
        f"<li><time>{time.strftime('%b %d, %H:%M', time.localtime(modified))}</time> "
        f'<a href="{quote(name, errors="replace")}">{html.escape(name)}</a></li>'
        for modified, name in sorted(dated, reverse=True)
    ]
    return render("index.html", items="\n".join(items) or "<li>None yet.</li>")
