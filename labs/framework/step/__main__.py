"""Serves the debugger and the generated pages. Run it with make step or make serve."""

import argparse
import os
import shlex
import signal
import sys
import threading
import webbrowser
from collections.abc import Callable
from contextlib import ExitStack, closing, suppress
from functools import partial
from pathlib import Path
from urllib.parse import quote

from labs.course.errors import UserError
from labs.framework.step import scenario
from labs.framework.step.debugger import Debugger
from labs.framework.step.server import Server
from labs.framework.step.simulator import Simulator

DEFAULT_PORT = 8700
NO_STEPS = (
    "has no steps to open, because the test calls your code directly, "
    "uses real processes, or hung."
)
CreateDebugger = Callable[[argparse.Namespace], Debugger]


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add_words = partial(add, type=shlex.split, default=[])
    add("--port", help=f"default: {DEFAULT_PORT}, or any free port if that is in use")
    add("--simulator", type=shlex.split, help="its command; omit to serve only pages")
    add_words("--settings", help="flags for the first cluster")
    add("--cluster", default="cluster", help="the cluster line of a new run")
    add("--build", type=shlex.split, help="the command that rebuilds the hosts")
    add("--trace-tool", type=Path)
    add("--source", type=Path, help="the folder of the student's files")
    add_words("--tested-labs", help="the labs whose tests run saved scenarios")
    add_words("--test-variables", help="the make variables of those tests")
    add_words("--replay-variables", help="the make variables that replay a run")
    add("--failures", type=Path, help="the folder in which tests record failures")
    add("--test", help="open the last failure of this test")
    add("--scenario", type=Path, help="open this file")
    add("--puzzle", type=Path, help="its definition, for ../puzzles/debugger.py")
    return parser.parse_args()


def failure_of(test: str, folder: Path) -> Path:
    recorded = {path.stem: path for path in sorted(folder.glob("*.scenario"))}
    if test in recorded:
        return recorded[test]
    if any(path.stem == test for path in folder.glob("*")):
        raise UserError(f"{test} {NO_STEPS} Use the Debug command in its report.")
    raise UserError(
        f"There is no recorded failure of {test}. Run the test first, with T={test}."
        + "".join(f"\n  Available: make step T={name}" for name in recorded)
    )


def trace_without_steps(options: argparse.Namespace) -> Path | None:
    """Returns the trace page of a failure for which no scenario was recorded."""
    if not options.test or options.scenario or options.puzzle:
        return None
    page: Path = options.failures / f"{options.test}.html"
    has_steps = os.path.exists(page.with_suffix(".scenario"))
    return page if os.path.exists(page) and not has_steps else None


def choose_start(options: argparse.Namespace) -> tuple[str, scenario.Scenario]:
    """Returns the page's title and its first steps."""
    if options.test and options.scenario:
        raise UserError("Use either T= or SCENARIO=, not both.")
    if options.test:
        return options.test, scenario.read(failure_of(options.test, options.failures))
    if options.scenario:
        return options.scenario.name, scenario.read(options.scenario)
    return "Be the network", scenario.parse(f"{options.cluster}\nhold")


def create_debugger(options: argparse.Namespace) -> Debugger:
    title, start = choose_start(options)
    # Move make's settings into the cluster line, which the page can edit and save.
    setup = start.steps[0].lines
    with closing(Simulator(options.simulator + options.settings)) as simulator:
        run, _ = simulator.run([setup])
        setup[0] = run.state["cluster"] or setup[0]
    return Debugger(
        title=title,
        start=start,
        simulator=Simulator(options.simulator),
        trace_tool=options.trace_tool,
        save_folder=options.source / "scenarios",
        build_command=options.build,
        tested_labs=options.tested_labs,
        test_variables=options.test_variables,
        replay_variables=options.replay_variables,
    )


def listen(port: str | None, debugger: Debugger | None) -> Server:
    if port is None:
        with suppress(OSError):
            return Server(DEFAULT_PORT, Path.cwd(), debugger)
    try:
        return Server(int(port or 0), Path.cwd(), debugger)
    except (ValueError, OverflowError) as error:
        raise UserError(f"PORT must be a number up to 65535, not '{port}'.") from error
    except OSError as error:
        raise UserError(
            f"Cannot listen on port {port}: {error.strerror}. Choose another PORT."
        ) from error


def open_browser(server: Server, link: str) -> None:
    """Without a desktop, Python would start a text browser in the terminal."""
    has_browser = any(map(os.getenv, ("BROWSER", "DISPLAY", "WAYLAND_DISPLAY")))
    if has_browser and sys.stdout.isatty():
        server.is_secret_exposed = True  # ps shows the browser's command line
        threading.Thread(target=webbrowser.open, args=[link], daemon=True).start()


def serve(options: argparse.Namespace, create: CreateDebugger) -> None:
    trace = trace_without_steps(options)
    debugger = create(options) if options.simulator and not trace else None
    with ExitStack() as stack:
        if debugger:
            stack.callback(debugger.simulator.close)
        server = stack.enter_context(listen(options.port, debugger))
        link = server.link
        if trace:
            print(f"{options.test} {NO_STEPS} The link shows its trace instead.")
            link += quote(os.path.relpath(trace))
        print(f"Open {link}")
        print(
            f"From a container or over SSH, forward port {server.server_port} first. "
            "Press Ctrl-C to stop.",
            flush=True,
        )
        open_browser(server, link)
        server.serve_forever()


def main(create: CreateDebugger = create_debugger) -> int:
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.default_int_handler)
    try:
        serve(parse_arguments(), create)
    except KeyboardInterrupt:
        print()
    except UserError as error:
        print(error, file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
