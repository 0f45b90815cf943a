"""Decides which student each submission belongs to.

The rules are applied in this order:

1. identity.py matches submissions with the rosters and across labs by their identifiers
   and names.
2. The name of each submission that is still unmatched is searched for the logins, IDs
   and email addresses on the roster. If the owner already has a submission, the whole
   name must match.
3. A group's submission counts for every member of that group on the roster.
4. A `submission` line in the adjustments file overrides these rules for one student.

A submission that could belong to several students is given to none of them.
"""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace

from grader.common.errors import GraderError
from grader.common.students import Student, describe, is_participant_file
from grader.common.text import format_names
from grader.decisions.adjustments import Adjustment, Adjustments
from grader.decisions.decision_files import Line
from grader.decisions.marks import check_same, split_key
from grader.rosters import identity
from grader.rosters.directory import Directory
from grader.rosters.identity import first_last, name_key
from grader.rosters.participants import PREFIX, Numbers
from grader.rosters.roster import GROUP, Roster

MIN_SEARCH_LENGTH = 3  # shorter identifiers would match by accident
MAX_SEARCH_WORDS = 8  # the most words that one identifier can consist of


@dataclass(frozen=True)
class Assignment:
    """The input for one lab."""

    submitters: Sequence[Student]  # the record that came with each submission
    roster: Roster | None = None
    adjustments: Adjustments = field(default_factory=Adjustments)


@dataclass(eq=False)
class Person:
    """One student. The dictionaries are keyed by the index of the assignment."""

    records: list[Student] = field(default_factory=list)  # those from rosters first
    lines: dict[int, list[int]] = field(default_factory=dict)  # rows of the roster
    submissions: dict[int, list[int]] = field(default_factory=dict)  # indexes
    # This student's submissions that were overridden by a `submission` line.
    overruled: dict[int, list[int]] = field(default_factory=dict)
    adjustments: dict[int, Adjustment] = field(default_factory=dict)
    # Also keyed by table, and then by the code of the marked answer, which may be "".
    marks: dict[tuple[int, str], dict[str, Line]] = field(default_factory=dict)
    pending_marks: set[tuple[int, str]] = field(default_factory=set)  # left blank
    # The students that this one may be identical to.
    candidates: list[Person] = field(default_factory=list)

    @property
    def student(self) -> Student:
        """A record that combines all known identifiers."""
        # Use the name on the roster if there is one. Otherwise, prefer a full name over
        # a flattened name such as "okoroada".
        named = [s for s in self.records if s.name]
        best = [s for s in named if not s.file or " " in s.name] or named
        values = {
            kind: next((value for s in self.records if (value := getattr(s, kind))), "")
            for kind in (
                "canvas",
                "remote",
                "id",
                "login",
                "email",
                "file",
                "participant",
            )
        }
        fallback = values["login"] or values["email"] or values["id"]
        return Student(best[0].name if best else fallback, **values)


# ---- Step 1: identifiers and names ----


def names_overlap(one: str, other: str) -> bool:
    """Returns whether two names have a word in common."""
    words = set(map(name_key, one.split()))
    return not words.isdisjoint(map(name_key, other.split()))


class Groups:
    """The groups on a roster."""

    def __init__(self, roster: Roster | None) -> None:
        self.members: dict[str, list[Student]] = {}
        self.participants: dict[str, Student] = {}  # only for group assignments
        for student in roster.students.values() if roster else ():
            if student.group:
                self.members.setdefault(name_key(student.group), []).append(student)
                if student.participant and roster and GROUP in roster.columns:
                    self.participants[student.participant] = student

    def is_team(self, submitter: Student) -> bool:
        """Returns whether a submission is named after a group. It then has the group's
        ID in place of a participant number."""
        if self.members and self.named(submitter.name, submitter.user):
            return True
        member = self.participants.get(submitter.participant)
        # Some downloads have a folder named "GROUP-STUDENT" for each member. Any other
        # name is that of a group that has since been renamed.
        if member is None or submitter.name.startswith(f"{member.group}-"):
            return False
        name = member.name.removesuffix(member.participant)
        return not name_key(submitter.name).endswith(name_key(name))

    def named(self, name: str, user: str = "") -> set[str]:
        """Returns the groups that a name may refer to. `user` is a member's ID."""
        members = self.members.get(name_key(name), [])
        if user and any(s.user for s in members):
            # Anybody can set their display name to the name of a group.
            members = [s for s in members if s.user == user]
        groups = {s.group for s in members}
        return groups & {name} or groups


