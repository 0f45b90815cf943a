"""Starts `make step`, and drives the debugger page in a browser."""

import os
import signal
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

from selenium.webdriver import ActionChains, Chrome
from selenium.webdriver.common.by import By
from selenium.webdriver.support.wait import WebDriverWait

from tests.kit.browser import set_viewport
from tests.support import minimal_environment

Unpack = Callable[[str], Path]


@contextmanager
def serving(home: Path, *arguments: str) -> Iterator[str]:
    """Runs make in `home`, yields the link that it prints, and then presses Ctrl-C."""
    with subprocess.Popen(
        ["make", *arguments, "PORT=0"],
        cwd=home,
        env=minimal_environment(),
        stdout=subprocess.PIPE,
        text=True,
        start_new_session=True,
    ) as process:
        assert process.stdout
        links = (line.split()[1] for line in process.stdout if line.startswith("Open "))
        try:
            link = next(links, None)
            assert link, "make printed no link"
            yield link
        finally:
            os.killpg(process.pid, signal.SIGINT)
            process.wait(timeout=60)


class Page:
    """The debugger in a browser. Each action waits until the page shows its result."""

    def __init__(self, browser: Chrome, link: str) -> None:
        self.browser = browser
        set_viewport(browser, 1280, 720)
        browser.get(link)
        self.wait()

    def wait(self) -> None:
        WebDriverWait(self.browser, 300, poll_frequency=0.02).until(
            lambda browser: browser.find_elements(By.CSS_SELECTOR, "[aria-busy=false]")
        )

    def press(self, keys: str) -> None:
        for key in keys:
            self.type(key)

    def type(self, text: str) -> None:
        ActionChains(self.browser).send_keys(text).perform()
        self.wait()

    def command(self, line: str) -> None:
        self.press(":")
        self.type(f"{line}\n")
        assert self.text("dialog[open] .error") == ""

    def click(self, within: str, text: str) -> None:
        """Clicks the first button containing `text` inside the element `within`."""
        buttons = self.browser.find_elements(By.CSS_SELECTOR, f"{within} button")
        found = next((button for button in buttons if text in button.text), None)
        assert found, f"no button '{text}' in: {self.text(within)}"
        found.click()
        self.wait()

    def double_click(self, selector: str) -> None:
        """Clicks twice on one spot, and lets the page react to the first click."""
        script = """
            const box = document.querySelector(arguments[0]).getBoundingClientRect();
            return { x: box.x + box.width / 2, y: box.y + box.height / 2 };
        """
        spot = self.browser.execute_script(script, selector) | {"button": "left"}
        for count in (1, 2):
            for kind in ("mousePressed", "mouseReleased"):
                event = spot | {"type": kind, "clickCount": count}
                self.browser.execute_cdp_cmd("Input.dispatchMouseEvent", event)
            self.wait()

    def reload(self) -> None:
        self.browser.refresh()
        self.wait()

    def texts(self, selector: str) -> list[str]:
        script = "return [...document.querySelectorAll(arguments[0])]"
        script += ".map((e) => e.textContent)"
        return list(self.browser.execute_script(script, selector))

    def text(self, selector: str) -> str:
        return "\n".join(self.texts(selector))

    def rows_in_view(self, width: int, height: int) -> int:
        """Counts the events that are fully visible in a window of this size."""
        set_viewport(self.browser, width, height)
        self.press("uu")  # redraws the diagram
        script = """
            const box = (element) => element.getBoundingClientRect();
            const top = box(document.querySelector("#heads")).bottom;
            const bottom = box(document.querySelector("main")).bottom;
            return [...document.querySelectorAll(".row")]
              .filter((row) => box(row).top >= top && box(row).bottom <= bottom).length;
        """
        return int(self.browser.execute_script(script))

    @property
    def step(self) -> int:
        return int(self.text("#position").split()[1])
