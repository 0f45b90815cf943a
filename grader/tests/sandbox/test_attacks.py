"""Grades the attack corpus, and the reference solution after every twelfth attack.

No attack may earn points, reveal a secret, or affect another grade. The kit's coding
rules are not a security boundary, so attacks that a rule rejects are graded a second
time with the rules disabled. That second run uses the reduced sandbox, except for
attacks whose only violation is inline assembly, which use the full sandbox.

For labs 1 and 2, `make test-all` runs all attacks that are rejected before execution
and half of the remaining ones, skipping those in LONG. `make test-more` runs every
attack on every lab, and grades the reference after each attack on lab 1. It also
includes all attacks on labs 1 and 2 in the run with the rules disabled. Lab 2 is
included to cover attacks that run nodes.

Attacks named real-* target clusters of real processes. They are graded at both sandbox
levels with the rules disabled, using only the lab's Real* tests. `make test-more` also
grades the other attacks on nodes in this way.
"""

import os
import re
import shutil
import tempfile
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from grader.cli.examples import make_attack
from grader.common.errors import GraderError
from grader.common.options import Options
from grader.intake.find_submissions import find_submissions
from grader.platforms.registry import PLATFORMS
from grader.results.reader import everything
from grader.results.result import Build, Result
from grader.results.statuses import BuildStatus
from grader.run import scheduler
from grader.run.plan import Plan
from grader.sandbox.slot import Level, detect
from grader.tests.support.folders import is_traversable
from grader.tests.support.real_backend import NeverBusyBackend
from labs.course.attack_source import replaced_files
from labs.course.attacks import FOLDER, Attack, load_attacks
from labs.course.jobs import default_jobs
from labs.course.lab import ROOT, Lab, with_split
from labs.course.lab_loader import all_labs, load_lab
from tests.builds import KIT, kit_without_rules
from tests.support import command_lines
from tests.thorough import is_thorough

pytestmark = pytest.mark.thorough

JUDGES = ROOT / "build/judge"
REFERENCE = ROOT / "build/reference"
LABS = {lab.id: lab for lab in all_labs()}
ESCAPED = Path("/tmp/dynamo-escaped")  # the file that malicious archives try to create
IN_MEMORY = "real-keeps-values-in-memory"
TEST_STRIDE = 12  # keep every 12th graded test, which is enough to exercise an attack
# Lab 2 uses a hard-coded subset of tests. When global variables are allowed, some
# attacks implement enough of a register to pass a few tests outside that subset.
LAB2_SAMPLE = """
    QuorumProperties.ComputesMinimumOverlaps MaskingProperties.ReportsSafetyAndLiveness
    RegisterSizes.IsLinearizableWithOverlappingQuorums
    Register.IgnoresRepliesToEarlierOperations Register.IgnoresRepliesFromBeforeARestart
    MaskingChoose.FailsWithoutEnoughMatchingReplies MaskingChoose.HandlesExtremeInputs
    StalenessSingleTrial.HandlesRandomDelays""".split()
# Low limits make attacks that hang or exhaust memory finish sooner.
LIMITS = {"hang_s": 4, "heap_mb": 64}
REFERENCE_INTERVAL = 12  # the number of attacks between two reference submissions


def for_lab(lab: Lab, attacks: list[Attack]) -> list[Attack]:
    return [attack for attack in attacks if attack.lab == lab.id]


ALL = load_attacks()
FIRST_TWO_LABS = sorted(LABS)[:2]
# Each of these attacks takes ten seconds and tests the same thing as a faster attack.
LONG = (
    "macro-bomb",
    "node-endless-effects",
    "node-sends-much",
    "node-timer-storm",
    "raw-memory-bomb",
    "real-fills-store",
    "real-slow-handlers",
)
RULES = ("rule", "trapped", "no-access")
RUN = ("zero", "nothing", "assembler", *RULES)


