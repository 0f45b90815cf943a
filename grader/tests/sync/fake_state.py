"""The data of a fake Moodle site with one course, and the actions of its users.

drive.php implements the same actions on a real site. An assignment's settings are named
after Moodle's database columns, except for those in EXTRA_SETTINGS.
"""

import itertools
import secrets
import time
from collections import defaultdict
from dataclasses import dataclass, field
from typing import Any

USERNAME, PASSWORD = "dynamo-teacher", "Scratch-7-site!"
SETTINGS = {
    "duedate": 0,
    "cutoffdate": 0,
    "grade": 100,
    "maxattempts": 1,
    "attemptreopenmethod": "untilpass",
    "sendstudentnotifications": 1,
    **dict.fromkeys(("blindmarking", "revealidentities", "markingworkflow"), 0),
    **dict.fromkeys(("gradepenalty", "teamsubmission", "submissiondrafts"), 0),
}
EXTRA_SETTINGS = {
    "feedback_files": True,
    "rubric": False,
    "all_groups": True,  # whether the teacher may access all groups
    "editing": True,  # whether the teacher may edit the assignment
    "show_grades": True,  # whether the course's user report shows grades
}


@dataclass
class Submission:
    status: str = "new"
    modified: int = 0
    files: dict[str, bytes] = field(default_factory=dict)


@dataclass
class Grade:
    value: float | None = None
    modified: int = 0
    files: dict[str, bytes] = field(default_factory=dict)
    comment: str = ""
    is_notified: bool = False


@dataclass
class Cell:
    value: float | None = None
    is_overridden: bool = False
    is_locked: bool = False


class Assignment:
    def __init__(self, name):
        self.name = name
        self.settings: dict[str, Any] = {**SETTINGS, **EXTRA_SETTINGS}
        # Keyed by user ID and group ID. A team's row has the user ID 0.
        self.submissions: dict[tuple[int, int], Submission] = defaultdict(Submission)
        self.grades: dict[int, Grade] = {}
        self.cells: dict[int, Cell] = defaultdict(Cell)
        self.extensions: dict[int, int] = {}
        self.overrides: dict[int, int] = {}


class FakeState:
    def __init__(self, students):
        self.ids = itertools.count(100)
        self.clock, self.token, self.filter = (
            int(time.time()),
            secrets.token_hex(16),
            "",
        )
        self.names = dict(students)
        self.users = {login: next(self.ids) for login in students}
        self.enrolled = set(students)
        self.groups: dict[str, int] = {}
        self.memberships: dict[str, list[int]] = defaultdict(list)
        self.assignments: dict[int, Assignment] = {}

    def now(self):
        return self.clock

    def tick(self):
        self.clock += 1

    def team(self, login):
        groups = self.memberships[login]
        return groups[0] if len(groups) == 1 else 0

    def row_key(self, assignment, login):
        has_teams = assignment.settings["teamsubmission"]
        return (0, self.team(login)) if has_teams else (self.users[login], 0)

    # ---- The teacher ----

    def add_assignment(self, name, settings):
        self.assignments[module := next(self.ids)] = Assignment(name)
        self.configure(module, settings)
        return module

    def configure(self, module, settings):
        """With "rescale", a new maximum converts the existing grades."""
        assignment = self.assignments[module]
        if settings.get("rescale"):
            factor = settings["grade"] / assignment.settings["grade"]
            for user, grade in assignment.grades.items():
                if grade.value is not None:
                    grade.value = assignment.cells[user].value = grade.value * factor
        assignment.settings |= settings

    def set_groups(self, login, names):
        for name in names:
            self.groups.setdefault(name, next(self.ids))
        self.memberships[login] = [self.groups[name] for name in names]

    def rename_group(self, old, new):
        self.groups[new] = self.groups.pop(old)

    def group_id(self, name):
        return self.groups[name]

    def participant_number(self, module, login):
        return str(1000 * module + self.users[login])

    def extend(self, module, login, due):
        self.assignments[module].extensions[self.users[login]] = due

    def override(self, module, login, due):
        self.assignments[module].overrides[self.users[login]] = due

    def unenrol(self, login):
        self.enrolled.remove(login)
        self.memberships[login] = []
        for assignment in self.assignments.values():
            assignment.cells.pop(self.users[login], None)

    def enrol(self, login):
        self.enrolled.add(login)

    def set_filter(self, status):
        """Sets the teacher's filter for the table of submissions."""
        self.filter = status

    def get_filter(self):
        return self.filter

    def backdate(self, module, login, time):
        """Changes the time at which a student's current submission was saved."""
        assignment = self.assignments[module]
        assignment.submissions[self.row_key(assignment, login)].modified = time

    def expire_token(self):
        self.token = secrets.token_hex(16)

    # ---- Students ----

    def _set_status(self, assignment, login, status):
        key = self.row_key(assignment, login)
        assignment.submissions[key].status = status
        for other in self.enrolled:  # the members of a team get rows without files
            if self.row_key(assignment, other) == key:
                assignment.submissions[self.users[other], 0].status = status
        return assignment.submissions[key]

    def submit(self, module, login, files):
        assignment = self.assignments[module]
        status = "draft" if assignment.settings["submissiondrafts"] else "submitted"
        row = self._set_status(assignment, login, status)
        row.files, row.modified = (
            {n: text.encode() for n, text in files.items()},
            self.clock,
        )
        self.tick()

    def press_submit(self, module, login):
        self._set_status(
            self.assignments[module], login, "submitted"
        ).modified = self.clock
        self.tick()

    def remove(self, module, login):
        self._set_status(self.assignments[module], login, "new").files = {}

    # ---- Grading ----

    def save_grade(self, assignment, user, value, files):
        """`value` is None to keep the grade, or "" to clear it."""
        grade, cell = (
            assignment.grades.setdefault(user, Grade()),
            assignment.cells[user],
        )
        if not assignment.settings["teamsubmission"]:
            assignment.submissions.setdefault((user, 0), Submission())
        if not (cell.is_overridden or cell.is_locked):
            if value is not None:
                grade.value = float(value) if value != "" else None
            cell.value = grade.value
        grade.files, grade.modified = (
            grade.files if files is None else files,
            self.clock,
        )
        return grade

    def mark(self, module, login, grade=None, comment=None, files={}):
        """Saves a student's grading page as a TA, who adds to the feedback files."""
        self.tick()
        saved = self.save_grade(
            self.assignments[module], self.users[login], grade, None
        )
        saved.files = saved.files | {
            name: text.encode() for name, text in files.items()
        }
        saved.comment = saved.comment if comment is None else comment

    def override_grade(self, module, login, grade):
        cell = self.assignments[module].cells[self.users[login]]
        cell.value, cell.is_overridden = grade, True

    def lock_grade(self, module, login):
        self.assignments[module].cells[self.users[login]].is_locked = True

    def dump(self, module):
        """Returns each enrolled student's grade and feedback, as in the database."""
        assignment, found = self.assignments[module], {}
        for login in self.enrolled:
            grade = assignment.grades.get(self.users[login], Grade())
            found[login] = {
                "grade": grade.value,
                "gradebook": assignment.cells[self.users[login]].value,
                "modified": grade.modified,
                "files": {name: data.decode() for name, data in grade.files.items()},
                "comment": grade.comment,
                "is_notified": grade.is_notified,
            }
        return found
