"""Reads and writes one assignment through Moodle's web services."""

import html
import json
from dataclasses import dataclass, replace
from typing import Any, NamedTuple
from urllib.parse import urlencode

from grader.common.errors import GraderError
from grader.common.students import Student, composed
from grader.common.text import number, one_line, parse_number
from grader.platforms.moodle.rows import DEFAULT_GROUP
from grader.platforms.moodle.sync import refusals
from grader.platforms.moodle.sync.site import Site, SiteError, parsing

DRAFT = "draft"


class File(NamedTuple):
    path: str  # starts with a slash
    size: int
    modified: int
    url: str


class Work(NamedTuple):
    """The current submission of a student or a team."""

    status: str  # "submitted" or DRAFT
    modified: int
    files: tuple[File, ...]


@dataclass(frozen=True)
class Member:
    """A participant of the assignment. All times are Unix times, or 0 for none."""

    id: int
    student: Student
    group: int | None  # 0 for the default group, and None without team submissions
    work: Work | None
    extension: int
    due: int  # the due date after user and group overrides


class Feedback(NamedTuple):
    """A student's grade and feedback files, as the grading page shows them."""

    grade: str = ""
    modified: int = 0
    files: tuple[File, ...] = ()


class GradebookCell(NamedTuple):
    grade: str = ""
    is_frozen: bool = False  # overridden or locked, so that Moodle ignores new grades


def _grade(value: object) -> str:
    """Formats a grade like the kit's own. Moodle uses -1 for a missing grade."""
    parsed = parse_number(str(value))
    return "" if parsed is None or parsed < 0 else number(parsed)


def _files(plugins: list[dict[str, Any]]) -> tuple[File, ...]:
    areas = (a for p in plugins if p["type"] == "file" for a in p["fileareas"])
    return tuple(
        File(
            f["filepath"] + f["filename"],
            f["filesize"],
            f["timemodified"],
            f["fileurl"],
        )
        for area in areas
        for f in area["files"]
    )


def _work(submission: dict[str, Any] | None) -> Work | None:
    if submission is None or submission["status"] not in ("submitted", DRAFT):
        return None
    files = _files(submission.get("plugins", []))
    return Work(submission["status"], submission["timemodified"], files)


