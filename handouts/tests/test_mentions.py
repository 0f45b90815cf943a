"""Checks that the packages of the recommended courses contain everything that they
mention.

`make test-all` checks all documents, passes each distinct command of a lab to
`make -n`, and runs a few commands. It replays the prompt sessions in one course per
lab. With THOROUGH=1, it repeats the dry runs and replays the sessions for every course,
and runs every distinct command.
"""

import re
import shlex
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from functools import cache
from pathlib import Path

import pytest

from handouts.tests import mentions, package_commands, sessions
from handouts.tests.course_packages import Package, recommended, unpack
from handouts.tests.documents import documents, from_html
from handouts.tests.package_commands import Command, fewer_trials
from handouts.tools.directives import expand, read, text_of
from handouts.tools.steps import SECTION
from labs.course.lab_loader import lab_of
from tests.builds import copy_objects
from tests.support import ROOT
from tests.thorough import is_thorough

pytestmark = pytest.mark.thorough

COURSES = recommended()
# These commands cover the prebuilt tools (figures and traces) and a command that runs
# until it is interrupted (watch).
QUICK_COURSE = "lab2-core-AB"
QUICK_COMMANDS = [
    ("watch-lab2", "PART=A"),
    ("trace-lab2", "T=Register.GetReturnsLatestPut"),
    ("figures-lab2",),
    ("cluster",),
    ("scenario", "SCENARIO=tests/scenarios/lab2-stale-read.scenario", "REAL=1"),
    ("break-nodes",),
]
# The first core course of each lab, chosen because it has the least code to compile.
SESSION_COURSES = {
    lab.id: lab for lab in reversed(COURSES.values()) if lab.track == "core"
}
# Phrases from the explanation of each part of the lecture, by the part's name.
LECTURE = {
    "tokens": ["move clockwise"],
    "partitions": ["Q equal partitions", "table of partition owners", "Figure 8"],
    "metrics": ["churn", "Figure 6"],
    "voting": ["every read quorum shares"],
    "register": ["two phases", "write-back"],
    "masking": ["R + W − N ≥ 2f + 1"],
    "clocks": ["no counter in a exceeds"],
    "siblings": ["keeps the concurrent ones", "returns a context"],
    "coordinator": ["once R replicas have replied"],
    "truncation": ["drops the oldest", "false conflict"],
    "client": ["directly to all N replicas", "Table 2", "68.9", "30.4"],
    "fanout": ["wait for the slowest", "with probability F"],
}

documents_of = cache(documents)


@pytest.fixture(
    scope="module",
    params=[
        pytest.param(name, marks=pytest.mark.xdist_group(f"mentions-{lab.id}"))
        for name, lab in COURSES.items()
    ],
)
def package(request, tmp_path_factory) -> Iterator[Package]:
    folder = tmp_path_factory.mktemp(request.param)
    yield unpack(COURSES[request.param], folder)
    shutil.rmtree(folder)


def commands_of(package: Package) -> dict[Command, str]:
    return package_commands.commands(package, documents_of(package))


def report(problems: set[str]) -> None:
    if problems:
        pytest.fail("\n".join(sorted(problems)), pytrace=False)


def test_everything_mentioned_exists(package: Package) -> None:
    found = documents_of(package)
    names = {"README.md", "handouts/guide.html", f"handouts/{package.lab.id}.html"}
    assert names <= {document.name for document in found}
    report({line for each in found for line in mentions.problems(package, each)})


def test_the_handout_explains_every_part_of_the_lecture(package: Package) -> None:
    lab = lab_of(package.lab.id)  # includes the parts that the course omits
    source = {each[1]: each[0] for each in SECTION.finditer(read(text_of(lab)))}
    page = package.read(f"handouts/{lab.id}.html")
    for part in lab.parts:
        if "<!-- source: lecture -->" in source.get(part.anchor, ""):
            section = page.split(f'id="{part.anchor}"')[1].split("<h2>")[1]
            text = " ".join(from_html("", section).paragraphs)
            assert [each for each in LECTURE[part.name] if each not in text] == []


