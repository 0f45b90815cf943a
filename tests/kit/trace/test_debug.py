"""Tests `make debug-labN` on clusters and scenarios, with gdb in batch mode."""

import json
import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.run_folder import file_lock
from tests.support import ROOT

WORK = ROOT / "build" / "debug-tests"
CLEAN = {name: value for name, value in os.environ.items() if "MAKE" not in name}
WORLD = "Register.GetReturnsLatestPut"
SINGLE_NODE = "Replica.FollowsTheWireProtocol"
REAL = "RealRegister.IsLinearizableWhileProcessesAreKilled"

# Each mistake is the body of a function that runs before lab 2's on_message.
FALSE_ACKNOWLEDGEMENT = """
    if (message->kind == MESSAGE_STORE) {
        env_send(env, from, &(struct message){.kind = MESSAGE_STORED,
            .operation = message->operation, .key = message->key,
            .version = message->version});
        return;
    }
"""
USE_AFTER_FREE = """
    if (message->kind == MESSAGE_STORE) {
        char *volatile block = malloc(1);

        free(block);
        *block = 1; /* the error */
    }
"""
UNINITIALISED = """
    if (message->kind == MESSAGE_STORE) {
        uint8_t *volatile block = malloc(1);

        env_timer(env, 9000000 + *block, 77, 0);
        free(block);
    }
"""
OVERFLOW = """
    if (message->kind == MESSAGE_STORE) {
        volatile int large = 2147483647;

        large += 1; /* the error */
    }
"""


@pytest.fixture(autouse=True)
def exclusive_build() -> Iterator[None]:
    """Serialises the tests, because they share hosts and replay scripts."""
    if not shutil.which("gdb"):
        pytest.skip("gdb is not installed")
    with file_lock(WORK / "lock"):
        yield


def source_with(name: str, mistake: str) -> str:
    """Copies lab 2's reference solution, adds the mistake, and returns SRC."""
    folder = WORK / name
    folder.mkdir(exist_ok=True)
    for pattern in ("quorum*", "register*", "masking*", "staleness*"):
        for path in (ROOT / "solution").glob(pattern):
            shutil.copy2(path, folder)
    text = (ROOT / "solution/register.c").read_text()
    start = text.index("const struct register_protocol")
    (folder / "register.c").write_text(
        text[:start]
        + "static void faulty(struct node *node, struct env *env, node_id from,\n"
        + "const struct message *message)\n{"
        + mistake
        + "on_message(node, env, from, message);\n}\n"
        + text[start:].replace("= on_message", "= faulty")
    )
    return str(folder.relative_to(ROOT))


def make(*arguments: str, gdb: tuple[str, ...] = ()) -> str:
    """Returns make's output. gdb runs the commands in `gdb` after it has stopped."""
    commands = WORK / "commands.gdb"
    commands.write_text("".join(f"{command}\n" for command in gdb))
    return subprocess.run(
        ["make", "JOBS=1", *arguments],
        cwd=ROOT,
        env=CLEAN | {"GDB_FLAGS": f"-nx -batch -x {commands}"},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=900,
        check=False,
    ).stdout


def debug_command(report: str) -> list[str]:
    found = re.search(r"Debug:? +make (.*)", report)
    assert found, report
    return found[1].split()


def events_of_page(output: str) -> list[dict[str, Any]]:
    found = re.search(r"file://(.*)\.html", output)
    assert found, output
    lines = Path(found[1] + ".jsonl").read_text().splitlines()
    return [json.loads(line) for line in lines[1:]]


def failure(test: str, name: str, mistake: str) -> str:
    """Runs a test on a wrong solution, and returns the report."""
    source = source_with(name, mistake)
    return make("test-lab2", f"T={test}", "SEED=1", f"SRC={source}")


def sent_before(events: list[dict[str, Any]], receipt: int) -> dict[str, Any]:
    """Returns the send event of the message that event `receipt` delivers."""
    return next(
        e for e in events if e["e"] == "send" and e["m"] == events[receipt]["m"]
    )


SHOW_MESSAGE = ('printf "from %u, number %lu\\n", from, message->operation',)


