"""Tests the kit with limits and libraries that differ from Debian's defaults."""

import hashlib
import os

import pytest

from labs.course.merged_source import whole
from labs.framework.scripts import fetch_library
from tests.support import run, write_files


def judge_with_limit(limit, status):
    command = ["build/judge/lab1-public", "--host=build/hosts/solution/lab1/host"]
    command += ["--lab=labs/lab1-ring/lab.toml", "--gtest_filter=Real*", "--seed=1"]
    return run("prlimit", limit, *command, status=status)


@pytest.mark.parametrize(
    ("limit", "name"),
    [
        ("--as=8000000000", "-v"),
        ("--data=1000000000", "-d"),
        ("--stack=200000", "-s"),
        ("--fsize=100000", "-f"),
        ("--nofile=16", "-n"),
    ],
)
def test_a_soft_limit_is_lifted_and_a_hard_limit_is_named(limit, name):
    assert " 0 failed" in judge_with_limit(f"{limit}:", 0)
    (message,) = judge_with_limit(limit, 3).splitlines()
    assert f"(ulimit {name}) must be" in message


def test_system_headers_may_be_in_any_folder(tmp_path):
    ring = whole("ring.c") + "#include <extra.h>\n"
    write_files(tmp_path, {"ring.c": ring.encode(), "my env/extra.h": b""})
    command = ["sh", "build/kit/build-host.sh", "build/kit", tmp_path / "out", "lab1"]
    environment = os.environ | {"C_INCLUDE_PATH": f"{tmp_path}/my env"}
    assert run(*command, tmp_path / "ring.c", env=environment) == ""


def test_a_library_is_verified_and_unpacked(tmp_path, monkeypatch):
    write_files(tmp_path, {"usr/include/a.h": b"h", "usr/lib/arch/liba.a": b"a"})
    script = """tar cJf data.tar.xz ./usr && mkdir -p pool/main env/lib env/include &&
        ar rc pool/main/a.deb data.tar.xz"""
    run("sh", "-c", script, cwd=tmp_path)
    checksum = hashlib.sha256((tmp_path / "pool/main/a.deb").read_bytes()).hexdigest()
    monkeypatch.setattr(fetch_library, "MIRRORS", [tmp_path.as_uri()])
    with pytest.raises(OSError, match="wrong checksum"):
        fetch_library.download("a.deb", "0")
    fetch_library.MIRRORS.insert(0, (tmp_path / "retired").as_uri())
    fetch_library.unpack(fetch_library.download("a.deb", checksum), tmp_path / "env")
    assert (tmp_path / "env/include/a.h").read_text() == "h"
    assert (tmp_path / "env/lib/liba.a").read_text() == "a"
