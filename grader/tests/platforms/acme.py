"""A fictional course platform for tests, implemented in a single module."""

from grader.intake.name_patterns import Pattern
from grader.platforms.interface import Platform


class Acme(Platform):
    name = "Acme"
    patterns = (
        # aberg~556001~ring.c
        Pattern(
            r"(?P<login>\w+)~(?P<upload>\d+)~(?P<file>.+)",
            key="{login}",
            feedback="{login}/report.html",
        ),
    )
    header = r"\AAcme Row\nLogin$"
    export_step = "save its score sheet"
    import_step = "drop {file} on the score sheet"
    feedback_step = "drop {file} on the inbox"
