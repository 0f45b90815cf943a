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

// Thrown if the nodes refuse to start because their contract does not allow the
// settings.
struct RejectedSettings : UsageError {
    using UsageError::UsageError;
};

struct SimulatedRun {
    // Starts the nodes. Throws RejectedSettings if they reject the settings, or
    // a Violation if a node fails for another reason.
    SimulatedRun(const LaunchOptions &options, const ScenarioCluster &cluster,
                 const std::function<void(const std::string &)> &print);

    Trial trial;
    SimulatedStage stage;
    Interpreter interpreter;
};

} // namespace judge
