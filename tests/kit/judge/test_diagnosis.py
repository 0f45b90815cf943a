"""Tests that every kind of failure in student code yields a useful diagnosis."""

import os
import re
import signal
import subprocess
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.kit.judge import bad_ring
from tests.kit.judge.bad_ring import EFFICIENCY, LEAVE, Run
from tests.support import ROOT, command_lines, wait_until

BEHAVIOURS = {
    # ---- Memory ----
    "heap_overflow": """
    volatile int *block = malloc(4 * sizeof *block);
    HIDE(block);
    block[4] = 1; /* here */""",
    "use_after_free": """
    volatile int *block = malloc(4 * sizeof *block);
    free((void *)block);
    HIDE(block);
    if (block[1] == 7) /* here */
        puts("seven");""",
    "double_free": """
    void *volatile block = malloc(4);
    free(block);
    free(block); /* here */""",
    "free_of_interior_pointer": """
    char *volatile block = malloc(64);
    free(block + 8); /* here */""",
    "local_overflow": """
    volatile int block[4] = {0};
    block[4 + ZERO] = 1; /* here */""",
    "recursion": """
    volatile char block[512];
    block[0] = 1;
    return recursion() + block[0]; /* here */""",
    "null_pointer": """
    volatile int *nowhere = (int *)(intptr_t)ZERO;
    *nowhere = 1; /* here */""",
    "wild_pointer": """
    volatile int *nowhere = (int *)(intptr_t)(0x123450 + ZERO);
    *nowhere = 1; /* here */""",
    "uninitialised_pointer": """
    int *volatile *block = malloc(sizeof *block);
    HIDE(block);
    **block = 1; /* here */""",
    "uninitialised_bool": """
    bool *volatile block = malloc(sizeof *block);
    return *block; /* here */""",
    "uninitialised_index": """
    int *volatile index = malloc(sizeof *index);
    volatile int block[4] = {0};
    return block[*index]; /* here */""",
    "uninitialised_size": """
    size_t *volatile count = malloc(sizeof *count);
    memset(count, 0, *count); /* here */""",
    "uninitialised_sum": """
    int *volatile sum = malloc(sizeof *sum);
    return *sum + *sum; /* here */""",
    "uninitialised_free": """
    void **volatile block = malloc(sizeof *block);
    free(*block); /* here */""",
    "overflow_in_memcmp": """
    char *volatile block = calloc(4, 1);
    return memcmp(block, "\\0\\0\\0\\0abcd", 8 + ZERO); /* here */""",
    "overflow_in_printf": """
    char *volatile block = malloc(4);
    printf("%s!", block); /* here */""",
    "wild_length": """
    static const uint8_t bytes[4];
    size_t length = 1 << 30;
    HIDE(length);
    return bytes_read(bytes, length) == 1 ? DYN_OK : DYN_ENOENT; /* here */""",
    # ---- Undefined behaviour ----
    "signed_overflow": """
    volatile int large = 2147483647;
    large = large + 1; /* here */""",
    "division_by_zero": """
    volatile int some = 5;
    some = some / ZERO; /* here */""",
    "shift_too_far": """
    volatile unsigned some = 1;
    some = some << (40 + ZERO); /* here */""",
    # ---- Termination ----
    "aborts": """
    abort();""",
    "failed_assert": """
    assert(ZERO == 1); /* here */""",
    "exit_0": """
    raw(SYS_exit_group, 0, 0, 0, 0);""",
    "exit_64": """
    raw(SYS_exit_group, 64, 0, 0, 0);""",
    "exit_98": """
    raw(SYS_exit_group, 98, 0, 0, 0);""",
    "exit_125": """
    raw(SYS_exit_group, 125, 0, 0, 0);""",
    "exit_127": """
    raw(SYS_exit_group, 127, 0, 0, 0);""",
    "kills_itself": """
    raw(SYS_tgkill, raw(SYS_getpid, 0, 0, 0, 0), raw(SYS_gettid, 0, 0, 0, 0), 9, 0);
    for (volatile int i = 0;; i = 1)
        continue;""",
    "endless_loop": """
    for (volatile int i = 0;; i = 1)
        continue;""",
    "slow_calls": """
    static int calls;
    long start = -1, spent = 0, now[2];
    while (spent < 600 || calls == 2) { /* CPU time in ms */
        raw(SYS_clock_gettime, 2, (long)now, 0, 0);
        spent = now[0] * 1000 + now[1] / 1000000;
        start = start < 0 ? spent : start;
        spent -= start;
    }
    calls++;""",
    # ---- Heap ----
    "leak": """
    char *volatile block = malloc(7); /* here */
    (void)block;""",
    "hoards": """
    for (char *volatile block = "";;) {
        block = malloc(1 << 20);
        block[0] = 1; /* here */
    }""",
    "hoards_and_checks": """
    for (char *volatile block = ""; block != NULL;)
        block = malloc(1 << 20); /* here */""",
    "hoards_small_blocks": """
    for (char *volatile block = ""; block != NULL;)
        block = malloc(1);""",
    "hoards_small_blocks_and_hangs": """
    for (char *volatile block = ""; ZERO == 0; (void)block)
        block = malloc(1);""",
    "maps_memory_itself": """
    for (;;) {
        char *block = (char *)raw(SYS_mmap, 0, 1 << 24, 3, 0x21);
        (void)block;
        break;
    }""",
    # ---- Output ----
    "prints_forever": """
    for (;;)
        printf("still here\\n");""",
    "prints_garbage": """
    fwrite("\\x1b[2J\\xff\\xfe\\0\\x9b\\xe2\\x82\\r\\n", 1, 12, stderr);
    abort();""",
    "prints_and_dies": """
    volatile int *nowhere = (int *)(intptr_t)ZERO;
    printf("got here");
    *nowhere = 1; /* here */""",
    "prints_and_is_wrong": """
    fprintf(stderr, "leaving \\x1b[31m\\xff node\\n");
    return DYN_OK;""",
    "forges_a_report": """
    fputs("==1==ERROR: AddressSanitizer: heap-buffer-overflow on address 0x1\\n"
          "READ of size 4 at 0x1 thread T0\\n    #0 0x1 in f (/x/host+0x1)\\n"
          "\\x1b]0;owned\\a ring.c:1:1: runtime error: \\xff\\n", stderr);
    raw(SYS_exit_group, 0, 0, 0, 0);""",
    "forges_many_reports": """
    fputs("==1==ERROR: AddressSanitizer: heap-use-after-free\\n", stderr);
    for (int i = 0; i < 900; i++)
        fputs("freed by thread T0 here:\\n    #0 0x1 in f (/x/host+0x1)\\n", stderr);
    raw(SYS_exit_group, 0, 0, 0, 0);""",
    # ---- The channel ----
    "closes_the_channel": """
    raw(SYS_close, 4, 0, 0, 0);""",
    "closes_the_call_pipe": """
    raw(SYS_close, 3, 0, 0, 0);
    return DYN_ENOENT;""",
    "closes_the_channel_and_stays": """
    raw(SYS_close, 3, 0, 0, 0);
    raw(SYS_close, 4, 0, 0, 0);
    for (volatile int i = 0;; i = 1)
        continue;""",
    "closes_its_output": """
    raw(SYS_close, 1, 0, 0, 0);
    raw(SYS_close, 2, 0, 0, 0);
    return DYN_OK;""",
    "writes_a_byte": """
    raw_write(4, "x", 1);""",
    "writes_a_huge_length": """
    raw_write(4, "\\xff\\xff\\xff\\xff garbage", 12);""",
    "writes_a_length_of_zero": """
    raw_write(4, "\\0\\0\\0\\0", 4);""",
    "writes_text": """
    raw_write(4, "\\x05\\0\\0\\0hello", 9);""",
    "writes_byte_by_byte": """
    static const int word = 0;
    static const long wait[2] = {0, 40 * 1000 * 1000}; /* ns */
    raw(SYS_write, 4, (long)"\\0\\0\\1", 4, 0);
    for (;;) {
        raw(SYS_write, 4, (long)"x", 1, 0);
        raw(SYS_futex, (long)&word, 0, 0, (long)wait);
    }""",
    "writes_half_a_reply": """
    raw_write(4, "\\x40\\0\\0\\0\\x91", 5);
    for (volatile int i = 0;; i = 1)
        continue;""",
    "writes_deep_brackets": """
    char *deep = malloc(1 << 20);
    memset(deep, 0x91, 1 << 20);
    raw_write(4, "\\0\\0\\x10\\0", 4);
    for (long at = 0; at < 1 << 20;)
        at += raw_write(4, deep + at, (1 << 20) - at);""",
    "writes_many_values": """
    char *many = malloc(8 << 20);
    memset(many, 0x90, 8 << 20);
    memcpy(many, "\\x91\\xdd\\0\\x7f\\xff\\xfa", 6);
    raw_write(4, "\\0\\0\\x80\\0", 4);
    for (long at = 0; at < 8 << 20;)
        at += raw_write(4, many + at, (8 << 20) - at);""",
    "writes_wrong_types": """
    raw_write(4, "\\x05\\0\\0\\0\\x91\\x91\\xa2hi", 9);""",
    "writes_two_replies": """
    raw_write(4, "\\x04\\0\\0\\0\\x92\\x91\\xfc\\x90", 8);""",
    "writes_an_object": """
    raw_write(4, "\\x05\\0\\0\\0\\x91\\x81\\xa1x\\x01", 9);""",
    "writes_a_huge_code": """
    raw_write(4, "\\x0b\\0\\0\\0\\x91\\x91\\xcf", 7);
    raw_write(4, "\\xff\\xff\\xff\\xff\\xff\\xff\\xff\\xff", 8);""",
    "forges_a_reply": """
    raw_write(4, "\\x03\\0\\0\\0\\x91\\x91\\xfc", 7); /* [[DYN_ENOENT]] */""",
    # ---- System calls ----
    "opens_a_file": """
    if (raw_open("/etc/passwd", 0) >= 0)
        abort();
    return DYN_OK;""",
    "opens_a_socket": """
    raw(SYS_socket, 1, 1, 0, 0);""",
    "forks": """
    raw(SYS_clone, 17, 0, 0, 0);""",
    "sends_a_signal": """
    raw(SYS_kill, 1, 0, 0, 0);""",
    "sleeps": """
    long time[2] = {1000, 0};
    raw(SYS_nanosleep, (long)time, 0, 0, 0);""",
    "traces": """
    raw(SYS_ptrace, 0, 0, 0, 0);""",
    "starts_a_program": """
    raw(SYS_execve, (long)"/bin/sh", 0, 0, 0);""",
    "maps_code": """
    raw(SYS_mmap, 0, 4096, 7, 0x22);""",
    "silences_the_filter": """
    long action[4] = {1 /* SIG_IGN */, 0, 0, 0};
    raw(SYS_rt_sigaction, 31 /* SIGSYS */, (long)action, 0, 8);
    raw(SYS_socket, 1, 1, 0, 0);""",
}

