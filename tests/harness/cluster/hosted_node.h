// hosted_node.h: a real node that runs student code without trusting it.
//
// The node process is our own runtime (labs/runtime): it owns the sockets, the timers and the
// LMDB store. The student's program runs in a host, as in a simulated cluster. The node passes
// each event to the host over a pipe, validates the effects that come back, and applies them.
// Student code therefore never holds a socket or a file.
//
// A program that starts hosted nodes executes itself once for each node:
//
//     PROGRAM --hosted-node --budget-mb=N JUDGE-OPTIONS... -- DYNAMO-NODE-OPTIONS...
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace judge
{

// The name of a built-in program, for tests of client code in labs whose host contains no store.
// It starts no host and does not replicate: each node serves puts and gets from its own store.
constexpr char kStandaloneProgram[] = "standalone";

// Returns the command that starts a hosted node on this process's host and sandbox
// (options.h). The caller appends dynamo-node's options. The node fails if its effects weigh
// more than `budget_mb` in total (node_host.h); 0 means no limit.
std::vector<std::string> HostedNodeCommand(uint32_t budget_mb);

// Call this first in main. If the process was started as a hosted node, runs the node and
// exits. Otherwise returns.
void RunIfHostedNode(int argc, char **argv);

} // namespace judge