def test_stops_in_the_handler_of_the_faulty_event() -> None:
    report = failure(WORLD, "acknowledges", FALSE_ACKNOWLEDGEMENT)
    events = events_of_page(report)
    faulty = events[events[-1]["at"]]
    receipt = max(
        e["i"]
        for e in events[: faulty["i"]]
        if e["e"] == "recv" and e["n"] == faulty["n"]
    )
    assert re.search(rf"  Event     #{faulty['i']} .*stored", report)
    assert re.search(rf"\[#{faulty['i']}\]\s+<- first wrong step", report)

    output = make(*debug_command(report), gdb=SHOW_MESSAGE)
    assert "FAIL" not in output  # the saved run is reused
    assert re.search(r"#0 +faulty \(", output)
    assert f"up to the handler of\n#{receipt} " in output
    assert f"from {faulty['to']}, number {faulty['operation']}\n" in output


def test_reaches_a_branch_that_runs_only_after_a_crash() -> None:
    folder = WORK / "forgotten"
    shutil.copytree(ROOT / "solution", folder, dirs_exist_ok=True)
    path = folder / "coordinator.c"
    label, new = "case FORWARD_FORGOTTEN:", "case FORWARD_NEW:"
    wrong = f'{label}\nenv_note(env, "wrong branch");\n/* fallthrough */\n'
    text = path.read_text().replace(label, "").replace(new, wrong + new)
    path.write_text(text)
    line = text[: text.index("wrong branch")].count("\n") + 1
    source = f"SRC={folder.relative_to(ROOT)}"
    report = make("test-lab3", "T=Store.GetReturnsLatestPut", "SEED=1", source)
    # `finish` hits the breakpoint only if the selected handler takes the branch.
    output = make(*debug_command(report), gdb=(f"break coordinator.c:{line}", "finish"))
    assert re.search(r"Breakpoint \d+, on_forward .*wrong branch", output, re.S), output


def test_event_chooses_any_handler_on_any_node() -> None:
    report = failure(WORLD, "acknowledges", FALSE_ACKNOWLEDGEMENT)
    events = events_of_page(report)
    command = debug_command(report)
    receipt = next(e["i"] for e in events if e["e"] == "recv" and e["from"] != e["n"])
    send = sent_before(events, receipt)

    for number in (receipt, receipt + 1):  # a handler, and its first effect
        output = make(*command, f"EVENT={number}", gdb=SHOW_MESSAGE)
        assert f"Replayed n{send['to']} " in output
        assert f"from {send['n']}, number {send['operation']}\n" in output
    invoke = next(e["i"] for e in events if e["e"] == "invoke")
    assert " on_request (" in make(*command, f"EVENT={invoke}")
    start = next(e["i"] for e in events if e["e"] == "open")
    assert "open (" in make(*command, f"EVENT={start}")

    for value, message in [
        ("x", "EVENT must be the number of an event"),
        ("-1", "EVENT must be the number of an event"),
        ("9" * 30, "EVENT must be the number of an event"),
        ("99999", "this run has no event #99999"),
    ]:
        lines = make(*command, f"EVENT={value}").splitlines()
        assert len(lines) == 2 and message in lines[0], lines


@pytest.mark.parametrize(
    ("test", "name", "mistake"),
    [
        (WORLD, "frees", USE_AFTER_FREE),
        (SINGLE_NODE, "frees", USE_AFTER_FREE),
        (SINGLE_NODE, "overflows", OVERFLOW),
    ],
    ids=["cluster", "single-node", "undefined-behaviour"],
)
def test_stops_at_a_sanitizer_error(test: str, name: str, mistake: str) -> None:
    command = debug_command(failure(test, name, mistake))
    output = make(*command, gdb=("echo selected:\\n", "frame"))
    assert "/* the error */" in output.partition("selected:")[2], output


def test_nondeterminism_stops_at_the_first_difference() -> None:
    report = failure(WORLD, "uninitialised", UNINITIALISED)
    found = re.search(r"  Event     #\d+ n\d: sets timer \d+ for (\d+) ms", report)
    assert found, report
    gdb = ("break env_timer", "continue", "print after_ms")
    assert f"$1 = {found[1]}\n" in make(*debug_command(report), gdb=gdb)


