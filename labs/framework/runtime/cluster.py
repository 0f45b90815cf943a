"""Runs dynamo-cluster on the reference solution, like `make cluster` without make.

python3 labs/framework/runtime/cluster.py --nodes 5 --port 7001
"""

import os
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import NoReturn

ROOT = Path(__file__).resolve().parents[3]
LAUNCHER = ROOT / "build/judge/dynamo-cluster"


def main(options: Sequence[str]) -> NoReturn:
    """Execs the launcher. Later options override earlier ones."""
    hosts = sorted(ROOT.glob("build/hosts/solution/lab*/host"))
    defaults = [
        f"--root={ROOT}",
        f"--node={ROOT / 'build/dynamo-node'}",
        f"--lab={ROOT / 'labs/lab1-ring/lab.toml'}",
        *(f"--host={host.parent.name}={host}" for host in hosts),
    ]
    try:
        os.execv(LAUNCHER, [str(LAUNCHER), *defaults, *options])
    except FileNotFoundError:
        sys.exit(f"cluster: {LAUNCHER} is missing; run make cluster.")


if __name__ == "__main__":
    main(sys.argv[1:])
