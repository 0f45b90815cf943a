"""Tests what a sandboxed program can and cannot do at each sandbox level.

When run as root, the last test repeats the whole module as an unprivileged user. Levels
that this machine does not support are skipped.
"""

import os
import select
import shutil
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from grader.common import toolchain
from grader.common.errors import GraderError
from grader.sandbox.command_prefix import Limits, _counts_per_namespace
from grader.sandbox.process import OMITTED, OUTPUT_MAX, Completed
from grader.sandbox.slot import Level, Slot, detect
from grader.sandbox.staging import require_traversable
from grader.sandbox.users import FIRST_ID, SlotUser, processes_of
from labs.course.lab import ROOT
from tests.support import command_lines

HERE = Path(__file__).resolve().parent
CONFINED = ("full", "reduced")
QUICK = Limits(
    cpu_s=1, wall_s=120, file_mb=1, memory_mb=300, processes=20, address_space_mb=None
)
SHORT_TIMEOUT = replace(QUICK, wall_s=0.5)
# Allows extra CPU time, because allocating memory is slow on machines with expensive
# page faults.
EXTRA_CPU = replace(QUICK, cpu_s=60)
IS_ROOT = os.geteuid() == 0
UNPRIVILEGED_UID = 12345  # an unprivileged user ID that owns no files


@pytest.fixture(scope="module")
def empty(folder: Path) -> Path:
    path = folder / "empty"
    path.mkdir()
    return path


@pytest.fixture(scope="module", params=CONFINED)
def slot(request: pytest.FixtureRequest, folder: Path, confine: Path) -> Iterator[Slot]:
    try:
        level = detect(confine, request.param)
    except GraderError as error:
        pytest.skip(str(error))
    root = folder / f"slots-{request.param}"
    root.mkdir()
    root.chmod(0o711)  # mkdir's mode argument is subject to the umask
    with Slot(confine, level, 0, root) as slot:
        yield slot


@pytest.fixture(scope="module")
def probe(slot: Slot, folder: Path, empty: Path) -> Path:
    """Builds sandbox_probe.c in the slot and returns the key of the build."""
    out = folder / "probe-out"
    process = slot.run_build(
        [toolchain.tool("gcc"), "probe.c", "-o", "@out/host"],
        kit=empty,
        files={"probe.c": (HERE / "sandbox_probe.c").read_bytes()},
        out=out,
    )
    assert process == Completed(0, b"", None, process.cpu_s)
    return out


@pytest.fixture
def confined_files(slot: Slot) -> None:
    if not slot.level.hides_files:
        pytest.skip("without Landlock, the reduced sandbox does not restrict files")


def argv_of(slot: Slot, out: Path, limits: Limits | None = None) -> list[str]:
    flags = slot.host_flags(out, limits) if limits else slot.host_flags(out)
    wrap = [f.partition("=")[2] for f in flags if f.startswith("--wrap=")]
    host = [f.partition("=")[2] for f in flags if f.startswith("--host=")]
    return wrap + host


def host(slot: Slot, out: Path, *args: object) -> tuple[int, str]:
    process = subprocess.run(
        [*argv_of(slot, out), *map(str, args)],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        timeout=90,
        env={"SECRET": "x"},
        text=True,
    )
    return process.returncode, process.stdout.strip()


def shell(
    slot: Slot, folder: Path, empty: Path, script: str, limits: Limits = QUICK
) -> Completed:
    """Runs a shell script in the compiler's sandbox."""
    return slot.run_build(
        ["/bin/sh", "-c", script],
        kit=empty,
        files={},
        out=folder / "shell-out",
        limits=limits,
    )


def marked(mark: str) -> list[int]:
    """Returns the PIDs of the processes that have `mark` as an argument."""
    lines = command_lines()
    return [pid for pid in lines if mark.encode() in lines[pid].split(b"\0")]


def is_host(pid: int) -> bool:
    try:
        return Path(f"/proc/{pid}/comm").read_text() == "host\n"
    except OSError:  # the process has exited
        return False


def gone(mark: str) -> bool:
    for _ in range(100):
        if not marked(mark):
            return True
        time.sleep(0.02)
    return False


# ---- The host ----

FORBIDDEN = (
    "thread",
    "namespace",
    "socket",
    "exec",
    "own-signal",
    "outlive",
    "ptrace",
    "peek",
    "kill",
)


