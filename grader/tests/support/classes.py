"""A fictional class of forty students, in the export formats of Canvas, Moodle and
Gradescope.

Each student submits one of SOLUTIONS, packaged in one of the ways in PACKAGINGS. The
IDs, names and files are invented, but the formats match those of the real platforms.
"""

import csv
import io
import json
import unicodedata
from collections.abc import Callable
from dataclasses import dataclass, replace
from pathlib import Path

from grader.tests.support.packing import packed, zip_of
from labs.course.lab import ROOT
from labs.course.merged_source import whole
from labs.course.mutant_edits import apply_edits
from labs.course.mutants import load_mutant

# A student's upload, as (file name, contents) pairs in upload order.
Upload = list[tuple[str, bytes]]
COLUMN = "Lab 1: The ring (771001)"


# ---- Submissions ----


def reference() -> str:
    return whole("ring.c")


def mutant(name: str) -> str:
    """Returns the reference solution with a mutant's edits applied."""
    bug = load_mutant("lab1", name)
    return apply_edits(bug.origin, bug.edits, bug.lab)["ring.c"]


def with_helper(name: str) -> str:
    """Returns the reference solution plus a non-static function with the given name."""
    return (
        reference()
        + f"""
int {name}(int fd, const void *data, int size);
int {name}(int fd, const void *data, int size) {{
    return data ? fd + size : -1;
}}
"""
    )


SOLUTIONS: dict[str, Callable[[], str]] = {
    "right": reference,
    "helper write": lambda: with_helper("write"),
    "helper open": lambda: with_helper("open"),
    "mistake": lambda: mutant("strategy2-from-start"),
    "starter": lambda: (ROOT / "starter/ring.c").read_text("utf-8"),
    "no build": lambda: reference().replace("int ring_join(", "int ring_join((", 1),
    "assembler": lambda: reference() + '\n__asm__(".data");\n',
    "unwatched": lambda: reference().replace(
        "int ring_join(", '__attribute__((no_sanitize("address"))) int ring_join(', 1
    ),
}


def package(text: bytes) -> dict[str, bytes]:
    """Returns the files of a student's entire project folder."""
    return {
        "dynamo-lab1/README.md": b"# Lab 1\n",
        "dynamo-lab1/starter/ring.c": text,
        "dynamo-lab1/.git/HEAD": b"ref: refs/heads/main\n",
        "__MACOSX/dynamo-lab1/starter/._ring.c": b"\0\5\26\7",
    }


OLD = b"/* an older copy */\nint ring_join(void) { return 1; }\n"
PACKAGINGS: dict[str, Callable[[bytes], Upload]] = {
    "plain": lambda text: [("ring.c", text)],
    "browser's copy": lambda text: [("ring (1).c", text)],
    "capital": lambda text: [("Ring.c", text)],
    "hidden ending": lambda text: [("ring.c.txt", text)],
    "own name": lambda text: [("ring_final.c", text)],
    "windows": lambda text: [("ring.c", text.replace(b"\n", b"\r\n"))],
    "notepad": lambda text: [("ring.c", text.decode("utf-8").encode("utf-16"))],
    "marked": lambda text: [("ring.c", b"\xef\xbb\xbf" + text)],
    "zip": lambda text: [("lab1.zip", zip_of({"ring.c": text}))],
    "package": lambda text: [("dynamo-lab1.zip", zip_of(package(text)))],
    "tar.gz": lambda text: [("lab1.tar.gz", packed({"ring.c": text}, "pax", "gzip"))],
    "tar.xz": lambda text: [("lab1.tar.xz", packed(package(text), "pax", "xz"))],
    "7z": lambda text: [("lab1.7z", packed({"lab1/ring.c": text}, "7zip"))],
    "nested": lambda text: [
        ("all.zip", zip_of({"lab1.tgz": packed({"ring.c": text}, "pax", "gzip")}))
    ],
    "beside notes": lambda text: [
        ("notes.txt", b"I did it by myself.\n"),
        ("lab1.zip", zip_of({"ring.c": text})),
    ],
    "beside the starter": lambda text: [
        ("ring.c", (ROOT / "starter/ring.c").read_bytes() + b"\r\n"),
        ("ring (1).c", text),
    ],
}
# These uploads cannot be graded, regardless of the solution.
UNREADABLE: dict[str, Callable[[bytes], Upload]] = {
    "essay": lambda _: [("essay.pdf", b"%PDF-1.4\n%\xe2\xe3\xcf\xd3\n")],
    "damaged": lambda text: [("lab1.zip", zip_of({"ring.c": text})[:900])],
    "two answers": lambda text: [("ring (1).c", text), ("ring (2).c", OLD)],
}


# ---- Students ----


@dataclass(frozen=True)
class FakeStudent:
    number: int  # 0 .. 39
    last: str
    first: str
    solution: str = "right"
    packaging: str = "plain"
    late: bool = False

    @property
    def sortable(self) -> str:
        return f"{self.last}, {self.first}"

    @property
    def canvas(self) -> int:
        return 8801 + self.number

    @property
    def university(self) -> int:
        return 10_001 + 7 * self.number

    @property
    def login(self) -> str:
        return f"u{self.number:02}{canvas_name(self.last)[:6]}"

    @property
    def upload(self) -> Upload:
        text = SOLUTIONS[self.solution]().encode("utf-8")
        return (PACKAGINGS.get(self.packaging) or UNREADABLE[self.packaging])(text)

    @property
    def unreadable(self) -> bool:
        return self.packaging in UNREADABLE


