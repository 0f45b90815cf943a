"""Sakai, whose download has a folder for each student."""

from collections.abc import Sequence
from dataclasses import replace

from grader.common.students import Source
from grader.intake.items import Item
from grader.intake.name_patterns import Pattern
from grader.platforms.interface import Platform


class Sakai(Platform):
    name = "Sakai"
    is_wrapped = True
    patterns = (
        # Berg, Anna(aberg)/Submission attachment(s)/ring.c
        Pattern(
            r"(?P<stem>(?P<name>[^()]+?) ?\((?P<login>[^()]+)\))[/_]"
            r"(Submission attachment\(s\)(_(?P<file>.+))?|"
            r"(?P<text>.*submissionText\.html)|"
            r"(?P<other>Feedback Attachment\(s\).*|timestamp\.txt|comments\.txt|"
            r"feedbackText\.html))",
            "{stem}",
        ),
    )

    def nested(self, item: Item) -> list[Item]:
        inside = item.children() if item.name.endswith(")") else []
        return [replace(each, name=f"{item.name}/{each.name}") for each in inside]

    def read(self, items: Sequence[Item]) -> list[Source]:
        # Sakai creates the attachments folder even for students who upload nothing.
        return super().read([i for i in items if not i.is_folder or i.children()])