@pytest.mark.parametrize("action", FORBIDDEN)
def test_a_forbidden_call_kills_the_host(slot: Slot, probe: Path, action: str) -> None:
    status, output = host(slot, probe, action, os.getpid())
    assert (status, output) == (-signal.SIGSYS, "")


def test_a_host_cannot_open_a_file_for_writing(slot: Slot, probe: Path) -> None:
    assert host(slot, probe, "write", "/tmp/x") == (-signal.SIGSYS, "")


def test_a_host_may_signal_itself(slot: Slot, probe: Path) -> None:
    assert host(slot, probe, "kill-self") == (-signal.SIGUSR1, "")


def test_a_host_can_read_its_own_binary_and_memory_map(slot: Slot, probe: Path) -> None:
    program = argv_of(slot, probe)[-1]
    assert host(slot, probe, "read", program) == (0, "done")
    assert host(slot, probe, "read", "/proc/self/maps") == (0, "done")


@pytest.mark.usefixtures("confined_files")
def test_a_host_cannot_read_other_files(
    slot: Slot, probe: Path, folder: Path, confine: Path
) -> None:
    secret = folder / "hidden_test.cc"
    secret.write_text("EXPECT_EQ(42, answer)")
    secret.chmod(0o644)
    others = [
        secret,
        HERE / "test_sandbox.py",
        "/etc/passwd",
        "/usr/bin/env",
        slot.root,
        slot.folder / "src",
        "/root",
        "/home",
        f"/proc/{os.getpid()}/cmdline",
        f"/proc/{os.getpid()}/mem",
        f"/proc/{os.getppid()}/environ",
    ]
    for path in others:
        status, output = host(slot, probe, "read", path)
        assert (status, path) == (1, path)
        assert output in ("Permission denied", "No such file or directory")


def test_a_host_has_no_environment(slot: Slot, probe: Path) -> None:
    assert host(slot, probe, "environment") == (0, "done")


def test_a_host_runs_as_another_user(slot: Slot, probe: Path) -> None:
    _, output = host(slot, probe, "user")
    if slot.level.name == "full":
        assert output == "1000"
    else:
        assert int(output) == (slot.uid or os.getuid())
    assert slot.uid is None or slot.uid >= FIRST_ID


def test_a_host_inherits_its_channel_and_nothing_else(slot: Slot, probe: Path) -> None:
    secret = os.open(__file__, os.O_RDONLY)
    judge, channel = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)

    def inherit() -> None:
        os.dup2(channel.fileno(), 3)
        os.dup2(secret, 4)
        os.dup2(secret, 900)

    process = subprocess.run(
        [*argv_of(slot, probe), "descriptors"],
        preexec_fn=inherit,
        close_fds=False,
        stdout=subprocess.PIPE,
        stdin=subprocess.DEVNULL,
    )
    os.close(secret)
    judge.close()
    channel.close()
    assert process.stdout.split() == [b"0", b"1", b"2", b"3"]


def test_forks_are_limited_and_cleaned_up(slot: Slot, probe: Path) -> None:
    if slot.uid is None and slot.level.name != "full":
        pytest.skip("the process limit is raised for unprivileged users")
    assert 0 < count_forks(slot, probe, QUICK) <= QUICK.processes


def count_forks(slot: Slot, probe: Path, limits: Limits) -> int:
    mark = f"mark-{os.getpid()}-{slot.level.name}"
    process = subprocess.run(
        [*argv_of(slot, probe, limits), "fork", mark],
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        text=True,
    )
    assert gone(mark)
    return int(process.stdout)


def test_the_process_limit_covers_all_sandboxes_of_a_user(
    slot: Slot, probe: Path
) -> None:
    """If the kernel counts processes per user rather than per sandbox, the limit must
    cover all of a cluster's sandboxes together."""
    if slot.uid is None and slot.level.name != "full":
        pytest.skip("the process limit is raised for unprivileged users")
    several = replace(QUICK, sandboxes=3)
    found = count_forks(slot, probe, several)
    per_sandbox = slot.level.name == "full" and _counts_per_namespace(
        os.uname().release
    )
    minimum, maximum = (0, 20) if per_sandbox else (40, 60)
    assert minimum < found <= maximum


def test_which_kernels_count_by_namespace() -> None:
    releases = ("6.1.0-13-amd64", "5.14.0", "5.4.0-150-generic", "5.13", "strange")
    assert [_counts_per_namespace(r) for r in releases] == [
        True,
        True,
        False,
        False,
        False,
    ]


