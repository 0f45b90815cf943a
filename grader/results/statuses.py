"""The verdicts, kinds and statuses of results. Their values are part of the JSON
format and must not change."""

from grader.common.string_enum import StringEnum


class Status(StringEnum):
    """The state of a submission's result."""

    GRADED = "graded"  # every test has passed or failed
    REFUSED = "refused"  # the submitted files were not accepted
    PENDING = "pending"  # some tests have not run yet
    INFRA_ERROR = "infra-error"  # the grader or the machine failed


class BuildStatus(StringEnum):
    OK = "ok"
    COMPILE_ERROR = "compile-error"
    REFUSED = "refused"  # the code breaks a rule of the kit
    INFRA_ERROR = "infra-error"


class Verdict(StringEnum):
    PASSED = "passed"
    FAILED = "failed"
    INFRA_ERROR = "infra-error"


class Waiver(StringEnum):
    """The instructor's decision about a test that turned out to be unfair."""

    DROPPED = "dropped"  # the test is worth no points
    PASSED = "passed"  # every graded submission gets the test's points


class Kind(StringEnum):
    """The reason why a test did not pass."""

    NONE = ""
    # Reported by the judge; see ViolationKind in
    # labs/framework/judge/support/violation.h.
    EXPECTATION = "expectation"
    CRASH = "crash"
    SANITIZER = "sanitizer"
    LEAK = "leak"
    HANG = "hang"
    EXIT = "exit"
    FLOOD = "flood"
    MEMORY = "memory"
    CHANNEL = "channel"
    FORBIDDEN = "forbidden"
    NONDETERMINISM = "nondeterminism"
    # Reported by the judge or the grader, with Verdict.INFRA_ERROR.
    INFRA = "infra"
    # Reported by the grader.
    BUILD = "build"  # the submission did not build
    TIME = "time"  # the submission exceeded its total time limit
    UNWRITTEN = "unwritten"  # legacy: the student's package lacked the part


class Fault(StringEnum):
    """The cause of an infrastructure error. The judge also reports the fault "student"
    for a failed test. The grader ignores that value because it is implied by the
    verdict."""

    # A process was killed externally or could not start, or the machine was overloaded.
    # run/machine_faults.py explains when this counts against the student.
    EXTERNAL = "external"
    MACHINE = "machine"  # known-good files fail too; see run/known_good.py
    KIT = "kit"  # any other cause


class Chosen(StringEnum):
    """Whether the instructor chose an attempt, and the scope of that choice."""

    NO = ""
    FOR_CLASS = "class"  # with --again for a whole download
    FOR_STUDENT = "student"
