"""Tests the handouts' steps, quoted contracts and side trips.

tests/kit/journeys/test_checkpoints.py runs each step's tests.
"""

import re
from dataclasses import replace
from fnmatch import fnmatchcase

import pytest

from handouts import build, effort
from handouts.tools import (
    c_source,
    checkpoints,
    directives,
    headers,
    package,
    quotes,
    side_trips,
    steps,
)
from handouts.tools.errors import HandoutError
from labs.course import course_file, short_path, starter
from labs.course.c_comments import BLOCK_COMMENT
from labs.course.lab import ROOT, Lab
from labs.course.lab_loader import lab_of

# An instructor's own lab need not be divided into steps.
LABS = [lab for lab in build.self_study_labs() if lab.id in short_path.PATH]
FULL_LABS = [lab_of(lab.id) for lab in LABS]
HEADERS = headers.find(ROOT, LABS)
FUNCTIONS = {name for header in HEADERS.values() for name in header.functions}
# The reference solution calls these functions only to handle invalid input and failed
# allocations, in optional parts, or for flow control in anti-entropy.
NOT_NEEDED = """ring_config_is_valid ring_member_index ring_list_across_places
    vclock_truncate siblings_open siblings_close siblings_swap dvv_open dvv_close
    dvv_swap cart_reserve merkle_is_key merkle_is_node sync_next_range
    sync_keys_add sync_keys_remove sync_keys_clear""".split()
each_lab = pytest.mark.parametrize("lab", LABS, ids=lambda lab: lab.id)


def quoted_functions(text: str) -> list[str]:
    return re.findall(r'<span id="(\w+)">', text)


@each_lab
def test_the_steps_cover_the_tests_of_the_path(lab: Lab) -> None:
    found = directives.steps_of(lab)
    assert all(step.tests for step in found)
    on_path = (t for t in lab.tests if lab.part_name(t.part) in short_path.PATH[lab.id])
    assert sorted(name for step in found for name in step.tests) == sorted(
        test.name for test in on_path
    )


@pytest.mark.parametrize("lab", [*LABS, *FULL_LABS], ids=lambda x: x.id + x.track)
def test_every_step_has_a_folded_hint(lab: Lab) -> None:
    hint = re.compile(r"<details><summary>Hints</summary>\s+- ")
    found = directives.steps_of(lab)
    assert [step.anchor for step in found if not hint.search(step.text)] == []


@each_lab
def test_a_step_names_only_existing_tests_and_rules(lab: Lab) -> None:
    sources = [*ROOT.glob("labs/framework/simulator/monitors/*.cc")]
    sources += ROOT.glob(f"tests/{lab.slug}/*_fixture.cc")
    monitors = re.sub(r'"\s+"|\\', "", "".join(path.read_text() for path in sources))
    for step in directives.steps_of(lab):
        for pattern in set(step.patterns) - {step.part.id}:
            assert any(fnmatchcase(name, pattern) for name in step.tests), pattern
        assert f"PART={step.part.name}\n" in steps.check(lab, " ".join(step.patterns))
        assert [rule for rule in step.rules if f'"{rule}"' not in monitors] == []


@each_lab
def test_only_self_learners_get_the_code_of_each_step(lab: Lab) -> None:
    sections = re.split(r"(?m)^## Step \d+", directives.expand(lab))[1:]
    in_class = directives.expand(replace(lab, self_study=False))
    found = checkpoints.of_steps(lab, directives.steps_of(lab))
    for section, each in zip(sections, found, strict=True):
        shown = re.findall(r"(?s)step's code</summary>.*?```c\n(.*?)```", section)[0]
        before, after = map(starter.code_lines, (each.before, each.after))
        assert set(after - before) <= set(starter.code_lines(shown)) <= set(after)
        distinctive = package.distinctive_lines("\n".join(after - before))
        assert [line for line in distinctive if line in in_class] == []


@each_lab
def test_the_checkpoints_do_not_depend_on_the_wording_of_comments(
    lab: Lab, monkeypatch: pytest.MonkeyPatch
) -> None:
    def code_of_checkpoints() -> list[str]:
        return [
            BLOCK_COMMENT.sub("", each.after)
            for each in checkpoints.of_steps(lab, found)
        ]

    found, split = directives.steps_of(lab), c_source.split
    expected = code_of_checkpoints()
    monkeypatch.setattr(
        c_source,
        "split",
        lambda text: split(BLOCK_COMMENT.sub("/* Reworded. */", text)),
    )
    assert code_of_checkpoints() == expected


def test_the_whole_file_is_offered_with_the_side_trips_that_it_resets() -> None:
    boxes = " ".join(directives.expand(LABS[2]).split())
    assert "`siblings.c`, including any later steps and the side trip “Clock" in boxes


