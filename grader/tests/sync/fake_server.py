"""Serves the web services of a fake Moodle site on loopback.

The replies have the fields that the kit reads, and the quirks of Moodle 5.0 that matter
to it. test_web_services.py checks those quirks on both the fake and a real site.
"""

import email.policy
import html
import json
from contextlib import suppress
from functools import partial
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread
from urllib.parse import parse_qsl, quote, unquote

from grader.tests.sync.fake_state import PASSWORD, SETTINGS, USERNAME, FakeState, Grade

COURSE = 7
INSTANCE = 5000  # the difference between an assignment's ID and its course module ID
FILES = "/webservice/pluginfile.php/"


def error(code):
    return {"exception": "moodle_exception", "errorcode": code, "message": code}


class Handler(BaseHTTPRequestHandler):
    site: "FakeSite"

    def log_message(self, *_):
        pass

    def date_time_string(self, timestamp=None):
        return super().date_time_string(self.site.clock)

    def fields(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        if "multipart" not in (kind := self.headers["Content-Type"]):
            return dict(parse_qsl(body.decode(), keep_blank_values=True))
        head, found = f"Content-Type: {kind}\n\n".encode(), {}
        message = email.message_from_bytes(head + body, policy=email.policy.HTTP)
        for part in message.walk():
            name = part.get_param("name", header="Content-Disposition")
            data, file = part.get_payload(decode=True), part.get_filename()
            if name:
                assert isinstance(data, bytes)
                found[name] = (file, data) if file else data.decode()
        return found

    def do_POST(self):
        fields = self.fields()
        self.site.requests.append(fields.get("wsfunction", self.path))
        status, headers, body = self.site.fault(self.path, fields) or self.reply(fields)
        with suppress(ConnectionError):  # the client may have been killed
            self.send_response(status)
            for header in (*headers.items(), ("Content-Length", str(len(body)))):
                self.send_header(*header)
            self.end_headers()
            self.wfile.write(body)

    def reply(self, fields):
        site = self.site
        reply: object
        if self.path == "/login/token.php":
            is_valid = (fields["username"], fields["password"]) == (USERNAME, PASSWORD)
            failure = {"error": "Invalid login", "errorcode": "invalidlogin"}
            reply = {"token": site.token} if is_valid else failure
        elif fields.pop("wstoken", fields.get("token")) != site.token:
            reply = error("invalidtoken")
        elif self.path.startswith(FILES):
            return 200, {"Content-Disposition": "attachment"}, site.file(self.path)
        elif self.path == "/webservice/upload.php":
            name, data = fields["file"]
            site.drafts[int(fields["itemid"])][fields["filepath"][1:] + name] = data
            reply = [{"itemid": int(fields["itemid"]), "filename": name}]
        else:
            del fields["moodlewsrestformat"]
            function = getattr(site, fields.pop("wsfunction"))
            numbers = {k: int(v) if v.isdigit() else v for k, v in fields.items()}
            reply = function(**{k.removesuffix("[0]"): v for k, v in numbers.items()})
        return 200, {}, json.dumps(reply).encode()


class FakeSite(FakeState):
    def __init__(self, students):
        super().__init__(students)
        self.drafts: dict[int, dict[str, bytes]] = {}
        self.requests: list[str] = []
        # May return a status, headers and a body to send instead of the normal reply.
        self.fault = lambda path, fields: None
        self.server = HTTPServer(("127.0.0.1", 0), type("", (Handler,), {"site": self}))
        self.url = f"http://127.0.0.1:{self.server.server_port}"
        Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()

    def close(self):
        self.server.shutdown()
        self.server.server_close()

    def login_of(self, user):
        return next(login for login, each in self.users.items() if each == user)

    def file(self, path):
        module, area, user, group, name = unquote(path[len(FILES) :]).split("/", 4)
        assignment = self.assignments[int(module)]
        if area == "feedback":
            return assignment.grades[int(user)].files[name]
        return assignment.submissions[int(user), int(group)].files.get(name, b"")

    def plugins(self, assignid, area, key, row):
        folder = f"{self.url}{FILES}{assignid - INSTANCE}/{area}/{key[0]}/{key[1]}/"
        files = [
            {
                "filepath": f"/{path}".rpartition("/")[0] + "/",
                "filename": path.rpartition("/")[2],
                "filesize": len(data),
                "timemodified": row.modified,
                "fileurl": folder + quote(path),
            }
            for path, data in sorted(row.files.items())
        ]
        return [{"type": "comments"}, {"type": "file", "fileareas": [{"files": files}]}]

    def submission(self, assignid, key):
        row = self.assignments[assignid - INSTANCE].submissions[key]
        return {
            "userid": key[0],
            "groupid": key[1],
            "status": row.status,
            "timemodified": row.modified,
            "plugins": self.plugins(assignid, "submission", key, row),
        }

    @staticmethod
    def rows(key, rows):
        warnings = [] if rows else [{"warningcode": "3", "message": "Nothing found"}]
        return {"assignments": [{key: rows}] if rows else [], "warnings": warnings}

    @staticmethod
    def grade_row(user, grade):
        value = -1 if grade.value is None else grade.value
        return {"userid": user, "grade": f"{value:.5f}", "timemodified": grade.modified}

    # ---- The web service functions ----

    def core_webservice_get_site_info(self):
        return {"username": USERNAME}

    def core_user_get_user_preferences(self, name):
        return {"preferences": [{"name": name, "value": self.filter}]}

    def core_user_set_user_preferences(self, **fields):
        assert fields["preferences[0][name]"] == "assign_filter"
        self.filter = fields["preferences[0][value]"]
        return {"saved": [], "warnings": []}

    def core_course_get_course_module(self, cmid):
        if cmid not in self.assignments:
            return error("invalidrecordunknown")
        settings = self.assignments[cmid].settings
        method = {
            "area": "submissions",
            "method": "rubric" if settings["rubric"] else None,
        }
        details = {"advancedgrading": [method]} if settings["editing"] else {}
        return {"cm": {"course": COURSE, **details}}

    def mod_assign_get_assignments(self, courseids):
        files = {"subtype": "assignfeedback", "plugin": "file"}
        found = [
            {"id": INSTANCE + module, "cmid": module, "name": html.escape(each.name)}
            | {name: each.settings[name] for name in SETTINGS}
            | {"configs": [files] * each.settings["feedback_files"]}
            for module, each in self.assignments.items()
        ]
        course = {"id": COURSE, "fullname": "Storage", "assignments": found}
        return {"courses": [course] * (courseids == COURSE)}

    def core_group_get_activity_allowed_groups(self, cmid):
        return {"canaccessallgroups": self.assignments[cmid].settings["all_groups"]}

    def mod_assign_list_participants(self, assignid, **_):
        has_teams = self.assignments[assignid - INSTANCE].settings["teamsubmission"]
        names, found = {group: name for name, group in self.groups.items()}, []
        for login in sorted(self.enrolled):
            user = {"id": self.users[login], "fullname": self.names[login]}
            if has_teams and (group := self.team(login)):
                user |= {
                    "groupid": group,
                    "groupname": html.escape(names[group], False),
                }
            found.append(user | {"email": f"{login}@example.com"})
        return found

    def mod_assign_get_submissions(self, assignmentids):
        keys = self.assignments[assignmentids - INSTANCE].submissions
        return self.rows(
            "submissions", [self.submission(assignmentids, k) for k in keys]
        )

    def mod_assign_get_user_flags(self, assignmentids):
        flags = self.assignments[assignmentids - INSTANCE].extensions.items()
        return self.rows(
            "userflags", [{"userid": u, "extensionduedate": d} for u, d in flags]
        )

    def mod_assign_get_user_mappings(self, assignmentids):
        number = partial(self.participant_number, assignmentids - INSTANCE)
        rows = [
            {"id": int(number(login)), "userid": u} for login, u in self.users.items()
        ]
        return self.rows("mappings", rows)

    def mod_assign_get_grades(self, assignmentids):
        assignment = self.assignments[assignmentids - INSTANCE]
        listed = (u for u in assignment.grades if (u, 0) in assignment.submissions)
        return self.rows(
            "grades", [self.grade_row(u, assignment.grades[u]) for u in listed]
        )

    def mod_assign_get_participant(self, assignid, userid):
        assignment = self.assignments[assignid - INSTANCE]
        if self.login_of(userid) not in self.enrolled:
            return error("usernotincourse")
        row = assignment.submissions.get((userid, 0))
        if self.filter == "notsubmitted" and row and row.status == "submitted":
            return error("userisfilteredout")
        return {
            "duedate": assignment.overrides.get(userid, assignment.settings["duedate"])
        }

    def mod_assign_get_submission_status(self, assignid, userid):
        assignment, login = self.assignments[assignid - INSTANCE], self.login_of(userid)
        attempt = {"extensionduedate": assignment.extensions.get(userid)}
        key = self.row_key(assignment, login)
        if key in assignment.submissions:
            attempt["submission" if key[0] else "teamsubmission"] = self.submission(
                assignid, key
            )
        if key[1]:
            attempt["submissiongroup"] = key[1]
        reply, grade = {"lastattempt": attempt}, assignment.grades.get(userid, Grade())
        if grade.files or grade.comment or assignment.cells[userid].value is not None:
            plugins = self.plugins(assignid, "feedback", (userid, 0), grade)
            row = {"grade": self.grade_row(userid, grade), "plugins": plugins}
            reply["feedback"] = row if userid in assignment.grades else {}
        return reply

    def gradereport_user_get_grade_items(self, courseid, userid):
        def item(module, assignment, user):
            cell = assignment.cells[user]
            found = {
                "itemmodule": "assign",
                "iteminstance": INSTANCE + module,
                "itemnumber": 0,
            }
            if assignment.settings["show_grades"]:
                found |= {"graderaw": cell.value, "gradeislocked": cell.is_locked}
                found |= {"gradeisoverridden": cell.is_overridden}
            return found

        users = [userid] if userid else [self.users[login] for login in self.enrolled]
        return {
            "usergrades": [
                {
                    "userid": user,
                    "gradeitems": [item(*a, user) for a in self.assignments.items()],
                }
                for user in users
            ]
        }

    def core_files_get_unused_draft_itemid(self):
        self.drafts[draft := next(self.ids)] = {}
        return {"itemid": draft}

    def mod_assign_submit_grading_form(self, assignmentid, userid, jsonformdata):
        assignment = self.assignments[assignmentid - INSTANCE]
        form = dict(parse_qsl(json.loads(jsonformdata), keep_blank_values=True))
        assert (form["attemptnumber"], form["applytoall"]) == ("-1", "0")
        if not 0 <= float(form.get("grade") or 0) <= assignment.settings["grade"]:
            return [{"warningcode": "couldnotsavegrade"}]
        draft = form.get(f"files_{userid}_filemanager")
        files = self.drafts[int(draft)] if draft else None
        grade = self.save_grade(assignment, userid, form.get("grade"), files)
        grade.is_notified |= form["sendstudentnotifications"] == "1"
        return []
