"""Runs a command on a pseudo-terminal, as a student would."""

import contextlib
import os
import pty
import re
import subprocess
import termios
from collections.abc import Mapping
from pathlib import Path

ROWS, COLUMNS = 24, 80


def run_at_terminal(
    *command: str | Path, cwd: Path, env: Mapping[str, str] | None = None
) -> tuple[int, str]:
    """Returns the exit status, and the output without colours and progress lines."""
    controller, terminal = pty.openpty()
    termios.tcsetwinsize(terminal, (ROWS, COLUMNS))
    output = b""
    with subprocess.Popen(
        command, cwd=cwd, env=env, stdin=terminal, stdout=terminal, stderr=terminal
    ) as process:
        os.close(terminal)
        with contextlib.suppress(OSError):  # Linux reports the end of output as EIO
            while chunk := os.read(controller, 65536):
                output += chunk
    os.close(controller)
    text = re.sub(r"\x1b\[\d*[mK]", "", output.decode(errors="replace"))
    lines = (line.rpartition("\r")[2] for line in text.split("\r\n"))
    return process.returncode, "\n".join(lines)
