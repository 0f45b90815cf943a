"""Tests the judge's error handling, process cleanup and result output."""

import os
import re
import signal
import subprocess
import time
from pathlib import Path

import pytest

from tests.kit.judge import bad_ring
from tests.kit.judge.bad_ring import EFFICIENCY, JUDGE, LAB, LEAVE
from tests.kit.leftovers import peak_children
from tests.support import PYTHON, ROOT

FAULTY_BODIES = {
    "loops": """
    for (volatile int i = 0;; i = 1)
        continue;""",
    "touches_freed": """
    char *volatile at = malloc(4);
    free(at);
    at[1] = 0;""",
}


@pytest.fixture(scope="session")
def starter(judge_built: None, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A host built from the starter file, with only one function modified."""
    folder = tmp_path_factory.mktemp("starter")
    built = bad_ring.compile_host(folder, bad_ring.source(FAULTY_BODIES), rules=False)
    assert built.returncode == 0, built.stderr
    (folder / "out/warnings").unlink()  # only the modified function causes them
    return folder / "out" / "host"


@pytest.fixture
def looping(starter: Path, tmp_path: Path) -> Path:
    """A host whose ring_leave never returns."""
    return bad_ring.committing(starter.read_bytes(), 1, tmp_path / "looping-host")


def check_infra(run: bad_ring.Run, *words: str) -> None:
    """Checks for an infrastructure error, which must never count against a student."""
    assert run.status not in (0, 1)
    assert run.result["verdict"] == "infra-error"
    assert run.kind == "infra"
    assert "which could not run" in run.stdout.splitlines()[-1]
    for word in words:
        assert word in run.message


def check_fatal_error(run: bad_ring.Run, *words: str) -> None:
    """Checks that the judge exited with status 3 and a one-line error message."""
    assert run.status == 3
    assert run.stderr.startswith("judge: ")
    assert run.stderr.count("\n") == 1
    for word in words:
        assert word in run.stderr


# ---- Infrastructure errors ----


def test_a_missing_host_is_an_infra_error(judge_built: None, results: Path) -> None:
    check_infra(bad_ring.judge("/nonexistent/host", results=results), "started")


def test_a_non_executable_host_is_an_infra_error(
    judge_built: None, tmp_path: Path, results: Path
) -> None:
    host = tmp_path / "host"
    host.write_text("")
    host.chmod(0o644)
    check_infra(bad_ring.judge(host, results=results), "started")


@pytest.mark.parametrize(
    ("script", "words"),
    [
        (None, ""),
        ("echo 'bwrap: no namespaces here' >&2; exit 1", "no namespaces here"),
        ("echo 'confine: no such user' >&2; exit 125", "no such user"),
    ],
)
def test_a_failing_sandbox_is_an_infra_error(
    script: str | None, words: str, starter: Path, results: Path
) -> None:
    wrap = ["/nonexistent/sandbox"] if script is None else ["sh", "-c", script]
    flags = [f"--wrap={word}" for word in wrap]
    run = bad_ring.judge(starter, LEAVE, *flags, results=results)
    check_infra(run, "started", words)


def test_results_that_cannot_be_written_stop_the_judge(starter: Path) -> None:
    missing = Path("/nonexistent/results.jsonl")
    run = bad_ring.judge(starter, "--steps=", results=missing)
    check_fatal_error(run, str(missing))


def test_a_full_disk_stops_the_judge(starter: Path, tmp_path: Path) -> None:
    full = tmp_path / "full.jsonl"
    full.symlink_to("/dev/full")
    run = bad_ring.judge(starter, EFFICIENCY, results=full)
    check_fatal_error(run, str(full), "disk")
    assert bad_ring.processes_of(str(starter)) == []


def test_debug_command_is_omitted_if_steps_cannot_be_saved(
    starter: Path, tmp_path: Path, results: Path
) -> None:
    (tmp_path / "file").write_text("")
    run = bad_ring.judge(
        starter, LEAVE, f"--steps={tmp_path}/file/steps", results=results
    )
    assert run.kind == "expectation"
    assert "debug" not in run.fields


@pytest.mark.parametrize(
    ("text", "words"),
    [
        (None, ["lab.toml"]),
        ("id = \n", ["lab.toml", "line 1"]),
        ("id = 'lab1'\n", ["lab.toml", "title"]),
        ("part = [1]\nid = 'a'\ntitle = 'b'\nhandout = 'c'\n", ["lab.toml", "part"]),
    ],
)
def test_a_broken_lab_file_stops_the_judge(
    text: str | None, words: list[str], starter: Path, tmp_path: Path, results: Path
) -> None:
    lab = tmp_path / "lab.toml"
    if text is not None:
        lab.write_text(text)
    run = bad_ring.judge(starter, lab=lab, results=results)
    check_fatal_error(run, *words)
    assert run.results == []


@pytest.mark.parametrize(
    ("flags", "words"),
    [
        (["--seed=x"], ["--seed"]),
        (["--case=-1"], ["--case"]),
        (["--hots=x"], ["--hots"]),
    ],
)
def test_an_invalid_option_stops_the_judge(
    flags: list[str], words: list[str], starter: Path, results: Path
) -> None:
    check_fatal_error(bad_ring.judge(starter, LEAVE, *flags, results=results), *words)


def test_a_test_that_does_not_exist_does_not_pass(starter: Path, results: Path) -> None:
    run = bad_ring.judge(starter, "RingLeave.NoSuchTest", results=results)
    check_fatal_error(run, "RingLeave.NoSuchTest")


def test_the_summary_lists_only_the_selected_parts(
    starter: Path, tmp_path: Path, results: Path
) -> None:
    lab = tmp_path / "lab.toml"
    text = LAB.read_text()
    for part, points in {"A": 11, "B": 22, "C": 44}.items():
        text = text.replace(
            f'id = "{part}"\n', f'id = "{part}"\nhidden_points = {points}\n'
        )
    lab.write_text(text)
    run = bad_ring.judge(
        starter,
        "RingLookup.FindsFirstTokenAtOrAfterPosition",
        lab=lab,
        results=results,
    )
    assert run.status == 1, run.stdout + run.stderr
    end = run.stdout.splitlines()[-4:]
    counts = r"0 of \d+ tests pass, \d+ not run"
    assert re.fullmatch(rf"  Part tokens +{counts}  \(worth 51 points\)", end[0])
    assert end[1].strip() == "Some of these points come from hidden tests."
    assert end[2] == "0 passed, 0 failed, 1 not written yet"
    assert end[3] == "Next: ring_join_at in ring.c; 1 test depends on it"


def test_self_study_output_does_not_mention_grading(
    starter: Path, tmp_path: Path, results: Path
) -> None:
    lab = tmp_path / "lab.toml"
    lab.write_text("self_study = true\n" + LAB.read_text())
    output = bad_ring.judge(starter, "*", lab=lab, results=results).stdout
    assert output.count("\n  Part ") == 3
    assert not re.search(r"(?i)\bpoints?\b|hidden|grad", output)


# ---- The todo list and the "Next:" line ----

JOIN = "RingJoin.RejectsInvalidWeightsAndDuplicates"
POSITION = "RingPosition.IsBigEndianMd5OfKey"
DECODE = "Table.RoundTrips"


def todos(run: bad_ring.Run) -> dict[str, int]:
    """Returns the number of tests that depend on each stub, in the order listed."""
    line = r"(?m)^  todo  (\w+) \(ring\.c\): (?:(\d+) tests|\w+\.\w+)$"
    return {name: int(count or 1) for name, count in re.findall(line, run.stdout)}


def in_order(path: Path, *tests: str) -> Path:
    """Writes a copy of lab.toml in which `tests` come before all other tests."""
    text = LAB.read_text()
    for test in reversed(tests):
        (line,) = re.findall(rf'.*"{test}".*\n', text)
        text = text.replace(line, "").replace("test = [\n", f"test = [\n{line}")
    path.write_text(text)
    return path


def test_unimplemented_functions_are_listed_once(starter: Path, results: Path) -> None:
    run = bad_ring.judge(starter, "*", results=results)
    blocked = [r for r in run.results if "DYN_ETODO" in str(r["message"])]
    assert len(blocked) > 30 and run.stdout.count("  todo  ") < 10
    assert sum(todos(run).values()) == len(blocked)
    assert f", {len(blocked)} not written yet\n" in run.stdout
    assert all(r["verdict"] == "failed" for r in blocked)
    assert blocked == [r for r in run.results if "unimplemented" in r]


def test_a_result_names_the_unimplemented_function(
    starter: Path, results: Path
) -> None:
    (result,) = bad_ring.judge(starter, JOIN, results=results).results
    assert result["unimplemented"] == {"function": "ring_join", "file": "ring.c"}
    assert result["fault"] == "student"


def test_the_next_function_is_the_first_in_the_order_of_work(
    starter: Path, tmp_path: Path, results: Path
) -> None:
    """The order of the parts takes precedence over the order of the tests."""
    lab = in_order(tmp_path / "lab.toml", DECODE)
    head, a, b, *rest = lab.read_text().split("[[part]]\n")
    ends = []
    for parts in ([a, b], [b, a]):
        lab.write_text("[[part]]\n".join([head, *parts, *rest]))
        run = bad_ring.judge(starter, f"{JOIN}:{DECODE}", lab=lab, results=results)
        function, count = next(iter(todos(run).items()))
        ends.append(run.stdout.splitlines()[-1])
        assert ends[-1] == f"Next: {function} in ring.c; {count} test depends on it"
    assert ends[0].startswith("Next: ring_join ") and ends[0] != ends[1]


def test_an_unimplemented_helper_is_listed_instead_of_its_caller(
    judge_built: None, tmp_path: Path, results: Path
) -> None:
    # The very long line must not break the scan for stubs.
    text = bad_ring.source(FAULTY_BODIES) + f"// {'x' * 200_000}\n"
    head, ring_join, rest = text.partition("int ring_join(")
    rest = rest.replace("return DYN_ETODO;", "return change(node);", 1)
    change = """static int change(node_id node)
{
    (void)node;
    return DYN_ETODO;
}

"""
    built = bad_ring.compile_host(
        tmp_path, head + change + ring_join + rest, rules=False
    )
    assert built.returncode == 0, built.stderr
    run = bad_ring.judge(tmp_path / "out" / "host", JOIN, results=results)
    assert todos(run) == {"change": 1}


@pytest.mark.parametrize("first", [POSITION, JOIN])
def test_next_names_the_printed_failure_rather_than_a_stub(
    starter: Path, tmp_path: Path, results: Path, first: str
) -> None:
    lab = in_order(tmp_path / "lab.toml", first)
    run = bad_ring.judge(starter, f"{POSITION}:{JOIN}", lab=lab, results=results)
    assert run.stdout.splitlines()[-2] == f"Next: {POSITION}, which fails"
    assert todos(run) == {"ring_join": 1}


def test_a_failing_run_ends_with_the_command_to_run_next(
    starter: Path, results: Path
) -> None:
    run = bad_ring.judge(starter, f"{POSITION}:{EFFICIENCY}", results=results)
    assert "1 passed, 1 failed\n" in run.stdout
    name, command = run.stdout.splitlines()[-2:]
    assert name == f"Next: {POSITION}, which fails"
    assert f"  Again     {command.strip()}\n" in run.stdout


@pytest.mark.parametrize(
    ("test", "step", "text"),
    [
        (JOIN, "members", "ring_join in ring.c; 1 test depends on it"),
        (POSITION, "positions", f"{POSITION}, which fails"),
        (POSITION, "x" * 35, POSITION),  # the line must fit in 100 columns
    ],
)
def test_next_links_to_the_step(
    starter: Path, tmp_path: Path, results: Path, test: str, step: str, text: str
) -> None:
    lab, original = tmp_path / "lab.toml", ROOT / "labs/lab1-ring/lab.toml"
    lab.write_text(
        original.read_text().replace(f'{test}"', f'{test}", step = "{step}"')
    )
    run = bad_ring.judge(starter, test, lab=lab, results=results)
    assert f"\nNext: {text} (handouts/lab1.html#{step})\n" in run.stdout


def test_the_repository_has_no_handout_to_link_to(starter: Path) -> None:
    command = [str(JUDGE), f"--host={starter}", f"--lab={LAB}", "--steps="]
    command.append(f"--gtest_filter={POSITION}")
    output = subprocess.run(command, cwd=ROOT, capture_output=True, text=True).stdout
    assert "  Rule  " in output and "handouts/" not in output


def test_a_passing_case_suggests_the_other_cases(starter: Path, results: Path) -> None:
    run = bad_ring.judge(starter, EFFICIENCY, "--case=1", results=results)
    assert run.stdout.splitlines()[-1].startswith("Next: omit CASE=")


def test_the_host_option_is_required(judge_built: None, results: Path) -> None:
    check_fatal_error(bad_ring.judge("", results=results), "--host")


# ---- The environment of a host ----

LIST_DESCRIPTORS = """
import json, os, stat, sys
def kind(fd):
    try:
        mode = os.fstat(fd).st_mode
    except OSError:
        return None
    return next(n for n, t in (("socket", stat.S_ISSOCK), ("pipe", stat.S_ISFIFO),
                ("device", stat.S_ISCHR), ("file", stat.S_ISREG),
                ("folder", stat.S_ISDIR)) if t(mode))
found = {fd: kind(fd) for fd in range(1024)}
with open(sys.argv[1], "w") as out:
    json.dump({str(fd): k for fd, k in found.items() if k}, out)
os.execv(sys.argv[2], sys.argv[2:])
"""


def test_a_fork_server_inherits_four_descriptors(
    starter: Path, tmp_path: Path, results: Path
) -> None:
    """No other descriptor leaks, including those that the judge inherited."""
    seen = tmp_path / "seen.json"
    words = [PYTHON, "-I", "-c", LIST_DESCRIPTORS, str(seen)]
    extra = os.open("/etc/passwd", os.O_RDONLY)
    try:
        done = subprocess.run(
            [str(JUDGE), f"--host={starter}", f"--lab={LAB}", f"--results={results}"]
            + [f"--wrap={word}" for word in words]
            + [f"--gtest_filter={LEAVE}", f"--steps={tmp_path}/failures"],
            pass_fds=[extra],
            capture_output=True,
            timeout=60,
            check=False,
        )
    finally:
        os.close(extra)
    assert done.returncode == 1, done.stderr
    assert seen.read_text() == (
        '{"0": "device", "1": "device", "2": "pipe", "3": "socket"}'
    )


def test_sanitizer_options_in_the_environment_are_ignored(
    starter: Path, tmp_path: Path, results: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    log = tmp_path / "log"
    log.mkdir()
    monkeypatch.setenv(
        "ASAN_OPTIONS", f"exitcode=0:help=1:verbosity=2:log_path={log}/asan"
    )
    monkeypatch.setenv("UBSAN_OPTIONS", f"halt_on_error=0:log_path={log}/ubsan")
    run = bad_ring.judge(starter, EFFICIENCY, results=results)
    assert run.result["verdict"] == "passed", run.message
    assert list(log.iterdir()) == []


# ---- Process cleanup ----


def test_a_grandchild_holding_the_pipes_does_not_block_the_judge(
    starter: Path, tmp_path: Path, results: Path
) -> None:
    script = tmp_path / "wrap.sh"
    script.write_text(
        f'#!/bin/sh\nsleep 300 &\necho $! >>"{tmp_path}/pids"\nexec "$@"\n'
    )
    script.chmod(0o755)
    started = time.monotonic()
    try:
        run = bad_ring.judge(starter, EFFICIENCY, f"--wrap={script}", results=results)
        assert run.result["verdict"] == "passed"
        results.unlink()
        run = bad_ring.judge(starter, LEAVE, f"--wrap={script}", results=results)
        assert run.kind == "expectation"
        assert time.monotonic() - started < 150
    finally:
        for pid in (tmp_path / "pids").read_text().split():
            os.kill(int(pid), signal.SIGKILL)


def test_a_host_crash_is_reported_promptly_despite_a_grandchild(
    starter: Path, tmp_path: Path, results: Path
) -> None:
    """The sandbox's background process also keeps the channel open."""
    script = tmp_path / "wrap.sh"
    script.write_text(
        f'#!/bin/sh\nsleep 300 &\necho $! >>"{tmp_path}/pids"\nkill -SEGV $$\n'
    )
    script.chmod(0o755)
    started = time.monotonic()
    try:
        run = bad_ring.judge(starter, LEAVE, f"--wrap={script}", results=results)
        assert run.kind in ("crash", "infra")
        assert time.monotonic() - started < 150
    finally:
        for pid in (tmp_path / "pids").read_text().split():
            os.kill(int(pid), signal.SIGKILL)


def test_no_process_is_left(starter: Path, results: Path) -> None:
    bad_ring.judge(starter, "*", results=results)
    assert bad_ring.processes_of(str(starter)) == []


def test_dead_hosts_do_not_accumulate(starter: Path, tmp_path: Path) -> None:
    """Each failure kills one or two hosts, which must not be left as zombies."""
    command = [str(JUDGE), f"--host={starter}", f"--lab={LAB}", "--quiet"]
    command += ["--gtest_filter=-Real*"]  # test_graded_clusters.py covers their nodes
    with subprocess.Popen(command + [f"--steps={tmp_path}/failures"]) as judge:
        peak = peak_children(judge)
    # A test uses at most two hosts, and the symbolizer is another child.
    assert 1 <= peak <= 4


INIT = """
import ctypes, os, subprocess, sys, time
ctypes.CDLL(None).prctl(36, 1, 0, 0, 0)  # PR_SET_CHILD_SUBREAPER
subprocess.run(sys.argv[1:], stdout=subprocess.DEVNULL)
orphans = 0
try:
    while os.waitpid(-1, 0)[0] > 0:
        orphans += 1
except ChildProcessError:
    print(orphans)
"""


def test_orphans_of_sandboxes_are_reaped(starter: Path, tmp_path: Path) -> None:
    """A killed sandbox leaves an orphan behind. In a container, init may never reap
    orphans, so zombies would fill the process table."""
    command = [PYTHON, "-c", INIT, str(JUDGE), f"--host={starter}", f"--lab={LAB}"]
    for word in ("sh", "-c", 'sleep 0.02 & exec "$@"', "sh"):
        command.append(f"--wrap={word}")
    command += [f"--steps={tmp_path}/failures", "--seed=1"]
    done = subprocess.run(
        command, capture_output=True, text=True, timeout=60, check=True
    )
    assert int(done.stdout) <= 5


@pytest.mark.parametrize("signal_number", [signal.SIGKILL, signal.SIGTERM])
def test_a_host_does_not_outlive_its_judge(
    signal_number: signal.Signals, looping: Path, tmp_path: Path
) -> None:
    command = [str(JUDGE), f"--host={looping}", f"--lab={LAB}", "--quiet"]
    command += [f"--gtest_filter={LEAVE}", f"--steps={tmp_path}/failures"]
    with subprocess.Popen(command) as judge:
        deadline = time.monotonic() + 60
        while len(bad_ring.processes_of(str(looping))) < 2:
            assert time.monotonic() < deadline, "the host did not start"
            time.sleep(0.02)
        judge.send_signal(signal_number)
        judge.wait(timeout=60)
    while bad_ring.processes_of(str(looping)):
        assert time.monotonic() < deadline, "the host outlived the judge"
        time.sleep(0.02)


# ---- Results ----


def test_results_are_appended_as_each_test_ends(
    looping: Path, tmp_path: Path, results: Path
) -> None:
    """If the judge is killed, the results of finished tests must not be lost."""
    lab = bad_ring.copy_lab(tmp_path / "lab.toml", hang_s=20)
    results.write_text('{"earlier": 1}\n')
    command = [str(JUDGE), f"--host={looping}", f"--lab={lab}", "--quiet"]
    command += [f"--results={results}", f"--steps={tmp_path}/failures"]
    command += [f"--gtest_filter=RingPosition.*:{LEAVE}"]  # the endless loop runs last
    with subprocess.Popen(command) as judge:
        try:
            deadline = time.monotonic() + 60
            while results.read_text().count("\n") < 2:
                assert time.monotonic() < deadline, results.read_text()
                time.sleep(0.02)
            assert judge.poll() is None
        finally:
            judge.kill()
    assert results.read_text().startswith('{"earlier": 1}\n{')


def test_the_same_seed_gives_the_same_message(starter: Path, results: Path) -> None:
    messages = []
    for _ in range(2):
        results.unlink(missing_ok=True)
        run = bad_ring.judge(starter, "*", results=results, seed=77)
        assert len(run.results) > 30
        messages.append(
            [(r["test"], r["kind"], r["message"], r["seed"]) for r in run.results]
        )
    assert messages[0] == messages[1]


def test_the_again_command_reproduces_a_failure(starter: Path, results: Path) -> None:
    """The command on the "Again" line reproduces exactly the same report."""
    run = bad_ring.judge(starter, "RingPosition.*", results=results, seed=None)
    words = dict(word.split("=") for word in run.fields["again"].split()[2:])
    assert words["SEED"] == "0x1"  # the seed of the standard cases
    results.unlink()
    again = bad_ring.judge(
        starter,
        words["T"],
        f"--seed={words['SEED']}",
        f"--case={words['CASE']}",
        results=results,
        seed=None,
    )
    assert again.message == run.message


def test_a_memory_error_is_reported_once(
    starter: Path, results: Path, tmp_path: Path
) -> None:
    """If several tests fail at the same line, the later ones refer to the first."""
    host = bad_ring.committing(starter.read_bytes(), 2, tmp_path / "host")
    run = bad_ring.judge(host, "*", results=results)
    reported = [
        str(r["test"]) for r in run.results if "after-free" in str(r["message"])
    ]
    assert len(reported) > 1
    assert run.stdout.count("after-free") == 1
    assert run.stdout.count(f"(fails like {reported[0]})") == len(reported) - 1


def test_a_random_seed_is_printed(starter: Path, results: Path) -> None:
    run = bad_ring.judge(starter, EFFICIENCY, results=results, seed=None)
    assert f"seed {run.result['seed']}" in run.stdout


# ---- Coding rules that are enforced at build time ----

BROKEN_RULES = r"""
int members_everywhere;
static uint64_t seen_before[4 << 20];

__attribute__((constructor)) static void early(void)
{
    members_everywhere = (int)seen_before[0]++;
}

const char *__asan_default_options(void)
{
    return getenv("X");
}
"""


def test_all_rule_violations_are_reported_together(
    judge_built: None, tmp_path: Path
) -> None:
    built = bad_ring.compile_host(
        tmp_path, bad_ring.starter_without() + "struct ring { int x; };" + BROKEN_RULES
    )
    assert built.returncode == 2, built.stderr
    lines = [line for line in built.stderr.splitlines() if line.startswith("ring.c:")]
    for words in (
        ("'seen_before'", "global or static"),
        ("constructor",),
        ("'__asan_default_options'", "belongs to"),
    ):
        assert any(all(word in line for word in words) for line in lines), words
    assert not (tmp_path / "out" / "host").exists()


@pytest.mark.parametrize(
    ("text", "status", "word"),
    [
        ("void broken(void) { no such thing; }", (1,), "ring.c:"),
        ("static char _hidden[1 << 24];", (2,), "_hidden"),
    ],
)
def test_an_invalid_source_file_is_rejected(
    text: str, status: tuple[int, ...], word: str, judge_built: None, tmp_path: Path
) -> None:
    built = bad_ring.compile_host(
        tmp_path, bad_ring.starter_without() + "struct ring { int x; };\n" + text
    )
    assert built.returncode in status
    assert word in built.stderr
    assert not (tmp_path / "out" / "host").exists()


def test_the_starter_breaks_no_rule(judge_built: None, tmp_path: Path) -> None:
    text = (ROOT / "starter" / "ring.c").read_text()
    built = bad_ring.compile_host(tmp_path, text)
    assert (built.returncode, built.stderr) == (0, "")
