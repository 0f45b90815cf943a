"""Quotes contracts from the headers, for the `write`, `quote` and `fold` directives.

The argument of each directive is a header, followed by any number of selectors:

    ring_join       the declaration of a function, struct, enum or constant
    MESSAGE_PING    in message.def, a kind of message
    "Safety."       the paragraph of a comment that starts with these words
    #encoding       a whole section

Without selectors, the whole header is quoted. Sections for the full track are omitted
on the core track. `fold` accepts several headers, each followed by its own selectors.
"""

import re
import shlex
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from html import escape

from handouts.tools import headers, reading, reference
from handouts.tools.errors import HandoutError
from labs.course.c_comments import BLOCK_COMMENT
from labs.course.lab import Lab

# Matches a blank line between declarations, as opposed to one inside a struct.
GAP = re.compile(r"\n\n+(?=\S)")
TYPE_OR_CONSTANT = re.compile(
    r"(?m)^(?:struct|enum) (\w+)(?: \{|;)|^#define (\w+)|\b([A-Z_]+) ="
)
MESSAGE_KIND = re.compile(
    r'(?ms)^MESSAGE_KIND\(\d+, (\w+), "(.*?)",(.*?),\s*"(.*?)"\)$'
)
# Matches identifiers in prose. Also matches code, so that its contents are skipped.
IDENTIFIER = re.compile(r"(?s)<(pre|code)\b.*?</\1>|(?P<name>[\w/]+\.[ch]\b|\w+_\w+)")
RENDERER = reference.Reference({})


@dataclass(frozen=True)
class Passage:
    """A declaration with its comment, or one paragraph of a free-standing comment."""

    section: str
    prose: str
    code: str = ""

    @property
    def types_and_constants(self) -> list[str]:
        found = TYPE_OR_CONSTANT.findall(BLOCK_COMMENT.sub("", self.code))
        return ["".join(groups) for groups in found]

    def matches(self, selector: str) -> bool:
        if selector.startswith("#"):
            return self.section == selector[1:]
        if not self.code:
            return " ".join(self.prose.split()).startswith(selector) and (
                not selector.isidentifier()
            )
        return selector in (
            *self.types_and_constants,
            *headers.declared_functions(self.code),
        )

    def html(self) -> str:
        prose = IDENTIFIER.sub(
            lambda found: f"<code>{found[0]}</code>" if found["name"] else found[0],
            "\n".join(RENDERER.paragraphs(self.prose)),
        )
        if not self.code:
            return prose
        functions = headers.declared_functions(self.code)
        anchors = "".join(f'<span id="{name}"></span>' for name in functions)
        return f'<div class="entry">{anchors}{RENDERER.code(self.code)}{prose}</div>'


def _split(section: str, text: str) -> Iterator[Passage]:
    text = re.sub(r"(?m)^#include .*\n", "", reference.BOILERPLATE.sub("", text))
    text = re.sub(r"(?ms)^static inline (.*?)\n\{.*?^\}", r"\1;", text)
    for block in GAP.split(text.strip()):
        comment = BLOCK_COMMENT.match(block)
        prose = reference.comment_text(comment[0]) if comment else ""
        if code := block[comment.end() if comment else 0 :].strip():
            yield Passage(section, prose, code)
        else:
            paragraphs = re.sub(r"^---- .*", "", prose).strip("\n").split("\n\n")
            yield from (Passage(section, each) for each in paragraphs if each)


@cache
def passages(header: headers.Header) -> list[Passage]:
    return [each for item in header.sections.items() for each in _split(*item)]


def selected(header: headers.Header, selectors: list[str]) -> list[Passage]:
    found = []
    for selector in selectors:
        matching = [each for each in passages(header) if each.matches(selector)]
        if not matching:
            raise HandoutError(f"{header.name} has nothing to quote for {selector!r}")
        found += matching
    return list(dict.fromkeys(found or passages(header)))


def _message_table(header: headers.Header, kinds: list[str]) -> str:
    rows = {}
    for kind, label, fields, text in MESSAGE_KIND.findall(header.text):
        required = ", ".join(re.findall(r"HAS\((\w+)\)", fields))
        meaning = escape(re.sub(r'"\s+"', "", text))
        rows[kind] = (
            f"<tr><td>“{label}”<br> <code>{kind}</code></td> "
            f"<td>{meaning}<br> <em>Fields:</em> {required}</td></tr>\n"
        )
    for kind in sorted(set(kinds) - rows.keys()):
        raise HandoutError(f"{header.name} has nothing to quote for {kind!r}")
    return f"<table>{''.join(rows[kind] for kind in kinds)}</table>"


@cache
def _headers_of(lab: Lab) -> dict[str, headers.Header]:
    return headers.find(lab.root, [lab])


def parse(lab: Lab, argument: str) -> tuple[headers.Header, list[str]]:
    """Parses a directive's argument into a header and a list of selectors."""
    name, *selectors = shlex.split(argument) or [""]
    if name not in _headers_of(lab):
        raise HandoutError(f"cannot quote {name!r}, which students do not get")
    return _headers_of(lab)[name], selectors


def _for_track(lab: Lab, header: headers.Header, selectors: list[str]) -> list[Passage]:
    skipped = reading.FULL_TRACK_ONLY if lab.track == "core" else ()
    return [each for each in selected(header, selectors) if each.section not in skipped]


def _box(lab: Lab, argument: str, style: str, label: str) -> str:
    header, selectors = parse(lab, argument)
    if header.name == "message.def":
        body = _message_table(header, selectors)
    else:
        body = "\n".join(each.html() for each in _for_track(lab, header, selectors))
    return body and (
        f'\n```{{=html}}\n<div class="{style}" data-header="{header.name}">\n'
        f'<p class="origin">{label} <a href="../{header.path}">{header.name}</a></p>\n'
        f"{body}\n</div>\n```\n"
    )


def quote(lab: Lab, argument: str) -> str:
    return _box(lab, argument, "contract", "From")


def write(lab: Lab, argument: str) -> str:
    return _box(lab, argument, "contract yours", "<strong>Implement</strong>, from")


def _declared_names(lab: Lab, argument: str) -> list[str]:
    """Returns the names declared in a header excerpt, or else the header's name."""
    header, selectors = parse(lab, argument)
    if header.name == "message.def":
        return selectors
    names = []
    for each in _for_track(lab, header, selectors):
        declared = each.types_and_constants  # includes every member of an enum
        names += [name for name in declared if name in selectors] or declared[:1]
        names += headers.declared_functions(each.code)
    return names or [header.name]


def fold(lab: Lab, argument: str) -> str:
    """Collapses quotes under a line that names their declarations."""
    groups: list[list[str]] = []
    for word in shlex.split(argument) or [""]:
        if not groups or word in _headers_of(lab):
            groups.append([])
        groups[-1].append(word)
    boxes = {each: box for each in map(shlex.join, groups) if (box := quote(lab, each))}
    names = (name for each in boxes for name in _declared_names(lab, each))
    title = ", ".join(f"<code>{name}</code>" for name in dict.fromkeys(names))
    return title and (
        f"\n<details><summary>Declarations: {title}</summary>\n"
        f"{''.join(boxes.values())}\n</details>\n"
    )
