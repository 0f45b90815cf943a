// commands.h: the modes of dynamo-cluster. Each function returns the process's
// exit status.
#pragma once

#include "launcher/data_folder.h"
#include "launcher/launch_options.h"
#include "simulator/world.h"

namespace judge
{

// Runs `make cluster` without a terminal. Restarts any node that exits, until a
// stop signal arrives. If commands arrive on standard input, stops the nodes
// and returns nullopt, because the prompt needs nodes behind its proxy.
std::optional<int> Supervise(const LaunchOptions &options,
                             const RealSetup &setup, DataFolder &folder);

// Runs `make cluster` with an interactive prompt. If `folder` is null, the
// cluster is simulated. Returns 1 if a piped command fails.
int RunPrompt(const LaunchOptions &options, const RealSetup &setup,
              DataFolder *folder);

// Runs `make scenario`. Returns 1 if an expectation or a node fails.
int RunScenario(const LaunchOptions &options);

// Runs the simulator back end for `make step` (see session.md).
int RunSession(const LaunchOptions &options);

// Runs the scenarios in the folder given by --scenario. A scenario is skipped
// if no --host was given for its lab. Returns 1 if any scenario fails.
int TestScenarios(const LaunchOptions &options);

// Returns the simulated equivalent of a cluster, for running `script`.
Setup SimulatedSetup(const RealSetup &real, const Nemesis &script);

// All queries print one JSON object. If the student's code crashes, hangs or
// reaches a stub, the object has only a description under "failure".
//
// `query-calls` reads a list of host calls, such as [["ring_leave", 0, 3]],
// from standard input, and prints their "replies". A byte string is written as
// {"bytes": [1, 2]}.
int QueryCalls(const LaunchOptions &options);
// `query-scenario` simulates a scenario. It prints the "trace", the "owners" of
// the key given by --key, and what the "nodes" hold for that key at the end.
int QueryScenario(LaunchOptions options);
// `query-shop` asks a new shop instance to add an item to an empty cart, and
// prints its "actions" up to the reply or the deadline. Standard input has a
// [succeeds, latency in ms] pair for each call. The last pair is repeated.
int QueryShop(const LaunchOptions &options);

// Runs `make break-nodes`. Returns 0 if all invariants held, 1 if an invariant
// was violated, and 3 if the run was inconclusive. If the run is interrupted,
// returns 128 plus the signal number.
int BreakNodes(const LaunchOptions &options);

} // namespace judge