def test_the_channel_closes_when_the_host_exits(slot: Slot, probe: Path) -> None:
    read_end, channel = os.pipe()
    process = subprocess.Popen(
        [*argv_of(slot, probe), "user"],
        stdout=subprocess.DEVNULL,
        preexec_fn=lambda: os.dup2(channel, 3),
        close_fds=False,
    )
    os.close(channel)
    assert select.select([read_end], [], [], 10)[0] and os.read(read_end, 1) == b""
    os.close(read_end)
    process.wait()


def test_killing_the_launcher_kills_the_host(slot: Slot, probe: Path) -> None:
    mark = f"mark-{os.getpid()}-{slot.level.name}"
    process = subprocess.Popen([*argv_of(slot, probe), "wait", mark])
    deadline = time.monotonic() + 60
    # The launchers also have `mark` as an argument, so wait for the host process
    # itself.
    while time.monotonic() < deadline and not any(map(is_host, marked(mark))):
        time.sleep(0.02)
    process.kill()
    process.wait()
    assert gone(mark)


def test_a_host_is_stopped_at_the_memory_limit(slot: Slot, probe: Path) -> None:
    process = subprocess.run(
        [*argv_of(slot, probe, EXTRA_CPU), "eat"],
        capture_output=True,
        text=True,
    )
    assert process.returncode == -signal.SIGKILL
    assert process.stderr == "confine: stopped at more than 300 MB\n"


def test_a_host_is_stopped_at_the_time_limit(slot: Slot, probe: Path) -> None:
    limits = Limits(cpu_s=2, wall_s=0.3, file_mb=0, memory_mb=99, processes=9)
    process = subprocess.run(
        [*argv_of(slot, probe, limits), "wait"], capture_output=True, text=True
    )
    assert (process.returncode, process.stderr) == (
        -signal.SIGKILL,
        "confine: stopped after 300 ms\n",
    )


@pytest.mark.skipif(
    not IS_ROOT, reason="slots have dedicated users only when run as root"
)
def test_slots_cannot_read_each_other(
    slot: Slot, probe: Path, confine: Path, folder: Path, empty: Path
) -> None:
    with Slot(confine, slot.level, 1, slot.root) as other:
        assert other.uid != slot.uid
        process = shell(other, folder, empty, "echo mine > $TMPDIR/x; echo out > @out")
        assert process.reason is None
        for path in (other.folder, other.folder / "src", other.folder / "out"):
            assert host(slot, probe, "read", path)[0] == 1
            assert shell(slot, folder, empty, f"ls {path}").returncode != 0


def test_the_built_host_cannot_be_changed(slot: Slot, probe: Path) -> None:
    status = slot.host_file(probe).stat()
    assert status.st_mode & 0o022 == 0
    if IS_ROOT:
        assert status.st_uid == 0


# ---- The compiler's sandbox ----


@pytest.mark.usefixtures("confined_files")
def test_tools_cannot_read_secrets(slot: Slot, folder: Path, empty: Path) -> None:
    secret = folder / "results.json"
    secret.write_text("{}")
    secret.chmod(0o644)
    # The compiler may be in /usr/local/bin.
    system = "/root /home /etc/passwd /var /usr/local/share /usr/local/src".split()
    for path in (secret, HERE, *system):
        # Landlock does not restrict stat(), so `ls` must list the folder's contents.
        process = shell(slot, folder, empty, f"ls {path}/ || cat {path}")
        assert process.returncode != 0, path
    listing = shell(slot, folder, empty, "find /usr/local ! -type d 2>/dev/null")
    tools = {f"/usr/local/bin/{name}" for name in toolchain._BUILD_TOOLS}
    assert set(listing.output.decode().split()) <= tools
    process = shell(slot, folder, empty, f"cat /proc/{os.getpid()}/cmdline")
    assert process.returncode != 0 and b"pytest" not in process.output


@pytest.mark.usefixtures("confined_files")
def test_tools_cannot_write_outside_their_folders(
    slot: Slot, folder: Path, empty: Path
) -> None:
    for path in (folder, "/", "/usr/bin", "/dev", "@kit", slot.root, "/var/tmp", "."):
        target = f"{path}/new"
        process = shell(slot, folder, empty, f"echo x > {target}")
        assert process.returncode != 0, path
    process = shell(slot, folder, empty, "echo x > $TMPDIR/new && cat $TMPDIR/new")
    assert (process.returncode, process.output) == (0, b"x\n")


