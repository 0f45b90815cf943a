"""Tests that trace-tool reports errors clearly and never crashes on bad input."""

import random
from pathlib import Path

import pytest

from tests.kit.trace.tool import HERE, run_tool

STALE_GET = (HERE / "stale-get.jsonl").read_text(encoding="utf-8")
KINDS = ["page", "narrative", "shiviz"]


@pytest.mark.parametrize("what", KINDS)
def test_writes_to_standard_output(what: str) -> None:
    result = run_tool(what, HERE / "stale-get.jsonl", "-")
    assert result.returncode == 0, result.stderr
    assert "ReadsSeeTheLastAcknowledgedWrite" in result.stdout


@pytest.mark.parametrize("what", KINDS)
def test_names_the_malformed_line(what: str, tmp_path: Path) -> None:
    lines = STALE_GET.splitlines()
    lines[30] = lines[30][:25]
    broken = tmp_path / "broken.jsonl"
    broken.write_text("\n".join(lines), encoding="utf-8")
    out = tmp_path / "out"
    result = run_tool(what, broken, out)
    assert result.returncode == 1
    assert result.stderr.count("\n") == 1
    assert f"{broken}: trace line 31 is not valid JSON" in result.stderr
    assert not out.exists()


def test_names_the_file_that_is_missing(tmp_path: Path) -> None:
    result = run_tool("shiviz", tmp_path / "none.jsonl", "-")
    assert result.returncode == 1
    assert "none.jsonl is unreadable or empty" in result.stderr
    result = run_tool("shiviz", HERE / "stale-get.jsonl", tmp_path / "no/out")
    assert result.returncode == 1
    assert f"cannot write {tmp_path}/no/out: No such file or directory" in result.stderr
    result = run_tool("page", f"--template={tmp_path}", HERE / "stale-get.jsonl", "-")
    assert result.returncode == 1
    assert f"cannot read the trace viewer's file {tmp_path}/page.html" in result.stderr


@pytest.mark.parametrize(
    ("arguments", "complaint"),
    [
        ([], "expected three arguments"),
        (["picture", "a", "b"], "unknown format 'picture'"),
        (["page", "--colour=no", "a", "b"], "unknown option --colour=no"),
        (["narrative", "--most=many", "a", "b"], "not 'many'"),
    ],
)
def test_explains_a_wrong_command(arguments: list[str], complaint: str) -> None:
    result = run_tool(*arguments)
    assert result.returncode == 2
    assert complaint in result.stderr
    assert "usage: trace-tool page" in result.stderr


def test_takes_options_of_the_narrative() -> None:
    trace = HERE / "stale-get.jsonl"
    assert (
        "only events for key z" in run_tool("narrative", "--key=z", trace, "-").stdout
    )
    assert "omitted" in run_tool("narrative", "--most=5", trace, "-").stdout


def test_survives_corrupted_traces(tmp_path: Path) -> None:
    """A corrupted trace is either converted or rejected with a line number."""
    rng = random.Random(20)
    trace = tmp_path / "damaged.jsonl"
    verdicts = set()
    for _ in range(60):
        damaged = bytearray(STALE_GET.encode())
        for _ in range(rng.randrange(1, 4)):
            at = rng.randrange(len(damaged))
            damage = rng.randrange(3)
            if damage == 0:
                damaged[at] = rng.randrange(0x30, 0x3A)
            elif damage == 1:
                begin = damaged.rfind(b"\n", 0, at) + 1
                end = damaged.find(b"\n", at) + 1 or len(damaged)
                if begin > 0:
                    del damaged[begin:end]
            else:
                damaged[at] ^= 1 << rng.randrange(8)
        trace.write_bytes(damaged)
        for what in KINDS:
            result = run_tool(what, trace, tmp_path / "out")
            assert result.returncode in (0, 1), (result.returncode, result.stderr)
            assert (result.returncode == 1) == ("trace line" in result.stderr)
            verdicts.add(result.returncode)
    assert verdicts == {0, 1}