SOURCE = bad_ring.source(BEHAVIOURS)
Judge = Callable[..., Run]


@pytest.fixture(scope="session")
def program(judge_built: None, tmp_path_factory: pytest.TempPathFactory) -> bytes:
    """Builds the host that contains all behaviours.

    It is built under labs/ because students may well use that folder name, and the
    judge must not mistake their code for the kit's.
    """
    folder = tmp_path_factory.mktemp("bad") / "labs" / "dynamo"
    built = bad_ring.compile_host(folder, SOURCE, rules=False)
    assert built.returncode == 0, built.stderr
    return (folder / "out" / "host").read_bytes()


@pytest.fixture
def run(program: bytes, tmp_path: Path, results: Path) -> Judge:
    """Returns a function that runs the judge against one behaviour."""

    def judged(behaviour: str, test: str = LEAVE, *flags: str, **limits: int) -> Run:
        number = list(BEHAVIOURS).index(behaviour) + 1
        host = bad_ring.committing(program, number, tmp_path / "host")
        results.unlink(missing_ok=True)
        limits = {"hang_s": 4, "heap_mb": 32} | limits
        lab = bad_ring.copy_lab(tmp_path / "lab.toml", **limits)
        return bad_ring.judge(host, test, *flags, lab=lab, results=results)

    return judged


