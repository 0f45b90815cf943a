"""Tests which student a submission is given to, and that nothing is guessed."""

import pytest

from grader.common.errors import GraderError
from grader.common.students import Student, person
from grader.decisions.adjustments import Adjustment, Adjustments
from grader.platforms.registry import PLATFORMS
from grader.rosters import matching, roster_file
from grader.rosters.matching import Assignment
from grader.rosters.roster import Roster

ROSTER = """Name,Login,Student ID,Email,Group,GitHub username
Jo Doe,j.doe,70001,jo@uni.example,Pair 1,ringmaster77
Al Doe,doe,70002,al@uni.example,Pair 1,
Jun Wei,jwei,70003,jw1@uni.example,,
Jun Wei,jwei2,70004,jw2@uni.example,,
Li Wang,li,70005,lw@uni.example,,
"""
WORKSHEET = """Identifier,Full name,Email address,Group,Grade,Maximum Grade
Participant {0}1,Jun Wei,jw1@uni.example,,,20
Participant {0}2,Jun Wei,jw2@uni.example,,,20
Participant {0}3,Jo Doe,jo@uni.example,Pair 1,,20
Participant {0}4,Al Doe,al@uni.example,Pair 1,,20
"""


@pytest.fixture
def read(tmp_path):
    def read(text: str) -> Roster:
        (tmp_path / "roster.csv").write_text(text)
        return roster_file.read(tmp_path / "roster.csv", PLATFORMS)

    return read


def moodle(name: str, number: int) -> Student:
    return Student(name, f"moodle-{number}", participant=str(number))


def owners(*assignments: Assignment) -> dict[str, list[str]]:
    """Maps the email address of each student on a roster to their submissions."""
    return {
        each.student.email.partition("@")[0]: files
        for each in matching.match(assignments)
        if each.lines
        and (
            files := [
                assignments[index].submitters[position].file
                for index, positions in sorted(each.submissions.items())
                for position in positions
            ]
        )
    }


@pytest.mark.parametrize(
    "name, owner",
    [
        ("cs451-j.doe-final", "jo"),
        ("hw_DOE_2", "al"),
        ("70004_ring", "jw2"),
        ("jw1@uni.example_3_handin", "jw1"),
        ("Wei_Jun (jwei2)", "jw2"),
        ("lab1-ringmaster77", "jo"),
        ("jwei+jwei2", None),
        ("Jun Wei", None),
        ("170001", None),
        ("li-and-friends", None),  # the login is too short to search for
    ],
)
def test_names_are_searched_for_identifiers(read, name: str, owner: str) -> None:
    student = person(name)
    expected = {owner: [student.file]} if owner else {}
    assert owners(Assignment([student], read(ROSTER))) == expected


def test_two_submissions_with_one_login_are_not_guessed(read) -> None:
    people = matching.match(
        [Assignment([person("jwei-old"), person("jwei-new")], read(ROSTER))]
    )
    submitted = [each for each in people if each.submissions]
    assert [each.lines for each in submitted] == [{}, {}]
    assert [each.candidates[0].student.login for each in submitted] == ["jwei"] * 2


def test_a_display_name_cannot_claim_a_login(read) -> None:
    students = [moodle("jwei the great", 9), Student("x-doe", "canvas-1", canvas="1")]
    assert owners(Assignment(students, read(ROSTER))) == {}


def test_participant_numbers_are_valid_for_one_assignment(read) -> None:
    swapped = WORKSHEET.replace("{0}1", "{0}5").replace("{0}2", "{0}1")
    first = Assignment([moodle("Jun Wei", 11)], read(WORKSHEET.format(1)))
    second = Assignment([moodle("Jun Wei", 11)], read(swapped.format(1)))
    assert owners(first, second) == {"jw1": ["moodle-11"], "jw2": ["moodle-11"]}
    # A student who has left, or another assignment's worksheet, matches nobody.
    assert owners(Assignment([moodle("Jo Doe", 99)], read(WORKSHEET.format(1)))) == {}


