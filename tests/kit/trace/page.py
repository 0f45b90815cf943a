"""Drives a trace page in a browser."""

from pathlib import Path

import pytest
from selenium.webdriver import Chrome
from selenium.webdriver.common.by import By

from tests.kit.browser import set_viewport


class Page:
    """The full trace view of a page, with helpers for inspecting and using it."""

    def __init__(
        self,
        browser: Chrome,
        path: Path,
        height: int = 1000,
        width: int = 1500,
        folded: bool = False,
    ) -> None:
        self.browser = browser
        set_viewport(browser, width, height)
        browser.get_log("browser")  # discard messages from earlier pages
        browser.get(path.as_uri())
        assert self.run("return innerHeight") == height
        if self.count(".on-story"):
            browser.find_element(By.ID, "switch").click()
        if not folded:
            self.press("u")

    def run(self, script: str, *arguments: object) -> object:
        """Runs JavaScript in the page and returns its result."""
        return self.browser.execute_script(script, *arguments)

    def count(self, selector: str) -> int:
        """Returns the number of elements that match `selector`."""
        return len(self.browser.find_elements(By.CSS_SELECTOR, selector))

    def values(self, selector: str, name: str) -> list[str]:
        """Returns the attribute `name` of every element that matches `selector`."""
        found = self.run(
            "return [...document.querySelectorAll(arguments[0])]"
            ".map((e) => e.getAttribute(arguments[1]))",
            selector,
            name,
        )
        assert isinstance(found, list)
        return found

    def text(self, selector: str) -> str:
        """Returns the text of the first element that matches `selector`."""
        return str(
            self.run(
                "return document.querySelector(arguments[0]).textContent", selector
            )
        )

    def view(self, which: str) -> None:
        """Shows either the failing operations ("only") or all events ("all")."""
        self.browser.find_element(By.CSS_SELECTOR, f"label:has(#{which})").click()

    def is_in_view(self, selector: str) -> bool:
        """Returns whether an element is fully visible below the column headers."""
        return bool(
            self.run(
                "const r = document.querySelector(arguments[0])"
                ".getBoundingClientRect(), box = document.getElementById('scroller')"
                ".getBoundingClientRect();"
                "return r.top >= box.top + 27 && r.bottom <= box.bottom + 1",
                selector,
            )
        )

    def press(self, keys: str) -> None:
        """Sends key presses to the diagram."""
        self.browser.find_element(By.ID, "scroller").send_keys(keys)

    def tick(self, group: str, name: str) -> None:
        """Toggles a filter checkbox."""
        for label in self.browser.find_elements(By.CSS_SELECTOR, f"#{group} label"):
            if label.text.strip() == name:
                label.find_element(By.TAG_NAME, "input").click()
                return
        pytest.fail(f"no checkbox {name}")

    def rows(self) -> list[int]:
        """Returns the event indexes of the rendered rows."""
        return [int(value) for value in self.values("[data-row]", "data-row")]

    def undimmed_rows(self) -> set[int]:
        """Returns the event indexes of the rows that are not dimmed."""
        found = self.values("[data-row]:not(.dim)", "data-row")
        return {int(value) for value in found}

    def console_is_clean(self) -> bool:
        """Asserts that the browser console is empty."""
        log = self.browser.get_log("browser")
        assert log == [], log
        return True
