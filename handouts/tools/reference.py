"""Renders the headers as linked pages, and links the handouts to those pages."""

from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator
from html import escape

from handouts.tools import plain_page
from handouts.tools.errors import HandoutError
from handouts.tools.headers import LINK, SECTION, Header, anchor_of, declared_functions
from labs.course.c_comments import BLOCK_COMMENT

FOLDER = "reference"
INDEX = "index.html"
FULL_TRACK_LINK = '<a href="../guide.html#tracks">full track</a>'

TOP_LEVEL_COMMENT = re.compile(f"^({BLOCK_COMMENT.pattern})", re.DOTALL | re.MULTILINE)
BOILERPLATE = re.compile(
    r"(?m)^#ifndef (\w+)\n#define \1\n|^#include <.*\n|#endif\s*\Z"
)
LIST_ITEM = re.compile(r"(?m)^ *(-|\d+\.) +")
# Matches the last line of a sentence, and the indented table that follows it.
TABLE = re.compile(r"(?m)^(\S.*[.:]\n)((?: {4}.*\n?)+)")
EMPHASIS = re.compile(r"(?<!\S)\*([a-z][a-z\s-]*[a-z])\*(?!\w)")
NAME = re.compile(r"[\w/]+\.(?:h|def)\b|\w+")
ERROR_CODE = re.compile(r'X\((DYN_E\w+), *(-\d+), *"(.*?)"\)')
# Matches inline code. Also matches elements that must not contain generated links, so
# that their contents are skipped.
INLINE_CODE = re.compile(
    r"<(a|pre|h\d|summary|script)\b.*?</\1>|<code>(?P<name>[\w/.]+)(?:\(\))?</code>",
    re.DOTALL,
)


def comment_text(comment: str) -> str:
    text = comment.removeprefix("/*").removesuffix("*/").strip(" ")
    return re.sub(r"(?m)^ \* ?", "", text)


def purpose(header: Header) -> str:
    """Returns the first sentence of the header's comment, without the file name."""
    opening = " ".join(comment_text(header.text.partition("*/")[0]).split())
    return re.split(r"\.(?: |$)", opening.partition(": ")[2])[0]