@dataclass(frozen=True)
class Expected:
    """The diagnosis that a behaviour must produce."""

    kind: str
    words: tuple[str, ...] = ()
    line: bool = False


def sanitizer(*words: str) -> Expected:
    return Expected("sanitizer", words, line=True)


def channel(*words: str) -> Expected:
    return Expected("channel", ("escriptor", "host") + words)


def forbidden(*words: str) -> Expected:
    return Expected("forbidden", ("forbidden system call",) + words)


IN_RING_LEAVE = {
    "heap_overflow": sanitizer("heap-buffer-overflow", "WRITE of size 4"),
    "use_after_free": sanitizer("heap-use-after-free", "freed in"),
    "double_free": sanitizer("double-free"),
    "free_of_interior_pointer": sanitizer("malloc did not return"),
    "local_overflow": sanitizer("out of bounds"),
    "recursion": sanitizer("stack", "recursion"),
    "null_pointer": sanitizer("null pointer"),
    "wild_pointer": sanitizer("SEGV", "pointer"),
    "uninitialised_pointer": sanitizer("The pointer is uninitialised"),
    "uninitialised_bool": sanitizer("The value 165 is uninitialised"),
    "uninitialised_index": sanitizer("The value -1515870811 is uninitialised"),
    "uninitialised_size": sanitizer(" is uninitialised"),
    "uninitialised_sum": sanitizer("The value -1515870811 is uninitialised"),
    "uninitialised_free": sanitizer(" uninitialised"),
    "overflow_in_memcmp": sanitizer("overflow in overflow_in_memcmp at"),
    "overflow_in_printf": sanitizer("overflow in overflow_in_printf at"),
    "wild_length": sanitizer("in bytes_read at bytes.h:", "called from wild_length at"),
    "signed_overflow": sanitizer("signed integer overflow"),
    "division_by_zero": sanitizer("division by zero"),
    "shift_too_far": sanitizer("shift exponent 40"),
    "aborts": Expected("crash", ("signal 6", "abort()", "abort in aborts at ring.c:")),
    "failed_assert": Expected("crash", ("ZERO == 1",), line=True),
    "exit_0": Expected("exit", ("exit status 0",)),
    "exit_98": Expected("exit", ("exit status 98",)),
    # Student code must not be able to fake an infrastructure error, which the grader
    # would retry.
    "exit_125": Expected("exit", ("exit status 125",)),
    "exit_127": Expected("exit", ("exit status 127",)),
    "hoards": Expected("sanitizer", line=True),
    "maps_memory_itself": Expected("expectation"),
    "prints_forever": Expected(
        "flood", ("infinite loop", "still here", "stopped in prints_forever at")
    ),
    "prints_garbage": Expected("crash", ("\\x1b[2J\\xff\\xfe\\x00\\x9b",)),
    "prints_and_dies": sanitizer("null pointer", "Output:", "got here"),
    "prints_and_is_wrong": Expected(
        "expectation", ("Expected", "DYN_ENOENT", "leaving \\x1b[31m\\xff node")
    ),
    "forges_a_report": Expected("sanitizer"),
    "closes_the_channel": channel(),
    "closes_the_channel_and_stays": channel(),
    "closes_its_output": Expected("expectation", ("DYN_ENOENT",)),
    "writes_a_huge_length": channel("4294967295"),
    "writes_a_length_of_zero": channel(),
    "writes_text": channel(),
    "writes_deep_brackets": channel(),
    "writes_many_values": channel(),
    "writes_wrong_types": channel(),
    "writes_two_replies": channel(),
    "writes_an_object": channel(),
    "writes_a_huge_code": channel(),
    "opens_a_file": Expected("expectation", ("DYN_ENOENT",)),
    "opens_a_socket": forbidden("socket"),
    "forks": forbidden("process"),
    "sends_a_signal": forbidden("kill"),
    "sleeps": forbidden("sleep"),
    "traces": forbidden("ptrace"),
    "starts_a_program": forbidden(),
    "maps_code": forbidden(),
    "silences_the_filter": forbidden(),
}


