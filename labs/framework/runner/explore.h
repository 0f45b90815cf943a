// explore.h: runs many cases of a test in an explorer, which is a child process
// that links the student's code directly with the simulator. This is several
// times faster than isolated nodes, but the results are untrusted, so the judge
// reruns any failure that the explorer finds.
#pragma once

#include "judge/api/graded_test.h"
#include "judge/cases/case_sequence.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

struct ExplorerFailure {
    uint64_t number = 0; // the case number
    // The shrunk choices. Empty if the explorer crashed or hung in this case.
    std::vector<uint64_t> choices;
    int shrink_steps = 0; // number of successful shrinking steps
    std::chrono::milliseconds shrink_time{0};
};

// Starts the explorer (--direct=PROGRAM) on `cases` cases of a test, numbered
// from `first`. Returns nullopt if no case failed, or if the explorer is
// missing or could not run.
//
// The first time a case is suspiciously slow, the explorer is paused and
// `hangs` is called to rerun the case on isolated nodes. If it confirms the
// hang, that case is returned as the failure. This avoids waiting for the same
// infinite loop to time out twice.
std::optional<ExplorerFailure>
RunExplorer(const std::string &test, uint64_t first, uint64_t cases,
            bool shrinks, const std::function<bool(uint64_t)> &hangs);

// Runs `cases` in the explorer process, and reports to the judge on descriptor
// 3.
void ExploreInProcess(TrialBody body, Cases *cases);

// Runs one case in the explorer process and returns its trace. `head` is passed
// to Trial::Trace.
std::string TraceInProcess(TrialBody body, Choices choices,
                           const std::string &head);

} // namespace judge
