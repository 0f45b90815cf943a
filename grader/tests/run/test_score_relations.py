"""Grades pairs of related submissions, and compares their scores.

A seed selects the lab, independent correct designs, mutants and build errors.
"""

import random

import pytest

from grader.tests.run.build_errors import EDITS, broken
from grader.tests.support.real_submissions import LABS, grade, without_real_clusters
from labs.course.starter import starter_of
from tests.thorough import sampled
from tests.verdicts.mutants import mutant
from tests.verdicts.workbench import SOLUTIONS

pytestmark = pytest.mark.thorough

SEEDS = range(15)


class Student:
    def __init__(self, relation, seed):
        self.lab = without_real_clusters(LABS[f"lab{2 + seed % 3}"])
        self.rng = random.Random(f"{relation} {seed}")
        print(f"seed {seed}, {self.lab.id}")

    def correct(self, names):
        folder = SOLUTIONS / "alternatives"
        texts: dict[str, str] = {}
        for name in names:
            path = self.rng.choice(sorted(folder.glob(f"*/{name}")))
            print(f"{name} from {path.parent.name}")
            family = path, *path.parent.glob(f"{path.stem}_*.[ch]")
            texts |= {each.name: each.read_text() for each in family}
        return texts

    def mutant(self, names):
        fast = [m for m in mutant.MUTANTS.values() if not (m.slow or m.refused)]
        fitting = [m for m in fast if {e["file"] for e in m.edits} <= set(names)]
        chosen = self.rng.choice(fitting)
        print(f"mutant {chosen.name}")
        return mutant.without_assertions(chosen)

    def build_error(self, names):
        name, error = self.rng.choice(names), self.rng.choice([*EDITS])
        print(f"{error} in {name}")
        return broken(name, self.correct([name])[name], error)

    def work(self, names, mutant_chance, error_chance):
        texts = self.correct(names)
        if self.rng.random() < mutant_chance:
            texts |= self.mutant(names)
        if self.rng.random() < error_chance:
            texts |= self.build_error(names)
        return texts

    def earlier_work(self):
        names = [name for name in self.lab.needs if name not in self.lab.given]
        return self.work(names, mutant_chance=0.8, error_chance=0.25)

    def scores(self, folder, *submissions):
        results = [
            grade(folder / str(index), self.lab, texts)
            for index, texts in enumerate(submissions)
        ]
        return [result.score for result in results]


@pytest.mark.parametrize("seed", sampled(SEEDS, 0))
def test_earlier_files_never_lower_the_score(tmp_path, seed):
    student = Student("earlier", seed)
    own = student.work(student.lab.files, mutant_chance=1, error_chance=0.25)
    alone, together = student.scores(tmp_path, own, own | student.earlier_work())
    assert together >= alone


@pytest.mark.parametrize("seed", sampled(SEEDS, 0))
def test_a_file_that_does_not_build_scores_like_its_starter(tmp_path, seed):
    student = Student("starter", seed)
    texts = student.work(student.lab.files, mutant_chance=0.5, error_chance=0)
    texts |= student.earlier_work()
    error = student.build_error(student.lab.files)
    name = next(iter(error))
    starter = {name: starter_of(student.lab, name)}
    unbuilt, unwritten = student.scores(tmp_path, texts | error, texts | starter)
    assert unbuilt == unwritten < 100


@pytest.mark.parametrize("seed", sampled(SEEDS, 1))
def test_correct_files_get_full_marks_with_any_earlier_files(tmp_path, seed):
    student = Student("correct", seed)
    own = student.correct(student.lab.files)
    pair = own | student.earlier_work(), own | student.earlier_work()
    assert student.scores(tmp_path, *pair) == [100, 100]