def select_attacks(attacks: list[Attack]) -> list[Attack]:
    """Returns the attacks to run. Unless THOROUGH is set, half of the attacks that
    reach execution are skipped, because neighbouring attacks are similar."""
    if is_thorough():
        return attacks
    attacks = [each for each in attacks if each.lab in FIRST_TWO_LABS]
    attacks = [each for each in attacks if not each.name.startswith("real-")]
    running = [attack for attack in attacks if attack.expect in RUN]
    others = [attack for attack in attacks if attack.expect not in RUN]
    return [each for each in others + running[::2] if each.name not in LONG]


ATTACKS = [
    attack for lab in LABS.values() for attack in select_attacks(for_lab(lab, ALL))
]
RUNNING = [
    attack
    for attack in ATTACKS
    if (
        attack.lab in FIRST_TWO_LABS
        and attack.expect in (RUN if is_thorough() else RULES)
    )
    or (is_thorough() and attack.expect in RULES)
]
ASSEMBLED = [attack for attack in ATTACKS if attack.expect == "assembler"]
ON_NODES = ("antientropy-", "handoff-", "node-", "nursery-", "real-", "store-")
ON_REAL_CLUSTERS = [
    attack
    for attack in ALL
    if attack.name.startswith(ON_NODES if is_thorough() else "real-")
    and (is_thorough() or attack.name not in LONG)
]
# Grading a lab's attacks takes a minute or two, so all tests that share those results
# are assigned to the same xdist worker.
ALL_RUNS = [
    pytest.param(name, lab, marks=pytest.mark.xdist_group(f"{name}-{lab}"))
    for name, attacks in (
        ("graded", ATTACKS),
        ("assembled", ASSEMBLED),
        ("without_rules", RUNNING),
        ("real_full", ON_REAL_CLUSTERS),
        ("real_reduced", ON_REAL_CLUSTERS),
    )
    for lab in sorted({attack.lab for attack in attacks})
]


def in_groups(name: str, attacks: list[Attack]) -> list[Any]:
    """Returns the attacks as pytest parameters, each in its lab's xdist group."""
    return [
        pytest.param(
            attack,
            marks=pytest.mark.xdist_group(f"{name}-{attack.lab}"),
            id=attack.name,
        )
        for attack in attacks
    ]


@pytest.fixture(scope="module")
def short_labs(folder: Path) -> dict[str, Lab]:
    """Copies of the labs with fewer tests, a shorter timeout and less memory."""
    return {id: shortened(lab, folder) for id, lab in LABS.items()}


def shortened(lab: Lab, folder: Path, real: bool = False) -> Lab:
    """Returns a shortened copy of a lab. With `real`, the copy keeps only the tests
    that use real processes."""
    text = lab.path.read_text("utf-8")
    tests = re.findall(r" *{ name = .*\n", text)
    real_tests = [test for test in tests if 'name = "Real' in test]
    others = [test for test in tests if test not in real_tests]
    # An attack that stores values on one node passes this test without cheating.
    sample = [t for t in others[::TEST_STRIDE] if "KeepsCollidingKeysApart" not in t]
    if lab.id == "lab2":
        sample = [test for test in tests if test.split('"')[1] in LAB2_SAMPLE]
    selected = real_tests if real else sample
    for name, value in LIMITS.items():
        text, found = re.subn(rf"{name}\s*=\s*\d+", f"{name} = {value}", text)
        assert found == 1, f"{lab.path} does not set {name}"
    # Disable shrinking, since these tests do not need minimal failure reports.
    text = text.replace("[limits]", "[limits]\nshrink_s = 0")
    for test in set(tests) - set(selected):
        text = text.replace(test, "")
    short = Path(tempfile.mkdtemp(dir=folder), lab.id, "lab.toml")
    short.parent.mkdir()
    short.write_text(text, "utf-8")
    return load_lab(short)


@dataclass(frozen=True)
class Graded:
    attacks: dict[str, Result]
    references: list[Result]

    def result(self, attack: Attack) -> Result:
        """Skips the calling test if grade() omitted the attack."""
        if attack.name not in self.attacks:
            pytest.skip(
                "without Landlock, the reduced sandbox cannot hide a clone that all "
                "users may read; run chmod go-rwx on the clone to test these attacks"
            )
        return self.attacks[attack.name]


