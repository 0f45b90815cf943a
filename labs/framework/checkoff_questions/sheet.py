"""The contents of a check-off sheet and of its answer key."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from random import Random
from typing import Any

from labs.framework.checkoff_questions.runner import Runner


@dataclass(frozen=True)
class Prediction:
    """A scenario, a question about it, and the answer that one solution gave."""

    setting: str  # describes the scenario
    picture: str  # an SVG document
    ask: str
    answer: str
    # The random inputs from which the texts, the picture and the run were generated.
    inputs: Mapping[str, Any]
    scenario: str = ""  # the script for `make scenario`, if a cluster was run


@dataclass(frozen=True)
class Topic:
    """A family of questions. `predict` draws a scenario and runs it. The scenario
    depends only on the random generator, and not on the code that is run."""

    title: str
    part: str  # the part of the lab in which students write the code
    predict: Callable[[Random, Runner], Prediction]
    rule: str  # what a good explanation mentions; appears only in the key


@dataclass(frozen=True)
class Question:
    title: str
    rule: str
    prediction: Prediction
    # The reference solution's answer, if it is known and differs from the student's.
    reference: str = ""
    # Why the student's code gave no answer. If set, the prediction is the reference's.
    failure: str = ""


@dataclass(frozen=True)
class CodeQuestion:
    """An excerpt of a student's code, and the failure that removing some of its lines
    causes."""

    file: str
    function: str
    first_line: int
    lines: Sequence[str]
    removed: range  # line numbers in the file
    test: str
    failure: str  # for the key
    bare_lines: Sequence[str]  # `lines` without comments, which may reveal the answer
    story: str  # the failure, as the sheet shows it


@dataclass(frozen=True)
class WrongStep:
    """A buggy store's run. Only the answer key shows `wrong` and later fields."""

    setting: str
    steps: Sequence[str]
    wrong: int  # the number of the first wrong step, counting from 1
    mistake: str
    guarantee: str
    repair: str


@dataclass(frozen=True)
class Sheet:
    lab: str  # the lab's label, such as "Lab 3: Versions"
    student: str
    seed: int
    questions: Sequence[Question] = field(repr=False)
    code: CodeQuestion | None = None
    notice: str = ""
    submission: str = ""  # a hash of the code that the answers came from
    wrong_step: WrongStep | None = None

    @property
    def fingerprint(self) -> str:
        """A hash of the scenarios, regardless of their order and of the student."""
        drawn = sorted(repr((q.title, q.prediction.inputs)) for q in self.questions)
        drawn += self.wrong_step.steps if self.wrong_step else ()
        return sha256("\n".join(drawn).encode()).hexdigest()

    @property
    def serial(self) -> str:
        """The number that is printed on both the sheet and its key. Its second half
        distinguishes sheets that have the same scenarios."""
        asked = [(q.prediction.setting, q.prediction.ask) for q in self.questions]
        marked = self.code and (self.code.file, self.code.removed)
        rest = ascii((asked, marked, self.notice, self.submission))
        return f"{self.fingerprint[:6]}-{sha256(rest.encode()).hexdigest()[:6]}"