already_accepted: set[tuple[str, Command]] = set()


def test_make_accepts_every_command(package: Package) -> None:
    commands = commands_of(package)
    assert {(f"test-{package.lab.id}",), (f"watch-{package.lab.id}",)} <= {*commands}
    problems = set()
    for command, document in commands.items():
        if (package.lab.id, command) in already_accepted and not is_thorough():
            continue
        already_accepted.add((package.lab.id, command))
        if output := package_commands.run(package, "-n", *command):
            last_line = output.strip().splitlines()[-1][:120]
            problems.add(f"{document}: make {shlex.join(command)}: {last_line}")
    report(problems)


def prepare(package: Package) -> None:
    """Installs the solution and a scenario."""
    package.install_solution()
    if package.lab.id == "lab2":
        warmup = package.home / "starter/warmup"
        shutil.copytree(ROOT / "solution/warmup", warmup, dirs_exist_ok=True)
    (package.home / package_commands.OWN_SCENARIO).write_text("put x a\nget x\n")


def check_figures(package: Package) -> set[str]:
    """Checks the generated page, and the output files that documents mention."""
    page = f"build/figures/{package.lab.id}/index.html"
    problems = mentions.problems(package, from_html(page, package.read(page)))
    for document in documents_of(package):
        for name in document.code:
            if name.startswith("build/figures/") and not (package.home / name).exists():
                problems.add(f"{document.name} mentions {name}, which was not created")
    return problems


already_run: set[tuple[str, Command]] = set()


def test_commands_run(package: Package) -> None:
    """If several courses share a command, it runs only in the first course, because
    that course has the most provided code."""
    lab = package.lab
    if is_thorough():
        commands = [
            command
            for command in commands_of(package)
            if (lab.id, command) not in already_run
            and not package_commands.needs_a_failure(command)
            and (lab.has_nodes or command[0] != "step")  # as stated by make help
        ]
        already_run.update((lab.id, command) for command in commands)
    elif lab is COURSES[QUICK_COURSE]:
        commands = QUICK_COMMANDS
    else:
        return
    problems = set()
    for command in commands:
        prepare(package)
        is_figures = command[0].startswith("figures-")
        is_shortened = is_figures and not is_thorough()
        extra = [fewer_trials(package.home.parent)] if is_shortened else []
        with tempfile.TemporaryDirectory() as scratch:
            words = package_commands.adapted(command, scratch)
            output = package_commands.run(package, *words, *extra)
        if command[0] == "clean":
            copy_objects(package.home)
        if output:
            problems.add(f"make {shlex.join(command)} failed:\n{output[-1500:]}")
        elif is_figures:
            problems |= check_figures(package)
    report(problems)


def test_the_prompt_prints_what_the_handout_shows(package: Package) -> None:
    lab = package.lab
    if not is_thorough() and lab is not SESSION_COURSES[lab.id]:
        return
    prepare(package)
    count = sessions.replay_page(package.home / f"handouts/{lab.id}.html", package.home)
    # test_example_scenarios.py replays the opening session, which needs another lab.
    assert count == len(
        re.findall(r"\n\$ make (cluster|scenario)(?! LAB=)", expand(lab))
    )


def test_editors_get_the_flags_of_the_build(package: Package) -> None:
    """clangd reads compile_flags.txt, which has one compiler argument per line."""
    flags = package.read("compile_flags.txt").splitlines()
    standard = package.read("labs/framework/host/compile/standard.flags")
    assert set(standard.split()) <= set(flags)
    sources = [str(Path("starter", name)) for name in package.lab.files]
    command = ["gcc", "-fsyntax-only", "-Werror", *flags, *sources]
    subprocess.run(command, cwd=package.home, check=True)