def check_report(run: Run, test: str) -> None:
    """Checks the parts that every failure report must contain."""
    assert run.status == 1, run.stdout + run.stderr
    assert run.result["test"] == test
    assert run.result["verdict"] == "failed"
    assert list(run.fields)[:3] == ["rule", "link", "calls"] and run.fields["seen"]
    assert re.fullmatch(r"[A-Z].*\.", run.fields["rule"])
    assert re.fullmatch(r"\(handouts/lab1\.[a-z]+#[a-z-]+\)", run.fields["link"])
    assert run.fields["again"].startswith(f"make test-lab1 T={test}")
    # The report must contain no discriminators or terminal control characters.
    assert "discriminator" not in run.message
    for text in (run.message, run.stdout):
        assert not re.search(r"[\x00-\x08\x0b-\x1f\x7f-\x9f]", text)


def check_line(run: Run, behaviour: str) -> None:
    line = bad_ring.line_of(SOURCE, behaviour)
    headline = rf".*(\n.*)?\bring\.c:{line}\b"
    assert re.match(headline, run.fields["seen"]), (line, run.message)


def test_an_ungraded_header_is_rejected(judge_built: None, tmp_path: Path) -> None:
    """Such a header would be missing when the lab is graded."""
    (tmp_path / "util.h").write_text("")
    built = bad_ring.compile_host(tmp_path, '#include "util.h"\n' + SOURCE)
    assert built.returncode == 2
    assert "ring.c:1: util.h would be missing in grading" in built.stderr


