"""Finds the columns of a lab and of its check-off in a platform's gradebook.

A course may number its assignments differently from the kit, so a matching number is
trusted only if no title contradicts it.
"""

import re
from collections.abc import Callable, Collection, Sequence
from difflib import SequenceMatcher

from grader.common.errors import GraderError
from grader.rosters.identity import normalize_text
from labs.course.lab import Lab
from labs.course.lab_loader import all_labs

# The text that platforms append to an assignment's title.
_DECORATION = re.compile(
    r"\s*(\(\d+\)|Points Grade( <.*>)?|\[Total Pts:.*\]\s*(\|\d+)?)\s*$", re.IGNORECASE
)
_NUMBERED = re.compile(r"lab\s*0*(\d+)\s*(?:[:\u2013\u2014-](.*))?", re.IGNORECASE)
_CHECKOFF = re.compile(r"check[\W_]*offs?", re.IGNORECASE)
# Matches a lab's own title if it mentions the check-off, as in "Lab 2 with check-off".
_MENTION = re.compile(
    r"([+&]|\b(and|plus|no|with(out)?|(in|ex)cl\w*))\W*check", re.IGNORECASE
)
STEM = 4  # words are compared by this many letters, and shorter words are ignored
# Additional keywords that do not appear in the titles in lab.toml.
_SYNONYMS = {"lab1": "consistent hashing", "lab4": "gossip fault"}


def _bare(title: str) -> str:
    return normalize_text(_DECORATION.sub("", title))


def _split(title: str) -> tuple[str, str]:
    """Splits "Lab 2: Quorums (771)" into "lab2" and the topic. Either may be empty."""
    text = _DECORATION.sub("", title)
    found = _NUMBERED.fullmatch(text)
    return (f"lab{found[1]}", found[2] or "") if found else ("", text)


def _only(header: Sequence[str], lab: Lab, found: Sequence[int]) -> int | None:
    if len(found) > 1:
        names = " or ".join(repr(header[i]) for i in found)
        raise GraderError(
            f"the roster has several columns for {lab.label}: {names}; choose one "
            f"with --lab {lab.id} --column"
        )
    return found[0] if found else None


def _matching(header: Sequence[str], test: Callable[[str], bool]) -> list[int]:
    return [i for i, title in enumerate(header) if title and test(title)]


def find_named(header: Sequence[str], lab: Lab, name: str) -> int | None:
    """Returns the index of the column with this title, ignoring assignment IDs unless
    they are needed to tell two columns apart."""
    found = (
        _matching(header, lambda title: title == name)
        or _matching(header, lambda title: _bare(title) == normalize_text(name))
        or _matching(header, lambda title: _bare(title) == _bare(name))
    )
    return _only(header, lab, found)


def find_column(
    header: Sequence[str], lab: Lab, exported: Collection[str] = ()
) -> int | None:
    """Returns the index of the column with the lab's title or number, or None. If there
    are several, the lab must have been exported to exactly one of them before."""
    names = set(map(normalize_text, (lab.label, lab.title, lab.id, lab.slug)))
    has_label = normalize_text(lab.label) in map(_bare, header)

    def is_candidate(title: str) -> bool:
        # If one column has the lab's full title, partial matches such as "Lab 2: Quiz"
        # are other assignments.
        is_numbered = _split(title)[0] == lab.id and not title.endswith("Scheme Symbol")
        return _bare(title) in names or is_numbered and not has_label

    found = _matching(header, is_candidate)
    return _only(header, lab, [i for i in found if header[i] in exported] or found)


def is_checkoff(title: str) -> bool:
    text = _DECORATION.sub("", title)  # the column's category may be appended
    return bool(_CHECKOFF.search(text)) and not _MENTION.search(text)


def without_checkoffs(header: Sequence[str], kept: Collection[str] = ()) -> list[str]:
    """Blanks the titles of check-off columns, except for those in `kept`."""
    return [
        "" if is_checkoff(title) and title not in kept else title for title in header
    ]


def _numbering(title: str) -> tuple[str, str]:
    """Returns the kind and number of an assignment, such as ("homework", "3"). Either
    may be empty."""
    text = _DECORATION.sub("", title).casefold()
    matches = (re.search(rf"({kind})[\W_]*0*(\d+)", text) for kind in ("lab", "[a-z]*"))
    return next(((found[1], found[2]) for found in matches if found), ("", ""))


def checkoff_title(lab_title: str) -> str:
    """Suggests a title for the check-off of the lab whose column has this title."""
    name = " ".join(_numbering(lab_title)).strip().capitalize()
    return f"{name or _DECORATION.sub('', lab_title)} check-off"


def find_checkoff(header: Sequence[str], lab: Lab, own: str) -> str:
    """Returns the title of a column that appears to be for the lab's check-off, or "".
    `own` is the title of the lab's column, whose number takes precedence over the
    kit's.
    """
    numbers = {_numbering(own)} - {("", "")}
    if not any(kind == "lab" for kind, _ in numbers):
        numbers.add(_numbering(lab.id))
    numbers |= {("", number) for _, number in numbers}  # as in "Check-off 2"
    for title in filter(is_checkoff, header):
        rest = _CHECKOFF.sub("", title)
        has_name = _bare(rest) == _bare(own) or normalize_text(lab.title) in _bare(rest)
        if title != own and (has_name or _numbering(rest) in numbers):
            return title
    return ""


