"""Sends requests to a Moodle site's web services.

The token travels only in the body of a POST request, so it appears in no URL, log or
error message. Only a download follows a redirect, and then without the token.
"""

import json
import re
from collections.abc import Iterator
from contextlib import contextmanager
from email.utils import parsedate_to_datetime
from typing import Any

import requests

from grader.common.errors import GraderError
from grader.common.text import one_line

TIMEOUT_S = 120
_PAGE = "/mod/assign/view.php"
_ADDRESS = re.compile(
    r"(?P<scheme>(?i:https?))://(?P<host>[\w.:-]+|\[[\w:]+\](:\d+)?)"
    rf"(?P<folder>/[^?#]*|){_PAGE}\?(.*&)?id=(?P<id>\d+)([&#].*)?"
)
_LOOPBACK = re.compile(r"(localhost|127(\.\d+){3}|\[::1\])(:\d+)?")
_TOKEN_ERRORS = "invalidtoken", "accessexception"
_UNKNOWN_AUTHORITY = 2, 18, 19, 20, 21  # OpenSSL's verification errors


class SiteError(GraderError):
    """Raised if a request fails. `code` is Moodle's error code, if it sent one."""

    def __init__(self, message: str, code: str = "") -> None:
        super().__init__(message)
        self.code = code


@contextmanager
def parsing() -> Iterator[None]:
    """Converts errors from a malformed reply to SiteError. Also works as a
    decorator."""
    try:
        yield
    except (AttributeError, LookupError, TypeError, ValueError) as error:
        raise SiteError(
            f"a reply from the site has a missing or invalid field ({error}); sync "
            "requires Moodle 5, so ask the administrator about its version and plugins"
        ) from None


def _connection_problem(error: BaseException) -> str:
    is_tls = isinstance(error, requests.exceptions.SSLError)
    while cause := error.__cause__ or error.__context__:
        error = cause
    if getattr(error, "verify_code", None) in _UNKNOWN_AUTHORITY:
        return (
            "its certificate is from an unknown authority; get the authority's "
            "certificate, and set REQUESTS_CA_BUNDLE=FILE, also in the crontab"
        )
    text = one_line(str(getattr(error, "verify_message", error)))
    if is_tls:
        return f"its TLS setup is invalid ({text}); tell the administrator"
    return f"{text}; check the connection, and run sync again"


def parse_address(address: str) -> tuple[str, int]:
    """Returns the site's root URL and the assignment's course module ID."""
    found = _ADDRESS.fullmatch(address)
    if found is None:
        raise GraderError(
            f"{address!r} is not the address of a Moodle assignment; open the "
            f"assignment, and copy an address like https://SITE{_PAGE}?id=123 into "
            "course.toml"
        )
    scheme, host = found["scheme"].lower(), found["host"].lower()
    if scheme != "https" and not _LOOPBACK.fullmatch(host):
        raise GraderError(
            f"{address!r} would expose your token; use its https address in course.toml"
        )
    return f"{scheme}://{host}{found['folder']}", int(found["id"])


class Site:
    def __init__(self, root: str, token: str = "", login_command: str = "") -> None:
        self.root, self._token, self.login_command = root, token, login_command
        self.session = requests.Session()
        # A proxy from the environment could read requests that are sent without TLS.
        self.session.trust_env = root.startswith("https:")
        self.time = 0.0  # the site's clock, as of its latest response

    def _request(self, method: str, url: str, **body: Any) -> requests.Response:
        try:
            return self.session.request(
                method, url, timeout=TIMEOUT_S, allow_redirects=False, **body
            )
        except OSError as error:
            problem = _connection_problem(error)
            raise SiteError(f"cannot reach {self.root}: {problem}") from None

    def _send(self, url: str, files: Any = None, **fields: Any) -> requests.Response:
        return self._request("POST", url, data=fields, files=files)

    def _quote(self, text: str) -> str:
        return one_line(text.replace(self._token, "TOKEN") if self._token else text)

    def _decode(self, response: requests.Response, kind: type = dict) -> Any:
        """Returns a JSON reply. Moodle reports errors with the status 200."""
        if response.status_code != 200:
            raise SiteError(
                f"{self.root} replied with HTTP status {response.status_code}; check "
                "that this is the site's current address, and run sync again later"
            )
        try:
            reply = json.loads(response.content)
        except ValueError:
            reply = None
        if isinstance(reply, dict) and (code := reply.get("errorcode")):
            text = self._quote(str(reply.get("message") or reply.get("error")))
            if code in _TOKEN_ERRORS and self._token:
                text = f"rejected your token ({text}); to renew it, run: "
                raise SiteError(f"{self.root} {text}{self.login_command}", code)
            raise SiteError(f"{self.root} reported an error: {text}", code)
        if not isinstance(reply, kind):
            raise SiteError(
                f'{self.root} sent "{self._quote(response.text)}" instead of the '
                "requested data; unless it is down for maintenance, show this to its "
                "administrator"
            )
        try:
            self.time = parsedate_to_datetime(response.headers["Date"]).timestamp()
        except (KeyError, ValueError):
            raise SiteError(
                f"{self.root} sent no valid Date header, which sync compares with the "
                "deadlines; ask its administrator to let that header pass their proxy"
            ) from None
        return reply

    def post(
        self, path: str, files: Any = None, kind: type = dict, **fields: Any
    ) -> Any:
        return self._decode(self._send(f"{self.root}/{path}", files, **fields), kind)

    def call(self, function: str, kind: type = dict, /, **arguments: object) -> Any:
        """`kind` is the type of a valid reply."""
        fields: dict[str, Any] = {"wsfunction": function, "moodlewsrestformat": "json"}
        for name, value in arguments.items():
            if isinstance(value, list):
                fields |= {f"{name}[{i}]": each for i, each in enumerate(value)}
            else:
                fields[name] = value
        path = "webservice/rest/server.php"
        return self.post(path, kind=kind, wstoken=self._token, **fields)

    def check(self) -> None:
        """Raises SiteError unless the site is up and accepts the token."""
        self.call("core_webservice_get_site_info")

    def download(self, url: str, size: int) -> bytes:
        if not url.startswith(f"{self.root}/webservice/pluginfile.php"):
            raise SiteError(f"{self.root} listed a file on another site")
        response = self._send(url, token=self._token)
        is_file = "Content-Disposition" in response.headers
        # A site with object storage redirects to a presigned address.
        if response.is_redirect and response.headers["Location"].startswith("https:"):
            response, is_file = self._request("GET", response.headers["Location"]), True
        if response.status_code != 200 or not is_file:
            self._decode(response)  # raises the error that was sent instead of a file
        elif len(response.content) == size:
            return bytes(response.content)
        raise SiteError(f"{self.root} sent a different file than it had listed")

    @parsing()
    def upload(self, files: dict[str, bytes]) -> int:
        """Stores files, keyed by their paths, in a new draft area. Returns its ID."""
        draft = int(self.call("core_files_get_unused_draft_itemid")["itemid"])
        for path, data in files.items():
            folder, _, name = path.rpartition("/")
            fields = {"token": self._token, "itemid": draft, "filepath": f"{folder}/"}
            reply = self.post(
                "webservice/upload.php", {"file": (name, data)}, list, **fields
            )
            if [each.get("itemid") for each in reply] != [draft]:
                raise SiteError(f"{self.root} did not accept the file {name!r}")
        return draft
