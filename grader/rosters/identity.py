"""Matches students across several labs and a roster.

A platform may provide a user ID, a participant number, a university ID, a login, an
email address and a name. A plain folder of submissions provides only names, which
students may have chosen themselves. Matching therefore proceeds in steps, from the most
reliable identifier to the least. Exact comparisons come before those that ignore case,
whitespace and Unicode normalization. Each step finds all matching pairs before it
merges any, so the order of the rows never matters.

If a step would merge two students of the same lab, it merges none of the records
involved and reports the match as uncertain. Two submissions to the same lab are merged
only if a platform gives them the same ID, login or email address.

A participant number is valid for one assignment only. If the records passed to join()
cover several assignments, it must have the form ASSIGNMENT:NUMBER.
"""

import re
import unicodedata
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cache
from itertools import chain
from operator import attrgetter

from grader.common.students import Student

Tokens = Callable[[Student], set[str]]
# ASCII spellings of letters that have no Unicode decomposition.
_ASCII_LETTERS = str.maketrans(
    {"ø": "o", "ł": "l", "đ": "d", "ð": "d", "ı": "i", "æ": "ae", "œ": "oe", "þ": "th"}
)
_DECIMALS = re.compile(r"(?<=\d)[.,]0{1,2}$")
_THOUSANDS = re.compile(r"\d{1,3}([.,'\u2019]\d{3})+")


@dataclass(frozen=True)
class Member:
    """A student's record in one list, which is either a lab's results or a roster."""

    list_index: int
    index: int
    student: Student


Group = tuple[Member, ...]  # all records of one student
# A student's distinct records, and the subset that is used to compare names.
Records = tuple[tuple[Student, ...], tuple[Student, ...]]


@dataclass(frozen=True)
class People:
    groups: list[Group]
    uncertain: list[tuple[Group, Group]]  # not merged, but possibly the same student


# ---- Values to compare ----


@cache
def normalize_text(text: str) -> str:
    """Normalizes text so that case, whitespace and Unicode composition are ignored."""
    # word processors use U+2019 as an apostrophe
    text = "".join(text.split()).replace("\u2019", "'")
    folded = unicodedata.normalize("NFC", text).casefold()
    return unicodedata.normalize("NFC", folded)


@cache
def normalize_id(text: str) -> str:
    """Normalizes an ID that a spreadsheet may have reformatted as a number. Removes
    leading zeros, a trailing ".0" and thousands separators."""
    text = _DECIMALS.sub("", normalize_text(text))
    if _THOUSANDS.fullmatch(text):
        text = re.sub(r"\D", "", text)
    return text.lstrip("0") or text


def first_last(name: str) -> str:
    """Converts 'Okoro, Ada' to 'Ada Okoro'."""
    last, comma, first = name.partition(",")
    return f"{first.strip()} {last.strip()}" if comma and first.strip() else name


@cache
def name_key(name: str) -> str:
    """Removes the punctuation that platforms drop from file names. A group's name may
    be escaped as HTML first, so that "R&D" becomes "Ramp;D"."""
    return re.sub(r"(amp|lt|gt|quot);|[\W_]", "", normalize_text(name)) or name


@cache
def flatten_name(text: str) -> str:
    """Reduces a name to lowercase letters and digits without accents, for comparison
    with a download's names. Returns an empty string if the text contains characters
    that do not occur in names."""
    if not re.fullmatch(r"\w[\w\s.,'\u2019-]*", text):
        return ""
    decomposed = unicodedata.normalize(
        "NFKD", text.casefold().translate(_ASCII_LETTERS)
    )
    return "".join(c for c in decomposed if c.isalnum())


def _flattened_forms(student: Student) -> set[str]:
    """Returns the possible one-word forms of a name in a file name, family name first.
    The family name may be the last one or more words of the full name."""
    words = first_last(student.name).split()
    rotations = (words[i:] + words[:i] for i in range(min(len(words), 8)))
    return {flatten_name(" ".join(each)) for each in rotations} - {""}


def _single_word_name(student: Student) -> set[str]:
    return (
        {flatten_name(student.name)} - {""} if len(student.name.split()) == 1 else set()
    )


