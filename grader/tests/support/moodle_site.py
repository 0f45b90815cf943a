"""A mock of Moodle's assignments, which behaves like versions 4.5 and 5.0.

The worksheet shows the grade of a student's current attempt. The gradebook, which has
the grade that counts, keeps an earlier attempt's grade until the new one is graded.
"""

import csv
import html
import re
import zipfile
from datetime import datetime, timedelta
from decimal import ROUND_HALF_UP, Decimal
from pathlib import Path

from grader.tests.support.term import DUE, PAIR, PEOPLE, Attempt, Person, Platform

# Unmodified files from versions 4.5 and 4.2.3, with invented students.
FILES = Path(__file__).with_name("moodle_files")
HEADER = (
    "Identifier,Full name,Email address,Status,Group,Grade,Maximum Grade,Grade can be "
    "changed,Last modified (submission),Last modified (grade),Feedback comments"
).split(",")
DEFAULT_GROUP, WORKFLOW = "Default group", "Marking workflow state"


def folder_safe(name: str) -> str:
    return re.sub(r"""[&<>"`|':\\/]""", "", name.replace("_", " "))


class Moodle(Platform):
    """All times are in the server's zone. All dictionaries use the keys of `cells`."""

    title = "Moodle"
    knows_groups = True

    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        # Empty for individual assignments. Students who are absent have no group.
        self.groups = {p: PAIR[0] if p.number in PAIR else p.number for p in PEOPLE}
        self.left_with: dict[Attempt, object] = {}  # the group at the time of upload
        self.now = DUE + timedelta(days=7)
        # How far the teacher's time zone is ahead of the server's.
        self.teacher_offset = timedelta(0)
        self.gradebook: dict[tuple[int, int], str] = {}
        # The time of each grade record's last change. A record may have no grade.
        self.modified: dict[tuple[int, int], datetime] = {}
        self.reopened: dict[tuple[int, int], datetime] = {}
        self.overridden: set[tuple[int, int]] = set()
        self.saved_empty: set[tuple[int, int]] = set()  # records with only a comment
        self.reports: dict[tuple[int, int], str] = {}  # the last one that was delivered
        self.has_workflow = False
        self.released: set[tuple[int, int]] = set()
        # The students whom the group selector hides from all downloads and uploads.
        self.hidden: set[Person] = set()
        self.restores = 0

    @property
    def visible(self) -> list[Person]:
        return [person for person in self.enrolled if person not in self.hidden]

    def restore(self) -> None:
        """Restores the assignments from a backup, which changes every number."""
        self.restores += 1

    def tick(self) -> datetime:
        self.now += timedelta(minutes=5)
        return self.now

    # ---- Submissions ----

    def participant(self, lab: int, person: Person) -> int:
        return (
            1000 * self.restores + 100 * lab + (person.number + 7 * lab) % len(PEOPLE)
        )

    def author(self, person: Person) -> object:
        return self.groups.get(person) if self.groups else person

    def owner(self, attempt: Attempt) -> object:
        return self.left_with.get(attempt, self.author(attempt.person))

    def move(self, person: Person, group: int) -> None:
        """Changes a student's group. The files stay with the former group."""
        for attempts in self.attempts.values():
            self.left_with |= {attempt: self.owner(attempt) for attempt in attempts}
        self.groups[person] = group

    def members(self, person: Person) -> list[Person]:
        return [p for p in self.enrolled if self.author(p) == self.author(person)]

    def group_name(self, person: Person) -> str:
        return f"R&D {self.groups[person]}" if person in self.groups else DEFAULT_GROUP

    def folder_name(self, lab: int, person: Person) -> str:
        if not self.groups:
            return f"{folder_safe(person.name)}_{self.participant(lab, person)}"
        if person not in self.groups:
            return DEFAULT_GROUP
        # The IDs of the groups overlap the participant numbers.
        name = folder_safe(html.escape(self.group_name(person)))
        return f"{name}_{100 + self.groups[person]}"

    def files(self, lab: int, attempt: Attempt) -> dict[str, str]:
        members = (p for p in self.visible if self.author(p) == self.owner(attempt))
        folders = (self.folder_name(lab, person) for person in members)
        return {
            f"{folder}_assignsubmission_file/{attempt.file}": attempt.script
            for folder in folders
        }

    def submission(self, lab: int, person: Person) -> Attempt | None:
        own = (a for a in self.attempts[lab] if self.owner(a) == self.author(person))
        return next(reversed(list(own)), None)

    def remove_submission(self, lab: int, person: Person) -> None:
        author = self.author(person)
        self.attempts[lab] = [a for a in self.attempts[lab] if self.owner(a) != author]

    def reopen(self, lab: int, person: Person) -> None:
        """Starts a new attempt, which has neither files nor a grade record."""
        self.remove_submission(lab, person)
        for key in ((lab, member.number) for member in self.members(person)):
            self.reopened[key] = self.tick()
            self.cells.pop(key, None)
            self.modified.pop(key, None)
            self.saved_empty.discard(key)

    # ---- Grades ----

    def open_grading_page(self, lab: int, person: Person) -> None:
        self.modified.setdefault((lab, person.number), self.tick())

    def set_grade(self, lab: int, person: Person, grade: float) -> None:
        key = lab, person.number
        self.cells[key], self.modified[key] = f"{grade:.2f}", self.tick()
        self.saved_empty.discard(key)
        self.push(key)

    def push(self, key: tuple[int, int]) -> None:
        is_held = self.has_workflow and key not in self.released
        if key in self.cells and not (is_held or key in self.overridden):
            self.gradebook[key] = self.cells[key]

    def release(self, lab: int) -> None:
        for key in ((lab, person.number) for person in self.enrolled):
            self.released.add(key)
            self.push(key)

    def comment(self, lab: int, person: Person) -> None:
        """Saves the grading page without changing the grade."""
        key = lab, person.number
        self.modified[key] = self.tick()
        if key not in self.cells:
            self.saved_empty.add(key)

    def rescale(self, lab: int, maximum: int) -> None:
        """Changes the maximum with "Rescale existing grades", which keeps the dates."""
        factor = Decimal(maximum) / self.maximum_of(lab)
        self.maximums[lab] = maximum
        for grades in (self.cells, self.gradebook):
            for key in (key for key in grades if key[0] == lab):
                exact = Decimal(grades[key]) * factor
                grades[key] = str(exact.quantize(Decimal("0.01"), ROUND_HALF_UP))

    def override(self, lab: int, person: Person, grade: float) -> None:
        self.overridden.add((lab, person.number))
        self.gradebook[lab, person.number] = f"{grade:.2f}"

    def shown(self, time: datetime | None) -> str:
        if time is None:
            return "-"
        return f"{time + self.teacher_offset:%A, %-d %B %Y, %-I:%M %p}"

    def is_resubmitted(self, lab: int, person: Person) -> bool:
        key, attempt = (lab, person.number), self.submission(lab, person)
        is_graded = key in self.cells and key in self.modified and not self.has_workflow
        return bool(is_graded and attempt and attempt.time > self.modified[key])

    def row(self, lab: int, person: Person) -> dict[str, str]:
        key, attempt = (lab, person.number), self.submission(lab, person)
        time = attempt.time if attempt else self.reopened.get(key)
        first = "Reopened" if time else "No submission"
        status = ["Submitted for grading" if attempt else first]
        status += ["2 days late"] * bool(time and time > DUE)
        state = "Released" if key in self.released else "Not marked"
        if self.has_workflow:
            status.append(state)
        elif self.cells.get(key):
            status += ["Graded"] + ["resubmitted"] * self.is_resubmitted(lab, person)
        cells = (
            f"Participant {self.participant(lab, person)}",
            person.name,
            f"{person.login}@uni.example",
            " - ".join(status) + " -  - ",
            self.group_name(person),
            self.cells.get(key, ""),
            f"{self.maximum_of(lab)}.00",
            "No" if key in self.overridden else "Yes",
            self.shown(time),
            self.shown(self.modified.get(key)),
            "",
        )
        return dict(zip(HEADER, cells, strict=True)) | {WORKFLOW: state}

    def table(self, lab: int) -> list[list[str]]:
        header = [title for title in HEADER if self.groups or title != "Group"]
        if self.has_workflow:
            header.insert(header.index("Grade can be changed"), WORKFLOW)
        rows = [self.row(lab, person) for person in self.visible]
        return [header] + [[row[title] for title in header] for row in rows]

    def upload(self, lab: int, path: Path) -> None:
        """Silently skips a row whose grade record has changed since the row's date.
        That date was written in the teacher's zone, but is read in the server's. Also
        skips a 0 for a grade that was saved empty, because the two compare equal."""
        people = {f"Participant {self.participant(lab, p)}": p for p in self.enrolled}
        for row in csv.DictReader(path.read_text("utf-8-sig").splitlines()):
            assert "Feedback comments" not in row
            assert not any(cell.startswith("=") for cell in row.values())
            person, date = people[row["Identifier"]], row["Last modified (grade)"]
            key, exported = (lab, person.number), datetime.min
            if date != "-":
                exported = datetime.strptime(date, "%A, %d %B %Y, %I:%M %p")
            is_stale = self.modified.get(key, exported) > exported + timedelta(
                minutes=1
            )
            is_equal = key in self.saved_empty and not float(row["Grade"])
            is_locked = key in self.overridden or person in self.hidden
            if not (is_stale or is_equal or is_locked):
                assert self.cells.get(key) != f"{float(row['Grade']):.2f}"
                self.set_grade(lab, person, float(row["Grade"]))

    # ---- Reports ----

    def recipients(self, lab: int, path: str) -> list[int]:
        _, number, rest = path.split("_", 2)
        assert rest == "assignsubmission_file/feedback.html"
        ending = f"_{number}"
        current = (p for p in self.visible if self.folder_name(lab, p).endswith(ending))
        return [person.number for person in current]

    def upload_feedback(self, lab: int, path: Path) -> None:
        """Delivers a group's folder to its current members. Saves a grade record for
        each recipient, even if there is no grade yet."""
        with zipfile.ZipFile(path) as archive:
            for name in archive.namelist():
                for number in self.recipients(lab, name):
                    self.modified[lab, number] = self.tick()
                    self.reports[lab, number] = archive.read(name).decode()


class OldMoodle(Moodle):
    """Before version 4.1, a group assignment has a folder for each member."""

    def folder_name(self, lab: int, person: Person) -> str:
        name = folder_safe(f"{self.group_name(person)}-{person.name}")
        return f"{name}_{self.participant(lab, person)}"
