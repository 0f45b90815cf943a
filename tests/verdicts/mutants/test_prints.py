"""Checks that debug output appears in failure reports, and never changes a verdict.

A simulation has thousands of events, so output is useful only next to the event that
produced it. The handlers in these tests print addresses, which differ between
processes.
"""

import re
from pathlib import Path

import pytest

from labs.course.lab import ROOT
from labs.course.lab_loader import lab_of
from labs.course.merged_source import whole
from tests.thorough import is_thorough
from tests.verdicts import workbench
from tests.verdicts.mutants.mutant import edited, load
from tests.verdicts.workbench import world_tests

pytestmark = pytest.mark.thorough

HANDLER = re.compile(
    r"^(static )?void (\w+_)?(on_message|look)\([^)]*struct env \*env[^)]*\)\n\{$", re.M
)
PRINT = '\n    printf("at %p\\n", (void *)env);\n    fprintf(stderr, "and so on\\n");'
# Each entry is a mutant and the file whose handlers get print statements.
FAILURES = [
    ("lab2-register-answers-before-storing", "register.c"),
    ("lab4-handoff-drops-what-it-sends", "handoff.c"),
]


def add_prints(text: str) -> str:
    text, count = HANDLER.subn(lambda match: match[0] + PRINT, text)
    assert count > 0
    return "#include <stdio.h>\n" + text


@pytest.mark.parametrize(("name", "file"), FAILURES)
def test_output_appears_in_the_story(name: str, file: str, tmp_path: Path) -> None:
    mutant = load(name)
    (tmp_path / file).write_text(add_prints(edited(mutant)[file]))
    assert workbench.build(mutant.lab, tmp_path, tmp_path) == (0, "")
    test = mutant.caught_by[0]
    result = workbench.judge(mutant.lab, tmp_path, [test])[test]
    assert result.kind == "expectation", result.message
    notes = result.field("story_note")
    assert re.search(r"prints: at 0x[0-9a-f]+\n", notes), result.message
    assert "prints: and so on" in notes
    assert "prints: at 0x" in (tmp_path / f"steps/{test}.jsonl").read_text()


def test_printing_an_address_does_not_affect_results(tmp_path: Path) -> None:
    lab = lab_of("lab2")
    source = (ROOT / "solution/register.c").read_text()
    (tmp_path / "register.c").write_text(add_prints(source))
    assert workbench.build(lab, tmp_path, tmp_path) == (0, "")
    tests = None if is_thorough() else world_tests(lab, "public")
    results = workbench.judge(lab, tmp_path, tests)
    assert {r.test: r.message for r in results.values() if r.verdict != "passed"} == {}


HANDLERS = re.compile(
    r"^(static )?\w+ (\w+_)?(open|on_\w+|look)\([^)]*struct env \*env[^)]*\)\n\{$", re.M
)
# Both the text and the number of the notes depend on addresses.
NOTES = """
    char *probe = malloc(1);
    for (uintptr_t i = 0; i <= (uintptr_t)probe / 16 % 7; i++)
        env_note(env, "%p %400s", (void *)probe, "");
    free(probe);"""


@pytest.mark.parametrize("lab_id", ["lab2", "lab4"])
def test_notes_do_not_affect_results(lab_id: str, tmp_path: Path) -> None:
    lab = lab_of(lab_id)
    for name in lab.files:
        text = HANDLERS.sub(lambda match: match[0] + NOTES, whole(name))
        (tmp_path / name).write_text("#include <stdlib.h>\n" + text)
    assert any(NOTES in (tmp_path / name).read_text() for name in lab.files)
    assert workbench.build(lab, tmp_path, tmp_path) == (0, "")
    tests = None if is_thorough() else list(world_tests(lab, "public", real=True))[::4]
    results = workbench.judge(lab, tmp_path, tests)
    assert {r.test: r.message for r in results.values() if r.verdict != "passed"} == {}


def build_ring(statement: str, out: Path) -> None:
    """Builds the reference ring with a statement at the start of ring_open."""
    text, count = re.subn(
        r"^int ring_open\([^)]*\)\n\{$",
        lambda match: match[0] + statement,
        "#include <stdio.h>\n" + whole("ring.c"),
        flags=re.M,
    )
    assert count == 1
    (out / "ring.c").write_text(text)
    assert workbench.build(lab_of("lab1"), out, out) == (0, "")


CHATTER = 'for (int i = 0; i < 50000; i++) { puts("out"); fputs("err\\n", stderr); }'
RING_TEST = "RingLeave.RejectsNonMembers"


@pytest.mark.parametrize(
    ("statement", "kind", "words"),
    [
        (CHATTER, "", ""),
        (CHATTER + "ring[1000000] = NULL;", "sanitizer", "in ring_open at ring.c:"),
        ('for (;;) printf("%4000s\\n", "again");', "flood", "infinite loop"),
    ],
    ids=["finite", "before a crash", "endless"],
)
def test_large_output(statement: str, kind: str, words: str, tmp_path: Path) -> None:
    build_ring(statement, tmp_path)
    result = workbench.judge(lab_of("lab1"), tmp_path, [RING_TEST])[RING_TEST]
    assert result.verdict == ("failed" if kind else "passed"), result.message
    if kind:
        assert result.kind == kind, result.message
        assert words in result.message