def _scoped(student: Student, index: int) -> Student:
    """Returns a record whose participant number is valid only for this assignment."""
    if not student.participant:
        return student
    file = "" if is_participant_file(student.file) else student.file
    return replace(student, participant=f"{index}:{student.participant}", file=file)


class _Renames:
    """Updates submissions that were made under a former login, address or name."""

    def __init__(self, roster: Roster | None) -> None:
        self.owners: dict[str, list[Student]] = {}
        self.current: set[str] = set()
        if roster is None:
            return
        for line, s in roster.students.items():
            own = {s.login, s.email, s.id, first_last(s.name)}
            self.current |= own
            for alias in set(map(first_last, roster.aliases.get(line, ()))) - own:
                self.owners.setdefault(alias, []).append(s)

    def applied(self, student: Student) -> Student:
        if not self.owners or _is_searchable(student):  # step 2 knows the aliases
            return student
        for kind in ("login", "email", "name"):
            old = first_last(getattr(student, kind))
            owners = self.owners.get(old, [])
            if len(owners) == 1 and old not in self.current:
                student = replace(student, **{kind: getattr(owners[0], kind)})
            elif owners and kind != "name":  # it has belonged to several students
                student = replace(student, **{kind: ""})
        return student


def _join(assignments: Sequence[Assignment]) -> list[Person]:
    # Each list of records is described by its assignment and the records' positions.
    lists: list[tuple[int, dict[int, Student]]] = [
        (index, each.roster.students)
        for index, each in enumerate(assignments)
        if each.roster is not None
    ]
    listed = len(lists)
    lists += [
        (index, dict(enumerate(each.roster.former)))
        for index, each in enumerate(assignments)
        if each.roster is not None
    ]
    rosters, teams = len(lists), []
    for index, each in enumerate(assignments):
        groups, renames, individuals = Groups(each.roster), _Renames(each.roster), {}
        numbers = Numbers(each.roster)
        for position, student in enumerate(each.submitters):
            if groups.is_team(student):
                teams.append(Person([student], submissions={index: [position]}))
            else:
                individuals[position] = renames.applied(numbers.updated(student))
        lists.append((index, individuals))
    joined = identity.join(
        [[_scoped(s, index) for s in records.values()] for index, records in lists],
        rosters,
    )
    positions = [list(records) for _, records in lists]
    people: dict[identity.Member, Person] = {}
    for group in joined.groups:
        person = people[group[0]] = Person()
        for member in group:
            index, records = lists[member.list_index]
            position = positions[member.list_index][member.index]
            person.records.append(records[position])
            if member.list_index < listed:
                person.lines.setdefault(index, []).append(position)
            elif member.list_index >= rosters:
                person.submissions.setdefault(index, []).append(position)
    for one, other in joined.uncertain:
        _mark_uncertain(people[one[0]], people[other[0]])
    return [*people.values(), *teams]


def _mark_uncertain(one: Person, other: Person) -> None:
    if other not in one.candidates:
        one.candidates.append(other)
        other.candidates.append(one)


# ---- Step 2: searching names ----


def _search_table(
    people: Sequence[Person], assignments: Sequence[Assignment]
) -> dict[str, list[Person]]:
    table: dict[str, list[Person]] = {}
    for person in people:
        words = set()
        for index, lines in person.lines.items():
            roster = assignments[index].roster
            assert roster is not None
            for line in lines:
                student = roster.students[line]
                words |= {student.login, student.id, student.email}
                words |= {
                    each.partition("@")[0] for each in (student.email, student.login)
                }
                words |= set(roster.aliases.get(line, ()))
        for word in {word.casefold() for word in words}:
            if len(word) >= MIN_SEARCH_LENGTH:
                table.setdefault(word, []).append(person)
    return table


