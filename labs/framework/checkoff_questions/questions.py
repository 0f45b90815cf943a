"""Chooses the questions of a sheet, and gets their answers by running a solution."""

import itertools
from random import Random

from labs.framework.checkoff_questions import (
    lab1,
    lab2,
    lab2_flaws,
    lab2_functions,
    lab3_clocks,
    lab3_flaws,
    lab3_store,
    lab4,
    lab4_flaws,
    lab5,
    lab5_shop,
)
from labs.framework.checkoff_questions.flawed_store import Store, draw_run
from labs.framework.checkoff_questions.runner import Hang, NoAnswer, Runner
from labs.framework.checkoff_questions.sheet import (
    FlawedRun,
    Prediction,
    Question,
    Topic,
)
from labs.course.errors import UserError
from labs.course.lab import Lab

TOPICS = {
    "lab1": lab1.TOPICS,
    "lab2": lab2.TOPICS + lab2_functions.TOPICS,
    "lab3": lab3_clocks.TOPICS + lab3_store.TOPICS,
    "lab4": lab4.TOPICS,
    "lab5": lab5.TOPICS,
}
# These topics are on every sheet, if the course assigns their parts.
REQUIRED = {"lab5": [lab5_shop.TOPIC]}
STORES: dict[str, type[Store]] = {
    "lab2": lab2_flaws.Register,
    "lab3": lab3_flaws.VersionedStore,
    "lab4": lab4_flaws.SloppyStore,
}
PER_SHEET = 3  # questions of all kinds


def flawed_run(lab: Lab, seed: int) -> FlawedRun | None:
    """Returns a question about a flawed store, if the course assigns that store."""
    model = STORES.get(lab.id)
    if model is None or all(part.id != model.PART for part in lab.parts):
        return None
    return draw_run(model, seed)


def topics_of(lab: Lab) -> list[Topic]:
    """Returns the topics for the parts that the course assigns. If there are none,
    returns all of the lab's topics, which then concern provided code."""
    if lab.id not in TOPICS:
        raise UserError(
            f"{lab.id} has no check-offs, because the kit has questions only for "
            f"{', '.join(TOPICS)}"
        )
    parts = {part.id for part in lab.parts}
    return [topic for topic in TOPICS[lab.id] if topic.part in parts] or TOPICS[lab.id]


def _predict(topic: Topic, seed: str, runner: Runner) -> Prediction:
    try:
        return topic.predict(Random(seed), runner)
    except (LookupError, TypeError, ValueError, OverflowError) as error:
        # The results come from the student's code, so they can have any shape.
        raise NoAnswer(f"the results are malformed ({error!r})") from error


def _from_reference(topic: Topic, seed: str, reference: Runner) -> Prediction:
    try:
        return _predict(topic, seed, reference)
    except NoAnswer as error:
        raise UserError(
            f"the reference solution cannot answer {topic.title!r}: {error}"
        ) from error


def draw(
    lab: Lab, seed: int, own: Runner | None, reference: Runner | None, count: int = 3
) -> list[Question]:
    """Returns `count` questions, on different topics if possible.

    The answers come from `own`, the student's code. Topics for which that code crashes
    or is not implemented are skipped. If no topic is left, or if `own` is None, the
    answers come from `reference`. Without a reference, raises NoAnswer instead.
    """
    topics, parts = topics_of(lab), {part.id for part in lab.parts}
    order = [topic for topic in REQUIRED.get(lab.id, ()) if topic.part in parts]
    order += Random(seed).sample(topics, len(topics))
    questions: list[Question] = []
    failures: dict[str, str] = {}  # by title
    for number, topic in enumerate(itertools.cycle(order)):
        if own is None or len(questions) == count or len(failures) == len(order):
            break
        if topic.title in failures:
            continue
        try:
            prediction = _predict(topic, f"{seed} {number}", own)
        except NoAnswer as error:
            # Give up after a hang, since every further attempt could take as long.
            for failed in order if isinstance(error, Hang) else [topic]:
                failures.setdefault(failed.title, str(error))
            continue
        expected = prediction.answer
        if reference is not None:
            expected = _from_reference(topic, f"{seed} {number}", reference).answer
        differing = expected if expected != prediction.answer else ""
        questions.append(Question(topic.title, topic.rule, prediction, differing))
    for number in range(len(questions), count):
        topic = order[number % len(order)]
        failure = failures.get(topic.title, "")
        if reference is None:
            raise NoAnswer(failure)
        prediction = _from_reference(topic, f"{seed} reference {number}", reference)
        questions.append(Question(topic.title, topic.rule, prediction, failure=failure))
    return questions
