"""Tests the kit with limits and libraries that differ from Debian's defaults."""

import errno
import hashlib
import os
import platform
import shutil
import sys
import tarfile

import pytest

from labs.course.merged_source import whole
from labs.framework.scripts import fetch_library
from tests.builds import build_host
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


def build_ring(folder, status, **variables):
    built = build_host("lab1", [folder / "ring.c"], folder / "out", **variables)
    assert built.returncode == status, built.stderr
    return built.stderr


def build_with_header(folder, header, include_path, status):
    ring = whole("ring.c") + f"#include <{header}>\n"
    write_files(folder, {"ring.c": ring.encode(), "my env/plain.h": b"", "a.h": b""})
    (folder / "my env/link.h").symlink_to("../a.h")
    (folder / "bin").mkdir()
    (folder / "alias").symlink_to("my env")
    return build_ring(folder, status, C_INCLUDE_PATH=f"{folder}/{include_path}")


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
        # Another toolchain's ld.gold may be unable to link at all.
        ("ld.gold", "echo unsupported >&2; exit 1"),
    ],
    ids=["wrapper", "foreign gold"],
)
def test_a_host_links_beside_another_toolchain(tmp_path, name, script):
    files = {name: f"#!/bin/sh\n{script}\n", "ring.c": whole("ring.c")}
    write_files(tmp_path, {path: text.encode() for path, text in files.items()})
    (tmp_path / name).chmod(0o755)
    assert build_ring(tmp_path, 0, PATH=f"{tmp_path}:{os.environ['PATH']}") == ""
    assert (tmp_path / "out/host").exists()


@pytest.fixture
def mirror(tmp_path, monkeypatch):
    """Creates an empty env/ and a mirror with packages a and b. Returns the mirror's
    pool directory."""
    write_files(tmp_path, {"usr/include/a.h": b"h", "usr/lib/arch/liba.a": b"a"})
    with tarfile.open(tmp_path / "data.tar.xz", "w:xz") as archive:
        archive.add(tmp_path / "usr", "./usr")
    script = "mkdir -p pool/main env/lib env/include && ar rc pool/main/a.deb data.*"
    run("sh", "-c", script, cwd=tmp_path)
    pool = tmp_path / "pool/main"
    shutil.copy(pool / "a.deb", pool / "b.deb")
    checksum = hashlib.sha256((pool / "a.deb").read_bytes()).hexdigest()
    packages = {(n, platform.machine()): (f"{n}.deb", checksum) for n in "ab"}
    monkeypatch.setattr(fetch_library, "PACKAGES", packages)
    monkeypatch.setattr(fetch_library, "MIRRORS", [tmp_path.as_uri()])
    return pool


@pytest.mark.usefixtures("mirror")
def test_a_library_is_verified_and_unpacked(tmp_path):
    with pytest.raises(OSError, match="wrong checksum"):
        fetch_library.download("a.deb", "0")
    fetch_library.MIRRORS.insert(0, (tmp_path / "retired").as_uri())
    fetch_library.main(["a"], tmp_path / "env")
    assert (tmp_path / "env/include/a.h").read_text() == "h"
    assert (tmp_path / "env/lib/liba.a").read_text() == "a"


def test_libraries_can_be_downloaded_by_hand(tmp_path, mirror):
    env, downloads = tmp_path / "env", mirror.rename(tmp_path / "downloads")
    with pytest.raises(SystemExit, match=f"a.deb\n.*b.deb\nPut each file in {env},"):
        fetch_library.main(["a", "b"], env)
    (env / "a.deb").write_text("a proxy's error page")
    with pytest.raises(SystemExit, match="env/a.deb has the wrong checksum"):
        fetch_library.main(["a", "b"], env)
    assert not (env / "include/a.h").exists()
    shutil.copytree(downloads, env, dirs_exist_ok=True)
    fetch_library.main(["a", "b"], env)
    assert (env / "include/a.h").read_text() == "h"


def test_packages_are_checked_again_in_a_new_environment(tmp_path):
    def build(folder, status=0):
        """Runs make on one object file, which only the first call has to compile."""
        command = ["make", "-s", f"B={tmp_path}", tmp_path / "kit/obj/base/err.o"]
        path = f"{tmp_path / folder}/bin:{os.environ['PATH']}"
        return run(*command, env={"PATH": path}, status=status)

    def create_environment(compiler):
        shutil.rmtree(tmp_path / "env", ignore_errors=True)
        script = f"#!/bin/sh\n{compiler}\n".encode()
        files = {"bin/gcc": script, "bin/g++": script, "conda-meta/history": b""}
        run("chmod", "-R", "+x", write_files(tmp_path / "env", files))

    assert build("none") == ""
    create_environment(f'[ "$1" = -dumpversion ] || touch {tmp_path}/probed')
    assert build("env").count("run make clean") == 1
    (tmp_path / "probed").unlink()
    assert build("env") == "" and not (tmp_path / "probed").exists()
    create_environment("! grep -q seccomp")
    for _ in range(2):
        assert "packages: libseccomp-dev." in build("env", status=2)


@pytest.mark.parametrize(
    ("number", "error"),
    [(434, errno.EPERM), (435, errno.ENOSYS), (438, errno.EPERM)],
    ids=["pidfd_open", "clone3", "pidfd_getfd"],
)
def test_the_sandbox_denies_calls_that_old_headers_lack(number, error):
    """The arguments are invalid, so without the filter the error is different."""
    call = f"c.CDLL(None, use_errno=True).syscall({number}, -1, 0, 0)"
    python = [sys.executable, "-c", f"import ctypes as c; {call}; exit(c.get_errno())"]
    run("build/confine", "--filter=build", "--", *python, status=error)
