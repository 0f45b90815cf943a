"""Follows a class from `init` to `import.csv`, with the commands of the manual.

Each step gets the real output of the previous one, and no part of the kit is stubbed.
To save time, the cross compiler is broken here. See test_other_architecture.py.
"""

import csv
import json
import platform
import re
import shutil
import tarfile
import zipfile
from functools import partial

import pytest

from labs.course.lab_loader import lab_of
from tests.builds import ccache_variables, copy_objects
from tests.kit.journeys.clone import (
    IS_PORTABLE,
    OTHER_MACHINE,
    Shell,
    check_programs,
    clean_clone,
    install_broken_cross_compiler,
)
from tests.prerequisites import CAN_PACKAGE_FOR_GRADESCOPE
from tests.support import ROOT, git

EXPORT = """\
Student,ID,SIS User ID,SIS Login ID,Section,\
Lab 1: The ring (71),Lab 2: Quorums (72),Lab 2 check-off (73)
    Points Possible,,,,,20.00,50.00,40.00
"Arden, Mia",11,S11,marden,A,,,
"Bello, Quinn",12,S12,quinn,A,,,
"Cole, Ivy",13,S13,icole,A,,,
"""
FILES = "docs/platforms.md"  # the manual's page on grading with files


def manual(start, page="README.md"):
    """Returns the first command in the manual's examples that begins with `start`."""
    text = (ROOT / "grader" / page).read_text()
    return re.findall(rf"(?m)^{re.escape(start)}.*", text)[0]


def solve(student, *names):
    for name in names:
        shutil.copy(ROOT / "solution" / name, student.folder / "starter")


def commit(folder):
    git(folder, "add", "-A")
    git(folder, "commit", "-m", "Work on the lab")


def check_warnings(output):
    warnings = re.findall(r"Warning.*", output)
    assert f"contain no {OTHER_MACHINE} binaries" in warnings.pop()
    assert not (IS_PORTABLE and warnings), warnings


def hand_out(instructor):
    """Releases lab 1, then lab 2 with a policy and a check-off. Returns the site."""
    for start in ("export PATH", "dynamo-labs init", "cd ~"):
        instructor(manual(start))
    # A fixed secret makes the grader's random inputs the same in every run.
    (instructor.folder / "grades/.checkoff-secret").write_text("0" * 64)
    handout = manual("dynamo-labs handout")
    by_make = "(cd ~/kit && make handout COURSE=~/cs244b-fall LAB=lab1)"
    check_warnings(instructor(by_make))
    # The student's download of lab 1 must keep working after a contract is reworded.
    instructor("cp handout/dynamo-lab1.tar.gz ~")
    instructor("echo '/* A clarification. */' >>~/kit/labs/include/dynamo/fanout.h")
    settings, site = instructor.folder / "course.toml", instructor.folder / "handout"
    policy = 'policy = """You may use:\n- <the paper>\n- your notes"""'
    text = settings.read_text().replace('policy = ""', policy)
    settings.write_text(text.replace("# checkoff = 40", manual("checkoff = ")))
    assert "would lose points" in instructor(handout, status=2)
    check_warnings(instructor(f"{handout} --force"))
    for page in ("index.html", "lab1.html", "lab2.html"):
        assert "<br>- &lt;the paper&gt;<br>- your" in (site / page).read_text()
    assert (site / "lab2.pdf").read_bytes().startswith(b"%PDF")
    return site


def take_lab_1(student, repositories):
    student("tar xf dynamo-lab1.tar.gz && cd dynamo-lab1")
    assert "not written yet" in student("make test-lab1", status=2)
    git(student.folder, "init")
    commit(student.folder)
    git(student.folder, "clone", ".", repositories / "dynamo-quinn")
    solve(student, "ring.c")
    assert " passed, 0 failed" in student("make test-lab1")
    commit(student.folder)
    git(student.folder, "clone", ".", repositories / "dynamo-marden")


