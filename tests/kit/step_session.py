"""Runs scenario lines in `dynamo-cluster session` for the single-stepping tests."""

import json
import subprocess
from pathlib import Path
from typing import Any

from tests.support import ROOT

Reply = dict[str, Any]


def launch(
    *arguments: str, hosts: dict[str, Path], stdin: str = ""
) -> subprocess.CompletedProcess[str]:
    command = [str(ROOT / "build/judge/dynamo-cluster"), *arguments]
    command += ["--lab=labs/lab1-ring/lab.toml"]
    command += [f"--host={lab}={host}" for lab, host in hosts.items()]
    return subprocess.run(
        command, input=stdin, cwd=ROOT, capture_output=True, text=True, timeout=300
    )


def reference_hosts(*labs: str) -> dict[str, Path]:
    return {lab: ROOT / "build/hosts/solution" / lab / "host" for lab in labs}


def session(
    text: str, *flags: str, hosts: dict[str, Path] | None = None
) -> list[Reply]:
    """Returns the reply to each line. The default hosts run the reference solution."""
    hosts = hosts or reference_hosts("lab2", "lab3", "lab4")
    done = launch("session", *flags, hosts=hosts, stdin=text)
    assert done.returncode == 0, done.stderr
    replies = [json.loads(line) for line in done.stdout.splitlines()]
    assert len(replies) == len(text.splitlines())
    return replies


def events(replies: list[Reply], kind: str = "") -> list[Reply]:
    found = [event for reply in replies for event in reply["events"]]
    return [event for event in found if kind in ("", event["e"])]
