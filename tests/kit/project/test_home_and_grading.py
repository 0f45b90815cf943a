"""Tests that `make` and the grader choose the same files, apply the same limits and
print the same messages, and that following the advice in a message fixes the build."""

import os
import re
import shutil
import subprocess
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path

import pytest

from grader.common.submission import Submission
from grader.intake.find_submissions import find_submissions
from grader.intake.read_submission import read_submission
from grader.platforms.registry import PLATFORMS
from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.builds import KIT, build_host

RING = (ROOT / "starter/ring.c").read_text("utf-8")
CALLS = "int helper(void);\n" + RING.replace("return DYN_ETODO;", "return helper();", 1)
HELPER = "int helper(void) { return 1; }\n"


@dataclass(frozen=True)
class Outcome:
    files: list[str]  # the files that were linked, or none if the build failed
    messages: str


def make(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        ["make", "-s", "--no-print-directory", "JOBS=1", *arguments],
        cwd=ROOT,
        env={**os.environ, "MAKEFLAGS": ""},
        capture_output=True,
        text=True,
    )


def outcome(built: subprocess.CompletedProcess[str], out: Path) -> Outcome:
    paths = [] if built.returncode else (out / "sources").read_text().split()
    messages = re.sub(r"(?m)^make.*\n", "", built.stderr)
    return Outcome([Path(path).name for path in paths], messages)


class Student:
    def __init__(self, root: Path) -> None:
        self.root, self.folder = root, root / "class/starter"
        self.hosts = Path("build/hosts", str(self.folder).replace("/", "_"))

    def write(self, files: Mapping[str, str]) -> None:
        for name, text in files.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(text, "utf-8")

    def home(self) -> Outcome:
        built = make(f"SRC={self.folder}", f"{self.hosts}/lab1/host")
        return outcome(built, ROOT / self.hosts / "lab1")

    def submit(self, lab: str = "lab1") -> Submission:
        (source,) = find_submissions(self.folder.parent, PLATFORMS).sources
        return read_submission(source, lab_of(lab))

    def grading(self) -> Outcome:
        """Builds the files that the grader selects, in a folder of their own."""
        submission = self.submit()
        if submission.refusal is not None:
            return Outcome([], submission.refusal + "\n")
        source, out = self.root / "sandbox/src", self.root / "sandbox/out"
        shutil.rmtree(source.parent, ignore_errors=True)
        source.mkdir(parents=True)
        for name, data in submission.files.items():
            (source / name).write_bytes(data)
        return outcome(build_host("lab1", ["ring.c"], out, cwd=source), out)

    def both(self) -> Outcome:
        home = self.home()
        assert home == self.grading()
        return home


@pytest.fixture
def student(tmp_path: Path) -> Iterator[Student]:
    each = Student(tmp_path)
    yield each
    shutil.rmtree(ROOT / each.hosts, ignore_errors=True)


def test_the_advice_for_a_misnamed_helper_is_the_same(student: Student) -> None:
    student.write({"ring.c": CALLS, "util.c": HELPER, "try.c": "int main(void) {}\n"})
    assert "rename util.c to ring_util.c" in student.both().messages
    assert "try.c" not in student.submit().files


def test_any_relative_path_to_a_graded_header_works(student: Student) -> None:
    paths = ["../starter/ring_own.h", "./ring_own.h", "starter/ring_own.h", "ring.h"]
    paths += ["../labs/include/dynamo/ring.h", "dynamo/../dynamo/ring.h", "hash.h"]
    includes = "".join(f'#include "{path}"\n' for path in paths) + "#include <prng.h>\n"
    student.write(
        {
            "ring.c": includes + RING + "extern own_type use;\n",
            "ring_own.h": "#pragma once\ntypedef struct { int a; } own_type;\n",
            "hash.h": (KIT / "include/dynamo/hash.h").read_text("utf-8"),
        }
    )
    assert student.both() == Outcome(["ring.c"], "")


@pytest.mark.parametrize(
    "name", ["helper.h", "my table.inc", "util.c", "lib/ring_own.h", "../common.h"]
)
def test_the_advice_for_an_ungraded_header_works(student: Student, name: str) -> None:
    def ring(header: str) -> dict[str, str]:
        return {"ring_top.h": f'\n#include "{header}"\n'}

    student.write({"ring.c": '#include "ring_top.h"\n' + CALLS, **ring(name)})
    student.write({name: HELPER})
    at_home = student.home()
    (student.folder / name).unlink()
    assert at_home == student.grading()
    assert at_home.messages.startswith(f"ring_top.h:2: {name} would be missing")
    (better,) = re.findall(r"copy it to (\S+) and include", at_home.messages)
    student.write({better: HELPER, **ring(better)})
    assert student.both() == Outcome(["ring.c"], "")


@pytest.mark.parametrize("name", ["ring_own.h", "ring.h"])
def test_the_advice_for_an_absolute_path_works(student: Student, name: str) -> None:
    path = student.folder / name
    student.write({"ring.c": f'#include "{path}"\n{RING}', name: "struct own;\n"})
    refused = student.both()
    assert not refused.files
    (better,) = re.findall(r'write (#include "\S+")', refused.messages)
    student.write({"ring.c": f"{better}\n{RING}"})
    assert student.both() == Outcome(["ring.c"], "")


