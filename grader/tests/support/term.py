"""Mock course platforms for a class of forty. Each mock writes downloads and gradebook
exports, and accepts imports and feedback by the rules of the real platform. The mocks
share no code with the grader. Moodle's are in moodle_site.py."""

import csv
import re
import zipfile
from dataclasses import dataclass
from datetime import datetime
from pathlib import Path

from grader.tests.support.classes import NAMES, canvas_name

MAXIMUM = 20  # the points of each column
LABS = (1, 2)
DUE = datetime(2026, 9, 30, 23, 59)
PAIR = (4, 5)


@dataclass(frozen=True)
class Person:
    number: int
    last: str
    first: str

    @property
    def login(self) -> str:
        return f"u{self.number:02}"

    @property
    def name(self) -> str:
        return f"{self.first} {self.last}"


PEOPLE = [Person(i, *name.replace("_", " ").split(":")) for i, name in enumerate(NAMES)]
PEOPLE[6] = Person(6, PEOPLE[7].last, PEOPLE[7].first)  # the namesake of number 7


@dataclass(frozen=True)
class Attempt:
    person: Person
    serial: int
    time: datetime
    file: str
    script: str


class Platform:
    """The behavior that the platforms have in common."""

    title = ""
    keeps_attempts = False  # whether a download has every attempt, or only the latest
    knows_groups = False
    required: tuple[str, ...] = ()  # the columns that an import must have

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.enrolled = list(PEOPLE)
        self.attempts: dict[int, list[Attempt]] = {lab: [] for lab in LABS}
        self.cells: dict[tuple[int, int], str] = {}  # by lab and student
        self.maximum = MAXIMUM
        self.names = [f"Lab {number}" for number in LABS]  # the titles of the columns
        self.maximums: dict[int, int] = {}  # by lab, if they differ from `maximum`
        self.published = list(LABS)  # the columns that an export has

    def download(self, lab: int) -> Path:
        attempts = self.attempts[lab]
        if not self.keeps_attempts:
            attempts = list({self.owner(a): a for a in attempts}.values())
        path = self.folder / "submissions.zip"  # every download replaces the last one
        with zipfile.ZipFile(path, "w") as archive:
            for attempt in attempts:
                for name, text in self.files(lab, attempt).items():
                    member = zipfile.ZipInfo(name, attempt.time.timetuple()[:6])
                    archive.writestr(member, text)
        return path

    def author(self, person: Person) -> object:
        """Returns the student or group whose submission an upload replaces."""
        return person

    def owner(self, attempt: Attempt) -> object:
        return self.author(attempt.person)

    def export(self, lab: int) -> Path:
        path = self.folder / "export.csv"
        with open(path, "w", encoding="utf-8-sig", newline="") as file:
            csv.writer(file).writerows(self.table(lab))
        return path

    def upload(self, lab: int, path: Path) -> None:
        """Leaves absent rows and columns alone. An unknown column is an error. So are
        an unchanged cell and an empty one, which would undo a TA's latest edit."""
        with open(path, encoding="utf-8-sig", newline="") as file:
            header, *rows = csv.reader(file)
        known, *exported = self.table(lab)
        labs = {self.column_title(each): each for each in LABS}
        assert set(self.required) <= set(header) <= {*known, *labs}
        people = [None] * (len(exported) - len(self.enrolled)) + self.enrolled
        identifying = [title for title in header if title not in labs]
        by_cells = {
            tuple(old[known.index(title)] for title in identifying): person
            for person, old in zip(people, exported)
        }
        grades: dict[tuple[int, int], str] = {}
        for row in rows:
            assert not any(cell.startswith("=") for cell in row)
            cells = dict(zip(header, row, strict=True))
            person = by_cells[tuple(cells[t].removeprefix("'") for t in identifying)]
            if person is None:  # the row of points
                continue
            for title in cells.keys() & labs.keys():
                cell = "EX" if cells[title] == "EX" else f"{float(cells[title]):.2f}"
                assert cell != self.cells.get((labs[title], person.number))
                grades |= {(labs[title], n): cell for n in self.graded_with(person)}
        self.cells |= grades

    def graded_with(self, person: Person) -> list[int]:
        """Returns the students who get a grade that is imported for `person`."""
        return [person.number]

    def maximum_of(self, lab: int) -> int:
        return self.maximums.get(lab, self.maximum)

    def titles(self) -> list[str]:
        return [self.column_title(lab) for lab in self.published]

    def exported_grades(self, person: Person) -> list[str]:
        return [self.grades(person)[lab - 1] for lab in self.published]

    def grades(self, person: Person) -> list[str]:
        return [self.cells.get((lab, person.number), "") for lab in LABS]

    def files(self, lab: int, attempt: Attempt) -> dict[str, str]:
        raise NotImplementedError

    def table(self, lab: int) -> list[list[str]]:
        raise NotImplementedError

    def column_title(self, lab: int) -> str:
        raise NotImplementedError

    def recipients(self, lab: int, path: str) -> list[int]:
        """Returns the students who receive a file in a zip file of feedback."""
        raise NotImplementedError


