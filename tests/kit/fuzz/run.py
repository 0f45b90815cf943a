"""Runs each fuzzer for a fixed number of inputs and reports the results.

Interesting inputs are kept in build/fuzz/corpus/NAME, and later runs start from them. A
failing input is saved as build/fuzz/NAME-crash-HASH. To reproduce the failure, pass
that file to the fuzzer as an argument.

    run.py --programs build/fuzz [--only message,world] [--runs 100000] [--seed 1]
"""

import argparse
import re
import subprocess
import sys
from pathlib import Path

# The fraction of `--runs` that each fuzzer gets. Simulating a cluster is about a
# thousand times slower than decoding a message.
SHARES = {"message": 1.0, "effects": 1.0, "world": 0.01, "redis": 0.1, "wal": 0.1}


def corpus(programs: Path, name: str) -> Path:
    """Returns a fuzzer's corpus folder, after writing the current seeds to it."""
    folder = programs / "corpus" / name
    folder.mkdir(parents=True, exist_ok=True)
    if name != "world":
        subprocess.run([programs / "seeds", name, folder], check=True)
    return folder


def fuzz(programs: Path, name: str, runs: int, seed: int) -> bool:
    """Runs one fuzzer, and returns True if it found no failures."""
    max_length = 2000 if name == "world" else 4096
    command = [str(programs / name), f"-runs={runs}", f"-seed={seed}"]
    command += [f"-max_len={max_length}", "-timeout=60", "-rss_limit_mb=4096"]
    command += [f"-artifact_prefix={programs}/{name}-", "-print_final_stats=1"]
    inputs = f"{runs} inputs from seed {seed}" if runs else "replaying the corpus"
    print(f"  {name}: {inputs} ...", flush=True)
    done = subprocess.run(
        command + [str(corpus(programs, name))],
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
    )
    ran = re.search(r"number_of_executed_units: (\d+)", done.stderr)
    if done.returncode == 0 and ran:
        print(f"  {name}: {ran[1]} inputs, no failures")
        return True
    print("\n".join(done.stderr.splitlines()[-40:]))
    print(f"  {name}: failed; see above")
    return False


def main() -> int:
    """Returns 1 if any fuzzer failed, and 0 otherwise."""
    parser = argparse.ArgumentParser(description="Run the fuzzers.")
    parser.add_argument("--programs", type=Path, required=True)
    parser.add_argument(
        "--only",
        default=",".join(SHARES),
        help="comma-separated list of fuzzers to run",
    )
    parser.add_argument(
        "--replay", default="", help="fuzzers that only replay their corpus"
    )
    parser.add_argument("--runs", type=int, default=100_000)
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    names, replayed = options.only.split(","), options.replay.split(",")
    for name in names:
        if name not in SHARES:
            parser.error(f"unknown fuzzer {name}; choose from {', '.join(SHARES)}")
    passed = [
        fuzz(
            options.programs,
            name,
            0 if name in replayed else max(1, int(options.runs * SHARES[name])),
            options.seed,
        )
        for name in names
    ]
    print(f"{sum(passed)} passed, {len(passed) - sum(passed)} failed")
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main())
