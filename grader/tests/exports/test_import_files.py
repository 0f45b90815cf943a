"""Tests that an import file changes only what it should: which rows and files collect
writes, which exports it refuses, and which scores it holds back."""

import errno
import itertools
import json
import os
import shutil
import time

import pytest

from grader.cli.parser import main
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.support.imports import after_import
from grader.tests.support.moodle_site import FILES
from grader.tests.support.stored_class import NAMES, canvas, moodle, worksheet
from tests.support import write_files

UPLOADS = [f"{n.replace(' ', '').lower()}_{i}_90{i}_ring.c" for i, n in NAMES.items()]
OLDER = "is older than the export"

# ---- Rows and files ----


def two_labs(class_, second):
    class_.store(*UPLOADS)
    class_.store(*second, lab="lab2")


def import_files(class_):
    return sorted(
        str(p.relative_to(class_.out)) for p in class_.out.rglob("import.csv")
    )


def test_labs_with_the_same_changed_rows_share_a_file(class_):
    two_labs(class_, UPLOADS)
    assert "8 grades for 4 students" in class_.run("collect", canvas(), lab="")
    rows = after_import(canvas(), class_.out / "import.csv")
    assert [row[-2:] for row in rows[2:]] == [["70", "70"]] * 4
    class_.run("collect", canvas(cell="70"), lab="")
    assert list(class_.imported("")[0]) == ["Student", "ID", "Section", "Lab 2 (72)"]


def test_other_labs_get_one_file_each_and_no_old_file_remains(class_):
    two_labs(class_, UPLOADS[:1])
    class_.run("collect", canvas([1]), lab="")
    output = class_.run("collect", canvas(), lab="")
    assert import_files(class_) == ["lab1/import.csv", "lab2/import.csv"]
    files = [class_.out / name for name in import_files(class_)]
    assert all(f"import {file} under Grades" in output for file in files)
    cells = [row[-2:] for row in after_import(canvas(), *files)[2:]]
    assert cells == [["70", "70"]] + [["70", ""]] * 3
    class_.run("collect", canvas(cell="70"), lab="")
    assert import_files(class_) == ["import.csv"]


def test_a_chosen_name_gets_each_labs_id(class_):
    two_labs(class_, UPLOADS[:1])
    target = class_.course.root / "new.csv"
    target.write_text("from an earlier run")
    class_.run(f"collect --to={target}", canvas(), lab="")
    names = sorted(path.name for path in target.parent.glob("new*"))
    assert names == ["new-lab1.csv", "new-lab2.csv"]
    assert "one with --lab" in class_.run("collect --to=-", canvas(), lab="", status=2)


def test_moodles_gradebook_export_gets_only_the_changed_rows_too(class_):
    class_.store("marden/ring.c")
    export = FILES / "gradebook-export.csv"
    class_.run("collect", export.read_text())
    (row,) = class_.imported()
    assert all(row.values()) and not any("Course total" in title for title in row)


# ---- Superseded exports ----


class Exports:
    def __init__(self, class_):
        self.class_ = class_

    def save(self, name, text, age_s=0):
        path = self.class_.course.root / name
        path.write_text(text)
        os.utime(path, (time.time() - age_s,) * 2)
        return path

    def use(self, path, command="collect", lab="lab1", status=0):
        return self.class_.run(f"{command} --roster={path}", lab=lab, status=status)

    def is_refused(self, path, lab="lab1"):
        before = self.class_.files()
        return (
            OLDER in self.use(path, lab=lab, status=2) and self.class_.files() == before
        )


@pytest.fixture
def exports(class_):
    two_labs(class_, UPLOADS)
    return Exports(class_)


@pytest.mark.parametrize("age_s", [0, 60, -3600])
def test_an_export_cannot_be_reused_after_a_later_one(exports, age_s):
    old = exports.save("old.csv", canvas(), age_s)
    exports.use(old)
    new = exports.save("new.csv", canvas(cell="50"))
    for _ in range(2):
        assert "kept 50" in exports.use(new)
        assert exports.is_refused(old)


@pytest.mark.parametrize("command, lab", [("report", "lab1"), ("collect", "lab2")])
def test_any_later_export_of_the_lab_counts(exports, command, lab):
    unused = exports.save("old.csv", canvas(), 60)
    exports.use(exports.save("new.csv", canvas(cell="50")), command, lab)
    assert exports.is_refused(unused)
    exports.use(unused, "report")  # this exports nothing, and supersedes nothing
    exports.use(unused.with_name("new.csv"))


def test_a_new_file_may_equal_an_old_one(exports):
    old = exports.save("old.csv", canvas(), 60)
    exports.use(old)
    exports.use(exports.save("new.csv", canvas(cell="50"), 30))
    exports.use(exports.save("newest.csv", canvas()))
    exports.use(old)
    assert exports.is_refused(old.with_name("new.csv"))