def _stems(text: str) -> set[str]:
    return {word[:STEM] for word in re.findall(rf"[a-z]{{{STEM},}}", text.casefold())}


def _described(topic: str, lab: Lab) -> set[str]:
    """Returns the IDs of the labs that a topic describes best, if it describes any."""

    def likeness(each: Lab) -> tuple[int, int]:
        parts = " ".join(part.title for part in each.parts)
        words = f"{each.title} {each.slug} {parts} {_SYNONYMS.get(each.id, '')}"
        return len(own & _stems(words)), len(own & _stems(each.title))

    own = _stems(topic)
    scores = {each.id: likeness(each) for each in (*all_labs(), lab)}
    return {each for each in scores if scores[each] == max(scores.values()) > (0, 0)}


def _doubt(
    header: Sequence[str], lab: Lab, title: str, assigned: Collection[str], used: bool
) -> str:
    number, topic = _split(title)
    described = _described(topic, lab)
    if title and (not number or normalize_text(lab.title) in _bare(title)):
        return ""
    is_plausible = lab.id in described
    titled = re.compile(rf".*\d\W*{re.escape(normalize_text(lab.title))}")
    for other in header:
        their_number, their_topic = _split(other)
        is_related = their_number and _described(their_topic, lab) == {lab.id}
        is_rival = titled.fullmatch(_bare(other)) or is_related and not is_plausible
        if is_rival and their_number != lab.id:
            conflict = f"{title!r} has its number" if title else "not its number"
            return f"{other!r} has its topic, but {conflict}"
    if is_plausible:
        return ""
    if described or topic.strip() and not used:
        return f"{title!r} has its number, but a different title"
    numbers = {_split(each)[0] for each in header} - {""}
    if title and assigned and not used:
        if numbers - set(assigned) and set(assigned) - numbers:
            return "the gradebook numbers its labs differently from course.toml"
    return ""


def _check_guess(
    header: Sequence[str],
    lab: Lab,
    index: int | None,
    assigned: Collection[str],
    used: bool,
) -> None:
    """Raises GraderError if the column from find_column() might belong to another
    assignment. If the lab was exported before (`used`), an unfamiliar title is not
    enough to raise the error."""
    title = "" if index is None else header[index]
    if doubt := _doubt(header, lab, title, assigned, used):
        raise GraderError(
            f"cannot tell which column is for {lab.label}, because {doubt}; add "
            f"--lab {lab.id} --column TITLE, which later commands remember"
        )


def _check_missing(header: Sequence[str], lab: Lab, stored: str) -> None:
    """Raises GraderError if adding the stored column would duplicate an assignment."""
    if (index := find_column(header, lab)) is not None:
        raise GraderError(
            f"the roster lacks the column {stored!r} that is stored for {lab.id}, but "
            f"has {header[index]!r}; choose one with --lab {lab.id} --column TITLE"
        )


def of_lab(
    header: Sequence[str],
    lab: Lab,
    chosen: Sequence[str],
    is_typed: bool,
    exported: Collection[str] | None,
    assigned: Collection[str],
) -> int | None:
    """Returns the index of the column to fill in, or None if it must be added.

    `chosen` has the titles from --column, and `is_typed` is true if that option is on
    this command line. `exported` has the titles of the columns that the lab was
    exported to, or is None before the first export. `assigned` has the IDs of the
    course's labs.
    """
    candidates = without_checkoffs(header, exported or ())
    if not chosen:
        index = find_column(candidates, lab, exported or ())
        _check_guess(candidates, lab, index, assigned, used=exported is not None)
        return index
    found = (find_named(header, lab, name) for name in chosen)
    index = next((each for each in found if each is not None), None)
    if index is None and not is_typed:
        _check_missing(candidates, lab, chosen[0])
    return index


def _resembles(typed: str, title: str) -> bool:
    """Returns whether `typed` looks like an abbreviation or misspelling of `title`."""
    own, theirs = (
        re.findall(r"[1-9]\d*|[^\W\d_]+", t.casefold()) for t in (typed, title)
    )
    extra = set(own) - set(theirs)
    is_close = SequenceMatcher(None, _bare(typed), _bare(title)).ratio() > 0.8
    return not extra or is_close and not any(map(str.isdigit, extra))


def check_typed(header: Sequence[str], lab: Lab, typed: str) -> None:
    """Raises GraderError if --column almost matches an existing column."""
    if find_named(header, lab, typed) is None:
        if similar := [repr(title) for title in header if _resembles(typed, title)]:
            raise GraderError(
                f"the roster has no column {typed!r}, but has {' and '.join(similar)}; "
                "pass the full title to --column. For a new assignment, create it on "
                "your platform and export the gradebook again"
            )
