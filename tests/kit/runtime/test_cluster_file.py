"""Tests that an invalid cluster file or option gets one clear message."""

import subprocess
from contextlib import ExitStack
from pathlib import Path

import pytest

from tests.kit.real_store import NODE
from tests.kit.runtime.standalone import PASSWORD, SECRET, reserve_port, write_cluster
from tests.support import TIMEOUT_S, run

VALID = "cluster test\nprogram dvv\nnode a 127.0.0.1\n"


def error_of(file: Path, *flags: str) -> str:
    done = subprocess.run(
        [NODE, "--cluster", file, *flags],
        capture_output=True,
        text=True,
        timeout=TIMEOUT_S,
    )
    assert done.returncode == 64
    assert not file.with_name("data").exists()
    return done.stderr


@pytest.mark.parametrize(
    "line, message",
    [
        ("n 2", ":4: n must be 1 to 1, not 2"),
        ("tokens many", ":4: tokens takes a whole number"),
        ("n is 1", ":4: expected a setting and one value"),
        ("replicas 3", ":4: unknown setting 'replicas'"),
        ("members 1,2", ":4: unknown setting"),
        ("trace file", ":4: unknown setting"),
        ("program ring", ":4: program is set twice"),
        ("private ja", ":4: private must be yes or no"),
        ("weights 1,2", "conf: weights needs one number per member"),
        pytest.param("語" * 40 + " 1", f"setting '{'語' * 26}';", id="long-name"),
        pytest.param("n " + "語" * 400, f"not '{'語' * 26}'", id="long-number"),
        pytest.param("node b " + "語" * 40, f"'{'語' * 26}' is not", id="long-host"),
        ("node b", ":4: expected 'node NAME HOST"),
        ("node b localhost 1 2 3", ":4: expected 'node NAME HOST"),
        ("node a localhost 7002", "node a is listed twice"),
        ("node b localhost", "nodes a and b use the same port"),
        ("node b localhost 17001", "nodes a and b use the same port"),
        ("node b localhost 7002 7002", "must differ"),
        ("node b localhost 65536", "a port must be 1 to 65535"),
        ("node b localhost 60000", "add a peer port"),
        ("node .. localhost 7002", "a node's name must be"),
        ("node b 127.0.0.1:http", "not a host name or an IP address"),
        ("node b 127.0.0.256", "not a host name or an IP address"),
        ("node b 0.0.0.0", "pass --listen=0.0.0.0"),
        ("node b 127.0.0.2", "needs a shared secret"),
        ("node b ::1", "needs a shared secret"),
        ("secret-file missing", "does not exist"),
        ("secret-file .", "not a regular file"),
        ("\0", "not plain text"),
        pytest.param("#" * 70000, "at most 65536 bytes", id="long"),
        pytest.param(
            "".join(f"node n{i} localhost {8000 + i}\n" for i in range(64)),
            "at most 64 nodes",
            id="large",
        ),
    ],
)
def test_an_invalid_line(line: str, message: str, tmp_path: Path) -> None:
    error = error_of(write_cluster(tmp_path, VALID + line, None), "--name=a")
    assert message in error and error.count("\n") == 1


@pytest.mark.parametrize(
    "old, new, message",
    [
        (VALID, "", "there are no nodes"),
        ("cluster test", "", "the cluster has no name"),
        ("test", "a/b", "cluster must be 1 to 32 letters"),
        ("program dvv", "", "the program is missing"),
        ("dvv", "paxos", "no program 'paxos'"),
    ],
)
def test_a_required_line(old: str, new: str, message: str, tmp_path: Path) -> None:
    file = write_cluster(tmp_path, VALID.replace(old, new))
    assert message in error_of(file, "--name=a")


@pytest.mark.parametrize(
    "flags, message",
    [
        ("", "needs both --cluster=FILE and --name=NAME"),
        ("--name=z", "there is no node 'z'"),
        ("--name=a --n=1", "--n cannot be combined with --name"),
        ("--name=a --store=memory", "--store cannot be combined with --name"),
        ("--name=a --listen=127.0.0.2", "needs a shared secret"),
        ("--name=a --listen=here", "must be an IP address"),
        ("--name=a --disk=2", "requires 'program dynamo'"),
        ("--program=dvv --members=1 --id=1 --listen=127.0.0.2", "needs both"),
        ("--print-password", "clients need no password"),
    ],
)
def test_invalid_options(flags: str, message: str, tmp_path: Path) -> None:
    assert message in error_of(write_cluster(tmp_path, VALID, None), *flags.split())


@pytest.mark.parametrize(
    "settings, message",
    [
        ("dvv\ntokens 32769\nweights 2,1", "reduce tokens or weights"),
        ("ring\nstrategy 3\npartitions 2\nweights 2,1", "must be at least 3"),
        ("masking\nf 1", "but n is 2, r is 2, w is 2 and f is 1"),
        ("dynamo\nretry-ms 180001", "retry_ms must be at most 180000"),
    ],
)
def test_settings_that_the_program_rejects(
    settings: str, message: str, tmp_path: Path
) -> None:
    with ExitStack() as stack:
        text = f"cluster test\nprogram {settings}\n" + "".join(
            f"node {name} 127.0.0.1 {reserve_port(stack)} {reserve_port(stack)}\n"
            for name in "ab"
        )
        file = write_cluster(tmp_path, text, None)
        assert message in run(NODE, "--cluster", file, "--name=a", status=70)


def test_an_unsafe_secret_is_refused(tmp_path: Path) -> None:
    for secret in (b"", b"short", b"x" * 2000):
        file = write_cluster(tmp_path, VALID, secret)
        assert "16 to 1024 bytes" in error_of(file, "--name=a")
    file = write_cluster(tmp_path, VALID)
    (tmp_path / "secret").chmod(0o644)
    assert "chmod 600" in error_of(file, "--name=a")


def test_files_from_windows_give_the_same_password(tmp_path: Path) -> None:
    text = "\ufeff" + (VALID + "\tN 1 # comment\n").replace("\n", "\r\n")
    file = write_cluster(tmp_path, text, SECRET + b"\r")
    output = subprocess.check_output([NODE, "--cluster", file, "--print-password"])
    assert output.decode() == PASSWORD + "\n"
