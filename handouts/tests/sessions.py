"""Replays the `make cluster` and `make scenario` sessions of a page.

    python3 handouts/tests/sessions.py PACKAGE_FOLDER

A session is a text block that starts with `$ make cluster`. The banner follows, then
`> command` lines, each with its exact output. Within a line, `...` matches any text.
On a line of its own, it matches any number of lines. A block that starts with
`$ make scenario` is a session without input, and shows the command's whole output.

A cluster runs in a pseudo-terminal, on free ports. It starts with an empty store,
unless an earlier session of the page has named the same DATA folder. The package must
contain a solution, and a session is skipped if its LAB is not in the package.

This file uses only the standard library, because tests/kit/packages.sh runs it on a
minimal system.
"""

import fcntl
import html
import os
import pty
import random
import re
import select
import shlex
import signal
import socket
import struct
import subprocess
import sys
import tempfile
import termios
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

START = "$ make cluster"
SCENARIO_START = "$ make scenario"
PROMPT = "> "
DEFAULTS = {"NODES": "5", "PORT": "7001", "DATA": "build/cluster"}
# Below the ephemeral port range, which is used for connections between nodes.
PORTS = range(17000, 17900)
TIMEOUT_S = 300  # per command; the first command includes the build


class SessionError(Exception):
    """The session's output differs from what the page shows."""


@dataclass(frozen=True)
class Session:
    start: str  # START or SCENARIO_START
    options: dict[str, str]  # the variables on make's command line
    banner: str  # the output before the first prompt, or all output of a scenario
    steps: list[tuple[str, str]]  # each command and its expected output


def parse(block: str) -> Session:
    start = START if block.startswith(START) else SCENARIO_START
    text = block.rstrip("\n") + "\n"
    # In a scenario, the lines that start with a prompt are output.
    head, *steps = re.split(f"(?m)^{PROMPT}", text) if start == START else [text]
    command, _, banner = head.partition("\n")
    words = shlex.split(command.removeprefix(start), comments=True)
    options = dict(word.split("=", 1) for word in words)
    return Session(start, options, banner, [s.partition("\n")[::2] for s in steps])


def sessions_of(page: Path) -> list[Session]:
    """Returns the sessions in a Markdown file or an HTML handout."""
    text = page.read_text("utf-8")
    if page.suffix == ".html":
        found = re.findall(r'(?s)<pre class="text"><code>(.*?)</code>', text)
        blocks = [html.unescape(block) for block in found]
    else:
        blocks = re.findall(r"(?ms)^```text\n(.*?)^```$", text)
    return [
        parse(block) for block in blocks if block.startswith((START, SCENARIO_START))
    ]


def matches(shown: str, printed: str) -> bool:
    pattern = "".join(
        r"(?:.*\n)*"
        if line == "..."
        else ".*".join(map(re.escape, line.split("..."))) + "\n"
        for line in shown.splitlines()
    )
    return re.fullmatch(pattern, printed) is not None


def free_ports(count: int) -> int:
    """Returns the first of `count` consecutive ports that are free at the moment."""
    for first in random.sample(PORTS, len(PORTS)):
        with suppress(OSError):
            for port in range(first, first + count):
                socket.create_server(("127.0.0.1", port)).close()
            return first
    raise SessionError(f"there are no {count} consecutive free ports")


def become_foreground_job() -> None:
    fcntl.ioctl(0, termios.TIOCSCTTY, 0)
    # Restore SIGINT, which is ignored if the tests run as a background job.
    signal.signal(signal.SIGINT, signal.SIG_DFL)


class Terminal:
    """A command that runs in the foreground of a pseudo-terminal."""

    def __init__(self, command: list[str], folder: Path) -> None:
        self.master, slave = pty.openpty()
        # Wide enough that the line editor never wraps a command.
        fcntl.ioctl(slave, termios.TIOCSWINSZ, struct.pack("4H", 50, 500, 0, 0))
        self.process = subprocess.Popen(
            command,
            cwd=folder,
            env={"PATH": os.environ["PATH"], "TERM": "dumb"},
            stdin=slave,
            stdout=slave,
            stderr=slave,
            start_new_session=True,
            preexec_fn=become_foreground_job,
        )
        os.close(slave)

    def read(self) -> str:
        """Returns the output up to the next prompt, or until the command exits."""
        deadline = time.monotonic() + TIMEOUT_S
        data = b""
        while not data.endswith(f"\n{PROMPT}".encode()):
            remaining = max(0.0, deadline - time.monotonic())
            if not select.select([self.master], [], [], remaining)[0]:
                raise SessionError(f"no prompt after {TIMEOUT_S} s; output: {data!r}")
            chunk = b""
            with suppress(OSError):  # EIO once the other end is closed
                chunk = os.read(self.master, 65536)
            if not chunk:
                break
            data += chunk
        return data.decode(errors="replace").replace("\r", "").removesuffix(PROMPT)

    def enter(self, line: str) -> str:
        """Types a line, and returns its output without the echo."""
        # The line editor prints the prompt before it switches the terminal to raw mode.
        # Input that arrives in between would be echoed twice.
        deadline = time.monotonic() + TIMEOUT_S
        while termios.tcgetattr(self.master)[3] & termios.ICANON:
            if self.process.poll() is not None or time.monotonic() > deadline:
                raise SessionError(f"there is no prompt for '{line}'")
            time.sleep(0.001)
        os.write(self.master, f"{line}\n".encode())
        return self.read().partition("\n")[2]

    def close(self) -> None:
        with suppress(ProcessLookupError):
            os.killpg(self.process.pid, signal.SIGKILL)
        self.process.wait()
        os.close(self.master)


