"""Runs sim_c, which finds equal runs of tokens in C files. It ignores layout, comments,
identifiers and constants, and the order of the runs does not matter."""

import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from grader.common.errors import GraderError

PROGRAM = "sim_c"
# sim_c's default is 24 tokens. Shorter runs survive statements inserted as padding.
MIN_RUN = 20
TIMEOUT_S = 120  # a class of 300 takes a few seconds
NOBODY = 65534

_RUN = re.compile(r"(\d+): line (\d+)-(\d+) *\|(\d+): line (\d+)-(\d+) *\[(\d+)\]")
_SIZE = re.compile(r"File (\d+): (\d+) tokens?")


@dataclass(frozen=True)
class Run:
    """A run of tokens that occurs in two texts. Lines are counted from 0."""

    text: int
    lines: range
    other_text: int
    other_lines: range
    tokens: int


@dataclass(frozen=True)
class Comparison:
    runs: list[Run]
    sizes: dict[int, int]  # the number of tokens in each text


def _lines(first: str, last: str) -> range:
    return range(int(first) - 1, int(last))


class Texts:
    """Numbered texts in a temporary folder."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def within(self, texts: Sequence[int]) -> Comparison:
        """Finds the longest match for each part of each text among the later texts."""
        return self._run("-s", list(map(str, texts)))

    def between(self, texts: Sequence[int], others: Sequence[int]) -> Comparison:
        """Finds the longest match for each part of each text among `others`."""
        return self._run("-S", [*map(str, texts), "/", *map(str, others)])

    def _run(self, mode: str, names: list[str]) -> Comparison:
        # The input comes from students, so sim_c never runs as root.
        user: dict[str, Any] = {"user": NOBODY, "group": NOBODY, "extra_groups": []}
        try:
            output = subprocess.run(
                [PROGRAM, mode, "-n", "-i", "-r", str(MIN_RUN)],
                input="".join(f"{name}\n" for name in names),
                cwd=self.folder,
                capture_output=True,
                encoding="latin-1",
                timeout=TIMEOUT_S,
                check=True,
                **(user if os.geteuid() == 0 else {}),
            ).stdout
        except (OSError, subprocess.SubprocessError) as error:
            raise GraderError(
                f"{PROGRAM} failed ({error}); run 'export similarity' and use JPlag, "
                "MOSS or Dolos instead"
            ) from None
        runs = [
            Run(int(a), _lines(a1, a2), int(b), _lines(b1, b2), int(tokens))
            for a, a1, a2, b, b1, b2, tokens in _RUN.findall(output)
        ]
        return Comparison(runs, {int(i): int(n) for i, n in _SIZE.findall(output)})


@contextmanager
def texts(contents: Sequence[str]) -> Iterator[Texts]:
    """Prepares texts for comparison. They are numbered by their position."""
    if shutil.which(PROGRAM) is None:
        raise GraderError(
            f"{PROGRAM} is not installed. Install the package similarity-tester if "
            "your system has it, or else run 'export similarity' and use JPlag, MOSS "
            "or Dolos"
        )
    with tempfile.TemporaryDirectory(prefix="dynamo-similar-") as private:
        # Other users cannot reach the inner folder, but sim_c is started inside it.
        folder = Path(private, "texts")
        folder.mkdir()
        folder.chmod(0o755)
        for number, text in enumerate(contents):
            (folder / str(number)).write_text(text, "ascii")
            (folder / str(number)).chmod(0o644)
        yield Texts(folder)
