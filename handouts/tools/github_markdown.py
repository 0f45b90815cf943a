"""Converts an expanded handout from pandoc's Markdown to GitHub's.

Only the constructs that the handouts use are supported. pandoc itself is not used,
because its output varies between versions, and the converted pages are committed.
"""

import re
from html import escape, unescape

FRONT_MATTER = re.compile(r"(?s)\A---\n(.*?)\n---\n")
FENCE = re.compile(
    r"(?ms)^ *(?P<ticks>```+)(?P<info>[^\n]*)\n(?P<body>.*?)^ *(?P=ticks)$"
)
HEADING = re.compile(r"(?m)^(#+) (.*?)(?: +\{#([\w-]+)\})?$")
CHECK = re.compile(r"(?ms)^::: check\n(.*?)\n:::$")
IMAGE = re.compile(r"!\[(?P<text>[^\]]*)\]\((?P<path>\S+?)\)(?P<attributes>\{.*?\})?")
# pandoc shows the text of an image as a caption if the image is a whole paragraph.
FIGURE = re.compile(rf"(?<=\n\n){IMAGE.pattern}(?=\n\n)")
# Also matches inline code, so that its contents are skipped.
SUPERSCRIPT = re.compile(r"`[^`]*`|\^([^\s^]+)\^")
HTML_BLOCK = re.compile(r"(?s)<(p|pre|ul|ol|table)\b([^>]*)>(.*?)</\1>")
HTML_INLINE = re.compile(
    r'(?s)<(?P<tag>code|em|strong|a)(?: href="(?P<url>.*?)")?>(?P<text>.*?)</(?P=tag)>'
    r"|(?P<special>[*_`\\\[\]~$])"
)


def _block_quote(text: str) -> str:
    return "\n".join(f"> {line}".rstrip() for line in text.splitlines())


def _from_inline_html(html: str) -> str:
    """Returns a single line, so that no word is mistaken for a list marker."""

    def convert(match: re.Match[str]) -> str:
        if match["special"]:
            return f"\\{match[0]}"
        if match["tag"] == "code":
            return f"`{unescape(match['text'])}`"
        text = _from_inline_html(match["text"])
        if match["tag"] == "a":
            return f"[{text}]({match['url']})"
        return f"*{text}*" if match["tag"] == "em" else f"**{text}**"

    return HTML_INLINE.sub(convert, " ".join(html.split()))


def _from_html_block(block: re.Match[str]) -> str:
    tag, attributes, html = block.groups()
    if tag == "p":
        return _from_inline_html(html)
    if tag == "pre":
        language = "c" if html.startswith("<code>") else "text"
        return f"```{language}\n{unescape(re.sub('<.*?>', '', html))}\n```"
    if tag == "table":  # Markdown has no tables without a header
        return block[0]
    start = re.search(r'start="(\d+)"', attributes)
    items = re.findall(r"(?s)<li>(.*?)</li>", html)
    return "\n".join(
        f"{'-' if tag == 'ul' else f'{number}.'} {_from_inline_html(item)}"
        for number, item in enumerate(items, int(start[1]) if start else 1)
    )


def _contract(html: str) -> str:
    """Converts a box from quotes.py to a block quote."""
    return _block_quote("\n\n".join(map(_from_html_block, HTML_BLOCK.finditer(html))))


def _heading(match: re.Match[str]) -> str:
    marks, title, anchor = match.groups()
    heading = f"#{marks} {title}"  # the page's title is the only top-level heading
    return f'<a id="{anchor}"></a>\n\n{heading}' if anchor else heading


def _image(match: re.Match[str]) -> str:
    text = escape(" ".join(match["text"].replace("`", "").split()))
    width = re.search(r'"width: ?(\d+%)', match["attributes"] or "")
    size = f' width="{width[1]}"' if width else ""
    return f'<img src="{match["path"]}"{size} alt="{text}">'


def _prose(text: str) -> str:
    text = HEADING.sub(_heading, text)
    text = FIGURE.sub(lambda each: f"{_image(each)}\n\n<sub>{each['text']}</sub>", text)
    text = IMAGE.sub(_image, text)
    text = SUPERSCRIPT.sub(lambda m: f"<sup>{m[1]}</sup>" if m[1] else m[0], text)
    return re.sub(r"\n{3,}", "\n\n", text)


def split_front_matter(markdown: str) -> tuple[dict[str, str], str]:
    """Returns the quoted fields of the front matter, and the text that follows it."""
    front_matter, text = FRONT_MATTER.split(markdown)[1:]
    return dict(re.findall(r'(?m)^(\w+): "(.*)"$', front_matter)), text


def convert(markdown: str) -> str:
    """Converts the text that follows a handout's front matter."""
    pieces, position = [], 0
    for fence in FENCE.finditer(markdown):
        pieces.append(_prose(markdown[position : fence.start()]))
        is_contract = fence["info"] == "{=html}"
        pieces.append(_contract(fence["body"]) if is_contract else fence[0])
        position = fence.end()
    pieces.append(_prose(markdown[position:]))
    return CHECK.sub(lambda check: _block_quote(check[1]), "".join(pieces)).strip()