@contextmanager
def removing_saved_scenarios(folder: Path) -> Iterator[None]:
    """Deletes scenarios that are saved within the `with` block. `save` does not
    overwrite files, so a second replay would otherwise fail."""
    before = set(folder.glob("*.scenario"))
    try:
        yield
    finally:
        for path in set(folder.glob("*.scenario")) - before:
            path.unlink()


def check_output(line: str, expected: str, printed: str) -> None:
    if not matches(expected, printed):
        raise SessionError(
            f"{line}\nThe page shows:\n{expected}The command printed:\n{printed}"
        )


def run_scenario(command: list[str], folder: Path) -> str:
    """Runs a `make scenario` command that must succeed, and returns its output."""
    done = subprocess.run(
        command,
        cwd=folder,
        env={"PATH": os.environ["PATH"]},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=TIMEOUT_S,
    )
    if done.returncode != 0:
        raise SessionError(f"{shlex.join(command)} failed:\n{done.stdout}")
    return done.stdout


def check_saved_scenario(folder: Path, printed: str) -> None:
    """Runs the command that `save` suggests, if there is one in the output."""
    if found := re.search(r"Run it with: (make scenario .*)", printed):
        run_scenario(shlex.split(found[1]), folder)


def replay_scenario(session: Session, folder: Path) -> None:
    command = ["make", "scenario", *map("=".join, session.options.items())]
    # The output of the build, if there is any, comes first.
    expected = "...\n" + session.banner
    check_output(shlex.join(command), expected, run_scenario(command, folder))


def replay_cluster(session: Session, folder: Path, data: str) -> None:
    shown = DEFAULTS | session.options
    port = free_ports(int(shown["NODES"]))
    options = session.options | {"PORT": str(port), "DATA": data}
    command = ["make", "cluster", *(f"{name}={options[name]}" for name in options)]

    def shown_port(match: re.Match[str]) -> str:
        return str(int(match[0]) - port + int(shown["PORT"]))

    def compare(line: str, expected: str, printed: str) -> None:
        printed = printed.replace(data, shown["DATA"])
        printed = re.sub(
            r"(?<=ports: )\d+|(?<=ports: \d{5} to )\d+", shown_port, printed
        )
        check_output(line, expected, printed)

    with closing(Terminal(command, folder)) as terminal:
        # The output of the build, if there is any, precedes the banner.
        compare(START, "...\n" + session.banner, terminal.read())
        for line, expected in session.steps:
            printed = terminal.enter(line)
            compare(PROMPT + line, expected, printed)
            check_saved_scenario(folder, printed)
        if "quit" not in dict(session.steps):
            terminal.enter("quit")
        if status := terminal.process.wait(TIMEOUT_S):
            raise SessionError(f"make cluster exited with status {status}")


def can_run(session: Session, folder: Path) -> bool:
    lab = session.options.get("LAB")
    return lab is None or any(folder.glob(f"labs/{lab}-*/lab.toml"))


def replay_page(page: Path, folder: Path) -> int:
    """Replays a page's sessions in the package `folder`, and returns their count."""
    sessions = [each for each in sessions_of(page) if can_run(each, folder)]
    with tempfile.TemporaryDirectory() as stores:
        for number, session in enumerate(sessions, 1):
            name = session.options.get("DATA", str(number)).replace("/", "-")
            try:
                with removing_saved_scenarios(folder):
                    if session.start == START:
                        replay_cluster(session, folder, f"{stores}/{name}")
                    else:
                        replay_scenario(session, folder)
            except SessionError as error:
                raise SessionError(f"{page.name}, session {number}: {error}") from None
    return len(sessions)


def main(arguments: list[str]) -> int:
    if len(arguments) != 1:
        sys.exit("usage: sessions.py PACKAGE_FOLDER")
    folder = Path(arguments[0]).resolve()
    try:
        pages = sorted(folder.glob("handouts/*.html"))
        count = sum(replay_page(page, folder) for page in pages)
    except SessionError as error:
        sys.exit(str(error))
    if count == 0:
        sys.exit(f"{folder}/handouts has no page with a session")
    print(f"{folder.name}: sessions replayed: {count}")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
