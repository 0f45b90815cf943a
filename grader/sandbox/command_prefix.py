"""Builds the command prefixes that run a program in a sandbox.

A prefix is an argv to which the caller appends the program and its arguments. Every
prefix starts with `confine` in supervisor mode. Killing the supervisor tears down the
whole sandbox, and its exit status mirrors that of the program. The levels are:

  full     confine (user, supervisor) -> bwrap (namespaces, mounts)
           -> confine (limits, system call filter) -> program
  reduced  confine (user, supervisor, limits, Landlock, filter) -> program
  none     confine (supervisor, limits) -> program
"""

import os
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace
from pathlib import Path

from grader.common import toolchain

CHANNEL = ("--keep=3",)  # the socket between a judge and its hosts' fork server
ANNOUNCE = ("--announce=3",)  # notifies the judge once the sandbox is set up
MB = 1 << 20

# Additional readable paths for the reduced sandbox, which uses the machine's own file
# system. Missing paths are ignored.
SETTINGS = ("/etc/ld.so.cache", "/etc/ssl/openssl.cnf", "/proc/self")


@dataclass(frozen=True)
class Limits:
    """Resource limits for one sandboxed program."""

    cpu_s: int
    wall_s: float
    file_mb: int
    memory_mb: int  # total memory of all processes in the sandbox
    processes: int
    # The number of concurrent sandboxes per user. The `processes` limit applies to each
    # sandbox separately.
    sandboxes: int = 1
    address_space_mb: int | None = None  # must be None under AddressSanitizer
    scratch_mb: int = 256  # the size of the private /tmp in the full sandbox


# The judge enforces a timeout on every call, so these limits are only a last resort.
# They apply to a fork server and all of its hosts for the lifetime of the judge. A
# simulated cluster uses up to 16 fork servers (see
# labs/framework/simulator/node_hosts/isolated_node.cc).
HOST_LIMITS = Limits(
    cpu_s=600, wall_s=7200, file_mb=0, memory_mb=2048, processes=64, sandboxes=16
)
# Headroom added to twice the lab's heap limit. It must exceed the judge's own headroom
# of 512 MB (see labs/framework/judge/calls/host_process.cc), so that the judge stops a
# host first and can give a better diagnosis than the sandbox.
HOST_HEADROOM_MB = 1024
BUILD_LIMITS = Limits(
    cpu_s=20,
    wall_s=60,
    file_mb=64,
    memory_mb=2048,
    processes=64,
    address_space_mb=2048,
)
SYMBOLIZER_LIMITS = Limits(
    cpu_s=10,
    wall_s=20,
    file_mb=0,
    memory_mb=1024,
    processes=8,
    address_space_mb=1024,
)


def host_limits(heap_mb: int) -> Limits:
    """Returns the limits for a fork server whose hosts may each allocate heap_mb."""
    return replace(HOST_LIMITS, memory_mb=2 * heap_mb + HOST_HEADROOM_MB)


def _counts_per_namespace(release: str) -> bool:
    """Returns whether the kernel applies RLIMIT_NPROC per user namespace, as Linux does
    since 5.14. Older kernels count all processes of the user."""
    numbers = re.match(r"(\d+)\.(\d+)", release)
    return numbers is not None and tuple(map(int, numbers.groups())) >= (5, 14)


@dataclass(frozen=True)
class View:
    """A folder exposed to the program, with its real and its sandboxed path."""

    outside: Path
    inside: str
    writable: bool = False