def test_an_export_supersedes_only_its_own_students_and_columns(exports):
    other_section = exports.save("b.csv", canvas([3, 4]), 60)
    exports.use(exports.save("a.csv", canvas([1, 2])))
    exports.use(other_section, "collect --same-class")
    only_lab1 = exports.save("one.csv", canvas().replace("Lab 2 (72)", "Quiz"), 0)
    only_lab2 = exports.save("two.csv", canvas().replace("Lab 1 (71)", "Essay"), 30)
    exports.use(only_lab1, "collect --same-class")
    exports.use(only_lab2, "collect --same-class", "lab2")


def test_a_moodle_worksheet_supersedes_only_its_own_lab(class_):
    class_.store(*moodle("Ada Okoro_1"))
    class_.store(*moodle("Ada Okoro_11"), lab="lab2")
    exports = Exports(class_)
    old = exports.save("old.csv", worksheet(), 60)
    exports.use(exports.save("lab2.csv", worksheet(10)), lab="lab2")
    assert "cannot show that import" not in exports.use(old)
    output = exports.use(old)
    assert "cannot show that import" in output and "lacks" not in output
    exports.use(exports.save("new.csv", worksheet(grade="20")))
    assert exports.is_refused(old)


# ---- Scores that the time limit cut short ----


def submit(class_, files):
    download = write_files(class_.course.submissions, files)
    flags = [*class_.course.flags()[:3], "--lab=lab1", f"--out={class_.out}/lab1"]
    assert main(["grade", str(download), *flags], FakeBackend()) == 0
    class_.capsys.readouterr()


@pytest.fixture
def slow(class_):
    """Grades Ada, whose tests run out of time, and Bo."""
    submit(class_, {UPLOADS[0]: b"Ring.Finds time", UPLOADS[1]: b"Ring.Finds fail"})
    return class_


def test_a_score_that_was_cut_short_is_held_back_until_confirmed(slow):
    def gradebook():
        slow.run("collect")
        rows = (slow.out / "lab1/gradebook.csv").read_text().splitlines()[2:]
        return [row.split(",")[5] for row in rows]

    output = slow.run("collect", canvas())
    assert "1 ran out of time: Ada Okoro (score 60)" in output
    assert [row["ID"] for row in slow.imported()[1:]] == ["2"]
    assert slow.reports().keys() == {2} and gradebook() == ["", "60"]
    assert "did not run out" in slow.run("collect --confirm-score=2", status=2)
    for command in ("collect --confirm-score=1", "collect"):
        assert "ran out of time" not in slow.run(command, canvas())
        assert [row["ID"] for row in slow.imported()[1:]] == ["1", "2"]
        assert slow.reports().keys() == {1, 2} and gradebook() == ["60", "60"]
    submit(slow, {UPLOADS[0].replace("901", "911"): b"Ring.Finds time\nint again;"})
    assert "1 ran out of time" in slow.run("collect", canvas())


def test_a_typed_score_is_not_held_back(slow):
    slow.adjust('["Ada Okoro"]\nscore = 65')
    assert "ran out of time" not in slow.run("collect", canvas())


# ---- Interruptions ----


@pytest.mark.parametrize("error", [KeyboardInterrupt(), OSError(errno.ENOSPC, "full")])
@pytest.mark.parametrize("platform", ["Canvas", "Moodle"])
def test_a_rerun_completes_an_interrupted_collect(class_, monkeypatch, platform, error):
    """Fails each write in turn. An import file must never have unrecorded values."""
    is_canvas, out = platform == "Canvas", class_.out / "lab1"
    class_.store(*(UPLOADS if is_canvas else moodle("Ada Okoro_1", "Bo Berg_2")))
    export = Exports(class_).save("export.csv", canvas() if is_canvas else worksheet())
    command = ["collect", "--lab=lab1", f"--out={out}", f"--roster={export}"]
    command += class_.course.flags()[:2]
    start = shutil.copytree(out, class_.course.root / "start")

    def outcome():
        assert main(command) == 0
        files = class_.files()
        rows = map(json.loads, files.pop(out / "deliveries.jsonl").splitlines())
        return files, [(k, key, value) for k, key, _, value in rows if k != "export"]

    expected, rename = outcome(), os.replace
    for point in itertools.count():
        shutil.rmtree(out)
        shutil.copytree(start, out)
        calls = itertools.count()

        def failing(*paths):
            if next(calls) >= point:
                raise error
            rename(*paths)

        with monkeypatch.context() as patch:
            patch.setattr(os, "replace", failing)
            if main(command) == 0:
                break
        assert (out / "deliveries.jsonl").exists() >= (out / "import.csv").exists()
        assert outcome() == expected
    assert point > 8
