"""Code shared by the labs' plotting scripts: the plot style, running the measurement
program, writing the page, and the command line."""

from __future__ import annotations

import argparse
import html
import os
import re
import subprocess
import sys
from collections.abc import Callable, Collection
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path
from string import Template
from typing import Any, Generic, TypeVar

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
Numbers = TypeVar("Numbers")


class FiguresError(Exception):
    """An error whose message is shown to the user."""


class ReportedFailure(SystemExit):
    """The measurement program exited with status 1 and has already reported why, for
    example that a function is not implemented."""


def set_up_matplotlib() -> None:
    try:
        import matplotlib
    except ImportError as error:
        raise FiguresError(
            "matplotlib is missing: install the package python3-matplotlib and use "
            "/usr/bin/python3"
        ) from error
    matplotlib.use("Agg")
    matplotlib.rcParams.update(
        {
            "font.size": 10,
            "axes.spines.top": False,
            "axes.spines.right": False,
            "axes.grid": True,
            "axes.axisbelow": True,
            "grid.color": "#dddddd",
            "legend.frameon": False,
            "svg.fonttype": "none",
            "font.family": "DejaVu Sans",
            "svg.hashsalt": "dynamo-labs",
        }
    )


def save(figure: Any, stem: Path) -> None:
    """Saves the figure as stem.png and stem.svg. The output is reproducible."""
    figure.savefig(stem.with_suffix(".png"), dpi=150)
    figure.savefig(stem.with_suffix(".svg"), metadata={"Date": None})


def percent(share: float, _: object) -> str:
    """Formats a tick label. Unlike PercentFormatter, it does not round 0.1 % to 0."""
    return f"{100 * share:g} %"


def inline_svg(path: Path, title: str) -> str:
    """Returns an SVG file as markup that can be embedded in an HTML page."""
    return embedded_svg(path.read_text(encoding="utf-8"), path.stem, title)


def embedded_svg(text: str, name: str, title: str) -> str:
    """Like inline_svg, for the text of a file. `name` must be unique in the page."""
    svg = text[text.index("<svg") :]
    # IDs are unique only within one file, so prefix them to avoid collisions in the
    # page.
    for mark in ('id="', "url(#", 'href="#'):
        svg = svg.replace(mark, mark + name + "-")
    return svg.replace("<svg", f'<svg role="img" aria-label="{html.escape(title)}"', 1)


def run_program(program: Path, arguments: list[str], test: str) -> str:
    """Runs a program that is linked with student code, and returns its stdout.

    The program inherits our stderr for progress and error messages. `test` is the make
    target to suggest if the program crashes.
    """
    argv = [str(program.resolve()), *arguments]
    try:
        result = subprocess.run(argv, stdout=subprocess.PIPE, check=False)
    except OSError as error:
        raise FiguresError(f"cannot run {program}: {error.strerror}") from error
    if result.returncode == 1:
        raise ReportedFailure(1)
    if result.returncode < 0:
        raise FiguresError(
            f"your code was killed by signal {-result.returncode} during the "
            f"measurement; run make {test} to find the cause"
        )
    if result.returncode != 0:
        raise FiguresError(
            f"{program} exited with status {result.returncode}, possibly because of "
            f"your code; run make {test} to find the cause"
        )
    return result.stdout.decode("utf-8", "replace")


def edit_section(template: str, name: str, edit: Callable[[str], str]) -> str:
    """Applies `edit` to the section that has $name on a line of its own."""
    parts = re.split(r"(?=<h2>|</main>)", template)
    return "".join(edit(part) if f"\n${name}\n" in part else part for part in parts)


def skipped(section: str) -> str:
    return (
        f"{section.partition('</h2>')[0]}</h2>\n<p class='verdict off'>Skipped: the "
        "code for this experiment does not work yet. See the terminal output for "
        "details.</p>\n\n"
    )


def template_of(lab: str) -> str:
    """Returns the lab's page template.

    In a student package, the directives are already expanded. In the repository, they
    are expanded here, as for a course that includes every part.
    """
    path = HERE / f"{lab}-page.html"
    if not (HERE.parent / "tools").exists():
        return path.read_text(encoding="utf-8")
    from handouts.tools import directives
    from labs.course.lab import lab_of

    return directives.fill_file(lab_of(lab), path)


def command_for(lab: str, tests: str) -> str:
    """Returns the HTML for a command that runs the tests matching the pattern `tests`.

    If no test in the course matches, the command runs all tests.
    """
    (description,) = ROOT.glob(f"labs/{lab}-*/lab.toml")
    names = re.findall(r'\bname = "(.*?)"', description.read_text(encoding="utf-8"))
    matching = any(fnmatchcase(name, tests) for name in names)
    option = f" 'T={tests}'" if matching else ""
    return f"<code>make test-{lab}{option}</code>"


def write_page(template: str, out: Path, /, **values: object) -> Path:
    """Fills in the template, writes it to out/index.html and returns that path."""
    style = (HERE / "page.css").read_text(encoding="utf-8")
    page = out / "index.html"
    page.write_text(Template(template).substitute(values, style=style), "utf-8")
    return page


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
    root = os.path.relpath(ROOT, out) + "/"
    command: list[str | Path] = [
        trace_tool(program),
        "page",
        f"--root={root}",
        trace,
        page,
    ]
    if subprocess.run(command, check=False).returncode != 0:
        raise ValueError(f"{trace} is not a valid trace")
    return page


# ---- Command line ----


@dataclass(frozen=True)
class Experiment(Generic[Numbers]):
    """A section of the page: its plot, and the template values for its text."""

    name: str  # for --only, the plot's files and the placeholder in the template
    title: str
    draw: Callable[[Numbers, Path], None] | None
    values: Callable[[Numbers], dict[str, object]]

    def render(self, numbers: Numbers, out: Path) -> dict[str, object]:
        """Draws the plot, if there is one, and returns the template values."""
        values = self.values(numbers)
        if self.draw:
            self.draw(numbers, out / self.name)
            values[self.name] = inline_svg(out / f"{self.name}.svg", self.title)
        return values


@dataclass(frozen=True)
class Figures(Generic[Numbers]):
    """The description of one lab's plotting script."""

    lab: str
    description: str  # for --help
    program_help: str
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
            set_up_matplotlib()
            out.mkdir(parents=True, exist_ok=True)
            for run, title in () if options.only else self.traces:
                page = write_trace_page(self.lab, options.program, run, out)
                print(f"{title}: {page}")
            numbers = self.measure(options.program, count, names)
            print(f"Open {self._draw(numbers, names, out)} in a browser.")
            if not options.only:
                print(f"To rerun one experiment, add ONLY=name ({', '.join(names)}).")
        except FiguresError as error:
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

    def _draw(self, numbers: Numbers, names: Collection[str], out: Path) -> Path:
        for file, text in self.data_files(numbers).items():
            (out / file).write_text(text, encoding="utf-8")
        template, values = template_of(self.lab), self.page_values(numbers)
        for experiment in self.experiments:
            if experiment.name not in names:
                template = edit_section(template, experiment.name, lambda _: "")
            elif experiment.name in self.failed(numbers):
                template = edit_section(template, experiment.name, skipped)
            else:
                values |= experiment.render(numbers, out)
        return write_page(template, out, **values)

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
            "--program", type=Path, required=True, help=self.program_help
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
