"""Tests the token, the assignment's address and settings, and the preview."""

import base64
import hashlib
import re
from contextlib import chdir
from pathlib import Path

import pytest

from grader.common.errors import GraderError, NoSandbox
from grader.platforms.moodle.sync import tokens
from grader.platforms.moodle.sync.site import parse_address
from grader.tests.support.course_folder import edit, work
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.sync.fake_state import PASSWORD, USERNAME
from labs.course.lab import ROOT

COURSE = Path("course.toml")
REFUSALS = [
    ({"duedate": 0}, "enable the Due date"),
    ({"maxattempts": 3}, "set Allowed attempts to 1"),
    ({"maxattempts": -1, "attemptreopenmethod": "manual"}, "Allowed attempts"),
    ({"blindmarking": 1}, "turn off Anonymous submissions"),
    ({"markingworkflow": 1}, "turn off Use marking workflow"),
    ({"gradepenalty": 1}, "turn off Grade penalties"),
    ({"rubric": True}, "Simple direct grading"),
    ({"grade": -1}, "Type to Point"),
    ({"grade": 0}, "Type to Point"),
    ({"feedback_files": False}, "enable the feedback type Feedback files"),
    ({"all_groups": False}, "access to all groups"),
    ({"editing": False}, "log in as an editing teacher"),
    ({"show_grades": False}, "enable Show grades for the user report"),
]


def answer(monkeypatch, name, secret):
    monkeypatch.setattr("builtins.input", lambda _: name)
    monkeypatch.setattr(tokens, "getpass", lambda *_: secret)


def link(root, token):
    site = hashlib.md5(f"{root}1".encode()).hexdigest()
    return (
        "moodlemobile://token="
        + base64.b64encode(f"{site}:::{token}:::x".encode()).decode()
    )


def test_the_token_is_private_and_never_shown(room, site, monkeypatch):
    lab, path = room.lab(), tokens.path_of(site.url)
    path.unlink()
    assert "run: python3 -m grader sync --lab lab1 --login" in lab.sync(status=2)
    lab.hand_in("ada")
    answer(monkeypatch, USERNAME, PASSWORD)
    output = lab.sync("--login") + lab.sync("--start")
    token = path.read_text()
    assert path.stat().st_mode & 0o777 == 0o600 and not path.is_relative_to(Path.cwd())
    files = [each.read_bytes() for each in Path().rglob("*") if each.is_file()]
    for secret in (token, PASSWORD):
        assert secret not in output and not any(secret.encode() in f for f in files)


def test_a_link_or_a_token_replaces_the_password(room, site, monkeypatch):
    lab, path = room.lab(), tokens.path_of(site.url)
    token = path.read_text()
    for pasted in (f" {link(site.url, token)}\n", token):
        path.unlink()
        answer(monkeypatch, "", pasted)
        assert f"{site.url}/admin/tool/mobile/launch.php?" in lab.sync("--login")
        assert path.read_text() == token


@pytest.mark.parametrize(
    "name, secret, message",
    [
        (USERNAME, "wrong", "Invalid login"),
        ("", link("https://other.example", "a" * 32), "that is not a link from"),
        ("", "moodlemobile://token=%%%", "that is not a link from"),
        ("", "a" * 32, "rejected your token"),
    ],
)
def test_a_failed_login_keeps_the_token(room, site, monkeypatch, name, secret, message):
    lab, token = room.lab(), tokens.path_of(site.url).read_text()
    answer(monkeypatch, name, secret)
    assert message in lab.sync("--login", status=2)
    assert tokens.path_of(site.url).read_text() == token


def test_an_expired_token_can_be_renewed(lab, site, monkeypatch):
    site.expire_token()
    lab.end()
    course = Path.cwd()
    with chdir("/"):
        output = lab.sync(f"--course={course}", status=2)
    assert (
        f"renew it, run: python3 -m grader sync --lab lab1 --course {course} --login"
        in output
    )
    answer(monkeypatch, USERNAME, PASSWORD)
    lab.sync("--login")
    assert lab.state()["ada"] == (100, "full")


def test_the_token_is_never_stored_in_a_course(room, monkeypatch):
    lab = room.lab()
    monkeypatch.setenv("HOME", str(Path.cwd()))
    assert "inside the course folder" in lab.sync("--login", status=2)


@pytest.mark.parametrize(
    "root",
    [
        "https://lms.example/moodle",
        "http://localhost:81",
        "http://127.0.0.1",
        "http://[::1]",
    ],
)
def test_an_address_names_the_site_and_the_assignment(root):
    address = f"{root}/mod/assign/view.php?action=grading&id=12#top"
    assert parse_address(address) == (root, 12)


