// commands.h: the modes of dynamo-cluster. Each returns the exit status.
#pragma once

#include "harness/launcher/data_folder.h"
#include "harness/launcher/launch_options.h"

namespace judge
{

// `make cluster` without a terminal: restarts nodes that exit, until a signal arrives.
int Supervise(const LaunchOptions &options, const RealSetup &setup,
              DataFolder &folder);

// `make cluster` on a terminal.
int RunPrompt(const LaunchOptions &options, const RealSetup &setup,
              DataFolder &folder);

// `make scenario`. Returns 1 if an expectation or a node fails.
int RunScenario(LaunchOptions options);

// `make break-nodes`. Returns 0 if no invariant was violated, 1 if one was, 3 if that could not
// be determined, and 128 plus the signal's number after an interruption.
int BreakNodes(const LaunchOptions &options);

} // namespace judge
