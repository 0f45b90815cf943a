"""GitHub Classroom, whose download is a folder of repositories named
ASSIGNMENT-LOGIN."""

import os
import re
from collections.abc import Sequence
from dataclasses import replace

from grader.common.students import Receipt, Source, Student, composed, safe_name
from grader.intake.items import Item
from grader.platforms.interface import Platform

_LOGIN = r"[A-Za-z0-9][A-Za-z0-9-]{0,38}"
_LAB = re.compile(r"(.*-)?lab-?\d+[a-z]?-", re.IGNORECASE)
SUBMISSIONS = "-submissions"  # folder suffix used by `gh classroom clone`


def _is_repository(item: Item) -> bool:
    return item.is_folder and item.member is None and (item.path / ".git").exists()


def _assignment_prefix(items: Sequence[Item]) -> str:
    """Returns the assignment prefix of the repository names, including the hyphen."""
    names, folder = [item.name for item in items], items[0].parent_name
    slug = folder.removesuffix(SUBMISSIONS) + "-"
    if folder.endswith(SUBMISSIONS) and all(name.startswith(slug) for name in names):
        return slug
    if len(names) == 1:
        lab = _LAB.match(names[0])
        return lab[0] if lab else ""
    common = os.path.commonprefix(names)
    return common[: common.rfind("-") + 1]


class GitHubClassroom(Platform):
    name, noun = "GitHub Classroom", "repositories"
    uses_folder_names = True

    def select(self, items: Sequence[Item]) -> list[Item]:
        repositories = list(filter(_is_repository, items))
        if 2 * len(repositories) > len(items):
            return repositories
        # Repositories that were copied without .git can still be recognized by name.
        are_folders = len(items) > 1 and all(item.is_folder for item in items)
        if are_folders and _LAB.match(_assignment_prefix(items)):
            return list(items)
        return []

    def read(self, items: Sequence[Item]) -> list[Source]:
        prefix, sources = _assignment_prefix(items), []
        for item in items:
            login = composed(item.name.removeprefix(prefix)) or item.name
            student = Student(login, safe_name(login))
            if prefix and re.fullmatch(_LOGIN, login):
                student = replace(student, login=login)
            receipt = Receipt(self.name, repository=composed(item.name))
            sources.append(replace(item.source(student), receipt=receipt))
        return sources
