#!/usr/bin/env -S python3 -IS
"""A scripted judge for the grader's tests, with the same command line as a real one.

The host is a text file with lines of the form "TEST ACTION ARGUMENT". A test passes
unless the file specifies otherwise. The names of the judge's tests are listed in
NAME.tests, next to the judge. The actions are:

  fail [MESSAGE]  fails the test
  report FIELDS   fails the test with a report, whose fields are given as JSON
  run BYTES       fails the test in a simulated run, whose trace has a random note
  real BYTES      the same on real processes
  real-once FILE  acts like real if FILE does not exist, and creates FILE
  harm HARM       fails the test with a harm, such as "lost write"
  cause RULE      fails the test only because a monitor saw a safety rule broken
  rule RULE       the same, but the test also fails without monitors
  minor           fails the test only because of a leak
  lucky FILE      fails if FILE does not exist, and creates FILE
  shrinks [RULE]  fails with a message that says whether the failure was shrunk
  hang SECONDS    sleeps, then reports a hang
  time            fails as if the submission's time limit had expired
  slow SECONDS    sleeps, then passes
  infra           reports a fault of the kit
  ended           reports that a host was killed externally
  once FILE       acts like ended if FILE does not exist, and creates FILE
  garbage         writes a line that is not JSON
  knows SEED      passes only if the seed is SEED
  drawn CASE      fails this random case, unless the seed is the standard one
  race            fails with the race seed as its message
  measure VALUE   passes, and records a value for the leaderboard
  die             makes the judge exit with an error
  killed          kills the judge with SIGKILL
  flaky FILE      acts like killed if FILE does not exist, and creates FILE
"""

import json
import os
import sys
import time


def emit(file, test, verdict, kind="", message="", fault="student", **more):
    line = {"test": test, "verdict": verdict, "kind": kind, "message": message}
    line.update(seed="0x1", ms=1, **more)
    if verdict != "passed":
        line["fault"] = fault
    file.write(json.dumps(line) + "\n")
    file.flush()


def emit_run(file, test, note_bytes, has_trace):
    note = {"i": 0, "t": 0, "e": "note", "n": 1, "text": os.urandom(note_bytes).hex()}
    more = {"trace": '{"trace":1}\n' + json.dumps(note) + "\n"} if has_trace else {}
    fields = [["seen", "  Seen      ", "3"], ["again", "  Again     ", "make test"]]
    emit(file, test, "failed", "expectation", fields=fields, has_run=True, **more)


def main():
    with open(os.path.realpath(sys.argv[0]) + ".tests") as file:
        tests = file.read().split()
    flags = dict(a[2:].partition("=")[::2] for a in sys.argv[1:])
    if "gtest_list_tests" in flags:
        for name in tests:
            print("{}.\n  {}".format(*name.split(".")))
        return 0
    script = {}
    with open(flags["host"], errors="surrogateescape") as file:
        for line in file:
            words = line.split(None, 2)
            if len(words) > 1:
                script[words[0]] = words[1:]
    if os.environ.get("HOME"):
        return 9  # the grader must start the judge with a minimal environment
    if flags.get("steps") != "":
        return 9  # a real judge would save its failures in the kit
    failed = 0
    with open(flags["results"], "a") as out:
        for test in tests:
            if test not in flags["gtest_filter"].split(":"):
                continue
            action, argument = (script.get(test, ["pass"]) + [""])[:2]
            argument = argument.strip()
            if action == "die":
                print("assertion failed in the judge", file=sys.stderr)
                return 3
            if action == "flaky" and not os.path.exists(argument):
                open(argument, "w").close()
                os.kill(os.getpid(), 9)
            if action == "killed":
                os.kill(os.getpid(), 9)
            if action in ("once", "lucky"):
                first = "ended" if action == "once" else "fail"
                action = "pass" if os.path.exists(argument) else first
                open(argument, "w").close()
            if action == "real-once":
                action = "pass" if os.path.exists(argument) else "real"
                open(argument, "w").close()
                argument = "9"
            if action == "knows":
                action = "pass" if argument == flags["seed"] else "fail"
            if action == "race":
                with open(flags["race"]) as file:
                    action, argument = "fail", "race " + file.read()
            if action == "garbage":
                out.write("{no json\n")
                out.flush()
                time.sleep(60)
            if action in ("slow", "hang"):
                time.sleep(float(argument))
            if action == "hang":
                emit(out, test, "failed", "hang", "no answer")
            elif action == "ended":
                emit(out, test, "infra-error", "infra", "a host was killed", "external")
            elif action == "infra":
                emit(out, test, "infra-error", "infra", "no socket", "kit")
            elif action == "time":
                emit(out, test, "failed", "time", "not finished")
            elif action == "minor":
                emit(out, test, "failed", "leak", "a block was not freed", minor=True)
            elif action == "shrinks":
                skipped = flags["shrink-s"] == "0"
                message = "long" if skipped else "short"
                fields = {"shrinkable": skipped, "report": {"rule": argument or "same"}}
                emit(out, test, "failed", "expectation", message, **fields)
            elif action == "harm":
                emit(out, test, "failed", "expectation", "was 3, not 4", harm=argument)
            elif action in ("cause", "rule"):
                fields = {"harm": "safety violation", action: argument}
                emit(out, test, "failed", "expectation", "was 3, not 4", **fields)
            elif action == "drawn" and flags["seed"] != "0x1":
                verdict = (
                    "failed" if flags.get("case") in (None, argument) else "passed"
                )
                emit(out, test, verdict, drawn_cases=[int(argument)])
            elif action == "measure":
                one = dict(name="Time", unit="ms", value=int(argument), best="least")
                emit(out, test, "passed", measures=[one])
            elif action in ("run", "real"):
                has_trace = action == "real" or "all-traces" in flags
                emit_run(out, test, int(argument), has_trace)
            elif action == "report":
                fields = json.loads(argument)
                emit(out, test, "failed", "expectation", "as text", fields=fields)
            elif action == "fail":
                message = json.loads(argument) if argument.startswith('"') else argument
                emit(out, test, "failed", "expectation", message or "was 3, not 4")
            else:
                emit(out, test, "passed")
            failed += action in ("fail", "report", "hang", "harm", "cause", "rule")
    return 1 if failed else 0


sys.exit(main())