@pytest.mark.parametrize(
    "script",
    [
        "python3 -c 'import socket; socket.socket()'",
        "unshare -U true",
        "mount -t tmpfs none $TMPDIR",
        "kill -9 $PPID",
        "kill -9 -1",
        "chroot / true",
        "mknod $TMPDIR/x c 1 1",
        "su -c true",
    ],
)
def test_tools_cannot_gain_privileges(
    slot: Slot, folder: Path, empty: Path, script: str
) -> None:
    # The final echo confirms that the shell survived the attempt.
    process = shell(slot, folder, empty, f"{script} && echo GAINED; echo after")
    assert b"GAINED" not in process.output
    assert process.output.endswith(b"after\n")


def test_a_leftover_process_is_killed(slot: Slot, folder: Path, empty: Path) -> None:
    mark = f"31{os.getpid()}"
    started = time.monotonic()
    process = shell(
        slot, folder, empty, f"(setsid sh -c 'sleep {mark} & sleep {mark}' &) ; true"
    )
    assert process.returncode == 0
    assert time.monotonic() - started < 25
    assert gone(mark)
    if slot.uid is not None:
        assert processes_of(slot.uid) == []


def test_a_fork_bomb_is_killed(slot: Slot, folder: Path, empty: Path) -> None:
    if slot.uid is None and slot.level.name == "reduced":
        pytest.skip("the process limit is raised for unprivileged users")
    process = shell(slot, folder, empty, "f() { f | f & }; f; sleep 1; f; wait")
    assert process.returncode is not None
    if slot.uid is not None:
        assert processes_of(slot.uid) == []
    assert slot.check() is None


def test_the_exceeded_limit_is_reported(slot: Slot, folder: Path, empty: Path) -> None:
    assert shell(slot, folder, empty, "sleep 20", SHORT_TIMEOUT).reason == "wall"
    busy = shell(slot, folder, empty, "while :; do :; done")
    assert busy.reason == "time"
    allocate = "python3 -c 'x = bytearray(1 << 29); import time; time.sleep(9)'"
    assert shell(slot, folder, empty, allocate, EXTRA_CPU).reason == "memory"
    size = shell(slot, folder, empty, "yes > $TMPDIR/x; stat -c %s $TMPDIR/x")
    assert int(size.output.split()[-1]) == QUICK.file_mb << 20


def test_output_is_truncated(slot: Slot, folder: Path, empty: Path) -> None:
    process = shell(slot, folder, empty, "yes | head -c 9000000; echo end")
    assert (process.returncode, process.output.endswith(b"y\nend\n")) == (0, True)
    assert len(process.output) <= OUTPUT_MAX and OMITTED in process.output


def test_special_files_are_removed_from_the_build_output(
    slot: Slot, folder: Path, empty: Path
) -> None:
    out = folder / "link-out"
    slot.run_build(
        ["/bin/sh", "-c", "ln -s /etc/shadow $0/host; mkfifo $0/p", "@out"],
        kit=empty,
        files={},
        out=out,
    )
    assert list(slot.host_file(out).parent.iterdir()) == []


def test_each_build_starts_with_an_empty_tmpdir(
    slot: Slot, folder: Path, empty: Path
) -> None:
    shell(slot, folder, empty, "echo one > $TMPDIR/one; echo two > @out")
    assert shell(slot, folder, empty, "ls -A $TMPDIR").output == b""


def test_a_symbolizer_runs_in_the_sandbox(slot: Slot, probe: Path) -> None:
    flags = slot.host_flags(probe)
    argv = [f.partition("=")[2] for f in flags if f.startswith("--symbolizer=")]
    assert "--filter=build" in argv
    process = subprocess.run([*argv, "0x0"], capture_output=True, text=True)
    assert (process.returncode, process.stdout) == (0, "?? ??:0\n")


# ---- Levels and users ----


def test_detect_returns_a_level_and_a_reason(confine: Path) -> None:
    level = detect(confine)
    assert level.name in ("full", "reduced", "none")
    assert (level.name == "full") == (level.reason == "")


def test_detect_rejects_an_unknown_level(confine: Path) -> None:
    with pytest.raises(GraderError, match="there is no sandbox level 'best'"):
        detect(confine, "best")


