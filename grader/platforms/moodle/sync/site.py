"""Sends requests to a Moodle site's web services.

The token travels only in the body of a POST request, so it appears in no URL, log or
error message. Redirects are never followed.
"""

import re
from email.utils import parsedate_to_datetime
from typing import Any, NoReturn

import requests

from grader.common.errors import GraderError
from grader.common.paths import COMMAND
from grader.common.text import one_line

TIMEOUT_S = 120
LOGIN_COMMAND = " ".join([*COMMAND, "sync", "--login"])
_PAGE = "/mod/assign/view.php"
_ADDRESS = re.compile(
    r"(?P<scheme>(?i:https?))://(?P<host>[\w.:-]+|\[[\w:]+\](:\d+)?)"
    rf"(?P<folder>/[^?#]*|){_PAGE}\?(.*&)?id=(?P<id>\d+)([&#].*)?"
)
_LOOPBACK = re.compile(r"(localhost|127(\.\d+){3}|\[::1\])(:\d+)?")
_TOKEN_ERRORS = "invalidtoken", "accessexception"


class SiteError(GraderError):
    """Raised if a request fails. `code` is Moodle's error code, if it sent one."""

    def __init__(self, message: str, code: str = "") -> None:
        super().__init__(message)
        self.code = code


class _Reply(dict[str, Any]):
    def __missing__(self, key: str) -> NoReturn:
        raise SiteError(f"a reply lacks the field {key!r}; sync requires Moodle 5")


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
    def __init__(self, root: str, token: str = "") -> None:
        self.root, self._token = root, token
        self.session = requests.Session()
        # A proxy from the environment could read requests that are sent without TLS.
        self.session.trust_env = root.startswith("https:")
        self.time = 0.0  # the site's clock, as of its latest response

    def _send(self, url: str, files: Any = None, **fields: Any) -> requests.Response:
        try:
            response = self.session.post(
                url, fields, files=files, timeout=TIMEOUT_S, allow_redirects=False
            )
        except requests.RequestException as error:
            raise SiteError(
                f"cannot reach {self.root} ({one_line(str(error), 300)}); check the "
                "connection, and run sync again"
            ) from None
        if response.status_code != 200:
            raise SiteError(
                f"{self.root} replied with HTTP status {response.status_code}; check "
                "that this is the site's current address, and run sync again later"
            )
        self.time = parsedate_to_datetime(response.headers["Date"]).timestamp()
        return response

    def _decode(self, response: requests.Response) -> Any:
        """Returns a JSON reply. Moodle reports errors with the status 200."""
        try:
            reply = response.json(object_hook=_Reply)
        except ValueError:
            raise SiteError(
                f"{self.root} sent a web page instead of data; if it is not down for "
                "maintenance, ask its administrator to enable mobile web services, "
                "and to exempt them from single sign-on"
            ) from None
        if not (isinstance(reply, dict) and "errorcode" in reply):
            return reply
        code, text = reply["errorcode"], str(reply.get("message") or reply.get("error"))
        text = one_line(text.replace(self._token, "TOKEN") if self._token else text)
        if code in _TOKEN_ERRORS:
            text = f"rejected your token ({text}); to renew it, run: {LOGIN_COMMAND}"
            raise SiteError(f"{self.root} {text}", code)
        raise SiteError(f"{self.root} reported an error: {text}", code)

    def post(self, path: str, files: Any = None, **fields: Any) -> Any:
        return self._decode(self._send(f"{self.root}/{path}", files, **fields))

    def call(self, function: str, **arguments: int | str | list[int]) -> Any:
        fields: dict[str, Any] = {"wsfunction": function, "moodlewsrestformat": "json"}
        for name, value in arguments.items():
            if isinstance(value, list):
                fields |= {f"{name}[{i}]": each for i, each in enumerate(value)}
            else:
                fields[name] = value
        return self.post("webservice/rest/server.php", wstoken=self._token, **fields)

    def check(self) -> None:
        """Raises SiteError unless the site is up and accepts the token."""
        self.call("core_webservice_get_site_info")

    def download(self, url: str, size: int) -> bytes:
        if not url.startswith(f"{self.root}/webservice/pluginfile.php"):
            raise SiteError(f"{self.root} listed a file on another site")
        response = self._send(url, token=self._token)
        if "Content-Disposition" not in response.headers:
            self._decode(response)  # raises the error that was sent instead of a file
        elif len(response.content) == size:
            return bytes(response.content)
        raise SiteError(f"{self.root} sent a different file than it had listed")

    def upload(self, files: dict[str, bytes]) -> int:
        """Stores files, keyed by their paths, in a new draft area. Returns its ID."""
        draft = int(self.call("core_files_get_unused_draft_itemid")["itemid"])
        for path, data in files.items():
            folder, _, name = path.rpartition("/")
            fields = {"token": self._token, "itemid": draft, "filepath": f"{folder}/"}
            reply = self.post("webservice/upload.php", {"file": (name, data)}, **fields)
            if [each.get("itemid") for each in reply] != [draft]:
                raise SiteError(f"{self.root} did not accept the file {name!r}")
        return draft