def test_a_class_gets_the_lesson_on_the_tail_but_no_checkpoints() -> None:
    for lab in course_file.recommended()["six-weeks"].chosen_labs():
        text = directives.expand(lab)
        assert checkpoints.PACKAGED not in text
        assert ("figures/lab5-omission.svg" in text) == (lab.id == "lab5")


@each_lab
def test_the_path_quotes_every_function_that_the_reference_needs(lab: Lab) -> None:
    known = set(quoted_functions(side_trips.path_of(directives.expand(lab))))
    parts, needed = {step.part.id for step in directives.steps_of(lab)}, set()
    for name in lab.files:
        for part, code in starter.to_write(lab, name).items():
            if part in parts:
                given = starter.code_lines(starter.starter_of(lab, name))
                added = "\n".join(starter.code_lines(code) - given)
                needed |= set(re.findall(r"(\w+)\(", added)) & FUNCTIONS
    assert sorted(needed - known - set(NOT_NEEDED)) == []


@pytest.mark.parametrize("lab", [*LABS, *FULL_LABS], ids=lambda x: x.id + x.track)
def test_a_handout_quotes_each_function_of_its_starters_once(lab: Lab) -> None:
    text = directives.expand(lab)
    for name in set(lab.files) - {"shop.c"}:  # shop.c has no stubs
        stubs = headers.declared_functions(starter.starter_of(lab, name))
        assert set(stubs) & FUNCTIONS <= set(quoted_functions(text))
    anchors = quoted_functions(text) + re.findall(r"\{#([\w-]+)\}", text)
    assert [each for each in anchors if anchors.count(each) > 1] == []


@pytest.mark.parametrize("name", ["register.h", "coordinator.h", "antientropy.h"])
def test_the_steps_quote_every_guarantee(name: str) -> None:
    text = "".join(map(directives.expand, LABS))
    for passage in quotes.selected(HEADERS[name], ["#guarantees"]):
        assert passage.html() in text, passage.prose


def test_the_path_fits_its_reading_budget() -> None:
    assert max(words for lab in LABS for _, words, _ in effort.step_sizes(lab)) <= 1650
    assert effort.words_before_cluster(LABS[0]) <= 3300
    assert sum(directives.reading_of(lab).total for lab in LABS) <= 33_000


@each_lab
def test_only_self_learners_get_the_side_trips_last(lab: Lab) -> None:
    path, _, rest = directives.expand(lab).partition(side_trips.HEADING)
    for part in short_path.side_trips(lab):
        assert re.search(rf"(?m)^# Side trip: .*{{#{part.anchor}}}", rest)
        assert f"PART={part.name}" not in path
    assert "## Step" not in rest
    in_class = directives.expand(replace(lab, self_study=False))
    assert "side trip" not in in_class.lower()


def test_the_recommended_course_has_the_same_steps() -> None:
    def anchors(labs: list[Lab]) -> list[str]:
        return [step.anchor for lab in labs for step in directives.steps_of(lab)]

    assert anchors(course_file.recommended()["six-weeks"].chosen_labs()) == anchors(
        LABS
    )


def test_a_quote_has_only_what_was_selected_for_the_track() -> None:
    text = quotes.quote(LABS[0], "ring.h ring_leave")
    assert "may join again" in text and quoted_functions(text) == ["ring_leave"]
    assert "&lt;=" in quotes.quote(LABS[2], 'vclock.h "Vector clocks form"')
    assert quotes.quote(LABS[0], "ring.h #robustness") == ""
    assert "DYN_ENOMEM" in quotes.quote(lab_of("lab1"), "ring.h #robustness")


def test_a_fold_names_its_declarations_and_contains_their_quotes() -> None:
    arguments = ["hash.h digest md5", 'env.h "Each node has" STORE_KEY_MAX']
    title, body = quotes.fold(LABS[0], " ".join(arguments)).split("</summary>")
    assert re.findall(r"<code>(\w+)", title) == ["digest", "md5", "STORE_KEY_MAX"]
    assert all(quotes.quote(LABS[0], each) in body for each in arguments)
    assert quotes.fold(LABS[0], "ring.h #robustness") == ""


@pytest.mark.parametrize(
    "argument",
    ["", "rong.h", "ring.h ring_jo", 'ring.h "No such"', "ring.h #no", "message.def X"],
)
def test_a_stale_quote_fails_the_build(argument: str) -> None:
    for directive in (quotes.quote, quotes.fold):
        with pytest.raises(HandoutError, match="quote"):
            directive(LABS[0], argument)


def test_a_step_needs_tests() -> None:
    with pytest.raises(HandoutError, match="#walk needs"):
        steps.find(LABS[0], "# Tokens {#part-a}\n\n## Step: Walk {#walk}\n")


def test_a_table_at_the_start_of_a_section_stays_aligned() -> None:
    text = quotes.quote(lab_of("lab4"), "gossip.h")
    assert re.search(r"(?m)^\S+view\S+ +Carries the whole", text)
