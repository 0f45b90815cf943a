"""Groups the submissions that resemble each other or the same source."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from grader.common.text import counted, format_names
from grader.similarity.documents import Document
from grader.similarity.pairs import Pair


@dataclass(frozen=True)
class Group:
    """Documents that are connected by pairs to review. Every member is in at least one
    of the pairs, and the first document of each pair is from this class."""

    pairs: list[Pair]

    @property
    def members(self) -> list[Document]:
        """The documents from this class, followed by the others."""
        found = dict.fromkeys(d for pair in self.pairs for d in (pair.one, pair.other))
        return sorted(found, key=lambda each: (not each.key, not each.is_reference))

    @property
    def names(self) -> str:
        """The first few students, and what they resemble outside of the class."""
        own = format_names(each.name for each in self.members if each.key)
        others = format_names((each.name for each in self.members if not each.key), 3)
        return f"{own}; similar to {others}" if others else own

    def is_settled(self, scored: Collection[str]) -> bool:
        """Returns whether each pair has a submission whose score the instructor has
        replaced. `scored` has the keys of those submissions."""
        return all(p.one.key in scored or p.other.key in scored for p in self.pairs)

    @property
    def size(self) -> str:
        return counted(sum(bool(each.key) for each in self.members), "submission")


def of(ranked: Sequence[Pair]) -> list[Group]:
    """Returns the groups, starting with the one that has the most similar pair."""
    flagged = [pair for pair in ranked if pair.needs_review]
    pairs_of: dict[Document, list[Pair]] = {}
    for pair in flagged:
        pairs_of.setdefault(pair.one, []).append(pair)
        pairs_of.setdefault(pair.other, []).append(pair)
    groups, seen = [], set[Document]()
    for first in flagged:
        if first.one in seen:
            continue
        # Walk outwards from the source, so that each new member comes first in a pair.
        members, pairs = [first.other], []
        seen.add(first.other)
        for member in members:
            for pair in pairs_of[member]:
                outward = pair if pair.other is member else pair.reversed()
                if outward.one not in seen:
                    seen.add(outward.one)
                    members.append(outward.one)
                    pairs.append(outward if outward.one.key else outward.reversed())
        groups.append(Group(sorted(pairs, key=lambda pair: -pair.share)))
    return groups
