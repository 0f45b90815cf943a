"""Tests that students are matched across labs and the roster, and that different
students are never merged."""

import random
import unicodedata

import pytest

from grader.common.students import Student
from grader.rosters import identity
from grader.rosters.identity import People, join


def folder(name: str) -> Student:
    """Returns the record for a submission that has only a name."""
    return Student(name, name)


def canvas(name: str, number: str) -> Student:
    """Returns the record parsed from a Canvas file name."""
    return Student(name, f"{name}-{number}", canvas=number)


def uploaded(name: str, number: str, mail: str) -> Student:
    """Returns the record from a Gradescope export."""
    return Student(name, mail, number, mail, mail)


def line(name: str, number: str = "", sis: str = "", login: str = "") -> Student:
    """Returns the record for a roster row."""
    return Student(name, "", sis, login, "", number)


ROSTER = [
    line("Ferro, Iva", "501", "0070501", "iferro"),
    line("Óskarsdóttir, Lóa", "502", "0070502", "loa@uni.example"),
    line("Tan, Wei", "503", "0070503", "wtan"),
    line("Tan, Wei", "504", "0070504", "wtan2"),
]


def found(*lists: list[Student]) -> dict[str, list[str]]:
    """Maps each student in the first list (the roster) to the matching names from the
    other lists."""
    people = join(lists, rosters=1)
    return {
        f"{group[0].student.name} {group[0].student.canvas}".strip(): [
            m.student.name for m in group if m.list_index > 0
        ]
        for group in people.groups
        if group[0].list_index == 0
    }


def uncertain(people: People) -> set[frozenset[str]]:
    return {frozenset(g[0].student.name for g in pair) for pair in people.uncertain}


@pytest.mark.parametrize(
    "student",
    [
        canvas("ferroiva", "501"),
        canvas("ferroiva", ""),
        uploaded("I. F.", "0070501", "iva@home.example"),
        uploaded("I. F.", "70501", "iva@home.example"),  # leading zeros were dropped
        uploaded("I. F.", "", "iferro@uni.example"),
        folder("iferro"),
        folder("IFerro "),
        folder("0070501"),
        folder("Iva Ferro"),
        folder("Ferro, Iva"),
        folder("iva  ferro"),
        folder("ferro_iva"),
    ],
)
def test_a_student_is_found_in_the_roster(student: Student) -> None:
    assert found(ROSTER, [student])["Ferro, Iva 501"] == [student.name]


def test_unicode_normalization_is_ignored() -> None:
    apart = "Lo\u0301a O\u0301skarsdo\u0301ttir"
    for name in (apart, "loa", "oskarsdottirloa", "óskarsdóttirlóa"):
        assert found(ROSTER, [folder(name)])["Óskarsdóttir, Lóa 502"] == [name]


def test_students_with_the_same_name_are_matched_by_id_only() -> None:
    both = [canvas("tanwei", "504"), canvas("tanwei", "503")]
    rows = found(ROSTER, both)
    assert len(rows["Tan, Wei 503"]) == len(rows["Tan, Wei 504"]) == 1
    assert found(ROSTER, [folder("Wei Tan")])["Tan, Wei 503"] == []
    # A student from another section, who is not on this roster.
    other = canvas("ferroiva", "599")
    assert found(ROSTER, [other])["Ferro, Iva 501"] == []


ODD = [
    "IFERRO ",
    "i\u200bferro",
    "'=iferro",
    '"iferro"',
    "ｉｆｅｒｒｏ",
    "0070501",
    "Iva Ferro",
]


def test_a_lookalike_name_cannot_take_over_a_row() -> None:
    for seed in range(20):
        names = ["iferro", *ODD]
        random.Random(seed).shuffle(names)
        assert found(ROSTER, list(map(folder, names)))["Ferro, Iva 501"] == ["iferro"]
    people = join([ROSTER, [folder("iferro"), folder("IFERRO ")]], rosters=1)
    assert uncertain(people) == {frozenset(["Ferro, Iva", "IFERRO "])}
    # If two records match equally well, neither is merged, regardless of order.
    for names in (["IFerro", "IFERRO"], ["IFERRO", "IFerro"]):
        assert found(ROSTER, list(map(folder, names)))["Ferro, Iva 501"] == []
    # The roster's name takes priority over a name that a student chose on a platform.
    rows = found(ROSTER, [uploaded("Iva Ferro", "0070503", "w@x"), folder("Iva Ferro")])
    assert rows["Ferro, Iva 501"] == rows["Tan, Wei 503"] == ["Iva Ferro"]


