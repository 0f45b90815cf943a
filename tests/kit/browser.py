"""Headless Chromium for tests that inspect HTML pages."""

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from selenium import webdriver
from selenium.webdriver.chrome.options import Options
from selenium.webdriver.chrome.service import Service

DRIVER = Path("/usr/bin/chromedriver")
# Use the binary rather than the wrapper script in /usr/bin. The driver would kill only
# the script and leave the browser running.
BROWSER = Path("/usr/lib/chromium/chromium-headless-shell")


@contextmanager
def headless_chromium() -> Iterator[webdriver.Chrome]:
    """Yields a browser that records its console messages, and quits it on exit."""
    if not (DRIVER.exists() and BROWSER.exists()):
        pytest.skip("needs Chromium and its driver, which `make ready` installs")
    options = Options()
    options.binary_location = str(BROWSER)
    options.add_argument("--window-size=1500,1000")
    options.add_argument("--disable-gpu")
    options.add_argument("--disable-dev-shm-usage")
    if os.geteuid() == 0:
        options.add_argument("--no-sandbox")  # Chromium's sandbox does not work as root
    options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    with webdriver.Chrome(service=Service(str(DRIVER)), options=options) as browser:
        browser.set_script_timeout(300)
        yield browser


def set_viewport(browser: webdriver.Chrome, width: int, height: int) -> None:
    """Overrides the viewport size. Resizing the window instead might take effect only
    after the next page has loaded."""
    browser.execute_cdp_cmd(
        "Emulation.setDeviceMetricsOverride",
        {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False},
    )


def clipped(browser: webdriver.Chrome, selector: str) -> list[str]:
    """Returns the text of the matching elements whose content overflows them, or that
    extend beyond the right edge of the window."""
    script = """
        return [...document.querySelectorAll(arguments[0])]
          .filter((e) => e.scrollHeight > e.clientHeight + 1
            || e.scrollWidth > e.clientWidth + 1
            || e.getBoundingClientRect().right > innerWidth + 1)
          .map((e) => e.textContent)"""
    return list(browser.execute_script(script, selector))