@dataclass(frozen=True)
class Sandbox:
    """The configuration of a sandbox: its level and the user that programs run as."""

    level: str  # "full", "reduced" or "none"
    confine: Path  # must be readable by the sandbox user
    uid: int | None = None  # None keeps the caller's user ID
    bwrap: str = ""  # by default, the first copy of bubblewrap that is found

    def path(self, view: View, *names: str) -> str:
        """Returns the path at which the sandboxed program sees a file in `view`."""
        base = view.inside if self.level == "full" else str(view.outside)
        return "/".join((base, *names))

    def prefix(
        self,
        views: Sequence[View],
        limits: Limits,
        *,
        compiles: bool,
        scratch: Path | None = None,
        start_in: View | None = None,
        channel: bool = False,
        report_fd: int | None = None,
    ) -> list[str]:
        """Returns an argv prefix that runs the appended command in the sandbox.

        With `compiles`, the build tools are available and the command may start other
        programs. Otherwise the command is confined like a host's fork server. `scratch`
        is a folder for temporary files. With `channel`, the command inherits the
        judge's socket. The supervisor writes its exit report to `report_fd`.
        """
        outer = [str(self.confine), "--supervise"]
        outer += [f"--wall-ms={round(limits.wall_s * 1000)}"]
        outer += [f"--memory-mb={limits.memory_mb}"]
        if report_fd is not None:
            outer += [f"--report={report_fd}"]
        if self.uid is not None:
            outer += [f"--user={self.uid}", f"--group={self.uid}"]
        if channel:
            outer += CHANNEL
        inner = self._limits(limits)
        if compiles:
            temporary = "/tmp" if self.level == "full" else str(scratch)
            inner += [f"--env=PATH={toolchain.search_path()}", "--env=LC_ALL=C"]
            inner += [f"--env=TMPDIR={temporary}", f"--env=HOME={temporary}"]
        if channel:
            inner += ANNOUNCE
        # An inherited working directory would bypass the permissions of its parents.
        inner += [f"--chdir={self.path(start_in) if start_in else '/'}"]
        if self.level != "none":
            inner += ["--filter=build" if compiles else "--filter=host"]
        if self.level == "full":
            mounts = self._mounts(views, limits, compiles)
            keep = CHANNEL if channel else ()
            return [*outer, "--", *mounts, "/confine", *keep, *inner, "--"]
        if self.level == "reduced":
            inner += self._files(views, scratch, compiles)
        return [*outer, *inner, "--"]

    def _limits(self, limits: Limits) -> list[str]:
        processes = limits.processes
        if self.level != "full" or not _counts_per_namespace(os.uname().release):
            processes *= limits.sandboxes
            if self.uid is None:
                processes += 4096  # the user's unrelated processes count too
        values = {
            "cpu": limits.cpu_s,
            "fsize": limits.file_mb * MB,
            "nproc": processes,
            "nofile": 256,
            "stack": 8 * MB,
        }
        if limits.address_space_mb is not None:
            values["as"] = limits.address_space_mb * MB
            values["stack"] = 64 * MB  # gcc raises its stack limit to this value
        return [f"--limit={name}={value}" for name, value in values.items()]

    def _mounts(
        self, views: Sequence[View], limits: Limits, compiles: bool
    ) -> list[str]:
        argv = [self.bwrap or toolchain.tool("bwrap")]
        argv += ["--unshare-all", "--die-with-parent"]
        argv += ["--hostname", "sandbox", "--uid", "1000", "--gid", "1000"]
        argv += ["--proc", "/proc"]
        argv += ["--ro-bind", str(self.confine), "/confine"]
        if compiles:
            argv += ["--dev", "/dev", "--remount-ro", "/dev"]
            argv += ["--size", str(limits.scratch_mb * MB), "--tmpfs", "/tmp"]
        # A toolchain may be inside /tmp, so it is mounted after that folder.
        for path in toolchain.exposed_paths(compiles):
            if path.is_symlink():
                argv += ["--symlink", str(path.readlink()), str(path)]
            else:
                argv += ["--ro-bind", str(path), str(path)]
        for view in views:
            how = "--bind" if view.writable else "--ro-bind"
            argv += [how, str(view.outside), view.inside]
        return [*argv, "--remount-ro", "/", "--"]

    def _files(
        self, views: Sequence[View], scratch: Path | None, compiles: bool
    ) -> list[str]:
        # Skip symlinks, since allowing one would expose the whole tree it points to.
        reads = [p for p in toolchain.exposed_paths(compiles) if not p.is_symlink()]
        argv = [f"--read={path}" for path in (*reads, *SETTINGS)]
        argv += [f"--read={self.confine}"]
        if compiles:
            argv += [f"--write={scratch}", "--write=/dev/null"]
        for view in views:
            how = "--write" if view.writable else "--read"
            argv += [f"{how}={view.outside}"]
        return argv
