"""Follows the advice in each refusal, and checks that all the work is then graded."""

import subprocess
from dataclasses import replace

import pytest

from grader.common.students import Source, person
from grader.common.submission import Submission
from grader.intake.read_submission import read_submission
from grader.tests.support.course import Course

WORK = {
    "ring.c": b'#include "ring_walk.h"\nint ring_open(void) { return walk(); }\n',
    "ring_walk.c": b"int walk(void) { return 0; }\n",
    "ring_walk.h": b"int walk(void);\n",
}
EVERYTHING = "tar czf $0 ."
# Maps a piece of advice to a script that follows it literally. Scripts run in the
# student's package, and write the submission to $0.
FOLLOW = {
    "Submit only answers.md and the .c and .h files from your starter/ folder": (
        "cd starter && tar czf $0 *.[ch]"
    ),
    "even if unfinished, together with any files that you split off": (
        "cd starter && tar czf $0 ring.c ring_*"
    ),
    "Submit both files in the same folder": f"mv include/* starter && {EVERYTHING}",
    "Submit only one folder": "tar czf $0 starter",
    "Submit only one, named ring.c": (
        f"mv starter/ring-2.c starter/ring.c && rm starter/ring-1.c && {EVERYTHING}"
    ),
    "Submit the actual file instead": "tar czhf $0 starter",
    "Create the archive from inside your folder": EVERYTHING,
    "Create a new .zip file": "python3 -m zipfile -c $0 starter",
    "Submit a single archive": "tar czf $0 starter",
    "Submit your C source code under this name": (
        f"mv saved starter/ring.c && {EVERYTHING}"
    ),
    "Remove unused code and generated data": (
        f"sed -i '/^[0-9]/d' starter/ring.c && {EVERYTHING}"
    ),
    "Submit only the files that your code needs": (
        f"rm starter/ring_try*.c && {EVERYTHING}"
    ),
}
MISTAKES = {
    "too many files": f"seq 100 | xargs touch && {EVERYTHING}",
    "too large": f"truncate -s 2M core && {EVERYTHING}",
    "too deep": f"mkdir -p $(seq -s / 31) && {EVERYTHING}",
    "wrong file": "echo hello >notes && tar czf $0 notes",
    "header elsewhere": f"mkdir include && mv starter/*.h include && {EVERYTHING}",
    "two folders": f"mkdir other && echo 'int old;' >other/ring.c && {EVERYTHING}",
    "two copies": (
        "mv starter/ring.c starter/ring-2.c && echo 'int old;' >starter/ring-1.c && "
        + EVERYTHING
    ),
    "link": "mv starter/ring.c work && ln -s ../work starter/ring.c && "
    "tar czf $0 starter",
    "absolute path": "tar czPf $0 $PWD/starter",
    "truncated": "tar cz starter | head -c 100 >$0",
    "nested": "tar czf 1.tgz starter && tar czf 2.tgz 1.tgz && tar czf 3.tgz 2.tgz && "
    "tar czf $0 3.tgz",
    "program": "mv starter/ring.c saved && head -c 99 /bin/sh >starter/ring.c && "
    + EVERYTHING,
    "large file": f"seq 9000 >>starter/ring.c && {EVERYTHING}",
    "many helpers": f"seq -f starter/ring_try%g.c 60 | xargs touch && {EVERYTHING}",
}


@pytest.mark.parametrize("mistake", MISTAKES)
def test_following_the_advice_works(course: Course, mistake: str) -> None:
    limits = replace(course.lab.limits, entries=90, unpacked_kb=1000, split_files=50)
    lab = replace(course.lab, limits=limits)
    home, upload = course.root / "home", course.root / "upload"
    (home / "starter").mkdir(parents=True)
    for name, text in WORK.items():
        (home / "starter" / name).write_bytes(text)

    def submit(script: str) -> Submission:
        subprocess.run(["sh", "-c", script, upload], cwd=home, check=True)
        return read_submission(Source(person("ada"), upload), lab)

    refusal = submit(MISTAKES[mistake]).refusal or ""
    scripts = [script for advice, script in FOLLOW.items() if advice in refusal]
    assert len(scripts) == 1, refusal
    submission = submit(scripts[0])
    assert (submission.refusal, submission.files) == (None, WORK)
