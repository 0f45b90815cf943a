"""Measures the debugger's latency from key press to page layout, with five nodes."""

import statistics
import sys

from selenium.webdriver import Keys

from tests.kit.browser import headless_chromium
from tests.kit.step.driver import Page, serving
from tests.support import ROOT

EVENTS = 1000

# Runs ACTION in the page, so that the time excludes the round trips of the driver.
TIMED = """
const [done] = arguments, start = performance.now();
const press = (key) =>
  document.activeElement.dispatchEvent(
    new KeyboardEvent('keydown', { key, bubbles: true }));
const drag = (value) => Object.assign(document.getElementById('timeline'), { value })
  .dispatchEvent(new Event('change'));
new MutationObserver((_, observer) => {
  if (document.body.ariaBusy === 'true') return;
  observer.disconnect();
  document.body.getBoundingClientRect();
  done(performance.now() - start);
}).observe(document.body, { attributes: true });
ACTION
"""


def timed(page: Page, action: str) -> float:
    elapsed_ms = page.browser.execute_async_script(TIMED.replace("ACTION", action))
    assert page.text("#notice") == "", page.text("#notice")
    return float(elapsed_ms)


def deliver_until(page: Page, events: int) -> list[float]:
    """Delivers messages one at a time until the run has at least `events` events.
    Returns the latency of each step."""
    times = []
    while True:
        if not page.texts(".message"):
            page.command(f"put k{page.step % 10} v{page.step} at {page.step % 5 + 1}")
        times.append(timed(page, "press(' ')"))
        if int(page.text(".gutter").rpartition("#")[2]) >= events:
            return times


def report(name: str, times: list[float]) -> None:
    median = statistics.median(times)
    print(
        f"{name}: median {median:.0f} ms ({min(times):.0f} to {max(times):.0f}) "
        f"of {len(times)}"
    )


def main() -> int:
    server = serving(ROOT, "step", "PROGRAM=dvv", "NODES=5")
    with server as link, headless_chromium() as browser:
        page = Page(browser, link)
        deliver_until(page, EVENTS // 2)
        middle = page.step
        deliver_until(page, EVENTS)
        steps = deliver_until(page, EVENTS + 100)
        branches = []
        for number in "12345":
            branches.append(timed(page, f"drag({middle}); press('w')"))
            page.press("b" + number + Keys.END)
    report(f"One step after {EVENTS} events", steps)
    report(f"Branching at event {EVENTS // 2}", branches)
    return 0


if __name__ == "__main__":
    sys.exit(main())