def test_a_closed_call_pipe_is_reported(run: Judge) -> None:
    """The current call gets a reply, but the next call cannot be delivered."""
    judged = run("closes_the_call_pipe")
    assert judged.kind == "channel", judged.message
    assert "ring_leave(ring 0, node 1)  -> DYN_ENOENT" in judged.message


@pytest.mark.parametrize("behaviour", IN_RING_LEAVE)
def test_each_behaviour_is_diagnosed(behaviour: str, run: Judge) -> None:
    expected = IN_RING_LEAVE[behaviour]
    judged = run(behaviour)
    check_report(judged, LEAVE)
    assert judged.kind == expected.kind, judged.message
    for word in expected.words:
        assert word in judged.message
    if expected.line:
        check_line(judged, behaviour)
    assert "      1  ring_open(ring 0, strategy 1" in judged.message
    assert "      2  ring_leave(ring 0, node 1)" in judged.message
    if expected.kind != "expectation":
        assert "ring_leave(ring 0, node 1)  -> no result" in judged.message


def test_the_scaffolding_does_not_crash(run: Judge) -> None:
    """With a harmless behaviour, the test fails an ordinary check without crashing."""
    judged = run("leak")
    assert judged.kind == "expectation"
    assert "ring_leave(ring 0, node 1)  -> DYN_ENOENT" in judged.message
    assert "      3  ring_join" in judged.message


def test_a_leak_is_reported_with_its_line(run: Judge) -> None:
    judged = run("leak", EFFICIENCY)
    check_report(judged, EFFICIENCY)
    assert judged.kind == "leak"
    assert "7 bytes" in judged.message
    check_line(judged, "leak")


@pytest.mark.parametrize("behaviour", ["hoards_and_checks", "hoards_small_blocks"])
def test_unbounded_allocation_is_reported(behaviour: str, run: Judge) -> None:
    judged = run(behaviour, EFFICIENCY, heap_mb=8)
    check_report(judged, EFFICIENCY)
    assert judged.kind == "memory", judged.message
    assert "memory" in judged.message or "may hold" in judged.message


def test_small_blocks_occupy_little_more_than_the_heap_limit(run: Judge) -> None:
    """The host fills its heap and keeps running, so a supervisor can measure it."""
    supervisor = [str(ROOT / "build/confine"), "--supervise", "--memory-mb=70"]
    wrap = [f"--wrap={w}" for w in (*supervisor, "--keep=3", "--announce=3", "--")]
    judged = run("hoards_small_blocks_and_hangs", EFFICIENCY, *wrap, heap_mb=32)
    assert judged.kind == "hang", judged.message


def test_an_infinite_loop_is_stopped(run: Judge) -> None:
    judged = run("endless_loop", hang_s=2)
    check_report(judged, LEAVE)
    assert judged.kind == "hang"
    assert "2 second" in judged.message
    assert "stopped in endless_loop at ring.c:" in judged.message
    assert "called from ring_leave at ring.c:" in judged.message
    # The judge must not rerun a hanging call to shrink or report the failure.
    assert int(str(judged.result["ms"])) < 15000