def canvas_name(name: str) -> str:
    """Reduces a name to the form that Canvas uses in file names."""
    letters = unicodedata.normalize("NFKD", name).encode("ascii", "ignore").decode()
    return "".join(c for c in letters.lower() if c.isalnum())


# The last two names differ only in spacing and capitalization.
NAMES = """Berg:Anna O'Brien:Seán Núñez_García:José Okafor:Ben Scott:Dana Wang:Li
    Wang:Lina Ångström:Åsa Šimić:Ana Žukauskas:Jonas Müller:Jörg Lee:Ann Leeann:Bo
    Smith-Jones:Amy van_der_Berg:Tim =SUM(1):Eve García:María Nguyễn:An Kim:Min-ji
    Abdullah:Omar Ivanova:Olga Sato:Yui Rossi:Gina Costa:Rui Silva:Ana Novák:Petr
    Kowalska:Ewa Dubois:Luc Jensen:Ida Virtanen:Eino Popescu:Ion Horváth:Réka
    Papadopoulos:Nikos Cohen:Noa Haddad:Sami Mbeki:Thandi Chen:Wei Patel:Asha
    De_Vries:Jan Devries:Jan""".split()
OTHERS = ("mistake", "starter", "no build", "assembler", "unwatched")
HELPERS = ("helper write", "helper open")


def forty_students() -> list[FakeStudent]:
    """Returns the forty students, each with an initial submission."""
    students = []
    packagings = [*PACKAGINGS, *UNREADABLE]
    for number, name in enumerate(NAMES):
        last, first = name.replace("_", " ").split(":")
        solution = "right"
        if number >= 2 * len(packagings) - len(UNREADABLE):
            solution = OTHERS[number % len(OTHERS)]
        elif number >= len(packagings):
            solution = (*OTHERS, *HELPERS, "right")[number % 8]
        students.append(
            FakeStudent(
                number, last, first, solution, packagings[number % len(packagings)]
            )
        )
    # Give the two similarly named students different scores, so that a mix-up shows.
    students[38] = replace(students[38], solution="right", packaging="plain")
    students[39] = replace(students[39], solution="mistake", packaging="plain")
    return students


# ---- Export formats ----


def write_canvas(folder: Path, students: list[FakeStudent]) -> Path:
    """Writes Canvas's "Download Submissions", unpacked into a single folder."""
    folder.mkdir(parents=True)
    for student in students:
        upload = 556_001 + 10 * student.number + 1000 * student.late
        for name, data in student.upload:
            flat = canvas_name(student.last + student.first)
            late = "LATE_" if student.late else ""
            (folder / f"{flat}_{late}{student.canvas}_{upload}_{name}").write_bytes(
                data
            )
            upload += 1
    return folder


def write_moodle(folder: Path, students: list[FakeStudent]) -> Path:
    """Writes Moodle's "Download all submissions", with separate folders for files and
    for online text."""
    for student in students:
        person = f"{student.first} {student.last}_{41_201 + student.number}"
        place = folder / f"{person}_assignsubmission_file_"
        place.mkdir(parents=True)
        for name, data in student.upload:
            (place / name).write_bytes(data)
        typed = folder / f"{person}_assignsubmission_onlinetext_"
        typed.mkdir()
        (typed / "onlinetext.html").write_text("<p>Here it is.</p>")
    return folder


def write_gradescope(folder: Path, students: list[FakeStudent]) -> Path:
    """Writes Gradescope's "Export Submissions", unpacked."""
    export = folder / "assignment_7_export"
    export.mkdir(parents=True)
    table = ""
    for student in students:
        key = f"submission_{90_001 + student.number}"
        (export / key).mkdir()
        for name, data in student.upload:
            (export / key / name).write_bytes(data)
        name = json.dumps(f"{student.first} {student.last}", ensure_ascii=False)
        table += f"{key}:\n  :submitters:\n  - :name: {name}\n"
        table += f"    :sid: '{student.university}'\n"
        table += f"    :email: {student.login}@uni.example\n"
    (export / "submission_metadata.yml").write_text(f"---\n{table}", "utf-8")
    return folder


EXPORT_WRITERS = {
    "canvas": write_canvas,
    "moodle": write_moodle,
    "gradescope": write_gradescope,
}


def write_roster(
    path: Path, students: list[FakeStudent], cells: dict[int, str]
) -> Path:
    """Writes a gradebook in Canvas's export format."""
    head = ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", COLUMN]
    total = "Final Score"
    with path.open("w", encoding="utf-8-sig", newline="") as file:
        writer = csv.writer(file, lineterminator="\r\n")
        writer.writerow([*head, "Homework 0 (771000)", total])
        writer.writerow(["", "", "", "", "", "Manual Posting", "", ""])
        possible = ["    Points Possible", "", "", "", "", "100.00", "10.00"]
        writer.writerow([*possible, "(read only)"])
        for student in students:
            ids = [student.sortable, student.canvas, student.university, student.login]
            cell = cells.get(student.number, "")
            writer.writerow([*ids, "CS 451-001", cell, "9.00", "90.0"])
        writer.writerow(["Student, Test", 9999, "", "3b1c0e5f7a8d", "", "", "", ""])
    return path


def read_cells(text: str, students: list[FakeStudent]) -> dict[int, str]:
    """Returns the lab's cell for each student who has a row, found by Canvas ID."""
    rows = list(csv.DictReader(io.StringIO(text.removeprefix("\ufeff"), newline="")))
    by_id = {row["ID"]: row for row in rows if row["ID"]}
    listed = (student for student in students if str(student.canvas) in by_id)
    return {student.number: by_id[str(student.canvas)][COLUMN] for student in listed}