def _unpunctuated_name(student: Student) -> set[str]:
    return _nonempty(name_key(first_last(student.name)))


def _numbered_name(student: Student) -> set[str]:
    return _unpunctuated_name(student) if student.participant else set()


def _nonempty(*values: str) -> set[str]:
    return set(filter(None, values))


def _emails(student: Student) -> set[str]:
    return {v for v in (student.email, student.login) if "@" in v}


def _local_parts(student: Student) -> set[str]:
    return {mail.partition("@")[0] for mail in _emails(student)} - {""}


def _has_only_name(student: Student) -> bool:
    """Returns whether the record has only a name, which may really be a login or ID."""
    return not (student.user or student.id or student.login or student.email)


def _bare_name(student: Student) -> set[str]:
    return {student.name} if student.name and _has_only_name(student) else set()


@dataclass(frozen=True)
class Step:
    """A matching rule. Two records match if a `left` value of one equals a `right`
    value of the other."""

    name: str
    left: Tokens
    right: Tokens
    # True for identifiers from a platform, which may merge submissions to the same lab.
    reliable: bool = False


def _folded(step: Step) -> Step:
    fold = normalize_id if step.name in ("user", "id") else normalize_text

    def of(tokens: Tokens) -> Tokens:
        return lambda student: {fold(token) for token in tokens(student)} - {""}

    left = of(step.left)
    right = left if step.right is step.left else of(step.right)
    return Step(step.name, left, right)


def _same(name: str, tokens: Tokens, reliable: bool = False) -> Step:
    return Step(name, tokens, tokens, reliable)


_EXACT = (
    _same("user", lambda s: _nonempty(s.user), reliable=True),
    _same("participant", lambda s: _nonempty(s.participant), reliable=True),
    _same("id", lambda s: _nonempty(s.id), reliable=True),
    _same("login", lambda s: _nonempty(s.login), reliable=True),
    _same("email", _emails, reliable=True),
    _same("file", lambda s: _nonempty(s.file)),
    Step("login", _bare_name, lambda s: _nonempty(s.login)),
    Step("id", _bare_name, lambda s: _nonempty(s.id)),
    Step("email", _bare_name, _emails),
    Step("user", _bare_name, lambda s: _nonempty(s.user)),
    _same("name", lambda s: _nonempty(first_last(s.name))),
)
STEPS = (
    *_EXACT,
    *(_folded(step) for step in _EXACT if step.name != "file"),
    # Matches 'ada' with 'ada@example.edu'.
    _folded(Step("login", _local_parts, lambda s: _nonempty(s.login))),
    _folded(Step("login", _bare_name, _local_parts)),
    # Matches the folder for 'Seán OBrien' with "Seán O'Brien".
    Step("name", _numbered_name, _unpunctuated_name),
    # Matches 'okoroada' with 'Okoro, Ada'.
    Step("name", _single_word_name, _flattened_forms),
)


# ---- Matching ----

KINDS = ("user", "id", "login", "email")


def _values(students: Iterable[Student], kind: str) -> set[str]:
    return {normalize_id(getattr(student, kind)) for student in students} - {""}


def _differ(one: Iterable[Student], other: Iterable[Student], kind: str) -> bool:
    a, b = _values(one, kind), _values(other, kind)
    return bool(a and b and not a & b)


def _participants_differ(one: Group, other: Group) -> bool:
    """Returns whether two groups have different numbers in the same assignment."""
    a, b = (
        {
            s.participant.rpartition(":")[0]: s.participant
            for s in _students(group)
            if s.participant
        }
        for group in (one, other)
    )
    return any(a[assignment] != b[assignment] for assignment in a.keys() & b.keys())


def _logins_differ(one: Group, other: Group) -> bool:
    """Returns whether two groups have different university logins. A login does not
    count if it also serves as the name or the email address."""
    a, b = (
        {
            normalize_text(s.login).partition("@")[0]
            for s in _students(group)
            if s.login not in ("", s.name, s.email)
        }
        for group in (one, other)
    )
    return bool(a and b and not a & b)


