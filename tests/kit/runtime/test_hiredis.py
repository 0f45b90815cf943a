"""Tests that the kit also compiles with hiredis 1.x, which has more reply types."""

import re
import subprocess
from pathlib import Path

from tests.support import ROOT

INSTALLED = Path("/usr/include/hiredis")
USERS = ["labs/framework/load/server_response.c"]


def upgrade_header(text: str) -> str:
    """Patches a hiredis 0.14 header with the 1.0 API changes that affect us."""
    text = re.sub(r"(#define HIREDIS_MAJOR) 0", r"\1 1", text)
    text = re.sub(
        r"(\*createArray\)\(const redisReadTask ?\*), int", r"\1, size_t", text
    )
    task = "(const redisReadTask*"
    return text.replace(
        "    void *(*createNil)",
        f"    void *(*createDouble){task}, double, char*, size_t);\n"
        "    void *(*createNil)",
    ).replace(
        "    void (*freeObject)",
        f"    void *(*createBool){task}, int);\n    void (*freeObject)",
    )


def test_both_versions_compile(tmp_path: Path) -> None:
    folder = tmp_path / "hiredis"
    folder.mkdir()
    for header in INSTALLED.glob("*.h"):
        text = header.read_text("utf-8")
        old = "createDouble" not in (INSTALLED / "read.h").read_text("utf-8")
        (folder / header.name).write_text(
            upgrade_header(text) if old else text, "utf-8"
        )
    assert "createBool" in (folder / "read.h").read_text("utf-8")
    both = [
        "-Wall",
        "-Wextra",
        "-Werror",
        "-fsyntax-only",
        "-Ilabs/framework",
        "-Ilabs",
        "-Ilabs/include",
    ]
    for include in ([f"-I{tmp_path}"], []):
        for compiler in (
            ["gcc", "-std=c23", "-Wpedantic", *USERS],
            [
                "g++",
                "-std=c++23",
                "-Ilabs/framework",
                "labs/framework/cluster/resp_client.cc",
            ],
        ):
            subprocess.run([*compiler, *include, *both], cwd=ROOT, check=True)
