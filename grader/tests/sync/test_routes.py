"""Tests labs that change between downloads and sync in the middle of a term."""

import csv
import re
import time
import zipfile
from functools import cache
from pathlib import Path

from grader.tests.support.course_folder import edit
from grader.tests.sync.class_room import REPORT, STUDENTS, holds

WORKSHEET, DOWNLOAD = Path("../worksheet.csv"), Path("../download.zip")


@cache
def numbers(lab):
    return {login: lab.participant_number(login) for login in STUDENTS}


def unlink(lab):
    edit(Path("course.toml"), lab.line, "")


def grade(lab, folders, *words, status=0):
    """Grades a download. `folders` maps each author's name and number to the files."""
    with zipfile.ZipFile(DOWNLOAD, "w") as archive:
        for (name, number), files in folders.items():
            for file, text in files.items():
                path = f"{name}_{number}_assignsubmission_file/{file}"
                archive.writestr(
                    zipfile.ZipInfo(path, time.gmtime(lab.site.now())[:6]), text
                )
    return lab.room.run("grade", DOWNLOAD, f"--lab={lab.id}", *words, status=status)


def own(lab, login, files):
    return {(STUDENTS[login], numbers(lab)[login]): files}


def worksheet(lab, teams={}):
    titles = ["Identifier", "Full name", "Email address", *["Group"] * bool(teams)]
    rows = [[*titles, "Grade", "Maximum Grade", "Last modified (grade)", "Feedback"]]
    for login, stored in lab.dump().items():
        who = [
            f"Participant {numbers(lab)[login]}",
            STUDENTS[login],
            f"{login}@example.com",
        ]
        who += [teams.get(login, "Default group")] * bool(teams)
        rows.append([*who, stored["grade"], "100", "-", ""])
    with WORKSHEET.open("w", newline="") as file:
        csv.writer(file).writerows(rows)
    return f"--roster={WORKSHEET}"


def collect(lab, teams={}):
    """Runs collect, and imports the grades and any individual reports."""
    output = lab.room.run("collect", f"--lab={lab.id}", worksheet(lab, teams))
    logins = {number: login for login, number in numbers(lab).items()}
    with (lab.out / "import.csv").open(encoding="utf-8-sig") as file:
        for row in csv.DictReader(file):
            lab.mark(logins[row["Identifier"].split()[1]], float(row["Grade"]))
    with zipfile.ZipFile(lab.out / "feedback.zip") as archive:
        for name in () if teams else archive.namelist():
            login = logins[re.findall(r"_(\d+)_", name)[0]]
            lab.mark(login, files={REPORT: archive.read(name).decode()})
    return output


def results(lab):
    return len(list(lab.out.glob("results/*.json")))


def test_from_downloads_to_sync_and_back(room):
    lab = room.lab()
    work = {
        login: lab.files(lab.hidden, note=login) for login in ("ada", "sam1", "sam2")
    }
    for login, files in work.items():
        lab.submit(login, files)
    lab.end()
    unlink(lab)
    grade(
        lab,
        {
            k: v
            for login, files in work.items()
            for k, v in own(lab, login, files).items()
        },
    )
    collect(lab)
    flawed = lab.score(lab.hidden)

    lab.set(lab.line)
    lab.decide('["sam2@example.com"]\nbonus = 0.5\n')
    lab.hand_in("ada")
    assert "resubmitted after the full report: Ada" in lab.sync()
    lab.sync("--start")
    assert results(lab) == 3
    assert lab.state() == {
        "ada": (flawed, "full"),
        "sam1": (flawed, "full"),
        "sam2": (flawed + 0.5, "full"),
    }
    assert all(list(each["files"]) in ([], [REPORT]) for each in lab.dump().values())

    unlink(lab)
    lab.decide('["sam2@example.com"]\nbonus = 1\n')
    assert "kept" not in collect(lab)
    assert lab.state()["sam2"][0] == flawed + 1 and lab.state()["ada"][0] == 100


def test_from_sync_to_downloads_and_back(graded):
    lab, flawed = graded, graded.score(graded.hidden)
    lab.hand_in("sam1", lab.public)
    lab.follow(lab.sync(), "sam1")
    unlink(lab)
    lab.extend("ada", lab.site.now())
    lab.hand_in("ada", lab.hidden)
    download = own(lab, "ada", lab.files(lab.hidden, note="ada"))
    download |= own(lab, "bo", lab.files(lab.hidden, note="bo"))
    assert "1 previously" in grade(lab, download) and results(lab) == 3
    download |= own(lab, "sam1", lab.files(lab.public, note="sam1"))
    assert "whose submissions these are: Sam Lee" in grade(lab, download, status=2)
    assert "several names" not in grade(lab, download, worksheet(lab))
    assert "kept" not in collect(lab) and results(lab) == 3
    assert lab.state()["ada"] == (flawed, "full")
    collect(lab)
    assert "lab1 are confirmed" in grade(lab, download)

    lab.set(lab.line)
    lab.decide('["ada"]\nbonus = 1\n')
    assert not holds(lab.sync()) and results(lab) == 3
    assert lab.state()["ada"] == (flawed + 1, "full")
    lab.check_quiet()


def test_teams_change_routes(teams, site):
    lab, flawed = teams, teams.score(teams.hidden)
    lab.end()
    lab.sync()
    unlink(lab)
    members = dict(ada="Red", bo="Red", cy="R&B", di="R&B")
    download = {
        ("Red", site.group_id("Red")): lab.files(note="ada"),
        ("Ramp;B", site.group_id("R&B")): lab.files(lab.hidden, note="di"),
    }
    assert "2 previously" in grade(lab, download)
    listed = csv.DictReader(
        (lab.out / "gradebook.csv").read_text("utf-8-sig").splitlines()
    )
    (user,) = (row["User ID"] for row in listed if row["Name"] == STUDENTS["cy"])
    lab.decide(f'["{user}"]\nbonus = 0.5\n')  # prefilled marks files use this ID
    assert "kept" not in collect(lab, members)
    assert lab.state()["cy"][0] == flawed + 0.5

    lab.set(lab.line)
    lab.decide('["cy"]\nbonus = 1\n')
    assert not holds(lab.sync()) and results(lab) == 2
    assert lab.state()["cy"][0] == flawed + 1 and lab.state()["di"][0] == flawed
