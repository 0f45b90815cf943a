"""Names each report after an uploaded file, which is how Canvas finds its recipient."""

from collections.abc import Sequence

from grader.common.students import Student
from grader.platforms.canvas import groups
from grader.platforms.canvas.download import NAME
from grader.platforms.recipients import Address, Recipients
from grader.results.result import Result
from grader.scores.entries import Entry, LabResults, Row


class CanvasRecipients(Recipients):
    def __init__(self, lab_results: LabResults, entries: Sequence[Entry]) -> None:
        super().__init__(lab_results, entries)
        self.teams: dict[str, str] = {}  # by user ID
        for line in (entry.lines[0] for entry in entries if entry.lines):
            if self.roster and (user := self.roster.students[line].canvas):
                self.teams[user] = self.roster.current_team(line)
        self.shared_ids = groups.shared_file_ids(lab_results.results)
        self.shared_paths: dict[float, str] = {}  # by file ID

    def is_own(self, submitter: Student, student: Student) -> bool:
        if not submitter.canvas:
            return super().is_own(submitter, student)
        on_canvas = self.roster is not None and self.roster.platform == NAME
        return groups.is_named_after(submitter, student, on_canvas)

    def upload_address(self, row: Row, entry: Entry, upload: Result) -> Address:
        own = Address(upload.receipt.feedback)
        if upload.receipt.upload and own.path.endswith(".html"):  # of unknown type
            own = Address(own.path.removesuffix("html") + "txt", is_misnamed=True)
        if shared := groups.file_ids(upload) & self.shared_ids:
            # Canvas attaches the report to every copy of the file, so one is enough.
            path = self.shared_paths.setdefault(max(shared), own.path)
            return own._replace(path=path, recipients=2)
        if self.is_own(upload.student, row.student):
            return own
        # Canvas delivers the report to the current team of the uploader.
        group = upload.receipt.team and self.teams.get(upload.student.canvas)
        is_safe = not group or self.has_one_work(group, entry.result)
        return own._replace(recipients=2, is_safe=is_safe)
