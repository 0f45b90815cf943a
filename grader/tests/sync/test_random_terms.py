"""Runs random terms on the fake site, and checks the guarantees of sync after each run.

The expected grades come from a model of the students' actions, not from the course
folder. TERMS=50 runs more terms.
"""

import html
import os
import random
import re

import pytest

from grader.results.score import scaled
from grader.tests.sync.class_room import DAY, REPORT, STUDENTS, WRITE, kind_of

TEAMS = "Red", "Blue", "Green"
REQUESTS = WRITE, "upload.php", "pluginfile.php", "get_submission_status", "get_grades"
STEPS = 30


class Term:
    def __init__(self, room, site, seed):
        self.room, self.site, self.random = room, site, random.Random(seed)
        self.has_teams = bool(seed % 2)
        self.lab = room.lab(teamsubmission=int(self.has_teams))
        self.team = dict(zip(STUDENTS, TEAMS * 2 if self.has_teams else STUDENTS))
        for login, team in self.team.items() if self.has_teams else ():
            site.set_groups(login, [team])
        self.is_over, self.extended, self.absent = False, set(), set()
        self.scores = {}  # of each team's latest valid files
        self.bonus, self.withheld = {}, set()
        self.typed, self.notes = {}, {}  # what TAs have entered
        self.unusual = set()  # the students who may be held
        self.log = []
        self.is_published, self.credit = False, 0.9 if seed % 4 < 2 else None
        self.due, self.uploads = site.now() + DAY, {}  # each team's times and scores
        if self.credit:
            self.lab.set("late_credit = [90]\n")
        self.lab.start(publish=False)

    def mates(self, login):
        return {s for s in STUDENTS if self.team[s] == self.team[login]} - self.absent

    def is_due(self, login):
        return self.is_over and login not in self.extended

    def earned(self, login):
        """Returns the scores that a team's uploads may earn. An interrupted run may
        or may not have downloaded an on-time upload."""
        score, uploads = self.scores[self.team[login]], self.uploads[self.team[login]]
        if uploads[-1][0] <= self.due or not all(map(self.is_due, self.mates(login))):
            return {score}
        late = scaled(score, 1, self.credit or 1)
        timely = [
            (each, is_seen) for time, each, is_seen in uploads if time <= self.due
        ]
        last_seen = max((i for i, each in enumerate(timely) if each[1]), default=-1)
        floors = [0, *(each for each, _ in timely)][last_seen + 1 :]
        return {max(late, floor) for floor in floors}

    # ---- Actions ----

    def publish(self, _):
        self.is_published = True
        self.sync("--publish")

    def submit(self, login):
        failed = self.random.choice([(), (self.lab.public,), (self.lab.hidden,)])
        upload = [self.site.now(), self.lab.score(*failed), False]
        self.uploads.setdefault(self.team[login], []).append(upload)
        self.lab.hand_in(login, *failed, note=str(self.random.random()))
        self.scores[self.team[login]] = self.lab.score(*failed)
        self.unusual |= self.mates(login) if self.is_over else set()

    def spoil(self, login):
        if self.random.random() < 0.5:
            self.lab.remove(login)
        else:
            self.lab.submit(login, {"notes.txt": "no code"})
        self.scores[self.team[login]] = None

    def move(self, login):
        if self.has_teams:
            self.team[login] = self.random.choice(TEAMS)
            self.site.set_groups(login, [self.team[login]])
            self.unusual.add(login)

    def extend(self, login):
        self.extended ^= {login}
        self.lab.extend(login, self.site.now() + DAY if login in self.extended else 0)

    def mark(self, login):
        self.typed[login] = self.random.randrange(50)
        self.lab.mark(login, self.typed[login])
        self.unusual.add(login)

    def comment(self, login):
        self.notes[login] = str(self.random.random())
        self.lab.mark(
            login, comment=self.notes[login], files={"n.txt": self.notes[login]}
        )

    def adjust(self, login):
        self.bonus[login] = self.random.randrange(-3, 2)
        self.withheld ^= {login} if self.random.random() < 0.4 else set()
        self.lab.decide(
            "".join(
                f'["{s}@example.com"]\nbonus = {bonus}\n'
                f"withhold = {str(s in self.withheld).lower()}\n"
                for s, bonus in self.bonus.items()
            )
        )

    def leave_and_return(self, login):
        self.site.unenrol(login)
        self.absent.add(login)
        self.sync()
        self.site.enrol(login)
        self.absent.remove(login)
        if self.has_teams:
            self.site.set_groups(login, [self.team[login]])
            self.unusual.add(login)

    def accept(self, login):
        if self.is_published and self.scores.get(self.team[login]) is not None:
            self.sync()
            for _ in range(2):  # a change of teams hides any other reason
                self.sync(f"--accept={login}@example.com", is_checked=False)
            if self.lab.dump()[login]["grade"] not in range(50):
                self.typed.pop(login, None)

    def race(self, login):
        # A grade that a TA saves during the write would be lost (see the manual).
        action = self.random.choice([self.submit, self.mark, self.comment, self.move])
        request = self.random.choice(
            REQUESTS if action == self.submit else REQUESTS[1:3]
        )
        with self.room.during(
            request, lambda: action(login), skip=self.random.randrange(3)
        ):
            assert self.room.main("sync") in (0, 1)
        self.room.capsys.readouterr()

    def kill(self, _):
        request, skip = self.random.choice(REQUESTS), self.random.randrange(3)
        self.room.kill_at(request, after=self.random.random() < 0.5, skip=skip)

    # ---- Guarantees ----

    def sync(self, *words, is_checked=True):
        self.lab.sync(*words)
        for team in {self.team[login] for login in STUDENTS.keys() - self.absent}:
            if self.scores.get(team) is not None:
                self.uploads[team][-1][2] = True
        rows = re.findall(r"(?s)<th[^>]*>Held by sync: (.*?)</tr>", self.lab.overview())
        held = html.unescape("".join(rows))
        for login, stored in self.lab.dump().items() if is_checked else ():
            name = (
                f"({login}@example.com)" if login.startswith("sam") else STUDENTS[login]
            )
            self.check(login, stored, name in held)
        assert self.lab.sync() == ""

    def check(self, login, stored, is_held):
        score, kind = self.scores.get(self.team[login]), kind_of(stored)
        is_team_due = all(map(self.is_due, self.mates(login)))
        assert (
            stored["comment"]
            == stored["files"].get("n.txt", "")
            == self.notes.get(login, "")
        )
        assert not kind or STUDENTS[login] in html.unescape(stored["files"][REPORT])
        assert not (kind and login in self.withheld)
        assert kind != "full" or is_team_due or is_held and login in self.unusual
        assert kind != "full" or self.is_published
        if login in self.typed:
            assert stored["grade"] == self.typed[login] and is_held == self.is_due(
                login
            )
        elif not self.is_due(login):
            assert stored["grade"] is None and not is_held
        elif is_held:
            assert score is None or login in self.unusual
        elif not self.is_published:
            assert stored["grade"] is None
        else:
            bonus = self.bonus.get(login, 0)
            grades = {min(100, round(each + bonus, 2)) for each in self.earned(login)}
            assert stored["gradebook"] in grades
        if score is not None and not (is_held or login in self.withheld):
            assert kind == (
                "full" if is_team_due and self.is_published else "provisional"
            )

    def run(self):
        actions = [self.submit] * 4 + [self.adjust, self.accept, self.race] * 2
        actions += [self.spoil, self.move, self.extend, self.extend, self.mark]
        actions += [self.comment, self.leave_and_return, self.kill, self.publish]
        for step in range(STEPS):
            if step == STEPS // 3:
                self.sync()
                self.due, self.is_over = self.site.now(), True
                self.lab.end()
            if step == 2 * STEPS // 3:
                self.publish(None)
            action, login = (
                self.random.choice(actions),
                self.random.choice(list(STUDENTS)),
            )
            self.log.append(f"{action.__name__} {login}")
            action(login)
            if self.random.random() < 0.4:
                self.log.append("sync")
                self.sync()
        self.sync()


@pytest.mark.parametrize("seed", range(int(os.environ.get("TERMS", 4))))
def test_a_random_term(fake_only, room, site, seed):
    term = Term(room, site, seed)
    try:
        term.run()
    finally:
        print(f"Seed {seed}:", ", ".join(term.log))
