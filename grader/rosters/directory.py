"""Looks up students by any identifier or name that the instructor may type."""

from collections.abc import Iterator, Sequence
from difflib import get_close_matches

from grader.common.students import Student, describe
from grader.rosters.identity import first_last, normalize_text


def _identifiers(student: Student) -> Iterator[str]:
    yield from (student.file, student.login, student.email, student.id, student.user)
    if student.participant:
        yield from (student.participant, f"Participant {student.participant}")


def _names(student: Student) -> Iterator[str]:
    yield from (student.name, first_last(student.name), describe(student))
    yield student.email.partition("@")[0]


class Directory:
    """Finds the owners of an identifier or name that the instructor typed."""

    def __init__(self, owners: Sequence[Sequence[Student]]) -> None:
        # Exact identifiers take priority, then inexact identifiers, then names.
        self.tables: list[dict[str, dict[int, None]]] = [{}, {}, {}]
        for owner, records in enumerate(owners):
            for record in dict.fromkeys(records):
                exact = list(filter(None, _identifiers(record)))
                names = map(normalize_text, filter(None, _names(record)))
                keys = exact, map(normalize_text, exact), names
                for table, words in zip(self.tables, keys):
                    for word in words:
                        table.setdefault(word, {})[owner] = None

    def find(self, text: str) -> list[int]:
        """Returns the indexes of the owners that `text` may refer to."""
        folded = normalize_text(text.removeprefix("#"))
        for table, word in zip(self.tables, (text, folded, folded)):
            if word in table:
                return list(table[word])
        return []

    def suggestion(self, text: str) -> str:
        known = sorted(self.tables[0])
        similar = [word for word in known if text.casefold() in word.casefold()]
        similar = similar or get_close_matches(text, known)
        if similar:
            return f"similar names: {', '.join(similar[:5])}"
        return f"available names include: {', '.join(known[:5])}"