def _reliable_values(student: Student) -> Iterator[tuple[str, str]]:
    """Yields the student's reliable identifiers as (kind, value) pairs."""
    for step in _EXACT:
        if step.reliable:
            for value in step.left(student):
                yield step.name, value


def _placeholders(students: Sequence[Student]) -> set[tuple[str, str]]:
    """Returns placeholder values such as 'n/a'. A value is a placeholder if it is
    shared by students whose other identifiers differ."""
    found = set()
    for kind in KINDS:
        values = list(map(normalize_id, map(attrgetter(kind), students)))
        shared = {value for value, count in Counter(values).items() if count > 1} - {""}
        owners: dict[str, list[Student]] = {}
        for value, student in zip(values, students):
            if value in shared:
                owners.setdefault(value, []).append(student)
        others = [each for each in KINDS if each != kind]
        found |= {
            (kind, value)
            for value, records in owners.items()
            if any(_differ(records[:1], [s], o) for s in records[1:] for o in others)
        }
    return found


def _students(group: Group) -> list[Student]:
    return [member.student for member in group]


class _Matcher:
    def __init__(self, lists: Sequence[Sequence[Student]], rosters: int) -> None:
        self.rosters = rosters
        self.uncertain: set[tuple[int, int]] = set()
        self.merged_into: dict[int, int] = {}
        self.matched_kinds: set[str] = (
            set()
        )  # identifier kinds that have caused a merge
        self.placeholders = set().union(*map(_placeholders, lists))
        self.groups: dict[int, Group] = {}
        self.create_groups(lists)
        self.known = {key: self.distinct(group) for key, group in self.groups.items()}

    def create_groups(self, lists: Sequence[Sequence[Student]]) -> None:
        """Creates one group per record. As an optimization for large classes, identical
        records from different lists start in the same group if they have an ID, login
        or email address."""
        students = dict.fromkeys(chain.from_iterable(lists))
        # Maps each identifier to the user IDs of the students who use it.
        users: dict[tuple[str, str], set[str]] = {}
        for student in students:
            for value in _reliable_values(student):
                users.setdefault(value, set()).add(student.user)
        joins = {student: self.best_identifier(student) for student in students}
        first: dict[Student, int] = {}
        key = 0
        for list_index, records in enumerate(lists):
            for index, student in enumerate(records):
                member = (Member(list_index, index, student),)
                known = first.setdefault(student, key)
                group, reliable = self.groups.get(known), joins[student]
                if (
                    group
                    and reliable
                    and group[-1].list_index != list_index
                    and len(users[reliable] - {""}) < 2  # otherwise ambiguous
                ):
                    self.groups[known] = group + member
                    self.matched_kinds.add(reliable[0])
                else:
                    self.groups[key] = member
                key += 1

    def best_identifier(self, student: Student) -> tuple[str, str] | None:
        """Returns the student's most reliable identifier that is not a placeholder."""
        for kind, value in _reliable_values(student):
            if (kind, normalize_id(value)) not in self.placeholders:
                return kind, value
        return None

    def distinct(self, group: Group) -> Records:
        """Returns a group's distinct records, and those to use for comparing names.
        Most groups consist of identical records."""
        named = [m.student for m in group if m.list_index < self.rosters]
        known = dict.fromkeys(_students(group))
        return tuple(known), tuple(dict.fromkeys(named)) or tuple(known)

    def all_tokens(self, step: Step, of: Tokens) -> dict[int, set[str]]:
        """Returns the values to compare for each group, omitting groups that have none.
        For names, the roster takes priority over the other lists."""
        placeholders = {value for kind, value in self.placeholders if kind == step.name}
        by_name, found = step.name == "name", {}
        for key in self.groups:
            known = self.known[key][by_name]
            values = of(known[0]) if len(known) == 1 else set().union(*map(of, known))
            if placeholders:
                values = {
                    value for value in values if normalize_id(value) not in placeholders
                }
            if values:
                found[key] = values
        return found

    def differ(self, one: Group, other: Group, step: Step) -> bool:
        """Returns whether two groups have conflicting IDs. Two platforms may use
        different kinds of university ID. A mismatch between university IDs therefore
        counts only if other students have already been matched by university ID."""
        if _participants_differ(one, other):
            return True
        if step.name == "name" and _logins_differ(one, other):
            return True
        listed = all(group[0].list_index < self.rosters for group in (one, other))
        if listed and not step.reliable and _provably_different(one, other):
            return True  # namesakes on the rosters of different labs
        # On rosters, the ID also outranks a login, which may have been reassigned.
        outranked = not step.reliable or listed and step.name in ("login", "email")
        kinds = ["user"] if step.name != "user" else []
        kinds += ["id"] if outranked and "id" in self.matched_kinds else []
        return any(_differ(_students(one), _students(other), kind) for kind in kinds)

    def can_merge(self, one: Group, other: Group, step: Step) -> bool:
        overlap = {m.list_index for m in one} & {m.list_index for m in other}
        return (step.reliable or not overlap) and not self.differ(one, other, step)

    def apply(self, step: Step) -> None:
        left = self.all_tokens(step, step.left)
        if not left:
            return
        right = left if step.right is step.left else self.all_tokens(step, step.right)
        if right is left and _all_differ(left.values()):
            return
        by_value: dict[str, set[int]] = {}
        for key, values in right.items():
            for value in values:
                by_value.setdefault(value, set()).add(key)
        links: dict[int, set[int]] = {}
        for key, values in left.items():
            group = self.groups[key]
            for value in values:
                for other in by_value.get(value, set()) - {key}:
                    if self.can_merge(group, self.groups[other], step):
                        links.setdefault(key, set()).add(other)
                        links.setdefault(other, set()).add(key)
                    else:
                        self.uncertain.add((min(key, other), max(key, other)))
        for component in components(links):
            pairs = [(a, b) for a in component for b in component if a < b]
            if all(
                self.can_merge(self.groups[a], self.groups[b], step) for a, b in pairs
            ):
                self.merge(component, step)
            else:
                self.uncertain.update((a, b) for a, b in pairs if b in links[a])

    def merge(self, component: list[int], step: Step) -> None:
        self.matched_kinds.add(step.name)
        members = [member for key in component for member in self.groups.pop(key)]
        group = tuple(sorted(members, key=lambda m: (m.list_index, m.index)))
        self.groups[component[0]], self.known[component[0]] = (
            group,
            self.distinct(group),
        )
        self.merged_into.update((key, component[0]) for key in component[1:])

    def resolve(self, key: int) -> int:
        while key in self.merged_into:
            key = self.merged_into[key]
        return key


