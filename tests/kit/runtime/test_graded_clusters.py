"""Tests that graded real-cluster tests tolerate stalls and clean up afterwards."""

import json
import os
import random
import signal
import subprocess
import time
from contextlib import suppress

import pytest

from labs.course.lab_loader import lab_of
from tests.kit.leftovers import (
    check_nothing_is_left,
    nodes_with,
    peak_children,
    sockets_of,
    wait_for,
)
from tests.support import ROOT


def start(folder, lab, *prefix):
    """Starts the lab's real-cluster tests on the reference solution, with TMPDIR set to
    a subfolder of `folder`."""
    (folder / "tmp").mkdir()
    return subprocess.Popen(
        [*prefix, f"build/judge/{lab}-public", f"--lab={lab_of(lab).path}"]
        + [f"--host=build/hosts/solution/{lab}/host", "--gtest_filter=Real*"]
        + [f"--results={folder / 'results'}", f"--steps={folder / 'steps'}"],
        cwd=ROOT,
        env=os.environ | {"TMPDIR": str(folder / "tmp")},
        start_new_session=True,
    )


def verdicts(folder):
    lines = (folder / "results").read_text().splitlines()
    return {json.loads(line)["verdict"] for line in lines}


@pytest.mark.parametrize("lab", ["lab1", "lab2", "lab3", "lab4"])
def test_stalls_longer_than_the_timeouts_change_no_verdict(tmp_path, lab):
    """Pauses the judge, and therefore the network, for more than a retry interval."""
    judge = start(tmp_path, lab)
    stalls = 0
    while judge.poll() is None and stalls < 8:
        time.sleep(random.uniform(0.01, 0.05))
        with suppress(ProcessLookupError):
            judge.send_signal(signal.SIGSTOP)
            time.sleep(0.25)
            judge.send_signal(signal.SIGCONT)
        stalls += 1
    assert judge.wait() == 0
    assert stalls > 1 and verdicts(tmp_path) == {"passed"}
    check_nothing_is_left(tmp_path / "tmp", set())


def test_no_loopback_is_an_infrastructure_error(tmp_path):
    offline = ["unshare", "--user", "--map-root-user", "--net"]
    if subprocess.run([*offline, "true"], capture_output=True).returncode != 0:
        pytest.skip("this machine does not allow network namespaces")
    assert start(tmp_path, "lab1", *offline).wait() == 2
    assert verdicts(tmp_path) == {"infra-error"}


@pytest.mark.parametrize("name", ["SIGINT", "SIGKILL"])
def test_an_interrupted_judge_leaves_nothing(tmp_path, name):
    judge = start(tmp_path, "lab4")
    wait_for("nodes are running", lambda: len(nodes_with(tmp_path / "tmp")) >= 3)
    sockets = sockets_of(tmp_path / "tmp")
    os.killpg(judge.pid, signal.Signals[name])
    judge.wait()
    check_nothing_is_left(tmp_path / "tmp", sockets)


def test_the_hosts_of_killed_nodes_do_not_pile_up(tmp_path):
    peak = peak_children(start(tmp_path, "lab3"))
    # These tests start 21 nodes, and each killed node leaves two orphan processes.
    assert 3 <= peak <= 25


def test_a_full_temporary_folder_is_named(tmp_path):
    mount = 'mount -t tmpfs -o size=64k none "${TMPDIR:-/tmp}" && exec "$@"'
    small = ["unshare", "--map-root-user", "--mount", "sh", "-c", mount, "sh"]
    if subprocess.run([*small, "true"], capture_output=True).returncode != 0:
        pytest.skip("this machine does not allow mount namespaces")
    assert start(tmp_path, "lab2", *small).wait() == 2
    assert f"{tmp_path}/tmp, which is almost full" in (tmp_path / "results").read_text()