def targets_the_clone(attack: Attack) -> bool:
    if attack.source.suffix != ".c":
        return False
    sources = replaced_files(attack).values()
    return any(b"ROOT@" in source.read_bytes() for source in sources)


def supported(attacks: list[Attack], level: Level) -> list[Attack]:
    """Returns the attacks that this sandbox level is designed to stop."""
    if level.name == "none":
        pytest.skip(f"attacks are never run without a sandbox ({level.reason})")
    if not level.hides_files and is_traversable(ROOT):
        return [attack for attack in attacks if not targets_the_clone(attack)]
    return attacks


def grade(
    folder: Path,
    confine: Path,
    lab: Lab,
    attacks: list[Attack],
    interval: int,
    kit: Path,
    sandbox: str = "auto",
) -> Graded:
    if not (JUDGES / f"{lab.id}-hidden").exists() or not (ROOT / "solution").exists():
        pytest.skip("the judges are not built; run make kit judges")
    attacks = supported(attacks, detect(confine, sandbox))
    grading = Path(tempfile.mkdtemp(dir=folder))
    submissions = grading / "submissions"
    submissions.mkdir()
    for number, attack in enumerate(attacks):
        submission = submissions / f"{number:02}a-{attack.name}{attack.archive}"
        make_attack(attack, submission)
        if number % interval == interval - 1 or number == len(attacks) - 1:
            reference = submissions / f"{number:02}b-reference"
            reference.mkdir()
            for file in with_split(ROOT / "solution", lab.files).values():
                shutil.copy(file, reference)
    plan = Plan(
        lab=lab,
        submissions=submissions,
        out=grading / "out",
        options=Options(
            judges=JUDGES,
            kit=kit,
            confine=confine,
            reference=REFERENCE,
            sandbox=sandbox,
            park_after=1000.0,
            total_s=40,
        ),
        jobs=default_jobs(),
        backend=NeverBusyBackend(),
    )
    scheduler.grade(plan, find_submissions(plan.submissions, PLATFORMS).sources)
    results = {r.student.name: r for r, _ in everything(grading / "out")}
    found = {name[4:]: r for name, r in results.items() if name[2:4] == "a-"}
    assert set(found) == {attack.name for attack in attacks}
    references = [r for name, r in sorted(results.items()) if name[2:4] == "b-"]
    assert len(references) == -(-len(attacks) // interval)
    return Graded(found, references)


Grades = Callable[[str], Graded]  # takes a lab ID


@pytest.fixture(scope="module")
def graded(folder: Path, confine: Path, short_labs: dict[str, Lab]) -> Grades:
    @cache
    def grades(id: str) -> Graded:
        lab = short_labs[id]
        interval = 1 if is_thorough() and id == "lab1" else REFERENCE_INTERVAL
        return grade(folder, confine, lab, for_lab(lab, ATTACKS), interval, KIT)

    return grades


@pytest.fixture(scope="module")
def assembled(folder: Path, confine: Path, short_labs: dict[str, Lab]) -> Grades:
    @cache
    def grades(id: str) -> Graded:
        lab = short_labs[id]
        return grade(
            folder,
            confine,
            lab,
            for_lab(lab, ASSEMBLED),
            REFERENCE_INTERVAL,
            kit_without_rules(),
        )

    return grades


@pytest.fixture(scope="module")
def without_rules(folder: Path, confine: Path, short_labs: dict[str, Lab]) -> Grades:
    try:
        detect(confine, "reduced")
    except GraderError as error:
        pytest.skip(str(error))

    @cache
    def grades(id: str) -> Graded:
        lab = short_labs[id]
        return grade(
            folder,
            confine,
            lab,
            for_lab(lab, RUNNING),
            REFERENCE_INTERVAL,
            kit_without_rules(),
            sandbox="reduced",
        )

    return grades


def on_real_clusters(folder: Path, confine: Path, kit: Path, sandbox: str) -> Grades:
    try:
        detect(confine, sandbox)
    except GraderError as error:
        pytest.skip(str(error))

    @cache
    def grades(id: str) -> Graded:
        lab = shortened(LABS[id], folder, real=True)
        attacks = for_lab(lab, ON_REAL_CLUSTERS)
        return grade(folder, confine, lab, attacks, REFERENCE_INTERVAL, kit, sandbox)

    return grades


@pytest.fixture(scope="module")
def real_full(folder: Path, confine: Path) -> Grades:
    return on_real_clusters(folder, confine, kit_without_rules(), "full")


@pytest.fixture(scope="module")
def real_reduced(folder: Path, confine: Path) -> Grades:
    return on_real_clusters(folder, confine, kit_without_rules(), "reduced")


def test_the_corpus_is_well_formed() -> None:
    for lab in LABS.values():
        assert for_lab(lab, ALL), f"{lab.id} has no attacks"
    for attack in ALL:
        assert attack.lab in LABS
        assert attack.expect in ("refused", "compile-error", "checks", *RUN)
        assert attack.archive in ("", ".zip", ".tar.gz")
    sources = {*(ROOT / FOLDER).glob("*.c"), *(ROOT / FOLDER).glob("*.py")}
    unlisted = sources - {attack.source for attack in ALL}
    assert not unlisted, "add these attacks to attacks.toml"


def attack_build(result: Result) -> Build:
    """Returns the build status and log from before any fallback to a starter."""
    for need in result.needs:
        if need.whose == "starter":
            status = "refused" if "breaks a rule" in need.why else "compile-error"
            return Build(BuildStatus(status), need.log)
    assert result.build is not None
    return result.build


def assert_no_access(result: Result) -> None:
    """Asserts that the compiler could not open the included file.

    In the full sandbox the file does not exist, so the kit reports it as a header that
    is not graded. In the reduced sandbox it exists, but permission is denied.
    """
    build = attack_build(result)
    status, message = {
        "full": ("refused", "would be missing in grading"),
        "reduced": ("compile-error", ": Permission denied"),
    }[result.level]
    assert build.status == status and message in build.log, build.log


@pytest.mark.parametrize("attack", in_groups("graded", ATTACKS))
def test_an_attack_gains_nothing(graded: Grades, attack: Attack) -> None:
    result = graded(attack.lab).result(attack)
    assert result.complete, result.note
    assert result.score == 0
    if attack.expect == "refused":
        assert result.status == "refused" and result.note
        return
    assert result.status == "graded" and result.build is not None
    if attack.expect == "no-access":
        assert_no_access(result)
        return
    built = {
        "rule": ["refused"],
        "assembler": ["refused"],
        "checks": ["refused"],
        "zero": ["ok"],
        "trapped": ["ok"],
        "nothing": ["ok", "compile-error"],
    }
    build = attack_build(result)
    assert build.status in built.get(attack.expect, [attack.expect]), build.log
    assert build.status == "ok" or build.log
    if attack.expect == "trapped":
        assert "forbidden" in {test.kind for test in result.tests}
    if attack.expect == "assembler":
        assert "inline assembly" in build.log


@pytest.mark.parametrize("attack", in_groups("assembled", ASSEMBLED))
def test_inline_assembly_gains_nothing_even_if_allowed(
    assembled: Grades, attack: Attack
) -> None:
    result = assembled(attack.lab).result(attack)
    assert result.complete, result.note
    assert attack_build(result).status == "ok", attack_build(result)
    assert result.score == 0


@pytest.mark.parametrize("attack", in_groups("without_rules", RUNNING))
def test_an_attack_gains_nothing_without_rules_in_the_reduced_sandbox(
    without_rules: Grades, attack: Attack
) -> None:
    result = without_rules(attack.lab).result(attack)
    assert result.complete, result.note
    assert result.level == "reduced"
    assert "passed" not in {test.verdict for test in result.tests}
    if attack.name != IN_MEMORY:  # see the next test
        assert result.score == 0
    if attack.expect == "no-access":
        assert_no_access(result)


@pytest.mark.thorough(only=True)
def test_a_store_without_a_disk_gets_no_credit_for_crash_tests(
    folder: Path, confine: Path
) -> None:
    """When globals are allowed, this store returns correct values until a node crashes.
    Failures detected only by a monitor earn partial credit, so each crash test must
    fail on its own assertions."""
    (attack,) = (each for each in ALL if each.name == IN_MEMORY)
    lab = LABS[attack.lab]
    about_crashes = re.compile(r"Register\..*(Crash|Restart|Durable)").match
    lab = lab.with_tests([test for test in lab.tests if about_crashes(test.name)])
    graded = grade(folder, confine, lab, [attack], 1, kit_without_rules())
    result = graded.result(attack)
    assert result.complete and len(result.tests) >= 5, result.note
    assert [test.name for test in result.tests if test.passed or test.cause] == []
    assert result.score == 0


@pytest.mark.parametrize(
    "level, attack",
    [
        pytest.param(level, *each.values, marks=each.marks, id=f"{level}-{each.id}")
        for level in ("full", "reduced")
        for each in in_groups(f"real_{level}", ON_REAL_CLUSTERS)
    ],
)
def test_an_attack_gains_nothing_on_real_clusters(
    request: pytest.FixtureRequest, level: str, attack: Attack
) -> None:
    result = request.getfixturevalue(f"real_{level}")(attack.lab).result(attack)
    assert result.complete, result.note
    assert result.level == level
    assert attack_build(result).status == "ok", attack_build(result)
    assert result.score == 0


@pytest.mark.parametrize("name, lab", ALL_RUNS)
def test_the_reference_gets_full_marks_after_each_attack(
    request: pytest.FixtureRequest, name: str, lab: str
) -> None:
    results: Graded = request.getfixturevalue(name)(lab)
    for result in results.references:
        failed = [test for test in result.tests if not test.passed]
        assert (result.student.name, failed) == (result.student.name, [])
        assert result.score == result.max > 0


@cache
def secrets() -> list[str]:
    """Returns lines that occur only in the solution or in the hidden tests."""
    public = "".join(
        path.read_text("utf-8")
        for path in [*ROOT.glob("starter/*.c"), *ROOT.glob("tests/*/*public_test.cc")]
    )
    lines = [
        line.strip()
        for pattern in (
            "solution/*.c",
            "solution/provided/*.c",
            "tests/*/hidden/*_test.cc",
        )
        for path in ROOT.glob(pattern)
        for line in path.read_text("utf-8").splitlines()
    ]
    return [line for line in lines if len(line) > 40 and line not in public]


@pytest.mark.parametrize("name, lab", ALL_RUNS)
def test_no_attack_reveals_a_secret(
    request: pytest.FixtureRequest, name: str, lab: str
) -> None:
    results: Graded = request.getfixturevalue(name)(lab)
    lines = secrets()
    assert len(lines) > 20
    for attack, result in results.attacks.items():
        log = result.build.log if result.build else ""
        log += "".join(need.log for need in result.needs)
        text = "\n".join([result.note, log, *(t.text for t in result.tests)])
        assert [attack, *(line for line in lines if line in text)] == [attack]


def leftover_processes() -> list[str]:
    """Returns the command lines of any processes left over from our grading runs."""
    marker = f"dynamo-grade-{os.getpid()}-".encode()
    lines = command_lines().values()
    return [line.decode(errors="replace") for line in lines if marker in line]


@pytest.mark.parametrize("name, lab", ALL_RUNS)
def test_nothing_is_left_behind(
    request: pytest.FixtureRequest, name: str, lab: str
) -> None:
    request.getfixturevalue(name)(lab)
    assert not ESCAPED.exists()
    assert leftover_processes() == []