def _search(text: str, table: dict[str, list[Person]]) -> list[Person]:
    """Returns the owners of the identifiers that occur in `text` as whole words. An
    identifier inside a longer one, such as "doe" in "j.doe", is ignored."""
    text = text.casefold()
    words = [word.span() for word in re.finditer(r"[^\W_]+", text)]
    found: dict[Person, None] = {}
    covered = 0
    for i, (start, _) in enumerate(words):
        for _, end in reversed(words[i : i + MAX_SEARCH_WORDS]):
            if end > covered and text[start:end] in table:
                found |= dict.fromkeys(table[text[start:end]])
                covered = end
    return list(found)


def _is_searchable(student: Student) -> bool:
    """Returns whether the name is that of a folder, file or repository. A platform's
    display names are never searched, because they may contain anybody's login."""
    identified = student.user or student.participant or student.email
    return not identified and student.login in ("", student.name)


def _is_named_after(person: Person, owner: Person) -> bool:
    """Returns whether a folder's whole name is the owner's login, ID or address."""
    values = (v for s in owner.records if not s.file for v in (s.login, s.id, s.email))
    return {s.name for s in person.records} <= set(values)


def _add_further_submissions(people: list[Person]) -> None:
    """Matches a folder or archive with a student who has another submission too, as
    happens when a correction arrives by email."""
    for person in people:
        owners = [each for each in person.candidates if each.lines]
        if person.lines or len(owners) != 1:
            continue
        owner = owners[0]
        if all(map(_is_searchable, person.records)) and _is_named_after(person, owner):
            owner.records += person.records
            for index, positions in person.submissions.items():
                owner.submissions.setdefault(index, []).extend(positions)
            person.submissions = {}


def _match_by_search(people: list[Person], assignments: Sequence[Assignment]) -> None:
    unmatched = [
        person
        for person in people
        if person.submissions
        and not person.lines
        and not any(each.lines for each in person.candidates)  # already ambiguous
        and all(map(_is_searchable, person.records))
    ]
    table = _search_table(people, assignments) if unmatched else {}
    claims: dict[Person, list[Person]] = {}
    for person in unmatched:
        owners = _search(" ".join(s.name for s in person.records), table)
        for owner in owners:
            _mark_uncertain(person, owner)
        if len(owners) == 1:
            claims.setdefault(owners[0], []).append(person)
    for owner, claimants in claims.items():
        labs = [lab for each in (owner, *claimants) for lab in each.submissions]
        for person in claimants:
            if all(labs.count(lab) == 1 for lab in person.submissions):
                owner.records += person.records
                owner.submissions |= person.submissions
                person.submissions = {}


# ---- Steps 3 and 4: groups and the instructor's decisions ----


def team_of(student: Student, roster: Roster | None, lines: Sequence[int]) -> str:
    """Returns the name of the team with which a student submitted, or "". `student` is
    the submission's record."""
    if student.group or not lines or not roster:
        return student.group
    return roster.format.team(roster.students[lines[0]])


def _release(people: Sequence[Person], index: int, positions: set[int]) -> None:
    """Removes submissions that now have an owner from those who are on no roster."""
    for person in people:
        if not person.lines and index in person.submissions:
            own = person.submissions[index]
            person.submissions[index] = [p for p in own if p not in positions]


