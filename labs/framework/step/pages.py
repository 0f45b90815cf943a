"""Renders the debugger page, and locates the generated HTML files to serve."""

import html
import mimetypes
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
    ".log": "text/plain; charset=utf-8",
    ".pdf": "application/pdf",
    ".png": "image/png",
    ".svg": "image/svg+xml",
}
# The grader's page of written answers links to these inert copies of students' files.
ATTACHMENTS = "grades/*/attachments/*/*"
HANDOUTS = ("*.html", "handouts/*.html", "my-labs/handouts/*.html")
GENERATED = (
    "build/**/*.html",
    "courses/*/*/*.html",
    "courses/*/grades/*/*.html",
    "courses/*/grades/*/checkoffs/*.html",
    "courses/*/grades/*/failures/*/*.html",
)


def render(template: str, **values: str) -> str:
    """Replaces each {{name}} with the value given in `values` or, if there is none,
    with the contents of the file `name`."""

    def expand(match: re.Match[str]) -> str:
        name = match[1]
        return values[name] if name in values else (HERE / name).read_text("utf-8")

    return re.sub(r"\{\{(.+?)\}\}", expand, (HERE / template).read_text("utf-8"))


def content_type(path: Path) -> str:
    """Returns the file's content type, or "" if the file must not be served."""
    if path.suffix not in CONTENT_TYPES and path.match(ATTACHMENTS):
        return mimetypes.guess_type(path.name)[0] or "application/octet-stream"
    return CONTENT_TYPES.get(path.suffix, "")


def find(root: Path, name: str) -> Path | None:
    """Returns the file `name` below `root`, if it exists and may be served."""
    try:
        path = (root / name).resolve()
        # build/ may be a link to another disk.
        inside = {root.resolve(), (root / "build").resolve()} & set(path.parents)
        if inside and content_type(path) and path.is_file():
            return path
    except (OSError, ValueError, RuntimeError):
        pass
    return None


def matching(root: Path, patterns: tuple[str, ...]) -> list[str]:
    paths = (path for pattern in patterns for path in root.glob(pattern))
    names = (str(path.relative_to(root)) for path in paths)
    return sorted(name for name in names if find(root, name))


def link(name: str) -> str:
    return f'<a href="{quote(name, errors="replace")}">{html.escape(name)}</a>'


def index(root: Path) -> str:
    """Lists the generated pages, newest first, and then the handouts. Handouts have no
    date, because all files in a package have the same fixed timestamp."""
    names = matching(root, GENERATED)
    dated = [((root / name).stat().st_mtime, name) for name in names]
    items = [
        f"<li><time>{time.strftime('%b %d, %H:%M', time.localtime(modified))}</time> "
        f"{link(name)}</li>"
        for modified, name in sorted(dated, reverse=True)
    ]
    handouts = [f"<li>{link(name)}</li>" for name in matching(root, HANDOUTS)]
    return render(
        "index.html",
        items="\n".join(items) or "<li>No traces or figures yet.</li>",
        handouts="\n".join(handouts),
    )