def test_namesakes_on_different_rosters_stay_apart(read) -> None:
    header, one, two, *_ = WORKSHEET.format(1).splitlines(keepends=True)
    first = Assignment([moodle("Jun Wei", 11)], read(header + one))
    second = Assignment([moodle("Jun Wei", 12)], read(header + two))
    assert owners(first, second) == {"jw1": ["moodle-11"], "jw2": ["moodle-12"]}


def test_a_group_id_is_not_a_participant_number(read) -> None:
    found = owners(Assignment([moodle("Pair 1", 11)], read(WORKSHEET.format(1))))
    assert found == {"jo": ["moodle-11"], "al": ["moodle-11"]}


def test_one_members_submission_is_not_shared_with_a_tutorial_group(read) -> None:
    assert owners(Assignment([person("doe")], read(ROSTER))) == {"al": ["doe"]}


def with_claims(read, **claims: str) -> Assignment:
    adjustments = {who: Adjustment(submission=name) for who, name in claims.items()}
    submitters = [person("doe"), moodle("Jun Wei", 5), moodle("Jun Wei", 6)]
    return Assignment(submitters, read(ROSTER), Adjustments(students=adjustments))


def test_the_instructor_settles_matches(read) -> None:
    assignment = with_claims(read, jwei="6", jwei2="moodle-5", li="al@uni.example")
    assert owners(assignment) == {
        "al": ["doe"],
        "lw": ["doe"],
        "jw1": ["moodle-6"],
        "jw2": ["moodle-5"],
    }
    assert all(each.lines for each in matching.match([assignment]))


@pytest.mark.parametrize(
    "claims, words",
    [
        ({"jwie": "5"}, "is not on the roster.*similar names: jwei"),
        ({"Jun Wei": "5"}, r"matches several students: Jun Wei \(jwei\)"),
        ({"jwei": "Jun Wei"}, "several submissions; use one of moodle-5, moodle-6"),
        ({"jwei": "li"}, "matches no submission"),
        ({"jwei": "5", "70003": "6"}, "there are two sections for Jun Wei"),
    ],
)
def test_an_unclear_adjustment_is_an_error(read, claims, words) -> None:
    with pytest.raises(GraderError, match=words):
        matching.match([with_claims(read, **claims)])


@pytest.mark.parametrize(
    "name, positions",
    [
        *((name, {0}) for name in ("doe", "70002", "AL@uni.example", "Al Doe", "li")),
        ("Participant 5", {1}),
        ("jwei", {2}),
    ],
)
def test_only_accepts_any_identifier(read, name: str, positions: set[int]) -> None:
    assignment = with_claims(read, jwei="6", li="Al Doe")
    assert matching.select(assignment, [name]) == positions


def test_a_dropouts_submission_goes_to_nobody_else(read) -> None:
    students = [
        Student("Li Wang", "lwang9", login="lwang9"),
        Student("Mark Doe", "mdoe7", login="mdoe7"),
    ]
    assert owners(Assignment(students, read(ROSTER))) == {}


def test_groups_that_differ_only_in_punctuation_stay_apart(read) -> None:
    text = (
        WORKSHEET.format(1).replace("Pair 1", "T 1-11", 1).replace("Pair 1", "T 11-1")
    )
    teams = [moodle("T 11-1", 1), moodle("T 1-11", 2), moodle("T 111", 3)]
    found = owners(Assignment(teams, read(text)))
    assert found == {"jo": ["moodle-2"], "al": ["moodle-1"]}


def test_a_partner_can_name_a_student_whose_match_was_settled(read) -> None:
    found = owners(with_claims(read, li="jwei", jwei="6"))
    assert found["lw"] == found["jw1"] == ["moodle-6"]


def test_a_namesakes_login_does_not_settle_an_ambiguous_name(read) -> None:
    text = ROSTER.replace(",jwei2,", ",wei,")
    assert owners(Assignment([person("Jun Wei")], read(text))) == {}


def test_a_canvas_display_name_cannot_impersonate_a_group(read) -> None:
    text = "ID,Email,Group\n1,jo@uni.example,Pair 1\n2,eve@uni.example,\n"
    student = Student("pair1", "canvas-2", canvas="2")
    assert owners(Assignment([student], read(text))) == {"eve": ["canvas-2"]}
