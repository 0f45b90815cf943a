"""Follows the links on HTML pages. Uses a browser, because scripts create some
links."""

import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from urllib.parse import unquote, urldefrag, urlsplit
from urllib.request import ProxyHandler, build_opener

from selenium import webdriver

from tests.support import minimal_environment

LINKS = """return [...document.querySelectorAll("a[href], img[src]")]
    .map((each) => each.href ?? each.src)"""
# Returns the IDs of the elements that are not inside a closed section.
ANCHORS = """return [...document.querySelectorAll("[id]")]
    .filter((each) => !each.parentElement?.closest("details:not([open])"))
    .map((each) => each.id)"""


def is_local(url: str) -> bool:
    parts = urlsplit(url)
    return parts.scheme == "file" or parts.hostname == "127.0.0.1"


def follow(browser: webdriver.Chrome, *start: str) -> set[str]:
    """Checks every local address that can be reached from `start`, and returns them.
    The links within handouts have their own tests, and are not followed."""
    anchors: dict[str, set[str]] = {}
    found, todo = set(start), list(start)
    while todo:
        url, anchor = urldefrag(todo.pop())
        if url not in anchors:
            build_opener(ProxyHandler({})).open(url).close()  # raises if it is dead
            anchors[url] = set()
            if url.endswith((".html", "/")):
                browser.get(url)
                anchors[url] = set(browser.execute_script(ANCHORS))
                links = [] if "/handouts/" in url else browser.execute_script(LINKS)
                new = set(filter(is_local, links)) - found
                found |= new
                todo += new
        assert not anchor or unquote(anchor) in anchors[url], f"{url} has no #{anchor}"
    return found


def printed_addresses(text: str, folder: Path) -> list[str]:
    """Returns the URL of each file named in a command's output or in a report. Relative
    paths are resolved against `folder`."""
    paths = re.findall(r"(?<![\w/.-])(?:build|handouts|grades)/[\w/.#-]*\w", text)
    urls = re.findall(r"file://\S+", text)
    return urls + [f"{folder.as_uri()}/{path}" for path in paths]


@contextmanager
def make_serve(folder: Path) -> Iterator[str]:
    """Runs `make serve` in a folder, and yields the link that it prints."""
    with subprocess.Popen(
        ["make", "serve", "PORT=0"],
        cwd=folder,
        env=minimal_environment(),
        stdout=subprocess.PIPE,
        text=True,
    ) as server:
        assert server.stdout is not None
        try:
            lines = (line for line in server.stdout if line.startswith("Open "))
            yield next(lines).split()[1]
        finally:
            server.terminate()
            server.communicate()
