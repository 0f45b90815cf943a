// hosted_node.h: a real node that runs untrusted student code.
//
// The node process runs the kit's runtime (labs/framework/runtime), which owns
// the sockets, the timers and the LMDB store. The student's program runs in a
// host process, as it does in a simulated cluster. The node passes each event
// to the host over a pipe, validates the effects that come back, and applies
// them. Student code therefore never has access to a socket or a file.
//
// A program that starts hosted nodes re-executes its own binary for each node:
//
//      PROGRAM --hosted-node --budget-mb=N JUDGE-OPTIONS... -- NODE-OPTIONS...
//
// NODE-OPTIONS are the options of dynamo-node.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace judge
{

// The name of a built-in program that is used to test client code in labs whose
// host contains no store. The program starts no host process and does not
// replicate: each node serves puts and gets from its local store.
constexpr char kStandaloneProgram[] = "standalone";

// Returns the command that starts a hosted node with the same host and sandbox
// options as this process (options.h). The caller appends dynamo-node's
// options. The node fails if the total weight of its effects (node_host.h)
// exceeds `budget_mb`. A budget of 0 means no limit.
std::vector<std::string> HostedNodeCommand(uint32_t budget_mb);

// Call this function first in main. If the process was started as a hosted
// node, the function runs the node and never returns. Otherwise it does
// nothing.
void RunIfHostedNode(int argc, char **argv);

} // namespace judge