def test_students_are_matched_across_labs_without_a_roster() -> None:
    labs = [
        [folder("iferro"), canvas("tanwei", "503"), uploaded("Lóa", "7", "loa@x")],
        [folder("IFerro"), canvas("tanwei", "503"), uploaded("L. Ó.", "7", "loa@y")],
        [folder("iferro"), canvas("tanwei", "504"), uploaded("Lóa", "8", "other@x")],
    ]
    people = join(labs)
    groups = [[(m.list_index, m.index) for m in group] for group in people.groups]
    assert groups == [[(0, 0), (1, 0), (2, 0)], [(0, 1), (1, 1)], [(0, 2), (1, 2)]] + [
        [(2, 1)],
        [(2, 2)],
    ]
    assert uncertain(people) == set()  # their IDs differ


def test_the_roster_links_records_with_no_common_identifier() -> None:
    rows = found(
        ROSTER,
        [canvas("ferroiva", "501")],
        [uploaded("Iva", "0070501", "i@x")],
        [folder("iferro")],
    )
    assert rows["Ferro, Iva 501"] == ["ferroiva", "Iva", "iferro"]


def test_placeholder_values_match_nobody() -> None:
    lines = [line("A, B", sis="1", login="n/a"), line("C, D", sis="2", login="N/A")]
    rows = found(lines, [uploaded("D C", "2", "n/a"), folder("n/a")])
    assert rows == {"A, B": [], "C, D": ["D C"]}


def test_two_submissions_with_the_same_id_are_merged() -> None:
    twice = [uploaded("Iva", "7", "i@x"), uploaded("Iva F.", "7", "i@x"), folder("i@x")]
    people = join([twice])
    assert [len(group) for group in people.groups] == [2, 1]
    assert len(people.uncertain) == 1


def test_the_fast_path_gives_the_same_groups(monkeypatch: pytest.MonkeyPatch) -> None:
    """The fast path, which groups identical records up front, must give the same result
    as the full matching algorithm."""
    rng = random.Random(1)
    classes = []
    for _ in range(200):
        people = [
            Student(
                rng.choice(["Ada Tan", "Bo Lee", "Wei Tan"]),
                f"file{i}",
                rng.choice(["", "n/a", f"0{i}"]),
                rng.choice(["", f"u{i}"]),
                rng.choice(["", f"u{i}@x"]),
                rng.choice(["", f"80{i}"]),
            )
            for i in range(6)
        ]
        classes.append([rng.sample(people, rng.randrange(7)) for _ in range(4)])
    quick = [join(lists, rosters=1) for lists in classes]
    monkeypatch.setattr(identity._Matcher, "best_identifier", lambda *_: None)
    assert quick == [join(lists, rosters=1) for lists in classes]


FIRST = ["Ada", "Bo", "Chloé", "Dženan", "Éva", "Søren", "Wei", "Ana María"]
LAST = ["Tan", "O'Neill", "Núñez García", "Østby", "van den Berg", "Lee"]


@pytest.mark.parametrize("seed", range(10))
def test_a_class_on_three_platforms(seed: int) -> None:
    """Different students are never merged, and each student with a unique name is
    matched in all labs, regardless of row order."""
    rng = random.Random(seed)
    truth: dict[str, int] = {}
    lists: list[list[Student]] = [[], [], [], []]
    names = [(rng.choice(FIRST), rng.choice(LAST)) for _ in range(40)]
    for i, (first, last) in enumerate(names):
        sort = f"{last}, {first}"
        flat = "".join(c for c in sort.lower() if c.isalnum())
        each = [
            line(sort, str(800 + i), f"00{i + 10}", f"user{i}"),
            canvas(flat, str(800 + i)),
            Student(unicodedata.normalize("NFD", f"{first} {last}"), f"moodle-{i}"),
            uploaded(rng.choice([first, f"{first} {last}"]), f"00{i + 10}", f"u{i}@x"),
        ]
        for records, student in zip(lists, each):
            records.append(student)
            truth[f"{student.file} {student.canvas}"] = i
    for records in lists:
        rng.shuffle(records)
    for group in join(lists, rosters=1).groups:
        people = {truth[f"{m.student.file} {m.student.canvas}"] for m in group}
        assert len(people) == 1
        (i,) = people
        alone = names.count(names[i]) == 1
        assert [m.list_index for m in group] in (
            [[0, 1, 2, 3]] if alone else [[0, 1, 3], [2]]
        )


def test_moodle_namesakes_match_across_two_gradings_of_one_lab() -> None:
    """This is how the diff command joins two results folders."""
    both = [Student("Jun Wei", f"moodle-{n}", participant=n) for n in "12"]
    groups = join([both, both]).groups
    assert [[m.student for m in group] for group in groups] == [[s, s] for s in both]
