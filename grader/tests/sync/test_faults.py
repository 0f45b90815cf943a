"""Tests runs that race with users, are killed, or meet a failing site."""

import io
import json
import time
from unittest import mock

import pytest
import requests

from grader.platforms.moodle.sync import site as client
from grader.tests.sync.class_room import DAY, WRITE, holds
from tests.thorough import sampled

UPLOAD, DOWNLOAD = "upload.php", "pluginfile.php"
STATUS = "mod_assign_get_submission_status"
LOGIN_PAGE = 200, {"Content-Type": "text/html"}, b"<html>Log in</html>"
EMPTY = 200, {"Content-Type": "application/json"}, b"{}"


def final(lab):
    return {"ada": (100, "full"), "bo": (lab.score(lab.hidden), "full")}


def test_a_grade_entered_during_the_upload_is_kept(lab, room):
    lab.end()
    with room.during(UPLOAD, lambda: lab.mark("ada", 70, files={"notes.txt": "A"})):
        assert "changed in Moodle during the run: Ada" in lab.sync()
    assert "graded by somebody else: Ada" in lab.sync()
    assert lab.state() == final(lab) | {"ada": (70, "full")}
    assert lab.dump()["ada"]["files"]["notes.txt"] == "A"


def test_an_override_entered_during_the_write_is_kept(lab, room):
    lab.end()
    with room.during(WRITE, lambda: lab.override_grade("ada", 70)):
        assert "changed in Moodle during the run: Ada" in lab.sync()
    assert "overridden or locked in the gradebook: Ada" in lab.sync()
    assert lab.state()["ada"][0] == 70 and "is 70 of 100" in lab.report("ada")


def test_a_resubmission_during_the_write_is_noticed(lab, room):
    lab.end()
    with room.during(WRITE, lambda: lab.hand_in("ada", lab.public)):
        assert "changed in Moodle during the run: Ada" in lab.sync()
    assert holds(lab.sync()) == {"late work that no late_credit covers"}
    lab.sync("--accept=ada")
    assert lab.state()["ada"] == (100, "full") and "on-time upload" in lab.report("ada")


@pytest.mark.parametrize("grant", ["extend", "override"])
def test_an_extension_granted_during_the_run_counts(lab, room, site, grant):
    lab.end()
    with room.during(
        "get_grades", lambda: getattr(lab, grant)("ada", site.now() + DAY)
    ):
        assert "changed in Moodle during the run: Ada" in lab.sync()
    assert not holds(lab.sync())
    assert lab.state() == final(lab) | {"ada": (None, "provisional")}


@pytest.mark.parametrize("grant", ["extend", "override"])
def test_a_teammate_s_new_deadline_delays_the_full_report(teams, room, site, grant):
    teams.end()
    with room.during(
        "get_grades", lambda: getattr(teams, grant)("bo", site.now() + DAY)
    ):
        teams.sync()
    teams.sync()
    assert teams.state()["ada"] == (100, "provisional")


@pytest.mark.parametrize(
    "request_name, after",
    [(DOWNLOAD, True), (UPLOAD, True), (WRITE, False), (WRITE, True)],
)
def test_a_killed_run_loses_nothing(lab, room, request_name, after):
    lab.hand_in("ada", note="again")
    lab.end()
    assert room.kill_at(request_name, after=after)
    lab.decide('["ada"]\nscore = 100\ncomment = "Edited in between."\n')
    output = lab.sync()
    assert "no submission: Cy" in output and output.count("Held") == 1
    assert lab.state() == final(lab)
    lab.check_quiet()


def test_a_grade_from_a_killed_run_is_still_ours(graded, room):
    graded.decide('["bo"]\nbonus = 0.5\n')
    assert room.kill_at(WRITE, after=True)
    graded.decide('["bo"]\nbonus = 1\n')
    assert not holds(graded.sync())
    assert graded.state()["bo"][0] == graded.score(graded.hidden) + 1


def test_two_runs_at_once_write_each_student_once(fake_only, lab, room, site):
    lab.hand_in("ada", note="again")
    lab.end()
    site.requests.clear()
    for process in [room.spawn("sync") for _ in range(2)]:
        process.join()
        assert process.exitcode == 0
    assert lab.state() == final(lab) and site.requests.count(WRITE) == 2


