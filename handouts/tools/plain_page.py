"""Wraps generated HTML in a page that looks like the handouts."""

from html import escape
from pathlib import Path

STYLE = Path(__file__).with_name("style.css")
GENERATOR = '<meta name="generator" content="dynamo-labs">'
PAGE = """\
<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
{generator}
<title>{title}</title>
<link rel="stylesheet" href="{stylesheet}">
</head>
<body class="{layout}">
<header>
<h1>{title}</h1>
<p class="subtitle">{subtitle}</p>
</header>
<main>
{body}
</main>
</body>
</html>
"""


def render(
    title: str,
    subtitle: str,
    body: str,
    stylesheet: str = STYLE.name,
    layout: str = "plain",
) -> str:
    """`title` is plain text, and `subtitle` and `body` are HTML. `layout` has the
    page's CSS classes."""
    return PAGE.format(
        generator=GENERATOR,
        title=escape(title),
        subtitle=subtitle,
        body=body,
        stylesheet=stylesheet,
        layout=layout,
    )


def is_generated(page: Path) -> bool:
    return GENERATOR.encode() in page.read_bytes()
