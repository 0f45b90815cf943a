"""Checks that reports name the lines of the student's code that took a wrong step."""

import fcntl
import json
import os
import re
import struct
import subprocess
import termios
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from labs.framework.checkoff_questions.failure_summary import story, summary
from tests.verdicts.mutants.edited_solution import EditedSolution

CLUSTER = "Register.GetPerformsWriteBack"
SINGLE_NODE = "Register.GetSelectsHighestVersion"


@pytest.fixture(scope="module")
def no_write_back(tmp_path_factory: pytest.TempPathFactory) -> EditedSolution:
    out = tmp_path_factory.mktemp("no-write-back")
    return EditedSolution(out, "lab2", "register.c", "needed > 0 &&", "false &&")


@pytest.mark.parametrize("test", [CLUSTER, SINGLE_NODE])
def test_a_reply_is_shown_with_its_callers(
    no_write_back: EditedSolution, test: str
) -> None:
    reply = no_write_back.place("env_reply(env, op->request")
    call = no_write_back.place("finish(env, op, DYN_OK);\n    return DYN_OK;")
    where = f"replied in finish ({reply}), called from decide_get ({call})"
    assert where in no_write_back.report(test)
    assert where in (no_write_back.out / f"{test}.html").read_text()


def test_source_lines_are_only_in_the_report(
    no_write_back: EditedSolution, tmp_path: Path
) -> None:
    shown = no_write_back.result(CLUSTER, f"--trace={tmp_path}/run.jsonl")
    graded = no_write_back.result(CLUSTER, "--quiet")
    for key in "message", "fields":
        assert "register.c" in json.dumps(shown.pop(key))
        assert "register.c" not in json.dumps(graded.pop(key))
    assert "register.c" not in json.dumps(shown)
    assert "register.c" not in (tmp_path / "run.jsonl").read_text()
    assert shown | {"ms": 0} == graded | {"ms": 0}


def test_a_checkoff_gets_the_story_without_the_answer(
    no_write_back: EditedSolution,
) -> None:
    report = no_write_back.result(CLUSTER)["report"]
    assert "\n1. A client" in story(report) and "wrong step" not in story(report)
    assert "N - R + 1" in report["rule"]  # the broken rule, rather than the test's
    for label in "Rule", "Event", "Seen", "Again":
        assert label.ljust(10) in summary(report, "")


def test_the_summary_fits_a_narrow_terminal(no_write_back: EditedSolution) -> None:
    master, terminal = os.openpty()
    with open(master), open(terminal):
        fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("4H", 24, 80, 0, 0))
        output = subprocess.run(
            no_write_back.command(f"{CLUSTER}:Replica.FollowsTheWireProtocol"),
            env=os.environ | {"JUDGE_BRIEF": "yes"},
            stdout=subprocess.PIPE,
            stderr=terminal,
            text=True,
        ).stdout
    text = output[output.rindex("  Seen  ") :]
    lines = text[: text.index(" passed,")].splitlines()[:-1]
    assert "replied in finish" in text and "<- first wrong step" in text
    assert sum((len(line) + 79) // 80 for line in lines) <= 18, text


def test_a_handler_that_did_nothing_is_named(tmp_path: Path) -> None:
    send = "env_send(env, from, &reply);"
    bug = EditedSolution(tmp_path, "lab2", "register.c", send, "")
    for test in CLUSTER, "Replica.FollowsTheWireProtocol":
        assert '?" in on_message (register.c:' in bug.report(test)


def test_a_deletion_is_located(tmp_path: Path) -> None:
    check = "handoff_hint_id(set) != message->operation"
    bug = EditedSolution(tmp_path, "lab4", "handoff.c", check, "false")
    report = bug.report("Handoff.DeletesOnlyAcknowledgedHints")
    assert "deleted from its store in " in report
    assert bug.place("env_delete(env, store_key)") in report


def report_with_provided_files(
    out: Path, monkeypatch: pytest.MonkeyPatch, edit: tuple[str, str]
) -> str:
    monkeypatch.setenv("PROVIDED", str(ROOT / "solution/provided"))
    source = (ROOT / "solution/ring.c").read_text()
    bug = EditedSolution(out, "lab1", "ring.c", *edit, source=source)
    return bug.report("RingLookup.WrapsPastTheLargestToken")


def test_an_error_in_provided_code_names_the_caller(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    edit = "calloc(1, sizeof *created)", "malloc(sizeof *created)"
    report = report_with_provided_files(tmp_path, monkeypatch, edit)
    assert re.search(r"Seen undefined behaviour in \w+ at ring\.c:", report)
    assert "uninitialised" in report and "(provided code)" in report


def test_a_leak_of_provided_memory_names_the_caller(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    edit = "free(ring->members.items);", ""
    report = report_with_provided_files(tmp_path, monkeypatch, edit)
    assert re.search(r"leak of memory allocated in \w+ at ring\.c:", report)