def test_guesses_a_handler_of_a_single_node() -> None:
    report = failure(SINGLE_NODE, "acknowledges", FALSE_ACKNOWLEDGEMENT)
    output = make(*debug_command(report), gdb=("print message->kind",))
    assert "only a starting point" in output and "add EVENT=NUMBER" in output
    assert "= MESSAGE_STORE\n" in output


def test_a_restarted_node_has_the_store_of_its_last_start() -> None:
    scenario = WORK / "restart.scenario"
    scenario.write_text(
        "cluster program register nodes 3\nput tea green\nshow tea\n"
        "crash all\nrestart all\nget tea at 2\nexpect black\n"
    )
    report = make("scenario", f"SCENARIO={scenario}")
    events = events_of_page(report)
    restart = max(e["i"] for e in events if e["e"] == "open" and e["n"] == 2)
    command = debug_command(report)
    assert command[0] == "debug-lab2"
    output = make(
        *command, gdb=("break env_reply", "continue", "print reply->values[0]")
    )
    assert f"Replayed n2 from its start at #{restart}," in output
    assert '"green' in output.partition("$1 =")[2], output

    crash = next(e["i"] for e in events if e["e"] == "crash")
    assert f"no handler runs at #{crash} " in make(*command, f"EVENT={crash}")

    # The replica's reply can only come from the store that it was started with.
    query = [e for e in events if e["e"] == "send" and e["kind"] == "value"][-1]
    gdb = ("break env_send", "continue", "print message->value")
    output = make(*command, f"EVENT={query['i']}", gdb=gdb)
    assert '"green' in output.partition("$1 =")[2], output


def test_lab_4_stops_in_the_component_that_handles_the_event() -> None:
    command = ("debug-lab4", "T=lab4-hint")
    events = events_of_page(make(*command))
    labels = {e["m"]: e["kind"] for e in events if e["e"] == "send"}
    receipts = [e for e in events if e["e"] == "recv"]
    for label, function in [
        ("hint", "handoff_take"),
        ("hinted", "coordinator_on_message"),
        ("merged", "handoff_take"),  # the last one confirms the handoff
    ]:
        number = [e["i"] for e in receipts if labels[e["m"]] == label][-1]
        assert re.search(rf"#0 +{function} \(", make(*command, f"EVENT={number}"))


def test_a_run_that_passes_needs_its_page() -> None:
    for folder in ("failures", "traces"):
        (ROOT / f"build/hosts/solution/{folder}/{WORLD}.calls").unlink(missing_ok=True)
    case = (f"T={WORLD}", "SEED=1", "CASE=0")
    assert "has not failed" in make("debug-lab2", *case, "EVENT=0")
    assert not (ROOT / f"build/hosts/solution/failures/{WORLD}.calls").exists()
    make("trace-lab2", *case)
    assert "Replayed n1 " in make("debug-lab2", *case, "EVENT=0")


def test_real_processes_cannot_be_replayed() -> None:
    source = source_with("frees", USE_AFTER_FREE)
    output = make("debug-lab2", f"T={REAL}", f"SRC={source}")
    assert "  Debug  " not in output
    assert "runs on real processes" in output and "SCENARIO=FILE" in output


def test_an_encoded_set_is_printed_as_in_the_trace() -> None:
    scenario = WORK / "wipe.scenario"
    scenario.write_text(
        "cluster program dynamo nodes 3\nwipe 2\nsettle\nput tea green at 2\n"
    )
    command = ("debug-lab4", f"SCENARIO={scenario}")
    events = events_of_page(make(*command))
    merge = next(e for e in events if e["e"] == "send" and e["kind"] == "merge")
    assert merge["versions"] == "(2/disk2/gen0, 1) green of <2/disk2/gen0:1>"
    receipt = next(e["i"] for e in events if e["e"] == "recv" and e["m"] == merge["m"])
    output = make(*command, f"EVENT={receipt}", gdb=("print *message",))
    assert 'key = 3 bytes: "tea"' in output, output
    assert merge["versions"].replace("green", '"green"') in output, output
