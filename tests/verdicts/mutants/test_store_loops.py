"""An infinite loop over the store is reported as a hang, with its source line."""

import re

import pytest

from tests.kit.judge.bad_ring import copy_lab
from tests.verdicts.mutants.edited_solution import EditedSolution

START = "    /* Visit only the first hint of each owner. */\n"
# Each loop is one line of code. The test stores hints for several owners.
LOOPS = {
    "stays on one key": "while (env_next(env, after, &key, &value) == DYN_OK) {}",
    "starts over at the end": "for (;;) after = env_next(env, after, &key, &value)"
    " == DYN_OK ? key : (struct slice){0};",
    "looks up each key": "while (env_next(env, after, &key, &value) == DYN_OK &&"
    " env_get(env, key, &value) == DYN_OK) {}",
    "sends each time": "while (env_next(env, after, &key, &value) == DYN_OK)"
    " env_send(env, 2, &(struct message){.kind = MESSAGE_MERGE, .key = key,"
    " .versions = value});",
}


@pytest.mark.parametrize("loop", LOOPS.values(), ids=LOOPS)
def test_an_endless_loop_over_the_store_is_a_hang(loop, tmp_path):
    new = f"    struct slice key, value;\n    {loop}\n"
    edited = EditedSolution(tmp_path, "lab4", "handoff.c", START, new)
    lab = copy_lab(tmp_path / "lab.toml", edited.lab.path, hang_s=1)
    result = edited.result("Handoff.SkipsSuspectedOwners", f"--lab={lab}", "--quiet")
    assert result["kind"] == "hang", result["message"]
    assert re.search(rf"handoff_look at {edited.place(loop)}\b", result["message"])
