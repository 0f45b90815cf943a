"""Provides the sandboxes in which student code is compiled and run.

detect() probes which sandbox level this machine supports. A Slot builds and runs one
submission at a time. It has a private folder and, when the grader runs as root, a
dedicated user ID. Closing the slot removes its files and kills its processes.
command_prefix.py builds the command lines.
"""

from __future__ import annotations

import hashlib
import os
import stat
import subprocess
import tempfile
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from types import TracebackType

from grader.common import disk, toolchain
from grader.common.cleanup import remove_tree
from grader.common.errors import GraderError, NoSandbox
from grader.common.paths import blocking_folder
from grader.sandbox.command_prefix import (
    BUILD_LIMITS,
    HOST_LIMITS,
    SYMBOLIZER_LIMITS,
    Limits,
    Sandbox,
    View,
)
from grader.sandbox.process import Completed, run_confined
from grader.sandbox.shell_limits import raise_soft_limits
from grader.sandbox.staging import require_traversable, stage
from grader.sandbox.users import SlotUser, processes_of

LEVELS = ("full", "reduced", "none")
# The kit's own tests set this variable, because they trust the code that they grade.
TRUSTED = "DYNAMO_LABS_TRUSTED_CODE"


@dataclass(frozen=True)
class Level:
    name: str  # "full", "reduced" or "none"
    reason: str = ""  # why no stronger level is available; empty for "full"
    warning: str = ""  # describes the protection that this level lacks
    bwrap: str = ""  # the copy of bubblewrap that works, if it is known

    @property
    def hides_files(self) -> bool:
        """Whether file access is restricted by more than file permissions."""
        return self.name == "full" or (self.name == "reduced" and not self.warning)


@dataclass(frozen=True)
class SlotConfig:
    """The arguments for creating a Slot."""

    confine: Path
    level: Level
    slot: int
    root: Path


def detect(confine: Path, wanted: str = "auto") -> Level:
    """Returns the requested level, or for "auto" the strongest sandbox that works.
    Raises NoSandbox if there is none, and GraderError for other problems."""
    if wanted not in ("auto", *LEVELS):
        raise GraderError(
            f"there is no sandbox level '{wanted}'; use auto, {', '.join(LEVELS)}"
        )
    raise_soft_limits()
    _check_toolchain()
    disk.require_work_space()
    reasons: list[str] = []
    automatic = LEVELS if os.environ.get(TRUSTED) else LEVELS[:-1]
    for name in automatic if wanted == "auto" else (wanted,):
        # AppArmor may permit namespaces only to the system's copy of bubblewrap, but
        # that copy may be too old. Try each copy.
        copies = toolchain.tools("bwrap") if name == "full" else []
        for bwrap in copies or [""]:
            problem = _try_level(confine, Level(name, bwrap=bwrap))
            if problem is None:
                if name == "none" and not reasons:
                    reasons.append("the sandbox was disabled on request")
                return Level(name, "; ".join(reasons), _warning(confine, name), bwrap)
        reasons.append(f"{name}: {problem}")
    disk.require_work_space()  # the disk may have filled up in the meantime
    why = "; ".join(reasons)
    if wanted != "auto":
        raise GraderError(f"--sandbox {wanted} does not work on this machine ({why})")
    raise NoSandbox(
        f"no sandbox works on this machine ({why}), so no student code was run. Use a "
        "machine on which bubblewrap works, or grade as root."
    )


def _check_toolchain() -> None:
    if not os.path.isabs(toolchain.tool("gcc")):
        raise GraderError(
            "gcc is missing; install it, or activate its conda environment"
        )
    for prefix in toolchain.prefixes() if os.geteuid() == 0 else ():
        if blocking_folder(prefix):
            raise GraderError(
                f"the sandbox's user cannot reach the tools in {prefix}; install them "
                "in a public folder such as /opt, or grade as an ordinary user"
            )


def _try_level(confine: Path, level: Level) -> str | None:
    """Returns the reason why a level does not work on this machine, or None."""
    if level.name == "full" and not level.bwrap:
        return "bubblewrap is not installed (apt-get install bubblewrap)"
    if level.name == "reduced" and os.geteuid() != 0 and _landlock(confine) == 0:
        return "the kernel lacks Landlock, and switching users requires root"
    with tempfile.TemporaryDirectory(prefix="dynamo-detect-") as folder:
        root = Path(folder)
        root.chmod(0o711)
        try:
            with Slot(confine, level, 0, root) as slot:
                problem = slot.check()
        except OSError as error:
            if disk.explain(error):
                raise
            return str(error)
    # bubblewrap's own message blames the kernel, even if a container is the cause.
    if level.name == "full" and "new namespace" in (problem or ""):
        return "this container or machine forbids namespaces"
    return problem


