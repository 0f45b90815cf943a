"""The first section of a synced lab's overview. Every run of sync replaces it, even a
run that fails or that has no reason to generate the page again."""

import re
import time
from pathlib import Path

from markupsafe import Markup

from grader.common.text import Advice
from grader.exports import sync_state
from grader.report.pages.templating import render
from grader.results.result import write_shared


def _with_commands(text: str) -> Advice:
    return Advice(text, re.findall(r"run: (.*?)(?:\. |$)", text))


def section(out: Path) -> Markup:
    state = sync_state.load(out)
    return render(
        "sync_status.html",
        lab=out.name,
        state=state,
        items=list(map(_with_commands, state.items)),
        error=_with_commands(state.error),
        local=lambda when: time.strftime("%Y-%m-%d %H:%M %Z", time.localtime(when)),
    )


def update(out: Path) -> None:
    """Replaces the section in the overviews of the lab and of the course."""
    pattern = f'(?s)<section id="sync-{out.name}">.*?</section>'
    for path in filter(Path.exists, (p / "overview.html" for p in (out, out.parent))):
        page = re.sub(pattern, lambda _: str(section(out)), path.read_text("utf-8"))
        write_shared(path, page.encode("utf-8"))