def stall(*_):
    time.sleep(0.3)
    return LOGIN_PAGE


@pytest.mark.parametrize(
    "fault, advice",
    [
        (lambda *_: LOGIN_PAGE, 'sent "<html>Log in</html>" instead'),
        (lambda *_: (503, {}, b""), "HTTP status 503"),
        (lambda *_: (307, {"Location": "/elsewhere"}, b""), "HTTP status 307"),
        (stall, "cannot reach"),
    ],
)
@pytest.mark.parametrize(
    "start", sampled(["get_course_module", DOWNLOAD, WRITE], WRITE)
)
def test_a_failing_site_loses_nothing(
    fake_only, lab, room, site, monkeypatch, start, fault, advice
):
    def break_site():
        site.fault = fault
        monkeypatch.setattr(client, "TIMEOUT_S", 0.1 if fault is stall else 120)

    lab.hand_in("ada", note="again")
    lab.end()
    with room.during(start, break_site):
        output = lab.sync(status=2)
    assert advice in output and site.token not in output
    assert "/elsewhere" not in site.requests
    site.fault = lambda *_: None
    monkeypatch.setattr(client, "TIMEOUT_S", 120)
    lab.sync()
    assert lab.state() == final(lab)


@pytest.mark.parametrize("reply", sampled([LOGIN_PAGE, (500, {}, b""), EMPTY], EMPTY))
@pytest.mark.parametrize("failing", [DOWNLOAD, STATUS, WRITE])
def test_one_student_s_failure_stops_nobody_else(fake_only, lab, site, failing, reply):
    def fault(path, fields):
        user = str(site.users["ada"])
        is_ada = fields.get("userid") == user or f"/{user}/0/" in path
        return reply if is_ada and failing in fields.get("wsfunction", path) else None

    lab.hand_in("ada", note="again")
    lab.end()
    site.fault = fault
    assert ": Ada Okoro" in lab.sync(status=1)
    assert lab.state() == final(lab) | {"ada": (None, "provisional")}
    assert lab.sync(status=1) == ""
    site.fault = lambda *_: None
    lab.sync()
    assert lab.state() == final(lab)


def test_a_ta_s_files_are_kept_if_their_upload_fails(fake_only, lab, site):
    def reject(path, fields):
        is_notes = fields.get("file", [""])[0] == "notes.txt"
        return is_notes and (200, {}, json.dumps([{"error": "Too large"}]).encode())

    lab.mark("ada", files={"notes.txt": "A"})
    lab.end()
    site.fault = reject
    assert "did not accept the file 'notes.txt'" in lab.sync(status=1)
    assert lab.dump()["ada"]["files"]["notes.txt"] == "A"


def test_the_token_is_not_sent_to_another_address(fake_only, lab, site):
    lab.hand_in("ada", note="again")
    site.url += "/other"  # changes the addresses of the listed files
    assert "listed a file on another site" in lab.sync(status=1)
    assert not any(each.startswith("/other") for each in site.requests)


def test_a_proxy_is_not_used_without_tls(fake_only, lab, site, monkeypatch):
    monkeypatch.setenv("http_proxy", "http://127.0.0.1:9")
    monkeypatch.setenv("no_proxy", "")
    assert lab.sync() == ""


def test_the_site_s_clock_decides(fake_only, lab, site):
    site.clock -= 2 * DAY
    lab.configure({"duedate": site.now() + DAY})  # yesterday, by this machine's clock
    lab.sync()
    assert lab.state()["ada"] == (None, "provisional")


def test_a_download_follows_a_redirect_without_the_token(fake_only, lab, site):
    def redirect(path, fields):
        if DOWNLOAD in path and "/submission/" in path:
            return 303, {"Location": f"https://storage.example{path}"}, b""

    def storage(self, method, url, **options):
        if not url.startswith("https:"):
            return request(self, method, url, **options)
        assert (method, options.get("data"), options["allow_redirects"]) == (
            "GET",
            None,
            False,
        )
        response = requests.Response()
        response.status_code = 200
        response.raw = io.BytesIO(site.file(url.partition("example")[2]))
        return response

    lab.hand_in("bo")
    lab.end()
    site.fault, request = redirect, requests.Session.request
    with mock.patch.object(requests.Session, "request", storage):
        lab.sync()
    assert lab.state()["bo"] == (100, "full")