def _all_differ(records: Collection[set[str]]) -> bool:
    return len(set().union(*records)) == sum(map(len, records))


def components(links: dict[int, set[int]]) -> Iterable[list[int]]:
    """Yields the connected components of a graph, each as a sorted list."""
    seen: set[int] = set()
    for first in sorted(links):
        if first in seen:
            continue
        component, todo = set(), [first]
        while todo:
            key = todo.pop()
            if key not in component:
                component.add(key)
                todo += links[key]
        seen |= component
        yield sorted(component)


def join(lists: Sequence[Sequence[Student]], rosters: int = 0) -> People:
    """Groups the records of several lists by student. The first `rosters` lists are
    rosters, whose names take priority."""
    matcher = _Matcher(lists, rosters)
    for step in STEPS:
        matcher.apply(step)
    pairs = {(matcher.resolve(a), matcher.resolve(b)) for a, b in matcher.uncertain}
    uncertain = sorted({(min(pair), max(pair)) for pair in pairs if pair[0] != pair[1]})
    groups = matcher.groups
    return People(
        [groups[key] for key in sorted(groups)],
        [
            (groups[a], groups[b])
            for a, b in uncertain
            if not _provably_different(groups[a], groups[b])
        ],
    )


def _provably_different(one: Group, other: Group) -> bool:
    """Returns whether an ID, login or email address proves that two groups are
    different students, even if their names are equal."""
    if _participants_differ(one, other):
        return True
    for kind in KINDS:
        if _values(_students(one), kind) and _values(_students(other), kind):
            return _differ(_students(one), _students(other), kind)
    return False