@pytest.mark.parametrize(
    "address, advice",
    [
        ("http://lms.example/mod/assign/view.php?id=1", "use its https address"),
        ("http://127.0.0.1.example/mod/assign/view.php?id=1", "use its https address"),
        ("http://localhost@lms.example/mod/assign/view.php?id=1", "not the address"),
        ("lms.example/mod/assign/view.php?id=1", "not the address"),
        ("https://lms.example/course/view.php?id=1", "not the address"),
        ("https://lms.example/mod/assign/view.php?id=", "not the address"),
        ("https://[lms.example/mod/assign/view.php?id=1", "not the address"),
    ],
)
def test_other_addresses_are_refused(address, advice):
    with pytest.raises(GraderError, match=advice):
        parse_address(address)


def test_mistakes_in_the_course_file_are_named(room):
    assert "[lab1] in " in room.run("sync", status=2)
    lab = room.lab()
    assert "[lab2] in " in room.run("sync", "--lab=lab1,lab2", status=2)
    edit(COURSE, "[lab2]\n", f"[lab2]\n{lab.line}")
    assert "[lab2] has the assignment of another lab" in room.run("sync", status=2)
    edit(COURSE, f"id={lab.module}", "id=999999")
    output = room.run("sync", status=2)
    assert "lab1: none of your courses on" in output and "lab2 is graded in" in output
    for option in ("--accept=ada", "--publish"):
        assert "select one with --lab" in room.run("sync", option, status=2)


@pytest.mark.parametrize("settings, advice", REFUSALS, ids=str)
def test_a_harmful_setting_is_refused(room, settings, advice):
    lab = room.lab()
    lab.hand_in("ada")
    lab.sync()
    lab.configure(settings)
    output = lab.sync("--start", status=2)
    assert (
        'cannot sync "R&D lab1" in "Storage" until you' in output and advice in output
    )
    assert lab.state() == {}


def test_the_first_run_writes_nothing(room):
    lab = room.lab()
    lab.hand_in("ada")
    lab.end()
    output = lab.sync("--start", "--publish")
    assert "Ada Okoro: grade 100, full report" in output and lab.state() == {}
    assert "Ada Okoro: provisional report" in lab.sync() and lab.state() == {}
    lab.follow(output, "")
    assert lab.state() == {"ada": (100, "full")}

    lab.decide('["ada"]\nscore = 100\ncomment = "Checked."\n["cy"]\nscore = 5\n')
    before, output = lab.dump(), lab.sync("--preview")
    assert "Ada Okoro: full report" in output and "Cy O'Brien: grade 5" in output
    assert lab.dump() == before
    assert "run: python3 -m grader sync --lab lab1\n" in output
    lab.sync()
    assert lab.state()["cy"] == (5, "full")


def test_another_assignment_needs_another_preview(graded, room):
    edit(COURSE, graded.line, "")
    copy = room.lab()
    copy.hand_in("ada")
    assert "This preview wrote nothing" in copy.sync() and copy.state() == {}


def test_only_a_class_decides_the_check_of_the_lab(room):
    lab, other = room.lab("lab2"), work("lab3")
    lab.submit("ada", other)
    lab.sync()
    for login in ("bo", "cy", "di", "sam1", "sam2"):
        lab.submit(login, other)
    assert "this download looks like lab3, not lab2" in lab.sync(status=2)
    lab.sync("--force")


def test_the_manual_lists_the_functions_that_are_called():
    sources = (ROOT / "grader/platforms/moodle/sync").glob("*.py")
    name = r"(?:core|mod_assign|gradereport)_\w+"
    called = {
        f for path in sources for f in re.findall(f'"({name})"', path.read_text())
    }
    assert called == set(re.findall(name, (ROOT / "grader/docs/sync.md").read_text()))


def test_nothing_is_graded_without_a_sandbox(room, monkeypatch):
    lab = room.lab()
    lab.hand_in("ada")
    room.backend = FakeBackend(level="none")
    assert "sync always needs a sandbox" in lab.sync(status=2)

    def detect_none(*_):
        raise NoSandbox("no sandbox works.")

    monkeypatch.setattr(FakeBackend, "detect_sandbox", detect_none)
    output = lab.sync(status=2)
    assert "sync always needs a sandbox" in output and "--sandbox" not in output
    assert not list(lab.out.glob("results/*"))


def test_a_preview_stores_no_option(lab):
    for option in ("--hidden-scores=visible", f"--pass-test={lab.public.name}"):
        assert "cannot be combined" in lab.sync("--preview", option, status=2)
    lab.check_quiet()


def test_cron_mails_once_that_a_lab_has_not_been_started(room):
    room.lab().end()
    errors = [room.main("sync") or room.capsys.readouterr().err for _ in range(2)]
    assert "sync --lab lab1 --start" in errors[0] and "no submission" in errors[0]
    assert '"R&D lab1" in "Storage"' in errors[0] and errors[1] == ""


def test_a_mistaken_address_leaves_no_results(room):
    mistaken = room.lab()
    mistaken.hand_in("ada")
    mistaken.sync()
    edit(COURSE, mistaken.line, "")
    lab = room.lab()
    lab.end()
    assert "no submission: Ada Okoro" in lab.sync()
