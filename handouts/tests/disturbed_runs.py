"""Runs make in a student's folder on a nearly full disk, or kills it midway."""

import os
import re
import shlex
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from grader.tests.support.small_disk import with_mounts
from tests.support import COMMAND_TIMEOUT_S, minimal_environment

ON_SMALL_DISK = """
home=$1 disk=$2 free_kb=$3
shift 3
set -e
mount -t tmpfs -o size=1g tmpfs "$disk"
cp -a "$home" "$disk/home"
used_kb=$(df -Pk "$disk" | awk 'NR == 2 { print $3 }')
mount -o remount,size=$((used_kb + free_kb))k "$disk"
(cd "$disk/home" && "$@" </dev/null) && echo 'status 0' || echo "status $?"
rm -rf "$home"
cp -a "$disk/home" "$home"
"""
# Counts a tool's invocations. On the chosen one, it signals the process group instead.
# A compiler or objcopy is killed just after it has created its output.
SHIM = """#!/bin/sh
echo "${{0##*/}} $*" | head -n 1 >>{log}
if [ "$(grep -c -e {pattern} {log})" = {call} ] && [ ! -e {log}.done ]; then
    : >{log}.done
    for word; do [ "$previous" != -o ] || : >"$word"; previous=$word; done
    [ "${{0##*/}}" != objcopy ] || : >"$word"
    kill -{number} 0
fi
exec {tool} "$@"
"""
WRITING_TOOLS = "ar cat cp gcc install mkdir mv objcopy rm rmdir sync tar touch".split()


def on_small_disk(home: Path, free_kb: int, *words: str) -> tuple[int, str]:
    """Runs make on a disk that has `free_kb` left, and returns its status and output.
    Afterwards, `home` has the resulting files."""
    variables = [f"{name}={value}" for name, value in minimal_environment().items()]
    with tempfile.TemporaryDirectory() as disk:
        command = "env", "-i", *variables, "make", *words
        output = with_mounts(ON_SMALL_DISK, home, disk, free_kb, *command)
    status = re.search(r"status (\d+)\n\Z", output)
    assert status, output
    return int(status[1]), output[: status.start()]


def killed(
    home: Path, number: signal.Signals, pattern: str, call: int, *words: str
) -> bool:
    """Runs make, and sends it and its children a signal at the given call of a tool
    whose command line matches `pattern`. Returns false if there was no such call."""
    with tempfile.TemporaryDirectory() as shims:
        values = {"log": f"{shims}/log", "pattern": shlex.quote(pattern)}
        for name in WRITING_TOOLS:
            tool, shim = shutil.which(name), Path(shims, name)
            shim.write_text(SHIM.format(**values, call=call, number=+number, tool=tool))
            shim.chmod(0o755)
        done = subprocess.run(
            ["make", "JOBS=1", *words],
            cwd=home,
            env=minimal_environment(PATH=f"{shims}:{os.environ['PATH']}"),
            stdin=subprocess.DEVNULL,
            capture_output=True,  # also waits for make's children
            timeout=COMMAND_TIMEOUT_S,
            start_new_session=True,
            # Restore SIGINT, which is ignored if the tests run as a background job.
            preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
        )
    return done.returncode == -number


def snapshot(home: Path) -> dict[str, bytes | None]:
    """Returns the files and folders outside build/, and the hand-in archives."""
    paths = [path for path in home.iterdir() if path.name != "build"]
    paths += [inner for path in paths for inner in path.rglob("*")]
    return {
        str(path.relative_to(home)): path.read_bytes() if path.is_file() else None
        for path in (*paths, *home.glob("build/handin-*"))
    }
