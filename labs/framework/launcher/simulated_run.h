// simulated_run.h: a scenario's simulated cluster, with its interpreter.
#pragma once

#include "cluster/stage/simulated_stage.h"
#include "launcher/interpreter/interpreter.h"
#include "launcher/launch_options.h"

namespace judge
{

// The cluster configuration, which combines the command-line options with a
// scenario's `cluster` line.
struct ScenarioCluster {
    // Throws a UsageError or a NemesisError if a setting is invalid.
    ScenarioCluster(LaunchOptions options, const Nemesis &script);

    uint64_t seed;
    Choices choices;
    RealSetup real;
    Setup simulated;
    std::string line; // a `cluster` line that recreates the cluster
};

// The nodes have refused to start with settings that their contract rules out.
struct RejectedSettings : UsageError {
    using UsageError::UsageError;
};

struct SimulatedRun {
    // Starts the nodes. Throws RejectedSettings, or a Violation if one of them
    // fails for another reason.
    SimulatedRun(const LaunchOptions &options, const ScenarioCluster &cluster,
                 const std::function<void(const std::string &)> &print);

    Trial trial;
    SimulatedStage stage;
    Interpreter interpreter;
};

} // namespace judge
