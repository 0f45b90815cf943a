// run_tally.h: the totals of a run's verdicts, from which its summary is
// printed.
#pragma once

#include "runner/output/failure_list.h"
#include "runner/output/score_summary.h"
#include "runner/output/step_progress.h"
#include "runner/output/todo_list.h"
#include "runner/output/verdict.h"

#include <string>

namespace judge
{

struct RunTally {
    int passed = 0, failed = 0, infra_errors = 0, skipped_tests = 0;
    int searches = 0;
    int todos = 0; // failed tests that reached a stub
    int side_trip_todos = 0;
    bool ran_short_path = false;
    ScoreSummary score_summary;
    TodoList todo_list;
    FailureList failure_list;
    StepProgress step_progress;

    // Counts a verdict. Returns the first test that failed for the same reason,
    // or "" if there is none.
    std::string Add(const Verdict &v, bool shown);

    // Returns whether a test failed in a step that the student has not written
    // yet.
    bool IsPremature(const Verdict &v) const;
    long CountPremature() const;

    // Unwritten side trips do not fail a run, unless it has no other tests.
    bool PassesShortPath() const;
};

} // namespace judge
