"""What the labs' figures share: how they look, are saved, and get their numbers."""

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
    """One sentence for whoever ran us."""


class Unfinished(SystemExit):
    """The program has said in one sentence what is not written yet."""


def set_up_matplotlib() -> None:
    try:
        import matplotlib
    except ImportError as error:
        raise FiguresError(
            "matplotlib is missing: install the package python3-matplotlib and "
            "use /usr/bin/python3"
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
    """As stem.png and stem.svg, the same bytes each time."""
    figure.savefig(stem.with_suffix(".png"), dpi=150)
    figure.savefig(stem.with_suffix(".svg"), metadata={"Date": None})


def percent(share: float, _: object) -> str:
    """A tick of a logarithmic scale: 0.1 %, where a formatter would round to 0."""
    return f"{100 * share:g} %"


def inline_svg(path: Path, title: str) -> str:
    """A saved picture as a part of a page."""
    text = path.read_text(encoding="utf-8")
    svg = text[text.index("<svg") :]
    # Every file names its clip paths for itself; in one page they would clash.
    for mark in ('id="', "url(#", 'href="#'):
        svg = svg.replace(mark, mark + path.stem + "-")
    return svg.replace("<svg", f'<svg role="img" aria-label="{html.escape(title)}"', 1)


def output_of(program: Path, arguments: list[str], test: str) -> str:
    """What a program prints that runs student code. Its progress and its
    complaints go to our stderr. `test`: the make target that shows what is wrong."""
    argv = [str(program.resolve()), *arguments]
    try:
        done = subprocess.run(argv, stdout=subprocess.PIPE, check=False)
    except OSError as error:
        raise FiguresError(f"cannot run {program}: {error.strerror}") from error
    if done.returncode == 1:
        raise Unfinished(1)
    if done.returncode < 0:
        raise FiguresError(
            f"your code died of signal {-done.returncode} while it was measured; "
            f"make {test} will show where"
        )
    if done.returncode != 0:
        raise FiguresError(
            f"{program} ended with status {done.returncode}, perhaps in your code; "
            f"make {test} will show where"
        )
    return done.stdout.decode("utf-8", "replace")


def without(text: str, figures: Collection[str]) -> str:
    """A page's text; the sections of these figures say that they are missing."""
    head, *sections = text.split("<h2>")
    for number, section in enumerate(sections):
        if any(f"<figure>\n${figure}\n" in section for figure in figures):
            title = section.partition("</h2>")[0]
            sections[number] = (
                f"{title}</h2>\n<p class='verdict off'>Not yet: your code for this is "
                "not finished. The terminal says where.</p>\n\n"
            )
    return "<h2>".join([head, *sections])


def template_of(lab: str) -> str:
    """The lab's page template. A package has it with its directives replaced already
    (handouts/tools/directives.py). In the project, they are replaced here for the whole
    lab.
    """
    path = HERE / f"{lab}-page.html"
    if not (HERE.parent / "tools").exists():
        return path.read_text(encoding="utf-8")
    from handouts.tools import directives
    from labs.course.lab import lab_of

    return directives.fill_file(lab_of(lab), path)


def command_for(lab: str, tests: str) -> str:
    """HTML for the command that runs the tests matching a pattern. If the course has no
    such test, the command runs all tests."""
    (description,) = ROOT.glob(f"labs/{lab}-*/lab.toml")
    names = re.findall(r'(?m)^name = "(.*)"', description.read_text(encoding="utf-8"))
    matching = any(fnmatchcase(name, tests) for name in names)
    option = f" 'T={tests}'" if matching else ""
    return f"<code>make test-{lab}{option}</code>"


def write_page(
    lab: str, out: Path, missing: Collection[str] = (), **values: object
) -> Path:
    """out/index.html: the lab's page with the values in their places. `missing`:
    figures that could not be drawn."""
    template = Template(without(template_of(lab), missing))
    style = (HERE / "page.css").read_text(encoding="utf-8")
    page = out / "index.html"
    page.write_text(template.substitute(values, style=style), encoding="utf-8")
    return page


def trace_tool(program: Path) -> Path:
    """Finds the tool in the build folder of `program`, which is in BUILD/hosts/SRC/.
    Make copies a package's compiled tool to judge-compiled/, and otherwise builds it
    in judge/."""
    for build in (*list(program.absolute().parents)[2:3], ROOT / "build"):
        for folder in ("judge", "judge-compiled"):
            if (build / folder / "trace-tool").exists():
                return build / folder / "trace-tool"
    raise FiguresError("trace-tool is not built: draw the figures with make")


def page_of_run(lab: str, program: Path, run: str, out: Path) -> Path:
    """Has the program play a run, and makes a page of its trace."""
    trace, page = out / f"{run}.jsonl", out / f"{run}.html"
    events = output_of(program, [f"--run={run}"], f"test-{lab}")
    trace.write_text(events, encoding="utf-8")
    root = os.path.relpath(ROOT, out) + "/"
    command = [trace_tool(program), "page", f"--root={root}", trace, page]
    if subprocess.run(command, check=False).returncode != 0:
        raise ValueError(f"{trace} is no trace")
    return page


# ---- The command line ----


@dataclass(frozen=True)
class Figures(Generic[Numbers]):
    """What one lab draws, and how."""

    lab: str
    about: str  # a sentence
    program: str  # what it is that --program names
    count: str  # an option's name: what is measured more often for better curves
    count_help: str
    count_of_check: int
    measure: Callable[[Path, int | None], Numbers]
    complaints: Callable[[Numbers], list[str]]  # where it is not what it must be
    praise: str  # said when there are none
    draw: Callable[[Numbers, Path], Path]  # into a folder; gives the page
    runs: tuple[tuple[str, str], ...] = ()  # to show: --run=NAME, and its title

    def main(self, argv: list[str] | None = None) -> int:
        """Draws, or checks; the exit status."""
        options = self._parse(argv)
        count = options.count or (self.count_of_check if options.check else None)
        try:
            if not options.check:
                set_up_matplotlib()
                options.out.mkdir(parents=True, exist_ok=True)
                for run, what in self.runs:
                    page = page_of_run(self.lab, options.program, run, options.out)
                    print(f"{what}: {page}")
            numbers = self.measure(options.program, count)
            if options.check:
                return self._check(numbers)
            print(f"Open {self.draw(numbers, options.out)} in a browser.")
        except FiguresError as error:
            print(f"figures: {error}.", file=sys.stderr)
            return 1
        except (ValueError, KeyError):
            print(
                "figures: the numbers cannot be read. Does your code print? Take its "
                "printf out first.",
                file=sys.stderr,
            )
            return 1
        except KeyboardInterrupt:
            return 130
        return 0

    def _check(self, numbers: Numbers) -> int:
        found = self.complaints(numbers)
        for line in found:
            print(line, file=sys.stderr)
        if not found:
            print(self.praise)
        return 1 if found else 0

    def _parse(self, argv: list[str] | None) -> argparse.Namespace:
        parser = argparse.ArgumentParser(description=self.about)
        parser.add_argument("--program", type=Path, required=True, help=self.program)
        parser.add_argument(
            "--out",
            type=Path,
            default=Path(f"build/figures/{self.lab}"),
            help="folder for the pictures and index.html",
        )
        parser.add_argument(
            f"--{self.count}", dest="count", type=int, help=self.count_help
        )
        parser.add_argument(
            "--check",
            action="store_true",
            help="draw nothing; fail unless the curves are what they must be",
        )
        return parser.parse_args(argv)
