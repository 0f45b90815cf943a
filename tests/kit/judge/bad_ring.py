"""A deliberately faulty ring, and helpers that run the judge against it.

All faulty behaviours are compiled into a single program, so that it is built only once.
A number in the program's read-only data selects the behaviour, and each test runs a
copy with that number patched. A behaviour is the body of a C function, which ring_leave
and load_efficiency both call. ring_leave returns its result.
"""

import json
import os
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import cast

from tests.builds import KIT, build_host, kit_without_rules
from tests.support import ROOT, command_lines

JUDGE = ROOT / "build/judge/lab1-public"
LAB = ROOT / "labs" / "lab1-ring" / "lab.toml"

# This test calls ring_open and then ring_leave.
LEAVE = "RingLeave.RejectsNonMembers"
# This test calls only load_efficiency, with random loads.
EFFICIENCY = "LoadEfficiency.DividesMeanByMaxLoad"

MARK = b"behaviour code "

HEAD = r"""
#include <assert.h>
#include <dynamo/bytes.h>
#include <stdio.h>

static const char selector[] = "behaviour code 000";

/* Prevents constant folding, so that patching the string takes effect. */
static const char *patched(void)
{
    const char *text = selector;

    __asm__ volatile("" : "+r"(text));
    return text;
}

/* A zero that the compiler cannot optimise away. */
#define ZERO (patched()[0] - 'b')

/* Hides the origin of a pointer from the compiler. */
#define HIDE(pointer) __asm__ volatile("" : "+r"(pointer))

struct ring { uint64_t members; };
"""

TAIL = r"""
static int chosen(void)
{
    const char *digit = patched() + 15;

    return (digit[0] - '0') * 100 + (digit[1] - '0') * 10 + (digit[2] - '0');
}

int ring_open(struct ring **ring, const struct ring_config *config)
{
    (void)config;
    *ring = malloc(sizeof **ring);
    if (*ring == NULL)
        return DYN_ENOMEM;
    (*ring)->members = 0;
    return DYN_OK;
}

void ring_close(struct ring *ring)
{
    free(ring);
}

static int misbehave(void)
{
    switch (chosen()) {
@CASES@
    default: return DYN_ENOENT;
    }
}

int ring_leave(struct ring *ring, node_id node)
{
    (void)ring;
    (void)node;
    return misbehave();
}

double load_efficiency(const double *loads, size_t count)
{
    double sum = 0, hottest = 0;

    misbehave();
    for (size_t i = 0; i < count; i++) {
        sum += loads[i];
        hottest = loads[i] > hottest ? loads[i] : hottest;
    }
    return sum / (double)count / hottest;
}
"""


def starter_without(*functions: str) -> str:
    """Returns the starter's ring.c without struct ring and the given functions."""
    text = (ROOT / "starter" / "ring.c").read_text()
    text = re.sub(r"struct ring \{.*?\n\};\n", "", text, flags=re.S)
    for function in functions:
        text, count = re.subn(
            rf"^[a-z][^\n;]*\b{function}\([^;{{]*\)\n\{{.*?^\}}\n",
            "",
            text,
            flags=re.S | re.M,
        )
        assert count == 1, f"starter/ring.c has no {function}; update bad_ring.py"
    return text


def source(behaviours: dict[str, str]) -> str:
    """Returns a ring.c that contains the behaviours, numbered in order from 1."""
    raw = (ROOT / "tests/solutions/attacks/raw.h").read_text()
    own = ("ring_open", "ring_close", "ring_leave", "load_efficiency")
    text = starter_without(*own)
    # Make the positions and load_imbalance wrong, so that their tests fail.
    text = text.replace("{0, DYN_ETODO}", "{0, 0}")
    text = text.replace("threshold;\n    return DYN_ETODO", "threshold;\n    return 0")
    text += HEAD + raw
    cases = ""
    for number, (name, body) in enumerate(behaviours.items(), 1):
        text += f"\n__attribute__((noinline)) static int {name}(void)\n"
        text += "{\n" + body.strip("\n") + "\n    return DYN_ENOENT;\n}\n"
        cases += f"    case {number}: return {name}();\n"
    return text + TAIL.replace("@CASES@\n", cases)


def line_of(text: str, function: str) -> int:
    """Returns the number of the line that is marked /* here */ in a function."""
    lines = text.splitlines()
    start = next(i for i, line in enumerate(lines) if f" int {function}(void)" in line)
    return next(i for i in range(start, len(lines)) if "/* here */" in lines[i]) + 1


def compile_host(
    folder: Path, text: str, rules: bool = True
) -> subprocess.CompletedProcess[str]:
    """Builds folder/out/host from a ring.c with the given text, as `make` would."""
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "ring.c").write_text(text)
    kit = KIT if rules else kit_without_rules()
    return build_host("lab1", [folder / "ring.c"], folder / "out", kit)


def committing(program: bytes, number: int, host: Path) -> Path:
    """Writes a copy of the program, patched to run behaviour `number`, to `host`."""
    unpatched = MARK + b"000"
    assert program.count(unpatched) == 1
    host.unlink(missing_ok=True)
    host.write_bytes(program.replace(unpatched, MARK + b"%03d" % number))
    host.chmod(0o755)
    return host


def copy_lab(path: Path, original: Path = LAB, **limits: int) -> Path:
    """Writes a copy of lab.toml in which the given limits are replaced."""
    text = original.read_text()
    for name, value in limits.items():
        text, count = re.subn(rf"(?m)^{name} = \d+", f"{name} = {value}", text)
        assert count == 1, f"lab.toml has no limit {name}"
    path.write_text(text)
    return path


@dataclass
class Run:
    """The exit status, output and results of one run of the judge."""

    status: int
    stdout: str
    stderr: str
    results: list[dict[str, object]]

    @property
    def result(self) -> dict[str, object]:
        """The result of the only test that ran."""
        assert len(self.results) == 1, f"{self.results}\n{self.stdout}{self.stderr}"
        return self.results[0]

    @property
    def kind(self) -> object:
        return self.result["kind"]

    @property
    def message(self) -> str:
        return str(self.result["message"])

    @property
    def fields(self) -> dict[str, str]:
        """The text of each field of the report, by name."""
        fields = cast(list[list[str]], self.result["fields"])
        return {name: text for name, _, text in fields}


def judge(
    host: Path | str,
    test: str = LEAVE,
    *flags: str,
    lab: Path = LAB,
    results: Path,
    seed: int | None = 1,
) -> Run:
    """Runs the public tests that match the filter `test`."""
    command = [str(JUDGE), f"--host={host}", f"--lab={lab}", f"--results={results}"]
    command += [f"--gtest_filter={test}", f"--steps={results.parent}/failures"]
    if seed is not None:
        command.append(f"--seed={seed}")
    done = subprocess.run(
        command + list(flags),
        capture_output=True,
        stdin=subprocess.DEVNULL,
        timeout=120,
        check=False,
    )
    lines = []
    if results.is_file():
        # Decode strictly, so that invalid UTF-8 fails the test.
        lines = results.read_bytes().decode("utf-8").splitlines()
    return Run(
        done.returncode,
        done.stdout.decode("utf-8"),
        done.stderr.decode("utf-8"),
        [json.loads(line) for line in lines],
    )


def processes_of(text: str) -> list[int]:
    """Returns the PIDs of other processes whose command line contains the text."""
    lines = command_lines()
    return [pid for pid in lines if pid != os.getpid() and text.encode() in lines[pid]]