def test_without_bubblewrap_the_level_is_reduced(
    confine: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    tools = toolchain.tools
    monkeypatch.setattr(toolchain, "tools", lambda n: [] if n == "bwrap" else tools(n))
    level = detect(confine)
    assert level.name in ("reduced", "none")
    assert "bubblewrap is not installed" in level.reason
    assert (level.name == "none") == ("without a sandbox" in level.warning)


@pytest.mark.skipif(
    not IS_ROOT, reason="requires root, because other users need Landlock"
)
def test_missing_landlock_produces_a_warning(
    confine: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("grader.sandbox.slot._landlock", lambda confine: 0)
    assert "chmod" in detect(confine, "reduced").warning


def test_level_none_still_enforces_limits(
    confine: Path, folder: Path, empty: Path
) -> None:
    root = folder / "slots-none"
    root.mkdir()
    root.chmod(0o711)  # mkdir's mode argument is subject to the umask
    with Slot(confine, Level("none", "requested"), 2, root) as slot:
        assert slot.check() is None
        assert shell(slot, folder, empty, "sleep 20", SHORT_TIMEOUT).reason == "wall"
        assert shell(slot, folder, empty, "su -c true").returncode != 0


@pytest.mark.skipif(not IS_ROOT, reason="only root can change users")
def test_two_graders_never_share_a_user() -> None:
    first, second = SlotUser(7), SlotUser(7)
    try:
        assert first.uid != second.uid
    finally:
        first.release()
        second.release()


@pytest.mark.skipif(not IS_ROOT, reason="only root can change users")
def test_graders_in_separate_chroots_never_share_a_user(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """A grader in a chroot cannot see the lock files of other graders."""
    first = SlotUser(7)
    monkeypatch.setattr("grader.sandbox.users.LOCK_FOLDER", tmp_path)
    second = SlotUser(7)
    try:
        assert first.uid != second.uid
    finally:
        first.release()
        second.release()


@pytest.mark.skipif(not IS_ROOT, reason="only root can change users")
def test_a_folder_that_others_cannot_traverse_is_rejected(
    confine: Path, tmp_path: Path
) -> None:
    tmp_path.chmod(0o700)
    with pytest.raises(GraderError, match="cannot traverse"):
        with Slot(confine, Level("full"), 3, tmp_path):
            pass


def test_a_private_tmpdir_is_named_as_the_cause(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    tmp_path.chmod(0o700)
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    with pytest.raises(GraderError, match="set TMPDIR to a folder that other users"):
        require_traversable(tmp_path)


@pytest.mark.skipif(not IS_ROOT, reason="only root can change users")
def test_this_module_passes_for_an_unprivileged_user(folder: Path) -> None:
    copy = folder / "project"
    shutil.copytree(
        ROOT / "grader", copy / "grader", ignore=shutil.ignore_patterns("__pycache__")
    )
    shutil.copytree(ROOT / "labs", copy / "labs")
    (copy / "tests").mkdir()
    for name in ("prerequisites.py", "run_folder.py", "support.py", "thorough.py"):
        shutil.copy(ROOT / "tests" / name, copy / "tests")
    for path in (copy, *copy.rglob("*")):
        path.chmod(0o755 if path.is_dir() else 0o644)
    process = subprocess.run(
        [
            *("setpriv", f"--reuid={UNPRIVILEGED_UID}", f"--regid={UNPRIVILEGED_UID}"),
            *("--clear-groups", sys.executable, "-B", "-m", "pytest", "-q"),
            *("-p", "no:cacheprovider", "--rootdir", str(copy)),
            str(copy / "grader/tests/sandbox/test_sandbox.py"),
        ],
        cwd=copy,
        capture_output=True,
        text=True,
        env={"PATH": f"{Path(toolchain.tool('gcc')).parent}:/usr/bin:/bin"},
    )
    assert process.returncode == 0, process.stdout[-4000:] + process.stderr


def test_forbidden_namespaces_are_named_as_the_reason(
    confine: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    said = "bwrap: No permissions to create a new namespace, likely because the kernel"
    monkeypatch.setattr(toolchain, "tools", lambda name: [f"/usr/bin/{name}"])
    monkeypatch.setattr(Slot, "check", lambda slot: said)
    with pytest.raises(GraderError, match="container or machine forbids namespaces"):
        detect(confine, "full")
