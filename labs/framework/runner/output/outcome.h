// outcome.h: the result of a single run of a graded test.
#pragma once

#include "judge/calls/session.h"
#include "judge/cases/step_start.h"
#include "judge/support/metric.h"
#include "judge/support/violation.h"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

struct Outcome {
    std::optional<Violation> violation;
    std::vector<uint64_t> taken;      // the choices that the run made
    std::shared_ptr<Session> session; // host session at the end of the run
    std::string trace;                // empty unless tracing was enabled
    std::string calls;   // the nodes' calls (trace/recording.h), if recorded
    std::string steps;   // the run as a scenario, if recorded
    uint64_t events = 0; // number of simulated events
    bool hit = false;    // the run found what a search is looking for
    // For a test that injects random faults, `faults` lists them as a script
    // (fault_script.h), and `drawn` is the number of choices made before the
    // run began. `refusal` explains why the user's script was ignored, if it
    // was.
    bool draws_faults = false;
    bool has_scripted_faults = false; // see Trial::RunBegins
    std::string faults, refusal;
    size_t drawn = 0;
    std::vector<StepStart> step_starts;
    std::string awaited; // see Trial::Await
    std::vector<Metric> measures;
};

struct ShrunkCase {
    std::vector<uint64_t> choices;
    int reductions = 0; // number of successful shrinking steps
};

} // namespace judge
