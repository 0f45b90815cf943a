"""The Jinja environment and the filters that all HTML pages share."""

import re
from functools import cache
from pathlib import Path
from typing import Any

import jinja2
import markupsafe

from grader.common.text import Advice, number, visible
from grader.platforms import registry
from labs.course.course_file import late_text

TEMPLATES = Path(__file__).parent / "templates"


def commands(text: str) -> markupsafe.Markup:
    """Capitalizes a message and, if it is an Advice, formats its commands as code."""
    starts_with_path = "/" in text.partition(" ")[0]
    first = text[:1] if starts_with_path else text[:1].upper()
    html = str(markupsafe.escape(visible(first + text[1:])))
    for command in text.commands if isinstance(text, Advice) else ():
        escaped = str(markupsafe.escape(visible(command)))
        html = html.replace(escaped, f"<code>{escaped}</code>")
    return markupsafe.Markup(html)


@cache  # the same few hundred names appear on every page
def breakable(name: str) -> markupsafe.Markup:
    """Escapes a test name and allows line breaks between its CamelCase words."""
    safe = str(markupsafe.escape(visible(name)))
    return markupsafe.Markup(re.sub(r"(?<=[a-z0-9.])(?=[A-Z])", "<wbr>", safe))


def is_generated(page: bytes) -> bool:
    """Distinguishes our pages from other files, by the template's first lines."""
    return page.startswith((TEMPLATES / "base.html").read_bytes().partition(b"{")[0])


def using_folder_names(platform: str) -> bool:
    return not platform or registry.named(platform).uses_folder_names


@cache  # the environment caches the compiled templates
def environment() -> jinja2.Environment:
    environment = jinja2.Environment(
        loader=jinja2.FileSystemLoader(TEMPLATES),
        autoescape=True,
        undefined=jinja2.StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
        auto_reload=False,
    )
    environment.filters.update(
        visible=visible,
        number=number,
        commands=commands,
        breakable=breakable,
        late_text=late_text,
    )
    environment.tests.update(using_folder_names=using_folder_names)
    return environment


def render(name: str, **context: Any) -> markupsafe.Markup:
    """Renders a template as a page fragment."""
    return markupsafe.Markup(environment().get_template(name).render(**context))