def _warning(confine: Path, name: str) -> str:
    if name == "none":
        return (
            "student code runs without a sandbox. Grade only code that you trust, or "
            "use a machine with bubblewrap."
        )
    if name == "reduced" and _landlock(confine) == 0:
        return (
            "the kernel lacks Landlock, so student code can read every "
            "world-readable file outside the kit, the course and its downloads. "
            "Restrict access to other copies of them (chmod o-rwx), or use a machine "
            "with bubblewrap."
        )
    return ""


def _landlock(confine: Path) -> int:
    argv = [str(confine), "--landlock"]
    try:
        process = subprocess.run(argv, capture_output=True, check=True, text=True)
    except (OSError, subprocess.CalledProcessError) as error:
        raise GraderError(
            f"cannot run the launcher {confine} ({error}); build it with make"
        ) from error
    return int(process.stdout)


class Slot:
    """A sandbox that builds and runs one submission at a time.

    `root` is an existing folder that is shared by all slots of a run. Other users must
    be able to traverse it, so it should have mode 711 and be inside the system's
    temporary folder. Within `root`, sandboxed programs can read only the kit and their
    own slot.
    """

    def __init__(self, confine: Path, level: Level, index: int, root: Path) -> None:
        self.level = level
        self.index = index
        self.root = root
        self.folder = root / f"slot{index}"
        self.uid: int | None = None
        self._confine = confine
        self._user: SlotUser | None = None

    def __enter__(self) -> Slot:
        if os.geteuid() == 0:
            require_traversable(self.root)
        staged = self._stage(self._confine, "confine")
        if os.geteuid() == 0:
            self._user = SlotUser(self.index)
            self.uid = self._user.uid
        self.sandbox = Sandbox(self.level.name, staged, self.uid, self.level.bwrap)
        remove_tree(self.folder)
        self.folder.mkdir(mode=0o700)
        self._set_permissions(self.folder, 0o750)
        for name in ("src", "out", "tmp"):
            self._reset_folder(name)
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.reap()
        remove_tree(self.folder)
        if self._user is not None:
            self._user.release()

    # ---- Running programs ----

    def run_build(
        self,
        argv: Sequence[str],
        *,
        kit: Path,
        files: Mapping[str, bytes],
        out: Path,
        limits: Limits = BUILD_LIMITS,
        incremental: bool = False,
    ) -> Completed:
        """Writes `files` to the slot's source folder and runs a build tool there.

        At the start of an argument, @kit, @source and @out expand to the sandbox's
        paths for the kit, the source folder and the output folder. `out` is only a key
        that identifies the build to host_flags(). The actual output folder is inside
        the slot and is emptied first, unless the build is `incremental`.
        """
        inner = self._out(out)
        self._reset_folder("src")
        self._reset_folder("tmp")
        if incremental:
            self._unseal(inner)
        else:
            self._reset_folder(inner.name, inner)
        for name, data in files.items():
            if {"", ".", ".."} & set(name.split("/")) or name.count("/") > 1:
                raise GraderError(f"'{name}' is not a plain file name; fix lab.toml")
            path = self.folder / "src" / name
            if not path.parent.is_dir():
                path.parent.mkdir()
                self._set_permissions(path.parent, 0o750)
            path.write_bytes(data)
            self._set_permissions(path, 0o640)
        views = {
            "@kit": View(self._stage(kit, "kit"), "/kit"),
            "@source": View(self.folder / "src", "/src"),
            "@out": View(inner, "/out", writable=True),
        }
        try:
            return self._run(
                [_resolve(self.sandbox, views, word) for word in argv],
                list(views.values()),
                limits,
                start_in=views["@source"],
            )
        finally:
            self.reap()
            self._seal(inner)

    def host_flags(self, out: Path, limits: Limits = HOST_LIMITS) -> list[str]:
        """Returns the judge flags that run the host from build `out` in the sandbox."""
        view = View(self._out(out), "/out")
        wrap = self.sandbox.prefix([view], limits, compiles=False, channel=True)
        host = self.sandbox.path(view, "host")
        symbolizer = [
            *self.sandbox.prefix(
                [view],
                SYMBOLIZER_LIMITS,
                compiles=True,
                scratch=self.folder / "tmp",
            ),
            *(toolchain.tool("addr2line"), "-f", "-p", "-e", host),
        ]
        return [
            f"--host={host}",
            *(f"--wrap={word}" for word in wrap),
            *(f"--symbolizer={word}" for word in symbolizer),
        ]

    def run_host(self, out: Path, limits: Limits) -> Completed:
        """Runs the program from build `out` with the same confinement as a host."""
        view = View(self._out(out), "/out")
        program = self.sandbox.path(view, "host")
        return self._run([program], [view], limits, compiles=False)

    def host_file(self, out: Path) -> Path:
        """Returns the path, outside the sandbox, of the host from build `out`."""
        return self._out(out) / "host"

    def move_host(self, out: Path, new: Path) -> None:
        """Moves only the host binary from build folder `out` to build folder `new`."""
        target = self.host_file(new)
        target.parent.mkdir(exist_ok=True)
        self.host_file(out).replace(target)
        self._set_permissions(target.parent, 0o750)

    def discard(self, out: Path) -> None:
        """Deletes the output of build `out`."""
        remove_tree(self._out(out))

    def check(self) -> str | None:
        """Returns a description of the slot's problem, or None if the slot works.

        Runs a trivial program in both the host and the compiler configuration. Call
        this after a failure that the sandbox may have caused.
        """
        launcher = "/confine"
        if self.level.name != "full":
            launcher = str(self.sandbox.confine)
        for compiles in (False, True):
            completed = self._run(
                [launcher, "--check"], [], SYMBOLIZER_LIMITS, compiles=compiles
            )
            if completed.returncode != 0:
                output = completed.output.decode("utf-8", "replace").strip()
                return (
                    output
                    or f"a test program exited with status {completed.returncode}"
                )
        return None

    def reap(self) -> None:
        """Kills all remaining processes of the slot's user.

        If the slot has no dedicated user, the supervisor has already killed them.
        """
        if self.uid is None:
            return
        argv = [str(self.sandbox.confine), "--reap", f"--user={self.uid}"]
        for _ in range(200):
            completed = subprocess.run(argv, capture_output=True, text=True)
            if completed.returncode != 0:
                raise GraderError(f"slot {self.index}: {completed.stderr.strip()}")
            if not processes_of(self.uid):
                return
            time.sleep(0.01)
        raise GraderError(
            f"cannot kill the processes of user {self.uid}; restart the machine"
        )

    def _run(
        self,
        argv: Sequence[str],
        views: Sequence[View],
        limits: Limits,
        *,
        compiles: bool = True,
        start_in: View | None = None,
    ) -> Completed:
        def prefix(report_fd: int) -> list[str]:
            return self.sandbox.prefix(
                views,
                limits,
                compiles=compiles,
                scratch=self.folder / "tmp",
                start_in=start_in,
                report_fd=report_fd,
            )

        return run_confined(prefix, argv, limits)

    # ---- Files ----

    def _out(self, out: Path) -> Path:
        """Returns the folder inside the slot that holds the output of build `out`."""
        name = hashlib.sha256(os.fsencode(out.absolute())).hexdigest()[:16]
        return self.folder / "out" / name

    def _set_permissions(self, path: Path, mode: int) -> None:
        """Sets the mode of a file. If the slot has a dedicated user, also makes root
        the owner, so that the slot's user has only group access."""
        if self.uid is not None:
            os.chown(path, 0, self.uid, follow_symlinks=False)
        path.chmod(mode)

    def _reset_folder(self, name: str, path: Path | None = None) -> None:
        """Creates an empty folder in the slot, replacing any existing one."""
        path = path or self.folder / name
        remove_tree(path)
        path.mkdir(mode=0o700)
        self._set_permissions(path, 0o750)
        if self.uid is not None and (name == "tmp" or path.parent.name == "out"):
            os.chown(path, self.uid, self.uid)

    def _seal(self, out: Path) -> None:
        """Deletes everything except regular files and folders from the build output,
        and makes the output read-only for the slot's user."""
        for folder, folders, names in os.walk(out):
            for name in (*folders, *names):
                path = Path(folder, name)
                mode = path.lstat().st_mode
                if stat.S_ISDIR(mode):
                    self._set_permissions(path, 0o750)
                elif stat.S_ISREG(mode):
                    self._set_permissions(path, 0o750 if mode & 0o100 else 0o640)
                else:
                    path.unlink()
        self._set_permissions(out, 0o750)

    def _unseal(self, out: Path) -> None:
        """Makes sealed build output writable for the slot's user again."""
        if self.uid is not None:
            for path in (*out.rglob("*"), out):
                os.chown(path, self.uid, self.uid, follow_symlinks=False)

    def _stage(self, path: Path, name: str) -> Path:
        """Returns a copy of a file or folder that every slot's user can read.

        Each version is copied only once, and is shared by all slots in `root`.
        """
        return stage(path, self.root, name)


def _resolve(sandbox: Sandbox, views: dict[str, View], word: str) -> str:
    name, slash, rest = word.partition("/")
    if name not in views:
        return word
    return sandbox.path(views[name]) + slash + rest
