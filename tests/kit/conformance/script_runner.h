// script_runner.h: runs a conformance script on one cluster and records the
// results.
#pragma once

#include "cluster/stage/stage.h"
#include "kit/conformance/script.h"

#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace judge
{

// The results of running a script. `results` has one entry for each action that
// produces a result, in order. If the run was aborted, `results` is incomplete
// and `error` gives the reason.
struct Transcript {
    std::vector<Result> results;
    std::string error;
};

// Runs the script on the stage that `create` returns. `finish` is called after
// the last action, and throws a Violation if there was a failure that no client
// observed.
Transcript RunScript(const Script &script,
                     const std::function<Stage &()> &create,
                     const std::function<void()> &finish);

// Runs the script in the simulator, using whichever node implementation
// (isolated or direct) is linked in. The seed determines the message latencies.
Transcript RunSimulated(const Script &script, uint64_t seed);

// Converts a transcript to and from a single line of JSON. Decode throws an
// InfraError if the line is not a valid transcript.
std::string Encode(const Transcript &transcript);
Transcript Decode(const std::string &line);

} // namespace judge
