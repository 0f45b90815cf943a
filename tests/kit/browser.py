"""Headless Chromium for tests that inspect HTML pages."""

from __future__ import annotations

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
        pytest.fail("apt-get install chromium-headless-shell chromium-driver")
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
