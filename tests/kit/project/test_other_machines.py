"""Tests the kit with limits and libraries that differ from Debian's defaults."""

import hashlib
import os
import shutil
import tarfile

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


def build_with_header(folder, header, include_path, status):
    ring = whole("ring.c") + f"#include <{header}>\n"
    write_files(folder, {"ring.c": ring.encode(), "my env/plain.h": b"", "a.h": b""})
    (folder / "my env/link.h").symlink_to("../a.h")
    (folder / "bin").mkdir()
    (folder / "alias").symlink_to("my env")
    command = ["sh", "build/kit/build-host.sh", "build/kit", folder / "out", "lab1"]
    environment = os.environ | {"C_INCLUDE_PATH": f"{folder}/{include_path}"}
    return run(*command, folder / "ring.c", env=environment, status=status)


@pytest.mark.parametrize("header", ["plain.h", "link.h"])
@pytest.mark.parametrize("include_path", ["my env", "bin/../my env/", "alias"])
def test_system_headers_may_be_in_any_folder(tmp_path, header, include_path):
    assert build_with_header(tmp_path, header, include_path, 0) == ""


@pytest.mark.parametrize("include_path", ["my env", "bin/../my env/"])
def test_a_path_that_leaves_a_system_folder_is_rejected(tmp_path, include_path):
    assert "would be missing" in build_with_header(tmp_path, "../a.h", include_path, 2)


@pytest.mark.parametrize(
    ("name", "script"),
    [
        # conda's gcc adds this option to every link, and gold rejects it.
        ("gcc", f'exec {shutil.which("gcc")} -Wl,-disable-new-dtags "$@"'),
        # The gold of another toolchain must not run at all.
        ("ld.gold", 'touch "$0.ran"'),
    ],
    ids=["wrapper", "foreign gold"],
)
def test_a_host_links_beside_another_toolchain(tmp_path, name, script):
    files = {name: f"#!/bin/sh\n{script}\n", "ring.c": whole("ring.c")}
    write_files(tmp_path, {path: text.encode() for path, text in files.items()})
    (tmp_path / name).chmod(0o755)
    command = ["sh", "build/kit/build-host.sh", "build/kit", tmp_path / "out", "lab1"]
    environment = os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    assert run(*command, tmp_path / "ring.c", env=environment) == ""
    assert (tmp_path / "out/host").exists() and not list(tmp_path.glob("*.ran"))


def test_a_library_is_verified_and_unpacked(tmp_path, monkeypatch):
    write_files(tmp_path, {"usr/include/a.h": b"h", "usr/lib/arch/liba.a": b"a"})
    with tarfile.open(tmp_path / "data.tar.xz", "w:xz") as archive:
        archive.add(tmp_path / "usr", "./usr")
    script = "mkdir -p pool/main env/lib env/include && ar rc pool/main/a.deb data.*"
    run("sh", "-c", script, cwd=tmp_path)
    checksum = hashlib.sha256((tmp_path / "pool/main/a.deb").read_bytes()).hexdigest()
    monkeypatch.setattr(fetch_library, "MIRRORS", [tmp_path.as_uri()])
    with pytest.raises(OSError, match="wrong checksum"):
        fetch_library.download("a.deb", "0")
    fetch_library.MIRRORS.insert(0, (tmp_path / "retired").as_uri())
    fetch_library.unpack(fetch_library.download("a.deb", checksum), tmp_path / "env")
    assert (tmp_path / "env/include/a.h").read_text() == "h"
    assert (tmp_path / "env/lib/liba.a").read_text() == "a"
