"""Removes folders whose contents a submission may have influenced."""

import os
import shutil
import subprocess
from contextlib import suppress
from pathlib import Path

from grader.common import toolchain


def remove_tree(folder: Path) -> None:
    """Removes a folder if possible, whatever the depth and permissions of its contents.
    Symbolic links are not followed."""
    with suppress(RecursionError):
        shutil.rmtree(folder, ignore_errors=True)
    if os.path.isdir(folder) and not os.path.islink(folder):
        for tool, *options in ("chmod", "-R", "u+rwX"), ("rm", "-rf"):
            command = [toolchain.tool(tool), *options, "--", str(folder)]
            subprocess.run(command, capture_output=True)