class Assignment:
    """Raises GraderError if the assignment's settings are unsuitable."""

    @parsing()
    def __init__(self, site: Site, module_id: int) -> None:
        self.site, self.module = site, module_id
        self._listed: dict[int, Feedback] | None = None  # the last result of grades()
        try:
            module = site.call("core_course_get_course_module", cmid=module_id)["cm"]
        except SiteError as error:
            if error.code not in ("invalidrecordunknown", "requireloginerror"):
                raise
            module = {"course": 0}
        courses = site.call("mod_assign_get_assignments", courseids=[module["course"]])
        found = [
            (course, each)
            for course in courses["courses"]
            for each in course["assignments"]
            if each["cmid"] == module_id
        ]
        if not found:
            raise GraderError(
                f"none of your courses on {site.root} has an assignment with the ID "
                f"{module_id}; correct its address in course.toml"
            )
        ((course, settings),) = found
        names = (
            one_line(html.unescape(n)) for n in (settings["name"], course["fullname"])
        )
        self.title = '"{}" in "{}"'.format(*names)
        groups = site.call("core_group_get_activity_allowed_groups", cmid=module_id)
        sees_all = groups["canaccessallgroups"]
        if changes := list(refusals.required_changes(module, settings, sees_all)):
            raise GraderError(
                f"cannot sync {self.title} until you {'; '.join(changes)}"
            )
        self.id, self.course = settings["id"], course["id"]
        self.due, self.maximum = settings["duedate"], settings["grade"]
        self.cutoff = settings["cutoffdate"]
        self.has_teams = bool(settings["teamsubmission"])
        self.notifies = bool(settings["sendstudentnotifications"])

    # ---- Reading the whole class ----

    def _rows(self, function: str, key: str) -> list[dict[str, Any]]:
        """Calls one of the functions that return a list of rows for each assignment."""
        reply = self.site.call(function, assignmentids=[self.id])
        for warning in reply["warnings"]:
            if warning["warningcode"] != "3":  # this code only means "no rows"
                raise SiteError(f"{function} failed: {one_line(warning['message'])}")
        return [row for each in reply["assignments"] for row in each[key]]

    @parsing()
    def members(self) -> list[Member]:
        """Returns the participants, each with the due date of the whole class."""
        works = {
            each["groupid"] if self.has_teams else each["userid"]: _work(each)
            for each in self._rows("mod_assign_get_submissions", "submissions")
            # The members of a team also have rows of their own, without files.
            if bool(each["userid"]) != self.has_teams
        }
        flags = self._rows("mod_assign_get_user_flags", "userflags")
        extensions = {each["userid"]: each["extensionduedate"] for each in flags}
        everybody: dict[str, Any] = {"groupid": 0, "filter": "", "includeenrolments": 0}
        found = []
        for each in self.site.call(
            "mod_assign_list_participants", list, assignid=self.id, **everybody
        ):
            user, group, team = each["id"], None, ""
            if self.has_teams:
                group = each.get("groupid", 0)
                team = html.unescape(each.get("groupname", DEFAULT_GROUP))
            student = Student(
                composed(each["fullname"]),
                file="",
                id=each.get("idnumber", ""),
                login=each.get("username", ""),
                email=each.get("email", ""),
                remote=str(user),
                group=team,
            )
            work = works.get(user if group is None else group)
            extension = extensions.get(user, 0)
            found.append(Member(user, student, group, work, extension, self.due))
        return sorted(found, key=lambda member: member.id)

    @parsing()
    def participant_numbers(self) -> dict[str, int]:
        """Maps the numbers in the assignment's downloads to user IDs."""
        rows = self._rows("mod_assign_get_user_mappings", "mappings")
        return {str(each["id"]): each["userid"] for each in rows}

    @parsing()
    def grades(self) -> dict[int, Feedback]:
        """Returns the grades without their files. Moodle omits the grade of a student
        who has no submission row, such as one who has joined a team."""
        self._listed = {
            each["userid"]: Feedback(_grade(each["grade"]), each["timemodified"])
            for each in self._rows("mod_assign_get_grades", "grades")
        }
        return self._listed

    # ---- Reading and writing one student ----

    @parsing()
    def gradebook(self, user: int) -> GradebookCell:
        """Reads one user's cell. Listing the whole gradebook can take over a minute."""
        function = "gradereport_user_get_grade_items"
        reply = self.site.call(function, courseid=self.course, userid=user)
        for item in (i for each in reply["usergrades"] for i in each["gradeitems"]):
            is_ours = (item["itemmodule"], item["iteminstance"]) == ("assign", self.id)
            if not is_ours or item["itemnumber"]:  # the other numbers are outcomes
                continue
            if "graderaw" not in item:
                raise GraderError(
                    f"cannot sync {self.title} until you enable Show grades for the "
                    "user report, in the course's grade settings"
                )
            is_frozen = bool(item["gradeislocked"] or item["gradeisoverridden"])
            return GradebookCell(_grade(item["graderaw"]), is_frozen)
        return GradebookCell()

    @parsing()
    def due_date(self, user: int) -> int:
        """Returns a user's due date after overrides. It excludes extensions."""
        function = "mod_assign_get_participant"
        return int(self.site.call(function, assignid=self.id, userid=user)["duedate"])

    @parsing()
    def status(self, member: Member) -> tuple[Member, Feedback]:
        """Returns the member with their current team, submission and extension."""
        function = "mod_assign_get_submission_status"
        reply = self.site.call(function, assignid=self.id, userid=member.id)
        attempt = reply["lastattempt"]
        member = replace(
            member,
            group=attempt.get("submissiongroup", 0) if self.has_teams else None,
            work=_work(
                attempt.get("teamsubmission" if self.has_teams else "submission")
            ),
            extension=attempt.get("extensionduedate") or 0,
        )
        # This function omits a grade that is missing from the gradebook.
        if not (row := reply.get("feedback", {}).get("grade")):
            is_listed = self._listed is None or member.id in self._listed
            return member, (self.grades() if is_listed else {}).get(
                member.id, Feedback()
            )
        files = _files(reply["feedback"]["plugins"])
        return member, Feedback(_grade(row["grade"]), row["timemodified"], files)

    def write(self, user: int, grade: str | None, draft: int | None) -> None:
        """Sets one student's grade, and replaces all of their feedback files with those
        in a draft area. None leaves that part unchanged. Moodle may ignore the request
        without reporting an error.

        Unlike mod_assign_save_grade, the grading form accepts a report without a grade,
        and keeps the comments."""
        fields: dict[str, object] = {
            "attemptnumber": -1,  # the latest attempt
            "applytoall": 0,
            "sendstudentnotifications": int(self.notifies and bool(grade)),
            "grade": grade,
            f"files_{user}_filemanager": draft,
        }
        form = urlencode({k: value for k, value in fields.items() if value is not None})
        self.site.call(
            "mod_assign_submit_grading_form",
            list,
            assignmentid=self.id,
            userid=user,
            jsonformdata=json.dumps(form),
        )
