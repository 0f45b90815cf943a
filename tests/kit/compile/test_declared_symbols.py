"""Tests the table that says which file should define each symbol of the headers."""

import os
import subprocess
from pathlib import Path

from labs.course.lab_loader import all_labs
from tests.builds import KIT
from tests.support import ROOT, run, write_files

HEADER = b"""\
#include <stdio.h>
#include "dynamo/program.h"
#define CHECKED __attribute__((warn_unused_result))
/*
int in_comment(void);
*/
#if 0
int disabled(void);
#endif
typedef int callback(void);
struct lease { int (*member)(void); };
static inline int inlined(void) { return getchar(); }
  CHECKED struct lease *
lease_open (int (*parameter)(void),
            int more);
extern const int lease_limits[2], lease_count;
int lease_expire(void); /* in expiry.c */
"""


def test_each_symbol_belongs_to_the_reference_file_that_defines_it(
    judge_built: None,
) -> None:
    rows = map(str.split, (KIT / "declared-symbols").read_text().splitlines())
    owners = {symbol: file for symbol, _, file in rows if file != "-"}
    for file in (file for lab in all_labs()[:5] for file in lab.files):
        listing = run(
            "nm", "-gP", "--defined-only", f"build/reference/{file[:-2]}.o", cwd=ROOT
        )
        symbols = {line.split()[0] for line in listing.splitlines()} & owners.keys()
        assert {owners[symbol] for symbol in symbols} <= {file}
    # The library defines these for the reference solution.
    assert owners["register_program"] == "register.c"
    assert owners["vclock_program"] == owners["coordinator_rules"] == "coordinator.c"
    assert (owners["dvv_program"], owners["load_efficiency"]) == ("dvv.c", "ring.c")


def test_a_new_header_may_have_any_layout(tmp_path: Path) -> None:
    program = b"extern const struct program two_phase_program;\n"
    write_files(tmp_path, {"dynamo/leases.h": HEADER, "dynamo/program.h": program})
    text = run("gcc", "-E", "-I.", "dynamo/leases.h", cwd=tmp_path)
    table = subprocess.check_output(
        [
            "awk",
            "-f",
            KIT / "c-tokens.awk",
            "-f",
            ROOT / "labs/framework/scripts/list-symbols.awk",
        ],
        input=text,
        env=os.environ | {"LC_ALL": "C"},
        cwd=tmp_path,
        text=True,
    )
    assert sorted(table.splitlines()) == [
        "lease_count dynamo/leases.h leases.c",
        "lease_expire dynamo/leases.h expiry.c",
        "lease_limits dynamo/leases.h leases.c",
        "lease_open dynamo/leases.h leases.c",
        "two_phase_program dynamo/program.h two_phase.c",
    ]