def take_lab_2(student, site, download):
    """Uploads a broken register under Quinn's name, and a correct one under Mia's."""
    package = site / "dynamo-lab2.tar.gz"
    with tarfile.open(package) as tar:
        size = tar.getmembers()[-1].offset
    student(f"gzip -dc {package} | head -c {size} >~/cut.tar")
    assert "incomplete" in student("make add-lab PACKAGE=~/cut.tar", status=2)
    student(f"make add-lab PACKAGE={package}")
    copy_objects(student.folder)
    uploads = {"quorum.c": "belloquinn_12_501", "register.c": "ardenmia_11_502"}
    flawed = (
        (ROOT / "solution/register.c")
        .read_text()
        .replace("return DYN_OK;", "return DYN_EINVAL;")
    )
    (student.folder / "starter/register.c").write_text(flawed)
    with zipfile.ZipFile(download, "w") as canvas:
        for name, prefix in uploads.items():
            solve(student, name)
            archive = re.findall(r"Upload build/(\S+)\. ", student("make handin"))[0]
            canvas.write(student.folder / "build" / archive, f"{prefix}_{archive}")
    assert " passed, 0 failed" in student("make test-lab2")


def edit_on_platform(instructor):
    """Imports the grades, and exports them again with a late penalty for Mia, a zero
    for Ivy, and two check-off marks."""
    text = (instructor.folder / "grades/import.csv").read_text()
    imported = {row[3]: row[5:] for row in csv.reader(text.splitlines())}
    # The check-off's column is omitted, and so is Ivy, who has no grade.
    assert imported["marden"] == ["20", "50"] and "icole" not in imported
    *_, mia, quinn, ivy = rows = list(csv.reader(EXPORT.splitlines()))
    mia[5:7], quinn[5:7] = imported["marden"], imported["quinn"]
    mia[6], mia[7], quinn[7], ivy[6] = "43", "40", "25", "0"
    with (instructor.folder / "export.csv").open("w", newline="") as file:
        csv.writer(file).writerows(rows)


def handle_extension(instructor, emailed):
    with (instructor.folder / "grades/lab2/adjustments.toml").open("a") as file:
        file.write('["icole"]\ndue = 2030-10-07\n')
    instructor(f"dynamo-labs grade {emailed} --only icole")
    overwrite = manual("dynamo-labs collect --roster export.csv --lab", FILES)
    assert "kept 43" in instructor(overwrite.replace("marden", "icole"))


def handle_appeal(instructor):
    """Reproduces one of Quinn's test failures, as the instructor's manual describes for
    an appeal."""
    test, extract = (manual(f"dynamo-labs {name}") for name in ("test", "extract"))
    report = instructor(test, status=1)
    name = re.findall(r"FAILED ([\w.]+)", report)[0]
    again = re.findall(r"Again +(dynamo-labs test .*)", report)[0]
    assert "dynamo-labs test" in instructor(extract)
    output = instructor(again, status=1)
    assert f"FAILED {name}" in output and "make test-" not in report, output
    with (instructor.folder / "grades/lab2/adjustments.toml").open("a") as file:
        file.write('["quinn"]\nbonus = 5\n')


def check_gradescope_seeds(instructor):
    instructor("dynamo-labs package-gradescope --lab lab2")
    with zipfile.ZipFile(instructor.folder / "gradescope-lab2-quorum.zip") as bundle:
        packaged = bundle.read("labs/lab2-quorum/.seeds.json")
        assert bundle.getinfo("run_autograder").external_attr >> 16 & 0o111
    assert packaged == (instructor.folder / "grades/lab2/.seeds.json").read_bytes()
    assert "outdated points" not in instructor("dynamo-labs report")
    assert "outdated points" in instructor(
        f"dynamo-labs report --drop-test {lab_of('lab2').tests[0].name}"
    )


