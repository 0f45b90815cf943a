"""Renders and recognizes the reports that the sync command delivers.

A provisional report shows the public tests without their points, because those points
can depend on the verdicts of hidden tests.
"""

from dataclasses import dataclass, replace

from grader.decisions.adjustments import Adjustment
from grader.platforms.remote import Received
from grader.report.pages.student_page import student_page
from grader.report.pages.templating import environment, is_generated
from grader.scores.entries import Row
from grader.scores.visibility import view


@dataclass(frozen=True)
class DeliveredPages:
    shows_hidden: bool  # whether provisional reports include the hidden tests

    def full(self, row: Row, grade: str) -> bytes:
        return student_page(row.with_tests(), grade).encode()

    def provisional(self, row: Row, received: Received) -> bytes:
        (entry,) = row.entries
        latest = entry.newer or entry.result
        entry = replace(entry, result=latest, adjustment=Adjustment()).with_tests()
        seen, shows_all = view(entry), self.shows_hidden
        page = (
            environment()
            .get_template("provisional.html")
            .render(
                name=row.student.name,
                entry=entry,
                received=received,
                seen=seen,
                notices=[n for n in seen.needs if shows_all or not n.depends_on_tests],
                tests=[test for test in seen.tests if shows_all or not test.hidden],
                shows_hidden=shows_all,
            )
        )
        return page.encode()

    def is_report(self, data: bytes) -> bool:
        return is_generated(data)

    def is_provisional(self, data: bytes) -> bool:
        return b"<title>Provisional report" in data
