"""Finds the dead links in a folder of HTML pages."""

import re
from pathlib import Path

from handouts.build import anchors


def dead_links(folder: Path) -> list[str]:
    """Returns the broken links, including relative links that point outside the folder
    and resources that require network access."""
    folder = folder.resolve()
    pages = {path: path.read_text("utf-8") for path in folder.rglob("*.html")}
    ids = {path: anchors(text) for path, text in pages.items()}
    dead = []
    for page, text in pages.items():
        for tag, url in re.findall(r'<(\w+)\s[^>]*?(?:href|src)="([^"]*)"', text):
            if url.startswith("data:") or tag == "a" and re.match(r"https?:", url):
                continue
            name, _, anchor = url.partition("#")
            target = (page.parent / name).resolve() if name else page
            exists = anchor in ids.get(target, ()) if anchor else target.is_file()
            if not exists or name.startswith("/") or folder not in target.parents:
                dead.append(f"{page.relative_to(folder)}: {url}")
    return dead
