// cluster_options.h: command-line options and helpers for the cluster tests.
#pragma once

#include "cluster/real_cluster.h"

#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Removes --node=PROGRAM and each --wrap=WORD from argv. Prints an error and
// exits with status 3 if PROGRAM is missing or not executable.
void ReadClusterOptions(int *argc, char **argv);

// Returns the default cluster setup, which uses the program given by --node.
RealSetup ClusterSetup();

// Sends a command to a node, and returns the response formatted as in
// redis-cli.
std::string Ask(const RealCluster &cluster, node_id node,
                const std::vector<std::string> &words);

// Returns a numeric field from a node's INFO output.
uint64_t InfoNumber(RealCluster &cluster, node_id node,
                    const std::string &name);

// ResidentMb returns a process's resident memory in MiB. kResidentMbMax is high
// enough to allow for the freed memory that a sanitizer retains, but low enough
// that unbounded buffering would exceed it.
uint64_t ResidentMb(pid_t pid);
constexpr uint64_t kResidentMbMax = 350;

// Returns VALUE if `argument` has the form "--name=VALUE".
std::optional<std::string> OptionText(const std::string &argument,
                                      const std::string &name);

// Setups for a single node with N = R = W = 1, running `register` and `dvv`
// respectively.
RealSetup OneNode();
RealSetup OneNodeWithSiblings();

} // namespace judge
