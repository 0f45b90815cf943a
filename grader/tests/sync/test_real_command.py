"""Runs the manual's commands for sync with the real kit, judges and sandbox."""

import os
import pty
import re
import shlex
import subprocess
from pathlib import Path

from grader.tests.support.course_folder import edit
from grader.tests.sync.class_room import DAY, REPORT, kind_of
from grader.tests.sync.fake_state import PASSWORD, USERNAME
from labs.course.lab import ROOT, with_split

COMMAND = ROOT / "grader/packaging/dynamo-labs"


def shell(line, status=0):
    """Runs a command line without a terminal, as cron does."""
    environment = {
        "HOME": os.environ["HOME"],
        "PATH": f"{COMMAND.parent}:{os.environ['PATH']}",
    }
    done = subprocess.run(
        line,
        shell=True,
        env=environment,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
    )
    assert done.returncode == status, done.stdout + done.stderr
    return done.stdout + done.stderr


def log_in():
    """Answers the prompts in a terminal, and returns everything that it shows."""
    terminal, child = pty.openpty()
    command = ["setsid", "--ctty", "--wait", str(COMMAND), "sync", "--login"]
    process = subprocess.Popen(command, stdin=child, stdout=child, stderr=child)
    shown, answers = "", {"Username on": USERNAME, "Password:": PASSWORD}
    with process, open(terminal, "r+b", 0) as screen:
        os.close(child)
        while "--start" not in shown:
            shown += screen.read(4096).decode()
            for prompt in [each for each in answers if each in shown]:
                screen.write(f"{answers.pop(prompt)}\n".encode())
        assert process.wait() == 0, shown
    return shown


def test_a_lab_from_the_login_to_an_appeal(site, folder, monkeypatch):
    shell(f"dynamo-labs init {shlex.quote(str(folder / 'fall'))} --course six-weeks")
    monkeypatch.chdir(folder / "fall")
    module = site.add_assignment("Lab 1", {"duedate": site.now() + DAY, "grade": 50})
    line = f'assignment = "{site.url}/mod/assign/view.php?id={module}"'
    edit(Path("course.toml"), "[lab1]", f"[lab1]\n{line}")
    solution = with_split(ROOT / "solution", ["ring.c"])
    site.submit(
        module, "ada", {name: path.read_text() for name, path in solution.items()}
    )
    site.submit(module, "bo", {"ring.c": "int broken("})

    def state():
        return [
            (site.dump(module)[s]["gradebook"], kind_of(site.dump(module)[s]))
            for s in ("ada", "bo")
        ]

    assert "in a terminal" in shell("dynamo-labs sync --login", status=2)
    shown = log_in()
    assert PASSWORD not in shown and state() == [(None, None)] * 2
    shell(re.findall(r"run: (dynamo-labs sync .*--start)", shown)[0])
    assert state() == [(None, "provisional")] * 2
    assert "does not build" in site.dump(module)["bo"]["files"][REPORT]
    assert shell("dynamo-labs sync") == ""

    site.configure(module, {"duedate": site.now()})
    site.tick()
    (publish,) = re.findall(r"run: (.* --publish)", shell("dynamo-labs sync"))
    assert "Ada Okoro: grade 50" in shell(f"{publish} --preview")
    assert state() == [(None, "provisional")] * 2
    shell(publish)
    assert state() == [(50, "full"), (0, "full")]
    Path("grades/lab1/adjustments.toml").write_text(
        '["bo"]\nbonus = 10\n["ada"]\ntotal = 0\n'
    )
    shell("dynamo-labs sync")
    assert state() == [(0, "full"), (5, "full")]
    assert shell("dynamo-labs sync") == ""
