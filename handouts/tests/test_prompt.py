"""Tests the `make cluster` prompt through a pseudo-terminal: line editing, broken
student code, and cleanup at the end of a session."""

import json
import os
import shutil
import signal
import socket
import subprocess
import termios
from contextlib import closing, contextmanager

import pytest

from handouts.tests.sessions import TIMEOUT_S, Terminal, free_ports
from labs.course.lab import with_split
from labs.course.lab_loader import lab_of
from tests.kit.leftovers import check_nothing_is_left, processes_with, sockets_of
from tests.support import ROOT

SOLUTION = ROOT / "solution"
POSITION = "    return position_of(md5(key));"
USE_AFTER_FREE = """    if (key.size == 4) {
        volatile char *volatile block = malloc(1);
        free((void *)block);
        *block = 1;
    }
"""
STARTED_EXTENSION = """
#include "dynamo/surroundings.h"
void coordinator_surround(struct node *node, const struct surroundings *around)
{ if (node == NULL || around == NULL) abort(); }
const struct version_rules *coordinator_rules(const struct node *node) { return NULL; }
int coordinator_next(struct node *node, struct env *env, struct slice after,
                     struct slice *key, struct slice *set) { return DYN_ETODO; }
int coordinator_merge(struct node *node, struct env *env, struct slice key,
                      struct slice set, struct slice *held) { return DYN_ETODO; }
int coordinator_drop(struct node *node, struct env *env, struct slice key)
{ return DYN_ETODO; }
"""


def sources(name, lab, changed):
    """Creates a directory for SRC that contains the lab's reference solution, with the
    files in `changed` replaced."""
    folder = ROOT / "build/prompt-tests" / name
    folder.mkdir(parents=True, exist_ok=True)
    for path in with_split(SOLUTION, lab_of(lab).files).values():
        shutil.copy(path, folder)
    for file, text in changed.items():
        (folder / file).write_text(text)
    return folder.relative_to(ROOT)


@contextmanager
def cluster(folder, *options, port=None):
    (folder / "tmp").mkdir(exist_ok=True)
    command = ["env", f"TMPDIR={folder / 'tmp'}", "make", "cluster", "NODES=3"]
    command += [f"PORT={port or free_ports(3)}", f"DATA={folder / 'data'}", *options]
    with closing(Terminal(command, ROOT)) as terminal:
        yield terminal, terminal.read()


def press(terminal, keys):
    os.write(terminal.master, keys.encode())
    return terminal.read()


def redis_reply(port, command):
    with socket.create_connection(("127.0.0.1", port), TIMEOUT_S) as client:
        client.sendall(f"{command}\r\n".encode())
        return client.recv(1000).decode().splitlines()[-1]


def test_line_editing_resumes_after_the_shell_changes_the_terminal_mode(tmp_path):
    with cluster(tmp_path, "SIMULATED=1") as (terminal, _):
        mode = termios.tcgetattr(terminal.master)
        mode[3] |= termios.ICANON | termios.ECHO
        termios.tcsetattr(terminal.master, termios.TCSANOW, mode)
        assert "nothing" in terminal.enter("get tea")  # waits for raw mode


def test_lines_can_be_edited_and_recalled_in_a_later_session(tmp_path):
    previous, start_of_line, backspace = "\x10", "\x01", "\x7f"
    with cluster(tmp_path) as (terminal, _):
        assert "show node 3" in terminal.enter("help")
        assert terminal.enter(f"put x ab{backspace}{start_of_line}bob ").startswith(
            "OK"
        )
        assert terminal.enter("get x") == "a\n"
        terminal.enter("quit")
        assert terminal.process.wait() == 0
    with cluster(tmp_path) as (terminal, banner):
        assert "Type reset" in banner
        assert terminal.enter(previous * 2) == "a\n"
        terminal.enter("reset")
        assert terminal.enter("get x") == "nothing\n"


