"""Implements `make figures-labN`: runs a lab's experiments and writes their page.

Each labN_plot.py describes its experiments with a Figures object, and runs like this:

  python3 -m labs.experiments.lab1_plot --program build/hosts/starter/lab1-figures

It writes each plot as PNG and SVG, the raw data, and an index.html that embeds the
plots. With --check, it only compares the results with their expected values.
"""

import argparse
import subprocess
import sys
from collections.abc import Callable, Collection
from dataclasses import dataclass
from pathlib import Path
from typing import Generic, TypeVar

from labs.course.file_url import page_name
from labs.experiments.page import (
    ROOT,
    template_of,
    with_section_skipped,
    without_section,
    write_page,
)
from labs.experiments.plots import Figure, save, set_up_matplotlib
from labs.experiments.program import FiguresError, run_program

Numbers = TypeVar("Numbers")


def trace_tool(program: Path) -> Path:
    """Locates trace-tool relative to `program`, which is in BUILD/hosts/SRC/.

    If the package has a prebuilt trace-tool, make copies it to BUILD/judge-compiled/.
    Otherwise make builds the tool in BUILD/judge/.
    """
    for build in (*list(program.absolute().parents)[2:3], ROOT / "build"):
        for folder in ("judge", "judge-compiled"):
            if (build / folder / "trace-tool").exists():
                return build / folder / "trace-tool"
    raise FiguresError(
        "trace-tool is not built: run this script through make figures-LAB"
    )


def write_trace_page(lab: str, program: Path, run: str, out: Path) -> Path:
    """Records a trace of the named run, and converts it to an HTML page."""
    trace, page = out / f"{run}.jsonl", out / f"{run}.html"
    events = run_program(program, [f"--run={run}"], f"test-{lab}")
    trace.write_text(events, encoding="utf-8")
    command: list[str | Path] = [trace_tool(program), "page", trace, page]
    if subprocess.run(command, check=False).returncode != 0:
        raise ValueError(f"{trace} is not a valid trace")
    return page


@dataclass(frozen=True)
class Experiment(Generic[Numbers]):
    """A section of the page: its plot, and the template values for its text."""

    name: str  # for --only, the plot's files and the placeholder in the template
    title: str
    draw: Callable[[Numbers], Figure] | None
    values: Callable[[Numbers], dict[str, object]]
    on_request: bool = False  # drawn only if ONLY= selects it

    def render(self, numbers: Numbers, out: Path) -> dict[str, object]:
        """Draws the plot, if there is one, and returns the template values."""
        values = self.values(numbers)
        if self.draw:
            values[self.name] = save(self.draw(numbers), out / self.name, self.title)
        return values


@dataclass(frozen=True)
class Figures(Generic[Numbers]):
    """The description of one lab's plotting script."""

    lab: str
    description: str  # for --help
    count_option: str  # the name of the option that sets the sample size
    count_help: str
    check_count: int
    # takes the program, the sample size and the names of the experiments to run
    measure: Callable[[Path, int | None, Collection[str]], Numbers]
    # returns the problems that --check reports
    check: Callable[[Numbers], list[str]]
    success_message: str  # printed if --check finds no problems
    experiments: tuple[Experiment[Numbers], ...]
    data_files: Callable[[Numbers], dict[str, str]]  # contents by file name
    # returns the template values for the text outside the experiments' sections
    page_values: Callable[[Numbers], dict[str, object]] = lambda _: {}
    # returns the experiments that reached a stub, which the page omits
    unwritten: Callable[[Numbers], Collection[str]] = lambda _: ()
    # returns the experiments that the student's code could not run
    failed: Callable[[Numbers], Collection[str]] = lambda _: ()
    traces: tuple[tuple[str, str], ...] = ()  # NAME for --run=NAME, and a title

    def main(self, argv: list[str] | None = None) -> int:
        """Draws the figures, or checks the results with --check. Returns the exit
        status."""
        options = self._parse(argv)
        count = options.count or (self.check_count if options.check else None)
        # A single experiment has its own folder, so the full page is not overwritten.
        out = options.out / options.only
        try:
            names = self._select(options.only)
            if options.check:
                return self._check(self.measure(options.program, count, names))
            if not options.only:
                names = [each.name for each in self.experiments if not each.on_request]
            set_up_matplotlib()
            out.mkdir(parents=True, exist_ok=True)
            for run, title in () if options.only else self.traces:
                page = write_trace_page(self.lab, options.program, run, out)
                print(f"{title}: {page_name(page)}")
            numbers = self.measure(options.program, count, names)
            print(f"Open {page_name(self.draw(numbers, names, out))} in a browser.")
            if not options.only:
                known = ", ".join(self._select(""))
                print(f"To rerun one experiment, add ONLY=name ({known}).")
        except (FiguresError, OSError) as error:
            print(f"figures: {error}.", file=sys.stderr)
            return 1
        except (ValueError, KeyError):
            print(
                "figures: cannot parse the measurements. If your code prints to "
                "stdout, remove those printf calls.",
                file=sys.stderr,
            )
            return 1
        except KeyboardInterrupt:
            return 130
        return 0

    def _select(self, only: str) -> list[str]:
        names = [experiment.name for experiment in self.experiments]
        if only and only not in names:
            raise FiguresError(
                f"{self.lab} has no experiment {only!r}; set ONLY to one of "
                f"{', '.join(names)}"
            )
        return [only] if only else names

    def draw(self, numbers: Numbers, names: Collection[str], out: Path) -> Path:
        for file, text in self.data_files(numbers).items():
            (out / file).write_text(text, encoding="utf-8")
        template, values = template_of(self.lab), self.page_values(numbers)
        for experiment in self.experiments:
            if experiment.name not in set(names) - set(self.unwritten(numbers)):
                template = without_section(template, experiment.name)
            elif experiment.name in self.failed(numbers):
                template = with_section_skipped(template, experiment.name)
            else:
                values |= experiment.render(numbers, out)
        return write_page(template, out / "index.html", values)

    def _check(self, numbers: Numbers) -> int:
        found = self.check(numbers)
        for line in found:
            print(line, file=sys.stderr)
        if not found:
            print(self.success_message)
        return 1 if found else 0

    def _parse(self, argv: list[str] | None) -> argparse.Namespace:
        parser = argparse.ArgumentParser(description=self.description)
        parser.add_argument(
            "--program", type=Path, required=True, help=f"path to {self.lab}-figures"
        )
        parser.add_argument(
            "--out",
            type=Path,
            default=Path(f"build/figures/{self.lab}"),
            help="output directory for the plots and index.html",
        )
        parser.add_argument(
            f"--{self.count_option}", dest="count", type=int, help=self.count_help
        )
        mode = parser.add_mutually_exclusive_group()
        mode.add_argument("--only", default="", help="run only this experiment")
        mode.add_argument(
            "--check",
            action="store_true",
            help="check the results against the expected values instead of drawing",
        )
        return parser.parse_args(argv)