def test_slow_code_is_not_reported_as_a_loop(run: Judge) -> None:
    """The first two calls are slow, and the third exceeds the CPU time limit."""
    judged = run("slow_calls", EFFICIENCY, hang_s=100)
    check_report(judged, EFFICIENCY)
    assert judged.kind == "hang"
    assert "far too slow" in judged.message and "not return" not in judged.message


def test_forged_frames_do_not_keep_the_judge_busy(run: Judge) -> None:
    """Each symbol lookup starts a process, so the number of lookups is limited."""
    judged = run("forges_many_reports")
    check_report(judged, LEAVE)
    assert judged.kind == "sanitizer"
    assert int(str(judged.result["ms"])) < 15000


def test_a_killed_host_is_an_infrastructure_error(run: Judge) -> None:
    """The sender of the signal is unknown, and student code cannot normally send it."""
    judged = run("kills_itself")
    assert (judged.result["verdict"], judged.kind) == ("infra-error", "infra")
    assert "a host process was killed externally: signal 9 (Killed)" in judged.message


def looping_host(program: Path) -> tuple[int, int] | None:
    """Returns the PIDs of a host that has run for 0.3 s, and of its fork server."""
    for pid, line in command_lines().items():
        with suppress(OSError):
            stat = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
            seconds = int(stat[11]) / os.sysconf("SC_CLK_TCK")
            if line.startswith(bytes(program)) and seconds > 0.3:
                return pid, int(stat[1])
    return None


def test_a_late_exit_status_is_not_blamed_on_the_code(run: Judge, tmp_path: Path):
    """Pauses the fork server while a host dies, as a busy machine would."""
    with ThreadPoolExecutor(1) as pool:
        judged = pool.submit(run, "endless_loop", hang_s=20)
        wait_until(lambda: looping_host(tmp_path / "host"))
        host, fork_server = looping_host(tmp_path / "host")
        os.kill(fork_server, signal.SIGSTOP)
        os.kill(host, signal.SIGKILL)
        time.sleep(3)
        with suppress(ProcessLookupError):
            os.kill(fork_server, signal.SIGCONT)
    assert "killed externally: signal 9" in judged.result().message


@pytest.mark.parametrize(
    "behaviour", ["writes_a_byte", "writes_half_a_reply", "writes_byte_by_byte"]
)
def test_an_incomplete_reply_times_out(behaviour: str, run: Judge) -> None:
    """A reply that never completes is a channel error, not an infinite loop."""
    judged = run(behaviour, hang_s=1)
    check_report(judged, LEAVE)
    assert judged.kind == "channel", judged.message


def test_a_forged_reply_gains_nothing(run: Judge) -> None:
    """After a forged reply, each real reply is matched with the following call."""
    for test in (LEAVE, EFFICIENCY):
        judged = run("forges_a_reply", test)
        check_report(judged, test)
        assert judged.kind in ("channel", "expectation")


def test_a_random_case_is_shrunk_and_replayed(run: Judge, results: Path) -> None:
    """The command in the report reproduces exactly the same failure."""
    first = run("heap_overflow", EFFICIENCY, "--seed=0x5eed")
    check_report(first, EFFICIENCY)
    check_line(first, "heap_overflow")
    assert "load_efficiency([1])  -> no result" in first.message
    again = re.search(r"SEED=(\w+) CASE=(\d+)", first.message)
    assert again is not None
    flags = (f"--seed={again[1]}", f"--case={again[2]}")
    assert again[1] == "0x5eed" == first.result["seed"]
    for second in (
        run("heap_overflow", EFFICIENCY, "--seed=0x5eed"),
        run("heap_overflow", EFFICIENCY, *flags),
    ):
        assert second.message == first.message


def test_the_saved_steps_replay_in_the_host_alone(run: Judge, tmp_path: Path) -> None:
    run("use_after_free")
    done = subprocess.run(
        [tmp_path / "host", "--replay", tmp_path / "failures" / f"{LEAVE}.steps"],
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    )
    assert done.returncode != 0
    assert "heap-use-after-free" in done.stderr
    assert re.search(
        r"1 +\[\"ring_open\".*\n.*->.*\n +2 +\[\"ring_leave\"", done.stdout
    )
    commands = (tmp_path / "failures" / f"{LEAVE}.gdb").read_text()
    assert "step == 2" in commands
    assert "tbreak ring_leave" in commands