def test_mistakes_do_not_end_the_session(tmp_path):
    precious = tmp_path / "old.scenario"
    precious.write_text("kept")
    with cluster(tmp_path) as (terminal, _):
        terminal.enter("crash 2")
        for line, words in {
            "crahs 1": "expected a command, not 'crahs'",
            "alice gte x": "did you mean 'get'",
            "join 6": "'join' is for lab 4",
            "get x at 2": "node 2 is down",
            "expect a": "there has been none",
            "skew 1 by 5": "only in the simulator",
            "save": "expected a file name",
            f"save {precious}": "already exists",
            f"save {tmp_path}/missing/x": "missing/x.scenario: No such file",
        }.items():
            printed = terminal.enter(line)
            assert printed.startswith("error: ") and words in printed, line
        assert terminal.enter("put x a") == "OK, stored on nodes 1 3\n"
        assert terminal.enter("show 3").endswith("type: show node 3\n")
        assert "show node" not in terminal.enter("show x")
    assert precious.read_text() == "kept"


def test_a_scenario_runs_under_the_name_it_was_saved_with(tmp_path):
    with cluster(tmp_path) as (terminal, _):
        terminal.enter("put x a")
        terminal.enter(f"save {tmp_path}/mine")
    command = ["make", "-s", "scenario", f"SCENARIO={tmp_path}/mine"]
    printed = subprocess.check_output(command, cwd=ROOT, text=True)
    assert "> put x a\n" in printed and "No expectation failed." in printed


def test_the_page_includes_redis_clients(tmp_path):
    port = free_ports(3)
    with cluster(tmp_path, port=port) as (terminal, _):
        with socket.create_connection(("127.0.0.1", port + 1)) as client:
            client.sendall(b"SET x a\r\n")
            assert client.recv(100) == b"+OK\r\n"
        assert terminal.enter("alice get x") == "a\n"
        assert terminal.enter("page") == f"file://{tmp_path}/data/session.html\n"
    lines = (tmp_path / "data/session.jsonl").read_text().splitlines()
    invoked = [each for each in map(json.loads, lines) if each.get("e") == "invoke"]
    assert [(each["name"], each["do"]) for each in invoked] == [
        ("redis", "get"),
        ("redis", "put"),
        ("alice", "get"),
    ]


def test_a_wipe_at_the_prompt_is_allowed_but_a_lost_store_is_not(tmp_path):
    with cluster(tmp_path, "PROGRAM=register") as (terminal, _):
        terminal.enter("put x a")
        assert terminal.enter("wipe 1") == ""
        assert "node 1   nothing\n" in terminal.enter("show x")
        terminal.enter("crash 1")
        shutil.rmtree(tmp_path / "data/node-1")
        assert "would lose acknowledged writes" in terminal.enter("restart 1")
        assert terminal.enter("get x") == "a\n"


def test_a_sanitizer_error_is_shown_and_the_other_nodes_keep_running(tmp_path):
    text = (
        (SOLUTION / "ring.c").read_text().replace(POSITION, USE_AFTER_FREE + POSITION)
    )
    line = text.splitlines().index("        *block = 1;") + 1
    source = sources("use-after-free", "lab1", {"ring.c": text})
    with cluster(tmp_path, f"SRC={source}") as (terminal, _):
        printed = terminal.enter("get boom at 2")
        assert "heap-use-after-free" in printed
        assert f"in ring_position at ring.c:{line}" in printed
        assert terminal.enter("show") == "node 1   up\nnode 2   down\nnode 3   up\n"
        terminal.enter("restart 2")
        assert terminal.enter("put x a at 2").startswith("OK")


@pytest.mark.parametrize("real", ["REAL=0", "REAL=1"])
def test_printf_reaches_the_terminal_in_a_scenario(tmp_path, real):
    statement = '    if (key.size == 5)\n        printf("five bytes\\n");\n'
    text = (SOLUTION / "ring.c").read_text().replace(POSITION, statement + POSITION)
    source = sources(
        f"printf-{real[-1]}", "lab1", {"ring.c": "#include <stdio.h>\n" + text}
    )
    (tmp_path / "s.scenario").write_text("get apple at 2\n")
    command = ["make", "-s", "scenario", f"SCENARIO={tmp_path}/s", f"SRC={source}"]
    printed = subprocess.check_output([*command, real], cwd=ROOT, text=True)
    assert "node 2 prints: five bytes\n" in printed.partition("> get")[2]


