"""Obtains the instructor's token for a site, and stores it in their home folder.

In each function, `command` is the command line that logs in.
"""

import base64
import hashlib
import re
from getpass import getpass
from pathlib import Path
from urllib.parse import quote

from grader.common import privacy
from grader.common.errors import GraderError
from grader.common.paths import enclosing_course
from grader.platforms.moodle.sync.site import Site, parsing
from grader.results.result import write_shared

_SERVICE = "moodle_mobile_app"
_PASSPORT = "1"  # Moodle hashes this value with its address, to identify its links


def path_of(root: str) -> Path:
    """Ignores XDG_CONFIG_HOME, because cron would not set it."""
    path = Path.home() / ".config/dynamo-labs/tokens" / quote(root, safe="")
    if folder := enclosing_course(path):
        raise GraderError(
            f"the token would be stored inside the course folder {folder}; move the "
            "course to a folder of its own"
        )
    return path


def open_site(root: str, command: str) -> Site:
    path = path_of(root)
    if not path.is_file():
        raise GraderError(f"you are not logged in to {root}; run: {command}")
    privacy.close(path)
    return Site(root, path.read_text("ascii", "replace").strip(), command)


def _from_link(root: str, text: str, command: str) -> str:
    """Returns the token in a single sign-on link, or a token that was pasted as is."""
    if re.fullmatch(r"[0-9a-f]{32}", text):
        return text
    try:
        site, token, *_ = (
            base64.b64decode(text.split("token=")[1]).decode().split(":::")
        )
    except (IndexError, ValueError):
        site = token = ""
    if site != hashlib.md5((root + _PASSPORT).encode()).hexdigest():
        raise GraderError(
            f"that is not a link from {root}; copy the address of the link that "
            f"launches the app, and run: {command}"
        )
    return token


@parsing()
def _prompt(root: str, command: str) -> str:
    if name := input(f"Username on {root} (leave empty for single sign-on): ").strip():
        fields = {"username": name, "password": getpass(), "service": _SERVICE}
        return str(Site(root).post("login/token.php", None, dict, **fields)["token"])
    print(
        "Open this page in a private browser window, and log in from there, even if it "
        "shows an error. Then copy the address of the link that launches the app.\n"
        f"  {root}/admin/tool/mobile/launch.php?"
        f"service={_SERVICE}&passport={_PASSPORT}&confirmed=1"
    )
    return _from_link(
        root, getpass("Link, or a token from your administrator: ").strip(), command
    )


def log_in(root: str, command: str) -> None:
    """Prompts for credentials. Replaces the stored token only if the new one works."""
    path = path_of(root)
    try:
        token = _prompt(root, command)
    except EOFError:
        raise GraderError(f"run {command} in a terminal") from None
    Site(root, token, command).check()
    write_shared(path, token.encode(), mode=0o600)
    print(f"Stored your token for {root} in {path}.")