class Canvas(Platform):
    title = "Canvas"
    required = "Student", "ID", "SIS User ID", "SIS Login ID", "Section"
    grades_individually = False

    def files(self, lab: int, attempt: Attempt) -> dict[str, str]:
        person = attempt.person
        name = canvas_name(person.last + person.first)
        name = "pair1" if person.number in PAIR else name
        late = "_LATE" if attempt.time > DUE else ""
        ids = f"{8800 + person.number}_{556000 + attempt.serial}"
        return {f"{name}{late}_{ids}_{attempt.file}": attempt.script}

    def table(self, lab: int) -> list[list[str]]:
        points = [f"{self.maximum_of(each)}.00" for each in self.published]
        return [
            [*self.required, *self.titles()],
            ["    Points Possible", "", "", "", "", *points],
        ] + [
            [f"{p.last}, {p.first}", str(8800 + p.number), "", p.login, "A"]
            + self.exported_grades(p)
            for p in self.enrolled
        ]

    def graded_with(self, person: Person) -> list[int]:
        is_shared = person.number in PAIR and not self.grades_individually
        return list(PAIR) if is_shared else [person.number]

    def column_title(self, lab: int) -> str:
        return f"{self.names[lab - 1]} (77{lab})"

    def recipients(self, lab: int, path: str) -> list[int]:
        user, file = [int(part) for part in path.split("_") if part.isdigit()][:2]
        own = [each for each in self.attempts[lab] if 8800 + each.person.number == user]
        assert 556000 + own[-1].serial == file
        return list(PAIR) if user - 8800 in PAIR else [user - 8800]


class Brightspace(Platform):
    title = "Brightspace"
    required = "Username", "End-of-Line Indicator"
    keeps_attempts = True

    def files(self, lab: int, attempt: Attempt) -> dict[str, str]:
        person, time = attempt.person, attempt.time.strftime("%b %-d, %Y %-I%M %p")
        folder = f"{52100 + person.number}-6100{lab} - {person.name} - {time}"
        return {f"{folder}/{attempt.file}": attempt.script}

    def table(self, lab: int) -> list[list[str]]:
        header = ["OrgDefinedId", "Username", "Last Name", "First Name", *self.titles()]
        return [[*header, "End-of-Line Indicator"]] + [
            [
                f"#0073{p.number:03}",
                f"#{p.login}",
                p.last,
                p.first,
                *self.exported_grades(p),
                "#",
            ]
            for p in self.enrolled
        ]

    def column_title(self, lab: int) -> str:
        points = self.maximum_of(lab)
        return f"{self.names[lab - 1]} Points Grade <Numeric MaxPoints:{points}>"

    def recipients(self, lab: int, path: str) -> list[int]:
        folder = re.sub("/.*", "/", path)
        return [
            each.person.number
            for each in self.attempts[lab]
            if min(self.files(lab, each)).startswith(folder)
        ]


class Blackboard(Platform):
    title = "Blackboard"
    required = ("Username",)
    keeps_attempts = True

    def files(self, lab: int, attempt: Attempt) -> dict[str, str]:
        person = attempt.person
        stem = f"Lab_{lab}_{person.login}_attempt_{attempt.time:%Y-%m-%d-%H-%M-%S}"
        return {
            f"{stem}.txt": f"Name: {person.name} ({person.login})\n",
            f"{stem}_{attempt.file}": attempt.script,
        }

    def table(self, lab: int) -> list[list[str]]:
        header = "Last Name,First Name,Username,Student ID,Last Access,Availability"
        return [header.split(",") + self.titles()] + [
            [p.last, p.first, p.login, "", "", "Yes", *self.exported_grades(p)]
            for p in self.enrolled
        ]

    def column_title(self, lab: int) -> str:
        points = self.maximum_of(lab)
        return f"{self.names[lab - 1]} [Total Pts: {points} Score] |5501{lab}"