class Reference:
    def __init__(self, headers: dict[str, Header]) -> None:
        self.headers = headers
        self.targets: dict[str, str] = {}  # the URL of each header and function
        for header in headers.values():
            for name in (header.name, f"dynamo/{header.name}", header.path):
                self.targets[name] = header.page
            self.targets.setdefault(header.name.removeprefix("lib/"), header.page)
            for name in header.functions:
                self.targets.setdefault(name, f"{header.page}#{name}")

    def link_handout(self, page: str) -> str:
        """Rewrites an HTML page so that header links, and names in inline code, point
        to the header reference. A function that the page quotes links to the quote."""
        quoted = set(re.findall(r'<span id="(\w+)">', page))

        def explicit(link: re.Match[str]) -> str:
            name, anchor = link["name"], link["anchor"]
            header = self.headers.get(name)
            if header is None:
                raise HandoutError(
                    f"a link points to {name}, which students do not get"
                )
            if not anchor:
                return f'href="{FOLDER}/{header.page}"'
            if anchor not in header.sections and anchor not in header.functions:
                raise HandoutError(
                    f"{name} has no section or function #{anchor}; its sections are: "
                    + (", ".join(filter(None, header.sections)) or "none")
                )
            return f'href="{FOLDER}/{header.page}#{anchor}"'

        def automatic(code: re.Match[str]) -> str:
            if code["name"] in quoted:
                return f'<a href="#{code["name"]}">{code[0]}</a>'
            target = self.targets.get(code["name"])
            return f'<a href="{FOLDER}/{target}">{code[0]}</a>' if target else code[0]

        page = re.sub(f'href="{LINK.pattern}"', explicit, page)
        return INLINE_CODE.sub(automatic, page)

    def used_by(self, pages: str) -> Reference:
        """Returns a reference that is limited to the headers that `pages` link to, plus
        their transitive includes."""
        linked = set(re.findall(rf'href="{FOLDER}/([^"#]+)', pages))
        pending = [name for name, each in self.headers.items() if each.page in linked]
        used = set()
        while pending:
            name = pending.pop()
            if name in self.headers and name not in used:
                used.add(name)
                pending += self.headers[name].includes
        return Reference({n: each for n, each in self.headers.items() if n in used})

    def files(self) -> dict[str, bytes]:
        """Returns the generated files, keyed by path relative to the handouts
        folder."""
        texts = {each.page: self._page(each) for each in self.headers.values()}
        texts[INDEX] = self._index()
        texts[plain_page.STYLE.name] = plain_page.STYLE.read_text("utf-8")
        return {f"{FOLDER}/{name}": text.encode() for name, text in texts.items()}

    def _linked(self, text: str) -> str:
        """Escapes text, and links the names of headers and functions in it."""

        def link(name: re.Match[str]) -> str:
            target = None if name[0].isalpha() else self.targets.get(name[0])
            return f'<a href="{target}">{name[0]}</a>' if target else name[0]

        return NAME.sub(link, escape(text, quote=False))

    def _prose(self, text: str) -> str:
        text = EMPHASIS.sub(r"<em>\1</em>", self._linked(text))
        text = text.replace(".\nDYN_E", ".<br>\nDYN_E")  # one error code per line
        return re.sub(r"`([^`]+)`", r"<code>\1</code>", text)

    def _paragraph(self, text: str) -> str:
        """Converts a paragraph or list to HTML. Column-aligned text is preformatted."""
        introduction, *pieces = LIST_ITEM.split(text)
        labels, items = pieces[::2], pieces[1::2]
        if re.search(r"\S  +\S", text) or re.search(r"(?m)^ ", introduction):
            table = self._linked(textwrap.dedent(text))
            return f'<pre class="aligned" tabindex="0">{table}</pre>'
        # Do not mistake wrapped prose for a list just because one of its lines starts
        # with "-" or a number.
        if not items or introduction and not introduction.endswith((":\n", ".\n")):
            return f"<p>{self._prose(text)}</p>"
        items[-1], *conclusion = re.split(r"\n(?=\S)", items[-1], maxsplit=1)
        rows = "".join(f"<li>{self._prose(item)}</li>" for item in items)
        blocks = [f"<p>{self._prose(introduction)}</p>"] if introduction else []
        if labels[0] == "-":
            blocks.append(f"<ul>{rows}</ul>")
        else:
            blocks.append(f'<ol start="{labels[0].rstrip(".")}">{rows}</ol>')
        return "\n".join(blocks + [f"<p>{self._prose(t)}</p>" for t in conclusion])

    def _comment(self, comment: str) -> Iterator[str]:
        text = comment_text(comment)
        if section := SECTION.match(comment):
            title, _, text = text.removeprefix("---- ").partition(" ----")
            heading = escape(title).replace("full track", FULL_TRACK_LINK)
            yield f'<h2 id="{anchor_of(section[1])}">{heading}</h2>'
        yield from self.paragraphs(text)

    def paragraphs(self, text: str) -> Iterator[str]:
        """Converts the text of a comment to HTML."""
        # An indented table is a paragraph of its own, so the prose around it can wrap.
        for paragraph in TABLE.sub(r"\1\n\2\n", text).split("\n\n"):
            if paragraph.strip():
                yield self._paragraph(paragraph.strip("\n"))

    def code(self, code: str) -> str:
        text = self._linked(re.sub(r"\n{3,}", "\n\n", code.strip("\n")))
        text = BLOCK_COMMENT.sub(r'<span class="co">\g<0></span>', text)
        return f"<pre><code>{text}</code></pre>" if text.strip() else ""

    def _page(self, header: Header) -> str:
        pieces = ["", *TOP_LEVEL_COMMENT.split(BOILERPLATE.sub("", header.text))]
        blocks = []
        for comment, code in zip(pieces[::2], pieces[1::2]):
            blocks.append('<div class="declaration">')
            blocks += [f'<span id="{n}"></span>' for n in declared_functions(code)]
            blocks += [*self._comment(comment), self.code(code), "</div>"]
        subtitle = f'<code>{header.path}</code> · <a href="{INDEX}">All headers</a>'
        return plain_page.render(header.name, subtitle, "\n".join(blocks))

    def _index(self) -> str:
        entries, codes = [], []
        for header in self.headers.values():
            entries += [
                f"<dt>{self._linked(header.name)}: {escape(purpose(header))}</dt>",
                f"<dd>{self._linked(', '.join(header.functions))}</dd>",
            ]
            codes += [
                f"<tr><td><code>{name}</code></td><td>{value}</td>"
                f"<td>{escape(message)}</td></tr>"
                for name, value, message in ERROR_CODE.findall(header.text)
            ]
        blocks = ["<dl>", *entries, "</dl>", '<h2 id="errors">Error codes</h2>']
        head = "<thead><tr><th>code</th><th>value</th><th>meaning</th></tr></thead>"
        blocks += ['<table tabindex="0">', head, *codes, "</table>"]
        subtitle = (
            '<a href="#errors">Error codes</a> · <a href="../guide.html">Guide</a>'
        )
        return plain_page.render("Header reference", subtitle, "\n".join(blocks))