def check_upcoming_deadline(instructor):
    """The home page shows the deadlines of labs that are not released yet."""
    assert "website" not in instructor("dynamo-labs report")
    settings = instructor.folder / "course.toml"
    text = settings.read_text().replace("[lab3]", "[lab3]\ndue = 2099-01-07")
    settings.write_text(text)
    assert "earlier settings for upcoming labs" in instructor("dynamo-labs report")


def correct_a_test(instructor, student):
    """Widens a tolerance that Ivy's code exceeds."""
    documented = partial(manual, page="docs/course-folder.md")
    test = "LoadImbalance.CountsNodesBeyondThreshold"
    student("sed -i 's/(double)imbalanced/1.0001 * &/' starter/ring.c")
    assert "FAIL" in student(f"make test-lab1 T={test}", status=2)
    instructor(f"dynamo-labs grade {student.folder}/starter/ring.c --only icole")
    original = student("make version")

    instructor("sed -i s/1e-6/1e-3/ ~/kit/tests/lab1-ring/measures_public_test.cc")
    output = instructor(documented("dynamo-labs handout"))
    assert "make add-lab: lab1.\n" in output and "Rebuilding" not in output
    instructor(documented("dynamo-labs regrade"))
    changes = instructor(documented("dynamo-labs diff"))
    assert re.search(rf"(?s)(?i:cole).* 100\b.*{test}", changes)

    student(f"cp {instructor.folder}/handout/dynamo-lab1.tar.gz ~/Downloads")
    assert "disabled" not in student(documented("make add-lab"))
    copy_objects(student.folder)
    (version,) = re.findall(r"lab1: package \w+", output)
    assert version in student(documented("make version")) and version not in original
    for words in (f"test-lab1 T={test}", "test-lab2 PART=voting"):
        report = student(f"make {words}")
        assert " passed, 0 failed" in report and "modified" not in report


def test_a_class(tmp_path):
    kit = clean_clone(tmp_path / "kit")
    copy_objects(kit, judges=True)
    install_broken_cross_compiler(kit)
    instructor = Shell(tmp_path, kit)
    site = hand_out(instructor)

    student = Shell(tmp_path, tmp_path, **ccache_variables())
    take_lab_1(student, tmp_path / "repositories")
    output = instructor("dynamo-labs grade ~/repositories")
    assert re.search(r"(?s)^Lab 1.*marden +100/100", output, re.MULTILINE)
    assert re.search(r"quinn +0/100", output) and "lab5" not in output
    git(tmp_path / "repositories/dynamo-quinn", "pull")
    instructor("dynamo-labs grade ~/repositories/dynamo-quinn")

    (tmp_path / "Downloads").mkdir()
    take_lab_2(student, site, tmp_path / "Downloads/submissions.zip")
    if IS_PORTABLE:
        check_programs(student.folder, platform.machine())
    instructor(manual("dynamo-labs grade", FILES))
    (instructor.folder / "export.csv").write_text(EXPORT)
    assert "exclude the check-off" in instructor(manual("dynamo-labs collect", FILES))
    output = instructor(manual("dynamo-labs checkoffs") + " --only icole")
    assert "Enter the marks in the check-off's own column" in output
    edit_on_platform(instructor)
    handle_appeal(instructor)
    handle_extension(instructor, student.folder / "build/handin-lab2.tar.gz")

    grades = instructor.folder / "grades"
    result = json.loads((grades / "lab2/results/canvas-12.json").read_text())
    assert 0 < result["score"] < 95
    rows = list(csv.reader((grades / "lab2/import.csv").read_text().splitlines()))[2:]
    assert {row[3]: [cell and float(cell) for cell in row[5:]] for row in rows} == {
        "quinn": [pytest.approx((result["score"] + 5) / 2, abs=0.006)],
        "icole": [50],
    }
    if CAN_PACKAGE_FOR_GRADESCOPE:
        check_gradescope_seeds(instructor)
    check_upcoming_deadline(instructor)
    correct_a_test(instructor, student)
    shutil.rmtree(kit)
