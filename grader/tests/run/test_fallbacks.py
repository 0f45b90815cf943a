"""Builds broken files with the real kit, and checks that only those are replaced."""

from pathlib import Path

import pytest

from grader.common.options import Options
from grader.common.submission import Submission
from grader.run.build import build
from grader.run.fallbacks import Gradings
from grader.run.selection import Selection
from grader.sandbox.slot import Slot, detect
from grader.tests.run.build_errors import EDITS, broken
from grader.tests.support.real_submissions import LABS, independent_files
from labs.course.lab_loader import lab_of
from labs.course.starter import starter_of
from tests.thorough import sampled

pytestmark = [pytest.mark.thorough, pytest.mark.xdist_group("fallbacks")]

LAB = LABS["lab2"]
CORRECT = independent_files(LAB)
HELPER = "int helper(void) { return 0; }\n"
CALLER = broken("register.c", CORRECT["register.c"], "unwritten helper")


@pytest.fixture(scope="module")
def replaced(folder, confine):
    """Returns a function that builds a submission and returns its replaced files, each
    with the reason. The function fails if no selection of the files builds."""

    def build_host(files):
        names, texts = files.build_inputs(Options.reference)
        lab_id, reuse = files.lab.id, slot.host_file(out).parent.exists()
        built = build(slot, Options.kit, lab_id, names, texts, out, incremental=reuse)
        assert built.status != "infra-error", built.log
        return built

    def run(lab, texts):
        own = {name: text.encode() for name, text in texts.items()}
        earlier = {name: own.pop(name) for name in lab.needs if name in own}
        absent = dict.fromkeys(set(lab.needs) - set(earlier), "")
        submission = Submission(own, earlier=earlier, reference=absent)
        files = Gradings(Selection.of(lab, submission), build_host).first()
        assert (built := build_host(files)).ok, built.log
        return {n: need for n, need in files.replaced.items() if n not in absent}

    out = Path("out")
    with Slot(confine, detect(confine), 0, folder) as slot:
        yield run


def origins(needs):
    return {name: need.whose for name, need in needs.items()}


FILES = [f"{lab.id}/{name}" for lab in [*LABS.values()][1:4] for name in lab.files]


@pytest.mark.parametrize("error", EDITS)
@pytest.mark.parametrize("file", sampled(FILES, "lab2/quorum.c"))
def test_only_the_broken_file_is_replaced(replaced, file, error):
    lab_id, name = file.split("/")
    lab = LABS[lab_id]
    texts = {n: text for n, text in independent_files(lab).items() if n in lab.files}
    needs = replaced(lab, texts | broken(name, texts[name], error))
    assert origins(needs) == {name: "starter"} and not needs[name].cause


def test_a_file_without_its_program_is_replaced(replaced):
    texts = {"quorum.c": CORRECT["quorum.c"], "register.c": "typedef int unfinished;"}
    needs = replaced(LAB, texts)
    assert origins(needs) == {"register.c": "starter"}
    assert "register.c: 'register_program' is not defined" in needs["register.c"].log


# Each case has the code to append to quorum.c, any additional files, and the file that
# should be blamed.
HELPERS: dict[str, tuple[str, dict[str, str], str]] = {
    "syntax error": (HELPER + "oops", {}, "quorum.c"),
    "rule violation": (HELPER + '__asm__("nop");', {}, "quorum.c"),
    "broken split file": ("", {"quorum_util.c": HELPER + "oops"}, "quorum_util.c"),
    "static helper": (f"static\n{HELPER}oops", {}, ""),
    "helper in a comment": (f"/* {HELPER} */ oops", {}, ""),
    "another caller": ("int f(void) { if (helper()) { oops; } }", {}, ""),
}


@pytest.mark.parametrize("case", sampled([*HELPERS], "syntax error"))
def test_a_caller_of_a_lost_helper_breaks_no_rule(replaced, case):
    end, split, cause = HELPERS[case]
    lab = lab_of("lab2")
    texts = {name: starter_of(lab, name) for name in lab.files} | split
    texts |= broken("staleness.c", texts["staleness.c"], "unwritten helper")
    texts["quorum.c"] += end
    need = replaced(lab, texts)["staleness.c"]
    assert need.cause == cause
    assert (f"uses 'helper' from {cause}" in need.why) == bool(cause)
    assert ("breaks a rule" in need.why) != bool(cause)


CASES = {
    "a helper in an earlier file, and an error elsewhere": (
        CALLER | {"ring.c": CORRECT["ring.c"] + HELPER, "quorum.c": "oops"},
        {"quorum.c": "starter"},
    ),
    "a function that the reference defines too": (
        {"quorum.c": CORRECT["quorum.c"] + "int ring_join(void) { return 0; }"},
        {},
    ),
    "a broken leftover of a correct file": (
        CALLER | {"quorum_old.c": HELPER + "oops"},
        {"register.c": "starter", "ring.c": "reference"},
    ),
    "an earlier file's helper that breaks a rule": (
        CALLER | {"ring_extra.c": EDITS["assembly in a split file"][1]},
        {"register.c": "starter", "ring.c": "reference"},
    ),
}


@pytest.mark.parametrize("case", CASES)
def test_errors_that_involve_several_files(replaced, case):
    texts, expected = CASES[case]
    assert origins(replaced(LAB, CORRECT | texts)) == expected
