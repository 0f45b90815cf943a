"""Tests grading with tools outside /usr, and under the shell's resource limits."""

import os
import shutil
from pathlib import Path

import pytest

from grader.common import toolchain
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.sandbox.slot import Slot, detect
from grader.tests.support.folders import traversable_folder
from labs.course.merged_source import whole
from tests.support import PYTHON, run, write_files

GCC = shutil.which("gcc")  # may be a wrapper itself
DRIVER, *SYSROOT = toolchain.unwrapped_compiler()
LINK = "-> "
# The files in a home folder, where ~ stands for that folder. A program that prints
# "wrapped" shows that the wrapper's options were used.
LAYOUTS = {
    "link": ({"bin/gcc": LINK + "../opt/gcc", "opt/gcc": f"{LINK}{GCC}"}, "plain"),
    "wrapper": (
        {
            "bin/gcc": f'exec ~/current/gcc {"".join(SYSROOT)} -isystem ~/sdk "$@"',
            "current": LINK + "gcc-16",
            "gcc-16/gcc": f"{LINK}{DRIVER}",
            "sdk/site.h": "",
        },
        "wrapped",
    ),
    "wrapper-that-needs-home": (
        {"bin/gcc": '. "$HOME/settings"; exec $real "$@"', "settings": f"real={GCC}"},
        "plain",
    ),
    "two-wrappers": (
        {"bin/gcc": 'exec ~/opt/cc "$@"', "opt/cc": f'exec {GCC} "$@"'},
        "plain",
    ),
    "wrapper-that-searches-home": ({"bin/gcc": f'exec {GCC} -I~ -L~ "$@"'}, "plain"),
    "ccache": ({"bin/gcc": f"{LINK}{shutil.which('ccache')}"}, "plain"),
}
SECRETS = "notes bin/notes lib/notes include/notes opt/notes gcc-16/notes".split()
PROGRAM = b"""\
#include <stdio.h>
#if __has_include(<site.h>)
int main(void) { return puts("wrapped") < 0; }
#else
int main(void) { return puts("plain") < 0; }
#endif
"""


def forget_toolchain():
    for function in vars(toolchain).values():
        getattr(function, "cache_clear", lambda: None)()


@pytest.fixture
def home(monkeypatch):
    """A home folder whose bin/ is first in PATH."""
    with traversable_folder() as folder, monkeypatch.context() as patch:
        patch.setenv("HOME", str(folder))
        patch.setenv("PATH", f"{folder}/bin:{os.environ['PATH']}")
        yield folder
    forget_toolchain()


def install(home, layout):
    for name, text in layout.items():
        path = home / name
        path.parent.mkdir(exist_ok=True)
        if text.startswith(LINK):
            path.symlink_to(text.removeprefix(LINK))
        else:
            path.write_text("#!/bin/sh\n" + text.replace("~", str(home)))
    run("chmod", "-R", "777", home)
    forget_toolchain()


@pytest.mark.parametrize("name", ["full", "reduced"])
@pytest.mark.parametrize("layout", LAYOUTS)
def test_the_sandbox_exposes_only_the_compiler(home, folder, layout, name):
    if layout == "ccache" and not shutil.which("ccache"):
        pytest.skip("ccache is not installed")
    files, expected = LAYOUTS[layout]
    install(home, files | dict.fromkeys(SECRETS, "secret"))
    try:
        level = detect(Options.confine, name)
    except GraderError as error:
        pytest.skip(str(error))
    if not level.hides_files:
        pytest.skip("the kernel lacks Landlock")
    script = f'gcc a.c -o "$0/a" && "$0/a"; cd {home} && cat {" ".join(SECRETS)}'
    script += "; echo >bin/new; echo >sdk/new"
    with Slot(Options.confine, level, 0, folder) as slot:
        done = slot.run_build(
            [*toolchain.compiler_launcher(), "/bin/sh", "-c", script, "@out"],
            kit=Options.confine,
            files={"a.c": PROGRAM},
            out=Path("out"),
        )
    assert done.output.startswith(expected.encode()), done.output
    assert b"secret" not in done.output
    assert not list(home.glob("*/new"))


def test_a_refused_bubblewrap_does_not_hide_a_working_one(home):
    if detect(Options.confine).name != "full":
        pytest.skip("this machine lacks the full sandbox")
    install(home, {"bin/gcc": f'exec {GCC} "$@"', "bin/bwrap": "exit 1"})
    assert toolchain.tool("bwrap") == str(home / "bin/bwrap")
    assert detect(Options.confine).name == "full"


OLD_GCC = f'case $1 in -dumpversion) echo 15 ;; *) exec {GCC} "$@" ;; esac'


def test_an_old_compiler_grades_nothing(home, course, monkeypatch):
    install(home, {"bin/gcc": OLD_GCC})
    monkeypatch.setenv("PATH", str(home / "bin"))
    course.add_submission("ada")
    with pytest.raises(GraderError, match="need GCC 16 or later"):
        course.grade()
    assert not list(course.out.glob("results/*.json"))


def test_the_chosen_python_is_used(tmp_path, monkeypatch):
    monkeypatch.setenv("PY", str(shutil.copy(PYTHON, tmp_path / "python3")))
    assert toolchain.python.__wrapped__() == str(tmp_path / "python3")


def grade_with_limit(folder, limit, status):
    write_files(folder / "in/ada", {"ring.c": whole("ring.c").encode()})
    command = [PYTHON, "-m", "grader", "grade", folder / "in", "--lab=lab1"]
    command += [f"--out={folder}/out", "--no-report"]
    return run("prlimit", *limit.split(), *command, status=status)


def test_soft_limits_do_not_change_a_grade(tmp_path):
    limits = "--as=4000000000: --data=2000000000: --nofile=32: --stack=500000:"
    assert "100/100" in grade_with_limit(tmp_path, limits, 0)


@pytest.mark.parametrize(
    ("limit", "name"), [("--as=4000000000", "-v"), ("--fsize=1000000", "-f")]
)
def test_a_hard_limit_is_named(tmp_path, limit, name):
    assert f"(ulimit {name}) must be" in grade_with_limit(tmp_path, limit, 2)
    assert not list(tmp_path.glob("out/results/*.json"))