def _share_in_groups(people: list[Person], index: int, assignment: Assignment) -> None:
    if assignment.roster is None:
        return
    groups = Groups(assignment.roster)
    by_group: dict[str, list[int]] = {}
    for position, student in enumerate(assignment.submitters):
        names = groups.named(student.group or student.name, student.user)
        if len(names) == 1:
            by_group.setdefault(names.pop(), []).append(position)
    for positions in by_group.values() if groups.participants else ():
        if len({assignment.submitters[p].participant for p in positions} - {""}) > 1:
            positions.clear()  # several groups have this name in the download
    shared: set[int] = set()
    for person in people:
        for line in person.lines.get(index, []):
            positions = by_group.get(assignment.roster.students[line].group, [])
            own = person.submissions.get(index, [])
            if positions and not set(own) & set(positions):
                person.submissions[index] = [*own, *positions]
                shared.update(positions)
    _release(people, index, shared)


def _has_data(person: Person) -> bool:
    return bool(person.lines or any(person.submissions.values()))


def _only(found: list[Person], where: str, advice: str) -> Person:
    """Returns the one person whom a name in the adjustments file refers to. `where`
    describes that name, and `advice` says what to do if it matches nobody."""
    # An ambiguous submission may have the same name as the students it matches.
    found = [person for person in found if person.lines] or found
    if not found:
        raise GraderError(
            f"{where} is not on the roster and has no submission; {advice}"
        )
    if len(found) > 1:
        raise GraderError(
            f"{where} matches several students: "
            f"{format_names(describe(p.student) for p in found)}; use a login, "
            "ID or email address"
        )
    return found[0]


def _directory(people: list[Person], index: int, roster: Roster | None) -> Directory:
    """Returns a directory that also has the students' former identifiers and names."""
    aliases = roster.aliases if roster else {}

    def former(person: Person) -> list[Student]:
        known = {v for s in person.records for v in (s.login, s.id, s.email, s.name)}
        own = (a for line in person.lines.get(index, ()) for a in aliases.get(line, ()))
        return [
            Student("", "", participant=alias.removeprefix(PREFIX))
            if alias.startswith(PREFIX)
            else Student(alias, "", email=alias)
            for alias in own
            if alias not in known
        ]

    return Directory([[*person.records, *former(person)] for person in people])


def _suggestion(who: str, directory: Directory, roster: Roster | None) -> str:
    return f"({directory.suggestion(who)})" + ("" if roster else ", or add --roster")


def _apply_marks(people: list[Person], index: int, assignment: Assignment) -> None:
    typed = assignment.adjustments
    directory = _directory(people, index, assignment.roster)
    for table in assignment.adjustments.tables:
        name = table.blank.table
        for key, line in table.lines.items():
            who, answer = split_key(key)
            found = [people[i] for i in directory.find(who)]
            if typed.skip_unknown and len(found) != 1:
                continue
            advice = "" if found else _suggestion(who, directory, assignment.roster)
            where = f'{line.path}: in [{name}], "{who}"'
            person = _only(found, where, f"correct or remove that line {advice}")
            if line.is_blank:
                person.pending_marks.add((index, name))
            else:
                given = person.marks.setdefault((index, name), {})
                if (first := given.setdefault(answer, line)) is not line:
                    check_same(name, person.student, first, line)


