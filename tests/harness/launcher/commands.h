// commands.h: the modes of dynamo-cluster. Each function returns the process's
// exit status.
#pragma once

#include "harness/launcher/data_folder.h"
#include "harness/launcher/launch_options.h"

namespace judge
{

// Runs `make cluster` without a terminal. Restarts any node that exits, until a
// stop signal arrives.
int Supervise(const LaunchOptions &options, const RealSetup &setup,
              DataFolder &folder);

// Runs `make cluster` on a terminal, with an interactive prompt.
int RunPrompt(const LaunchOptions &options, const RealSetup &setup,
              DataFolder &folder);

// Runs `make scenario`. Returns 1 if an expectation or a node fails.
int RunScenario(LaunchOptions options);

// Runs `make break-nodes`. Returns 0 if all invariants held, 1 if an invariant
// was violated, and 3 if the run was inconclusive. If the run is interrupted,
// returns 128 plus the signal number.
int BreakNodes(const LaunchOptions &options);

} // namespace judge
