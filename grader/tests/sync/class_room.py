"""A course folder whose labs are linked to a Moodle site, and are graded by scripted
judges. A submission's script names the tests that fail (see fake_judge.py)."""

import multiprocessing
import os
import re
import signal
from pathlib import Path
from unittest import mock

from grader.cli.parser import main
from grader.platforms.moodle.sync import tokens
from grader.platforms.moodle.sync.site import Site
from grader.tests.support.course_folder import edit
from grader.tests.support.fake_backend import FakeBackend
from grader.tests.support.scripted_tools import tool_flags
from grader.tests.sync.fake_state import PASSWORD, USERNAME
from labs.course import course_file

STUDENTS = {
    "ada": "Ada Okoro",
    "bo": "Bo Lund",
    "cy": "Cy O'Brien",
    "di": "Di Müller",
    "sam1": "Sam Lee",
    "sam2": "Sam Lee",
}
DAY = 86400
REPORT = "feedback.html"
WRITE = "mod_assign_submit_grading_form"


def kind_of(record):
    """Returns "full", "provisional" or None for a student's report."""
    page = record["files"].get(REPORT)
    return page and ("provisional" if "Provisional report" in page else "full")


def holds(output):
    """Returns the titles of the holds in a run's output, except for absent students."""
    return set(re.findall(r"Held by sync: ([^:]*):", output)) - {"no submission"}


class Lab:
    def __init__(self, room, lab_id, settings):
        self.room, self.site, self.id = room, room.site, lab_id
        settings = {"duedate": self.site.now() + DAY} | settings
        self.module = self.site.add_assignment(f"R&D {lab_id}", settings)
        self.address = f"{self.site.url}/mod/assign/view.php?id={self.module}"
        self.line = f'assignment = "{self.address}"\n'
        self.set(self.line)
        labs = course_file.load(Path(course_file.NAME)).chosen_labs()
        self.lab = next(each for each in labs if each.id == lab_id)
        self.public, self.hidden = self.lab.of("public")[0], self.lab.of("hidden")[0]
        self.out, self.authors = Path("grades", lab_id), set()

    def __getattr__(self, action):
        """Performs one of the site's actions on this assignment."""
        return lambda *a, **named: getattr(self.site, action)(self.module, *a, **named)

    def set(self, line):
        edit(Path(course_file.NAME), f"[{self.id}]\n", f"[{self.id}]\n{line}")

    def score(self, *failed):
        return round(100 - sum(test.points for test in failed), 2)

    def files(self, *failed, note=""):
        script = "".join(f"{test.name} fail\n" for test in failed) + f"// {note}\n"
        return dict.fromkeys(self.lab.files, script)

    def hand_in(self, login, *failed, note=""):
        self.submit(login, self.files(*failed, note=note or login))
        self.authors.add(login)

    def end(self, days_ago=0):
        """Lets the due date pass. With `days_ago`, the current submissions stay on
        time, and the next upload is that many full days late."""
        due = self.site.now() - days_ago * DAY
        for login in self.authors if days_ago else ():
            self.backdate(login, due)
        self.configure({"duedate": due})
        self.site.tick()

    def decide(self, text):
        (self.out / "adjustments.toml").write_text(text)

    def sync(self, *words, status=0):
        return self.room.run("sync", f"--lab={self.id}", *words, status=status)

    def mail(self, *words, status=0):
        """Runs sync, and returns only what cron would send."""
        assert self.room.main("sync", f"--lab={self.id}", *words) == status
        return self.room.capsys.readouterr().err

    def at_terminal(self):
        with mock.patch("sys.stdout.isatty", return_value=True):
            return self.sync()

    def start(self, publish=True):
        """By default, each grade is then released at the student's deadline."""
        self.sync()
        return self.sync("--start", *["--publish"] * publish)

    def state(self):
        """Returns the gradebook's grade and the kind of report, for each student who
        has either."""
        found = {k: (v["gradebook"], kind_of(v)) for k, v in self.dump().items()}
        return {login: each for login, each in found.items() if each != (None, None)}

    def report(self, login):
        return self.dump()[login]["files"][REPORT]

    def overview(self):
        return (self.out / "overview.html").read_text()

    def follow(self, output, student):
        """Runs the command that a message gives for a held student."""
        pattern = r"run: python3 -m grader (sync .*(?:--accept|--start).*)"
        (command,) = set(re.findall(pattern, output))
        return self.room.run(*command.replace("STUDENT", student).split())

    def check_quiet(self):
        """Checks that another run prints nothing, and records only its time."""

        def contents():
            skipped = {".git", "overview.html", "sync.json"}
            files = (
                p
                for p in Path().rglob("*")
                if p.is_file() and skipped.isdisjoint(p.parts)
            )
            return self.dump(), {path: path.stat().st_mtime_ns for path in files}

        before = contents()
        assert self.sync() == ""
        assert contents() == before


class ClassRoom:
    def __init__(self, site, tools, capsys):
        self.site, self.tools, self.capsys = site, tools, capsys
        self.backend = FakeBackend(level="full")

    def lab(self, lab_id="lab1", **settings):
        return Lab(self, lab_id, settings)

    def main(self, *words):
        return main([*map(str, words), *tool_flags(self.tools, words[0])], self.backend)

    def run(self, *words, status=0):
        code = self.main(*words)
        output = "".join(self.capsys.readouterr())
        assert code == status, output
        return output

    def log_in(self):
        with mock.patch("builtins.input", return_value=USERNAME):
            with mock.patch.object(tokens, "getpass", return_value=PASSWORD):
                tokens.log_in(self.site.url, "sync --login")
        self.capsys.readouterr()

    def during(self, request, action, after=False, skip=0):
        """Returns a context in which `action` runs once, directly before or after a
        request. `request` is a function's name, or part of a URL."""
        send, count = Site._send, iter(range(skip, -(10**9), -1))

        def intercepted(site, url, *arguments, **fields):
            is_due = request in fields.get("wsfunction", url) and next(count) == 0
            if is_due and not after:
                action()
            response = send(site, url, *arguments, **fields)
            if is_due and after:
                action()
            return response

        return mock.patch.object(Site, "_send", intercepted)

    def spawn(self, *words):
        """Starts a command in another process."""
        fork = multiprocessing.get_context("fork")
        process = fork.Process(target=lambda: os._exit(self.main(*words)))
        process.start()
        return process

    def kill_at(self, request, *words, after=False, skip=0):
        """Runs sync, and kills it at a request. Returns whether it got that far."""
        with self.during(
            request, lambda: os.kill(os.getpid(), signal.SIGKILL), after, skip
        ):
            process = self.spawn("sync", *words)
        process.join()
        return process.exitcode == -signal.SIGKILL