def test_save_replaces_only_its_own_unchanged_file(tmp_path):
    save = f"save {tmp_path}/mine"
    with cluster(tmp_path) as (terminal, _):
        terminal.enter(save)
        assert "replacing" in terminal.enter(save)
        (tmp_path / "mine.scenario").write_text("edited")
        assert "already exists" in terminal.enter(save)
        assert "replacing" in terminal.enter(f"{save} overwrite")


def test_a_stub_is_reported(tmp_path):
    source = sources("stub", "lab1", {"ring.c": (ROOT / "starter/ring.c").read_text()})
    with cluster(tmp_path, f"SRC={source}") as (terminal, printed):
        assert terminal.process.wait() != 0
    assert "ring_open in ring.c is still a stub" in printed
    assert not list((tmp_path / "data").glob("node-*"))


def test_an_unfinished_coordinator_is_rejected_in_lab_4(tmp_path):
    """The extension has been started, so the build does not replace the file."""
    lab3 = ROOT / "tests/solutions/alternatives/lab3-lists/coordinator.c"
    text = lab3.read_text() + STARTED_EXTENSION
    source = sources("lab3-coordinator", "lab4", {"coordinator.c": text})
    with cluster(tmp_path, f"SRC={source}") as (terminal, printed):
        assert "your coordinator.c does not support lab 4" in printed
        assert terminal.process.wait() != 0


@pytest.mark.parametrize("ending", ["Ctrl-C", "Ctrl-D", "make", "launcher"])
def test_nothing_is_left_behind(tmp_path, ending):
    """Ends a session while one node is paused. In the "make" and "launcher" cases, the
    named process is killed with SIGKILL."""
    source = sources(f"ending-{ending}", "lab1", {})
    with cluster(tmp_path, f"SRC={source}") as (terminal, _):
        terminal.enter("pause 2")
        sockets = sockets_of(tmp_path / "tmp")
        assert len(sockets) == 9  # two per node, plus one in the proxy
        if ending == "make":
            terminal.process.kill()
        elif ending == "launcher":
            processes = processes_with(tmp_path / "tmp")
            (launcher,) = [p for p in processes if b"--parent" in processes[p]]
            os.kill(launcher, signal.SIGKILL)
        else:
            terminal.enter({"Ctrl-C": "\x03", "Ctrl-D": "\x04"}[ending])
        check_nothing_is_left(tmp_path / "tmp", sockets)


def test_tab_completes_commands_and_lists_alternatives(tmp_path):
    with cluster(tmp_path, "SIMULATED=1") as (terminal, _):
        terminal.enter("> PUT\tx\ty")
        assert terminal.enter("alice ge\tx") == "y\n"
        assert {"reload", "reset"} <= set(press(terminal, "re\t\x03").split())


def test_editing_keys_act_on_whole_characters(tmp_path):
    left, backspace = "\x02", "\x7f"
    port = free_ports(3)
    with cluster(tmp_path, port=port) as (terminal, _):
        terminal.enter(f"put x cr茶é{backspace}{left}è🍵")
        assert redis_reply(port, "GET x") == "crè🍵茶"


@pytest.mark.parametrize("simulated", [0, 1])
def test_ctrl_c_cancels_a_line_or_a_command(tmp_path, simulated):
    with cluster(tmp_path, f"SIMULATED={simulated}") as (terminal, _):
        terminal.enter("put x a")
        for keys in ["put x b", "wait 20000\n", "put x c"]:
            assert press(terminal, keys + "\x03").endswith("^C\n")
            assert terminal.enter("get x") == "a\n"
        terminal.enter("quit")
        assert terminal.process.wait() == 0


