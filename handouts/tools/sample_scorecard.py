"""Renders the home page's sample scorecard with the template of `make shop`.

The plots are checked in, because building the site must not require matplotlib. The
sample therefore omits the per-request data, which is most of a scorecard.json.

To replace the sample, run this module with the path of a scorecard.json.
"""

import gzip
import json
import sys
from pathlib import Path

from labs.course.lab import ROOT
from labs.experiments import lab5_scorecard
from labs.experiments.lab5_blame import blame
from labs.experiments.lab5_cost import cost_rows
from labs.experiments.lab5_days import Scorecard
from labs.experiments.lab5_scorecard_plots import draw_plots

NAME = "sample-scorecard.html"
EXAMPLES = ROOT / "handouts/examples"
CARD = "sample-scorecard.json"


def save(card: Scorecard, folder: Path = EXAMPLES) -> None:
    for name, svg in draw_plots(card, None).items():
        data = gzip.compress(svg.encode(), mtime=0)
        (folder / f"sample-{name}.svgz").write_bytes(data)
    sample = dict(card)
    sample["requests"] = len(sample.pop("timeline")["due_ms"])
    (folder / CARD).write_text(json.dumps(sample) + "\n", "utf-8")


def render(folder: Path = EXAMPLES) -> str:
    card = json.loads((folder / CARD).read_bytes())
    values = lab5_scorecard.page_values(card, None, card["requests"], None)
    for path in folder.glob("sample-*.svgz"):
        name = path.stem.removeprefix("sample-")
        values[name] = gzip.decompress(path.read_bytes()).decode()
    findings = [text] if (text := blame(card, None, [])) else []
    return lab5_scorecard.render(values, findings, cost_rows(card, None))


if __name__ == "__main__":
    save(json.loads(Path(sys.argv[1]).read_bytes()))