def test_backups_are_not_compiled_and_never_win(student: Student) -> None:
    names = ["ring_walk.bak.c", "ring_walk-1.c", "ring_old_walk.c", "ring_walk.2.c"]
    student.write({"ring.c": CALLS, "ring_walk.c": HELPER})
    student.write(dict.fromkeys(names, HELPER.replace("1", "2")))
    student.write({f"ring_v{i}.c": f"{CALLS}{HELPER}int v{i};" for i in range(5)})
    assert student.both() == Outcome(["ring.c", "ring_walk.c"], "")
    compiled = (ROOT / student.hosts / "lab1/compiled").glob("*.o")
    assert sorted(path.name for path in compiled) == ["ring.o", "ring_walk.o"]


def test_a_file_with_the_name_of_a_backup_is_used_if_needed(student: Student) -> None:
    student.write({"ring.c": CALLS, "ring_copy.c": HELPER})
    assert student.both() == Outcome(["ring.c", "ring_copy.c"], "")
    # A backup must not hide the errors in the file that the student is editing.
    student.write({"ring_walk.c": HELPER.replace(";", "")})
    for built in (student.home(), student.grading()):
        assert built.files == ["ring.c", "ring_copy.c"]
        assert re.search(r"ring_walk\.c:1:\d+: error: ", built.messages)
        assert "ring_walk.c does not build, and ring_copy.c was used" in built.messages
    student.write({"ring_walk.c": HELPER})
    assert student.both() == Outcome(["ring.c", "ring_walk.c"], "")


def test_the_size_limit_is_the_same(student: Student) -> None:
    limit = lab_of("lab1").limits.source_kb * 1024
    student.write({"ring.c": CALLS.ljust(limit + 1), "ring_walk.c": HELPER})
    assert student.both().messages.startswith("'ring.c' is larger than 256 KB. ")
    student.write({"ring.c": CALLS.ljust(limit)})
    assert student.both() == Outcome(["ring.c", "ring_walk.c"], "")
    student.write({"ring_walk.c": HELPER.ljust(limit + 1)})
    (remark,) = student.submit().remarks
    assert student.home() == Outcome([], f"{remark}\n{student.grading().messages}")


def test_the_limit_on_the_number_of_files_is_the_same(student: Student) -> None:
    limit = lab_of("lab1").limits.split_files
    student.write({"ring.c": RING, **{f"ring_{i}.h": "" for i in range(limit)}})
    assert student.both() == Outcome(["ring.c"], "")
    student.write({"ring_last.c": ""})
    assert student.both().messages.startswith(f"More than {limit} files have names")


# This coordinator is complete for lab 3, and does not use the library.
WITHOUT_STUBS = (
    ROOT / "tests/solutions/alternatives/lab3-lists/coordinator.c"
).read_text()
RULES = "const struct version_rules *coordinator_rules(const struct node *n)"
SURROUND = (
    "void coordinator_surround(struct node *n, const struct surroundings *around)"
)
LAB3 = f"""{WITHOUT_STUBS}
{SURROUND} {{ (void)n; (void)around; }}
{RULES} {{ (void)n; return NULL; }}
"""
TABLE = "const struct coordinator_protocol coordinator_protocol = {f};\n"
COORDINATORS = {
    "stubs": (True, {"coordinator.c": LAB3}),
    "no stubs": (True, {"coordinator.c": WITHOUT_STUBS}),
    "edited stubs": (
        True,
        {
            "coordinator.c": f"{WITHOUT_STUBS}{RULES} {{ // it's later\r\n"
            f"return /* n->rules */ 0; }}\n/* {RULES} {{ return n->rules; }} */\n"
        },
    ),
    "started": (
        False,
        {"coordinator.c": LAB3.replace("(void)around;", "n->around = *around;")},
    ),
    "split": (
        False,
        {
            "coordinator.c": WITHOUT_STUBS,
            "coordinator_more.c": f'char *a = "/*";\n{RULES} {{ return n->rules; }}',
        },
    ),
    "library": (False, {"coordinator.c": "f() { pending_send (); }\n" + TABLE}),
    "library stubs": (True, {"coordinator.c": "/* pending_send() */\n" + TABLE}),
    "open comments": (True, {"coordinator.c": LAB3 + "/* " * 50_000}),
    "open strings": (True, {"coordinator.c": LAB3 + '"' + '\\"' * 70_000}),
    "disabled include": (
        False,
        {
            "coordinator.c": '/*\n#include "coordinator_old.h"\n*/'
            + whole("coordinator.c")
        },
    ),
    "extended": (False, {"coordinator.c": whole("coordinator.c")}),
}


@pytest.mark.parametrize("kind", COORDINATORS)
def test_an_unextended_coordinator_is_replaced(student: Student, kind: str) -> None:
    replaced, files = COORDINATORS[kind]
    student.write(files)
    for name in lab_of("lab4").files:
        shutil.copy(ROOT / "starter" / name, student.folder)
    submission = student.submit("lab4")
    assert ("coordinator.c" in submission.earlier) != replaced
    reason = "has not been extended"
    assert (reason in submission.reference.get("coordinator.c", "")) == replaced
    remark = make(f"SRC={student.folder}", f"{student.hosts}/lab4/sums").stdout
    assert (reason in remark) == replaced
    sums = (ROOT / student.hosts / "lab4/sums").read_text()
    assert (f"{student.folder}/coordinator.c" in sums) != replaced
    assert (" solution/coordinator.c" in sums) == replaced