@pytest.mark.parametrize("ending", ["fg", "kill"])
def test_job_control(tmp_path, ending):
    """The test uses dash because it does not reset the terminal mode when a job is
    suspended."""
    port, tmp = free_ports(3), tmp_path / "tmp"
    tmp.mkdir()
    with closing(Terminal(["env", "PS1=\nsh\n> ", "dash", "-i"], ROOT)) as shell:
        shell.read()
        mode = termios.tcgetattr(shell.master)
        options = f"NODES=3 PORT={port} DATA={tmp_path}/data"
        press(shell, f"TMPDIR={tmp} make cluster {options}\n")
        shell.enter("put x a")
        assert press(shell, "get\x1a").endswith("sh\n")
        assert termios.tcgetattr(shell.master) == mode
        press(shell, "bg\n")
        assert redis_reply(port, "GET x") == "a"
        if ending == "fg":
            os.write(shell.master, b"fg\n")
            printed = shell.enter(" x")
            # read() may return early when the prompt is redrawn.
            while "x\n" not in printed:
                printed += shell.read()
            assert printed.endswith("get x\na\n")
            shell.enter("quit")
        else:
            # Do not wait for a prompt, because the job's last message may follow it.
            os.write(shell.master, b"kill %1\n")
        check_nothing_is_left(tmp, set())
        assert termios.tcgetattr(shell.master) == mode


@pytest.mark.parametrize("simulated", [0, 1])
def test_reload_runs_edited_code_and_keeps_the_data(tmp_path, simulated):
    correct = (SOLUTION / "ring.c").read_text()
    buggy = correct.replace(POSITION, USE_AFTER_FREE + POSITION)
    source = sources(f"reload's {simulated}", "lab1", {"ring.c": buggy})
    file = ROOT / source / "ring.c"
    with cluster(tmp_path, f"SRC={source}", f"SIMULATED={simulated}") as (terminal, _):
        terminal.enter("put x a")
        file.write_text(correct + "syntax error")
        assert "changes to ring.c" in terminal.enter("get x")
        assert "the build failed" in terminal.enter("reload")
        terminal.enter("crash 2")
        assert terminal.enter("restart 2") == ""
        assert "in ring_position at ring.c" in terminal.enter("get boom at 2")
        assert terminal.enter("page").startswith("file://")
        file.write_text(correct)
        assert "error" not in terminal.enter("reload")
        assert terminal.enter("get boom at 2") == "nothing\n"
        assert terminal.enter("get x") == "a\n"
        terminal.enter("quit")


@pytest.mark.parametrize("damaged", ["", "cluster.json", "cluster.name", "*/data.mdb"])
def test_unusable_data_is_kept_until_reset(tmp_path, damaged):
    """If `damaged` is empty, the data is unusable because the cluster size differs."""
    with cluster(tmp_path) as (terminal, _):
        terminal.enter("put x a")
        terminal.enter("quit")
    for file in (tmp_path / "data").glob(damaged) if damaged else []:
        file.write_text("?" * 10000)
    nodes = 3 if damaged else 2
    with cluster(tmp_path, f"NODES={nodes}") as (terminal, banner):
        assert f"reset to delete the data in {tmp_path}/data" in banner
        for line in ["get x", "page", "reload"]:
            assert "error: " in terminal.enter(line)
        assert len(list(tmp_path.glob("data/*/data.mdb"))) == 3
        terminal.enter("reset")
        assert terminal.enter("get x") == "nothing\n"
        assert len(list(tmp_path.glob("data/*/data.mdb"))) == nodes


def test_a_failed_restart_is_attributed_to_its_node(tmp_path):
    head, name, rest = (SOLUTION / "register.c").read_text().partition(" on_open(")
    check = """{
    struct slice k = {0}, v;
    int entries = 0;
    while (env_next(env, k, &k, &v) == DYN_OK)
        entries++;
    assert(node->config.self != 2 || entries < 2);"""
    text = "#include <assert.h>\n" + head + name + rest.replace("{", check, 1)
    source = sources("failed-restart", "lab2", {"register.c": text})
    (tmp_path / "s.scenario").write_text(
        "cluster program register nodes 3\nload 200\nwait 150\ncrash all\nrestart all\n"
    )
    command = ["make", "-s", "scenario", f"SCENARIO={tmp_path}/s", f"SRC={source}"]
    subprocess.run([*command, "REAL=1", f"RECORD={tmp_path}/run"], cwd=ROOT)
    events = map(json.loads, (tmp_path / "run.jsonl").read_text().splitlines())
    assert [e["n"] for e in events if e.get("text") == "fails to restart"] == [2]
