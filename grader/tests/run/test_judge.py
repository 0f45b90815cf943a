"""Tests that a judge leaves no processes or temporary files behind."""

import os
import time
from pathlib import Path

import pytest

from grader.run.judge_process import Judge, JudgeDied

# Starts a daemon in a new session and writes its PID to the file named by the second
# argument. Then sleeps if the first argument is "stay", and otherwise exits.
DAEMONISING = """#!/usr/bin/env -S python3 -IS
import os, sys, time
if os.fork() == 0:
    os.setsid()
    if daemon := os.fork():
        with open(sys.argv[2] + ".new", "w") as file:
            file.write(str(daemon))
        os.rename(sys.argv[2] + ".new", sys.argv[2])
    else:
        time.sleep(600)
    os._exit(0)
os.wait()
time.sleep(600 if sys.argv[1] == "stay" else 0)
"""


@pytest.mark.parametrize("how", ["stay", "end"])
def test_nothing_outlives_a_judge(tmp_path: Path, confine: Path, how: str) -> None:
    program, pid_file = tmp_path / "judge", tmp_path / "pid"
    program.write_text(DAEMONISING)
    program.chmod(0o755)
    judge = Judge(confine, [str(program), how, str(pid_file)], ["A.B"], tmp_path, "s")
    while how == "stay" and not pid_file.exists():
        time.sleep(0.01)
    if how == "stay":
        judge.stop()
    else:
        with pytest.raises(JudgeDied):
            judge.wait("A.B", None, None)
    assert not os.path.exists(f"/proc/{pid_file.read_text()}")


# Creates a temporary folder as a real cluster does, reports the folder's path, and
# waits to be killed.
LEAVES_FOLDER = """#!/bin/sh
mktemp -d -t dynamo-cluster.XXXXXX >"$1.new" && mv "$1.new" "$1" && sleep 600
"""


def test_a_killed_judge_leaves_no_temporary_files(
    tmp_path: Path, confine: Path
) -> None:
    program, report = tmp_path / "judge", tmp_path / "folder"
    program.write_text(LEAVES_FOLDER)
    program.chmod(0o755)
    judge = Judge(confine, [str(program), str(report)], ["A.B"], tmp_path, "s")
    while not report.exists() and judge.process.poll() is None:
        time.sleep(0.01)
    folder = Path(report.read_text().strip())
    assert folder.is_dir()
    judge.stop()
    assert not folder.exists()
