"""The HTTP server. Every path starts with a secret, which relative links preserve.

GET  /SECRET/              the debugger
POST /SECRET/NAME          a request to the debugger, in JSON
GET  /SECRET/pages/        the list of generated pages
GET  /SECRET/pages/PATH    one of these pages
"""

import json
import secrets
from contextlib import suppress
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import unquote

from labs.course.errors import UserError
from labs.framework.step import pages
from labs.framework.step.debugger import Debugger
from labs.framework.step.socket_owner import may_be_another_user

MAX_REQUEST_BYTES = 4 << 20
CROSS_ORIGIN = (
    "Requests from other sites are refused. If this is your editor's preview, "
    "open the link in a browser instead."
)
HEADERS = {
    "Cache-Control": "no-store",
    "Referrer-Policy": "same-origin",
    "X-Content-Type-Options": "nosniff",
}


class Server(ThreadingHTTPServer):
    def __init__(self, port: int, root: Path, debugger: Debugger | None) -> None:
        super().__init__(("127.0.0.1", port), Handler)
        self.root = root
        self.debugger = debugger
        self.secret = secrets.token_hex(16)
        self.is_secret_exposed = False  # to the other users of this machine

    @property
    def link(self) -> str:
        page = "" if self.debugger else "pages/"
        return f"http://127.0.0.1:{self.server_port}/{self.secret}/{page}"


class Handler(BaseHTTPRequestHandler):
    server: Server
    timeout = 30
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        name = self._authorized_path()
        if name is None:
            return
        root, html = self.server.root, pages.CONTENT_TYPES[".html"]
        folder, _, file = name.partition("/")
        if name == "" and self.server.debugger:
            self._reply(HTTPStatus.OK, pages.render("step.html"), html)
        elif name == "pages/":
            self._reply(HTTPStatus.OK, pages.index(root), html)
        elif folder == "pages" and (path := pages.find(root, file)):
            self._reply(HTTPStatus.OK, path.read_bytes(), pages.content_type(path))
        else:
            self._reply(HTTPStatus.NOT_FOUND, "There is no such page.")

    def do_POST(self) -> None:
        name = self._authorized_path()
        if name is None:
            return
        try:
            request = self._read_json()
            if self.server.debugger is None:
                raise UserError("This server only shows pages. Run make step instead.")
            reply = self.server.debugger.handle(name, request)
        except UserError as error:
            self._reply(HTTPStatus.BAD_REQUEST, str(error))
        else:
            self._reply(HTTPStatus.OK, json.dumps(reply), "application/json")

    def handle(self) -> None:
        with suppress(ConnectionError):  # the user closed the tab
            super().handle()

    def log_message(self, format: str, *args: object) -> None:
        """Logs nothing, so that the link stays visible in the terminal."""

    def _authorized_path(self) -> str | None:
        """Returns the path after the secret, or refuses the request."""
        prefix = f"/{self.server.secret}/"
        path = self.path.partition("?")[0]
        if not secrets.compare_digest(path[: len(prefix)].encode(), prefix.encode()):
            self._reply(HTTPStatus.FORBIDDEN, "Open the full link that make printed.")
        elif self.server.is_secret_exposed and may_be_another_user(self.connection):
            self._reply(HTTPStatus.FORBIDDEN, "This page belongs to another user.")
        elif self._is_cross_origin():
            self._reply(HTTPStatus.FORBIDDEN, CROSS_ORIGIN)
        else:
            return unquote(path.removeprefix(prefix))
        return None

    def _is_cross_origin(self) -> bool:
        """Prefers the browser's Sec-Fetch-Site header to comparing Origin with Host,
        because port forwarding and proxies can change the host. Top-level navigation is
        always allowed, so that the link works from a web-based terminal."""
        site, origin = self.headers["Sec-Fetch-Site"], self.headers["Origin"]
        if self.command == "GET" and self.headers["Sec-Fetch-Dest"] == "document":
            return False
        if site:
            return site not in ("same-origin", "none")
        return bool(origin and origin.partition("://")[2] != self.headers["Host"])

    def _read_json(self) -> dict[str, object]:
        with suppress(ValueError, RecursionError):
            size = int(self.headers.get("Content-Length", ""))
            if not 0 <= size <= MAX_REQUEST_BYTES:
                raise UserError("The request is too large. Use fewer steps.")
            request = json.loads(self.rfile.read(size))
            if isinstance(request, dict):
                return request
        raise UserError("The request must be a JSON object.")

    def _reply(
        self,
        status: HTTPStatus,
        body: str | bytes,
        content_type: str = "text/plain; charset=utf-8",
    ) -> None:
        data = body.encode(errors="replace") if isinstance(body, str) else body
        self.send_response(status)
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(data)))
        for name, value in HEADERS.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)
