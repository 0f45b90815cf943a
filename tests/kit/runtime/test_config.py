"""Tests that adding a configuration value takes only one line in config.def."""

import json
import subprocess
from pathlib import Path

import pytest

from tests.support import ROOT

LINE = 'CONFIG_VALUE(rest_ms, 1, 60000, 250, "time that a node rests")\n'
MAIN = """
#define _GNU_SOURCE
#include "runtime/trace.h"
#include <stdio.h>

int main(int argc, char **argv)
{
    struct node_options options;
    struct trace *trace;
    const char *why;

    options_read(&options, argc, argv);
    if (trace_open(&trace, &options, &why) != 0)
        return 1;
    trace_close(trace);
    printf("%u", options.config.rest_ms);
    return 0;
}
"""


@pytest.fixture(scope="module")
def program(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Builds a program that parses dynamo-node's command line and prints rest_ms."""
    folder = tmp_path_factory.mktemp("config")
    values = (ROOT / "labs/include/dynamo/config.def").read_text("utf-8")
    first = values.index("\nCONFIG_VALUE(") + 1
    (folder / "dynamo").mkdir()
    (folder / "dynamo/config.def").write_text(values[:first] + LINE + values[first:])
    (folder / "main.c").write_text(MAIN)
    sources = ["runtime/options.c", "runtime/number_option.c", "runtime/trace.c"]
    sources += ["runtime/buffer.c", "wire/message.c", "wire/fields.c", "wire/cursor.c"]
    sources += ["runtime/frame.c", "runtime/cluster_file.c", "runtime/secret.c"]
    sources += ["runtime/address.c", "base/programs.c"]
    command = ["gcc", "-o", str(folder / "program"), f"-I{folder}"]
    command += ["-Ilabs/include", "-Ilabs/framework", "-Ilabs", str(folder / "main.c")]
    command += [f"labs/framework/{source}" for source in sources]
    subprocess.run([*command, "-luv", "-lcrypto", "-lmsgpuck"], cwd=ROOT, check=True)
    return folder / "program"


def run(program: Path, *options: str) -> subprocess.CompletedProcess[str]:
    command = [program, "--program=dvv", "--members=1", "--id=1", *options]
    return subprocess.run(command, capture_output=True, text=True)


def test_a_new_value_has_its_default(program: Path) -> None:
    assert run(program).stdout == "250"


def test_a_new_value_has_an_option_with_its_range(program: Path) -> None:
    assert run(program, "--rest-ms=7").stdout == "7"
    refused = run(program, "--rest-ms=0")
    assert refused.returncode == 64
    assert "--rest-ms must be 1 to 60000, not 0" in refused.stderr
    assert "time that a node rests (250)" in run(program, "--help").stdout


def test_a_new_value_appears_in_the_trace(program: Path, tmp_path: Path) -> None:
    trace = tmp_path / "trace.jsonl"
    run(program, "--rest-ms=7", f"--trace={trace}")
    assert json.loads(trace.read_text("utf-8").splitlines()[0])["rest_ms"] == 7
