// outcome.h: what became of one run of a graded test.
#pragma once

#include "harness/base/metric.h"
#include "harness/base/violation.h"
#include "harness/host/session.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

struct Outcome {
    std::optional<Violation> violation;
    std::vector<uint64_t> taken;      // the choices, as numbers
    std::shared_ptr<Session> session; // as the run left it
    std::string trace;                // of a world, if one was asked for
    uint64_t events = 0;              // that worlds went through
    bool hit = false;                 // what a hunt searches for
    // Of a test that draws faults: those of its cluster (fault_script.h), how many choices
    // were taken before them, and why a script was not followed.
    bool draws_faults = false;
    std::string faults, refusal;
    size_t drawn = 0;
    std::vector<Metric> measures;
};

} // namespace judge
