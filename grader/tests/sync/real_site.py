"""Performs the actions of fake_state.py on the scratch Moodle in MOODLE_DIR."""

import json
import subprocess
import time
from pathlib import Path

from grader.tests.sync.fake_state import PASSWORD

DRIVER = Path(__file__).with_name("drive.php")


class RealSite:
    def __init__(self, students):
        self.course = 0
        created = self.create_course(students, PASSWORD)
        self.url, self.course = created["url"], created["course"]

    def __getattr__(self, action):
        def perform(*arguments, **named):
            request = {"course": self.course, "action": action}
            request["arguments"] = dict(enumerate(arguments)) | named
            done = subprocess.run(
                ["php", DRIVER],
                input=json.dumps(request),
                capture_output=True,
                text=True,
            )
            assert done.returncode == 0, done.stdout + done.stderr
            return json.loads(done.stdout.splitlines()[-1])

        return perform

    def now(self):
        return int(time.time())

    def tick(self):
        time.sleep(1)