def _apply_adjustments(
    people: list[Person], index: int, assignment: Assignment
) -> None:
    typed = assignment.adjustments
    directory = _directory(people, index, assignment.roster)
    sections: dict[Person, str] = {}
    places: dict[Person, str] = {}
    for who, adjustment in assignment.adjustments.students.items():
        found = [people[i] for i in directory.find(who)]
        if typed.skip_unknown and len(found) != 1:
            continue
        if not found and adjustment.is_only_extension:
            continue  # the student has probably not submitted yet
        path = typed.sources.get(who, typed.path)
        advice = "" if found else _suggestion(who, directory, assignment.roster)
        where = f'{path}: ["{who}"]'
        person = _only(found, where, f"correct or remove that section {advice}")
        if places.setdefault(person, where) != where:
            raise GraderError(
                f"there are two sections for {describe(person.student)}, "
                f"{places[person]} and {where}; merge them"
            )
        person.adjustments[index] = adjustment
        if adjustment.submission:
            sections[person] = who
    submissions = Directory([[student] for student in assignment.submitters])
    claims = {}
    for person, who in sections.items():
        name = person.adjustments[index].submission
        positions = submissions.find(name) or [
            position
            for owner in directory.find(name)
            for position in _own_or_claimed(people[owner], index, submissions)
        ]
        if typed.skip_unknown and len(positions) != 1:
            continue
        path = typed.sources.get(who, typed.path)
        where = f'{path}: in ["{who}"], submission = "{name}"'
        if not positions:
            raise GraderError(
                f"{where} matches no submission; correct or remove that line "
                f"({submissions.suggestion(name)})"
            )
        if len(positions) > 1:
            names = format_names(assignment.submitters[i].file for i in positions)
            raise GraderError(
                f"{where} matches several submissions; use one of {names}"
            )
        claims[person] = positions
    _check_no_cycle(claims, index, places)
    # Without a roster, the owner of a claimed submission may well be a teammate.
    if assignment.roster is not None:
        _release(people, index, {each for own in claims.values() for each in own})
    for person, positions in claims.items():
        own = person.submissions.get(index, [])
        person.overruled[index] = [each for each in own if each not in positions]
        person.submissions[index] = positions


def _check_no_cycle(
    claims: dict[Person, list[int]], index: int, places: dict[Person, str]
) -> None:
    """Refuses `submission` lines that would give partners each other's grades."""
    authors = {
        position: person
        for person, claimed in claims.items()
        for position in person.submissions.get(index, [])
        if claimed[0] not in person.submissions[index]
    }
    for start in claims:
        chain = [start]
        while (author := authors.get(claims[chain[-1]][0])) and author not in chain:
            chain.append(author)
        if author is start:
            raise GraderError(
                f"{' and '.join(places[each] for each in chain)} name each other's "
                "submissions; delete the submission line of the student whose "
                "submission should count"
            )


def _own_or_claimed(person: Person, index: int, submissions: Directory) -> list[int]:
    name = person.adjustments.get(index, Adjustment()).submission
    return submissions.find(name) or person.submissions.get(index, [])


def match(assignments: Sequence[Assignment]) -> list[Person]:
    """Returns everybody who is on a roster or has a submission. Raises GraderError if
    an adjustments file names a student or submission that cannot be identified."""
    people = _join(assignments)
    _match_by_search(people, assignments)
    _add_further_submissions(people)
    for index, assignment in enumerate(assignments):
        _share_in_groups(people, index, assignment)
    # Former students are kept for now, because an adjustments file may still name them.
    people = [each for each in people if _has_data(each) or not each.records[0].file]
    for index, assignment in enumerate(assignments):
        if assignment.adjustments.students:
            _apply_adjustments(people, index, assignment)
        if assignment.adjustments.tables:
            _apply_marks(people, index, assignment)
    people = list(filter(_has_data, people))
    remaining = set(people)
    for person in people:
        person.candidates = [each for each in person.candidates if each in remaining]
    return people


def select(assignment: Assignment, names: Sequence[str]) -> set[int]:
    """Returns the positions of the submissions of the students named by --only."""
    people = match([replace(assignment, adjustments=Adjustments())])
    by_submission = Directory([[student] for student in assignment.submitters])
    by_person = Directory([person.records for person in people])
    claims = {
        owner: adjustment.submission
        for who, adjustment in assignment.adjustments.students.items()
        for owner in by_person.find(who)
        if adjustment.submission
    }

    def own(owner: int) -> list[int]:
        return people[owner].submissions.get(0, [])

    selected: set[int] = set()
    for name in names:
        found = by_submission.find(name)
        for owner in by_person.find(name):
            claimed = claims.get(owner, "")
            found += by_submission.find(claimed) or own(owner)
            found += [p for partner in by_person.find(claimed) for p in own(partner)]
        if not found:
            raise GraderError(
                f"--only {name}: no submission has that name; "
                + by_submission.suggestion(name)
            )
        selected.update(found)
    return selected
