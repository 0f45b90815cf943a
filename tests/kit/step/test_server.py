"""Tests the server of `make step` and `make serve`: routing, access and shutdown."""

import json
import re
import time
from contextlib import closing, suppress
from http.client import HTTPConnection
from pathlib import Path
from urllib.parse import urlsplit

import pytest

from handouts.tests.solved_package import make
from tests.kit.step.driver import Unpack, serving
from tests.verdicts.mutants import mutant
from tests.verdicts.workbench import SEED

STEPS = [{"lines": ["cluster", "hold"]}, {"lines": ["put x a"]}]


def fetch(
    url: str, body: object = None, headers: dict[str, str] | None = None
) -> tuple[int, str]:
    parts = urlsplit(url)
    data = None if body is None else json.dumps(body).encode()
    with closing(HTTPConnection(parts.netloc)) as connection:
        connection.request("POST" if data else "GET", parts.path, data, headers or {})
        response = connection.getresponse()
        return response.status, response.read().decode()


def processes_in(home: Path) -> list[str]:
    """Returns the PIDs whose working directory or executable is under `home`."""
    found = []
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            paths = [(process / name).readlink() for name in ("cwd", "exe")]
            if any(path.is_relative_to(home) for path in paths):
                found.append(process.name)
    return found


@pytest.mark.parametrize("lab", ["lab1", "lab2", "lab3", "lab4", "lab5"])
def test_serves_pages_and_nothing_else(package: Unpack, lab: str) -> None:
    home = package(lab)
    (home / "build/a <b>.html").write_text("figure")
    (home / "handout.html").write_text("handout")
    (home.parent / "outside.html").write_text("private")
    (home / "build/link.html").symlink_to(home.parent / "outside.html")
    with serving(home, "serve") as link:
        listing = fetch(link)[1]
        newest = re.findall(r'<a href="(.*?)"', listing)[0]
        assert fetch(link + newest) == (200, "figure")
        assert "<b>" not in listing
        assert '<li><a href="handout.html">' in listing  # without a date
        for name in ("Makefile", "%2e%2e/outside.html", "build/link.html", "%00.html"):
            assert fetch(link + name)[0] == 404, name


def test_refuses_foreign_and_malformed_requests(package: Unpack) -> None:
    home = package("lab2")
    save = {"name": "mine", "steps": STEPS}
    with serving(home, "step") as link:
        origin = f"http://{urlsplit(link).netloc}"
        for path in ("/", "/pages/", "/save", f"/{'0' * 32}/save"):
            assert fetch(origin + path)[0] == fetch(origin + path, save)[0] == 403
        for headers in (
            {"Origin": "http://127.0.0.1:1"},
            {"Origin": "null"},
            {"Sec-Fetch-Site": "same-site"},
            {"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Dest": "document"},
        ):
            assert fetch(link + "save", save, headers)[0] == 403, headers
        framed = {"Sec-Fetch-Site": "cross-site", "Sec-Fetch-Dest": "iframe"}
        assert "open the link in a browser" in fetch(link, None, framed)[1]
        for body in ([], {}, save | {"name": "../x"}, {"steps": [{"lines": ["a\nb"]}]}):
            assert fetch(link + "save", body)[0] == 400, body
        assert "too large" in fetch(link + "run", {}, {"Content-Length": "9999999"})[1]
        assert list(home.glob("starter/**/*.scenario")) == []

        forwarded = {"Host": "localhost:9000", "Origin": "http://localhost:9000"}
        assert json.loads(fetch(link + "save", save, forwarded)[1])["saved"]
        assert not json.loads(fetch(link + "save", save)[1])["saved"]


def test_a_failure_without_steps_shows_what_it_can(package: Unpack) -> None:
    home = package("lab2")
    node, function = "Replica.FollowsTheWireProtocol", "Quorum.CountsEachVoterOnce"
    for bug in ("lab2-register-stores-whatever-comes", "lab2-votes-counted-twice"):
        for name, text in mutant.edited(mutant.load(bug)).items():
            (home / "starter" / name).write_text(mutant.NO_ASSERTIONS + text)
    assert make(home, "test-lab2", f"T={node}:{function}", f"SEED={SEED}")[0] != 0
    with serving(home, "step", f"T={node}") as link:
        assert fetch(link)[1] == next(home.glob(f"build/**/{node}.html")).read_text()
    status, output = make(home, "step", f"T={function}")
    assert status != 0 and "Debug command" in output, output


def test_ctrl_c_leaves_no_process(package: Unpack) -> None:
    home = package("lab2")
    with serving(home, "step") as link:
        assert fetch(link + "run", {"steps": STEPS})[0] == 200
        assert len(processes_in(home)) > 3
    deadline = time.monotonic() + 30
    while left := processes_in(home):
        assert time.monotonic() < deadline, left
        time.sleep(0.05)


@pytest.mark.parametrize(
    "lab, argument, expected",
    [
        ("lab1", "PORT=0", "make serve"),
        ("lab2", "T=No.Such", "Run the test first"),
        ("lab2", "SCENARIO=it's missing", "Cannot read it's missing"),
        ("lab2", "PORT=http", "PORT must be a number"),
        ("lab2", "PROGRAM=paxos", "register"),
    ],
)
def test_explains_bad_arguments(
    package: Unpack, lab: str, argument: str, expected: str
) -> None:
    status, output = make(package(lab), "step", argument)
    assert status != 0 and expected in output and "Traceback" not in output, output
