"""The contents of a check-off sheet and of its answer key."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from hashlib import sha256
from random import Random
from typing import Any

from labs.framework.checkoff_questions.runner import Runner

DEFAULT_POINTS = 40  # for practice, and for courses that assign no points


@dataclass(frozen=True)
class Prediction:
    """A scenario, a question about it, and the answer that one solution gave."""

    setting: str  # describes the scenario
    figure: str  # HTML, with a table of the scenario's data
    ask: str
    answer: str
    # The random inputs from which the texts, the figure and the run were generated.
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
    line: int  # the number of the first removed line
    before: Sequence[str]
    removed: Sequence[str]
    after: Sequence[str]
    returns: bool  # whether `return 0;` replaced the removed code
    failure: str  # for the key
    story: str  # the failure, as the sheet shows it


@dataclass(frozen=True)
class FlawedRun:
    """A run of a store that has a named flaw."""

    setting: str
    flaw: str
    headings: Sequence[str]  # for the cells of a step, followed by those of its state
    steps: Sequence[Sequence[str]]
    states: Sequence[Sequence[str]]  # after each step; only the key shows them
    blanks: Mapping[str, str]  # maps the questions to their answers


@dataclass(frozen=True)
class Sheet:
    lab: str  # the lab's label, such as "Lab 3: Versions"
    student: str
    seed: int
    questions: Sequence[Question] = field(repr=False)
    code: CodeQuestion | None = None
    notice: str = ""
    submission: str = ""  # a hash of the code that the answers came from
    run: FlawedRun | None = None
    login: str = ""
    section: str = ""
    points: float = DEFAULT_POINTS

    @property
    def items(self) -> list[tuple[Question | FlawedRun | CodeQuestion, float]]:
        """The questions in their printed order, each with its points. The last one is
        worth little, because students can memorize their own code."""
        first, *others = self.questions
        items = (first, self.run, *others, self.code)
        fifths = (1, 3, 1) if self.run else (2, 2, 1)
        return list(zip(filter(None, items), (self.points * n / 5 for n in fifths)))

    @property
    def fingerprint(self) -> str:
        """A hash of the scenarios, regardless of their order and of the student."""
        drawn = sorted(repr((q.title, q.prediction.inputs)) for q in self.questions)
        drawn += [self.run.flaw, repr(self.run.steps)] if self.run else []
        return sha256("\n".join(drawn).encode()).hexdigest()

    @property
    def serial(self) -> str:
        """The number that is printed on both the sheet and its key. Its second half
        distinguishes sheets that have the same scenarios."""
        asked = [(q.prediction.setting, q.prediction.ask) for q in self.questions]
        marked = self.code and (self.code.file, self.code.removed)
        rest = ascii((asked, marked, self.notice, self.submission))
        return f"{self.fingerprint[:6]}-{sha256(rest.encode()).hexdigest()[:6]}"
